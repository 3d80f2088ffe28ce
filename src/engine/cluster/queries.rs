//! Read-only queries over the whole cluster: leaders, stored objects, pod placement.
//!
//! Faults that are aimed late ("the leader", "the machine of that pod") are aimed with these, so
//! they look at the actors themselves and not at what observers noted: a run must be the same
//! with observers and without.

use std::sync::Arc;

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Str;
use crate::api::service::{Endpoint, EndpointSlice};
use crate::controllers::QueueStatus;
use crate::etcd::Member;
use crate::hosts::Hosts;
use crate::kernel::SimTime;
use crate::kernel::Slot;
use crate::kernel::Span;
use crate::kubelet::Kubelet;
use crate::raft::Role as RaftRole;
use crate::runtime::{Life, Runtime};
use crate::traffic::Traffic;
use crate::wire::etcd::KeyRange;
use crate::wire::node_machine_messages::ServiceRules;
use crate::wire::node_machine_messages::Target;
use crate::wire::observer_notes::AppliedRevision;

use super::actor_directory::Role;
use super::message_dispatch::Cluster;

/// A group of equal processes that elects a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// The etcd members, by Raft.
    Etcd,
    /// The schedulers, by Lease.
    Scheduler,
    /// The controller managers, by Lease.
    Controllers,
}

impl Cluster {
    /// The slot of a group's leader, when one leads.
    #[must_use]
    pub fn leader(&self, group: Group, alive: impl Fn(Slot) -> bool) -> Option<Slot> {
        let slot = |role: fn(u32) -> Role, n: usize| {
            self.directory.slot(role(u32::try_from(n).unwrap_or(u32::MAX)))
        };
        let mut slots: Vec<Slot> = match group {
            Group::Etcd => {
                self.etcd_leader(&alive).into_iter().map(|n| slot(Role::Etcd, n)).collect()
            }
            Group::Scheduler => (0..self.schedulers.len())
                .filter(|n| self.schedulers[*n].is_leader())
                .map(|n| slot(Role::Scheduler, n))
                .collect(),
            Group::Controllers => (0..self.controllers.len())
                .filter(|n| self.controllers[*n].is_leader())
                .map(|n| slot(Role::Controllers, n))
                .collect(),
        };
        slots.retain(|slot| alive(*slot));
        slots.first().copied()
    }

    /// The member that leads in the highest term.
    fn etcd_leader(&self, alive: &impl Fn(Slot) -> bool) -> Option<usize> {
        let alive = |n: &usize| {
            alive(self.directory.slot(Role::Etcd(u32::try_from(*n).unwrap_or(u32::MAX))))
        };
        let leaders = self.etcd.iter().map(Member::node).enumerate();
        let leaders = leaders.filter(|(n, node)| alive(n) && node.role() == RaftRole::Leader);
        leaders.max_by_key(|(_, node)| node.term()).map(|(n, _)| n)
    }

    /// All stored objects of one kind, sorted by key.
    #[must_use]
    pub fn stored(&self, kind: Kind) -> Vec<Object> {
        let range = KeyRange::prefix(crate::apiserver::etcd_keys::prefix(kind));
        let pairs = self.etcd.newest().newest(&range);
        pairs.filter_map(|pair| pair.value.object_at(pair.mod_revision)).collect()
    }

    /// Everything that is stored, as if one revision had brought it: for who begins to look at a
    /// cluster that was there before.
    #[must_use]
    pub fn everything(&self) -> AppliedRevision {
        let range = KeyRange::from_key("\0");
        let pairs = self.etcd.newest().newest(&range);
        let mut all = AppliedRevision { member: 0, revision: 0, changes: Vec::new() };
        for pair in pairs {
            all.revision = all.revision.max(pair.mod_revision);
            all.changes.push((pair.key.clone(), Some(pair.value.clone())));
        }
        all
    }

    /// One stored object.
    #[must_use]
    pub fn find(&self, kind: Kind, key: &ObjectKey) -> Option<Object> {
        let range = KeyRange::single(crate::apiserver::etcd_keys::key(kind, key));
        let pair = self.etcd.newest().newest(&range).next();
        pair.and_then(|pair| pair.value.object_at(pair.mod_revision))
    }

    /// The machine's runtime on the node called `name`.
    #[must_use]
    pub fn runtime_of(&self, name: &str) -> Option<Slot> {
        let machine = self.directory.machine(name)?;
        let is_runtime =
            |slot: &&Slot| matches!(self.directory.role(**slot), Some(Role::Runtime(_)));
        machine.slots.iter().find(is_runtime).copied()
    }

    /// What runs containers on the node called `name`.
    #[must_use]
    pub fn runtime(&self, name: &str) -> Option<&Runtime> {
        let Role::Runtime(number) = self.directory.role(self.runtime_of(name)?)? else {
            return None;
        };
        Some(&self.nodes.get(usize::try_from(number).ok()?)?.runtime)
    }

    /// Whether the kubelet of a node holds its machine back no longer.
    #[must_use]
    pub fn lets_go(&self, name: &str) -> bool {
        let role = self.runtime_of(name).and_then(|slot| self.directory.role(slot));
        let Some(Role::Runtime(number)) = role else { return true };
        let found = usize::try_from(number).ok().and_then(|number| self.nodes.get(number));
        found.is_none_or(|node| node.kubelet.lets_go())
    }

    /// How long a machine that is shut down waits for its pods.
    #[must_use]
    pub fn shutdown_grace_period(&self) -> Span {
        self.nodes.first().map_or(Span::ZERO, |node| node.kubelet.shutdown_grace_period())
    }

