//! The default scenario, which is used when the user provides only manifests.

use crate::api::job::COMPLETE;
use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::pod_probes::Probe;
use crate::api::{ConditionStatus, Kind, Object, ObjectMeta, PodPhase, PodSpec};
use crate::caveats::object_index::ObjectIndex;
use crate::dump::ClusterDump;
use crate::expect::Expectation;
use crate::expect::event_filter::EventFilter;
use crate::expect::predicate::{
    EndpointsPredicate, HasCondition, PodsPredicate, Predicate, Replicas,
};
use crate::expect::sometime::Sometime;
use crate::images::commands::ProcessEnd;
use crate::images::reference::public_pull_error;
use crate::images::{Catalog, commands};
use crate::kernel::{OrderedSet, Span as TimeSpan};
use crate::manifest::{Manifest, find_apply_start_indexes};
use crate::plan::{ClusterPlan, Plan, PlannedStep};
use crate::scalar_types::{Duration, ObjectRef};
use crate::schema::{Cluster, ManifestSource, Scalar, Scenario, Step};
use crate::source::Span;
use crate::steps::Action;
use crate::steps::apply::ApplyManifest;
use crate::steps::create_job::CreateJob;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::cri::ContainerIndex;

/// The virtual run time for standalone manifests, unless their specs imply a longer one.
const DEFAULT_DURATION: TimeSpan = TimeSpan::mins(10);

/// How long the run continues after the last predicted event.
const SETTLE_TIME: TimeSpan = TimeSpan::mins(5);

/// The time of the steps that create generated objects, and the earliest time of a CronJob's trial Job.
const GENERATED_STEP_TIME: TimeSpan = TimeSpan::secs(30);

/// The extra delay for each further `kubectl apply`, which waits for the previous one.
const DELAY_PER_APPLY: TimeSpan = TimeSpan::mins(1);

/// The time of a generated step that depends on the manifests up to `index`.
fn generated_step_time(manifests: &[Manifest], index: usize) -> TimeSpan {
    let further = find_apply_start_indexes(manifests);
    further
        .iter()
        .filter(|begin| **begin <= index)
        .fold(GENERATED_STEP_TIME, |at, _| at + DELAY_PER_APPLY)
}

/// Events predicted after this time are ignored.
const MAX_PREDICTED_TIME: TimeSpan = TimeSpan::mins(24 * 60);

/// How long manifests run without a scenario.
pub fn default_duration(catalog: &Catalog, objects: &mut dyn Iterator<Item = &Object>) -> TimeSpan {
    let predicted = objects.filter_map(|object| last_predicted_event(catalog, object)).max();
    DEFAULT_DURATION.max(predicted.map(|span| span + SETTLE_TIME).unwrap_or_default())
}

/// The implicit scenario: a default cluster on which everything must become ready.
pub(crate) fn default_scenario(
    catalog: &Catalog,
    names: &[&str],
    manifests: &[Manifest],
) -> Scenario {
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let duration = default_duration(catalog, &mut objects.clone().map(|item| &item.object));
    let until = Spanned::bare(Duration(duration));
    // Deduplicate objects.
    let mut keys = OrderedSet::new();
    let unique = objects.filter(|item| keys.insert((item.object.kind(), item.object.key())));
    let unique: Vec<_> = unique.collect();
    let at = generated_step_time(manifests, manifests.len());
    let steps = unique.iter().filter_map(|item| cron_job_trigger_step(&item.object, at)).collect();
    let all = ObjectIndex::from_manifests(manifests);
    let idle = |service: &Object| has_idle_pods_only(service, &all);
    let expect = unique
        .iter()
        .filter(|item| !idle(&item.object))
        .filter_map(|item| default_expectation(&item.object));
    let expect = expect.map(Spanned::bare).collect();
    Scenario {
        title: title_from_file_names(names),
        notes: String::new(),
        version: Spanned::bare(crate::schema::LANGUAGE_VERSION),
        seed: 1,
        until,
        cluster: default_cluster(manifests),
        programs: Vec::new(),
        before_kubernetes: None,
        apply: Vec::new(),
        traffic: Vec::new(),
        steps,
        expect,
        bookmarks: Vec::new(),
        kubeconfig: None,
        clock: None,
    }
}

