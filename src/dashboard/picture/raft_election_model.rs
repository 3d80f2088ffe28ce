//! The model of a Raft election: etcd's members with their election timeouts, votes and logs.

use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::raft::{Index, Term};

use super::{Entry, Headline, Standing};

/// The members of etcd, and what is on its way between them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ballot {
    /// The sentences above it.
    pub head: Headline,
    /// The members.
    pub seats: Vec<Seat>,
    /// How many votes make a leader.
    pub majority: usize,
    /// The first index of the logs as they are shown.
    pub first: Index,
    /// The last things that happened, the newest last.
    pub events: Vec<Entry>,
    /// What was sent and has not arrived, and what was lost just now.
    pub messages: Vec<Ticket>,
}

/// A member in an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seat {
    /// Its process.
    pub target: Target,
    /// Its name.
    pub name: Str,
    /// How it stands.
    pub standing: Standing,
    /// It runs, and reaches no majority.
    pub is_cut: bool,
    /// It led when it died or froze, or still believes to lead.
    pub led: bool,
    /// It only asks whether asking would be worth while.
    pub asks_first: bool,
    /// Its term.
    pub term: Term,
    /// What is left of its election timeout \[thousandths\].
    pub patience: Option<u64>,
    /// The votes that it got, itself included.
    pub votes: usize,
    /// For whom it voted in this term.
    pub voted: Option<Str>,
    /// The terms of the last entries of its log; none where it has none.
    pub log: Vec<Option<Term>>,
    /// Up to here its log is decided, as far as it knows.
    pub commit: Index,
}

/// A message between two members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ticket {
    /// Who sent it, by place.
    pub from: usize,
    /// Whom it is for, by place.
    pub to: usize,
    /// What it asks or answers.
    pub word: Word,
    /// How far it is \[thousandths\].
    pub way: u64,
    /// It never arrives.
    pub lost: bool,
}

/// What members say to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Word {
    /// Would you vote for me?
    WouldYou,
    /// Vote for me?
    Vote,
    /// Yes.
    Yes,
    /// No.
    No,
    /// I lead.
    Lead,
    /// Write this down.
    Write,
    /// I have it.
    Have,
    /// Something else.
    Other,
}
