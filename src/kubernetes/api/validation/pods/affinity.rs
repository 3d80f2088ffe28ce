//! Validates a pod's node affinity, inter-pod affinity and topology spread constraints.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateAffinity`
//! `validateTopologySpreadConstraints`.

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{NodeAffinity, NodeSelector, TopologySpreadConstraint};
use crate::api::pod_affinity::{PodAffinity, PodAffinityTerm};
use crate::api::{LabelSelector, Operator, PodSpec, Str};

use crate::validation::FieldError;
use crate::validation::object_meta::{check_dns_label, check_label_key};
use crate::validation::selector::{check_node_term, check_selector};

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";

pub(crate) fn check_affinity(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(affinity) = &spec.affinity else { return };
    let base = format!("{path}.affinity");
    if let Some(nodes) = &affinity.node_affinity {
        check_node_affinity(nodes, &format!("{base}.nodeAffinity"), errors);
    }
    for (field, rule) in
        [("podAffinity", &affinity.pod_affinity), ("podAntiAffinity", &affinity.pod_anti_affinity)]
    {
        if let Some(rule) = rule {
            check_pod_affinity(rule, &format!("{base}.{field}"), errors);
        }
    }
}

fn check_node_affinity(affinity: &NodeAffinity, base: &str, errors: &mut Vec<FieldError>) {
    if let Some(required) = &affinity.required_during_scheduling_ignored_during_execution {
        check_node_selector(required, &format!("{base}.{REQUIRED}"), errors);
    }
    let preferred = &affinity.preferred_during_scheduling_ignored_during_execution;
    for (index, term) in preferred.iter().enumerate() {
        let at = format!("{base}.{PREFERRED}[{index}]");
        check_weight(term.weight, &at, errors);
        check_node_term(&term.preference, false, &format!("{at}.preference"), errors);
    }
}

/// Validates the node selector of a pod or volume.
pub(crate) fn check_node_selector(
    selector: &NodeSelector,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let path = format!("{path}.nodeSelectorTerms");
    if selector.node_selector_terms.is_empty() {
        let detail = "must have at least one node selector term";
        errors.push(FieldError::required(path.clone(), detail));
    }
    for (index, term) in selector.node_selector_terms.iter().enumerate() {
        check_node_term(term, true, &format!("{path}[{index}]"), errors);
    }
}

fn check_weight(weight: i32, path: &str, errors: &mut Vec<FieldError>) {
    if !(1..=100).contains(&weight) {
        let detail = "must be in the range 1-100";
        errors.push(FieldError::invalid(format!("{path}.weight"), weight.to_string(), detail));
    }
}

fn check_pod_affinity(rule: &PodAffinity, base: &str, errors: &mut Vec<FieldError>) {
    for (index, term) in rule.required_during_scheduling_ignored_during_execution.iter().enumerate()
    {
        check_pod_affinity_term(term, &format!("{base}.{REQUIRED}[{index}]"), errors);
    }
    for (index, preferred) in
        rule.preferred_during_scheduling_ignored_during_execution.iter().enumerate()
    {
        let at = format!("{base}.{PREFERRED}[{index}]");
        check_weight(preferred.weight, &at, errors);
        check_pod_affinity_term(
            &preferred.pod_affinity_term,
            &format!("{at}.podAffinityTerm"),
            errors,
        );
    }
}

fn check_pod_affinity_term(term: &PodAffinityTerm, path: &str, errors: &mut Vec<FieldError>) {
    for (field, selector) in
        [("labelSelector", &term.label_selector), ("namespaceSelector", &term.namespace_selector)]
    {
        if let Some(selector) = selector {
            check_selector(selector, &format!("{path}.{field}"), errors);
        }
    }
    for namespace in term.namespaces.iter().filter(|name| !is_dns1123_label(name)) {
        check_dns_label(format!("{path}.namespace"), namespace, errors);
    }
    let selector = term.label_selector.as_ref();
    for (field, keys, exclusive) in [
        ("matchLabelKeys", &term.match_label_keys, true),
        ("mismatchLabelKeys", &term.mismatch_label_keys, false),
    ] {
        check_label_keys(keys, (selector, exclusive), &format!("{path}.{field}"), errors);
    }
    for (index, key) in term.match_label_keys.iter().enumerate() {
        if term.mismatch_label_keys.contains(key) {
            let detail = "exists in both matchLabelKeys and mismatchLabelKeys";
            let path = format!("{path}.matchLabelKeys[{index}]");
            errors.push(FieldError::invalid_text(path, key, detail));
        }
    }
    let path = format!("{path}.topologyKey");
    if term.topology_key.is_empty() {
        errors.push(FieldError::required(path, "can not be empty"));
    } else {
        check_label_key(&term.topology_key, &path, errors);
    }
}

