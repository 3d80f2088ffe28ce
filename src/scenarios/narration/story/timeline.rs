//! Keeps the lines of a run's summary in time order, and merges repeats into them until they are printed.

use std::collections::VecDeque;

use crate::LineSeverity;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::observe::FactId;
use crate::simulation_texts::Lang;

use super::stops::unfolding::{BURST, Reading};
use super::story_line::{Folding, StoryLine, Withdrawal};

/// The time allowed for a startup. A startup that makes no progress for this long is reported.
pub(super) const START_UP_LIMIT: Span = Span::secs(60);
/// Every line is buffered for at least this long to keep the output in time order. A stalled change is
/// detected late, and its line is inserted at the time of its last progress.
const MIN_HOLD: Span = Span::secs(65);
/// A line is printed after this long even if it still repeats, so that a long run shows progress.
const MAX_HOLD: Span = Span::hours(2);
const MAX_HELD_LINES: usize = 40;
/// The maximum time between two repeats that are merged into one line. It is longer than any Kubernetes
/// back-off.
const REPEAT_WINDOW: Span = Span::mins(20);
/// The maximum time between changes to two subjects that are merged into one line. It must exceed the 10 s
/// interval at which the node controller taints nodes.
const SUBJECT_WINDOW: Span = Span::secs(15);
/// The maximum number of subjects that get separate lines when their messages differ only in numbers.
const MAX_SIMILAR_LINES: usize = 3;
/// The maximum number of lines for an outcome that recurs with no step in between. Later repeats are merged.
const MAX_SAME_OUTCOMES: usize = 2;

/// The lines that have not been printed yet.
#[derive(Debug, Default)]
pub(super) struct Timeline {
    lines: VecDeque<StoryLine>,
    /// The time of the latest command or fault. A line that repeats after this time may have a different
    /// cause, so it is usually not merged with the earlier line.
    pub(super) last_step: SimTime,
    /// How often each outcome has been added since the latest step.
    outcomes: OrderedMap<String, usize>,
    /// Set if the story is unfolded into stops.
    pub(super) reading: Option<Reading>,
}

impl Timeline {
    /// Adds a command or a fault.
    pub(super) fn add_step(&mut self, line: StoryLine) {
        let at = line.from;
        if self.add(line) {
            self.last_step = at;
            self.outcomes = OrderedMap::new();
        }
    }

    /// Adds a line. Returns `false` if it was merged into an earlier line.
    pub(super) fn add(&mut self, mut line: StoryLine) -> bool {
        if matches!(line.folding, Folding::Never | Folding::Outcome) && !line.pattern.is_empty() {
            let outcome = line.identity();
            let count = self.outcomes.entry(outcome.clone()).or_default();
            *count += 1;
            if *count > MAX_SAME_OUTCOMES {
                line.pattern =
                    if line.folding == Folding::Outcome { outcome } else { line.pattern };
                line.folding = Folding::Alike;
            }
        }
        let mut target = self.find_fold_target(&line);
        if let Some(reading) = &mut self.reading {
            (line.stop.known_at, line.stop.fact) = (reading.now, reading.fact);
            reading.has_changes = true;
            target = target.filter(|index| prepare_unfolded_merge(&mut self.lines[*index], &line));
        }
        let Some(earlier) = target.map(|index| &mut self.lines[index]) else {
            let index = self.lines.partition_point(|other| other.from <= line.from);
            self.lines.insert(index, line);
            return true;
        };
        earlier.to = earlier.to.max(line.to);
        if earlier.subject == line.subject {
            for (name, (node, _)) in line.members.iter() {
                earlier.members.entry(name.clone()).or_insert((node.clone(), 0)).1 += 1;
            }
        } else if !earlier.concerns(&line.subject) {
            earlier.others.push(line.subject);
        }
        false
    }

