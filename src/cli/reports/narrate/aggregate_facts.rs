//! Aggregates related facts into one line.
//!
//! A group (such as the pods of a workload that became ready) collects facts until it is briefly idle or
//! reaches a maximum age. It is then printed as one line with its start time.

mod nodes;

use crate::api::{Kind, Node, ObjectKey, Resource as _};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::observe::{FactFields, Observation};
use crate::scenario::Plan;
use crate::texts::etcd_properties::EtcdRunMessage;
use crate::texts::narration::NarrationMessage;
use crate::texts::{Key as _, Lang};

use super::fact_group_summaries::{FactGroup, FactGroupKey};
use super::fold_repeats::RepeatCollapser;
use super::lost_requests::RequestLossTracker;
use super::ordered_line_buffer::{NarrationLine, OrderedLineBuffer};
use super::pod_tracking::{NarratedPod, initial_pods, is_node_system_pod};
use crate::narration::LineSeverity;
use crate::narration::fact_sentence::{field, format_fact, object_name, workload_of};

/// A group is closed when nothing was added for this long.
const GROUP_IDLE_TIMEOUT: Span = Span::millis(2_500);
const MAX_GROUP_AGE: Span = Span::secs(20);
/// How often groups are checked for expiry.
const FLUSH_INTERVAL: Span = Span::millis(200);
/// A repeat of an Event within this time is suppressed.
const EVENT_DEDUP_WINDOW: Span = Span::secs(60);
/// If the cluster has more objects than this, all workloads are summarized together.
const LARGE_CLUSTER_OBJECTS: usize = 120;
/// The end of the boot phase, whose node and leader changes are summarized in one line.
const BOOT_END: SimTime = SimTime::from_secs(5);

/// The reason of the Ready condition of a Node for which no kubelet has ever reported.
const NEVER_REPORTED: &str = "NodeStatusNeverUpdated";
const TERMINAL_PHASES: [&str; 2] = ["Failed", "Succeeded"];

pub(super) struct FactAggregator {
    lang: Lang,
    boot_message: Option<String>,
    notes: Vec<(SimTime, String)>,
    bookmarks: OrderedMap<String, String>,
    groups: OrderedMap<FactGroupKey, FactGroup>,
    losses: RequestLossTracker,
    repeats: RepeatCollapser,
    /// The nodes that have been ready at least once.
    ready_nodes: OrderedSet<String>,
    pods: OrderedMap<ObjectKey, NarratedPod>,
    taints: OrderedSet<(String, String)>,
    /// The Deployments whose template changed. Only their rollout progress is reported.
    rolling: OrderedSet<String>,
    /// The scheduling failures already reported, to suppress repeats.
    reported: OrderedSet<(String, String)>,
    /// The ready endpoints in each node's proxy rules, for each Service.
    rules: OrderedMap<(String, String), String>,
    /// When each kind of Event was seen last.
    events: OrderedMap<(String, String), SimTime>,
    /// Whether all workloads are reported together.
    large: bool,
    last_flush: SimTime,
}

