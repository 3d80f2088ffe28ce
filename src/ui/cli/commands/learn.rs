//! `prova learn`: parses the arguments, selects the exercise and dispatches to a subcommand or front end.

use std::io::IsTerminal as _;

use clap::ArgMatches;

use crate::course::embedded_assets;
use crate::course::learner_progress::{ExerciseState, LearnerProgress};
use crate::course::practice::{self, Request};
use crate::course::review::ReviewText;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::{Overrides, limits};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::course::CourseMessage;
use crate::ui_texts::incidents::IncidentText;
use crate::ui_texts::{Key as _, Lang};

use super::{SubcommandSpec, dashboard};
use crate::cli::clap_command_tree::{flag, number_option, option, positional_arg, subcommand};
use crate::cli::environment::env_var;
use crate::cli::exercises::learn_subcommands::{
    GradingOptions, grade_and_save, load_exercise, print_list, print_next_hint, print_solution,
    print_task, reset_exercise_files, skip_exercise,
};
use crate::cli::exercises::{
    grade_workspace, incident_review, incident_shell, learner_program_runner, learner_workspace,
    line_mode, repair_progress, shared_runs, verify_chapters, verify_course,
};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::tui::event_loop;
use crate::cli::tui::event_loop::DashboardArgs;
use crate::cli::{number_format, shared_options};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "learn", alias: "ogren", define, run };

struct LearnArgs {
    /// The exercise id. `None` means the next exercise.
    id: Option<String>,
    /// List all exercises.
    list: bool,
    /// Verify the exercises themselves.
    verify: bool,
    /// The number of seeds for `verify`.
    seeds: Option<u64>,
    /// Show the next hint.
    hint: bool,
    /// Show the solution.
    solution: bool,
    /// Restart the exercise.
    reset: bool,
    /// Skip the exercise.
    skip: bool,
    /// Rewind the incident exercise to just before the learner's command with this number.
    retry: Option<u64>,
    /// Whether the JSON output includes the incident's review. By default, it is included if the incident is
    /// solved or skipped.
    review: Option<bool>,
    /// The folder in which the processes of one `prova grade` share the results of their runs.
    shared_runs: Option<String>,
    /// Check once and exit.
    once: bool,
    /// Print a machine-readable grade instead of a verdict.
    json: bool,
    /// The class name from which the hidden grading seeds are derived.
    class: Option<String>,
    /// Use line mode instead of the full-screen interface.
    line_mode: bool,
    /// Rebuild the progress file.
    repair: bool,
    /// A kubectl command for the exercise's cluster.
    kubectl_args: Vec<String>,
    /// Whether to serve the cluster of an incident exercise to external clients.
    serve: bool,
    /// The display options.
    dashboard: DashboardArgs,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let actions = [
        "list", "verify", "hint", "solution", "reset", "skip", "once", "repair", "serve", "words",
        "retry",
    ];
    subcommand(lang, names, HelpText::Learn, "[ALIŞTIRMA] [-- get pods]")
        .arg(positional_arg(lang, "id", "ALIŞTIRMA", HelpText::LearnId))
        .arg(
            positional_arg(lang, "words", "KOMUT", IncidentText::CommandHelp)
                .num_args(1..)
                .last(true),
        )
        .arg(flag(lang, "serve", Some("sun"), IncidentText::ServeHelp))
        .arg(flag(lang, "list", Some("liste"), HelpText::LearnList))
        .arg(flag(lang, "hint", Some("ipucu"), HelpText::LearnHint))
        .arg(flag(lang, "solution", Some("cozum"), HelpText::LearnSolution))
        .arg(flag(lang, "reset", Some("bastan"), HelpText::LearnReset))
        .arg(flag(lang, "skip", Some("atla"), HelpText::LearnSkip))
        .arg(number_option(lang, ("retry", "yeniden"), ReviewText::RetryHelp))
        .arg(review_arg())
        .arg(clap::Arg::new(shared_runs::OPTION).long(shared_runs::OPTION).hide(true))
        .arg(flag(lang, "once", Some("bir-kez"), HelpText::LearnOnce))
        .arg(flag(lang, "json", None, HelpText::LearnJson).requires("report"))
        .arg(
            option(lang, ("class", "sinif"), "AD", HelpText::LearnClass)
                .requires("json")
                .conflicts_with("verify"),
        )
        .arg(flag(lang, "line", Some("satir"), HelpText::LearnLine))
        .arg(flag(lang, "repair", Some("onar"), HelpText::LearnRepair).conflicts_with("id"))
        .arg(flag(lang, "verify", Some("sina"), HelpText::LearnVerify))
        .arg(number_option(lang, ("seeds", "tohumlar"), HelpText::LearnSeeds).requires("verify"))
        .args(shared_options::theme_args(lang))
        .arg(shared_options::mouse_arg(lang))
        .group(clap::ArgGroup::new("wish").args(actions))
        .group(clap::ArgGroup::new("report").args(["once", "verify"]))
}

