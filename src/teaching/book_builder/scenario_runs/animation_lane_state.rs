//! Samples a simulation to get the state of each lane (row) of an animation at one point in time.

use crate::api::{EndpointSlice, Kind, Object, ObjectKey};
use crate::cluster::{ActorRole, DaemonState};
use crate::kernel::{ActorState, SimTime, Span};
use crate::observe::Delivery;
use crate::raft::Role as RaftRole;
use crate::runner::{Run, holds};
use crate::scenario::expect::predicate::{PodsPredicate, Predicate};

use super::animation_model::LaneState;
use super::scenario_measurements::first_file_update_time;
use crate::loading::chapter_ron_schema::{
    LaneMessageFilter, LaneSource, LaneTone, NumericField, ProxyRulesRef,
};

/// The maximum number of pods that are counted in one row of an animation.
const MAX_PODS: u64 = 60;
const SMOOTHING_WINDOW: Span = Span::secs(30);

/// The data that a lane keeps from earlier samples.
pub(crate) struct LaneHistory {
    /// The served and lost request totals at each sample.
    requests: Vec<(u64, u64)>,
    /// The highest etcd log index before the animation started.
    last_log_index: u64,
    /// The sampling interval.
    step: Span,
    /// The start of the animation.
    started_at: SimTime,
    last_sample: SimTime,
    /// The number of messages so far.
    sent: u64,
}

impl LaneHistory {
    pub(crate) fn new(run: &Run, source: &LaneSource, step: Span) -> LaneHistory {
        LaneHistory {
            requests: vec![request_counts(run, source)],
            last_log_index: last_log_index(run),
            step,
            started_at: run.now(),
            last_sample: run.now(),
            sent: 0,
        }
    }

    /// Returns the numbers of successful and failed requests over the last `samples` samples, and how many
    /// samples were available.
    fn recent_requests(&self, samples: usize) -> ((u64, u64), u64) {
        let last = self.requests.len().saturating_sub(1);
        let first = last.saturating_sub(samples);
        let ((served, lost), (before, lost_before)) = (self.requests[last], self.requests[first]);
        let samples = u64::try_from(last - first).unwrap_or(u64::MAX);
        ((served - before, lost - lost_before), samples)
    }
}

/// The served and lost request totals, for a lane that shows requests.
fn request_counts(run: &Run, source: &LaneSource) -> (u64, u64) {
    let (LaneSource::Requests(client) | LaneSource::Load(client)) = source else { return (0, 0) };
    run.seen().map_or((0, 0), |observation| observation.metrics.requests_of(Some(client)))
}

pub(super) fn evaluate_predicate(predicate: &Predicate, run: &Run) -> bool {
    run.seen().is_some_and(|observation| holds(predicate, observation))
}

/// Reads a lane's current state and updates its history.
pub(super) fn sample_lane(run: &Run, source: &LaneSource, history: &mut LaneHistory) -> LaneState {
    history.requests.push(request_counts(run, source));
    let state = compute_lane_state(run, source, history);
    history.last_sample = run.now();
    state
}

fn compute_lane_state(run: &Run, source: &LaneSource, history: &mut LaneHistory) -> LaneState {
    match source {
        LaneSource::States(states) => {
            let holds = |when: &Predicate| evaluate_predicate(when, run);
            let state = states.iter().find(|state| state.when.as_ref().is_none_or(holds));
            state.map_or_else(
                || lane_state_from_label("", LaneTone::Off),
                |state| lane_state_from_label(&state.say, state.tone),
            )
        }
        LaneSource::Pods(pods) => lane_state_from_number(count_pods(run, pods)),
        LaneSource::Field(field_ref) => numeric_field(run, field_ref)
            .map_or_else(|| lane_state_from_label("yok", LaneTone::Off), lane_state_from_number),
        LaneSource::Requests(_) => request_outcome_lane_state(history.recent_requests(1).0),
        LaneSource::Load(_) => request_rate_lane_state(history),
        LaneSource::Process(name) => process_lane_state(run, name),
        LaneSource::Member(number) => etcd_member_state(run, *number, true),
        LaneSource::Role(number) => etcd_member_state(run, *number, false),
        LaneSource::Disk(number) => disk_state(run, *number, history.last_log_index + 1),
        LaneSource::Messages(messages) => {
            history.sent += count_messages(run, messages, history.last_sample);
            let tone = if history.sent == 0 { LaneTone::Off } else { LaneTone::Waiting };
            LaneState { say: history.sent.to_string(), tone, size: Some(history.sent) }
        }
        LaneSource::Files(pod) => {
            let found = run.seen().and_then(|observation| {
                first_file_update_time(observation, pod, history.started_at)
            });
            found.map_or_else(
                || lane_state_from_label("eski", LaneTone::Waiting),
                |_| lane_state_from_label("yeni", LaneTone::Good),
            )
        }
        LaneSource::Rules(rules) => endpoint_state(run, rules),
    }
}