/// Validates `matchLabelKeys` or `mismatchLabelKeys`.
///
/// Upstream merges one requirement per key into the selector before validation, so selectors from a real
/// cluster already contain it. If `exclusive`, any other requirement on the key is an error.
pub(crate) fn check_label_keys(
    keys: &[Str],
    (selector, exclusive): (Option<&LabelSelector>, bool),
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    if !keys.is_empty() && selector.is_none() {
        let detail = "must not be specified when labelSelector is not set";
        return errors.push(FieldError::forbidden(path, detail));
    }
    for (index, key) in keys.iter().enumerate() {
        let at = format!("{path}[{index}]");
        check_label_key(key, &at, errors);
        let Some(selector) = selector.filter(|_| exclusive) else { continue };
        let for_key = || selector.match_expressions.iter().filter(|expr| expr.key == *key);
        let is_merged =
            for_key().any(|expr| expr.operator == Operator::In && expr.values.len() == 1);
        let count = for_key().count() + usize::from(selector.match_labels.get(key).is_some());
        if count > usize::from(is_merged) || keys[..index].contains(key) {
            let detail = "exists in both matchLabelKeys and labelSelector";
            errors.push(FieldError::invalid_text(at, key, detail));
        }
    }
}

pub(crate) fn check_topology_spread(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let constraints = &spec.topology_spread_constraints;
    for (index, constraint) in constraints.iter().enumerate() {
        check_spread_constraint(constraint, (path, index), errors);
        let same = |other: &TopologySpreadConstraint| {
            other.topology_key == constraint.topology_key
                && other.when_unsatisfiable == constraint.when_unsatisfiable
        };
        // Upstream reports the first of two duplicates.
        if constraints[index + 1..].iter().any(same) {
            let value =
                format!("{{{}, {}}}", constraint.topology_key, constraint.when_unsatisfiable);
            let pair = "{topologyKey, whenUnsatisfiable}";
            let path = format!("{path}.topologySpreadConstraints[{index}].{pair}");
            errors.push(FieldError::duplicate(path, &value));
        }
    }
}

fn check_spread_constraint(
    constraint: &TopologySpreadConstraint,
    (path, index): (&str, usize),
    errors: &mut Vec<FieldError>,
) {
    let at = |field: &str| format!("{path}.topologySpreadConstraints[{index}].{field}");
    if constraint.max_skew <= 0 {
        let value = constraint.max_skew.to_string();
        errors.push(FieldError::invalid(at("maxSkew"), value, "must be greater than zero"));
    }
    if constraint.topology_key.is_empty() {
        errors.push(FieldError::required(at("topologyKey"), "can not be empty"));
    }
    let allowed = ["DoNotSchedule", "ScheduleAnyway"];
    if !allowed.contains(&constraint.when_unsatisfiable.as_str()) {
        let value = &constraint.when_unsatisfiable;
        errors.push(FieldError::not_supported(at("whenUnsatisfiable"), value, &allowed));
    }
    if let Some(domains) = constraint.min_domains {
        let action = &constraint.when_unsatisfiable;
        if domains <= 0 {
            let detail = "must be greater than zero";
            errors.push(FieldError::invalid(at("minDomains"), domains.to_string(), detail));
        }
        if action != "DoNotSchedule" {
            let detail =
                format!("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not {action}");
            errors.push(FieldError::invalid(at("minDomains"), domains.to_string(), &detail));
        }
    }
    for (field, policy) in [
        ("nodeAffinityPolicy", &constraint.node_affinity_policy),
        ("nodeTaintsPolicy", &constraint.node_taints_policy),
    ] {
        let allowed = ["Honor", "Ignore"];
        if let Some(policy) = policy.as_ref().filter(|policy| !allowed.contains(&policy.as_str())) {
            errors.push(FieldError::not_supported(at(field), policy, &allowed));
        }
    }
    if let Some(selector) = &constraint.label_selector {
        check_selector(selector, &at("labelSelector"), errors);
    }
    let selector = (constraint.label_selector.as_ref(), true);
    check_label_keys(&constraint.match_label_keys, selector, &at("matchLabelKeys"), errors);
}
