//! Builds the StatefulSet of a Prometheus or an Alertmanager.
//!
//! Simplified: the servers get no arguments, and no init container writes their configuration.
//! [`unknown_fields`] reports other fields that could affect the pods.
//!
//! Source: prometheus-operator/prometheus-operator:pkg/prometheus/server/statefulset.go,
//! pkg/alertmanager/statefulset.go.

use serde_json::{Map, Value, json};

use crate::api::prometheus_operator::{ALERTMANAGER, PROMETHEUS};
use crate::api::{Container, Kind, Object, ObjectKey, Resource as _, StatefulSet, Str};
use crate::controller_ref_manager::owner_reference;
use crate::kernel::Span;

/// The settings that differ between Prometheus and Alertmanager.
struct ServerProfile {
    kind: Kind,
    /// The name of the server's program, container and data directory. It is also the prefix of generated
    /// object names.
    name: &'static str,
    port: i32,
    /// The termination grace period in seconds.
    grace: i64,
    /// The default memory request.
    memory: Option<&'static str>,
    /// The version prefixes that the operator supports.
    majors: &'static [&'static str],
}

static SERVERS: [ServerProfile; 2] = [
    ServerProfile {
        kind: PROMETHEUS,
        name: "prometheus",
        port: 9090,
        grace: 600,
        memory: None,
        majors: &["2.", "3."],
    },
    ServerProfile {
        kind: ALERTMANAGER,
        name: "alertmanager",
        port: 9093,
        grace: 120,
        memory: Some("200Mi"),
        majors: &["0."],
    },
];

/// Fields copied unchanged into the pod spec.
const POD_SPEC_FIELDS: &str = "affinity automountServiceAccountToken dnsConfig dnsPolicy hostNetwork \
    imagePullSecrets nodeSelector priorityClassName securityContext serviceAccountName \
    terminationGracePeriodSeconds tolerations topologySpreadConstraints";
/// Fields copied unchanged into the StatefulSet spec.
const SET_SPEC_FIELDS: &str = "minReadySeconds persistentVolumeClaimRetentionPolicy replicas";
/// The other fields that this module handles.
const HANDLED_FIELDS: &str = "configMaps image imagePullPolicy paused podMetadata portName resources secrets \
    storage version volumeMounts volumes";
/// Fields that only affect scraping and retention, as do all fields ending in `Selector`.
const IGNORED_FIELDS: &str = "alerting enableAdminAPI evaluationInterval externalLabels externalUrl logFormat \
    logLevel retention retentionSize routePrefix scrapeInterval scrapeTimeout serviceDiscoveryRole \
    tsdb walCompression";

/// The default scrape interval, which the scrape timeout must not exceed.
const SCRAPE_INTERVAL: &str = "30s";
/// The annotation that assigns a resource to one of several operators.
const CONTROLLER_ID: &str = "operator.prometheus.io/controller-id";
/// The annotation that identifies the inputs from which the StatefulSet was built. In the simulator, its
/// value is the custom resource's generation.
const INPUT_HASH_ANNOTATION: Str = arcstr::literal!("prometheus-operator-input-hash");
/// The default requests and limits of the config reloader container.
/// Source: same repository, cmd/operator/main.go `defaultReloaderCPU`, `defaultReloaderMemory`.
const RELOADER_RESOURCES: [(&str, &str); 2] = [("cpu", "10m"), ("memory", "50Mi")];

fn server_profile(kind: Kind) -> &'static ServerProfile {
    SERVERS
        .iter()
        .find(|server| server.kind == kind)
        .expect("only the operator's kinds are queried")
}

/// The key of a custom resource's StatefulSet.
pub fn stateful_set_key(owner: &Object) -> ObjectKey {
    let meta = owner.meta();
    ObjectKey::new(
        meta.namespace.clone(),
        format!("{}-{}", server_profile(owner.kind()).name, meta.name),
    )
}

/// The kind and name of the custom resource that owns the named StatefulSet.
pub(super) fn parse_owner_from_set_name(set: &str) -> Option<(Kind, &str)> {
    SERVERS
        .iter()
        .find_map(|server| Some((server.kind, set.strip_prefix(server.name)?.strip_prefix('-')?)))
}

/// Whether the StatefulSet differs from its custom resource. One imported from a real cluster is kept until
/// the resource's generation differs from its `observedGeneration`.
pub(super) fn needs_update(existing: &StatefulSet, desired: &StatefulSet, owner: &Object) -> bool {
    let meta = owner.meta();
    let is_owned =
        existing.metadata.controller().is_some_and(|reference| reference.uid == meta.uid);
    let observed = meta.rest.at("/status/conditions/0/observedGeneration").and_then(Value::as_i64);
    let same_input = existing.metadata.annotations.get(&INPUT_HASH_ANNOTATION)
        == desired.metadata.annotations.get(&INPUT_HASH_ANNOTATION);
    !is_owned
        || !same_input && observed != Some(meta.generation)
        || existing.spec.replicas != desired.spec.replicas
}

