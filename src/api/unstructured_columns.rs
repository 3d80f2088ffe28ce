//! The `kubectl get` columns of unstructured kinds: each cell is read from the stored JSON.
//!
//! Source: kubernetes/kubernetes:pkg/printers/internalversion/printers.go;
//! kubernetes/apiserver:pkg/registry/rest/table.go (kinds that it does not name: `Created At`).

use serde_json::Value;

use super::json_deserializer;
use super::kind::Kind;
use super::labels::{LabelSelector, Labels};
use super::meta::Time;
use super::printer_columns::{self, Column, Heading, UNSET};
use super::unstructured::Stored;
use crate::kernel::Span;

type Columns = &'static [Column<Stored>];

/// The annotation of the VolumeAttributesClass that claims without one get.
/// Source: kubernetes/kubernetes:pkg/apis/storage/util/helpers.go.
const IS_DEFAULT_ATTRIBUTES: &str = "volumeattributesclass.alpha.kubernetes.io/is-default-class";

const NAME: Column<Stored> = Column::new("Name", |it, _| it.metadata.name.to_string());
const AGE: Column<Stored> =
    Column::new("Age", |it, now| printer_columns::since(it.metadata.creation_timestamp, now));

const PLAIN: Columns = &[NAME, AGE];
const DATED: Columns = &[
    NAME,
    Column::new("Created At", |it, _| {
        it.metadata.creation_timestamp.map_or_else(String::new, Time::rfc3339)
    }),
];
const POD_TEMPLATE: Columns = &[
    NAME,
    Column::new("Containers", |it, _| words(items(it, "/template/spec/containers"), "name")),
    Column::new("Images", |it, _| words(items(it, "/template/spec/containers"), "image")),
    Column::new("Pod Labels", |it, _| {
        let pairs = it.at("/template/metadata/labels").and_then(Value::as_object);
        let pairs = pairs.into_iter().flatten();
        let labels: Labels =
            pairs.map(|(key, value)| (key.as_str(), value.as_str().unwrap_or_default())).collect();
        printer_columns::labels(&labels)
    }),
];
const ENDPOINTS: Columns = &[NAME, Column::new("Endpoints", endpoints), AGE];
const INGRESS: Columns = &[
    NAME,
    Column::new("Class", |it, _| printer_columns::or_none(text(it, "/spec/ingressClassName"))),
    Column::new("Hosts", hosts),
    Column::new("Address", |it, _| printer_columns::balancers(&it.metadata.rest).join(",")),
    Column::new("Ports", |it, _| {
        (if items(it, "/spec/tls").is_empty() { "80" } else { "80, 443" }).to_owned()
    }),
    AGE,
];
const INGRESS_CLASS: Columns = &[
    NAME,
    Column::new("Controller", |it, _| text(it, "/spec/controller").to_owned()),
    Column::new("Parameters", |it, _| {
        let Some(own) = it.at("/spec/parameters").filter(|own| own.is_object()) else {
            return printer_columns::or_none("");
        };
        format!("{}/{}", with_group(word(own, "kind"), word(own, "apiGroup")), word(own, "name"))
    }),
    AGE,
];
const NETWORK_POLICY: Columns =
    &[NAME, Column::new("Pod-Selector", |it, _| selector(it.at("/spec/podSelector"))), AGE];
const ROLE_BINDING: Columns = &[
    NAME,
    Column::new("Role", |it, _| {
        format!("{}/{}", text(it, "/roleRef/kind"), text(it, "/roleRef/name"))
    }),
    AGE,
    Column::wide("Users", |it, _| subjects(it, "User")),
    Column::wide("Groups", |it, _| subjects(it, "Group")),
    Column::wide("ServiceAccounts", |it, _| subjects(it, "ServiceAccount")),
];
const CERTIFICATE_SIGNING_REQUEST: Columns = &[
    NAME,
    AGE,
    Column::new("SignerName", |it, _| printer_columns::or_none(text(it, "/spec/signerName"))),
    Column::new("Requestor", |it, _| text(it, "/spec/username").to_owned()),
    Column::new("RequestedDuration", |it, _| {
        let seconds = it.at("/spec/expirationSeconds").and_then(Value::as_u64);
        seconds.map_or_else(
            || printer_columns::or_none(""),
            |own| printer_columns::human(Span::secs(own)),
        )
    }),
    Column::new("Condition", request_state),
];
const CLUSTER_TRUST_BUNDLE: Columns = &[
    NAME,
    Column::new("SignerName", |it, _| printer_columns::or_none(text(it, "/spec/signerName"))),
];
const RUNTIME_CLASS: Columns =
    &[NAME, Column::new("Handler", |it, _| text(it, "/handler").to_owned()), AGE];
