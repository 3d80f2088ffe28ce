//! Classifies a request into a priority level and a flow by the first matching FlowSchema.
//!
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/rule.go;
//! kubernetes/kubernetes:pkg/apis/flowcontrol/v1/defaults.go.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::api::{Kind, Object, Str, json_deserializer};
use crate::kernel::Digest;

use super::super::auth::authenticate::UserIdentity;
use super::super::auth::authorize::MASTERS_GROUP;

/// The request attributes that FlowSchemas match on.
#[derive(Clone, Copy, Debug)]
pub(in super::super) struct RequestDigest<'a> {
    /// The caller, or `None` for the server itself.
    pub(in super::super) identity: Option<&'a UserIdentity>,
    pub(in super::super) verb: &'static str,
    pub(in super::super) kind: Kind,
    pub(in super::super) subresource: &'static str,
    /// The request's namespace, which is empty for cluster-wide requests.
    pub(in super::super) namespace: &'a str,
}

#[derive(Clone, Debug)]
pub(super) struct FlowSchema {
    pub(super) name: Str,
    pub(super) precedence: i32,
    /// The index of the schema's priority level.
    pub(super) level: u16,
    distinguisher: FlowDistinguisher,
    rules: Vec<PolicyRulesWithSubjects>,
}

/// How a schema's requests are divided into flows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum FlowDistinguisher {
    #[default]
    None,
    User,
    Namespace,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct SchemaSpec {
    priority_level_configuration: FlowNameRef,
    matching_precedence: Option<i32>,
    distinguisher_method: Option<DistinguisherMethod>,
    rules: Vec<PolicyRulesWithSubjects>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Method")]
struct DistinguisherMethod {
    #[serde(rename = "type")]
    kind: Str,
}

/// Matches a request if it comes from one of the subjects and satisfies one of the resource rules.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[serde(rename = "Rule")]
struct PolicyRulesWithSubjects {
    subjects: Vec<FlowSubject>,
    resource_rules: Vec<ResourceRule>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[serde(rename = "Subject")]
struct FlowSubject {
    user: Option<FlowNameRef>,
    group: Option<FlowNameRef>,
    service_account: Option<FlowNameRef>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Name")]
struct FlowNameRef {
    name: Str,
    namespace: Str,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ResourceRule {
    verbs: Vec<Str>,
    api_groups: Vec<Str>,
    resources: Vec<Str>,
    cluster_scope: bool,
    namespaces: Vec<Str>,
}

const WILDCARD: &str = "*";

const DEFAULT_PRECEDENCE: i32 = 1000;

fn parse_spec<T: DeserializeOwned + Default>(object: &Object) -> T {
    object
        .meta()
        .rest
        .get("spec")
        .and_then(|spec| json_deserializer::read(spec).ok())
        .unwrap_or_default()
}

impl FlowSchema {
    /// Parses a FlowSchema. Returns `None` for other kinds or if its priority level does not exist.
    pub(super) fn from_object(
        object: &Object,
        level_index: impl Fn(&Str) -> Option<u16>,
    ) -> Option<FlowSchema> {
        if object.kind() != Kind::FlowSchema {
            return None;
        }
        let spec: SchemaSpec = parse_spec(object);
        let distinguisher =
            match spec.distinguisher_method.as_ref().map(|method| method.kind.as_str()) {
                Some("ByUser") => FlowDistinguisher::User,
                Some("ByNamespace") => FlowDistinguisher::Namespace,
                _ => FlowDistinguisher::None,
            };
        Some(FlowSchema {
            name: object.meta().name.clone(),
            precedence: spec.matching_precedence.unwrap_or(DEFAULT_PRECEDENCE),
            level: level_index(&spec.priority_level_configuration.name)?,
            distinguisher,
            rules: spec.rules,
        })
    }

    pub(super) fn matches(&self, request: &RequestDigest<'_>) -> bool {
        self.rules.iter().any(|rule| {
            rule.subjects.iter().any(|subject| subject.matches(request.identity))
                && rule.resource_rules.iter().any(|rule| rule.matches(request))
        })
    }

    pub(super) fn flow_hash(&self, request: &RequestDigest<'_>) -> u64 {
        let mut hash = Digest::default();
        hash.fold_str(&self.name);
        hash.fold_str(match self.distinguisher {
            FlowDistinguisher::None => "",
            FlowDistinguisher::User => {
                request.identity.map_or("", |identity| identity.user.as_str())
            }
            FlowDistinguisher::Namespace => request.namespace,
        });
        hash.value()
    }
}

impl FlowSubject {
    fn matches(&self, identity: Option<&UserIdentity>) -> bool {
        if let Some(group) = &self.group {
            return match identity {
                Some(identity) => group.name == WILDCARD || identity.is_in_group(&group.name),
                // The server's internal requests belong to `system:masters`.
                None => group.name == MASTERS_GROUP,
            };
        }
        let Some(identity) = identity else { return false };
        if let Some(user) = &self.user {
            return user.name == WILDCARD || user.name == identity.user;
        }
        let Some(account) = &self.service_account else { return false };
        let Some((namespace, name)) = identity.service_account() else { return false };
        account.namespace == namespace && (account.name == WILDCARD || account.name == name)
    }
}

fn is_wildcard(list: &[Str]) -> bool {
    matches!(list, [only] if only == WILDCARD)
}

/// Whether the list contains `value` or is exactly `["*"]`.
fn contains_or_wildcard(list: &[Str], value: &str) -> bool {
    is_wildcard(list) || list.iter().any(|entry| entry == value)
}

impl ResourceRule {
    fn matches(&self, request: &RequestDigest<'_>) -> bool {
        let in_scope = if request.namespace.is_empty() {
            self.cluster_scope
        } else {
            contains_or_wildcard(&self.namespaces, request.namespace)
        };
        in_scope
            && contains_or_wildcard(&self.verbs, request.verb)
            && self.matches_resource(request.kind.plural(), request.subresource)
            && (is_wildcard(&self.api_groups)
                || contains_or_wildcard(&self.api_groups, request.kind.group()))
    }

    /// Matches a resource such as `pods` or a subresource such as `pods/status`.
    fn matches_resource(&self, plural: &str, subresource: &str) -> bool {
        is_wildcard(&self.resources)
            || self.resources.iter().any(|entry| match entry.strip_prefix(plural) {
                Some("") => subresource.is_empty(),
                Some(suffix) => suffix.strip_prefix('/') == Some(subresource),
                None => false,
            })
    }
}

/// The parsed spec of a PriorityLevelConfiguration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in super::super) struct LevelSpec {
    /// Exempt requests are never queued.
    pub(super) is_exempt: bool,
    pub(super) shares: u32,
    pub(super) lendable_percent: u32,
    /// `None` means unlimited borrowing.
    pub(super) borrowing_percent: Option<u32>,
    /// The queuing parameters. If `None`, requests over the concurrency limit are rejected instead of queued.
    pub(super) queuing: Option<Queuing>,
}

/// The queuing parameters of a priority level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(in super::super) struct Queuing {
    pub(super) queues: u32,
    pub(super) hand_size: u32,
    pub(super) queue_length_limit: u32,
}

impl Default for Queuing {
    fn default() -> Self {
        Queuing { queues: 64, hand_size: 8, queue_length_limit: 50 }
    }
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct LevelFields {
    #[serde(rename = "type")]
    kind: Str,
    limited: LevelLimits,
    exempt: LevelLimits,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[serde(rename = "Limited")]
struct LevelLimits {
    nominal_concurrency_shares: Option<u32>,
    lendable_percent: Option<u32>,
    borrowing_limit_percent: Option<u32>,
    limit_response: LimitResponse,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct LimitResponse {
    #[serde(rename = "type")]
    kind: Str,
    queuing: Option<Queuing>,
}

impl LevelSpec {
    /// Parses a priority level's name and spec. Returns `None` for other kinds.
    pub(super) fn from_object(object: &Object) -> Option<(Str, LevelSpec)> {
        if object.kind() != Kind::PriorityLevelConfiguration {
            return None;
        }
        let fields: LevelFields = parse_spec(object);
        let is_exempt = fields.kind == "Exempt";
        let (limits, default_shares) =
            if is_exempt { (fields.exempt, 0) } else { (fields.limited, 30) };
        let queues = limits.limit_response.kind == "Queue";
        let spec = LevelSpec {
            is_exempt,
            shares: limits.nominal_concurrency_shares.unwrap_or(default_shares),
            lendable_percent: limits.lendable_percent.unwrap_or(0).min(100),
            borrowing_percent: limits.borrowing_limit_percent,
            queuing: queues.then(|| limits.limit_response.queuing.unwrap_or_default()),
        };
        Some((object.meta().name.clone(), spec))
    }
}
