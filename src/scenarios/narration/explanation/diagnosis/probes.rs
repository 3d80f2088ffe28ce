//! Diagnoses failing probes by comparing what a probe requests with what the program serves.

use crate::api::pod::{ContainerStateTerminated, ContainerStatus, Probe};
use crate::api::{Container, IntOrString, Kind, Pod};
use crate::kernel::{SimTime, Span};
use crate::observe::DumpPasswords;
use crate::runner::{ClosedPort, closed_port, container_with_unknown_probe_port};
use crate::runtime::PodActivity;
use crate::simulation_texts::diagnosis::ProbeDiagnosis;
use crate::wire::FaultKind;
use crate::wire::cri::{ProbeKind, ProbeOutcome};
use crate::wire::decision_reasons::DecisionReason;

use super::containers::{PodContainer, containers_of, quote};
use super::waits::seconds;
use super::{Args, Explainer, Finding, list};

/// A probe with the name of its field.
type NamedProbe<'c> = (&'static str, &'c Probe);

pub(crate) fn probes_of(container: &Container) -> impl Iterator<Item = NamedProbe<'_>> {
    let probes = [
        ("startupProbe", &container.startup_probe),
        ("readinessProbe", &container.readiness_probe),
        ("livenessProbe", &container.liveness_probe),
    ];
    probes.into_iter().filter_map(|(field, probe)| Some((field, probe.as_ref()?)))
}

const fn field_of(probe: ProbeKind) -> &'static str {
    match probe {
        ProbeKind::Startup => "startupProbe",
        ProbeKind::Readiness => "readinessProbe",
        ProbeKind::Liveness => "livenessProbe",
    }
}

fn probed_port(probe: &Probe) -> Option<IntOrString> {
    let http = probe.http_get.as_ref().map(|get| get.port.clone());
    let tcp = probe.tcp_socket.as_ref().map(|tcp| tcp.port.clone());
    http.or(tcp).or(probe.grpc.as_ref().map(|grpc| IntOrString::Int(grpc.port)))
}

/// Formats a probe's handler with the field names of the manifest.
fn format_handler(probe: &Probe, passwords: &DumpPasswords) -> String {
    let port = probed_port(probe).map(|port| port.to_string()).unwrap_or_default();
    match (&probe.http_get, &probe.exec) {
        (Some(get), _) => {
            let scheme = if get.scheme == "HTTPS" { "scheme HTTPS, " } else { "" };
            format!(
                "httpGet {scheme}port {port}, path {}",
                if get.path.is_empty() { "/" } else { &get.path }
            )
        }
        (None, Some(exec)) => {
            format!("exec {}", quote(&passwords.show_command(exec.command.iter())))
        }
        (None, None) if probe.grpc.is_some() => format!("grpc port {port}"),
        (None, None) => format!("tcpSocket port {port}"),
    }
}

