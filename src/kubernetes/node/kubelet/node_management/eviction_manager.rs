//! The eviction manager: evicts pods when the node is low on memory, disk, inodes or PIDs, and pods
//! that exceed their storage limits.
//!
//! Pods are evicted one at a time, and usage is checked again after each has terminated. The Pod object
//! remains as Failed. Its controller creates a replacement, which is scheduled to a node without the pressure
//! taint.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/eviction/eviction_manager.go.

use std::sync::Arc;

use crate::api::pod_status::QosClass;
use crate::api::well_known_constants::TAINT_MEMORY_PRESSURE;
use crate::api::{Pod, Str, Taint, TaintEffect, Uid};
use crate::client::EventDetails;
use crate::kernel::{SimTime, Span, TimerToken};
use crate::wire::Cx;
use crate::wire::cri::CriCall;
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};
use crate::wire::stats_summary::NodeStats;

use super::eviction_policy::{
    CrossedThreshold, EvictionCandidate, EvictionResource, IMMEDIATE_GRACE_PERIOD,
    eviction_message, sort_by_eviction_order, storage_limit_violation,
};
use crate::kubelet::Kubelet;
use crate::kubelet::admission::AdmissionRejection;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{KubeletTermination, PodStage};

/// How often node resources are checked.
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `evictionMonitoringPeriod`.
const MONITORING_PERIOD: Span = Span::secs(10);
/// The poll interval and timeout for an evicted pod to terminate.
/// Source: eviction_manager.go `podCleanupPollFreq`, `podCleanupTimeout`.
const CLEANUP: (Span, Span) = (Span::secs(1), Span::secs(30));

/// The status reason of evicted pods. Source: helpers.go `Reason`.
const EVICTED: Str = arcstr::literal!("Evicted");

impl Kubelet {
    /// Schedules a check when the runtime reports that a resource is low.
    pub(crate) fn on_resources_low(&mut self, cx: &mut Cx<'_>) {
        let now = cx.now();
        // During an eviction, a check is already scheduled.
        if self.worker_cx.pressure.evicting.is_empty() {
            self.worker_cx.schedule_eviction_check(cx, now);
        }
    }

    pub(crate) fn on_eviction_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.worker_cx.pressure.timer.rings(ticket) {
            return;
        }
        let is_running =
            |pod: &Uid| self.pods.get(pod).is_some_and(|worker| worker.stage != PodStage::Stopped);
        let within_timeout = cx.now().since(self.worker_cx.pressure.evicting_since) < CLEANUP.1;
        if within_timeout && self.worker_cx.pressure.evicting.iter().any(is_running) {
            return self.worker_cx.arm_eviction_timer(cx, CLEANUP.0);
        }
        self.worker_cx.pressure.evicting.clear();
        self.worker_cx.pressure.cleaned = false;
        self.worker_cx.call_runtime(cx, CriCall::NodeUse { clean: false });
    }

    /// Compares node usage with the thresholds and evicts pods if needed.
    pub(crate) fn on_node_usage(&mut self, cx: &mut Cx<'_>, usage: &NodeStats) {
        let now = cx.now();
        let Kubelet { worker_cx, .. } = self;
        let threshold = worker_cx.pressure.observe(&worker_cx.config, usage, now);
        worker_cx.report_pressure(cx);
        if self.evict_pods_over_storage_limits(cx, usage) {
            return;
        }
        let Some(threshold) = threshold else {
            let next = self.worker_cx.pressure.next_check_at(&self.worker_cx.config, now);
            return next.into_iter().for_each(|at| self.worker_cx.schedule_eviction_check(cx, at));
        };
        let first = !std::mem::replace(&mut self.worker_cx.pressure.cleaned, true);
        if first {
            let message = format!("Attempting to reclaim {}", threshold.resource.name());
            self.worker_cx
                .record_node_event(cx, EventDetails::warning("EvictionThresholdMet", message));
            if matches!(threshold.resource, EvictionResource::Disk | EvictionResource::Inodes) {
                return self.worker_cx.call_runtime(cx, CriCall::NodeUse { clean: true });
            }
        }
        if !self.evict_top_ranked(cx, usage, threshold) {
            self.worker_cx.schedule_eviction_check(cx, now);
        }
    }

    /// Immediately evicts every pod that exceeds its storage limits.
    fn evict_pods_over_storage_limits(&mut self, cx: &mut Cx<'_>, usage: &NodeStats) -> bool {
        let violations = usage.pods.iter().filter_map(|used| {
            let worker =
                self.pods.get(&used.pod).filter(|worker| worker.stage == PodStage::Active)?;
            let is_evictable = !worker.pod.is_critical();
            Some((
                used.pod,
                storage_limit_violation(&worker.pod.spec, used).filter(|_| is_evictable)?,
            ))
        });
        let violations: Vec<(Uid, String)> = violations.collect();
        let any = !violations.is_empty();
        for (pod, message) in violations {
            self.evict_pod(cx, pod, message, false, IMMEDIATE_GRACE_PERIOD);
        }
        any
    }

    /// Evicts the top-ranked evictable pod. Returns false if there is none.
    fn evict_top_ranked(
        &mut self,
        cx: &mut Cx<'_>,
        usage: &NodeStats,
        threshold: CrossedThreshold,
    ) -> bool {
        let used = |pod: Uid| usage.pods.iter().find(|stats| stats.pod == pod);
        let active = self.pods.iter().filter(|(_, worker)| worker.stage == PodStage::Active);
        let active =
            active.filter(|(_, worker)| !worker.is_terminal() && !worker.pod.is_critical());
        let mut candidates: Vec<EvictionCandidate> = active
            .map(|(uid, worker)| {
                let spec = &worker.pod.spec;
                EvictionCandidate::of(threshold.resource, (*uid, spec.priority), spec, used(*uid))
            })
            .collect();
        sort_by_eviction_order(&mut candidates);
        let Some(victim) = candidates.first().map(|candidate| candidate.pod) else { return false };
        let spec = self.pods.get(&victim).map(|worker| Arc::clone(&worker.pod));
        let message = spec
            .map(|pod| eviction_message(threshold, &pod.spec, used(victim)))
            .unwrap_or_default();
        self.evict_pod(cx, victim, message, true, threshold.grace);
        true
    }

    fn evict_pod(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        message: String,
        disrupts: bool,
        grace: Span,
    ) {
        self.worker_cx.pressure.evicting.push(pod);
        self.worker_cx.pressure.evicting_since = cx.now();
        self.worker_cx.arm_eviction_timer(cx, CLEANUP.0);
        let termination =
            KubeletTermination { reason: EVICTED, message: message.into(), disrupts, grace };
        self.with_worker(cx, pod, |worker_cx, cx, worker| {
            worker_cx.record_event(
                cx,
                &worker.pod,
                EventDetails::warning(EVICTED, termination.message.clone()),
            );
            worker_cx.terminate_pod_with_reason(cx, worker, termination);
        });
    }
}

