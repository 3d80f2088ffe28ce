//! The CPU time that one container may use, has used and still needs.

use crate::api::{Container, well_known_constants};
use crate::kernel::{SimTime, Span};

use super::ContainerProcess;

/// CPU time accounting for one process.
#[derive(Clone, Debug)]
pub(super) struct CpuUsage {
    /// The CPU limit, or the machine's CPU if there is none, in millicores.
    limit: u64,
    /// The weight that determines the container's share when the node's CPU is fully used.
    weight: u64,
    /// The available CPU, in millicores. It is below `limit` only while the node is full.
    capacity: u64,
    /// When the backlog will be empty.
    pub(super) busy_until: SimTime,
    /// CPU time of all requests so far.
    requested: Span,
    /// The background CPU load since `background_since`, in millicores.
    pub(super) background: u64,
    pub(super) background_since: SimTime,
    /// Background CPU time used up to `background_since`.
    pub(super) background_used: Span,
    /// The total CPU time at the last measurement.
    last_reported: Span,
    last_reported_at: SimTime,
    /// The total CPU time at the node's last check, which is independent of the measurements for metrics.
    last_checked: Span,
    /// The usage between the node's last two checks, in millicores.
    recent: u64,
}

/// The CPU available to a container on a node that is not full, in millicores.
fn cpu_limit(spec: &Container, machine_milli: u64) -> u64 {
    let limit = spec.resources.limits.get(&well_known_constants::CPU);
    let limit = limit.and_then(|cpu| u64::try_from(cpu.milli_value()).ok());
    limit.filter(|milli| *milli > 0).unwrap_or(machine_milli).max(1)
}

/// The container's CPU request in millicores, within the bounds of the kernel's CPU shares.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/cm/helpers_linux.go `MilliCPUToShares`.
fn cpu_weight(spec: &Container) -> u64 {
    let request = spec.resources.requests.get(&well_known_constants::CPU);
    let request = request.and_then(|cpu| u64::try_from(cpu.milli_value()).ok());
    request.unwrap_or(0).clamp(2, 256_000)
}

/// The rate, in millicores, at which `work` of CPU time takes `period`.
fn millicores(work: Span, period: Span) -> u64 {
    work.scaled(1000, period.as_nanos().max(1)).as_nanos()
}

/// The new completion time of work that was due at `at`, if its CPU rate changes at `now`.
fn rescaled(at: SimTime, now: SimTime, old_rate: u64, new_rate: u64) -> SimTime {
    if at > now { now + at.since(now).scaled(old_rate, new_rate) } else { at }
}

impl CpuUsage {
    pub(super) fn new(spec: &Container, machine_milli: u64, background: u64) -> Self {
        let limit = cpu_limit(spec, machine_milli);
        CpuUsage {
            limit,
            weight: cpu_weight(spec),
            capacity: limit,
            busy_until: SimTime::ZERO,
            requested: Span::ZERO,
            background,
            background_since: SimTime::ZERO,
            background_used: Span::ZERO,
            last_reported: Span::ZERO,
            last_reported_at: SimTime::ZERO,
            last_checked: Span::ZERO,
            recent: 0,
        }
    }

    pub(super) fn start(&mut self, since: SimTime) {
        self.background_since = since;
        self.last_reported_at = since;
        // A container from a cluster dump started before the run, and its node is not charged for that time.
        self.last_checked = self.background_cpu_time(SimTime::ZERO);
    }

    /// Changes the capacity from `now` on. Returns a function that maps the old completion time of queued
    /// work to the new one.
    fn set_capacity(&mut self, now: SimTime, capacity: u64) -> impl Fn(SimTime) -> SimTime + use<> {
        let before = self.drain_rate();
        self.background_used = self.background_cpu_time(now);
        self.background_since = now;
        self.capacity = capacity;
        let after = self.drain_rate();
        self.busy_until = rescaled(self.busy_until, now, before, after);
        move |at| rescaled(at, now, before, after)
    }

    /// The CPU time that the queued requests still need.
    fn backlog(&self, now: SimTime) -> Span {
        self.busy_until.since(now).scaled(self.drain_rate(), 1000)
    }

    /// The capacity minus the background load, but at least a twentieth of the capacity.
    fn drain_rate(&self) -> u64 {
        self.capacity.saturating_sub(self.background).max(self.capacity / 20).max(1)
    }

    /// Adds `cost` of CPU time and returns when it completes.
    pub(super) fn enqueue_cpu_work(&mut self, now: SimTime, cost: Span) -> SimTime {
        let rate = self.drain_rate();
        self.busy_until = self.busy_until.max(now) + cost.scaled(1000, rate);
        self.requested += cost;
        // A request runs on one thread, so it takes at least its own CPU time.
        self.busy_until.max(now + cost.scaled(1000, rate.min(1000)))
    }

