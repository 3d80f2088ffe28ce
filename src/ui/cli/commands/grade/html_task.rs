//! One part of an exam, or one exercise, in the class report: the task, the commands and the failures.

use serde_json::Value;

use crate::course::review::ReviewText;
use crate::ui_texts::escaping::escape_xml as escape;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::{Key as _, Lang};

/// The height of a chart's row, in the units of its `viewBox`.
const CHART_HEIGHT: u64 = 20;
/// Substrings that indicate that a command reads input from outside its command line.
const INPUT_MARKERS: [&str; 9] =
    [" -f", " -k", "--filename", "-file", " edit ", " apply ", "<", "$", "|"];

pub(super) struct TaskReport {
    pub(super) title: String,
    /// The task of a generated incident, in Markdown: a heading, and paragraphs with inline code.
    pub(super) text: &'static str,
    /// The name and explanation of each cause that may be shown, or else the exercise's id and title.
    pub(super) causes: Vec<(String, String)>,
    /// A JSON object with the field `result`, and optionally `points`, `of`, `unmet`, `failures`,
    /// `remarks`, `commands`, `review` and `reference`.
    pub(super) grade: Value,
}

pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub(super) fn text_of(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Escapes text, and renders the spans between backticks as code.
pub(super) fn inline_code(text: &str) -> String {
    let piece = |(index, piece): (usize, &str)| {
        if index % 2 == 1 { format!("<code>{}</code>", escape(piece)) } else { escape(piece) }
    };
    text.split('`').enumerate().map(piece).collect()
}

fn badge(tone: &str, text: GradeCommandText, lang: Lang) -> String {
    format!(" <span class=\"badge {tone}\">{}</span>", text.text(lang))
}

pub(super) fn result_badge(result: &str, lang: Lang) -> String {
    match result {
        "passed" => badge("good", GradeCommandText::ResultPassed, lang),
        "failed" => badge("bad", GradeCommandText::ResultFailed, lang),
        "graded" => badge("plain", GradeCommandText::ResultGraded, lang),
        "missing" => badge("bad", GradeCommandText::ResultMissing, lang),
        "invalid" => badge("bad", GradeCommandText::ResultInvalid, lang),
        "other-code" => badge("bad", GradeCommandText::ResultOtherCode, lang),
        _ => badge("hint", GradeCommandText::ResultNotGraded, lang),
    }
}

/// A heading and its content, or nothing if there is no content.
fn block(heading: GradeCommandText, tag: &str, content: &str, lang: Lang) -> String {
    if content.is_empty() {
        return String::new();
    }
    format!("<h4>{}</h4>\n<{tag}>{content}</{tag}>\n", escape(heading.text(lang)))
}

/// Renders a typed command and its API requests. If the command line does not contain the whole input, the
/// changed fields follow it. The requests are collapsed unless they show more, such as a new object.
fn command_html(command: &Value, lang: Lang) -> String {
    let text = text_of(&command["text"]);
    let requests = escape(&items(&command["requests"]).map(text_of).collect::<Vec<_>>().join("\n"));
    // Only the first line of a command is recorded.
    let is_continued = text.ends_with('\\')
        || ['\'', '"'].iter().any(|quote| text.matches(*quote).count() % 2 == 1);
    let is_complete = !is_continued
        && (text.starts_with("kubectl ") || text.starts_with("k "))
        && !INPUT_MARKERS.iter().any(|marker| text.contains(marker));
    let mut html =
        if text.is_empty() { String::new() } else { format!("<pre>{}</pre>", escape(text)) };
    let changes: Vec<&str> = items(&command["changes"]).map(text_of).collect();
    if !is_complete && !changes.is_empty() {
        html += &format!("<pre>{}</pre>", escape(&changes.join("\n")));
    }
    let only_updates = items(&command["requests"]).all(|request| {
        ["PATCH ", "PUT "].iter().any(|method| text_of(request).starts_with(method))
    });
    let is_explained = is_complete || only_updates && !changes.is_empty();
    if !requests.is_empty() {
        let (open, summary) =
            (if is_explained { "" } else { " open" }, GradeCommandText::Requests.text(lang));
        html +=
            &format!("<details{open}><summary>{summary}</summary><pre>{requests}</pre></details>");
    }
    html
}

/// One row of the chart. A column's height is the share of the requests that were lost in its period.
fn future_html(future: &Value, title: ReviewText, lang: Lang) -> String {
    let counts = |field: &str| items(&future[field]).filter_map(Value::as_u64).collect::<Vec<_>>();
    let (served, lost) = (counts("served"), counts("lost"));
    let columns = served.iter().zip(&lost).enumerate().filter(|(_, (_, lost))| **lost > 0);
    let columns = columns.map(|(x, (served, lost))| {
        let height = (lost * CHART_HEIGHT).div_ceil(served + lost);
        format!("M{x} {CHART_HEIGHT}v-{height}h1v{height}z")
    });
    let (title, total) = (title.text(lang), lost.iter().sum::<u64>());
    format!(
        "<span>{title}</span><svg viewBox=\"0 0 {} {CHART_HEIGHT}\" preserveAspectRatio=\"none\" role=\"img\" \
         aria-label=\"{title}: {total}\"><path d=\"{}\"/></svg><b>{total}</b>\n",
        lost.len(),
        columns.collect::<String>()
    )
}

impl TaskReport {
    pub(super) fn result(&self) -> &str {
        text_of(&self.grade["result"])
    }

    /// `is_handed_in` distinguishes a part that was left unchanged from one whose file is missing.
    pub(super) fn to_html(&self, is_handed_in: bool, lang: Lang) -> String {
        let result = match self.result() {
            "missing" if is_handed_in => badge("plain", GradeCommandText::NotAttempted, lang),
            result => result_badge(result, lang),
        };
        let points = self.grade["points"]
            .as_u64()
            .map(|points| format!(" <small>{points} / {}</small>", self.grade["of"]));
        let mut paragraphs = self.text.trim().split("\n\n");
        let name = paragraphs.next().unwrap_or_default().replacen('#', " ·", 1);
        let task: Vec<String> = paragraphs.map(inline_code).collect();
        let reference = text_of(&self.grade["reference"]).trim();
        let causes = self.causes.iter().filter(|_| !reference.is_empty());
        let causes = causes
            .map(|(name, why)| format!("{} <small>({})</small>", inline_code(why), escape(name)));
        let question = [
            block(GradeCommandText::TaskHeading, "p", &task.join(" "), lang),
            block(
                GradeCommandText::CauseHeading,
                "p",
                &causes.collect::<Vec<_>>().join("<br>"),
                lang,
            ),
            block(GradeCommandText::ReferenceHeading, "pre", &escape(reference), lang),
        ];
        // The remarks on an exercise without a generated task are listed under the student's name.
        let remarks = items(&self.grade["remarks"]).filter(|_| !self.text.is_empty());
        let answer = [
            remarks
                .map(|text| format!("<p class=\"note\">{}</p>\n", escape(text_of(text))))
                .collect(),
            block(GradeCommandText::UnmetHeading, "ul", &self.failures_html(), lang),
            block(GradeCommandText::CommandsHeading, "ol", &self.commands_html(lang), lang),
            self.chart_html(!reference.is_empty() || self.text.is_empty(), lang),
        ];
        format!(
            "<article>\n<h3>{}{}{result}{}</h3>\n<div>{}</div><div>{}</div>\n</article>\n",
            escape(&self.title),
            escape(&name),
            points.unwrap_or_default(),
            question.concat(),
            answer.concat()
        )
    }

    fn failures_html(&self) -> String {
        let item = |requirement: &Value, details: &str| {
            format!(
                "<li><b class=\"harmful\">{}</b>{details}</li>\n",
                inline_code(text_of(requirement))
            )
        };
        let failure = |failure: &Value| {
            let [object, seen, cause] =
                ["object", "seen", "cause"].map(|field| text_of(&failure[field]));
            let seen =
                if seen.contains(object) { seen.to_owned() } else { format!("{object}: {seen}") };
            let lines = [seen.as_str(), cause].into_iter().filter(|line| !line.is_empty());
            item(
                &failure["requirement"],
                &lines.map(|line| ["<br>", &inline_code(line)].concat()).collect::<String>(),
            )
        };
        match self.grade["failures"].as_array() {
            Some(failures) => failures.iter().map(failure).collect(),
            None => items(&self.grade["unmet"]).map(|requirement| item(requirement, "")).collect(),
        }
    }

    fn commands_html(&self, lang: Lang) -> String {
        // The review of a long journal has one entry for each group of commands.
        let mut verdicts = items(&self.grade["review"]["commands"]).flat_map(|reviewed| {
            let (first, count) =
                (reviewed["number"].as_u64().unwrap_or(1), items(&reviewed["commands"]).count());
            let mut verdict = text_of(&reviewed["verdict"]).to_owned();
            if count > 1 {
                let last = first + count as u64 - 1;
                let args = [
                    ("first", first.to_string()),
                    ("last", last.to_string()),
                    ("verdict", verdict),
                ];
                verdict = GradeCommandText::InGroup.fill(lang, &args);
            }
            let effect = escape(text_of(&reviewed["effect"]));
            std::iter::repeat_n(
                format!("<span class=\"{effect}\">{}</span>", escape(&verdict)),
                count,
            )
        });
        let item = |command| {
            format!(
                "<li>{}{}</li>\n",
                command_html(command, lang),
                verdicts.next().unwrap_or_default()
            )
        };
        items(&self.grade["commands"]).map(item).collect()
    }

    fn chart_html(&self, shows_reference: bool, lang: Lang) -> String {
        let review = &self.grade["review"];
        let Some(caption) = review["chart"][0].as_str() else { return String::new() };
        if !shows_reference && review["futures"][0]["lost"] == review["futures"][1]["lost"] {
            return String::new();
        }
        let rows = items(&review["futures"]).filter_map(|future| {
            let title = match text_of(&future["name"]) {
                "nothing" => ReviewText::Nothing,
                "repair" => ReviewText::Repair,
                _ => shows_reference.then_some(ReviewText::Reference)?,
            };
            Some(future_html(future, title, lang))
        });
        format!(
            "<figure><figcaption>{}</figcaption>\n{}</figure>\n",
            escape(caption),
            rows.collect::<String>()
        )
    }
}
