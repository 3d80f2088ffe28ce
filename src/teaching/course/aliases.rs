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
    pub use crate::course::assets::course_note_corrections as correction;
    pub use crate::course::assets::embedded_assets as shelf;
    pub use crate::course::assets::ron_loader as read;
    pub use crate::course::assets::scenario_translations as scenario_texts;
    pub use crate::course::assets::topic_to_run_table as row;
    pub use crate::course::exercises::exercise_author_checks as verify;
    pub use crate::course::exercises::exercise_revision as revision;
    pub use crate::course::exercises::exercise_schema as exercise;
    pub use crate::course::exercises::exercise_translation as english;
    pub use crate::course::exercises::learner_answers as answer;
    pub use crate::course::exercises::solution_variants as variants;
    pub use crate::course::grader::exercise_attempt as attempt;
    pub use crate::course::grader::grading as judge;
    pub use crate::course::grader::learner_program as program;
    pub use crate::course::grader::prediction_checks as questions;
    pub use crate::course::saved_progress::learner_progress as progress;
    pub use crate::course::saved_progress::progress_recovery as salvage;
    pub use crate::grade_attempt as attempt;
    pub use crate::grade_extra_seeds as more_seeds;
    pub use crate::grade_submission as judge;
    pub use crate::load_embedded_exercise as exercise;
    pub use crate::load_submission as work;
}

pub(crate) mod chapter {
    pub use crate::lessons::chapter::{
        ChapterPassage as Passage, FrontMatter as Head, ScenarioBookmark as Moment,
    };
}

pub(crate) mod course_note_corrections {
    pub use crate::assets::course_note_corrections::ClaimAccuracy as Verdict;
}

pub(crate) mod directive_parser {
    pub use crate::lessons::directive_parser::{
        ChapterPart as Part, parse_all_directives as directives, split_args as words,
        split_chapter as parts,
    };
}

pub(crate) mod embedded_assets {
    pub use crate::assets::embedded_assets::{
        COURSE_DIRS as PLACES, EmbeddedSources as Shelf, WORKSPACE_DIR as DESK,
        WorkspaceSources as Desk, is_custom as is_own, set_custom_course as add_own,
    };
    pub use crate::assets::embedded_assets::{
        chapter_paths as chapters, exercise_file_path as path_of, quiz_paths as quizzes,
    };
}

pub(crate) mod exercise_attempt {
    pub use crate::grader::exercise_attempt::grade_attempt as attempt;
    pub use crate::grader::exercise_attempt::{
        ExerciseAttempt as Attempt, GradedRun as Stretch, grade_with_seed as on_seed,
    };
}

pub(crate) mod exercise_author_checks {
    pub use crate::exercises::exercise_author_checks::verify_custom_lessons as own_lessons;
    pub use crate::exercises::exercise_author_checks::verify_exercises as verify;
}

pub(crate) mod exercise_schema {
    pub use crate::exercises::exercise_schema::load_embedded_exercise as exercise;
    pub use crate::exercises::exercise_schema::{
        BilingualText as Both, EventCountQuery as Counted, ExerciseKind as Kind,
        ExerciseQuestion as Question, ExpectedAnswer as Truth, ExpectedOrder as Ordered,
        ExpectedText as Worded, FirstOccurrence as First, GradingCase as Case,
        MisconceptionCondition as When, ScenarioPart as Part, localized_exercise as spoken,
    };
}

pub(crate) mod exercise_translation {
    pub use crate::exercises::exercise_translation::{
        EnglishTranslation as English, load_english as english,
    };
}

pub(crate) mod grading {
    pub use crate::grader::grading::{
        CheckResult as Line, GradeReport as Verdict, Submission as Work, format_time as moment,
        grade_extra_seeds as more_seeds, grade_submission as judge, load_embedded as shelved,
        load_submission as work,
    };
}

pub(crate) mod learner_answers {
    pub use crate::exercises::learner_answers::{
        LearnerAnswer as Answer, LearnerAnswers as Answers,
    };
}

pub(crate) mod learner_program {
    pub use crate::grader::learner_program::{
        ControllerRole as Controller, PodArrival as Coming, ProgramQueryCallback as Ask,
        ProgramRole as Part, run_with_program as play,
    };
}

pub(crate) mod learner_progress {
    pub use crate::saved_progress::learner_progress::{
        ExerciseRecord as Record, ExerciseState as State, LearnerProgress as Progress,
    };
}

pub(crate) mod prediction_checks {
    pub use crate::grader::prediction_checks::shuffled_options as offered;
}

pub(crate) mod progress_recovery {
    pub use crate::saved_progress::progress_recovery::{
        RecoveredProgress as Salvage, recover_progress as salvage,
    };
}

pub(crate) mod quiz {
    pub use crate::lessons::quiz::chapter_quiz as of_chapter;
    pub use crate::lessons::quiz::{
        MultipleChoice as Choice, NumericAnswer as Number, QuizOption as Opt,
        localized_quiz as spoken,
    };
}

pub(crate) mod scenario_translations {
    pub use crate::assets::scenario_translations::ScenarioTranslations as Texts;
}

pub(crate) mod topic_to_run_table {
    pub use crate::assets::topic_to_run_table::TopicRow as Row;
}

pub(crate) mod ron_loader {
    pub use crate::assets::ron_loader::render_load_errors as errors;
}