    /// Background CPU time up to `now`, capped by the capacity.
    pub(super) fn background_cpu_time(&self, now: SimTime) -> Span {
        let rate = self.background.min(self.capacity);
        self.background_used + now.since(self.background_since).scaled(rate, 1000)
    }

    /// All CPU time used up to `now`.
    fn total_cpu_time(&self, now: SimTime) -> Span {
        self.requested.saturating_sub(self.backlog(now)) + self.background_cpu_time(now)
    }
}

impl ContainerProcess {
    /// Applies the resources of `spec` from `now` on. A throttled container keeps its share until the node's
    /// next check.
    ///
    /// Simplified: the non-CPU waiting time of queued requests is rescaled too.
    pub(crate) fn set_limits(&mut self, now: SimTime, spec: &Container, machine_milli: u64) {
        self.memory_limit = ContainerProcess::memory_limit_from_spec(spec);
        let limit = cpu_limit(spec, machine_milli);
        let capacity = if self.is_throttled() { self.work.capacity.min(limit) } else { limit };
        self.work.limit = limit;
        self.work.weight = cpu_weight(spec);
        let rescale = self.work.set_capacity(now, capacity);
        for request in &mut self.queue {
            request.done_at = rescale(request.done_at);
        }
    }

    /// Gives the container `share` millicores, up to its limit, and returns whether its capacity changed.
    /// `slow` is the latency that a fault adds to each response.
    pub(crate) fn set_cpu_share(&mut self, now: SimTime, share: u64, slow: Span) -> bool {
        let capacity = share.clamp(1, self.work.limit);
        if capacity == self.work.capacity {
            return false;
        }
        let rescale = self.work.set_capacity(now, capacity);
        // A share can be a hundredth of the limit, so only the CPU part of a request is rescaled. Rescaling its waiting
        // time too would delay that response and all those queued behind it.
        let wait = self.model.wait_per_request + slow;
        for request in self.queue.iter_mut().filter(|request| request.done_at > now + wait) {
            let worked_at = request.done_at.saturating_sub(wait);
            let latest = self.work.busy_until.max(worked_at);
            request.done_at = rescale(worked_at).min(latest) + wait;
        }
        true
    }

    /// Whether the container is throttled below its limit because the node's CPU is fully used.
    pub(crate) const fn is_throttled(&self) -> bool {
        self.work.capacity < self.work.limit
    }

    pub(crate) const fn cpu_limit_milli(&self) -> u64 {
        self.work.limit
    }

    pub(crate) const fn cpu_weight(&self) -> u64 {
        self.work.weight
    }

    pub(crate) const fn recent_cpu_milli(&self) -> u64 {
        self.work.recent
    }

    /// Records a check of the node, and returns the CPU time used since the previous one, `elapsed` ago.
    pub(crate) fn record_cpu_check(&mut self, now: SimTime, elapsed: Span) -> Span {
        let total = self.work.total_cpu_time(now);
        let used = total.saturating_sub(self.work.last_checked);
        self.work.last_checked = total;
        self.work.recent = millicores(used, elapsed);
        used
    }

    /// The millicores needed to sustain the recent usage and to clear the backlog within `period`, up to the limit.
    pub(crate) fn cpu_demand_milli(&self, now: SimTime, period: Span) -> u64 {
        let backlog = millicores(self.work.backlog(now), period);
        self.work.recent.max(self.work.background).saturating_add(backlog).min(self.work.limit)
    }

    /// Whether the container is working on a request that takes longer than `period`.
    pub(crate) fn has_long_request(&self, now: SimTime, period: Span) -> bool {
        self.work.busy_until > now + period
            && millicores(self.model.cpu_per_request, period) > self.work.drain_rate()
    }

    /// The millicores that the container may use throughout `period` without a request arriving or completing.
    pub(crate) fn sustained_cpu_milli(&self, now: SimTime, period: Span) -> u64 {
        if self.has_long_request(now, period) {
            return self.work.limit;
        }
        self.work.background.min(self.work.limit)
    }

    /// The CPU time used and the time elapsed since the last measurement.
    pub(crate) fn measure_cpu(&mut self, now: SimTime) -> (Span, Span) {
        let used = self.work.total_cpu_time(now);
        let sample =
            (used.saturating_sub(self.work.last_reported), now.since(self.work.last_reported_at));
        (self.work.last_reported, self.work.last_reported_at) = (used, now);
        sample
    }
}
