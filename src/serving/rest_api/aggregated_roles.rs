//! Derives the rules of an aggregated ClusterRole when it is read.
//!
//! Simplified: upstream, a controller writes them, so the role also gets a new `resourceVersion`.
//! Source: kubernetes/kubernetes:pkg/controller/clusterroleaggregation/clusterroleaggregation_controller.go.

use std::collections::BTreeSet;

use prova_api::{Kind, LabelSelector, Object, json_deserializer};
use serde_json::Value;

use crate::RestContext;

fn selectors(role: &Object) -> Option<Vec<LabelSelector>> {
    json_deserializer::read(role.meta().rest.at("/aggregationRule/clusterRoleSelectors")?).ok()
}

/// Sets `rules` in the served JSON if the object is an aggregated ClusterRole.
pub(crate) fn fill_rules(env: RestContext<'_>, object: &Object, served: &mut Value) {
    if object.kind() != Kind::ClusterRole || selectors(object).is_none() {
        return;
    }
    let mut roles = env.sim.world().stored(Kind::ClusterRole);
    roles.extend(env.sim.world().implied_role().cloned());
    let (mut pending, mut visited, mut rules) = (vec![object], BTreeSet::new(), Vec::new());
    while let Some(role) = pending.pop() {
        if !visited.insert(&role.meta().name) {
            continue;
        }
        if let Some(selectors) = selectors(role) {
            for selector in selectors.iter().rev() {
                pending.extend(
                    roles.iter().rev().filter(|part| selector.matches(&part.meta().labels)),
                );
            }
            continue;
        }
        for rule in role.meta().rest.get("rules").and_then(Value::as_array).into_iter().flatten() {
            if !rules.contains(rule) {
                rules.push(rule.clone());
            }
        }
    }
    served["rules"] = if rules.is_empty() { Value::Null } else { rules.into() };
}