    /// The packet rules of a Service in the kernel of the machine called `name`.
    #[must_use]
    pub fn rules_on(&self, name: &str, service: &ObjectKey) -> Option<&ServiceRules> {
        self.runtime(name)?.rules(service)
    }

    /// Whether a program takes connections at one of the ports of an endpoint; one that is on no machine
    /// here is believed to.
    #[must_use]
    pub fn listens(&self, slice: &EndpointSlice, end: &Endpoint, now: SimTime) -> bool {
        let Some(runtime) = self.runtime(&end.node_name) else { return true };
        let pod = end.target_ref.as_ref().map(|pod| pod.key()).unwrap_or_default();
        let address = end.addresses.first().cloned().unwrap_or_default();
        slice.ports.iter().any(|own| {
            let (address, protocol, pod) = (address.clone(), own.protocol.clone(), pod.clone());
            runtime.listens_at(now, &Target { address, port: own.port, protocol, pod })
        })
    }

    /// How long records of the cluster's DNS may be kept.
    #[must_use]
    pub fn dns_ttl(&self) -> crate::kernel::Span {
        self.nodes.first().map(|node| node.runtime.dns_ttl()).unwrap_or_default()
    }

    /// The pods on the machine of a node as they are at `now`, whoever knows of it.
    #[must_use]
    pub fn aboard(&self, name: &str, now: SimTime) -> Vec<(Arc<Pod>, Life)> {
        let pods = self.runtime(name).into_iter().flat_map(|runtime| runtime.aboard(now));
        pods.map(|(pod, life)| (pod.clone(), life)).collect()
    }

    /// Whoever looks after the machines where there is no Kubernetes.
    #[must_use]
    pub fn hosts(&self) -> Option<&Hosts> {
        self.hosts.as_ref()
    }

    /// All clients of Services.
    #[must_use]
    pub fn clients(&self) -> &[Traffic] {
        &self.clients
    }

    /// How long a node may be silent before it is given up.
    #[must_use]
    pub fn silence_allowed(&self) -> Option<Span> {
        let manager = self.controllers.first()?;
        Some(manager.config().node_lifecycle.monitor_grace_period)
    }

    /// When the autoscaler next looks, while somebody does its work.
    #[must_use]
    pub fn next_scaling(&self, now: SimTime) -> Option<SimTime> {
        let working = self.controllers.iter().find(|manager| manager.works())?;
        working.next_look("horizontal-pod-autoscaler-controller", now)
    }

    /// Pods in a scheduler's queue: to be tried, backing off, waiting for an event, being tried.
    #[must_use]
    pub fn scheduler_queue(&self, number: u32) -> Option<[usize; 4]> {
        let sizes = self.schedulers.get(usize::try_from(number).ok()?)?.queue().sizes();
        Some([sizes.active, sizes.backoff, sizes.unschedulable, sizes.in_flight])
    }

    /// The controllers of a controller manager: name, keys that wait, keys being worked on.
    #[must_use]
    pub fn controller_loads(&self, number: u32) -> Vec<(&'static str, usize, usize)> {
        let manager = usize::try_from(number).ok().and_then(|n| self.controllers.get(n));
        let loads = manager.into_iter().flat_map(|manager| manager.loads());
        loads.map(|(name, (waiting, working))| (name, waiting, working)).collect()
    }

    /// The controllers of a controller manager with what lies before each; of very many keys only the
    /// first `most`.
    #[must_use]
    pub fn controller_desks(&self, number: u32, most: usize) -> Vec<(&'static str, QueueStatus)> {
        let manager = usize::try_from(number).ok().and_then(|n| self.controllers.get(n));
        manager.into_iter().flat_map(|manager| manager.desks(most)).collect()
    }

    /// A member of etcd, from 0.
    #[must_use]
    pub fn etcd_member(&self, number: usize) -> Option<&Member> {
        self.etcd.get(number)
    }

    /// Puts the manifest of a static pod into the folder of the node called `name`; gives the kubelet
    /// that has to be told. None: there is no such node.
    pub fn put_manifest(&mut self, name: &str, pod: &Pod) -> Option<Slot> {
        let (slot, kubelet) = self.kubelet_mut(name)?;
        kubelet.put_manifest(pod);
        Some(slot)
    }

    /// Takes the manifest of a static pod out of the folder again, by the name that stands in it.
    pub fn remove_manifest(&mut self, name: &str, pod: &ObjectKey) -> Option<Slot> {
        let (slot, kubelet) = self.kubelet_mut(name)?;
        kubelet.remove_manifest(pod);
        Some(slot)
    }

    fn kubelet_mut(&mut self, name: &str) -> Option<(Slot, &mut Kubelet)> {
        let Role::Runtime(number) = self.directory.role(self.runtime_of(name)?)? else {
            return None;
        };
        let slot = self.directory.slot(Role::Kubelet(number));
        Some((slot, &mut self.nodes.get_mut(number as usize)?.kubelet))
    }

    /// A member of etcd, from 0, for faults of its disk.
    pub fn etcd_member_mut(&mut self, number: usize) -> Option<&mut Member> {
        self.etcd.get_mut(number)
    }

    /// All members of etcd.
    #[must_use]
    pub fn etcd(&self) -> impl ExactSizeIterator<Item = &Member> {
        self.etcd.iter()
    }

    /// Names of the nodes, control planes first.
    pub fn node_names(&self) -> impl Iterator<Item = &Str> {
        self.nodes.iter().map(|node| node.kubelet.node())
    }

    /// How many commands of kubectl are not finished.
    #[must_use]
    pub fn kubectl_busy(&self) -> usize {
        self.kubectl.busy()
    }
}
