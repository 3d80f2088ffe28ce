//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod course {
    pub use crate::course::course_note_corrections as correction;
    pub use crate::course::embedded_assets as shelf;
    pub use crate::course::exercise_attempt as attempt;
    pub use crate::course::exercise_author_checks as verify;
    pub use crate::course::exercise_revision as revision;
    pub use crate::course::exercise_schema as exercise;
    pub use crate::course::exercise_translation as english;
    pub use crate::course::grading as judge;
    pub use crate::course::learner_answers as answer;
    pub use crate::course::learner_program as program;
    pub use crate::course::learner_progress as progress;
    pub use crate::course::prediction_checks as questions;
    pub use crate::course::progress_recovery as salvage;
    pub use crate::course::ron_loader as read;
    pub use crate::course::scenario_translations as scenario_texts;
    pub use crate::course::solution_variants as variants;
    pub use crate::course::topic_to_run_table as row;
}
