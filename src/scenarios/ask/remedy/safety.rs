//! Chooses how to make a workload redundant. A change that passes in the simulation but would harm a real
//! cluster is replaced with advice.
//!
//! A change is unsafe if it would take a workload down, as a budget that lets the last ready pod go does, if it
//! would scale what looks like a database or like an operator or add-on that runs once, if the dump's Kubernetes
//! version lacks its field, or if the object's controller would revert it.

use serde_json::Value;

use crate::api::{Kind, Object, ObjectKey};
use crate::ask::criteria::roles::{
    has_volume_claim, has_writable_inline_volume, is_database, is_single_add_on,
};
use crate::ask::survey::{SurveyedWorkload, WorkloadClass, WorkloadSurvey, workload_name};
use crate::ask::{format_names, localize};
use crate::kernel::OrderedMap;
use crate::observe::CommittedState;
use crate::runner::Run;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::AdviceText;

use super::{ProposedRemedy, propose_scaling};

/// Source: kubernetes/kubernetes:cluster/addons/addon-manager/README.md.
const ADD_ON_MODE: &str = "addonmanager.kubernetes.io/mode";

pub(crate) fn advise(text: AdviceText, object: String) -> ProposedRemedy {
    ProposedRemedy::Advice { text, object }
}

fn workload_json(workload: &SurveyedWorkload, model: &CommittedState) -> Value {
    let object = model.get(workload.owner.0, &workload.owner.1);
    object.map(Object::to_json).unwrap_or_default()
}

/// Proposes a change that prevents a workload from losing all its pods at once. With a `topology_key`, the
/// change protects against the loss of one topology domain. Otherwise it protects against a drain.
pub(crate) fn propose_redundancy(
    workload: &SurveyedWorkload,
    topology_key: Option<&'static str>,
    model: &CommittedState,
) -> Option<ProposedRemedy> {
    if workload.class != WorkloadClass::Replicated {
        let is_bare = workload.class == WorkloadClass::Bare;
        return is_bare.then(|| advise(AdviceText::AddController, workload.name()));
    }
    if workload.desired == 1 {
        return propose_scaling(workload, 2, model);
    }
    if workload.serving.len() < 2 {
        return workload.impaired.map(|_| advise(AdviceText::RepairFirst, workload.name()));
    }
    let (owner, selector) =
        (workload.owner.clone(), workload_json(workload, model)["spec"]["selector"].clone());
    if let Some(key) = topology_key {
        return Some(ProposedRemedy::AddSpread { owner, key, selector });
    }
    let labels = selector["matchLabels"].as_object()?.iter();
    let labels =
        labels.map(|(name, value)| format!("{name}={}", value.as_str().unwrap_or_default()));
    let (key, selector) = (owner.1, labels.collect::<Vec<_>>().join(","));
    let mut budgets = model.of::<crate::api::PodDisruptionBudget>();
    Some(match budgets.find(|budget| workload.pods.iter().any(|pod| budget.selects(pod))) {
        Some(budget) => ProposedRemedy::Budget { key: budget.metadata.key() },
        None => ProposedRemedy::AddBudget { key, selector },
    })
}

/// The minor Kubernetes version of the oldest node in the dump.
fn oldest_minor_version(run: &Run) -> Option<u32> {
    let minor = |object: &Object| {
        let Object::Node(node) = object else { return None };
        node.status.node_info.kubelet_version.split('.').nth(1)?.parse().ok()
    };
    run.plan().cluster.snapshot.as_ref()?.objects.iter().filter_map(minor).min()
}

