//! Predicts whether a container of a cluster dump connects to a Service, although the dump omits its variables.
//! Like the other predictions for caveats, this can only make a run inconclusive.

use std::cell::Cell;

use crate::api::pod_env::{EnvVar, REDACTED_VALUE};
use crate::api::{Container, Kind, Object, ObjectKey, Str};
use crate::images::Catalog;
use crate::images::commands::{
    FileChanges, ProcessEnd, ServiceDependency, is_script, predict_behavior, predict_exec,
};
use crate::runtime::PLACEHOLDER_ANNOTATION;
use crate::wire::cri::ContainerIndex;

/// The value that omitted variables get in a dry run, to find out whether one of them is used as a host name.
const TRIAL_HOST: &str = "omitted-host";
const TRIAL_PORT: i32 = 65_001;

/// Looks up a ConfigMap or Secret in the container's namespace.
type ConfigLookup<'f, 'o> = &'f dyn Fn(Kind, &Str) -> Option<&'o Object>;

fn probe_commands(container: &Container) -> impl Iterator<Item = &[Str]> {
    let probes = container.readiness_probe.iter().chain(&container.liveness_probe);
    probes
        .chain(&container.startup_probe)
        .filter_map(|probe| Some(&probe.exec.as_ref()?.command[..]))
}

/// A copy of a container in which each variable that the dump omits has a trial value.
fn with_trial_values(find: ConfigLookup<'_, '_>, container: &Container) -> Container {
    let is_complete =
        |object: &&Object| object.meta().annotations.get(PLACEHOLDER_ANNOTATION).is_none();
    let mut resolved = container.with_values(find);
    // An omitted `envFrom` source may define any variable that a command reads.
    if !container
        .with_values(&|kind, name| find(kind, name).filter(is_complete))
        .env_from
        .is_empty()
    {
        let words = container.command.iter().chain(&container.args);
        let words = words.chain(probe_commands(container).flatten());
        let names = words.flat_map(|word| word.split('$').skip(1)).filter_map(|rest| {
            let is_separator = |ch: char| !ch.is_ascii_alphanumeric() && ch != '_';
            rest.trim_start_matches(['{', '(']).split(is_separator).next()
        });
        let names = names.filter(|name| name.starts_with(char::is_uppercase) && *name != "PATH");
        let omitted = |name: &str| EnvVar {
            name: name.into(),
            value: REDACTED_VALUE.into(),
            value_from: None,
        };
        resolved.env.splice(0..0, names.map(omitted));
    }
    for variable in resolved.env.iter_mut().filter(|variable| variable.value == REDACTED_VALUE) {
        let is_port = variable.name.trim_end_matches("_NUMBER").ends_with("PORT");
        variable.value = if is_port { TRIAL_PORT.to_string().into() } else { TRIAL_HOST.into() };
    }
    resolved
}

/// A lost Service that the probes or commands of a pod or template may need, although the run could not show it.
/// Unless `was_started`, the containers were running in the dump, so their scripts are not simulated.
#[doc(hidden)]
pub fn needed_service<'l>(
    catalog: &Catalog,
    find: ConfigLookup<'_, '_>,
    (object, was_started): (&Object, bool),
    lost: &'l [ObjectKey],
) -> Option<&'l ObjectKey> {
    let (original, meta, called) = (object.pod_spec()?, object.meta(), Cell::new(None));
    let lookup = |need: &ServiceDependency| {
        let namespace = need.namespace.as_deref().unwrap_or(&meta.namespace);
        let is_omitted = |label: &str| label.contains(TRIAL_HOST);
        let is_unknown =
            is_omitted(&need.service) || is_omitted(namespace) || need.port == Some(TRIAL_PORT);
        let candidates = lost.iter().filter(|key| {
            is_omitted(&need.service)
                || key.name == need.service.as_str()
                    && (is_omitted(namespace) || key.namespace == namespace)
        });
        let service = candidates.min_by_key(|key| key.namespace != meta.namespace);
        let service = service.filter(|_| is_unknown || !was_started);
        called.set(called.get().or(service));
        Some(service.is_none())
    };
    let mut containers = original.init_containers.iter().chain(&*original.containers).zip(0..);
    containers.find_map(|(container, number)| {
        let trial = with_trial_values(find, container);
        let (spec, index) =
            (original.with_container(usize::from(number), trial), ContainerIndex(number));
        if was_started || !index.is_init(&spec) && is_script(catalog, &spec, index) {
            let behavior = predict_behavior(catalog, (&spec, index), meta, &lookup);
            let fails =
                behavior.is_some_and(|behavior| matches!(behavior.end, ProcessEnd::Exits(_, 1..)));
            // A running server is past any wait for the Service, but a Job may not be.
            called.set(called.get().filter(|_| was_started || fails || object.kind() == Kind::Job));
        }
        for command in probe_commands(container) {
            let files = FileChanges::at_start(catalog, &spec, index);
            predict_exec(catalog, (&spec, index), command, files, &lookup);
        }
        called.get()
    })
}