fn owner_spec_fields(owner: &Object) -> Map<String, Value> {
    let spec = owner.meta().rest.at("/spec").and_then(Value::as_object);
    spec.cloned().unwrap_or_default()
}

/// Returns the fields that could cause the real operator to create different pods, or no pods at all. These
/// are unsupported fields and fields whose values the operator may reject.
pub fn unknown_fields(owner: &Object) -> Vec<String> {
    let is_known = |field: &str| {
        let mut fields = [POD_SPEC_FIELDS, SET_SPEC_FIELDS, HANDLED_FIELDS, IGNORED_FIELDS]
            .into_iter()
            .flat_map(str::split_whitespace);
        field.ends_with("Selector") || fields.any(|name| name == field)
    };
    let is_default = |field: &str, value: &Value| {
        [json!(false), json!(""), json!([]), json!({})].contains(value)
            || field == "shards" && *value == 1
    };
    let spec = owner_spec_fields(owner);
    let unknown =
        spec.iter().filter(|(field, value)| !is_known(field) && !is_default(field, value));
    let mut fields: Vec<String> = unknown.map(|(field, _)| format!("spec.{field}")).collect();
    let text =
        |field: &str| spec.get(field).and_then(Value::as_str).filter(|value| !value.is_empty());
    let majors = server_profile(owner.kind()).majors;
    if text("version").is_some_and(|version| {
        !majors.iter().any(|major| version.trim_start_matches('v').starts_with(major))
    }) {
        fields.push("spec.version".to_owned());
    }
    let span = |text: &str| text.parse::<Span>().ok();
    let interval = span(text("scrapeInterval").unwrap_or(SCRAPE_INTERVAL));
    if text("scrapeTimeout")
        .is_some_and(|timeout| span(timeout).is_none_or(|timeout| Some(timeout) > interval))
    {
        fields.push("spec.scrapeTimeout".to_owned());
    }
    if owner.meta().annotations.get(CONTROLLER_ID).is_some() {
        fields.push("metadata.annotations".to_owned());
    }
    fields
}

/// Builds the StatefulSet. Returns `None` if the resource is paused or its fields do not form a valid pod
/// spec.
pub fn stateful_set(owner: &Object, operator: &Container) -> Option<StatefulSet> {
    let (server, meta, spec) =
        (server_profile(owner.kind()), owner.meta(), Value::Object(owner_spec_fields(owner)));
    if spec["paused"] == true {
        return None;
    }
    let name = meta.name.as_str();
    let mut selector = json!({
        "app.kubernetes.io/name": server.name,
        "app.kubernetes.io/managed-by": "prometheus-operator",
        "app.kubernetes.io/instance": name,
        server.name: name,
    });
    if server.kind == PROMETHEUS {
        selector["operator.prometheus.io/name"] = json!(name);
        selector["operator.prometheus.io/shard"] = json!("0");
    }
    let mut labels = spec["podMetadata"]["labels"].as_object().cloned().unwrap_or_default();
    labels.extend(selector.as_object().cloned().unwrap_or_default());
    let ObjectKey { namespace, name } = stateful_set_key(owner);
    let (data, mut volumes, claims) =
        build_data_volume_sources(&spec["storage"], &format!("{name}-db"));
    volumes.extend(extra_volumes(&spec));
    let mut pod = json!({
        "containers": [server_container(server, &spec, &data), reloader_container(operator)],
        "volumes": volumes,
        "terminationGracePeriodSeconds": server.grace,
    });
    copy_fields(POD_SPEC_FIELDS, &spec, &mut pod);
    let mut set = json!({
        "replicas": 1,
        "serviceName": format!("{}-operated", server.name),
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": selector},
        "template": {"metadata": {"labels": labels}, "spec": pod},
        "volumeClaimTemplates": claims,
    });
    copy_fields(SET_SPEC_FIELDS, &spec, &mut set);
    let json = json!({"metadata": {"name": name, "namespace": namespace}, "spec": set});
    let object = Object::from_json(Kind::StatefulSet, json).ok()?;
    let mut set = StatefulSet::clone(StatefulSet::of(&object)?);
    set.metadata.labels = meta.labels.clone();
    set.metadata.annotations =
        set.metadata.annotations.with(INPUT_HASH_ANNOTATION, meta.generation.to_string());
    set.metadata.owner_references = vec![owner_reference(owner.kind(), meta)].into();
    Some(set)
}

