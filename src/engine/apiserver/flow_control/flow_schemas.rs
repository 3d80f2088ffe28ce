//! Classifies a request into a priority level and a flow by the first matching FlowSchema.
//!
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/rule.go;
//! kubernetes/kubernetes:pkg/apis/flowcontrol/v1/defaults.go.

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::api::json_deserializer;
use crate::api::{Kind, Object, Str};
use crate::kernel::Digest;

use super::super::authenticate::Identity;
use super::super::authorize::MASTERS;

/// What a call is, as far as schemas look at it.
#[derive(Clone, Copy, Debug)]
pub(in super::super) struct Asked<'a> {
    /// Who asks; none for the server itself.
    pub(in super::super) who: Option<&'a Identity>,
    pub(in super::super) verb: &'static str,
    pub(in super::super) kind: Kind,
    pub(in super::super) subresource: &'static str,
    /// Empty for the whole cluster.
    pub(in super::super) namespace: &'a str,
}

/// A FlowSchema.
#[derive(Clone, Debug)]
pub(super) struct FlowSchema {
    pub(super) name: Str,
    pub(super) precedence: i32,
    /// The place of its level.
    pub(super) level: u16,
    by: By,
    rules: Vec<Rule>,
}

/// What makes two calls of one schema different flows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum By {
    #[default]
    Nothing,
    User,
    Namespace,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct SchemaSpec {
    priority_level_configuration: Name,
    matching_precedence: Option<i32>,
    distinguisher_method: Option<Method>,
    rules: Vec<Rule>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Method {
    #[serde(rename = "type")]
    kind: Str,
}

/// These people, when they do one of these things.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Rule {
    subjects: Vec<Subject>,
    resource_rules: Vec<ResourceRule>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Subject {
    user: Option<Name>,
    group: Option<Name>,
    service_account: Option<Name>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Name {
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

/// Everything of a sort.
const ALL: &str = "*";

/// The precedence of a schema that names none.
const PRECEDENCE: i32 = 1000;

fn spec<T: DeserializeOwned + Default>(object: &Object) -> T {
    object
        .meta()
        .rest
        .get("spec")
        .and_then(|spec| json_deserializer::read(spec).ok())
        .unwrap_or_default()
}

impl FlowSchema {
    /// The schema that an object is; none for others, and for one whose level is not there.
    pub(super) fn of(object: &Object, place: impl Fn(&Str) -> Option<u16>) -> Option<FlowSchema> {
        if object.kind() != Kind::FlowSchema {
            return None;
        }
        let spec: SchemaSpec = spec(object);
        let by = match spec.distinguisher_method.as_ref().map(|method| method.kind.as_str()) {
            Some("ByUser") => By::User,
            Some("ByNamespace") => By::Namespace,
            _ => By::Nothing,
        };
        Some(FlowSchema {
            name: object.meta().name.clone(),
            precedence: spec.matching_precedence.unwrap_or(PRECEDENCE),
            level: place(&spec.priority_level_configuration.name)?,
            by,
            rules: spec.rules,
        })
    }

    pub(super) fn means(&self, asked: &Asked<'_>) -> bool {
        self.rules.iter().any(|rule| {
            rule.subjects.iter().any(|subject| subject.means(asked.who))
                && rule.resource_rules.iter().any(|own| own.means(asked))
        })
    }

    /// The hash of the flow that a call belongs to.
    pub(super) fn flow(&self, asked: &Asked<'_>) -> u64 {
        let mut hash = Digest::default();
        hash.fold_str(&self.name);
        hash.fold_str(match self.by {
            By::Nothing => "",
            By::User => asked.who.map_or("", |who| who.user.as_str()),
            By::Namespace => asked.namespace,
        });
        hash.value()
    }
}

impl Subject {
    fn means(&self, who: Option<&Identity>) -> bool {
        if let Some(group) = &self.group {
            return match who {
                Some(who) => group.name == ALL || who.is_in(&group.name),
                // The server itself calls with the group that may do everything.
                None => group.name == MASTERS,
            };
        }
        let Some(who) = who else { return false };
        if let Some(user) = &self.user {
            return user.name == ALL || user.name == who.user;
        }
        let Some(account) = &self.service_account else { return false };
        let Some((namespace, name)) = who.account() else { return false };
        account.namespace == namespace && (account.name == ALL || account.name == name)
    }
}

/// Whether a list has a word, or the star, which stands alone.
fn has(list: &[Str], word: &str) -> bool {
    matches!(list, [all] if all == ALL) || list.iter().any(|own| own == word)
}

impl ResourceRule {
    fn means(&self, asked: &Asked<'_>) -> bool {
        let in_place = if asked.namespace.is_empty() {
            self.cluster_scope
        } else {
            has(&self.namespaces, asked.namespace)
        };
        in_place
            && has(&self.verbs, asked.verb)
            && has(&self.api_groups, asked.kind.group())
            && self.names(asked.kind.plural(), asked.subresource)
    }

    /// Whether it names `pods`, or `pods/status` for a part of them.
    fn names(&self, plural: &str, subresource: &str) -> bool {
        matches!(&*self.resources, [all] if all == ALL)
            || self.resources.iter().any(|own| match own.strip_prefix(plural) {
                Some("") => subresource.is_empty(),
                Some(part) => part.strip_prefix('/') == Some(subresource),
                None => false,
            })
    }
}

/// What a PriorityLevelConfiguration says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in super::super) struct LevelSpec {
    /// Its calls never wait.
    pub(super) is_exempt: bool,
    pub(super) shares: u32,
    pub(super) lendable_percent: u32,
    /// None: as much as there is.
    pub(super) borrowing_percent: Option<u32>,
    /// None: who finds no seat is sent away.
    pub(super) queuing: Option<Queuing>,
}

/// The queues of a level.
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
    limited: Limited,
    exempt: Limited,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Limited {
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
    /// The name and the rules of a level; none for other objects.
    pub(super) fn of(object: &Object) -> Option<(Str, LevelSpec)> {
        if object.kind() != Kind::PriorityLevelConfiguration {
            return None;
        }
        let fields: LevelFields = spec(object);
        let is_exempt = fields.kind == "Exempt";
        let (own, usual) = if is_exempt { (fields.exempt, 0) } else { (fields.limited, 30) };
        let queues = own.limit_response.kind == "Queue";
        let spec = LevelSpec {
            is_exempt,
            shares: own.nominal_concurrency_shares.unwrap_or(usual),
            lendable_percent: own.lendable_percent.unwrap_or(0).min(100),
            borrowing_percent: own.borrowing_limit_percent,
            queuing: queues.then(|| own.limit_response.queuing.unwrap_or_default()),
        };
        Some((object.meta().name.clone(), spec))
    }
}
