//! Divides the CPU of a full node among its containers, by the weight of their requests and up to their limits.
//!
//! A node has a credit of CPU time, which grows while it has CPU to spare and shrinks while its containers use
//! more than it has. As long as their demands fit its CPU plus the credit, each runs at its limit. The credit
//! keeps requests that merely overlap from throttling a node, and corrects errors in the estimated demands.
//!
//! Simplified: the kernel shares CPU within milliseconds, has no credit, and nests the weights in the cgroups
//! of pods and QoS classes.
//!
//! Invariant: probes and observers never cause a check, which recomputes the shares. A run therefore does not depend on
//! whether they are skipped.

use std::sync::Arc;

use crate::api::{Container, Pod, Uid};
use crate::kernel::{SimTime, Span, StableSort as _, Timer, TimerToken};
use crate::wire::Cx;
use crate::wire::cri::ContainerId;
use crate::wire::node_machine_messages::{RuntimeIn, RuntimeTimer};

use super::Runtime;
use super::container_process::ContainerProcess;

/// The minimum time between two recomputations of the CPU shares, and the period over which demand is estimated.
const CHECK_INTERVAL: Span = Span::secs(1);
/// The maximum credit is the CPU time that all of the node's cores provide in this period.
const MAX_CREDIT: Span = Span::secs(3);
/// How far the credit may fall below zero. It is less than `CHECK_INTERVAL`, so that some budget always remains.
const MAX_DEBT: Span = Span::millis(500);

/// A node's CPU account. The default is that of a machine that has just booted.
#[derive(Clone, Debug, Default)]
pub(super) struct CpuAccount {
    /// The CPU time by which the credit is below its maximum.
    spent_credit: Span,
    checked_at: SimTime,
    /// Whether the demands exceeded the budget at the last check.
    is_full: bool,
    timer: Timer,
}

/// The CPU usage of a node on which a container is throttled by the node's capacity rather than by its own limit.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CpuShortage<'r> {
    /// The node's CPU in millicores.
    pub node_milli: u64,
    /// The throttled container.
    pub container: &'r Container,
    /// For each running container of the node, its pod and its recent usage in millicores.
    pub usage: Vec<(&'r Arc<Pod>, u64)>,
}

struct Demand {
    milli: u64,
    weight: u64,
}

/// The CPU that is left for the containers whose demands cannot be met, and the sum of their weights.
#[derive(Clone, Copy)]
struct Remainder {
    milli: u64,
    weights: u64,
}

impl Remainder {
    const fn share(self, weight: u64) -> u64 {
        self.milli.saturating_mul(weight) / self.weights
    }
}

/// Grants each demand that fits its weighted share of what is left (weighted max-min fairness). Returns `None`
/// if all are granted.
fn grant_demands(budget_milli: u64, mut demands: Vec<Demand>) -> Option<Remainder> {
    demands.stable_sort_by_key(|demand| demand.milli.saturating_mul(1_000_000) / demand.weight);
    let weights = demands.iter().map(|demand| demand.weight).sum();
    let mut remainder = Remainder { milli: budget_milli, weights };
    for demand in demands {
        if demand.milli > remainder.share(demand.weight) {
            return Some(remainder);
        }
        remainder.milli -= demand.milli;
        remainder.weights -= demand.weight;
    }
    None
}

impl Runtime {
    /// Call this after a request has arrived at a container, or has completed there.
    pub(super) fn on_request_activity(&mut self, cx: &mut Cx<'_>, id: ContainerId) {
        // If the timer is armed, the next check runs when it fires.
        if self.cpu.timer.armed() {
            return;
        }
        let now = cx.now();
        if now >= self.cpu.checked_at + CHECK_INTERVAL {
            self.check_cpu(cx);
        } else if let Some(process) = self.containers.get(&id)
            && process.has_long_request(now, CHECK_INTERVAL)
        {
            self.on_cpu_load_change(cx);
        }
    }

    /// Call this after a container's background load or limit may have risen. Background load has no requests that
    /// would trigger a check, so this arms the timer if the load exceeds the node's CPU.
    pub(super) fn on_cpu_load_change(&mut self, cx: &mut Cx<'_>) {
        if !self.cpu.timer.armed() && self.has_sustained_overload(cx.now()) {
            self.arm_cpu_timer(cx);
        }
    }