fn copy_fields(fields: &str, from: &Value, to: &mut Value) {
    for field in fields.split_whitespace().filter(|field| !from[field].is_null()) {
        to[field] = from[field].clone();
    }
}

/// The data volume's name, and the volumes or claim templates that provide it.
fn build_data_volume_sources(storage: &Value, default: &str) -> (String, Vec<Value>, Vec<Value>) {
    let source = ["emptyDir", "ephemeral"].into_iter().find(|field| !storage[field].is_null());
    let claim = &storage["volumeClaimTemplate"];
    if source.is_some() || storage.is_null() {
        let (field, source) =
            source.map_or(("emptyDir", json!({})), |field| (field, storage[field].clone()));
        return (default.to_owned(), vec![json!({"name": default, field: source})], Vec::new());
    }
    let name = claim["metadata"]["name"].as_str().unwrap_or(default);
    let mut spec = claim["spec"].as_object().cloned().unwrap_or_default();
    spec.entry("accessModes").or_insert(json!(["ReadWriteOnce"]));
    (name.to_owned(), Vec::new(), vec![json!({"metadata": {"name": name}, "spec": spec})])
}

fn array_field<'s>(spec: &'s Value, field: &str) -> &'s [Value] {
    spec[field].as_array().map_or(&[], Vec::as_slice)
}

/// The volumes, Secrets and ConfigMaps listed in the custom resource. Pods cannot start without them.
fn extra_volumes(spec: &Value) -> Vec<Value> {
    let named = |field| array_field(spec, field).iter().filter_map(Value::as_str);
    let label = |start: &str, name: &str| {
        let full: String = format!("{start}-{name}").replace('.', "-").chars().take(63).collect();
        full.trim_end_matches('-').to_owned()
    };
    let secret = |name| json!({"name": label("secret", name), "secret": {"secretName": name}});
    let map = |name| json!({"name": label("configmap", name), "configMap": {"name": name}});
    let volumes = array_field(spec, "volumes").iter().cloned();
    volumes.chain(named("secrets").map(secret)).chain(named("configMaps").map(map)).collect()
}

fn server_container(server: &ServerProfile, spec: &Value, data: &str) -> Value {
    let text = |field: &str| spec[field].as_str().filter(|value| !value.is_empty());
    let version = text("version").map(|version| format!(":v{}", version.trim_start_matches('v')));
    let default = format!("prometheus/{}{}", server.name, version.unwrap_or_default());
    let port = text("portName").unwrap_or("web");
    let mount = |volume: &Value| {
        let name = volume["name"].as_str().unwrap_or_default();
        json!({"name": name, "mountPath": format!("/etc/{}/{name}", server.name)})
    };
    let named = extra_volumes(spec);
    let mut mounts = vec![json!({"name": data, "mountPath": format!("/{}", server.name)})];
    mounts.extend(array_field(spec, "volumeMounts").iter().cloned());
    mounts.extend(named.iter().skip(array_field(spec, "volumes").len()).map(mount));
    let mut container = json!({
        "name": server.name,
        "image": text("image").unwrap_or(&default),
        "ports": [{"name": port, "containerPort": server.port}],
        "readinessProbe": {"httpGet": {"path": "/-/ready", "port": port}, "periodSeconds": 5},
        "volumeMounts": mounts,
        "securityContext": restricted_security_context(),
    });
    copy_fields("imagePullPolicy resources", spec, &mut container);
    let is_settable = |value: &Value| value.is_null() || value.is_object();
    if let Some(memory) = server.memory
        && is_settable(&container["resources"])
        && is_settable(&container["resources"]["requests"])
        && container["resources"]["requests"]["memory"].is_null()
    {
        container["resources"]["requests"]["memory"] = json!(memory);
    }
    container
}

/// The sidecar that reloads the server when its configuration changes.
fn reloader_container(operator: &Container) -> Value {
    let flag = |name: &str| {
        let start = format!("--{name}=");
        operator.args.iter().find_map(|arg| arg.strip_prefix(start.as_str()))
    };
    let amounts = |bound: &str| -> Map<String, Value> {
        let amount = |(resource, default): (&str, &str)| {
            let amount = flag(&format!("config-reloader-{resource}-{bound}")).unwrap_or(default);
            (amount != "0").then(|| (resource.to_owned(), json!(amount)))
        };
        RELOADER_RESOURCES.into_iter().filter_map(amount).collect()
    };
    json!({
        "name": "config-reloader",
        "image": flag("prometheus-config-reloader").unwrap_or("prometheus-operator/prometheus-config-reloader"),
        "ports": [{"name": "reloader-web", "containerPort": 8080}],
        "resources": {"requests": amounts("request"), "limits": amounts("limit")},
        "securityContext": restricted_security_context(),
    })
}

fn restricted_security_context() -> Value {
    json!({"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}})
}
