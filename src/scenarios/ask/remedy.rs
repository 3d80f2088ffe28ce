//! The fixed list of changes that may make a failed experiment or run pass.
//!
//! | Cause | Change |
//! |---|---|
//! | no room | more nodes, a higher quota or `maxReplicas`, a looser spread rule |
//! | one replica, or several in one place | a second replica; a spread rule; for a drain, a budget |
//! | a budget blocks | `maxUnavailable: 1` if all of several pods are healthy; `unhealthyPodEvictionPolicy`; deleting a redundant budget |
//! | a rollout loses requests, or anti-affinity deadlocks it | a preStop sleep; `maxUnavailable: 1` |

pub(super) mod commands;
pub(super) mod quota;
pub(super) mod safety;
pub(super) mod search;

use std::mem::discriminant;
use std::sync::Arc;

use serde_json::Value;

use crate::api::{
    HorizontalPodAutoscaler, Kind, Node, ObjectKey, Pod, Quantity, Resource as _, Str,
};
use crate::kernel::StableSort as _;
use crate::observe::CommittedState;
use crate::ui_texts::ask::findings::AdviceText;

use super::capacity::{self, MilliResources};
use super::script::{ScenarioScript, ScriptAction, format_node_group};
use super::shortage::{PodShortage, UNBOUND_CLAIM, hard_spread_constraints};
use super::survey::{
    self, SurveyedWorkload, WorkloadId, is_control_plane, natural_sort_key, zone_of,
};
use super::trial::AskTrial;
pub use commands::SuggestedChange;

/// A node from the cluster dump to use as a template for new nodes, and the zone in which to create them.
type NodeBlueprint = (Arc<Node>, Option<Str>);

#[derive(Clone, Debug, PartialEq)]
pub(super) enum ProposedRemedy {
    /// Adds `count` nodes, using the templates round-robin.
    Nodes {
        templates: Vec<NodeBlueprint>,
        count: usize,
    },
    /// Scales a workload to `count` replicas. If the workload has an autoscaler, sets its minimum replica
    /// count instead. `hpa` holds the autoscaler's key and maximum replica count.
    Replicas {
        owner: WorkloadId,
        hpa: Option<(ObjectKey, usize)>,
        count: usize,
    },
    MaxReplicas {
        hpa: ObjectKey,
        count: usize,
    },
    /// Changes a PodDisruptionBudget to allow one eviction at a time.
    Budget {
        key: ObjectKey,
    },
    /// Lets the budget allow the eviction of pods that are not ready.
    EvictUnhealthy {
        key: ObjectKey,
    },
    Quota {
        key: ObjectKey,
        resource: String,
        hard: Quantity,
    },
    /// Changes the spread constraints at these indices to `ScheduleAnyway`.
    Spread {
        owner: WorkloadId,
        rules: Vec<usize>,
    },
    PreStop {
        owner: WorkloadId,
        containers: Vec<Str>,
    },
    /// Adds a spread constraint on the topology `key` for the pods of `selector`.
    AddSpread {
        owner: WorkloadId,
        key: &'static str,
        selector: Value,
    },
    /// Lets a rolling update stop one old pod before its replacement is scheduled.
    MaxUnavailable {
        owner: WorkloadId,
    },
    /// Creates a PodDisruptionBudget that allows the pods of `selector` to be evicted one at a time.
    AddBudget {
        key: ObjectKey,
        selector: String,
    },
    /// Deletes a PodDisruptionBudget whose pods are already protected by another budget.
    DeleteBudget {
        key: ObjectKey,
    },
    /// Sets the field at a JSON pointer, such as a port that nothing listens on or a probe that is missing.
    SetField {
        object: WorkloadId,
        pointer: String,
        value: Value,
    },
    /// Advice that is given instead of a change, if the change would be unsafe or needs the user's decision.
    Advice {
        text: AdviceText,
        object: String,
    },
    /// A change that `controller` would revert.
    Reverted {
        change: Box<ProposedRemedy>,
        controller: String,
    },
}

