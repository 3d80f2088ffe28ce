//! Checks the members' stores against the reference model.
//!
//! Comparing hashes would need a pass over every key. Instead, each revision is compared when it is written,
//! and the whole store when it is loaded from disk or a snapshot.

use crate::raft::NodeId;
use crate::wire::etcd::{Key, KeyRange, KeyValue, Revision, Value};
use crate::wire::observer_notes::AppliedRevision;

use super::member_state::{InspectMember, ObservedMemberState};
use super::violations::Evidence;
use super::{EtcdChecks, member_name};

impl EtcdChecks {
    /// Checks the revision at a member's applied index, and all its keys if they were `loaded`.
    pub(super) fn check_store(
        &mut self,
        member: &impl InspectMember,
        state: &ObservedMemberState,
        loaded: bool,
    ) {
        // A member that has just joined the cluster does not have a key-value store yet.
        let Some(entry) = self.logs.get(state.applied).filter(|_| state.applied > 0) else {
            return;
        };
        let expected = entry.revision;
        if state.revision != expected {
            let exemption = self.member_by_id(state.id).and_then(|view| view.disk_fault);
            return self.results.report_fork(
                Evidence::WrongRevision,
                exemption,
                &[
                    ("member", &member_name(state.id)),
                    ("index", &state.applied),
                    ("revision", &state.revision),
                    ("expected", &expected),
                ],
            );
        }
        let Some(pairs) = loaded.then(|| member.key_values()).flatten() else { return };
        let all = KeyRange::all();
        let metadata =
            |pair: &KeyValue| (pair.create_revision, pair.mod_revision, pair.version, pair.lease);
        let actual =
            pairs.iter().map(|pair| (&pair.key, (comparable_text(&pair.value), metadata(pair))));
        let reference = self.store.range(&all, expected);
        let reference =
            reference.map(|pair| (&pair.key, (comparable_text(&pair.value), metadata(pair))));
        if let Some(key) = find_first_differing_key(actual, reference) {
            self.report_store_mismatch(Evidence::StoreDiffers, state.id, (&key, expected));
        }
    }

    /// Checks the changes that a member has made in one revision.
    pub fn check_revision(&mut self, applied: &AppliedRevision) {
        let revision = applied.revision;
        if revision <= self.store.base || self.needs_reset {
            return;
        }
        let actual =
            applied.changes.iter().map(|(key, value)| (key, value.as_ref().map(comparable_text)));
        let reference = self.store.changes(revision, revision);
        let reference = reference
            .map(|pair| (&pair.key, (!pair.is_tombstone()).then(|| comparable_text(&pair.value))));
        let Some(key) = find_first_differing_key(actual, reference) else { return };
        let is_revoke =
            self.logs.entry_for_revision(revision).is_some_and(|entry| entry.revokes_lease);
        let evidence = if is_revoke { Evidence::LeaseKeysDiffer } else { Evidence::StoreDiffers };
        self.report_store_mismatch(evidence, NodeId(applied.member), (&key, revision));
    }

    fn report_store_mismatch(
        &mut self,
        evidence: Evidence,
        member: NodeId,
        (key, revision): (&Key, Revision),
    ) {
        let exemption = self.member_by_name(member_name(member)).and_then(|view| view.disk_fault);
        self.results.report_fork(
            evidence,
            exemption,
            &[("member", &member_name(member)), ("key", key), ("revision", &revision)],
        );
    }
}

/// Simplified: Kubernetes objects are compared by key and revisions only.
fn comparable_text(value: &Value) -> Option<&str> {
    value.as_text()
}

/// The first key at which two lists differ.
fn find_first_differing_key<'k, T: PartialEq>(
    mut actual: impl Iterator<Item = (&'k Key, T)>,
    mut reference: impl Iterator<Item = (&'k Key, T)>,
) -> Option<Key> {
    loop {
        match (actual.next(), reference.next()) {
            (Some(a), Some(b)) if a == b => {}
            (Some(a), Some(b)) => return Some(a.0.min(b.0).clone()),
            (a, b) => return a.or(b).map(|(key, _)| key.clone()),
        }
    }
}
