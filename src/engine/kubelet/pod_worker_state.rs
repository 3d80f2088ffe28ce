//! The pod worker: the kubelet's state for one pod.

use std::sync::Arc;

use crate::api::pod::{ContainerStatus, PodStatus};
use crate::api::{Pod, PodPhase, Str, Time, Uid};
use crate::client::BackOffEntry;
use crate::kernel::{SimTime, Span, Timer};
use crate::wire::cri::{ContainerId, ContainerIndex, ProbeKind, RunState, SandboxId};

use super::admission::Requests;
use super::compute_pod_phase::is_sidecar;
use super::config_volume_refresh::Files;
use super::container_status::Known;
use super::pod_termination::Ending;
use super::probe_thresholds::Thresholds;
use super::resize::Resize;
use super::restart_policy::LastRun;
use super::static_pods::Mirror;
use super::volume_mounts::Mount;

/// One pod on this node.
#[derive(Clone, Debug)]
pub(super) struct Worker {
    /// As the API server last showed it.
    pub(super) pod: Arc<Pod>,
    pub(super) requests: Requests,
    pub(super) stage: Stage,
    pub(super) step: Step,
    /// Something changed while a step was under way: look at the pod again after it.
    pub(super) again: bool,
    /// The API server does not have the pod any more.
    pub(super) gone: bool,
    pub(super) sandbox: Option<(SandboxId, Str)>,
    /// One per container, init containers first.
    pub(super) records: Box<[Record]>,
    pub(super) patch: Patch,
    /// The pod's removal was asked for.
    pub(super) removing: bool,
    pub(super) wake: Timer,
    pub(super) seen_at: SimTime,
    /// The kubelet itself has ended the pod before its time.
    pub(super) cut_short: Option<Box<CutShort>>,
    /// What few pods need.
    pub(super) extra: Option<Box<Extra>>,
}

/// Why a kubelet ends a pod that nobody has deleted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CutShort {
    /// A word, for the status.
    pub(super) reason: Str,
    /// In a sentence.
    pub(super) message: Str,
    /// Whether it is a disruption that others cause (condition DisruptionTarget).
    pub(super) disrupts: bool,
    /// How long its containers get, whatever the pod says.
    pub(super) grace: Span,
}

/// What is remembered of pods with volumes, of environments made of other objects, and of hooks.
#[derive(Clone, Debug, Default)]
pub(super) struct Extra {
    /// Objects that were read before this moment are read again.
    pub(super) asked_at: SimTime,
    /// Volumes that are not mounted yet.
    pub(super) mounts: Vec<Mount>,
    /// What the files of the pod's volumes show.
    pub(super) files: Option<Files>,
    /// When the container was started whose postStart hook runs.
    pub(super) started_at: SimTime,
    /// Containers that are to end and did not get their signal yet.
    pub(super) endings: Vec<Ending>,
    /// What its resources are, once they were changed.
    pub(super) resize: Option<Box<Resize>>,
    /// What others see of it, if it comes from a file of this machine.
    pub(super) mirror: Option<Mirror>,
    /// The moments from which the periods of its probes are counted, where that is not `seen_at`.
    pub(super) ticking: Vec<(ContainerIndex, ProbeKind, SimTime)>,
}

/// Where a pod is in the kubelet's hands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// Its containers are to run.
    Active,
    /// Its containers are being stopped.
    Stopping,
    /// Nothing of it runs any more, and nothing will.
    Stopped,
}

/// What is being done for a pod: one thing at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Idle,
    Mount,
    Sandbox,
    Image(ContainerIndex),
    Pull(ContainerIndex),
    Configure(ContainerIndex),
    Create(ContainerIndex),
    Start(ContainerIndex),
    Resize,
    PostStart(ContainerIndex),
    StopSandbox,
}

/// Where the writing of the status is.
#[derive(Clone, Debug, Default)]
pub(super) enum Patch {
    /// What the API server has is what was last made.
    #[default]
    None,
    /// On its way; `stale` when the status changed since.
    Sent { status: Box<PodStatus>, stale: bool },
    /// It could not be written; it is tried again.
    Failed(Box<PodStatus>),
}

/// One container of a pod.
#[derive(Clone, Debug, Default)]
pub(super) struct Record {
    /// The newest run.
    pub(super) container: Option<ContainerId>,
    pub(super) known: Known,
    /// The run before it, kept until there is a newer one.
    pub(super) before: Option<ContainerId>,
    /// The newest run was made, and no relist has seen it yet; `known` is still about the one
    /// before.
    pub(super) launched: bool,
    /// It is being stopped.
    pub(super) stopping: bool,
    pub(super) crashes: BackOffEntry,
    pub(super) pulls: BackOffEntry,
    /// When the last fetching of the image failed.
    pub(super) pull_failed: SimTime,
    /// When the fetching of the image that is under way was asked for.
    pub(super) pull_asked: SimTime,
    /// When to try again to start it.
    pub(super) retry_at: SimTime,
    /// It was ended to start again (with other resources), whatever the pod's restart policy says.
    pub(super) anew: bool,
    /// The whole pod begins anew: its last run counts for nothing, until the next one is seen.
    pub(super) reset: bool,
    /// It was tried in the present look at the pod.
    pub(super) tried: bool,
    /// The attempt that is being made.
    pub(super) next_attempt: u32,
    pub(super) started: bool,
    pub(super) ready: bool,
    pub(super) probes: Option<Box<Counters>>,
}

/// The answers of the three probes of a container.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Counters {
    startup: Thresholds,
    readiness: Thresholds,
    liveness: Thresholds,
}

