//! The report of `prova ask` as Markdown, for a pull request.

use crate::ask::localize;
use crate::ui_texts::Key as _;
use crate::ui_texts::ask::AskReportLabel;
use crate::ui_texts::ask::findings::WorkloadSummaryText;

use super::report::{AnswerEntry, AskReport, LabeledLines};
use super::summary::{MAX_SUMMARY_ROWS, WorkloadSummary};
use super::text::{
    MAX_ROWS, answer_icon, append_flag_hint, flatten_to_one_line, row_icon, truncate_rows,
};

/// Escapes text so that it cannot become markup, HTML, a link, a mention or an issue reference.
fn escape_markdown(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for ch in flatten_to_one_line(text).chars() {
        match ch {
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '~' | '$' | '!' => out.extend(['\\', ch]),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '&' => out.push_str("&amp;"),
            // GitHub detects mentions and references after unescaping, so a comment separates the symbol
            // from the word.
            '@' | '#' => out.push_str(&format!("{ch}<!-- -->")),
            other => out.push(other),
        }
    }
    out.replace("://", ":<!-- -->//").replace("www.", "www<!-- -->.")
}

/// Renders a Markdown table with a status icon in the first column. Returns `None` if there are no rows.
fn render_table<'t>(
    head: &[&str],
    rows: impl Iterator<Item = (&'t str, Vec<&'t str>)>,
) -> Option<String> {
    let line = |(icon, cells): (&str, Vec<&str>)| {
        let cells: Vec<String> = cells.into_iter().map(escape_markdown).collect();
        format!("| {icon} | {} |", cells.join(" | "))
    };
    let (lines, rule) = (rows.map(line).collect::<Vec<_>>().join("\n"), "---|".repeat(head.len()));
    (!lines.is_empty()).then(|| format!("| | {} |\n|---|{rule}\n{lines}", head.join(" | ")))
}

fn render_summary(report: &AskReport, is_verbose: bool) -> Vec<String> {
    let summary = WorkloadSummary::new(report);
    let (rows, more) = truncate_rows(&summary.rows, MAX_SUMMARY_ROWS, is_verbose, report);
    let mut head = vec![WorkloadSummaryText::Heading.text(report.lang)];
    head.extend(summary.questions.iter().map(String::as_str));
    let rows = rows.iter().map(|row| (row_icon(Some(row.status())).0, summary.cells(row)));
    [report.format_totals()].into_iter().chain(render_table(&head, rows)).chain(more).collect()
}

fn render_answer(report: &AskReport, entry: &AnswerEntry, is_verbose: bool) -> Vec<String> {
    let (lang, answer, commands) = (report.lang, &entry.answer, entry.commands());
    let (icon, title) = (answer_icon(entry).0, escape_markdown(&answer.title));
    let verdict = escape_markdown(&entry.format_verdict(lang));
    if answer.is_brief && !is_verbose {
        return vec![format!("{icon} **{title}** {verdict}")];
    }
    let item = |(label, lines): LabeledLines| {
        let prose = lines.iter().filter(|line| !commands.contains(line));
        let prose: Vec<String> = prose.map(|line| escape_markdown(line)).collect();
        format!("- **{}:** {}", label.text(lang), prose.join("<br>"))
    };
    let parts = entry.failure_details(lang).into_iter().chain(entry.additional_details(lang));
    let mut blocks = vec![
        format!("### {icon} {title}"),
        verdict,
        parts.map(item).collect::<Vec<_>>().join("\n"),
    ];
    // The commands need no escaping: every line starts with `kubectl`, so no line can close the code fence.
    let lines: Vec<String> = commands.iter().map(|line| flatten_to_one_line(line)).collect();
    blocks.extend((!lines.is_empty()).then(|| format!("```sh\n{}\n```", lines.join("\n"))));
    let (rows, max) = (entry.rows(lang), MAX_ROWS + answer.outcome.blockers.len());
    let (rows, more) = truncate_rows(&rows, max, is_verbose, report);
    let head =
        [AskReportLabel::Workload, AskReportLabel::WhatHappens].map(|label| label.text(lang));
    let rows = rows.iter().map(|row| (row_icon(row.status).0, vec![row.object, row.text.as_str()]));
    blocks.extend(render_table(&head, rows).into_iter().chain(more));
    blocks
}

pub(super) fn render_markdown(report: &AskReport, is_verbose: bool) -> String {
    let lang = report.lang;
    let mut blocks = vec![format!("## {}", escape_markdown(&report.title()))];
    if report.entries.len() > 1 {
        blocks.extend(render_summary(report, is_verbose));
    }
    blocks.extend(report.entries.iter().flat_map(|entry| render_answer(report, entry, is_verbose)));
    let skipped = report.skipped.iter();
    blocks.extend(skipped.map(|(name, reason)| {
        escape_markdown(&localize!(lang, AskReportLabel::Skipped, question = name, why = reason))
    }));
    let broken = report
        .already_broken
        .iter()
        .map(|(object, text)| escape_markdown(&format!("{object}: {text}")));
    let assumptions = report
        .visible_assumptions(is_verbose)
        .into_iter()
        .map(|assumption| append_flag_hint(&assumption, &escape_markdown(&assumption.text), "`"));
    let lists: [(_, Vec<String>); 2] = [
        (AskReportLabel::AlreadyBroken, broken.collect()),
        (AskReportLabel::Assumptions, assumptions.collect()),
    ];
    for (label, items) in lists.into_iter().filter(|(_, items)| !items.is_empty()) {
        let (label, items) = (label.text(lang), items.join("\n- "));
        blocks.push(format!("<details><summary>{label}</summary>\n\n- {items}\n\n</details>"));
    }
    blocks.retain(|block| !block.is_empty());
    blocks.join("\n\n") + "\n"
}
