//! A live figure as a lesson step. Each digit key presses one of its buttons, and playback then shows the effect.
//!
//! Playback lasts 15 seconds of real time, or until an election is decided. An autoscaler's chart instead plays
//! until the scaling has finished, for at most eight virtual minutes.

use std::sync::Arc;

use crate::course::figure_steps::FigureStep;
use crate::course::lesson_steps::LessonStep;
use crate::dashboard::app::App;
use crate::dashboard::app::input::selection::PaneNavigation;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::fault_toggles::{self, FaultToggle, STEP_GAP};
use crate::dashboard::key_press::{Key, KeyPress};
use crate::dashboard::page_model::Role;
use crate::dashboard::picture::LayerKind;
use crate::dashboard::screen_model::{Focus, KeyHint};
use crate::dashboard::views::figure_models;
use crate::dashboard::views::raft_parts::RaftPart;
use crate::kernel::{SimTime, Span};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::figure_step::FigureStepText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;

use super::figure_card::{CardPart, FigureCard};
use super::guided_path::GuidedPath;
use super::{LessonContext, LessonNavigator};

/// How long the run goes on after the end of its scenario, as in the browser.
const RUN_EXTENSION: Span = Span::mins(30);

/// The buttons in the order of their digits: those of the figure, and then the repairs. A button of the figure
/// that has no target now is `None`, so that its digit never does something else.
pub(super) fn buttons(ui: &UiState, figure: &FigureStep) -> Vec<Option<FaultToggle>> {
    let Some(session) = &ui.session else { return Vec::new() };
    let cx = ui.view_context(session, Focus::Main);
    let applied_steps = fault_toggles::applied_steps(cx.run);
    let mut toggles = Vec::new();
    for switch in &figure.switches {
        toggles.push(fault_toggles::switch_toggle(switch, &applied_steps));
    }
    if figure.view.starts_with("raft") {
        let election = figure_models::figure_election_model(&cx);
        toggles.extend(fault_toggles::leader_toggles(&election, cx.lang));
        for (index, member) in election.seats.iter().enumerate() {
            toggles.push(fault_toggles::member_toggle(member, index, cx.lang));
        }
    } else if let Some(cluster) = figure_models::cluster_model(&cx, LayerKind::Machines) {
        toggles.extend(cluster.nodes().map(|node| fault_toggles::node_toggle(node, cx.lang)));
    }
    let find = |key: &String| toggles.iter().find(|toggle| toggle.key == *key).cloned();
    let mut buttons: Vec<_> = figure.buttons.iter().map(find).collect();
    toggles.retain(|toggle| toggle.repairs && !figure.buttons.contains(&toggle.key));
    buttons.extend(toggles.into_iter().map(Some));
    buttons
}

/// Whether Enter presses the first button instead of leaving the step.
fn awaits_first_press(ui: &UiState) -> bool {
    let Some(session) = &ui.session else { return false };
    session.timeline().actions().is_empty() && session.now() < session.last_figure_time()
}

/// Errors: a message that says why nothing was pressed.
fn press_button(ui: &mut UiState, figure: &FigureStep, digit: u32) -> Result<(), String> {
    let Some(session) = &mut ui.session else { return Ok(()) };
    // The key may be pressed before the run has been simulated up to the figure's start time.
    if session.now() < figure.still {
        session.stop();
        session.timeline_mut().seek(figure.still);
    }
    if session.now() >= session.last_figure_time() {
        return Err(ui.words().text(FigureStepText::RunOver));
    }
    let mut numbered = (1..).zip(buttons(ui, figure));
    let Some((_, Some(button))) = numbered.find(|(number, _)| *number == digit) else {
        return Err(ui.words().fill(FigureStepText::NoButton, &[("digit", digit.to_string())]));
    };
    let Some(session) = &mut ui.session else { return Ok(()) };
    session.stop();
    for step in &button.steps {
        session.perform_step(step, ui.display.lang)?;
        if button.steps.len() > 1 {
            let next = session.now() + STEP_GAP;
            session.timeline_mut().seek(next);
        }
    }
    (session.focus, session.explained, session.comparison) = (Focus::Main, None, None);
    session.panes.views.fill(PaneNavigation::default());
    session.show_scene_view(Some(&figure.view));
    session.play_aftermath(figure);
    Ok(())
}

