//! `prova learn`: the exercises. On a terminal they open in the dashboard; this file has the
//! one-word subcommands (list, hint, reset …) and the text verdict, which the line mode also shows.

use crate::course;
use crate::course::embedded_assets::{self, Desk};
use crate::course::exercise_attempt::{MORE_SEEDS, first_seed};
use crate::course::exercise_schema::{Exercise, spoken};

use crate::course::learner_progress::{Progress, State};
use crate::course::{judge, more_seeds, ron_loader, work};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;
use crate::texts::incidents::Incidents;

use crate::texts::learn_line_mode::Learn;

use crate::cli::exercises::print_verdict::{debrief, seeds, told};
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::{
    exercises::learner_program_runner, exercises::learner_workspace, exercises::started_revision,
};

/// Reads an exercise.
///
/// Errors: it is wrong in itself, after the complaint.
pub(in crate::cli) fn open(id: &str, screen: &mut Screen) -> Result<Exercise, Exit> {
    let Some(loaded) = spoken(id, screen.lang) else { return Err(Exit::Usage) };
    let wrong = ron_loader::errors(&loaded, screen.lang);
    loaded.value.ok_or_else(|| {
        screen.complain(&wrong);
        Exit::Invalid
    })
}

/// Says that an exercise is wrong in itself.
pub(in crate::cli) fn broken(why: &str, screen: &mut Screen) -> Exit {
    screen.complain(&Course::Broken.fill(screen.lang, &[("why", why)]));
    Exit::Invalid
}

/// The word for how far an exercise is.
pub(in crate::cli) fn word(state: State) -> Course {
    match state {
        State::New => Course::New,
        State::Tried => Course::Tried,
        State::Done => Course::Done,
        State::Skipped => Course::Skipped,
    }
}

/// Every exercise with how far it is.
pub(in crate::cli) fn list(progress: &Progress, screen: &mut Screen) {
    let (lang, ids) = (screen.lang, embedded_assets::exercise_ids());
    if ids.is_empty() {
        screen.line(Course::NoExercises.text(lang));
        return;
    }
    let done = ids.iter().filter(|id| progress.state(id) == State::Done).count();
    let args = [("done", done.to_string()), ("all", ids.len().to_string())];
    let head = screen.painted(&Course::ListHead.fill(lang, &args), Paint::Bold);
    screen.line(&head);
    let mut chapter = String::new();
    for id in ids {
        let Some(exercise) = spoken(id, lang).and_then(|loaded| loaded.value) else { continue };
        if exercise.chapter != chapter {
            chapter.clone_from(&exercise.chapter);
            let head = course::chapter(&chapter).and_then(|loaded| loaded.value);
            let name = head.filter(|_| lang == Lang::En).map(|it| it.head.name(lang).to_owned());
            screen.line(&format!("  {}", name.as_ref().unwrap_or(&chapter)));
        }
        let state = word(progress.state(id)).text(lang);
        let minutes = Course::Minutes.fill(lang, &[("minutes", exercise.minutes.to_string())]);
        screen.line(&format!("    {state:<8} {id:<34} {} ({minutes})", exercise.title));
    }
}

/// One rung more; what was shown is shown again.
pub(in crate::cli) fn hint(
    exercise: &Exercise,
    progress: &mut Progress,
    screen: &mut Screen,
) -> Result<Exit, Exit> {
    let all = exercise.hints.len();
    let rung = progress.next_hint(&exercise.id, all);
    learner_workspace::save_one(progress, &exercise.id).map_err(|it| it.told(screen))?;
    for (number, hint) in exercise.hints.iter().take(rung).enumerate() {
        let args =
            [("rung", (number + 1).to_string()), ("all", all.to_string()), ("hint", hint.clone())];
        screen.wrapped("", &Course::Hint.fill(screen.lang, &args), Paint::Plain, 2);
    }
    Ok(Exit::Fine)
}

/// The start again; what the learner had is kept.
///
/// Errors: a file does not obey, after the complaint.
pub(in crate::cli) fn reset(exercise: &Exercise, screen: &mut Screen) -> Result<Exit, Exit> {
    let mut file = exercise.desk_files().join(", ");
    let mut old = learner_workspace::reset(exercise).map_err(|it| it.told(screen))?;
    if exercise.program.is_some() {
        file = learner_program_runner::source(exercise);
        old = learner_program_runner::reset(exercise).map_err(|it| it.told(screen))?;
    }
    let args = [("file", file), ("old", old.unwrap_or_else(|| "-".to_owned()))];
    screen.line(&Course::WasReset.fill(screen.lang, &args));
    Ok(Exit::Fine)
}

