//! Invariants that are checked at every step against a history kept outside the actors.
//!
//! Raft, by index and term: at most one leader per term; one vote per term, over restarts too; a leader
//! never cuts its own log; a new leader has every committed entry; nobody cuts a committed entry, or
//! commits or applies another one at its index. In the runs that are about etcd, `etcd_checks` takes
//! their place and checks much more. Cluster: pods on a node never ask for more than it has;
//! an object's identity never changes under its name without a deletion; no pod changes its node.
//!
//! Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3.

use crate::api::Kind;
use crate::api::Object;
use crate::api::Pod;
use crate::api::Resource;
use crate::api::Str;
use crate::api::well_known_constants;
use crate::kernel::NoteRecord;
use crate::kernel::SimTime;
use crate::kernel::{EventId, KernelNote, OrderedMap, SharedMap, Slot};
use crate::wire::Note;
use crate::wire::observer_notes::{RaftNote, RaftRole};

use super::committed_state::{Change, Model};
use super::raft_log_terms::Terms;

/// A law that was broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Its name, as in the header of this file.
    pub law: &'static str,
    /// When.
    pub at: SimTime,
    /// While which event was handled.
    pub event: EventId,
    /// What was seen.
    pub seen: String,
}

/// The ghost history and what broke so far.
#[derive(Clone, Debug, Default)]
pub struct Invariants {
    violations: Vec<Violation>,
    leaders: OrderedMap<u64, u64>,
    votes: OrderedMap<(u64, u64), u64>,
    /// The vote that each process is writing to its disk: a crash takes it back before anybody hears of it.
    unsynced: OrderedMap<Slot, (u64, u64)>,
    /// The vote in the last write that ended. It is lost after all if that write was torn.
    last_written: Option<(u64, u64)>,
    /// Whether `etcd_checks` runs.
    pub(super) skips_raft: bool,
    roles: OrderedMap<u64, (u64, RaftRole)>,
    /// The logs, as members wrote them: index to term.
    logs: OrderedMap<u64, Terms>,
    /// Decided entries: index to term.
    committed: Terms,
    commit_of: OrderedMap<u64, u64>,
    /// What the pods on each node ask for: processors [m], memory \[bytes\], pods.
    asked: SharedMap<Str, [i64; 3]>,
    /// Nodes that a pod named by itself: what is too much there the kubelet turns away.
    named: SharedMap<Str, ()>,
}

impl Invariants {
    /// What broke so far, in order.
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// A note was taken.
    pub(super) fn note(&mut self, noted: &NoteRecord<Note>) {
        if self.skips_raft {
            return;
        }
        if let Note::Raft(raft) = &noted.note {
            self.raft(noted, raft);
        }
        if let Note::Kernel(KernelNote::Crashed(slot)) = &noted.note
            && let Some(vote) = self.unsynced.remove(slot)
        {
            self.votes.remove(&vote);
        }
        if let Note::Fault { name: "write_torn", .. } = &noted.note
            && let Some(vote) = self.last_written.take()
        {
            self.votes.remove(&vote);
        }
        if let Note::Restored(_) = &noted.note {
            self.begin_anew();
        }
    }

    /// Another cluster of etcd: its terms and logs begin again.
    fn begin_anew(&mut self) {
        let violations = std::mem::take(&mut self.violations);
        let (asked, named) = (std::mem::take(&mut self.asked), std::mem::take(&mut self.named));
        *self = Invariants { violations, asked, named, ..Invariants::default() };
    }

