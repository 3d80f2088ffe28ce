//! Executes each dashboard command.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::Focus;
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, Lang};

use crate::dashboard::app::lecture::Direction;
use crate::dashboard::app::lessons::LessonNavigator;
use crate::dashboard::app::{App, HostEffect};

impl App {
    /// Executes a dashboard command.
    pub fn command(&mut self, command: Command) {
        if self.exercises.reject_if_forbidden_in_incident(&mut self.ui, command) {
            return;
        }
        let is_in_task = self.exercises.is_task_focused(&self.ui);
        let is_in_exercise = self.exercises.is_open();
        let is_in_lesson = self.lessons.is_active();
        match command {
            Command::Quit => self.ui.effects.push(HostEffect::Quit),
            Command::Help => self.ui.open_help(),
            Command::Palette => self.ui.open_command_palette(),
            Command::Theme => self.cycle_theme(),
            Command::Ascii => self.ui.display.ascii = !self.ui.display.ascii,
            Command::Motion => self.toggle_animation(),
            Command::Projector => self.toggle_projector_mode(),
            Command::Language => self.switch_language(),
            Command::Skip if is_in_lesson => self.with_lessons(LessonNavigator::skip_step),
            Command::Lessons if is_in_lesson => {
                self.with_lessons(LessonNavigator::leave_guided_path)
            }
            Command::Up if self.is_at_prompt() => self.kubectl.scroll_output(1),
            Command::Down if self.is_at_prompt() => self.kubectl.scroll_output(-1),
            Command::StopServing => self.request_server_stop(),
            Command::Up => self.move_selection(-1),
            Command::Down => self.move_selection(1),
            Command::In | Command::Details => self.open_selection(),
            Command::Hint if is_in_exercise => self.exercises.show_next_hint(&mut self.ui),
            Command::Hint => self.show_screen_hint(),
            Command::Exercises => self.exercises.open_exercise_list(&mut self.ui),
            Command::Edit => self.exercises.edit_exercise_file(&mut self.ui, &mut self.kubectl),
            Command::Again => self.begin_again(),
            Command::Solution => self.exercises.show_solution(&mut self.ui),
            Command::Skip => self.exercises.skip_exercise(&mut self.ui, &mut self.kubectl),
            Command::Goto | Command::Why | Command::Compare | Command::Out if is_in_task => {
                self.handle_task_command(command);
            }
            Command::Play
            | Command::Forward
            | Command::Back
            | Command::NextFact
            | Command::PreviousFact
            | Command::Later
            | Command::Earlier
            | Command::Begin
            | Command::End
            | Command::Faster
            | Command::Slower
            | Command::Goto
            | Command::Out
            | Command::View(_)
            | Command::LastView
            | Command::List
            | Command::Layer
            | Command::Panel
            | Command::Filter
            | Command::NextMatch
            | Command::PreviousMatch
            | Command::Mark
            | Command::Marks
            | Command::Why
            | Command::Compare
            | Command::Fork
            | Command::Branches
            | Command::Raw
            | Command::Menu
            | Command::Lessons
            | Command::Seeds
            | Command::Kubectl
            | Command::Serve
            | Command::Save => self.execute_run_command(command),
        }
    }

    /// In the task panel, these commands act on the verdict when applicable.
    fn handle_task_command(&mut self, command: Command) {
        let App { ui, exercises, .. } = self;
        if command == Command::Goto && exercises.selected_check_has_time(ui) {
            exercises.go_to_selected_check(ui);
        } else if command == Command::Why && exercises.has_selected_check_failed(ui) {
            exercises.explain_selected_check(ui);
        } else if command == Command::Compare && exercises.may_pass_on_other_seed(ui) {
            exercises.compare_with_passing_seed(ui);
        } else if command == Command::Out {
            self.leave_task();
        } else {
            self.execute_run_command(command);
        }
    }

    /// Starts the open kubectl step, figure or exercise again.
    fn begin_again(&mut self) {
        match self.lessons.kubectl_step_index().or(self.lessons.figure_step_index()) {
            Some(step) => self.with_lessons(|lessons, cx| lessons.open_step(cx, step)),
            None => self.exercises.confirm_reset(&mut self.ui),
        }
    }

    fn switch_language(&mut self) {
        self.ui.display.lang = match self.ui.display.lang {
            Lang::Tr => Lang::En,
            Lang::En => Lang::Tr,
        };
        self.with_lessons(LessonNavigator::reload_lesson_language);
        self.exercises.translate_exercise(&mut self.ui, &mut self.kubectl);
    }