/// The setting that allows only images from public registries.
pub(super) const PUBLIC_REGISTRY_SETTING: &str = "image-registry-public";

/// The cluster for standalone manifests. As in a real cluster, images that no registry has cannot be pulled.
fn default_cluster(manifests: &[Manifest]) -> Cluster {
    let mut cluster = Cluster::default();
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let specs = objects.filter_map(|item| item.object.pod_spec());
    let mut all = specs.flat_map(|spec| spec.init_containers.iter().chain(&*spec.containers));
    if all.any(|container| public_pull_error(&container.image).is_some()) {
        let yes = Spanned::bare(Scalar("true".to_owned()));
        cluster.settings.insert(Spanned::bare(PUBLIC_REGISTRY_SETTING.to_owned()), yes);
    }
    cluster
}

/// Triggers a CronJob once if it is not due during the run, so that its failures are detected.
fn cron_job_trigger_step(object: &Object, at: TimeSpan) -> Option<Step> {
    let Object::CronJob(cron) = object else { return None };
    let begins = EPOCH_UNIX_SECS.cast_signed();
    let first = cron.spec.times().ok()?.next(begins)?;
    let is_due = first < begins + DEFAULT_DURATION.as_secs().cast_signed() / 2;
    if is_due || cron.spec.suspend {
        return None;
    }
    let (namespace, name) = (cron.metadata.namespace.to_string(), cron.metadata.name.to_string());
    let from = Spanned::bare(ObjectRef { kind: Kind::CronJob, namespace, name });
    let action = Action::CreateJob(CreateJob { from });
    Some(Step::once(at, Spanned::bare(action), String::new()))
}

/// If the step is the trial Job of a CronJob, which Prova generated, returns that CronJob.
pub fn trial_of<'p>(plan: &Plan, step: &'p PlannedStep) -> Option<&'p ObjectRef> {
    let Action::CreateJob(CreateJob { from }) = &step.action.value else { return None };
    (plan.expects_health && from.span == Span::default()).then_some(&from.value)
}

/// The least time that a pod takes to complete, by its commands and the declared `runs_for` of its images.
pub fn predicted_duration(cluster: &ClusterPlan, spec: &PodSpec) -> TimeSpan {
    let (meta, mut init, mut main) = (ObjectMeta::default(), TimeSpan::ZERO, TimeSpan::ZERO);
    for (container, index) in spec.init_containers.iter().chain(&*spec.containers).zip(0..) {
        let declared =
            cluster.images.get(container.image.as_str()).and_then(|image| image.runs_for);
        let id = (spec, ContainerIndex(index));
        let behavior = commands::predict_behavior(&cluster.catalog, id, &meta, &|_| Some(true));
        let duration = match (declared, behavior.map(|behavior| behavior.end)) {
            (Some(Duration(span)), _)
            | (None, Some(ProcessEnd::Exits(span, _) | ProcessEnd::Unknown(span))) => span,
            (None, Some(ProcessEnd::Never) | None) => TimeSpan::ZERO,
        };
        if usize::from(index) >= spec.init_containers.len() {
            main = main.max(duration);
        } else if container.restart_policy.is_none() {
            init += duration;
        }
    }
    init + main
}

/// A step that creates an object on behalf of a program. It does not wait for later applies, which may depend
/// on a webhook that needs the object.
pub(crate) fn generated_object_step(
    (text, namespace): (String, &str),
    manifests: &[Manifest],
) -> Step {
    let manifest = Spanned::bare(ManifestSource::Inline(text));
    let exists = |manifest: &Manifest| {
        manifest.objects.iter().any(|item| item.object.meta().namespace == namespace)
    };
    let index = manifests.iter().position(exists).unwrap_or(manifests.len());
    let action = Spanned::bare(Action::Apply(ApplyManifest { manifest }));
    Step::once(generated_step_time(manifests, index), action, String::new())
}