    fn raft(&mut self, noted: &NoteRecord<Note>, note: &RaftNote) {
        match note {
            RaftNote::Role { member, term, role, .. } => self.role(noted, *member, *term, *role),
            RaftNote::Voted { member, term, candidate } => {
                self.unsynced.insert(noted.actor, (*member, *term));
                let before = self.votes.insert((*member, *term), *candidate);
                if let Some(before) = before.filter(|before| before != candidate) {
                    self.broken("one-vote-per-term", noted, || {
                        format!("member {member} voted for {before} and {candidate} in term {term}")
                    });
                }
            }
            RaftNote::Appended { member, entries, truncated_from } => {
                self.appended(noted, *member, entries, *truncated_from);
            }
            RaftNote::Committed { member, index, term } => {
                self.committed(noted, *member, *index, *term);
            }
            RaftNote::AppliedEntry { member, index, term } => {
                let decided = self.committed.get(*index);
                if decided.is_some_and(|decided| decided != *term) {
                    self.broken("state-machine-safety", noted, || {
                        format!("member {member} applied term {term} at {index}, decided was {decided:?}")
                    });
                }
            }
            RaftNote::Restored { member, index, term } => {
                let log = self.logs.entry(*member).or_default();
                log.forget_to(*index);
                log.insert(*index, *term);
            }
            RaftNote::Persisted { .. } => {
                self.last_written = self.unsynced.remove(&noted.actor);
            }
        }
    }

    fn role(&mut self, noted: &NoteRecord<Note>, member: u64, term: u64, role: RaftRole) {
        self.roles.insert(member, (term, role));
        if role != RaftRole::Leader {
            return;
        }
        let other = *self.leaders.entry(term).or_insert(member);
        if other != member {
            self.broken("election-safety", noted, || {
                format!("members {other} and {member} both lead term {term}")
            });
        }
        let log = self.logs.entry(member).or_default();
        let lowest = log.first().unwrap_or(0);
        let missing = self.committed.from(lowest).find_map(|(first, last, of)| {
            let index = log.differ(&self.committed, first, last)?;
            Some((index, of))
        });
        if let Some((index, of)) = missing {
            self.broken("leader-completeness", noted, || {
                format!("leader {member} of term {term} lacks entry {index} of term {of}")
            });
        }
    }

    fn appended(
        &mut self,
        noted: &NoteRecord<Note>,
        member: u64,
        entries: &[(u64, u64)],
        truncated_from: Option<u64>,
    ) {
        let leads = matches!(self.roles.get(&member), Some((_, RaftRole::Leader)));
        let log = self.logs.entry(member).or_default();
        let cut = truncated_from.map(|from| log.cut_off(from)).unwrap_or_default();
        for (index, term) in entries {
            log.insert(*index, *term);
        }
        if truncated_from.is_none() {
            return;
        }
        if leads && cut.first().is_some() {
            self.broken("leader-append-only", noted, || format!("leader {member} cut its log"));
        }
        let decided = cut.from(0).find_map(|(first, last, term)| {
            (first..=last).find(|index| self.committed.get(*index) == Some(term))
        });
        if let Some(index) = decided {
            self.broken("commit-durability", noted, || {
                format!("member {member} cut the decided entry {index}")
            });
        }
    }

    fn committed(&mut self, noted: &NoteRecord<Note>, member: u64, index: u64, term: u64) {
        let before = self.commit_of.insert(member, index).unwrap_or(0);
        let log = self.logs.entry(member).or_default();
        // Nearly always all that is new lies in the leader's own term, as did what was decided last.
        if log.ends_with(before.min(index), index, term)
            && self.committed.reach(before, index, term)
        {
            return;
        }
        let fresh = log.from(before + 1).take_while(|(first, ..)| *first <= index);
        let fresh: Vec<_> = fresh.chain([(index, index, term)]).collect();
        for (first, last, of) in fresh {
            for at in first..=last.min(index) {
                let decided = self.committed.get(at);
                if decided.is_none() {
                    self.committed.insert(at, of);
                }
                if let Some(decided) = decided.filter(|decided| *decided != of) {
                    self.broken("state-machine-safety", noted, || {
                        format!("member {member} decided term {of} at {at}, others term {decided}")
                    });
                }
            }
        }
    }

    /// An object was there before the run. A cluster may have begun with more on a node than it has.
    pub(super) fn know(&mut self, change: &Change) {
        let pod = change.new.as_ref().and_then(Pod::of);
        let placed = pod.filter(|pod| !pod.spec.node_name.is_empty() && !pod.is_terminal());
        if let Some(pod) = placed {
            let asked = self.asked.get_or_default(&pod.spec.node_name);
            asked.iter_mut().zip(requests(pod)).for_each(|(sum, part)| *sum += part);
        }
    }

