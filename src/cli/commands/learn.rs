//! `prova learn`: parses the arguments, selects the exercise and dispatches to a subcommand or front end.

use std::io::IsTerminal as _;

use clap::ArgMatches;

use crate::course::learner_progress::{Progress, State};
use crate::course::{embedded_assets, exercise_author_checks};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::limits;
use crate::texts::cli::{Help, Talk};
use crate::texts::course::Course;
use crate::texts::incidents::Incidents;
use crate::texts::{Key as _, Lang};

use super::Verb;
use super::dashboard;
use crate::cli::clap_command_tree::{flag, number, option, positional, sub};
use crate::cli::environment::variable;
use crate::cli::exercises::learn_subcommands::{
    Asked, hint, judged, list, open, reset, solution, task,
};
use crate::cli::exercises::{
    grade_workspace, incident_shell, learner_program_runner, learner_workspace, line_mode,
    repair_progress,
};
use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::Screen;
use crate::cli::shared_options;
use crate::cli::tui::event_loop;
use crate::cli::tui::event_loop::DashboardArgs;

pub(super) const VERB: Verb = Verb { name: "learn", alias: "ogren", define, run };

/// The arguments of `learn`.
struct LearnArgs {
    /// The exercise; none means the next one.
    id: Option<String>,
    /// Show all of them.
    list: bool,
    /// Hold the exercises against what an exercise must do.
    verify: bool,
    /// Seeds of the verification.
    seeds: Option<u64>,
    /// One hint more.
    hint: bool,
    /// Show the solution.
    solution: bool,
    /// Begin again.
    reset: bool,
    /// Leave it out.
    skip: bool,
    /// Judge once and end.
    once: bool,
    /// A grade for programs instead of a verdict for the learner.
    json: bool,
    /// The word from which the hidden seeds of a grade come.
    class: Option<String>,
    /// Lines instead of a whole screen.
    lines: bool,
    /// Put the progress together again.
    repair: bool,
    /// A kubectl command for the exercise's cluster.
    words: Vec<String>,
    /// Serve the incident's cluster.
    serve: bool,
    /// How the screen shall look.
    open: DashboardArgs,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let actions =
        ["list", "verify", "hint", "solution", "reset", "skip", "once", "repair", "serve", "words"];
    sub(lang, names, Help::Learn, "[ALIŞTIRMA] [-- get pods]")
        .arg(positional(lang, "id", "ALIŞTIRMA", Help::LearnId))
        .arg(positional(lang, "words", "KOMUT", Incidents::Words).num_args(1..).last(true))
        .arg(flag(lang, "serve", Some("sun"), Incidents::ServeHelp))
        .arg(flag(lang, "list", Some("liste"), Help::LearnList))
        .arg(flag(lang, "hint", Some("ipucu"), Help::LearnHint))
        .arg(flag(lang, "solution", Some("cozum"), Help::LearnSolution))
        .arg(flag(lang, "reset", Some("bastan"), Help::LearnReset))
        .arg(flag(lang, "skip", Some("atla"), Help::LearnSkip))
        .arg(flag(lang, "once", Some("bir-kez"), Help::LearnOnce))
        .arg(flag(lang, "json", None, Help::LearnJson).requires("once"))
        .arg(option(lang, ("class", "sinif"), "AD", Help::LearnClass).requires("json"))
        .arg(flag(lang, "line", Some("satir"), Help::LearnLine))
        .arg(flag(lang, "repair", Some("onar"), Help::LearnRepair).conflicts_with("id"))
        .arg(flag(lang, "verify", Some("sina"), Help::LearnVerify))
        .arg(number(lang, ("seeds", "tohumlar"), Help::LearnSeeds).requires("verify"))
        .args(shared_options::theme_args(lang))
        .arg(shared_options::mouse_arg(lang))
        .group(clap::ArgGroup::new("wish").args(actions))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let args = LearnArgs {
        id: shared_options::text(matches, "id"),
        list: matches.get_flag("list"),
        verify: matches.get_flag("verify"),
        seeds: shared_options::integer(matches, "seeds"),
        hint: matches.get_flag("hint"),
        solution: matches.get_flag("solution"),
        reset: matches.get_flag("reset"),
        skip: matches.get_flag("skip"),
        once: matches.get_flag("once"),
        json: matches.get_flag("json"),
        class: shared_options::text(matches, "class").or_else(|| variable(grade_workspace::CLASS)),
        lines: matches.get_flag("line"),
        repair: matches.get_flag("repair"),
        words: shared_options::texts(matches, "words"),
        serve: matches.get_flag("serve"),
        open: dashboard::parse(matches),
    };
    learn(&args, screen)
}

/// Seeds of `--verify`.
const VERIFY_SEEDS: u64 = 100;

/// Does what the command line wants.
fn learn(wishes: &LearnArgs, screen: &mut Screen) -> Exit {
    begin(wishes, screen).unwrap_or_else(|exit| exit)
}

