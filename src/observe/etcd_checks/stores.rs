//! Checks the members' stores against the reference model.
//!
//! Equal hashes would need a pass over every key. Instead every revision is compared when a member
//! writes it, and a whole store when it comes from a disk or a snapshot.

use crate::raft::NodeId;
use crate::wire::etcd::{Key, KeyRange, KeyValue, Revision, Value};
use crate::wire::observer_notes::AppliedRevision;

use super::member_state::{Inspect, Marks};
use super::violations::Evidence;
use super::{EtcdChecks, name};

impl EtcdChecks {
    /// Checks the revision at a member's applied index, and all its keys if they were `loaded`.
    pub(super) fn check_store(&mut self, member: &impl Inspect, marks: &Marks, loaded: bool) {
        // A member that has just joined has no store yet.
        let Some(entry) = self.logs.get(marks.applied).filter(|_| marks.applied > 0) else {
            return;
        };
        let expected = entry.revision;
        if marks.revision != expected {
            let excuse = self.view_of(marks.id).and_then(|view| view.damage);
            return self.findings.report_fork(
                Evidence::WrongRevision,
                excuse,
                &[
                    ("member", &name(marks.id)),
                    ("index", &marks.applied),
                    ("revision", &marks.revision),
                    ("expected", &expected),
                ],
            );
        }
        let Some(pairs) = loaded.then(|| member.pairs()).flatten() else { return };
        let all = KeyRange::all();
        let numbers = |it: &KeyValue| (it.create_revision, it.mod_revision, it.version, it.lease);
        let found = pairs.iter().map(|pair| (&pair.key, (text(&pair.value), numbers(pair))));
        let known = self.store.range(&all, expected);
        let known = known.map(|pair| (&pair.key, (text(&pair.value), numbers(pair))));
        if let Some(key) = first_difference(found, known) {
            self.differs(Evidence::StoreDiffers, marks.id, (&key, expected));
        }
    }

    /// Checks the changes that a member has made in one revision.
    pub fn check_revision(&mut self, applied: &AppliedRevision) {
        let revision = applied.revision;
        if revision <= self.store.base || self.has_lost_track {
            return;
        }
        let found = applied.changes.iter().map(|(key, value)| (key, value.as_ref().map(text)));
        let known = self.store.changes(revision, revision);
        let known = known.map(|it| (&it.key, (!it.is_tombstone()).then(|| text(&it.value))));
        let Some(key) = first_difference(found, known) else { return };
        let of_lease = self.logs.of_revision(revision).is_some_and(|entry| entry.revokes_lease);
        let evidence = if of_lease { Evidence::LeaseKeysDiffer } else { Evidence::StoreDiffers };
        self.differs(evidence, NodeId(applied.member), (&key, revision));
    }

    fn differs(&mut self, evidence: Evidence, member: NodeId, (key, revision): (&Key, Revision)) {
        let excuse = self.view_on(name(member)).and_then(|view| view.damage);
        self.findings.report_fork(
            evidence,
            excuse,
            &[("member", &name(member)), ("key", key), ("revision", &revision)],
        );
    }
}

/// Simplified: Kubernetes objects are compared by key and revisions only.
fn text(value: &Value) -> Option<&str> {
    value.as_text()
}

/// The first key at which two lists differ.
fn first_difference<'k, T: PartialEq>(
    mut found: impl Iterator<Item = (&'k Key, T)>,
    mut known: impl Iterator<Item = (&'k Key, T)>,
) -> Option<Key> {
    loop {
        match (found.next(), known.next()) {
            (Some(one), Some(other)) if one == other => {}
            (Some(one), Some(other)) => return Some(one.0.min(other.0).clone()),
            (one, other) => return one.or(other).map(|(key, _)| key.clone()),
        }
    }
}
