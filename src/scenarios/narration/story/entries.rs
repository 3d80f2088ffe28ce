//! Turns the finished lines of a story into text, with the waits that led up to them.

use crate::LineSeverity;
use crate::api::Kind;
use crate::explanation::{Wait, WaitKind, waits_before};
use crate::fact_sentence::object_name;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::observe::FactKind;
use crate::runner::Run;
use crate::shorten_messages::truncate_lines;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, LocalizedText};
use crate::wire::Note;

use super::Story;
use super::story_line::StoryLine;
use super::times::format_range;

/// The shortest delay that is reported. Shorter delays are normal, because every pod waits a few seconds for
/// its image and its probes.
const MIN_WAIT: Span = Span::secs(5);
const MAX_WAITS: usize = 2;

crate::simulation_texts::texts! {
    enum EvictionText {
        ByTaint { tr: "NoExecute lekesi yüzünden podlar tahliye ediliyor (TaintManagerEviction): {names}", en: "a NoExecute taint evicts pods (TaintManagerEviction): {names}" },
    }
}

/// The question to suggest for `prova explain`: a time, and a subject unless it is the whole cluster.
pub type Highlight = (SimTime, Option<String>);

/// The priority of a line when choosing the run's highlight, in ascending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Interest {
    Outcome,
    Trouble,
    /// The line reports a delay and its reason.
    Delay,
}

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

/// State about the lines that have already been returned.
#[derive(Debug, Default)]
pub(super) struct ShownLines {
    /// The delays already shown, each identified by its kind and the second in which it began.
    waits: OrderedSet<(WaitKind, u64)>,
    highlight: Option<(Interest, Highlight)>,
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

    /// The question to suggest for `prova explain`. It refers to the last line that showed a delay, or else
    /// to the last line about trouble, or else to the last line about an object.
    pub fn highlight(&self) -> Option<Highlight> {
        self.shown.highlight.as_ref().map(|(_, highlight)| highlight.clone())
    }

    pub(super) fn entry(&mut self, run: &Run, mut line: StoryLine) -> StoryEntry {
        if let Some(id) = line.outcome.filter(|_| line.message == StoryText::Evicted.pair()) {
            line.message = eviction_message(&line, &waits_before(run, id, self.lang));
        }
        let [from, to] = [line.from, line.to].map(|at| at.since(SimTime::ZERO));
        let to = if line.has_unknown_end { from } else { to };
        let waits = self.new_waits(run, &line);
        line.message = message_with_duration(&line, &waits);
        let text = truncate_lines(&line.text(self.lang));
        let mut details: Vec<String> = waits.iter().map(|wait| wait.sentence(self.lang)).collect();
        let interest = match (details.is_empty(), line.tone.is_trouble()) {
            (false, _) => Interest::Delay,
            (true, true) => Interest::Trouble,
            (true, false) => Interest::Outcome,
        };
        let is_best = self.shown.highlight.as_ref().is_none_or(|(best, _)| *best <= interest);
        if let Some(subject) = is_best.then(|| subject_of(run, &line)).flatten() {
            self.shown.highlight = Some((interest, (line.from, subject)));
        }
        details.extend(line.details);
        if details.is_empty() && !line.bookmark.is_empty() {
            details.push(line.bookmark);
        }
        StoryEntry { time: format_range(self.lang, from, to), tone: line.tone, text, details }
    }

    /// The delays, such as timeouts and back-offs, that led up to the line's outcome.
    fn new_waits(&mut self, run: &Run, line: &StoryLine) -> Vec<Wait> {
        let lang = self.lang;
        // Show no delays if recorded events were discarded, as in a long run, because the causal chain is
        // then incomplete.
        let has_causes = run.seen().is_some_and(|seen| !seen.facts.is_incomplete());
        let outcome = line.outcome.filter(|_| has_causes && !self.hides_causes);
        let chain = outcome.map(|fact| waits_before(run, fact, lang)).unwrap_or_default();
        select_waits(line, chain, &mut self.shown.waits)
    }
}

/// A line's message, with the duration of a stalled change if the waits below it explain at least half of that.
pub(super) fn message_with_duration(line: &StoryLine, waits: &[Wait]) -> LocalizedText {
    let Some((duration, message)) = line.timed_message else { return line.message };
    let start = line.from.saturating_sub(duration);
    let explained = waits.iter().filter(|wait| !wait.reason.is_empty());
    let waited: Span =
        explained.map(|wait| wait.until.unwrap_or(line.from).since(wait.since.max(start))).sum();
    if waited >= duration / 2 { message } else { line.message }
}

/// A line's message, corrected if it tells of a toleration that the waits before its eviction do not have.
pub(super) fn eviction_message(line: &StoryLine, waits: &[Wait]) -> LocalizedText {
    let has_toleration = waits.iter().any(|wait| wait.kind == WaitKind::Toleration);
    if line.message == StoryText::Evicted.pair() && !has_toleration {
        return EvictionText::ByTaint.pair();
    }
    line.message
}

/// Selects the waits to tell below a line from those of its causal chain, and returns them oldest first. Waits
/// that an earlier line has shown are omitted, unless one of them took most of a rollout's time.
pub(super) fn select_waits(
    line: &StoryLine,
    mut waits: Vec<Wait>,
    already_shown: &mut OrderedSet<(WaitKind, u64)>,
) -> Vec<Wait> {
    let length = |wait: &Wait| wait.until.unwrap_or(line.from).since(wait.since);
    waits.retain(|wait| {
        wait.until.unwrap_or(line.from) >= line.waits_from
            && (length(wait) >= MIN_WAIT || wait.kind == WaitKind::ElectionTimeout)
    });
    let longest = waits.iter().filter(|_| line.is_rollout).max_by_key(|wait| length(wait));
    let longest = longest.cloned();
    waits.retain(|wait| already_shown.insert((wait.kind, wait.since.as_secs())));
    waits.truncate(MAX_WAITS);
    let shown = waits.iter().map(length).max();
    if let Some(longest) =
        longest.filter(|wait| shown.is_some_and(|shown| length(wait) > shown.saturating_mul(2)))
    {
        waits.truncate(MAX_WAITS - 1);
        waits.push(longest);
    }
    waits.reverse();
    waits
}

/// The subject to pass to `prova explain` for details about a line. The inner `None` is the cluster.
fn subject_of(run: &Run, line: &StoryLine) -> Option<Option<String>> {
    let fact = line.outcome.and_then(|id| run.seen()?.facts.get(id));
    if fact.is_some_and(|fact| matches!(fact.what, FactKind::Noted(Note::Raft(_)))) {
        return Some(Some("etcd".to_owned()));
    }
    match &line.object {
        // Skip EndpointSlices, because they change only in response to other objects.
        Some((Kind::EndpointSlice, _)) => None,
        Some((kind, key)) if !key.name.is_empty() => Some(Some(object_name(*kind, key))),
        Some(_) | None => (line.tone == LineSeverity::Bad).then_some(None),
    }
}
