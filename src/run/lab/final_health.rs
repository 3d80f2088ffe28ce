//! Finds what is down at the end of a run, which decides the verdict when there are no
//! expectations.
//!
//! Whatever is there must be up and stay up. So a program that ends again and again is down in the
//! second in which it runs, too; and what lasts too long to be over by the end is no fault.

mod broken_routes;
mod dump_baseline;
mod failed_commands;
mod object_index;
mod stale_status;
mod unbound_claims;

use crate::api::gateway::HTTP_ROUTE;
use crate::api::job::{COMPLETE, FAILED};
use crate::api::pod_status::{ContainerState, ContainerStatus};
use crate::api::{
    ConditionStatus, Container, HorizontalPodAutoscaler, Job, Kind, Object, ObjectKey, Pod,
    PodPhase, Resource as _, Service, Str, prometheus_operator, well_known_constants,
};
use crate::controllers::hpa::desired_replicas::{
    ABLE_TO_SCALE, AMBIGUOUS_SELECTOR, SCALING_ACTIVE,
};
use crate::controllers::prometheus_operator::{operator_container, set_of, stateful_set};
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::CommittedState;
use crate::programs::Catalog;
use crate::programs::shell;
use crate::scenario::default_scenario::should_have_pods;
use crate::scenario::steps::Action;
use crate::wire::cri::ContainerIndex;

use super::Run;
pub use failed_commands::{Failure, failed};
use object_index::Index;
pub use stale_status::{Halt, halt};

/// The kind and the key of an object.
type Place = (Kind, ObjectKey);

/// So long after it should have been gone an object is stuck.
const DELETED_WITHIN: Span = Span::secs(30);

/// After this time a Job's pod should run: its image is pulled, and the controller's first waits are
/// over.
const POD_WITHIN: Span = Span::secs(60);

/// Why something is down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Why {
    /// This pod is not well, and its status says why.
    Pod(ObjectKey),
    /// A program of this pod ended and has not run longer since than it did before.
    Again(ObjectKey),
    /// This pod counts as ready and answers nobody: its machine is down, or its program.
    Unnoticed(ObjectKey),
    /// No controller has acted on its last change.
    Unheeded,
    /// It has fewer pods that are ready (and new) than it wants.
    TooFew {
        /// Pods that are ready.
        ready: i32,
        /// Pods that it wants.
        wanted: i32,
    },
    /// A Job gave up, for this reason.
    GaveUp(Str),
    /// No address behind a Service takes requests.
    Nobody,
    /// The pods behind a Service are ready, but nobody in them listens on this port.
    Closed(i32),
    /// No node suits its pods, so that it has none.
    NoNode,
    /// It scales an object that is not there.
    NoTarget(Missing),
    /// It scales nothing, and its status says why.
    NotScaling(Str),
    /// The same, and no measurement could change that.
    NeverScaling(Str),
    /// It sends requests to a Service that is not there.
    NoBackend {
        /// Which.
        service: ObjectKey,
        /// Nobody has brought any Service or pod to that namespace: they may come from elsewhere.
        alone: bool,
    },
    /// It sends requests to a port that this Service does not have.
    NoPort(ObjectKey, Str),
    /// Its controller refuses to serve it, or answers with errors: its status says why.
    NotServed(Str),
    /// A claim that no pod uses gets no volume.
    Unbound {
        /// What was last said about it.
        why: Str,
        /// Nobody has brought any class or volume: they may come from elsewhere.
        alone: bool,
    },
    /// It should be gone; these finalizers may hold it.
    Stuck(Vec<Str>),
}

/// An object that another one names and that is not there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Missing {
    /// Its kind.
    pub kind: Kind,
    /// Its name.
    pub name: Str,
    /// Nobody has brought any object of that kind: it may come from elsewhere. Beside others a name is
    /// written wrongly, most probably.
    pub alone: bool,
}