impl Explainer<'_> {
    /// Names the ports that a pod's programs listen on instead of the closed one.
    pub(super) fn closed_port_finding(&self, closed: &ClosedPort) -> Finding {
        let key = if closed.is_loopback {
            ProbeDiagnosis::LoopbackOnly
        } else if closed.open.is_empty() {
            ProbeDiagnosis::NoPort
        } else {
            ProbeDiagnosis::OtherPort
        };
        self.problem(key, &[("port", &closed.number), ("ports", &list(&closed.open))])
    }

    fn probe_port_problem(
        &self,
        (pod, container): PodContainer<'_>,
        probe: &Probe,
    ) -> Option<Finding> {
        let port = probed_port(probe)?;
        let Some(number) = container.resolve_port(&port) else {
            return Some(self.problem(ProbeDiagnosis::UnknownPortName, &[("port", &port)]));
        };
        let host = crate::images::rules::probe_host(probe);
        if !host.is_empty() && !pod.spec.host_network {
            return Some(self.problem(ProbeDiagnosis::OtherHost, &[("host", &quote(host))]));
        }
        Some(self.closed_port_finding(&closed_port(self.run, pod, number)?))
    }

    /// Explains why a probe fails in the container instance that was running during `period`. A fault
    /// that ended before `failed_at` is not the reason.
    fn probe_failure(
        &self,
        id: PodContainer<'_>,
        (field, probe): NamedProbe<'_>,
        period: (SimTime, SimTime),
        failed_at: SimTime,
    ) -> Option<Finding> {
        let pod = id.0;
        let faults = [
            (FaultKind::Hang, ProbeDiagnosis::Hangs),
            (FaultKind::NotReady, ProbeDiagnosis::ReportsUnready),
            (FaultKind::SlowApp, ProbeDiagnosis::Slow),
        ];
        let faults = faults
            .into_iter()
            .filter(|(kind, _)| *kind != FaultKind::NotReady || field == "readinessProbe");
        let faults = faults.filter_map(|(kind, key)| {
            // Only a hang ends with its container.
            let created = pod.metadata.creation_timestamp.filter(|_| kind != FaultKind::Hang);
            let (pod, from) = (pod.metadata.key(), created.map_or(period.0, |created| created.0));
            let fault = self.pod_fault(&pod, &[kind], (from, period.1))?;
            let end = self.pod_fault(&pod, &[FaultKind::Heal], (self.time_of(fault), failed_at));
            (end < Some(fault)).then_some((fault, key))
        });
        let late = probed_port(probe).and_then(|port| id.1.resolve_port(&port));
        let late =
            late.and_then(|port| self.script_startup_time(id, port, period.1.since(period.0)));
        if let Some(needed) = late {
            let args: Args<'_> = &[("needed", &self.span(needed))];
            return Some(self.problem(ProbeDiagnosis::ScriptStarting, args).field(field));
        } else if let Some(problem) = self.probe_port_problem(id, probe) {
            return Some(problem.field(field));
        } else if let Some((fault, key)) = faults.max() {
            return Some(
                self.problem(key, &[("timeout", &probe.timeout_seconds)]).caused_by(Some(fault)),
            );
        }
        let last_tick = seconds(probe.period_seconds) + seconds(probe.timeout_seconds);
        let since = failed_at.saturating_sub(last_tick).max(period.0);
        let is_probe = |kind| field_of(kind) == field;
        if let Some(backlog) = self.probe_behind_backlog(id, is_probe, since, period.1)
            && self.serving_problem(pod).is_none()
        {
            return Some(backlog.field(field));
        }
        self.reported_probe_failure(id, (field, probe), period.0)
    }

    /// Explains a failing probe by the program's start time, or else by the kubelet's report.
    fn reported_probe_failure(
        &self,
        id: PodContainer<'_>,
        (field, probe): NamedProbe<'_>,
        started: SimTime,
    ) -> Option<Finding> {
        let pod = id.0;
        let model = self.runs(id).last()?.model;
        let needed = if field == "livenessProbe" { model.listens_after } else { model.ready_after };
        let failures = u64::try_from(probe.failure_threshold).unwrap_or(0);
        let allowed = seconds(probe.initial_delay_seconds)
            + seconds(probe.period_seconds).saturating_mul(failures);
        if field != "readinessProbe"
            && needed > Span::secs(1)
            && needed + seconds(probe.period_seconds) > allowed
        {
            let args: Args<'_> =
                &[("needed", &self.span(needed)), ("allowed", &self.span(allowed))];
            return Some(self.problem(ProbeDiagnosis::SlowStart, args).field(field));
        }
        let (outcome, message) =
            self.reasons(Kind::Pod, &pod.metadata).find_map(|(_, reason)| {
                let DecisionReason::ProbeFailure { container, probe, outcome, error } = reason
                else {
                    return None;
                };
                (*container == id.1.name && field_of(*probe) == field).then_some((*outcome, error))
            })?;
        let key = if outcome == ProbeOutcome::TimedOut {
            ProbeDiagnosis::TimesOut
        } else if message.is_empty() {
            ProbeDiagnosis::CommandFails
        } else {
            ProbeDiagnosis::Reports
        };
        let reason = self.serving_problem(pod).or_else(|| self.failed_dependency(pod, started));
        Some(
            self.problem(key, &[("message", &quote(message)), ("timeout", &probe.timeout_seconds)])
                .field(field)
                .because(reason),
        )
    }

    /// A running container whose startup or readiness probe has not succeeded.
    pub(super) fn unready_container(
        &self,
        id: PodContainer<'_>,
        status: &ContainerStatus,
        started: SimTime,
    ) -> Option<Finding> {
        let (pod, container) = id;
        let wanted = if status.started != Some(true) && container.startup_probe.is_some() {
            "startupProbe"
        } else {
            "readinessProbe"
        };
        let (field, probe) = probes_of(container).find(|(field, _)| *field == wanted)?;
        let args: Args<'_> = &[
            ("name", &container.name),
            ("probe", &field),
            ("handler", &format_handler(probe, &self.observation.passwords)),
        ];
        let warm_up = self.runs(id).last().map_or(Span::ZERO, |run| run.model.ready_after);
        let successes = u64::try_from(probe.success_threshold).unwrap_or(1);
        let probing = seconds(probe.period_seconds).saturating_mul(successes) + Span::secs(1);
        let recovered = self.pod_recovery(&pod.metadata.key(), started).unwrap_or(started);
        let can_pass = recovered.max(started + warm_up.max(seconds(probe.initial_delay_seconds)));
        if self.now <= can_pass + probing
            && self.probe_port_problem(id, probe).is_none()
            && self.activity(pod) != Some(PodActivity::Hangs)
        {
            let starting = (self.now < started + warm_up).then(|| {
                self.in_progress(ProbeDiagnosis::WarmingUp, &[("needed", &self.span(warm_up))])
            });
            let wait = self.first_probe_wait((field, probe), started, self.now);
            return Some(
                self.in_progress(ProbeDiagnosis::NotPassedYet, args)
                    .field(field)
                    .waiting((recovered == started).then_some(wait))
                    .because(starting),
            );
        }
        let reason = self.probe_failure(id, (field, probe), (started, self.now), self.now);
        let fault = reason.as_ref().and_then(|reason| reason.cause);
        let unready = fault.and_then(|fault| {
            self.transition(self.end(), &pod.metadata.key(), |pod: &Pod| !pod.is_ready())
                .filter(|id| *id > fault)
        });
        let text =
            if reason.is_some() { ProbeDiagnosis::Fails } else { ProbeDiagnosis::NotPassedYet };
        Some(self.problem(text, args).field(field).caused_by(unready).because(reason))
    }

    /// Finds the failed probe that made the kubelet kill a container. The container status shows only an exit
    /// code, often 0.
    pub(super) fn fatal_probe(
        &self,
        id: PodContainer<'_>,
        exit: &ContainerStateTerminated,
    ) -> Option<Finding> {
        self.probe_kill(id, exit.started_at.0, exit.finished_at.0)
    }

    /// Reports a ready pod in which the kubelet is killing a container. Without a readiness probe, the pod stays
    /// ready throughout the restart.
    pub(super) fn ready_while_killed(&self, pod: &Pod, args: Args<'_>) -> Option<Finding> {
        let kill = containers_of(pod).find_map(|(container, status)| {
            let started = status.state.running.as_ref()?.started_at.0;
            self.probe_kill((pod, container), started, self.now)
        })?;
        Some(self.problem(ProbeDiagnosis::ReadyWhileKilled, args).because([kill]))
    }

    /// Reports a ready pod whose liveness probe the kubelet cannot run.
    pub(super) fn unusable_liveness_probe(&self, pod: &Pod, args: Args<'_>) -> Option<Finding> {
        let container = container_with_unknown_probe_port(self.run, pod)?;
        let reason =
            self.probe_port_problem((pod, container), container.liveness_probe.as_ref()?)?;
        let args = [args, &[("name", &container.name)]].concat();
        let finding = self.problem(ProbeDiagnosis::CannotRun, &args);
        Some(finding.field("livenessProbe").because([reason.field("livenessProbe")]))
    }

    /// The kubelet's report that a probe made it kill the container instance that ran from `started` to `ended`.
    fn probe_kill(
        &self,
        id: PodContainer<'_>,
        started: SimTime,
        ended: SimTime,
    ) -> Option<Finding> {
        let (pod, container) = id;
        let (killed, kind) = self.reasons(Kind::Pod, &pod.metadata).find_map(|(at, reason)| {
            let DecisionReason::ProbeKill { container: name, probe, started: since, .. } = reason
            else {
                return None;
            };
            // The times in a status are whole seconds.
            let is_same = since.as_secs() == started.as_secs();
            (is_same && *name == container.name).then_some((at, *probe))
        })?;
        let (field, probe) = probes_of(container).find(|(field, _)| *field == field_of(kind))?;
        let sent = killed.saturating_sub(seconds(probe.timeout_seconds));
        let reason = self.probe_failure(id, (field, probe), (started, ended), sent);
        let args: Args<'_> = &[
            ("name", &container.name),
            ("probe", &field),
            ("handler", &format_handler(probe, &self.observation.passwords)),
        ];
        let cause = reason.as_ref().and_then(|reason| reason.cause);
        let since = cause.map_or(started, |fault| self.time_of(fault).max(started));
        let killed = Some(SimTime::ZERO + Span::secs(killed.as_secs()));
        let killed = killed.filter(|at| (since..=ended).contains(at));
        let until = killed.unwrap_or(ended);
        let wait = self.probe_wait((field, probe), since, until).ended(until);
        Some(
            self.problem(ProbeDiagnosis::Killed, args)
                .field(field)
                .waiting(Some(wait))
                .caused_by(cause)
                .because(reason),
        )
    }
}
