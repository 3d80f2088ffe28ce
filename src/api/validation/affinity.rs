//! Validates a pod's node affinity, inter-pod affinity and topology spread constraints.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateAffinity`
//! `validateTopologySpreadConstraints`.

use crate::api::name_syntax::is_dns1123_label;
use crate::api::pod::{NodeAffinity, NodeSelector, TopologySpreadConstraint};
use crate::api::pod_affinity::{PodAffinity, PodAffinityTerm};
use crate::api::{LabelSelector, Operator, PodSpec, Str};

use super::FieldError;
use super::object_meta::{check_key, no_label};
use super::selector::{check_node_term, check_selector};

const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED: &str = "preferredDuringSchedulingIgnoredDuringExecution";

/// Checks the affinity of a pod.
pub(super) fn check_affinity(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let Some(affinity) = &spec.affinity else { return };
    let base = format!("{path}.affinity");
    if let Some(nodes) = &affinity.node_affinity {
        check_nodes(nodes, &format!("{base}.nodeAffinity"), errors);
    }
    for (field, rule) in
        [("podAffinity", &affinity.pod_affinity), ("podAntiAffinity", &affinity.pod_anti_affinity)]
    {
        if let Some(rule) = rule {
            check_neighbours(rule, &format!("{base}.{field}"), errors);
        }
    }
}

fn check_nodes(affinity: &NodeAffinity, base: &str, errors: &mut Vec<FieldError>) {
    if let Some(required) = &affinity.required_during_scheduling_ignored_during_execution {
        check_node_selector(required, &format!("{base}.{REQUIRED}"), errors);
    }
    let preferred = &affinity.preferred_during_scheduling_ignored_during_execution;
    for (place, term) in preferred.iter().enumerate() {
        let at = format!("{base}.{PREFERRED}[{place}]");
        check_weight(term.weight, &at, errors);
        check_node_term(&term.preference, false, &format!("{at}.preference"), errors);
    }
}

/// Checks which nodes a pod or a volume can be on.
pub(crate) fn check_node_selector(
    selector: &NodeSelector,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let path = format!("{path}.nodeSelectorTerms");
    if selector.node_selector_terms.is_empty() {
        let why = "must have at least one node selector term";
        errors.push(FieldError::required(path.clone(), why));
    }
    for (place, term) in selector.node_selector_terms.iter().enumerate() {
        check_node_term(term, true, &format!("{path}[{place}]"), errors);
    }
}

fn check_weight(weight: i32, path: &str, errors: &mut Vec<FieldError>) {
    if !(1..=100).contains(&weight) {
        let why = "must be in the range 1-100";
        errors.push(FieldError::invalid(format!("{path}.weight"), weight.to_string(), why));
    }
}

fn check_neighbours(rule: &PodAffinity, base: &str, errors: &mut Vec<FieldError>) {
    for (place, term) in rule.required_during_scheduling_ignored_during_execution.iter().enumerate()
    {
        check_term(term, &format!("{base}.{REQUIRED}[{place}]"), errors);
    }
    for (place, preferred) in
        rule.preferred_during_scheduling_ignored_during_execution.iter().enumerate()
    {
        let at = format!("{base}.{PREFERRED}[{place}]");
        check_weight(preferred.weight, &at, errors);
        check_term(&preferred.pod_affinity_term, &format!("{at}.podAffinityTerm"), errors);
    }
}

fn check_term(term: &PodAffinityTerm, path: &str, errors: &mut Vec<FieldError>) {
    for (field, selector) in
        [("labelSelector", &term.label_selector), ("namespaceSelector", &term.namespace_selector)]
    {
        if let Some(selector) = selector {
            check_selector(selector, &format!("{path}.{field}"), errors);
        }
    }
    for namespace in term.namespaces.iter().filter(|name| !is_dns1123_label(name)) {
        no_label(format!("{path}.namespace"), namespace, errors);
    }
    let selector = term.label_selector.as_ref();
    for (field, keys, is_alone) in [
        ("matchLabelKeys", &term.match_label_keys, true),
        ("mismatchLabelKeys", &term.mismatch_label_keys, false),
    ] {
        check_label_keys(keys, (selector, is_alone), &format!("{path}.{field}"), errors);
    }
    for (place, key) in term.match_label_keys.iter().enumerate() {
        if term.mismatch_label_keys.contains(key) {
            let why = "exists in both matchLabelKeys and mismatchLabelKeys";
            let path = format!("{path}.matchLabelKeys[{place}]");
            errors.push(FieldError::invalid_text(path, key, why));
        }
    }
    let path = format!("{path}.topologyKey");
    if term.topology_key.is_empty() {
        errors.push(FieldError::required(path, "can not be empty"));
    } else {
        check_key(&term.topology_key, &path, errors);
    }
}

