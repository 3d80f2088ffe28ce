//! The process of one container: its lifecycle, work, request queue and resource usage.
//!
//! Work is a fluid: each request adds its CPU time to what lies before the process, and the CPU
//! limit says how fast that drains. So a request is worked on at once while there is room, waits
//! when there is none, and CPU use is what was drained.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::well_known_constants;
use crate::api::{Container, Uid};
use crate::kernel::{SimTime, Slot, Span, Timer};
use crate::wire::cri::{ContainerIndex, ProbeKind, ProbeOutcome, RunState, SandboxId};
use crate::wire::node_machine_messages::{AppModel, Rules};

use super::in_pod_informers::{Informers, Knows};

use super::watches_required_by_image::Unsynced;
use crate::programs::shell::{Behavior, Need};
use crate::programs::{Catalog, rules};

/// A container.
#[derive(Clone, Debug)]
pub(super) struct Process {
    pub(super) pod: Uid,
    pub(super) sandbox: SandboxId,
    pub(super) index: ContainerIndex,
    pub(super) attempt: u32,
    pub(super) model: Arc<AppModel>,
    /// What its command says of it.
    pub(super) played: Option<Box<Behavior>>,
    /// The Services that there were when the container was made: they decided its environment. Kept only
    /// while its command waits for a Service.
    pub(super) links: Option<Arc<Rules>>,
    /// The Services that its command waited for, each with the container's age when it appeared.
    pub(super) awaited: Vec<(Need, Span)>,
    /// What it has heard from the API server, if it is a program that listens there.
    pub(super) informers: Vec<Informers>,
    /// The manifest's first port, if the program listens on it. Most requests ask for that one, and the
    /// catalogue's rules are too slow to be evaluated for each.
    first_open_port: Option<i32>,
    pub(super) state: RunState,
    /// Rings when the process ends.
    pub(super) exit: Timer,
    /// When and how it will end, as far as that is decided.
    pub(super) end: Option<End>,
    /// It got SIGTERM and takes no new connections.
    pub(super) terminating: bool,
    pub(super) hangs: bool,
    /// It was ready before the run: its probes get good answers, whatever its manifest lets fear.
    pub(super) proven: bool,
    /// When the kubelet gets the last failure that was sent, for each kind of probe.
    failures_due: [SimTime; 3],
    pub(super) memory: u64,
    memory_limit: u64,
    /// What it has written into its own layer \[bytes\].
    pub(super) disk: u64,
    /// How many files it has made there.
    pub(super) files: u32,
    /// How many other processes it has started.
    pub(super) children: u32,
    /// Rings when the next request is done.
    pub(super) done: Timer,
    pub(super) queue: VecDeque<Request>,
    work: Work,
}

/// How a process ends.
#[derive(Clone, Copy, Debug)]
pub(super) struct End {
    pub(super) at: SimTime,
    pub(super) code: i32,
    pub(super) oom: bool,
}

/// A request that is being worked on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    pub(super) client: Slot,
    pub(super) number: u64,
    pub(super) done_at: SimTime,
}

/// CPU time: what was asked for and what is drained.
#[derive(Clone, Debug)]
struct Work {
    /// How fast work drains [thousandths of a CPU].
    capacity: u64,
    /// When everything that was asked for is done.
    busy_until: SimTime,
    /// CPU time of all requests so far.
    asked: Span,
    /// Burnt besides requests [thousandths of a CPU], since `besides_since`.
    besides: u64,
    besides_since: SimTime,
    /// CPU time burnt besides requests up to `besides_since`.
    besides_used: Span,
    /// What was told at the last measurement.
    told: Span,
    told_at: SimTime,
}

/// More requests than this do not fit into a process; the next ones get no answer.
/// Simplified: the length of listen(2)'s backlog and of the application's own queues.
const QUEUE_MAX: usize = 10_000;

