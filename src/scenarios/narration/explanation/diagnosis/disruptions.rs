//! Names the eviction, preemption, drain or shutdown that ended a pod, from the reason that the cluster recorded.

use crate::api::job_policy::FailureAction;
use crate::api::well_known_constants::DISRUPTION_TARGET;
use crate::api::{EndpointSlice, Job, Kind, Node, ObjectKey, Pod, job};
use crate::kernel::{SimTime, Span};
use crate::observe::{FactId, ObjectChange};

use super::containers::quote;
use super::explainer::versions;
use super::{Args, Explainer, Finding, FindingLevel, TO_BE_DELETED, name};

crate::simulation_texts::texts! {
    /// The sentences have no time and no node, because in a phase one of them stands for several pods.
    enum DisruptionText {
        Drained { tr: "{pod}, düğümü boşaltılırken tahliye edildi (drain)", en: "{pod} was evicted by the drain of its node" },
        ScaledDown { tr: "küme ölçekleyicisi, düğümünü kaldırmak için {pod} podunu tahliye etti", en: "the cluster autoscaler evicted {pod} to remove its node" },
        Evicted { tr: "{pod}, Eviction API ile tahliye edildi", en: "{pod} was evicted through the Eviction API" },
        Preempted { tr: "zamanlayıcı, önceliği daha yüksek bir poda yer açmak için {pod} podunu düğümünden çıkardı (preemption)", en: "the scheduler preempted {pod} for a pod of higher priority" },
        Tainted { tr: "{pod}, düğümündeki bir NoExecute lekesi yüzünden tahliye edildi", en: "{pod} was evicted because of a NoExecute taint on its node" },
        DeviceTainted { tr: "{pod}, aygıtındaki bir NoExecute lekesi yüzünden tahliye edildi", en: "{pod} was evicted because of a NoExecute taint on its device" },
        ByKubelet { tr: "kubelet, {pod} podunu tahliye etti ({message})", en: "the kubelet evicted {pod} ({message})" },
        Other { tr: "{pod} sonlandırıldı ({reason}: {message})", en: "{pod} was terminated ({reason}: {message})" },
        Deleted { tr: "{pod}, işini bitiremeden silindi", en: "{pod} was deleted before it finished" },
    }
}

/// The kubelet's report of a disruption can follow the first effect by this long.
const REPORT_DELAY: Span = Span::secs(1);

/// The record of a pod's disruption: a condition or an Event.
struct Disruption<'p> {
    at: SimTime,
    reason: &'p str,
    message: &'p str,
}

pub(super) fn is_lost(pod: &Pod) -> bool {
    pod.metadata.is_terminating() || pod.is_terminal()
}

fn pod_of(change: &ObjectChange) -> Option<&Pod> {
    let (old, new) = versions::<Pod>(change);
    new.or(old)
}

/// Whether a Job's `podFailurePolicy` keeps disruptions from counting as failures.
fn ignores_disruptions(job: &Job) -> bool {
    let mut rules = job.spec.pod_failure_policy.iter().flat_map(|policy| &policy.rules);
    rules.any(|rule| rule.action == FailureAction::Ignore && !rule.on_pod_conditions.is_empty())
}

