//! Read-only queries over the whole cluster: leaders, stored objects, pod placement.
//!
//! Faults use these queries to resolve targets such as "the leader" at run time. They read the actors
//! directly, because a run must be identical with and without observers.

use std::sync::Arc;

use crate::api::service::{Endpoint, EndpointSlice};
use crate::api::{Kind, Object, ObjectKey, Pod, Str};
use crate::controllers::QueueStatus;
use crate::etcd::Member;
use crate::hosts::ManualDeploymentActors;
use crate::kernel::{SimTime, Slot, Span};
use crate::kubelet::Kubelet;
use crate::raft::Role as RaftRole;
use crate::runtime::{ClientAddress, DaemonState, MissingAddress, PodActivity, Runtime};
use crate::traffic::TrafficGenerator;
use crate::wire::Election;
use crate::wire::etcd::KeyRange;
use crate::wire::node_machine_messages::{ServiceRules, TargetEndpoint};
use crate::wire::observer_notes::AppliedRevision;

use super::actor_directory::ActorRole;
use super::message_dispatch::Cluster;

/// A group of replicas that elects a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectionGroup {
    /// The etcd members, which use Raft.
    Etcd,
    /// The schedulers, which use a Lease.
    Scheduler,
    /// The controller managers, which use a Lease.
    Controllers,
}

impl From<Election> for ElectionGroup {
    fn from(election: Election) -> ElectionGroup {
        match election {
            Election::Etcd => ElectionGroup::Etcd,
            Election::Scheduler => ElectionGroup::Scheduler,
            Election::ControllerManager => ElectionGroup::Controllers,
        }
    }
}

impl ElectionGroup {
    /// The role of the member with this zero-based index.
    pub const fn role(self, index: u32) -> ActorRole {
        match self {
            ElectionGroup::Etcd => ActorRole::Etcd(index),
            ElectionGroup::Scheduler => ActorRole::Scheduler(index),
            ElectionGroup::Controllers => ActorRole::Controllers(index),
        }
    }
}

impl Cluster {
    /// Returns the actor address of the group's current leader, if there is one.
    pub fn leader(&self, group: ElectionGroup, alive: impl Fn(Slot) -> bool) -> Option<Slot> {
        let slot = |role: fn(u32) -> ActorRole, n: usize| {
            self.directory.slot(role(u32::try_from(n).unwrap_or(u32::MAX)))
        };
        let mut slots: Vec<Slot> = match group {
            ElectionGroup::Etcd => {
                self.etcd_leader(&alive).into_iter().map(|n| slot(ActorRole::Etcd, n)).collect()
            }
            ElectionGroup::Scheduler => (0..self.schedulers.len())
                .filter(|n| self.schedulers[*n].is_leader())
                .map(|n| slot(ActorRole::Scheduler, n))
                .collect(),
            ElectionGroup::Controllers => (0..self.controllers.len())
                .filter(|n| self.controllers[*n].is_leader())
                .map(|n| slot(ActorRole::Controllers, n))
                .collect(),
        };
        slots.retain(|slot| alive(*slot));
        slots.first().copied()
    }

    /// The first live voter or replica that does not lead. Without leader election, every replica leads.
    pub fn follower(&self, group: ElectionGroup, alive: impl Fn(Slot) -> bool) -> Option<Slot> {
        let follows: Vec<bool> = match group {
            ElectionGroup::Etcd => {
                // A member that lags may not know yet that it was promoted or removed.
                let nodes = || self.etcd.iter().map(Member::node);
                let voters = nodes().max_by_key(|node| node.applied_index())?.voters();
                nodes()
                    .map(|node| voters.contains(node.id()) && node.role() != RaftRole::Leader)
                    .collect()
            }
            ElectionGroup::Scheduler => {
                self.schedulers.iter().map(|scheduler| !scheduler.is_leader()).collect()
            }
            ElectionGroup::Controllers => {
                self.controllers.iter().map(|manager| !manager.is_leader()).collect()
            }
        };
        (0..).zip(follows).find_map(|(index, follows)| {
            let slot = self.directory.slot(group.role(index));
            (follows && alive(slot) && !self.is_shut_out(slot)).then_some(slot)
        })
    }

    /// The process of the metrics server, if the add-on is installed.
    pub fn metrics_server_slot(&self) -> Option<Slot> {
        self.metrics.is_some().then(|| self.directory.slot(ActorRole::Metrics))
    }

    /// The live leader with the highest term.
    fn etcd_leader(&self, alive: &impl Fn(Slot) -> bool) -> Option<usize> {
        let alive = |n: &usize| {
            alive(self.directory.slot(ActorRole::Etcd(u32::try_from(*n).unwrap_or(u32::MAX))))
        };
        let leaders = self.etcd.iter().map(Member::node).enumerate();
        let leaders = leaders.filter(|(n, node)| alive(n) && node.role() == RaftRole::Leader);
        leaders.max_by_key(|(_, node)| node.term()).map(|(n, _)| n)
    }

