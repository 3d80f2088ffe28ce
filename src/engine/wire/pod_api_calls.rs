//! The API requests that programs in pods need before they can work, each made with its pod's
//! ServiceAccount.
//!
//! Simplified: such a program has a connection of its own. Here the node's kube-proxy carries its calls.

use crate::api::Str;

use super::api::ApiCall;
use super::cri::ContainerId;

/// As whom the cluster's own CoreDNS calls.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub const COREDNS_USER: &str = "system:serviceaccount:kube-system:coredns";

/// A part of a program's work that has informers of its own; Traefik calls it a provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// The names of Services.
    Names,
    /// The rules of Ingresses.
    Ingresses,
    /// The routes of the Gateway API.
    Gateways,
}

/// Calls that are made one after the other, up to the first that fails.
#[derive(Clone, Debug)]
pub struct PodCalls {
    /// Whose.
    pub container: ContainerId,
    /// For which part of its work.
    pub duty: Duty,
    /// As whom.
    pub user: Str,
    /// Those that are still to be made, the next one last.
    pub calls: Vec<ApiCall>,
}

/// What came of [`PodCalls`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listing {
    /// All were answered.
    Whole,
    /// A list failed.
    Failed,
    /// The program could not read its own pod.
    NoPod,
}
