//! The implicit scenario for manifests given without one.

use crate::api::job::COMPLETE;
use crate::api::meta::EPOCH_UNIX_SECS;
use crate::api::pod_probes::Probe;
use crate::api::{ConditionStatus, Job, Kind, Object, ObjectMeta, PodPhase};
use crate::kernel::OrderedSet;
use crate::kernel::Span as TimeSpan;
use crate::programs::reference::absent;
use crate::programs::{Catalog, shell};
use crate::scenario::caveats::container_commands::is_always_there;
use crate::scenario::caveats::object_index::Objects;
use crate::scenario::dump::Standing;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{Endpoints, HasCondition, Pods, Predicate, Replicas};
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::expect::{Demand as _, Expectation};
use crate::scenario::manifest::{Manifest, further_applies};
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::schema::{Apply, Cluster, Scalar, Scenario, Step};
use crate::scenario::steps::Action;
use crate::scenario::steps::apply::ApplyManifest;
use crate::scenario::steps::create_job::CreateJob;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::wire::cri::ContainerIndex;

/// A bare manifest is rehearsed for this long \[virtual\], or longer if it says itself that it takes
/// longer.
const UNTIL: TimeSpan = TimeSpan::mins(10);

/// So long after the last thing that the manifests foretell it goes on.
const AFTER: TimeSpan = TimeSpan::mins(5);

/// When CronJobs are tried whose hour does not come, and when programs have made what others need.
const TRIED_AT: TimeSpan = TimeSpan::secs(30);

/// How much later that is for each further `kubectl apply`, which waits for the one before.
const LATER: TimeSpan = TimeSpan::mins(1);

/// When such steps begin that need the manifest at `place` and those before it: [`TRIED_AT`], and [`LATER`]
/// for each further `kubectl apply` up to there.
fn tried_at(manifests: &[Manifest], place: usize) -> TimeSpan {
    let further = further_applies(manifests);
    further.iter().filter(|begin| **begin <= place).fold(TRIED_AT, |at, _| at + LATER)
}

/// What comes later is not waited for.
const LATEST: TimeSpan = TimeSpan::mins(24 * 60);

/// The scenario of manifests without one: a default cluster on which everything must become ready.
pub(crate) fn scenario(catalog: &Catalog, names: &[&str], manifests: &[Manifest]) -> Scenario {
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let foretold = objects.clone().filter_map(|item| foretold(catalog, &item.object)).max();
    let late = foretold.map(|span| span + AFTER);
    let until = Spanned::bare(Duration(UNTIL.max(late.unwrap_or_default())));
    // An object that is written twice is one object.
    let mut told = OrderedSet::new();
    let known = objects.filter(|item| told.insert((item.object.kind(), item.object.key())));
    let known: Vec<_> = known.collect();
    let at = tried_at(manifests, manifests.len());
    let steps = known.iter().filter_map(|item| tried(&item.object, at)).collect();
    let all = Objects::in_all(manifests);
    let idle = |service: &Object| has_idle_pods_only(service, &all);
    let expect = known
        .iter()
        .filter(|item| !idle(&item.object))
        .filter_map(|item| demand(catalog, &item.object, Some(&all)));
    let expect = expect.map(Spanned::bare).collect();
    Scenario {
        title: title(names),
        notes: String::new(),
        version: Spanned::bare(crate::scenario::schema::LANGUAGE_VERSION),
        seed: 1,
        until,
        cluster: cluster(manifests),
        programs: Vec::new(),
        before_kubernetes: None,
        apply: Vec::new(),
        traffic: Vec::new(),
        steps,
        expect,
        bookmarks: Vec::new(),
    }
}

/// The setting that says that there are no images but those of the public registries.
pub(super) const PUBLIC: &str = "image-registry-public";

/// The cluster for manifests that came alone. It stands in the world and not in a scenario: what is in no
/// registry cannot be fetched.
fn cluster(manifests: &[Manifest]) -> Cluster {
    let mut cluster = Cluster::default();
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let specs = objects.filter_map(|item| item.object.pod_spec());
    let mut all = specs.flat_map(|spec| spec.init_containers.iter().chain(&*spec.containers));
    if all.any(|own| absent(&own.image).is_some()) {
        let yes = Spanned::bare(Scalar("true".to_owned()));
        cluster.settings.insert(Spanned::bare(PUBLIC.to_owned()), yes);
    }
    cluster
}

/// A CronJob whose hour does not come while the run lasts does its work once all the same: nobody
/// would see otherwise that tonight's backup fails.
fn tried(object: &Object, at: TimeSpan) -> Option<Step> {
    let Object::CronJob(cron) = object else { return None };
    let begins = EPOCH_UNIX_SECS.cast_signed();
    let first = cron.spec.times().ok()?.next(begins)?;
    let comes = first < begins + UNTIL.as_secs().cast_signed() / 2;
    if comes || cron.spec.suspend {
        return None;
    }
    let (namespace, name) = (cron.metadata.namespace.to_string(), cron.metadata.name.to_string());
    let from = Spanned::bare(ObjectRef { kind: Kind::CronJob, namespace, name });
    let action = Action::CreateJob(CreateJob { from });
    Some(Step {
        at: Spanned::bare(Duration(at)),
        action: Spanned::bare(action),
        note: String::new(),
    })
}

