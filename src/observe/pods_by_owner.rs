//! An incremental index of each controller's pods, with counts by state.
//!
//! A Job of 20,000 completions keeps 20,000 pods; whoever counts them at every change is lost.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::ObjectMeta;
use crate::api::Pod;
use crate::api::PodPhase;
use crate::api::Resource;
use crate::api::Uid;
use crate::kernel::SharedMap;
use crate::kernel::SortedMap;

/// How a pod is counted: its phase, and whether it is ready.
type Stand = (PodPhase, bool);

/// The pods of every controller, the ReplicaSets of every Deployment, the Jobs of every CronJob.
#[derive(Clone, Debug, Default)]
pub(super) struct Owned {
    /// Only touched when an object comes, goes or gets another controller.
    places: SortedMap<(Uid, Kind, ObjectKey), ()>,
    /// How many pods of a controller stand how.
    counts: SharedMap<Uid, Vec<(Stand, u64)>>,
}

fn controller(meta: &ObjectMeta) -> Option<Uid> {
    meta.controller().map(|owner| owner.uid)
}

fn stand(pod: &Pod) -> Option<(Uid, Stand)> {
    Some((controller(&pod.metadata)?, (pod.status.phase, pod.is_ready())))
}

impl Owned {
    /// Takes in that an object came, changed or went.
    pub(super) fn change(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let Some(kind) = new.or(old).map(Object::kind) else { return };
        if !matches!(kind, Kind::Pod | Kind::ReplicaSet | Kind::Job) {
            return;
        }
        let owner = |object: Option<&Object>| object.and_then(|object| controller(object.meta()));
        let (was, is) = (owner(old), owner(new));
        if was != is {
            if let (Some(uid), Some(old)) = (was, old) {
                self.places.remove(&(uid, kind, old.key()));
            }
            if let (Some(uid), Some(new)) = (is, new) {
                self.places.add((uid, kind, new.key()), ());
            }
        }
        let stand = |object: Option<&Object>| object.and_then(Pod::of).and_then(|pod| stand(pod));
        let (was, is) = (stand(old), stand(new));
        if was == is {
            return;
        }
        if let Some((uid, stand)) = was {
            self.count(uid, stand, false);
        }
        if let Some((uid, stand)) = is {
            self.count(uid, stand, true);
        }
    }

    fn count(&mut self, uid: Uid, stand: Stand, comes: bool) {
        let counts = self.counts.get_or_default(&uid);
        match counts.iter_mut().find(|(known, _)| *known == stand) {
            Some((_, count)) if comes => *count += 1,
            Some((_, count)) => *count -= 1,
            None => counts.push((stand, u64::from(comes))),
        }
        counts.retain(|(_, count)| *count > 0);
        if counts.is_empty() {
            self.counts.remove(&uid);
        }
    }

    /// The keys of the objects of one kind that a controller has, sorted.
    pub(super) fn keys(&self, owner: Uid, kind: Kind) -> impl Iterator<Item = &ObjectKey> {
        let from = (owner, kind, ObjectKey::default());
        let all = self.places.from(&from).map(|(place, ())| place);
        all.take_while(move |(uid, of, _)| (*uid, *of) == (owner, kind)).map(|(_, _, key)| key)
    }

    /// How many pods of a controller stand so.
    pub(super) fn how_many(&self, owner: Uid, fits: impl Fn(PodPhase, bool) -> bool) -> u64 {
        let counts = self.counts.get(&owner).map_or(&[][..], Vec::as_slice);
        counts.iter().filter(|((phase, ready), _)| fits(*phase, *ready)).map(|(_, it)| it).sum()
    }
}
