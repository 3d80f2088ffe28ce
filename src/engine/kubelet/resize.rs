//! In-place pod resize: allocates the desired resources as soon as they fit, then applies them to
//! the containers, restarting those that require it.
//!
//! Simplified: upstream looks every three minutes, too, whether there is room; here whenever something
//! happens on the node. What was set aside is read from the pod's status, not from the node's disk.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/allocation/allocation_manager.go,
//! pkg/kubelet/kuberuntime/kuberuntime_manager.go `computePodResizeAction`,
//! pkg/kubelet/events/event.go.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::pod::{ContainerStatus, QosClass, ResourceRequirements};
use crate::api::pod_resize::{DEFERRED, INFEASIBLE};
use crate::api::{
    Condition, Conditions, Container, Pod, PodSpec, Str, Time, Uid, well_known_constants,
};
use crate::client::Told;
use crate::kernel::{Shared, SimTime};
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, CriCall};

use super::Kubelet;
use super::admission::{Requests, fits};
use super::compute_pod_phase::is_sidecar;
use super::pod_termination::grace;
use super::pod_worker_context::Hub;
use super::pod_worker_state::{Stage, Step, Worker};
use super::sync_pod::name_of;

/// What the resources of a pod are that were changed.
#[derive(Clone, Debug)]
pub(super) struct Resize {
    /// What this node has set aside, by container.
    allocated: Box<[ResourceRequirements]>,
    /// What each container runs with.
    actual: Box<[ResourceRequirements]>,
    /// The same of the pod as a whole: what is set aside, and with what it runs.
    whole: [Option<Value>; 2],
    /// Why what is wanted cannot be: a word and a sentence, and which wish that was about.
    pending: Option<(Str, Str, i64)>,
    /// What was set aside is being given to the containers; or why that did not work.
    progress: Option<Str>,
    /// Not before this moment is it tried again.
    retry_at: SimTime,
}

/// What the pod states for all its containers together.
fn stated(spec: &PodSpec) -> Option<Value> {
    spec.rest.get("resources").cloned()
}

fn resources(spec: &PodSpec) -> Box<[ResourceRequirements]> {
    let all = spec.init_containers.iter().chain(&*spec.containers);
    all.map(|own| own.resources.clone()).collect()
}

impl Resize {
    /// What the status of a pod tells a kubelet that has just started; none when nothing is under way.
    pub(super) fn recall(pod: &Pod) -> Option<Box<Resize>> {
        if !pod.tells_resources() {
            return None;
        }
        let (mut allocated, mut actual) = (resources(&pod.spec), resources(&pod.spec));
        let status = &pod.status;
        let all = || status.init_container_statuses.iter().chain(&status.container_statuses);
        let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
        for (place, container) in containers.enumerate() {
            let Some(own) = all().find(|own| own.name == container.name) else { continue };
            let Some(runs) = own.resources.get() else { continue };
            let requests = own.allocated_resources.get().unwrap_or(&runs.requests).clone();
            allocated[place] = ResourceRequirements { requests, limits: runs.limits.clone() };
            actual[place] = runs.clone();
        }
        let settled = allocated == actual && actual == resources(&pod.spec);
        let progress = (allocated != actual).then(Str::new);
        let (pending, retry_at) = (None, SimTime::ZERO);
        let whole = [stated(&pod.spec), stated(&pod.spec)];
        let resize = Resize { allocated, actual, whole, pending, progress, retry_at };
        (!settled).then(|| Box::new(resize))
    }

    /// The spec with what is set aside.
    pub(super) fn allocated(&self, spec: &PodSpec) -> PodSpec {
        let mut spec = spec.with_resources(|place, _| self.allocated.get(place).cloned());
        spec.rest.set("resources", self.whole[0].clone());
        spec
    }

    /// When it is tried again, after a failure.
    pub(super) fn retry_at(&self) -> Option<SimTime> {
        self.progress.as_ref().filter(|error| !error.is_empty()).map(|_| self.retry_at)
    }

    /// Writes into a container's status what it has.
    pub(super) fn show(&self, index: ContainerIndex, status: &mut ContainerStatus) {
        let place = usize::from(index.0);
        if let (Some(allocated), Some(actual)) = (self.allocated.get(place), self.actual.get(place))
        {
            status.allocated_resources = allocated.requests.clone().into();
            status.resources = actual.clone().into();
        }
    }

