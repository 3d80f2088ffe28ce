//! The object cache of the ingress controllers whose pods run on this node.
//!
//! Simplified: upstream, each controller pod watches Ingresses. Here it reads the node's kube-proxy cache,
//! provided that its service account may list them (`runtime::in_pod_informers`).

use std::sync::Arc;

use crate::client::{InformerId, InformerUpdate};
use crate::wire::ingress_routing_table::IngressTable;

use super::object_version_tracker::{VersionFingerprint, VersionTracker};

pub(super) const INGRESSES: InformerId = InformerId(5);
pub(super) const CLASSES: InformerId = InformerId(6);

#[derive(Clone, Debug, Default)]
pub(super) struct IngressCache {
    ingresses: VersionTracker,
    classes: VersionTracker,
    /// The routing table derived from the objects.
    pub(super) ingress_rules: Arc<IngressTable>,
}

impl IngressCache {
    pub(super) fn has_synced(&self) -> bool {
        self.ingresses.has_synced() && self.classes.has_synced()
    }

    /// Returns true if no informer has received its initial list yet.
    pub(super) fn is_unsynced(&self) -> bool {
        !self.ingresses.has_synced() && !self.classes.has_synced()
    }

    pub(super) fn has_same_objects(&self, other: &IngressCache) -> bool {
        (&self.ingresses, &self.classes) == (&other.ingresses, &other.classes)
    }

    /// Applies watch events. Returns whether they belong to this cache.
    pub(super) fn apply_update(
        &mut self,
        informer: InformerId,
        feed: InformerUpdate,
        fingerprint: &mut VersionFingerprint,
    ) -> bool {
        let ingress_rules = Arc::make_mut(&mut self.ingress_rules);
        match informer {
            INGRESSES => {
                self.ingresses.apply(feed, fingerprint, &mut |key, object| {
                    ingress_rules.set_ingress(key, object)
                });
            }
            CLASSES => {
                self.classes.apply(feed, fingerprint, &mut |key, object| {
                    ingress_rules.set_class(&key.name, object)
                });
            }
            InformerId(_) => return false,
        }
        true
    }
}
