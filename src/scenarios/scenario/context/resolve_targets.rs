//! Resolves a step's targets to processes, sites and objects when the step is executed.

use crate::api::{Kind, Object, ObjectKey, Pod};
use crate::cluster::{ActorRole, Cluster, OUTSIDE_ZONE};
use crate::kernel::{ActorState, Sim, SiteId, Slot};
use crate::scalar_types::ObjectRef;
use crate::target::FaultTarget;

/// Resolves a target to process slots. The result is empty if a dynamic target, such as a leader, does not
/// currently exist.
pub(super) fn resolve_slots(sim: &Sim<Cluster>, target: &FaultTarget) -> Vec<Slot> {
    let directory = sim.world().directory();
    let numbered = |role: fn(u32) -> ActorRole, number: u32| {
        number.checked_sub(1).map(|n| directory.slot(role(n))).into_iter().collect()
    };
    let on_machine = |name: &str, has_role: fn(ActorRole) -> bool| -> Vec<Slot> {
        let slots =
            directory.machine(name).map(|machine| machine.slots.clone()).unwrap_or_default();
        slots.into_iter().filter(|slot| directory.role(*slot).is_some_and(has_role)).collect()
    };
    match target {
        FaultTarget::Node(name) => on_machine(&name.value, |_| true),
        FaultTarget::Zone(name) => {
            let in_zone = directory.machines().iter().filter(|m| m.zone == name.value.as_str());
            let is_worker = |slot: &Slot| {
                matches!(
                    directory.role(*slot),
                    Some(
                        ActorRole::Kubelet(_)
                            | ActorRole::Runtime(_)
                            | ActorRole::Proxy(_)
                            | ActorRole::Traffic(_)
                    )
                )
            };
            let workers = in_zone.filter(|machine| machine.slots.iter().all(is_worker));
            workers.flat_map(|machine| machine.slots.clone()).collect()
        }
        FaultTarget::Outside => Vec::new(),
        FaultTarget::ControlPlane(number) => {
            // Control plane machines come first in the list.
            let index = number.value.checked_sub(1).and_then(|index| usize::try_from(index).ok());
            let machine = index.and_then(|index| directory.machines().get(index));
            machine.map(|machine| machine.slots.clone()).unwrap_or_default()
        }
        FaultTarget::Etcd(number) => numbered(ActorRole::Etcd, number.value),
        FaultTarget::Apiserver(number) => numbered(ActorRole::ApiServer, number.value),
        FaultTarget::Scheduler(number) => numbered(ActorRole::Scheduler, number.value),
        FaultTarget::ControllerManager(number) => numbered(ActorRole::Controllers, number.value),
        FaultTarget::Kubelet(name) => {
            on_machine(&name.value, |role| matches!(role, ActorRole::Kubelet(_)))
        }
        FaultTarget::Runtime(name) => {
            on_machine(&name.value, |role| matches!(role, ActorRole::Runtime(_)))
        }
        FaultTarget::Proxy(name) => {
            on_machine(&name.value, |role| matches!(role, ActorRole::Proxy(_)))
        }
        FaultTarget::Leader(election) => {
            let alive = |slot| sim.state(slot) == ActorState::Running;
            sim.world().leader((*election).into(), alive).into_iter().collect()
        }
        FaultTarget::Follower(election) => {
            let alive = |slot| sim.state(slot) == ActorState::Running;
            sim.world().follower((*election).into(), alive).into_iter().collect()
        }
        FaultTarget::MetricsServer => sim.world().metrics_server_slot().into_iter().collect(),
        FaultTarget::HostOf(object) => first_pod_node(sim, &object.value)
            .map(|name| on_machine(&name, |_| true))
            .unwrap_or_default(),
    }
}

/// The target's network sites, for partitions and slow links.
pub(super) fn resolve_sites(sim: &Sim<Cluster>, target: &FaultTarget) -> Vec<SiteId> {
    let directory = sim.world().directory();
    match target {
        FaultTarget::Zone(name) => directory.zone(&name.value).into_iter().collect(),
        FaultTarget::Outside => directory.zone(&OUTSIDE_ZONE).into_iter().collect(),
        other @ (FaultTarget::Node(_)
        | FaultTarget::ControlPlane(_)
        | FaultTarget::Etcd(_)
        | FaultTarget::Apiserver(_)
        | FaultTarget::Scheduler(_)
        | FaultTarget::ControllerManager(_)
        | FaultTarget::Kubelet(_)
        | FaultTarget::Runtime(_)
        | FaultTarget::Proxy(_)
        | FaultTarget::Leader(_)
        | FaultTarget::Follower(_)
        | FaultTarget::MetricsServer
        | FaultTarget::HostOf(_)) => {
            let mut sites: Vec<SiteId> = resolve_slots(sim, other)
                .into_iter()
                .filter_map(|slot| directory.machine_of(slot))
                .map(|machine| machine.site)
                .collect();
            sites.sort_unstable();
            sites.dedup();
            sites
        }
    }
}

pub(super) fn machine_names(sim: &Sim<Cluster>, slots: &[Slot]) -> Vec<crate::api::Str> {
    let directory = sim.world().directory();
    let mut names: Vec<crate::api::Str> = slots
        .iter()
        .filter_map(|slot| directory.machine_of(*slot))
        .map(|machine| machine.name.clone())
        .collect();
    names.sort_unstable();
    names.dedup();
    names
}

fn first_pod_node(sim: &Sim<Cluster>, reference: &ObjectRef) -> Option<String> {
    resolve_pods(sim, reference)
        .into_iter()
        .find(|pod| !pod.spec.node_name.is_empty() && !pod.metadata.is_terminating())
        .map(|pod| pod.spec.node_name.to_string())
}

/// The matching stored objects, sorted by key.
pub(super) fn resolve_objects(sim: &Sim<Cluster>, reference: &ObjectRef) -> Vec<Object> {
    if !reference.is_pattern() {
        let key = ObjectKey::new(reference.namespace.as_str(), reference.name.as_str());
        return sim.world().find(reference.kind, &key).into_iter().collect();
    }
    let matches = |object: &Object| {
        let meta = object.meta();
        reference.matches(reference.kind, &meta.namespace, &meta.name)
    };
    sim.world().stored(reference.kind).into_iter().filter(matches).collect()
}

/// The matching pods, or the pods of all matching workloads.
pub(super) fn resolve_pods(sim: &Sim<Cluster>, reference: &ObjectRef) -> Vec<std::sync::Arc<Pod>> {
    use crate::api::Resource;
    if reference.kind == Kind::Pod {
        return resolve_objects(sim, reference).iter().filter_map(Pod::of).cloned().collect();
    }
    let mut owners: Vec<crate::api::Uid> =
        resolve_objects(sim, reference).iter().map(|object| object.meta().uid).collect();
    if reference.kind == Kind::Deployment {
        let owned = |object: &Object| {
            object.meta().controller().is_some_and(|owner| owners.contains(&owner.uid))
        };
        let sets = sim.world().stored(Kind::ReplicaSet);
        owners = sets.iter().filter(|set| owned(set)).map(|set| set.meta().uid).collect();
    }
    let owned = |pod: &std::sync::Arc<Pod>| {
        pod.metadata.controller().is_some_and(|owner| owners.contains(&owner.uid))
    };
    sim.world()
        .stored(Kind::Pod)
        .iter()
        .filter_map(Pod::of)
        .filter(|pod| owned(pod))
        .cloned()
        .collect()
}
