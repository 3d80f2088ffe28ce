//! The watchers of one kind, indexed so that a change costs in proportion to the watchers it
//! concerns.
//!
//! Five thousand kubelets each watch the pods of their own node: a pod's change must reach one
//! of them, not ask all of them. So every watcher stands in exactly one list: that of a node, of
//! a name, of a namespace, or the list of those who want (nearly) everything.

use crate::api::{Object, Str};
use crate::kernel::{FixedMap, OrderedSet, SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiReply, FieldSelector, Pace, Scope, WatchChange, WatchEvent, WatchId};
use crate::wire::apiserver_messages::ApiServerTimer;

use super::super::actor::timer;
use super::super::client_connections::Connections;
use super::batching::{Gathering, together};
use super::history::Change;
use super::selector_matching::{in_namespace, is_everything, is_picky, matches, stamped};

/// The shortest and the longest life that an informer asks for its watch: a sixth of the server's own.
///
/// Simplified: the new watch is spared as long as everybody would be let in again.
/// Source: kubernetes/client-go:tools/cache/reflector.go `defaultMinWatchTimeout`.
const RENEWALS: (Span, Span) = (Span::mins(5), Span::mins(10));

/// Idle watchers hear how far things are about this often.
/// Source: kubernetes/apiserver:pkg/storage/cacher/cacher.go, `defaultBookmarkFrequency`.
const BOOKMARK_PERIOD: Span = Span::secs(60);
/// Housekeeping comes every second; a watcher's turn is once in this many rounds.
pub(crate) const TURNS: usize = 60;

/// One client's interest.
#[derive(Clone, Debug)]
pub(crate) struct Watcher {
    pub(crate) client: Slot,
    pub(crate) watch: WatchId,
    pub(crate) scope: Scope,
    /// How often it wants to hear of changes at most; only for those who want everything.
    pace: Option<Pace>,
    /// Everything up to here was sent (or is none of its business).
    pub(crate) version: u64,
    /// When the server ends the stream.
    pub(crate) closes_at: SimTime,
    /// How long an informer lets its watch last, and when it next asks for a new one.
    renewal: (Span, SimTime),
    /// When something was last sent.
    told_at: SimTime,
    place: u32,
}

/// All watchers of one kind.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watchers {
    all: Vec<Option<Watcher>>,
    free: Vec<u32>,
    everything: OrderedSet<u32>,
    /// Those who want everything, but not each change at once.
    gathered: Vec<Gathering>,
    by_namespace: FixedMap<Str, OrderedSet<u32>>,
    by_name: FixedMap<Str, OrderedSet<u32>>,
    by_node: FixedMap<Str, OrderedSet<u32>>,
    /// Kept to save an allocation for each change.
    scratch: Vec<u32>,
}

impl Watcher {
    pub(crate) fn new(
        (client, watch): (Slot, WatchId),
        scope: Scope,
        version: u64,
        (now, closes_at): (SimTime, SimTime),
    ) -> Self {
        let lasts = Span::nanos(closes_at.since(now).as_nanos() / 6).clamp(RENEWALS.0, RENEWALS.1);
        let renewal = (lasts, now + lasts);
        Watcher {
            client,
            watch,
            scope,
            pace: None,
            version,
            closes_at,
            renewal,
            told_at: now,
            place: 0,
        }
    }

    /// The same watcher with another pace.
    pub(crate) fn at(self, pace: Option<Pace>) -> Self {
        let pace = pace.filter(|_| is_everything(&self.scope));
        Watcher { pace, ..self }
    }

    pub(crate) fn send(&mut self, cx: &mut Cx<'_>, to: &mut Connections, change: WatchChange) {
        self.told_at = cx.now();
        let event = WatchEvent { watch: self.watch, place: self.place, change };
        to.send(cx, self.client, ApiReply::Watch(event));
        self.place = self.place.wrapping_add(1);
    }

