//! Matches a pod's node selector and its required and preferred node affinity against nodes.
//!
//! Used by the scheduler, kubelet admission and DaemonSets. Terms are ORed, and the requirements of a term
//! are ANDed. An empty or malformed term matches nothing.

use std::sync::Arc;

use crate::api::label_selector_parser::{RequirementError, SelectorRequirement};
use crate::api::labels::{LabelRequirement, Labels, Operator};
use crate::api::pod::{
    Affinity, NodeAffinity, NodeSelector, NodeSelectorTerm, PodSpec, PreferredSchedulingTerm,
};
use crate::kernel::StableSort as _;

/// The only node field that selectors support.
const NAME_FIELD: &str = "metadata.name";

/// An invalid field of a node selector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSelectorError {
    /// The field path, such as `[0].matchFields[0].values`.
    pub field: String,
    /// `Invalid` or `NotSupported`.
    pub kind: &'static str,
    /// A human-readable description.
    pub detail: &'static str,
}

/// A pod's `nodeSelector` and required node affinity, parsed once.
///
/// Source: k8s.io/component-helpers `nodeaffinity.GetRequiredNodeAffinity`.
#[derive(Clone, Debug, Default)]
pub struct RequiredNodeAffinity {
    node_selector: Labels,
    /// The affinity and the indexes of its valid required terms.
    terms: Option<(Arc<Affinity>, Vec<usize>)>,
}

impl RequiredNodeAffinity {
    /// Extracts the node requirements of `spec`.
    pub fn of(spec: &PodSpec) -> Self {
        let affinity =
            spec.affinity.as_ref().filter(|affinity| required_selector(affinity).is_some());
        let terms = affinity.map(|affinity| {
            let usable = required_selector(affinity).map(usable_term_indexes).unwrap_or_default();
            (Arc::clone(affinity), usable)
        });
        RequiredNodeAffinity { node_selector: spec.node_selector.clone(), terms }
    }

    /// Whether every node is allowed.
    pub fn allows_all(&self) -> bool {
        self.node_selector.is_empty() && self.terms.is_none()
    }

    /// Whether the node with this name and these labels is allowed.
    pub fn matches(&self, name: &str, labels: &Labels) -> bool {
        if !labels.contains_all(&self.node_selector) {
            return false;
        }
        let Some((affinity, usable)) = &self.terms else { return true };
        let terms =
            required_selector(affinity).map_or(&[][..], |selector| &selector.node_selector_terms);
        usable.iter().any(|index| terms[*index].matches(name, labels))
    }

    /// If every required term selects nodes by `metadata.name`, returns the names of those nodes, since no
    /// other node can match. A term that requires two different names does not match any node.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/nodeaffinity, `PreFilter`.
    pub fn named_nodes(&self) -> Option<Vec<crate::api::Str>> {
        let (affinity, _) = self.terms.as_ref()?;
        let terms = &required_selector(affinity)?.node_selector_terms;
        let mut names = Vec::new();
        for term in terms {
            let mut term_names: Option<Vec<crate::api::Str>> = None;
            let by_name = |field: &&LabelRequirement| {
                field.key == NAME_FIELD && field.operator == Operator::In
            };
            for field in term.match_fields.iter().filter(by_name) {
                term_names = Some(match term_names {
                    None => field.values.clone(),
                    Some(previous) => {
                        previous.into_iter().filter(|name| field.values.contains(name)).collect()
                    }
                });
            }
            names.extend(term_names?);
        }
        if terms.is_empty() {
            return None;
        }
        names.stable_sort();
        names.dedup();
        Some(names)
    }
}

fn required_selector(affinity: &Arc<Affinity>) -> Option<&NodeSelector> {
    let node: &NodeAffinity = affinity.node_affinity.as_ref()?;
    node.required_during_scheduling_ignored_during_execution.as_ref()
}

/// Returns the indexes of the valid, non-empty terms.
fn usable_term_indexes(selector: &NodeSelector) -> Vec<usize> {
    let terms = selector.node_selector_terms.iter().enumerate();
    terms
        .filter(|(_, term)| !term.is_empty() && term.errors("").is_empty())
        .map(|(index, _)| index)
        .collect()
}

impl NodeSelector {
    /// Whether one of the terms matches the node.
    pub fn matches(&self, name: &str, labels: &Labels) -> bool {
        usable_term_indexes(self)
            .iter()
            .any(|index| self.node_selector_terms[*index].matches(name, labels))
    }

    /// Returns the selector's validation errors.
    pub fn errors(&self) -> Vec<NodeSelectorError> {
        let terms = self.node_selector_terms.iter().enumerate();
        terms.flat_map(|(i, term)| term.errors(&format!("nodeSelectorTerms[{i}]"))).collect()
    }
}

impl NodeSelectorTerm {
    /// Whether the term has no requirements. An empty term matches nothing.
    pub fn is_empty(&self) -> bool {
        self.match_expressions.is_empty() && self.match_fields.is_empty()
    }

    /// Whether all requirements hold for the node; the term must be well formed.
    pub fn matches(&self, name: &str, labels: &Labels) -> bool {
        !self.is_empty()
            && self.match_expressions.iter().all(|requirement| requirement.matches(labels))
            && self.match_fields.iter().all(|requirement| {
                let value = if requirement.key == NAME_FIELD { name } else { "" };
                requirement.matches_value(Some(value))
            })
    }