const VOLUME_ATTRIBUTES_CLASS: Columns = &[
    Column::new("Name", |it, _| {
        let is_default = it.metadata.annotations.get(IS_DEFAULT_ATTRIBUTES);
        let word = if is_default.is_some_and(|own| own == "true") { " (default)" } else { "" };
        format!("{}{word}", it.metadata.name)
    }),
    Column::new("DriverName", |it, _| text(it, "/driverName").to_owned()),
    AGE,
];
const CSI_DRIVER: Columns = &[
    NAME,
    Column::new("AttachRequired", |it, _| flag(it, "/spec/attachRequired", true)),
    Column::new("PodInfoOnMount", |it, _| flag(it, "/spec/podInfoOnMount", false)),
    Column::new("StorageCapacity", |it, _| flag(it, "/spec/storageCapacity", false)),
    Column::new("TokenRequests", |it, _| match it.at("/spec/tokenRequests") {
        Some(Value::Array(own)) => words(own, "audience"),
        Some(_) | None => UNSET.to_owned(),
    }),
    Column::new("RequiresRepublish", |it, _| flag(it, "/spec/requiresRepublish", false)),
    Column::new("Modes", |it, _| {
        let modes = items(it, "/spec/volumeLifecycleModes").iter().filter_map(Value::as_str);
        printer_columns::or_none(&modes.collect::<Vec<_>>().join(","))
    }),
    AGE,
];
const CSI_STORAGE_CAPACITY: Columns = &[
    NAME,
    Column::new("StorageClassName", |it, _| text(it, "/storageClassName").to_owned()),
    Column::new("Capacity", |it, _| printer_columns::or_unset(text(it, "/capacity"))),
];
const SERVICE_CIDR: Columns = &[
    NAME,
    Column::new("CIDRs", |it, _| {
        let ranges = items(it, "/spec/cidrs").iter().filter_map(Value::as_str);
        ranges.collect::<Vec<_>>().join(",")
    }),
    AGE,
];
const IP_ADDRESS: Columns = &[NAME, Column::new("ParentRef", parent), AGE];
const WEBHOOKS: Columns =
    &[NAME, Column::new("Webhooks", |it, _| items(it, "/webhooks").len().to_string()), AGE];
const VALIDATING_POLICY: Columns = &[
    NAME,
    Column::new("Validations", |it, _| items(it, "/spec/validations").len().to_string()),
    Column::new("ParamKind", param_kind),
    AGE,
];
const MUTATING_POLICY: Columns = &[
    NAME,
    Column::new("Mutations", |it, _| items(it, "/spec/mutations").len().to_string()),
    Column::new("ParamKind", param_kind),
    AGE,
];
const POLICY_BINDING: Columns = &[
    NAME,
    Column::new("PolicyName", |it, _| text(it, "/spec/policyName").to_owned()),
    Column::new("ParamRef", param_ref),
    AGE,
];
const FLOW_SCHEMA: Columns = &[
    NAME,
    Column::new("PriorityLevel", |it, _| text(it, "/spec/priorityLevelConfiguration/name").into()),
    Column::new("MatchingPrecedence", |it, _| {
        let own = it.at("/spec/matchingPrecedence").and_then(Value::as_i64);
        own.unwrap_or_default().to_string()
    }),
    Column::new("DistinguisherMethod", |it, _| {
        printer_columns::or_none(text(it, "/spec/distinguisherMethod/type"))
    }),
    AGE,
    Column::new("MissingPL", |it, _| {
        let dangling = condition(it, "Dangling").map(|own| word(own, "status"));
        dangling.unwrap_or("?").to_owned()
    }),
];
const PRIORITY_LEVEL: Columns = &[
    NAME,
    Column::new("Type", |it, _| text(it, "/spec/type").to_owned()),
    Column::new("NominalConcurrencyShares", |it, _| {
        number(it, "/spec/limited/nominalConcurrencyShares")
    }),
    Column::new("Queues", |it, _| number(it, "/spec/limited/limitResponse/queuing/queues")),
    Column::new("HandSize", |it, _| number(it, "/spec/limited/limitResponse/queuing/handSize")),
    Column::new("QueueLengthLimit", |it, _| {
        number(it, "/spec/limited/limitResponse/queuing/queueLengthLimit")
    }),
    AGE,
];
const RESOURCE_CLAIM: Columns = &[NAME, Column::new("State", claim_state), AGE];
const RESOURCE_SLICE: Columns = &[
    NAME,
    Column::new("Node", |it, _| text(it, "/spec/nodeName").to_owned()),
    Column::new("Driver", |it, _| text(it, "/spec/driver").to_owned()),
    Column::new("Pool", |it, _| text(it, "/spec/pool/name").to_owned()),
    AGE,
];

