//! Turns the finished lines of a story into text, with the waits that led up to them.

use crate::LineSeverity;
use crate::api::{Kind, ObjectKey};
use crate::explanation::{WaitKind, waits_before};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::runner::Run;
use crate::shorten_messages::truncate_lines;

use super::Story;
use super::story_line::StoryLine;
use super::times::format_range;

/// The shortest delay that is reported. Shorter delays are normal, because every pod waits a few seconds for
/// its image and its probes.
const MIN_WAIT: Span = Span::secs(5);
const MAX_WAITS: usize = 2;

/// A time and an object to pass to the `prova explain` command that is suggested at the end of the report.
pub type Highlight = (SimTime, (Kind, ObjectKey));

/// A line of the story, ready to be printed.
#[derive(Clone, Debug)]
pub struct StoryEntry {
    /// The rounded time or period.
    pub time: String,
    pub tone: LineSeverity,
    pub text: String,
    /// The waits and notes to print below the line.
    pub details: Vec<String>,
}

/// What the story remembers of the lines that it has returned.
#[derive(Debug, Default)]
pub(super) struct ShownLines {
    /// The delays, each with the second in which it began.
    waits: OrderedSet<(WaitKind, u64)>,
    highlight: Option<Highlight>,
}

impl Story {
    /// Omits the waits, which would reveal the answer to an exercise.
    pub fn hide_causes(&mut self) {
        self.hides_causes = true;
    }

    /// Returns the lines that can no longer change, or with `is_end` all remaining lines.
    pub fn take_entries(&mut self, run: &Run, is_end: bool) -> Vec<StoryEntry> {
        self.take_finished(run, is_end).into_iter().map(|line| self.entry(run, line)).collect()
    }

    /// The time and object of the last line that showed a delay, or else of the last line about an object.
    pub fn highlight(&self) -> Option<Highlight> {
        self.shown.highlight.clone()
    }

    fn entry(&mut self, run: &Run, line: StoryLine) -> StoryEntry {
        let [from, to] = [line.from, line.to].map(|at| at.since(SimTime::ZERO));
        let text = truncate_lines(&line.text(self.lang));
        let mut details = self.new_waits(run, &line);
        if let Some(object) =
            line.object.filter(|_| !details.is_empty() || self.shown.waits.is_empty())
        {
            self.shown.highlight = Some((line.from, object));
        }
        details.extend(line.details);
        if details.is_empty() && !line.bookmark.is_empty() {
            details.push(line.bookmark);
        }
        StoryEntry { time: format_range(self.lang, from, to), tone: line.tone, text, details }
    }

    /// Describes the delays, such as timeouts and back-offs, that led up to the line's outcome. Delays that
    /// an earlier line has shown are omitted.
    fn new_waits(&mut self, run: &Run, line: &StoryLine) -> Vec<String> {
        let lang = self.lang;
        // Show no delays if recorded events were discarded, as in a long run, because the causal chain is
        // then incomplete.
        let has_causes = run.seen().is_some_and(|seen| !seen.facts.is_incomplete());
        let outcome = line.outcome.filter(|_| has_causes && !self.hides_causes);
        let mut waits = outcome.map(|fact| waits_before(run, fact, lang)).unwrap_or_default();
        waits.retain(|wait| {
            let until = wait.until.unwrap_or(line.from);
            until >= line.waits_from
                && (until.since(wait.since) >= MIN_WAIT || wait.kind == WaitKind::ElectionTimeout)
                && self.shown.waits.insert((wait.kind, wait.since.as_secs()))
        });
        waits.iter().take(MAX_WAITS).rev().map(|wait| wait.sentence(lang)).collect()
    }
}