impl ProposedRemedy {
    /// The identifier in machine-readable output.
    pub(super) fn id(&self) -> &'static str {
        match self {
            ProposedRemedy::Nodes { .. } => "nodes",
            ProposedRemedy::Replicas { .. } => "replicas",
            ProposedRemedy::MaxReplicas { .. } => "max-replicas",
            ProposedRemedy::Budget { .. } | ProposedRemedy::EvictUnhealthy { .. } => "budget",
            ProposedRemedy::Quota { .. } => "quota",
            ProposedRemedy::Spread { .. } => "spread",
            ProposedRemedy::PreStop { .. } => "pre-stop",
            ProposedRemedy::AddSpread { .. } => "add-spread",
            ProposedRemedy::MaxUnavailable { .. } => "max-unavailable",
            ProposedRemedy::AddBudget { .. } => "add-budget",
            ProposedRemedy::DeleteBudget { .. } => "delete-budget",
            ProposedRemedy::SetField { .. } => "field",
            ProposedRemedy::Advice { .. } | ProposedRemedy::Reverted { .. } => "advice",
        }
    }

    /// The object that is changed.
    pub(super) fn target(&self) -> Option<WorkloadId> {
        Some(match self {
            ProposedRemedy::Nodes { .. } | ProposedRemedy::Advice { .. } => return None,
            ProposedRemedy::Replicas { hpa: Some((hpa, _)), .. }
            | ProposedRemedy::MaxReplicas { hpa, .. } => {
                (Kind::HorizontalPodAutoscaler, hpa.clone())
            }
            ProposedRemedy::Replicas { owner, hpa: None, .. }
            | ProposedRemedy::Spread { owner, .. }
            | ProposedRemedy::AddSpread { owner, .. }
            | ProposedRemedy::MaxUnavailable { owner }
            | ProposedRemedy::SetField { object: owner, .. }
            | ProposedRemedy::PreStop { owner, .. } => owner.clone(),
            ProposedRemedy::Budget { key, .. }
            | ProposedRemedy::AddBudget { key, .. }
            | ProposedRemedy::DeleteBudget { key }
            | ProposedRemedy::EvictUnhealthy { key } => (Kind::PodDisruptionBudget, key.clone()),
            ProposedRemedy::Quota { key, .. } => (Kind::ResourceQuota, key.clone()),
            ProposedRemedy::Reverted { change, .. } => return change.target(),
        })
    }

    /// Whether both remedies change the same setting, in which case the later remedy replaces the earlier
    /// one.
    pub(super) fn has_same_target(&self, other: &ProposedRemedy) -> bool {
        use ProposedRemedy::{Advice, Nodes, Quota, SetField};
        if let (Nodes { templates: left, .. }, Nodes { templates: right, .. }) = (self, other) {
            let first =
                |all: &[NodeBlueprint]| all.iter().map(|entry| entry.0.metadata.name.clone()).min();
            return first(left) == first(right);
        }
        let differs = matches!(self, Advice { .. }) && self != other
            || matches!((self, other), (Quota { resource: left, .. }, Quota { resource: right, .. }) if left != right)
            || matches!((self, other), (SetField { pointer: left, .. }, SetField { pointer: right, .. }) if left != right);
        !differs && discriminant(self) == discriminant(other) && self.target() == other.target()
    }

    pub(super) fn is_advice(&self) -> bool {
        matches!(self, ProposedRemedy::Advice { .. } | ProposedRemedy::Reverted { .. })
    }

    pub(super) fn is_adding_nodes(&self) -> bool {
        matches!(self, ProposedRemedy::Nodes { .. })
    }

    /// Adds the change's new nodes, if any, to a scenario.
    pub(super) fn add_nodes_to_script(&self, script: &mut ScenarioScript) {
        let ProposedRemedy::Nodes { templates, count } = self else { return };
        for (index, (template, zone)) in templates.iter().enumerate().take(*count) {
            let name = format!("added{}-n", script.setup.nodes.len() + 1);
            let size = format!("count: {}", (count - index).div_ceil(templates.len()));
            script.setup.nodes.push(format_node_group(&name, template, zone.as_ref(), &size));
        }
    }
}

/// Merges changes by target: node counts are added up, and other changes are replaced.
pub(super) fn merge_changes(existing: &mut Vec<ProposedRemedy>, additions: Vec<ProposedRemedy>) {
    for mut change in additions {
        let Some(previous) = existing.iter_mut().find(|previous| previous.has_same_target(&change))
        else {
            existing.push(change);
            continue;
        };
        if let (ProposedRemedy::Nodes { count: before, .. }, ProposedRemedy::Nodes { count, .. }) =
            (&*previous, &mut change)
        {
            *count += before;
        }
        *previous = change;
    }
}