    fn cycle_theme(&mut self) {
        let lang = self.ui.display.lang;
        self.ui.display.theme = self.ui.display.theme.next();
        let name = self.ui.display.theme.name.template(lang);
        self.tell(Role::Accent, DashboardText::ThemeIs.fill(lang, &[("name", name)]));
    }

    fn toggle_animation(&mut self) {
        self.ui.display.still = !self.ui.display.still;
        let message =
            if self.ui.display.still { DashboardText::MotionOff } else { DashboardText::MotionOn };
        self.tell(Role::Accent, message.text(self.ui.display.lang));
    }

    /// Executes a command that needs an open scenario. In an exercise it also opens the run, so that its effect
    /// is visible. On a narrow screen, returning to the task closes the run.
    fn execute_run_command(&mut self, command: Command) {
        if self.ui.try_search_command(command) {
            return;
        }
        let was_in_task = self.exercises.is_task_focused(&self.ui);
        self.execute_session_command(command);
        let is_closed = !was_in_task && self.ui.is_screen_narrow();
        // The prompt covers the task, and has its own clock.
        if let Some(session) = &mut self.ui.session
            && command != Command::Kubectl
        {
            session.reading.is_run_open = session.focus != Focus::Task || !is_closed;
        }
    }

    fn toggle_list(&mut self) {
        let has_list = self.ui.session.as_mut().is_some_and(|session| session.toggle_list());
        if !has_list {
            self.tell(Role::Unknown, DashboardText::NoList.text(self.ui.display.lang));
        }
    }

    fn execute_session_command(&mut self, command: Command) {
        let lang = self.ui.display.lang;
        let in_exercise = self.exercises.is_open();
        let is_projected = self.ui.display.projector.is_some();
        let Some(session) = &mut self.ui.session else {
            let message = match in_exercise {
                true => ExercisePanelText::NoRunNow.text(lang),
                false => DashboardText::OpenFirst.text(lang),
            };
            return self.tell(Role::Unknown, message);
        };
        match command {
            Command::Play => self.ui.toggle_playback(),
            Command::Forward => session.step_forward(),
            Command::Back => session.step_back(),
            Command::NextFact if is_projected => self.move_to_stop(Direction::Next),
            Command::PreviousFact if is_projected => self.move_to_stop(Direction::Previous),
            Command::NextFact => session.step_to_next_fact(),
            Command::PreviousFact => session.seek_to_previous_fact(),
            Command::Later => session.skip_seconds(10),
            Command::Earlier => session.skip_seconds(-10),
            Command::Begin => session.go_to_start(),
            Command::End => session.go_to_end(),
            Command::Faster => session.change_speed(1),
            Command::Slower => session.change_speed(-1),
            Command::View(view) => session.show_view(view),
            Command::LastView => session.show_previous_view(),
            Command::List => self.toggle_list(),
            Command::Layer => self.ui.open_next_layer(),
            Command::Panel => self.next_panel().into_iter().for_each(|next| self.focus_panel(next)),
            Command::NextMatch => self.ui.seek_to_match(true),
            Command::PreviousMatch => self.ui.seek_to_match(false),
            Command::Out => self.navigate_back(),
            Command::Lessons => self.close_scenario(),
            Command::Why => self.explain_selection(),
            Command::Raw => self.show_yaml(),
            Command::Goto => self.ui.open_goto_prompt(),
            Command::Filter => self.ui.open_filter_prompt(),
            Command::Mark => self.ui.open_bookmark_prompt(),
            Command::Marks => self.ui.open_bookmark_list(),
            Command::Compare => self.ui.open_compare_menu(),
            Command::Fork => self.open_fork(),
            Command::Branches => self.ui.open_branch_menu(),
            Command::Menu => self.open_action_menu(),
            Command::Seeds => self.ui.open_seeds_prompt(),
            Command::Save => self.ui.open_save_prompt(),
            Command::Kubectl => {
                self.kubectl.open_kubectl(&self.ui, self.exercises.prompt_greeting())
            }
            Command::Serve => self.request_server_start(),
            Command::Quit
            | Command::Help
            | Command::Palette
            | Command::Theme
            | Command::Ascii
            | Command::Motion
            | Command::Projector
            | Command::Language
            | Command::Up
            | Command::Down
            | Command::In
            | Command::Details
            | Command::Hint
            | Command::Exercises
            | Command::Edit
            | Command::Again
            | Command::Solution
            | Command::StopServing
            | Command::Skip => {}
        }
    }
}
