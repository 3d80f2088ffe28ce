//! In-place pod resize: allocates the desired resources as soon as they fit, then applies them to
//! the containers, restarting those that require it.
//!
//! Simplified: upstream also retries every three minutes; here resizes are retried on every kubelet event.
//! Allocations are restored from the pod status, not from the node's disk.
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
use crate::client::EventDetails;
use crate::kernel::{Shared, SimTime, StableSort as _};
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, CriCall};

use crate::kubelet::Kubelet;
use crate::kubelet::admission::{AdmissionRequests, check_resources};
use crate::kubelet::pod_termination::effective_grace_period;
use crate::kubelet::pod_worker_context::WorkerContext;
use crate::kubelet::pod_worker_state::{PodStage, PodWorker, SyncStep};
use crate::kubelet::status::compute_pod_phase::is_sidecar;
use crate::kubelet::sync_pod::container_name_at;

/// The resources of a pod that has been resized.
#[derive(Clone, Debug)]
pub(crate) struct ResizeState {
    /// The allocated resources of each container.
    allocated: Box<[ResourceRequirements]>,
    /// The resources that each container currently runs with.
    actual: Box<[ResourceRequirements]>,
    /// The allocated and the actual pod-level resources.
    pod_level: [Option<Value>; 2],
    /// The reason, message and pod generation of a deferred or infeasible resize.
    pending: Option<(Str, Str, i64)>,
    /// Set while the allocated resources are being applied to the containers. The string is empty unless
    /// applying them failed.
    progress: Option<Str>,
    retry_at: SimTime,
}

fn pod_level_resources(spec: &PodSpec) -> Option<Value> {
    spec.rest.get("resources").cloned()
}

fn container_resources(spec: &PodSpec) -> Box<[ResourceRequirements]> {
    let all = spec.init_containers.iter().chain(spec.regular_containers());
    all.map(|container| container.resources.clone()).collect()
}

impl ResizeState {
    /// Restores the state after a kubelet restart. Returns `None` if no resize is in progress.
    pub(crate) fn from_status(pod: &Pod) -> Option<Box<ResizeState>> {
        if !pod.tells_resources() {
            return None;
        }
        let (mut allocated, mut actual) =
            (container_resources(&pod.spec), container_resources(&pod.spec));
        let status = &pod.status;
        let all = || status.init_container_statuses.iter().chain(&status.container_statuses);
        let containers = pod.spec.init_containers.iter().chain(pod.spec.regular_containers());
        for (position, container) in containers.enumerate() {
            let Some(status) = all().find(|status| status.name == container.name) else { continue };
            let Some(current) = status.resources.get() else { continue };
            let requests = status.allocated_resources.get().unwrap_or(&current.requests).clone();
            allocated[position] = ResourceRequirements { requests, limits: current.limits.clone() };
            actual[position] = current.clone();
        }
        let settled = allocated == actual && actual == container_resources(&pod.spec);
        let progress = (allocated != actual).then(Str::new);
        let (pending, retry_at) = (None, SimTime::ZERO);
        let pod_level = [pod_level_resources(&pod.spec), pod_level_resources(&pod.spec)];
        let resize = ResizeState { allocated, actual, pod_level, pending, progress, retry_at };
        (!settled).then(|| Box::new(resize))
    }

    pub(crate) fn allocated_spec(&self, spec: &PodSpec) -> PodSpec {
        let mut spec = spec.with_resources(|position, _| self.allocated.get(position).cloned());
        spec.rest.set("resources", self.pod_level[0].clone());
        spec
    }

    /// The time of the next retry, if the last attempt failed.
    pub(crate) fn retry_at(&self) -> Option<SimTime> {
        self.progress.as_ref().filter(|error| !error.is_empty()).map(|_| self.retry_at)
    }

    /// Sets the allocated and actual resources in a container's status.
    pub(crate) fn write_container_status(
        &self,
        index: ContainerIndex,
        status: &mut ContainerStatus,
    ) {
        let position = usize::from(index.0);
        if let (Some(allocated), Some(actual)) =
            (self.allocated.get(position), self.actual.get(position))
        {
            status.allocated_resources = allocated.requests.clone().into();
            status.resources = actual.clone().into();
        }
    }

