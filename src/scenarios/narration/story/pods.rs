//! Tracks pods, and reports their problems.

use crate::LineSeverity;
use crate::api::well_known_constants::{DISRUPTION_TARGET, NS_KUBE_SYSTEM};
use crate::api::{Kind, Object, ObjectKey, Pod, Resource as _};
use crate::kernel::SimTime;
use crate::observe::{ObjectChange, Observation};
use crate::simulation_texts::Key;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;

use super::events::translate_message;
use super::story_line::{Folding, StoryLine, Withdrawal};
use super::workloads::workload_name;
use super::{Story, StoryFact};

/// A pod's state before the change that is being reported. The cluster model may already contain a newer
/// state.
#[derive(Clone, Debug, Default)]
pub(super) struct NarratedPod {
    pub(super) owner: String,
    pub(super) node: String,
    /// Whether the pod has ever been ready.
    pub(super) was_ready: bool,
    pub(super) is_ready: bool,
    /// Whether the pod has ended or is being deleted. The changes that follow from this are not reported.
    pub(super) is_ending: bool,
    /// Whether this is a control plane pod or a system pod that runs on every node, such as kube-proxy.
    /// Changes to such a pod are not reported, only changes to its node.
    pub(super) is_system: bool,
    /// When the pod was deleted. Its entry is kept for a while, because Events about it can arrive later.
    pub(super) deleted_at: Option<SimTime>,
    /// Whether the Eviction API has evicted the pod, as it does for a drain.
    is_evicted: bool,
    is_of_job: bool,
    is_of_cron_job: bool,
    /// The scheduler's latest reasons why the pod is unschedulable. The node counts are removed, because they
    /// change whenever another pod is scheduled.
    unschedulable: String,
}

impl Story {
    /// Updates the tracked state of a pod, and returns its previous state.
    pub(super) fn track_pod(
        &mut self,
        at: SimTime,
        change: &ObjectChange,
        observation: &Observation,
    ) -> Option<NarratedPod> {
        let [old, new] = [&change.old, &change.new].map(|object| object.as_ref().and_then(Pod::of));
        let first = old.or(new)?;
        if old.is_none() {
            self.pods.remove(&change.key);
        }
        let tracked = self
            .pods
            .entry(change.key.clone())
            .or_insert_with(|| NarratedPod::new(first, observation));
        let before = tracked.clone();
        match new {
            Some(pod) => tracked.update(pod),
            None => (tracked.is_ending, tracked.deleted_at) = (true, Some(at)),
        }
        Some(before)
    }

    /// Reports an updated volume. A container keeps the old version of a file that it mounts with `subPath`.
    fn on_files(&mut self, fact: StoryFact<'_>, key: &ObjectKey, pod: &NarratedPod) {
        let stored = fact.observation.model.get(Kind::Pod, key).and_then(Object::pod_spec);
        let containers = stored.into_iter().flat_map(|spec| spec.containers.iter());
        let mounts = containers.flat_map(|container| &container.volume_mounts);
        let mounts = mounts.filter(|mount| mount.name == fact.field("volume"));
        let (whole, single): (Vec<_>, Vec<_>) = mounts.partition(|mount| mount.sub_path.is_empty());
        let source = || fact.field("source").to_owned();
        if !whole.is_empty() || single.is_empty() {
            self.timeline.add(pod.line(
                fact,
                LineSeverity::Neutral,
                NarrationMessage::PodsFiles,
                source(),
            ));
        }
        if !single.is_empty() {
            self.timeline.add(pod.line(
                fact,
                LineSeverity::Neutral,
                StoryText::StaleFiles,
                source(),
            ));
        }
    }

    pub(super) fn on_pod_fact(&mut self, fact: StoryFact<'_>, before: Option<&NarratedPod>) {
        let Some((_, key)) = &fact.fields.object else { return };
        let Some(pod) = before.or(self.pods.get(key)).cloned() else { return };
        self.last_pod_change = fact.at;
        if pod.is_system || pod.is_ending {
            return;
        }
        let warning = |message: NarrationMessage, why: String| {
            pod.line(fact, LineSeverity::Warning, message, why)
        };
        let line = match fact.fields.what {
            "object.created" => {
                self.on_pod_created(&pod.owner, key, fact.at);
                self.episode(&pod.owner, fact.at).is_batch = pod.is_of_job;
                return;
            }
            "object.terminating" | "object.deleted" => {
                self.on_pod_removed(&pod.owner, fact, &pod.node);
                let is_evicted = self.pods.get(key).is_some_and(|after| after.is_evicted);
                self.episode(&pod.owner, fact.at).has_evictions |= is_evicted;
                return;
            }
            "pod.ready" if self.pods.get(key).is_some_and(|after| !after.is_ending) => {
                return self.on_readiness(fact, &pod);
            }
            "pod.phase" => return self.on_phase(fact, &pod),
            "pod.files" => return self.on_files(fact, key, &pod),
            "pod.waits" => warning(NarrationMessage::PodsWait, fact.field("service").to_owned()),
            "pod.restarted" => {
                warning(NarrationMessage::PodsRestarted, fact.field("why").to_owned())
            }
            "pod.unschedulable" => {
                let why = translate_message(fact.field("message"), self.lang);
                let reasons = why.replace(|ch: char| ch.is_ascii_digit(), "");
                if reasons == pod.unschedulable || is_waiting_for_claim(fact.field("message")) {
                    return;
                }
                self.pods.entry(key.clone()).and_modify(|pod| pod.unschedulable = reasons);
                let mut line = warning(NarrationMessage::PodsUnschedulable, why);
                line.withdrawal = self.start_up_withdrawal();
                line
            }
            _ => return,
        };
        self.timeline.add(line);
    }

