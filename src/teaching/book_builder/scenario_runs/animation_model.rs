//! A recorded animation: the state of each lane at each sample.

use crate::kernel::{SimTime, Span};
use crate::runner::Run;
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Duration;

use super::animation_lane_state::{LaneHistory, evaluate_predicate, sample_lane};
use super::scenario_measurements::{build_eventually_expectation, start_run, to_sim_time};
use crate::loading::chapter_ron_schema::{AnimationSpec, LaneSource, LaneTone};

/// The state of a lane at one sample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneState {
    /// The label to display.
    pub say: String,
    /// The severity, which determines the color.
    pub tone: LaneTone,
    /// The value, if the state is numeric.
    pub size: Option<u64>,
}

/// Consecutive samples with the same state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneSegment {
    /// The index of the first sample.
    pub from: usize,
    /// The number of samples.
    pub looks: usize,
    /// The lane's state during the segment.
    pub sight: LaneState,
}

/// The samples recorded for an animation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordedAnimation {
    /// The number of samples.
    pub looks: usize,
    /// The segments of each lane, in definition order.
    pub lanes: Vec<Vec<LaneSegment>>,
    /// The index of the sample at which each caption first appears, or `None` for a caption that never
    /// appears.
    pub says: Vec<Option<usize>>,
    /// The bookmarks within the animation, with their sample indices.
    pub bookmarks: Vec<(String, usize)>,
}

/// Runs a scenario and records its animation.
///
/// Errors: the run cannot start, or a state is never reached.
pub fn record_animation(plan: Plan, spec: &AnimationSpec) -> Result<RecordedAnimation, String> {
    // Conditional bookmarks are only evaluated when the run evaluates an expectation.
    let triggers = plan.bookmarks.iter().filter_map(|bookmark| bookmark.first.as_ref());
    let triggers = triggers
        .map(|first| build_eventually_expectation(&first.value, Duration::default()))
        .collect();
    let mut run = start_run(plan, triggers)?;
    let (from, until) = (to_sim_time(spec.from), to_sim_time(spec.until));
    let step = spec.step.0;
    if step.as_nanos() == 0 || until <= from {
        return Err(format!("`{}` sahnesinin süresi yok", spec.id));
    }
    let mut recording = RecordedAnimation {
        looks: 0,
        lanes: vec![Vec::new(); spec.lanes.len()],
        says: vec![None; spec.says.len()],
        bookmarks: Vec::new(),
    };
    run.play_until(from);
    let mut histories: Vec<LaneHistory> =
        spec.lanes.iter().map(|lane| LaneHistory::new(&run, &lane.shows, step)).collect();
    let mut at = from;
    while at <= until {
        run.play_until(at);
        let lanes = spec.lanes.iter().zip(recording.lanes.iter_mut().zip(&mut histories));
        for (lane, (segments, history)) in lanes {
            append_sample(segments, recording.looks, sample_lane(&run, &lane.shows, history));
        }
        for (caption, since) in spec.says.iter().zip(&mut recording.says) {
            let due = caption.at.is_none_or(|due| to_sim_time(due) <= at);
            let holds = caption.when.as_ref().is_none_or(|when| evaluate_predicate(when, &run));
            if since.is_none() && due && holds {
                *since = Some(recording.looks);
            }
        }
        recording.looks += 1;
        at += step;
    }
    recording.bookmarks = bookmark_samples(&run, from, step);
    find_unreached_element(spec, &recording).map_or(Ok(recording), Err)
}

/// The bookmarks at or after `from`, each with the index of the next sample.
fn bookmark_samples(run: &Run, from: SimTime, step: Span) -> Vec<(String, usize)> {
    let named = |(number, at): (&usize, &SimTime)| {
        let name = run.plan().bookmarks.get(*number)?.name.value.clone();
        let sample = at.since(from).as_nanos().div_ceil(step.as_nanos());
        (*at >= from).then_some((name, usize::try_from(sample).ok()?))
    };
    run.bookmarks().iter().filter_map(named).collect()
}

/// Reports a state or caption that never occurs, which means an authoring mistake or a change in the engine.
fn find_unreached_element(spec: &AnimationSpec, recording: &RecordedAnimation) -> Option<String> {
    for (lane, segments) in spec.lanes.iter().zip(&recording.lanes) {
        let LaneSource::States(states) = &lane.shows else { continue };
        let occurs = |label: &str| segments.iter().any(|segment| segment.sight.say == label);
        if let Some(state) = states.iter().find(|state| !occurs(&state.say)) {
            return Some(format!("`{}` sahnesinde “{}” hiç görülmedi", spec.id, state.say));
        }
    }
    let missing = spec.says.iter().zip(&recording.says).find(|(_, since)| since.is_none());
    missing
        .map(|(caption, _)| format!("`{}` sahnesinde o an hiç gelmedi: “{}”", spec.id, caption.say))
}

fn append_sample(segments: &mut Vec<LaneSegment>, at: usize, state: LaneState) {
    match segments.last_mut() {
        Some(last) if last.sight == state => last.looks += 1,
        Some(_) | None => segments.push(LaneSegment { from: at, looks: 1, sight: state }),
    }
}

/// The simulated time of a sample.
pub fn sample_time(spec: &AnimationSpec, sample: usize) -> SimTime {
    let samples = u64::try_from(sample).unwrap_or(u64::MAX);
    to_sim_time(spec.from) + spec.step.0 * samples
}
