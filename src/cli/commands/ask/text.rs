//! The report of `prova ask` for a terminal.

use unicode_width::UnicodeWidthStr as _;

use crate::ask::{AnswerAssumption, WorkloadImpact, WorkloadResult, localize};
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::lab::VerdictStatus;
use crate::texts::Key as _;
use crate::texts::ask::AskReportLabel;

use super::report::{AnswerEntry, AskReport, LabeledLines};

/// The number of list rows shown without `-v`.
const MAX_ROWS: usize = 10;
const LABEL_WIDTH: usize = 15;

/// Returns the rows to show, and a line that says how many rows were omitted.
pub(super) fn truncate_rows<'t, T>(
    rows: &'t [T],
    is_verbose: bool,
    report: &AskReport,
) -> (&'t [T], Option<String>) {
    let (visible, rest) =
        rows.split_at(if is_verbose { rows.len() } else { rows.len().min(MAX_ROWS) });
    (
        visible,
        (!rest.is_empty())
            .then(|| localize!(report.lang, AskReportLabel::MoreRows, count = rest.len())),
    )
}

pub(super) fn status_icon(status: VerdictStatus) -> (&'static str, CliTextStyle) {
    let icons = [
        (VerdictStatus::Passed, ("✔", CliTextStyle::Good)),
        (VerdictStatus::Inconclusive, ("?", CliTextStyle::Warning)),
    ];
    icons
        .into_iter()
        .find(|entry| entry.0 == status)
        .map_or(("✖", CliTextStyle::Bad), |entry| entry.1)
}

pub(super) fn row_icon(row: &WorkloadResult) -> (&'static str, CliTextStyle) {
    match row.state {
        WorkloadImpact::Down | WorkloadImpact::Interrupted => ("✖", CliTextStyle::Bad),
        WorkloadImpact::Degraded | WorkloadImpact::Preempted => ("▲", CliTextStyle::Warning),
        WorkloadImpact::Moved | WorkloadImpact::Placed => ("●", CliTextStyle::Good),
    }
}

/// Returns an icon followed by a space. The icon is omitted in plain output, because the text conveys the
/// same information.
fn icon_prefix((icon, paint): (&str, CliTextStyle), screen: &CliScreen) -> String {
    if screen.options.plain { String::new() } else { format!("{} ", screen.styled(icon, paint)) }
}

/// Replaces line breaks and tabs, so that a name from the dump cannot start a new line.
pub(super) fn flatten_to_one_line(text: &str) -> String {
    text.replace(['\n', '\t'], " ")
}

fn print_item(head: &str, text: &str, screen: &mut CliScreen) {
    screen.write_wrapped(head, &flatten_to_one_line(text), CliTextStyle::Plain, 4);
}

/// Prints the dump's summary and existing problems.
fn print_header(report: &AskReport, screen: &mut CliScreen) {
    if !screen.options.quiet {
        screen
            .write_line(&screen.styled(&flatten_to_one_line(&report.title()), CliTextStyle::Bold));
        print_already_broken(report, screen);
    }
}

/// Prints the answers starting at index `from`.
pub(super) fn print_answers(report: &AskReport, from: usize, screen: &mut CliScreen) {
    if from == 0 {
        print_header(report, screen);
    }
    let mut follows_brief = false;
    for entry in report.entries.iter().skip(from) {
        let is_brief = screen.options.quiet || entry.answer.is_brief && !screen.options.verbose;
        if !(screen.options.quiet || is_brief && follows_brief) {
            screen.write_line("");
        }
        follows_brief = is_brief;
        let prefix = icon_prefix(status_icon(entry.answer.outcome.status), screen);
        let (title, verdict) = (
            flatten_to_one_line(&entry.answer.title),
            flatten_to_one_line(&entry.format_verdict(report.lang)),
        );
        if is_brief {
            screen.write_wrapped(&prefix, &format!("{title} {verdict}"), CliTextStyle::Plain, 2);
        } else {
            screen.write_wrapped(&prefix, &title, CliTextStyle::Bold, 2);
            screen.write_wrapped("  ", &verdict, CliTextStyle::Plain, 2);
            print_details(report, entry, screen);
        }
    }
    screen.flush();
}

fn print_already_broken(report: &AskReport, screen: &mut CliScreen) {
    let (visible, more) = truncate_rows(&report.already_broken, screen.options.verbose, report);
    if !visible.is_empty() {
        screen.write_line(&format!(
            "\n{}",
            screen.styled(AskReportLabel::AlreadyBroken.text(report.lang), CliTextStyle::Bold)
        ));
    }
    for (object, text) in visible {
        print_item(
            &format!("  {}", icon_prefix(("▲", CliTextStyle::Warning), screen)),
            &format!("{object}: {text}"),
            screen,
        );
    }
    more.iter().for_each(|line| screen.write_line(&format!("  {line}")));
}

fn print_details(report: &AskReport, entry: &AnswerEntry, screen: &mut CliScreen) {
    let print = |parts: Vec<LabeledLines>, screen: &mut CliScreen| {
        for (label, lines) in parts {
            let mut label = label.text(report.lang);
            for line in lines {
                let pad = " ".repeat(LABEL_WIDTH.saturating_sub(label.width()));
                let head = format!("  {}{pad}", screen.styled(label, CliTextStyle::Dim));
                screen.write_wrapped(
                    &head,
                    &flatten_to_one_line(&line),
                    CliTextStyle::Plain,
                    LABEL_WIDTH + 2,
                );
                label = "";
            }
        }
    };
    print(entry.failure_details(report.lang), screen);
    let (rows, more) = truncate_rows(&entry.answer.outcome.rows, screen.options.verbose, report);
    for row in rows {
        let head = format!("  {}", icon_prefix(row_icon(row), screen));
        print_item(&head, &format!("{}: {}", row.object, row.text), screen);
    }
    more.iter().for_each(|line| screen.write_line(&format!("  {line}")));
    print(entry.additional_details(report.lang), screen);
}

pub(super) fn append_flag_hint(assumption: &AnswerAssumption, text: &str, mark: &str) -> String {
    assumption.flag.map_or_else(|| text.to_owned(), |flag| format!("{text} ({mark}{flag}{mark})"))
}

/// Prints the skipped questions, the assumptions and the totals.
pub(super) fn print_footer(report: &AskReport, screen: &mut CliScreen) {
    let lang = report.lang;
    if screen.options.quiet {
        return;
    }
    for (question, reason) in &report.skipped {
        screen.write_line("");
        screen.write_wrapped(
            "",
            &localize!(lang, AskReportLabel::Skipped, question = question, why = reason),
            CliTextStyle::Dim,
            0,
        );
    }
    screen.write_line(&format!(
        "\n{}",
        screen.styled(AskReportLabel::Assumptions.text(lang), CliTextStyle::Bold)
    ));
    let bullet = if screen.options.plain { "  " } else { "  · " };
    for assumption in report.assumptions() {
        print_item(bullet, &append_flag_hint(&assumption, &assumption.text, ""), screen);
    }
    if report.entries.len() > 1 {
        screen.write_line(&format!(
            "\n{}",
            screen.styled(&report.format_totals(), CliTextStyle::Bold)
        ));
    }
    if report.status() != VerdictStatus::Passed
        && report.entries.iter().all(|entry| entry.saved.scenario.is_none())
    {
        screen.print_info(AskReportLabel::KeepHint.text(lang));
    }
}