    /// Says in the pod's conditions what is in the way, and what is under way.
    pub(super) fn set_conditions(&self, conditions: &mut Conditions, now: Time) {
        let pending = self.pending.as_ref().map(|(reason, why, _)| (reason.clone(), why.clone()));
        let error = |why: &Str| if why.is_empty() { Str::new() } else { arcstr::literal!("Error") };
        let progress = self.progress.as_ref().map(|why| (error(why), why.clone()));
        let both = [
            (well_known_constants::POD_RESIZE_PENDING, pending),
            (well_known_constants::POD_RESIZE_IN_PROGRESS, progress),
        ];
        for (kind, said) in both {
            if let Some((reason, message)) = said {
                conditions.set(Condition::new(kind, true, reason, message), now);
            } else {
                conditions.remove(&kind);
            }
        }
    }
}

impl Worker {
    pub(super) fn resize(&self) -> Option<&Resize> {
        self.extra.as_ref()?.resize.as_deref()
    }

    fn resize_mut(&mut self) -> Option<&mut Resize> {
        self.extra.as_mut()?.resize.as_deref_mut()
    }

    /// Takes over a newer version of the pod; whether it wants other resources than before.
    pub(super) fn renew(&mut self, pod: Arc<Pod>) -> bool {
        if self.is_static() {
            self.reflect(&pod);
            return false;
        }
        let old = std::mem::replace(&mut self.pod, pod);
        let same = |one: &Arc<[Container]>, other: &Arc<[Container]>| Arc::ptr_eq(one, other);
        let (before, now) = (&old.spec, &self.pod.spec);
        let same_containers = same(&before.containers, &now.containers)
            && same(&before.init_containers, &now.init_containers)
            || resources(before) == resources(now);
        if same_containers && stated(before) == stated(now) {
            return false;
        }
        let (had, whole) = (resources(before), [stated(before), stated(before)]);
        self.extra_mut().resize.get_or_insert_with(|| {
            let (allocated, actual) = (had.clone(), had);
            let retry_at = SimTime::ZERO;
            Box::new(Resize { allocated, actual, whole, pending: None, progress: None, retry_at })
        });
        true
    }

    /// Whether it wants other resources than the node has set aside.
    pub(super) fn wants_resize(&self) -> bool {
        let spec = &self.pod.spec;
        self.resize()
            .is_some_and(|own| own.allocated != resources(spec) || own.whole[0] != stated(spec))
    }

    /// The pod as it may run here.
    pub(super) fn allocated(&self) -> Arc<Pod> {
        match self.resize() {
            Some(own) if self.wants_resize() => {
                let spec = own.allocated(&self.pod.spec).into();
                Arc::new(Pod { spec, ..Pod::clone(&self.pod) })
            }
            Some(_) | None => self.pod.clone(),
        }
    }

    /// A container that is about to be made gets what is set aside for it, and runs with that.
    pub(super) fn with_allocated(
        &mut self,
        index: ContainerIndex,
        given: Option<Arc<Container>>,
    ) -> Option<Arc<Container>> {
        let place = usize::from(index.0);
        let Some(own) = self.resize_mut() else { return given };
        own.actual[place] = own.allocated[place].clone();
        let resources = own.allocated[place].clone();
        given.map(|own| Arc::new(Container { resources, ..Container::clone(&own) }))
    }
}

impl Kubelet {
    /// Looks whether there is room for what pods want.
    pub(super) fn try_resizes(&mut self, cx: &mut Cx<'_>) {
        if self.hub.resizes.is_empty() || !self.live {
            return;
        }
        self.asked_at_most = None;
        let mut waiting: Vec<Uid> = self.hub.resizes.iter().copied().collect();
        waiting.sort_by_cached_key(|uid| self.pods.get(uid).map(|worker| rank(worker)));
        for uid in waiting {
            let others = self.pods.iter().filter(|(known, worker)| {
                **known != uid && worker.stage != Stage::Stopped && !worker.is_terminal()
            });
            let used = others.fold(Requests::default(), |sum, (_, own)| sum.plus(own.requests));
            if !self.pods.contains_key(&uid) {
                self.hub.resizes.remove(&uid);
            }
            self.with(cx, uid, |hub, cx, worker| hub.try_resize(cx, worker, used));
        }
    }
}

