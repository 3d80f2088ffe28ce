//! Checks that the verb and the resource of a permission query exist. RBAC denies an unknown verb or resource
//! without an error, so a typo would go unnoticed.

use crate::api::Object;
use crate::api::rbac::RequestTarget;
use crate::predicate_evaluation::resource_names::{
    DEFINING_KINDS, ResolvedTarget, resource_types, role_rules, strings, subresources_of,
};
use crate::run::Run;
use crate::verdict::Untested;

use super::known_names::{RESOURCE_VERBS, URL_VERBS};
use super::messages::{UNKNOWN_RESOURCE, UNKNOWN_SUBRESOURCE, UNKNOWN_VERB};
use super::object_history::ObjectHistory;
use super::predicates::suggests_typo;

/// Reports a verb or a resource that is not built into Kubernetes and appears in no CRD or role of the run.
pub fn find_unknown_permission(verb: &str, resource: &str, run: &Run) -> Option<Untested> {
    let history = ObjectHistory::new(run)?;
    let objects: Vec<&Object> =
        DEFINING_KINDS.into_iter().flat_map(|kind| history.of_kind(kind)).collect();
    let resolved = ResolvedTarget::new(resource, &objects);
    let rules = role_rules(&objects);
    let RequestTarget::Resource { group, resource: plural, subresource, name } = resolved.target
    else {
        return UNKNOWN_VERB.unless_known(verb, URL_VERBS.split(' '));
    };
    let verbs =
        RESOURCE_VERBS.split(' ').chain(rules.iter().flat_map(|rule| strings(&rule["verbs"])));
    if let Some(found) = UNKNOWN_VERB.unless_known(verb, verbs) {
        return Some(found);
    }
    let is_in_role = rules.iter().any(|rule| {
        strings(&rule["apiGroups"]).any(|other| other == group || other == "*")
            && strings(&rule["resources"]).any(|other| other.split('/').next() == Some(plural))
    });
    if resolved.served.is_none() && plural != "*" && !is_in_role {
        let qualify = |plural: &str, other: &str| {
            if group.is_empty() || other.is_empty() {
                plural.to_owned()
            } else {
                format!("{plural}.{other}")
            }
        };
        let known: Vec<String> = resource_types(&objects)
            .iter()
            .map(|found| qualify(found.plural, found.group))
            .collect();
        return UNKNOWN_RESOURCE
            .unless_known(&qualify(plural, group), known.iter().map(String::as_str));
    }
    if let Some(kind) = resolved.served.and_then(|found| found.kind).filter(|_| !name.is_empty()) {
        let in_roles = rules.iter().flat_map(|rule| strings(&rule["resourceNames"]));
        let names = history.of_kind(kind).map(|object| object.meta().name.as_str());
        // RBAC also authorizes requests for objects that do not exist, so report only a probable typo.
        let found = UNKNOWN_SUBRESOURCE.unless_known(name, names.chain(in_roles));
        return found.filter(|found| suggests_typo(name, found));
    }
    UNKNOWN_SUBRESOURCE
        .unless_known(subresource, subresources_of(plural, &objects).into_iter().chain([""]))
}
