//! Prunes facts that have been read, so that a long run frees the memory of deleted pods.
//!
//! Once pruning starts, facts have no causes, and only those needed by the verdict are kept. Recovering the
//! rest requires a replay.

use crate::api::omitted_values::has_same_content;
use crate::api::{Kind, Object, ObjectKey, Time};
use crate::kernel::{OrderedMap, SimTime};
use crate::wire::{FaultKind, Note};

use super::{Fact, FactId, FactKind, FactStore};

/// The facts recorded since pruning started.
#[derive(Clone, Debug)]
pub(super) struct PrunedFacts {
    since: Time,
    /// Older facts that are kept because they are needed to decide whether the run passed.
    retained: OrderedMap<FactId, Fact>,
    /// The newest change of each existing pod and PersistentVolumeClaim. When a step writes a file in a pod, the
    /// entries of that pod and of the claims in its namespace are copied to `retained`.
    versions: OrderedMap<(Kind, ObjectKey), (FactId, Fact)>,
    /// The retained fact that last changed the content of each existing ConfigMap and Secret.
    contents: OrderedMap<(Kind, ObjectKey), FactId>,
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
        self.retained.get(&id)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (FactId, &Fact)> {
        let retained = self.retained.iter().map(|(id, fact)| (*id, fact));
        retained.chain((self.first..).map(FactId).zip(&self.recent))
    }

    /// Keeps a change for as long as it is the newest of its object, if the verdict may read it.
    fn keep_newest(&mut self, id: FactId, fact: Fact) {
        let FactKind::Changed(change) = &fact.what else { return };
        let Some(new) = &change.new else { return };
        let object = (change.kind, change.key.clone());
        if matches!(change.kind, Kind::Pod | Kind::PersistentVolumeClaim) {
            self.versions.insert(object, (id, fact));
        } else if matches!(change.kind, Kind::ConfigMap | Kind::Secret)
            && change.old.as_ref().is_none_or(|old| !has_same_content(old, new))
        {
            self.drop_newest(&object);
            self.contents.insert(object, id);
            self.retained.insert(id, fact);
        }
    }

    fn drop_newest(&mut self, object: &(Kind, ObjectKey)) {
        self.versions.remove(object);
        if let Some(id) = self.contents.remove(object) {
            self.retained.remove(&id);
        }
    }

    /// Retains the current versions of a pod and of the claims in its namespace, which tell where its files are.
    fn retain_storage_of(&mut self, pod: &ObjectKey) {
        for ((kind, key), (id, fact)) in self.versions.iter() {
            if key == pod || *kind != Kind::Pod && key.namespace == pod.namespace {
                self.retained.insert(*id, fact.clone());
            }
        }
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
    pub fn is_incomplete(&self) -> bool {
        self.pruned.is_some()
    }

    /// Drops the facts recorded since the first call, except those that the verdict needs.
    pub(crate) fn prune(&mut self, now: SimTime) {
        let first = u32::try_from(self.facts.len()).unwrap_or(u32::MAX);
        let pruned = self.pruned.get_or_insert_with(|| PrunedFacts {
            since: Time(now),
            retained: OrderedMap::new(),
            versions: OrderedMap::new(),
            contents: OrderedMap::new(),
            recent: Vec::new(),
            first,
        });
        for fact in std::mem::take(&mut pruned.recent) {
            let id = FactId(pruned.first);
            pruned.first = pruned.first.saturating_add(1);
            if let FactKind::Noted(Note::Fault { kind: FaultKind::Write, pods, .. }) = &fact.what {
                pods.iter().for_each(|pod| pruned.retain_storage_of(pod));
            }
            let is_needed = is_needed_by_verdict(&fact, pruned.since);
            if let FactKind::Changed(change) = &fact.what
                && change.new.is_none()
            {
                let object = (change.kind, change.key.clone());
                pruned.drop_newest(&object);
                if is_needed {
                    self.newest.insert(object, id);
                }
            }
            if is_needed {
                pruned.retained.insert(id, fact);
            } else {
                pruned.keep_newest(id, fact);
            }
        }
    }
}
