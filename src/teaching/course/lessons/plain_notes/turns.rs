//! Decides when each passage is shown. A run's facts are often milliseconds apart, so passages take turns.

use crate::kernel::{OrderedSet, SimTime, Span};
use crate::runner::Run;

use super::cues::{Cue, find_cues};
use super::{NotePassage, PlainNotes};

/// The virtual time for which a passage stays before the next queued one is shown.
const TURN: Span = Span::secs(5);
/// A leading fact that repeats within this time, such as the eviction of each pod of a node, counts once.
const BURST: Span = Span::secs(1);

/// The time from which the notes show the passage on a fact.
#[derive(Clone, Copy, Debug)]
pub struct NoteTurn<'n> {
    /// When the turn begins.
    pub at: SimTime,
    /// When the fact occurred.
    pub fact_at: SimTime,
    /// The passage, or `None` if the notes do not explain the fact.
    pub passage: Option<&'n NotePassage>,
    cue: Cue,
}

impl NoteTurn<'_> {
    /// Whether the turn gives the reader nothing new after `previous`.
    pub fn repeats(&self, previous: &NoteTurn<'_>) -> bool {
        self.passage == previous.passage
            && (self.cue == previous.cue || self.at.since(previous.at) < TURN)
    }
}

impl PlainNotes {
    /// The turns that have begun in a run, in time order. They depend only on the run up to its current time, so
    /// they are the same after rewinding.
    pub fn turns(&self, run: &Run) -> Vec<NoteTurn<'_>> {
        if self.passages.is_empty() {
            return Vec::new();
        }
        let mut turns = self.schedule(&find_cues(run));
        turns.retain(|turn| turn.at <= run.now());
        turns
    }

    /// A leading fact has its turn at once, and empties the queue. Each other kind of fact waits for one turn in
    /// the whole run.
    fn schedule(&self, cues: &[(SimTime, Cue)]) -> Vec<NoteTurn<'_>> {
        let mut turns: Vec<NoteTurn<'_>> = Vec::new();
        let mut queued = OrderedSet::new();
        for &(fact_at, cue) in cues {
            let passage = cue.subjects().iter().find_map(|subject| self.passages.get(subject));
            if !cue.leads() {
                if passage.is_some() && queued.insert(cue) {
                    let at = turns.last().map_or(fact_at, |last| fact_at.max(last.at + TURN));
                    turns.push(NoteTurn { at, fact_at, passage, cue });
                }
                continue;
            }

            let begun = turns.partition_point(|turn| turn.at <= fact_at);
            let current = turns[..begun].last();
            if current.is_some_and(|turn| turn.cue == cue && fact_at.since(turn.at) < BURST) {
                continue;
            }
            for dropped in turns.drain(begun..) {
                queued.remove(&dropped.cue);
            }
            turns.push(NoteTurn { at: fact_at, fact_at, passage, cue });
        }
        turns
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::notes_of;
    use super::*;

    /// Each turn as its time in milliseconds and its passage's title.
    fn turns_of(cues: &[(u64, Cue)]) -> String {
        let notes = notes_of("Taint: a b c d\nReplicaSet: a b c d\nScheduler: a b c d");
        let cues: Vec<_> =
            cues.iter().map(|(at, cue)| (SimTime::ZERO + Span::millis(*at), *cue)).collect();
        let describe = |turn: &NoteTurn<'_>| {
            let title = turn.passage.map_or("-", |passage| &passage.title);
            format!("{} {title}", turn.at.since(SimTime::ZERO).as_millis())
        };
        notes.schedule(&cues).iter().map(describe).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn consequences_with_a_passage_take_turns_once() {
        let turns = turns_of(&[
            (0, Cue::PodEvicted),
            (1, Cue::ReplicaCreated),
            (2, Cue::PodEvicted),
            (3, Cue::ContainerStarted),
            (4, Cue::PodBound),
            (60_000, Cue::ReplicaCreated),
        ]);
        assert_eq!(turns, "0 Taint, 5000 ReplicaSet, 10000 Scheduler");
    }

    #[test]
    fn leading_fact_empties_the_queue_even_without_a_passage() {
        let turns = turns_of(&[
            (0, Cue::PodEvicted),
            (1, Cue::ReplicaCreated),
            (2, Cue::PodBound),
            (7_000, Cue::Rescaled),
            (30_000, Cue::PodBound),
        ]);
        assert_eq!(turns, "0 Taint, 5000 ReplicaSet, 7000 -, 30000 Scheduler");
    }
}
