//! The network agent's cache: the cluster's pods and namespaces, and the NetworkPolicies over them.
//!
//! Simplified: an agent such as Calico's Felix is a process of its own on every node, with an account of
//! its own. Here it lives and dies with the node's kube-proxy, and writes its rules together with it.

use std::sync::Arc;

use crate::api::network_policy::PolicyRules;
use crate::api::{Namespace, Pod, Resource};
use crate::client::{Feed, Informer, InformerId};
use crate::wire::network_policy_table::Policies;

use super::object_version_tracker::{Kept, Mark};

pub(super) const POLICIES: InformerId = InformerId(2);
pub(super) const PODS: InformerId = InformerId(3);
pub(super) const NAMESPACES: InformerId = InformerId(4);

/// What a network agent knows.
#[derive(Clone, Debug)]
pub(super) struct Agent {
    pub(super) pods: Informer<Pod>,
    pub(super) namespaces: Informer<Namespace>,
    kept: Kept,
    /// What follows from all that.
    pub(super) policies: Arc<Policies>,
}

impl Default for Agent {
    fn default() -> Self {
        Agent {
            pods: Informer::new(PODS),
            namespaces: Informer::new(NAMESPACES),
            kept: Kept::default(),
            policies: Arc::default(),
        }
    }
}

impl Agent {
    /// Whether all first lists have arrived.
    pub(super) fn has_synced(&self) -> bool {
        self.kept.has_synced() && self.pods.has_synced() && self.namespaces.has_synced()
    }

    /// Whether nothing was heard yet.
    pub(super) fn is_blank(&self) -> bool {
        !self.kept.has_synced() && !self.pods.has_synced() && !self.namespaces.has_synced()
    }

    /// Whether both know the same policies.
    pub(super) fn has_same_policies(&self, other: &Agent) -> bool {
        self.kept == other.kept
    }

    /// Takes news in; whether other connections may be let through now.
    pub(super) fn learn(&mut self, informer: InformerId, feed: Feed, mark: &mut Mark) -> bool {
        let policies = Arc::make_mut(&mut self.policies);
        match informer {
            PODS => {
                let mut matters = false;
                for delta in self.pods.apply(feed) {
                    mark.moved(version(delta.old.as_deref()), version(delta.new.as_deref()));
                    matters |= !is_alike(delta.old.as_deref(), delta.new.as_deref());
                    policies.set_pod(&delta.key(), delta.new.as_ref());
                }
                matters
            }
            NAMESPACES => {
                for delta in self.namespaces.apply(feed) {
                    mark.moved(version(delta.old.as_deref()), version(delta.new.as_deref()));
                    policies.set_namespace(&delta.key().name, delta.new.as_ref());
                }
                true
            }
            POLICIES => {
                self.kept.apply(feed, mark, &mut |key, own| {
                    policies.set_rules(key, own.and_then(PolicyRules::of));
                });
                true
            }
            InformerId(_) => false,
        }
    }
}

/// The version of an object; 0 when there is none.
pub(super) fn version<R: Resource>(object: Option<&R>) -> u64 {
    object.map_or(0, |object| object.meta().resource_version)
}

/// Whether policies see no difference between a pod before and after a change.
fn is_alike(old: Option<&Pod>, new: Option<&Pod>) -> bool {
    old.zip(new).is_some_and(|(old, new)| {
        old.metadata.labels == new.metadata.labels && old.status.pod_ip == new.status.pod_ip
    })
}