    /// Sends what the change is from inside the scope: an object that leaves it is gone for
    /// this watcher, one that comes in is new.
    pub(crate) fn tell(&mut self, cx: &mut Cx<'_>, to: &mut Connections, change: &Change) {
        if change.version > self.version {
            self.version = change.version;
            self.tell_one(cx, to, change);
        }
    }

    /// As [`Watcher::tell`], for one of several changes of one revision.
    pub(crate) fn tell_one(&mut self, cx: &mut Cx<'_>, to: &mut Connections, change: &Change) {
        // An object never changes its namespace, so one look at it is enough.
        let Some(object) = change.new.as_ref().or(change.old.as_ref()) else { return };
        if !in_namespace(&self.scope, object) {
            return;
        }
        let picky = is_picky(&self.scope);
        let seen = |object: &Object| !picky || matches(&self.scope, object);
        let before = change.old.as_ref().filter(|object| seen(object));
        let after = change.new.as_ref().filter(|object| seen(object));
        let event = match (before, after) {
            (None, Some(new)) => WatchChange::Added(new.clone()),
            (Some(_), Some(new)) => WatchChange::Modified(new.clone()),
            (Some(old), None) if change.new.is_none() => WatchChange::Deleted(old.clone()),
            (Some(old), None) => WatchChange::Deleted(stamped(old, change.version)),
            (None, None) => return,
        };
        self.send(cx, to, event);
    }
}

impl Watchers {
    pub(crate) fn add(&mut self, watcher: Watcher) -> u32 {
        let id = self.free.pop().unwrap_or_else(|| {
            self.all.push(None);
            u32::try_from(self.all.len() - 1).expect("fewer than 2^32 watchers")
        });
        self.list_of(&watcher).insert(id);
        self.all[id as usize] = Some(watcher);
        id
    }

    pub(crate) fn remove(&mut self, id: u32) {
        let Some(watcher) = self.all.get_mut(id as usize).and_then(Option::take) else { return };
        self.list_of(&watcher).remove(&id);
        self.free.push(id);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all.len() == self.free.len()
    }

    /// The one list in which a watcher stands.
    fn list_of(&mut self, watcher: &Watcher) -> &mut OrderedSet<u32> {
        if let Some(pace) = watcher.pace {
            let known = self.gathered.iter().position(|group| group.pace == pace);
            let place = known.unwrap_or_else(|| {
                self.gathered.push(Gathering::new(pace));
                self.gathered.len() - 1
            });
            return &mut self.gathered[place].followers;
        }
        match (&watcher.scope.field, &watcher.scope.namespace) {
            (Some(FieldSelector::NodeName(node)), _) => {
                self.by_node.entry_or_insert_with(node.clone(), OrderedSet::new)
            }
            (Some(FieldSelector::Name(name)), _) => {
                self.by_name.entry_or_insert_with(name.clone(), OrderedSet::new)
            }
            (None, Some(namespace)) => {
                self.by_namespace.entry_or_insert_with(namespace.clone(), OrderedSet::new)
            }
            (None, None) => &mut self.everything,
        }
    }

    /// Tells a change to everybody whom it may interest; `again` is one of the revision that was told
    /// last.
    pub(crate) fn tell(
        &mut self,
        cx: &mut Cx<'_>,
        to: &mut Connections,
        (change, again): (&Change, bool),
    ) {
        if self.is_empty() {
            return;
        }
        let Some(object) = change.new.as_ref().or(change.old.as_ref()) else { return };
        let mut interested = std::mem::take(&mut self.scratch);
        interested.clear();
        interested.extend(&self.everything);
        let meta = object.meta();
        interested.extend(self.by_namespace.get(&meta.namespace).into_iter().flatten());
        interested.extend(self.by_name.get(&meta.name).into_iter().flatten());
        let node = |object: &Option<Object>| object.as_ref().and_then(super::node_name).cloned();
        let (before, after) = (node(&change.old), node(&change.new));
        if let Some(before) = before.filter(|before| after.as_ref() != Some(before)) {
            interested.extend(self.by_node.get(&before).into_iter().flatten());
        }
        if let Some(after) = after {
            interested.extend(self.by_node.get(&after).into_iter().flatten());
        }
        for id in &interested {
            if let Some(watcher) = &mut self.all[*id as usize] {
                if again && watcher.version == change.version {
                    watcher.tell_one(cx, to, change);
                } else {
                    watcher.tell(cx, to, change);
                }
            }
        }
        self.scratch = interested;
        self.gather(cx, to, change);
    }