impl WorkerContext {
    /// Restarts the checks after a runtime outage, in which a usage request may have been lost.
    pub(crate) fn resume_monitoring(&mut self, cx: &mut Cx<'_>) {
        if self.pressure.reported.contains(&true) && !self.pressure.timer.armed() {
            let now = cx.now();
            self.schedule_eviction_check(cx, now);
        }
    }

    fn arm_eviction_timer(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.pressure
            .timer
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Eviction(ticket)).into());
    }

    /// Schedules a check at the first monitoring tick after `at`.
    fn schedule_eviction_check(&mut self, cx: &mut Cx<'_>, at: SimTime) {
        let period = MONITORING_PERIOD.as_nanos();
        let ticks = at.since(self.started_at).as_nanos() / period + 1;
        let next = self.started_at + MONITORING_PERIOD * ticks;
        self.arm_eviction_timer(cx, next.since(cx.now()));
    }

    /// Whether the node has memory, disk and PID pressure, as its status reports them.
    fn pressure_conditions(&self, now: SimTime) -> [bool; 3] {
        [EvictionResource::Memory, EvictionResource::Disk, EvictionResource::Pids]
            .map(|resource| self.pressure.is_under_pressure(resource, &self.config, now))
    }

    /// Records an Event for each changed pressure condition and schedules a node status update.
    fn report_pressure(&mut self, cx: &mut Cx<'_>) {
        let now = self.pressure_conditions(cx.now());
        let reasons = [
            ["NodeHasSufficientMemory", "NodeHasInsufficientMemory"],
            ["NodeHasNoDiskPressure", "NodeHasDiskPressure"],
            ["NodeHasSufficientPID", "NodeHasInsufficientPID"],
        ];
        let before = std::mem::replace(&mut self.pressure.reported, now);
        for ((was, active), reasons) in before.into_iter().zip(now).zip(reasons) {
            if was != active {
                let reason = reasons[usize::from(active)];
                let message = format!("Node {} status is now: {reason}", self.facts.name);
                self.record_node_event(cx, EventDetails::normal(reason, message));
            }
        }
        if before != now {
            self.schedule_node_status_update(cx);
        }
    }

    /// Rejects new pods when the node is under pressure. If there is only memory pressure, only BestEffort
    /// pods are rejected. Under any other pressure, all pods are rejected.
    ///
    /// Source: eviction_manager.go `Admit`.
    pub(crate) fn admit_under_pressure(
        &self,
        pod: &Pod,
        now: SimTime,
    ) -> Result<(), AdmissionRejection> {
        let [memory, disk, pids] = self.pressure_conditions(now);
        let tolerates = || {
            let effect = TaintEffect::NoSchedule;
            let taint = Taint { key: TAINT_MEMORY_PRESSURE, effect, ..Taint::default() };
            pod.spec.tolerations.iter().any(|toleration| toleration.tolerates(&taint, false))
        };
        let has_requests = pod.spec.qos_class() != QosClass::BestEffort;
        if pod.is_critical() || !disk && !pids && (!memory || has_requests || tolerates()) {
            return Ok(());
        }
        let names = [(memory, "MemoryPressure"), (disk, "DiskPressure"), (pids, "PIDPressure")];
        let names: Vec<&str> =
            names.iter().filter(|(active, _)| *active).map(|(_, name)| *name).collect();
        let message = format!("The node had condition: [{}]. ", names.join(" "));
        Err(AdmissionRejection { reason: EVICTED, message: message.into() })
    }
}
