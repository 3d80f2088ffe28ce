//! Exercise rules that check a user's permissions against the cluster's RBAC policy.
//!
//! Rules are compared in the same way as in the API server's privilege escalation check. This covers every
//! verb, resource and subresource, including those matched by a wildcard.

use serde::Deserialize;
use serde_json::{Value, json};

use crate::api::rbac::{PolicyRule, RbacPolicy, RbacUser, RequestTarget, uncovered_rules};
use crate::api::{Kind, Object, Str};
use crate::kernel::OrderedSet;
use crate::observe::CommittedState;
use crate::runner::{build_rbac_policy, parse_rbac_target};
use crate::simulation_texts::{Key as _, Lang};

use super::object_fields::ObjectFields;
use crate::grader::grading_texts::GradingMessage;

/// The maximum number of permissions listed in a message.
const MAX_LISTED_RULES: usize = 4;
/// The group of callers without credentials.
const UNAUTHENTICATED: &str = "system:unauthenticated";

/// Requires a user to have all of these permissions.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "May")]
pub struct RequiredPermissions {
    user: String,
    grants: Vec<PermissionGrant>,
    #[serde(default)]
    groups: Vec<String>,
}

/// Requires a user to have no permissions beyond these and the defaults for all users.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "MayOnly")]
pub struct AllowedPermissions {
    pub(crate) user: String,
    grants: Vec<PermissionGrant>,
    #[serde(default)]
    groups: Vec<String>,
}

/// Permissions in one namespace, or cluster-wide if `namespace` is empty.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Grant")]
struct PermissionGrant {
    namespace: String,
    #[serde(default)]
    verbs: Vec<String>,
    #[serde(default)]
    resources: Vec<String>,
    #[serde(default)]
    names: Vec<String>,
    /// A default ClusterRole, such as `view`.
    #[serde(default)]
    role: Option<String>,
}

fn to_strs(all: &[String]) -> Vec<Str> {
    all.iter().map(|word| word.as_str().into()).collect()
}

impl PermissionGrant {
    fn rules(&self) -> Vec<PolicyRule> {
        let rule = |target: &String| {
            let mut rule = PolicyRule { verbs: to_strs(&self.verbs), ..PolicyRule::default() };
            match parse_rbac_target(target) {
                RequestTarget::Url(url) => rule.non_resource_urls = vec![url.into()],
                RequestTarget::Resource { group, resource, subresource, .. } => {
                    let resource = format!("{resource}/{subresource}");
                    rule.resources = vec![resource.trim_end_matches('/').into()];
                    (rule.api_groups, rule.resource_names) =
                        (vec![group.into()], to_strs(&self.names));
                }
            }
            rule
        };
        let from_role = self.role.as_ref().and_then(|role| {
            let binding = json!({
                "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
                "metadata": {"name": role}, "roleRef": {"kind": "ClusterRole", "name": role},
            });
            RbacPolicy::usual().given(&Object::from_json(Kind::ClusterRoleBinding, binding).ok()?)
        });
        self.resources
            .iter()
            .map(rule)
            .chain(from_role.into_iter().flat_map(|grant| grant.2))
            .collect()
    }
}

/// The rules that a user has in a namespace.
fn rules_for_user(
    policy: &RbacPolicy,
    (name, groups): (&str, &[String]),
    namespace: &str,
) -> Vec<PolicyRule> {
    let mut groups = to_strs(groups);
    let is_anonymous =
        name == "system:anonymous" || groups.iter().any(|group| group == UNAUTHENTICATED);
    groups.push(if is_anonymous { UNAUTHENTICATED } else { "system:authenticated" }.into());
    if let Some((account_namespace, _)) =
        name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':'))
    {
        groups.extend([
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{account_namespace}").into(),
        ]);
    }
    policy
        .rules(RbacUser { name, groups: &groups }, namespace)
        .map(|(_, rule)| rule.clone())
        .collect()
}

/// Splits `granted` into individual permissions, and returns those that `owned` does not cover.
fn extra_rules(owned: &[PolicyRule], granted: &[PolicyRule]) -> Vec<PolicyRule> {
    let new: Vec<PolicyRule> =
        granted.iter().filter(|rule| !owned.contains(rule)).cloned().collect();
    let mut rules = uncovered_rules(owned, &new);
    rules.retain(|rule| !is_idle(rule));
    rules
}

/// Whether a single rule has no effect because its API group lacks the resource, such as `deployments` in the
/// core group. Always false for a group with a dot, to which a CustomResourceDefinition can add any resource.
fn is_idle(rule: &PolicyRule) -> bool {
    let ([group], [path]) = (&rule.api_groups[..], &rule.resources[..]) else { return false };
    let name = path.split('/').next().unwrap_or_default();
    let is_served = matches!(
        parse_rbac_target(name),
        RequestTarget::Resource { group: served, resource, .. } if *group == served && resource == name
    );
    !is_served && name != "*" && !group.contains(['.', '*'])
}

