//! The fixed list of changes that may turn an answer.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::{
    HorizontalPodAutoscaler, Kind, Node, ObjectKey, Pod, Quantity, Resource as _, Str,
};
use crate::observe::Model;
use crate::texts::Lang;
use crate::texts::ask::Changing;

use super::capacity::{self, Amounts};
use super::script::{Script, node_group, patch, reference};
use super::shortage::{Shortage, UNBOUND_CLAIM, hard_spread_rules};
use super::survey::{self, Owner, Workload, is_control_plane, natural, zone_of};
use super::trial::Trial;
use super::{listed, say};

/// How long a proposed preStop hook sleeps, in seconds.
const PRE_STOP_SECONDS: u32 = 5;

/// A node of the dump that new nodes resemble, and their zone.
type Like = (Arc<Node>, Option<Str>);

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    /// So many more nodes, like these in turn; each with its zone.
    Nodes {
        likes: Vec<Like>,
        count: usize,
    },
    /// So many replicas; an autoscaler, given with its maximum, gets that as its minimum.
    Replicas {
        of: Owner,
        scaler: Option<(ObjectKey, usize)>,
        count: usize,
    },
    MaxReplicas {
        scaler: ObjectKey,
        count: usize,
    },
    Budget {
        key: ObjectKey,
        max_unavailable: i32,
    },
    /// The budget lets pods go that are not ready.
    Unhealthy {
        key: ObjectKey,
    },
    Quota {
        key: ObjectKey,
        resource: String,
        hard: Quantity,
    },
    /// The spread constraints at these places become `ScheduleAnyway`.
    Spread {
        of: Owner,
        rules: Vec<usize>,
    },
    PreStop {
        of: Owner,
        containers: Vec<Str>,
    },
}

impl Change {
    /// A word for programs.
    pub(super) fn word(&self) -> &'static str {
        match self {
            Change::Nodes { .. } => "nodes",
            Change::Replicas { .. } => "replicas",
            Change::MaxReplicas { .. } => "max-replicas",
            Change::Budget { .. } | Change::Unhealthy { .. } => "budget",
            Change::Quota { .. } => "quota",
            Change::Spread { .. } => "spread",
            Change::PreStop { .. } => "pre-stop",
        }
    }

    /// What it changes; a later change of the same replaces it.
    fn target(&self) -> (&'static str, String) {
        let name = match self {
            Change::Nodes { likes, .. } => likes
                .iter()
                .map(|(node, _)| node.metadata.name.as_str())
                .min()
                .unwrap_or_default()
                .to_owned(),
            Change::Replicas { of, .. }
            | Change::Spread { of, .. }
            | Change::PreStop { of, .. } => survey::name(of),
            Change::MaxReplicas { scaler: key, .. } | Change::Budget { key, .. } => key.to_string(),
            Change::Unhealthy { key } => format!("{key} unhealthy"),
            Change::Quota { key, resource, .. } => format!("{key} {resource}"),
        };
        (self.word(), name)
    }

    pub(super) fn text(&self, lang: Lang) -> String {
        match self {
            Change::Nodes { likes, count } => {
                let like = |(node, zone): &Like| match zone {
                    Some(zone) if Some(zone) != zone_of(node) => {
                        say!(lang, Changing::LikeInZone, node = node.metadata.name, zone = zone)
                    }
                    Some(_) | None => node.metadata.name.to_string(),
                };
                let likes = listed(likes.iter().take(*count).map(like), lang);
                say!(lang, Changing::Nodes, count = count, likes = likes)
            }
            Change::Replicas { of, scaler: None, count } => {
                say!(lang, Changing::Replicas, object = survey::name(of), count = count)
            }
            Change::Replicas { scaler: Some((key, _)), count, .. } => {
                say!(lang, Changing::MinReplicas, scaler = key, count = count)
            }
            Change::MaxReplicas { scaler, count } => {
                say!(lang, Changing::MaxReplicas, scaler = scaler, count = count)
            }
            Change::Budget { key, max_unavailable } => {
                say!(lang, Changing::Budget, budget = key, count = max_unavailable)
            }
            Change::Unhealthy { key } => say!(lang, Changing::Unhealthy, budget = key),
            Change::Quota { key, resource, hard } => {
                say!(lang, Changing::Quota, quota = key, resource = resource, amount = hard)
            }
            Change::Spread { of, .. } => say!(lang, Changing::Spread, object = survey::name(of)),
            Change::PreStop { of, .. } => {
                say!(lang, Changing::PreStop, object = survey::name(of), seconds = PRE_STOP_SECONDS)
            }
        }
    }

    /// Adds its nodes to a scenario.
    pub(super) fn set_up(&self, script: &mut Script) {
        let Change::Nodes { likes, count } = self else { return };
        for (place, (like, zone)) in likes.iter().enumerate().take(*count) {
            let name = format!("added{}-n", script.setup.nodes.len() + 1);
            let size = format!("count: {}", (count - place).div_ceil(likes.len()));
            script.setup.nodes.push(node_group(&name, like, zone.as_ref(), &size));
        }
    }

    /// The step that makes it, unless it is part of the setup.
    pub(super) fn step(&self) -> Option<String> {
        let merge = |kind, key, spec: Value| patch(kind, key, "merge", &json!({ "spec": spec }));
        Some(match self {
            Change::Nodes { .. } => return None,
            Change::Replicas { of, scaler: None, count } => {
                format!("scale({}, {count})", reference(of.0, &of.1))
            }
            Change::Replicas { scaler: Some((key, most)), count, .. } => {
                let spec = json!({"minReplicas": count, "maxReplicas": most.max(count)});
                merge(Kind::HorizontalPodAutoscaler, key, spec)
            }
            Change::MaxReplicas { scaler, count } => {
                merge(Kind::HorizontalPodAutoscaler, scaler, json!({ "maxReplicas": count }))
            }
            Change::Budget { key, max_unavailable } => {
                let spec = json!({"minAvailable": null, "maxUnavailable": max_unavailable});
                merge(Kind::PodDisruptionBudget, key, spec)
            }
            Change::Unhealthy { key } => {
                let spec = json!({"unhealthyPodEvictionPolicy": "AlwaysAllow"});
                merge(Kind::PodDisruptionBudget, key, spec)
            }
            Change::Quota { key, resource, hard } => {
                merge(Kind::ResourceQuota, key, json!({"hard": { resource.as_str(): hard }}))
            }
            Change::Spread { of, rules } => {
                let loosen = |place: &usize| {
                    let path = format!(
                        "/spec/template/spec/topologySpreadConstraints/{place}/whenUnsatisfiable"
                    );
                    json!({"op": "add", "path": path, "value": "ScheduleAnyway"})
                };
                patch(of.0, &of.1, "json", &rules.iter().map(loosen).collect::<Value>())
            }
            Change::PreStop { of, containers } => {
                let hook = json!({"preStop": {"sleep": {"seconds": PRE_STOP_SECONDS}}});
                let with_hook = |name: &Str| json!({"name": name.as_str(), "lifecycle": hook});
                let containers: Value = containers.iter().map(with_hook).collect();
                let body = json!({"spec": {"template": {"spec": {"containers": containers}}}});
                patch(of.0, &of.1, "strategic", &body)
            }
        })
    }
}

