//! `prova learn --repair`: rebuilds the progress file from what is still readable.
//!
//! Three sources are used, in order: the current progress, the backups of corrupt files, and the learner's
//! exercise files. A record replaces only a worse one, so repairing is idempotent and always safe.

use crate::course::embedded_assets::{self, WorkspaceSources};
use crate::course::exercise_attempt::{MORE_SEEDS, first_seed};
use crate::course::exercise_schema::{Exercise, localized_exercise};
use crate::course::learner_progress::{ExerciseRecord, ExerciseState, LearnerProgress};
use crate::course::progress_recovery::recover_progress;
use crate::course::{grade_extra_seeds, grade_submission, load_submission};
use crate::kernel::OrderedMap;

use crate::ui_texts::course::CourseMessage;
use crate::ui_texts::learn_line_mode::LineModeText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::learn_subcommands::state_label;
use crate::cli::exercises::learner_workspace::{self, PROGRESS_FILE};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// The source of a recovered record.
enum RecordSource {
    /// The backup of a corrupt progress file.
    Backup(String),
    /// The learner's exercise file, which was regraded.
    Workspace(String),
}

#[derive(Default)]
struct RepairedProgress {
    progress: LearnerProgress,
    /// The source of each improved record, by exercise id.
    origins: OrderedMap<String, RecordSource>,
    /// The ID of each unreadable record, paired with the name of the file that contained it.
    lost: Vec<(String, String)>,
}

impl RepairedProgress {
    /// Recovers the readable records from a backup.
    fn recover_from_backup(&mut self, name: &str, bytes: &[u8]) {
        let salvaged = recover_progress(name, bytes);
        for (id, record) in salvaged.progress.exercises {
            if self.progress.take_better(&id, record) {
                self.origins.insert(id, RecordSource::Backup(name.to_owned()));
            }
        }
        self.progress.take_rest(&salvaged.progress.rest);
        self.lost.extend(salvaged.lost.into_iter().map(|id| (id, name.to_owned())));
    }

    /// Recovers a record by grading the learner's file.
    ///
    /// Errors: the exercise is invalid.
    fn recover_from_workspace(&mut self, exercise: &Exercise, lang: Lang) -> Result<(), String> {
        let id = &exercise.id;
        if self.progress.state(id) == ExerciseState::Done || !learner_workspace::is_edited(exercise)
        {
            return Ok(());
        }
        let existing = self.progress.exercises.get(id).cloned().unwrap_or_default();
        if self.progress.take_better(id, regrade(exercise, existing, lang)?) {
            self.origins.insert(
                id.clone(),
                RecordSource::Workspace(
                    exercise.graded_files(&AnswerSources::new(exercise)).join(", "),
                ),
            );
        }
        Ok(())
    }
}

/// Rebuilds the progress file.
///
/// Errors: the exit code, after reporting a file error.
pub(crate) fn repair_progress(screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    let lang = screen.lang;
    let (progress, backup) =
        learner_workspace::load_or_recover_progress().map_err(|error| error.report(screen))?;
    if let Some(backup) = backup {
        screen.error(
            &LineModeText::Aside.fill(lang, &[("file", PROGRESS_FILE), ("aside", backup.as_str())]),
        );
    }
    let mut repaired = RepairedProgress { progress, ..RepairedProgress::default() };
    let existing = repaired.progress.clone();
    for name in learner_workspace::list_corrupt_backups().map_err(|error| error.report(screen))? {
        let readable = |bytes: Vec<u8>| {
            crate::cli::output::newer_format_files::check_progress_version(&name, &bytes)
                .map(|()| bytes)
        };
        match learner_workspace::read_bytes(&name).and_then(readable) {
            Ok(bytes) => repaired.recover_from_backup(&name, &bytes),
            // Continue: other backups may have the same records.
            Err(error) => {
                error.report(screen);
            }
        }
    }
    for id in embedded_assets::exercise_ids() {
        let Some(exercise) = localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value)
        else {
            continue;
        };
        if let Err(error) = repaired.recover_from_workspace(&exercise, lang) {
            screen.error(&format!("{id}: {}", CourseMessage::Broken.fill(lang, &[("why", error)])));
        }
    }
    if !repaired.origins.is_empty() {
        learner_workspace::merge_progress(&repaired.progress)
            .map_err(|error| error.report(screen))?;
    }
    print_summary(&repaired, &existing, screen);
    Ok(CliExit::Success)
}

