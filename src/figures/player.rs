//! The run behind a figure, with the reader's actions, and the frames that are drawn from it.

use std::sync::Arc;

use crate::dashboard::hosting::link_version;
use crate::dashboard::page_model::SizeTier;
use crate::dashboard::view_context::{TextFilter, ViewContext};
use crate::kernel::{SimTime, Span};
use crate::lab::{Goal, Options, Timeline, UserAction, UserActions};
use crate::narration::number_format;
use crate::scenario::action_now;
use crate::scenario::check::Now;
use crate::scenario::plan::Plan;
use crate::texts::figures::FigureError;
use crate::texts::{Key as _, Lang};

use super::canvas::Canvas;
use super::fault_controls::{self, Break};
use super::spec::{Spec, TimedStep};

/// The most actions of one figure, and the most bytes of one.
const ACTIONS_MAX: usize = 100;
const ACTION_BYTES_MAX: usize = 1_000;
/// The most simulation steps of one seek.
const STEPS_MAX: u64 = 3_000_000;
/// The steps that need no manifest and no file.
const ALLOWED: &str = "crash recover pause resume partition heal slow_disk container_crash hang \
    not_ready delete scale set_image rollback restart cordon uncordon drain load_change use_context request";

/// A scenario that is being played.
#[derive(Debug)]
pub struct Player {
    timeline: Timeline,
    actions: Vec<TimedStep>,
    /// This build, as links name it.
    version: String,
}

/// For whom a frame is drawn.
#[derive(Clone, Copy, Debug)]
pub struct View {
    /// The language.
    pub lang: Lang,
    /// The layout for a phone.
    pub narrow: bool,
    /// The least height of the part that grows and shrinks, so that the page does not jump.
    pub room: i32,
}

/// A figure at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The picture.
    pub svg: String,
    /// The headline.
    pub says: String,
    /// What follows from it.
    pub more: String,
    /// The text alternative.
    pub text: String,
    /// The time in words.
    pub clock: String,
    /// What can be done now.
    pub breaks: Vec<Break>,
    /// The value of [`View::room`] for the next frame.
    pub room: i32,
    /// The fragment of the dashboard's address that opens this moment.
    pub link: String,
    /// The reader's actions so far, which the page adds to the link.
    pub steps: Vec<String>,
}

/// Actions of one millisecond follow each other by a nanosecond; `order` is the place among them.
fn moment(millis: u64, order: usize) -> SimTime {
    SimTime::from_nanos(millis.saturating_mul(1_000_000).saturating_add(order as u64))
}

impl Player {
    /// Begins a run for a figure.
    ///
    /// Errors: the figure names no kind or layer, or does not suit the scenario.
    pub fn new(mut plan: Plan, spec: &Spec, lang: Lang) -> Result<Player, String> {
        spec.topic(lang)?;
        if !(spec.kind(lang)?.fits)(&plan) {
            return Err(FigureError::TooLarge.text(lang).to_owned());
        }
        // A figure shows no verdict, and judging takes time.
        plan.expect.clear();
        let timeline = Timeline::new(Arc::new(plan), Options::default());
        let timeline = timeline.map_err(|why| why.to_string())?;
        Ok(Player { timeline, actions: Vec::new(), version: link_version() })
    }

    /// The last time that a figure can show \[ms\]: at the very end the views speak of the verdict.
    #[must_use]
    pub fn end(&self) -> u64 {
        (self.timeline.end().as_nanos() / 1_000_000).saturating_sub(1)
    }

    /// What was done so far.
    #[must_use]
    pub fn actions(&self) -> &[TimedStep] {
        &self.actions
    }

