//! Prints an explanation: the diagnosis, and the chain of causes with the delays between them.

use std::ops::Range;

use unicode_width::UnicodeWidthStr as _;

use crate::kernel::StableSort as _;
use crate::narration::explanation::{Explanation, FindingLevel, Link, Past, Wait};
use crate::narration::number_format;
use crate::ui_texts::Key as _;
use crate::ui_texts::diagnosis::ExplanationText;
use crate::ui_texts::earlier_problems::EarlierText;
use crate::ui_texts::verdict::ExplainText;
use crate::ui_texts::waits::ChainText;

use crate::cli::output::console::{CliScreen, CliTextStyle};

/// The maximum number of lines of findings without `-v`. For the remaining findings, only their number is
/// printed.
const MAX_FINDING_LINES: usize = 12;
/// The maximum indentation level of nested reasons.
const MAX_INDENT_LEVEL: usize = 4;
/// The maximum number of earlier problems that are listed without `-v`.
const MAX_EARLIER_PROBLEMS: usize = 3;
/// The number of links shown at each end of an earlier problem's long causal chain, unless `-v` is given.
const OUTER_LINKS: usize = 3;

fn print_wait(wait: &Wait, indent: usize, screen: &mut CliScreen) {
    screen.write_wrapped(
        &" ".repeat(indent),
        &wait.sentence(screen.lang),
        CliTextStyle::Dim,
        indent,
    );
}

/// Prints the diagnosis and the remarks. Each reason is indented below what it explains.
pub(crate) fn print_findings(explanation: &Explanation, screen: &mut CliScreen) {
    let (lang, findings) = (screen.lang, explanation.findings());
    let mut previous_depth = 0;
    for (index, (depth, finding)) in findings.iter().enumerate() {
        if *depth == 0 && index >= MAX_FINDING_LINES && !screen.options.verbose {
            let count =
                findings[index..].iter().filter(|(depth, _)| *depth == 0).count().to_string();
            return screen.write_line(&format!(
                "  {}",
                ExplanationText::More.fill(lang, &[("count", count)])
            ));
        }
        let severity = finding.level.severity();
        let (head, style) = match (*depth, finding.level) {
            (0, level) => {
                let sign = if screen.options.plain {
                    format!("{}:", severity.word(lang))
                } else {
                    severity.sign().to_owned()
                };
                (
                    format!("  {sign} "),
                    if level == FindingLevel::Problem {
                        CliTextStyle::Bad
                    } else {
                        CliTextStyle::Plain
                    },
                )
            }
            (depth, _) => {
                let word =
                    if depth > previous_depth { ChainText::Because } else { ChainText::Besides };
                (
                    format!("  {}{} ", "  ".repeat(depth.min(MAX_INDENT_LEVEL)), word.text(lang)),
                    CliTextStyle::Plain,
                )
            }
        };
        let indent = 4 + 2 * (*depth).min(MAX_INDENT_LEVEL);
        screen.write_wrapped(&head, &finding.text, style, head.width().max(indent));
        if let Some(wait) = explanation.wait_outside_chain(finding) {
            print_wait(wait, indent, screen);
        }
        previous_depth = *depth;
    }
}

pub(crate) fn print_causes(lines: &[String], screen: &mut CliScreen) {
    lines.iter().for_each(|line| screen.write_wrapped("  ", line, CliTextStyle::Plain, 4));
}

/// Prints the causal chain under its heading.
pub(crate) fn print_chain(explanation: &Explanation, screen: &mut CliScreen) {
    print_links(explanation, 0..0, screen);
}

/// Prints a causal chain with an ellipsis in place of the links in `omitted`.
fn print_links(explanation: &Explanation, omitted: Range<usize>, screen: &mut CliScreen) {
    let lang = screen.lang;
    if !explanation.chain.is_empty() {
        screen.write_line(&screen.styled(ExplainText::Why.text(lang), CliTextStyle::Bold));
    }
    for (index, link) in explanation.chain.iter().enumerate() {
        if omitted.contains(&index) {
            if index == omitted.start {
                screen.write_line("  …");
            }
            continue;
        }
        let stamp = number_format::log_prefix(lang, link.at);
        let head = format!(
            "  {} {:<7} ",
            screen.styled(&stamp, CliTextStyle::Dim),
            link.relation.word(lang)
        );
        let indent = stamp.width() + 11;
        screen.write_wrapped(&head, &link.text, CliTextStyle::Plain, indent);
        link.waits.iter().for_each(|wait| print_wait(wait, 4, screen));
    }
}

/// Lists the earlier problems, and explains the worst one. `end` is the explanation that is printed above.
pub(crate) fn print_past(past: &Past, end: &Explanation, screen: &mut CliScreen) {
    let lang = screen.lang;
    let max = if screen.options.verbose { usize::MAX } else { MAX_EARLIER_PROBLEMS };
    let mut listed: Vec<_> = past.problems.iter().take(max).collect();
    listed.stable_sort_by_key(|problem| problem.since);
    if !listed.is_empty() {
        screen.write_line(&screen.styled(EarlierText::Heading.text(lang), CliTextStyle::Bold));
    }
    for problem in &listed {
        let head = format!("  {}: ", problem.period(lang));
        screen.write_wrapped(&head, &problem.text, CliTextStyle::Plain, 4);
    }
    if let count @ 1.. = past.problems.len() - listed.len() {
        screen.write_line(&format!(
            "  {}",
            EarlierText::More.fill(lang, &[("count", count.to_string())])
        ));
    }
    let Some(worst) = &past.worst else { return };
    let at = |at| ("at", number_format::compact_timestamp(lang, at));
    let heading = if past.is_failure { EarlierText::Failure } else { EarlierText::Worst };
    screen.write_line(&screen.styled(&heading.fill(lang, &[at(worst.at)]), CliTextStyle::Bold));
    print_findings(worst, screen);
    let is_printed = |link: &Link| end.chain.iter().any(|printed| printed.fact == link.fact);
    if !worst.chain.iter().all(is_printed) {
        let middle = OUTER_LINKS..worst.chain.len().saturating_sub(OUTER_LINKS);
        print_links(
            worst,
            if middle.len() > 1 && !screen.options.verbose { middle } else { 0..0 },
            screen,
        );
    }
    if let Some(step) = &past.last_step {
        let text = EarlierText::EndedAfter.fill(lang, &[at(step.at), ("step", step.text.clone())]);
        screen.write_wrapped("", &text, CliTextStyle::Plain, 2);
    }
}