/// Whose turn is first: who wants no more than before, then by priority and class.
///
/// Simplified: upstream lets those go first that have waited longest, where all else is equal.
fn rank(worker: &Worker) -> (bool, std::cmp::Reverse<i32>, bool) {
    let (wants, has) = (Requests::of(&worker.pod.spec), worker.requests);
    let grows = wants.cpu_milli > has.cpu_milli || wants.memory > has.memory;
    let spec = &worker.pod.spec;
    (grows, std::cmp::Reverse(spec.priority), spec.qos_class() != QosClass::Guaranteed)
}

/// Errors: why a pod cannot have this much, as a word and a sentence.
fn room(
    wants: Requests,
    used: Requests,
    allocatable: &crate::api::ResourceList,
) -> Result<(), (Str, Str)> {
    let has = |name: &str| allocatable.get(name);
    let memory = has("memory").map_or(0, |own| own.value());
    let cpu = has("cpu").map_or(0, |own| own.milli_value());
    for (name, wanted, capacity) in
        [("memory", wants.memory, memory), ("cpu", wants.cpu_milli, cpu)]
    {
        if wanted > capacity {
            let why = format!(
                "Node didn't have enough capacity: {name}, requested: {wanted}, capacity: {capacity}"
            );
            return Err((INFEASIBLE, why.into()));
        }
    }
    fits(wants, allocatable, used).map_err(|why| (DEFERRED, why.message))
}

/// What an Event tells of a pod's resources: Go's JSON of them.
fn summary(pod: &Pod, error: &str) -> String {
    let list = |all: &mut dyn Iterator<Item = &Container>| -> String {
        let own = all.map(|own| {
            let resources = serde_json::to_value(&own.resources).unwrap_or_default();
            json!({"name": own.name.as_str(), "resources": resources}).to_string()
        });
        own.collect::<Vec<_>>().join(",")
    };
    let spec = &pod.spec;
    let sidecars = list(&mut spec.init_containers.iter().filter(|own| is_sidecar(own)));
    let first = if sidecars.is_empty() {
        String::new()
    } else {
        format!("\"initContainers\":[{sidecars}],")
    };
    let error =
        if error.is_empty() { String::new() } else { format!(",\"error\":{}", json!(error)) };
    let (containers, generation) = (list(&mut spec.containers.iter()), pod.metadata.generation);
    format!("{{{first}\"containers\":[{containers}],\"generation\":{generation}{error}}}")
}

impl Hub {
    /// Sets aside what a pod wants if there is room beside what others have `used`.
    fn try_resize(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, used: Requests) {
        let uid = worker.uid();
        let allocatable = self.own_node(Time(cx.now())).status.allocatable.clone();
        let wants = Requests::of(&worker.pod.spec);
        let pod = worker.pod.clone();
        let over = worker.deleting() || worker.stage != Stage::Active;
        let reverted = !worker.wants_resize();
        let Some(own) = worker.resize_mut() else {
            self.resizes.remove(&uid);
            return;
        };
        if over || reverted {
            self.resizes.remove(&uid);
            if own.pending.take().is_some() {
                self.sync(cx, worker);
            }
            return;
        }
        let generation = pod.metadata.generation;
        match room(wants, used, &allocatable) {
            Ok(()) => {
                own.allocated = resources(&pod.spec);
                own.whole[0] = stated(&pod.spec);
                (own.pending, own.progress, own.retry_at) = (None, Some(Str::new()), cx.now());
                worker.requests = wants;
                self.resizes.remove(&uid);
                let message = format!("Pod resize started: {}", summary(&pod, ""));
                self.tell(cx, &pod, Told::normal("ResizeStarted", message));
                self.sync(cx, worker);
            }
            Err((reason, why)) => {
                if reason == INFEASIBLE {
                    self.resizes.remove(&uid);
                }
                let known = own.pending.as_ref();
                let told = known.is_some_and(|(was, _, of)| *was == reason && *of == generation);
                let said = Some((reason.clone(), why.clone(), generation));
                if std::mem::replace(&mut own.pending, said.clone()) != said {
                    self.report(cx, worker, false);
                }
                if !told {
                    let message = format!("Pod resize {reason}: {}", summary(&pod, &why));
                    let event =
                        if reason == INFEASIBLE { "ResizeInfeasible" } else { "ResizeDeferred" };
                    self.tell(cx, &pod, Told::warning(event, message));
                }
            }
        }
    }