    /// Keeps a change for those who want to hear of it later, or tells them if it may be now.
    fn gather(&mut self, cx: &mut Cx<'_>, to: &mut Connections, change: &Change) {
        let now = cx.now();
        let mut due = false;
        for wait in self.gathered.iter_mut().filter_map(|group| group.push(change, now)) {
            due |= wait.is_zero();
            let object = change.new.as_ref().or(change.old.as_ref());
            let kind = object.and_then(|object| u8::try_from(object.kind().index()).ok());
            if let Some(kind) = kind.filter(|_| !wait.is_zero()) {
                cx.after(wait, timer(ApiServerTimer::Gathered(kind)));
            }
        }
        if due {
            self.hand_out(cx, to);
        }
    }

    /// Sends what was gathered, to everybody whose pace allows it now.
    pub(crate) fn hand_out(&mut self, cx: &mut Cx<'_>, to: &mut Connections) {
        let now = cx.now();
        for group in &mut self.gathered {
            if !group.is_filled() || !group.wait(now).is_zero() {
                continue;
            }
            let changes = group.take(now);
            let (Some(first), Some(last)) = (changes.first(), changes.last()) else { continue };
            let Some(news) = together(&changes) else { continue };
            for id in &group.followers {
                let Some(watcher) = &mut self.all[*id as usize] else { continue };
                if watcher.version < first.version {
                    watcher.version = last.version;
                    watcher.send(cx, to, news.clone());
                } else {
                    // It began to watch meanwhile, and was told a part of them then.
                    changes.iter().for_each(|change| watcher.tell(cx, to, change));
                }
            }
        }
    }

    /// Ends every watch.
    pub(crate) fn close_all(
        &mut self,
        cx: &mut Cx<'_>,
        to: &mut Connections,
    ) -> Vec<(Slot, WatchId)> {
        let mut closed = Vec::new();
        for mut watcher in std::mem::take(self).all.into_iter().flatten() {
            watcher.send(cx, to, WatchChange::Closed);
            closed.push((watcher.client, watcher.watch));
        }
        closed
    }

    /// Looks at one watcher in [`TURNS`]: ends old streams, tells idle ones how far things are.
    /// With `asks_again` streams end when their informers would renew them. Returns the watches that are over.
    pub(crate) fn look_after(
        &mut self,
        cx: &mut Cx<'_>,
        to: &mut Connections,
        (turn, revision, asks_again): (usize, u64, bool),
    ) -> Vec<(Slot, WatchId)> {
        let mut ended = Vec::new();
        let mut places = Vec::new();
        let owes = self.gathered.iter().any(Gathering::is_filled);
        for place in (turn % TURNS..self.all.len()).step_by(TURNS) {
            let Some(watcher) = &mut self.all[place] else { continue };
            let now = cx.now();
            let is_renewed = watcher.renewal.1 <= now;
            if is_renewed {
                watcher.renewal.1 = now + watcher.renewal.0;
            }
            if watcher.closes_at <= now || is_renewed && asks_again {
                watcher.send(cx, to, WatchChange::Closed);
                ended.push((watcher.client, watcher.watch));
                places.extend(u32::try_from(place));
            } else if now.since(watcher.told_at) >= BOOKMARK_PERIOD
                && watcher.version < revision
                && !(watcher.pace.is_some() && owes)
            {
                watcher.version = revision;
                watcher.send(cx, to, WatchChange::Bookmark(revision));
            }
        }
        places.into_iter().for_each(|place| self.remove(place));
        ended
    }
}
