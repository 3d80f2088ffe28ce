//! Reports an autoscaler's consecutive scale-ups or scale-downs as one series, with the replica calculations
//! of the first and the last decision.

use std::sync::Arc;

use crate::LineSeverity;
use crate::api::{HorizontalPodAutoscaler, Kind, Object};
use crate::autoscaling::{ScalingDecision, ScalingLimit, decision_in_status, scale_target};
use crate::fact_sentence::object_name;
use crate::kernel::{SimTime, Span};
use crate::observe::{FactId, ObjectChange, Observation};
use crate::runner::Run;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};

use super::Story;
use super::stops::unfolding::StopText;
use super::stops::{StopKind, StopView};
use super::story_line::{Folding, StoryLine};
use super::timeline::Timeline;
use super::times::format_range;
use super::workloads::workload_name;

/// The maximum time between two scaling decisions of the same series.
const MAX_PAUSE: Span = Span::mins(5);
/// A series is reported after this long, even if it continues.
const MAX_LENGTH: Span = Span::hours(2);
/// The maximum number of replica counts that are listed. A longer series shows only its first and last
/// counts.
const MAX_SHOWN_SIZES: usize = 10;

/// The series that have not been reported yet, oldest first.
#[derive(Debug, Default)]
pub(super) struct ScalingSeries(Vec<Series>);

#[derive(Debug)]
struct Series {
    scaler: Arc<HorizontalPodAutoscaler>,
    workload: String,
    sizes: Vec<i32>,
    first: Rescale,
    last: Rescale,
    /// The time that each new pod took to become ready.
    start_times: Vec<Span>,
    /// Whether some pods were created late or never, so that `start_times` is not the whole wait.
    has_late_pods: bool,
    /// Whether the series is told by a stop for each decision.
    is_unfolded: bool,
}

/// The status update that records a rescale.
#[derive(Clone, Debug)]
struct Rescale {
    fact: FactId,
    at: SimTime,
    /// Kept here because a long run drops the controller's reports before the series ends.
    decision: Option<ScalingDecision>,
}

impl Story {
    pub(super) fn on_autoscaler_change(
        &mut self,
        fact: FactId,
        at: SimTime,
        change: &ObjectChange,
        scaler: &Arc<HorizontalPodAutoscaler>,
        observation: &Observation,
    ) {
        let Some(Object::HorizontalPodAutoscaler(old)) = &change.old else { return };
        let status = &scaler.status;
        if status.conditions.is_true("ScalingActive") {
            let name = object_name(Kind::HorizontalPodAutoscaler, &change.key);
            self.timeline.withdraw(&name, &name, at);
        }
        if old.status.last_scale_time == status.last_scale_time {
            return;
        }
        let workload = workload_name(&scale_target(scaler).1);
        self.episode(&workload, at).is_autoscaled = true;
        let decision = decision_in_status(observation, &change.key, fact, at);
        let rescale = Rescale { fact, at, decision };
        let (from, to) = (status.current_replicas, status.desired_replicas);
        let is_unfolded = self.is_unfolded();
        let latest = self.series.0.iter_mut().rfind(|series| series.workload == workload);
        match latest
            .filter(|series| series.sizes.last() == Some(&from) && series.grows() == (to > from))
        {
            Some(series) => {
                series.sizes.push(to);
                series.last = rescale;
            }
            None => self.series.0.push(Series {
                scaler: scaler.clone(),
                workload,
                sizes: vec![from, to],
                first: rescale.clone(),
                last: rescale,
                start_times: Vec::new(),
                has_late_pods: false,
                is_unfolded,
            }),
        }
        if is_unfolded
            && let Some(series) = self.series.0.iter().rfind(|series| series.last.fact == fact)
        {
            self.timeline.add(series.last_decision_line());
        }
    }
}

impl ScalingSeries {
    pub(super) fn since(&self) -> Option<SimTime> {
        self.0.first().map(|series| series.first.at)
    }

    /// Adds the startup times of new pods to the workload's series of scaling decisions. Returns `false` if
    /// they need a line of their own, because that series has already been reported, or because the stops show
    /// what became of its first new pods.
    pub(super) fn on_pods_ready(
        &mut self,
        workload: &str,
        start_times: impl Iterator<Item = Span>,
    ) -> bool {
        let series = self.0.iter_mut().rfind(|series| series.workload == workload);
        let Some(series) = series else { return false };
        let needs_stop = series.is_unfolded && series.grows() && series.start_times.is_empty();
        series.start_times.extend(start_times);
        !needs_stop
    }

