//! The API requests that programs in pods need before they can work, each made with its pod's
//! ServiceAccount.
//!
//! Simplified: a real program has its own connection. Here the node's kube-proxy forwards its requests.

use prova_api::Str;

use super::api::ApiCall;
use super::cri::ContainerId;

/// The user name of the cluster's CoreDNS.
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go.
pub const COREDNS_USER: &str = "system:serviceaccount:kube-system:coredns";

/// A feature of a program that has its own informers. Traefik calls it a provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InformerGroup {
    /// DNS records for Services.
    Names,
    Ingresses,
    Gateways,
}

/// API requests that are sent in sequence until one fails.
#[derive(Clone, Debug)]
pub struct PodApiCallSequence {
    pub container: ContainerId,
    pub duty: InformerGroup,
    pub user: Str,
    /// The remaining requests, in reverse order.
    pub calls: Vec<ApiCall>,
}

/// The result of [`PodApiCallSequence`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListOutcome {
    /// All requests succeeded.
    Whole,
    /// A list failed.
    Failed,
    /// The program could not read its own pod.
    NoPod,
}
