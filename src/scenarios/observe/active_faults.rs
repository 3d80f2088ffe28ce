//! Tracks which fault makes which process or program unresponsive, and whether it has ended.
//!
//! Tracks only crashes, pauses, partitions, and programs that hang, are slow or report not ready. These
//! faults send no message, so no cause ID links them to their effects.

use crate::api::ObjectKey;
use crate::cluster::{ActorRole, Directory};
use crate::kernel::{OrderedMap, SimTime, Slot};
use crate::wire::FaultEffect;

use super::facts::FactId;

/// The latest fault that made each process or pod unresponsive.
#[derive(Clone, Debug, Default)]
pub(super) struct UnresponsiveTracker {
    processes: OrderedMap<Slot, FaultPeriod>,
    pods: OrderedMap<ObjectKey, FaultPeriod>,
}

#[derive(Clone, Copy, Debug)]
struct FaultPeriod {
    fact: FactId,
    /// Whether this is a network fault. A `heal` step that specifies no fault name ends such faults.
    is_partition: bool,
    ended: Option<SimTime>,
}

impl UnresponsiveTracker {
    /// Records a fault or recovery that affects the given processes or pods.
    ///
    /// Simplified: a heal does not record which partition it ends, so it ends all of them here. At worst, a
    /// loss is reported without a cause.
    pub(super) fn record_fault(
        &mut self,
        fact: FactId,
        at: SimTime,
        effect: FaultEffect,
        actors: &[Slot],
        pods: &[ObjectKey],
    ) {
        match effect {
            FaultEffect::Silences | FaultEffect::Cuts => {
                let fault =
                    FaultPeriod { fact, is_partition: effect == FaultEffect::Cuts, ended: None };
                self.processes.extend(actors.iter().map(|slot| (*slot, fault)));
                self.pods.extend(pods.iter().map(|pod| (pod.clone(), fault)));
            }
            FaultEffect::Heals => {
                let active = self
                    .processes
                    .values_mut()
                    .filter(|fault| fault.is_partition && fault.ended.is_none());
                active.for_each(|fault| fault.ended = Some(at));
            }
            FaultEffect::Mends => {
                pods.iter().for_each(|pod| self.on_pod_restart(pod, at));
                for slot in actors {
                    if let Some(fault) =
                        self.processes.get_mut(slot).filter(|fault| !fault.is_partition)
                    {
                        fault.ended.get_or_insert(at);
                    }
                }
            }
            FaultEffect::Harms | FaultEffect::Changes | FaultEffect::Fails => {}
        }
    }

    /// Ends any fault that affects a pod's program when the pod restarts.
    pub(super) fn on_pod_restart(&mut self, pod: &ObjectKey, at: SimTime) {
        if let Some(fault) = self.pods.get_mut(pod) {
            fault.ended.get_or_insert(at);
        }
    }

    /// The fault that affected a pod's program at or after `since`.
    pub(super) fn pod_fault_since(&self, pod: &ObjectKey, since: SimTime) -> Option<FactId> {
        self.pods.get(pod).and_then(|fault| fault.fact_if_active_since(since))
    }

    /// The fault that made a process unresponsive at or after `since`.
    pub(super) fn process_fault_since(&self, slot: Slot, since: SimTime) -> Option<FactId> {
        self.processes.get(&slot).and_then(|fault| fault.fact_if_active_since(since))
    }

    /// The latest fault on a node's machine, kubelet or runtime.
    pub(super) fn latest_node_fault(&self, name: &str, directory: &Directory) -> Option<FactId> {
        let slots = &directory.machine(name)?.slots;
        let is_node_agent = |slot: &&Slot| {
            matches!(directory.role(**slot), Some(ActorRole::Kubelet(_) | ActorRole::Runtime(_)))
        };
        slots
            .iter()
            .filter(is_node_agent)
            .filter_map(|slot| Some(self.processes.get(slot)?.fact))
            .max()
    }
}

impl FaultPeriod {
    fn fact_if_active_since(&self, since: SimTime) -> Option<FactId> {
        self.ended.is_none_or(|ended| ended >= since).then_some(self.fact)
    }
}

pub(super) fn runtime_slot(name: &str, directory: &Directory) -> Option<Slot> {
    let slots = &directory.machine(name)?.slots;
    slots.iter().copied().find(|slot| matches!(directory.role(*slot), Some(ActorRole::Runtime(_))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ended_fault_is_not_reported_as_cause_of_later_failures() {
        let mut tracker = UnresponsiveTracker::default();
        let (crashed, isolated) = (Slot(7), Slot(8));
        let at = SimTime::from_secs;
        tracker.record_fault(FactId(1), at(10), FaultEffect::Silences, &[crashed], &[]);
        tracker.record_fault(FactId(2), at(10), FaultEffect::Cuts, &[isolated], &[]);
        tracker.record_fault(FactId(3), at(12), FaultEffect::Harms, &[crashed], &[]);
        assert_eq!(tracker.process_fault_since(crashed, at(100)), Some(FactId(1)));
        tracker.record_fault(FactId(4), at(20), FaultEffect::Mends, &[crashed], &[]);
        assert_eq!(tracker.process_fault_since(crashed, at(19)), Some(FactId(1)));
        assert_eq!(tracker.process_fault_since(crashed, at(21)), None);
        tracker.record_fault(FactId(5), at(30), FaultEffect::Mends, &[isolated], &[]);
        assert_eq!(
            tracker.process_fault_since(isolated, at(40)),
            Some(FactId(2)),
            "a cut outlasts a restart"
        );
        tracker.record_fault(FactId(6), at(50), FaultEffect::Heals, &[], &[]);
        assert_eq!(tracker.process_fault_since(isolated, at(51)), None);
        assert_eq!(tracker.process_fault_since(Slot(9), at(0)), None);
    }

    #[test]
    fn pod_restart_ends_its_fault() {
        let mut tracker = UnresponsiveTracker::default();
        let (pod, at) = (ObjectKey::new("default", "web"), SimTime::from_secs);
        tracker.record_fault(
            FactId(1),
            at(10),
            FaultEffect::Silences,
            &[],
            std::slice::from_ref(&pod),
        );
        assert_eq!(tracker.pod_fault_since(&pod, at(90)), Some(FactId(1)));
        tracker.on_pod_restart(&pod, at(40));
        assert_eq!(tracker.pod_fault_since(&pod, at(39)), Some(FactId(1)));
        assert_eq!(tracker.pod_fault_since(&pod, at(41)), None);
    }
}
