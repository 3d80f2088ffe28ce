//! The API server's warnings about a pod, a pod template or a claim.
//!
//! Simplified: there are no warnings about annotations, volume plugins, host ports or pod affinity.
//! Source: kubernetes/kubernetes:pkg/api/pod/warnings.go, pkg/api/persistentvolumeclaim/util.go.

use std::collections::{BTreeMap, BTreeSet};

use prova_api::{Kind, Object, Quantity};
use serde_json::Value;

/// The maximum number of warnings. Each is sent as a header, and clients limit the number of headers.
const MAX_WARNINGS: usize = 50;

/// Returns the warnings for a created or updated object. An update produces warnings only if it changes a
/// workload's spec.
pub fn find(object: &Object, previous_generation: Option<i64>) -> Vec<String> {
    if object.kind() == Kind::PersistentVolumeClaim {
        return fractional_byte_warnings(&object.to_json()["spec"], "spec", "storage");
    }
    let is_pod = object.kind() == Kind::Pod;
    let is_known =
        previous_generation.is_some_and(|previous| is_pod || previous == object.meta().generation);
    if is_known || object.pod_spec().is_none() {
        return Vec::new();
    }
    let path = match object.kind().name() {
        "Pod" => "spec",
        "CronJob" => "spec.jobTemplate.spec.template.spec",
        _ => "spec.template.spec",
    };
    let json = object.to_json();
    let spec = path.split('.').fold(&json, |parent, name| &parent[name]);
    let mut warnings = scheduling_warnings(spec, path);
    for (list, key) in [("hostAliases", "ip"), ("imagePullSecrets", "name")] {
        let duplicates = repeated_items(spec, path, (list, key)).into_iter();
        warnings.extend(
            duplicates.map(|(path, item)| format!("{path}.{key}: duplicate {key} {}", item[key])),
        );
    }
    for list in ["initContainers", "containers"] {
        for (path, container) in items(spec, path, list) {
            check_container(container, &path, &mut warnings);
        }
    }
    warnings.truncate(MAX_WARNINGS);
    warnings
}

/// The items of the list at a dotted path below `parent`, each with its full path.
fn items<'a>(parent: &'a Value, path: &str, list: &str) -> Vec<(String, &'a Value)> {
    let found = list.split('.').fold(parent, |parent, name| &parent[name]);
    let indexed = found.as_array().into_iter().flatten().enumerate();
    indexed.map(|(index, item)| (format!("{path}.{list}[{index}]"), item)).collect()
}

/// Returns the items whose key duplicates that of an earlier item.
fn repeated_items<'a>(
    parent: &'a Value,
    path: &str,
    (list, key): (&str, &str),
) -> Vec<(String, &'a Value)> {
    let mut seen = BTreeSet::new();
    items(parent, path, list)
        .into_iter()
        .filter(|(_, item)| !seen.insert(item[key].to_string()))
        .collect()
}

fn label_deprecation(label: &str) -> Option<String> {
    let (minor, successor) = match label {
        "beta.kubernetes.io/arch" => (14, "kubernetes.io/arch"),
        "beta.kubernetes.io/os" => (14, "kubernetes.io/os"),
        "beta.kubernetes.io/instance-type" => (17, "node.kubernetes.io/instance-type"),
        "failure-domain.beta.kubernetes.io/region" => (17, "topology.kubernetes.io/region"),
        "failure-domain.beta.kubernetes.io/zone" => (17, "topology.kubernetes.io/zone"),
        "node-role.kubernetes.io/master" => {
            return Some("use \"node-role.kubernetes.io/control-plane\" instead".to_owned());
        }
        _ => return None,
    };
    Some(format!("deprecated since v1.{minor}; use {successor:?} instead"))
}

fn scheduling_warnings(spec: &Value, path: &str) -> Vec<String> {
    let labels = spec["nodeSelector"].as_object().into_iter().flat_map(|labels| labels.keys());
    let mut warnings: Vec<String> = labels
        .filter_map(|label| {
            Some(format!("{path}.nodeSelector[{label}]: {}", label_deprecation(label)?))
        })
        .collect();
    let deprecated = |path: &str, item: &Value, field: &str| {
        let label = item[field].as_str()?;
        Some(format!("{path}.{field}: {label} is {}", label_deprecation(label)?))
    };
    for (terms, expressions) in [
        ("requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms", "matchExpressions"),
        ("preferredDuringSchedulingIgnoredDuringExecution", "preference.matchExpressions"),
    ] {
        for (path, term) in items(spec, path, &format!("affinity.nodeAffinity.{terms}")) {
            for (path, expression) in items(term, &path, expressions) {
                warnings.extend(deprecated(&path, expression, "key"));
            }
        }
    }
    for (path, constraint) in items(spec, path, "topologySpreadConstraints") {
        warnings.extend(deprecated(&path, constraint, "topologyKey"));
        if constraint["labelSelector"].is_null() {
            warnings.push(format!(
                "{path}.labelSelector: a null labelSelector results in matching no pod"
            ));
        }
    }
    warnings
}

fn fractional_byte_warnings(parent: &Value, path: &str, resource: &str) -> Vec<String> {
    let warning = |list: &str| {
        let value = &parent["resources"][list][resource];
        let bytes = value.as_str()?.parse::<Quantity>().ok()?;
        let detail = format!("fractional byte value {value} is invalid, must be an integer");
        (bytes.nano % 1_000_000_000 != 0)
            .then(|| format!("{path}.resources.{list}[{resource}]: {detail}"))
    };
    ["limits", "requests"].into_iter().filter_map(warning).collect()
}

fn check_container(container: &Value, path: &str, warnings: &mut Vec<String>) {
    for resource in ["memory", "ephemeral-storage"] {
        warnings.extend(fractional_byte_warnings(container, path, resource));
    }
    for (path, variable) in repeated_items(container, path, ("env", "name")) {
        let [name, value] =
            ["name", "value"].map(|field| variable[field].as_str().unwrap_or_default());
        // Do not warn if the value extends the earlier definition, as in `$(PATH):/opt`, because that is
        // intentional.
        let reference = format!("$({name})");
        if value == reference || !value.contains(&reference) {
            warnings.push(format!(
                "{path}: hides previous definition of {name:?}, which may be dropped when using apply"
            ));
        }
    }
    let mut ports = BTreeMap::new();
    for (path, port) in items(container, path, "ports") {
        let key = ["containerPort", "protocol", "hostIP", "hostPort"]
            .map(|field| port[field].to_string());
        if let Some(earlier) = ports.insert(key, path.clone()) {
            warnings.push(format!("{path}: duplicate port definition with {earlier}"));
        }
    }
}
