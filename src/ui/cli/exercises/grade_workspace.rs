//! `prova learn --once --json`: grades the files in a learner's workspace.
//!
//! The result depends only on the learner's solution files. It ignores the progress file, replacements for the
//! exercise's manifests, and the scenario that a program claims to have run. A changed exercise or a shown
//! solution is reported next to the result and never changes it.

use std::ops::RangeInclusive;
use std::path::Path;

use serde_json::{Value, json};

use crate::course::embedded_assets::WorkspaceSources;
use crate::course::exercise_attempt::{MORE_SEEDS, class_seeds, first_seed};
use crate::course::exercise_revision::{RevisionStatus, workspace_path};
use crate::course::grading_seeds::{
    SeedFailures, SeedResults, identify_grade, identify_runs, run_seeds,
};
use crate::course::{Exercise, Submission, grade_submission, load_submission, ron_loader};
use crate::course::{ExerciseState, LearnerProgress, learner_progress, review, shown_solutions};
use crate::scenario::source::Sources as _;
use crate::ui_texts::grade_command::GradeCommandText;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exercises::answer_sources::AnswerSources;
use crate::cli::exercises::learner_workspace::PROGRESS_FILE;
use crate::cli::exercises::{
    learn_subcommands, learner_program_runner, shared_runs, started_revision,
};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::InputSources;
use crate::cli::output::console::CliScreen;
use crate::cli::workspace_root::locate;

/// The environment variable that holds the class name.
pub(crate) const CLASS_ENV_VAR: &str = "PROVA_CLASS";

/// How the additional seeds are chosen and run.
#[derive(Clone, Copy)]
pub(crate) struct SeedOptions<'a> {
    /// The word of `--class`, from which the secret seeds are derived.
    pub(crate) class: Option<&'a str>,
    /// The folder in which the processes of one `prova grade` share the results of their runs.
    pub(crate) shared_folder: Option<&'a Path>,
}

/// Grades the exercises and prints `prova.grade/1`. Succeeds if all passed.
///
/// Errors: the exit code, after reporting an invalid exercise.
pub(crate) fn grade_exercises(
    ids: &[&str],
    seeds: SeedOptions<'_>,
    wants_review: Option<bool>,
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let mut grades = Vec::new();
    for id in ids {
        let exercise = learn_subcommands::load_exercise(id, screen)?;
        let mut grade = grade_exercise(&exercise, seeds, screen.lang)
            .map_err(|error| learn_subcommands::report_invalid_exercise(&error, screen))?;
        let is_skipped = || {
            read_progress(screen.lang)
                .is_some_and(|progress| progress.state(id) == ExerciseState::Skipped)
        };
        if exercise.incident.is_some()
            && wants_review.unwrap_or_else(|| grade["result"] == "passed" || is_skipped())
        {
            let journal =
                AnswerSources::new(&exercise).read(grade["journal"].as_str().unwrap_or_default());
            if let (Ok(journal), Some(true)) = (&journal, wants_review) {
                grade["commands"] = review::whole_commands(&exercise, journal);
            }
            let review =
                journal.ok().and_then(|journal| review::review(&exercise, &journal).ok()?);
            grade["review"] = json!(review.map(|review| review.to_json(screen.lang)));
        }
        grade["id"] = json!(exercise.id);
        grade["title"] = json!(exercise.title);
        grades.push(grade);
    }
    let passed = grades.iter().filter(|grade| grade["result"] == "passed").count();
    let grade = json!({
        "schema": "prova.grade/1", "version": env!("CARGO_PKG_VERSION"),
        "passed": passed, "of": grades.len(), "class": seeds.class.is_some(), "exercises": grades,
    });
    screen.write_line(&grade.to_string());
    Ok(if passed == ids.len() { CliExit::Success } else { CliExit::Failed })
}

/// Returns `missing`, `invalid`, `not-graded`, `failed` or `passed`, with the observed values.
fn grade_exercise(
    exercise: &Exercise,
    seeds: SeedOptions<'_>,
    lang: Lang,
) -> Result<Value, String> {
    let mut grade = grade_file(exercise, None, seeds, lang)?;
    if exercise.incident.is_some() {
        // If the current attempt fails, grade the saved journal of an earlier success, so that retrying
        // cannot lower the grade.
        let solved = workspace_path(exercise, review::SOLVED_FILE);
        grade["journal"] = json!(exercise.desk_file());
        if grade["result"] != "passed" && Path::new(&locate(&solved)).exists() {
            grade = grade_file(exercise, Some(solved.clone()), seeds, lang)?;
            grade["journal"] = json!(solved);
        }
    }
    Ok(grade)
}

