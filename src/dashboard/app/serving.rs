//! The dashboard's side of `:serve`. The host owns the socket and borrows the timeline.

use std::sync::Arc;

use crate::dashboard::page_model::Role;
use crate::kernel::{SimTime, Span};
use crate::lab::{Goal, Options, Timeline};
use crate::scenario::Plan;
use crate::scenario::insert_source_entry::with_field;
use crate::scenario::steps::name_of;
use crate::texts::Key as _;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::serve::Serve;

use super::lend_timeline_to_clients::Position;
use super::open_scenario_state::Stage;
use super::playback_controls::Pace;
use super::prompt_overlay::Ask;
use super::ui_state::UiState;
use super::{App, Effect};

/// A served run gets a later end when it is this near to its end, so that a write can be answered.
const END_MARGIN: Span = Span::secs(1);
/// The least that is added.
const EXTENSION: Span = Span::mins(10);
/// The latest end: the dashboard keeps everything that it observes in memory.
const END_MAX: SimTime = SimTime::from_secs(4 * 3600);

/// A running server.
#[derive(Debug)]
pub(super) struct Served {
    /// The URL.
    server: String,
    /// The kubeconfig, as it is named in the working folder.
    file: String,
    /// The shell commands that select the kubeconfig.
    lines: Vec<String>,
    position: Option<Position>,
}

impl UiState {
    pub(super) fn is_served(&self) -> bool {
        self.served.is_some()
    }

    pub(super) fn set_speed(&mut self, factor: u32) {
        if let Some(stage) = &mut self.stage {
            (stage.pace, stage.glide, stage.waited) = (Pace::times(factor), None, Span::ZERO);
        }
    }

    pub(super) fn set_playing(&mut self, is_playing: bool) {
        let Some(stage) = &mut self.stage else { return };
        if !is_playing {
            stage.stop();
        } else if stage.now() < stage.timeline().end() {
            stage.play();
        }
    }
}

impl App {
    /// The name of the open scenario, and the current timeline.
    #[must_use]
    pub fn timeline(&self) -> Option<(&str, &Timeline)> {
        self.ui.stage.as_ref().map(|stage| (stage.name.as_str(), stage.timeline()))
    }

    /// The host has started a server, as [`Effect::Serve`] asks. Clients expect real time.
    pub fn serving_began(&mut self, server: &str, file: &str, lines: Vec<String>) {
        let (server, file) = (server.to_owned(), file.to_owned());
        self.ui.served = Some(Served { server, file, lines, position: None });
        self.set_speed(1);
        self.show_server();
    }

    /// The host has closed the server.
    pub fn serving_ended(&mut self) {
        self.ui.served = None;
        if let Some(stage) = &mut self.ui.stage {
            (stage.is_served, stage.copy) = (false, None);
        }
        self.tell(Role::Mark, Kubectl::ServeEnded.text(self.ui.look.lang));
    }

    /// Lends the timeline to the server, and tells it whether time went back or the branch changed
    /// since the last call. Nothing is lent during a seek. True when the screen changed.
    pub fn serve(&mut self, pump: impl FnOnce(&mut Timeline, bool)) -> bool {
        if self.is_served() {
            self.exercises.leave_the_past(&mut self.ui);
        }
        let (Some(served), Some(before)) = (&self.ui.served, self.ui.position()) else {
            return false;
        };
        let is_rewound = served.position.is_some_and(|last| self.ui.is_rewound_since(last));
        let name = Kubectl::ClientsBranch.text(self.ui.look.lang);
        let Some(stage) = &mut self.ui.stage else { return false };
        stage.is_served = true;
        let is_extended = stage.extend(name);
        let lent = stage.lend(name, |timeline| {
            pump(timeline, is_rewound);
            None
        });
        let position = self.ui.position();
        if let Some(served) = &mut self.ui.served {
            served.position = position;
        }
        if lent.has_written {
            self.tell_last_action();
        }
        self.poll_kubectl() || is_extended || lent.has_written || position != Some(before)
    }

