//! Prints the verdict of a run: which expectations held, which failed and why, and the run's cost.

use unicode_width::UnicodeWidthStr as _;

use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Kind, Node, ObjectKey, OwnerReference, Pod, Resource as _};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::lab::{ExpectationFailure, ExpectationOutcome, Run, RunReport, VerdictStatus};
use crate::narration::client_names::client_name;
use crate::narration::verdict as words;
use crate::observe::{Observation, is_system_pod};
use crate::scenario::Plan;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::texts::Key as _;
use crate::texts::cli::CliMessage;
use crate::texts::etcd_properties::EtcdRunMessage;
use crate::texts::verdict::{ComparisonText, VerdictStatusText, VerdictText};

use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::run_summary;
use crate::cli::reports::untested::FindingLocator;
use crate::cli::{expectations, number_format, observed_values};

const LABEL_WIDTH: usize = 20;
/// The maximum number of unready pods to list.
const MAX_LISTED_PODS: usize = 5;
/// The maximum number of implicit results per status that are shown without `-v`.
const MAX_LINES: usize = 12;

/// Prints the scenario's title, cluster and notes before the run.
pub(crate) fn print_header(prepared: &PreparedPlan, seed: u64, screen: &mut CliScreen) {
    let (lang, plan) = (screen.lang, &prepared.plan);
    let title = VerdictText::Scenario.fill(lang, &[("title", plan.title.as_str())]);
    screen.write_wrapped("", &title, CliTextStyle::Bold, 0);
    let args = [
        ("version", plan.cluster.kubernetes.to_string()),
        ("planes", plan.cluster.control_planes.to_string()),
        ("etcd", plan.cluster.etcd.to_string()),
        ("nodes", plan.cluster.nodes.len().to_string()),
        ("seed", seed.to_string()),
    ];
    let setup = if plan.by_hand.is_some() { VerdictText::PlainStage } else { VerdictText::Stage };
    let setup = if plan.is_etcd_alone() { EtcdRunMessage::Header.pair() } else { setup.pair() };
    screen.write_wrapped("", &setup.fill(lang, &args), CliTextStyle::Dim, 0);
    for line in plan.notes.trim().lines() {
        let prefix = if line.trim().is_empty() { "" } else { "  " };
        let indent = if line.trim().starts_with(['*', '-']) { 4 } else { 2 };
        screen.write_wrapped(prefix, line.trim(), CliTextStyle::Plain, indent);
    }
    if !prepared.remarks.is_empty() {
        screen.write_line(&screen.styled(CliMessage::Remarks.text(lang), CliTextStyle::Dim));
        for remark in &prepared.remarks {
            screen.write_wrapped("  · ", remark, CliTextStyle::Dim, 4);
        }
    }
    screen.write_line("");
}

pub(crate) fn print_report(
    prepared: &PreparedPlan,
    run: &Run,
    report: &RunReport,
    screen: &mut CliScreen,
) {
    let plan = run.plan();
    print_headline(run, report, screen);
    print_expectations(run, report, screen);
    print_other_reasons(&FindingLocator::new(prepared), run, report, screen);
    if screen.options.quiet {
        print_row(screen, VerdictText::Digest.text(screen.lang), &report.digest.to_string());
        return;
    }
    if let Some(observation) = run.seen() {
        print_unready_pods(observation, screen);
        print_counts(plan, observation, report, screen);
    }
    print_bookmarks(plan, report, screen);
    let command = prepared.rerun_command(report.seed);
    screen.write_line("");
    print_row(screen, VerdictText::Digest.text(screen.lang), &report.digest.to_string());
    print_row(screen, VerdictText::Again.text(screen.lang), &command);
    if report.verdict.found_a_bug() {
        let hint = CliMessage::BugHint.fill(screen.lang, &[("command", command)]);
        screen.error(&format!("{}\n{hint}", CliMessage::BugTitle.text(screen.lang)));
    }
}

fn print_headline(run: &Run, report: &RunReport, screen: &mut CliScreen) {
    let paint = if report.verdict.status == VerdictStatus::Failed {
        CliTextStyle::Bad
    } else if report.verdict.status == VerdictStatus::Passed && !report.outcomes.is_empty() {
        CliTextStyle::Good
    } else {
        CliTextStyle::Bold
    };
    if !screen.options.quiet {
        screen.write_line("");
    }
    let text = words::headline(run, report, screen.lang);
    screen.write_line(&screen.styled(&text, paint));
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
    screen.write_wrapped(&format!("  {} ", screen.status_mark(has_passed)), text, paint, 4);
}