    /// Does a step, after all that were done before.
    ///
    /// Errors: it is malformed, names what is not there, is out of order, or is one too many.
    pub fn act(&mut self, (at, words): &TimedStep, lang: Lang) -> Result<(), String> {
        if self.actions.len() >= ACTIONS_MAX || words.len() > ACTION_BYTES_MAX {
            return Err(FigureError::TooMany.text(lang).to_owned());
        }
        if *at > self.end() || self.actions.last().is_some_and(|(last, _)| last > at) {
            return Err(self.bad_time(lang));
        }
        let order = self.actions.iter().filter(|(own, _)| own == at).count();
        self.seek(moment(*at, order), lang)?;
        let run = self.timeline.run();
        let done = run.actions().iter().map(|(_, action)| &action.action).collect();
        let now = Now { plan: run.plan(), done, cluster: run.sim().world() };
        let action = action_now(words, &now, lang)?;
        if !ALLOWED.split(' ').any(|word| word == action.word()) {
            return Err(FigureError::Step.fill(lang, &[("name", action.word())]));
        }
        self.timeline.act(UserAction::new(action, words));
        self.actions.push((*at, words.clone()));
        Ok(())
    }

    fn bad_time(&self, lang: Lang) -> String {
        FigureError::Time.fill(lang, &[("end", number_format::moment(lang, self.timeline.end()))])
    }

    fn seek(&mut self, at: SimTime, lang: Lang) -> Result<(), String> {
        let has_arrived = self.timeline.go_on(Goal::Time(at), STEPS_MAX);
        has_arrived.then_some(()).ok_or_else(|| FigureError::TooLong.text(lang).to_owned())
    }

    /// Draws the figure at a time \[ms\].
    ///
    /// Errors: the time lies outside the figure, or the figure outside the scenario.
    pub fn frame(&mut self, spec: &Spec, at: u64, view: View) -> Result<Frame, String> {
        let (lang, kind) = (view.lang, spec.kind(view.lang)?);
        if spec.from >= spec.until
            || spec.until > self.end()
            || !(spec.from..=spec.until).contains(&at)
        {
            return Err(self.bad_time(lang));
        }
        let done = self.actions.iter().filter(|(own, _)| *own == at).count();
        self.seek(moment(at, done), lang)?;
        let run = self.timeline.run();
        let seen = run.seen().ok_or_else(|| FigureError::TooLarge.text(lang).to_owned())?;
        let scene = ViewContext {
            run,
            seen,
            known: seen,
            lang,
            ascii: false,
            tier: SizeTier::Wide,
            chosen: None,
            inside: None,
            raw: false,
            filter: &TextFilter::default(),
            asks: false,
        };
        let past: Vec<&TimedStep> = self.actions.iter().filter(|(own, _)| *own <= at).collect();
        let mut canvas = Canvas::new(view, past.iter().map(|(_, words)| words.clone()).collect());
        for switch in &spec.switches {
            canvas.offer(fault_controls::switch(&canvas, switch));
        }
        let drawn = (kind.draw)(&mut canvas, &scene, spec);
        let (room, breaks) = (canvas.room, std::mem::take(&mut canvas.breaks));
        Ok(Frame {
            svg: canvas.finish(drawn.height),
            says: drawn.head.says,
            more: drawn.head.more,
            text: drawn.text.join(". ").replace(".. ", ". ").replace(":. ", ": "),
            clock: clock(lang, Span::millis(at), spec),
            link: format!(
                "scenario={}&seed={}&at={}&view={}&v={}",
                spec.scenario,
                run.sim().seed(),
                seconds(run.now()),
                kind.view,
                self.version
            ),
            steps: steps(run.actions(), run.now()),
            breaks,
            room,
        })
    }
}

/// A time with as many decimals as the pace lets a reader follow.
fn clock(lang: Lang, at: Span, spec: &Spec) -> String {
    let (secs, millis) = (at.as_secs(), at.as_millis() % 1_000);
    let point = if lang == Lang::Tr { ',' } else { '.' };
    match spec.pace {
        ..1_000 => format!("{secs}{point}{:02} s", millis / 10),
        1_000..5_000 => format!("{secs}{point}{} s", millis / 100),
        _ => format!("{secs} s"),
    }
}

/// The actions as steps of a scenario, each at the nanosecond in which it took effect.
fn steps(actions: &UserActions, until: SimTime) -> Vec<String> {
    let past = actions.iter().filter(|(at, _)| *at <= until);
    past.map(|(at, own)| format!("(at: \"{}\", do: {})", seconds(at), own.words)).collect()
}

/// A time to the last nanosecond: `62.5s`.
fn seconds(at: SimTime) -> String {
    let text = format!("{}.{:09}", at.as_secs(), at.as_nanos() % 1_000_000_000);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