    /// All stored objects of one kind, sorted by key.
    pub fn stored(&self, kind: Kind) -> Vec<Object> {
        let range = KeyRange::prefix(crate::apiserver::etcd_keys::key_prefix_for_kind(kind));
        let pairs = self.etcd.newest().newest(&range);
        pairs.filter_map(|pair| pair.value.object_at(pair.mod_revision)).collect()
    }

    /// Returns all keys in etcd as a single revision, which is used to initialize the observers of a
    /// pre-existing cluster.
    pub fn everything(&self) -> AppliedRevision {
        let range = KeyRange::from_key("\0");
        let pairs = self.etcd.newest().newest(&range);
        let mut applied = AppliedRevision { member: 0, revision: 0, changes: Vec::new() };
        for pair in pairs {
            applied.revision = applied.revision.max(pair.mod_revision);
            applied.changes.push((pair.key.clone(), Some(pair.value.clone())));
        }
        applied
    }

    /// Looks up an object in etcd.
    pub fn find(&self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        let range = KeyRange::single(crate::apiserver::etcd_keys::key(kind, key));
        let pair = self.etcd.newest().newest(&range).next();
        pair.and_then(|pair| pair.value.object_at(pair.mod_revision))
    }

    /// Returns the actor address of a node's container runtime.
    pub fn runtime_of(&self, name: &str) -> Option<Slot> {
        let machine = self.directory.machine(name)?;
        let is_runtime =
            |slot: &&Slot| matches!(self.directory.role(**slot), Some(ActorRole::Runtime(_)));
        machine.slots.iter().find(is_runtime).copied()
    }

    /// The container runtime of a node.
    pub fn runtime(&self, name: &str) -> Option<&Runtime> {
        let ActorRole::Runtime(number) = self.directory.role(self.runtime_of(name)?)? else {
            return None;
        };
        Some(&self.nodes.get(usize::try_from(number).ok()?)?.runtime)
    }

    /// The kubelet of a node.
    pub fn kubelet_on(&self, name: &str) -> Option<&crate::kubelet::Kubelet> {
        let ActorRole::Runtime(number) = self.directory.role(self.runtime_of(name)?)? else {
            return None;
        };
        Some(&self.nodes.get(usize::try_from(number).ok()?)?.kubelet)
    }

    /// Whether a node's kubelet has stopped delaying the machine's shutdown.
    pub fn lets_go(&self, name: &str) -> bool {
        self.kubelet_on(name).is_none_or(|kubelet| kubelet.lets_go())
    }

    /// How long a graceful node shutdown waits for pods to terminate.
    pub fn shutdown_grace_period(&self) -> Span {
        self.nodes.first().map_or(Span::ZERO, |node| node.kubelet.shutdown_grace_period())
    }

    /// The proxy rules installed for a Service on the named machine.
    pub fn rules_on(&self, name: &str, service: &ObjectKey) -> Option<&ServiceRules> {
        self.runtime(name)?.rules(service)
    }

    /// Whether a program is listening on one of an endpoint's ports. Endpoints outside the simulation are
    /// assumed to listen.
    pub fn listens(&self, slice: &EndpointSlice, endpoint: &Endpoint, now: SimTime) -> bool {
        let Some(runtime) = self.runtime(&endpoint.node_name) else { return true };
        let pod = endpoint.target_ref.as_ref().map(|pod| pod.key()).unwrap_or_default();
        let address = endpoint.addresses.first().cloned().unwrap_or_default();
        slice.ports.iter().any(|port| {
            let (address, protocol, pod) = (address.clone(), port.protocol.clone(), pod.clone());
            runtime.listens_at(now, &TargetEndpoint { address, port: port.port, protocol, pod })
        })
    }

    /// The TTL of cluster DNS records.
    pub fn dns_ttl(&self) -> crate::kernel::Span {
        self.nodes.first().map(|node| node.runtime.dns_ttl()).unwrap_or_default()
    }

    /// The actual state of a node's pods at `now`, regardless of what has been reported.
    pub fn aboard(&self, name: &str, now: SimTime) -> Vec<(Arc<Pod>, PodActivity)> {
        let pods = self.runtime(name).into_iter().flat_map(|runtime| runtime.aboard(now));
        pods.map(|(pod, activity)| (pod.clone(), activity)).collect()
    }

    /// The manually administered hosts of a scenario without Kubernetes.
    pub fn hosts(&self) -> Option<&ManualDeploymentActors> {
        self.hosts.as_ref()
    }

    pub fn clients(&self) -> &[TrafficGenerator] {
        &self.clients
    }

