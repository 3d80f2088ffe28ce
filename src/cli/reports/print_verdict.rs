//! Prints the verdict of a run: which expectations held, which failed and why, and the run's cost.

use unicode_width::UnicodeWidthStr as _;

use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Kind, Node, ObjectKey, OwnerReference, Pod, Resource as _};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::lab::{Finding, Outcome, Report, Run, Status};
use crate::narration::client_names::client_name;
use crate::narration::verdict as words;
use crate::observe::{Observation, is_of_system};
use crate::scenario::Plan;
use crate::scenario::expect::{Demand as _, Expectation};
use crate::texts::Key as _;
use crate::texts::cli::Talk;
use crate::texts::etcd_properties::EtcdWords;
use crate::texts::verdict::{Compares, Results, Verdict};

use crate::cli::output::console::{Paint, Screen};
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::run_summary;
use crate::cli::{expectations, number_format, observed_values};

/// Columns of the labels.
const LABEL: usize = 20;
/// So many pods that are not ready are named.
const PODS_MAX: usize = 5;
/// So many lines of one status are shown where nobody wrote them, unless `-v` asks for all.
const LINES_MAX: usize = 12;

/// What a run is about, before it begins.
pub(in crate::cli) fn opening(staged: &Prepared, seed: u64, screen: &mut Screen) {
    let (lang, plan) = (screen.lang, &staged.plan);
    let title = Verdict::Scenario.fill(lang, &[("title", plan.title.as_str())]);
    screen.wrapped("", &title, Paint::Bold, 0);
    let args = [
        ("version", plan.cluster.kubernetes.to_string()),
        ("planes", plan.cluster.control_planes.to_string()),
        ("etcd", plan.cluster.etcd.to_string()),
        ("nodes", plan.cluster.nodes.len().to_string()),
        ("seed", seed.to_string()),
    ];
    let stage = if plan.by_hand.is_some() { Verdict::PlainStage } else { Verdict::Stage };
    let stage = if plan.is_etcd_alone() { EtcdWords::Stage.pair() } else { stage.pair() };
    screen.wrapped("", &stage.fill(lang, &args), Paint::Dim, 0);
    for line in plan.notes.trim().lines() {
        let lead = if line.trim().is_empty() { "" } else { "  " };
        let hang = if line.trim().starts_with(['*', '-']) { 4 } else { 2 };
        screen.wrapped(lead, line.trim(), Paint::Plain, hang);
    }
    if !staged.remarks.is_empty() {
        screen.line(&screen.painted(Talk::Remarks.text(lang), Paint::Dim));
        for remark in &staged.remarks {
            screen.wrapped("  · ", remark, Paint::Dim, 4);
        }
    }
    screen.line("");
}

/// The verdict block.
pub(in crate::cli) fn closing(staged: &Prepared, run: &Run, end: &Report, screen: &mut Screen) {
    let plan = run.plan();
    headline(run, end, screen);
    expectations(run, end, screen);
    findings(run, end, screen);
    if screen.look.quiet {
        row(screen, Verdict::Digest.text(screen.lang), &end.digest.to_string());
        return;
    }
    if let Some(seen) = run.seen() {
        unready(seen, screen);
        counts(plan, seen, end, screen);
    }
    bookmarks(plan, end, screen);
    let command = staged.again(end.seed);
    screen.line("");
    row(screen, Verdict::Digest.text(screen.lang), &end.digest.to_string());
    row(screen, Verdict::Again.text(screen.lang), &command);
    if end.verdict.found_a_bug() {
        let hint = Talk::BugHint.fill(screen.lang, &[("command", command)]);
        screen.complain(&format!("{}\n{hint}", Talk::BugTitle.text(screen.lang)));
    }
}

fn headline(run: &Run, end: &Report, screen: &mut Screen) {
    let paint = if end.verdict.status == Status::Failed {
        Paint::Bad
    } else if end.verdict.status == Status::Passed && !end.outcomes.is_empty() {
        Paint::Good
    } else {
        Paint::Bold
    };
    if !screen.look.quiet {
        screen.line("");
    }
    let text = words::headline(run, end, screen.lang);
    screen.line(&screen.painted(&text, paint));
}

/// Counts the lines of each status, and lets the first few through.
struct Folding {
    most: usize,
    counts: OrderedMap<Status, usize>,
}

impl Folding {
    fn new(folds: bool) -> Self {
        Folding { most: if folds { LINES_MAX } else { usize::MAX }, counts: OrderedMap::new() }
    }

    fn shows(&mut self, status: Status) -> bool {
        let count = self.counts.entry(status).or_default();
        *count += 1;
        *count <= self.most
    }

    /// Says how many lines were left out.
    fn finish(self, screen: &mut Screen) {
        for (status, count) in self.counts.into_iter().filter(|(_, count)| *count > self.most) {
            let count = [("count", (count - self.most).to_string())];
            marked(status, &Results::MoreLines.fill(screen.lang, &count), screen);
        }
    }
}

