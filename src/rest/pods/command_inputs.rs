//! The inputs of a container's command that the runtime does not keep: values of the downward API,
//! Services and the date.
//!
//! Simplified: the variables of a Service that was deleted after the container started are missing.

use std::sync::Arc;

use prova_engine::api::meta::EPOCH_UNIX_SECS;
use prova_engine::api::pod_env::{EnvVarSource, ResourceFieldSelector};
use prova_engine::api::{Container, Kind, Pod, PodSpec, Service, Str};
use prova_engine::kernel::{SimTime, Span};
use prova_engine::programs::shell::{self, CommandTranscript, ServiceDependency, TargetContainer};
use prova_engine::runtime::ContainerRun;
use prova_engine::wire::cri::RunState;
use prova_protocol::time;

use crate::RestContext;

/// The command inputs of a started container.
pub(super) struct ContainerInputs<'a> {
    pub(super) run: ContainerRun<'a>,
    pub(super) started: SimTime,
    spec: PodSpec,
    services: Vec<Arc<Service>>,
}

impl<'a> ContainerInputs<'a> {
    /// Returns `None` if the container has not started. `stored` is its pod in etcd.
    pub(super) fn new(
        env: RestContext<'_>,
        stored: &Pod,
        run: ContainerRun<'a>,
    ) -> Option<ContainerInputs<'a>> {
        let started = match run.state {
            RunState::Created => return None,
            RunState::Running { since } | RunState::Exited { since, .. } => since,
        };
        let original = run.index.of(&run.pod.spec).filter(|_| started <= env.sim.now())?;
        let mut container = original.clone();
        container.env.retain(|var| !var.value_from.as_deref().is_some_and(is_optional));
        for variable in &mut container.env {
            let Some(from) = variable.value_from.clone() else { continue };
            let field = match from.field_ref.as_ref().map(|selector| selector.field_path.as_str()) {
                Some("status.podIP" | "status.podIPs") => Some(run.address.to_string()),
                Some("status.hostIP" | "status.hostIPs") => Some(stored.status.host_ip.to_string()),
                Some("spec.serviceAccountName") => {
                    Some(stored.spec.service_account_name.to_string())
                }
                Some(_) | None => None,
            };
            let amount =
                || resource_field_value(&run.pod.spec, original, from.resource_field_ref.as_ref()?);
            if let Some(value) = field.or_else(amount) {
                (variable.value, variable.value_from) = (value.into(), None);
            }
        }
        let spec = run.pod.spec.with_container(usize::from(run.index.0), container);
        Some(ContainerInputs {
            run,
            started,
            spec,
            services: linked_services(env, run.pod, started),
        })
    }

    pub(super) fn target_container(&self) -> TargetContainer<'_> {
        TargetContainer {
            catalog: self.run.catalog,
            spec: &self.spec,
            index: self.run.index,
            meta: &self.run.pod.metadata,
            services: &self.services,
        }
    }

    /// The time at which the container exited, or the current time.
    pub(super) fn end_time(&self, env: RestContext<'_>) -> SimTime {
        if let RunState::Exited { at, .. } = self.run.state { at } else { env.sim.now() }
    }

    /// The command's effects so far. No effect is later than [`ContainerInputs::end_time`].
    pub(super) fn transcript(&self, env: RestContext<'_>) -> CommandTranscript {
        let age = self.end_time(env).since(self.started);
        // The runtime resumes a waiting script as soon as its Service appears, so the container can exit
        // before the script's next retry.
        let has_ended_early = !self.run.awaited.is_empty()
            && matches!(
                (self.run.state, self.run.behavior.map(|behavior| behavior.end)),
                (RunState::Exited { code, .. }, Some(shell::ProcessEnd::Exits(_, expected))) if expected == code
            );
        let until = if has_ended_early { age + Span::mins(5) } else { age };
        let lookup_at =
            |need: &ServiceDependency, age: Span| self.run.was_service_reachable(need, age);
        let date = |age: Span| format_date(unix_seconds(env, self.started + age));
        let mut transcript =
            shell::record_transcript(self.target_container(), until, &lookup_at, &date);
        for (at, _) in &mut transcript.effects {
            *at = age.min(*at);
        }
        transcript
    }
}

