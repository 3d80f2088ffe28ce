//! Prints the verdict of a run: which expectations held, which failed and why, and the run's cost.

use crate::api::Pod;
use crate::kernel::OrderedMap;
use crate::kernel::SimTime;
use crate::narration::client_names::client_name;
use crate::narration::explanation::{Explanation, Problem, explain_failure, find_causes};
use crate::narration::story::{Highlight, list_names, translate_status};
use crate::narration::verdict::{self as words, ComparisonText, RunComparison};
use crate::observe::is_system_pod;
use crate::runner::{
    Assumption, ExpectationOutcome, ObservedValue, Run, RunReport, VerdictCause, VerdictStatus,
};
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::diagnosis::ExplanationText;
use crate::ui_texts::etcd_properties::EtcdRunMessage;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::story::StoryEnding;
use crate::ui_texts::verdict::{VerdictStatusText, VerdictText};

use crate::cli::explanation_text::{print_causes, print_findings};
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::changed_run::compare_with_unchanged;
use crate::cli::reports::final_state::{self, print_row};
use crate::cli::reports::next_commands::print_next_commands;
use crate::cli::reports::untested::FindingLocator;
use crate::cli::{expectations, number_format, observed_values};

/// The maximum number of implicit results per status that are shown without `-v`.
const MAX_LINES: usize = 12;

/// Prints the scenario's title, cluster and notes before the run.
pub(crate) fn print_header(prepared: &PreparedPlan, seed: u64, screen: &mut CliScreen) {
    let (lang, plan) = (screen.lang, &prepared.plan);
    let args = [
        ("version", plan.cluster.kubernetes.to_string()),
        ("planes", plan.cluster.control_planes.to_string()),
        ("etcd", plan.cluster.etcd.to_string()),
        ("nodes", plan.cluster.nodes.len().to_string()),
        ("seed", seed.to_string()),
    ];
    let setup =
        if plan.manual_deployment.is_some() { VerdictText::PlainStage } else { VerdictText::Stage };
    let setup = if plan.is_etcd_alone() { EtcdRunMessage::Header.pair() } else { setup.pair() };
    let title = screen.styled(&plan.title, CliTextStyle::Bold);
    let setup = setup.fill(lang, &args);
    if plan.title.chars().count() + " · ".len() + setup.chars().count()
        <= screen.width().unwrap_or(usize::MAX)
    {
        screen.write_line(&format!(
            "{title}{}",
            screen.styled(&format!(" · {setup}"), CliTextStyle::Dim)
        ));
    } else {
        screen.write_wrapped("", &plan.title, CliTextStyle::Bold, 0);
        screen.write_wrapped("", &setup, CliTextStyle::Dim, 0);
    }
    for paragraph in paragraphs(&plan.notes) {
        let item = paragraph.split_at_checked(2).filter(|(mark, _)| ["* ", "- "].contains(mark));
        let (mark, text) = item.unwrap_or(("", &paragraph));
        screen.write_wrapped(&format!("  {mark}"), text, CliTextStyle::Plain, 2 + mark.len());
    }
    // Omit the remark about clients that start inside the cluster, because the verdict lists it as an
    // assumption.
    let from_inside = CliMessage::FromInside.fill(lang, &[("clients", "")]);
    for remark in prepared.remarks.iter().filter(|remark| !remark.starts_with(&from_inside)) {
        screen.write_wrapped("  · ", remark, CliTextStyle::Dim, 4);
    }
    screen.write_line("");
}

/// Joins the lines that an author has wrapped. Short lines and list items keep their breaks.
fn paragraphs(notes: &str) -> Vec<String> {
    const FULL_LINE_COLUMNS: usize = 70;
    let mut paragraphs: Vec<String> = Vec::new();
    let mut is_open = false;
    for line in notes.lines().map(str::trim) {
        let is_item = line.split(' ').next().is_some_and(|word| {
            ["*", "-"].contains(&word)
                || word.strip_suffix('.').is_some_and(|number| number.len() == 1)
        });
        match paragraphs.last_mut() {
            _ if line.is_empty() => {}
            Some(last) if is_open && !is_item => *last = format!("{last} {line}"),
            _ => paragraphs.push(line.to_owned()),
        }
        is_open = line.chars().count() >= FULL_LINE_COLUMNS;
    }
    paragraphs
}