    pub(super) fn on_cpu_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if self.cpu.timer.rings(ticket) {
            self.check_cpu(cx);
        }
    }

    fn arm_cpu_timer(&mut self, cx: &mut Cx<'_>) {
        let wait = (self.cpu.checked_at + CHECK_INTERVAL).since(cx.now());
        self.cpu
            .timer
            .arm(cx, wait, |ticket| RuntimeIn::Timer(RuntimeTimer::ShareCpu(ticket)).into());
    }

    fn running_processes(&self) -> impl Iterator<Item = &ContainerProcess> {
        self.containers.values().map(|process| &**process).filter(|process| process.is_running())
    }

    fn has_sustained_overload(&self, now: SimTime) -> bool {
        let loads = self
            .running_processes()
            .map(|process| process.sustained_cpu_milli(now, CHECK_INTERVAL));
        self.shares_cpu && loads.fold(0, u64::saturating_add) > self.machine.cpu_milli
    }

    /// Updates the credit, and sets each container's capacity for the next interval.
    fn check_cpu(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        let budget_milli = self.update_cpu_credit(now);
        let demands = || {
            self.running_processes().map(|process| Demand {
                milli: process.cpu_demand_milli(now, CHECK_INTERVAL),
                weight: process.cpu_weight(),
            })
        };
        let total_milli = demands().map(|demand| demand.milli).fold(0, u64::saturating_add);
        let remainder = if self.shares_cpu && total_milli > budget_milli {
            grant_demands(budget_milli, demands().collect())
        } else {
            None
        };
        if remainder.is_some() || self.cpu.is_full {
            self.apply_cpu_shares(cx, remainder);
        }
        self.cpu.is_full = remainder.is_some();
        if self.cpu.is_full
            || total_milli > self.machine.cpu_milli && self.has_sustained_overload(now)
        {
            self.arm_cpu_timer(cx);
        }
    }

    /// Charges the CPU time used since the last check. Returns the budget for the next interval in millicores.
    fn update_cpu_credit(&mut self, now: SimTime) -> u64 {
        let elapsed = now.since(self.cpu.checked_at);
        let mut spent = self.cpu.spent_credit;
        for process in self.containers.values_mut().filter(|process| process.is_running()) {
            spent += process.record_cpu_check(now, elapsed);
        }
        let node_milli = self.machine.cpu_milli;
        let cpu_time = |span: Span| span.scaled(node_milli, 1000);
        self.cpu.spent_credit =
            spent.saturating_sub(cpu_time(elapsed)).min(cpu_time(MAX_CREDIT + MAX_DEBT));
        self.cpu.checked_at = now;
        let budget = cpu_time(CHECK_INTERVAL + MAX_CREDIT).saturating_sub(self.cpu.spent_credit);
        budget.scaled(1000, CHECK_INTERVAL.as_nanos()).as_nanos()
    }

    /// Gives every container its weighted share of `remainder`, or its limit if there is none. Idle containers
    /// get a share too, because they may become busy before the next check.
    fn apply_cpu_shares(&mut self, cx: &mut Cx<'_>, remainder: Option<Remainder>) {
        let mut changed = Vec::new();
        for (id, process) in self.containers.iter_mut().filter(|(_, process)| process.is_running())
        {
            let share =
                remainder.map_or(u64::MAX, |remainder| remainder.share(process.cpu_weight()));
            let slow = self
                .sandboxes
                .get(&process.sandbox)
                .map_or(Span::ZERO, |sandbox| sandbox.extra_latency);
            if process.set_cpu_share(cx.now(), share, slow) {
                changed.push(*id);
            }
        }
        for id in changed {
            self.schedule_next_response(cx, id);
            self.wake_pod_probes(cx, id);
        }
    }

    /// Finds the pod's container with the longest queueing delay, and returns the node's CPU usage if that container is
    /// throttled by the node's capacity rather than by its own limit.
    #[doc(hidden)]
    pub fn cpu_shortage(&self, pod: Uid, now: SimTime) -> Option<CpuShortage<'_>> {
        let processes = self.running_processes().filter(|process| process.pod == pod);
        let slowest = processes.max_by_key(|process| process.queueing_delay(now))?;
        let node_milli = self.machine.cpu_milli;
        if !slowest.is_throttled() && slowest.cpu_limit_milli() < node_milli {
            return None;
        }
        let container = slowest.index.of(&self.sandboxes.get(&slowest.sandbox)?.pod.spec)?;
        let usage = self.running_processes().filter_map(|process| {
            Some((&self.sandboxes.get(&process.sandbox)?.pod, process.recent_cpu_milli()))
        });
        Some(CpuShortage { node_milli, container, usage: usage.collect() })
    }

    /// Lets every container run at its limit from the next check on, however full the node is.
    #[doc(hidden)]
    pub const fn disable_cpu_sharing(&mut self) {
        self.shares_cpu = false;
    }
}

#[cfg(test)]
mod tests;