/// Adds changes to those that were tried: nodes add up, and others replace their like.
pub(super) fn merge(known: &mut Vec<Change>, more: Vec<Change>) {
    for mut change in more {
        let Some(own) = known.iter_mut().find(|own| own.target() == change.target()) else {
            known.push(change);
            continue;
        };
        if let (Change::Nodes { count: before, .. }, Change::Nodes { count, .. }) =
            (&*own, &mut change)
        {
            *count += before;
        }
        *own = change;
    }
}

/// The autoscaler of a workload.
pub(super) fn scaler_of<'m>(
    owner: &Owner,
    model: &'m Model,
) -> Option<&'m Arc<HorizontalPodAutoscaler>> {
    let all = model.in_namespace(Kind::HorizontalPodAutoscaler, &owner.1.namespace);
    all.filter_map(HorizontalPodAutoscaler::of).find(|own| {
        let target = &own.spec.scale_target_ref;
        target.kind == owner.0 && target.name == owner.1.name
    })
}

/// So many replicas for a workload, if it has such a number.
pub(super) fn replicas(workload: &Workload, count: usize, model: &Model) -> Option<Change> {
    let scaler = scaler_of(&workload.owner, model);
    let scaler =
        scaler.map(|own| (own.metadata.key(), usize::try_from(own.spec.max_replicas).unwrap_or(0)));
    let of = workload.owner.clone();
    survey::SCALABLE.contains(&of.0).then_some(Change::Replicas { of, scaler, count })
}

/// Raises what a refusal of a quota names, so that so many more such objects are admitted.
///
/// Source of the message: kubernetes/apiserver:pkg/admission/plugin/resourcequota/controller.go.
pub(super) fn quota(message: &str, namespace: &Str, count: usize) -> Vec<Change> {
    let parts = || {
        let (name, rest) = message.split_once("exceeded quota: ")?.1.split_once(", requested: ")?;
        let (requested, rest) = rest.split_once(", used: ")?;
        Some((name, requested, rest.split_once(", limited: ")?.0))
    };
    let Some((name, requested, used)) = parts() else { return Vec::new() };
    let raise = |(requested, used): (&str, &str)| {
        let (resource, each) = requested.split_once('=')?;
        let (each, used): (Quantity, Quantity) =
            (each.parse().ok()?, used.split_once('=')?.1.parse().ok()?);
        let hard = (0..count.max(1)).fold(used, |sum, _| sum.plus(each));
        Some(Change::Quota {
            key: ObjectKey::new(namespace.clone(), name),
            resource: resource.to_owned(),
            hard,
        })
    };
    requested.split(',').zip(used.split(',')).filter_map(raise).collect()
}

/// Collects the changes that end shortages; the pods that need nodes share them.
#[derive(Debug, Default)]
pub(super) struct Needs {
    changes: Vec<Change>,
    homeless: Vec<(Arc<Pod>, usize)>,
    /// A zone in which no node helps.
    pub(super) lost_zone: Option<Str>,
}

