//! Evaluates `can` and `who_can` against the stored roles and bindings.

use crate::api::rbac::{RbacPolicy, RbacUser, RoleBinding};
use crate::api::{Kind, Object, Str};
use crate::kernel::OrderedSet;
use crate::observe::CommittedState;
use crate::observed_value::ObservedValue;
use crate::scenario::expect::predicate::{AccessCheck, WhoCan};
use crate::scenario::expect::subject::Subject;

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

/// Checks an RBAC permission, answering `yes` or `no` like `kubectl auth can-i`.
///
/// Source of the groups: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
pub fn check_access(spec: &AccessCheck, model: &CommittedState) -> (bool, String) {
    let evaluation = evaluate_access(spec, model);
    (evaluation.holds, evaluation.observed.to_string())
}

pub(super) fn evaluate_access(spec: &AccessCheck, model: &CommittedState) -> Evaluation {
    const MASTERS: &str = "system:masters";
    let subject = Subject::read(&spec.user);
    let user = subject.user_name().unwrap_or_default();
    let mut groups: Vec<Str> = spec.groups.iter().map(|group| group_name(group).into()).collect();
    if let Subject::Group(name) = subject {
        groups.push(name.into());
    }
    if groups.iter().any(|group| group == MASTERS) {
        return Evaluation::new(true, ObservedValue::Grant(Some(MASTERS.to_owned())));
    }
    if let Subject::ServiceAccount { namespace, .. } = subject {
        groups.extend([
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{namespace}").into(),
        ]);
    }
    let is_authenticated =
        user != "system:anonymous" && subject != Subject::Group("system:unauthenticated");
    groups.push(
        if is_authenticated { "system:authenticated" } else { "system:unauthenticated" }.into(),
    );
    let resolved = resolve(&spec.resource, model).with_name(&spec.name);
    let (policy, caller) = (build_rbac_policy(model), RbacUser { name: &user, groups: &groups });
    let found =
        policy.allows(caller, resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    Evaluation::new(found.is_some(), ObservedValue::Grant(found.map(|binding| binding.to_string())))
}

/// Every subject that has a permission, with the binding that grants it.
pub fn find_grants(spec: &WhoCan, model: &CommittedState) -> Vec<(String, RoleBinding)> {
    let (policy, resolved) = (build_rbac_policy(model), resolve(&spec.resource, model));
    let grants = policy.who_can(resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    grants
        .into_iter()
        .map(|(subject, binding)| (Subject::read(&subject).to_string(), binding.clone()))
        .collect()
}

/// Whether exactly the listed subjects have a permission, ignoring default bindings.
pub(super) fn check_permitted_subjects(spec: &WhoCan, model: &CommittedState) -> Evaluation {
    let (policy, resolved) = (build_rbac_policy(model), resolve(&spec.resource, model));
    let found = policy.who_else_can(resolved.scope(&spec.namespace), (&spec.verb, resolved.target));
    let found: OrderedSet<String> =
        found.iter().map(|(subject, _)| Subject::read(subject).to_string()).collect();
    let expected: OrderedSet<String> =
        spec.are.iter().map(|subject| Subject::read(subject).to_string()).collect();
    Evaluation::new(found == expected, ObservedValue::Subjects(found.into_iter().collect()))
}

/// The name of a group that is written as `dev` or `group/dev`.
fn group_name(text: &str) -> &str {
    if let Ok(Subject::Group(name)) = Subject::parse(text) { name } else { text }
}