impl FactAggregator {
    pub(super) fn new(lang: Lang, plan: &Plan) -> Self {
        let counts = [
            ("planes", plan.cluster.control_planes.to_string()),
            ("etcd", plan.cluster.etcd.to_string()),
            ("nodes", plan.cluster.nodes.len().to_string()),
        ];
        let snapshot = plan.cluster.snapshot.as_deref();
        let nodes = snapshot.iter().flat_map(|snapshot| &snapshot.objects).filter_map(Node::of);
        let marks = plan.bookmarks.iter().map(|mark| (mark.name.value.clone(), mark.note.clone()));
        FactAggregator {
            lang,
            boot_message: snapshot.is_none().then(|| match &plan.by_hand {
                None if plan.is_etcd_alone() => EtcdRunMessage::Started.fill(lang, &counts),
                None => NarrationMessage::Booted.fill(lang, &counts),
                Some(manual) => {
                    let count = ("count", manual.containers.len().to_string());
                    NarrationMessage::SetUpByHand.fill(lang, &[count, counts[2].clone()])
                }
            }),
            notes: plan.steps.iter().map(|step| (step.at, step.note.clone())).collect(),
            bookmarks: marks.collect(),
            groups: OrderedMap::new(),
            losses: RequestLossTracker::new(lang),
            repeats: RepeatCollapser::default(),
            ready_nodes: nodes.map(|node| node.metadata.name.to_string()).collect(),
            pods: snapshot.map(|snapshot| initial_pods(&snapshot.objects)).unwrap_or_default(),
            taints: OrderedSet::new(),
            rolling: OrderedSet::new(),
            reported: OrderedSet::new(),
            rules: OrderedMap::new(),
            events: OrderedMap::new(),
            large: plan.objects.len() > LARGE_CLUSTER_OBJECTS,
            last_flush: SimTime::ZERO,
        }
    }

    pub(super) fn add_fact(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
        observation: &Observation,
    ) {
        let name = fact.object.as_ref().map(|(_, key)| key.name.to_string()).unwrap_or_default();
        match fact.what {
            "fault" | "kubectl" | "bookmark" => self.on_action(buffer, at, fact),
            "hand.set-up" | "hand.first-table" => self.on_manual_setup(buffer, at),
            kind if kind.starts_with("hand.") => self.on_action(buffer, at, fact),
            "node.ready" => self.on_node_ready(buffer, at, (fact, name)),
            "node.tainted" | "node.untainted" => {
                self.on_taint_change(buffer, at, (fact, name), observation)
            }
            machine if machine.starts_with("machine.") => self.emit_fact(buffer, at, fact),
            "pod.held" | "node.pressure" | "access.denied" | "access.warned" | "etcd.restored" => {
                self.emit_fact(buffer, at, fact);
            }
            "node.cordoned" | "deployment.template" => {
                if fact.what == "deployment.template" {
                    self.rolling.insert(name);
                }
                self.emit_fact(buffer, at, fact);
            }
            "raft.role" if matches!(field(fact, "role"), "leader" | "candidate") => {
                self.on_leader_change(buffer, at, fact)
            }
            "lease.leader" => self.on_leader_change(buffer, at, fact),
            "object.scaled"
                if fact.object.as_ref().is_some_and(|(kind, _)| *kind != Kind::ReplicaSet) =>
            {
                self.emit_fact(buffer, at, fact);
            }
            "deployment.progress" if self.rolling.contains(&name) => {
                self.on_rollout_progress(buffer, at, fact)
            }
            "endpoints.ready" | "proxy.rules" => self.on_service_change(buffer, at, fact),
            "request.lost" => self.losses.record_loss(buffer, at, (fact, name)),
            "event" => self.on_event(buffer, at, fact, observation),
            _ => self.on_pod_fact(buffer, at, fact, observation),
        }
    }

    /// Whether the cluster is too large to report each workload.
    pub(super) fn is_large_cluster(&self) -> bool {
        self.large
    }

    /// Handles a change to a Service's endpoints or to a node's proxy rules.
    fn on_service_change(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
    ) {
        // Skip the rules for the built-in Services, which are written during boot.
        if self.large || self.boot_message.is_some() {
            return;
        }
        if fact.what == "endpoints.ready" {
            if at < BOOT_END && field(fact, "service") == "kube-dns" {
                return;
            }
            let (from, to) = (field(fact, "from").to_owned(), field(fact, "to").to_owned());
            let group = FactGroupKey::Endpoints(field(fact, "service").to_owned());
            if from != to || self.groups.contains_key(&group) {
                self.record_transition(buffer, at, group, (from, to));
            }
            return;
        }
        let service = fact.object.as_ref().map(|(_, key)| key.name.to_string()).unwrap_or_default();
        let node = field(fact, "node").to_owned();
        let endpoints = field(fact, "endpoints").to_owned();
        let before = self.rules.insert((node.clone(), service.clone()), endpoints.clone());
        // In a cluster restored from a dump, do not report the initial proxy rules as a change.
        if at < BOOT_END {
            return;
        }
        if before.unwrap_or_else(|| "0".to_owned()) == endpoints {
            return;
        }
        let group = FactGroupKey::Endpoints(service.clone());
        if self.groups.contains_key(&group) {
            self.add_member(buffer, at, group, (node.clone(), node));
        } else {
            self.add_member(buffer, at, FactGroupKey::Rules, (format!("{node} {service}"), node));
        }
    }

