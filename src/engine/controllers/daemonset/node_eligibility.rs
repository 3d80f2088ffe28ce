//! Decides which nodes should run a DaemonSet's pod, and builds the pod for a node.
//!
//! Resources and ports do not count: the pod is made and waits, so that people see what it lacks.
//! Neither does a cordon, nor a node that is not ready: such pods keep the node itself working.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go
//! (`NodeShouldRunDaemonPod`), pkg/controller/daemon/util/daemonset_util.go.

use std::sync::Arc;

use crate::api::node_selector::RequiredNodeAffinity;
use crate::api::pod::{Affinity, NodeSelector, NodeSelectorTerm};
use crate::api::toleration::find_untolerated;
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

/// Taint: the node's network is not set up. Source: kubernetes/api:core/v1/well_known_taints.go.
const TAINT_NETWORK_UNAVAILABLE: Str = arcstr::literal!("node.kubernetes.io/network-unavailable");
/// Label: how often the template had changed when the pod was made.
/// Source: kubernetes/api:extensions/v1beta1/types.go `DaemonSetTemplateGenerationKey`.
const LABEL_TEMPLATE_GENERATION: Str = arcstr::literal!("pod-template-generation");
/// The one node field that selectors can name.
const NAME_FIELD: Str = arcstr::literal!("metadata.name");

/// What a DaemonSet's pods demand of a node, read once.
#[derive(Clone, Debug)]
pub struct Eligibility {
    node_name: Str,
    affinity: RequiredNodeAffinity,
    tolerations: Arc<[Toleration]>,
}

/// Whether a node suits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// A pod shall be made there.
    pub run: bool,
    /// A pod that is there may stay.
    pub keep: bool,
}

impl Eligibility {
    /// What the template demands.
    #[must_use]
    pub fn of(template: &PodSpec) -> Self {
        Eligibility {
            node_name: template.node_name.clone(),
            affinity: RequiredNodeAffinity::of(template),
            tolerations: tolerations(template),
        }
    }

    /// Whether `node` suits.
    #[must_use]
    pub fn verdict(&self, node: &Node) -> Verdict {
        let (name, labels) = (&node.metadata.name, &node.metadata.labels);
        let chosen = self.node_name.is_empty() || self.node_name == *name;
        if !chosen || !self.affinity.matches(name, labels) {
            return Verdict { run: false, keep: false };
        }
        let bad = |considered: fn(TaintEffect) -> bool| {
            let taints = &node.spec.taints;
            find_untolerated(taints, &self.tolerations, false, |it| considered(it.effect)).is_some()
        };
        if bad(TaintEffect::forbids_placing) {
            // A pod that is there stays unless a taint drives it away.
            return Verdict { run: false, keep: !bad(|effect| effect == TaintEffect::NoExecute) };
        }
        Verdict { run: true, keep: true }
    }

    /// Whether a change of a node changes the verdict.
    #[must_use]
    pub fn is_affected(&self, old: &Node, new: &Node) -> bool {
        (old.metadata.labels != new.metadata.labels || old.spec.taints != new.spec.taints)
            && self.verdict(old) != self.verdict(new)
    }
}

/// The template's tolerations and those that every such pod gets.
fn tolerations(template: &PodSpec) -> Arc<[Toleration]> {
    let mut all = template.tolerations.to_vec();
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
        let same = |known: &Toleration| {
            let of = |it: &Toleration| {
                (it.key.clone(), it.operator.clone(), it.value.clone(), it.effect)
            };
            of(known) == of(&new)
        };
        // One that is for a time only is for ever now.
        match all.iter_mut().find(|known| same(known)) {
            Some(known) => *known = new,
            None => all.push(new),
        }
    }
    all.into()
}

/// The pods of a DaemonSet but for their nodes, made once for all of them.
#[derive(Clone, Debug)]
pub struct Mould(Pod);

impl Mould {
    /// Pods of the present template, whose revision has this hash.
    #[must_use]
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
        spec.tolerations = tolerations(&spec);
        Mould(Pod { metadata, spec, ..Pod::default() })
    }

    /// The pod of one node: the scheduler binds it there, since no other node fits.
    #[must_use]
    pub fn pod_for(&self, node: &Str) -> Pod {
        let mut pod = self.0.clone();
        let by_name = LabelRequirement {
            key: NAME_FIELD,
            operator: Operator::In,
            values: vec![node.clone()],
        };
        let term = NodeSelectorTerm { match_expressions: Vec::new(), match_fields: vec![by_name] };
        let mut affinity: Affinity = pod.spec.affinity.as_deref().cloned().unwrap_or_default();
        let of_node = affinity.node_affinity.get_or_insert_default();
        of_node.required_during_scheduling_ignored_during_execution =
            Some(NodeSelector { node_selector_terms: vec![term] });
        pod.spec.affinity = Some(Arc::new(affinity));
        pod
    }
}

/// The node that a pod is on or is meant for; none when it is no pod of a DaemonSet.
#[must_use]
pub fn target_node(pod: &Pod) -> Option<&Str> {
    if !pod.spec.node_name.is_empty() {
        return Some(&pod.spec.node_name);
    }
    let of_node = pod.spec.affinity.as_ref()?.node_affinity.as_ref()?;
    let required = of_node.required_during_scheduling_ignored_during_execution.as_ref()?;
    let mut fields = required.node_selector_terms.iter().flat_map(|term| &term.match_fields);
    let named = fields.find(|it| it.key == NAME_FIELD && it.operator == Operator::In)?;
    if let [name] = named.values.as_slice() { Some(name) } else { None }
}
