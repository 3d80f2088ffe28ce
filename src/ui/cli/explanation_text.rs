//! Prints an explanation: the diagnosis, the chain of causes with the delays between them, and past problems.

use unicode_width::UnicodeWidthStr as _;

use crate::narration::explanation::{EarlierProblem, Explanation, Finding, FindingLevel, Wait};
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
/// The number of phases shown at each end of a problem that has many, unless `-v` is given.
const OUTER_PHASES: usize = 3;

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
    print_findings_with_causes(explanation, &mut |_| Vec::new(), screen);
}

/// Like [`print_findings`], with the lines that `causes` returns below each finding and its reasons.
pub(crate) fn print_findings_with_causes(
    explanation: &Explanation,
    causes: &mut dyn FnMut(&Finding) -> Vec<String>,
    screen: &mut CliScreen,
) {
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
        if findings.get(index + 1).is_none_or(|(depth, _)| *depth == 0)
            && let Some((_, top)) = findings[..=index].iter().rfind(|(depth, _)| *depth == 0)
        {
            for line in causes(top) {
                screen.write_wrapped("    ", &line, CliTextStyle::Plain, 6);
            }
        }
    }
}

pub(crate) fn print_causes(lines: &[String], screen: &mut CliScreen) {
    lines.iter().for_each(|line| screen.write_wrapped("  ", line, CliTextStyle::Plain, 4));
}

/// Prints the causal chain under its heading.
pub(crate) fn print_chain(explanation: &Explanation, screen: &mut CliScreen) {
    let lang = screen.lang;
    if !explanation.chain.is_empty() {
        screen.write_line(&screen.styled(ExplainText::Why.text(lang), CliTextStyle::Bold));
    }
    for link in &explanation.chain {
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

/// Prints a problem of the subject's history as one block: what it cost, its causes and its phases. Without
/// `has_summary`, the block continues a finding that has said what it cost.
pub(crate) fn print_problem(
    problem: &EarlierProblem,
    causes: &[String],
    has_summary: bool,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let write = |head: &str, text: &str, screen: &mut CliScreen| {
        screen.write_wrapped(head, text, CliTextStyle::Plain, 6);
    };
    // The only phase has the problem's own times, and its sentence may include the summary.
    let only = if let [phase] = &problem.phases[..] { Some(&phase.text) } else { None };
    let only = only.filter(|_| has_summary);
    if has_summary {
        let merged = only.filter(|text| text.starts_with(&problem.summary));
        write(&format!("  {}: ", problem.period(lang)), merged.unwrap_or(&problem.summary), screen);
        only.iter().filter(|_| merged.is_none()).for_each(|text| write("    ", text, screen));
    }
    causes.iter().for_each(|line| write("    ", line, screen));
    let count = problem.phases.len();
    let is_cut = count > 2 * OUTER_PHASES + 1 && !screen.options.verbose;
    let omitted = if is_cut { OUTER_PHASES..count - OUTER_PHASES } else { 0..0 };
    for (index, phase) in problem.phases.iter().enumerate().filter(|_| only.is_none()) {
        if !omitted.contains(&index) {
            write(&format!("    {}: ", phase.label(lang)), &phase.text, screen);
        } else if index == omitted.start {
            let more = EarlierText::MorePhases.fill(lang, &[("count", omitted.len().to_string())]);
            write("    ", &more, screen);
        }
    }
    if let Some(step) = &problem.last_step {
        let args =
            [("at", number_format::compact_timestamp(lang, step.at)), ("step", step.text.clone())];
        write("    ", &EarlierText::EndedAfter.fill(lang, &args), screen);
    }
}
