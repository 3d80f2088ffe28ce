//! The key bar of an exercise's task panel.

use crate::cluster::ElectionGroup;
use crate::course::Exercise;
use crate::course::exercise_schema::ExpectedAnswer;
use crate::dashboard::app::kubectl_prompt::KubectlPrompt;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::playback::playback_controls::PlaybackSpeed;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::paging;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::KeyPress;
use crate::dashboard::screen_model::KeyHint;
use crate::dashboard::views::VIEWS;
use crate::dashboard::views::elections::{Election, result_times};
use crate::kernel::{SimTime, Span};
use crate::ui_texts::dashboard::command_labels;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, LocalizedText};

use super::Exercises;

/// The wall-clock duration of the playback that follows a prediction.
const PLAYBACK_SECONDS: u64 = 12;
/// How long before the first step a playback begins that skips the start of the cluster.
const LEAD_IN: Span = Span::secs(5);

/// Where the playback after a prediction begins. The Raft view stops at every election, so it begins after the
/// cluster's first one: at the next election if a question counts elections, and else before the first step.
fn playback_start(session: &mut OpenScenario, exercise: &Exercise) -> SimTime {
    let first_step = session.timeline().run().plan().steps.iter().map(|step| step.at).min();
    let Some(first_step) = first_step.filter(|_| VIEWS[session.view].id == "raft") else {
        return SimTime::ZERO;
    };
    let asks_about_election = exercise.questions.iter().any(
        |question| matches!(&question.is, ExpectedAnswer::Measure(name) if name == "elections"),
    );
    if asks_about_election {
        let end = session.timeline().end();
        session.timeline_mut().seek(end);
        let result =
            result_times(session.observation(), ElectionGroup::Etcd).find(|at| *at > first_step);
        if let Some(result) = result {
            session.timeline_mut().seek(result);
            return Election::shown(session.observation()).phase.opened;
        }
    }
    first_step.saturating_sub(LEAD_IN)
}

impl Exercises {
    pub(crate) fn task_key_hints(
        &self,
        ui: &UiState,
        key_hint: impl Fn(Command, Option<LocalizedText>) -> Option<KeyHint>,
    ) -> Vec<KeyHint> {
        let mut entries = Vec::new();
        // The Enter key lets the learner answer the exercise. Once the exercise is solved, it opens the next
        // one.
        let enter = match (self.is_solved(), self.has_questions()) {
            _ if self.is_review_selected(ui) => crate::course::review::ReviewText::RetryKey.pair(),
            (true, _) if self.has_unplayed_run() => ExercisePanelText::PlayRun.pair(),
            (true, _) => command_labels::NEXT_BAR,
            (false, true) => command_labels::ANSWER_BAR,
            (false, false) if self.is_in_incident() => {
                crate::ui_texts::incidents::IncidentText::Bar.pair()
            }
            (false, false) => command_labels::EDIT_BAR,
        };
        // Enter is disabled while the additional seeds run.
        let key = if self.seed_check_status(ui).is_some() { Command::Edit } else { Command::In };
        if self.are_letters_answers(ui) {
            let keys = ui.fixed_key_hint("Esc", ExercisePanelText::BarKeys);
            let read = ui.fixed_key_hint("↑↓", DashboardText::BarRead);
            let views = key_hint(Command::Panel, None).filter(|_| ui.session.is_some());
            let play = key_hint(Command::Play, None).filter(|_| ui.session.is_some());
            let hints = [key_hint(key, Some(enter)), Some(keys), views, Some(read), play];
            return hints.into_iter().flatten().collect();
        }
        entries.extend([(key, Some(enter)), (Command::Hint, None)]);
        // List only the keys that currently have an effect.
        if ui.session.is_some() && !self.are_views_locked() {
            if !self.has_questions() && !self.is_in_incident() {
                entries.push((Command::Kubectl, None));
            }
            entries.push((Command::Panel, None));
            entries.push((
                Command::Goto,
                self.selected_check_has_time(ui).then_some(command_labels::VIOLATION_BAR),
            ));
            entries.push((Command::Play, None));
            if !self.has_questions() && self.has_selected_check_failed(ui) {
                entries.push((Command::Why, None));
            }
            if self.may_pass_on_other_seed(ui) {
                entries.push((Command::Compare, None));
            }
        }
        if self.has_questions() {
            entries.push((Command::Edit, Some(command_labels::EDIT_BAR)));
        }
        entries.push((Command::Exercises, None));
        if self.is_done() {
            entries.push((Command::Solution, Some(command_labels::SOLUTION_BAR)));
        }
        let rest = [Command::Again, Command::Palette, Command::Quit];
        entries.extend(rest.map(|command| {
            (command, (command == Command::Again).then_some(command_labels::AGAIN_BAR))
        }));
        let hints = entries.into_iter().filter_map(|(command, label)| key_hint(command, label));
        let mut hints: Vec<KeyHint> = hints.collect();
        if paging::may_overflow_screen(&self.task_page(ui), ui.display.size) {
            hints.insert(hints.len().min(1), ui.fixed_key_hint("↑↓", DashboardText::BarRead));
        }
        hints
    }

    /// Whether the open exercise is solved and no overlay or prompt would consume Enter.
    pub(crate) fn can_advance_from_exercise(&self, ui: &UiState, kubectl: &KubectlPrompt) -> bool {
        let is_typing = kubectl.has_keyboard_focus(ui)
            && (kubectl.is_reading() || !kubectl.input_line().is_empty());
        let is_pending = self.is_review_selected(ui) || self.has_unplayed_run();
        self.is_solved() && ui.overlay.is_none() && !is_typing && !is_pending
    }

    pub(super) fn has_unplayed_run(&self) -> bool {
        self.exercise_session.as_ref().is_some_and(|session| session.has_unplayed_run)
    }

    /// Plays back the run after the learner has answered a prediction. Returns false if there is no run to
    /// play.
    pub(crate) fn play_predicted_run(&mut self, ui: &mut UiState) -> bool {
        let (Some(exercise_session), Some(session)) = (&mut self.exercise_session, &mut ui.session)
        else {
            return false;
        };
        if !std::mem::take(&mut exercise_session.has_unplayed_run) {
            return false;
        }
        let start = playback_start(session, &exercise_session.exercise);
        session.timeline_mut().seek(start);
        session.playback.pace = PlaybackSpeed::Hundredths(
            (session.timeline().end().as_secs() * 100 / PLAYBACK_SECONDS).max(100),
        );
        session.play();
        session.reading.is_run_open = true;
        ui.focus_run_if_narrow();
        true
    }

    pub(crate) fn is_leave_task_key(&self, ui: &UiState, press: KeyPress) -> bool {
        self.is_task_focused(ui)
            && !ui.is_playing()
            && ui.keys.command_of(press) == Some(Command::Out)
    }
}