#[expect(clippy::wildcard_enum_match_arm, reason = "all others are listed by name and age")]
fn of(kind: Kind) -> Columns {
    match kind {
        Kind::PodTemplate => POD_TEMPLATE,
        Kind::Endpoints => ENDPOINTS,
        Kind::Ingress => INGRESS,
        Kind::IngressClass => INGRESS_CLASS,
        Kind::NetworkPolicy => NETWORK_POLICY,
        Kind::Role | Kind::ClusterRole | Kind::CustomResourceDefinition => DATED,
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
        _ => PLAIN,
    }
}

/// The headings of a kind.
pub(super) fn headings(kind: Kind) -> Vec<Heading> {
    of(kind).iter().map(Column::heading).collect()
}

/// An object's row.
pub(super) fn cells(object: &Stored, now: Time) -> Vec<String> {
    of(object.kind).iter().map(|column| (column.cell)(object, now)).collect()
}

fn text<'a>(it: &'a Stored, pointer: &str) -> &'a str {
    it.at(pointer).and_then(Value::as_str).unwrap_or_default()
}

fn word<'a>(value: &'a Value, field: &str) -> &'a str {
    value.get(field).and_then(Value::as_str).unwrap_or_default()
}

fn items<'a>(it: &'a Stored, pointer: &str) -> &'a [Value] {
    it.at(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

fn words(items: &[Value], field: &str) -> String {
    items.iter().map(|item| word(item, field)).collect::<Vec<_>>().join(",")
}

fn flag(it: &Stored, pointer: &str, otherwise: bool) -> String {
    it.at(pointer).and_then(Value::as_bool).unwrap_or(otherwise).to_string()
}

fn number(it: &Stored, pointer: &str) -> String {
    let own = it.at(pointer).and_then(Value::as_i64);
    own.map_or_else(|| printer_columns::or_none(""), |own| own.to_string())
}

fn condition<'a>(it: &'a Stored, kind: &str) -> Option<&'a Value> {
    items(it, "/status/conditions").iter().find(|own| word(own, "type") == kind)
}

fn selector(json: Option<&Value>) -> String {
    let read = json.and_then(|own| json_deserializer::read::<LabelSelector>(own).ok());
    printer_columns::selector(&read.unwrap_or_default())
}

/// `jobs.batch`; the core group has no name.
fn with_group(name: &str, group: &str) -> String {
    if group.is_empty() { name.to_owned() } else { format!("{name}.{group}") }
}

/// `10.0.0.1:80,10.0.0.2:80 + 3 more...`
fn endpoints(it: &Stored, _: Time) -> String {
    let subsets = items(it, "/subsets");
    let mut all = Vec::new();
    for subset in subsets {
        let list = |field: &str| subset.get(field).and_then(Value::as_array).into_iter().flatten();
        let addresses = || list("addresses").map(|own| word(own, "ip"));
        let ports: Vec<i64> =
            list("ports").map(|own| own["port"].as_i64().unwrap_or_default()).collect();
        // A headless Service can have no ports.
        if ports.is_empty() {
            all.extend(addresses().map(str::to_owned));
        }
        for port in ports {
            all.extend(addresses().map(|ip| match ip.contains(':') {
                true => format!("[{ip}]:{port}"),
                false => format!("{ip}:{port}"),
            }));
        }
    }
    match (subsets.is_empty(), all.is_empty()) {
        (true, _) => printer_columns::or_none(""),
        (false, true) => String::new(),
        (false, false) => printer_columns::some(all.into_iter()),
    }
}

