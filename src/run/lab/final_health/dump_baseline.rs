//! The baseline of a run that begins with a dump: what was unhealthy then may stay so, but not get worse.

use crate::api::{Kind, Object, Pod, Resource as _, Uid};
use crate::cluster::InitialSnapshot;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::CommittedState;
use crate::scenario::Plan;
use crate::scenario::default_scenario::is_healthy;

use super::{Place, Why};

fn place(object: &Object) -> Place {
    (object.kind(), object.key())
}

/// Takes out of `down` what was unhealthy in the dump and is not applied anew, and lists it.
/// A workload with fewer working pods than it had stays down. `silent` pods only count as ready.
pub(super) fn compare(
    down: &mut OrderedMap<Place, Why>,
    plan: &Plan,
    (model, silent): (&CommittedState, &[&Pod]),
) -> Vec<Place> {
    let Some(snapshot) = &plan.cluster.snapshot else { return Vec::new() };
    let later = plan.steps.iter().flat_map(|step| &step.objects);
    let applied: OrderedSet<Place> = plan.objects.iter().chain(later).map(place).collect();
    let had = working_pods(snapshot);
    let silent: OrderedSet<Uid> = silent.iter().map(|pod| pod.metadata.uid).collect();
    let mut exempt = Vec::new();
    for object in snapshot.objects.iter().filter(|object| !is_healthy(object)) {
        let place = place(object);
        let Some(why) = down.get_mut(&place).filter(|_| !applied.contains(&place)) else {
            continue;
        };
        let had = had.get(&object.meta().uid).copied().unwrap_or(0);
        if let Some(worse) = shortfall(&place, had, (model, &silent)) {
            *why = worse;
        } else if down.remove(&place).is_some_and(|why| why.is_fault()) {
            exempt.push(place);
        }
    }
    exempt
}

/// How a workload stands that has fewer working pods than it `had` and still wants.
fn shortfall(
    place: &Place,
    had: i32,
    (model, silent): (&CommittedState, &OrderedSet<Uid>),
) -> Option<Why> {
    let object = model.get(place.0, &place.1).filter(|own| !own.meta().is_terminating())?;
    let wanted = object.progress().map(|own| own.wanted).or_else(|| object.replicas())?.min(had);
    let pods = model.pods_of(place.0, &place.1).into_iter();
    let working = pods.filter(|pod| is_serving(pod) && !silent.contains(&pod.metadata.uid));
    let ready = i32::try_from(working.count()).unwrap_or(i32::MAX);
    (ready < wanted).then_some(Why::TooFew { ready, wanted })
}

fn is_serving(pod: &Pod) -> bool {
    pod.is_ready() && !pod.metadata.is_terminating()
}

/// How many working pods each controller had, also through its ReplicaSets.
fn working_pods(snapshot: &InitialSnapshot) -> OrderedMap<Uid, i32> {
    let dead: OrderedSet<_> = snapshot.silent().collect();
    let controller = |object: &Object| object.meta().controller().map(|owner| owner.uid);
    let sets = snapshot.objects.iter().filter(|object| object.kind() == Kind::ReplicaSet);
    let above: OrderedMap<Uid, Uid> =
        sets.filter_map(|set| Some((set.meta().uid, controller(set)?))).collect();
    let mut counts = OrderedMap::new();
    for object in &snapshot.objects {
        let works = Pod::of(object)
            .is_some_and(|pod| is_serving(pod) && !dead.contains(&pod.spec.node_name));
        if let Some(owner) = controller(object).filter(|_| works) {
            *counts.entry(above.get(&owner).copied().unwrap_or(owner)).or_default() += 1;
        }
    }
    counts
}