impl Missing {
    /// What `object` names, if it is not there.
    fn of(object: &Object, kind: Kind, name: &Str, model: &CommittedState) -> Option<Missing> {
        let namespace = &object.meta().namespace;
        let key = ObjectKey::new(namespace.clone(), name.clone());
        if model.get(kind, &key).is_some() {
            return None;
        }
        let alone = model.in_namespace(kind, namespace).next().is_none();
        Some(Missing { kind, name: name.clone(), alone })
    }
}

impl Why {
    /// Whether it is a fault; else it is worth a word, since it may be meant so.
    #[must_use]
    pub fn is_fault(&self) -> bool {
        match self {
            Why::NoNode | Why::NotScaling(_) => false,
            Why::NoTarget(missing) => !missing.alone,
            Why::Unbound { alone, .. } | Why::NoBackend { alone, .. } => !alone,
            Why::Pod(_)
            | Why::Again(_)
            | Why::Unnoticed(_)
            | Why::Unheeded
            | Why::TooFew { .. }
            | Why::GaveUp(_)
            | Why::Nobody
            | Why::Closed(_)
            | Why::NoPort(..)
            | Why::NotServed(_)
            | Why::NeverScaling(_)
            | Why::Stuck(_) => true,
        }
    }
}

/// Everything that is down at the end of a run, by the object that somebody applied.
///
/// In a plan with steps a program may have been ended once from outside: only the second end counts.
#[must_use]
pub fn down(run: &Run) -> OrderedMap<(Kind, ObjectKey), Why> {
    down_and_exempt(run).0
}

/// What is [`down`], and what is left out of that because it was no better in the dump.
pub(super) fn down_and_exempt(run: &Run) -> (OrderedMap<Place, Why>, Vec<Place>) {
    let Some(seen) = run.seen() else { return Default::default() };
    let (plan, model, now) = (run.plan(), &seen.model, run.now());
    let is_harmless = |step: &Action| matches!(step, Action::CreateJob(_) | Action::Apply(_));
    let by_hand = run.actions().iter().map(|(_, done)| &done.action);
    let mut steps = plan.steps.iter().map(|step| &step.action.value).chain(by_hand);
    let harms = steps.any(|step| !is_harmless(step));
    let index = Index::of(model);
    let ends = if harms { 2 } else { 1 };
    let mut found = OrderedMap::new();
    for pod in model.of::<Pod>() {
        let root = root(pod, model);
        if let Some(why) = trouble(pod, &root, (now, ends)) {
            found.entry(root).or_insert(why);
        }
    }
    let is_unattended = halt(run).is_some_and(|own| own != Halt::Scheduler);
    for object in model.everything() {
        let place = (object.kind(), object.key());
        let counted = || is_unattended.then(|| stale_status::unattended(object, model)).flatten();
        if let Some(why) = stuck(object, now)
            .or_else(|| whole(&plan.cluster.catalog, object, &index, now))
            .or_else(counted)
        {
            found.entry(place).or_insert(why);
        }
    }
    let silent = stale_status::pods(run, model);
    for pod in &silent {
        found.entry(root(pod, model)).or_insert(Why::Unnoticed(pod.metadata.key()));
    }
    let exempt = dump_baseline::compare(&mut found, plan, (model, &silent));
    (found, exempt)
}

/// Whom a pod belongs to, up to the object that nobody controls.
fn root(pod: &Pod, model: &CommittedState) -> (Kind, ObjectKey) {
    let mut place = (Kind::Pod, pod.metadata.key());
    let mut owner = pod.metadata.controller();
    while let Some(next) = owner {
        let key = ObjectKey::new(pod.metadata.namespace.clone(), next.name.clone());
        let Some(object) = model.get(next.kind, &key) else { break };
        place = (next.kind, key);
        owner = object.meta().controller();
    }
    place
}