pub(crate) fn print_report(
    prepared: &PreparedPlan,
    (run, report): (&Run, &RunReport),
    highlight: Option<Highlight>,
    screen: &mut CliScreen,
) {
    if !screen.options.quiet {
        screen.write_line("");
    }
    let explanation = explain_failure(run, report, screen.lang).filter(|_| !screen.hides_answers);
    let change = compare_with_unchanged(prepared, run, screen);
    if let Some(change) = change.as_ref().filter(|(_, result)| result.no_longer_passes()) {
        print_change(prepared, run, change, screen);
        if let Some(explanation) = &explanation {
            print_causes(&replay_causes(run, true, screen), screen);
            print_diagnosis(explanation, screen);
        }
    } else {
        print_headline(run, report, screen);
        change.iter().for_each(|change| print_comparison(change, screen));
        explanation.iter().for_each(|explanation| print_diagnosis(explanation, screen));
        let causes = replay_causes(run, false, screen);
        // A written expectation may be unmet for another reason than the diagnosed one.
        let (diagnosed, unmet) =
            causes.split_at(if run.plan().expects_health { causes.len() } else { 0 });
        print_causes(diagnosed, screen);
        if explanation.is_some() || !diagnosed.is_empty() {
            let heading = StoryEnding::NotMet.text(screen.lang);
            screen.write_line(&screen.styled(heading, CliTextStyle::Bold));
        }
        print_expectations(run, report, screen);
        print_other_reasons(&FindingLocator::new(prepared), run, report, screen);
        print_causes(unmet, screen);
    }
    if screen.options.quiet {
        // Without `--quiet`, the header has shown these.
        for warning in &prepared.warnings {
            screen.write_wrapped("  · ", warning, CliTextStyle::Warning, 4);
        }
        print_assumptions(run, report, screen);
        print_row(screen, VerdictText::Digest.text(screen.lang), &report.digest.to_string());
        return;
    }
    final_state::print_final_state(
        run,
        report,
        explanation.is_some() || screen.hides_answers,
        screen,
    );
    print_assumptions(run, report, screen);
    print_next_commands(prepared, report, highlight, screen);
    if report.verdict.found_a_bug() {
        let command = prepared.rerun_command(report.seed);
        let hint = CliMessage::BugHint.fill(screen.lang, &[("command", command)]);
        screen.error(&format!("{}\n{hint}", CliMessage::BugTitle.text(screen.lang)));
    }
}

/// Prints the verdict of a run that passes only without its `--set` and `--bug` options.
fn print_change(
    prepared: &PreparedPlan,
    run: &Run,
    (change, comparison): &(String, RunComparison),
    screen: &mut CliScreen,
) {
    let (lang, report) = (screen.lang, &run.report());
    let args = [("change", change), ("effect", &comparison.effect())];
    screen.write_wrapped("", &ComparisonText::Verdict.fill(lang, &args), CliTextStyle::Bold, 0);
    let headline = words::headline(run, report, lang);
    let counts = headline.split_once(": ").map_or("", |(_, counts)| counts);
    let text = format!("{counts}. {}", ComparisonText::NoLonger.text(lang));
    screen.write_wrapped("  ", &text, CliTextStyle::Plain, 2);
    print_expectations(run, report, screen);
    print_other_reasons(&FindingLocator::new(prepared), run, report, screen);
    print_causes(&[ComparisonText::Cause.fill(lang, &args)], screen);
}

/// Prints the effect of `--set` and `--bug` on a run that does not pass without them either.
fn print_comparison((change, comparison): &(String, RunComparison), screen: &mut CliScreen) {
    let args = [("change", change), ("effect", &comparison.effect())];
    print_causes(&[ComparisonText::Named.fill(screen.lang, &args)], screen);
    print_causes(&comparison.differences, screen);
}

/// Prints the verdict of an ended run if no diagnosis accounts for it, because a changed setting or a missing
/// outage decides it. Returns whether a setting does.
pub(crate) fn print_undiagnosed_verdict(
    prepared: &PreparedPlan,
    run: &Run,
    screen: &mut CliScreen,
) -> bool {
    let (change, report) = (compare_with_unchanged(prepared, run, screen), &run.report());
    if let Some(change) = change.as_ref().filter(|(_, result)| result.no_longer_passes()) {
        print_change(prepared, run, change, screen);
        return true;
    }
    let is_undiagnosed = report.verdict.status == VerdictStatus::Failed
        && words::failures_to_diagnose(run, report).next().is_none();
    if is_undiagnosed || change.is_some() {
        print_headline(run, report, screen);
    }
    change.iter().for_each(|change| print_comparison(change, screen));
    if is_undiagnosed {
        print_expectations(run, report, screen);
    }
    false
}