    /// The address at which a client's requests call `service`, once one has got that far.
    pub fn client_address(&self, client: &str, service: &ObjectKey) -> Option<&ClientAddress> {
        let number = self.clients.iter().position(|traffic| traffic.client().name == client)?;
        let slot = self.directory.slot(ActorRole::Traffic(u32::try_from(number).ok()?));
        self.client_addresses.as_ref()?.get(&(slot, service.clone()))
    }

    /// A Service and a TCP port that a client called last, although the Service does not offer that port.
    pub fn missing_port(&self) -> Option<(&ObjectKey, i32)> {
        self.client_addresses.as_ref()?.values().find_map(|address| {
            let (service, MissingAddress::TcpPort(port)) = address.missing.as_ref()? else {
                return None;
            };
            Some((service, *port))
        })
    }

    /// The node monitor grace period, after which a node without heartbeats is marked `Unknown`.
    pub fn silence_allowed(&self) -> Option<Span> {
        let manager = self.controllers.first()?;
        Some(manager.config().node_lifecycle.monitor_grace_period)
    }

    /// The time of the node lifecycle controller's next check and its period, if a controller manager is
    /// active.
    pub fn next_node_check(&self) -> Option<(SimTime, Span)> {
        let working = self.controllers.iter().find(|manager| manager.works())?;
        working.next_tick("node-lifecycle-controller")
    }

    /// The time of the next HorizontalPodAutoscaler sync, if a controller manager is active.
    pub fn next_scaling(&self, now: SimTime) -> Option<SimTime> {
        let working = self.controllers.iter().find(|manager| manager.works())?;
        working.next_look("horizontal-pod-autoscaler-controller", now)
    }

    /// A scheduler's queue sizes: active, backoff, unschedulable and in flight.
    pub fn scheduler_queue(&self, number: u32) -> Option<[usize; 4]> {
        let sizes = self.schedulers.get(usize::try_from(number).ok()?)?.queue().sizes();
        Some([sizes.active, sizes.backoff, sizes.unschedulable, sizes.in_flight])
    }

    /// The name, queued key count and active key count of each controller in a controller manager.
    pub fn controller_loads(&self, number: u32) -> Vec<(&'static str, usize, usize)> {
        let manager = usize::try_from(number).ok().and_then(|n| self.controllers.get(n));
        let loads = manager.into_iter().flat_map(|manager| manager.loads());
        loads.map(|(name, (waiting, working))| (name, waiting, working)).collect()
    }

    /// The queue status of each controller in a controller manager, listing at most `max` keys.
    pub fn controller_desks(&self, number: u32, max: usize) -> Vec<(&'static str, QueueStatus)> {
        let manager = usize::try_from(number).ok().and_then(|n| self.controllers.get(n));
        manager.into_iter().flat_map(|manager| manager.desks(max)).collect()
    }

    /// The etcd member with this zero-based index.
    pub fn etcd_member(&self, number: usize) -> Option<&Member> {
        self.etcd.get(number)
    }

    /// Adds a static pod manifest to a node. Returns the kubelet to notify, or `None` if the node does not
    /// exist.
    pub fn put_manifest(&mut self, name: &str, pod: &Pod) -> Option<Slot> {
        let (slot, kubelet) = self.kubelet_mut(name)?;
        kubelet.put_manifest(pod);
        Some(slot)
    }

    /// Removes the static pod manifest that defines the given pod.
    pub fn remove_manifest(&mut self, name: &str, pod: &ObjectKey) -> Option<Slot> {
        let (slot, kubelet) = self.kubelet_mut(name)?;
        kubelet.remove_manifest(pod);
        Some(slot)
    }

    fn kubelet_mut(&mut self, name: &str) -> Option<(Slot, &mut Kubelet)> {
        let ActorRole::Runtime(number) = self.directory.role(self.runtime_of(name)?)? else {
            return None;
        };
        let slot = self.directory.slot(ActorRole::Kubelet(number));
        Some((slot, &mut self.nodes.get_mut(number as usize)?.kubelet))
    }

    /// Mutable access to an etcd member, for injecting disk faults.
    pub fn etcd_member_mut(&mut self, number: usize) -> Option<&mut Member> {
        self.etcd.get_mut(number)
    }

    /// The state of containerd, if `slot` is the runtime of a node.
    pub fn daemon_state(&self, slot: Slot) -> Option<DaemonState> {
        let ActorRole::Runtime(number) = self.directory.role(slot)? else { return None };
        Some(self.nodes.get(number as usize)?.runtime.daemon_state())
    }

    /// All members of etcd.
    pub fn etcd(&self) -> impl ExactSizeIterator<Item = &Member> {
        self.etcd.iter()
    }

    /// Names of the nodes, control planes first.
    pub fn node_names(&self) -> impl Iterator<Item = &Str> {
        self.nodes.iter().map(|node| node.kubelet.node())
    }

    /// The number of unfinished kubectl commands.
    pub fn kubectl_busy(&self) -> usize {
        self.kubectl.busy()
    }
}