    /// Sets or removes the PodResizePending and PodResizeInProgress conditions.
    pub(crate) fn set_conditions(&self, conditions: &mut Conditions, now: Time) {
        let pending =
            self.pending.as_ref().map(|(reason, message, _)| (reason.clone(), message.clone()));
        let error =
            |message: &Str| if message.is_empty() { Str::new() } else { arcstr::literal!("Error") };
        let progress = self.progress.as_ref().map(|message| (error(message), message.clone()));
        let both = [
            (well_known_constants::POD_RESIZE_PENDING, pending),
            (well_known_constants::POD_RESIZE_IN_PROGRESS, progress),
        ];
        for (kind, state) in both {
            if let Some((reason, message)) = state {
                conditions.set(Condition::new(kind, true, reason, message), now);
            } else {
                conditions.remove(&kind);
            }
        }
    }
}

impl PodWorker {
    pub(crate) fn resize_state(&self) -> Option<&ResizeState> {
        self.extra.as_ref()?.resize.as_deref()
    }

    fn resize_state_mut(&mut self) -> Option<&mut ResizeState> {
        self.extra.as_mut()?.resize.as_deref_mut()
    }

    /// Stores a newer version of the pod. Returns whether its desired resources changed.
    pub(crate) fn update_pod(&mut self, pod: Arc<Pod>) -> bool {
        if self.is_static() {
            self.update_from_mirror(&pod);
            return false;
        }
        let old = std::mem::replace(&mut self.pod, pod.expand_ephemeral_containers());
        self.detect_container_changes(&old.spec);
        let same = |left: &Arc<[Container]>, right: &Arc<[Container]>| Arc::ptr_eq(left, right);
        let (before, now) = (&old.spec, &self.pod.spec);
        let same_containers = same(&before.containers, &now.containers)
            && same(&before.init_containers, &now.init_containers)
            || container_resources(before) == container_resources(now);
        if same_containers && pod_level_resources(before) == pod_level_resources(now) {
            return false;
        }
        let (previous, pod_level) = (
            container_resources(before),
            [pod_level_resources(before), pod_level_resources(before)],
        );
        self.extra_mut().resize.get_or_insert_with(|| {
            let (allocated, actual) = (previous.clone(), previous);
            let retry_at = SimTime::ZERO;
            Box::new(ResizeState {
                allocated,
                actual,
                pod_level,
                pending: None,
                progress: None,
                retry_at,
            })
        });
        true
    }

    /// Whether the desired resources differ from the allocated ones.
    pub(crate) fn needs_resize(&self) -> bool {
        let spec = &self.pod.spec;
        self.resize_state().is_some_and(|resize| {
            resize.allocated != container_resources(spec)
                || resize.pod_level[0] != pod_level_resources(spec)
        })
    }

    /// The pod with its allocated resources.
    pub(crate) fn allocated_pod(&self) -> Arc<Pod> {
        match self.resize_state() {
            Some(resize) if self.needs_resize() => {
                let spec = resize.allocated_spec(&self.pod.spec).into();
                Arc::new(Pod { spec, ..Pod::clone(&self.pod) })
            }
            Some(_) | None => self.pod.clone(),
        }
    }

    /// Applies the allocated resources to a container that is about to be created.
    pub(crate) fn with_allocated_resources(
        &mut self,
        index: ContainerIndex,
        container: Option<Arc<Container>>,
    ) -> Option<Arc<Container>> {
        let position = usize::from(index.0);
        let Some(resize) = self.resize_state_mut() else { return container };
        let Some(resources) = resize.allocated.get(position).cloned() else { return container };
        resize.actual[position] = resources.clone();
        container.map(|container| Arc::new(Container { resources, ..Container::clone(&container) }))
    }
}

impl Kubelet {
    /// Retries the pending resizes in priority order.
    pub(crate) fn retry_pending_resizes(&mut self, cx: &mut Cx<'_>) {
        if self.worker_cx.resizes.is_empty() || !self.is_synced {
            return;
        }
        self.requests_upper_bound = None;
        let mut waiting: Vec<Uid> = self.worker_cx.resizes.iter().copied().collect();
        waiting.stable_sort_by_key(|uid| self.pods.get(uid).map(|worker| resize_priority(worker)));
        for uid in waiting {
            let others = self.pods.iter().filter(|(id, worker)| {
                **id != uid && worker.stage != PodStage::Stopped && !worker.is_terminal()
            });
            let used = others
                .fold(AdmissionRequests::default(), |sum, (_, worker)| sum.plus(worker.requests));
            if !self.pods.contains_key(&uid) {
                self.worker_cx.resizes.remove(&uid);
            }
            self.with_worker(cx, uid, |worker_cx, cx, worker| {
                worker_cx.try_resize(cx, worker, used)
            });
        }
    }
}

