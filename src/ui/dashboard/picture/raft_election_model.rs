//! The model of an election: the members with their timers and votes, its steps, and Raft's logs.

use crate::api::Str;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::Target;
use crate::kernel::{SimTime, StableSort as _};
use crate::raft::{Index, Position, Term};
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::election::{ElectionStep, SlowLinkText};
use crate::ui_texts::{Key as _, Lang};

use super::{EtcdMemberState, Headline, LoggedWrite};

/// The longest timeout that is shown as a tick count. If the election timeout is given as a range, Raft
/// counts microseconds instead of ticks, and this limit hides that count.
const MAX_SHOWN_TICKS: u32 = 999;

/// The latest election of etcd's members, or of the replicas that share a Lease.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ElectionPicture {
    /// The headline above the picture.
    pub head: Headline,
    /// The members.
    pub seats: Vec<ElectionMember>,
    /// The number of votes needed to win.
    pub majority: usize,
    /// The log index of each column. `None` stands for omitted entries.
    pub columns: Vec<Option<Index>>,
    /// The indexes of `columns`, the most important first.
    pub column_priority: Vec<Index>,
    /// The writes of `etcdctl` in those columns, the most important first.
    pub writes: Vec<LoggedWrite>,
    /// The slow or lossy links between members.
    pub slow_links: Vec<SlowLink>,
    /// The steps of the election, oldest first.
    pub rows: Vec<ElectionRow>,
    /// Whether the election is in progress or has just ended.
    pub is_recent: bool,
    /// Whether a previous leader was lost. False in a cluster's first election.
    pub is_takeover: bool,
    /// The replication messages that are in flight or were just dropped, between elections.
    pub messages: Vec<ElectionMessage>,
    /// A summary of the Lease, if the election is by Lease.
    pub lease: Option<String>,
    /// Whether any request or pod is waiting for a leader, and a description of what is waiting.
    pub waiting: Option<(bool, String)>,
    /// The index at which each member's `log` begins. It is not drawn, but kept for library users.
    pub first: Index,
}

impl ElectionPicture {
    /// The member that the headline is about: the leader, a candidate, or else a member that is down.
    pub(crate) fn headline_member(&self) -> Option<&ElectionMember> {
        let find = |state: EtcdMemberState| {
            self.seats.iter().filter(|seat| seat.standing == state).min_by_key(|seat| seat.is_cut)
        };
        let leader = find(EtcdMemberState::Leader);
        (leader.filter(|leader| !leader.is_cut))
            .or_else(|| find(EtcdMemberState::Candidate))
            .or(leader)
            .or_else(|| self.seats.iter().find(|seat| seat.standing.is_down()))
    }

    /// Whether the picture has Raft's logs. A Lease has none, and a lesson may leave them out.
    pub fn shows_logs(&self) -> bool {
        self.lease.is_none() && self.seats.iter().any(|member| !member.log_note.is_empty())
    }

    /// Whether the picture has Raft's terms. A lesson leaves them out by setting all of them to 0.
    pub fn shows_terms(&self) -> bool {
        self.shows_logs() || self.lease.is_none() && self.seats.iter().any(|member| member.term > 0)
    }

    /// Whether the latest event is about the log entry with this index.
    pub fn is_marked(&self, index: Index) -> bool {
        let rows = self.rows.iter().filter(|row| row.is_current);
        rows.flat_map(|row| &row.entries).any(|entry| entry.index == index)
    }

    /// Whether the diagram marks the timers, because all members wait for one of them to expire.
    pub fn marks_timers(&self) -> bool {
        let is_passive = |member: &ElectionMember| {
            !matches!(member.standing, EtcdMemberState::Leader | EtcdMemberState::Candidate)
        };
        self.marks_no_step() && self.seats.iter().all(is_passive)
    }

    /// Whether the diagram marks what still waits after an election.
    pub fn marks_waiting(&self) -> bool {
        let is_waiting = self.waiting.as_ref().is_some_and(|(is_waiting, _)| *is_waiting);
        is_waiting && self.marks_no_step() && !self.marks_timers()
    }

    fn marks_no_step(&self) -> bool {
        self.is_takeover && self.is_recent && self.rows.iter().all(|row| !row.is_current)
    }