/// If a change is unsafe for its workload, returns the advice to give instead.
fn find_objection(
    change: &ProposedRemedy,
    survey: &WorkloadSurvey,
    run: &Run,
) -> Option<ProposedRemedy> {
    use ProposedRemedy::{AddSpread, PreStop, Replicas, Spread};
    let (Replicas { owner, .. }
    | AddSpread { owner, .. }
    | Spread { owner, .. }
    | PreStop { owner, .. }) = change
    else {
        return None;
    };
    let workload = survey.workloads.get(owner)?;
    let is_recreated =
        workload_json(workload, &run.seen()?.model)["spec"]["strategy"]["type"] == "Recreate";
    let objections = if let Replicas { hpa, .. } = change {
        // If an autoscaler may add replicas, running several replicas is known to be safe.
        let is_unproven = hpa.as_ref().is_none_or(|(_, max)| *max < 2);
        let is_exclusive =
            workload.desired == 1 && (is_recreated || has_writable_inline_volume(workload));
        [
            (is_unproven && is_single_add_on(workload), AdviceText::AddOn),
            (is_unproven && (is_database(workload) || is_exclusive), AdviceText::Database),
        ]
    } else {
        let has_data = has_volume_claim(workload) || is_database(workload);
        let is_single_set = owner.0 == Kind::StatefulSet && workload.desired == 1;
        // The advice `RestartsAll` suggests rolling updates, which would start a second database server on the claim.
        let needs_recreate = is_recreated && has_volume_claim(workload) && is_database(workload);
        let restart = if needs_recreate { AdviceText::Database } else { AdviceText::RestartsAll };
        [
            (matches!(change, AddSpread { .. }) && has_data, AdviceText::MoveData),
            (is_recreated || is_single_set, restart),
        ]
    };
    // Source: the feature gates MatchLabelKeysInPodTopologySpread and PodLifecycleSleepAction, which are on
    // by default from 1.27 and 1.30.
    let is_older_than = |minor: u32| oldest_minor_version(run).is_some_and(|oldest| oldest < minor);
    let unsupported = [
        (matches!(change, AddSpread { .. }) && is_older_than(27), AdviceText::AntiAffinity),
        (matches!(change, PreStop { .. }) && is_older_than(30), AdviceText::PreStopCommand),
    ];
    objections
        .into_iter()
        .chain(unsupported)
        .find(|entry| entry.0)
        .map(|entry| advise(entry.1, workload.name()))
}

/// The controller that would revert a change to its object.
fn find_controller(change: &ProposedRemedy, run: &Run) -> Option<String> {
    let (kind, key) = change.target()?;
    let meta = run.seen()?.model.get(kind, &key)?.meta();
    let owner = meta.controller().map(|owner| {
        workload_name(&(owner.kind, ObjectKey::new(key.namespace.clone(), owner.name.clone())))
    });
    let is_reconciled =
        meta.labels.get(ADD_ON_MODE).is_some_and(|mode| mode.as_str() == "Reconcile");
    owner.or_else(|| is_reconciled.then(|| "kube-addon-manager".to_owned()))
}

pub(crate) fn replace_if_unsafe(
    change: ProposedRemedy,
    survey: &WorkloadSurvey,
    run: &Run,
) -> ProposedRemedy {
    let change = find_objection(&change, survey, run).unwrap_or(change);
    match find_controller(&change, run).filter(|_| !change.is_advice()) {
        Some(controller) => ProposedRemedy::Reverted { change: Box::new(change), controller },
        None => change,
    }
}

/// Formats one line for each kind of advice, regardless of how many objects it applies to.
pub(super) fn describe_advice(advice: &[ProposedRemedy], lang: Lang) -> Vec<String> {
    let mut objects: OrderedMap<AdviceText, Vec<&String>> = OrderedMap::new();
    let mut lines = Vec::new();
    for entry in advice {
        if let ProposedRemedy::Advice { text, object } = entry {
            objects.entry(*text).or_default().push(object);
        } else {
            lines.push(entry.describe(lang));
        }
    }
    let grouped = objects
        .into_iter()
        .map(|(text, names)| localize!(lang, text, names = format_names(names, lang)));
    grouped.chain(lines).collect()
}
