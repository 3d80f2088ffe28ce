//! The model of pods in the picture: their states, which are missing and why, and the controllers
//! that scale or replace them.

use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::kernel::Span;

/// How a pod stands in truth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PodLook {
    /// It works.
    Works,
    /// It comes up; so far it is \[thousandths\].
    Starts(u64),
    /// It works as fast as it may, and requests wait.
    Full,
    /// It does not work; its word says why.
    Broken,
    /// It ends.
    Ends,
    /// It went down with its machine.
    Gone,
}

/// A pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pod {
    /// The Pod object.
    pub target: Target,
    /// Its workload's name: what people call it.
    pub name: String,
    /// Its version, while its workload has two.
    pub version: Option<String>,
    /// It is of the newer one of two versions.
    pub new: bool,
    /// How it stands.
    pub look: PodLook,
    /// Kubectl's word for its state.
    pub word: String,
    /// Processors that it asks for \[thousandths\].
    pub cpu: i64,
    /// It answers late, and not because of its load.
    pub lags: bool,
    /// Another one is made elsewhere when it is lost.
    pub replaced: bool,
}

/// Why a pod has no node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// Nobody has looked yet.
    Look,
    /// No node has so much processor free.
    Cpu,
    /// No node has so much memory free.
    Memory,
    /// No node is as it wants it.
    Match,
}

/// A pod without a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// The Pod object.
    pub target: Target,
    /// Its workload's name.
    pub name: String,
    /// What is missing.
    pub lack: Lack,
    /// Processors that it asks for \[thousandths\].
    pub cpu: i64,
}

/// A workload whose pods the API server refuses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Short {
    /// The refusal; its object where that is not told.
    pub target: Target,
    /// Its name.
    pub name: String,
    /// Pods that it has.
    pub have: u64,
    /// Pods that it wants.
    pub wanted: u64,
    /// The quota that is the reason, if one is.
    pub quota: Option<String>,
}

/// A pod in trouble that is not drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ailing {
    /// The Pod object.
    pub target: Target,
    /// Its workload's name.
    pub name: String,
    /// Kubectl's word for its state.
    pub word: String,
    /// How many are in trouble, where no pod is drawn at all; else it is one of the system.
    pub among: Option<usize>,
}

/// A drain that does not end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Held {
    /// The node.
    pub node: Str,
    /// The disruption budget that lets no pod go.
    pub budget: Str,
}

/// A Deployment between two versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rollout {
    /// Its name.
    pub name: String,
    /// The older and the newer version.
    pub versions: [String; 2],
    /// Ready pods of each.
    pub ready: [usize; 2],
    /// Pods of the newer one that are not ready yet.
    pub coming: usize,
    /// How many are wanted.
    pub wanted: usize,
}

/// An autoscaler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scaler {
    /// What it scales.
    pub name: String,
    /// Pods now, and wanted.
    pub pods: [i32; 2],
    /// When it next looks; none when nobody does its work.
    pub next: Option<Span>,
}