impl Counters {
    /// Whether more successes would change nothing. The first one ends a startup probe.
    pub(super) fn keeps_succeeding(&self, probe: ProbeKind) -> bool {
        match probe {
            ProbeKind::Startup => false,
            ProbeKind::Readiness => self.readiness.keeps_succeeding(),
            ProbeKind::Liveness => self.liveness.keeps_succeeding(),
        }
    }

    pub(super) fn of(&mut self, probe: ProbeKind) -> &mut Thresholds {
        match probe {
            ProbeKind::Startup => &mut self.startup,
            ProbeKind::Readiness => &mut self.readiness,
            ProbeKind::Liveness => &mut self.liveness,
        }
    }
}

impl Worker {
    /// A run of a container has left last words.
    pub(super) fn hear(&mut self, container: ContainerId, code: i32, words: Str) {
        if let Some(index) = self.index_of(container) {
            self.record_mut(index).known.last_words = Some(Box::new((code, words)));
        }
    }

    pub(super) fn new(pod: Arc<Pod>, now: SimTime) -> Self {
        let count = pod.spec.init_containers.len() + pod.spec.containers.len();
        let seen_at = pod.status.start_time.map_or(now, |time| time.0);
        let resize = Resize::recall(&pod);
        let requests = match &resize {
            Some(own) => Requests::of(&own.allocated(&pod.spec)),
            None => Requests::of(&pod.spec),
        };
        Worker {
            requests,
            pod,
            stage: Stage::Active,
            step: Step::Idle,
            again: false,
            gone: false,
            sandbox: None,
            records: vec![Record::default(); count].into_boxed_slice(),
            patch: Patch::None,
            removing: false,
            wake: Timer::default(),
            seen_at,
            cut_short: None,
            extra: resize.map(|own| Box::new(Extra { resize: Some(own), ..Extra::default() })),
        }
    }

    pub(super) fn extra_mut(&mut self) -> &mut Extra {
        self.extra.get_or_insert_default()
    }

    pub(super) fn uid(&self) -> Uid {
        self.pod.metadata.uid
    }

    /// Whether somebody wants the pod to end.
    pub(super) fn deleting(&self) -> bool {
        self.gone || self.pod.metadata.is_terminating()
    }

    /// The status that the API server has, or will have as far as this kubelet knows.
    pub(super) fn shown(&self) -> &PodStatus {
        match &self.patch {
            Patch::Sent { status, .. } | Patch::Failed(status) => status,
            Patch::None => &self.pod.status,
        }
    }

    /// Whether the pod was ended for good, by the last status.
    pub(super) fn is_terminal(&self) -> bool {
        matches!(self.shown().phase, PodPhase::Succeeded | PodPhase::Failed)
    }

    /// The runtime knows nothing of the sandbox and its containers any more. What the status
    /// said of them stays, so that they will be shown as lost and not as never started.
    pub(super) fn lose_sandbox(&mut self) {
        self.sandbox = None;
        for record in &mut self.records {
            let Record { crashes, pulls, pull_failed, .. } = *record;
            *record = Record { crashes, pulls, pull_failed, ..Record::default() };
        }
    }

    /// The start time to report.
    pub(super) fn start_time(&self) -> Time {
        Time(self.seen_at)
    }

    pub(super) fn indexes(&self) -> impl DoubleEndedIterator<Item = ContainerIndex> + use<> {
        let count = u16::try_from(self.records.len()).unwrap_or(u16::MAX);
        (0..count).map(ContainerIndex)
    }

    pub(super) fn record(&self, index: ContainerIndex) -> &Record {
        &self.records[usize::from(index.0)]
    }

    pub(super) fn record_mut(&mut self, index: ContainerIndex) -> &mut Record {
        &mut self.records[usize::from(index.0)]
    }

    /// The container whose newest run this is.
    pub(super) fn index_of(&self, container: ContainerId) -> Option<ContainerIndex> {
        self.indexes().find(|index| self.record(*index).container == Some(container))
    }

    /// Whether the container is an init container that stays.
    pub(super) fn is_sidecar(&self, index: ContainerIndex) -> bool {
        index.is_init(&self.pod.spec) && index.of(&self.pod.spec).is_some_and(is_sidecar)
    }

    /// The status of one container, as shown.
    pub(super) fn shown_container(&self, index: ContainerIndex) -> Option<&ContainerStatus> {
        let name = &index.of(&self.pod.spec)?.name;
        let statuses = if index.is_init(&self.pod.spec) {
            &self.shown().init_container_statuses
        } else {
            &self.shown().container_statuses
        };
        statuses.iter().find(|status| status.name == *name)
    }
}

impl Record {
    /// Whether its process runs, or is being started.
    pub(super) fn is_up(&self) -> bool {
        self.launched || self.is_running()
    }

    /// Whether the last relist saw it running.
    pub(super) fn is_running(&self) -> bool {
        matches!(self.known.newest, LastRun::Known(RunState::Running { .. }))
    }

    /// The newest run that was seen, if it has ended.
    pub(super) fn last_exit(&self) -> Option<RunState> {
        match self.known.newest {
            LastRun::Known(state @ RunState::Exited { .. }) => Some(state),
            LastRun::Known(_) | LastRun::Never | LastRun::Unknown => None,
        }
    }

    /// When and how the newest run ended.
    pub(super) fn exit(&self) -> Option<(SimTime, i32)> {
        if let LastRun::Known(RunState::Exited { at, code, .. }) = self.known.newest {
            Some((at, code))
        } else {
            None
        }
    }
}
