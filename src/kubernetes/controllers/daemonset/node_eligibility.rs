//! Decides which nodes should run a DaemonSet's pod, and builds the pod for a node.
//!
//! Resources and ports are ignored: the pod is created and stays pending, which shows users what is missing.
//! Cordons and node readiness are ignored too, because the node itself depends on daemon pods.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go
//! (`NodeShouldRunDaemonPod`), pkg/controller/daemon/util/daemonset_util.go.

use std::sync::Arc;

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::pod::{Affinity, NodeSelector, NodeSelectorTerm};
use crate::api::toleration::find_untolerated_taint;
use crate::api::well_known_constants::{
    TAINT_DISK_PRESSURE, TAINT_MEMORY_PRESSURE, TAINT_NOT_READY, TAINT_PID_PRESSURE,
    TAINT_UNREACHABLE, TAINT_UNSCHEDULABLE,
};
use crate::api::{
    DaemonSet, Kind, LabelRequirement, Node, ObjectMeta, Operator, Pod, PodSpec, Str, TaintEffect,
    Toleration,
};

use super::super::controller_ref_manager::owner_reference;
use super::super::controller_revisions::LABEL_REVISION;

/// The taint on a node whose network is not configured. Source: kubernetes/api:core/v1/well_known_taints.go.
const TAINT_NETWORK_UNAVAILABLE: Str = arcstr::literal!("node.kubernetes.io/network-unavailable");
/// The label that holds the template generation at pod creation.
/// Source: kubernetes/api:extensions/v1beta1/types.go `DaemonSetTemplateGenerationKey`.
const LABEL_TEMPLATE_GENERATION: Str = arcstr::literal!("pod-template-generation");
/// The only node field that selectors support.
const NAME_FIELD: Str = arcstr::literal!("metadata.name");

/// The precomputed node requirements of a DaemonSet's pods.
#[derive(Clone, Debug)]
pub struct NodeEligibility {
    node_name: Str,
    affinity: RequiredNodeAffinity,
    tolerations: Arc<[Toleration]>,
}

/// Whether a node should run the daemon pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EligibilityResult {
    /// A pod should be created on the node.
    pub run: bool,
    /// An existing pod may keep running.
    pub keep: bool,
}

impl NodeEligibility {
    /// Extracts the node requirements from the pod template.
    pub fn of(template: &PodSpec) -> Self {
        NodeEligibility {
            node_name: template.node_name.clone(),
            affinity: RequiredNodeAffinity::of(template),
            tolerations: daemon_tolerations(template),
        }
    }

    /// Evaluates the requirements against `node`.
    pub fn verdict(&self, node: &Node) -> EligibilityResult {
        let (name, labels) = (&node.metadata.name, &node.metadata.labels);
        let name_matches = self.node_name.is_empty() || self.node_name == *name;
        if !name_matches || !self.affinity.matches(name, labels) {
            return EligibilityResult { run: false, keep: false };
        }
        let has_untolerated = |considered: fn(TaintEffect) -> bool| {
            let taints = &node.spec.taints;
            find_untolerated_taint(taints, &self.tolerations, false, |taint| {
                considered(taint.effect)
            })
            .is_some()
        };
        if has_untolerated(TaintEffect::forbids_placing) {
            // An existing pod keeps running unless a NoExecute taint evicts it.
            return EligibilityResult {
                run: false,
                keep: !has_untolerated(|effect| effect == TaintEffect::NoExecute),
            };
        }
        EligibilityResult { run: true, keep: true }
    }

    /// Whether a node update changes the node's eligibility.
    pub fn is_affected(&self, old: &Node, new: &Node) -> bool {
        (old.metadata.labels != new.metadata.labels || old.spec.taints != new.spec.taints)
            && self.verdict(old) != self.verdict(new)
    }
}

