//! A recorded animation: the state of each lane at each sample.

use crate::kernel::{SimTime, Span};
use crate::lab::Run;
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Duration;

use super::animation_lane_state::{Memory, is_so, look};
use super::chapter_ron_schema::{Shows, Stage, Tone};
use super::scenario_measurements::{begin, eventually, moment};

/// What a lane shows at a moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sight {
    /// In words.
    pub say: String,
    /// How good that is.
    pub tone: Tone,
    /// How much, where it is a number.
    pub size: Option<u64>,
}

/// The same sight over some looks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    /// The look at which it begins.
    pub from: usize,
    /// How many looks it lasts.
    pub looks: usize,
    /// What is seen.
    pub sight: Sight,
}

/// A stage as it was played.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scene {
    /// How often the run was looked at.
    pub looks: usize,
    /// The lanes, in the order of the stage.
    pub lanes: Vec<Vec<Stretch>>,
    /// At which look each sentence begins; none for what never came.
    pub says: Vec<Option<usize>>,
    /// The scenario's bookmarks that lie in the stage, and their looks.
    pub bookmarks: Vec<(String, usize)>,
}

/// Plays a stage.
///
/// Errors: the run cannot begin, or a state is never seen.
pub fn act(plan: Plan, stage: &Stage) -> Result<Scene, String> {
    // Bookmarks that wait for something are looked at when an expectation is.
    let firsts = plan.bookmarks.iter().filter_map(|one| one.first.as_ref());
    let firsts = firsts.map(|first| eventually(&first.value, Duration::default())).collect();
    let mut run = begin(plan, firsts)?;
    let (from, until) = (moment(stage.from), moment(stage.until));
    let step = stage.step.0;
    if step.as_nanos() == 0 || until <= from {
        return Err(format!("`{}` sahnesinin süresi yok", stage.id));
    }
    let mut scene = Scene {
        looks: 0,
        lanes: vec![Vec::new(); stage.lanes.len()],
        says: vec![None; stage.says.len()],
        bookmarks: Vec::new(),
    };
    run.play_until(from);
    let mut memories: Vec<Memory> =
        stage.lanes.iter().map(|lane| Memory::new(&run, &lane.shows, step)).collect();
    let mut at = from;
    while at <= until {
        run.play_until(at);
        let lanes = stage.lanes.iter().zip(scene.lanes.iter_mut().zip(&mut memories));
        for (lane, (shown, memory)) in lanes {
            put(shown, scene.looks, look(&run, &lane.shows, memory));
        }
        for (say, since) in stage.says.iter().zip(&mut scene.says) {
            let due = say.at.is_none_or(|due| moment(due) <= at);
            let holds = say.when.as_ref().is_none_or(|when| is_so(when, &run));
            if since.is_none() && due && holds {
                *since = Some(scene.looks);
            }
        }
        scene.looks += 1;
        at += step;
    }
    scene.bookmarks = bookmarks(&run, from, step);
    never_seen(stage, &scene).map_or(Ok(scene), Err)
}

/// The bookmarks from the beginning of the stage on, each with the first look that sees it.
fn bookmarks(run: &Run, from: SimTime, step: Span) -> Vec<(String, usize)> {
    let named = |(number, at): (&usize, &SimTime)| {
        let name = run.plan().bookmarks.get(*number)?.name.value.clone();
        let look = at.since(from).as_nanos().div_ceil(step.as_nanos());
        (*at >= from).then_some((name, usize::try_from(look).ok()?))
    };
    run.bookmarks().iter().filter_map(named).collect()
}

/// A state or a sentence that never comes is a slip of its author, or the engine has changed.
fn never_seen(stage: &Stage, scene: &Scene) -> Option<String> {
    for (lane, shown) in stage.lanes.iter().zip(&scene.lanes) {
        let Shows::States(states) = &lane.shows else { continue };
        let seen = |say: &str| shown.iter().any(|one| one.sight.say == say);
        if let Some(state) = states.iter().find(|state| !seen(&state.say)) {
            return Some(format!("`{}` sahnesinde “{}” hiç görülmedi", stage.id, state.say));
        }
    }
    let missing = stage.says.iter().zip(&scene.says).find(|(_, since)| since.is_none());
    missing.map(|(say, _)| format!("`{}` sahnesinde o an hiç gelmedi: “{}”", stage.id, say.say))
}

fn put(shown: &mut Vec<Stretch>, at: usize, sight: Sight) {
    match shown.last_mut() {
        Some(last) if last.sight == sight => last.looks += 1,
        Some(_) | None => shown.push(Stretch { from: at, looks: 1, sight }),
    }
}

/// The moment of a look.
#[must_use]
pub fn time_of(stage: &Stage, look: usize) -> SimTime {
    let looks = u64::try_from(look).unwrap_or(u64::MAX);
    moment(stage.from) + stage.step.0 * looks
}