/// Our solution, for those who have one of their own or have skipped the exercise.
pub(in crate::cli) fn solution(
    exercise: &Exercise,
    progress: &Progress,
    screen: &mut Screen,
) -> Exit {
    if !matches!(progress.state(&exercise.id), State::Done | State::Skipped) {
        screen.line(Course::SolutionLater.text(screen.lang));
        return Exit::Failed;
    }
    let program = embedded_assets::text(&embedded_assets::path_of(&exercise.id, "solution.rs"));
    let program = program.filter(|_| exercise.program.is_some()).map(str::to_owned);
    screen.write(&program.unwrap_or_else(|| exercise.solution_text()));
    Exit::Fine
}

/// The task, and the file to edit.
pub(in crate::cli) fn task(exercise: &Exercise, screen: &mut Screen) {
    let lang = screen.lang;
    let args = [
        ("id", exercise.id.clone()),
        ("title", exercise.title.clone()),
        ("minutes", exercise.minutes.to_string()),
    ];
    let head = screen.painted(&Course::Head.fill(lang, &args), Paint::Bold);
    screen.line(&head);
    for line in exercise.text().lines() {
        screen.line(&format!("  {line}"));
    }
    let program = exercise.program.is_some().then(|| learner_program_runner::source(exercise));
    let own = exercise.desk_files();
    if exercise.incident.is_none() {
        screen
            .line(&Course::Edit.fill(lang, &[("file", program.unwrap_or_else(|| own.join(", ")))]));
    }
    let given: Vec<String> =
        exercise.handouts().into_iter().skip(own.len()).map(|it| it.0).collect();
    if !given.is_empty() {
        screen.line(&Incidents::ToRead.fill(lang, &[("files", given.join(", "))]));
    }
    screen.line("");
}

/// How a verdict is asked for.
#[derive(Clone, Copy, Debug)]
pub(in crate::cli) struct Asked {
    /// It counts as an attempt: the file is another than at the last verdict.
    pub(in crate::cli) counts: bool,
    /// Letters are typed here: one of them gives a hint.
    pub(in crate::cli) lines: bool,
}

/// Judges the learner's file as it is now and writes the progress.
///
/// Errors: the exercise itself is wrong, or the progress cannot be written; after the complaint.
pub(in crate::cli) fn judged(
    exercise: &Exercise,
    progress: &mut Progress,
    asked: Asked,
    screen: &mut Screen,
) -> Result<Exit, Exit> {
    let (lang, name, disk) = (screen.lang, exercise.desk_file(), Shelf::new(screen.lang));
    let sources = Desk { disk: &disk };
    let loaded = work(exercise, &name, &sources);
    let begun = started_revision::of_folder(exercise).with_work(exercise, loaded.value.as_ref());
    if let Some(notice) = exercise.form_notice(&disk) {
        screen.wrapped("", &notice, Paint::Warning, 0);
    }
    let Some(own) = &loaded.value else {
        started_revision::tell(begun, &exercise.id, asked.lines, screen);
        let wrong = ron_loader::errors(&loaded, lang);
        screen.complain(&wrong);
        return Ok(Exit::Invalid);
    };
    let mut verdict =
        judge(exercise, own, first_seed(exercise), lang).map_err(|why| broken(&why, screen))?;
    let (before, text) = (progress.of(&exercise.id).clone(), exercise.learner_text(&disk));
    verdict.conceal(exercise, &text);
    let if_failed = begun.with_failure(Some(&before), &text);
    let begun = if verdict.passed() { begun } else { if_failed };
    started_revision::tell(begun, &exercise.id, asked.lines, screen);
    begun.remove_blame(&mut verdict, lang);
    if begun.counts(&verdict) {
        progress.tried(&exercise.id, own, &verdict);
    }
    if !asked.counts {
        let record = progress.of(&exercise.id);
        (record.attempts, record.state) = (before.attempts, before.state);
    }
    if !verdict.open.is_empty() {
        let names: Vec<&str> = verdict.open.iter().map(|name| exercise.shown_name(name)).collect();
        screen.line(&Course::Open.fill(lang, &[("names", names.join(", "))]));
        learner_workspace::save_one(progress, &exercise.id).map_err(|it| it.told(screen))?;
        return Ok(Exit::Failed);
    }
    told(exercise, &verdict, asked.lines, screen);
    let mut solved = verdict.passed();
    if solved {
        screen.flush();
        let (passed, first) =
            more_seeds(exercise, own, MORE_SEEDS).map_err(|why| broken(&why, screen))?;
        solved = first.is_none();
        seeds(exercise, (passed, first), screen);
        if solved {
            progress.solved(&exercise.id, &text, passed);
            debrief(exercise, &verdict, screen);
        } else if if_failed != begun {
            started_revision::tell(if_failed, &exercise.id, asked.lines, screen);
        }
    }
    if !solved {
        let how = if asked.lines { Learn::HintHere.pair() } else { Course::HintHow.pair() };
        screen.line(&how.fill(lang, &[("id", exercise.id.as_str())]));
    }
    learner_workspace::save_one(progress, &exercise.id).map_err(|it| it.told(screen))?;
    Ok(if solved { Exit::Fine } else { Exit::Failed })
}