    fn find_fold_target(&self, line: &StoryLine) -> Option<usize> {
        let alike = self.lines.iter().enumerate().rev().filter(|(_, earlier)| {
            line.folding != Folding::Never
                && line.details.is_empty()
                && earlier.pattern == line.pattern
                && earlier.withdrawal == line.withdrawal
                && self.is_open(earlier, line.from)
        });
        let mut recent =
            alike.clone().filter(|(_, earlier)| line.from.since(earlier.to) <= SUBJECT_WINDOW);
        let separate = if line.folding == Folding::Alike { 1 } else { MAX_SIMILAR_LINES };
        let shared = recent.clone().nth(separate - 1).and(recent.next());
        // A warning that may be withdrawn later is not merged with the lines of other subjects.
        let shared = shared.filter(|_| line.withdrawal == Withdrawal::Never);
        if line.folding == Folding::Outcome {
            return shared
                .filter(|(_, earlier)| earlier.subject != line.subject)
                .map(|(index, _)| index);
        }
        let repeated = alike.clone().find(|(_, earlier)| earlier.concerns(&line.subject));
        repeated.or(shared).map(|(index, _)| index)
    }

    /// Whether a repeat at `now` would be merged into the line.
    fn is_open(&self, line: &StoryLine, now: SimTime) -> bool {
        let pause = now.since(line.to);
        match line.folding {
            Folding::Never => false,
            Folding::Outcome => pause <= SUBJECT_WINDOW,
            Folding::Lasting if pause <= START_UP_LIMIT => true,
            Folding::Alike | Folding::Similar | Folding::Lasting => {
                line.to >= self.last_step && pause <= REPEAT_WINDOW
            }
        }
    }

    /// Returns the latest line that ends at or after `since` and satisfies `matches`.
    pub(super) fn latest(
        &mut self,
        since: SimTime,
        matches: impl Fn(&StoryLine) -> bool,
    ) -> Option<&mut StoryLine> {
        self.lines
            .iter_mut()
            .filter(|line| line.to >= since && matches(line))
            .max_by_key(|line| line.to)
    }

    /// Like [`Timeline::latest`], for a consequence at `at` that the caller adds to the line. An unfolded line takes
    /// it only within its first second.
    pub(super) fn line_to_extend(
        &mut self,
        at: SimTime,
        window: Span,
        matches: impl Fn(&StoryLine) -> bool,
    ) -> Option<&mut StoryLine> {
        let since = at.saturating_sub(window);
        let Some(reading) = &mut self.reading else { return self.latest(since, matches) };
        reading.has_changes = true;
        let line = self.latest(since, |line| at.since(line.from) <= BURST && matches(line))?;
        line.stop.shown_at = at;
        Some(line)
    }

    /// The lines that have not been taken yet.
    pub(super) fn lines(&self) -> impl Iterator<Item = &StoryLine> {
        self.lines.iter()
    }

    /// Sets the time and the fact that the lines of an unfolded story are added for.
    pub(super) fn read_at(&mut self, now: SimTime, fact: Option<FactId>) {
        self.reading = self.reading.map(|reading| Reading { now, fact, ..reading });
    }

    /// Records the main clause of each unfolded line that the latest fact has changed.
    pub(super) fn record_main_clauses(&mut self, lang: Lang) {
        let Some(reading) = self.reading.as_mut().filter(|reading| reading.has_changes) else {
            return;
        };
        reading.has_changes = false;
        let now = reading.now;
        let recent = self.lines.iter_mut().rev().take_while(|line| now.since(line.from) <= BURST);
        for line in recent.filter(|line| line.shown_at() == now) {
            let clause = line.main_clause(lang);
            let clauses = &mut line.stop.main_clauses;
            clauses.pop_if(|(since, _)| *since == now);
            if clauses.last().is_none_or(|(_, last)| *last != clause) {
                clauses.push((now, clause));
            }
        }
    }

    /// Drops the startup warnings about an object that became ready within `START_UP_LIMIT` of the warning.
    pub(super) fn withdraw(&mut self, subject: &str, member: &str, now: SimTime) {
        self.lines.retain_mut(|line| {
            let is_routine = match line.withdrawal {
                Withdrawal::Never => false,
                Withdrawal::IfReady => true,
                Withdrawal::IfReadyUnaided => line.from >= self.last_step,
            };
            if !is_routine || now.since(line.from) > START_UP_LIMIT {
                return true;
            }
            if line.subject == subject {
                line.members.remove(member);
            }
            !line.members.is_empty()
        });
    }

