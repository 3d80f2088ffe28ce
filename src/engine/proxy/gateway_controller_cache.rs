//! The object cache of the Gateway API controllers whose pods run on this node.
//!
//! Simplified: each pod of a controller watches these objects itself. Here it reads what the node's
//! kube-proxy has written, as long as its own account may list them (`runtime::in_pod_informers`).

use std::sync::Arc;

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::{Kind, Namespace};
use crate::client::{Feed, Informer, InformerId};
use crate::wire::gateway_routing_table::GatewayTable;

use super::network_policy_cache::version;
use super::object_version_tracker::{Kept, Mark};

/// The kinds that are followed, each with its number.
pub(super) const KINDS: [(InformerId, Kind); 4] = [
    (InformerId(7), GATEWAY_CLASS),
    (InformerId(8), GATEWAY),
    (InformerId(9), HTTP_ROUTE),
    (InformerId(10), REFERENCE_GRANT),
];
/// A listener may choose routes by the labels of their namespaces.
const NAMESPACES: InformerId = InformerId(11);

/// Whether news under a number are for these controllers.
pub(super) fn is_own(informer: InformerId) -> bool {
    informer == NAMESPACES || KINDS.iter().any(|(own, _)| *own == informer)
}

/// The objects of the Gateway API.
#[derive(Clone, Debug)]
pub(super) struct KnownGateways {
    pub(super) namespaces: Informer<Namespace>,
    /// In the order of [`KINDS`].
    kept: [Kept; KINDS.len()],
    /// What follows from them.
    pub(super) table: Arc<GatewayTable>,
}

impl Default for KnownGateways {
    fn default() -> Self {
        KnownGateways {
            namespaces: Informer::new(NAMESPACES),
            kept: Default::default(),
            table: Arc::default(),
        }
    }
}

impl KnownGateways {
    /// Whether all first lists have arrived.
    pub(super) fn has_synced(&self) -> bool {
        self.namespaces.has_synced() && self.kept.iter().all(Kept::has_synced)
    }

    /// Whether nothing was heard yet.
    pub(super) fn is_blank(&self) -> bool {
        !self.namespaces.has_synced() && !self.kept.iter().any(Kept::has_synced)
    }

    /// Whether both know the same objects of the Gateway API.
    pub(super) fn has_same_objects(&self, other: &KnownGateways) -> bool {
        self.kept == other.kept
    }

    /// Takes news in; whether requests may go elsewhere now.
    pub(super) fn learn(&mut self, informer: InformerId, feed: Feed, mark: &mut Mark) -> bool {
        let table = Arc::make_mut(&mut self.table);
        if informer == NAMESPACES {
            for delta in self.namespaces.apply(feed) {
                mark.moved(version(delta.old.as_deref()), version(delta.new.as_deref()));
                table.set_namespace(&delta.key().name, delta.new.as_deref());
            }
            return true;
        }
        for ((own, kind), kept) in KINDS.iter().zip(&mut self.kept) {
            if *own == informer {
                kept.apply(feed, mark, &mut |key, object| table.set(*kind, key, object));
                return true;
            }
        }
        false
    }
}
