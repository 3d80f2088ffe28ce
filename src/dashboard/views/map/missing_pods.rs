//! Collects missing pods, and the evictions that a disruption budget blocks.

use crate::api::{Event, Kind, Object, PodPhase, prometheus_operator, well_known_constants};
use crate::controllers::prometheus_operator::{operator_in, set_of, stateful_set};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Held, Short};
use crate::dashboard::view_context::Scene;
use crate::narration::unfinished_drains::{Why, drains};
use crate::observe::{Fact, What};

/// Kinds whose status says how many pods there are, beside ReplicaSets that nobody controls.
const KINDS: [Kind; 3] = [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet];

/// How the API server names a quota that is used up, and one that wants more of a pod's manifest.
const QUOTA: [&str; 2] = ["exceeded quota: ", "failed quota: "];

/// Pods that a workload has, and those that it wants.
fn counted(scene: &Scene<'_>, object: &Object) -> Option<[u64; 2]> {
    let wanted = object.progress().map(|it| it.wanted).or_else(|| object.replicas())?;
    let have = scene.seen.model.count_pods_of(object, |phase, _| {
        !matches!(phase, PodPhase::Succeeded | PodPhase::Failed)
    })?;
    Some([have, u64::try_from(wanted).unwrap_or(0)])
}

/// The workloads of applications, each with the pods that it has and those that it wants.
pub(super) fn workloads<'s>(
    scene: &Scene<'s>,
) -> impl Iterator<Item = (&'s Object, [u64; 2])> + use<'s> {
    let scene = *scene;
    let model = &scene.seen.model;
    let bare = model.backlog().bare_sets().filter_map(|key| model.get(Kind::ReplicaSet, key));
    let all = KINDS.iter().flat_map(|kind| model.all(*kind)).chain(bare);
    let own = all.filter(|object| {
        let meta = object.meta();
        meta.namespace != well_known_constants::NS_KUBE_SYSTEM
            && meta.controller().is_none()
            && !meta.is_terminating()
    });
    own.filter_map(move |object| Some((object, counted(&scene, object)?)))
}

/// How many pods are wanted and not there, those of the system left out.
pub(super) fn missing(scene: &Scene<'_>) -> usize {
    let missing: u64 =
        workloads(scene).map(|(_, [have, wanted])| wanted.saturating_sub(have)).sum();
    usize::try_from(missing + owed(scene)).unwrap_or(usize::MAX)
}

/// Pods that custom resources ask of an operator, and that it has not asked for yet.
fn owed(scene: &Scene<'_>) -> u64 {
    let model = &scene.seen.model;
    let owed = |object: &Object| {
        let operator = model.all(Kind::Deployment).find_map(operator_in)?;
        let wanted = stateful_set(object, operator)?.spec.replicas;
        let made = model.get(Kind::StatefulSet, &set_of(object)).and_then(Object::replicas);
        u64::try_from(wanted - made.unwrap_or(0)).ok()
    };
    prometheus_operator::KINDS.iter().flat_map(|kind| model.all(*kind)).filter_map(owed).sum()
}

/// A workload that lacks pods because nobody may create them.
pub(super) fn short(scene: &Scene<'_>) -> Option<Short> {
    let model = &scene.seen.model;
    let refusals = model.of::<Event>().filter(|event| event.reason == "FailedCreate");
    refusals.into_iter().find_map(|event| {
        let about = &event.involved_object;
        let maker = model.get(about.kind, &about.key())?;
        let [have, wanted] = counted(scene, maker)?;
        let above = maker.meta().controller();
        let name = above.map_or(&maker.meta().name, |above| &above.name);
        let is_it = |own: &Fact| {
            matches!(&own.what, What::Changed(it) if it.kind == Kind::Event && it.key.name == event.metadata.name)
        };
        let target = || super::recent_events::newest(scene, is_it).unwrap_or(Target::Object(about.kind, about.key()));
        let said = QUOTA.iter().find_map(|words| Some(event.message.split_once(words)?.1));
        let quota = said.and_then(|rest| rest.split([',', ':']).next()).map(str::to_owned);
        (have < wanted).then(|| Short { target: target(), name: name.to_string(), have, wanted, quota })
    })
}

/// A drain that a budget holds.
pub(super) fn held(scene: &Scene<'_>) -> Option<Held> {
    // Without a budget nobody need look through all that happened.
    if scene.seen.model.count(Kind::PodDisruptionBudget) == 0 {
        return None;
    }
    drains(scene.seen).into_iter().find_map(|drain| match drain.why {
        Why::Held(budget) => Some(Held { node: drain.node, budget }),
        Why::Waits | Why::Failed(_) => None,
    })
}
