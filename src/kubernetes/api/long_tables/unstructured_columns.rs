//! The `kubectl get` columns of unstructured kinds: each cell is read from the stored JSON.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go;
//! kubernetes/apiserver:pkg/registry/rest/table.go (kinds that it does not name: `Created At`).

use serde_json::Value;

use crate::json_deserializer;
use crate::kernel::Span;
use crate::kind::Kind;
use crate::labels::{LabelSelector, Labels};
use crate::meta::Time;
use crate::printer_columns::{self, Column, ColumnHeading, UNSET};
use crate::unstructured::Unstructured;

type ColumnList = &'static [Column<Unstructured>];

/// The annotation that marks the default VolumeAttributesClass.
/// Source: kubernetes/kubernetes:pkg/apis/storage/util/helpers.go.
const IS_DEFAULT_ATTRIBUTES: &str = "volumeattributesclass.alpha.kubernetes.io/is-default-class";

const NAME: Column<Unstructured> = Column::new("Name", |obj, _| obj.metadata.name.to_string());
const AGE: Column<Unstructured> = Column::new("Age", |obj, now| {
    printer_columns::format_age(obj.metadata.creation_timestamp, now)
});

const NAME_AND_AGE: ColumnList = &[NAME, AGE];
const NAME_AND_CREATED_AT: ColumnList = &[
    NAME,
    Column::new("Created At", |obj, _| {
        obj.metadata.creation_timestamp.map_or_else(String::new, Time::rfc3339)
    }),
];
const POD_TEMPLATE: ColumnList = &[
    NAME,
    Column::new("Containers", |obj, _| {
        join_field(items_at(obj, "/template/spec/containers"), "name")
    }),
    Column::new("Images", |obj, _| join_field(items_at(obj, "/template/spec/containers"), "image")),
    Column::new("Pod Labels", |obj, _| {
        let pairs = obj.at("/template/metadata/labels").and_then(Value::as_object);
        let pairs = pairs.into_iter().flatten();
        let labels: Labels =
            pairs.map(|(key, value)| (key.as_str(), value.as_str().unwrap_or_default())).collect();
        printer_columns::format_labels(&labels)
    }),
];
const ENDPOINTS: ColumnList = &[NAME, Column::new("Endpoints", format_endpoints), AGE];
const API_SERVICE: ColumnList = &[
    NAME,
    Column::new("Service", |obj, _| match string_at(obj, "/spec/service/name") {
        "" => "Local".to_owned(),
        name => format!("{}/{name}", string_at(obj, "/spec/service/namespace")),
    }),
    Column::new("Available", |obj, _| {
        let Some(condition) = find_condition(obj, "Available") else { return "Unknown".to_owned() };
        match (str_field(condition, "status"), str_field(condition, "reason")) {
            (status @ "True", _) | (status, "") => status.to_owned(),
            (status, reason) => format!("{status} ({reason})"),
        }
    }),
    AGE,
];
const INGRESS: ColumnList = &[
    NAME,
    Column::new("Class", |obj, _| {
        printer_columns::or_none(string_at(obj, "/spec/ingressClassName"))
    }),
    Column::new("Hosts", format_hosts),
    Column::new("Address", |obj, _| {
        printer_columns::load_balancer_addresses(&obj.metadata.rest).join(",")
    }),
    Column::new("Ports", |obj, _| {
        (if items_at(obj, "/spec/tls").is_empty() { "80" } else { "80, 443" }).to_owned()
    }),
    AGE,
];
const INGRESS_CLASS: ColumnList = &[
    NAME,
    Column::new("Controller", |obj, _| string_at(obj, "/spec/controller").to_owned()),
    Column::new("Parameters", |obj, _| {
        let Some(params) = obj.at("/spec/parameters").filter(|params| params.is_object()) else {
            return printer_columns::or_none("");
        };
        format!(
            "{}/{}",
            qualify_with_group(str_field(params, "kind"), str_field(params, "apiGroup")),
            str_field(params, "name")
        )
    }),
    AGE,
];
const NETWORK_POLICY: ColumnList = &[
    NAME,
    Column::new("Pod-Selector", |obj, _| format_selector(obj.at("/spec/podSelector"))),
    AGE,
];
const ROLE_BINDING: ColumnList = &[
    NAME,
    Column::new("Role", |obj, _| {
        format!("{}/{}", string_at(obj, "/roleRef/kind"), string_at(obj, "/roleRef/name"))
    }),
    AGE,
    Column::wide("Users", |obj, _| format_subjects(obj, "User")),
    Column::wide("Groups", |obj, _| format_subjects(obj, "Group")),
    Column::wide("ServiceAccounts", |obj, _| format_subjects(obj, "ServiceAccount")),
];
const CERTIFICATE_SIGNING_REQUEST: ColumnList = &[
    NAME,
    AGE,
    Column::new("SignerName", |obj, _| {
        printer_columns::or_none(string_at(obj, "/spec/signerName"))
    }),
    Column::new("Requestor", |obj, _| string_at(obj, "/spec/username").to_owned()),
    Column::new("RequestedDuration", |obj, _| {
        let seconds = obj.at("/spec/expirationSeconds").and_then(Value::as_u64);
        seconds.map_or_else(
            || printer_columns::or_none(""),
            |secs| printer_columns::human_duration(Span::secs(secs)),
        )
    }),
    Column::new("Condition", format_csr_condition),
];
const CLUSTER_TRUST_BUNDLE: ColumnList = &[
    NAME,
    Column::new("SignerName", |obj, _| {
        printer_columns::or_none(string_at(obj, "/spec/signerName"))
    }),
];
const RUNTIME_CLASS: ColumnList =
    &[NAME, Column::new("Handler", |obj, _| string_at(obj, "/handler").to_owned()), AGE];