fn begin(wishes: &LearnArgs, screen: &mut Screen) -> Result<Exit, Exit> {
    if wishes.verify {
        return verify_all(wishes, screen);
    }
    if wishes.json {
        let ids = all_that_begin(wishes.id.as_deref(), screen)?;
        return grade_workspace::grade(&ids, wishes.class.as_deref(), screen);
    }
    if wishes.repair {
        return repair_progress::repair(screen);
    }
    let (mut progress, warning) = learner_workspace::progress(screen)?;
    if wishes.list {
        list(&progress, screen);
        return Ok(Exit::Fine);
    }
    let Some(id) = chosen(wishes.id.as_deref(), &progress, screen)? else {
        let none = embedded_assets::exercise_ids().is_empty();
        let text = if none { Course::NoExercises } else { Course::AllDone };
        screen.line(text.text(screen.lang));
        return Ok(Exit::Fine);
    };
    let exercise = open(id, screen)?;
    if wishes.skip {
        if progress.state(id) != State::Done {
            progress.of(id).state = State::Skipped;
        }
        learner_workspace::save_one(&progress, id).map_err(|it| it.told(screen))?;
        screen.line(&Course::WasSkipped.fill(screen.lang, &[("id", id)]));
        return Ok(Exit::Fine);
    }
    if wishes.reset {
        return reset(&exercise, screen);
    }
    if wishes.hint {
        return hint(&exercise, &mut progress, screen);
    }
    if wishes.solution {
        return Ok(solution(&exercise, &progress, screen));
    }
    if !wishes.words.is_empty() {
        return incident_shell::command(&exercise, &wishes.words, None, screen);
    }
    if wishes.serve {
        incident_shell::serve(&exercise, screen)?;
        return judged(&exercise, &mut progress, Asked { counts: true, lines: false }, screen);
    }
    if let Some(part) = &exercise.program {
        task(&exercise, screen);
        learner_program_runner::rehearse(&exercise, part, screen)?;
        return judged(&exercise, &mut progress, Asked { counts: true, lines: false }, screen);
    }
    if !wishes.once && !wishes.lines && !screen.look.plain && on_terminal() {
        return Ok(event_loop::learn(&exercise.id, warning, &wishes.open, screen));
    }
    let person = std::io::stdin().is_terminal();
    if !wishes.once && (wishes.lines || person) {
        let sitting = line_mode::Sitting::begin(exercise, &mut progress, person, screen)?;
        return sitting.listen(&line_mode::stdin(), screen);
    }
    learner_workspace::lay_out(&exercise).map_err(|it| it.told(screen))?;
    task(&exercise, screen);
    judged(&exercise, &mut progress, Asked { counts: true, lines: false }, screen)
}

/// Whether a person sits before a whole screen.
fn on_terminal() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal()
}

/// The exercise that is meant: by its id or the beginning of it, or else the next one.
fn chosen(
    named: Option<&str>,
    progress: &Progress,
    screen: &mut Screen,
) -> Result<Option<&'static str>, Exit> {
    let ids = embedded_assets::exercise_ids();
    let Some(named) = named else {
        let open = |id: &&str| !matches!(progress.state(id), State::Done | State::Skipped);
        return Ok(ids.into_iter().find(open));
    };
    let exact = ids.iter().find(|id| **id == named);
    let mut begun = ids.iter().filter(|id| id.starts_with(named));
    let only = begun.next().filter(|_| begun.next().is_none());
    if let Some(id) = exact.or(only) {
        return Ok(Some(id));
    }
    let many: Vec<&str> = ids.iter().copied().filter(|id| id.starts_with(named)).collect();
    let args = [("id", named.to_owned()), ("names", many.join(", "))];
    let mut text = if many.is_empty() {
        let none = Course::NoExercise.fill(screen.lang, &[("id", named)]);
        format!("{none}\n  {}", Course::NoneStarts.text(screen.lang))
    } else {
        Course::Several.fill(screen.lang, &args)
    };
    let near = nearest(named, ids.iter().copied());
    if !near.is_empty() {
        let hint = Talk::DidYouMean.fill(screen.lang, &[("names", near.join(", "))]);
        text = format!("{text}\n  {hint}");
    }
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    Err(Exit::Usage)
}

/// The exercises whose ids begin so. Without a name: all of a course of one's own, or else all.
fn all_that_begin(named: Option<&str>, screen: &mut Screen) -> Result<Vec<&'static str>, Exit> {
    let mut ids = embedded_assets::exercise_ids();
    let is_own = |id: &&str| embedded_assets::is_own(&embedded_assets::path_of(id, "exercise.ron"));
    match named {
        Some(named) => ids.retain(|id| id.starts_with(named)),
        None if ids.iter().any(is_own) => ids.retain(is_own),
        None => {}
    }
    if ids.is_empty() {
        // It complains, with the names that are near.
        chosen(named, &Progress::default(), screen)?;
    }
    Ok(ids)
}

fn verify_all(wishes: &LearnArgs, screen: &mut Screen) -> Result<Exit, Exit> {
    let seeds = wishes.seeds.unwrap_or(VERIFY_SEEDS);
    if seeds > limits::SEEDS {
        let most = [("most", number_format::count(screen.lang, limits::SEEDS))];
        let text = Talk::TooManySeeds.fill(screen.lang, &most);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        return Err(Exit::Usage);
    }
    let only = all_that_begin(wishes.id.as_deref(), screen)?;
    let mut wrong = exercise_author_checks::own_lessons(screen.lang);
    wrong.extend(exercise_author_checks::verify(&only, seeds, screen.lang));
    for text in &wrong {
        screen.line(text);
    }
    let (key, count) = if wrong.is_empty() {
        (Course::Verified, only.len())
    } else {
        (Course::NotVerified, wrong.len())
    };
    screen.line(&key.fill(screen.lang, &[("count", count.to_string())]));
    Ok(if wrong.is_empty() { Exit::Fine } else { Exit::Failed })
}