impl Process {
    /// A container that was made and not started.
    pub(super) fn new(
        (pod, sandbox, index): (Uid, SandboxId, ContainerIndex),
        attempt: u32,
        model: Arc<AppModel>,
        (spec, machine_milli): (&Container, u64),
        catalog: &Catalog,
    ) -> Self {
        let memory = model.memory.unwrap_or_else(|| rules::memory(catalog, spec));
        let besides = model.idle_cpu_milli;
        let first_port = spec.ports.first().map(|port| port.container_port);
        let first_open_port =
            first_port.filter(|port| rules::listens(catalog, spec, *port).unwrap_or(true));
        Process {
            pod,
            sandbox,
            index,
            attempt,
            model,
            played: None,
            links: None,
            awaited: Vec::new(),
            informers: Vec::new(),
            first_open_port,
            state: RunState::Created,
            exit: Timer::default(),
            end: None,
            terminating: false,
            hangs: false,
            proven: false,
            failures_due: [SimTime::ZERO; 3],
            memory,
            disk: 0,
            files: 0,
            children: 0,
            memory_limit: Process::memory_limit_of(spec),
            done: Timer::default(),
            queue: VecDeque::new(),
            work: Work {
                capacity: capacity_of(spec, machine_milli),
                busy_until: SimTime::ZERO,
                asked: Span::ZERO,
                besides,
                besides_since: SimTime::ZERO,
                besides_used: Span::ZERO,
                told: Span::ZERO,
                told_at: SimTime::ZERO,
            },
        }
    }

    /// It is known to work: it passes its probes, and fits into its limit whatever its image suggests.
    pub(super) fn prove(&mut self) {
        self.proven = true;
        if self.model.memory.is_none() && self.is_out_of_memory() {
            self.memory = self.memory_limit / 2;
        }
    }

    /// The most memory that a container may hold \[bytes\].
    pub(super) fn memory_limit_of(spec: &Container) -> u64 {
        let limit = spec.resources.limits.get(&well_known_constants::MEMORY);
        let limit = limit.and_then(|bytes| u64::try_from(bytes.value()).ok());
        limit.filter(|limit| *limit > 0).unwrap_or(u64::MAX)
    }

    /// The most memory that it may hold \[bytes\].
    pub(super) const fn memory_limit(&self) -> u64 {
        self.memory_limit
    }

    /// It has the limits of `spec` from `now` on.
    ///
    /// Simplified: the time that a request spends waiting for others than the processor changes
    /// with the rest.
    pub(super) fn bound(&mut self, now: SimTime, spec: &Container, machine_milli: u64) {
        self.memory_limit = Process::memory_limit_of(spec);
        let before = self.work.pace();
        self.work.besides_used = self.work.besides_up_to(now);
        self.work.besides_since = now;
        self.work.capacity = capacity_of(spec, machine_milli);
        let after = self.work.pace();
        let moved =
            |at: SimTime| if at > now { now + at.since(now).scaled(before, after) } else { at };
        self.work.busy_until = moved(self.work.busy_until);
        for request in &mut self.queue {
            request.done_at = moved(request.done_at);
        }
    }

    pub(super) const fn is_running(&self) -> bool {
        matches!(self.state, RunState::Running { .. })
    }

    /// The process starts at `since`.
    pub(super) fn run(&mut self, since: SimTime) {
        self.state = RunState::Running { since };
        self.work.besides_since = since;
        self.work.told_at = since;
    }

    /// Since when it runs, if it runs.
    pub(super) const fn since(&self) -> Option<SimTime> {
        if let RunState::Running { since } = self.state { Some(since) } else { None }
    }

    /// Whether it takes connections at `now`.
    pub(super) fn listens(&self, now: SimTime) -> bool {
        let after = self.model.listens_after;
        let is_closed = self.terminating || self.is_unsynced(Unsynced::Closed);
        !is_closed && self.since().is_some_and(|since| now >= since + after)
    }

    fn is_unsynced(&self, way: Unsynced) -> bool {
        self.informers
            .iter()
            .any(|own| matches!(own.knows, Knows::Nothing) && own.reading.unsynced == way)
    }

    /// Whether its program listens on `port`, by what is said of its image or by its manifest. Where that is
    /// unknown it does, and the notes on the manifests say that this is a guess.
    pub(super) fn opens(&self, catalog: &Catalog, container: &Container, port: i32) -> bool {
        match &self.model.ports {
            Some(ports) => ports.contains(&port),
            None if self.first_open_port == Some(port) => true,
            None => rules::listens(catalog, container, port).unwrap_or(true),
        }
    }