    /// Reports an action of the user or the scenario, with the scenario's note.
    fn on_action(&mut self, buffer: &mut OrderedLineBuffer, at: SimTime, fact: &FactFields) {
        // Show the output of etcdctl, but omit kubectl's output, which adds no useful information.
        let has_output =
            field(fact, "command").starts_with("etcdctl") && field(fact, "answer").len() > 2;
        if fact.what == "kubectl" && fact.field("answer").is_some() && !has_output {
            return;
        }
        let (tone, text) = format_fact(fact, self.lang);
        let note = if fact.what == "bookmark" {
            self.bookmarks.get(field(fact, "name")).cloned().unwrap_or_default()
        } else {
            let found = self.notes.iter().position(|(time, note)| *time == at && !note.is_empty());
            found.map(|index| self.notes.remove(index).1).unwrap_or_default()
        };
        buffer.push(NarrationLine { at, tone, text, note });
    }

    /// Reports the manual setup at the start of the scenario in one line.
    fn on_manual_setup(&mut self, buffer: &mut OrderedLineBuffer, at: SimTime) {
        if let Some(text) = self.boot_message.take() {
            buffer.push(NarrationLine { at, tone: LineSeverity::Act, text, note: String::new() });
        }
    }

    fn emit_fact(&self, buffer: &mut OrderedLineBuffer, at: SimTime, fact: &FactFields) {
        let (tone, text) = format_fact(fact, self.lang);
        buffer.push(NarrationLine { at, tone, text, note: String::new() });
    }

    fn on_leader_change(&mut self, buffer: &mut OrderedLineBuffer, at: SimTime, fact: &FactFields) {
        if at > BOOT_END {
            self.emit_fact(buffer, at, fact);
        }
    }

    fn on_rollout_progress(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
    ) {
        let Some((kind, key)) = &fact.object else { return };
        let (_, text) = format_fact(fact, self.lang);
        self.record_transition(
            buffer,
            at,
            FactGroupKey::Rollout(object_name(*kind, key)),
            (text.clone(), text),
        );
        let done =
            ["updated", "available"].iter().all(|name| field(fact, name) == field(fact, "wanted"));
        if done {
            self.rolling.remove(key.name.as_str());
        }
    }

    /// Updates a pod's tracked state with this fact and returns it.
    fn track_pod(
        &mut self,
        key: &ObjectKey,
        fact: &FactFields,
        observation: &Observation,
    ) -> NarratedPod {
        let large = self.large.then(|| NarrationMessage::AllWorkloads.text(self.lang).to_owned());
        let tracked = self.pods.entry(key.clone()).or_insert_with(|| {
            let owner = || workload_of(Kind::Pod, key, fact.field("owner"), observation);
            NarratedPod { owner: large.unwrap_or_else(owner), ..NarratedPod::default() }
        });
        if let Some(node) = fact.field("node").filter(|node| !node.is_empty()) {
            node.clone_into(&mut tracked.node);
        }
        // A static pod's Events arrive before its mirror pod.
        tracked.is_system |= is_node_system_pod(key, fact, observation);
        tracked.ready |= fact.what == "pod.ready" && field(fact, "ready") == "true";
        tracked.ended |= fact.what == "pod.phase" && TERMINAL_PHASES.contains(&field(fact, "to"));
        let before = tracked.clone();
        tracked.terminating |= fact.what == "object.terminating";
        if fact.what == "object.deleted" {
            self.pods.remove(key);
        }
        before
    }

