//! Watches the selectors of StatefulSets and ReplicationControllers, which are used to spread their pods. The
//! scheduler watches ReplicaSets separately.

use crate::api::{Kind, LabelSelector, ReplicationController, StatefulSet};
use crate::client::{ApiClient, Informer, InformerId, InformerUpdate};
use crate::wire::Cx;

use super::default_spread_selectors::SpreadSelectors;
use crate::actor::SchedulerRequestTag;

const STATEFUL_SETS: InformerId = InformerId(20);
const REPLICATION_CONTROLLERS: InformerId = InformerId(21);

#[derive(Clone, Debug)]
pub(crate) struct OwnerInformers {
    stateful_sets: Informer<StatefulSet>,
    replication_controllers: Informer<ReplicationController>,
}

impl OwnerInformers {
    pub(crate) fn new() -> OwnerInformers {
        OwnerInformers {
            stateful_sets: Informer::new(STATEFUL_SETS),
            replication_controllers: Informer::new(REPLICATION_CONTROLLERS),
        }
    }

    pub(crate) fn start(&self, cx: &mut Cx<'_>, client: &mut ApiClient<SchedulerRequestTag>) {
        client.inform(cx, &self.stateful_sets);
        client.inform(cx, &self.replication_controllers);
    }

    pub(crate) fn crash(&mut self) {
        self.stateful_sets.crash();
        self.replication_controllers.crash();
    }

    pub(crate) fn has_synced(&self) -> bool {
        self.stateful_sets.has_synced() && self.replication_controllers.has_synced()
    }

    /// Updates the selectors from an informer's events.
    pub(crate) fn apply(
        &mut self,
        from: InformerId,
        feed: InformerUpdate,
        selectors: &mut SpreadSelectors,
    ) {
        if from == STATEFUL_SETS {
            for delta in self.stateful_sets.apply(feed) {
                let selector = delta.new.as_ref().map(|set| &set.spec.selector);
                selectors.set_owner(Kind::StatefulSet, &delta.key(), selector);
            }
        } else if from == REPLICATION_CONTROLLERS {
            for delta in self.replication_controllers.apply(feed) {
                let new = delta.new.as_ref();
                let selector =
                    new.map(|controller| LabelSelector::of(controller.spec.selector.clone()));
                selectors.set_owner(Kind::ReplicationController, &delta.key(), selector.as_ref());
            }
        }
    }
}
