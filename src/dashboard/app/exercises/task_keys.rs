//! The key bar of an exercise's task panel.

use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::paging;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::key_press::Press;
use crate::dashboard::screen_model::Hint;
use crate::texts::dashboard::command_labels;
use crate::texts::dashboard::general::Say;
use crate::texts::{Key as _, Pair};

use super::Exercises;

impl Exercises {
    /// The keys of the task panel.
    pub(crate) fn task_bar(
        &self,
        ui: &UiState,
        key_hint: impl Fn(Command, Option<Pair>) -> Option<Hint>,
    ) -> Vec<Hint> {
        let mut own = Vec::new();
        // Enter always answers; what is solved is followed by the next exercise.
        let enter = match (self.is_solved(), self.has_answers()) {
            (true, _) => command_labels::NEXT_BAR,
            (false, true) => command_labels::ANSWER_BAR,
            (false, false) if self.is_in_incident() => {
                crate::texts::incidents::Incidents::Bar.pair()
            }
            (false, false) => command_labels::EDIT_BAR,
        };
        // Enter waits while the further seeds are played.
        let key = if self.confirming(ui).is_some() { Command::Edit } else { Command::In };
        own.extend([(key, Some(enter)), (Command::Hint, None)]);
        // Only keys that lead somewhere here.
        if ui.stage.is_some() && !self.is_sealed() {
            if !self.has_answers() && !self.is_in_incident() {
                own.push((Command::Kubectl, None));
            }
            own.push((Command::Panel, None));
            own.push((
                Command::Goto,
                self.means_a_moment(ui).then_some(command_labels::VIOLATION_BAR),
            ));
            own.push((Command::Play, None));
            if !self.has_answers() && self.has_failed(ui) {
                own.push((Command::Why, None));
            }
            if self.may_pass_elsewhere(ui) {
                own.push((Command::Compare, None));
            }
        }
        if self.has_answers() {
            own.push((Command::Edit, Some(command_labels::EDIT_BAR)));
        }
        own.push((Command::Exercises, None));
        if self.is_done() {
            own.push((Command::Solution, Some(command_labels::SOLUTION_BAR)));
        }
        let rest = [Command::Again, Command::Palette, Command::Quit];
        own.extend(rest.map(|command| {
            (command, (command == Command::Again).then_some(command_labels::AGAIN_BAR))
        }));
        let all = own.into_iter().filter_map(|(command, word)| key_hint(command, word));
        let mut all: Vec<Hint> = all.collect();
        if paging::overflows(&self.task_page(ui), ui.look.size) {
            all.insert(all.len().min(1), ui.fixed("↑↓", Say::BarRead));
        }
        all
    }

    /// Whether the open exercise is solved, and nothing else waits for Enter.
    pub(crate) fn leads_on_from_exercise(&self, ui: &UiState, kubectl: &Prompt) -> bool {
        let is_typing = kubectl.is_in_kubectl(ui) && !kubectl.line().is_empty();
        self.is_solved() && ui.overlay.is_none() && !is_typing
    }

    pub(crate) fn leaves_task(&self, ui: &UiState, press: Press) -> bool {
        self.is_in_task(ui) && !ui.is_playing() && ui.keys.command_of(press) == Some(Command::Out)
    }
}
