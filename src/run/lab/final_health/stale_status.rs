//! Finds what is down despite its status: the failure is not detected yet, or cannot be recorded.

use crate::api::pod::RestartPolicy;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, Pod};
use crate::cluster::{ActorRole, ElectionGroup};
use crate::kernel::{ActorState, OrderedMap, OrderedSet, Slot};
use crate::lab::Run;
use crate::observe::{CommittedState, is_system_pod};
use crate::runtime::PodActivity;
use crate::wire::etcd::AlarmType;

use super::Why;

/// What the control plane cannot do, so that a status may be older than the truth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// Nothing is written: no API server reaches a leader of etcd, or etcd is full.
    Writes,
    /// No controller manager leads.
    Controllers,
    /// No scheduler leads.
    Scheduler,
}

/// The worst of these at present; none without Kubernetes.
#[must_use]
pub fn halt(run: &Run) -> Option<Halt> {
    let (sim, world) = (run.sim(), run.sim().world());
    let (directory, counts) = (world.directory(), world.directory().counts());
    let runs = |slot: Slot| sim.state(slot) == ActorState::Running;
    let reaches = |from: Slot, to: Slot| runs(from) && !sim.links().severs(from, to);
    let serves = |leader: Slot| {
        let members = (0..counts.etcd_members).map(|own| directory.slot(ActorRole::Etcd(own)));
        let servers =
            (0..counts.control_planes).map(|own| directory.slot(ActorRole::ApiServer(own)));
        members
            .filter(|own| reaches(*own, leader))
            .any(|member| servers.clone().any(|own| reaches(own, member)))
    };
    let is_full = world.etcd().any(|member| member.store().has_alarm(AlarmType::NoSpace));
    let all = [
        (Halt::Writes, !is_full && world.leader(ElectionGroup::Etcd, runs).is_some_and(serves)),
        (Halt::Controllers, world.leader(ElectionGroup::Controllers, runs).is_some()),
        (Halt::Scheduler, world.leader(ElectionGroup::Scheduler, runs).is_some()),
    ];
    all.into_iter().find(|(_, works)| counts.control_planes > 0 && !works).map(|(halt, _)| halt)
}

/// Pods that count as ready and answer nobody.
pub(super) fn pods<'m>(run: &Run, model: &'m CommittedState) -> Vec<&'m Pod> {
    let (sim, world) = (run.sim(), run.sim().world());
    let mut by_node: OrderedMap<&str, Vec<&Pod>> = OrderedMap::new();
    for pod in model.of::<Pod>() {
        if pod.is_ready() && !pod.metadata.is_terminating() && !is_system_pod(pod) {
            by_node.entry(&pod.spec.node_name).or_default().push(pod);
        }
    }
    let silent = by_node.into_iter().flat_map(|(node, mut pods)| {
        let Some(machine) = world.runtime_of(node) else { return Vec::new() };
        if sim.state(machine) == ActorState::Running {
            // A program that need not run for ever may have just begun its work, or done it.
            let is_fine = |pod: &Pod, life: PodActivity| match life {
                PodActivity::Hangs => false,
                PodActivity::Works(_) | PodActivity::Lags => true,
                PodActivity::Fetches(_)
                | PodActivity::Starts(_)
                | PodActivity::Ends
                | PodActivity::Rests => pod.spec.restart_policy != RestartPolicy::Always,
            };
            let aboard = world.aboard(node, run.now()).into_iter();
            let fine: OrderedSet<_> = aboard
                .filter(|(pod, life)| is_fine(pod, *life))
                .map(|(pod, _)| pod.metadata.uid)
                .collect();
            pods.retain(|pod| !fine.contains(&pod.metadata.uid));
        }
        pods
    });
    silent.collect()
}

/// What is wrong with a workload whose status no controller keeps: its pods are counted.
pub(super) fn unattended(object: &Object, model: &CommittedState) -> Option<Why> {
    let (kind, meta) = (object.kind(), object.meta());
    let is_workload =
        matches!(kind, Kind::Deployment | Kind::ReplicaSet | Kind::StatefulSet | Kind::DaemonSet);
    if !is_workload || meta.controller().is_some() || meta.namespace == NS_KUBE_SYSTEM {
        return None;
    }
    let json = object.to_json();
    if json["status"]["observedGeneration"].as_i64() < json["metadata"]["generation"].as_i64() {
        return Some(Why::Unheeded);
    }
    let wanted = object.progress().map(|own| own.wanted).or_else(|| object.replicas())?;
    let pods = model.pods_of(kind, &object.key());
    let ready = pods.iter().filter(|pod| pod.is_ready() && !pod.metadata.is_terminating()).count();
    let ready = i32::try_from(ready).unwrap_or(i32::MAX);
    (ready < wanted).then_some(Why::TooFew { ready, wanted })
}