pub(super) fn find_hpa<'m>(
    owner: &WorkloadId,
    model: &'m CommittedState,
) -> Option<&'m Arc<HorizontalPodAutoscaler>> {
    let hpas = model.in_namespace(Kind::HorizontalPodAutoscaler, &owner.1.namespace);
    hpas.filter_map(HorizontalPodAutoscaler::of).find(|hpa| {
        let target = &hpa.spec.scale_target_ref;
        target.kind == owner.0 && target.name == owner.1.name
    })
}

/// The change that scales a workload to `count` replicas, if it is scalable.
pub(super) fn propose_scaling(
    workload: &SurveyedWorkload,
    count: usize,
    model: &CommittedState,
) -> Option<ProposedRemedy> {
    let hpa = find_hpa(&workload.owner, model);
    let hpa =
        hpa.map(|hpa| (hpa.metadata.key(), usize::try_from(hpa.spec.max_replicas).unwrap_or(0)));
    let owner = workload.owner.clone();
    survey::SCALABLE.contains(&owner.0).then_some(ProposedRemedy::Replicas { owner, hpa, count })
}

/// Whether a rolling update is deadlocked because its surge pod cannot be scheduled on the same node as an
/// old pod.
fn is_surge_deadlocked(trial: &AskTrial, owner: &WorkloadId, shortage: &PodShortage) -> bool {
    let desired = survey::desired_replicas(owner, trial.committed_state()).unwrap_or(0);
    // Return false if the experiment applies a manifest, because that would overwrite the remedy's patch of
    // the update strategy.
    let applies =
        trial.script.steps.iter().any(|step| matches!(step.action, ScriptAction::Apply(_)));
    owner.0 == Kind::Deployment
        && !applies
        && (2..=trial.watch.serving_count(owner)).contains(&desired)
        && ["anti-affinity", "free ports"].iter().any(|part| shortage.message.contains(part))
}

/// Collects the proposed changes for workloads that have too few pods. Any new nodes are shared among all
/// pending pods.
#[derive(Debug, Default)]
pub(super) struct RemedyPlanner {
    changes: Vec<ProposedRemedy>,
    pending: Vec<(Arc<Pod>, usize)>,
    /// The lost zone, to which no nodes can be added.
    pub(super) lost_zone: Option<Str>,
}

impl RemedyPlanner {
    pub(super) fn add_changes(&mut self, changes: impl IntoIterator<Item = ProposedRemedy>) {
        merge_changes(&mut self.changes, changes.into_iter().collect());
    }

    /// Adds the changes that let a workload run `count` more pods.
    pub(super) fn add_shortage(
        &mut self,
        trial: &AskTrial,
        (owner, shortage): (&WorkloadId, &PodShortage),
        count: usize,
    ) {
        if shortage.is_rejected {
            let missing = count.saturating_sub(shortage.unschedulable.len());
            self.add_changes(quota::propose_quota_for_pods(&trial.run, owner, missing));
        }
        let Some(pod) = shortage.unschedulable.first() else { return };
        let rules: Vec<usize> =
            hard_spread_constraints(&pod.spec).into_iter().map(|(index, _)| index).collect();
        let is_spread = shortage.message.contains("topology spread") && !rules.is_empty();
        let can_patch =
            trial.survey.workloads.contains_key(owner) && survey::SCALABLE.contains(&owner.0);
        if is_surge_deadlocked(trial, owner, shortage) {
            self.add_changes([ProposedRemedy::MaxUnavailable { owner: owner.clone() }]);
        } else if is_spread && can_patch && capacity::count_fitting_pods(&pod.spec, trial) >= count
        {
            self.add_changes([ProposedRemedy::Spread { owner: owner.clone(), rules }]);
        } else if owner.0 != Kind::DaemonSet && !shortage.message.contains(UNBOUND_CLAIM) {
            self.pending.push((pod.clone(), count.max(1)));
        }
    }