fn lane_state_from_label(label: &str, tone: LaneTone) -> LaneState {
    LaneState { say: label.to_owned(), tone, size: None }
}

fn lane_state_from_number(number: u64) -> LaneState {
    let tone = if number == 0 { LaneTone::Bad } else { LaneTone::Good };
    LaneState { say: number.to_string(), tone, size: Some(number) }
}

/// Counts the messages delivered since `after`. This must be called frequently, because old entries are
/// removed from the delivery log.
fn count_messages(run: &Run, messages: &LaneMessageFilter, after: SimTime) -> u64 {
    let directory = run.sim().world().directory();
    let (from, to) = (directory.find(&messages.from), directory.find(&messages.to));
    let is_match = |delivery: &&Delivery| {
        let object_name = delivery.object.as_ref().map_or("", |(_, key)| key.name.as_str());
        Some(delivery.from) == from
            && Some(delivery.to) == to
            && delivery.lost.is_none()
            && object_name.starts_with(&messages.about)
    };
    let Some(observation) = run.seen() else { return 0 };
    let recent =
        observation.message_log.deliveries().rev().take_while(|delivery| delivery.at > after);
    recent.filter(is_match).count() as u64
}

/// Counts the matching pods with the scenario language's `pods` predicate.
pub(super) fn count_pods(run: &Run, pods: &PodsPredicate) -> u64 {
    let has_min_pods = |min: &u64| {
        let query = PodsPredicate { at_least: Some(*min), ..pods.clone() };
        evaluate_predicate(&Predicate::Pods(query), run)
    };
    (1..=MAX_PODS).take_while(has_min_pods).last().unwrap_or(0)
}

fn numeric_field(run: &Run, field_ref: &NumericField) -> Option<u64> {
    field_value(run, field_ref)?.as_u64()
}

pub(super) fn field_value(run: &Run, field_ref: &NumericField) -> Option<serde_json::Value> {
    let object = &field_ref.of.value;
    let key = ObjectKey::new(object.namespace.as_str(), object.name.as_str());
    let json = run.seen()?.model.get(object.kind, &key).map(Object::to_json)?;
    Some(field_ref.path.find(&json).clone())
}

/// Summarizes the requests since the last sample. Occasional losses do not count as an outage.
fn request_outcome_lane_state((served, lost): (u64, u64)) -> LaneState {
    match (served, lost) {
        (0, 0) => lane_state_from_label("istek yok", LaneTone::Off),
        (0, _) => lane_state_from_label("hepsi kayboluyor", LaneTone::Bad),
        (served, lost) if lost * 10 > served => {
            lane_state_from_label("bir bölümü kayboluyor", LaneTone::Bad)
        }
        (_, _) => lane_state_from_label("yanıt buluyor", LaneTone::Good),
    }
}

/// The request rate per second, smoothed and rounded because it fluctuates.
fn request_rate_lane_state(history: &LaneHistory) -> LaneState {
    let samples = SMOOTHING_WINDOW.as_nanos() / history.step.as_nanos().max(1);
    let ((served, lost), samples) =
        history.recent_requests(usize::try_from(samples).unwrap_or(1).max(1));
    let millis = (history.step * samples).as_millis().max(1);
    let rate = (served + lost) * 1000 / millis;
    let round = if rate < 50 { 5 } else { 10 };
    let rate = (rate + round / 2) / round * round;
    let tone = if rate == 0 { LaneTone::Off } else { LaneTone::Waiting };
    LaneState { say: rate.to_string(), tone, size: Some(rate) }
}