    /// The pace as a multiple of real time; 1 for every slower pace.
    #[must_use]
    pub fn speed(&self) -> u32 {
        let hundredths = self.ui.stage.as_ref().and_then(|stage| stage.pace.hundredths());
        u32::try_from(hundredths.unwrap_or(0) / 100).unwrap_or(u32::MAX).max(1)
    }

    /// Starts the server, or shows again how to reach it.
    pub(super) fn ask_to_serve(&mut self) {
        if self.is_served() { self.show_server() } else { self.ui.effects.push(Effect::Serve) }
    }

    pub(super) fn ask_to_stop_serving(&mut self) {
        if self.is_served() {
            self.ui.effects.push(Effect::StopServing);
        } else {
            self.tell(Role::Unknown, self.words().text(Kubectl::NotServing));
        }
    }

    /// `serving 127.0.0.1:40123`, while that is so.
    pub(super) fn serving_words(&self) -> Option<String> {
        let address = self.ui.served.as_ref()?.server.trim_start_matches("https://");
        Some(Kubectl::Serving.fill(self.ui.look.lang, &[("address", address)]))
    }

    fn show_server(&mut self) {
        let (lang, Some(served)) = (self.ui.look.lang, &self.ui.served) else { return };
        let ready = Serve::Ready.fill(lang, &[("server", &served.server)]);
        let how = self.words().fill(Kubectl::ServeHow, &[("file", &served.file)]);
        let text = format!("{ready}\n\n{}\n\n{how}", served.lines.join("\n"));
        self.ui.show_text(Ask::Text, Kubectl::ServeTitle.text(lang), &text);
    }

    fn tell_last_action(&mut self) {
        let lang = self.ui.look.lang;
        let last =
            self.ui.stage.as_ref().and_then(|stage| stage.timeline().actions().iter().last());
        let Some((_, last)) = last else { return };
        let what = format!("{} {}", name_of(last.action.word(), lang), last.action.whom());
        self.tell(Role::Act, Kubectl::ClientDid.fill(lang, &[("what", what)]));
    }
}

impl Stage {
    /// Whether the run gets a later end when it reaches its end.
    pub(super) fn can_extend(&self) -> bool {
        self.is_served && !self.is_large() && self.timeline().end() < END_MAX
    }

    /// Doubles the length of a run that is about to end, by playing it again with its user actions.
    /// A given run keeps its end and its verdict, and goes on as a branch called `name`.
    pub(super) fn extend(&mut self, name: &str) -> bool {
        let end = self.timeline().end();
        if !self.can_extend() || end.since(self.now()) >= END_MARGIN {
            return false;
        }
        let until = (end + end.since(SimTime::ZERO).max(EXTENSION)).min(END_MAX);
        let Some(longer) = replayed_until(self.timeline(), until) else { return false };
        let former = std::mem::replace(self.timeline_mut(), longer);
        if self.branches[self.current].given.is_some() {
            self.branch_off(former, name);
        }
        self.copy = None;
        let until = format!("\"{}\"", until.since(SimTime::ZERO));
        let text = &mut self.branches[self.current].text;
        *text = text.as_deref().and_then(|text| with_field(text, &["until"], &until));
        true
    }
}

/// The same timeline at the same moment, with another end.
fn replayed_until(timeline: &Timeline, until: SimTime) -> Option<Timeline> {
    let mut plan = Plan::clone(timeline.run().plan());
    plan.until = until;
    let options = Options { seed: Some(timeline.run().sim().seed()), observe: true };
    let mut longer = Timeline::new(Arc::new(plan), options).ok()?;
    // In their own order, since a write in flight is known by the number of its action.
    for (at, action) in timeline.actions().iter() {
        longer.seek(at.saturating_sub(Span::nanos(1)));
        longer.act(action.clone());
    }
    while !longer.go_on(Goal::Back(timeline.cursor()), u64::MAX) {}
    longer.take_bookmarks_of(timeline);
    Some(longer)
}