    /// Whether it uses more memory than it may.
    pub(super) const fn is_out_of_memory(&self) -> bool {
        self.memory > self.memory_limit
    }

    /// Burns `milli` thousandths of a CPU besides requests from `now` on.
    pub(super) fn burn(&mut self, now: SimTime, milli: u64) {
        self.work.besides_used = self.work.besides_up_to(now);
        self.work.besides_since = now;
        self.work.besides = milli + self.model.idle_cpu_milli;
    }

    /// Takes a request on; none when it will never be answered.
    pub(super) fn take(
        &mut self,
        now: SimTime,
        (client, number): (Slot, u64),
        slow: Span,
    ) -> Option<SimTime> {
        if self.hangs || self.queue.len() >= QUEUE_MAX {
            return None;
        }
        let worked = self.work.take(now, self.model.cpu_per_request);
        let done_at = worked + self.model.wait_per_request + slow;
        // Answers leave in order; a connection that got faster again waits for those before it.
        let done_at = self.queue.back().map_or(done_at, |last| done_at.max(last.done_at));
        self.queue.push_back(Request { client, number, done_at });
        Some(done_at)
    }

    /// What a probe gets, and after what time.
    pub(super) fn probe(
        &self,
        now: SimTime,
        (probe, timeout): (ProbeKind, Span),
        (slow, not_ready): (Span, bool),
    ) -> (Span, ProbeOutcome) {
        let Some(since) = self.since().filter(|since| now >= *since) else {
            return (Span::ZERO, ProbeOutcome::Refused);
        };
        if self.hangs {
            return (timeout, ProbeOutcome::TimedOut);
        }
        // A process that got SIGTERM still answers probes of its life, but is not ready.
        if now < since + self.model.listens_after
            || self.terminating && probe == ProbeKind::Readiness
        {
            return (Span::ZERO, ProbeOutcome::Refused);
        }
        let waits = self.work.busy_until.since(now) + slow;
        if waits > timeout {
            return (timeout, ProbeOutcome::TimedOut);
        }
        let is_ready = now >= since + self.model.ready_after;
        let good = match probe {
            ProbeKind::Liveness => true,
            ProbeKind::Startup => is_ready,
            ProbeKind::Readiness => is_ready && !not_ready && !self.is_unsynced(Unsynced::Unready),
        } && !self.is_unsynced(Unsynced::Closed);
        (waits, if good { ProbeOutcome::Success } else { ProbeOutcome::Unhealthy })
    }

    /// Until when a failure of this probe is on its way to the kubelet.
    pub(super) const fn failed_until(&self, probe: ProbeKind) -> SimTime {
        self.failures_due[probe as usize]
    }

    /// A failure of this probe reaches the kubelet at `due`.
    pub(super) fn fails_at(&mut self, probe: ProbeKind, due: SimTime) {
        self.failures_due[probe as usize] = due.max(self.failed_until(probe));
    }

    /// How long a new request would wait for those before it.
    pub(super) fn backlog(&self, now: SimTime) -> Span {
        self.work.busy_until.since(now)
    }

    /// CPU use since the last measurement: `(time used, time passed)`.
    pub(super) fn measure(&mut self, now: SimTime) -> (Span, Span) {
        let used = self.work.used(now);
        let sample = (used.saturating_sub(self.work.told), now.since(self.work.told_at));
        (self.work.told, self.work.told_at) = (used, now);
        sample
    }
}

/// How fast the work of a container may drain [thousandths of a CPU].
fn capacity_of(spec: &Container, machine_milli: u64) -> u64 {
    let limit = spec.resources.limits.get(&well_known_constants::CPU);
    let limit = limit.and_then(|cpu| u64::try_from(cpu.milli_value()).ok());
    limit.filter(|milli| *milli > 0).unwrap_or(machine_milli).max(1)
}

impl Work {
    /// How fast requests drain: what the limit leaves beside other work, at least a twentieth.
    fn pace(&self) -> u64 {
        self.capacity.saturating_sub(self.besides).max(self.capacity / 20).max(1)
    }