/// Returns the sort key for pending resizes. Resizes that do not increase resources come first, and ties are
/// broken by pod priority and QoS class.
///
/// Simplified: the real kubelet also breaks ties by how long each resize has been waiting.
fn resize_priority(worker: &PodWorker) -> (bool, std::cmp::Reverse<i32>, bool) {
    let (desired, current) = (AdmissionRequests::of(&worker.pod.spec), worker.requests);
    let grows = desired.cpu_milli > current.cpu_milli || desired.memory > current.memory;
    let spec = &worker.pod.spec;
    (grows, std::cmp::Reverse(spec.priority), spec.qos_class() != QosClass::Guaranteed)
}

/// Checks that a resize fits on the node. The error has the reason and message for an infeasible or deferred
/// resize.
fn check_resize_fits(
    desired: AdmissionRequests,
    used: AdmissionRequests,
    allocatable: &crate::api::ResourceList,
) -> Result<(), (Str, Str)> {
    let capacity_of = |name: &str| allocatable.get(name);
    let memory = capacity_of("memory").map_or(0, |amount| amount.value());
    let cpu = capacity_of("cpu").map_or(0, |amount| amount.milli_value());
    for (name, requested, capacity) in
        [("memory", desired.memory, memory), ("cpu", desired.cpu_milli, cpu)]
    {
        if requested > capacity {
            let message = format!(
                "Node didn't have enough capacity: {name}, requested: {requested}, capacity: {capacity}"
            );
            return Err((INFEASIBLE, message.into()));
        }
    }
    check_resources(desired, allocatable, used).map_err(|rejection| (DEFERRED, rejection.message))
}

/// A pod's resources in Go's JSON format, for Event messages.
fn resources_json(pod: &Pod, error: &str) -> String {
    let list = |all: &mut dyn Iterator<Item = &Container>| -> String {
        let entries = all.map(|container| {
            let resources = serde_json::to_value(&container.resources).unwrap_or_default();
            json!({"name": container.name.as_str(), "resources": resources}).to_string()
        });
        entries.collect::<Vec<_>>().join(",")
    };
    let spec = &pod.spec;
    let sidecars = list(&mut spec.init_containers.iter().filter(|container| is_sidecar(container)));
    let first = if sidecars.is_empty() {
        String::new()
    } else {
        format!("\"initContainers\":[{sidecars}],")
    };
    let error =
        if error.is_empty() { String::new() } else { format!(",\"error\":{}", json!(error)) };
    let (containers, generation) =
        (list(&mut spec.regular_containers().iter()), pod.metadata.generation);
    format!("{{{first}\"containers\":[{containers}],\"generation\":{generation}{error}}}")
}

impl WorkerContext {
    /// Allocates the desired resources if they fit alongside `used`.
    fn try_resize(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker, used: AdmissionRequests) {
        let uid = worker.uid();
        let allocatable = self.current_node(Time(cx.now())).status.allocatable.clone();
        let desired = AdmissionRequests::of(&worker.pod.spec);
        let pod = worker.pod.clone();
        let terminating = worker.is_deleting() || worker.stage != PodStage::Active;
        let reverted = !worker.needs_resize();
        let Some(resize) = worker.resize_state_mut() else {
            self.resizes.remove(&uid);
            return;
        };
        if terminating || reverted {
            self.resizes.remove(&uid);
            if resize.pending.take().is_some() {
                self.sync(cx, worker);
            }
            return;
        }
        let generation = pod.metadata.generation;
        match check_resize_fits(desired, used, &allocatable) {
            Ok(()) => {
                resize.allocated = container_resources(&pod.spec);
                resize.pod_level[0] = pod_level_resources(&pod.spec);
                (resize.pending, resize.progress, resize.retry_at) =
                    (None, Some(Str::new()), cx.now());
                worker.requests = desired;
                self.resizes.remove(&uid);
                let message = format!("Pod resize started: {}", resources_json(&pod, ""));
                self.record_event(cx, &pod, EventDetails::normal("ResizeStarted", message));
                self.sync(cx, worker);
            }
            Err((reason, message)) => {
                if reason == INFEASIBLE {
                    self.resizes.remove(&uid);
                }
                let pending = resize.pending.as_ref();
                let reported = pending
                    .is_some_and(|(was, _, observed)| *was == reason && *observed == generation);
                let state = Some((reason.clone(), message.clone(), generation));
                if std::mem::replace(&mut resize.pending, state.clone()) != state {
                    self.report_status(cx, worker, false);
                }
                if !reported {
                    let message =
                        format!("Pod resize {reason}: {}", resources_json(&pod, &message));
                    let event =
                        if reason == INFEASIBLE { "ResizeInfeasible" } else { "ResizeDeferred" };
                    self.record_event(cx, &pod, EventDetails::warning(event, message));
                }
            }
        }
    }