const VOLUME_ATTRIBUTES_CLASS: ColumnList = &[
    Column::new("Name", |obj, _| {
        let is_default = obj.metadata.annotations.get(IS_DEFAULT_ATTRIBUTES);
        let suffix =
            if is_default.is_some_and(|value| value == "true") { " (default)" } else { "" };
        format!("{}{suffix}", obj.metadata.name)
    }),
    Column::new("DriverName", |obj, _| string_at(obj, "/driverName").to_owned()),
    AGE,
];
const CSI_DRIVER: ColumnList = &[
    NAME,
    Column::new("AttachRequired", |obj, _| format_bool(obj, "/spec/attachRequired", true)),
    Column::new("PodInfoOnMount", |obj, _| format_bool(obj, "/spec/podInfoOnMount", false)),
    Column::new("StorageCapacity", |obj, _| format_bool(obj, "/spec/storageCapacity", false)),
    Column::new("TokenRequests", |obj, _| match obj.at("/spec/tokenRequests") {
        Some(Value::Array(requests)) => join_field(requests, "audience"),
        Some(_) | None => UNSET.to_owned(),
    }),
    Column::new("RequiresRepublish", |obj, _| format_bool(obj, "/spec/requiresRepublish", false)),
    Column::new("Modes", |obj, _| {
        let modes = items_at(obj, "/spec/volumeLifecycleModes").iter().filter_map(Value::as_str);
        printer_columns::or_none(&modes.collect::<Vec<_>>().join(","))
    }),
    AGE,
];
const CSI_STORAGE_CAPACITY: ColumnList = &[
    NAME,
    Column::new("StorageClassName", |obj, _| string_at(obj, "/storageClassName").to_owned()),
    Column::new("Capacity", |obj, _| printer_columns::or_unset(string_at(obj, "/capacity"))),
];
const SERVICE_CIDR: ColumnList = &[
    NAME,
    Column::new("CIDRs", |obj, _| {
        let ranges = items_at(obj, "/spec/cidrs").iter().filter_map(Value::as_str);
        ranges.collect::<Vec<_>>().join(",")
    }),
    AGE,
];
const IP_ADDRESS: ColumnList = &[NAME, Column::new("ParentRef", format_parent_ref), AGE];
const WEBHOOKS: ColumnList =
    &[NAME, Column::new("Webhooks", |obj, _| items_at(obj, "/webhooks").len().to_string()), AGE];
