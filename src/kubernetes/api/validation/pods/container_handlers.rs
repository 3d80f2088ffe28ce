//! Validates a container's lifecycle hooks and probes.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateLifecycle`
//! `validateReadinessProbe`.

use serde::Deserialize;
use serde_json::Value;

use crate::api::pod_probes::LifecycleHandler;
use crate::api::{Container, IntOrString};

use super::pod_cross_field::check_exactly_one_handler;
use super::probe_targets::{check_http_get, check_port_number_or_name};
use crate::validation::FieldError;

/// The valid stop signals on Linux.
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

/// Validates lifecycle hooks. `raw` holds the fields that `Container` does not model.
pub(crate) fn check_hooks(
    container: &Container,
    grace: i64,
    os: &str,
    raw: Option<&Value>,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (field, hook) in [("postStart", container.post_start()), ("preStop", container.pre_stop())]
    {
        let path = || format!("{}.lifecycle.{field}", at());
        let tcp = raw.and_then(|raw| raw.pointer(&format!("/lifecycle/{field}/tcpSocket")));
        if let Some(hook) = hook {
            check_hook((hook, tcp), grace, &path, errors);
        }
    }
    if let Some(signal) = container.lifecycle.as_ref().and_then(|hooks| hooks.stop_signal.as_ref())
    {
        check_signal(signal, os, format!("{}.lifecycle.stopSignal", at()), errors);
    }
    let probes = [
        ("livenessProbe", &container.liveness_probe),
        ("readinessProbe", &container.readiness_probe),
        ("startupProbe", &container.startup_probe),
    ];
    for (field, probe) in probes {
        let grace = probe.as_ref().and_then(|probe| probe.termination_grace_period_seconds);
        let Some(seconds) = grace else { continue };
        for (failed, detail) in [
            (seconds <= 0, "must be greater than 0"),
            (field == "readinessProbe", "must not be set for readinessProbes"),
        ] {
            if failed {
                let path = format!("{}.{field}.terminationGracePeriodSeconds", at());
                errors.push(FieldError::invalid(path, seconds.to_string(), detail));
            }
        }
    }
}

/// The valid stop signals depend on the operating system.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateStopSignal`.
fn check_signal(signal: &str, os: &str, path: String, errors: &mut Vec<FieldError>) {
    let allowed: &[&str] = match os {
        "" => {
            let detail = "may not be set for containers with empty `spec.os.name`";
            return errors.push(FieldError::forbidden(path, detail));
        }
        "windows" => &["SIGKILL", "SIGTERM"],
        "linux" => &SIGNALS,
        _ => return,
    };
    if !allowed.contains(&signal) {
        errors.push(FieldError::not_supported(path, signal, allowed));
    }
}

fn check_hook(
    (hook, tcp): (&LifecycleHandler, Option<&Value>),
    grace: i64,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let actions = [
        ("exec", hook.exec.is_some()),
        ("httpGet", hook.http_get.is_some()),
        ("tcpSocket", tcp.is_some()),
        ("sleep", hook.sleep.is_some()),
    ];
    check_exactly_one_handler(&actions, at, errors);
    if hook.exec.as_ref().is_some_and(|action| action.command.is_empty()) {
        errors.push(FieldError::required(format!("{}.exec.command", at()), ""));
    }
    if let Some(action) = &hook.http_get {
        check_http_get(action, &|| format!("{}.httpGet", at()), errors);
    }
    if let Some(action) = tcp {
        let port = action.get("port").and_then(|port| IntOrString::deserialize(port).ok());
        let port = port.unwrap_or(IntOrString::Int(0));
        check_port_number_or_name(&port, &|| format!("{}.tcpSocket.port", at()), errors);
    }
    if let Some(sleep) = hook.sleep.filter(|action| !(0..=grace).contains(&action.seconds)) {
        let detail =
            format!("must be non-negative and less than terminationGracePeriodSeconds ({grace})");
        errors.push(FieldError::invalid(
            format!("{}.sleep", at()),
            sleep.seconds.to_string(),
            &detail,
        ));
    }
}