/// Regrades the learner's file to rebuild its progress record, which shows the exercise as either solved or
/// attempted.
fn regrade(
    exercise: &Exercise,
    existing: ExerciseRecord,
    lang: Lang,
) -> Result<ExerciseRecord, String> {
    let (disk, name) = (AnswerSources::new(exercise), exercise.desk_file());
    let fresh = existing.state == ExerciseState::New;
    let state = if fresh { ExerciseState::Tried } else { existing.state };
    let loaded = load_submission(exercise, &name, &WorkspaceSources { disk: &disk });
    // An invalid file still shows that the exercise was started.
    let Some(submission) = loaded.value else { return Ok(ExerciseRecord { state, ..existing }) };
    let verdict = grade_submission(exercise, &submission, first_seed(exercise), lang)?;
    let seeds = if verdict.passed() {
        Some(grade_extra_seeds(exercise, &submission, MORE_SEEDS)?)
    } else {
        None
    };
    let solved = seeds.and_then(|(passed, failed_seed)| failed_seed.is_none().then_some(passed));
    if solved.is_none() && !fresh {
        return Ok(existing);
    }
    let mut scratch = LearnerProgress::default();
    scratch
        .exercises
        .insert(exercise.id.clone(), ExerciseRecord { attempts: 0, ..existing.clone() });
    scratch.tried(&exercise.id, &submission, &verdict);
    if let Some(passed) = solved {
        scratch.solved(&exercise.id, &exercise.learner_text(&disk), passed);
    }
    let record = std::mem::take(scratch.of(&exercise.id));
    // The real number of earlier attempts is unknown.
    let attempts = existing.attempts.max(record.attempts);
    let state = if solved.is_some() { ExerciseState::Done } else { state };
    Ok(ExerciseRecord { state, attempts, ..record })
}

/// Prints a line for each recovered or unreadable record, and a total.
fn print_summary(repaired: &RepairedProgress, existing: &LearnerProgress, screen: &mut CliScreen) {
    let lang = screen.lang;
    for (id, origin) in &repaired.origins {
        let state = repaired.progress.state(id);
        let (key, file) = match origin {
            RecordSource::Backup(name) => (LineModeText::FromAside, name),
            RecordSource::Workspace(name) if state == ExerciseState::Done => {
                (LineModeText::FromSolved, name)
            }
            RecordSource::Workspace(name) => (LineModeText::FromTried, name),
        };
        let args = [
            ("id", id.as_str()),
            ("state", state_label(state).text(lang)),
            ("file", file.as_str()),
        ];
        screen.write_wrapped("", &key.fill(lang, &args), CliTextStyle::Plain, 2);
    }
    // A record is not lost if another source provided it.
    let missing = |(id, _): &&(String, String)| !repaired.progress.exercises.contains_key(id);
    for (id, file) in repaired.lost.iter().filter(missing) {
        let args = [("id", id.as_str()), ("file", file.as_str())];
        screen.write_wrapped("", &LineModeText::Lost.fill(lang, &args), CliTextStyle::Warning, 2);
    }
    let unchanged_count =
        existing.exercises.keys().filter(|id| !repaired.origins.contains_key(*id)).count();
    let args = [
        ("count", repaired.origins.len().to_string()),
        ("kept", unchanged_count.to_string()),
        ("file", PROGRESS_FILE.to_owned()),
    ];
    let (key, paint) = if repaired.origins.is_empty() {
        (LineModeText::NothingToRestore, CliTextStyle::Plain)
    } else {
        (LineModeText::Restored, CliTextStyle::Good)
    };
    let text = screen.styled(&key.fill(lang, &args), paint);
    screen.write_line(&text);
}