/// The latest event implied by the pod spec: a probe's failure threshold, a delayed command failure or a
/// deadline.
fn last_predicted_event(catalog: &Catalog, object: &Object) -> Option<TimeSpan> {
    let spec = object.pod_spec()?;
    let seconds = |count: i32| TimeSpan::secs(u64::try_from(count).unwrap_or_default());
    let time_to_fail = |probe: Option<&Probe>| {
        probe.map_or(TimeSpan::ZERO, |probe| {
            seconds(probe.initial_delay_seconds)
                + seconds(probe.period_seconds.saturating_mul(probe.failure_threshold))
        })
    };
    let meta = ObjectMeta::default();
    let end_of = |index: u16| {
        let behavior =
            commands::predict_behavior(catalog, (spec, ContainerIndex(index)), &meta, &|_| {
                Some(true)
            });
        match behavior.map(|behavior| behavior.end) {
            Some(ProcessEnd::Exits(after, code)) => Some((after, code)),
            Some(ProcessEnd::Never | ProcessEnd::Unknown(_)) | None => None,
        }
    };
    let deadline = |seconds: i64| TimeSpan::secs(u64::try_from(seconds).unwrap_or_default());
    let job = if let Object::Job(job) = object {
        job.spec.active_deadline_seconds
    } else if let Object::CronJob(cron_job) = object {
        cron_job.spec.job_template.spec.active_deadline_seconds
    } else {
        None
    };
    let mut times = vec![
        deadline(spec.active_deadline_seconds.unwrap_or_default()),
        deadline(job.unwrap_or_default()),
    ];
    // Init containers run one after the other.
    let mut begins = TimeSpan::ZERO;
    for (container, index) in spec.init_containers.iter().chain(&*spec.containers).zip(0..) {
        let starts = time_to_fail(container.startup_probe.as_ref());
        let alive = time_to_fail(container.liveness_probe.as_ref());
        let ready = time_to_fail(container.readiness_probe.as_ref());
        times.push(begins + starts + alive.max(ready));
        if let Some((after, code)) = end_of(index) {
            times.extend((code != 0).then_some(begins + after));
            let is_first = usize::from(index) < spec.init_containers.len();
            if is_first && container.restart_policy.is_none() {
                begins += after;
            }
        }
    }
    times.into_iter().filter(|moment| *moment <= MAX_PREDICTED_TIME).max()
}

/// Builds a title from the file names. If there are many files, the title shows only the first name and a
/// count.
fn title_from_file_names(names: &[&str]) -> String {
    match names {
        [first, _, _, _, ..] => format!("{first} … (+{})", names.len() - 1),
        few => few.join(", "),
    }
}

/// Expects workloads to become ready and Services to have endpoints.
fn default_expectation(object: &Object) -> Option<Expectation> {
    let meta = object.meta();
    let (namespace, name) = (meta.namespace.to_string(), meta.name.to_string());
    let predicate = if let Object::Service(service) = object {
        // Skip ExternalName Services. They ignore their selector, although
        // `kubectl create service externalname` sets a selector.
        let selects = !service.spec.selector.is_empty()
            && service.spec.kind != crate::api::service::ServiceType::ExternalName;
        let service = Spanned::bare(format!("{namespace}/{name}"));
        let bounds = (Some(1), None, None);
        let (at_least, at_most, exactly) = bounds;
        let endpoints = EndpointsPredicate { service, at_least, at_most, exactly };
        selects.then_some(Predicate::Endpoints(endpoints))?
    } else if !should_have_pods(object) {
        return None;
    } else if object.kind() == Kind::CronJob {
        // A CronJob has no pods between runs; its Jobs are checked at the end.
        return None;
    } else if let Object::Job(job) = object {
        let has_ttl = job.spec.ttl_seconds_after_finished.is_some();
        let of = Spanned::bare(ObjectRef { kind: Kind::Job, namespace, name });
        job_complete_or_running(of, has_ttl)
    } else {
        let of = ObjectRef { kind: object.kind(), namespace, name };
        Predicate::Ready(Replicas { of: Spanned::bare(of), replicas: None })
    };
    // Only the final state counts.
    let from = Spanned::default();
    Some(Expectation::Settles(Sometime {
        that: predicate,
        from,
        within: None,
        note: String::new(),
    }))
}

