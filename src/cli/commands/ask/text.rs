//! The report of `prova ask` for a terminal.

use unicode_width::UnicodeWidthStr as _;

use crate::ask::{AnswerAssumption, WorkloadImpact, WorkloadResult, localize};
use crate::cli::output::console::{Paint, Screen};
use crate::lab::Status;
use crate::texts::Key as _;
use crate::texts::ask::Labelling;

use super::report::{Entry, Part, Report};

/// So many lines of a list are shown without `-v`.
const ROWS_MAX: usize = 10;
/// The width of the labels.
const LABEL: usize = 15;

/// The first of many, and a line about the rest.
pub(super) fn first<'t, T>(
    all: &'t [T],
    is_verbose: bool,
    report: &Report,
) -> (&'t [T], Option<String>) {
    let (shown, rest) = all.split_at(if is_verbose { all.len() } else { all.len().min(ROWS_MAX) });
    (
        shown,
        (!rest.is_empty()).then(|| localize!(report.lang, Labelling::MoreRows, count = rest.len())),
    )
}

pub(super) fn sign(status: Status) -> (&'static str, Paint) {
    let signs =
        [(Status::Passed, ("✔", Paint::Good)), (Status::Inconclusive, ("?", Paint::Warning))];
    signs.into_iter().find(|own| own.0 == status).map_or(("✖", Paint::Bad), |own| own.1)
}

pub(super) fn sign_of_row(row: &WorkloadResult) -> (&'static str, Paint) {
    match row.state {
        WorkloadImpact::Down | WorkloadImpact::Interrupted => ("✖", Paint::Bad),
        WorkloadImpact::Degraded | WorkloadImpact::Preempted => ("▲", Paint::Warning),
        WorkloadImpact::Moved | WorkloadImpact::Placed => ("●", Paint::Good),
    }
}

/// A sign and a space, unless the output is plain: the words say the same.
fn lead((sign, paint): (&str, Paint), screen: &Screen) -> String {
    if screen.look.plain { String::new() } else { format!("{} ", screen.painted(sign, paint)) }
}

/// A name from the dump cannot begin a line of its own.
pub(super) fn one_line(text: &str) -> String {
    text.replace(['\n', '\t'], " ")
}

fn print_item(head: &str, text: &str, screen: &mut Screen) {
    screen.wrapped(head, &one_line(text), Paint::Plain, 4);
}

/// Prints what is known of the dump.
fn print_opening(report: &Report, screen: &mut Screen) {
    if !screen.look.quiet {
        screen.line(&screen.painted(&one_line(&report.title()), Paint::Bold));
        print_already_broken(report, screen);
    }
}

/// Prints the answers from this number on.
pub(super) fn print_answers(report: &Report, from: usize, screen: &mut Screen) {
    if from == 0 {
        print_opening(report, screen);
    }
    let mut follows_brief = false;
    for entry in report.entries.iter().skip(from) {
        let is_brief = screen.look.quiet || entry.answer.is_brief && !screen.look.verbose;
        if !(screen.look.quiet || is_brief && follows_brief) {
            screen.line("");
        }
        follows_brief = is_brief;
        let lead = lead(sign(entry.answer.outcome.status), screen);
        let (title, verdict) =
            (one_line(&entry.answer.title), one_line(&entry.verdict(report.lang)));
        if is_brief {
            screen.wrapped(&lead, &format!("{title} {verdict}"), Paint::Plain, 2);
        } else {
            screen.wrapped(&lead, &title, Paint::Bold, 2);
            screen.wrapped("  ", &verdict, Paint::Plain, 2);
            print_details(report, entry, screen);
        }
    }
    screen.flush();
}

fn print_already_broken(report: &Report, screen: &mut Screen) {
    let (shown, more) = first(&report.already_broken, screen.look.verbose, report);
    if !shown.is_empty() {
        screen.line(&format!(
            "\n{}",
            screen.painted(Labelling::AlreadyBroken.text(report.lang), Paint::Bold)
        ));
    }
    for (object, text) in shown {
        print_item(
            &format!("  {}", lead(("▲", Paint::Warning), screen)),
            &format!("{object}: {text}"),
            screen,
        );
    }
    more.iter().for_each(|line| screen.line(&format!("  {line}")));
}

fn print_details(report: &Report, entry: &Entry, screen: &mut Screen) {
    let print = |parts: Vec<Part>, screen: &mut Screen| {
        for (label, lines) in parts {
            let mut label = label.text(report.lang);
            for line in lines {
                let pad = " ".repeat(LABEL.saturating_sub(label.width()));
                let head = format!("  {}{pad}", screen.painted(label, Paint::Dim));
                screen.wrapped(&head, &one_line(&line), Paint::Plain, LABEL + 2);
                label = "";
            }
        }
    };
    print(entry.findings(report.lang), screen);
    let (rows, more) = first(&entry.answer.outcome.rows, screen.look.verbose, report);
    for row in rows {
        let head = format!("  {}", lead(sign_of_row(row), screen));
        print_item(&head, &format!("{}: {}", row.object, row.text), screen);
    }
    more.iter().for_each(|line| screen.line(&format!("  {line}")));
    print(entry.remarks(report.lang), screen);
}

pub(super) fn with_flag(assumed: &AnswerAssumption, text: &str, mark: &str) -> String {
    assumed.flag.map_or_else(|| text.to_owned(), |flag| format!("{text} ({mark}{flag}{mark})"))
}

/// Prints what follows the last answer.
pub(super) fn print_closing(report: &Report, screen: &mut Screen) {
    let lang = report.lang;
    if screen.look.quiet {
        return;
    }
    for (question, why) in &report.skipped {
        screen.line("");
        screen.wrapped(
            "",
            &localize!(lang, Labelling::Skipped, question = question, why = why),
            Paint::Dim,
            0,
        );
    }
    screen.line(&format!("\n{}", screen.painted(Labelling::Assumptions.text(lang), Paint::Bold)));
    let bullet = if screen.look.plain { "  " } else { "  · " };
    for own in report.assumptions() {
        print_item(bullet, &with_flag(&own, &own.text, ""), screen);
    }
    if report.entries.len() > 1 {
        screen.line(&format!("\n{}", screen.painted(&report.total(), Paint::Bold)));
    }
    if report.status() != Status::Passed
        && report.entries.iter().all(|own| own.kept.scenario.is_none())
    {
        screen.talk(Labelling::KeepHint.text(lang));
    }
}
