//! Explains a denial: the authorizers and rules that were checked, and a role that would suffice.

use crate::api::Str;
use crate::wire::observer_notes::Denial;

use super::super::authenticate::{Class, Identity};
use super::{Attributes, Rights};

/// Verbs for which the name of an object says nothing, since the call has none.
const OF_MANY: [&str; 4] = ["list", "watch", "create", "deletecollection"];

/// Adds to a denial who was asked, the rules that the caller has, and the smallest role that would do.
pub(in super::super) fn evidence(
    denial: &mut Denial,
    who: &Identity,
    what: &Attributes<'_>,
    rights: &Rights<'_>,
) {
    denial.asked = rights.ask(who, what).map(|(name, said)| (name, said.word())).collect();
    if let Some(policy) = rights.policy {
        let rules = policy.rules(who.caller(), what.namespace);
        let rules = rules.map(|(by, rule)| (by.to_string().into(), rule.to_string().into()));
        denial.rules = rules.collect();
    }
    if who.class != Class::Node {
        denial.enough = enough(what);
    }
}

/// The smallest role, as kubectl makes it: `kubectl create role … --verb=patch
/// --resource=deployments.apps/scale --resource-name=web -n shop`.
fn enough(what: &Attributes<'_>) -> Str {
    let Attributes { verb, resource, subresource, namespace, name, .. } = *what;
    let (kind, place) = if namespace.is_empty() {
        ("clusterrole", String::new())
    } else {
        ("role", format!(" -n {namespace}"))
    };
    let group = if resource.group.is_empty() { "" } else { "." };
    let part = if subresource.is_empty() { "" } else { "/" };
    let resource = format!("{}{group}{}{part}{subresource}", resource.plural, resource.group);
    let name = if name.is_empty() || OF_MANY.contains(&verb) && subresource.is_empty() {
        String::new()
    } else {
        format!(" --resource-name={name}")
    };
    arcstr::format!("kubectl create {kind} NAME --verb={verb} --resource={resource}{name}{place}")
}
