//! The line above an exercise's task while the run is not open.

use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::dashboard::exercise_panel::ExercisePanelText;
use crate::ui_texts::dashboard::views::headlines::ViewHeadline;
use crate::ui_texts::incidents::IncidentText;

use super::Exercises;

impl Exercises {
    /// The exercise's result if it has one. Otherwise names the learner's files and the key that opens the run.
    pub(crate) fn status_line(&self, ui: &UiState) -> Text {
        let (words, ascii) = (ui.words(), ui.display.ascii);
        if let Some(headline) = self.finished_incident_headline(ui) {
            let role = if self.is_solved() { Role::Good } else { Role::Unknown };
            return Text::state(role, headline.says, ascii);
        } else if self.is_run_outdated(ui) {
            return Text::state(Role::Bad, words.text(ViewHeadline::NotRun), ascii);
        } else if self.is_solved() && !self.is_in_incident() {
            return Text::state(Role::Good, words.text(IncidentText::Solved), ascii);
        }
        let mut line = Text::default();
        if let Some(exercise) = self.exercise()
            && !self.has_questions()
            && !self.is_in_incident()
        {
            let paths = exercise.learner_paths();
            let names: Vec<&str> =
                paths.iter().filter_map(|path| path.rsplit('/').next()).collect();
            let files = words.fill(ExercisePanelText::FileName, &[("file", names.join(", "))]);
            line = line.and(Role::Title, format!("{files} "));
        }
        let key = [("key", words.key(Command::Panel))];
        line.and(Role::Faint, words.fill(ExercisePanelText::OpenRun, &key))
    }
}
