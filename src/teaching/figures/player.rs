//! Runs a figure's scenario with the steps that the figure specifies, and renders its still images.

use std::sync::Arc;

use crate::dashboard::hosting::build_id_for_links;
use crate::dashboard::page_model::SizeTier;
use crate::dashboard::view_context::{TextFilter, ViewContext};
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::runner::{RunOptions, SeekTarget, Timeline, UserAction};
use crate::scenario::check::LiveClusterState;
use crate::scenario::parse_live_action;
use crate::scenario::plan::Plan;
use crate::ui_texts::figures::FigureErrorText;
use crate::ui_texts::{Key as _, Lang};

use super::FaultToggle;
use super::live::draw_frame;
use super::spec::{FigureSpec, TimedStep};

const ACTIONS_MAX: usize = 100;
const ACTION_BYTES_MAX: usize = 1_000;
/// The maximum number of simulation steps per seek.
const STEPS_MAX: u64 = 3_000_000;
/// The scenario steps that a figure may be given. None of them needs a manifest or a file.
const ALLOWED_STEPS: &str = "crash recover pause resume partition heal slow_disk container_crash hang \
    not_ready delete scale set_image rollback restart cordon uncordon drain load_change use_context request";

#[derive(Debug)]
pub struct Player {
    timeline: Timeline,
    actions: Vec<TimedStep>,
    /// The build version used in links.
    version: String,
}

#[derive(Clone, Copy, Debug)]
pub struct RenderOptions {
    pub lang: Lang,
    /// Whether to use the narrow layout for phone screens.
    pub narrow: bool,
    /// The minimum height of the variable part, so that the page does not jump.
    pub reserved_height: i32,
}

/// A rendered frame of a figure at a single point in time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FigureFrame {
    pub svg: String,
    pub headline: String,
    /// The text below the headline.
    pub detail: String,
    /// The frame's alt text, for screen readers.
    pub text: String,
    /// The formatted time.
    pub clock: String,
    pub toggles: Vec<FaultToggle>,
    /// The value of [`RenderOptions::reserved_height`] for the next frame.
    pub reserved_height: i32,
    /// The URL fragment that opens the dashboard at this time.
    pub link: String,
}

/// Computes the virtual time of an action. Actions in the same millisecond are spaced one nanosecond apart,
/// and `order` is this action's index among them.
fn action_time(millis: u64, order: usize) -> SimTime {
    SimTime::from_nanos(millis.saturating_mul(1_000_000).saturating_add(order as u64))
}

impl Player {
    /// Starts the simulation run that a figure displays.
    ///
    /// Errors: the kind or layer is unknown, or does not suit the scenario.
    pub fn new(mut plan: Plan, spec: &FigureSpec, lang: Lang) -> Result<Player, String> {
        if spec.raft_part().is_none() {
            spec.parse_layer(lang)?;
        }
        if !(spec.resolve_kind(lang)?.fits)(&plan) {
            return Err(FigureErrorText::TooLarge.text(lang).to_owned());
        }
        // Figures show no verdict, so skip the cost of checking expectations.
        plan.expect.clear();
        let timeline = Timeline::new(Arc::new(plan), RunOptions::default());
        let timeline = timeline.map_err(|error| error.to_string())?;
        Ok(Player { timeline, actions: Vec::new(), version: build_id_for_links() })
    }

    /// The last displayable time in milliseconds. It excludes the final instant, where the views show the
    /// verdict.
    pub fn end_millis(&self) -> u64 {
        (self.timeline.end().as_nanos() / 1_000_000).saturating_sub(1)
    }

    /// Applies a step after all previous ones.
    ///
    /// Errors: the step is malformed, has an unknown target, is out of order, or exceeds the limit.
    pub fn apply_step(&mut self, (at, step): &TimedStep, lang: Lang) -> Result<(), String> {
        if self.actions.len() >= ACTIONS_MAX || step.len() > ACTION_BYTES_MAX {
            return Err(FigureErrorText::TooMany.text(lang).to_owned());
        }
        if *at > self.end_millis() || self.actions.last().is_some_and(|(last, _)| last > at) {
            return Err(self.time_error(lang));
        }
        let order = self.actions.iter().filter(|(time, _)| time == at).count();
        self.seek(action_time(*at, order), lang)?;
        let run = self.timeline.run();
        let done = run.actions().iter().map(|(_, action)| &action.action).collect();
        let now = LiveClusterState { plan: run.plan(), done, cluster: run.sim().world() };
        let action = parse_live_action(step, &now, lang)?;
        if !ALLOWED_STEPS.split(' ').any(|word| word == action.word()) {
            return Err(FigureErrorText::Step.fill(lang, &[("name", action.word())]));
        }
        self.timeline.act(UserAction::new(action, step));
        self.actions.push((*at, step.clone()));
        Ok(())
    }

    fn time_error(&self, lang: Lang) -> String {
        FigureErrorText::Time
            .fill(lang, &[("end", number_format::format_timestamp(lang, self.timeline.end()))])
    }

    fn seek(&mut self, at: SimTime, lang: Lang) -> Result<(), String> {
        let has_arrived = self.timeline.go_on(SeekTarget::Time(at), STEPS_MAX);
        has_arrived.then_some(()).ok_or_else(|| FigureErrorText::TooLong.text(lang).to_owned())
    }

    /// Renders the figure at the given time, in milliseconds.
    ///
    /// Errors: the time is outside the figure's range, or that range is outside the scenario.
    pub fn render_frame(
        &mut self,
        spec: &FigureSpec,
        at: u64,
        view: RenderOptions,
    ) -> Result<FigureFrame, String> {
        let (lang, kind) = (view.lang, spec.resolve_kind(view.lang)?);
        if spec.from >= spec.until
            || spec.until > self.end_millis()
            || !(spec.from..=spec.until).contains(&at)
        {
            return Err(self.time_error(lang));
        }
        let done = self.actions.iter().filter(|(time, _)| *time == at).count();
        self.seek(action_time(at, done), lang)?;
        let run = self.timeline.run();
        let observation =
            run.seen().ok_or_else(|| FigureErrorText::TooLarge.text(lang).to_owned())?;
        let cx = ViewContext {
            run,
            seen: observation,
            known: observation,
            stops: &[],
            lang,
            ascii: false,
            tier: SizeTier::Wide,
            chosen: None,
            inside: None,
            raw: false,
            filter: &TextFilter::default(),
            asks: false,
            hides_answers: false,
        };
        Ok(FigureFrame {
            link: format!(
                "scenario={}&seed={}&at={}&view={}&v={}",
                spec.scenario,
                run.sim().seed(),
                format_seconds(run.now()),
                kind.view,
                self.version
            ),
            ..draw_frame(kind, &cx, spec, view)
        })
    }
}

/// Formats the clock display, using more decimal places at slower playback speeds.
pub fn format_clock(lang: Lang, at: Span, spec: &FigureSpec) -> String {
    let (secs, millis) = (at.as_secs(), at.as_millis() % 1_000);
    let point = if lang == Lang::Tr { ',' } else { '.' };
    match spec.pace {
        ..1_000 => format!("{secs}{point}{:02} s", millis / 10),
        1_000..5_000 => format!("{secs}{point}{} s", millis / 100),
        _ => format!("{secs} s"),
    }
}

/// Formats a time with nanosecond precision: `62.5s`.
fn format_seconds(at: SimTime) -> String {
    let text = format!("{}.{:09}", at.as_secs(), at.as_nanos() % 1_000_000_000);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
