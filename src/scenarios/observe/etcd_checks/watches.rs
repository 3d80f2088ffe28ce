//! Checks every response of a watch against the changes in the reference model.
//!
//! Source: etcd-io/etcd:tests/robustness/validate/watch.go.

use crate::kernel::FixedMap;
use crate::wire::etcd::{Event, Key, Revision, WatchCreateRequest, WatchId, WatchResponse};

use super::reference_store::ReferenceStore;
use super::violations::{CheckResults, Evidence, Situation};

#[derive(Clone, Debug)]
struct TrackedWatch {
    request: WatchCreateRequest,
    /// The next revision to deliver; 0 until the member confirms the start revision.
    next: Revision,
    /// The revision of the member when it created the watch.
    created_at: Revision,
    has_delivered: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct WatchChecker {
    open: FixedMap<WatchId, TrackedWatch>,
}

type WatchViolation = (Evidence, Key, Revision);

impl WatchChecker {
    pub(super) fn open(&mut self, request: &WatchCreateRequest) {
        let (next, request) = (request.start_revision, request.clone());
        self.open.insert(
            request.watch_id,
            TrackedWatch { request, next, created_at: 0, has_delivered: false },
        );
    }

    pub(super) fn close(&mut self, id: WatchId) {
        self.open.remove(&id);
    }

    pub(super) fn check_response(
        &mut self,
        response: &WatchResponse,
        store: &ReferenceStore,
        findings: &mut CheckResults,
    ) {
        let Some(watch) = self.open.get_mut(&response.watch_id) else { return };
        let violation = if response.created {
            watch.created_at = response.revision;
            watch.next = if watch.next == 0 { response.revision + 1 } else { watch.next };
            None
        } else if response.canceled && response.compact_revision == 0 {
            // Like a progress notification, a cancellation follows all events up to its revision.
            watch.check_delivery(response, store)
        } else if response.canceled {
            let compacted = response.compact_revision;
            let is_compacted = watch.next < compacted && compacted <= store.compacted;
            if is_compacted {
                findings.mark_situation_reached(Situation::WatchCompacted);
            }
            (!is_compacted)
                .then(|| (Evidence::ResumedElsewhere, watch.request.range.key.clone(), watch.next))
        } else {
            if response
                .events
                .first()
                .is_some_and(|event| event.kv.mod_revision <= watch.created_at)
            {
                findings.mark_situation_reached(Situation::WatchResumed);
            }
            watch.check_delivery(response, store)
        };
        if let Some((evidence, key, revision)) = violation {
            findings.report_violation(evidence, None, &[("key", &key), ("revision", &revision)]);
        }
    }
}

impl TrackedWatch {
    /// Checks a batch of events, or a progress notification, which guarantees delivery up to its revision.
    fn check_delivery(
        &mut self,
        response: &WatchResponse,
        store: &ReferenceStore,
    ) -> Option<WatchViolation> {
        let revisions = response.events.iter().map(|event| event.kv.mod_revision);
        let last = revisions.max().unwrap_or(response.revision);
        let violation =
            (self.next > store.base).then(|| self.find_violation(&response.events, last, store));
        self.next = self.next.max(last + 1);
        self.has_delivered |= !response.events.is_empty();
        violation.flatten()
    }

    fn find_violation(
        &self,
        events: &[Event],
        last: Revision,
        store: &ReferenceStore,
    ) -> Option<WatchViolation> {
        let violation =
            |evidence, event: &Event| (evidence, event.kv.key.clone(), event.kv.mod_revision);
        let mut neighbours = events.iter().zip(events.iter().skip(1));
        if let Some((_, late)) = neighbours.find(|(a, b)| b.kv.mod_revision < a.kv.mod_revision) {
            return Some(violation(Evidence::EventOutOfOrder, late));
        }
        let is_resuming = !self.has_delivered && self.request.start_revision > 0;
        let range = &self.request.range;
        let mut expected = store.changes(self.next, last).filter(|pair| range.contains(&pair.key));
        let mut previous: Option<&Event> = None;
        for event in events {
            let revision = event.kv.mod_revision;
            if revision < self.next || previous.is_some_and(|other| other.kv == event.kv) {
                return Some(violation(Evidence::EventRepeated, event));
            }
            let Some(change) = expected.next() else {
                return Some(violation(Evidence::EventInvented, event));
            };
            if *change != event.kv {
                let is_committed = store.changes(revision, revision).any(|pair| *pair == event.kv);
                let evidence = match previous {
                    _ if !is_committed => return Some(violation(Evidence::EventInvented, event)),
                    None if is_resuming => Evidence::ResumedElsewhere,
                    None | Some(_) => Evidence::EventSkipped,
                };
                return Some((evidence, change.key.clone(), change.mod_revision));
            }
            let before = store.get(&event.kv.key, revision - 1).filter(|_| self.request.prev_kv);
            let is_compacted = event.prev_kv.is_none() && revision <= store.compacted;
            if event.prev_kv.as_ref() != before && !is_compacted {
                return Some(violation(Evidence::WrongPrevValue, event));
            }
            previous = Some(event);
        }
        let missing = expected.next()?;
        let evidence =
            if events.is_empty() { Evidence::EventSkipped } else { Evidence::RevisionSplit };
        Some((evidence, missing.key.clone(), missing.mod_revision))
    }
}
