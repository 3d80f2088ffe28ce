//! The eviction manager: evicts pods when the node is low on memory, disk, inodes or PIDs, and pods
//! that exceed their storage limits.
//!
//! One pod goes at a time, and the next look comes when it has ended: perhaps that was enough. Its
//! object stays, as Failed; whoever owns it makes another one, which finds its way to a node that the
//! taint of the pressure does not close.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/eviction/eviction_manager.go.

use std::sync::Arc;

use crate::api::pod_status::QosClass;
use crate::api::well_known_constants::TAINT_MEMORY_PRESSURE;
use crate::api::{Pod, Str, Uid};
use crate::client::Told;
use crate::kernel::{SimTime, Span, Ticket};
use crate::wire::Cx;
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};
use crate::wire::stats_summary::NodeUse;

use super::Kubelet;
use super::admission::Rejection;
use super::eviction_policy::{
    Contender, Demand, IMMEDIATE, Resource, over_limit, rank, why_evicted,
};
use super::pod_worker_context::Hub;
use super::pod_worker_state::{CutShort, Stage};

/// How often it is looked what the node has left.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `evictionMonitoringPeriod`.
const MONITORING_PERIOD: Span = Span::secs(10);
/// How often it is looked whether an evicted pod has ended, and for how long.
/// Source: eviction_manager.go `podCleanupPollFreq`, `podCleanupTimeout`.
const CLEANUP: (Span, Span) = (Span::secs(1), Span::secs(30));

/// The reason of everything that is evicted. Source: helpers.go `Reason`.
const EVICTED: Str = arcstr::literal!("Evicted");

impl Kubelet {
    /// The machine tells that something runs short: the next look is worth it.
    pub(super) fn scarce(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        // While a pod is leaving, the next look comes soon by itself.
        if self.hub.pressure.leaving.is_empty() {
            self.hub.look_at(cx, now);
        }
    }

    pub(super) fn eviction_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.hub.pressure.timer.rings(ticket) {
            return;
        }
        let runs = |pod: &Uid| self.pods.get(pod).is_some_and(|own| own.stage != Stage::Stopped);
        let patient = cx.now().since(self.hub.pressure.leaving_since) < CLEANUP.1;
        if patient && self.hub.pressure.leaving.iter().any(runs) {
            return self.hub.arm_eviction(cx, CLEANUP.0);
        }
        self.hub.pressure.leaving.clear();
        self.hub.pressure.cleaned = false;
        self.hub.cri(cx, CriCall::NodeUse { clean: false });
    }

    /// What the node has left: is it enough, and if not, who goes?
    pub(super) fn node_used(&mut self, cx: &mut Cx<'_>, found: &NodeUse) {
        let now = cx.now();
        let Kubelet { hub, .. } = self;
        let demand = hub.pressure.observe(&hub.config, found, now);
        hub.tell_pressure(cx);
        if self.evict_over_limits(cx, found) {
            return;
        }
        let Some(demand) = demand else {
            let next = self.hub.pressure.next_look(&self.hub.config, now);
            return next.into_iter().for_each(|at| self.hub.look_at(cx, at));
        };
        let first = !std::mem::replace(&mut self.hub.pressure.cleaned, true);
        if first {
            let message = format!("Attempting to reclaim {}", demand.resource.name());
            self.hub.tell_node(cx, Told::warning("EvictionThresholdMet", message));
            if matches!(demand.resource, Resource::Disk | Resource::Inodes) {
                return self.hub.cri(cx, CriCall::NodeUse { clean: true });
            }
        }
        if !self.evict_one(cx, found, demand) {
            self.hub.look_at(cx, now);
        }
    }

    /// Every pod that has written more than it may goes at once.
    fn evict_over_limits(&mut self, cx: &mut Cx<'_>, found: &NodeUse) -> bool {
        let over = found.pods.iter().filter_map(|used| {
            let worker = self.pods.get(&used.pod).filter(|own| own.stage == Stage::Active)?;
            let may_go = !worker.pod.is_critical();
            Some((used.pod, over_limit(&worker.pod.spec, used).filter(|_| may_go)?))
        });
        let over: Vec<(Uid, String)> = over.collect();
        let any = !over.is_empty();
        for (pod, why) in over {
            self.evict(cx, pod, (why, false, IMMEDIATE));
        }
        any
    }

    /// The first in the ranking that may go goes; false when there is none.
    fn evict_one(&mut self, cx: &mut Cx<'_>, found: &NodeUse, demand: Demand) -> bool {
        let used = |pod: Uid| found.pods.iter().find(|own| own.pod == pod);
        let active = self.pods.iter().filter(|(_, own)| own.stage == Stage::Active);
        let active = active.filter(|(_, own)| !own.is_terminal() && !own.pod.is_critical());
        let mut contenders: Vec<Contender> = active
            .map(|(uid, own)| {
                let spec = &own.pod.spec;
                Contender::of(demand.resource, (*uid, spec.priority), spec, used(*uid))
            })
            .collect();
        rank(&mut contenders);
        let Some(worst) = contenders.first().map(|own| own.pod) else { return false };
        let spec = self.pods.get(&worst).map(|own| Arc::clone(&own.pod));
        let why = spec.map(|pod| why_evicted(demand, &pod.spec, used(worst))).unwrap_or_default();
        self.evict(cx, worst, (why, true, demand.grace));
        true
    }

    fn evict(&mut self, cx: &mut Cx<'_>, pod: Uid, (why, disrupts, grace): (String, bool, Span)) {
        self.hub.pressure.leaving.push(pod);
        self.hub.pressure.leaving_since = cx.now();
        self.hub.arm_eviction(cx, CLEANUP.0);
        let cut = CutShort { reason: EVICTED, message: why.into(), disrupts, grace };
        self.with(cx, pod, |hub, cx, worker| {
            hub.tell(cx, &worker.pod, Told::warning(EVICTED, cut.message.clone()));
            hub.cut_short(cx, worker, cut);
        });
    }
}