    /// Whether a member with a slow disk has received the entry with this index, but not saved it yet.
    pub fn is_unsaved(&self, member: &ElectionMember, index: Index) -> bool {
        let is_own = |row: &&ElectionRow| {
            row.step == ElectionStep::SavingEntry && self.seats.get(row.lane) == Some(member)
        };
        self.rows
            .iter()
            .filter(is_own)
            .flat_map(|row| &row.entries)
            .any(|entry| entry.index == index)
    }

    /// The step in which a member has recently erased entries.
    pub fn erasure(&self) -> Option<&ElectionRow> {
        self.rows.iter().rfind(|row| row.step == ElectionStep::Erased && !row.entries.is_empty())
    }

    /// The `max` most important rows, oldest first.
    pub fn main_rows(&self, max: usize) -> Vec<&ElectionRow> {
        let mut indexes: Vec<usize> = (0..self.rows.len()).collect();
        indexes.stable_sort_by_key(|index| self.rows[*index].priority);
        let mut kept = indexes.split_off(indexes.len().saturating_sub(max));
        kept.sort_unstable();
        kept.into_iter().map(|index| &self.rows[index]).collect()
    }
}

/// A member's state in an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionMember {
    /// The member's process.
    pub target: Target,
    /// The name of the member.
    pub name: Str,
    /// The state of the member.
    pub standing: EtcdMemberState,
    /// The label of that state.
    pub role: &'static str,
    /// Whether the member is running but cannot reach a quorum.
    pub is_cut: bool,
    /// Whether the member was the leader when it went down, or is a stale leader.
    pub led: bool,
    /// Whether the member is in the pre-vote phase.
    pub asks_first: bool,
    /// The member's current term.
    pub term: Term,
    /// A follower's election timer, or a standby's Lease expiry timer in seconds.
    pub timer: Option<ElectionTimer>,
    /// Each member's answer to this member's vote request. Empty unless this member is a candidate or has won
    /// a recent election.
    pub ballots: Vec<VoteMark>,
    /// The votes that a candidate has counted.
    pub votes: usize,
    /// The candidate that a follower voted for in this term.
    pub voted: Option<Str>,
    /// What is left of a follower's election timeout, in thousandths.
    pub patience: Option<u64>,
    /// The candidate that the member voted for, or another remark.
    pub note: String,
    /// The term of the entry in each column, with `None` for gaps and for missing or compacted entries.
    pub column_terms: Vec<Option<Term>>,
    /// The terms of consecutive log entries, starting at the index `ElectionPicture::first`.
    pub log: Vec<Option<Term>>,
    /// The index of the member's last entry.
    pub last: Index,
    /// The member's commit index.
    pub commit: Index,
    /// A text that states the commit index, and how this log differs from the most up-to-date member's log.
    pub log_note: String,
}

impl ElectionMember {
    pub(crate) fn new(target: Target, name: Str, standing: EtcdMemberState) -> Self {
        ElectionMember {
            target,
            name,
            standing,
            role: "",
            is_cut: false,
            led: false,
            asks_first: false,
            term: 0,
            timer: None,
            ballots: Vec::new(),
            note: String::new(),
            votes: 0,
            voted: None,
            patience: None,
            column_terms: Vec::new(),
            log: Vec::new(),
            last: 0,
            commit: 0,
            log_note: String::new(),
        }
    }

    /// The votes received, including the member's own.
    pub fn votes(&self) -> usize {
        self.ballots
            .iter()
            .filter(|mark| matches!(mark, VoteMark::Granted | VoteMark::Saving))
            .count()
    }
}

/// The links between members that have the same delay and loss.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlowLink {
    /// The indexes of the two members of each link, the lower one first.
    pub pairs: Vec<[usize; 2]>,
    /// Whether the links lose packets.
    pub is_lossy: bool,
    /// The names of the members: `etcd-1 ↔ 2,3`.
    pub ends: String,
    /// What the faults add: `300 ms delay, 20% loss`.
    pub label: String,
}

impl SlowLink {
    /// The text in a drawing.
    pub fn caption(&self) -> String {
        format!("{}: {}", self.ends, self.label)
    }

    pub(crate) fn sentence(&self, lang: Lang) -> String {
        let key = if self.is_lossy { SlowLinkText::Lossy } else { SlowLinkText::Slow };
        key.fill(lang, &[("ends", &self.ends), ("faults", &self.label)])
    }
}

/// A timer that counts up to a timeout, in ticks or seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ElectionTimer {
    /// The elapsed time.
    pub elapsed: u32,
    /// The value at which the timer expires.
    pub timeout: u32,
    /// The maximum randomized timeout, which sets the scale of all bars.
    pub longest: u32,
}