    /// Adds `cost` of CPU time; when it will be done.
    fn take(&mut self, now: SimTime, cost: Span) -> SimTime {
        let pace = self.pace();
        self.busy_until = self.busy_until.max(now) + cost.scaled(1000, pace);
        self.asked += cost;
        // One request is worked on by one thread, so it never takes less than its own CPU time.
        self.busy_until.max(now + cost.scaled(1000, pace.min(1000)))
    }

    /// CPU time burnt besides requests up to `now`, but never more than the limit allows.
    fn besides_up_to(&self, now: SimTime) -> Span {
        let rate = self.besides.min(self.capacity);
        self.besides_used + now.since(self.besides_since).scaled(rate, 1000)
    }

    /// All CPU time used up to `now`.
    fn used(&self, now: SimTime) -> Span {
        let ahead = self.busy_until.since(now).scaled(self.pace(), 1000);
        self.asked.saturating_sub(ahead) + self.besides_up_to(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Quantity;

    fn process(limit_milli: i64) -> Process {
        let mut spec = Container::default();
        spec.resources.limits.insert(well_known_constants::CPU, Quantity::from_milli(limit_milli));
        let model = AppModel {
            cpu_per_request: Span::millis(10),
            idle_cpu_milli: 0,
            ..AppModel::default()
        };
        let place = (Uid::new(1), SandboxId(1), ContainerIndex(0));
        let mut process =
            Process::new(place, 0, Arc::new(model), (&spec, 4000), Catalog::built_in());
        process.run(SimTime::ZERO);
        process
    }

    /// Gives `process` a request every `gap` for a second.
    fn load(process: &mut Process, gap: Span) {
        let mut now = SimTime::from_secs(2);
        while now < SimTime::from_secs(3) {
            process.take(now, (Slot(9), 0), Span::ZERO);
            now += gap;
        }
    }

    #[test]
    fn cpu_use_follows_from_the_requests_served() {
        let mut process = process(1000);
        process.measure(SimTime::from_secs(2));
        load(&mut process, Span::millis(20)); // 50 requests of 10 ms
        let (used, passed) = process.measure(SimTime::from_secs(3));
        assert_eq!((used, passed), (Span::millis(500), Span::secs(1)));
    }

    #[test]
    fn requests_wait_when_the_cpu_limit_is_reached() {
        let mut process = process(100); // 10 requests per second at most
        process.measure(SimTime::from_secs(2));
        load(&mut process, Span::millis(50)); // 20 per second
        let now = SimTime::from_secs(3);
        let (used, _) = process.measure(now);
        assert_eq!(used, Span::millis(100));
        let last = process.queue.back().expect("it was given requests");
        assert!(last.done_at > now + Span::millis(900), "{:?}", last.done_at);
        let probe =
            process.probe(now, (ProbeKind::Liveness, Span::millis(500)), (Span::ZERO, false));
        assert_eq!(probe.1, ProbeOutcome::TimedOut);
    }

    #[test]
    fn work_that_waits_is_done_sooner_with_a_higher_limit() {
        let mut process = process(100);
        load(&mut process, Span::millis(50));
        let now = SimTime::from_secs(3);
        let last = |process: &Process| process.queue.back().expect("a request").done_at.since(now);
        let (before, waits) = (last(&process), process.backlog(now));
        let mut spec = Container::default();
        spec.resources.limits.insert(well_known_constants::CPU, Quantity::from_milli(1000));
        process.bound(now, &spec, 4000);
        assert_eq!(last(&process), before.scaled(100, 1000));
        assert_eq!(process.backlog(now), waits.scaled(100, 1000));
    }

    #[test]
    fn a_process_listens_then_is_ready() {
        let process = process(1000);
        let ask = |at, probe| {
            let asked = (probe, Span::secs(1));
            process.probe(SimTime::ZERO + Span::millis(at), asked, (Span::ZERO, false)).1
        };
        assert_eq!(ask(499, ProbeKind::Liveness), ProbeOutcome::Refused);
        assert_eq!(ask(500, ProbeKind::Liveness), ProbeOutcome::Success);
        assert_eq!(ask(999, ProbeKind::Readiness), ProbeOutcome::Unhealthy);
        assert_eq!(ask(1000, ProbeKind::Readiness), ProbeOutcome::Success);
    }
}
