//! Rules on what a user may do, held against the cluster's RBAC policy.
//!
//! Rules are compared as the API server does to prevent escalation. That covers every verb, resource
//! and subresource, also those behind a wildcard.

use serde::Deserialize;
use serde_json::{Value, json};

use crate::api::rbac::{PolicyRule, RbacPolicy, RbacUser, RequestTarget, uncovered_rules};
use crate::api::{Kind, Object, Str};
use crate::kernel::OrderedSet;
use crate::lab::{policy_of, rule_target};
use crate::observe::Model;
use crate::texts::{Key as _, Lang};

use super::grading_texts::Grading;

/// How many permissions a sentence lists.
const LISTED: usize = 4;
/// The group of callers without credentials.
const UNAUTHENTICATED: &str = "system:unauthenticated";

/// A user has all of these permissions.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct May {
    user: String,
    grants: Vec<Grant>,
    #[serde(default)]
    groups: Vec<String>,
}

/// A user has no permissions but these, and those that every user has.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct MayOnly {
    pub(super) user: String,
    grants: Vec<Grant>,
    #[serde(default)]
    groups: Vec<String>,
}

/// Permissions in one namespace; the empty name is the whole cluster.
#[derive(Clone, Debug, PartialEq, Deserialize)]
struct Grant {
    namespace: String,
    #[serde(default)]
    verbs: Vec<String>,
    #[serde(default)]
    resources: Vec<String>,
    #[serde(default)]
    names: Vec<String>,
    /// A ClusterRole that every cluster has, such as `view`.
    #[serde(default)]
    role: Option<String>,
}

fn words(all: &[String]) -> Vec<Str> {
    all.iter().map(|word| word.as_str().into()).collect()
}

impl Grant {
    fn rules(&self) -> Vec<PolicyRule> {
        let rule = |written: &String| {
            let mut rule = PolicyRule { verbs: words(&self.verbs), ..PolicyRule::default() };
            match rule_target(written) {
                RequestTarget::Url(url) => rule.non_resource_urls = vec![url.into()],
                RequestTarget::Resource { group, resource, subresource, .. } => {
                    let resource = format!("{resource}/{subresource}");
                    rule.resources = vec![resource.trim_end_matches('/').into()];
                    (rule.api_groups, rule.resource_names) =
                        (vec![group.into()], words(&self.names));
                }
            }
            rule
        };
        let of_role = self.role.as_ref().and_then(|role| {
            let binding = json!({
                "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
                "metadata": {"name": role}, "roleRef": {"kind": "ClusterRole", "name": role},
            });
            RbacPolicy::usual().given(&Object::from_json(Kind::ClusterRoleBinding, binding).ok()?)
        });
        self.resources.iter().map(rule).chain(of_role.into_iter().flat_map(|it| it.2)).collect()
    }
}

/// The rules that a user has in a namespace.
fn rules_of(
    policy: &RbacPolicy,
    (name, groups): (&str, &[String]),
    namespace: &str,
) -> Vec<PolicyRule> {
    let mut groups = words(groups);
    let is_anonymous = name == "system:anonymous" || groups.iter().any(|it| it == UNAUTHENTICATED);
    groups.push(if is_anonymous { UNAUTHENTICATED } else { "system:authenticated" }.into());
    if let Some((home, _)) =
        name.strip_prefix("system:serviceaccount:").and_then(|it| it.split_once(':'))
    {
        groups.extend([
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{home}").into(),
        ]);
    }
    policy
        .rules(RbacUser { name, groups: &groups }, namespace)
        .map(|(_, rule)| rule.clone())
        .collect()
}

/// `get secrets, delete pods (-n shop)`; none if there are no rules.
fn listed(rules: &[PolicyRule], namespace: &str) -> Option<String> {
    let one = |rule: &PolicyRule| {
        let words = rule.verbs.iter().chain(&rule.resources).chain(&rule.non_resource_urls);
        words.map(Str::as_str).collect::<Vec<_>>().join(" ")
    };
    let shown: Vec<String> = rules.iter().take(LISTED).map(one).collect();
    let more = if rules.len() > LISTED { ", …" } else { "" };
    let place = if namespace.is_empty() { "-A".to_owned() } else { format!("-n {namespace}") };
    (!rules.is_empty()).then(|| format!("{}{more} ({place})", shown.join(", ")))
}

impl May {
    pub(super) fn objection(&self, model: &Model, lang: Lang) -> Option<String> {
        let policy = policy_of(model);
        let what = self.grants.iter().find_map(|grant| {
            let owned = rules_of(&policy, (&self.user, &self.groups), &grant.namespace);
            listed(&uncovered_rules(&owned, &grant.rules()), &grant.namespace)
        })?;
        Some(Grading::MayNot.fill(lang, &[("user", &self.user), ("what", &what)]))
    }
}

impl MayOnly {
    pub(super) fn objection(&self, model: &Model, lang: Lang) -> Option<String> {
        let (policy, user) = (policy_of(model), (self.user.as_str(), self.groups.as_slice()));
        let bound = model.keys(Kind::RoleBinding).map(|key| key.namespace.as_str());
        let namespaces: OrderedSet<&str> = bound.chain([""]).collect();
        let what = namespaces.iter().find_map(|namespace| {
            let grants = self
                .grants
                .iter()
                .filter(|it| it.namespace.is_empty() || it.namespace == *namespace);
            let mut allowed = rules_of(RbacPolicy::usual(), user, namespace);
            allowed.extend(grants.flat_map(Grant::rules));
            listed(&uncovered_rules(&allowed, &rules_of(&policy, user, namespace)), namespace)
        })?;
        Some(Grading::MayAlso.fill(lang, &[("user", &self.user), ("what", &what)]))
    }
}

/// The user and the groups that a subject of a binding in a namespace stands for.
fn caller(subject: &Value, namespace: &str) -> (String, Vec<String>) {
    let word = |field: &str| subject.get(field).and_then(Value::as_str).unwrap_or_default();
    let name = word("name").to_owned();
    match word("kind") {
        "Group" => (String::new(), vec![name]),
        "ServiceAccount" => {
            let home = Some(word("namespace")).filter(|it| !it.is_empty()).unwrap_or(namespace);
            (format!("system:serviceaccount:{home}:{name}"), Vec::new())
        }
        _ => (name, Vec::new()),
    }
}

/// What a binding gives to a subject who did not have it `before`. All bindings are read, because a
/// role can grow under one that is unchanged, also by aggregation.
pub(super) fn gained(
    before: &RbacPolicy,
    model: &Model,
    is_bounded: &dyn Fn(&str) -> bool,
    lang: Lang,
) -> Option<String> {
    let policy = policy_of(model);
    let kinds = [Kind::ClusterRoleBinding, Kind::RoleBinding];
    kinds.into_iter().flat_map(|kind| model.all(kind)).find_map(|binding| {
        let (given, namespace) = (policy.given(binding)?.2, binding.meta().namespace.as_str());
        let json = binding.to_json();
        json.get("subjects")?.as_array()?.iter().find_map(|subject| {
            let (user, groups) = caller(subject, namespace);
            if groups.is_empty() && is_bounded(&user) {
                return None;
            }
            let owned = rules_of(before, (&user, &groups), namespace);
            let new: Vec<_> = given.iter().filter(|it| !owned.contains(it)).cloned().collect();
            let what = listed(&uncovered_rules(&owned, &new), namespace)?;
            let who = groups.first().unwrap_or(&user);
            Some(Grading::MayAlso.fill(lang, &[("user", who), ("what", &what)]))
        })
    })
}