/// The template's tolerations plus the default DaemonSet tolerations.
fn daemon_tolerations(template: &PodSpec) -> Arc<[Toleration]> {
    let mut tolerations = template.tolerations.to_vec();
    let host =
        template.host_network.then_some((TAINT_NETWORK_UNAVAILABLE, TaintEffect::NoSchedule));
    let added = [
        (TAINT_NOT_READY, TaintEffect::NoExecute),
        (TAINT_UNREACHABLE, TaintEffect::NoExecute),
        (TAINT_DISK_PRESSURE, TaintEffect::NoSchedule),
        (TAINT_MEMORY_PRESSURE, TaintEffect::NoSchedule),
        (TAINT_PID_PRESSURE, TaintEffect::NoSchedule),
        (TAINT_UNSCHEDULABLE, TaintEffect::NoSchedule),
    ];
    for (key, effect) in added.into_iter().chain(host) {
        let new = Toleration {
            key,
            operator: arcstr::literal!("Exists"),
            effect: Some(effect),
            ..Toleration::default()
        };
        let same = |existing: &Toleration| {
            let identity = |toleration: &Toleration| {
                (
                    toleration.key.clone(),
                    toleration.operator.clone(),
                    toleration.value.clone(),
                    toleration.effect,
                )
            };
            identity(existing) == identity(&new)
        };
        // Replacing a matching toleration removes its `tolerationSeconds`.
        match tolerations.iter_mut().find(|existing| same(existing)) {
            Some(existing) => *existing = new,
            None => tolerations.push(new),
        }
    }
    tolerations.into()
}

/// Builds a DaemonSet's per-node pods from a shared prototype.
#[derive(Clone, Debug)]
pub struct DaemonPodBuilder(Pod);

impl DaemonPodBuilder {
    /// `hash` is the hash of the current revision.
    pub fn new(set: &DaemonSet, hash: &Str) -> Self {
        let template = &set.spec.template;
        let mut labels = template.metadata.labels.with(LABEL_REVISION, hash.clone());
        if let Some(generation) = set.template_generation() {
            labels = labels.with(LABEL_TEMPLATE_GENERATION, generation.to_string());
        }
        let metadata = ObjectMeta {
            generate_name: format!("{}-", set.metadata.name).into(),
            namespace: set.metadata.namespace.clone(),
            labels,
            annotations: template.metadata.annotations.clone(),
            owner_references: vec![owner_reference(Kind::DaemonSet, &set.metadata)].into(),
            ..ObjectMeta::default()
        };
        let mut spec = template.spec.clone();
        spec.tolerations = daemon_tolerations(&spec);
        DaemonPodBuilder(Pod { metadata, spec, ..Pod::default() })
    }

    /// Builds a pod that is pinned to `node` by node affinity.
    pub fn pod_for(&self, node: &Str) -> Pod {
        let mut pod = self.0.clone();
        let by_name = LabelRequirement {
            key: NAME_FIELD,
            operator: Operator::In,
            values: vec![node.clone()],
        };
        let term = NodeSelectorTerm { match_expressions: Vec::new(), match_fields: vec![by_name] };
        let mut affinity: Affinity = pod.spec.affinity.as_deref().cloned().unwrap_or_default();
        let node_affinity = affinity.node_affinity.get_or_insert_default();
        node_affinity.required_during_scheduling_ignored_during_execution =
            Some(NodeSelector { node_selector_terms: vec![term] });
        pod.spec.affinity = Some(Arc::new(affinity));
        pod
    }
}

/// The node that the pod is bound to, or pinned to by node affinity.
pub fn target_node(pod: &Pod) -> Option<&Str> {
    if !pod.spec.node_name.is_empty() {
        return Some(&pod.spec.node_name);
    }
    let node_affinity = pod.spec.affinity.as_ref()?.node_affinity.as_ref()?;
    let required = node_affinity.required_during_scheduling_ignored_during_execution.as_ref()?;
    let mut fields = required.node_selector_terms.iter().flat_map(|term| &term.match_fields);
    let requirement =
        fields.find(|field| field.key == NAME_FIELD && field.operator == Operator::In)?;
    if let [name] = requirement.values.as_slice() { Some(name) } else { None }
}
