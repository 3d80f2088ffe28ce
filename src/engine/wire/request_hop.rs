//! One hop of a request, as recorded by the machine that routed it: DNS name, rule, pod.

use std::sync::Arc;

use crate::api::{ObjectKey, Service, Str};
use crate::kernel::Slot;

use super::dns::Lookup;
use super::kube_proxy_messages::Balancing;
use super::node_machine_messages::{EntryPoint, Target};

/// What one machine did with a connection.
#[derive(Clone, Debug)]
pub struct Hop {
    /// Whose request it is, and his number for it.
    pub request: (Slot, u64),
    /// The machine.
    pub node: Str,
    /// The Service that was called.
    pub called: ObjectKey,
    /// Which port of it; 0 means the first.
    pub port: i32,
    /// Through which door.
    pub door: EntryPoint,
    /// What DNS said; none for whoever calls an address.
    pub lookup: Option<Lookup>,
    /// The Service as the machine's rules have it; none where they have none at that address.
    pub service: Option<Arc<Service>>,
    /// The pod; none where there is none to choose.
    pub choice: Option<Choice>,
}

/// Which pod a connection goes to, and why.
#[derive(Clone, Debug)]
pub struct Choice {
    /// Who chose.
    pub by: Chooser,
    /// Of how many.
    pub among: usize,
    /// Which ones these are.
    pub reach: Nearness,
    /// The pod.
    pub target: Target,
    /// Its node.
    pub node: Str,
}

/// Who chooses a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chooser {
    /// The rules in the machine's kernel.
    Rules(Balancing),
    /// The same, as for this client before (`sessionAffinity`).
    Affinity,
    /// The client, among the addresses of a headless Service.
    Client,
    /// An ingress controller.
    Controller,
}

/// Among which endpoints one is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nearness {
    /// All.
    Everywhere,
    /// Those of this node: a traffic policy `Local`.
    Local,
    /// Those that are meant for this node.
    Node,
    /// Those that are meant for this zone.
    Zone,
}