fn shows_scaling(figure: &FigureStep) -> bool {
    figure.view == "metrics"
}

fn playback_speed(figure: &FigureStep) -> PlaybackSpeed {
    PlaybackSpeed::Hundredths((figure.pace.as_millis() / 10).max(1))
}

impl OpenScenario {
    /// The latest time that a figure plays to. It is just before the end of the run, where the views would show the
    /// verdict instead of the cluster.
    fn last_figure_time(&self) -> SimTime {
        self.timeline().end().saturating_sub(Span::millis(1))
    }

    fn play_aftermath(&mut self, figure: &FigureStep) {
        let until = self.now() + fault_toggles::aftermath_span(figure.pace, shows_scaling(figure));
        self.playback.stop_at = Some(until.min(self.last_figure_time()));
        self.playback.pace = playback_speed(figure);
        self.play();
    }

    /// Whether the only open page is the part of the Raft picture that a figure shows.
    pub(in crate::app) fn shows_part_of_figure(&self) -> bool {
        let [page] = self.panes.views[self.view].open_targets.as_slice() else { return false };
        self.usage.is_figure && self.comparison.is_none() && RaftPart::of_page(page).is_some()
    }
}

impl LessonNavigator {
    fn step_figure(&self) -> Option<&FigureStep> {
        let step = self.guide.as_ref()?.current_step();
        if let LessonStep::Figure(figure) = step { Some(figure) } else { None }
    }

    /// The index of the open step, if it is a figure.
    pub(crate) fn figure_step_index(&self) -> Option<usize> {
        self.step_figure()?;
        Some(self.guide.as_ref()?.step)
    }

    pub(super) fn begin_figure_step(&mut self, cx: &mut LessonContext<'_>, figure: &FigureStep) {
        // The prompt's earlier output is about another cluster.
        cx.kubectl.reset();
        self.open_step_scenario(cx.ui, &figure.scenario, RUN_EXTENSION);
        let Some(session) = &mut cx.ui.session else { return };
        // A figure does not need the unchanged run, so actions modify this branch instead of forking it.
        session.live.release_originals();
        (session.usage.is_scratch, session.usage.is_figure) = (true, true);
        session.playback.pace = playback_speed(figure);
        session.show_scene_view(Some(&figure.view));
        session.end_script_keeping_layer(figure.still);
        session.go_to_time(figure.still);
    }

    /// Starts playback after an action from the menu or the palette, as a button of the figure does.
    pub(in crate::app) fn play_figure_after_action(&self, ui: &mut UiState) {
        if let (Some(figure), Some(session)) = (self.step_figure(), &mut ui.session)
            && session.now() < session.last_figure_time()
        {
            session.play_aftermath(figure);
            // The headline tells what happened.
            ui.notice = None;
        }
    }

    /// Returns whether the open step is a figure and has handled the key.
    pub(super) fn handle_figure_key(
        &mut self,
        cx: &mut LessonContext<'_>,
        press: KeyPress,
    ) -> bool {
        let digit = if press.key == Key::Enter && awaits_first_press(cx.ui) {
            Some(1)
        } else {
            press.typed().and_then(|ch| ch.to_digit(10))
        };
        let command = cx.ui.keys.command_of(press);
        let (Some(figure), Some(session)) = (self.step_figure(), &mut cx.ui.session) else {
            return false;
        };
        if let Some(digit) = digit {
            if let Err(message) = press_button(cx.ui, figure, digit) {
                cx.ui.notify(Role::Warning, message);
            }
            return true;
        }
        if command == Some(Command::Out)
            && session.focus == Focus::Main
            && session.shows_part_of_figure()
        {
            self.leave_guided_path(cx);
            return true;
        }
        false
    }

