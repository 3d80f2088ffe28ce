//! Prints the state at the end of a run: what is still down, the requests, and with `--verbose` all counts.

use crate::api::well_known_constants::READY;
use crate::api::{ConditionStatus, Kind, Node, ObjectKey, OwnerReference, Pod, Resource as _, Str};
use crate::kernel::{ActorState, OrderedMap, OrderedSet, SimTime, Slot, Span};
use crate::narration::client_names::client_name;
use crate::narration::explanation::diagnose_object;
use crate::narration::fact_sentence::workload_of;
use crate::narration::story::{list_names, translate_status};
use crate::observe::{FactKind, Observation, is_system_pod};
use crate::runner::{Run, RunReport};
use crate::scenario::Plan;
use crate::scenario::expect::Expectation;
use crate::ui_texts::Key as _;
use crate::ui_texts::etcd_properties::EtcdRunMessage;
use crate::ui_texts::story::StoryEnding;
use crate::ui_texts::verdict::{ComparisonText, VerdictText};
use crate::wire::observer_notes::RequestLossReason;
use crate::wire::{FaultEffect, Note};

use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::reports::run_summary;
use crate::cli::{number_format, object_state};

crate::ui_texts::texts! {
    enum FinalStateText {
        WithoutTimeouts { tr: "{latency}; zaman aşımına uğrayan {count} istek hariç", en: "{latency}, not counting {count} request(s) that timed out" },
    }
}

const MAX_EXPLAINED_WORKLOADS: usize = 3;

pub(super) fn print_final_state(
    run: &Run,
    report: &RunReport,
    has_diagnosis: bool,
    screen: &mut CliScreen,
) {
    let (lang, plan, verbose) = (screen.lang, run.plan(), screen.options.verbose);
    let Some(observation) = run.seen() else { return };
    print_requests(observation, screen);
    if run.has_slowing_fault() || expects_slow_requests(plan) {
        print_latencies(observation, screen);
    }
    print_names(screen, StoryEnding::StillDown, &stopped_processes(run, observation));
    // Skip the unready pods if a run without expectations has failed, because its verdict already lists them.
    if !has_diagnosis || !report.outcomes.is_empty() {
        print_unready_pods(run, observation, has_diagnosis, screen);
    }
    if verbose {
        let delivered = number_format::format_count(lang, report.delivered);
        print_row(screen, VerdictText::Delivered.text(lang), &delivered);
    }
    if plan.manual_deployment.is_some() {
        let actions = number_format::format_count(lang, observation.upkeep.actions);
        print_row(screen, ComparisonText::Actions.text(lang), &actions);
        let downtime = number_format::format_span(lang, observation.upkeep.downtime(report.end));
        print_row(screen, ComparisonText::Downtime.text(lang), &downtime);
    } else if plan.is_etcd_alone() {
        print_etcd_counts(observation, report.end, screen);
    } else if verbose {
        print_pod_counts(observation, screen);
        print_etcd_counts(observation, report.end, screen);
    }
    print_bookmarks(plan, report, screen);
}

pub(super) fn print_row(screen: &mut CliScreen, label: &str, text: &str) {
    screen.write_wrapped("  ", &format!("{label}: {text}"), CliTextStyle::Plain, 4);
}

fn print_names(screen: &mut CliScreen, label: StoryEnding, names: &[String]) {
    if !names.is_empty() {
        let text = label.fill(screen.lang, &[("names", list_names(screen.lang, names))]);
        screen.write_wrapped("  ", &text, CliTextStyle::Plain, 4);
    }
}

/// Returns the machines and processes that a fault stopped and that have not been restarted.
fn stopped_processes(run: &Run, observation: &Observation) -> Vec<String> {
    let is_down = |slot: &Slot| run.sim().state(*slot) != ActorState::Running;
    let struck = observation.facts.iter().filter_map(|(_, fact)| {
        let FactKind::Noted(Note::Fault { actors, effect, .. }) = &fact.what else { return None };
        (*effect == FaultEffect::Silences).then_some(actors.iter())
    });
    let name = |slot: &Slot| {
        let machine = observation.directory.machine_of(*slot);
        // A machine that hosts only one process, such as an external etcd member, goes by that process's name.
        let machine =
            machine.filter(|machine| machine.slots.len() > 1 && machine.slots.iter().all(is_down));
        machine.map_or_else(|| observation.directory.name(*slot), |machine| machine.name.clone())
    };
    let names: OrderedSet<Str> = struck.flatten().filter(|slot| is_down(slot)).map(name).collect();
    names.iter().map(ToString::to_string).collect()
}

