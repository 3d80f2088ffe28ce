//! Messages about the processes and files inside containers.

use std::sync::Arc;

use prova_shell::{Pid, Stdin, Stream};

use crate::kernel::{Digest, TimerToken};
use prova_api::pod_volumes::Volume;
use prova_api::{Kind, Object, ObjectKey, Pod, Str};

use super::Msg;
use super::cri::{ContainerId, SandboxId};
use super::network_messages::NetworkMessage;
use super::node_machine_messages::RuntimeIn;

/// Identifies an `exec` or `attach` session. The client chooses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionId(pub u64);

/// A process in a container of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProcessId {
    pub container: ContainerId,
    pub pid: Pid,
}

#[derive(Clone, Debug)]
pub enum ProcessMessage {
    /// Runs `command` in a container, or attaches to its main process if `command` is empty.
    Start {
        session: SessionId,
        container: ContainerId,
        command: Vec<String>,
        stdin: Stdin,
    },
    Input(SessionId, Vec<u8>),
    CloseInput(SessionId),
    /// Ctrl-C.
    Interrupt(SessionId),
    /// The client has disconnected.
    HangUp(SessionId),
    /// Output of a program that runs outside the simulation, such as `kubectl`.
    ExternalOutput(ProcessId, Stream, Vec<u8>),
    ExternalExit(ProcessId, i32),
    /// A program outside the simulation needed a feature that is not simulated. The text names the feature.
    ExternalNotSimulated(ProcessId, String),
    /// The scheduler or controller manager in this static pod has lost its Lease. It prints `log` and exits.
    LeaseLost {
        pod: ObjectKey,
        log: Str,
    },
    /// All static pods of this machine whose control plane process is down.
    DeadProcesses(Box<[ObjectKey]>),
    /// The kubelet has rewritten a pod's volumes.
    SetUpVolumes(Arc<VolumeSources>),
    /// The timer that starts a container's command.
    RunCommand(ContainerId),
    /// The timer that resumes the pod's processes when one of them is due to run.
    Wake(SandboxId, TimerToken),
    /// Another pod has written to the storage with this name.
    StorageChanged(Str),
    Network(Box<NetworkMessage>),
}

/// The API objects from which a pod's volumes are built.
#[derive(Clone, Debug)]
pub struct VolumeSources {
    /// The pod as the downward API shows it.
    pub pod: Arc<Pod>,
    /// The ConfigMaps, Secrets, claims and PersistentVolumes that its volumes refer to.
    pub objects: Vec<Object>,
}

/// The ConfigMaps and Secrets that a volume refers to.
pub fn referenced_objects(volume: &Volume) -> impl Iterator<Item = (Kind, &Str)> {
    let map = volume.config_map.iter().map(|source| (Kind::ConfigMap, &source.name));
    let secret = volume.secret.iter().map(|source| (Kind::Secret, &source.secret_name));
    let projected = volume.projected.iter().flat_map(|source| &source.sources).flat_map(|source| {
        let map = source.config_map.iter().map(|source| (Kind::ConfigMap, &source.name));
        map.chain(source.secret.iter().map(|source| (Kind::Secret, &source.name)))
    });
    map.chain(secret).chain(projected)
}

impl From<ProcessMessage> for Msg {
    fn from(message: ProcessMessage) -> Msg {
        RuntimeIn::Process(Box::new(message)).into()
    }
}

impl ProcessMessage {
    /// Whether a machine sends this message to itself.
    pub const fn is_timer(&self) -> bool {
        matches!(self, Self::RunCommand(_) | Self::Wake(..) | Self::StorageChanged(_))
    }

    /// The message name shown in traces and diagrams.
    pub const fn label(&self) -> &'static str {
        match self {
            Self::Start { .. }
            | Self::Input(..)
            | Self::CloseInput(_)
            | Self::Interrupt(_)
            | Self::HangUp(_) => "Exec",
            Self::LeaseLost { .. } => "LeaseLost",
            Self::DeadProcesses(_) => "DeadProcesses",
            Self::SetUpVolumes(_) | Self::StorageChanged(_) => "SetUpVolumes",
            Self::ExternalOutput(..)
            | Self::ExternalExit(..)
            | Self::ExternalNotSimulated(..)
            | Self::RunCommand(_)
            | Self::Network(_)
            | Self::Wake(..) => "RunProcess",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        let mut fold = |tag: u64, id: u64, bytes: &[u8]| {
            digest.fold(id << 8 | tag);
            bytes.iter().for_each(|byte| digest.fold(u64::from(*byte)));
        };
        match self {
            Self::Start { session, command, .. } => {
                fold(0xd0, session.0, command.join("\0").as_bytes())
            }
            Self::Input(session, bytes) => fold(0xd1, session.0, bytes),
            Self::CloseInput(session) => fold(0xd2, session.0, &[]),
            Self::Interrupt(session) => fold(0xd3, session.0, &[]),
            Self::HangUp(session) => fold(0xd4, session.0, &[]),
            Self::ExternalOutput(id, _, bytes) => fold(0xd5, id.container.0.into(), bytes),
            Self::ExternalExit(id, code) => fold(0xd6, id.container.0.into(), &code.to_le_bytes()),
            Self::ExternalNotSimulated(id, _) => fold(0xd7, id.container.0.into(), &[]),
            Self::SetUpVolumes(sources) => fold(0xd8, sources.pod.metadata.uid.bits(), &[]),
            Self::RunCommand(container) => fold(0xd9, container.0.into(), &[]),
            Self::Wake(sandbox, _) => fold(0xda, sandbox.0.into(), &[]),
            Self::Network(message) => message.digest(digest),
            Self::StorageChanged(name) => fold(0xdb, 0, name.as_bytes()),
            Self::LeaseLost { pod, .. } => fold(0xdc, 0, pod.name.as_bytes()),
            Self::DeadProcesses(pods) => fold(0xdd, pods.len() as u64, &[]),
        }
    }
}

/// Identifies a network request of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestOrigin {
    pub container: ContainerId,
    /// The request ID, which is unique within the container.
    pub id: u64,
    /// Whether the request comes from a user's `exec` session, rather than from a script, probe or hook.
    pub is_client: bool,
}