    pub(super) fn into_changes(mut self, trial: &AskTrial) -> Vec<ProposedRemedy> {
        let mut groups: Vec<(Vec<NodeBlueprint>, Vec<MilliResources>, usize)> = Vec::new();
        for (pod, count) in &self.pending {
            let templates = self.node_templates(pod, trial);
            let requests = vec![MilliResources::from_pod_requests(&pod.spec); *count];
            // Pods with anti-affinity or host ports cannot share a node.
            let message = super::shortage::unschedulable_message(pod).map_or("", Str::as_str);
            let min_nodes = if message.contains("anti-affinity") || message.contains("free ports") {
                *count
            } else {
                1
            };
            match groups.iter_mut().find(|(existing, ..)| *existing == templates) {
                Some((_, pods, min)) => {
                    pods.extend(requests);
                    *min = min_nodes.max(*min);
                }
                None => groups.push((templates, requests, min_nodes)),
            }
        }
        for (templates, pods, min) in groups {
            let Some((template, _)) = templates.first() else { continue };
            let empty = MilliResources::from_node_free_capacity(
                template,
                trial.committed_state(),
                capacity::is_daemon_or_static_pod,
            );
            let count = capacity::count_nodes_needed(&empty, pods).max(min);
            self.add_changes([ProposedRemedy::Nodes { templates, count }]);
        }
        self.changes
            .into_iter()
            .map(|change| safety::replace_if_unsafe(change, &trial.survey, &trial.run))
            .collect()
    }

    /// For each zone, selects a template node such that the pod would fit on a new copy of it. Schedulable
    /// nodes are preferred.
    fn node_templates(&self, pod: &Pod, trial: &AskTrial) -> Vec<NodeBlueprint> {
        let (model, requests) =
            (trial.committed_state(), MilliResources::from_pod_requests(&pod.spec));
        let is_added =
            |node: &Node| node.metadata.creation_timestamp.is_some_and(|at| !at.is_past());
        let fits = |node: &&Arc<Node>| {
            !is_added(node)
                && capacity::is_eligible_node(node, &pod.spec)
                && MilliResources::from_node_free_capacity(
                    node,
                    model,
                    capacity::is_daemon_or_static_pod,
                )
                .fit_count(&requests)
                    > 0
        };
        let mut candidates: Vec<&Arc<Node>> = survey::nodes(model).filter(fits).collect();
        // A pod that keeps its name also keeps its volume, which is tied to its zone.
        let old_pods = trial.survey.workloads.values().flat_map(|workload| &workload.pods);
        let old_zone =
            old_pods.filter(|old| old.metadata.key() == pod.metadata.key()).find_map(|old| {
                zone_of(Node::of(
                    model.get(Kind::Node, &ObjectKey::new("", old.spec.node_name.clone()))?,
                )?)
            });
        candidates.retain(|node| old_zone.is_none() || zone_of(node) == old_zone);
        candidates.stable_sort_by_key(|node| {
            let is_unschedulable =
                node.spec.unschedulable || trial.watch.dead_nodes.contains(&node.metadata.name);
            (is_control_plane(node), is_unschedulable, natural_sort_key(&node.metadata.name))
        });
        let is_lost =
            |node: &Node| self.lost_zone.is_some() && zone_of(node) == self.lost_zone.as_ref();
        let mut templates: Vec<NodeBlueprint> = Vec::new();
        for node in candidates.iter().filter(|node| !is_lost(node) && !is_control_plane(node)) {
            if templates.iter().all(|(_, zone)| zone.as_ref() != zone_of(node)) {
                templates.push((Arc::clone(node), zone_of(node).cloned()));
            }
        }
        // Skip zones without schedulable nodes, which are being vacated, unless the pod must spread across
        // them.
        let is_schedulable = |(node, _): &NodeBlueprint| !node.spec.unschedulable;
        if hard_spread_constraints(&pod.spec).is_empty()
            && pod.spec.affinity.is_none()
            && templates.iter().any(is_schedulable)
        {
            templates.retain(is_schedulable);
        }
        let other_zone = capacity::schedulable_nodes(trial)
            .find(|node| !is_lost(node))
            .map(|node| zone_of(node).cloned());
        let moved = candidates.first().zip(other_zone).filter(|_| templates.is_empty());
        templates.extend(moved.map(|(node, zone)| (Arc::clone(node), zone)));
        templates
    }
}