/// Prints why pods are not ready. Without `--verbose`, prints one pod for each of the first few workloads. If
/// a diagnosis was printed, only the status that kubectl shows is given. Per-node system pods on unreachable
/// nodes are omitted.
fn print_unready_pods(
    run: &Run,
    observation: &Observation,
    has_diagnosis: bool,
    screen: &mut CliScreen,
) {
    let (lang, verbose) = (screen.lang, screen.options.verbose);
    let unready = observation.model.of::<Pod>().filter(|pod| {
        !pod.is_well()
            && !pod.is_terminal()
            && !is_system_pod_on_lost_node(pod, observation)
            && !run.sim().world().reports_dead_process(pod)
    });
    let (mut explained, mut others) = (OrderedSet::new(), Vec::new());
    for pod in unready {
        let key = pod.metadata.key();
        let name = object_state::name(Kind::Pod, &key);
        let is_brief = pod.metadata.is_terminating() || explained.len() >= MAX_EXPLAINED_WORKLOADS;
        let is_explained = verbose
            || !is_brief && explained.insert(workload_of(Kind::Pod, &key, None, observation));
        let describe = || {
            let finding = (!has_diagnosis).then(|| diagnose_object(run, (Kind::Pod, &key), lang));
            let Some(finding) = finding.flatten() else {
                let status = object_state::explain_pod_not_ready(pod, &observation.model);
                return format!("{name}: {}", translate_status(&status, lang));
            };
            let reason = finding.main_reason().map(|reason| format!(": {reason}"));
            finding.text + &reason.unwrap_or_default()
        };
        match is_explained.then(describe) {
            Some(text) => screen.write_wrapped("  ", &text, CliTextStyle::Plain, 4),
            None if pod.metadata.is_terminating() => others.push(format!("{name} (Terminating)")),
            None => others.push(name),
        }
    }
    print_names(screen, StoryEnding::NotReady, &others);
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

fn print_requests(observation: &Observation, screen: &mut CliScreen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::format_count(lang, number);
    let by_service =
        observation.metrics.requests.iter().map(|(key, counts)| (key.name.as_str(), counts));
    let by_client =
        observation.metrics.clients.iter().map(|(name, counts)| (client_name(lang, name), counts));
    // A total per Service would hide that one client fails while another succeeds. Behind an ingress
    // controller, it would also split a client's requests between the controller and the backends.
    let is_shared = observation.metrics.clients.len() > observation.metrics.requests.len()
        || !observation.metrics.requests_by_route.is_empty();
    let rows: Vec<_> = if is_shared { by_client.collect() } else { by_service.collect() };
    if !screen.options.verbose && rows.iter().all(|(_, counts)| counts.lost() == 0) {
        let served = rows.iter().map(|(name, counts)| format!("{name} {}", number(counts.served)));
        return print_names(screen, StoryEnding::NoneLost, &served.collect::<Vec<_>>());
    }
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

fn expects_slow_requests(plan: &Plan) -> bool {
    plan.expect.iter().any(|expected| {
            matches!(&expected.value, Expectation::Requests(spec) if spec.p99_at_least.is_some())
        })
}

/// Prints the latency of each client's answers in the whole run. A short fault shows only in the maximum.
fn print_latencies(observation: &Observation, screen: &mut CliScreen) {
    let lang = screen.lang;
    for (name, counts) in &observation.metrics.clients {
        let percentile =
            |percent| Some(number_format::format_span(lang, counts.latency.percentile(percent)?));
        let [Some(median), Some(p99), Some(max)] = [50, 99, 100].map(percentile) else { continue };
        let label = VerdictText::Latency.fill(lang, &[("client", client_name(lang, name))]);
        let args = [("median", median), ("tail", p99), ("max", max)];
        let mut text = VerdictText::LatencyText.fill(lang, &args);
        // An expectation on the p99 counts these too, so it can differ from this line.
        if let Some(count) = counts.lost.get(&RequestLossReason::TimedOut) {
            let args = [("latency", text), ("count", number_format::format_count(lang, *count))];
            text = FinalStateText::WithoutTimeouts.fill(lang, &args);
        }
        print_row(screen, &label, &text);
    }
}

fn print_pod_counts(observation: &Observation, screen: &mut CliScreen) {
    let lang = screen.lang;
    let number = |number: u64| number_format::format_count(lang, number);
    let (total, ready) = run_summary::pod_counts(observation, false);
    let pod_count = |counts: &OrderedMap<Kind, u64>| counts.get(&Kind::Pod).copied().unwrap_or(0);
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

/// Lists the scenario's bookmarks (named moments of a run) that were not reached. With `--verbose`, also
/// prints the time of each bookmark that was reached.
fn print_bookmarks(plan: &Plan, report: &RunReport, screen: &mut CliScreen) {
    let mut missed = Vec::new();
    for (number, mark) in plan.bookmarks.iter().enumerate() {
        match report.bookmarks.get(&number) {
            Some(at) if screen.options.verbose => {
                let at = number_format::format_timestamp(screen.lang, *at);
                print_row(screen, &mark.name.value, format!("{at}  {}", mark.note).trim_end());
            }
            Some(_) => {}
            None => missed.push(mark.name.value.clone()),
        }
    }
    print_names(screen, StoryEnding::NotReached, &missed);
}