    /// An object changed.
    pub(super) fn change(&mut self, at: SimTime, change: &Change, model: &Model) {
        if change.kind == Kind::Pod {
            let sides = [&change.old, &change.new].map(|side| side.as_ref().and_then(Pod::of));
            self.pod(at, change, sides.map(|pod| pod.map(AsRef::as_ref)), model);
        }
    }

    fn pod(&mut self, at: SimTime, change: &Change, [old, new]: [Option<&Pod>; 2], model: &Model) {
        let placed = |pod: &Pod| !pod.spec.node_name.is_empty() && !pod.is_terminal();
        if let (Some(old), Some(new)) = (&old, &new) {
            if old.metadata.uid != new.metadata.uid {
                self.broken_at("identity", at, || format!("{} has a new uid", change.key));
            }
            if !old.spec.node_name.is_empty() && old.spec.node_name != new.spec.node_name {
                self.broken_at("a pod never moves", at, || format!("{} moved", change.key));
            }
        }
        if let (None, Some(new)) = (&old, &new)
            && !new.spec.node_name.is_empty()
        {
            self.named.insert(new.spec.node_name.clone(), ());
        }
        let was = old.is_some_and(placed);
        let is = new.is_some_and(placed);
        if was == is {
            return;
        }
        let Some(pod) = new.filter(|_| is).or(old) else { return };
        let sign = if is { 1 } else { -1 };
        let node = &pod.spec.node_name;
        let asked = self.asked.get_or_default(node);
        for (sum, part) in asked.iter_mut().zip(requests(pod)) {
            *sum += sign * part;
        }
        let asked = *asked;
        if is && self.named.get(node).is_none() {
            self.check_capacity(at, node, asked, model);
        }
    }

    fn check_capacity(&mut self, at: SimTime, node: &Str, asked: [i64; 3], model: &Model) {
        let key = crate::api::ObjectKey::new("", node.clone());
        let Some(Object::Node(object)) = model.get(Kind::Node, &key) else { return };
        let allocatable = &object.status.allocatable;
        let have = [
            allocatable
                .get(&well_known_constants::CPU)
                .map_or(0, crate::api::Quantity::milli_value),
            allocatable.get(&well_known_constants::MEMORY).map_or(0, crate::api::Quantity::value),
            allocatable.get(&well_known_constants::PODS).map_or(0, crate::api::Quantity::value),
        ];
        if asked.iter().zip(have).any(|(asked, have)| *asked > have) {
            self.broken_at("no overcommitment", at, || {
                format!("{node}: asked for {asked:?} of {have:?} (CPU m, memory, pods)")
            });
        }
    }

    fn broken(
        &mut self,
        law: &'static str,
        noted: &NoteRecord<Note>,
        seen: impl FnOnce() -> String,
    ) {
        self.violations.push(Violation { law, at: noted.at, event: noted.event, seen: seen() });
    }

    fn broken_at(&mut self, law: &'static str, at: SimTime, seen: impl FnOnce() -> String) {
        self.violations.push(Violation { law, at, event: EventId::NONE, seen: seen() });
    }
}

/// What a pod asks for: processors [m], memory \[bytes\], one pod. An independent, plain sum, so
/// that an error in the scheduler's own arithmetic would show.
fn requests(pod: &Pod) -> [i64; 3] {
    let of = |container: &crate::api::Container| {
        let requests = &container.resources.requests;
        [
            requests.get(&well_known_constants::CPU).map_or(0, crate::api::Quantity::milli_value),
            requests.get(&well_known_constants::MEMORY).map_or(0, crate::api::Quantity::value),
        ]
    };
    let mut sum = [0i64; 2];
    for container in pod.spec.containers.iter() {
        let part = of(container);
        sum = [sum[0] + part[0], sum[1] + part[1]];
    }
    [sum[0], sum[1], 1]
}
