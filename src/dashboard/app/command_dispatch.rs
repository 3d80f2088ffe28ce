//! Executes each dashboard command.

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::Role;
use crate::dashboard::theme::Theme;
use crate::texts::dashboard::exercise_panel::Task;
use crate::texts::dashboard::general::Say;
use crate::texts::{Key as _, Lang};

use super::lessons::Lessons;
use super::{App, Effect};

impl App {
    /// Does what a command says.
    pub fn command(&mut self, command: Command) {
        if self.exercises.refuses_in_incident(&mut self.ui, command) {
            return;
        }
        let is_in_task = self.exercises.is_in_task(&self.ui);
        match command {
            Command::Quit => self.ui.effects.push(Effect::Quit),
            Command::Help => self.ui.ask_help(),
            Command::Palette => self.ui.ask_palette(),
            Command::Theme => self.next_theme(),
            Command::Ascii => self.ui.look.ascii = !self.ui.look.ascii,
            Command::Motion => self.turn_motion(),
            Command::Projector => self.turn_projector(),
            Command::Language => self.switch_language(),
            Command::Skip if self.lessons.is_active() => self.with_lessons(Lessons::skip_step),
            Command::Lessons if self.lessons.is_active() => self.with_lessons(Lessons::leave_path),
            Command::Up if self.is_at_prompt() => self.kubectl.scroll_kubectl(1),
            Command::Down if self.is_at_prompt() => self.kubectl.scroll_kubectl(-1),
            Command::StopServing => self.ask_to_stop_serving(),
            Command::Up => self.step_lines(-1),
            Command::Down => self.step_lines(1),
            Command::In | Command::Details => self.go_in(),
            Command::Hint if self.exercises.is_open() => self.exercises.next_hint(&mut self.ui),
            Command::Hint => self.hint(),
            Command::Exercises => self.exercises.ask_exercises(&mut self.ui),
            Command::Edit => self.exercises.edit(&mut self.ui, &mut self.kubectl),
            Command::Again => self.exercises.ask_again(&mut self.ui),
            Command::Solution => self.exercises.show_solution(&mut self.ui),
            Command::Skip => self.exercises.skip(&mut self.ui, &mut self.kubectl),
            Command::Goto | Command::Why | Command::Compare | Command::Out if is_in_task => {
                self.task_command(command);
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
            | Command::Save => self.stage_command(command),
        }
    }

    /// In the task panel these commands refer to the verdict, where it has something to show.
    fn task_command(&mut self, command: Command) {
        let App { ui, exercises, .. } = self;
        if command == Command::Goto && exercises.means_a_moment(ui) {
            exercises.go_to_meant(ui);
        } else if command == Command::Why && exercises.has_failed(ui) {
            exercises.why_meant(ui);
        } else if command == Command::Compare && exercises.may_pass_elsewhere(ui) {
            exercises.compare_with_passing(ui);
        } else if command == Command::Out {
            self.leave_task();
        } else {
            self.stage_command(command);
        }
    }

    fn switch_language(&mut self) {
        self.ui.look.lang = match self.ui.look.lang {
            Lang::Tr => Lang::En,
            Lang::En => Lang::Tr,
        };
        self.with_lessons(Lessons::translate_path);
        self.exercises.translate_exercise(&mut self.ui, &mut self.kubectl);
    }

    fn next_theme(&mut self) {
        let lang = self.ui.look.lang;
        self.ui.look.theme = self.ui.look.theme.next();
        let name = self.ui.look.theme.name.template(lang);
        self.tell(Role::Accent, Say::ThemeIs.fill(lang, &[("name", name)]));
    }

    /// Keeps the picture still, or lets it move again.
    fn turn_motion(&mut self) {
        self.ui.look.still = !self.ui.look.still;
        let say = if self.ui.look.still { Say::MotionOff } else { Say::MotionOn };
        self.tell(Role::Accent, say.text(self.ui.look.lang));
    }

    /// For a room full of people, and back.
    fn turn_projector(&mut self) {
        let say = if let Some(usual) = self.ui.look.projector.take() {
            self.ui.look.theme = usual;
            Say::ProjectorOff
        } else {
            self.ui.look.projector = Some(self.ui.look.theme);
            if self.ui.look.theme.has_colours() {
                self.ui.look.theme = Theme::projected();
            }
            if let Some(stage) = self.ui.stage.as_mut().filter(|stage| stage.view != 0) {
                stage.show(0);
            }
            Say::ProjectorOn
        };
        self.tell(Role::Accent, say.text(self.ui.look.lang));
    }

    /// What needs an open scenario.
    fn stage_command(&mut self, command: Command) {
        let lang = self.ui.look.lang;
        let working = self.exercises.is_open();
        let Some(stage) = &mut self.ui.stage else {
            let none = if working { Task::NoRunNow.text(lang) } else { Say::OpenFirst.text(lang) };
            self.tell(Role::Unknown, none);
            return;
        };
        match command {
            Command::Play => self.ui.play(),
            Command::Forward => stage.forward(),
            Command::Back => stage.back(),
            Command::NextFact => stage.next_fact(),
            Command::PreviousFact => stage.previous_fact(),
            Command::Later => stage.go_by(10),
            Command::Earlier => stage.go_by(-10),
            Command::Begin => stage.go_begin(),
            Command::End => stage.go_end(),
            Command::Faster => stage.change_pace(1),
            Command::Slower => stage.change_pace(-1),
            Command::View(view) => stage.show(view),
            Command::LastView => stage.show_last(),
            Command::List => {
                if !stage.show_list() {
                    self.tell(Role::Unknown, Say::NoList.text(lang));
                }
            }
            Command::Layer => self.ui.next_layer(),
            Command::Panel => self.next_panel().into_iter().for_each(|next| self.look_into(next)),
            Command::NextMatch => self.ui.match_on(true),
            Command::PreviousMatch => self.ui.match_on(false),
            Command::Out => self.go_out(),
            Command::Lessons => self.close(),
            Command::Why => self.why(),
            Command::Raw => self.raw(),
            Command::Goto => self.ui.ask_goto(),
            Command::Filter => self.ui.ask_filter(),
            Command::Mark => self.ui.ask_mark(),
            Command::Marks => self.ui.ask_marks(),
            Command::Compare => self.ui.ask_compare(),
            Command::Fork => self.ui.ask_fork(),
            Command::Branches => self.ui.ask_branches(),
            Command::Menu => self.ask_menu(),
            Command::Seeds => self.ui.ask_seeds(),
            Command::Save => self.ui.ask_save(),
            Command::Kubectl => {
                self.kubectl.open_kubectl(&self.ui, self.exercises.prompt_greeting())
            }
            Command::Serve => self.ask_to_serve(),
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
