//! The report of `prova ask` for a terminal.

use unicode_width::UnicodeWidthStr as _;

use crate::ask::{AnswerAssumption, localize};
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::runner::VerdictStatus;
use crate::ui_texts::Key as _;
use crate::ui_texts::ask::AskReportLabel;
use crate::ui_texts::ask::findings::WorkloadSummaryText;

use super::report::{AnswerEntry, AskReport, LabeledLines};
use super::summary::{MAX_SUMMARY_ROWS, WorkloadSummary};

/// The number of list rows shown without `-v`.
pub(super) const MAX_ROWS: usize = 10;
const LABEL_WIDTH: usize = 15;

/// Returns the rows to show, and a line that says how many rows were omitted.
pub(super) fn truncate_rows<'t, T>(
    rows: &'t [T],
    max: usize,
    is_verbose: bool,
    report: &AskReport,
) -> (&'t [T], Option<String>) {
    let (visible, rest) = rows.split_at(if is_verbose { rows.len() } else { rows.len().min(max) });
    (
        visible,
        (!rest.is_empty())
            .then(|| localize!(report.lang, AskReportLabel::MoreRows, count = rest.len())),
    )
}

/// Returns the icon for an answer. A failed answer that does not affect the exit code gets a warning icon.
pub(super) fn answer_icon(entry: &AnswerEntry) -> (&'static str, CliTextStyle) {
    let status = entry.answer.outcome.status;
    let is_warning = status == VerdictStatus::Failed && !entry.affects_exit_code;
    if is_warning { ("▲", CliTextStyle::Warning) } else { status_icon(status) }
}

fn status_icon(status: VerdictStatus) -> (&'static str, CliTextStyle) {
    let icons = [
        (VerdictStatus::Passed, ("✔", CliTextStyle::Good)),
        (VerdictStatus::Inconclusive, ("?", CliTextStyle::Warning)),
    ];
    icons
        .into_iter()
        .find(|entry| entry.0 == status)
        .map_or(("✖", CliTextStyle::Bad), |entry| entry.1)
}