    /// Applies the allocated resources to the containers. Returns whether a runtime call was made.
    pub(crate) fn continue_resize(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) -> bool {
        let Some((sandbox, _)) = worker.sandbox else { return false };
        let due = |resize: &&ResizeState| resize.progress.is_some() && resize.retry_at <= cx.now();
        let Some(resize) = worker.resize_state().filter(due).cloned() else { return false };
        let differs = |index: &ContainerIndex| {
            let position = usize::from(index.0);
            resize.allocated[position] != resize.actual[position]
                || resize.pod_level[0] != resize.pod_level[1]
        };
        let changed: Vec<ContainerIndex> =
            worker.regular_and_init_indexes().filter(differs).collect();
        if changed.is_empty() {
            self.finish_resize(cx, worker);
            return false;
        }
        // Containers that are stopping or starting are resized afterwards.
        let waits = |index: &ContainerIndex| {
            let record = worker.container_record(*index);
            record.launched || record.is_running() && record.stopping
        };
        if changed.iter().all(waits) {
            return false;
        }
        let is_in_place = |index: &ContainerIndex| {
            worker.container_record(*index).is_running()
                && !waits(index)
                && !needs_restart(&worker.pod.spec, &resize, *index)
        };
        let in_place: Vec<ContainerIndex> = changed.iter().copied().filter(is_in_place).collect();
        for index in changed {
            let (position, is_up) =
                (usize::from(index.0), worker.container_record(index).is_running_or_starting());
            if let Some(resize) = worker.resize_state_mut().filter(|_| !is_up) {
                resize.actual[position] = resize.allocated[position].clone();
            }
        }
        let spec = Shared::new(resize.allocated_spec(&worker.pod.spec));
        worker.step = SyncStep::Resize;
        self.call_runtime(
            cx,
            CriCall::UpdateContainerResources { sandbox, spec, now: in_place.into() },
        );
        true
    }

    /// Handles the runtime's response to a resource update.
    pub(crate) fn on_resized(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker, error: Str) {
        if worker.step != SyncStep::Resize {
            return;
        }
        let retry_at = cx.now() + self.back_off_period(cx);
        let Some(resize) = worker.resize_state_mut() else { return };
        if !error.is_empty() {
            resize.retry_at = retry_at;
            let before = resize.progress.replace(error.clone());
            if before.as_ref() != Some(&error) {
                let message = format!("Pod resize error: {}", resources_json(&worker.pod, &error));
                self.record_event(
                    cx,
                    &worker.pod.clone(),
                    EventDetails::warning("ResizeError", message),
                );
                self.report_status(cx, worker, false);
            }
            return self.continue_sync(cx, worker);
        }
        resize.progress = Some(Str::new());
        resize.pod_level[1] = resize.pod_level[0].clone();
        let resize = resize.clone();
        for index in worker.regular_and_init_indexes() {
            if !worker.container_record(index).is_running() {
                continue;
            }
            let position = usize::from(index.0);
            if !needs_restart(&worker.pod.spec, &resize, index) {
                if let Some(resize) = worker.resize_state_mut() {
                    resize.actual[position] = resize.allocated[position].clone();
                }
            } else if !worker.container_record(index).stopping {
                worker.container_record_mut(index).force_restart = true;
                let message = format!(
                    "Container {} resize requires restart",
                    container_name_at(worker, index)
                );
                self.kill_container(cx, worker, index, effective_grace_period(worker), message);
            }
        }
        self.continue_sync(cx, worker);
    }

    fn finish_resize(&mut self, cx: &mut Cx<'_>, worker: &mut PodWorker) {
        if let Some(resize) = worker.resize_state_mut() {
            resize.progress = None;
        }
        let allocated = worker.allocated_pod();
        let message = format!("Pod resize completed: {}", resources_json(&allocated, ""));
        self.record_event(cx, &allocated, EventDetails::normal("ResizeCompleted", message));
        self.report_status(cx, worker, false);
    }
}

/// Whether the container's `resizePolicy` requires a restart for this change.
fn needs_restart(spec: &PodSpec, resize: &ResizeState, index: ContainerIndex) -> bool {
    let position = usize::from(index.0);
    let (new, old) = (&resize.allocated[position], &resize.actual[position]);
    let changes = |name: &str| {
        new.requests.get(name) != old.requests.get(name)
            || new.limits.get(name) != old.limits.get(name)
    };
    ["cpu", "memory"]
        .iter()
        .any(|name| changes(name) && Container::restarts_for(spec, position, name))
}
