//! The health baseline of a run started from a dump. Objects that were already unhealthy are exempt unless
//! they get worse.

use crate::Run;
use crate::api::{Job, Kind, Object, Pod, Resource as _, Uid};
use crate::cluster::InitialSnapshot;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::CommittedState;
use crate::scenario::default_scenario::is_healthy;

use super::jobs::failure_condition;
use super::{ObjectId, UnhealthyReason};

fn object_id(object: &Object) -> ObjectId {
    (object.kind(), object.key())
}

/// Whether the object comes from the cluster dump, and no manifest or command has set its spec since.
pub(crate) fn is_unchanged_since_dump(run: &Run, object: &Object) -> bool {
    let plan = run.plan();
    let Some(snapshot) = &plan.cluster.snapshot else { return false };
    let is_same = |other: &&Object| {
        let (meta, other_meta) = (object.meta(), other.meta());
        other.kind() == object.kind()
            && other_meta.name == meta.name
            && other_meta.namespace == meta.namespace
    };
    let mut applied = plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    snapshot.objects.iter().find(is_same).is_some_and(|old| old.same_spec(object))
        && !applied.any(|other| is_same(&other))
}

/// Whether an unchanged CronJob of the dump had a failing Job since its last successful one.
pub(crate) fn was_failing_in_dump(run: &Run, cron_job: &Object) -> bool {
    let dumped = run.plan().cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    let decided = dumped.filter_map(Job::of).filter(|job| {
        job.metadata.controller().is_some_and(|owner| owner.uid == cron_job.meta().uid)
            && (job.is_finished() || job.status.failed > 0 || job.status.ready == Some(0))
    });
    let newest = decided.max_by_key(|job| job.metadata.creation_timestamp);
    newest.is_some_and(|job| !job.is_finished() || failure_condition(job).is_some())
        && is_unchanged_since_dump(run, cron_job)
}

/// Whether a Service selects a pod that was ready in the dump.
fn had_endpoints(object: &Object, snapshot: &InitialSnapshot) -> bool {
    let Object::Service(service) = object else { return false };
    let dead: OrderedSet<_> = snapshot.silent().collect();
    snapshot.objects.iter().filter_map(Pod::of).any(|pod| {
        pod.metadata.namespace == service.metadata.namespace
            && pod.metadata.labels.contains_all(&service.spec.selector)
            && is_serving(pod)
            && !dead.contains(&pod.spec.node_name)
    })
}

/// Removes and returns the objects that were already unhealthy in the cluster dump and were not reapplied,
/// except for workloads and Services that have since lost working pods. `unresponsive` lists the pods that
/// are reported as ready but do not work.
pub(super) fn remove_preexisting_failures(
    down: &mut OrderedMap<ObjectId, UnhealthyReason>,
    run: &Run,
    (model, unresponsive): (&CommittedState, &[&Pod]),
) -> Vec<ObjectId> {
    let plan = run.plan();
    let Some(snapshot) = &plan.cluster.snapshot else { return Vec::new() };
    let later = plan.steps.iter().flat_map(|step| &step.objects);
    let applied: OrderedSet<ObjectId> = plan.objects.iter().chain(later).map(object_id).collect();
    let baseline = count_working_pods_by_owner(snapshot);
    let unresponsive: OrderedSet<Uid> = unresponsive.iter().map(|pod| pod.metadata.uid).collect();
    let mut exempt = Vec::new();
    for object in snapshot.objects.iter().filter(|object| !is_healthy(object)) {
        let id = object_id(object);
        let Some(reason) = down.get_mut(&id).filter(|_| !applied.contains(&id)) else {
            continue;
        };
        if plan.is_bare && id.0 == Kind::CronJob && !was_failing_in_dump(run, object) {
            continue;
        }
        let lost_its_pods = || {
            had_endpoints(object, snapshot)
                && !model.pods_of(id.0, &id.1).into_iter().any(is_serving)
        };
        if *reason == UnhealthyReason::Nobody && lost_its_pods() {
            continue;
        }
        let baseline = baseline.get(&object.meta().uid).copied().unwrap_or(0);
        if let Some(worse) = check_replica_shortfall(&id, baseline, (model, &unresponsive)) {
            *reason = worse;
        } else if down.remove(&id).is_some_and(|reason| reason.is_fault()) {
            exempt.push(id);
        }
    }
    exempt
}

/// Reports a workload with fewer working pods than both its baseline and its desired count.
fn check_replica_shortfall(
    id: &ObjectId,
    baseline: i32,
    (model, unresponsive): (&CommittedState, &OrderedSet<Uid>),
) -> Option<UnhealthyReason> {
    let object = model.get(id.0, &id.1).filter(|object| !object.meta().is_terminating())?;
    let desired = object
        .progress()
        .map(|progress| progress.wanted)
        .or_else(|| object.replicas())?
        .min(baseline);
    let pods = model.pods_of(id.0, &id.1).into_iter();
    let working = pods.filter(|pod| is_serving(pod) && !unresponsive.contains(&pod.metadata.uid));
    let ready = i32::try_from(working.count()).unwrap_or(i32::MAX);
    (ready < desired).then_some(UnhealthyReason::TooFew { ready, wanted: desired })
}

fn is_serving(pod: &Pod) -> bool {
    pod.is_ready() && !pod.metadata.is_terminating()
}

/// Counts each controller's working pods, including those of its ReplicaSets.
fn count_working_pods_by_owner(snapshot: &InitialSnapshot) -> OrderedMap<Uid, i32> {
    let dead: OrderedSet<_> = snapshot.silent().collect();
    let controller = |object: &Object| object.meta().controller().map(|owner| owner.uid);
    let sets = snapshot.objects.iter().filter(|object| object.kind() == Kind::ReplicaSet);
    let owners: OrderedMap<Uid, Uid> =
        sets.filter_map(|set| Some((set.meta().uid, controller(set)?))).collect();
    let mut counts = OrderedMap::new();
    for object in &snapshot.objects {
        let works = Pod::of(object)
            .is_some_and(|pod| is_serving(pod) && !dead.contains(&pod.spec.node_name));
        if let Some(owner) = controller(object).filter(|_| works) {
            *counts.entry(owners.get(&owner).copied().unwrap_or(owner)).or_default() += 1;
        }
    }
    counts
}
