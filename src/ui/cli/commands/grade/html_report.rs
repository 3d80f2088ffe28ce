//! The teacher's report as one self-contained page: the grades, the reviews, and the results that are common
//! in the class.

use std::cmp::Reverse;

use serde_json::Value;

use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

const MAX_RANKED: usize = 10;
const STYLE: &str = "body{font:16px/1.5 system-ui,sans-serif;max-width:62rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}\
table{border-collapse:collapse}th,td{text-align:left;vertical-align:top;padding:.25rem .8rem;border-bottom:1px solid #8885}\
code{overflow-wrap:anywhere}pre{overflow-x:auto}section{border-top:2px solid #8885;margin-top:2rem}h4{margin-bottom:.3rem}\
.harmful{color:#c62828}.needed{color:#2e7d32}";

pub(super) struct StudentReport {
    pub(super) name: String,
    pub(super) marks: Vec<String>,
    pub(super) remarks: Vec<String>,
    pub(super) tasks: Vec<TaskReport>,
}

/// An exercise, or a part of an exam.
pub(super) struct TaskReport {
    pub(super) title: String,
    /// The causes of a generated incident, or else the exercise's id.
    pub(super) causes: Vec<String>,
    /// A JSON object with the field `result`, and optionally `unmet` and `review`.
    pub(super) grade: Value,
}

fn escape(text: &str) -> String {
    crate::ui_texts::escaping::escape_xml(text)
}

fn texts(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

fn table(headings: &[String], rows: impl Iterator<Item = Vec<String>>) -> String {
    let row = |tag: &str, cells: &[String]| {
        cells
            .iter()
            .fold("<tr>".to_owned(), |html, cell| format!("{html}<{tag}>{}</{tag}>", escape(cell)))
            + "</tr>\n"
    };
    format!(
        "<table>\n{}{}</table>\n",
        row("th", headings),
        rows.map(|cells| row("td", &cells)).collect::<String>()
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

/// Renders a ranking, most frequent first. Each entry is a key, a student index and a flag. For each key, the
/// ranking shows how many students have the flag set, out of all students who have that key.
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

fn task_html(task: &TaskReport, lang: Lang) -> String {
    let (grade, review) = (&task.grade, &task.grade["review"]);
    // A part is also `missing` if the student submitted a file but left that part unchanged.
    let result = match grade["result"].as_str().unwrap_or_default() {
        "missing" => GradeCommandText::NotAttempted.text(lang).to_owned(),
        result => crate::cli::commands::table_file::translate(result, lang),
    };
    let mut html = format!("<h4>{}: {}</h4>\n", escape(&task.title), escape(&result));
    html.extend(
        texts(&grade["unmet"]).map(|text| format!("<p class=\"harmful\">✖ {}</p>\n", escape(text))),
    );
    if let Some(commands) = review["commands"].as_array() {
        let item = |command: &Value| {
            let [label, effect, verdict] = ["label", "effect", "verdict"]
                .map(|key| escape(command[key].as_str().unwrap_or_default()));
            let number = command["number"].as_u64().unwrap_or(0);
            format!(
                "<li value=\"{number}\"><code>{label}</code><br><span class=\"{effect}\">{verdict}</span></li>\n"
            )
        };
        let chart = escape(&texts(&review["chart"]).collect::<Vec<_>>().join("\n"));
        html += &format!(
            "<ol>\n{}</ol>\n<pre>{chart}</pre>\n",
            commands.iter().map(item).collect::<String>()
        );
    }
    html
}

pub(super) fn to_html(headings: &[String], students: &[StudentReport], lang: Lang) -> String {
    let tasks = || {
        students
            .iter()
            .enumerate()
            .flat_map(|(index, student)| student.tasks.iter().map(move |task| (index, task)))
    };
    let causes = tasks()
        .filter(|(_, task)| task.grade["result"] == "passed" || task.grade["result"] == "failed");
    let causes = causes.flat_map(|(index, task)| {
        task.causes
            .iter()
            .map(move |cause| (cause.clone(), index, task.grade["result"] == "failed"))
    });
    let commands = tasks().flat_map(|(index, task)| {
        let commands = task.grade["review"]["commands"].as_array().into_iter().flatten();
        let single = commands.filter(|command| command["commands"].get(1).is_none());
        single.map(move |command| {
            (
                kind_of_command(command["label"].as_str().unwrap_or_default()),
                index,
                command["effect"] == "harmful",
            )
        })
    });
    let marks = students
        .iter()
        .map(|student| [std::slice::from_ref(&student.name), &student.marks].concat());
    let mut html = format!(
        "<!doctype html>\n<html lang=\"{code}\">\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>{STYLE}</style>\n<h1>{title}</h1>\n{}{}{}",
        table(headings, marks),
        ranking(GradeCommandText::FailedCauses, GradeCommandText::Cause, causes, lang),
        ranking(GradeCommandText::HarmfulCommands, GradeCommandText::Command, commands, lang),
        code = if lang == Lang::En { "en" } else { "tr" },
        title = GradeCommandText::ReportTitle.text(lang),
    );
    for student in students {
        html += &format!("<section>\n<h3>{}</h3>\n", escape(&student.name));
        html.extend(student.remarks.iter().map(|remark| format!("<p>{}</p>\n", escape(remark))));
        html.extend(student.tasks.iter().map(|task| task_html(task, lang)));
        html += "</section>\n";
    }
    html + "</html>\n"
}
