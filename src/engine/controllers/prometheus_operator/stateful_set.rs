//! Builds the StatefulSet of a Prometheus or an Alertmanager.
//!
//! Simplified: the servers get no arguments, and no init container writes their configuration. What else
//! could change the pods is told by [`unknown_fields`].
//!
//! Source: prometheus-operator/prometheus-operator:pkg/prometheus/server/statefulset.go,
//! pkg/alertmanager/statefulset.go.

use serde_json::{Map, Value, json};

use crate::api::prometheus_operator::{ALERTMANAGER, PROMETHEUS};
use crate::api::{Container, Kind, Object, ObjectKey, Resource as _, StatefulSet, Str};
use crate::controllers::controller_ref_manager::owner_reference;
use crate::kernel::Span;

/// What differs between the two servers.
struct Server {
    kind: Kind,
    /// Of the program, its container and its folder; names of what is made begin with it.
    name: &'static str,
    port: i32,
    /// How long it may take to end \[s\].
    grace: i64,
    /// What it asks for where nobody says.
    memory: Option<&'static str>,
    /// How the versions begin that the operator takes.
    majors: &'static [&'static str],
}

static SERVERS: [Server; 2] = [
    Server {
        kind: PROMETHEUS,
        name: "prometheus",
        port: 9090,
        grace: 600,
        memory: None,
        majors: &["2.", "3."],
    },
    Server {
        kind: ALERTMANAGER,
        name: "alertmanager",
        port: 9093,
        grace: 120,
        memory: Some("200Mi"),
        majors: &["0."],
    },
];

/// Fields that go into the pods' spec as they are.
const OF_PODS: &str = "affinity automountServiceAccountToken dnsConfig dnsPolicy hostNetwork \
    imagePullSecrets nodeSelector priorityClassName securityContext serviceAccountName \
    terminationGracePeriodSeconds tolerations topologySpreadConstraints";
/// Fields that go into the set's spec as they are.
const OF_SETS: &str = "minReadySeconds persistentVolumeClaimRetentionPolicy replicas";
/// The other fields that are read here.
const READ: &str = "configMaps image imagePullPolicy paused podMetadata portName resources secrets \
    storage version volumeMounts volumes";
/// Fields that only say what the servers collect and keep; so do all that end with `Selector`.
const HARMLESS: &str = "alerting enableAdminAPI evaluationInterval externalLabels externalUrl logFormat \
    logLevel retention retentionSize routePrefix scrapeInterval scrapeTimeout serviceDiscoveryRole \
    tsdb walCompression";

/// How often targets are asked where nobody says; no question may take longer.
const SCRAPE_INTERVAL: &str = "30s";
/// The annotation that gives a resource to one of several operators.
const CONTROLLER_ID: &str = "operator.prometheus.io/controller-id";
/// From what the set was made: here the generation of the custom resource.
const INPUT: Str = arcstr::literal!("prometheus-operator-input-hash");
/// What the container that reloads the configuration asks for and may use, where no flag says otherwise.
/// Source: same repository, cmd/operator/main.go `defaultReloaderCPU`, `defaultReloaderMemory`.
const RELOADER: [(&str, &str); 2] = [("cpu", "10m"), ("memory", "50Mi")];

fn server(kind: Kind) -> &'static Server {
    SERVERS.iter().find(|own| own.kind == kind).expect("only the operator's kinds are asked about")
}

/// Namespace and name of the set of a custom resource.
#[must_use]
pub fn key(owner: &Object) -> ObjectKey {
    let meta = owner.meta();
    ObjectKey::new(meta.namespace.clone(), format!("{}-{}", server(owner.kind()).name, meta.name))
}

/// Kind and name of the custom resource whose set has this name.
pub(super) fn owner_of(set: &str) -> Option<(Kind, &str)> {
    SERVERS.iter().find_map(|own| Some((own.kind, set.strip_prefix(own.name)?.strip_prefix('-')?)))
}