/// Checks keys whose values come from the pod itself.
///
/// Upstream has put a requirement for each key into the selector by then; a selector that was read
/// from a real cluster carries it, too. Whatever else it says of the key contradicts, unless the pods
/// should differ in it: `is_alone`.
pub(super) fn check_label_keys(
    keys: &[Str],
    (selector, is_alone): (Option<&LabelSelector>, bool),
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    if !keys.is_empty() && selector.is_none() {
        let why = "must not be specified when labelSelector is not set";
        return errors.push(FieldError::forbidden(path, why));
    }
    for (place, key) in keys.iter().enumerate() {
        let at = format!("{path}[{place}]");
        check_key(key, &at, errors);
        let Some(selector) = selector.filter(|_| is_alone) else { continue };
        let of_key = || selector.match_expressions.iter().filter(|wanted| wanted.key == *key);
        let is_merged = of_key().any(|it| it.operator == Operator::In && it.values.len() == 1);
        let said = of_key().count() + usize::from(selector.match_labels.get(key).is_some());
        if said > usize::from(is_merged) || keys[..place].contains(key) {
            let why = "exists in both matchLabelKeys and labelSelector";
            errors.push(FieldError::invalid_text(at, key, why));
        }
    }
}

/// Checks how the pod wants to be spread.
pub(super) fn check_spreading(spec: &PodSpec, path: &str, errors: &mut Vec<FieldError>) {
    let constraints = &spec.topology_spread_constraints;
    for (place, constraint) in constraints.iter().enumerate() {
        check_spread(constraint, (path, place), errors);
        let same = |other: &TopologySpreadConstraint| {
            other.topology_key == constraint.topology_key
                && other.when_unsatisfiable == constraint.when_unsatisfiable
        };
        // Upstream names the first of the two.
        if constraints[place + 1..].iter().any(same) {
            let shown =
                format!("{{{}, {}}}", constraint.topology_key, constraint.when_unsatisfiable);
            let pair = "{topologyKey, whenUnsatisfiable}";
            let path = format!("{path}.topologySpreadConstraints[{place}].{pair}");
            errors.push(FieldError::duplicate(path, &shown));
        }
    }
}

fn check_spread(
    constraint: &TopologySpreadConstraint,
    (path, place): (&str, usize),
    errors: &mut Vec<FieldError>,
) {
    let at = |field: &str| format!("{path}.topologySpreadConstraints[{place}].{field}");
    if constraint.max_skew <= 0 {
        let value = constraint.max_skew.to_string();
        errors.push(FieldError::invalid(at("maxSkew"), value, "must be greater than zero"));
    }
    if constraint.topology_key.is_empty() {
        errors.push(FieldError::required(at("topologyKey"), "can not be empty"));
    }
    let known = ["DoNotSchedule", "ScheduleAnyway"];
    if !known.contains(&constraint.when_unsatisfiable.as_str()) {
        let value = &constraint.when_unsatisfiable;
        errors.push(FieldError::not_supported(at("whenUnsatisfiable"), value, &known));
    }
    if let Some(domains) = constraint.min_domains {
        let action = &constraint.when_unsatisfiable;
        if domains <= 0 {
            let why = "must be greater than zero";
            errors.push(FieldError::invalid(at("minDomains"), domains.to_string(), why));
        }
        if action != "DoNotSchedule" {
            let why =
                format!("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not {action}");
            errors.push(FieldError::invalid(at("minDomains"), domains.to_string(), &why));
        }
    }
    for (field, policy) in [
        ("nodeAffinityPolicy", &constraint.node_affinity_policy),
        ("nodeTaintsPolicy", &constraint.node_taints_policy),
    ] {
        let known = ["Honor", "Ignore"];
        if let Some(policy) = policy.as_ref().filter(|policy| !known.contains(&policy.as_str())) {
            errors.push(FieldError::not_supported(at(field), policy, &known));
        }
    }
    if let Some(selector) = &constraint.label_selector {
        check_selector(selector, &at("labelSelector"), errors);
    }
    let selector = (constraint.label_selector.as_ref(), true);
    check_label_keys(&constraint.match_label_keys, selector, &at("matchLabelKeys"), errors);
}
