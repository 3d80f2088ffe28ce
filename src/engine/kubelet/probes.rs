//! Runs probes periodically, counts their results, and acts on them.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/prober/{worker,prober_manager}.go.

use crate::api::pod::Probe;
use crate::api::{Container, IntOrString, Str};
use crate::client::Told;
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex, CriCall, ProbeKind, ProbeOutcome, RunState};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::pod_termination::grace;
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Counters, Record, Stage, Worker};
use super::probe_schedule::{Prober, Tick};
use super::restart_policy::LastRun;
use super::sync_pod::name_of;

/// The probe of one kind, if the container has it.
fn probe_of(container: &Container, kind: ProbeKind) -> Option<&Probe> {
    match kind {
        ProbeKind::Startup => container.startup_probe.as_ref(),
        ProbeKind::Readiness => container.readiness_probe.as_ref(),
        ProbeKind::Liveness => container.liveness_probe.as_ref(),
    }
}

fn seconds(count: i32) -> Span {
    Span::secs(u64::try_from(count).unwrap_or(0))
}

impl Hub {
    /// A container runs: its probes begin. The startup probe holds the other two back.
    pub(super) fn begin_probes(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        index: ContainerIndex,
    ) {
        let Some(container) = index.of(&worker.pod.spec) else { return };
        let [startup, readiness, liveness] =
            [ProbeKind::Startup, ProbeKind::Readiness, ProbeKind::Liveness]
                .map(|kind| probe_of(container, kind).is_some());
        let probed = startup || readiness || liveness;
        if !probed || index.is_init(&worker.pod.spec) && !worker.is_sidecar(index) {
            return;
        }
        self.wake_probes(cx, Some(worker.uid()));
        worker.record_mut(index).probes = Some(Box::<Counters>::default());
        if worker.record(index).started {
            self.begin_later_probes(cx, worker, index);
        } else {
            self.schedule_first(cx, worker, (index, ProbeKind::Startup));
        }
    }

    /// The container has started: it may become ready, and must stay alive.
    fn begin_later_probes(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, index: ContainerIndex) {
        let record = worker.record(index);
        let Some(container) = record.container else { return };
        // The readiness probe is asked at once as well, so that traffic need not wait.
        if let (Some(probe), Some(since)) =
            (self.probe(worker, index, ProbeKind::Readiness), since(record))
            && cx.now() >= since + seconds(probe.initial_delay_seconds)
        {
            self.ask(cx, container, (ProbeKind::Readiness, probe));
        }
        self.schedule_first(cx, worker, (index, ProbeKind::Readiness));
        self.schedule_first(cx, worker, (index, ProbeKind::Liveness));
    }