fn read_progress(lang: Lang) -> Option<LearnerProgress> {
    learner_progress::parse(
        PROGRESS_FILE,
        &InputSources::new(lang).read(&locate(PROGRESS_FILE)).ok()?,
    )
    .value
}

/// Grades the learner's file for an exercise. If `journal` is set, that file is graded instead of the
/// incident's current journal (its log of API writes).
fn grade_file(
    exercise: &Exercise,
    journal: Option<String>,
    seeds: SeedOptions<'_>,
    lang: Lang,
) -> Result<Value, String> {
    let disk = AnswerSources::new(exercise).with_journal(journal.clone());
    let files = journal.map_or_else(|| exercise.graded_files(&disk), |file| vec![file]);
    let encoding_warnings = exercise.encoding_warnings(&files, &disk);
    let submission = read_submission(exercise, &disk, lang);
    let revision = started_revision::read_revision(exercise)
        .refine_with_submission(exercise, submission.as_ref().ok());
    let mut grade = match submission {
        Ok(submission) => grade_once(exercise, (&submission, revision), seeds, lang)?,
        Err(grade) => grade,
    };
    // The answer may fail only because invalid bytes were replaced, so leave it ungraded.
    let is_ungraded = grade["result"] != "passed" && !encoding_warnings.is_empty();
    if is_ungraded {
        grade = json!({"result": "not-graded", "why": encoding_warnings.join("\n")});
    }
    if let Some(error) = disk.link_error().filter(|_| grade["result"] != "passed") {
        grade = json!({"result": "not-graded", "why": error});
    }
    let revision = if grade["result"] == "missing" { RevisionStatus::Current } else { revision };
    grade["changed"] =
        json!((revision != RevisionStatus::Unknown).then_some(revision != RevisionStatus::Current));
    let reset_hint = VersionCompatibilityMessage::ResetCommand.fill(lang, &[("id", &exercise.id)]);
    let remarks = revision.notice().map(|notice| vec![notice.text(lang), &reset_hint]);
    let form = exercise.legacy_format_notice(&disk);
    let shown = solution_remark(exercise).map(|remark| remark.text(lang));
    grade["solution_shown"] = json!(shown.is_some());
    let remarks = remarks.into_iter().flatten().chain(form.as_deref()).chain(shown);
    let warnings = encoding_warnings.into_iter().filter(|_| !is_ungraded).map(Value::from);
    let on_repair = grade["remarks"].as_array().cloned().unwrap_or_default();
    grade["remarks"] = remarks.map(Value::from).chain(on_repair).chain(warnings).collect();
    Ok(grade)
}

/// Returns a remark for the teacher if the learner viewed or pasted the reference solution.
fn solution_remark(exercise: &Exercise) -> Option<GradeCommandText> {
    let disk = AnswerSources::new(exercise);
    let progress = read_progress(exercise.lang);
    if Path::new(&locate(&workspace_path(exercise, shown_solutions::MARKER_FILE))).exists()
        || progress.is_some_and(|progress| progress.is_solution_shown(&exercise.id))
    {
        return Some(GradeCommandText::SolutionShown);
    }
    shown_solutions::is_pasted_solution(exercise, &exercise.learner_text(&disk))
        .then_some(GradeCommandText::SolutionPasted)
}

/// Like [`grade_readable_file`], but reuses the grade of an equal submission that has passed. A failure is not
/// reused, because it may name a line of the student's own file.
fn grade_once(
    exercise: &Exercise,
    (submission, revision): (&Submission, RevisionStatus),
    seeds: SeedOptions<'_>,
    lang: Lang,
) -> Result<Value, String> {
    let name = || identify_grade(exercise, submission, seeds.class, lang);
    let file = seeds.shared_folder.map(|folder| folder.join(name()));
    if let Some(grade) = shared_runs::read(file.as_deref()) {
        return Ok(Value::Object(grade));
    }

    // The revision changes only the messages of failed checks.
    let grade = grade_readable_file(exercise, (submission, revision), seeds, lang)?;
    if grade["result"] == "passed" {
        shared_runs::store(file.as_deref(), &grade);
    }
    Ok(grade)
}

