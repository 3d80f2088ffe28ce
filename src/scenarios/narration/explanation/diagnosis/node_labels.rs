//! Compares a pod's `nodeSelector` and node affinity with the labels of the nodes that the scheduler filtered out.

use crate::api::{Labels, Node, Pod, Str};
use crate::scenario::did_you_mean::find_similar_words;
use crate::simulation_texts::diagnosis::SchedulingDiagnosis;

use super::explainer::{format_labels, format_requirement, grouped};
use super::{Args, Explainer, Finding, list};

/// The requirements of a pod that one node does not meet, and the node's labels with the same or similar keys.
pub(super) struct LabelMismatch<'n> {
    name: &'n Str,
    field: &'static str,
    wanted: String,
    found: String,
}

impl<'n> LabelMismatch<'n> {
    pub(super) fn of(pod: &Pod, node: &'n Node) -> Option<Self> {
        let labels = &node.metadata.labels;
        let unmet =
            pod.spec.node_selector.iter().filter(|(key, value)| labels.get(key) != Some(value));
        let unmet: Labels = unmet.map(|(key, value)| (key.clone(), value.clone())).collect();
        let (field, wanted, keys): (_, _, Vec<&str>) = if unmet.is_empty() {
            let affinity = pod.spec.affinity.as_ref()?.node_affinity.as_ref()?;
            let terms = &affinity
                .required_during_scheduling_ignored_during_execution
                .as_ref()?
                .node_selector_terms;
            let requirements = terms.iter().flat_map(|term| &term.match_expressions);
            let unmet = requirements.filter(|requirement| !requirement.matches(labels));
            let keys = unmet.clone().map(|requirement| requirement.key.as_str()).collect();
            ("spec.affinity.nodeAffinity", list(unmet.map(format_requirement)), keys)
        } else {
            (
                "spec.nodeSelector",
                format_labels(&unmet),
                unmet.iter().map(|(key, _)| key.as_str()).collect(),
            )
        };
        let is_related = |key: &Str| {
            keys.contains(&key.as_str())
                || !key.contains("kubernetes.io")
                    && !find_similar_words(key, keys.iter().copied()).is_empty()
        };
        let found = list(
            labels
                .iter()
                .filter(|(key, _)| is_related(key))
                .map(|(key, value)| format!("{key}={value}")),
        );
        (!keys.is_empty()).then_some(LabelMismatch {
            name: &node.metadata.name,
            field,
            wanted,
            found,
        })
    }
}

impl Explainer<'_> {
    /// Groups nodes by the requirements that they do not meet, and gives each node's own labels.
    pub(super) fn label_mismatches(&self, pod: &Pod, nodes: &[&Node]) -> Vec<Finding> {
        let mismatches = nodes.iter().filter_map(|node| LabelMismatch::of(pod, node));
        let groups =
            grouped(mismatches, |node| (node.field, node.wanted.clone(), node.found.is_empty()));
        let findings = groups.into_iter().map(|((field, wanted, has_none), nodes)| {
            let first = nodes.first().map(|node| node.found.clone()).unwrap_or_default();
            let (key, found) = if has_none {
                (SchedulingDiagnosis::NoLabel, first)
            } else if nodes.iter().all(|node| node.found == first) {
                (SchedulingDiagnosis::OtherLabel, first)
            } else {
                let each = nodes.iter().map(|node| format!("{} ({})", node.name, node.found));
                (SchedulingDiagnosis::OtherLabels, list(each))
            };
            let names = list(nodes.iter().map(|node| node.name));
            let args: Args<'_> =
                &[("field", &field), ("wanted", &wanted), ("names", &names), ("found", &found)];
            self.problem(key, args).field(field)
        });
        findings.collect()
    }
}