    fn probe<'w>(
        &self,
        worker: &'w Worker,
        index: ContainerIndex,
        kind: ProbeKind,
    ) -> Option<&'w Probe> {
        probe_of(index.of(&worker.pod.spec)?, kind)
    }

    fn ask(&self, cx: &mut Cx<'_>, container: ContainerId, (probe, spec): (ProbeKind, &Probe)) {
        let timeout = seconds(spec.timeout_seconds.max(1));
        self.cri(cx, CriCall::Probe { container, probe, timeout });
    }

    /// The moment from which the periods of a probe are counted: when the kubelet first saw the pod. If the
    /// kubelet itself started less than one period ago, it is a random moment within the next period, so
    /// that its probes do not all ask at once. A restart of the container does not change it.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/prober/worker.go `run`.
    fn ticking_since(
        &self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (index, kind, period): (ContainerIndex, ProbeKind, Span),
    ) -> SimTime {
        let mut known = worker.extra.iter().flat_map(|extra| &extra.ticking);
        if let Some((.., base)) = known.find(|own| (own.0, own.1) == (index, kind)) {
            return *base;
        }
        if cx.now().since(self.started_at) >= period {
            return worker.seen_at;
        }
        let base = cx.now() + self.random_part(cx, period);
        worker.extra_mut().ticking.push((index, kind, base));
        base
    }

    /// The first probe of a kind.
    fn schedule_first(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (index, kind): (ContainerIndex, ProbeKind),
    ) {
        let Some(probe) = self.probe(worker, index, kind) else { return };
        let record = worker.record(index);
        let (Some(container), Some(since)) = (record.container, since(record)) else { return };
        let period = seconds(probe.period_seconds.max(1));
        let timeout = seconds(probe.timeout_seconds.max(1));
        let now = cx.now();
        // The first tick from now on that lies after the initial delay.
        let earliest = now.max(since + seconds(probe.initial_delay_seconds));
        let base = self.ticking_since(cx, worker, (index, kind, period));
        let behind = earliest.since(base).as_nanos();
        let ticks = behind.div_ceil(period.as_nanos());
        let at = base + period.saturating_mul(ticks);
        if self.lets_probes_sleep {
            let key = (worker.uid(), container, kind);
            self.probes.begin(Prober { key, period, timeout, cause: cx.event() }, now, at);
        }
        self.schedule(cx, worker, (container, kind), at.since(now));
    }

    fn schedule(
        &self,
        cx: &mut Cx<'_>,
        worker: &Worker,
        (container, kind): (ContainerId, ProbeKind),
        wait: Span,
    ) {
        cx.after(wait, KubeletIn::Timer(KubeletTimer::Probe(worker.uid(), container, kind)));
    }

    /// A probe is due.
    pub(super) fn probe_due(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (container, kind): (ContainerId, ProbeKind),
        tick: Option<Tick>,
    ) {
        let Some(index) = worker.index_of(container) else { return };
        let Some(probe) = self.probe(worker, index, kind) else { return };
        let record = worker.record(index);
        let over = kind == ProbeKind::Startup && record.started;
        // What is being ended is not asked any more whether it lives.
        let ending = record.stopping || worker.stage != Stage::Active;
        if !record.is_running() || over || ending && kind != ProbeKind::Readiness {
            return;
        }
        if tick.is_some_and(|tick| self.skips(cx, (&*worker, index), tick)) {
            return;
        }
        self.ask(cx, container, (kind, probe));
        self.schedule(cx, worker, (container, kind), seconds(probe.period_seconds.max(1)));
    }

    /// A probe was answered, or not.
    pub(super) fn probed(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        (container, kind, outcome): (ContainerId, ProbeKind, ProbeOutcome),
    ) {
        let Some(index) = worker.index_of(container) else { return };
        let Some(probe) = self.probe(worker, index, kind).cloned() else { return };
        let record = worker.record_mut(index);
        let over = kind == ProbeKind::Startup && record.started;
        if !record.is_running() || over || record.stopping && kind != ProbeKind::Readiness {
            return;
        }
        let Some(counters) = &mut record.probes else { return };
        if outcome == ProbeOutcome::Errored {
            // Nothing was found out, so that nothing follows from it.
            let message = unhealthy(worker, index, kind, outcome);
            return self.tell(cx, &worker.pod, Told::warning("Unhealthy", message));
        }
        let success = outcome == ProbeOutcome::Success;
        let result = counters.of(kind).observe(kind, &probe, success);
        if !success {
            let message = unhealthy(worker, index, kind, outcome);
            self.tell(cx, &worker.pod, Told::warning("Unhealthy", message));
        }
        match (kind, result) {
            (_, None) | (ProbeKind::Liveness, Some(true)) => {}
            (ProbeKind::Readiness, Some(ready)) => {
                let record = worker.record_mut(index);
                if record.ready != ready {
                    record.ready = ready;
                    self.report(cx, worker, worker.stage == Stage::Stopped);
                }
            }
            (ProbeKind::Startup, Some(true)) => {
                worker.record_mut(index).started = true;
                self.begin_later_probes(cx, worker, index);
                self.sync(cx, worker);
            }
            (ProbeKind::Startup | ProbeKind::Liveness, Some(false)) => {
                self.kill_unhealthy(cx, worker, index, kind);
            }
        }
    }

    fn kill_unhealthy(
        &mut self,
        cx: &mut Cx<'_>,
        worker: &mut Worker,
        index: ContainerIndex,
        kind: ProbeKind,
    ) {
        if worker.stage != Stage::Active {
            return;
        }
        let own = self.probe(worker, index, kind);
        let own = own.and_then(|probe| probe.termination_grace_period_seconds);
        let own = own.and_then(|seconds| u64::try_from(seconds).ok()).map(Span::secs);
        // A pod that is being deleted has its own grace for everything.
        let grace = own.filter(|_| !worker.deleting()).unwrap_or_else(|| grace(worker));
        let (name, probe) = (name_of(worker, index), name_of_probe(kind).to_lowercase());
        let message = format!("Container {name} failed {probe} probe, will be restarted");
        self.kill(cx, worker, index, (grace, message));
    }
}