/// The step that stands for a program which makes an object in a namespace. It does not wait for further
/// `kubectl apply`s: those may wait for a webhook that needs the object.
pub(crate) fn brought((text, namespace): (String, &str), manifests: &[Manifest]) -> Step {
    let manifest = Spanned::bare(Apply::Inline(text));
    let is_there =
        |own: &Manifest| own.objects.iter().any(|item| item.object.meta().namespace == namespace);
    let place = manifests.iter().position(is_there).unwrap_or(manifests.len());
    Step {
        at: Spanned::bare(Duration(tried_at(manifests, place))),
        action: Spanned::bare(Action::Apply(ApplyManifest { manifest })),
        note: String::new(),
    }
}

/// When the last thing happens to a pod that its manifest tells by itself and that is waited for: a
/// probe that gives up late, a command that fails after a while, a deadline.
fn foretold(catalog: &Catalog, object: &Object) -> Option<TimeSpan> {
    let spec = object.pod_spec()?;
    let seconds = |count: i32| TimeSpan::secs(u64::try_from(count).unwrap_or_default());
    // When a probe gives up that never succeeds.
    let gives_up = |probe: Option<&Probe>| {
        probe.map_or(TimeSpan::ZERO, |own| {
            seconds(own.initial_delay_seconds)
                + seconds(own.period_seconds.saturating_mul(own.failure_threshold))
        })
    };
    let meta = ObjectMeta::default();
    let end_of = |place: u16| {
        let course = shell::course(catalog, (spec, ContainerIndex(place)), &meta, &|_| Some(true));
        match course.map(|course| course.end) {
            Some(shell::End::Exits(after, code)) => Some((after, code)),
            Some(shell::End::Never | shell::End::Unknown(_)) | None => None,
        }
    };
    let deadline = |seconds: i64| TimeSpan::secs(u64::try_from(seconds).unwrap_or_default());
    let job = if let Object::Job(job) = object {
        job.spec.active_deadline_seconds
    } else if let Object::CronJob(own) = object {
        own.spec.job_template.spec.active_deadline_seconds
    } else {
        None
    };
    let mut moments = vec![
        deadline(spec.active_deadline_seconds.unwrap_or_default()),
        deadline(job.unwrap_or_default()),
    ];
    // Init containers run one after the other.
    let mut begins = TimeSpan::ZERO;
    for (own, place) in spec.init_containers.iter().chain(&*spec.containers).zip(0..) {
        let starts = gives_up(own.startup_probe.as_ref());
        let alive = gives_up(own.liveness_probe.as_ref());
        let ready = gives_up(own.readiness_probe.as_ref());
        moments.push(begins + starts + alive.max(ready));
        if let Some((after, code)) = end_of(place) {
            moments.extend((code != 0).then_some(begins + after));
            let is_first = usize::from(place) < spec.init_containers.len();
            if is_first && own.restart_policy.is_none() {
                begins += after;
            }
        }
    }
    moments.into_iter().filter(|moment| *moment <= LATEST).max()
}

/// The names of a few files, or the first of many and how many more there are.
fn title(names: &[&str]) -> String {
    match names {
        [first, _, _, _, ..] => format!("{first} … (+{})", names.len() - 1),
        few => few.join(", "),
    }
}

/// Pods become ready, Services get endpoints.
fn demand(catalog: &Catalog, object: &Object, all: Option<&Objects<'_>>) -> Option<Expectation> {
    let meta = object.meta();
    let (namespace, name) = (meta.namespace.to_string(), meta.name.to_string());
    let that = if let Object::Service(service) = object {
        let selects = !service.spec.selector.is_empty();
        let service = Spanned::bare(format!("{namespace}/{name}"));
        let bounds = (Some(1), None, None);
        let (at_least, at_most, exactly) = bounds;
        let endpoints = Endpoints { service, at_least, at_most, exactly };
        selects.then_some(Predicate::Endpoints(endpoints))?
    } else if !wants_pods(object) {
        return None;
    } else if object.kind() == Kind::CronJob {
        // Its Jobs are judged at the end; between two of them there are no pods.
        return None;
    } else if let Object::Job(job) = object {
        let leaves = job.spec.ttl_seconds_after_finished.is_some();
        let of = Spanned::bare(ObjectRef { kind: Kind::Job, namespace, name });
        done_or_at_work(of, leaves, ends(catalog, job, all))
    } else {
        let of = ObjectRef { kind: object.kind(), namespace, name };
        Predicate::Ready(Replicas { of: Spanned::bare(of), replicas: None })
    };
    // The end decides: what was ready once and is down now is down.
    let from = Spanned::default();
    Some(Expectation::Settles(Sometime { that, from, within: None, note: String::new() }))
}