const VALIDATING_POLICY: ColumnList = &[
    NAME,
    Column::new("Validations", |obj, _| items_at(obj, "/spec/validations").len().to_string()),
    Column::new("ParamKind", format_param_kind),
    AGE,
];
const MUTATING_POLICY: ColumnList = &[
    NAME,
    Column::new("Mutations", |obj, _| items_at(obj, "/spec/mutations").len().to_string()),
    Column::new("ParamKind", format_param_kind),
    AGE,
];
const POLICY_BINDING: ColumnList = &[
    NAME,
    Column::new("PolicyName", |obj, _| string_at(obj, "/spec/policyName").to_owned()),
    Column::new("ParamRef", format_param_ref),
    AGE,
];
const FLOW_SCHEMA: ColumnList = &[
    NAME,
    Column::new("PriorityLevel", |obj, _| {
        string_at(obj, "/spec/priorityLevelConfiguration/name").into()
    }),
    Column::new("MatchingPrecedence", |obj, _| {
        let value = obj.at("/spec/matchingPrecedence").and_then(Value::as_i64);
        value.unwrap_or_default().to_string()
    }),
    Column::new("DistinguisherMethod", |obj, _| {
        printer_columns::or_none(string_at(obj, "/spec/distinguisherMethod/type"))
    }),
    AGE,
    Column::new("MissingPL", |obj, _| {
        let dangling = find_condition(obj, "Dangling").map(|entry| str_field(entry, "status"));
        dangling.unwrap_or("?").to_owned()
    }),
];
const PRIORITY_LEVEL: ColumnList = &[
    NAME,
    Column::new("Type", |obj, _| string_at(obj, "/spec/type").to_owned()),
    Column::new("NominalConcurrencyShares", |obj, _| {
        format_number(obj, "/spec/limited/nominalConcurrencyShares")
    }),
    Column::new("Queues", |obj, _| {
        format_number(obj, "/spec/limited/limitResponse/queuing/queues")
    }),
    Column::new("HandSize", |obj, _| {
        format_number(obj, "/spec/limited/limitResponse/queuing/handSize")
    }),
    Column::new("QueueLengthLimit", |obj, _| {
        format_number(obj, "/spec/limited/limitResponse/queuing/queueLengthLimit")
    }),
    AGE,
];
const RESOURCE_CLAIM: ColumnList = &[NAME, Column::new("State", format_claim_state), AGE];
const RESOURCE_SLICE: ColumnList = &[
    NAME,
    Column::new("Node", |obj, _| string_at(obj, "/spec/nodeName").to_owned()),
    Column::new("Driver", |obj, _| string_at(obj, "/spec/driver").to_owned()),
    Column::new("Pool", |obj, _| string_at(obj, "/spec/pool/name").to_owned()),
    AGE,
];

#[expect(clippy::wildcard_enum_match_arm, reason = "all others are listed by name and age")]
fn columns_for_kind(kind: Kind) -> ColumnList {
    match kind {
        Kind::PodTemplate => POD_TEMPLATE,
        Kind::Endpoints => ENDPOINTS,
        Kind::APIService => API_SERVICE,
        Kind::Ingress => INGRESS,
        Kind::IngressClass => INGRESS_CLASS,
        Kind::NetworkPolicy => NETWORK_POLICY,
        Kind::Role | Kind::ClusterRole | Kind::CustomResourceDefinition => NAME_AND_CREATED_AT,
        Kind::RoleBinding | Kind::ClusterRoleBinding => ROLE_BINDING,
        Kind::CertificateSigningRequest => CERTIFICATE_SIGNING_REQUEST,
        Kind::ClusterTrustBundle => CLUSTER_TRUST_BUNDLE,
        Kind::RuntimeClass => RUNTIME_CLASS,
        Kind::VolumeAttributesClass => VOLUME_ATTRIBUTES_CLASS,
        Kind::CSIDriver => CSI_DRIVER,
        Kind::CSIStorageCapacity => CSI_STORAGE_CAPACITY,
        Kind::ServiceCIDR => SERVICE_CIDR,
        Kind::IPAddress => IP_ADDRESS,
        Kind::MutatingWebhookConfiguration | Kind::ValidatingWebhookConfiguration => WEBHOOKS,
        Kind::ValidatingAdmissionPolicy => VALIDATING_POLICY,
        Kind::MutatingAdmissionPolicy => MUTATING_POLICY,
        Kind::ValidatingAdmissionPolicyBinding | Kind::MutatingAdmissionPolicyBinding => {
            POLICY_BINDING
        }
        Kind::FlowSchema => FLOW_SCHEMA,
        Kind::PriorityLevelConfiguration => PRIORITY_LEVEL,
        Kind::ResourceClaim => RESOURCE_CLAIM,
        Kind::ResourceSlice => RESOURCE_SLICE,
        _ => NAME_AND_AGE,
    }
}

