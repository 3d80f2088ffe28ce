//! The buttons of a live figure, as scenario steps. The terminal's lessons and the book's figures share them.

use crate::api::HorizontalPodAutoscaler;
pub use crate::course::figure_steps::Switch;
use crate::kernel::{SimTime, Span};
use crate::narration::autoscaling::decision_history;
use crate::narration::story::{StoryEntry, aftermath};
use crate::runner::Run;
use crate::ui_texts::figures::FigureControlLabel;
use crate::ui_texts::{Key as _, Lang};

use super::picture::{ElectionMember, ElectionPicture, EtcdMemberState, MachineFault, NodeView};

/// The real time for which playback continues after a change.
pub const AFTERMATH_SECS: u64 = 15;
/// How long playback of an autoscaler's chart waits for a rescale. It exceeds the stabilization window.
const MAX_SCALING_WAIT: Span = Span::mins(8);
/// How long that playback goes on after the sync that ends the scaling. It ends before the next sync.
const SCALING_STOP_DELAY: Span = Span::secs(10);
/// The delay between the steps of a button, so that each takes effect before the next.
pub const STEP_GAP: Span = Span::millis(300);

/// A button that injects or clears a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultToggle {
    /// The target, such as `node:n2`, `link:n2` or `scheduler-1`. A fault and its repair share the key.
    pub key: String,
    pub label: String,
    pub steps: Vec<String>,
    /// Whether the steps clear a fault.
    pub repairs: bool,
}

impl FaultToggle {
    pub fn new(key: &str, label: String, step: String, repairs: bool) -> FaultToggle {
        FaultToggle { key: key.to_owned(), label, steps: vec![step], repairs }
    }
}

/// The user's steps up to the run's current time.
pub fn applied_steps(run: &Run) -> Vec<String> {
    let past = run.actions().iter().filter(|(at, _)| *at <= run.now());
    past.map(|(_, action)| action.words.clone()).collect()
}

/// The story of the user's latest button or command, from the action to the run's current time. Empty if there is
/// none.
pub fn button_result(run: &Run, lang: Lang) -> Vec<StoryEntry> {
    let times = run.actions().iter().map(|(at, _)| at).filter(|at| *at <= run.now());
    let (mut since, mut previous) = (None, SimTime::ZERO);
    for at in times {
        // A button may have several steps. Each takes effect a nanosecond after it is given.
        if since.is_none() || at.since(previous).as_millis() > STEP_GAP.as_millis() {
            since = Some(at);
        }
        previous = at;
    }
    since.map(|since| aftermath(run, since, lang)).unwrap_or_default()
}

/// The virtual time for which playback continues after a change, unless it reaches a result.
pub fn aftermath_span(pace: Span, shows_scaling: bool) -> Span {
    if shows_scaling { MAX_SCALING_WAIT } else { pace.saturating_mul(AFTERMATH_SECS) }
}

/// The first time after `after` at which playback stops, because an autoscaler has finished changing the number of
/// pods since the user's latest action. It is known shortly before the run reaches it.
pub fn scaling_stop(run: &Run, after: SimTime) -> Option<SimTime> {
    let actions = run.actions().iter().map(|(at, _)| at);
    let acted_at = actions.filter(|at| *at <= run.now()).max().unwrap_or(SimTime::ZERO);
    let mut stops = Vec::new();
    for scaler in run.seen()?.model.of::<HorizontalPodAutoscaler>() {
        let mut has_rescaled = false;
        for decision in decision_history(run, scaler) {
            has_rescaled |= decision.rescaled && decision.at >= acted_at;
            if has_rescaled && decision.is_final() {
                stops.push(SimTime::from_secs(decision.at.as_secs()) + SCALING_STOP_DELAY);
                has_rescaled = false;
            }
        }
    }
    stops.into_iter().filter(|at| *at > after).min()
}

/// Crashes a target, or recovers it.
pub fn crash_toggle(key: &str, label: String, target: &str, is_down: bool) -> FaultToggle {
    let verb = if is_down { "recover" } else { "crash" };
    FaultToggle::new(key, label, format!("{verb}({target})"), is_down)
}

pub fn node_toggle(node: &NodeView, lang: Lang) -> FaultToggle {
    let (name, is_down) = (node.name.as_str(), node.fault == Some(MachineFault::Dead));
    let label = if is_down { FigureControlLabel::Revive } else { FigureControlLabel::Kill };
    let label = label.fill(lang, &[("name", name)]);
    crash_toggle(&format!("node:{name}"), label, &format!("node({name:?})"), is_down)
}

pub fn member_toggle(member: &ElectionMember, index: usize, lang: Lang) -> FaultToggle {
    let is_down = member.standing == EtcdMemberState::Dead;
    let component = member.name.rsplit_once('-').map_or("etcd", |(stem, _)| stem).replace('-', "_");
    let label = if is_down { FigureControlLabel::Start } else { FigureControlLabel::Stop };
    let label = label.fill(lang, &[("name", member.name.as_str())]);
    crash_toggle(&member.name, label, &format!("{component}({})", index + 1), is_down)
}

/// The buttons `leader` and `isolate`, which exist only while etcd has a leader.
pub fn leader_toggles(election: &ElectionPicture, lang: Lang) -> Vec<FaultToggle> {
    let is_leader = |member: &ElectionMember| member.standing == EtcdMemberState::Leader;
    let (Some(index), None) = (election.seats.iter().position(is_leader), &election.lease) else {
        return Vec::new();
    };
    let target = format!("etcd({})", index + 1);
    let label = FigureControlLabel::KillLeader.text(lang).to_owned();
    let mut toggles = vec![crash_toggle("leader", label, &target, false)];
    let others = (0..election.seats.len()).filter(|other| *other != index);
    let others: Vec<String> = others.map(|other| format!("etcd({})", other + 1)).collect();
    if !others.is_empty() {
        let step = format!("partition([{target}], [{}])", others.join(", "));
        let label = FigureControlLabel::CutLeader.text(lang).to_owned();
        toggles.push(FaultToggle::new("isolate", label, step, false));
    }
    toggles
}

/// An author-defined fault, or its repair if the fault is active.
pub fn switch_toggle(switch: &Switch, applied_steps: &[String]) -> FaultToggle {
    let last =
        |steps: &[String]| applied_steps.iter().rposition(|step| Some(step) == steps.first());
    let repairs = !switch.undo.is_empty() && last(&switch.steps) > last(&switch.undo_steps);
    let (label, steps) =
        if repairs { (&switch.undo, &switch.undo_steps) } else { (&switch.say, &switch.steps) };
    FaultToggle { key: switch.id.clone(), label: label.clone(), steps: steps.clone(), repairs }
}