fn print_headline(run: &Run, report: &RunReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    let paint = if report.verdict.status == VerdictStatus::Failed {
        CliTextStyle::Bad
    } else if report.verdict.status == VerdictStatus::Passed && !report.outcomes.is_empty() {
        CliTextStyle::Good
    } else {
        CliTextStyle::Bold
    };
    let mut text = words::headline(run, report, lang);
    if !screen.options.quiet {
        let pods = run.seen().into_iter().flat_map(|seen| seen.model.of::<Pod>());
        let pods = pods.filter(|pod| !is_system_pod(pod) && !pod.is_terminal());
        let count = |(all, ready), pod: &Pod| (all + 1, ready + usize::from(pod.is_ready()));
        if let (all @ 1.., ready) = pods.fold((0_usize, 0), count) {
            let end = number_format::compact_timestamp(lang, report.end);
            let args = [("end", end), ("ready", ready.to_string()), ("all", all.to_string())];
            text = format!("{text}. {}", StoryEnding::PodsAtEnd.fill(lang, &args));
        }
    }
    screen.write_wrapped("", &text, paint, 0);
}

fn print_diagnosis(explanation: &Explanation, screen: &mut CliScreen) {
    let at = number_format::compact_timestamp(screen.lang, explanation.at);
    let heading = ExplanationText::Diagnosis.fill(screen.lang, &[("at", at)]);
    screen.write_line(&screen.styled(&heading, CliTextStyle::Bold));
    print_findings(explanation, screen);
}

/// The `cause:` lines of a failed run. If a changed setting is the cause, only the steps that are needed as well
/// are reported.
fn replay_causes(run: &Run, is_changed: bool, screen: &mut CliScreen) -> Vec<String> {
    if screen.hides_answers {
        return Vec::new();
    }
    let mut problems = Problem::of_verdict(run, &run.report());
    let progress = ProgressIndicator::start(MinorCommandText::Replaying, screen);
    let causes = find_causes(run, problems.clone());
    drop(progress);
    problems.retain(|problem| !is_changed || causes.status_of(problem) == "replayed");
    causes.lines(&problems, false, run, screen.lang)
}

/// Limits the number of lines printed for each status.
struct LineLimiter {
    max: usize,
    counts: OrderedMap<VerdictStatus, usize>,
}

impl LineLimiter {
    fn new(is_limited: bool) -> Self {
        LineLimiter {
            max: if is_limited { MAX_LINES } else { usize::MAX },
            counts: OrderedMap::new(),
        }
    }

    fn try_add_line(&mut self, status: VerdictStatus) -> bool {
        let count = self.counts.entry(status).or_default();
        *count += 1;
        *count <= self.max
    }

    /// Prints the number of omitted lines.
    fn print_omitted_counts(self, screen: &mut CliScreen) {
        for (status, count) in self.counts.into_iter().filter(|(_, count)| *count > self.max) {
            let count = [("count", (count - self.max).to_string())];
            print_status_line(
                status,
                &VerdictStatusText::MoreLines.fill(screen.lang, &count),
                screen,
            );
        }
    }
}

/// Prints a line prefixed with its status symbol.
fn print_status_line(status: VerdictStatus, text: &str, screen: &mut CliScreen) {
    if status == VerdictStatus::Inconclusive {
        return screen.write_wrapped("  ? ", text, CliTextStyle::Plain, 4);
    }
    let has_passed = status == VerdictStatus::Passed;
    let paint = if has_passed { CliTextStyle::Plain } else { CliTextStyle::Bad };
    let head = format!("  {} ", screen.status_mark(has_passed));
    screen.write_wrapped(&head, text, paint, 4);
}

/// Prints the expectations that did not pass. Of the implicit expectations, only the first few are printed.
/// With `--verbose`, all are printed.
fn print_expectations(run: &Run, report: &RunReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    let mut limiter = LineLimiter::new(run.plan().expects_health && !screen.options.verbose);
    for (number, (expectation, outcome)) in
        run.plan().expect.iter().zip(&report.outcomes).enumerate()
    {
        let status = report.verdict.expectation(number);
        let is_counted = status == VerdictStatus::Passed && !screen.options.verbose;
        if is_counted || !limiter.try_add_line(status) {
            continue;
        }
        let mut title = expectations::title(&expectation.value, lang);
        if let (VerdictStatus::Passed, ExpectationOutcome::Held(Some(at))) = (status, outcome) {
            title = format!("{title} ({})", number_format::format_timestamp(lang, *at));
        }
        print_status_line(status, &title, screen);
        if let (VerdictStatus::Failed, ExpectationOutcome::Broken(violation)) = (status, outcome) {
            print_violation(&expectation.value, &violation.observed, violation.at, screen);
        }
    }
    limiter.print_omitted_counts(screen);
}