/// What was there before and well stays so, unless a manifest changes it.
pub(crate) fn stays(
    catalog: &Catalog,
    standing: &Standing,
    manifests: &[Manifest],
) -> Vec<Spanned<Expectation>> {
    let objects = &standing.snapshot.objects;
    let theirs = Objects::in_all(manifests);
    let closing = objects.iter().filter(|own| own.kind() == Kind::Namespace).map(Object::meta);
    let closing: OrderedSet<_> =
        closing.filter(|meta| meta.is_terminating()).map(|meta| &meta.name).collect();
    let leaves = |own: &Object| closing.contains(&own.meta().namespace);
    let changed = |own: &Object| {
        let meta = own.meta();
        theirs.named(own.kind(), (&meta.namespace, &meta.name)).is_some()
    };
    let was_well = |own: &&Object| {
        is_well(own) && own.meta().controller().is_none() && !changed(own) && !leaves(own)
    };
    let demands = objects.iter().filter(was_well).filter_map(|own| demand(catalog, own, None));
    demands.map(Spanned::bare).collect()
}

/// Whether a workload has all its pods, they are ready, and it is neither being deleted nor rolling out.
#[must_use]
pub fn is_well(object: &Object) -> bool {
    let (wanted, ready) = if let Object::Deployment(own) = object {
        // The old pods of a stuck rollout are ready, too.
        let status = &own.status;
        let rolls = !own.spec.paused && (1..status.replicas).contains(&status.updated_replicas);
        (own.spec.replicas, if rolls { 0 } else { status.ready_replicas })
    } else if let Object::ReplicaSet(own) = object {
        (own.spec.replicas, own.status.ready_replicas)
    } else if let Object::Pod(own) = object {
        (1, i32::from(own.is_ready()))
    } else {
        object.progress().map_or((0, 0), |progress| (progress.wanted, progress.ready))
    };
    wanted > 0 && ready >= wanted && !object.meta().is_terminating()
}

/// Whether there are to be pods of it by now.
#[must_use]
pub fn wants_pods(object: &Object) -> bool {
    if let Object::Job(job) = object {
        return job.spec.parallelism != Some(0) && !job.spec.suspend;
    }
    let runs_on = [Kind::Pod, Kind::DaemonSet].contains(&object.kind());
    object.replicas().map_or(runs_on, |replicas| replicas > 0)
}

/// Whether a Service has pods in the manifests, and all of them are switched off.
fn has_idle_pods_only(object: &Object, all: &Objects<'_>) -> bool {
    let Object::Service(service) = object else { return false };
    let behind = all.behind(service);
    !behind.is_empty() && !behind.into_iter().any(wants_pods)
}

/// Whether the programs of a Job can end at all: a server never does, nor who waits for a Service that
/// nobody makes. Without the objects of `all` manifests, others know which Services there are.
fn ends(catalog: &Catalog, job: &Job, all: Option<&Objects<'_>>) -> bool {
    let spec = &job.spec.template.spec;
    let meta = &job.metadata;
    let is_there = |need: &shell::Need| {
        let namespace = need.namespace.as_deref().unwrap_or(&meta.namespace);
        let is_made = |all: &Objects<'_>| {
            all.named(Kind::Service, (namespace, need.service.as_str())).is_some()
        };
        Some(is_always_there(&need.service) || all.is_none_or(is_made))
    };
    let first = spec.init_containers.len();
    spec.containers.iter().zip(first..).all(|(own, place)| {
        let Ok(place) = u16::try_from(place) else { return true };
        let course = shell::course(catalog, (spec, ContainerIndex(place)), meta, &is_there);
        let never = course.as_ref().is_some_and(|course| course.end == shell::End::Never);
        !never && (course.is_some() || !shell::is_server(catalog, own))
    })
}

/// A Job has done its work, or a pod of it is at work, none has failed, and it `ends`. How long that
/// takes nobody can know. One that `leaves` when it is over is known by its Event.
fn done_or_at_work(of: Spanned<ObjectRef>, leaves: bool, ends: bool) -> Predicate {
    let complete = HasCondition {
        of: of.clone(),
        kind: COMPLETE.to_string(),
        is: ConditionStatus::True,
        reason: None,
    };
    let told = EventFilter {
        reason: Some(Spanned::bare("Completed".to_owned())),
        about: Some(of.clone()),
        ..EventFilter::default()
    };
    let done = if leaves { Predicate::Event(told) } else { Predicate::Condition(complete) };
    if !ends {
        return done;
    }
    let pods = Pods {
        of: Some(of),
        phase: None,
        ready: None,
        on: None,
        at_least: None,
        at_most: None,
        exactly: None,
    };
    let at_work = Pods { ready: Some(true), at_least: Some(1), ..pods.clone() };
    let failed = Pods { phase: Some(PodPhase::Failed), exactly: Some(0), ..pods };
    let goes_well = Predicate::All(vec![Predicate::Pods(at_work), Predicate::Pods(failed)]);
    Predicate::Any(vec![done, goes_well])
}

/// Leaves out expectations whose windows begin after the end: they are warned about, and nothing
/// could ever be said of them.
pub(crate) fn leave_out_what_never_comes(scenario: &mut Scenario) {
    let until = scenario.until.value;
    scenario.expect.retain(|expectation| {
        let begins = expectation.value.begins();
        begins < until || begins == Duration::default()
    });
}