/// The hidden option with which `prova grade` turns the review on or off in its subprocesses.
pub(super) fn review_arg() -> clap::Arg {
    clap::Arg::new("review").long("review").value_parser(clap::value_parser!(bool)).hide(true)
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    run_with_id(shared_options::string_value(matches, "id"), matches, screen)
}

/// Runs the command for one exercise. `prova practice` also calls this, because it has the same actions.
pub(super) fn run_with_id(
    id: Option<String>,
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> CliExit {
    let args = LearnArgs {
        id,
        list: matches.get_flag("list"),
        verify: matches.get_flag("verify"),
        seeds: shared_options::integer_value(matches, "seeds"),
        hint: matches.get_flag("hint"),
        solution: matches.get_flag("solution"),
        reset: matches.get_flag("reset"),
        skip: matches.get_flag("skip"),
        retry: shared_options::integer_value(matches, "retry"),
        review: matches.try_get_one("review").ok().flatten().copied(),
        shared_runs: matches.try_get_one(shared_runs::OPTION).ok().flatten().cloned(),
        once: matches.get_flag("once"),
        json: matches.get_flag("json"),
        class: shared_options::string_value(matches, "class")
            .or_else(|| env_var(grade_workspace::CLASS_ENV_VAR)),
        line_mode: matches.get_flag("line"),
        repair: shared_options::is_set(matches, "repair"),
        kubectl_args: shared_options::string_values(matches, "words"),
        serve: matches.get_flag("serve"),
        // Clear the overrides, because `practice --seed` selects the incident and must not set the run's
        // seed.
        dashboard: DashboardArgs {
            overrides: Overrides::default(),
            ..dashboard::parse_dashboard_args(matches)
        },
    };
    run_learn(&args, screen)
}

/// The default number of seeds for `--verify`.
const VERIFY_SEEDS: u64 = 100;

fn run_learn(args: &LearnArgs, screen: &mut CliScreen) -> CliExit {
    dispatch(args, screen).unwrap_or_else(|exit| exit)
}

fn dispatch(args: &LearnArgs, screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    if args.verify {
        return verify_all(args, screen);
    }
    learner_workspace::announce_workspace(screen);
    let request = args.id.as_deref().and_then(Request::from_practice_id);
    if let Some(Err(error)) =
        request.as_ref().map(|request| practice::generate(request, screen.lang))
    {
        screen.error(&error);
        return Err(CliExit::Invalid);
    }
    if args.json {
        let ids = match args.id.as_deref() {
            Some(id) if request.is_some() => vec![id],
            prefix => exercises_with_prefix(prefix, screen)?,
        };
        let seeds = grade_workspace::SeedOptions {
            class: args.class.as_deref(),
            shared_folder: args.shared_runs.as_deref().map(std::path::Path::new),
        };
        return grade_workspace::grade_exercises(&ids, seeds, args.review, screen);
    }
    if args.repair {
        return repair_progress::repair_progress(screen);
    }
    let (progress, warning) = learner_workspace::load_progress(screen)?;
    if args.list {
        print_list(&progress, screen);
        return Ok(CliExit::Success);
    }
    let Some(id) = select_exercise(args.id.as_deref(), &progress, screen)? else {
        let none = embedded_assets::exercise_ids().is_empty();
        let text = if none { CourseMessage::NoExercises } else { CourseMessage::AllDone };
        screen.write_line(text.text(screen.lang));
        return Ok(CliExit::Success);
    };
    run_action(args, id, (progress, warning), screen)
}

/// Performs the action that the arguments request on one exercise.
fn run_action(
    args: &LearnArgs,
    id: &str,
    (mut progress, warning): (LearnerProgress, Option<String>),
    screen: &mut CliScreen,
) -> Result<CliExit, CliExit> {
    let exercise = load_exercise(id, screen)?;
    if args.skip {
        return skip_exercise(&exercise, &mut progress, false, screen);
    }
    if let Some(number) = args.retry {
        return incident_review::retry(
            &exercise,
            &progress,
            number.try_into().unwrap_or(0),
            screen,
        );
    }
    if args.reset {
        return reset_exercise_files(&exercise, screen);
    }
    if args.hint {
        return print_next_hint(&exercise, &mut progress, screen);
    }
    if args.solution {
        return Ok(print_solution(&exercise, &progress, false, screen));
    }
    if !args.kubectl_args.is_empty() {
        return incident_shell::run_command(&exercise, &args.kubectl_args, screen);
    }
    let attempt = GradingOptions { is_attempt: true, line_mode: false };
    if args.serve {
        incident_shell::serve_incident(&exercise, screen)?;
        return grade_and_save(&exercise, &mut progress, attempt, screen);
    }
    if let Some(part) = &exercise.program {
        print_task(&exercise, screen);
        learner_program_runner::build_and_run_with_progress(&exercise, part, screen)?;
        return grade_and_save(&exercise, &mut progress, attempt, screen);
    }
    if !args.once && !args.line_mode && !screen.options.plain && is_terminal() {
        return Ok(event_loop::run_exercise_dashboard(
            &exercise.id,
            warning,
            &args.dashboard,
            screen,
        ));
    }
    let is_interactive = std::io::stdin().is_terminal();
    if !args.once && (args.line_mode || is_interactive) {
        let session =
            line_mode::LineModeSession::start(exercise, &mut progress, is_interactive, screen)?;
        return session.run(&line_mode::spawn_stdin_reader(), screen);
    }
    learner_workspace::create_files(&exercise).map_err(|error| error.report(screen))?;
    print_task(&exercise, screen);
    grade_and_save(&exercise, &mut progress, attempt, screen)
}

/// Whether both stdin and stdout are terminals.
fn is_terminal() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal()
}

