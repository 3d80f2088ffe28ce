//! Validates a container's lifecycle hooks and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateLifecycle`
//! `validateReadinessProbe`.

use serde::Deserialize;
use serde_json::Value;

use crate::api::pod_probes::LifecycleHandler;
use crate::api::{Container, IntOrString};

use super::FieldError;
use super::pod_cross_field::check_one_way;
use super::probe_targets::{check_get, check_target};

/// Signals of Linux that can end a container.
const SIGNALS: [&str; 65] = [
    "SIGABRT",
    "SIGALRM",
    "SIGBUS",
    "SIGCHLD",
    "SIGCLD",
    "SIGCONT",
    "SIGFPE",
    "SIGHUP",
    "SIGILL",
    "SIGINT",
    "SIGIO",
    "SIGIOT",
    "SIGKILL",
    "SIGPIPE",
    "SIGPOLL",
    "SIGPROF",
    "SIGPWR",
    "SIGQUIT",
    "SIGRTMAX",
    "SIGRTMAX-1",
    "SIGRTMAX-10",
    "SIGRTMAX-11",
    "SIGRTMAX-12",
    "SIGRTMAX-13",
    "SIGRTMAX-14",
    "SIGRTMAX-2",
    "SIGRTMAX-3",
    "SIGRTMAX-4",
    "SIGRTMAX-5",
    "SIGRTMAX-6",
    "SIGRTMAX-7",
    "SIGRTMAX-8",
    "SIGRTMAX-9",
    "SIGRTMIN",
    "SIGRTMIN+1",
    "SIGRTMIN+10",
    "SIGRTMIN+11",
    "SIGRTMIN+12",
    "SIGRTMIN+13",
    "SIGRTMIN+14",
    "SIGRTMIN+15",
    "SIGRTMIN+2",
    "SIGRTMIN+3",
    "SIGRTMIN+4",
    "SIGRTMIN+5",
    "SIGRTMIN+6",
    "SIGRTMIN+7",
    "SIGRTMIN+8",
    "SIGRTMIN+9",
    "SIGSEGV",
    "SIGSTKFLT",
    "SIGSTOP",
    "SIGSYS",
    "SIGTERM",
    "SIGTRAP",
    "SIGTSTP",
    "SIGTTIN",
    "SIGTTOU",
    "SIGURG",
    "SIGUSR1",
    "SIGUSR2",
    "SIGVTALRM",
    "SIGWINCH",
    "SIGXCPU",
    "SIGXFSZ",
];

/// Checks the hooks of a container; `left` is what its type has no place for.
pub(super) fn check_hooks(
    container: &Container,
    (grace, os): (i64, &str),
    left: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (field, hook) in [("postStart", container.post_start()), ("preStop", container.pre_stop())]
    {
        let path = || format!("{}.lifecycle.{field}", at());
        let tcp = left.and_then(|own| own.pointer(&format!("/lifecycle/{field}/tcpSocket")));
        if let Some(hook) = hook {
            check_hook((hook, tcp), grace, &path, errors);
        }
    }
    if let Some(signal) = container.lifecycle.as_ref().and_then(|own| own.stop_signal.as_ref()) {
        check_signal(signal, os, format!("{}.lifecycle.stopSignal", at()), errors);
    }
    let probes = [
        ("livenessProbe", &container.liveness_probe),
        ("readinessProbe", &container.readiness_probe),
        ("startupProbe", &container.startup_probe),
    ];
    for (field, probe) in probes {
        let grace = probe.as_ref().and_then(|own| own.termination_grace_period_seconds);
        let Some(seconds) = grace else { continue };
        for (wrong, why) in [
            (seconds <= 0, "must be greater than 0"),
            (field == "readinessProbe", "must not be set for readinessProbes"),
        ] {
            if wrong {
                let path = format!("{}.{field}.terminationGracePeriodSeconds", at());
                errors.push(FieldError::invalid(path, seconds.to_string(), why));
            }
        }
    }
}

/// Which signals end a container depends on the system.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateStopSignal`.
fn check_signal(signal: &str, os: &str, path: String, errors: &mut Vec<FieldError>) {
    let known: &[&str] = match os {
        "" => {
            let why = "may not be set for containers with empty `spec.os.name`";
            return errors.push(FieldError::forbidden(path, why));
        }
        "windows" => &["SIGKILL", "SIGTERM"],
        "linux" => &SIGNALS,
        _ => return,
    };
    if !known.contains(&signal) {
        errors.push(FieldError::not_supported(path, signal, known));
    }
}

fn check_hook(
    (hook, tcp): (&LifecycleHandler, Option<&Value>),
    grace: i64,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let ways = [
        ("exec", hook.exec.is_some()),
        ("httpGet", hook.http_get.is_some()),
        ("tcpSocket", tcp.is_some()),
        ("sleep", hook.sleep.is_some()),
    ];
    check_one_way(&ways, at, errors);
    if hook.exec.as_ref().is_some_and(|own| own.command.is_empty()) {
        errors.push(FieldError::required(format!("{}.exec.command", at()), ""));
    }
    if let Some(own) = &hook.http_get {
        check_get(own, &|| format!("{}.httpGet", at()), errors);
    }
    if let Some(own) = tcp {
        let port = own.get("port").and_then(|port| IntOrString::deserialize(port).ok());
        let port = port.unwrap_or(IntOrString::Int(0));
        check_target(&port, &|| format!("{}.tcpSocket.port", at()), errors);
    }
    if let Some(sleep) = hook.sleep.filter(|own| !(0..=grace).contains(&own.seconds)) {
        let why =
            format!("must be non-negative and less than terminationGracePeriodSeconds ({grace})");
        errors.push(FieldError::invalid(
            format!("{}.sleep", at()),
            sleep.seconds.to_string(),
            &why,
        ));
    }
}
