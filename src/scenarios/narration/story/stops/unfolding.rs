//! What the story does differently when it is unfolded into stops.
//!
//! The story's line on a period stands at the period's start, and tells all of it. An unfolded line takes in only
//! the changes of its first second. Later repeats get no stop, and later news gets a line of its own.

use crate::LineSeverity;
use crate::fact_sentence::format_fact;
use crate::kernel::{SimTime, Slot, Span};
use crate::observe::FactId;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};

use super::super::story_line::StoryLine;
use super::super::{Story, StoryFact};
use super::{StopKind, StopView};

/// Changes that follow a line's first change within this time are told with it.
pub(in crate::story) const BURST: Span = Span::secs(1);

crate::simulation_texts::texts! {
    /// The sentences that only the stops have.
    pub(in crate::story) enum StopText {
        Started { tr: "küme açıldı", en: "the cluster has started" },
        LoadBeginsToRise { tr: "yük artmaya başlıyor: {clients}", en: "the load begins to rise: {clients}" },
        LoadBeginsToFall { tr: "yük azalmaya başlıyor: {clients}", en: "the load begins to fall: {clients}" },
        LoadHasRisen { tr: "yük arttı (istek/s): {names}", en: "the load has risen (requests/s): {names}" },
        LoadHasFallen { tr: "yük azaldı (istek/s): {names}", en: "the load has fallen (requests/s): {names}" },
        ScalesUp { tr: "HPA, {subject} iş yükünü büyütüyor: {from} → {to} pod", en: "the autoscaler scales up {subject}: {from} → {to} pod(s)" },
        ScalesDown { tr: "HPA, {subject} iş yükünü küçültüyor: {from} → {to} pod", en: "the autoscaler scales down {subject}: {from} → {to} pod(s)" },
        LossesEnded {
            tr: "{service} servisine giden istekler artık kaybolmuyor; {from} anından beri {lost} istek kayboldu",
            en: "requests to service {service} are no longer lost; since {from}, {lost} request(s) (was|were) lost",
        },
    }
}

/// What a line of an unfolded story records for its stop.
#[derive(Clone, Debug, Default)]
pub(in crate::story) struct StopData {
    pub(in crate::story) kind: StopKind,
    /// The time of the latest change that the line tells, if that is later than the line's start.
    pub(in crate::story) shown_at: SimTime,
    pub(in crate::story) known_at: SimTime,
    /// The fact that was being read when the line was added.
    pub(in crate::story) fact: Option<FactId>,
    /// Whether the line is a fault that its step repeats or ends later, by itself.
    pub(in crate::story) is_repetition: bool,
    /// Whether the line is a step of the user, and not of the scenario.
    pub(in crate::story) is_action: bool,
    /// The process that the line is about.
    pub(in crate::story) process: Option<Slot>,
    pub(in crate::story) view: Option<StopView>,
    /// The label on the timeline, for a turning point.
    pub(in crate::story) label: Option<String>,
    /// The sentence for an unsolved exercise, if the line has one that says less.
    pub(in crate::story) without_answers: Option<String>,
    pub(in crate::story) main_clauses: Vec<(SimTime, String)>,
    /// The line as it was before a repeat after its first second was merged into it.
    pub(in crate::story) opening: Option<Box<StoryLine>>,
}

/// The position of an unfolded story in its run.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::story) struct Reading {
    pub(in crate::story) now: SimTime,
    pub(in crate::story) fact: Option<FactId>,
    /// Whether a line has changed since the main clauses were last recorded.
    pub(in crate::story) has_changes: bool,
}

impl StoryLine {
    pub(in crate::story) fn with_stop(mut self, kind: StopKind, view: StopView) -> Self {
        (self.stop.kind, self.stop.view) = (kind, Some(view));
        self
    }

    /// The time of the line's stop.
    pub(in crate::story) fn shown_at(&self) -> SimTime {
        self.from.max(self.stop.shown_at)
    }

    /// Whether `other` can be told in this line. Two steps share a line only if they happen at once.
    pub(in crate::story) fn is_burst_with(&self, other: &StoryLine) -> bool {
        let window = if other.is_step { Span::ZERO } else { BURST };
        self.from <= other.from && other.from.since(self.from) <= window
    }
}

/// Splits each gradual change of the load into its beginning and its end. The beginning must not tell the rate
/// that the load will reach.
pub(super) fn unfold_load(lines: Vec<StoryLine>) -> Vec<StoryLine> {
    let mut unfolded = Vec::new();
    for line in lines {
        let mut line = line.with_stop(StopKind::Step, StopView::Chart(None));
        if line.to.since(line.from) > BURST {
            let (begins, ends) = if line.message == StoryText::LoadRises.pair() {
                (StopText::LoadBeginsToRise, StopText::LoadHasRisen)
            } else {
                (StopText::LoadBeginsToFall, StopText::LoadHasFallen)
            };
            let mut end = line.clone().with_stop(StopKind::Outcome, StopView::Chart(None));
            (end.from, end.message, end.is_step) = (line.to, ends.pair(), false);
            end.details.clear();
            unfolded.push(end);
            line.message = begins.pair();
        } else {
            line.stop.shown_at = line.to;
        }
        line.to = line.from;
        unfolded.push(line);
    }
    unfolded
}

/// The first stop of a run that applies no manifests.
pub(super) fn boot_line(at: SimTime) -> StoryLine {
    let mut line = StoryLine::new(at, LineSeverity::Act, StopText::Started, &[]);
    line.stop.kind = StopKind::Start;
    line
}

/// Adds the start of the cluster. If a step or a problem came before its outcome, that outcome is a later stop.
pub(in crate::story) fn unfold_start_up(
    mut line: StoryLine,
    applied_at: SimTime,
    is_interrupted: bool,
) -> Vec<StoryLine> {
    line.stop.kind = StopKind::Start;
    if !is_interrupted || line.clauses.is_empty() {
        line.stop.shown_at = line.to;
        return vec![line];
    }
    let readiness = std::mem::take(&mut line.clauses).join("; ");
    let outcome = StoryLine::sentence(line.to, (LineSeverity::Neutral, readiness));
    line.stop.shown_at = applied_at;
    vec![line, outcome]
}

impl Story {
    pub(in crate::story) fn is_unfolded(&self) -> bool {
        self.timeline.reading.is_some()
    }

    /// Makes the line of the load's new rate a step, so that it has a label. If the rate stays the same, the step
    /// has no such line and is told by itself.
    pub(in crate::story) fn unfold_load_step(&mut self, fact: StoryFact<'_>, lang: Lang) {
        let step = format_fact(fact.fields, lang).1;
        let is_action = self.action_times.contains(&fact.at);
        let is_load = |line: &StoryLine| {
            line.from == fact.at && line.stop.kind == StopKind::Step && line.stop.fact.is_none()
        };
        if let Some(line) = self.timeline.latest(fact.at, is_load) {
            (line.stop.fact, line.stop.without_answers) = (Some(fact.id), Some(step));
            (line.is_step, line.stop.is_action) = (true, is_action);
            return;
        }
        let mut line = StoryLine::sentence(fact.at, (LineSeverity::Act, step));
        (line.is_step, line.stop.is_action) = (true, is_action);
        self.timeline.add(line.with_stop(StopKind::Step, StopView::Chart(None)));
    }
}
