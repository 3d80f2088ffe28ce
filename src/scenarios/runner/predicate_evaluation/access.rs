//! Evaluates `can` and `who_can` against the stored roles and bindings.

use crate::api::rbac::{RbacPolicy, RbacUser, RoleBinding};
use crate::api::{Kind, Object, Str};
use crate::kernel::OrderedSet;
use crate::observe::CommittedState;
use crate::scenario::expect::predicate::{AccessCheck, WhoCan};

use super::Evaluation;
use super::resource_names::{DEFINING_KINDS, ResolvedTarget};

/// The current RBAC policy.
pub fn build_rbac_policy(model: &CommittedState) -> RbacPolicy {
    let kinds = [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
    RbacPolicy::stored(kinds.into_iter().flat_map(|kind| model.all(kind)))
}

fn resolve<'a>(resource: &'a str, model: &'a CommittedState) -> ResolvedTarget<'a> {
    let objects: Vec<&Object> =
        DEFINING_KINDS.into_iter().flat_map(|kind| model.all(kind)).collect();
    ResolvedTarget::new(resource, &objects)
}

/// Parses a service account's user name into its namespace and name.
pub(crate) fn service_account_of(user: &str) -> Option<(&str, &str)> {
    user.strip_prefix("system:serviceaccount:")?.split_once(':')
}

/// Checks an RBAC permission, answering `yes` or `no` like `kubectl auth can-i`.
///
/// Source of the groups: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
pub fn check_access(spec: &AccessCheck, model: &CommittedState) -> (bool, String) {
    const MASTERS: &str = "system:masters";
    let mut groups: Vec<Str> = spec.groups.iter().map(|group| group.as_str().into()).collect();
    if groups.iter().any(|group| group == MASTERS) {
        return (true, format!("yes: {MASTERS}"));
    }
    if let Some((namespace, _)) = service_account_of(&spec.user) {
        groups.extend([
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{namespace}").into(),
        ]);
    }
    let is_authenticated = spec.user != "system:anonymous";
    groups.push(
        if is_authenticated { "system:authenticated" } else { "system:unauthenticated" }.into(),
    );
    let resolved = resolve(&spec.resource, model).with_name(&spec.name);
    let (policy, caller) =
        (build_rbac_policy(model), RbacUser { name: &spec.user, groups: &groups });
    let found =
        policy.allows(caller, resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    (found.is_some(), found.map_or("no".to_owned(), |binding| format!("yes: {binding}")))
}

/// Every subject that has a permission, with the binding that grants it.
pub fn find_grants(spec: &WhoCan, model: &CommittedState) -> Vec<(String, RoleBinding)> {
    let (policy, resolved) = (build_rbac_policy(model), resolve(&spec.resource, model));
    let grants = policy.who_can(resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    grants.into_iter().map(|(subject, binding)| (identity_of(&subject), binding.clone())).collect()
}

/// Whether exactly the listed subjects have a permission, ignoring default bindings.
pub(super) fn check_permitted_subjects(spec: &WhoCan, model: &CommittedState) -> Evaluation {
    let (policy, resolved) = (build_rbac_policy(model), resolve(&spec.resource, model));
    let found = policy.who_else_can(resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    let found: OrderedSet<String> = found.iter().map(|(subject, _)| identity_of(subject)).collect();
    let expected: OrderedSet<String> =
        spec.are.iter().map(|subject| identity_of(subject)).collect();
    (found == expected, found.into_iter().collect::<Vec<_>>().join(", "))
}

/// Normalizes a subject. A binding can name a service account as a `User`, so that form is converted to
/// `serviceaccount/<namespace>/<name>`.
fn identity_of(subject: &str) -> String {
    match subject.strip_prefix("user/").and_then(service_account_of) {
        Some((namespace, name)) => format!("serviceaccount/{namespace}/{name}"),
        None => subject.to_owned(),
    }
}