    /// Returns the term's validation errors, with field paths under `path`.
    pub fn errors(&self, path: &str) -> Vec<NodeSelectorError> {
        let mut errors = Vec::new();
        for (i, requirement) in self.match_expressions.iter().enumerate() {
            let item_path = format!("{path}.matchExpressions[{i}]");
            errors.extend(try_convert_requirement(requirement, &item_path).err());
        }
        for (i, requirement) in self.match_fields.iter().enumerate() {
            let item_path = format!("{path}.matchFields[{i}]");
            if !matches!(requirement.operator, Operator::In | Operator::NotIn) {
                errors.push(unsupported_operator_error(&item_path));
            } else if requirement.values.len() != 1 {
                errors.push(invalid_field_error(
                    format!("{item_path}.values"),
                    "must have one element",
                ));
            }
        }
        errors
    }
}

impl PreferredSchedulingTerm {
    /// Whether the term can contribute to a node's score.
    pub fn counts(&self) -> bool {
        self.weight != 0 && !self.preference.is_empty()
    }
}

/// The sum of the weights of the preferred terms that match the node.
///
/// Source: k8s.io/component-helpers `PreferredSchedulingTerms.Score`.
pub fn sum_matching_term_weights(
    terms: &[PreferredSchedulingTerm],
    name: &str,
    labels: &Labels,
) -> i64 {
    let matching = terms.iter().filter(|t| t.counts() && t.preference.matches(name, labels));
    matching.map(|term| i64::from(term.weight)).sum()
}

/// Returns the validation errors of preferred terms, skipping empty and zero-weight ones.
pub fn validate_preferred_terms(terms: &[PreferredSchedulingTerm]) -> Vec<NodeSelectorError> {
    let effective = terms.iter().enumerate().filter(|(_, term)| term.counts());
    effective.flat_map(|(i, term)| term.preference.errors(&format!("[{i}]"))).collect()
}

impl Operator {
    /// Parses a node selector operator.
    pub fn named(name: &str) -> Option<Operator> {
        Some(match name {
            "In" => Operator::In,
            "NotIn" => Operator::NotIn,
            "Exists" => Operator::Exists,
            "DoesNotExist" => Operator::DoesNotExist,
            "Gt" => Operator::Gt,
            "Lt" => Operator::Lt,
            _ => return None,
        })
    }

    /// Returns the operator's name in label selector syntax.
    const fn selector_name(self) -> &'static str {
        match self {
            Operator::In => "in",
            Operator::NotIn => "notin",
            Operator::Exists => "exists",
            Operator::DoesNotExist => "!",
            Operator::Gt => "gt",
            Operator::Lt => "lt",
        }
    }
}

/// Validates a requirement and converts it to a selector requirement.
///
/// Errors: a field under `path` is invalid.
/// Source: k8s.io/component-helpers `nodeSelectorRequirementsAsSelector`.
pub fn try_convert_requirement(
    requirement: &LabelRequirement,
    path: &str,
) -> Result<SelectorRequirement, NodeSelectorError> {
    SelectorRequirement::new(
        &requirement.key,
        requirement.operator.selector_name(),
        &requirement.values,
    )
    .map_err(|error| match error {
        RequirementError::Invalid(field) => {
            invalid_field_error(format!("{path}.{field}"), "not well formed")
        }
        RequirementError::NotSupported(_) => unsupported_operator_error(path),
    })
}

/// Builds the error for an unknown operator.
pub fn unsupported_operator_error(path: &str) -> NodeSelectorError {
    NodeSelectorError {
        field: format!("{path}.operator"),
        kind: "NotSupported",
        detail: "not a valid selector operator",
    }
}

fn invalid_field_error(field: String, detail: &'static str) -> NodeSelectorError {
    NodeSelectorError { field, kind: "Invalid", detail }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_term(fields: &[(&str, &[&str])]) -> NodeSelectorTerm {
        let fields = fields.iter().map(|(key, values)| LabelRequirement {
            key: (*key).into(),
            operator: Operator::In,
            values: values.iter().map(|value| (*value).into()).collect(),
        });
        NodeSelectorTerm { match_expressions: Vec::new(), match_fields: fields.collect() }
    }

    fn make_pod_spec(terms: Vec<NodeSelectorTerm>) -> PodSpec {
        let selector = NodeSelector { node_selector_terms: terms };
        let node_affinity = NodeAffinity {
            required_during_scheduling_ignored_during_execution: Some(selector),
            preferred_during_scheduling_ignored_during_execution: Vec::new(),
        };
        let affinity = Affinity { node_affinity: Some(node_affinity), ..Affinity::default() };
        PodSpec { affinity: Some(Arc::new(affinity)), ..PodSpec::default() }
    }

    #[test]
    fn node_names_are_returned_only_if_every_term_selects_by_name() {
        let named = RequiredNodeAffinity::of(&make_pod_spec(vec![
            make_term(&[(NAME_FIELD, &["b"])]),
            make_term(&[(NAME_FIELD, &["a"])]),
        ]));
        assert_eq!(named.named_nodes(), Some(vec!["a".into(), "b".into()]));
        let open = RequiredNodeAffinity::of(&make_pod_spec(vec![
            make_term(&[(NAME_FIELD, &["b"])]),
            make_term(&[("other", &["a"])]),
        ]));
        assert_eq!(open.named_nodes(), None);
        let conflict = RequiredNodeAffinity::of(&make_pod_spec(vec![make_term(&[
            (NAME_FIELD, &["a"]),
            (NAME_FIELD, &["b"]),
        ])]));
        assert_eq!(conflict.named_nodes(), Some(Vec::new()));
    }

    #[test]
    fn a_malformed_term_matches_nothing() {
        let two_names =
            RequiredNodeAffinity::of(&make_pod_spec(vec![make_term(&[(NAME_FIELD, &["a", "b"])])]));
        assert!(!two_names.matches("a", &Labels::default()));
    }
}