impl Needs {
    pub(super) fn push(&mut self, changes: impl IntoIterator<Item = Change>) {
        merge(&mut self.changes, changes.into_iter().collect());
    }

    /// What gives a workload `count` more pods.
    pub(super) fn add(
        &mut self,
        trial: &Trial,
        (owner, shortage): (&Owner, &Shortage),
        count: usize,
    ) {
        if let Some(message) = &shortage.refusal {
            self.push(quota(
                message,
                &owner.1.namespace,
                count.saturating_sub(shortage.unschedulable.len()),
            ));
        }
        let Some(pod) = shortage.unschedulable.first() else { return };
        let rules: Vec<usize> =
            hard_spread_rules(&pod.spec).into_iter().map(|(place, _)| place).collect();
        let is_spread = shortage.message.contains("topology spread") && !rules.is_empty();
        let can_patch =
            trial.survey.workloads.contains_key(owner) && survey::SCALABLE.contains(&owner.0);
        if is_spread && can_patch && capacity::places_for(&pod.spec, trial) >= count {
            self.push([Change::Spread { of: owner.clone(), rules }]);
        } else if owner.0 != Kind::DaemonSet && !shortage.message.contains(UNBOUND_CLAIM) {
            self.homeless.push((pod.clone(), count.max(1)));
        }
    }

    pub(super) fn into_changes(mut self, trial: &Trial) -> Vec<Change> {
        let mut groups: Vec<(Vec<Like>, Vec<Amounts>, usize)> = Vec::new();
        for (pod, count) in &self.homeless {
            let likes = self.likes(pod, trial);
            let asked = vec![Amounts::of_pod(&pod.spec); *count];
            // Such pods do not share a node.
            let message = super::shortage::unschedulable(pod).map_or("", Str::as_str);
            let apart = if message.contains("anti-affinity") || message.contains("free ports") {
                *count
            } else {
                1
            };
            match groups.iter_mut().find(|(known, ..)| *known == likes) {
                Some((_, pods, least)) => {
                    pods.extend(asked);
                    *least = apart.max(*least);
                }
                None => groups.push((likes, asked, apart)),
            }
        }
        for (likes, pods, least) in groups {
            let Some((like, _)) = likes.first() else { continue };
            let empty = Amounts::left_on(like, trial.model(), capacity::is_daemon);
            let count = capacity::nodes_for(&empty, pods).max(least);
            self.push([Change::Nodes { likes, count }]);
        }
        self.changes
    }

    /// For each zone a node of the dump whose like would take the pod; open nodes before others.
    fn likes(&self, pod: &Pod, trial: &Trial) -> Vec<Like> {
        let (model, asked) = (trial.model(), Amounts::of_pod(&pod.spec));
        let is_added =
            |node: &Node| node.metadata.creation_timestamp.is_some_and(|at| !at.is_past());
        let takes = |node: &&Arc<Node>| {
            !is_added(node)
                && capacity::suits(node, &pod.spec)
                && Amounts::left_on(node, model, capacity::is_daemon).holds(&asked) > 0
        };
        let mut all: Vec<&Arc<Node>> = survey::nodes(model).filter(takes).collect();
        // A pod that keeps its name keeps its volume, too, and that stays in its zone.
        let before = trial.survey.workloads.values().flat_map(|own| &own.pods);
        let before =
            before.filter(|own| own.metadata.key() == pod.metadata.key()).find_map(|own| {
                zone_of(Node::of(
                    model.get(Kind::Node, &ObjectKey::new("", own.spec.node_name.clone()))?,
                )?)
            });
        all.retain(|node| before.is_none() || zone_of(node) == before);
        all.sort_by_key(|node| {
            let is_closed =
                node.spec.unschedulable || trial.watch.dead.contains(&node.metadata.name);
            (is_control_plane(node), is_closed, natural(&node.metadata.name))
        });
        let is_lost =
            |node: &Node| self.lost_zone.is_some() && zone_of(node) == self.lost_zone.as_ref();
        let mut likes: Vec<Like> = Vec::new();
        for node in all.iter().filter(|node| !is_lost(node) && !is_control_plane(node)) {
            if likes.iter().all(|(_, zone)| zone.as_ref() != zone_of(node)) {
                likes.push((Arc::clone(node), zone_of(node).cloned()));
            }
        }
        // A zone without open nodes is being left, unless the pod must spread over it.
        let is_open = |(node, _): &Like| !node.spec.unschedulable;
        if hard_spread_rules(&pod.spec).is_empty()
            && pod.spec.affinity.is_none()
            && likes.iter().any(is_open)
        {
            likes.retain(is_open);
        }
        let elsewhere = capacity::open_nodes(trial)
            .find(|node| !is_lost(node))
            .map(|node| zone_of(node).cloned());
        let moved = all.first().zip(elsewhere).filter(|_| likes.is_empty());
        likes.extend(moved.map(|(node, zone)| (Arc::clone(node), zone)));
        likes
    }
}