impl Hub {
    /// The runtime is back. If it missed a question under pressure, nothing else would ask again.
    pub(super) fn resume_monitoring(&mut self, cx: &mut Cx<'_>) {
        if self.pressure.told.contains(&true) && !self.pressure.timer.armed() {
            let now = cx.now();
            self.look_at(cx, now);
        }
    }

    fn arm_eviction(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.pressure
            .timer
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Eviction(ticket)).into());
    }

    /// Looks at the first of this kubelet's regular moments after `at`.
    fn look_at(&mut self, cx: &mut Cx<'_>, at: SimTime) {
        let period = MONITORING_PERIOD.as_nanos();
        let beats = at.since(self.started_at).as_nanos() / period + 1;
        let next = self.started_at + MONITORING_PERIOD * beats;
        self.arm_eviction(cx, next.since(cx.now()));
    }

    /// The node's conditions are others now: says so, and lets the status be written soon.
    fn tell_pressure(&mut self, cx: &mut Cx<'_>) {
        let holds = |resource| self.pressure.holds(resource, &self.config, cx.now());
        let now = [Resource::Memory, Resource::Disk, Resource::Pids].map(holds);
        let words = [
            ["NodeHasSufficientMemory", "NodeHasInsufficientMemory"],
            ["NodeHasNoDiskPressure", "NodeHasDiskPressure"],
            ["NodeHasSufficientPID", "NodeHasInsufficientPID"],
        ];
        let before = std::mem::replace(&mut self.pressure.told, now);
        for ((was, is), words) in before.into_iter().zip(now).zip(words) {
            if was != is {
                let word = words[usize::from(is)];
                let message = format!("Node {} status is now: {word}", self.facts.name);
                self.tell_node(cx, Told::normal(word, message));
            }
        }
        if before != now {
            self.post_soon(cx);
        }
    }

    /// Turns new pods away while the node runs short: those that ask for nothing when only memory
    /// does, otherwise all.
    ///
    /// Source: eviction_manager.go `Admit`.
    pub(super) fn admits_under_pressure(&self, pod: &Pod) -> Result<(), Rejection> {
        let [memory, disk, pids] = self.pressure.told;
        let tolerates = || {
            let mut own = pod.spec.tolerations.iter();
            own.any(|it| it.key.is_empty() || it.key == TAINT_MEMORY_PRESSURE)
        };
        let asks = pod.spec.qos_class() != QosClass::BestEffort;
        if pod.is_critical() || !disk && !pids && (!memory || asks || tolerates()) {
            return Ok(());
        }
        let names = [(memory, "MemoryPressure"), (disk, "DiskPressure"), (pids, "PIDPressure")];
        let names: Vec<&str> = names.iter().filter(|(is, _)| *is).map(|(_, name)| *name).collect();
        let message = format!("The node had condition: [{}]. ", names.join(" "));
        Err(Rejection { reason: EVICTED, message: message.into() })
    }
}