/// Prints the reasons for the verdict other than expectations, followed by the verdict's remarks.
fn print_other_reasons(
    locator: &FindingLocator<'_>,
    run: &Run,
    report: &RunReport,
    screen: &mut CliScreen,
) {
    let (lang, verbose) = (screen.lang, screen.options.verbose);
    let mut limiter = LineLimiter::new(!verbose);
    let lines =
        words::located_reason_lines(run, report, lang, verbose, &|found| locator.text(found, lang));
    for (status, text) in lines {
        if limiter.try_add_line(status) {
            print_status_line(status, &translate_status(&text, lang), screen);
        }
    }
    limiter.print_omitted_counts(screen);
    let remarks = &report.verdict.remarks;
    // The timeline has already shown each refused command, so only the first is repeated here.
    let mut refusals = 0;
    let shown = remarks.iter().filter(|remark| {
        let is_refusal = matches!(remark, VerdictCause::Untested(found) if found.code == "refused");
        refusals += usize::from(is_refusal);
        !is_refusal || refusals == 1 || verbose || screen.options.quiet
    });
    let shown: Vec<_> = shown.take(if verbose { usize::MAX } else { MAX_LINES }).collect();
    let hidden = [("count", (remarks.len() - shown.len()).to_string())];
    let more =
        (shown.len() < remarks.len()).then(|| VerdictStatusText::MoreLines.fill(lang, &hidden));
    let texts = shown.into_iter().map(|remark| locator.describe(remark, run, report, lang));
    let ignored = words::ignored_lines(run, report, lang);
    for text in texts.chain(more).chain(ignored).chain(words::ignore_advice(run, report, lang)) {
        screen.write_wrapped("  · ", &text, CliTextStyle::Warning, 4);
    }
}

/// Prints the assumptions. Those that apply to nearly every run share one line, and the others are printed in
/// full.
fn print_assumptions(run: &Run, report: &RunReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    let is_brief = !screen.options.verbose && !screen.options.quiet;
    let mut common = Vec::new();
    // A scenario defines how its programs behave, so print only the number of these assumptions instead of
    // listing them.
    let is_counted = |assumption: &&Assumption| {
        is_brief
            && !run.plan().expects_health
            && matches!(assumption, Assumption::ProgramsBehave { .. })
    };
    let (counted, listed): (Vec<_>, Vec<_>) =
        report.verdict.assumptions.iter().partition(is_counted);
    common.extend(
        (!counted.is_empty())
            .then(|| StoryEnding::Programs.fill(lang, &[("count", counted.len().to_string())])),
    );
    for assumption in listed {
        if let (Assumption::ImagesCanBePulled { count, .. }, true) = (assumption, is_brief) {
            common.push(StoryEnding::Images.fill(lang, &[("count", count.to_string())]));
        } else {
            screen.write_wrapped(
                "  · ",
                &words::describe_assumption(assumption, lang),
                CliTextStyle::Dim,
                4,
            );
        }
    }
    let inside = list_names(
        lang,
        run.plan().clients_inside().map(|client| client_name(lang, &client.name.value)),
    );
    if !inside.is_empty() && !screen.options.quiet {
        common.push(StoryEnding::FromInside.fill(lang, &[("names", inside)]));
    }
    if !common.is_empty() {
        let text = StoryEnding::Assumed.fill(lang, &[("what", common.join("; "))]);
        screen.write_wrapped("  ", &text, CliTextStyle::Dim, 2);
    }
}

/// Prints the expected and the observed state.
fn print_violation(
    expectation: &Expectation,
    observed: &ObservedValue,
    at: SimTime,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    if !expectation.note().is_empty() {
        print_detail(
            screen,
            VerdictText::Expected.text(lang),
            &expectations::describe_expectation(expectation, lang),
        );
    }
    let observed = observed_values::describe_observed(expectation, observed, lang);
    let args = [("seen", observed), ("at", number_format::format_timestamp(lang, at))];
    print_detail(screen, VerdictText::Seen.text(lang), &VerdictText::SeenAt.fill(lang, &args));
}

fn print_detail(screen: &mut CliScreen, label: &str, text: &str) {
    let head = format!("      {label}: ");
    screen.write_wrapped(&head, text, CliTextStyle::Plain, head.chars().count());
}
