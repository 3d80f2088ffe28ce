//! Fills in the fields that clients expect and the simulation does not store, and strips them again.
//!
//! Each rule is written once for both directions: its value follows from stored fields alone.

use prova_engine::api::Kind;
use serde_json::{Value, json};

/// The `osImage` of simulated nodes. It also tells that the rest of `nodeInfo` was filled in.
const OS_IMAGE: &str = "Prova Linux";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    /// Towards the client: adds each field that is missing.
    Fill,
    /// Towards storage: removes each field that has the value it would be given.
    Strip,
}

impl Direction {
    /// The rule for one field of the object at `pointer`.
    fn field(self, json: &mut Value, pointer: &str, name: &str, value: Value) {
        let Some(Value::Object(fields)) = json.pointer_mut(pointer) else { return };
        match self {
            Direction::Fill if !fields.contains_key(name) => fields.insert(name.to_owned(), value),
            Direction::Strip if fields.get(name) == Some(&value) => fields.remove(name),
            Direction::Fill | Direction::Strip => None,
        };
    }

    /// The rule for one field of every item of the list at `pointer`.
    fn in_items(self, json: &mut Value, pointer: &str, name: &str, value: &Value) {
        for item in json.pointer_mut(pointer).and_then(Value::as_array_mut).into_iter().flatten() {
            self.field(item, "", name, value.clone());
        }
    }
}

pub(super) fn apply(kind: Kind, direction: Direction, json: &mut Value) {
    let rules: fn(Direction, &mut Value) = match kind.name() {
        _ if matches!(kind, Kind::Custom(_)) => return,
        "Pod" => pod,
        "Node" => node,
        "Service" => service,
        "Ingress" => load_balancer_status,
        "Event" => event,
        "CustomResourceDefinition" => definition,
        // kubectl dereferences the name of a port.
        "EndpointSlice" => |direction, json| direction.in_items(json, "/ports", "name", &"".into()),
        "PodDisruptionBudget" => |direction, json| {
            direction.in_items(json, "/status/conditions", "message", &"".into());
        },
        _ => omit_zeros,
    };
    rules(direction, json);
}

/// Removes the zeros that stand for an absent field in the stored types.
fn omit_zeros(direction: Direction, json: &mut Value) {
    if direction == Direction::Strip {
        return;
    }
    let has_template = json["spec"]["template"].is_object();
    let (pointer, name) = match json["kind"].as_str() {
        Some("Lease") => ("/spec", "leaseDurationSeconds"),
        // A namespace is deleted without a grace period.
        Some("Namespace") => ("/metadata", "deletionGracePeriodSeconds"),
        Some("CronJob") => ("/spec/jobTemplate/spec/template/spec", "priority"),
        _ if has_template => ("/spec/template/spec", "priority"),
        _ => return,
    };
    Direction::Strip.field(json, pointer, name, 0.into());
}

/// The text at a pointer, unless it is empty.
fn text(json: &Value, pointer: &str) -> Option<String> {
    json.pointer(pointer)?.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Simplified: images have no digest, so `imageID` is empty.
fn pod(direction: Direction, json: &mut Value) {
    for list in ["/status/containerStatuses", "/status/initContainerStatuses"] {
        direction.in_items(json, list, "imageID", &"".into());
    }
    for (address, list) in [("/status/podIP", "podIPs"), ("/status/hostIP", "hostIPs")] {
        if let Some(address) = text(json, address) {
            direction.field(json, "/status", list, json!([{"ip": address}]));
        }
    }
}

/// Source: kubernetes/api:core/v1/types.go `NodeSystemInfo`, whose fields are all required.
fn node(direction: Direction, json: &mut Value) {
    if let Some(range) = text(json, "/spec/podCIDR") {
        direction.field(json, "/spec", "podCIDRs", json!([range]));
    }
    let os_image = text(json, "/status/nodeInfo/osImage");
    let is_simulated = match direction {
        Direction::Fill => {
            os_image.is_none() && text(json, "/status/nodeInfo/kubeletVersion").is_some()
        }
        Direction::Strip => os_image.as_deref() == Some(OS_IMAGE),
    };
    let uid = text(json, "/metadata/uid").unwrap_or_default();
    let label = |name: &str| text(json, &format!("/metadata/labels/kubernetes.io~1{name}"));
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
        direction.field(json, "/status/nodeInfo", name, value.into());
    }
    let endpoint = json!({"kubeletEndpoint": {"Port": if is_simulated { 10250 } else { 0 }}});
    direction.field(json, "/status", "daemonEndpoints", endpoint);
}

/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_Service`;
/// pkg/registry/core/service/storage/alloc.go `initIPFamilies`.
fn service(direction: Direction, json: &mut Value) {
    load_balancer_status(direction, json);
    let kind = text(json, "/spec/type").unwrap_or_default();
    let address = text(json, "/spec/clusterIP");
    let mut rules = Vec::new();
    if let Some(address) = &address {
        rules.push(("clusterIPs", json!([address])));
    }
    // A client that changes the type sends the fields of the former type back.
    let is_stripped = direction == Direction::Strip;
    if kind != "ExternalName" || is_stripped {
        let family = if address.is_some_and(|own| own.contains(':')) { "IPv6" } else { "IPv4" };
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
        direction.field(json, "/spec", name, value);
    }
}

fn load_balancer_status(direction: Direction, json: &mut Value) {
    direction.field(json, "", "status", json!({"loadBalancer": {}}));
}

/// A kubelet's Events name its node by name in place of a UID, and `kubectl describe node` selects
/// by that.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `nodeRef`.
fn event(direction: Direction, json: &mut Value) {
    if json["involvedObject"]["kind"] == "Node" {
        let name = text(json, "/involvedObject/name").unwrap_or_default();
        direction.field(json, "/involvedObject", "uid", name.into());
    }
    for (name, source) in
        [("reportingComponent", "/source/component"), ("reportingInstance", "/source/host")]
    {
        let value = text(json, source).unwrap_or_default();
        direction.field(json, "", name, value.into());
    }
    direction.field(json, "", "eventTime", Value::Null);
    if direction == Direction::Fill {
        Direction::Strip.field(json, "", "count", 0.into());
        Direction::Strip.field(json, "/source", "component", "".into());
    }
}

/// Source: kubernetes/apiextensions-apiserver:pkg/apis/apiextensions/v1/defaults.go.
fn definition(direction: Direction, json: &mut Value) {
    let kind = text(json, "/spec/names/kind").unwrap_or_default();
    for names in ["/spec/names", "/status/acceptedNames"] {
        direction.field(json, names, "singular", kind.to_ascii_lowercase().into());
        direction.field(json, names, "listKind", format!("{kind}List").into());
    }
    direction.field(json, "/spec", "conversion", json!({"strategy": "None"}));
    let versions = json["spec"]["versions"].as_array().into_iter().flatten();
    let stored = versions.filter(|own| own["storage"] == true).map(|own| own["name"].clone());
    let stored: Value = stored.collect();
    direction.field(json, "/status", "storedVersions", stored);
    let created = json["metadata"]["creationTimestamp"].clone();
    direction.in_items(json, "/status/conditions", "lastTransitionTime", &created);
}
