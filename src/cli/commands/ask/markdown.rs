//! The report of `prova ask` as Markdown, for a pull request.

use crate::ask::{WorkloadResult, localize};
use crate::texts::Key as _;
use crate::texts::ask::AskReportLabel;

use super::report::{AskReport, LabeledLines};
use super::text::{append_flag_hint, flatten_to_one_line, row_icon, status_icon, truncate_rows};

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

pub(super) fn render_markdown(report: &AskReport, is_verbose: bool) -> String {
    let lang = report.lang;
    let mut blocks = vec![format!("## {}", escape_markdown(&report.title()))];
    blocks.extend((report.entries.len() > 1).then(|| report.format_totals()));
    for entry in &report.entries {
        let (icon, title) =
            (status_icon(entry.answer.outcome.status).0, escape_markdown(&entry.answer.title));
        let verdict = escape_markdown(&entry.format_verdict(lang));
        if entry.answer.is_brief && !is_verbose {
            blocks.push(format!("{icon} **{title}** {verdict}"));
            continue;
        }
        blocks.extend([format!("### {icon} {title}"), verdict]);
        let item = |(label, lines): LabeledLines| {
            let lines: Vec<String> = lines.iter().map(|line| escape_markdown(line)).collect();
            format!("- **{}:** {}", label.text(lang), lines.join("<br>"))
        };
        let parts = entry.failure_details(lang).into_iter().chain(entry.additional_details(lang));
        blocks.push(parts.map(item).collect::<Vec<_>>().join("\n"));
        let (rows, more) = truncate_rows(&entry.answer.outcome.rows, is_verbose, report);
        if !rows.is_empty() {
            let head = [AskReportLabel::Workload, AskReportLabel::WhatHappens]
                .map(|label| label.text(lang))
                .join(" | ");
            let row = |row: &WorkloadResult| {
                format!(
                    "\n| {} | {} | {} |",
                    row_icon(row).0,
                    escape_markdown(&row.object),
                    escape_markdown(&row.text)
                )
            };
            blocks.push(format!(
                "| | {head} |\n|---|---|---|{}",
                rows.iter().map(row).collect::<String>()
            ));
        }
        blocks.extend(more);
    }
    let skipped = report.skipped.iter();
    blocks.extend(skipped.map(|(name, reason)| {
        escape_markdown(&localize!(lang, AskReportLabel::Skipped, question = name, why = reason))
    }));
    let broken = report
        .already_broken
        .iter()
        .map(|(object, text)| escape_markdown(&format!("{object}: {text}")));
    let assumptions = report
        .assumptions()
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
