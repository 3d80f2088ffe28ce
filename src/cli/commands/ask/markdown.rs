//! The report of `prova ask` as Markdown, for a pull request.

use crate::ask::{WorkloadResult, localize};
use crate::texts::Key as _;
use crate::texts::ask::Labelling;

use super::report::{Part, Report};
use super::text::{first, one_line, sign, sign_of_row, with_flag};

/// Text that Markdown shows as it is: no markup, HTML, link, mention or reference to an issue.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in one_line(text).chars() {
        match letter {
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '~' | '$' | '!' => {
                out.extend(['\\', letter])
            }
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '&' => out.push_str("&amp;"),
            // GitHub finds these after it has read the escapes; a comment keeps them from their word.
            '@' | '#' => out.push_str(&format!("{letter}<!-- -->")),
            other => out.push(other),
        }
    }
    out.replace("://", ":<!-- -->//").replace("www.", "www<!-- -->.")
}

pub(super) fn markdown(report: &Report, is_verbose: bool) -> String {
    let lang = report.lang;
    let mut blocks = vec![format!("## {}", escaped(&report.title()))];
    blocks.extend((report.entries.len() > 1).then(|| report.total()));
    for entry in &report.entries {
        let (sign, title) = (sign(entry.answer.outcome.status).0, escaped(&entry.answer.title));
        let verdict = escaped(&entry.verdict(lang));
        if entry.answer.is_brief && !is_verbose {
            blocks.push(format!("{sign} **{title}** {verdict}"));
            continue;
        }
        blocks.extend([format!("### {sign} {title}"), verdict]);
        let item = |(label, lines): Part| {
            let lines: Vec<String> = lines.iter().map(|line| escaped(line)).collect();
            format!("- **{}:** {}", label.text(lang), lines.join("<br>"))
        };
        let parts = entry.findings(lang).into_iter().chain(entry.remarks(lang));
        blocks.push(parts.map(item).collect::<Vec<_>>().join("\n"));
        let (rows, more) = first(&entry.answer.outcome.rows, is_verbose, report);
        if !rows.is_empty() {
            let head =
                [Labelling::Workload, Labelling::WhatHappens].map(|own| own.text(lang)).join(" | ");
            let row = |row: &WorkloadResult| {
                format!(
                    "\n| {} | {} | {} |",
                    sign_of_row(row).0,
                    escaped(&row.object),
                    escaped(&row.text)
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
    blocks.extend(skipped.map(|(name, why)| {
        escaped(&localize!(lang, Labelling::Skipped, question = name, why = why))
    }));
    let broken =
        report.already_broken.iter().map(|(object, text)| escaped(&format!("{object}: {text}")));
    let assumed =
        report.assumptions().into_iter().map(|own| with_flag(&own, &escaped(&own.text), "`"));
    let lists: [(_, Vec<String>); 2] =
        [(Labelling::AlreadyBroken, broken.collect()), (Labelling::Assumptions, assumed.collect())];
    for (label, items) in lists.into_iter().filter(|(_, items)| !items.is_empty()) {
        let (label, items) = (label.text(lang), items.join("\n- "));
        blocks.push(format!("<details><summary>{label}</summary>\n\n- {items}\n\n</details>"));
    }
    blocks.retain(|block| !block.is_empty());
    blocks.join("\n\n") + "\n"
}