/// Since when the newest run runs, as the last relist saw it.
fn since(record: &Record) -> Option<SimTime> {
    if let LastRun::Known(RunState::Running { since }) = record.known.newest {
        Some(since)
    } else {
        None
    }
}

const fn name_of_probe(kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => "Startup",
        ProbeKind::Readiness => "Readiness",
        ProbeKind::Liveness => "Liveness",
    }
}

/// What is told of a probe that failed.
/// Simplified: what a command prints is not known here; a probe that says nothing asks by HTTP.
fn unhealthy(
    worker: &Worker,
    index: ContainerIndex,
    kind: ProbeKind,
    found: ProbeOutcome,
) -> String {
    let container = index.of(&worker.pod.spec);
    let probe = container.and_then(|own| probe_of(own, kind));
    let ip = worker.sandbox.as_ref().map(|(_, ip)| ip.clone()).unwrap_or_default();
    let place = |port: &IntOrString| {
        let port = container.and_then(|own| own.resolve_port(port)).unwrap_or_default();
        format!("{ip}:{port}")
    };
    let what = match probe {
        Some(Probe { exec: Some(exec), .. }) => of_command(&exec.command, found),
        Some(Probe { tcp_socket: Some(tcp), .. }) => of_connection(&place(&tcp.port), found),
        Some(Probe { grpc: Some(grpc), .. }) => {
            of_connection(&place(&IntOrString::Int(grpc.port)), found)
        }
        Some(Probe { http_get: Some(get), .. }) => {
            of_request((&get.scheme, &place(&get.port), &get.path), found)
        }
        Some(_) | None => of_request(("HTTP", &ip, "/"), found),
    };
    let how = if found == ProbeOutcome::Errored {
        "errored and resulted in unknown state"
    } else {
        "failed"
    };
    format!("{} probe {how}: {what}", name_of_probe(kind))
}

fn of_request((scheme, place, path): (&str, &str, &str), found: ProbeOutcome) -> String {
    let slash = if path.starts_with('/') { "" } else { "/" };
    let is_secret = scheme == "HTTPS";
    let get = format!("Get \"http{}://{place}{slash}{path}\"", if is_secret { "s" } else { "" });
    match found {
        ProbeOutcome::Success => String::new(),
        ProbeOutcome::Refused => format!("{get}: dial tcp {place}: connect: connection refused"),
        ProbeOutcome::Misunderstood if is_secret => {
            format!("{get}: http: server gave HTTP response to HTTPS client")
        }
        ProbeOutcome::Misunderstood => {
            format!(
                "{get}: net/http: HTTP/1.x transport connection broken: malformed HTTP response"
            )
        }
        ProbeOutcome::Unhealthy => "HTTP probe failed with statuscode: 503".to_owned(),
        ProbeOutcome::NotFound | ProbeOutcome::Errored => {
            "HTTP probe failed with statuscode: 404".to_owned()
        }
        ProbeOutcome::TimedOut => format!(
            "{get}: context deadline exceeded (Client.Timeout exceeded while awaiting headers)"
        ),
    }
}

fn of_connection(place: &str, found: ProbeOutcome) -> String {
    match found {
        ProbeOutcome::Success => String::new(),
        ProbeOutcome::Refused
        | ProbeOutcome::Unhealthy
        | ProbeOutcome::NotFound
        | ProbeOutcome::Errored => {
            format!("dial tcp {place}: connect: connection refused")
        }
        ProbeOutcome::Misunderstood => {
            format!(
                "timeout: failed to connect service \"{place}\" within 1s: context deadline exceeded"
            )
        }
        ProbeOutcome::TimedOut => format!("dial tcp {place}: i/o timeout"),
    }
}

fn of_command(command: &[Str], found: ProbeOutcome) -> String {
    match found {
        ProbeOutcome::Success
        | ProbeOutcome::Refused
        | ProbeOutcome::Unhealthy
        | ProbeOutcome::Misunderstood
        | ProbeOutcome::NotFound => String::new(),
        ProbeOutcome::Errored => {
            let program = command.first().map_or("", Str::as_str);
            format!(
                "rpc error: code = Unknown desc = failed to exec in container: exec: \"{program}\": executable file not found in $PATH"
            )
        }
        ProbeOutcome::TimedOut => {
            let command: Vec<&str> = command.iter().map(Str::as_str).collect();
            format!("command timed out: \"{}\"", command.join(" "))
        }
    }
}