    /// Gives the containers what was set aside for them; whether the runtime is at it.
    pub(super) fn go_on_resizing(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) -> bool {
        let Some((sandbox, _)) = worker.sandbox else { return false };
        let due = |own: &&Resize| own.progress.is_some() && own.retry_at <= cx.now();
        let Some(own) = worker.resize().filter(due).cloned() else { return false };
        let differs = |index: &ContainerIndex| {
            let place = usize::from(index.0);
            own.allocated[place] != own.actual[place] || own.whole[0] != own.whole[1]
        };
        let changed: Vec<ContainerIndex> = worker.indexes().filter(differs).collect();
        if changed.is_empty() {
            self.finish_resize(cx, worker);
            return false;
        }
        // Who is ending, or has just been made, gets its turn when that is over.
        let waits = |index: &ContainerIndex| {
            let record = worker.record(*index);
            record.launched || record.is_running() && record.stopping
        };
        if changed.iter().all(waits) {
            return false;
        }
        let lives_on = |index: &ContainerIndex| {
            worker.record(*index).is_running()
                && !waits(index)
                && !needs_restart(&worker.pod.spec, &own, *index)
        };
        let now: Vec<ContainerIndex> = changed.iter().copied().filter(lives_on).collect();
        for index in changed {
            let (place, is_up) = (usize::from(index.0), worker.record(index).is_up());
            if let Some(own) = worker.resize_mut().filter(|_| !is_up) {
                own.actual[place] = own.allocated[place].clone();
            }
        }
        let spec = Shared::new(own.allocated(&worker.pod.spec));
        worker.step = Step::Resize;
        self.cri(cx, CriCall::UpdateContainerResources { sandbox, spec, now: now.into() });
        true
    }

    /// The runtime has given containers their new limits, or says why not.
    pub(super) fn resized(&mut self, cx: &mut Cx<'_>, worker: &mut Worker, error: Str) {
        if worker.step != Step::Resize {
            return;
        }
        let retry_at = cx.now() + self.back_off_period(cx);
        let Some(own) = worker.resize_mut() else { return };
        if !error.is_empty() {
            own.retry_at = retry_at;
            let before = own.progress.replace(error.clone());
            if before.as_ref() != Some(&error) {
                let message = format!("Pod resize error: {}", summary(&worker.pod, &error));
                self.tell(cx, &worker.pod.clone(), Told::warning("ResizeError", message));
                self.report(cx, worker, false);
            }
            return self.go_on(cx, worker);
        }
        own.progress = Some(Str::new());
        own.whole[1] = own.whole[0].clone();
        let own = own.clone();
        for index in worker.indexes() {
            if !worker.record(index).is_running() {
                continue;
            }
            let place = usize::from(index.0);
            if !needs_restart(&worker.pod.spec, &own, index) {
                if let Some(own) = worker.resize_mut() {
                    own.actual[place] = own.allocated[place].clone();
                }
            } else if !worker.record(index).stopping {
                worker.record_mut(index).anew = true;
                let message =
                    format!("Container {} resize requires restart", name_of(worker, index));
                self.kill(cx, worker, index, (grace(worker), message));
            }
        }
        self.go_on(cx, worker);
    }

    /// Everything has what was set aside for it.
    fn finish_resize(&mut self, cx: &mut Cx<'_>, worker: &mut Worker) {
        if let Some(own) = worker.resize_mut() {
            own.progress = None;
        }
        let allocated = worker.allocated();
        let message = format!("Pod resize completed: {}", summary(&allocated, ""));
        self.tell(cx, &allocated, Told::normal("ResizeCompleted", message));
        self.report(cx, worker, false);
    }
}

/// Whether what changes for a container takes a new start, by its `resizePolicy`.
fn needs_restart(spec: &PodSpec, own: &Resize, index: ContainerIndex) -> bool {
    let place = usize::from(index.0);
    let (new, old) = (&own.allocated[place], &own.actual[place]);
    let changes = |name: &str| {
        new.requests.get(name) != old.requests.get(name)
            || new.limits.get(name) != old.limits.get(name)
    };
    ["cpu", "memory"].iter().any(|name| changes(name) && Container::restarts_for(spec, place, name))
}
