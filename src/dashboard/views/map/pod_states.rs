//! Collects the pods that actually run on a machine, and the pending ones.

use crate::api::Condition;
use crate::api::ObjectKey;
use crate::api::Pod as Told;
use crate::api::Resource as _;
use crate::api::Str;
use crate::api::well_known_constants;
use crate::api::{Event, Kind, PodPhase, Time};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Ailing, Fault, Lack, Pod, PodLook, Waiting};
use crate::dashboard::view_context::Scene;
use crate::kernel::{OrderedMap, OrderedSet, Span};
use crate::narration::fact_sentence::workload_of;
use crate::observe::{Asked, Health, PodState, is_of_system};
use crate::runtime::Life;

use super::node_states::silenced;

/// The version of each ReplicaSet whose Deployment has two, and whether it is the newer one.
pub(super) type Versions = OrderedMap<ObjectKey, (String, bool)>;

/// A pod that lets requests wait longer than this works as fast as it may.
const FULL: Span = Span::millis(250);

/// A pod that has not begun after so long is held up by something.
const PATIENCE: Span = Span::secs(10);
/// The reasons of Events that say by what.
const HINDRANCES: [&str; 3] = ["FailedAttachVolume", "FailedCreatePodSandBox", "FailedMount"];

/// Pods that are told as waiting; the others are counted.
const WAITING_MAX: usize = 200;

/// The pods of a machine as they are, whoever knows of it.
pub(super) fn aboard(
    scene: &Scene<'_>,
    node: &Str,
    fault: Option<Fault>,
    versions: &Versions,
) -> Vec<Pod> {
    let there = scene.run.sim().world().aboard(node, scene.run.now());
    let mut known = OrderedSet::new();
    let mut all = Vec::new();
    for (pod, life) in &there {
        known.insert(pod.metadata.uid);
        // What the API server has of it is newer than what the machine was told.
        let key = pod.metadata.key();
        let told = scene.seen.model.get(Kind::Pod, &key).and_then(Told::of);
        let told = told.filter(|told| told.metadata.uid == pod.metadata.uid);
        let told = told.map_or(&**pod, |told| &**told);
        let look = silenced(fault).or_else(|| look(told, *life));
        all.extend(look.map(|look| (told, look)));
    }
    let unseen = scene.seen.model.pods_on(node).filter(|pod| !known.contains(&pod.metadata.uid));
    let untouched = |pod: &&Told| !pod.is_terminal();
    for told in unseen.filter(untouched) {
        let look = silenced(fault).or_else(|| look(told, Life::Rests));
        all.extend(look.map(|look| (told, look)));
    }
    all.retain(|(pod, _)| pod.metadata.namespace != well_known_constants::NS_KUBE_SYSTEM);
    // The newest stands last, so that those before it stay where they are.
    all.sort_by_key(|(pod, _)| (pod.metadata.creation_timestamp, pod.metadata.name.clone()));
    let drawn = |(told, look): (&Told, PodLook)| {
        let mut own = pod(scene, told, look, versions);
        own.lags = there
            .iter()
            .any(|(it, life)| *life == Life::Lags && it.metadata.uid == told.metadata.uid);
        if let Some(word) = (look == PodLook::Starts(0)).then(|| held_up(scene, told)).flatten() {
            (own.look, own.word) = (PodLook::Broken, word);
        }
        own
    };
    all.into_iter().map(drawn).collect()
}

/// Why a pod has long been unable to begin. Its status says only `ContainerCreating`; an Event knows more.
fn held_up(scene: &Scene<'_>, told: &Told) -> Option<String> {
    let is_young = |born: Time| scene.run.now().since(born.0) < PATIENCE;
    if told.status.phase != PodPhase::Pending
        || told.metadata.creation_timestamp.is_none_or(is_young)
    {
        return None;
    }
    let events =
        scene.seen.model.in_namespace(Kind::Event, &told.metadata.namespace).filter_map(Event::of);
    let own = events.filter(|it| it.involved_object.uid == told.metadata.uid);
    let last = own.max_by_key(|it| it.metadata.resource_version)?;
    HINDRANCES.contains(&last.reason.as_str()).then(|| last.reason.to_string())
}