/// Prints every explicit expectation, or the first few implicit ones.
fn print_expectations(run: &Run, report: &RunReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    let mut limiter = LineLimiter::new(run.plan().is_bare && !screen.options.verbose);
    for (number, (expectation, outcome)) in
        run.plan().expect.iter().zip(&report.outcomes).enumerate()
    {
        let status = report.verdict.expectation(number);
        if !limiter.try_add_line(status) {
            continue;
        }
        let mut title = expectations::title(&expectation.value, lang);
        if let (VerdictStatus::Passed, ExpectationOutcome::Held(Some(at))) = (status, outcome) {
            title = format!("{title} ({})", number_format::format_timestamp(lang, *at));
        }
        print_status_line(status, &title, screen);
        if let (VerdictStatus::Failed, ExpectationOutcome::Broken(violation)) = (status, outcome) {
            print_violation(&expectation.value, violation, run, screen);
        }
    }
    limiter.print_omitted_counts(screen);
}

/// Prints the reasons for the verdict other than expectations, followed by the verdict's remarks and
/// assumptions.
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
            print_status_line(status, &text, screen);
        }
    }
    limiter.print_omitted_counts(screen);
    let remarks = &report.verdict.remarks;
    let visible = if verbose { remarks.len() } else { remarks.len().min(MAX_LINES) };
    for remark in &remarks[..visible] {
        screen.write_wrapped(
            "  · ",
            &locator.describe(remark, run, report, lang),
            CliTextStyle::Warning,
            4,
        );
    }
    if visible < remarks.len() {
        let count = [("count", (remarks.len() - visible).to_string())];
        screen.write_wrapped(
            "  · ",
            &VerdictStatusText::MoreLines.fill(lang, &count),
            CliTextStyle::Warning,
            4,
        );
    }
    for assumption in &report.verdict.assumptions {
        screen.write_wrapped(
            "  · ",
            &words::describe_assumption(assumption, lang),
            CliTextStyle::Dim,
            4,
        );
    }
}

/// Prints the expected state, the observed state and the cause.
fn print_violation(
    expectation: &Expectation,
    violation: &ExpectationFailure,
    run: &Run,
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
    let observed = observed_values::describe_observed(&violation.seen, lang);
    let args = [("seen", observed), ("at", number_format::format_timestamp(lang, violation.at))];
    print_detail(screen, VerdictText::Seen.text(lang), &VerdictText::SeenAt.fill(lang, &args));
    let Some(observation) = run.seen() else { return };
    let cause = run_summary::nearest_cause(
        &crate::lab::narrow_to_deciding_part(expectation, &violation.seen),
        (violation.at, violation.about.as_ref()),
        observation,
    );
    if let Some((at, text)) =
        cause.and_then(|id| run_summary::describe_cause(id, observation, lang))
    {
        let args = [("at", number_format::format_timestamp(lang, at)), ("cause", text)];
        print_detail(
            screen,
            VerdictText::Cause.text(lang),
            &VerdictText::CauseAt.fill(lang, &args),
        );
    }
}

fn print_detail(screen: &mut CliScreen, label: &str, text: &str) {
    let head = format!("      {}: ", pad_label(label, 15));
    screen.write_wrapped(&head, text, CliTextStyle::Plain, 8 + 15);
}

fn print_row(screen: &mut CliScreen, label: &str, text: &str) {
    let head = format!("  {} ", screen.styled(&pad_label(label, LABEL_WIDTH), CliTextStyle::Dim));
    let indent = 3 + LABEL_WIDTH.max(label.width());
    screen.write_wrapped(&head, text, CliTextStyle::Plain, indent);
}

fn pad_label(label: &str, width: usize) -> String {
    format!("{label}{}", " ".repeat(width.saturating_sub(label.width())))
}

fn print_heading(screen: &mut CliScreen, text: &str) {
    screen.write_line(&screen.styled(text, CliTextStyle::Bold));
}

/// Prints the pods that are not ready at the end, with their status. Per-node system pods on unreachable
/// nodes are omitted.
fn print_unready_pods(observation: &Observation, screen: &mut CliScreen) {
    let lang = screen.lang;
    let unready: Vec<&Pod> = observation
        .model
        .of::<Pod>()
        .filter(|pod| {
            !pod.is_well() && !pod.is_terminal() && !is_system_pod_on_lost_node(pod, observation)
        })
        .collect();
    if unready.is_empty() {
        return;
    }
    let text = format!("{} ({})", VerdictText::NotReady.text(lang), unready.len());
    print_heading(screen, &text);
    for pod in unready.iter().take(MAX_LISTED_PODS) {
        let reason = crate::cli::object_state::explain_pod_not_ready(pod, &observation.model);
        let name = crate::cli::object_state::name(Kind::Pod, &pod.metadata.key());
        let prefix = if screen.options.plain { "  " } else { "  ○ " };
        screen.write_wrapped(prefix, &format!("{name}: {reason}"), CliTextStyle::Plain, 4);
    }
    if unready.len() > MAX_LISTED_PODS {
        screen.write_line("  …");
    }
}

