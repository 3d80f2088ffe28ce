//! Read-only access for `logs` and `exec`: a pod's containers, and the network as it is now.

use crate::api::service::dns_service;
use crate::api::{Pod, Str};
use crate::kernel::{SimTime, Span};
use crate::programs::Catalog;
use crate::programs::shell::{self, Behavior, Need};
use crate::wire::cri::{ContainerId, ContainerIndex, RunState};
use crate::wire::network_policy_table::Caller;
use crate::wire::node_machine_messages::{Rules, ServiceRules, Target};

use super::Runtime;
use super::endpoint_selection::{Ends, Here};

/// One run of a container.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct ContainerRun<'r> {
    /// Which run.
    pub id: ContainerId,
    /// The pod as the runtime got it, with the values of ConfigMaps and Secrets in its environment.
    pub pod: &'r Pod,
    /// The pod's IP address.
    pub address: &'r Str,
    /// Which container of the pod.
    pub index: ContainerIndex,
    /// How often it was started before.
    pub attempt: u32,
    /// Its state.
    pub state: RunState,
    /// What its command does; none when only its image knows.
    pub behavior: Option<&'r Behavior>,
    /// The Services that it waited for, each with the container's age when it appeared.
    pub awaited: &'r [(Need, Span)],
    /// The known images.
    pub catalog: &'r Catalog,
}

impl ContainerRun<'_> {
    /// Whether its command found a Service when the container had this age.
    #[must_use]
    pub fn saw(&self, need: &Need, age: Span) -> Option<bool> {
        if self.awaited.iter().any(|(own, appeared)| own == need && age < *appeared) {
            return Some(false);
        }
        // Answers are kept only while one of them is a failure.
        let heard = self.behavior.and_then(|own| own.heard.iter().find(|(own, _)| own == need));
        heard.map_or((need.service != shell::HERE).then_some(true), |(_, found)| *found)
    }
}

/// What becomes of a connection on the machine that it is sent to.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// A program answers.
    Answered,
    /// No program listens.
    Refused,
    /// A NetworkPolicy drops it, or the program hangs.
    Unanswered,
}

impl Runtime {
    /// The runs of a pod's containers that the machine still has, oldest first.
    #[doc(hidden)]
    #[must_use]
    pub fn runs_of(&self, pod: &Pod) -> Vec<ContainerRun<'_>> {
        // A mirror pod has another UID than its static pod.
        let is_mirror = pod.metadata.annotations.get("kubernetes.io/config.mirror").is_some();
        let is_it = |own: &Pod| {
            own.metadata.uid == pod.metadata.uid
                || is_mirror && own.metadata.key() == pod.metadata.key()
        };
        let mut runs = Vec::new();
        for sandbox in self.sandboxes.values().filter(|own| is_it(&own.pod)) {
            for id in &sandbox.containers {
                let Some(process) = self.containers.get(id) else { continue };
                runs.push(ContainerRun {
                    id: *id,
                    pod: &sandbox.pod,
                    address: &sandbox.ip,
                    index: process.index,
                    attempt: process.attempt,
                    state: process.state,
                    behavior: process.played.as_deref(),
                    awaited: &process.awaited,
                    catalog: &self.config.catalog,
                });
            }
        }
        runs
    }

    /// The packet rules in the machine's kernel.
    #[doc(hidden)]
    #[must_use]
    pub fn packet_rules(&self) -> &Rules {
        &self.rules
    }

    /// The endpoints, with their nodes, that a pod here can be sent to at a port of a Service. None
    /// when its packets are dropped, because a traffic policy `Local` excludes every endpoint.
    #[doc(hidden)]
    #[must_use]
    pub fn endpoints_from_here(
        &self,
        rules: &ServiceRules,
        port: i32,
    ) -> Option<Vec<(Target, Str)>> {
        let here = Here { node: &self.machine.node, zone: &self.machine.zone };
        let ends = Ends::reachable(rules, port, (here, false));
        let is_dropped = ends.count == 0 && Ends::of(rules, port).count > 0;
        (!is_dropped).then(|| ends.places().map(|(target, node)| (target, node.clone())).collect())
    }

    /// The DNS pods that the rules lead to, with their nodes. None in a cluster without DNS pods,
    /// where every node's rules stand for DNS.
    #[doc(hidden)]
    #[must_use]
    pub fn dns_pods(&self) -> Option<Vec<(Target, Str)>> {
        let ends = self.rules.get(&dns_service()).and_then(|own| self.endpoints_from_here(own, 0));
        self.config.asks_dns.then(|| ends.unwrap_or_default())
    }

    /// The Services that a DNS pod on this machine knows; none when it does not answer.
    #[doc(hidden)]
    #[must_use]
    pub fn dns_view(&self, now: SimTime, server: &Target) -> Option<&Rules> {
        let (_, hangs, rules) = self.name_server(now, server)?;
        (!hangs).then_some(rules)
    }

    /// What a connection to a pod on this machine would meet.
    #[doc(hidden)]
    #[must_use]
    pub fn arrival(&self, now: SimTime, target: &Target, from: &Caller) -> Arrival {
        let sandbox = self.sandboxes.values().find(|own| own.is_at(target));
        if sandbox.is_some_and(|own| self.bars_entering(&own.pod, target, from).is_some()) {
            return Arrival::Unanswered;
        }
        match self.program_at(target).filter(|(_, _, process)| process.listens(now)) {
            None => Arrival::Refused,
            Some((_, _, process)) if process.hangs => Arrival::Unanswered,
            Some(_) => Arrival::Answered,
        }
    }
}