/// Whether a set is not what its custom resource says. One that a real operator has made, in a cluster that
/// was there before, stays as it is until the resource changes: its status tells what that operator has seen.
pub(super) fn is_behind(known: &StatefulSet, wanted: &StatefulSet, owner: &Object) -> bool {
    let meta = owner.meta();
    let is_own = known.metadata.controller().is_some_and(|own| own.uid == meta.uid);
    let seen = meta.rest.at("/status/conditions/0/observedGeneration").and_then(Value::as_i64);
    let is_made = known.metadata.annotations.get(&INPUT) == wanted.metadata.annotations.get(&INPUT);
    !is_own
        || !is_made && seen != Some(meta.generation)
        || known.spec.replicas != wanted.spec.replicas
}

fn spec_of(owner: &Object) -> Map<String, Value> {
    let spec = owner.meta().rest.at("/spec").and_then(Value::as_object);
    spec.cloned().unwrap_or_default()
}

/// The fields of a Prometheus or an Alertmanager by which the real operator could make other pods, or none:
/// those that nobody reads here, and values that it may refuse.
#[must_use]
pub fn unknown_fields(owner: &Object) -> Vec<String> {
    let is_known = |field: &str| {
        let mut known =
            [OF_PODS, OF_SETS, READ, HARMLESS].into_iter().flat_map(str::split_whitespace);
        field.ends_with("Selector") || known.any(|own| own == field)
    };
    let says_nothing = |field: &str, value: &Value| {
        [json!(false), json!(""), json!([]), json!({})].contains(value)
            || field == "shards" && *value == 1
    };
    let spec = spec_of(owner);
    let unknown =
        spec.iter().filter(|(field, value)| !is_known(field) && !says_nothing(field, value));
    let mut fields: Vec<String> = unknown.map(|(field, _)| format!("spec.{field}")).collect();
    let text = |field: &str| spec.get(field).and_then(Value::as_str).filter(|own| !own.is_empty());
    let majors = server(owner.kind()).majors;
    if text("version")
        .is_some_and(|own| !majors.iter().any(|it| own.trim_start_matches('v').starts_with(it)))
    {
        fields.push("spec.version".to_owned());
    }
    let span = |text: &str| text.parse::<Span>().ok();
    let interval = span(text("scrapeInterval").unwrap_or(SCRAPE_INTERVAL));
    if text("scrapeTimeout").is_some_and(|own| span(own).is_none_or(|own| Some(own) > interval)) {
        fields.push("spec.scrapeTimeout".to_owned());
    }
    if owner.meta().annotations.get(CONTROLLER_ID).is_some() {
        fields.push("metadata.annotations".to_owned());
    }
    fields
}

/// What `operator` makes of a Prometheus or an Alertmanager; none while that is paused, or when its fields
/// do not have the shape of those of a pod.
#[must_use]
pub fn stateful_set(owner: &Object, operator: &Container) -> Option<StatefulSet> {
    let (server, meta, spec) = (server(owner.kind()), owner.meta(), Value::Object(spec_of(owner)));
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
    let ObjectKey { namespace, name } = key(owner);
    let (data, mut volumes, claims) = storage(&spec["storage"], &format!("{name}-db"));
    volumes.extend(more_volumes(&spec));
    let mut pod = json!({
        "containers": [container(server, &spec, &data), reloader(operator)],
        "volumes": volumes,
        "terminationGracePeriodSeconds": server.grace,
    });
    copy(OF_PODS, &spec, &mut pod);
    let mut set = json!({
        "replicas": 1,
        "serviceName": format!("{}-operated", server.name),
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": selector},
        "template": {"metadata": {"labels": labels}, "spec": pod},
        "volumeClaimTemplates": claims,
    });
    copy(OF_SETS, &spec, &mut set);
    let json = json!({"metadata": {"name": name, "namespace": namespace}, "spec": set});
    let object = Object::from_json(Kind::StatefulSet, json).ok()?;
    let mut set = StatefulSet::clone(StatefulSet::of(&object)?);
    set.metadata.labels = meta.labels.clone();
    set.metadata.annotations = set.metadata.annotations.with(INPUT, meta.generation.to_string());
    set.metadata.owner_references = vec![owner_reference(owner.kind(), meta)].into();
    Some(set)
}

fn copy(fields: &str, from: &Value, to: &mut Value) {
    for field in fields.split_whitespace().filter(|field| !from[field].is_null()) {
        to[field] = from[field].clone();
    }
}