/// Returns the icon for an object's row. `status` is `None` if the object is unaffected.
pub(super) fn row_icon(status: Option<VerdictStatus>) -> (&'static str, CliTextStyle) {
    match status {
        None => ("●", CliTextStyle::Good),
        Some(VerdictStatus::Passed) => ("▲", CliTextStyle::Warning),
        Some(status) => status_icon(status),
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

pub(super) fn print_report(report: &AskReport, screen: &mut CliScreen) {
    if !screen.options.quiet {
        screen
            .write_line(&screen.styled(&flatten_to_one_line(&report.title()), CliTextStyle::Bold));
        if report.entries.len() > 1 {
            screen.write_line(&report.format_totals());
            print_summary(report, screen);
        }
        print_already_broken(report, screen);
    }
    print_answers(report, screen);
    print_footer(report, screen);
}

fn print_summary(report: &AskReport, screen: &mut CliScreen) {
    let (summary, lang) = (WorkloadSummary::new(report), report.lang);
    let (rows, more) =
        truncate_rows(&summary.rows, MAX_SUMMARY_ROWS, screen.options.verbose, report);
    if rows.is_empty() {
        if report.status() == VerdictStatus::Passed {
            screen.write_line(WorkloadSummaryText::NothingAffected.text(lang));
        }
        return;
    }
    let questions = summary.questions.iter().map(String::as_str);
    let head: Vec<&str> =
        [WorkloadSummaryText::Heading.text(lang)].into_iter().chain(questions).collect();
    let table: Vec<Vec<&str>> = rows.iter().map(|row| summary.cells(row)).collect();
    let width = |column: usize| {
        table.iter().chain([&head]).filter_map(|cells| Some(cells.get(column)?.width())).max()
    };
    let widths: Vec<usize> = (0..head.len()).filter_map(width).collect();
    let align = |cells: &[&str]| {
        let padded = cells
            .iter()
            .zip(&widths)
            .map(|(cell, width)| flatten_to_one_line(cell) + &" ".repeat(width - cell.width()));
        padded.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    let indent = if screen.options.plain { "" } else { "  " };
    screen.write_line(&format!("\n{indent}{}", screen.styled(&align(&head), CliTextStyle::Bold)));
    for (row, cells) in rows.iter().zip(&table) {
        let line = icon_prefix(row_icon(Some(row.status())), screen) + &align(cells);
        screen.write_line(&line);
    }
    more.iter().for_each(|line| screen.write_line(&format!("{indent}{line}")));
}

fn print_answers(report: &AskReport, screen: &mut CliScreen) {
    let mut follows_brief = false;
    for entry in &report.entries {
        let is_brief = screen.options.quiet || entry.answer.is_brief && !screen.options.verbose;
        if !(screen.options.quiet || is_brief && follows_brief) {
            screen.write_line("");
        }
        follows_brief = is_brief;
        let prefix = icon_prefix(answer_icon(entry), screen);
        let (title, verdict) = (
            flatten_to_one_line(&entry.answer.title),
            flatten_to_one_line(&entry.format_verdict(report.lang)),
        );
        if is_brief {
            screen.write_wrapped(&prefix, &format!("{title} {verdict}"), CliTextStyle::Plain, 2);
            // Even in a brief answer, list the operator-managed pods that were not evaluated, unless
            // `--quiet` is set.
            let outcome = &entry.answer.outcome;
            if let Some(note) = outcome.not_judged.as_ref().filter(|_| !screen.options.quiet) {
                print_item("  ", note, screen);
            }
        } else {
            screen.write_wrapped(&prefix, &title, CliTextStyle::Bold, 2);
            screen.write_wrapped("  ", &verdict, CliTextStyle::Plain, 2);
            print_details(report, entry, screen);
        }
    }
    screen.flush();
}

fn print_already_broken(report: &AskReport, screen: &mut CliScreen) {
    let (visible, more) =
        truncate_rows(&report.already_broken, MAX_ROWS, screen.options.verbose, report);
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
                let text = flatten_to_one_line(&line);
                if entry.commands().contains(&&line) {
                    // Do not wrap the command, because a wrapped command could not be pasted into a shell.
                    screen.write_line(&format!("{head}  {text}"));
                } else {
                    screen.write_wrapped(&head, &text, CliTextStyle::Plain, LABEL_WIDTH + 2);
                }
                label = "";
            }
        }
    };
    print(entry.failure_details(report.lang), screen);
    let (rows, max) = (entry.rows(report.lang), MAX_ROWS + entry.answer.outcome.blockers.len());
    let (rows, more) = truncate_rows(&rows, max, screen.options.verbose, report);
    for row in rows {
        let head = format!("  {}", icon_prefix(row_icon(row.status), screen));
        print_item(&head, &format!("{}: {}", row.object, row.text), screen);
    }
    more.iter().for_each(|line| screen.write_line(&format!("  {line}")));
    print(entry.additional_details(report.lang), screen);
}

pub(super) fn append_flag_hint(assumption: &AnswerAssumption, text: &str, mark: &str) -> String {
    assumption.flag.map_or_else(|| text.to_owned(), |flag| format!("{text} ({mark}{flag}{mark})"))
}

/// Prints the skipped questions and the assumptions.
fn print_footer(report: &AskReport, screen: &mut CliScreen) {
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
    for assumption in report.visible_assumptions(screen.options.verbose) {
        print_item(bullet, &append_flag_hint(&assumption, &assumption.text, ""), screen);
    }
    if report.status() != VerdictStatus::Passed
        && report.entries.iter().all(|entry| entry.saved.scenario.is_none())
    {
        screen.print_info(AskReportLabel::KeepHint.text(lang));
    }
}