/// Whether this etcd member has persisted a log entry.
fn disk_state(run: &Run, number: usize, entry: u64) -> LaneState {
    let world = run.sim().world();
    match world.etcd_member(number.saturating_sub(1)) {
        Some(_) if last_log_index(run) < entry => lane_state_from_label("boşta", LaneTone::Off),
        Some(member) if member.node().stable_index() >= entry => {
            lane_state_from_label("yazdı", LaneTone::Good)
        }
        Some(_) => lane_state_from_label("yazıyor", LaneTone::Waiting),
        None => lane_state_from_label("yok", LaneTone::Off),
    }
}

/// The highest log index of any etcd member.
fn last_log_index(run: &Run) -> u64 {
    run.sim().world().etcd().map(|member| member.node().last().index).max().unwrap_or(0)
}

fn process_lane_state(run: &Run, name: &str) -> LaneState {
    let directory = run.sim().world().directory();
    // Containers and their node keep running while the container runtime is down.
    let node = name.strip_prefix("containerd@").or(name.strip_prefix("cri-o@"));
    let runtime = node.and_then(|node| run.sim().world().runtime(node));
    match runtime.map(|runtime| runtime.daemon_state()) {
        Some(DaemonState::Stopped) => return lane_state_from_label("kapalı", LaneTone::Bad),
        Some(DaemonState::Hung) => return lane_state_from_label("donmuş", LaneTone::Bad),
        Some(DaemonState::Running) | None => {}
    }
    match directory.find(name).map(|slot| run.sim().state(slot)) {
        Some(ActorState::Running) => lane_state_from_label("çalışıyor", LaneTone::Good),
        Some(ActorState::Paused) => lane_state_from_label("donmuş", LaneTone::Bad),
        Some(ActorState::Crashed) => lane_state_from_label("kapalı", LaneTone::Bad),
        None => lane_state_from_label("yok", LaneTone::Off),
    }
}

fn etcd_member_state(run: &Run, number: usize, is_detailed: bool) -> LaneState {
    let sim = run.sim();
    let index = number.saturating_sub(1);
    let role = u32::try_from(index).map(ActorRole::Etcd);
    let Some((member, role)) = sim.world().etcd_member(index).zip(role.ok()) else {
        return lane_state_from_label("yok", LaneTone::Off);
    };
    if sim.state(sim.world().directory().slot(role)) == ActorState::Crashed {
        return lane_state_from_label("kapalı", LaneTone::Bad);
    }
    let node = member.node();
    let (role, tone) = match node.role() {
        RaftRole::Leader => ("★ lider", LaneTone::Good),
        RaftRole::PreCandidate if is_detailed => ("◇ soruyor", LaneTone::Waiting),
        RaftRole::Candidate | RaftRole::PreCandidate => ("◆ aday", LaneTone::Waiting),
        RaftRole::Follower => ("takipçi", LaneTone::Off),
    };
    if !is_detailed {
        return lane_state_from_label(role, tone);
    }
    lane_state_from_label(&format!("{role}, dönem {}", node.term()), tone)
}

/// Counts the endpoints in a node's proxy rules that still have a ready pod.
fn endpoint_state(run: &Run, rules: &ProxyRulesRef) -> LaneState {
    let key = ObjectKey::new("default", rules.service.as_str());
    let Some(synced) = run.sim().world().rules_on(&rules.node, &key) else {
        return lane_state_from_label("kural yok", LaneTone::Off);
    };
    let endpoints =
        synced.slices.iter().flat_map(|slice: &std::sync::Arc<EndpointSlice>| &slice.endpoints);
    let pods: Vec<ObjectKey> = endpoints
        .filter(|endpoint| endpoint.conditions.ready)
        .filter_map(|endpoint| endpoint.target_ref.as_ref().map(|pod| pod.key()))
        .collect();
    let is_ready = |pod: &&ObjectKey| {
        let found = run.seen().and_then(|observation| observation.model.get(Kind::Pod, pod));
        matches!(found, Some(Object::Pod(pod)) if pod.is_ready())
    };
    let (ready, total) = (pods.iter().filter(is_ready).count(), pods.len());
    let tone = if ready == total && total > 0 { LaneTone::Good } else { LaneTone::Bad };
    LaneState { say: format!("açık adres: {ready}/{total}"), tone, size: Some(ready as u64) }
}