/// The name of the volume for the data, and the volumes or the templates of claims that bring it.
fn storage(storage: &Value, usual: &str) -> (String, Vec<Value>, Vec<Value>) {
    let source = ["emptyDir", "ephemeral"].into_iter().find(|own| !storage[own].is_null());
    let claim = &storage["volumeClaimTemplate"];
    if source.is_some() || storage.is_null() {
        let (field, source) =
            source.map_or(("emptyDir", json!({})), |own| (own, storage[own].clone()));
        return (usual.to_owned(), vec![json!({"name": usual, field: source})], Vec::new());
    }
    let name = claim["metadata"]["name"].as_str().unwrap_or(usual);
    let mut spec = claim["spec"].as_object().cloned().unwrap_or_default();
    spec.entry("accessModes").or_insert(json!(["ReadWriteOnce"]));
    (name.to_owned(), Vec::new(), vec![json!({"metadata": {"name": name}, "spec": spec})])
}

fn items<'s>(spec: &'s Value, field: &str) -> &'s [Value] {
    spec[field].as_array().map_or(&[], Vec::as_slice)
}

/// The volumes that the custom resource names: no pod starts without them.
fn more_volumes(spec: &Value) -> Vec<Value> {
    let named = |field| items(spec, field).iter().filter_map(Value::as_str);
    let label = |start: &str, name: &str| {
        let whole: String = format!("{start}-{name}").replace('.', "-").chars().take(63).collect();
        whole.trim_end_matches('-').to_owned()
    };
    let secret = |own| json!({"name": label("secret", own), "secret": {"secretName": own}});
    let map = |own| json!({"name": label("configmap", own), "configMap": {"name": own}});
    let own = items(spec, "volumes").iter().cloned();
    own.chain(named("secrets").map(secret)).chain(named("configMaps").map(map)).collect()
}

fn container(server: &Server, spec: &Value, data: &str) -> Value {
    let text = |field: &str| spec[field].as_str().filter(|own| !own.is_empty());
    let version = text("version").map(|own| format!(":v{}", own.trim_start_matches('v')));
    let usual = format!("prometheus/{}{}", server.name, version.unwrap_or_default());
    let port = text("portName").unwrap_or("web");
    let folder = |volume: &Value| {
        let name = volume["name"].as_str().unwrap_or_default();
        json!({"name": name, "mountPath": format!("/etc/{}/{name}", server.name)})
    };
    let named = more_volumes(spec);
    let mut mounts = vec![json!({"name": data, "mountPath": format!("/{}", server.name)})];
    mounts.extend(items(spec, "volumeMounts").iter().cloned());
    mounts.extend(named.iter().skip(items(spec, "volumes").len()).map(folder));
    let mut own = json!({
        "name": server.name,
        "image": text("image").unwrap_or(&usual),
        "ports": [{"name": port, "containerPort": server.port}],
        "readinessProbe": {"httpGet": {"path": "/-/ready", "port": port}, "periodSeconds": 5},
        "volumeMounts": mounts,
        "securityContext": confined(),
    });
    copy("imagePullPolicy resources", spec, &mut own);
    let can_ask = |own: &Value| own.is_null() || own.is_object();
    if let Some(memory) = server.memory
        && can_ask(&own["resources"])
        && can_ask(&own["resources"]["requests"])
        && own["resources"]["requests"]["memory"].is_null()
    {
        own["resources"]["requests"]["memory"] = json!(memory);
    }
    own
}

/// The container that tells the server when its configuration has changed.
fn reloader(operator: &Container) -> Value {
    let flag = |name: &str| {
        let start = format!("--{name}=");
        operator.args.iter().find_map(|own| own.strip_prefix(start.as_str()))
    };
    let amounts = |bound: &str| -> Map<String, Value> {
        let amount = |(resource, usual): (&str, &str)| {
            let amount = flag(&format!("config-reloader-{resource}-{bound}")).unwrap_or(usual);
            (amount != "0").then(|| (resource.to_owned(), json!(amount)))
        };
        RELOADER.into_iter().filter_map(amount).collect()
    };
    json!({
        "name": "config-reloader",
        "image": flag("prometheus-config-reloader").unwrap_or("prometheus-operator/prometheus-config-reloader"),
        "ports": [{"name": "reloader-web", "containerPort": 8080}],
        "resources": {"requests": amounts("request"), "limits": amounts("limit")},
        "securityContext": confined(),
    })
}

fn confined() -> Value {
    json!({"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}})
}