    /// Ends the series of an unfolded story that no decision can continue.
    pub(super) fn forget_finished(&mut self, now: SimTime) {
        self.0.retain(|series| now.since(series.last.at) <= MAX_PAUSE);
    }

    /// Records that the pods of the workload's latest series were not created when the autoscaler asked for them.
    pub(super) fn on_pods_late(&mut self, workload: &str) {
        if let Some(series) = self.0.iter_mut().rfind(|series| series.workload == workload) {
            series.has_late_pods = true;
        }
    }

    pub(super) fn close(
        &mut self,
        timeline: &mut Timeline,
        (run, is_end): (&Run, bool),
        lang: Lang,
    ) {
        let is_over = |series: &mut Series| {
            let now = run.now();
            is_end
                || now.since(series.last.at) > MAX_PAUSE
                || now.since(series.first.at) > MAX_LENGTH
        };
        for series in self.0.extract_if(.., is_over) {
            timeline.add(series.line(lang));
        }
    }
}

impl Series {
    fn grows(&self) -> bool {
        self.sizes.last() > self.sizes.first()
    }

    /// The stop of the latest decision. Its chart shows the calculation.
    fn last_decision_line(&self) -> StoryLine {
        let [from, to] = self.sizes.last_chunk().copied().unwrap_or_default();
        let (tone, message) = if to > from {
            (LineSeverity::Good, StopText::ScalesUp)
        } else {
            (LineSeverity::Neutral, StopText::ScalesDown)
        };
        let args = [
            ("subject", self.workload.clone()),
            ("from", from.to_string()),
            ("to", to.to_string()),
        ];
        let mut line = StoryLine::new(self.last.at, tone, message, &args);
        line.outcome = Some(self.last.fact);
        if self.first.fact == self.last.fact {
            line.stop.label = Some(format!("{} {from} → {to}", self.workload));
        }
        line.with_stop(StopKind::Decision, StopView::Chart(Some(self.scaler.metadata.key())))
    }

    fn line(&self, lang: Lang) -> StoryLine {
        let mut sizes: Vec<String> = self.sizes.iter().map(i32::to_string).collect();
        if sizes.len() > MAX_SHOWN_SIZES {
            sizes.splice(3..sizes.len() - 3, ["…".to_owned()]);
        }
        let (tone, message) = if self.grows() {
            (LineSeverity::Good, StoryText::Grows)
        } else {
            (LineSeverity::Neutral, StoryText::Shrinks)
        };
        let args = [("subject", self.workload.clone()), ("steps", sizes.join(" → "))];
        let (first, last) = (&self.first, &self.last);
        let mut line =
            StoryLine::new(first.at, tone, message, &args).about(&self.workload, Folding::Never);
        line.to = last.at;
        line.outcome = Some(first.fact);
        line.object = Some(scale_target(&self.scaler));
        if let Some((min, max)) = self.start_times.iter().min().zip(self.start_times.iter().max())
            && !self.has_late_pods
        {
            line.clauses.push(
                StoryText::NewPodsReady.fill(lang, &[("span", format_range(lang, *min, *max))]),
            );
        }
        let shown = if first.fact == last.fact {
            vec![(StoryText::OnlyDecision, first)]
        } else {
            vec![(StoryText::FirstDecision, first), (StoryText::LastDecision, last)]
        };
        for (label, rescale) in shown {
            let Some(decision) = &rescale.decision else { continue };
            line.details.push(label.fill(lang, &[("formula", describe_decision(decision, lang))]));
        }
        line
    }
}

/// Describes the autoscaler's replica calculation, and any limit that changed the result.
fn describe_decision(decision: &ScalingDecision, lang: Lang) -> String {
    let formula = decision.build_formula(lang);
    let terms: String = formula.terms.iter().map(|(_, term)| term.as_str()).collect();
    let limit = |message: StoryText| {
        format!("{terms}; {}", message.fill(lang, &[("count", decision.desired.to_string())]))
    };
    let calculation = match decision.limit {
        _ if terms.is_empty() || decision.describe_interplay(lang).is_some() => {
            return formula.to_sentence();
        }
        None => terms.clone(),
        Some(ScalingLimit::MaxReplicas) => limit(StoryText::AtMax),
        Some(ScalingLimit::MinReplicas) => limit(StoryText::AtMin),
        Some(ScalingLimit::DownWindow(_) | ScalingLimit::UpWindow(_)) => limit(StoryText::InWindow),
        Some(_) => return formula.to_sentence(),
    };
    let notes = decision.formula_notes(lang);
    if notes.is_empty() { calculation } else { format!("{calculation}. {}", notes.join(" ")) }
}