/// Like [`run_seeds`], but reuses what another process has stored in `folder`.
fn run_seeds_once(
    folder: Option<&Path>,
    (exercise, submission): (&Exercise, &Submission),
    seeds: RangeInclusive<u64>,
    lang: Lang,
) -> Result<SeedFailures, String> {
    let file = folder.map(|folder| folder.join(identify_runs(exercise, submission, &seeds, lang)));
    if let Some(failures) = shared_runs::read(file.as_deref()) {
        return Ok(failures);
    }

    let failures = run_seeds(exercise, submission, seeds, lang)?;
    shared_runs::store(file.as_deref(), &failures);
    Ok(failures)
}

/// Grades a submission that loaded successfully.
fn grade_readable_file(
    exercise: &Exercise,
    (submission, revision): (&Submission, RevisionStatus),
    seeds: SeedOptions<'_>,
    lang: Lang,
) -> Result<Value, String> {
    if let Some(reason) = exercise.ungradable_reason(lang) {
        return Ok(json!({"result": "not-graded", "why": reason}));
    }
    let mut verdict = grade_submission(exercise, submission, first_seed(exercise), lang)?;
    revision.neutralize_messages(&mut verdict, lang);
    let checks = verdict.lines.iter().map(|line| {
        json!({"name": line.name, "demand": line.demand, "held": line.held, "seen": line.seen.to_string()})
    });
    let mut grade = json!({"checks": checks.collect::<Vec<_>>(), "unanswered": verdict.open});
    let mut remarks = verdict.remarks(exercise);
    let mut passed = verdict.passed();
    if passed && exercise.needs_more_seeds() {
        let grade_seeds = |range| {
            let failures = run_seeds_once(seeds.shared_folder, (exercise, submission), range, lang);
            failures.map(|failures| failures.summarize(&verdict))
        };
        let public = grade_seeds(MORE_SEEDS)?;
        grade["seeds"] = json!({"passed": public.passed, "of": public.total});
        remarks.extend(seed_remark(GradeCommandText::MissedSeeds, &public, lang));
        passed = public.passed == public.total;
        if let Some(class) = seeds.class {
            let secret = grade_seeds(class_seeds(class, &exercise.id))?;
            grade["class_seeds"] = json!({"passed": secret.passed, "of": secret.total});
            let text = if secret.is_enough_for_secret_seeds() {
                GradeCommandText::MissedFewSecretSeeds
            } else {
                GradeCommandText::MissedSecretSeeds
            };
            remarks.extend(seed_remark(text, &secret, lang));
            passed &= secret.is_enough_for_secret_seeds();
        }
    }
    grade["remarks"] = json!(remarks);
    grade["result"] = json!(if passed { "passed" } else { "failed" });
    Ok(grade)
}

/// The remark on the missed seeds, if there are any.
fn seed_remark(text: GradeCommandText, results: &SeedResults, lang: Lang) -> Option<String> {
    let demands = Vec::from_iter(results.failed_demands.iter().map(|demand| format!("“{demand}”")));
    let args = [
        ("count", (results.total - results.passed).to_string()),
        ("all", results.total.to_string()),
        ("demands", demands.join(", ")),
    ];
    (results.passed < results.total).then(|| text.fill(lang, &args))
}

/// Errors: if the submission is missing or unreadable, returns the grade to report for it.
fn read_submission(
    exercise: &Exercise,
    disk: &AnswerSources,
    lang: Lang,
) -> Result<Submission, Value> {
    let invalid = |error: String| json!({"result": "invalid", "why": error});
    let program = exercise.program.as_ref().map(|_| learner_program_runner::source_path(exercise));
    let files = program.map_or_else(|| exercise.watched_files(), |source| vec![source]);
    if files.iter().all(|file| disk.check(file).is_ok() && !Path::new(&locate(file)).exists()) {
        return Err(json!({"result": "missing"}));
    }
    if let Some(part) = &exercise.program {
        learner_program_runner::build_and_run(exercise, part, lang)
            .map_err(|(error, _)| invalid(error))?;
    }
    let loaded = load_submission(exercise, &exercise.desk_file(), &WorkspaceSources { disk });
    let errors = ron_loader::render_load_errors(&loaded, lang);
    loaded.value.ok_or_else(|| invalid(errors))
}