/// How a pod stands; none when it has done its work.
fn look(told: &Told, life: Life) -> Option<PodLook> {
    let state = PodState::of(told);
    Some(match life {
        Life::Fetches(part) => PodLook::Starts(part / 2),
        Life::Starts(part) => PodLook::Starts(500 + part / 2),
        // One container works, and another does not.
        Life::Works(_) if state.health == Health::Bad && told.spec.containers.len() > 1 => {
            PodLook::Broken
        }
        Life::Works(wait) if wait > FULL => PodLook::Full,
        Life::Works(_) => PodLook::Works,
        Life::Lags => PodLook::Full,
        Life::Hangs => PodLook::Broken,
        Life::Ends => PodLook::Ends,
        Life::Rests if state.ended => return None,
        Life::Rests if state.health == Health::Bad => PodLook::Broken,
        Life::Rests if told.metadata.is_terminating() => PodLook::Ends,
        Life::Rests => PodLook::Starts(0),
    })
}

fn pod(scene: &Scene<'_>, told: &Told, look: PodLook, versions: &Versions) -> Pod {
    let owner = told.metadata.controller();
    let set = owner.map(|set| ObjectKey::new(told.metadata.namespace.clone(), set.name.clone()));
    let version = set.and_then(|set| versions.get(&set));
    Pod {
        target: Target::Object(Kind::Pod, told.metadata.key()),
        name: name(scene, told),
        version: version.map(|(version, _)| version.clone()),
        new: version.is_some_and(|(_, new)| *new),
        look,
        word: PodState::of(told).word.into_owned(),
        cpu: Asked::of(told).cpu,
        lags: false,
        // A StatefulSet waits until the old pod is known to be gone; a DaemonSet's belongs there.
        replaced: owner.is_some_and(|owner| {
            matches!(owner.kind, Kind::ReplicaSet | Kind::ReplicationController | Kind::Job)
        }),
    }
}

/// The first pod that does not work and is not drawn: one of the system, or any among very many machines.
pub(super) fn ailing(scene: &Scene<'_>, crowded: bool) -> Option<Ailing> {
    let model = &scene.seen.model;
    let (count, key) = model.backlog().failing()?;
    let told = model.get(Kind::Pod, key).and_then(Told::of)?;
    (crowded || is_of_system(told)).then(|| Ailing {
        target: Target::Object(Kind::Pod, key.clone()),
        name: name(scene, told),
        word: PodState::of(told).word.into_owned(),
        among: crowded.then_some(count),
    })
}

/// What people call a pod: its Deployment; its own name where that tells it from the others.
fn name(scene: &Scene<'_>, told: &Told) -> String {
    let key = told.metadata.key();
    let owner = told.metadata.controller().filter(|owner| owner.kind != Kind::StatefulSet);
    match owner {
        Some(owner) => {
            let owner = format!("{}/{}", owner.kind.name(), owner.name);
            workload_of(Kind::Pod, &key, Some(&owner), scene.seen)
        }
        None => crate::dashboard::views::shared_helpers::shown(&key),
    }
}

/// Pods without a node: how many, and the first of them.
pub(super) fn waiting(scene: &Scene<'_>) -> (usize, Vec<Waiting>) {
    let model = &scene.seen.model;
    let waits = model.tally().on("").iter().filter(|alike| alike.state.health == Health::Waiting);
    let count = waits.map(|alike| alike.pods).sum();
    let all = model.backlog().waiting().take(WAITING_MAX);
    let all = all.filter_map(|key| model.get(Kind::Pod, key).and_then(Told::of));
    let waiting = |told: &Told| Waiting {
        target: Target::Object(Kind::Pod, told.metadata.key()),
        name: name(scene, told),
        lack: lack(told.status.conditions.get(&well_known_constants::POD_SCHEDULED)),
        cpu: Asked::of(told).cpu,
    };
    (count, all.map(|told| waiting(told)).collect())
}

/// What the scheduler said.
fn lack(condition: Option<&Condition>) -> Lack {
    match condition {
        None => Lack::Look,
        Some(said) if said.message.contains("Insufficient cpu") => Lack::Cpu,
        Some(said) if said.message.contains("Insufficient memory") => Lack::Memory,
        Some(_) => Lack::Match,
    }
}
