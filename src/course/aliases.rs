//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod course {
    pub use crate::CheckResult as Line;
    pub use crate::ExerciseAttempt as Attempt;
    pub use crate::ExerciseRecord as Record;
    pub use crate::ExerciseState as State;
    pub use crate::GradeReport as Verdict;
    pub use crate::GradedRun as Stretch;
    pub use crate::LearnerProgress as Progress;
    pub use crate::Submission as Work;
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
    pub use crate::grade_attempt as attempt;
    pub use crate::grade_extra_seeds as more_seeds;
    pub use crate::grade_submission as judge;
    pub use crate::load_embedded_exercise as exercise;
    pub use crate::load_submission as work;
}

pub(crate) mod chapter {
    pub use crate::chapter::{
        ChapterPassage as Passage, FrontMatter as Head, ScenarioBookmark as Moment,
    };
}

pub(crate) mod course_note_corrections {
    pub use crate::course_note_corrections::ClaimAccuracy as Verdict;
}

pub(crate) mod embedded_assets {
    pub use crate::embedded_assets::{
        COURSE_DIRS as PLACES, EmbeddedSources as Shelf, WORKSPACE_DIR as DESK,
        WorkspaceSources as Desk, is_custom as is_own, set_custom_course as add_own,
    };
    pub use crate::embedded_assets::{
        chapter_paths as chapters, exercise_file_path as path_of, quiz_paths as quizzes,
    };
}

pub(crate) mod exercise_attempt {
    pub use crate::exercise_attempt::grade_attempt as attempt;
    pub use crate::exercise_attempt::{
        ExerciseAttempt as Attempt, GradedRun as Stretch, grade_with_seed as on_seed,
    };
}

pub(crate) mod exercise_author_checks {
    pub use crate::exercise_author_checks::verify_custom_lessons as own_lessons;
    pub use crate::exercise_author_checks::verify_exercises as verify;
}

pub(crate) mod exercise_schema {
    pub use crate::exercise_schema::load_embedded_exercise as exercise;
    pub use crate::exercise_schema::{
        BilingualText as Both, EventCountQuery as Counted, ExerciseKind as Kind,
        ExerciseQuestion as Question, ExpectedAnswer as Truth, ExpectedOrder as Ordered,
        ExpectedText as Worded, FirstOccurrence as First, GradingCase as Case,
        MisconceptionCondition as When, ScenarioPart as Part, localized_exercise as spoken,
    };
}

pub(crate) mod exercise_translation {
    pub use crate::exercise_translation::{EnglishTranslation as English, load_english as english};
}

pub(crate) mod grading {
    pub use crate::grading::{
        CheckResult as Line, GradeReport as Verdict, Submission as Work, format_time as moment,
        grade_extra_seeds as more_seeds, grade_submission as judge, load_embedded as shelved,
        load_submission as work,
    };
}

pub(crate) mod learner_answers {
    pub use crate::learner_answers::{LearnerAnswer as Answer, LearnerAnswers as Answers};
}

pub(crate) mod learner_program {
    pub use crate::learner_program::{
        ControllerRole as Controller, PodArrival as Coming, ProgramQueryCallback as Ask,
        ProgramRole as Part, run_with_program as play,
    };
}

pub(crate) mod learner_progress {
    pub use crate::learner_progress::{
        ExerciseRecord as Record, ExerciseState as State, LearnerProgress as Progress,
    };
}

pub(crate) mod prediction_checks {
    pub use crate::prediction_checks::shuffled_options as offered;
}

pub(crate) mod progress_recovery {
    pub use crate::progress_recovery::{RecoveredProgress as Salvage, recover_progress as salvage};
}

pub(crate) mod quiz {
    pub use crate::quiz::chapter_quiz as of_chapter;
    pub use crate::quiz::{
        MultipleChoice as Choice, NumericAnswer as Number, QuizOption as Opt,
        localized_quiz as spoken,
    };
}

pub(crate) mod scenario_translations {
    pub use crate::scenario_translations::ScenarioTranslations as Texts;
}

pub(crate) mod topic_to_run_table {
    pub use crate::topic_to_run_table::TopicRow as Row;
}

pub(crate) mod ron_loader {
    pub use crate::ron_loader::render_load_errors as errors;
}
