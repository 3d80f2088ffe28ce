//! Limits an answer to the files that its student hands in, in every front end.

use crate::assets::embedded_assets::WorkspaceSources;
use crate::exercises::exercise_revision::workspace_path;
use crate::exercises::exercise_schema::Exercise;
use crate::scenario::source::{InMemorySources, ReadError, Sources};
use crate::simulation_texts::Key as _;

use super::grading_texts::GradingMessage;

/// Reads the learner's files only from the exercise's folder, and every other file from the course.
pub(super) struct AnswerFolder<'s> {
    pub(super) exercise: &'s Exercise,
    pub(super) workspace: &'s dyn Sources,
}

impl Sources for AnswerFolder<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let folder = workspace_path(self.exercise, "");
        if name.starts_with(&folder) && !name.contains("/.") {
            return self.workspace.read(name);
        }
        let course = WorkspaceSources { disk: &InMemorySources::new() };
        course.read(name).map_err(|_| {
            let args = [("folder", folder)];
            ReadError::Other(GradingMessage::OutsideFolder.fill(self.exercise.lang, &args))
        })
    }
}