    /// Returns the condition under which a new warning is dropped. During startup, it is dropped if its
    /// object soon becomes ready without an intervening scenario step. Otherwise it is kept.
    pub(super) fn start_up_withdrawal(&self) -> Withdrawal {
        let is_starting =
            self.start_up.since().is_some_and(|since| self.timeline.last_step <= since);
        if is_starting { Withdrawal::IfReadyUnaided } else { Withdrawal::Never }
    }

    fn on_readiness(&mut self, fact: StoryFact<'_>, pod: &NarratedPod) {
        let is_ready = fact.field("ready") == "true";
        if is_ready && !pod.was_ready {
            self.timeline.withdraw(&pod.owner, fact.name(), fact.at);
            return self.on_pod_started(&pod.owner, fact, Some(&pod.node));
        }
        // Pods become unready together with their node, but ready only once their own probes have passed.
        if is_ready {
            self.timeline.add(pod.line(
                fact,
                LineSeverity::Good,
                StoryText::ReadyAgain,
                String::new(),
            ));
        } else if let Some(line) = self.node_line(&pod.node, fact.at, false) {
            line.effects.insert((StoryText::ItsPodsUnready, pod.owner.clone()));
        } else {
            self.timeline.add(pod.line(
                fact,
                LineSeverity::Warning,
                NarrationMessage::PodsUnready,
                String::new(),
            ));
        }
    }

    fn on_phase(&mut self, fact: StoryFact<'_>, pod: &NarratedPod) {
        let tone = match fact.field("to") {
            "Failed" => LineSeverity::Bad,
            "Succeeded" => LineSeverity::Neutral,
            _ => return,
        };
        self.on_pod_started(&pod.owner, fact, None);
        // The success of a CronJob's pod is not reported, because the completion of its Job is.
        if tone == LineSeverity::Bad || !pod.is_of_cron_job {
            self.timeline.add(pod.line(
                fact,
                tone,
                NarrationMessage::PodsFailed,
                fact.field("to").to_owned(),
            ));
        }
    }
}

impl NarratedPod {
    pub(super) fn new(pod: &Pod, observation: &Observation) -> Self {
        let meta = &pod.metadata;
        let in_namespace = |name: &str| ObjectKey::new(meta.namespace.clone(), name);
        let owner = meta.controller();
        let (kind, name) = owner
            .map_or((Kind::Pod, meta.name.as_str()), |owner| (owner.kind, owner.name.as_str()));
        // Derive the Deployment's name by removing the template hash from the ReplicaSet's name, because the
        // ReplicaSet may already have been deleted.
        let hash = meta.labels.get("pod-template-hash");
        let name = hash
            .and_then(|hash| name.strip_suffix(hash.as_str())?.strip_suffix('-'))
            .unwrap_or(name);
        let cron_job = cron_job_of(&in_namespace(name), observation).filter(|_| kind == Kind::Job);
        let is_per_node = kind == Kind::Node || ["kube-proxy", "kindnet"].contains(&name);
        let mut tracked = NarratedPod {
            is_system: meta.namespace == NS_KUBE_SYSTEM && is_per_node,
            is_of_job: kind == Kind::Job,
            is_of_cron_job: cron_job.is_some(),
            // A mirror pod is owned by its node and belongs to no workload.
            owner: workload_name(&cron_job.unwrap_or_else(|| {
                in_namespace(if kind == Kind::Node { &meta.name } else { name })
            })),
            ..NarratedPod::default()
        };
        tracked.update(pod);
        tracked
    }

    fn update(&mut self, pod: &Pod) {
        self.node = pod.spec.node_name.to_string();
        self.is_ready = pod.is_ready();
        self.was_ready |= self.is_ready;
        self.is_ending = pod.is_terminal() || pod.metadata.is_terminating();
        let disruption = pod.status.conditions.get(&DISRUPTION_TARGET);
        self.is_evicted = disruption.is_some_and(|one| one.reason == "EvictionByEvictionAPI");
    }

    /// Builds a line that reports how many pods of one workload had the same change.
    fn line(
        &self,
        fact: StoryFact<'_>,
        tone: LineSeverity,
        message: impl Key,
        why: String,
    ) -> StoryLine {
        let args = [
            ("workload", self.owner.clone()),
            ("why", why.clone()),
            ("message", why.clone()),
            ("phase", why),
        ];
        let line =
            StoryLine::new(fact.at, tone, message, &args).about(&self.owner, Folding::Similar);
        fact.as_outcome(line.with_member(fact.name(), &self.node))
    }
}

/// Whether the scheduler's message says that the pod's ResourceClaim or ephemeral volume claim does not exist
/// yet. This is normal, because a controller creates the claim shortly after the pod.
fn is_waiting_for_claim(message: &str) -> bool {
    ["ResourceClaim not created yet", "waiting for ephemeral volume controller"]
        .iter()
        .any(|part| message.contains(part))
}

/// The CronJob that has created a Job.
pub(super) fn cron_job_of(job: &ObjectKey, observation: &Observation) -> Option<ObjectKey> {
    let owner = observation.model.get(Kind::Job, job)?.meta().controller()?;
    (owner.kind == Kind::CronJob).then(|| ObjectKey::new(job.namespace.clone(), owner.name.clone()))
}