/// What is wrong with one pod, beyond what its workload tells. A Job judges its pods itself.
fn trouble(pod: &Pod, root: &(Kind, ObjectKey), (now, ends): (SimTime, i32)) -> Option<Why> {
    let key = pod.metadata.key();
    if matches!(root.0, Kind::Job | Kind::CronJob) {
        return None;
    }
    let alone = root.0 == Kind::Pod;
    let ended = pod.status.phase == PodPhase::Failed;
    if alone && (ended || !pod.is_well()) || !ended && is_held_back(pod) {
        // A pod that is on its way out is no loss; one that cannot go is found by its deletion.
        return (!pod.metadata.is_terminating()).then_some(Why::Pod(key));
    }
    let all = &pod.status.container_statuses;
    let again = all.iter().any(|own| own.restart_count >= ends && is_on_trial(own, now));
    (again || ended && is_replaced_early(pod, now)).then_some(Why::Again(key))
}

/// Whether something holds a pod back that does not pass by itself.
fn is_held_back(pod: &Pod) -> bool {
    let passing = ["", "ContainerCreating", "PodInitializing"];
    let held = |own: &ContainerStatus| {
        let waits = own.state.waiting.as_ref();
        let ended = own.state.terminated.as_ref();
        waits.is_some_and(|waits| !passing.contains(&waits.reason.as_str()))
            || ended.is_some_and(|end| end.exit_code != 0)
    };
    let scheduled = pod.status.conditions.get(&well_known_constants::POD_SCHEDULED);
    let status = &pod.status;
    status.init_container_statuses.iter().chain(&status.container_statuses).any(held)
        || scheduled.is_some_and(|it| it.reason == "Unschedulable")
}

/// Whether a program that was started again has yet to run longer than the time before.
fn is_on_trial(own: &ContainerStatus, now: SimTime) -> bool {
    let ContainerState { running: Some(runs), .. } = &own.state else { return false };
    let Some(end) = &own.last_state.terminated else { return false };
    let before = end.finished_at.0.since(end.started_at.0);
    now.since(runs.started_at.0) <= with_margin(before)
}

/// Whether a pod ended whose successor has yet to live longer than it did.
fn is_replaced_early(pod: &Pod, now: SimTime) -> bool {
    let ends = pod.status.container_statuses.iter().filter_map(|own| own.state.terminated.as_ref());
    let Some(end) = ends.map(|end| end.finished_at.0).max() else { return false };
    let lived = pod.status.start_time.map_or(Span::ZERO, |start| end.since(start.0));
    now.since(end) <= with_margin(lived)
}

/// Two runs of one program never last equally long.
fn with_margin(before: Span) -> Span {
    before + before / 8 + Span::secs(1)
}

/// Whether an object should be gone and is not.
fn stuck(object: &Object, now: SimTime) -> Option<Why> {
    let meta = object.meta();
    // What a workload loses with a machine it replaces, or lacks.
    let lost = object.kind() == Kind::Pod && meta.controller().is_some();
    let late = now.since(meta.deletion_timestamp?.0) > DELETED_WITHIN;
    (late && !(lost && meta.finalizers.is_empty())).then(|| Why::Stuck(meta.finalizers.to_vec()))
}

