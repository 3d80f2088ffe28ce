//! Makes a verdict inconclusive if the NetworkPolicies of a cluster dump's pods have changed, because the dump does
//! not show which calls those pods make.

use crate::api::network_policy::{PolicyDirection, PolicyRules};
use crate::api::{Kind, Labels, Object, ObjectKey, Pod, Resource as _};
use crate::final_health::dump_baseline::dumped;
use crate::run::Run;
use crate::simulation_texts::LocalizedText;

use super::check::{Check, CheckContext, Finding};
use super::{Assumption, Untested};

pub(super) const SCENARIO_CHECK: Check = Check { name: "changed-policies", find: assume_harmless };
pub(super) const MANIFEST_CHECK: Check =
    Check { name: "changed-policies", find: make_inconclusive };

const POLICY_CHANGED: LocalizedText = LocalizedText {
    tr: "{object} eklendi, değişti ya da silindi; seçtiği podların hangi bağlantılara gerek duyduğu dökümden anlaşılmıyor. Bu bağlantıları senaryoda `traffic` ile sınayın",
    en: "{object} was added, changed or deleted, and the dump does not show which connections the selected pods need. Test those in a scenario, with `traffic`",
};

/// The labels of a pod that has not ended, or of the pods that a workload creates.
fn pod_labels(object: &Object) -> Option<&Labels> {
    match Pod::of(object) {
        Some(pod) => (!pod.is_terminal()).then_some(&pod.metadata.labels),
        None => object.template().map(|template| &template.metadata.labels),
    }
}

/// The dumped pods and workloads that a policy selects.
fn selected<'r>(run: &'r Run, policy: &Object) -> Vec<&'r Object> {
    let Object::Stored(stored) = policy else { return Vec::new() };
    let Some(rules) = PolicyRules::of(stored) else { return Vec::new() };
    let is_selected = |labels: &Labels| {
        rules.isolates(PolicyDirection::Ingress, labels)
            || rules.isolates(PolicyDirection::Egress, labels)
    };
    let objects = run.plan().cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    objects
        .filter(|object| object.meta().namespace == policy.meta().namespace)
        .filter(|object| pod_labels(object).is_some_and(is_selected))
        .collect()
}

/// The policies whose addition, change or deletion may have cut a dumped pod off.
fn changed_policies(run: &Run) -> Vec<ObjectKey> {
    let Some(model) = run.seen().map(|seen| &seen.model) else { return Vec::new() };
    let mut changed = Vec::new();
    for new in model.all(Kind::NetworkPolicy) {
        let old = dumped(run, &(Kind::NetworkPolicy, new.key()));
        if old.is_none_or(|old| !old.same_spec(new))
            && old.into_iter().chain([new]).any(|policy| !selected(run, policy).is_empty())
        {
            changed.push(new.key());
        }
    }
    // A deleted policy takes away what it allowed only if another one still isolates its pods.
    let objects = run.plan().cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    for old in objects.filter(|object| object.kind() == Kind::NetworkPolicy) {
        if model.get(Kind::NetworkPolicy, &old.key()).is_some() {
            continue;
        }
        let before = selected(run, old);
        let mut isolated = model.all(Kind::NetworkPolicy).flat_map(|other| selected(run, other));
        if isolated.any(|object| before.iter().any(|other| other.meta().uid == object.meta().uid)) {
            changed.push(old.key());
        }
    }
    changed
}

fn assume_harmless(cx: &CheckContext<'_>) -> Vec<Finding> {
    let changed = changed_policies(cx.run);
    if changed.is_empty() {
        return Vec::new();
    }
    vec![Finding::LeadingAssumption(Assumption::PoliciesBlockNoCall(changed))]
}

fn make_inconclusive(cx: &CheckContext<'_>) -> Vec<Finding> {
    let describe = |key: &ObjectKey| {
        Untested::of_object("not-in-dump", POLICY_CHANGED, Kind::NetworkPolicy, key)
    };
    changed_policies(cx.run).iter().map(describe).map(Finding::untested).collect()
}