pub(crate) fn column_headings(kind: Kind) -> Vec<ColumnHeading> {
    columns_for_kind(kind).iter().map(Column::heading).collect()
}

/// Returns an object's table row.
pub(crate) fn row_cells(object: &Unstructured, now: Time) -> Vec<String> {
    columns_for_kind(object.kind).iter().map(|column| (column.cell)(object, now)).collect()
}

fn string_at<'a>(obj: &'a Unstructured, pointer: &str) -> &'a str {
    obj.at(pointer).and_then(Value::as_str).unwrap_or_default()
}

fn str_field<'a>(value: &'a Value, field: &str) -> &'a str {
    value.get(field).and_then(Value::as_str).unwrap_or_default()
}

fn items_at<'a>(obj: &'a Unstructured, pointer: &str) -> &'a [Value] {
    obj.at(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

fn join_field(items: &[Value], field: &str) -> String {
    items.iter().map(|item| str_field(item, field)).collect::<Vec<_>>().join(",")
}

fn format_bool(obj: &Unstructured, pointer: &str, default: bool) -> String {
    obj.at(pointer).and_then(Value::as_bool).unwrap_or(default).to_string()
}

fn format_number(obj: &Unstructured, pointer: &str) -> String {
    let value = obj.at(pointer).and_then(Value::as_i64);
    value.map_or_else(|| printer_columns::or_none(""), |value| value.to_string())
}

fn find_condition<'a>(obj: &'a Unstructured, kind: &str) -> Option<&'a Value> {
    items_at(obj, "/status/conditions").iter().find(|entry| str_field(entry, "type") == kind)
}

fn format_selector(json: Option<&Value>) -> String {
    let parsed = json.and_then(|value| json_deserializer::read::<LabelSelector>(value).ok());
    printer_columns::selector(&parsed.unwrap_or_default())
}

/// Appends the API group, as in `jobs.batch`, unless it is the core group.
fn qualify_with_group(name: &str, group: &str) -> String {
    if group.is_empty() { name.to_owned() } else { format!("{name}.{group}") }
}

/// Formats the endpoint addresses, for example `10.0.0.1:80,10.0.0.2:80 + 3 more...`.
fn format_endpoints(obj: &Unstructured, _: Time) -> String {
    let subsets = items_at(obj, "/subsets");
    let mut entries = Vec::new();
    for subset in subsets {
        let list = |field: &str| subset.get(field).and_then(Value::as_array).into_iter().flatten();
        let addresses = || list("addresses").map(|address| str_field(address, "ip"));
        let ports: Vec<i64> =
            list("ports").map(|port| port["port"].as_i64().unwrap_or_default()).collect();
        // A headless Service can have no ports.
        if ports.is_empty() {
            entries.extend(addresses().map(str::to_owned));
        }
        for port in ports {
            entries.extend(addresses().map(|ip| match ip.contains(':') {
                true => format!("[{ip}]:{port}"),
                false => format!("{ip}:{port}"),
            }));
        }
    }
    match (subsets.is_empty(), entries.is_empty()) {
        (true, _) => printer_columns::or_none(""),
        (false, true) => String::new(),
        (false, false) => printer_columns::format_first_three(entries.into_iter()),
    }
}