/// Expects a dump's healthy workloads to stay healthy, unless a manifest changes them.
pub(crate) fn dump_expectations(
    dump: &ClusterDump,
    manifests: &[Manifest],
) -> Vec<Spanned<Expectation>> {
    let objects = &dump.snapshot.objects;
    let applied = ObjectIndex::from_manifests(manifests);
    let terminating =
        objects.iter().filter(|object| object.kind() == Kind::Namespace).map(Object::meta);
    let terminating: OrderedSet<_> =
        terminating.filter(|meta| meta.is_terminating()).map(|meta| &meta.name).collect();
    let is_deleted = |object: &Object| terminating.contains(&object.meta().namespace);
    let changed = |object: &Object| {
        let meta = object.meta();
        applied.find_by_name(object.kind(), (&meta.namespace, &meta.name)).is_some()
    };
    let was_healthy = |object: &&Object| {
        is_healthy(object)
            && object.meta().controller().is_none()
            && !changed(object)
            && !is_deleted(object)
    };
    let expectations = objects.iter().filter(was_healthy).filter_map(default_expectation);
    expectations.map(Spanned::bare).collect()
}

/// Whether a workload has all its pods, they are ready, and it is neither being deleted nor rolling out.
pub fn is_healthy(object: &Object) -> bool {
    let (desired, ready) = if let Object::Deployment(deployment) = object {
        // Readiness alone is not enough, because the old pods remain ready when a rollout is stuck.
        let status = &deployment.status;
        let rolls =
            !deployment.spec.paused && (1..status.replicas).contains(&status.updated_replicas);
        (deployment.spec.replicas, if rolls { 0 } else { status.ready_replicas })
    } else if let Object::ReplicaSet(set) = object {
        (set.spec.replicas, set.status.ready_replicas)
    } else if let Object::Pod(pod) = object {
        (1, i32::from(pod.is_ready()))
    } else {
        object.progress().map_or((0, 0), |progress| (progress.wanted, progress.ready))
    };
    desired > 0 && ready >= desired && !object.meta().is_terminating()
}

/// Whether the object is expected to have running pods.
pub fn should_have_pods(object: &Object) -> bool {
    if let Object::Job(job) = object {
        return job.spec.parallelism != Some(0) && !job.spec.suspend;
    }
    let runs_on = [Kind::Pod, Kind::DaemonSet].contains(&object.kind());
    object.replicas().map_or(runs_on, |replicas| replicas > 0)
}

/// Whether a Service selects workloads, all of which are scaled to zero or suspended.
fn has_idle_pods_only(object: &Object, all: &ObjectIndex<'_>) -> bool {
    let Object::Service(service) = object else { return false };
    let backends = all.workloads_selected_by(service);
    !backends.is_empty() && !backends.into_iter().any(should_have_pods)
}

/// If `predicate` is the default expectation for a Job, returns that Job.
pub fn job_of_default_predicate(predicate: &Predicate) -> Option<&ObjectRef> {
    let Predicate::Any(parts) = predicate else { return None };
    let Predicate::All(progressing) = parts.last()? else { return None };
    let Predicate::Pods(PodsPredicate { of: Some(job), .. }) = progressing.first()? else {
        return None;
    };
    let is_same = |has_ttl| *predicate == job_complete_or_running(job.clone(), has_ttl);
    (is_same(false) || is_same(true)).then_some(&job.value)
}

/// Builds a predicate that is true if the Job has completed, or has a running pod and no failed pods. A Job
/// with a TTL may be deleted, so its `Completed` Event is checked instead of its condition.
fn job_complete_or_running(of: Spanned<ObjectRef>, has_ttl: bool) -> Predicate {
    let complete = HasCondition {
        of: of.clone(),
        kind: COMPLETE.to_string(),
        is: ConditionStatus::True,
        reason: None,
    };
    let event = EventFilter {
        reason: Some(Spanned::bare("Completed".to_owned())),
        about: Some(of.clone()),
        ..EventFilter::default()
    };
    let done = if has_ttl { Predicate::Event(event) } else { Predicate::Condition(complete) };
    let pods = PodsPredicate {
        of: Some(of),
        phase: None,
        ready: None,
        on: None,
        at_least: None,
        at_most: None,
        exactly: None,
    };
    let running = PodsPredicate { ready: Some(true), at_least: Some(1), ..pods.clone() };
    let failed = PodsPredicate { phase: Some(PodPhase::Failed), exactly: Some(0), ..pods };
    let progressing = Predicate::All(vec![Predicate::Pods(running), Predicate::Pods(failed)]);
    Predicate::Any(vec![done, progressing])
}