impl ElectionTimer {
    /// Formats the timer as `13/15`.
    pub fn ticks(self) -> Option<String> {
        (self.timeout <= MAX_SHOWN_TICKS).then(|| format!("{}/{}", self.elapsed, self.timeout))
    }

    /// The elapsed fraction of the timeout, in thousandths.
    pub fn permille(self) -> u64 {
        u64::from(self.elapsed.min(self.timeout)) * 1_000 / u64::from(self.timeout.max(1))
    }
}

/// A member's response to a vote request, as seen by the candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteMark {
    /// The vote has been counted.
    Granted,
    /// The candidate's own vote, which counts once it is on disk.
    Saving,
    /// The member has refused.
    Refused,
    /// No answer has arrived.
    Missing,
}

/// One row of the sequence diagram: a step of one member, or its messages to or from others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionRow {
    /// The time of the step.
    pub at: SimTime,
    /// The kind of the step.
    pub step: ElectionStep,
    /// The index of the member that performs the step, sends the requests or receives the responses.
    pub lane: usize,
    /// The members at the other end of the messages.
    pub peers: Vec<(usize, ArrowState)>,
    /// Whether the messages come from the peers.
    pub is_answer: bool,
    /// In the row of a win, the answers that the winner had received in its term.
    pub ballots: Vec<(usize, VoteMark)>,
    /// The number of repeated rounds merged into this row.
    pub count: usize,
    /// The other members' timers at the moment when this member's timer expired.
    pub timers: Vec<(usize, String)>,
    /// The log entries that the step writes, commits, has yet to save, or has recently erased.
    pub entries: Vec<Position>,
    /// Whether the step belongs to the latest event, which the diagram marks.
    pub is_current: bool,
    /// Whether the step is a write that was erased later.
    pub is_struck_out: bool,
    /// The symbol of a step that is not a message.
    pub sign: &'static str,
    /// The colour of the row.
    pub tint: Tint,
    /// If not all rows fit, those with the highest priority are shown.
    pub priority: u8,
    /// The text in the diagram.
    pub label: String,
    /// The description of the step in full sentences.
    pub sentence: String,
}

impl ElectionRow {
    /// The term of the row's entry with this index.
    pub fn term_at(&self, index: Index) -> Option<Term> {
        self.entries.iter().find(|entry| entry.index == index).map(|entry| entry.term)
    }

    /// Whether the peer refuses a vote or pre-vote.
    pub fn is_refusal(&self) -> bool {
        (ElectionStep::RefusesShortLog..=ElectionStep::RefusesStaleTerm).contains(&self.step)
    }
}

/// The delivery state of a message in the sequence diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArrowState {
    /// It has neither arrived nor been lost yet.
    InFlight,
    /// It has arrived.
    Arrived,
    /// The network dropped it, or its receiver is down.
    Lost,
    /// The voter refused by ignoring the request.
    Unsent,
}

/// A message between two members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ElectionMessage {
    /// The index of the sender.
    pub from: usize,
    /// The index of the receiver.
    pub to: usize,
    /// The type of the message.
    pub word: ElectionMessageKind,
    /// The fraction of the distance travelled, in thousandths.
    pub way: u64,
    /// Whether the message is dropped.
    pub lost: bool,
}

/// The type of a Raft message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectionMessageKind {
    /// A pre-vote request.
    WouldYou,
    /// A vote request.
    Vote,
    /// A granted vote.
    Yes,
    /// A rejection.
    No,
    /// A heartbeat from the leader.
    Lead,
    /// A request to append entries.
    Write,
    /// An acknowledgement from a follower.
    Have,
    /// Any other message.
    Other,
}

impl ElectionMessageKind {
    /// The word on the message's arrow.
    pub const fn label(self) -> Option<PictureLabel> {
        Some(match self {
            ElectionMessageKind::WouldYou => PictureLabel::AskWould,
            ElectionMessageKind::Vote => PictureLabel::AskVote,
            ElectionMessageKind::Yes => PictureLabel::SayYes,
            ElectionMessageKind::No => PictureLabel::SayNo,
            ElectionMessageKind::Lead => PictureLabel::SayLead,
            ElectionMessageKind::Write => PictureLabel::SayWrite,
            ElectionMessageKind::Have => PictureLabel::SayHave,
            ElectionMessageKind::Other => return None,
        })
    }
}
