//! Memoizes recent cache updates, so that other proxies need not recompute them.
//!
//! All proxies watch the same objects, so thousands receive the same event almost at once, and equal caches
//! stay equal. The first proxy computes the result and the others share it; a test checks that this is
//! unobservable. A partitioned, paused or crashed proxy keeps its old cache. The cost of a change is
//! therefore almost independent of the number of nodes.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::client::{InformerId, InformerUpdate};
use crate::wire::api::WatchChange;

use super::service_cache::{ProxyCache, RuleChanges};

/// The number of cache updates to memoize. All proxies receive the same events within milliseconds of each
/// other, but the events cover two resource kinds and come from several API servers.
const MAX_TRANSITIONS: usize = 32;

/// The most recent cache transitions, newest first.
#[derive(Clone, Debug, Default)]
pub struct CacheUpdateMemo {
    transitions: VecDeque<CacheTransition>,
    /// If set, each proxy computes its own updates.
    disabled: bool,
}

/// A cache before and after one update.
#[derive(Clone, Debug)]
struct CacheTransition {
    before: Arc<ProxyCache>,
    update: (InformerId, InformerUpdate),
    after: Arc<ProxyCache>,
    changed: Arc<RuleChanges>,
}

impl CacheUpdateMemo {
    /// Turns sharing off, so that a test can compare the results with and without it.
    pub fn disable_sharing(&mut self) {
        self.disabled = true;
    }

    /// Applies `update` to `before`. Returns the new cache and the changes.
    pub(super) fn apply_update(
        &mut self,
        before: &Arc<ProxyCache>,
        update: (InformerId, InformerUpdate),
    ) -> (Arc<ProxyCache>, Arc<RuleChanges>) {
        let hit = self.transitions.iter().find(|step| {
            let same = Arc::ptr_eq(&step.before, before);
            (same || step.before.is_unsynced() && before.is_unsynced())
                && is_same_update(&step.update, &update)
        });
        if let Some(step) = hit {
            return (step.after.clone(), step.changed.clone());
        }
        let mut after = ProxyCache::clone(before);
        let changed = Arc::new(after.apply_update(update.0, update.1.clone()));
        // Another proxy may have reached the same cache state through different updates, for example by
        // listing the objects later.
        let others = self.transitions.iter().map(|step| &step.after);
        let same = others.into_iter().find(|other| other.has_same_objects(&after)).cloned();
        let after = same.unwrap_or_else(|| Arc::new(after));
        self.transitions.truncate(MAX_TRANSITIONS - 1);
        let step = CacheTransition { before: before.clone(), update, after, changed };
        let result = (step.after.clone(), step.changed.clone());
        if !self.disabled {
            self.transitions.push_front(step);
        }
        result
    }
}

/// Returns whether two informer updates are identical, comparing by pointer.
fn is_same_update(
    left: &(InformerId, InformerUpdate),
    right: &(InformerId, InformerUpdate),
) -> bool {
    use WatchChange::{Added, Deleted, Modified, Several};
    left.0 == right.0
        && match (&left.1, &right.1) {
            (
                InformerUpdate::Replace { items: left, .. },
                InformerUpdate::Replace { items: right, .. },
            ) => Arc::ptr_eq(left, right),
            (InformerUpdate::Change(Several(left)), InformerUpdate::Change(Several(right))) => {
                Arc::ptr_eq(left, right)
            }
            (
                InformerUpdate::Change(Added(left) | Modified(left)),
                InformerUpdate::Change(Added(right) | Modified(right)),
            )
            | (InformerUpdate::Change(Deleted(left)), InformerUpdate::Change(Deleted(right))) => {
                left.same(right)
            }
            (
                InformerUpdate::Replace { .. } | InformerUpdate::Change(_) | InformerUpdate::Resync,
                _,
            ) => false,
        }
}