/// What is wrong with a workload or a Service as a whole.
fn whole<'m>(
    catalog: &Catalog,
    object: &'m Object,
    index: &Index<'m>,
    now: SimTime,
) -> Option<Why> {
    let model = index.model;
    // Nobody here can say how a custom resource stands, so what an operator has made speaks for it.
    let is_part =
        object.meta().controller().is_some_and(|own| !matches!(own.kind, Kind::Custom(_)));
    if object.meta().is_terminating() || is_part {
        return None;
    }
    if let Object::Service(service) = object {
        let nobody = nobody(service, index).then_some(Why::Nobody);
        return nobody.or_else(|| closed(catalog, service, index).map(Why::Closed));
    }
    if let Object::Job(job) = object {
        return judged(job, model, now)?.err();
    }
    if let Object::PersistentVolumeClaim(claim) = object {
        return unbound_claims::unbound(claim, index, now);
    }
    if object.kind() == Kind::CronJob {
        return last_job(object, index, now);
    }
    if let Object::HorizontalPodAutoscaler(scaler) = object {
        return not_scaling(scaler, object, model);
    }
    if prometheus_operator::KINDS.contains(&object.kind()) {
        return unmade(object, index);
    }
    if object.kind() == Kind::Ingress {
        return broken_routes::no_backend(object, model);
    }
    if object.kind() == HTTP_ROUTE {
        return broken_routes::no_way(object, model);
    }
    // Whoever makes a DaemonSet wants its pods somewhere.
    if object.kind() == Kind::DaemonSet && object.progress().is_some_and(|own| own.wanted == 0) {
        return Some(Why::NoNode);
    }
    let (ready, wanted) = if let Object::Deployment(it) = object {
        let updated = if it.spec.paused { it.spec.replicas } else { it.status.updated_replicas };
        (it.status.ready_replicas.min(updated), it.spec.replicas)
    } else if let Object::ReplicaSet(it) = object {
        (it.status.ready_replicas, it.spec.replicas)
    } else {
        object.progress().map(|it| (it.ready, it.wanted))?
    };
    if ready >= wanted {
        return None;
    }
    let pods = model.pods_of(object.kind(), &object.key());
    let unwell = pods.into_iter().find(|pod| !pod.is_well() && !pod.is_terminal());
    Some(unwell.map_or(Why::TooFew { ready, wanted }, |pod| Why::Pod(pod.metadata.key())))
}

/// A Prometheus or an Alertmanager whose operator is installed, and has not made a StatefulSet of that size.
fn unmade(object: &Object, index: &Index<'_>) -> Option<Why> {
    let (model, operator) = (index.model, operator_container(index.operator?)?);
    let wanted = stateful_set(object, operator)?.spec.replicas;
    let set = model.get(Kind::StatefulSet, &set_of(object));
    let made = set.and_then(Object::replicas).unwrap_or(0);
    let ready = set.and_then(Object::progress).map_or(0, |own| own.ready);
    (made < wanted).then_some(Why::TooFew { ready, wanted })
}

/// Why an autoscaler does not scale. Metrics and requests may come later; where its target has no scale,
/// or is another one's, too, nothing will help.
fn not_scaling(
    scaler: &HorizontalPodAutoscaler,
    object: &Object,
    model: &CommittedState,
) -> Option<Why> {
    let of = &scaler.spec.scale_target_ref;
    let missing = || Missing::of(object, of.kind, &of.name, model);
    if let Some(mut missing) = (!of.is_of_no_kind()).then(missing).flatten() {
        // Something else that runs pods has that name: the kind is wrong, and the target not elsewhere.
        let key = ObjectKey::new(object.meta().namespace.clone(), of.name.clone());
        let workloads =
            [Kind::DaemonSet, Kind::Deployment, Kind::ReplicationController, Kind::StatefulSet];
        missing.alone &= !workloads.contains(&of.kind)
            || workloads.into_iter().all(|kind| model.get(kind, &key).is_none());
        return Some(Why::NoTarget(missing));
    }
    let conditions = &scaler.status.conditions;
    let fails =
        |kind: &Str| conditions.get(kind).filter(|own| own.status == ConditionStatus::False);
    if let Some(able) = fails(&ABLE_TO_SCALE) {
        return Some(Why::NeverScaling(able.message.clone()));
    }
    let active = fails(&SCALING_ACTIVE).filter(|own| own.reason != "ScalingDisabled")?;
    let why = active.message.clone();
    let is_shared = active.reason == AMBIGUOUS_SELECTOR;
    Some(if is_shared { Why::NeverScaling(why) } else { Why::NotScaling(why) })
}

/// Whether nobody answers for a Service that has or should have pods. One whose pods are all switched
/// off is no fault.
fn nobody<'m>(service: &'m Service, index: &Index<'m>) -> bool {
    let model = index.model;
    if service.spec.selector.is_empty() || model.ready_endpoints(&service.metadata.key()) > 0 {
        return false;
    }
    let mut behind = index.behind(service).peekable();
    behind.peek().is_none() || behind.any(should_have_pods)
}

