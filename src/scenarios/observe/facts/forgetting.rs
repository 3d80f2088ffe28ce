//! Prunes facts that have been read, so that a long run frees the memory of deleted pods.
//!
//! Once pruning starts, facts have no causes, and only those needed by the verdict are kept. Recovering the
//! rest requires a replay.

use crate::api::{Kind, Object, Time};
use crate::kernel::{ChunkedList, SimTime};
use crate::wire::Note;

use super::{Fact, FactId, FactKind, FactStore};

/// The facts recorded since pruning started.
#[derive(Clone, Debug)]
pub(super) struct PrunedFacts {
    since: Time,
    /// Older facts that are kept because they are needed to decide whether the run passed.
    retained: ChunkedList<(FactId, Fact), 64>,
    /// The unread facts. `first` is the ID of the oldest one.
    recent: Vec<Fact>,
    first: u32,
}

impl PrunedFacts {
    /// The total number of facts in the run, including pruned ones.
    pub(super) fn len(&self) -> usize {
        self.first as usize + self.recent.len()
    }

    pub(super) fn push(&mut self, fact: Fact) {
        self.recent.push(fact);
    }

    pub(super) fn get(&self, id: FactId) -> Option<&Fact> {
        if let Some(index) = id.0.checked_sub(self.first) {
            return self.recent.get(index as usize);
        }
        let (found, fact) =
            self.retained.get(self.retained.partition_point(|(other, _)| *other < id))?;
        (*found == id).then_some(fact)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (FactId, &Fact)> {
        let retained = self.retained.iter().map(|(id, fact)| (*id, fact));
        retained.chain((self.first..).map(FactId).zip(&self.recent))
    }
}

/// Whether a fact is needed to decide the run's verdict. This is true for faults, commands, rejected
/// evictions, and deletions of objects that a plan can refer to by name, which excludes objects generated
/// after `since`.
fn is_needed_by_verdict(fact: &Fact, since: Time) -> bool {
    match &fact.what {
        FactKind::Noted(note) => {
            matches!(note, Note::Fault { .. } | Note::Kubectl { .. } | Note::EvictionRefused { .. })
        }
        FactKind::Changed(change) => {
            let deleted = change.old.as_ref().filter(|_| change.new.is_none());
            deleted.filter(|_| change.kind != Kind::Event).is_some_and(|object| {
                let meta = object.meta();
                !is_cluster_generated(object) || meta.creation_timestamp <= Some(since)
            })
        }
    }
}

/// Whether the cluster created and named the object. Provisioned volumes and attachments have no owner, so
/// they are recognized by name.
fn is_cluster_generated(object: &Object) -> bool {
    let meta = object.meta();
    if let Object::PersistentVolume(volume) = object
        && let Some(claim) = &volume.spec.claim_ref
        && meta.name == format!("pvc-{}", claim.uid)
    {
        return true;
    }
    meta.controller().is_some()
        || object.kind() == Kind::VolumeAttachment && meta.name.starts_with("csi-")
}

impl FactStore {
    /// Whether the history is incomplete because facts were dropped or recorded without their causes.
    #[doc(hidden)]
    pub fn is_incomplete(&self) -> bool {
        self.pruned.is_some()
    }

    /// Drops the facts recorded since the first call, except those that the verdict needs.
    pub(crate) fn prune(&mut self, now: SimTime) {
        let first = u32::try_from(self.facts.len()).unwrap_or(u32::MAX);
        let pruned = self.pruned.get_or_insert_with(|| PrunedFacts {
            since: Time(now),
            retained: ChunkedList::default(),
            recent: Vec::new(),
            first,
        });
        for mut fact in pruned.recent.drain(..) {
            let id = FactId(pruned.first);
            pruned.first = pruned.first.saturating_add(1);
            if is_needed_by_verdict(&fact, pruned.since) {
                if let FactKind::Changed(change) = &mut fact.what {
                    self.newest.insert((change.kind, change.key.clone()), id);
                    // The verdict only checks whether the object existed.
                    change.old = None;
                }
                pruned.retained.push((id, fact));
            }
        }
    }
}
