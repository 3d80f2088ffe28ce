//! Lets a long run drop the facts that its reader has seen, so that deleted pods leave no memory behind.
//!
//! From then on facts have no causes, and only those are kept that a verdict reads. Whoever needs the
//! rest after all plays the run again.

use crate::api::{Kind, Object, Time};
use crate::kernel::{Chunks, SimTime};
use crate::wire::Note;

use super::{Fact, FactId, Facts, What};

/// The facts since forgetting began.
#[derive(Clone, Debug)]
pub(super) struct Forgetting {
    since: Time,
    /// Older facts that a verdict reads.
    kept: Chunks<(FactId, Fact), 64>,
    /// The facts that the reader has not seen yet, and the number of the first.
    recent: Vec<Fact>,
    first: u32,
}

impl Forgetting {
    /// How many facts there have been in the run.
    pub(super) fn len(&self) -> usize {
        self.first as usize + self.recent.len()
    }

    pub(super) fn push(&mut self, fact: Fact) {
        self.recent.push(fact);
    }

    pub(super) fn get(&self, id: FactId) -> Option<&Fact> {
        if let Some(place) = id.0.checked_sub(self.first) {
            return self.recent.get(place as usize);
        }
        let (found, fact) = self.kept.get(self.kept.partition_point(|(own, _)| *own < id))?;
        (*found == id).then_some(fact)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (FactId, &Fact)> {
        let kept = self.kept.iter().map(|(id, fact)| (*id, fact));
        kept.chain((self.first..).map(FactId).zip(&self.recent))
    }
}

/// Whether a verdict may read a fact: a fault, a command, a refused eviction, or the deletion of an
/// object that a plan can name, which the cluster's own recent creations are not.
fn is_lasting(fact: &Fact, since: Time) -> bool {
    match &fact.what {
        What::Noted(note) => {
            matches!(note, Note::Fault { .. } | Note::Kubectl { .. } | Note::EvictionRefused { .. })
        }
        What::Changed(change) => {
            let deleted = change.old.as_ref().filter(|_| change.new.is_none());
            deleted.filter(|_| change.kind != Kind::Event).is_some_and(|object| {
                let meta = object.meta();
                !is_generated(object) || meta.creation_timestamp <= Some(since)
            })
        }
    }
}

/// Whether the cluster made an object and chose its name. Provisioned volumes and attachments have no
/// owner.
fn is_generated(object: &Object) -> bool {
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

impl Facts {
    /// Whether facts have been dropped or have no causes.
    #[doc(hidden)]
    #[must_use]
    pub fn is_incomplete(&self) -> bool {
        self.forgetting.is_some()
    }

    /// Drops the facts since the first call, except those that a verdict reads.
    pub(crate) fn forget(&mut self, now: SimTime) {
        let first = u32::try_from(self.facts.len()).unwrap_or(u32::MAX);
        let own = self.forgetting.get_or_insert_with(|| Forgetting {
            since: Time(now),
            kept: Chunks::default(),
            recent: Vec::new(),
            first,
        });
        for mut fact in own.recent.drain(..) {
            let id = FactId(own.first);
            own.first = own.first.saturating_add(1);
            if is_lasting(&fact, own.since) {
                if let What::Changed(change) = &mut fact.what {
                    self.newest.insert((change.kind, change.key.clone()), id);
                    // A verdict asks only whether the object has existed.
                    change.old = None;
                }
                own.kept.push((id, fact));
            }
        }
    }
}
