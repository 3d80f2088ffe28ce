//! Fills in the fields that clients expect and the simulation does not store, and strips them again.
//!
//! The same rule is used to add a field and to remove it, because the field's value is derived only from
//! stored fields.

use prova_api::{Kind, Object};
use serde_json::{Value, json};

/// The `osImage` of simulated nodes. Also marks the rest of `nodeInfo` as generated.
const OS_IMAGE: &str = "Prova Linux";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ConversionDirection {
    /// For responses: adds missing fields.
    Fill,
    /// For storage: removes fields that equal their derived value.
    Strip,
}

impl ConversionDirection {
    /// Fills or strips one field of the object at `pointer`.
    fn apply_field(self, json: &mut Value, pointer: &str, name: &str, value: Value) {
        let Some(Value::Object(fields)) = json.pointer_mut(pointer) else { return };
        match self {
            ConversionDirection::Fill if !fields.contains_key(name) => {
                fields.insert(name.to_owned(), value)
            }
            ConversionDirection::Strip if fields.get(name) == Some(&value) => fields.remove(name),
            ConversionDirection::Fill | ConversionDirection::Strip => None,
        };
    }

    /// Fills or strips one field of every item of the list at `pointer`.
    fn apply_to_items(self, json: &mut Value, pointer: &str, name: &str, value: &Value) {
        for item in json.pointer_mut(pointer).and_then(Value::as_array_mut).into_iter().flatten() {
            self.apply_field(item, "", name, value.clone());
        }
    }
}

pub(super) fn convert_derived_fields(kind: Kind, direction: ConversionDirection, json: &mut Value) {
    let rules: fn(ConversionDirection, &mut Value) = match kind.name() {
        _ if matches!(kind, Kind::Custom(_)) => return,
        "Pod" => convert_pod,
        "Node" => convert_node,
        "Service" => convert_service,
        "Ingress" => convert_load_balancer_status,
        "Event" => convert_event,
        "CustomResourceDefinition" => convert_crd,
        // kubectl dereferences the port's name pointer, so the name must always be present.
        "EndpointSlice" => {
            |direction, json| direction.apply_to_items(json, "/ports", "name", &"".into())
        }
        "PodDisruptionBudget" => |direction, json| {
            direction.apply_to_items(json, "/status/conditions", "message", &"".into());
        },
        _ => return,
    };
    rules(direction, json);
}

/// Returns the object's JSON without the placeholder values that the stored types use for absent fields. A
/// value that a client set explicitly is recorded in the unmodeled fields and is kept.
pub(super) fn to_json_without_placeholders(object: &Object) -> Value {
    let mut json = object.to_json();
    let mut omit = |pointer: &str, name: &str, value: Value| {
        if object.meta().rest.at(pointer).is_none_or(|stated| stated[name] != value) {
            ConversionDirection::Strip.apply_field(&mut json, pointer, name, value);
        }
    };
    if let Object::Lease(lease) = object {
        omit("/spec", "leaseDurationSeconds", 0.into());
        // Omit `leaseTransitions` unless `acquireTime` is set. Leader election sets both fields, and a
        // kubelet's Lease has neither.
        if lease.spec.acquire_time.is_none() {
            omit("/spec", "leaseTransitions", 0.into());
        }
    } else if object.kind() == Kind::Namespace {
        // A namespace is deleted without a grace period.
        omit("/metadata", "deletionGracePeriodSeconds", 0.into());
    } else if object.kind() == Kind::CronJob {
        omit("/spec/jobTemplate/spec", "completionMode", "NonIndexed".into());
        omit("/spec/jobTemplate/spec", "suspend", false.into());
        omit("/spec/jobTemplate/spec/template/spec", "priority", 0.into());
    } else if object.template().is_some() {
        omit("/spec/template/spec", "priority", 0.into());
    }
    json
}

/// Returns the string at a JSON pointer, or `None` if it is missing or empty.
fn non_empty_string_at(json: &Value, pointer: &str) -> Option<String> {
    json.pointer(pointer)?.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Simplified: images have no digest, so `imageID` is empty.
fn convert_pod(direction: ConversionDirection, json: &mut Value) {
    for list in [
        "/status/containerStatuses",
        "/status/initContainerStatuses",
        "/status/ephemeralContainerStatuses",
    ] {
        direction.apply_to_items(json, list, "imageID", &"".into());
        for status in json.pointer_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
            let Some(id) = non_empty_string_at(status, "/containerID") else { continue };
            // During a restart back-off, `containerID` still refers to the container that exited last.
            let is_waiting = status["state"]["waiting"].is_object();
            let state = if is_waiting { "/lastState/terminated" } else { "/state/terminated" };
            direction.apply_field(status, state, "containerID", id.into());
        }
    }
    for (address, list) in [("/status/podIP", "podIPs"), ("/status/hostIP", "hostIPs")] {
        if let Some(address) = non_empty_string_at(json, address) {
            direction.apply_field(json, "/status", list, json!([{"ip": address}]));
        }
    }
}