/// Lists the first three hosts of an Ingress, or `*` if no rule has a host.
fn format_hosts(obj: &Unstructured, _: Time) -> String {
    const MAX_SHOWN: usize = 3;
    let rules = items_at(obj, "/spec/rules");
    let mut names = Vec::new();
    let mut has_more = false;
    for host in rules.iter().map(|rule| str_field(rule, "host")) {
        has_more |= names.len() == MAX_SHOWN;
        if !has_more && !host.is_empty() {
            names.push(host);
        }
    }
    match names.is_empty() {
        true => "*".to_owned(),
        false if has_more => format!("{} + {} more...", names.join(","), rules.len() - MAX_SHOWN),
        false => names.join(","),
    }
}

/// Lists a binding's subjects of one kind. Service accounts include their namespace.
///
/// Source: kubernetes/kubernetes:pkg/apis/rbac/helpers.go `SubjectsStrings`.
fn format_subjects(obj: &Unstructured, kind: &str) -> String {
    let matching =
        items_at(obj, "/subjects").iter().filter(|subject| str_field(subject, "kind") == kind);
    let name = |subject: &Value| match kind {
        "ServiceAccount" => {
            format!("{}/{}", str_field(subject, "namespace"), str_field(subject, "name"))
        }
        _ => str_field(subject, "name").to_owned(),
    };
    matching.map(name).collect::<Vec<_>>().join(", ")
}

/// Formats the state of a CSR, for example `Approved,Issued`.
fn format_csr_condition(obj: &Unstructured, _: Time) -> String {
    let has_condition = |kind: &str| find_condition(obj, kind).is_some();
    let mut state = match () {
        () if has_condition("Denied") => "Denied",
        () if has_condition("Approved") => "Approved",
        () => "Pending",
    }
    .to_owned();
    if has_condition("Failed") {
        state.push_str(",Failed");
    }
    if !string_at(obj, "/status/certificate").is_empty() {
        state.push_str(",Issued");
    }
    state
}

/// Formats the parent of an IPAddress, for example `services/default/web`.
fn format_parent_ref(obj: &Unstructured, _: Time) -> String {
    let Some(parent) = obj.at("/spec/parentRef").filter(|parent| parent.is_object()) else {
        return printer_columns::or_none("");
    };
    let resource = qualify_with_group(str_field(parent, "resource"), str_field(parent, "group"))
        .to_ascii_lowercase();
    let parts = [resource.as_str(), str_field(parent, "namespace"), str_field(parent, "name")];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("/")
}

fn format_param_kind(obj: &Unstructured, _: Time) -> String {
    match obj.at("/spec/paramKind").filter(|params| params.is_object()) {
        Some(params) => {
            format!("{}/{}", str_field(params, "apiVersion"), str_field(params, "kind"))
        }
        None => UNSET.to_owned(),
    }
}

/// Prints `*/NAME` if no namespace is set, since the parameter's scope is unknown here.
fn format_param_ref(obj: &Unstructured, _: Time) -> String {
    let (namespace, name) =
        (string_at(obj, "/spec/paramRef/namespace"), string_at(obj, "/spec/paramRef/name"));
    if !name.is_empty() {
        return format!("{}/{name}", if namespace.is_empty() { "*" } else { namespace });
    }
    let json = obj.at("/spec/paramRef/selector").filter(|value| value.is_object());
    json.map_or_else(|| UNSET.to_owned(), |value| format_selector(Some(value)))
}

/// Formats the state of a ResourceClaim, for example `allocated,reserved`.
fn format_claim_state(obj: &Unstructured, _: Time) -> String {
    let is_deleted = obj.metadata.is_terminating();
    let is_allocated = obj.at("/status/allocation").is_some_and(Value::is_object);
    let is_reserved = is_allocated && !items_at(obj, "/status/reservedFor").is_empty();
    let states = [
        (is_deleted, "deleted"),
        (!is_allocated && !is_deleted, "pending"),
        (is_allocated, "allocated"),
        (is_reserved, "reserved"),
    ];
    let names = states.iter().filter(|(applies, _)| *applies).map(|(_, name)| *name);
    names.collect::<Vec<_>>().join(",")
}