    /// Once playback has paused, opens the result, and moves the stop time to the end of the figure so that the
    /// student can resume it. Returns whether the card has changed.
    pub(super) fn update_figure_step(&mut self, ui: &mut UiState) -> bool {
        let (Some(guide), Some(session)) = (&mut self.guide, &mut ui.session) else { return false };
        let lesson = Arc::clone(&guide.lesson);
        let Some(LessonStep::Figure(figure)) = lesson.steps.get(guide.step) else { return false };
        let previous = std::mem::replace(&mut guide.figure_result.updated_at, session.now());
        if !session.playback.playing {
            session.playback.stop_at = Some(session.last_figure_time());
        } else if shows_scaling(figure)
            && let Some(at) = fault_toggles::scaling_stop(session.timeline().run(), previous)
        {
            session.playback.stop_at =
                Some(session.playback.stop_at.map_or(at, |planned| planned.min(at)));
        }
        let had_result = !guide.figure_result.is_empty();
        if !guide.figure_result.update(session, ui.display.lang) {
            return false;
        }
        if !had_result && !guide.figure_result.is_empty() {
            // A warning about a digit that came too early is outdated now.
            ui.notice = None;
        }
        guide.page = FigureCard::new(ui, guide, figure).opening_page();
        true
    }
}

impl App {
    /// Runs a figure's playback to its next stop immediately, for a front end that has no real-time clock.
    pub fn settle_figure_step(&mut self) {
        while self.lessons.step_figure().is_some()
            && !self.is_served()
            && !self.is_at_prompt()
            && (self.is_playing() || self.is_chasing())
        {
            self.tick(Span::millis(200));
        }
    }
}

pub(super) fn figure_key_hints(
    ui: &UiState,
    guide: &GuidedPath,
    figure: &FigureStep,
) -> Vec<KeyHint> {
    let card = FigureCard::new(ui, guide, figure);
    let page = card.clamp(guide.page);
    let leads_to = |other: usize, part: CardPart| {
        card.part(other) == Some(part) && card.part(page) == Some(CardPart::Result)
    };
    let mut enter = ui.fixed_key_hint("Enter", GuidedPathText::BarContinue);
    if leads_to(page + 1, CardPart::Answer) {
        FigureStepText::BarAnswer.text(ui.display.lang).clone_into(&mut enter.word);
    } else if card.part(page + 1) == card.part(page) {
        FigureStepText::BarNextPage.text(ui.display.lang).clone_into(&mut enter.word);
    }
    let skip = ui.key_hint(Command::Skip, Some(GuidedPathText::BarSkip.pair()));
    let mut hints = Vec::new();
    if awaits_first_press(ui) {
        if let Some(Some(first)) = buttons(ui, figure).into_iter().next() {
            enter.word = first.label;
        }
        hints.extend(skip);
    } else {
        hints.extend(ui.key_hint(Command::Again, Some(FigureStepText::BarAgain.pair())));
        hints.extend(ui.key_hint(Command::Play, None));
        hints.extend(ui.key_hint(Command::Why, None));
        hints.extend(skip);
    }
    hints.insert(0, enter);
    let mut back = ui.fixed_key_hint("Backspace", GuidedPathText::BarBack);
    if leads_to(page.saturating_sub(1), CardPart::Question) {
        // The question may ask for more than one button, so the way back to it must fit a narrow bar.
        FigureStepText::BarQuestion.text(ui.display.lang).clone_into(&mut back.word);
        hints.insert(1, back);
    } else {
        hints.push(back);
    }
    if ui.session.as_ref().is_some_and(|session| session.focus != Focus::Main) {
        hints.splice(1..1, ui.key_hint(Command::Out, None));
    } else {
        hints.extend(ui.key_hint(Command::Out, Some(GuidedPathText::BarCourse.pair())));
    }
    hints.extend(ui.key_hint(Command::Kubectl, None));
    hints.extend(ui.key_hint(Command::Quit, None));
    hints
}