/// Source: kubernetes/api:core/v1/types.go `NodeSystemInfo`, whose fields are all required.
fn convert_node(direction: ConversionDirection, json: &mut Value) {
    if let Some(range) = non_empty_string_at(json, "/spec/podCIDR") {
        direction.apply_field(json, "/spec", "podCIDRs", json!([range]));
    }
    let os_image = non_empty_string_at(json, "/status/nodeInfo/osImage");
    let is_simulated = match direction {
        ConversionDirection::Fill => {
            os_image.is_none()
                && non_empty_string_at(json, "/status/nodeInfo/kubeletVersion").is_some()
        }
        ConversionDirection::Strip => os_image.as_deref() == Some(OS_IMAGE),
    };
    let uid = non_empty_string_at(json, "/metadata/uid").unwrap_or_default();
    let label =
        |name: &str| non_empty_string_at(json, &format!("/metadata/labels/kubernetes.io~1{name}"));
    let info = [
        ("architecture", label("arch").unwrap_or_default()),
        ("operatingSystem", label("os").unwrap_or_default()),
        ("osImage", OS_IMAGE.to_owned()),
        ("kernelVersion", "6.12.0".to_owned()),
        ("kubeProxyVersion", String::new()),
        ("machineID", uid.replace('-', "")),
        ("systemUUID", uid.clone()),
        ("bootID", uid),
    ];
    for (name, value) in info {
        let value = if is_simulated { value } else { String::new() };
        direction.apply_field(json, "/status/nodeInfo", name, value.into());
    }
    let endpoint = json!({"kubeletEndpoint": {"Port": if is_simulated { 10250 } else { 0 }}});
    direction.apply_field(json, "/status", "daemonEndpoints", endpoint);
}

/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Service`;
/// pkg/registry/core/service/storage/alloc.go `initIPFamilies`.
fn convert_service(direction: ConversionDirection, json: &mut Value) {
    convert_load_balancer_status(direction, json);
    let kind = non_empty_string_at(json, "/spec/type").unwrap_or_default();
    let address = non_empty_string_at(json, "/spec/clusterIP");
    let mut rules = Vec::new();
    if let Some(address) = &address {
        rules.push(("clusterIPs", json!([address])));
    }
    // A client that changes the Service type still sends the old type's fields.
    let is_stripped = direction == ConversionDirection::Strip;
    if kind != "ExternalName" || is_stripped {
        let family = if address.is_some_and(|ip| ip.contains(':')) { "IPv6" } else { "IPv4" };
        rules.push(("ipFamilies", json!([family])));
        rules.push(("ipFamilyPolicy", "SingleStack".into()));
        rules.push(("internalTrafficPolicy", "Cluster".into()));
    }
    if kind == "NodePort" || kind == "LoadBalancer" || is_stripped {
        rules.push(("externalTrafficPolicy", "Cluster".into()));
    }
    if kind == "LoadBalancer" || is_stripped {
        rules.push(("allocateLoadBalancerNodePorts", true.into()));
    }
    for (name, value) in rules {
        direction.apply_field(json, "/spec", name, value);
    }
}

fn convert_load_balancer_status(direction: ConversionDirection, json: &mut Value) {
    direction.apply_field(json, "", "status", json!({"loadBalancer": {}}));
}

/// Kubelet Events use the node name as the UID, and `kubectl describe node` selects on it.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `nodeRef`.
fn convert_event(direction: ConversionDirection, json: &mut Value) {
    if json["involvedObject"]["kind"] == "Node" {
        let name = non_empty_string_at(json, "/involvedObject/name").unwrap_or_default();
        direction.apply_field(json, "/involvedObject", "uid", name.into());
    }
    for (name, source) in
        [("reportingComponent", "/source/component"), ("reportingInstance", "/source/host")]
    {
        let value = non_empty_string_at(json, source).unwrap_or_default();
        direction.apply_field(json, "", name, value.into());
    }
    direction.apply_field(json, "", "eventTime", Value::Null);
    if direction == ConversionDirection::Fill {
        ConversionDirection::Strip.apply_field(json, "", "count", 0.into());
        ConversionDirection::Strip.apply_field(json, "/source", "component", "".into());
    }
}

/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/v1/defaults.go.
fn convert_crd(direction: ConversionDirection, json: &mut Value) {
    let kind = non_empty_string_at(json, "/spec/names/kind").unwrap_or_default();
    for names in ["/spec/names", "/status/acceptedNames"] {
        direction.apply_field(json, names, "singular", kind.to_ascii_lowercase().into());
        direction.apply_field(json, names, "listKind", format!("{kind}List").into());
    }
    direction.apply_field(json, "/spec", "conversion", json!({"strategy": "None"}));
    let versions = json["spec"]["versions"].as_array().into_iter().flatten();
    let stored = versions
        .filter(|version| version["storage"] == true)
        .map(|version| version["name"].clone());
    let stored: Value = stored.collect();
    direction.apply_field(json, "/status", "storedVersions", stored);
    let created = json["metadata"]["creationTimestamp"].clone();
    direction.apply_to_items(json, "/status/conditions", "lastTransitionTime", &created);
}
