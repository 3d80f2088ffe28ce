//! The teacher's report as one self-contained page: the grades, the reviews, and the results that are common
//! in the class.

use std::cmp::Reverse;

use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::ui_texts::escaping::escape_xml as escape;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::html_task::{TaskReport, inline_code, items, result_badge, text_of};

const MAX_RANKED: usize = 10;
const STYLE: &str = include_str!("report.css");

pub(super) struct StudentReport {
    pub(super) name: String,
    /// The total, and then the points of each part of an exam.
    pub(super) marks: Vec<String>,
    /// The result of an exam, such as `other-code`.
    pub(super) result: Option<&'static str>,
    /// The graded file, or else the exam code.
    pub(super) source: String,
    pub(super) remarks: Vec<String>,
    pub(super) tasks: Vec<TaskReport>,
}

/// Renders a table whose cells are HTML.
fn table(headings: &[String], rows: impl Iterator<Item = Vec<String>>) -> String {
    let headings: String =
        headings.iter().map(|text| ["<th>", &escape(text), "</th>"].concat()).collect();
    let rows: String =
        rows.map(|cells| ["<tr><td>", &cells.join("</td><td>"), "</td></tr>\n"].concat()).collect();
    format!(
        "<div class=\"table-wrapper\"><table>\n<thead><tr>{headings}</tr></thead>\n{rows}</table></div>\n"
    )
}

/// A command without its options and names, such as `delete pod`, so that students can be compared.
fn kind_of_command(command: &str) -> String {
    let words: Vec<&str> = command.split_whitespace().collect();
    let is_namespace =
        |index: usize| index > 0 && ["-n", "--namespace"].contains(&words[index - 1]);
    let kept = words.iter().enumerate().filter(|(index, word)| {
        !word.starts_with('-') && !is_namespace(*index) && !["kubectl", "k"].contains(word)
    });
    let kept = kept.take(2).map(|(_, word)| match word.split('/').next().unwrap_or(word) {
        "po" | "pods" => "pod",
        "deploy" | "deployments" => "deployment",
        word => word,
    });
    kept.collect::<Vec<_>>().join(" ")
}

/// Renders a ranking, most frequent first. Each entry is a key in HTML, a student index and a flag. For each
/// key, the ranking shows how many students have the flag set, out of all students who have that key.
fn ranking(
    title: GradeCommandText,
    heading: GradeCommandText,
    entries: impl Iterator<Item = (String, usize, bool)>,
    lang: Lang,
) -> String {
    let mut students = OrderedMap::<String, (OrderedSet<usize>, OrderedSet<usize>)>::new();
    for (key, student, counts) in entries {
        let (counted, all) = students.entry(key).or_default();
        counted.extend(counts.then_some(student));
        all.insert(student);
    }
    let mut rows: Vec<_> =
        students.into_iter().filter(|(_, (counted, _))| !counted.is_empty()).collect();
    rows.stable_sort_by_key(|(_, (counted, _))| Reverse(counted.len()));
    let body = if rows.is_empty() {
        format!("<p>{}</p>\n", GradeCommandText::Nobody.text(lang))
    } else {
        let cells = rows
            .into_iter()
            .take(MAX_RANKED)
            .map(|(key, (counted, all))| vec![key, format!("{} / {}", counted.len(), all.len())]);
        table(
            &[heading, GradeCommandText::StudentCount].map(|key| key.text(lang).to_owned()),
            cells,
        )
    };
    format!("<h2>{}</h2>\n{body}", title.text(lang))
}

fn rankings(students: &[StudentReport], lang: Lang) -> String {
    let tasks = || {
        let students = students.iter().enumerate();
        students.flat_map(|(index, student)| student.tasks.iter().map(move |task| (index, task)))
    };
    // A cause's explanation names objects that differ between students, so show the first student's as an
    // example.
    let mut examples = OrderedMap::<&str, &str>::new();
    let mut causes = Vec::new();
    for (index, task) in tasks().filter(|(_, task)| ["passed", "failed"].contains(&task.result())) {
        for (name, why) in &task.causes {
            let example = inline_code(examples.entry(name).or_insert(why));
            let key = format!("<b>{}</b><br><small>{example}</small>", escape(name));
            causes.push((key, index, task.result() == "failed"));
        }
    }
    let commands = tasks().flat_map(|(index, task)| {
        let commands = items(&task.grade["review"]["commands"]);
        commands.filter(|command| command["commands"].get(1).is_none()).map(move |command| {
            let kind = escape(&kind_of_command(text_of(&command["label"])));
            (format!("<code>{kind}</code>"), index, command["effect"] == "harmful")
        })
    });
    let is_exam = students.iter().any(|student| student.result.is_some());
    let causes = if is_exam && tasks().all(|(_, task)| task.causes.is_empty()) {
        format!(
            "<p class=\"note\">{}</p>\n",
            inline_code(GradeCommandText::WithoutSecret.text(lang))
        )
    } else {
        ranking(GradeCommandText::FailedCauses, GradeCommandText::Cause, causes.into_iter(), lang)
    };
    causes + &ranking(GradeCommandText::HarmfulCommands, GradeCommandText::Command, commands, lang)
}

fn student_html(student: &StudentReport, number: usize, total_heading: &str, lang: Lang) -> String {
    let (label, max) =
        total_heading.split_at(total_heading.find(" /").unwrap_or(total_heading.len()));
    let mut html = format!(
        "<section id=\"student-{number}\">\n<a class=\"back\" href=\"#marks\">{}</a>\n<h2>{}</h2>\n\
         <p class=\"facts\"><b>{label}: {}{max}</b>{} <small>{}</small></p>\n",
        GradeCommandText::ToTable.text(lang),
        escape(&student.name),
        student.marks.first().map_or("", String::as_str),
        student.result.map(|result| result_badge(result, lang)).unwrap_or_default(),
        escape(&student.source),
    );
    html.extend(
        student.remarks.iter().map(|remark| format!("<p class=\"note\">{}</p>\n", escape(remark))),
    );
    let is_handed_in = student.result.is_some_and(|result| result != "missing");
    html.extend(student.tasks.iter().map(|task| task.to_html(is_handed_in, lang)));
    html + "</section>\n"
}

/// `headings` are those of the student, the total, and any other columns of the table.
pub(super) fn to_html(headings: &[String], students: &[StudentReport], lang: Lang) -> String {
    let marks = students.iter().zip(1..).map(|(student, number): (_, usize)| {
        let link = format!("<a href=\"#student-{number}\">{}</a>", escape(&student.name));
        let result = student.result.map(|result| result_badge(result, lang));
        [link].into_iter().chain(student.marks.iter().cloned()).chain(result).collect()
    });
    let mut html = format!(
        "<!doctype html>\n<html lang=\"{code}\">\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>\n{STYLE}</style>\n<header>Prova</header>\n<main>\n<h1>{title}</h1>\n<div id=\"marks\">{}</div>\n{}",
        table(headings, marks),
        rankings(students, lang),
        code = if lang == Lang::En { "en" } else { "tr" },
        title = GradeCommandText::ReportTitle.text(lang),
    );
    let total = headings.get(1).map_or("", String::as_str);
    html.extend(
        students
            .iter()
            .zip(1..)
            .map(|(student, number)| student_html(student, number, total, lang)),
    );
    html + "</main>\n</html>\n"
}