    fn on_pod_fact(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
        observation: &Observation,
    ) {
        let Some((Kind::Pod, key)) = &fact.object else { return };
        let NarratedPod { owner, node, terminating, ended, is_system, .. } =
            self.track_pod(key, fact, observation);
        if is_system || terminating || (ended && fact.what == "pod.ready") {
            return;
        }
        let group = match fact.what {
            "object.created" => FactGroupKey::Created(owner),
            "pod.ready" if field(fact, "ready") == "true" => FactGroupKey::Ready(owner),
            "pod.ready" => FactGroupKey::Unready(owner),
            "object.terminating" => FactGroupKey::Terminating(owner),
            "object.deleted" => FactGroupKey::Deleted(owner),
            "pod.files" => FactGroupKey::Files(owner, field(fact, "source").to_owned()),
            "pod.waits" => FactGroupKey::Waits(owner, field(fact, "service").to_owned()),
            "pod.restarted" => FactGroupKey::Restarted(owner, field(fact, "why").to_owned()),
            "pod.phase" if TERMINAL_PHASES.contains(&field(fact, "to")) => {
                FactGroupKey::Ended(owner, field(fact, "to").to_owned())
            }
            "pod.unschedulable" => {
                let message = field(fact, "message").to_owned();
                if !self.reported.insert((key.name.to_string(), message.clone())) {
                    return;
                }
                FactGroupKey::Unschedulable(owner, message)
            }
            _ => return,
        };
        self.add_member(buffer, at, group, (key.name.to_string(), node));
    }

    fn on_event(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
        observation: &Observation,
    ) {
        // Events with these reasons are redundant, because the corresponding object changes are already
        // reported.
        const REDUNDANT_REASONS: &[&str] = &["FailedScheduling", "NodeNotReady", "BackOff"];
        // Events with these reasons are not warnings, but they indicate important changes.
        const NOTABLE_REASONS: &[&str] = &[
            "TaintManagerEviction",
            "SuccessfulRescale",
            "Preempted",
            "Evicted",
            "DeviceTaintManagerEviction",
        ];
        // Lifecycle Events of Jobs and CronJobs. No other line mentions the Jobs that a CronJob creates.
        const JOB_REASONS: &[(Kind, &str)] = &[
            (Kind::Job, "Completed"),
            (Kind::Job, "Suspended"),
            (Kind::Job, "Resumed"),
            (Kind::CronJob, "SuccessfulCreate"),
            (Kind::CronJob, "JobAlreadyActive"),
        ];
        let Some((kind, key)) = &fact.object else { return };
        let reason = field(fact, "reason");
        let tracked = (*kind == Kind::Pod).then(|| self.track_pod(key, fact, observation));
        // Probe failures are normal before the first success and after SIGTERM.
        let routine = tracked.as_ref().is_some_and(|tracked| !tracked.ready || tracked.terminating);
        if tracked.as_ref().is_some_and(|tracked| tracked.is_system) {
            return;
        }
        // In upstream Kubernetes, this Event is not a warning, and it is emitted again on every autoscaler
        // scan.
        let no_scale_up = reason == "NotTriggerScaleUp";
        // The probe failures of such a pod are left out, so only this Event explains its restart.
        let is_probe_kill = routine && field(fact, "message").ends_with("probe, will be restarted");
        let warning = (field(fact, "type") == "Warning" || no_scale_up || is_probe_kill)
            && !REDUNDANT_REASONS.contains(&reason)
            && !(routine && reason == "Unhealthy");
        if !warning && !NOTABLE_REASONS.contains(&reason) && !JOB_REASONS.contains(&(*kind, reason))
        {
            return;
        }
        let Some(message) = self.merge_pull_error_message(key, field(fact, "message")) else {
            return;
        };
        let owner = tracked.map_or_else(|| object_name(*kind, key), |tracked| tracked.owner);
        // Compare only the prefix, such as "Readiness probe failed", because the details vary.
        let prefix = field(fact, "message").split(':').next().unwrap_or_default();
        let dedup_key = (owner.clone(), format!("{reason} {prefix}"));
        let last = self.events.insert(dedup_key, at).filter(|_| warning);
        if last.is_some_and(|last| {
            at > last + GROUP_IDLE_TIMEOUT && at.since(last) < EVENT_DEDUP_WINDOW
        }) {
            return;
        }
        if reason == "TaintManagerEviction" {
            // The Event for a canceled eviction has the same reason. It deletes no pod, and its cause is
            // reported separately.
            if field(fact, "message").starts_with("Marking for deletion") {
                self.add_member(buffer, at, FactGroupKey::Evicted, (owner, String::new()));
            }
            return;
        }
        if warning
            && self.repeats.try_collapse(
                buffer,
                (at, LineSeverity::Warning),
                (reason.to_owned(), &owner),
            )
        {
            return;
        }
        let tone = if warning { "Warning" } else { "" };
        let group = FactGroupKey::Event(owner, reason.to_owned(), tone.to_owned());
        self.add_member(buffer, at, group, (key.name.to_string(), message));
    }

