//! Memoizes recent cache updates, so that other proxies need not recompute them.
//!
//! All proxies of a cluster watch the same objects: thousands of them hear the same news within a
//! moment, and whoever knew the same before knows the same after. So the first one works out what
//! follows, and the others are lent it; nobody can tell the difference (a test holds it). A proxy
//! that is cut off, paused or dead hears nothing and goes on with what it knew. What a change costs
//! therefore hardly depends on the number of nodes.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::client::{Feed, InformerId};
use crate::wire::api::WatchChange;

use super::service_cache::{Changed, Known};

/// How many steps are remembered: proxies hear the same news within milliseconds, from several API
/// servers, of two kinds.
const STEPS_MAX: usize = 32;

/// The last steps that proxies took, newest first.
#[derive(Clone, Debug, Default)]
pub struct Learned {
    steps: VecDeque<Step>,
    /// Each proxy works everything out itself.
    apart: bool,
}

/// From what was known, by some news, to what is known now.
#[derive(Clone, Debug)]
struct Step {
    before: Arc<Known>,
    news: (InformerId, Feed),
    after: Arc<Known>,
    changed: Arc<Changed>,
}

impl Learned {
    /// Nothing is lent.
    #[cfg(test)]
    pub(crate) fn keep_apart(&mut self) {
        self.apart = true;
    }

    /// What a proxy knows after `news` that knew `before`, and what is different then.
    pub(super) fn step(
        &mut self,
        before: &Arc<Known>,
        news: (InformerId, Feed),
    ) -> (Arc<Known>, Arc<Changed>) {
        let known = self.steps.iter().find(|step| {
            let same = Arc::ptr_eq(&step.before, before);
            (same || step.before.is_blank() && before.is_blank()) && is_same(&step.news, &news)
        });
        if let Some(step) = known {
            return (step.after.clone(), step.changed.clone());
        }
        let mut after = Known::clone(before);
        let changed = Arc::new(after.learn(news.0, news.1.clone()));
        // Others may have come to know the same on another way: from a later list, say.
        let others = self.steps.iter().map(|step| &step.after);
        let same = others.into_iter().find(|other| other.is_same(&after)).cloned();
        let after = same.unwrap_or_else(|| Arc::new(after));
        self.steps.truncate(STEPS_MAX - 1);
        let step = Step { before: before.clone(), news, after, changed };
        let answer = (step.after.clone(), step.changed.clone());
        if !self.apart {
            self.steps.push_front(step);
        }
        answer
    }
}

/// Whether both are the very same news, from the same memory.
fn is_same(one: &(InformerId, Feed), other: &(InformerId, Feed)) -> bool {
    use WatchChange::{Added, Deleted, Modified, Several};
    one.0 == other.0
        && match (&one.1, &other.1) {
            (Feed::Replace { items: one, .. }, Feed::Replace { items: other, .. }) => {
                Arc::ptr_eq(one, other)
            }
            (Feed::Change(Several(one)), Feed::Change(Several(other))) => Arc::ptr_eq(one, other),
            (
                Feed::Change(Added(one) | Modified(one)),
                Feed::Change(Added(two) | Modified(two)),
            )
            | (Feed::Change(Deleted(one)), Feed::Change(Deleted(two))) => one.same(two),
            (Feed::Replace { .. } | Feed::Change(_) | Feed::Resync, _) => false,
        }
}
