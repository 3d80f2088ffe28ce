//! Checks every response of a watch against the changes in the reference model.
//!
//! Source: etcd-io/etcd:tests/robustness/validate/watch.go.

use crate::kernel::FixedMap;
use crate::wire::etcd::{Event, Key, Revision, WatchCreate, WatchId, WatchResponse};

use super::reference_store::Reference;
use super::violations::{Evidence, Findings, Situation};

#[derive(Clone, Debug)]
struct Watch {
    wish: WatchCreate,
    /// Everything before this revision is delivered; 0 until the member has said where it begins.
    next: Revision,
    /// The revision of the member when it created the watch.
    created_at: Revision,
    has_delivered: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Watches {
    open: FixedMap<WatchId, Watch>,
}

/// What is wrong, with which key, at which revision.
type Flaw = (Evidence, Key, Revision);

impl Watches {
    pub(super) fn open(&mut self, wish: &WatchCreate) {
        let (next, wish) = (wish.start_revision, wish.clone());
        self.open.insert(wish.watch_id, Watch { wish, next, created_at: 0, has_delivered: false });
    }

    pub(super) fn close(&mut self, id: WatchId) {
        self.open.remove(&id);
    }

    pub(super) fn heard(
        &mut self,
        response: &WatchResponse,
        store: &Reference,
        findings: &mut Findings,
    ) {
        let Some(watch) = self.open.get_mut(&response.watch_id) else { return };
        let flaw = if response.created {
            watch.created_at = response.revision;
            watch.next = if watch.next == 0 { response.revision + 1 } else { watch.next };
            None
        } else if response.canceled && response.compact_revision == 0 {
            // It comes after all events up to its revision, as a progress notification does.
            watch.deliver(response, store)
        } else if response.canceled {
            let floor = response.compact_revision;
            let is_compacted = watch.next < floor && floor <= store.compacted;
            if is_compacted {
                findings.reach(Situation::WatchCompacted);
            }
            (!is_compacted)
                .then(|| (Evidence::ResumedElsewhere, watch.wish.range.key.clone(), watch.next))
        } else {
            if response.events.first().is_some_and(|it| it.kv.mod_revision <= watch.created_at) {
                findings.reach(Situation::WatchResumed);
            }
            watch.deliver(response, store)
        };
        if let Some((evidence, key, revision)) = flaw {
            findings.report(evidence, None, &[("key", &key), ("revision", &revision)]);
        }
    }
}

impl Watch {
    /// Takes events, or a progress notification, which promises that nothing is left up to its revision.
    fn deliver(&mut self, response: &WatchResponse, store: &Reference) -> Option<Flaw> {
        let revisions = response.events.iter().map(|event| event.kv.mod_revision);
        let last = revisions.max().unwrap_or(response.revision);
        let flaw = (self.next > store.base).then(|| self.flaw(&response.events, last, store));
        self.next = self.next.max(last + 1);
        self.has_delivered |= !response.events.is_empty();
        flaw.flatten()
    }

    fn flaw(&self, events: &[Event], last: Revision, store: &Reference) -> Option<Flaw> {
        let of = |evidence, event: &Event| (evidence, event.kv.key.clone(), event.kv.mod_revision);
        let mut neighbours = events.iter().zip(events.iter().skip(1));
        if let Some((_, late)) = neighbours.find(|(a, b)| b.kv.mod_revision < a.kv.mod_revision) {
            return Some(of(Evidence::EventOutOfOrder, late));
        }
        let is_resuming = !self.has_delivered && self.wish.start_revision > 0;
        let range = &self.wish.range;
        let mut expected = store.changes(self.next, last).filter(|it| range.contains(&it.key));
        let mut previous: Option<&Event> = None;
        for event in events {
            let revision = event.kv.mod_revision;
            if revision < self.next || previous.is_some_and(|other| other.kv == event.kv) {
                return Some(of(Evidence::EventRepeated, event));
            }
            let Some(change) = expected.next() else {
                return Some(of(Evidence::EventInvented, event));
            };
            if *change != event.kv {
                let is_real = store.changes(revision, revision).any(|it| *it == event.kv);
                let evidence = match previous {
                    _ if !is_real => return Some(of(Evidence::EventInvented, event)),
                    None if is_resuming => Evidence::ResumedElsewhere,
                    None | Some(_) => Evidence::EventSkipped,
                };
                return Some((evidence, change.key.clone(), change.mod_revision));
            }
            let before = store.get(&event.kv.key, revision - 1).filter(|_| self.wish.prev_kv);
            let is_compacted = event.prev_kv.is_none() && revision <= store.compacted;
            if event.prev_kv.as_ref() != before && !is_compacted {
                return Some(of(Evidence::WrongPrevValue, event));
            }
            previous = Some(event);
        }
        let left = expected.next()?;
        let evidence =
            if events.is_empty() { Evidence::EventSkipped } else { Evidence::RevisionSplit };
        Some((evidence, left.key.clone(), left.mod_revision))
    }
}