    /// Removes the Events that are older than the deduplication window.
    pub(super) fn forget_old_events(&mut self, now: SimTime) {
        self.events.retain(|_, last| now.since(*last) < EVENT_DEDUP_WINDOW);
    }

    /// Returns an Event's message. A failed pull causes three Events: only the last is reported, with the
    /// error from the first.
    fn merge_pull_error_message(&mut self, pod: &ObjectKey, message: &str) -> Option<String> {
        let Some(tracked) = self.pods.get_mut(pod) else { return Some(message.to_owned()) };
        if message.contains("Failed to pull image") {
            tracked.pull_error = Some(message.to_owned());
            return None;
        }
        match &tracked.pull_error {
            Some(_) if message.ends_with("Error: ErrImagePull") => None,
            Some(error) if message.ends_with("Error: ImagePullBackOff") => {
                Some(format!("ImagePullBackOff: {error}"))
            }
            Some(_) | None => Some(message.to_owned()),
        }
    }

    fn add_member(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        group: FactGroupKey,
        (name, detail): (String, String),
    ) {
        self.get_or_open_group(buffer, at, group).members.insert(name, detail);
    }

    fn record_transition(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        group: FactGroupKey,
        (from, to): (String, String),
    ) {
        let state = self.get_or_open_group(buffer, at, group);
        if state.from.is_empty() {
            state.from = from;
        }
        state.to = to;
    }

    fn get_or_open_group(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        group: FactGroupKey,
    ) -> &mut FactGroup {
        let state =
            self.groups.entry(group).or_insert_with(|| FactGroup::new(buffer.reserve(), at));
        state.last = at;
        state
    }

    /// Closes the groups that are idle or too old at `now`.
    pub(super) fn flush_expired(&mut self, buffer: &mut OrderedLineBuffer, now: SimTime) {
        if now.since(self.last_flush) < FLUSH_INTERVAL {
            return;
        }
        self.last_flush = now;
        let is_expired = |state: &FactGroup| {
            now.since(state.last) > GROUP_IDLE_TIMEOUT
                || now.since(state.started_at) > MAX_GROUP_AGE
        };
        let done: Vec<FactGroupKey> = self
            .groups
            .iter()
            .filter(|(_, state)| is_expired(state))
            .map(|(group, _)| group.clone())
            .collect();
        for group in done {
            if let Some(state) = self.groups.remove(&group) {
                let line = state.summary_line(self.lang, &group);
                buffer.fill(state.slot, line);
            }
        }
        self.losses.flush_expired(buffer, now);
        self.repeats.flush_expired(buffer, now, self.lang);
    }
}