/// The first three hosts of its rules; `*` when it takes any.
fn hosts(it: &Stored, _: Time) -> String {
    const SHOWN: usize = 3;
    let rules = items(it, "/spec/rules");
    let mut shown = Vec::new();
    let mut has_more = false;
    for host in rules.iter().map(|rule| word(rule, "host")) {
        has_more |= shown.len() == SHOWN;
        if !has_more && !host.is_empty() {
            shown.push(host);
        }
    }
    match shown.is_empty() {
        true => "*".to_owned(),
        false if has_more => format!("{} + {} more...", shown.join(","), rules.len() - SHOWN),
        false => shown.join(","),
    }
}

/// Those that a binding names, of one kind; a service account with its namespace.
///
/// Source: kubernetes/kubernetes:pkg/apis/rbac/helpers.go `SubjectsStrings`.
fn subjects(it: &Stored, kind: &str) -> String {
    let of_kind = items(it, "/subjects").iter().filter(|own| word(own, "kind") == kind);
    let name = |own: &Value| match kind {
        "ServiceAccount" => format!("{}/{}", word(own, "namespace"), word(own, "name")),
        _ => word(own, "name").to_owned(),
    };
    of_kind.map(name).collect::<Vec<_>>().join(", ")
}

/// `Approved,Issued`
fn request_state(it: &Stored, _: Time) -> String {
    let has = |kind: &str| condition(it, kind).is_some();
    let mut state = match () {
        () if has("Denied") => "Denied",
        () if has("Approved") => "Approved",
        () => "Pending",
    }
    .to_owned();
    if has("Failed") {
        state.push_str(",Failed");
    }
    if !text(it, "/status/certificate").is_empty() {
        state.push_str(",Issued");
    }
    state
}

/// Whose address it is: `services/default/web`.
fn parent(it: &Stored, _: Time) -> String {
    let Some(own) = it.at("/spec/parentRef").filter(|own| own.is_object()) else {
        return printer_columns::or_none("");
    };
    let resource = with_group(word(own, "resource"), word(own, "group")).to_ascii_lowercase();
    let parts = [resource.as_str(), word(own, "namespace"), word(own, "name")];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("/")
}

fn param_kind(it: &Stored, _: Time) -> String {
    match it.at("/spec/paramKind").filter(|own| own.is_object()) {
        Some(own) => format!("{}/{}", word(own, "apiVersion"), word(own, "kind")),
        None => UNSET.to_owned(),
    }
}

/// Whether a parameter lies in a namespace cannot be seen from here: `*/limits`.
fn param_ref(it: &Stored, _: Time) -> String {
    let (namespace, name) = (text(it, "/spec/paramRef/namespace"), text(it, "/spec/paramRef/name"));
    if !name.is_empty() {
        return format!("{}/{name}", if namespace.is_empty() { "*" } else { namespace });
    }
    let chosen = it.at("/spec/paramRef/selector").filter(|own| own.is_object());
    chosen.map_or_else(|| UNSET.to_owned(), |own| selector(Some(own)))
}

/// `allocated,reserved`
fn claim_state(it: &Stored, _: Time) -> String {
    let is_leaving = it.metadata.is_terminating();
    let is_allocated = it.at("/status/allocation").is_some_and(Value::is_object);
    let is_reserved = is_allocated && !items(it, "/status/reservedFor").is_empty();
    let states = [
        (is_leaving, "deleted"),
        (!is_allocated && !is_leaving, "pending"),
        (is_allocated, "allocated"),
        (is_reserved, "reserved"),
    ];
    let words = states.iter().filter(|(holds, _)| *holds).map(|(_, word)| *word);
    words.collect::<Vec<_>>().join(",")
}