/// A line behind the sign of its status.
fn marked(status: Status, text: &str, screen: &mut Screen) {
    if status == Status::Inconclusive {
        return screen.wrapped("  ? ", text, Paint::Plain, 4);
    }
    let has_passed = status == Status::Passed;
    let paint = if has_passed { Paint::Plain } else { Paint::Bad };
    screen.wrapped(&format!("  {} ", screen.mark(has_passed)), text, paint, 4);
}

/// Every expectation that somebody wrote, and the first few of the implicit ones.
fn expectations(run: &Run, end: &Report, screen: &mut Screen) {
    let lang = screen.lang;
    let mut folding = Folding::new(run.plan().is_bare && !screen.look.verbose);
    for (number, (expectation, outcome)) in run.plan().expect.iter().zip(&end.outcomes).enumerate()
    {
        let status = end.verdict.expectation(number);
        if !folding.shows(status) {
            continue;
        }
        let mut title = expectations::title(&expectation.value, lang);
        if let (Status::Passed, Outcome::Held(Some(at))) = (status, outcome) {
            title = format!("{title} ({})", number_format::moment(lang, *at));
        }
        marked(status, &title, screen);
        if let (Status::Failed, Outcome::Broken(finding)) = (status, outcome) {
            broken(&expectation.value, finding, run, screen);
        }
    }
    folding.finish(screen);
}

/// The other reasons, then remarks and assumptions.
fn findings(run: &Run, end: &Report, screen: &mut Screen) {
    let (lang, in_full) = (screen.lang, screen.look.verbose);
    let mut folding = Folding::new(!in_full);
    for (status, text) in words::findings(run, end, lang, in_full) {
        if folding.shows(status) {
            marked(status, &text, screen);
        }
    }
    folding.finish(screen);
    let remarks = &end.verdict.remarks;
    let shown = if in_full { remarks.len() } else { remarks.len().min(LINES_MAX) };
    for remark in &remarks[..shown] {
        screen.wrapped("  · ", &words::sentence(remark, run, end, lang), Paint::Warning, 4);
    }
    if shown < remarks.len() {
        let count = [("count", (remarks.len() - shown).to_string())];
        screen.wrapped("  · ", &Results::MoreLines.fill(lang, &count), Paint::Warning, 4);
    }
    for assumption in &end.verdict.assumptions {
        screen.wrapped("  · ", &words::assumption(assumption, lang), Paint::Dim, 4);
    }
}

/// Expected, seen, why.
fn broken(expectation: &Expectation, finding: &Finding, run: &Run, screen: &mut Screen) {
    let lang = screen.lang;
    if !expectation.note().is_empty() {
        detail(screen, Verdict::Expected.text(lang), &expectations::sentence(expectation, lang));
    }
    let what = observed_values::sentence(&finding.seen, lang);
    let args = [("seen", what), ("at", number_format::moment(lang, finding.at))];
    detail(screen, Verdict::Seen.text(lang), &Verdict::SeenAt.fill(lang, &args));
    let Some(seen) = run.seen() else { return };
    let cause = run_summary::nearest_cause(expectation, (finding.at, finding.about.as_ref()), seen);
    if let Some((at, text)) = cause.and_then(|id| run_summary::sentence(id, seen, lang)) {
        let args = [("at", number_format::moment(lang, at)), ("cause", text)];
        detail(screen, Verdict::Cause.text(lang), &Verdict::CauseAt.fill(lang, &args));
    }
}

fn detail(screen: &mut Screen, label: &str, text: &str) {
    let head = format!("      {}: ", padded(label, 15));
    screen.wrapped(&head, text, Paint::Plain, 8 + 15);
}

fn row(screen: &mut Screen, label: &str, text: &str) {
    let head = format!("  {} ", screen.painted(&padded(label, LABEL), Paint::Dim));
    let hang = 3 + LABEL.max(label.width());
    screen.wrapped(&head, text, Paint::Plain, hang);
}

fn padded(label: &str, width: usize) -> String {
    format!("{label}{}", " ".repeat(width.saturating_sub(label.width())))
}

fn heading(screen: &mut Screen, text: &str) {
    screen.line(&screen.painted(text, Paint::Bold));
}

/// Pods that are not ready at the end, with what their status says. What the cluster has on each machine
/// is left out where the machine is silent.
fn unready(seen: &Observation, screen: &mut Screen) {
    let lang = screen.lang;
    let unready: Vec<&Pod> = seen
        .model
        .of::<Pod>()
        .filter(|pod| !pod.is_well() && !pod.is_terminal() && !is_lost_with_machine(pod, seen))
        .collect();
    if unready.is_empty() {
        return;
    }
    let text = format!("{} ({})", Verdict::NotReady.text(lang), unready.len());
    heading(screen, &text);
    for pod in unready.iter().take(PODS_MAX) {
        let why = crate::cli::object_state::why_not_ready(pod, &seen.model);
        let name = crate::cli::object_state::name(Kind::Pod, &pod.metadata.key());
        let lead = if screen.look.plain { "  " } else { "  ○ " };
        screen.wrapped(lead, &format!("{name}: {why}"), Paint::Plain, 4);
    }
    if unready.len() > PODS_MAX {
        screen.line("  …");
    }
}