    /// Attaches a bookmark's note to the line that has the same time, if there is one.
    pub(super) fn add_bookmark(&mut self, bookmark: StoryLine, note: String, is_observed: bool) {
        let at = bookmark.from;
        let is_near = |line: &&mut StoryLine| {
            // A line that covers a period, such as a startup, does not get the note of a bookmark that is
            // merely near its start.
            let is_period =
                line.tone == LineSeverity::Act && line.to.since(line.from) >= Span::secs(1);
            line.from == at
                || line.from.since(at).max(at.since(line.from)) <= Span::millis(100) && !is_period
        };
        match self.lines.iter_mut().filter(|line| line.tone != LineSeverity::Mark).find(is_near) {
            Some(line) if line.bookmark.is_empty() => line.bookmark = note,
            None if is_observed || !note.is_empty() => drop(self.add(bookmark)),
            Some(_) | None => {}
        }
    }

    /// Removes and returns the oldest line if it can no longer change. The caller guarantees that it will add
    /// no line with a time before `horizon`.
    pub(super) fn pop_finished(&mut self, now: SimTime, horizon: SimTime) -> Option<StoryLine> {
        let line = self.lines.front()?;
        let age = now.since(line.from);
        let is_waiting = (self.is_open(line, now) || now.since(line.to) < MIN_HOLD)
            && age < MAX_HOLD
            && self.lines.len() <= MAX_HELD_LINES;
        let is_finished = line.from <= horizon && age >= MIN_HOLD && !is_waiting;
        is_finished.then(|| self.lines.pop_front()).flatten()
    }
}

/// Returns whether `line` may be merged into an unfolded line. After the first second only a repeat may, and the
/// stop goes on telling what it told before.
fn prepare_unfolded_merge(earlier: &mut StoryLine, line: &StoryLine) -> bool {
    if earlier.is_burst_with(line) {
        earlier.stop.shown_at = earlier.stop.shown_at.max(line.from);
        return true;
    }
    let is_repeat = (!line.is_step || line.stop.is_repetition) && earlier.concerns(&line.subject);
    if is_repeat && earlier.stop.opening.is_none() {
        earlier.stop.opening = Some(Box::new(earlier.clone()));
    }
    is_repeat
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(secs: u64, subject: &str, folding: Folding) -> StoryLine {
        let sentence = (LineSeverity::Warning, format!("{subject} fails"));
        StoryLine::sentence(SimTime::from_secs(secs), sentence).about(subject, folding)
    }

    fn texts(mut timeline: Timeline) -> Vec<String> {
        std::iter::from_fn(|| timeline.pop_finished(SimTime::MAX, SimTime::MAX))
            .map(|line| line.text(Lang::En))
            .collect()
    }

    #[test]
    fn repeats_are_folded_until_the_next_step() {
        let mut timeline = Timeline::default();
        for secs in [10, 200, 400] {
            timeline.add(line(secs, "web", Folding::Alike));
        }
        timeline.add_step(line(410, "step", Folding::Never));
        timeline.add(line(420, "web", Folding::Alike));
        assert_eq!(texts(timeline), ["web fails (3 times)", "step fails", "web fails"]);
    }

    #[test]
    fn similar_lines_share_one_after_the_first_few() {
        let mut timeline = Timeline::default();
        for (secs, subject) in [(1, "w1"), (2, "w2"), (3, "w3"), (4, "w4"), (5, "w5"), (50, "w6")] {
            timeline.add(line(secs, subject, Folding::Similar));
        }
        assert_eq!(
            texts(timeline),
            ["w1 fails", "w2 fails", "w3 fails; likewise w4, w5", "w6 fails"]
        );
    }

    #[test]
    fn endless_repeats_do_not_hold_back_the_timeline() {
        let mut timeline = Timeline::default();
        let printed_at = (1..1_000).map(|minute| minute * 60).find(|secs| {
            timeline.add(line(*secs, "web", Folding::Lasting));
            timeline.pop_finished(SimTime::from_secs(*secs), SimTime::MAX).is_some()
        });
        assert_eq!(printed_at, Some(60 + MAX_HOLD.as_secs()));
    }
}