/// Finds an exercise by its ID or a unique prefix of the ID. If no ID is given, returns the next unfinished
/// exercise.
fn select_exercise<'p>(
    prefix: Option<&'p str>,
    progress: &LearnerProgress,
    screen: &mut CliScreen,
) -> Result<Option<&'p str>, CliExit> {
    let ids = embedded_assets::exercise_ids();
    let Some(prefix) = prefix else {
        let is_open =
            |id: &&str| !matches!(progress.state(id), ExerciseState::Done | ExerciseState::Skipped);
        return Ok(ids.into_iter().find(is_open));
    };
    if Request::from_practice_id(prefix).is_some() {
        return Ok(Some(prefix));
    }
    let exact = ids.iter().find(|id| **id == prefix);
    let mut matching = ids.iter().filter(|id| id.starts_with(prefix));
    let only = matching.next().filter(|_| matching.next().is_none());
    if let Some(id) = exact.or(only) {
        return Ok(Some(id));
    }
    let matches: Vec<&str> = ids.iter().copied().filter(|id| id.starts_with(prefix)).collect();
    let args = [("id", prefix.to_owned()), ("names", matches.join(", "))];
    let mut text = if matches.is_empty() {
        let none = CourseMessage::NoExercise.fill(screen.lang, &[("id", prefix)]);
        format!(
            "{none}\n  {}",
            screen.with_course_option(CourseMessage::NoneStarts.text(screen.lang))
        )
    } else {
        CourseMessage::Several.fill(screen.lang, &args)
    };
    let similar = find_similar_words(prefix, ids.iter().copied());
    if !similar.is_empty() {
        let hint = CliMessage::DidYouMean.fill(screen.lang, &[("names", similar.join(", "))]);
        text = format!("{text}\n  {hint}");
    }
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    Err(CliExit::Usage)
}

/// Returns the exercises whose IDs start with `prefix`. If no prefix is given, returns the custom course's
/// exercises, or all exercises if there is no custom course.
fn exercises_with_prefix(
    prefix: Option<&str>,
    screen: &mut CliScreen,
) -> Result<Vec<&'static str>, CliExit> {
    let mut ids = embedded_assets::exercise_ids();
    match prefix {
        Some(prefix) => ids.retain(|id| id.starts_with(prefix)),
        None if ids.iter().any(|id| is_custom_exercise(id)) => {
            ids.retain(|id| is_custom_exercise(id))
        }
        None => {}
    }
    if ids.is_empty() {
        // This reports the error and suggests similar ids.
        select_exercise(prefix, &LearnerProgress::default(), screen)?;
    }
    Ok(ids)
}

fn is_custom_exercise(id: &str) -> bool {
    embedded_assets::is_custom(&embedded_assets::exercise_file_path(id, "exercise.ron"))
}

fn verify_all(args: &LearnArgs, screen: &mut CliScreen) -> Result<CliExit, CliExit> {
    let seeds = args.seeds.unwrap_or(VERIFY_SEEDS);
    if seeds > limits::SEEDS {
        let params = [("most", number_format::format_count(screen.lang, limits::SEEDS))];
        let text = CliMessage::TooManySeeds.fill(screen.lang, &params);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
        return Err(CliExit::Usage);
    }
    let prefix = args.id.as_deref();
    let chapters = verify_chapters::custom_chapters(prefix.unwrap_or_default());
    let has_exercises = embedded_assets::exercise_ids().iter().any(|id| match prefix {
        Some(prefix) => id.starts_with(prefix),
        None => is_custom_exercise(id),
    });
    let is_only_chapters = !has_exercises && !chapters.is_empty();
    let ids = if is_only_chapters { Vec::new() } else { exercises_with_prefix(prefix, screen)? };
    Ok(verify_course::verify_course((&ids, &chapters), seeds, args.json, screen))
}