/// Whether a pod is one of those that the cluster has on each machine, and the machine is silent.
fn is_lost_with_machine(pod: &Pod, seen: &Observation) -> bool {
    let of_machine = |owner: &OwnerReference| matches!(owner.kind, Kind::DaemonSet | Kind::Node);
    let key = ObjectKey::new("", pod.spec.node_name.clone());
    let node = || seen.model.get(Kind::Node, &key).and_then(Node::of);
    is_of_system(pod)
        && pod.metadata.controller().is_some_and(of_machine)
        && node().is_some_and(|node| {
            let ready = node.status.conditions.get(READY.as_str());
            ready.is_some_and(|own| own.status == ConditionStatus::Unknown)
        })
}

fn counts(plan: &Plan, seen: &Observation, end: &Report, screen: &mut Screen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::count(lang, number);
    heading(screen, Verdict::Counts.text(lang));
    row(screen, Verdict::VirtualTime.text(lang), &number_format::moment(lang, end.end));
    row(screen, Verdict::Delivered.text(lang), &number(end.delivered));
    if plan.by_hand.is_some() {
        row(screen, Compares::Actions.text(lang), &number(seen.upkeep.actions));
        let downtime = number_format::span(lang, seen.upkeep.downtime(end.end));
        row(screen, Compares::Downtime.text(lang), &downtime);
    } else {
        if !plan.is_etcd_alone() {
            pods(seen, screen);
        }
        etcd(seen, end.end, screen);
    }
    let by_service = seen.metrics.requests.iter().map(|(key, own)| (key.name.as_str(), own));
    let by_client = seen.metrics.clients.iter().map(|(name, own)| (client_name(lang, name), own));
    // A sum over the clients of one Service would hide that orders fail while pages load.
    let is_shared = seen.metrics.clients.len() > seen.metrics.requests.len();
    let rows: Vec<_> = if is_shared { by_client.collect() } else { by_service.collect() };
    for (name, counts) in rows {
        let share = number_format::percent(lang, counts.availability());
        let args = [
            ("served", number(counts.served)),
            ("lost", number(counts.lost())),
            ("percent", Verdict::Percent.fill(lang, &[("number", share)])),
        ];
        let label = Verdict::Requests.fill(lang, &[("service", name)]);
        row(screen, &label, &Verdict::RequestsText.fill(lang, &args));
    }
}

/// Pods, and what etcd did.
fn pods(seen: &Observation, screen: &mut Screen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::count(lang, number);
    let (there, ready) = run_summary::pods(seen, false);
    let of = |counts: &crate::kernel::OrderedMap<Kind, u64>| {
        counts.get(&Kind::Pod).copied().unwrap_or(0)
    };
    let args = [
        ("created", number(of(&seen.metrics.created))),
        ("deleted", number(of(&seen.metrics.deleted))),
        ("ready", number(ready as u64)),
        ("now", number(there as u64)),
    ];
    row(screen, Verdict::Pods.text(lang), &Verdict::PodsText.fill(lang, &args));
    let (there, ready) = run_summary::pods(seen, true);
    if there > 0 {
        let args = [("ready", number(ready as u64)), ("now", number(there as u64))];
        row(screen, Verdict::SystemPods.text(lang), &Verdict::SystemPodsText.fill(lang, &args));
    }
}

fn etcd(seen: &Observation, now: SimTime, screen: &mut Screen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::count(lang, number);
    let leaderless: Span = run_summary::leaderless(seen, now);
    let args = [
        ("revisions", number(u64::try_from(seen.model.writes()).unwrap_or(0))),
        ("elections", number(seen.metrics.elections)),
        ("leaderless", number_format::span(lang, leaderless)),
    ];
    row(screen, Verdict::Writes.text(lang), &Verdict::WritesText.fill(lang, &args));
    let Some(checks) = seen.etcd_checks() else { return };
    let requests = checks.requests();
    if requests.answered + requests.failed > 0 {
        let args = [("answered", number(requests.answered)), ("failed", number(requests.failed))];
        row(screen, EtcdWords::Load.text(lang), &EtcdWords::LoadCounts.fill(lang, &args));
    }
    let reached: Vec<&str> = checks.reached().map(|situation| situation.name()).collect();
    if !reached.is_empty() {
        row(screen, EtcdWords::Reached.text(lang), &reached.join(", "));
    }
}

fn bookmarks(plan: &Plan, end: &Report, screen: &mut Screen) {
    let lang = screen.lang;
    if plan.bookmarks.is_empty() {
        return;
    }
    heading(screen, Verdict::Bookmarks.text(lang));
    for (number, mark) in plan.bookmarks.iter().enumerate() {
        let at = end.bookmarks.get(&number).map(|at| number_format::moment(lang, *at));
        let at = at.unwrap_or_else(|| Verdict::NotReached.text(lang).to_owned());
        row(screen, &mark.name.value, &format!("{at:>11}  {}", mark.note));
    }
}