/// Formats rules as `get secrets, patch deployments.apps (-n shop)`. Returns `None` if there are none.
fn format_rules(rules: &[PolicyRule], namespace: &str) -> Option<String> {
    let format_rule = |rule: &PolicyRule| {
        let words = rule.verbs.iter().chain(&rule.resources).chain(&rule.non_resource_urls);
        let text = words.map(Str::as_str).collect::<Vec<_>>().join(" ");
        match rule.api_groups.first().filter(|group| !group.is_empty()) {
            Some(group) if text.contains('/') => text.replacen('/', &format!(".{group}/"), 1),
            Some(group) => format!("{text}.{group}"),
            None => text,
        }
    };
    let parts: Vec<String> = rules.iter().take(MAX_LISTED_RULES).map(format_rule).collect();
    let more = if rules.len() > MAX_LISTED_RULES { ", …" } else { "" };
    let scope = if namespace.is_empty() { "-A".to_owned() } else { format!("-n {namespace}") };
    (!rules.is_empty()).then(|| format!("{}{more} ({scope})", parts.join(", ")))
}

impl RequiredPermissions {
    pub(crate) fn find_violation(&self, model: &CommittedState, lang: Lang) -> Option<String> {
        let policy = build_rbac_policy(model);
        let rules = self.grants.iter().find_map(|grant| {
            let owned = rules_for_user(&policy, (&self.user, &self.groups), &grant.namespace);
            format_rules(&uncovered_rules(&owned, &grant.rules()), &grant.namespace)
        })?;
        Some(
            GradingMessage::MissingPermission.fill(lang, &[("user", &self.user), ("what", &rules)]),
        )
    }
}

impl AllowedPermissions {
    pub(crate) fn find_violation(&self, model: &CommittedState, lang: Lang) -> Option<String> {
        let (policy, user) =
            (build_rbac_policy(model), (self.user.as_str(), self.groups.as_slice()));
        let bound = model.keys(Kind::RoleBinding).map(|key| key.namespace.as_str());
        let namespaces: OrderedSet<&str> = bound.chain([""]).collect();
        let rules = namespaces.iter().find_map(|namespace| {
            let grants = self
                .grants
                .iter()
                .filter(|grant| grant.namespace.is_empty() || grant.namespace == *namespace);
            let mut allowed = rules_for_user(RbacPolicy::usual(), user, namespace);
            allowed.extend(grants.flat_map(PermissionGrant::rules));
            format_rules(
                &extra_rules(&allowed, &rules_for_user(&policy, user, namespace)),
                namespace,
            )
        })?;
        Some(GradingMessage::ExtraPermission.fill(lang, &[("user", &self.user), ("what", &rules)]))
    }
}

/// The user name and groups of a binding's subject.
fn subject_identity(subject: &Value, namespace: &str) -> (String, Vec<String>) {
    let word = |field: &str| subject.get(field).and_then(Value::as_str).unwrap_or_default();
    let name = word("name").to_owned();
    match word("kind") {
        "Group" => (String::new(), vec![name]),
        "ServiceAccount" => {
            let account_namespace =
                Some(word("namespace")).filter(|name| !name.is_empty()).unwrap_or(namespace);
            (format!("system:serviceaccount:{account_namespace}:{name}"), Vec::new())
        }
        _ => (name, Vec::new()),
    }
}

/// Whether the roles and bindings among two lists of objects give every subject the same permissions.
pub(super) fn grant_the_same(before: &[ObjectFields], after: &[ObjectFields]) -> bool {
    let policies =
        [before, after].map(|objects| RbacPolicy::of(objects.iter().map(|object| &object.source)));
    let mut bindings =
        before.iter().chain(after).filter(|object| policies[0].given(&object.source).is_some());
    bindings.all(|binding| {
        let (json, namespace) = (binding.source.to_json(), binding.key.namespace.as_str());
        json["subjects"].as_array().into_iter().flatten().all(|subject| {
            let (user, groups) = subject_identity(subject, namespace);
            let [old, new] = policies
                .each_ref()
                .map(|policy| rules_for_user(policy, (&user, &groups), namespace));
            extra_rules(&old, &new).is_empty() && extra_rules(&new, &old).is_empty()
        })
    })
}

/// Describes a permission that a subject did not have in `before`. Unchanged bindings are checked too,
/// because their roles can grow, including by aggregation.
pub(super) fn find_gained_permissions(
    before: &RbacPolicy,
    model: &CommittedState,
    is_bounded: &dyn Fn(&str) -> bool,
    lang: Lang,
) -> Option<String> {
    let policy = build_rbac_policy(model);
    let kinds = [Kind::ClusterRoleBinding, Kind::RoleBinding];
    kinds.into_iter().flat_map(|kind| model.all(kind)).find_map(|binding| {
        let (granted, namespace) = (policy.given(binding)?.2, binding.meta().namespace.as_str());
        let json = binding.to_json();
        json.get("subjects")?.as_array()?.iter().find_map(|subject| {
            let (user, groups) = subject_identity(subject, namespace);
            if groups.is_empty() && is_bounded(&user) {
                return None;
            }
            let owned = rules_for_user(before, (&user, &groups), namespace);
            let rules = format_rules(&extra_rules(&owned, &granted), namespace)?;
            let name = groups.first().unwrap_or(&user);
            Some(GradingMessage::ExtraPermission.fill(lang, &[("user", name), ("what", &rules)]))
        })
    })
}