impl Explainer<'_> {
    fn recorded_disruption<'p>(&'p self, pod: &'p Pod) -> Option<Disruption<'p>> {
        // The kubelet sets no condition when a pod exceeds its own storage limit.
        if let Some(event) = self.event(&pod.metadata, |event| event.reason == "Evicted") {
            let at = event.last_timestamp?.0;
            return Some(Disruption { at, reason: &event.reason, message: &event.message });
        }
        let condition = pod.status.conditions.get(&DISRUPTION_TARGET)?;
        let at = condition.last_transition_time?.0;
        Some(Disruption { at, reason: &condition.reason, message: &condition.message })
    }

    /// A remark on what disrupted a pod, if that had happened by `until`.
    pub(super) fn disruption(&self, pod: &Pod, until: SimTime) -> Option<Finding> {
        let Disruption { at, reason, message } = self.recorded_disruption(pod)?;
        if at > until + REPORT_DELAY {
            return None;
        }
        let key = pod.metadata.key();
        let marked = self.transition(self.end(), &key, |other: &Pod| {
            other.metadata.uid == pod.metadata.uid && is_lost(other)
        });
        let text = match reason {
            "EvictionByEvictionAPI" => self.eviction_text(pod, marked.unwrap_or(self.end())),
            "PreemptionByScheduler" => DisruptionText::Preempted,
            "DeletionByTaintManager" => DisruptionText::Tainted,
            "DeletionByDeviceTaintManager" => DisruptionText::DeviceTainted,
            "Evicted" => DisruptionText::ByKubelet,
            _ => DisruptionText::Other,
        };
        let args: Args<'_> = &[
            ("pod", &name(Kind::Pod, &key)),
            ("reason", &reason),
            ("message", &quote(message.trim_end().trim_end_matches('.'))),
        ];
        Some(self.remark(text, args).about(Kind::Pod, &key).caused_by(marked))
    }

    /// Distinguishes the callers of the Eviction API by what they did to the node before the fact `evicted`.
    fn eviction_text(&self, pod: &Pod, evicted: FactId) -> DisruptionText {
        let key = ObjectKey::new("", pod.spec.node_name.clone());
        let last = self.latest_change(evicted, (Kind::Node, &key), |_| true);
        let Some(node) = last.and_then(|id| versions::<Node>(self.change(id)?).1) else {
            return DisruptionText::Evicted;
        };
        if node.spec.taints.iter().any(|taint| taint.key == TO_BE_DELETED) {
            DisruptionText::ScaledDown
        } else if node.spec.unschedulable {
            DisruptionText::Drained
        } else {
            DisruptionText::Evicted
        }
    }

    /// The disruption of the pod that had this name at the fact `effect`, unless it came later.
    pub(super) fn disruption_before(&self, key: &ObjectKey, effect: FactId) -> Option<Finding> {
        let version = |id: FactId| pod_of(self.change(id)?);
        let uid = version(self.latest_change(effect, (Kind::Pod, key), |_| true)?)?.metadata.uid;
        let is_same = |pod: &Pod| pod.metadata.uid == uid;
        let pod = match self.get::<Pod>(&key.namespace, &key.name) {
            Some(stored) if is_same(stored) => stored,
            Some(_) | None => {
                version(self.latest_change(self.end(), (Kind::Pod, key), |change| {
                    pod_of(change).is_some_and(is_same)
                })?)?
            }
        };
        self.disruption(pod, self.time_of(effect))
    }

    /// The disruption of the pod that was the last ready endpoint of a Service.
    pub(crate) fn endpoint_disruption(&self, service: &ObjectKey) -> Option<Finding> {
        if self.is_crowded() {
            return None;
        }
        let loss = self.last_endpoint_loss(service)?;
        let slice = versions::<EndpointSlice>(self.change(loss)?).0?;
        let mut ready = slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready);
        ready.find_map(|endpoint| {
            let key =
                ObjectKey::new(service.namespace.clone(), &endpoint.target_ref.as_ref()?.name);
            self.disruption_before(&key, loss)
        })
    }

    /// The last pod that a disruption or a command took from a Job before the Job failed. Such a pod is deleted,
    /// so the Job's remaining pods do not explain the failure.
    pub(super) fn removed_job_pod(&self, job: &Job) -> Option<Finding> {
        let has_failed = |job: &Job| {
            let conditions = &job.status.conditions;
            conditions.get(&job::FAILED).or(conditions.get(&job::FAILURE_TARGET)).is_some()
        };
        let failure = self.transition(self.end(), &job.metadata.key(), has_failed)?;
        let created = job.metadata.creation_timestamp?.0;
        let mut changes = self.changes(failure).take_while(|(id, _)| self.time_of(*id) >= created);
        let finding = changes.find_map(|(id, change)| {
            let (old, new) = versions::<Pod>(change);
            let is_own = old?.metadata.controller()?.uid == job.metadata.uid;
            if !is_own || is_lost(old?) || new.is_some_and(|pod| !pod.metadata.is_terminating()) {
                return None;
            }
            if let Some(disruption) = self.disruption(new.or(old)?, self.time_of(id)) {
                return (!ignores_disruptions(job)).then_some(disruption);
            }
            // The Job controller deletes the other pods of a failing Job, which is an effect of the failure.
            let facts = &self.observation.facts;
            facts.causes(id).find(|cause| facts.is_beginning(*cause))?;
            let args: Args<'_> = &[("pod", &name(Kind::Pod, &change.key))];
            let deletion = self.remark(DisruptionText::Deleted, args).caused_by(Some(id));
            Some(deletion.about(Kind::Pod, &change.key))
        })?;
        Some(finding.at_level(FindingLevel::Problem))
    }
}
