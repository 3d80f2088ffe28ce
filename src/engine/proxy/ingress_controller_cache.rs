//! The object cache of the ingress controllers whose pods run on this node.
//!
//! Simplified: each pod of a controller watches Ingresses itself. Here it reads what the node's kube-proxy
//! has written, as long as its own account may list them (`runtime::in_pod_informers`).

use std::sync::Arc;

use crate::client::{Feed, InformerId};
use crate::wire::ingress_routing_table::IngressTable;

use super::object_version_tracker::{Kept, Mark};

pub(super) const INGRESSES: InformerId = InformerId(5);
pub(super) const CLASSES: InformerId = InformerId(6);

/// Ingresses and their classes.
#[derive(Clone, Debug, Default)]
pub(super) struct KnownIngresses {
    ingresses: Kept,
    classes: Kept,
    /// What follows from them.
    pub(super) ingress_rules: Arc<IngressTable>,
}

impl KnownIngresses {
    /// Whether both first lists have arrived.
    pub(super) fn has_synced(&self) -> bool {
        self.ingresses.has_synced() && self.classes.has_synced()
    }

    /// Whether nothing was heard yet.
    pub(super) fn is_blank(&self) -> bool {
        !self.ingresses.has_synced() && !self.classes.has_synced()
    }

    /// Whether both know the same.
    pub(super) fn is_same(&self, other: &KnownIngresses) -> bool {
        (&self.ingresses, &self.classes) == (&other.ingresses, &other.classes)
    }

    /// Takes news in; whether they were for it.
    pub(super) fn learn(&mut self, informer: InformerId, feed: Feed, mark: &mut Mark) -> bool {
        let ingress_rules = Arc::make_mut(&mut self.ingress_rules);
        match informer {
            INGRESSES => {
                self.ingresses
                    .apply(feed, mark, &mut |key, own| ingress_rules.set_ingress(key, own));
            }
            CLASSES => {
                self.classes
                    .apply(feed, mark, &mut |key, own| ingress_rules.set_class(&key.name, own));
            }
            InformerId(_) => return false,
        }
        true
    }
}