/// A port of a Service's pods that none of them opens, as far as image and command tell.
fn closed<'m>(catalog: &Catalog, service: &'m Service, index: &Index<'m>) -> Option<i32> {
    let pods = index.behind(service).filter_map(Pod::of).map(AsRef::as_ref);
    let mut pods = pods.filter(|pod: &&Pod| pod.is_ready());
    let first = pods.next()?;
    let pods: Vec<&Pod> = std::iter::once(first).chain(pods).collect();
    let targets = service.spec.ports.iter().filter(|own| own.protocol != "UDP");
    // A name that no pod has leaves the Service without addresses.
    let numbers = targets.map(|own| match &own.target_port {
        Some(target) => first.spec.resolve_port(target, &own.protocol),
        None => Some(own.port),
    });
    let opens =
        |port| pods.iter().any(|pod| listens(catalog, pod).is_none_or(|own| own.contains(&port)));
    numbers.flatten().find(|port| !opens(*port))
}

/// Every port on which the programs of a pod listen; none when one of them does not tell.
fn listens(catalog: &Catalog, pod: &Pod) -> Option<Vec<i32>> {
    let spec = &pod.spec;
    let first = spec.init_containers.len();
    let own = |(container, place): (&Container, usize)| {
        let index = ContainerIndex(u16::try_from(place).ok()?);
        let course =
            shell::predict_behavior(catalog, (spec, index), &pod.metadata, &|_| Some(true));
        course.and_then(|course| course.ports).or_else(|| shell::known_ports(catalog, container))
    };
    let has_sidecars = spec.init_containers.iter().any(|own| own.restart_policy.is_some());
    let ports: Option<Vec<Vec<i32>>> = spec.containers.iter().zip(first..).map(own).collect();
    ports.filter(|_| !has_sidecars).map(|ports| ports.concat())
}

/// How a Job stands: done or at work, or why not; none when it is too early to tell.
fn judged(job: &Job, model: &CommittedState, now: SimTime) -> Option<Result<(), Why>> {
    let conditions = &job.status.conditions;
    if conditions.is_true(&COMPLETE) || job.spec.suspend || job.spec.parallelism == Some(0) {
        return Some(Ok(()));
    }
    if let Some(failed) = conditions.get(&FAILED).filter(|_| conditions.is_true(&FAILED)) {
        return Some(Err(Why::GaveUp(failed.reason.clone())));
    }
    let pods = model.pods_of(Kind::Job, &job.metadata.key());
    let failed = pods.iter().find(|pod| pod.status.phase == PodPhase::Failed || is_held_back(pod));
    let again = pods.iter().find(|pod| {
        pod.status
            .container_statuses
            .iter()
            .any(|own| own.restart_count > 0 && is_on_trial(own, now))
    });
    if let Some(pod) = failed {
        return Some(Err(Why::Pod(pod.metadata.key())));
    }
    if let Some(pod) = again {
        return Some(Err(Why::Again(pod.metadata.key())));
    }
    if pods.iter().any(|pod| pod.is_ready()) {
        return Some(Ok(()));
    }
    let young = job.metadata.creation_timestamp.is_none_or(|at| now.since(at.0) <= POD_WITHIN);
    let waits = pods.first().map(|pod| Why::Pod(pod.metadata.key()));
    (!young).then(|| Err(waits.unwrap_or(Why::TooFew { ready: 0, wanted: 1 })))
}

/// A CronJob stands as the newest of its Jobs of which something can be told.
fn last_job(object: &Object, index: &Index<'_>, now: SimTime) -> Option<Why> {
    let (model, mut jobs) = (index.model, index.jobs.get(&object.meta().uid)?.clone());
    jobs.sort_by_key(|job| std::cmp::Reverse(job.metadata.creation_timestamp));
    jobs.into_iter().find_map(|job| judged(job, model, now))?.err()
}