/// Whether an environment variable is omitted if its ConfigMap or Secret key is missing. The kubelet has
/// already resolved all required variables.
fn is_optional(from: &EnvVarSource) -> bool {
    let key = from.config_map_key_ref.as_ref().or(from.secret_key_ref.as_ref());
    key.is_some_and(|selector| selector.optional == Some(true))
}

/// Resolves a `resourceFieldRef`. Returns `None` for a limit that defaults to the node's capacity.
///
/// Source: kubernetes/kubernetes:pkg/api/v1/resource/helpers.go `ExtractContainerResourceValue`.
pub(super) fn resource_field_value(
    spec: &PodSpec,
    container: &Container,
    field: &ResourceFieldSelector,
) -> Option<String> {
    let mut all = spec.init_containers.iter().chain(spec.containers.iter());
    let resources =
        &all.find(|other| other.name == field.container_name).unwrap_or(container).resources;
    let milli = match field.resource.split_once('.')? {
        ("limits", name) => resources.limits.get(&Str::from(name))?.milli_value(),
        (_, name) => {
            resources.requests.get(&Str::from(name)).map_or(0, |quantity| quantity.milli_value())
        }
    };
    let divisor =
        field.divisor.as_ref().map(|quantity| quantity.milli_value()).filter(|milli| *milli > 0);
    Some(milli.unsigned_abs().div_ceil(divisor.unwrap_or(1000).unsigned_abs()).to_string())
}

/// Returns the Services whose environment variables were injected into a container. Services in the pod's own
/// namespace come last.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `getServiceEnvVarMap`.
fn linked_services(env: RestContext<'_>, pod: &Pod, started: SimTime) -> Vec<Arc<Service>> {
    let links = pod.spec.rest.get("enableServiceLinks").and_then(serde_json::Value::as_bool);
    let is_local = |service: &Service| service.metadata.namespace == pod.metadata.namespace;
    let is_linked = |service: &Service| {
        let meta = &service.metadata;
        let is_api = meta.namespace == "default" && meta.name == "kubernetes";
        let is_older = meta.creation_timestamp.is_none_or(|created| created.0 <= started);
        let has_address = !service.spec.cluster_ip.is_empty() && !service.spec.is_headless();
        has_address && (is_api || is_older && is_local(service) && links != Some(false))
    };
    let mut services = list_stored_services(env);
    services.retain(|service| is_linked(service));
    services.sort_by_key(|service| is_local(service));
    services
}

/// Every stored Service.
pub(super) fn list_stored_services(env: RestContext<'_>) -> Vec<Arc<Service>> {
    let stored = env.sim.world().stored(Kind::Service);
    stored.iter().filter_map(|object| object.as_kind::<Service>().cloned()).collect()
}

/// Converts virtual time to the Unix time that clients see.
pub(super) fn unix_seconds(env: RestContext<'_>, at: SimTime) -> i64 {
    let seconds = i64::try_from(EPOCH_UNIX_SECS + at.as_secs()).unwrap_or(i64::MAX);
    seconds.saturating_add(env.time_offset)
}

/// Formats a time like date(1): `Thu Jan  1 00:00:30 UTC 2026`.
pub(super) fn format_date(unix_seconds: i64) -> String {
    let name = |names: &'static str, index: i64| {
        names.split(' ').nth(usize::try_from(index).unwrap_or(0)).unwrap_or_default()
    };
    let text = time::format(unix_seconds, None);
    let parts: Vec<&str> = text.split(['-', 'T', 'Z']).collect();
    let [year, month, day, clock, ..] = parts.as_slice() else { return text.clone() };
    let weekday =
        name("Thu Fri Sat Sun Mon Tue Wed", unix_seconds.div_euclid(86_400).rem_euclid(7));
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec";
    let month = name(months, month.parse::<i64>().unwrap_or(1) - 1);
    format!("{weekday} {month} {:>2} {clock} UTC {year}", day.trim_start_matches('0'))
}
