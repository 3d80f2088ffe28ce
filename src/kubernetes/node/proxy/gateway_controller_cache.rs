//! The object cache of the Gateway API controllers whose pods run on this node.
//!
//! Simplified: upstream, each controller pod watches these objects. Here it reads the node's kube-proxy
//! cache, provided that its service account may list them (`runtime::in_pod_informers`).

use std::sync::Arc;

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::{Kind, Namespace};
use crate::client::{Informer, InformerId, InformerUpdate};
use crate::wire::gateway_routing_table::GatewayTable;

use super::network_policy_cache::resource_version;
use super::object_version_tracker::{VersionFingerprint, VersionTracker};

/// The watched kinds and their informer IDs.
pub(super) const KINDS: [(InformerId, Kind); 4] = [
    (InformerId(7), GATEWAY_CLASS),
    (InformerId(8), GATEWAY),
    (InformerId(9), HTTP_ROUTE),
    (InformerId(10), REFERENCE_GRANT),
];
/// The Namespace informer, which is needed because a listener can select routes by namespace labels.
const NAMESPACES: InformerId = InformerId(11);

pub(super) fn is_gateway_informer(informer: InformerId) -> bool {
    informer == NAMESPACES || KINDS.iter().any(|(id, _)| *id == informer)
}

#[derive(Clone, Debug)]
pub(super) struct GatewayCache {
    pub(super) namespaces: Informer<Namespace>,
    /// One version tracker per kind, in the order of [`KINDS`].
    trackers: [VersionTracker; KINDS.len()],
    /// The routing table derived from the objects.
    pub(super) table: Arc<GatewayTable>,
}

impl Default for GatewayCache {
    fn default() -> Self {
        GatewayCache {
            namespaces: Informer::new(NAMESPACES),
            trackers: Default::default(),
            table: Arc::default(),
        }
    }
}

impl GatewayCache {
    pub(super) fn has_synced(&self) -> bool {
        self.namespaces.has_synced() && self.trackers.iter().all(VersionTracker::has_synced)
    }

    /// Returns true if no informer has received its initial list yet.
    pub(super) fn is_unsynced(&self) -> bool {
        !self.namespaces.has_synced() && !self.trackers.iter().any(VersionTracker::has_synced)
    }

    pub(super) fn has_same_objects(&self, other: &GatewayCache) -> bool {
        self.trackers == other.trackers
    }

    /// Applies watch events. Returns whether routing may have changed.
    pub(super) fn apply_update(
        &mut self,
        informer: InformerId,
        feed: InformerUpdate,
        fingerprint: &mut VersionFingerprint,
    ) -> bool {
        let table = Arc::make_mut(&mut self.table);
        if informer == NAMESPACES {
            for delta in self.namespaces.apply(feed) {
                fingerprint.replace_version(
                    resource_version(delta.old.as_deref()),
                    resource_version(delta.new.as_deref()),
                );
                table.set_namespace(&delta.key().name, delta.new.as_deref());
            }
            return true;
        }
        for ((id, kind), tracker) in KINDS.iter().zip(&mut self.trackers) {
            if *id == informer {
                tracker.apply(feed, fingerprint, &mut |key, object| table.set(*kind, key, object));
                return true;
            }
        }
        false
    }
}