/// Whether a pod is a per-node system pod on an unreachable node.
fn is_system_pod_on_lost_node(pod: &Pod, observation: &Observation) -> bool {
    let is_per_node = |owner: &OwnerReference| matches!(owner.kind, Kind::DaemonSet | Kind::Node);
    let key = ObjectKey::new("", pod.spec.node_name.clone());
    let node = || observation.model.get(Kind::Node, &key).and_then(Node::of);
    is_system_pod(pod)
        && pod.metadata.controller().is_some_and(is_per_node)
        && node().is_some_and(|node| {
            let ready = node.status.conditions.get(READY.as_str());
            ready.is_some_and(|condition| condition.status == ConditionStatus::Unknown)
        })
}

fn print_counts(
    plan: &Plan,
    observation: &Observation,
    report: &RunReport,
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let number = |number: u64| number_format::format_count(lang, number);
    print_heading(screen, VerdictText::Counts.text(lang));
    print_row(
        screen,
        VerdictText::VirtualTime.text(lang),
        &number_format::format_timestamp(lang, report.end),
    );
    print_row(screen, VerdictText::Delivered.text(lang), &number(report.delivered));
    if plan.by_hand.is_some() {
        print_row(screen, ComparisonText::Actions.text(lang), &number(observation.upkeep.actions));
        let downtime = number_format::format_span(lang, observation.upkeep.downtime(report.end));
        print_row(screen, ComparisonText::Downtime.text(lang), &downtime);
    } else {
        if !plan.is_etcd_alone() {
            print_pod_counts(observation, screen);
        }
        print_etcd_counts(observation, report.end, screen);
    }
    let by_service =
        observation.metrics.requests.iter().map(|(key, counts)| (key.name.as_str(), counts));
    let by_client =
        observation.metrics.clients.iter().map(|(name, counts)| (client_name(lang, name), counts));
    // A total per Service would hide that one client fails while another succeeds.
    let is_shared = observation.metrics.clients.len() > observation.metrics.requests.len();
    let rows: Vec<_> = if is_shared { by_client.collect() } else { by_service.collect() };
    for (name, counts) in rows {
        let share = number_format::format_percent(lang, counts.availability());
        let args = [
            ("served", number(counts.served)),
            ("lost", number(counts.lost())),
            ("percent", VerdictText::Percent.fill(lang, &[("number", share)])),
        ];
        let label = VerdictText::Requests.fill(lang, &[("service", name)]);
        print_row(screen, &label, &VerdictText::RequestsText.fill(lang, &args));
    }
}

fn print_pod_counts(observation: &Observation, screen: &mut CliScreen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::format_count(lang, number);
    let (total, ready) = run_summary::pod_counts(observation, false);
    let pod_count = |counts: &crate::kernel::OrderedMap<Kind, u64>| {
        counts.get(&Kind::Pod).copied().unwrap_or(0)
    };
    let args = [
        ("created", number(pod_count(&observation.metrics.created))),
        ("deleted", number(pod_count(&observation.metrics.deleted))),
        ("ready", number(ready as u64)),
        ("now", number(total as u64)),
    ];
    print_row(screen, VerdictText::Pods.text(lang), &VerdictText::PodsText.fill(lang, &args));
    let (total, ready) = run_summary::pod_counts(observation, true);
    if total > 0 {
        let args = [("ready", number(ready as u64)), ("now", number(total as u64))];
        print_row(
            screen,
            VerdictText::SystemPods.text(lang),
            &VerdictText::SystemPodsText.fill(lang, &args),
        );
    }
}

fn print_etcd_counts(observation: &Observation, now: SimTime, screen: &mut CliScreen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::format_count(lang, number);
    let leaderless: Span = run_summary::leaderless_time(observation, now);
    let args = [
        ("revisions", number(u64::try_from(observation.model.writes()).unwrap_or(0))),
        ("elections", number(observation.metrics.elections)),
        ("leaderless", number_format::format_span(lang, leaderless)),
    ];
    print_row(screen, VerdictText::Writes.text(lang), &VerdictText::WritesText.fill(lang, &args));
    let Some(checks) = observation.etcd_checks() else { return };
    let requests = checks.request_counts();
    if requests.answered + requests.failed > 0 {
        let args = [("answered", number(requests.answered)), ("failed", number(requests.failed))];
        print_row(
            screen,
            EtcdRunMessage::Load.text(lang),
            &EtcdRunMessage::LoadCounts.fill(lang, &args),
        );
    }
    let reached: Vec<&str> =
        checks.reached_situations().map(|situation| situation.name()).collect();
    if !reached.is_empty() {
        print_row(screen, EtcdRunMessage::Reached.text(lang), &reached.join(", "));
    }
}

fn print_bookmarks(plan: &Plan, report: &RunReport, screen: &mut CliScreen) {
    let lang = screen.lang;
    if plan.bookmarks.is_empty() {
        return;
    }
    print_heading(screen, VerdictText::Bookmarks.text(lang));
    for (number, mark) in plan.bookmarks.iter().enumerate() {
        let at = report.bookmarks.get(&number).map(|at| number_format::format_timestamp(lang, *at));
        let at = at.unwrap_or_else(|| VerdictText::NotReached.text(lang).to_owned());
        print_row(screen, &mark.name.value, &format!("{at:>11}  {}", mark.note));
    }
}
