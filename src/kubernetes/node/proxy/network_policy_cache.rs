//! The network agent's cache of pods, namespaces and NetworkPolicies.
//!
//! Simplified: an agent such as Calico's Felix is a separate process on each node, with its own account. Here
//! it is part of kube-proxy and writes its rules in the same sync.

use std::sync::Arc;

use crate::api::network_policy::PolicyRules;
use crate::api::{Namespace, Pod, Resource};
use crate::client::{Informer, InformerId, InformerUpdate};
use crate::wire::network_policy_table::NetworkPolicyTable;

use super::object_version_tracker::{VersionFingerprint, VersionTracker};

pub(super) const POLICIES: InformerId = InformerId(2);
pub(super) const PODS: InformerId = InformerId(3);
pub(super) const NAMESPACES: InformerId = InformerId(4);

#[derive(Clone, Debug)]
pub(super) struct NetworkPolicyCache {
    pub(super) pods: Informer<Pod>,
    pub(super) namespaces: Informer<Namespace>,
    tracker: VersionTracker,
    /// The policy rules derived from the objects.
    pub(super) policies: Arc<NetworkPolicyTable>,
}

impl Default for NetworkPolicyCache {
    fn default() -> Self {
        NetworkPolicyCache {
            pods: Informer::new(PODS),
            namespaces: Informer::new(NAMESPACES),
            tracker: VersionTracker::default(),
            policies: Arc::default(),
        }
    }
}

impl NetworkPolicyCache {
    pub(super) fn has_synced(&self) -> bool {
        self.tracker.has_synced() && self.pods.has_synced() && self.namespaces.has_synced()
    }

    /// Returns true if no informer has received its initial list yet.
    pub(super) fn is_unsynced(&self) -> bool {
        !self.tracker.has_synced() && !self.pods.has_synced() && !self.namespaces.has_synced()
    }

    pub(super) fn has_same_policies(&self, other: &NetworkPolicyCache) -> bool {
        self.tracker == other.tracker
    }

    /// Applies watch events. Returns whether the allowed connections may have changed.
    pub(super) fn apply_update(
        &mut self,
        informer: InformerId,
        feed: InformerUpdate,
        fingerprint: &mut VersionFingerprint,
    ) -> bool {
        let policies = Arc::make_mut(&mut self.policies);
        match informer {
            PODS => {
                let mut changed = false;
                for delta in self.pods.apply(feed) {
                    fingerprint.replace_version(
                        resource_version(delta.old.as_deref()),
                        resource_version(delta.new.as_deref()),
                    );
                    changed |= !has_same_labels_and_ip(delta.old.as_deref(), delta.new.as_deref());
                    policies.set_pod(&delta.key(), delta.new.as_ref());
                }
                changed
            }
            NAMESPACES => {
                for delta in self.namespaces.apply(feed) {
                    fingerprint.replace_version(
                        resource_version(delta.old.as_deref()),
                        resource_version(delta.new.as_deref()),
                    );
                    policies.set_namespace(&delta.key().name, delta.new.as_ref());
                }
                true
            }
            POLICIES => {
                self.tracker.apply(feed, fingerprint, &mut |key, object| {
                    policies.set_rules(key, object.and_then(PolicyRules::of));
                });
                true
            }
            InformerId(_) => false,
        }
    }
}

/// Returns the object's resource version, or 0 if the object is missing.
pub(super) fn resource_version<R: Resource>(object: Option<&R>) -> u64 {
    object.map_or(0, |object| object.meta().resource_version)
}

fn has_same_labels_and_ip(old: Option<&Pod>, new: Option<&Pod>) -> bool {
    old.zip(new).is_some_and(|(old, new)| {
        old.metadata.labels == new.metadata.labels && old.status.pod_ip == new.status.pod_ip
    })
}
