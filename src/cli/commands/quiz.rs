//! `prova quiz`: asks a chapter's questions one by one in plain text.
//!
//! One line is one answer, so that the command works in a pipe as well. An empty line passes a
//! question over.

use std::io::{BufRead as _, IsTerminal as _};

use clap::ArgMatches;

use crate::course::chapter::chapter_in;
use crate::course::lesson_progress::{LessonProgress, Outcome};
use crate::course::quiz::{Quiz, QuizKind, of_chapter, spoken};
use crate::course::ron_loader;
use crate::texts::cli::Help;
use crate::texts::course::Course;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::chapter_argument::{chapter_ids, meant, unknown};
use crate::cli::clap_command_tree::{positional, sub};
use crate::cli::exercises::lesson_progress_file;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Paint, Screen};

pub(super) const VERB: Verb = Verb { name: "quiz", alias: "sinama", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::Quiz, "[BÖLÜM]").arg(positional(
        lang,
        "chapter",
        "BÖLÜM",
        Help::QuizChapter,
    ))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let Some(named) = matches.get_one::<String>("chapter").map(String::as_str) else {
        list(screen);
        return Exit::Fine;
    };
    let ids = chapters();
    let Some(id) = meant(named, &ids) else { return unknown(Course::NoQuiz, named, &ids, screen) };
    let Some(loaded) = spoken(id, screen.lang) else {
        return unknown(Course::NoQuiz, named, &ids, screen);
    };
    let wrong = ron_loader::errors(&loaded, screen.lang);
    let Some(questions) = loaded.value else {
        screen.complain(&wrong);
        return Exit::Invalid;
    };
    asked(id, &questions, screen)
}

/// Ids of the chapters that have questions, in their order.
fn chapters() -> Vec<String> {
    chapter_ids().into_iter().filter(|id| of_chapter(id).is_some()).collect()
}

/// Every chapter that has questions, with their number.
fn list(screen: &mut Screen) {
    let lang = screen.lang;
    let head = screen.painted(Course::QuizList.text(lang), Paint::Bold);
    screen.line(&head);
    for id in chapters() {
        let count = of_chapter(&id).and_then(|loaded| loaded.value).map_or(0, |all| all.len());
        let count = Course::QuizCount.fill(lang, &[("count", count.to_string())]);
        screen.line(&format!("  {id:<30} {count}"));
    }
    screen.line(Course::QuizHow.text(lang));
}

/// Asks every question and counts.
fn asked(id: &str, questions: &[Quiz], screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let all = questions.len();
    let parsed = chapter_in(id, lang).and_then(|loaded| loaded.value);
    let title = parsed.map_or_else(|| id.to_owned(), |chapter| chapter.head.name(lang).to_owned());
    let args = [("title", title), ("count", all.to_string())];
    let head = screen.painted(&Course::QuizHead.fill(lang, &args), Paint::Bold);
    screen.line(&head);
    let (mut right, mut progress) = (0, LessonProgress::default());
    for (number, question) in questions.iter().enumerate() {
        ask((number + 1, all), question, screen);
        let Some(answer) = answer(question, screen) else {
            screen.line("");
            screen.line(Course::QuizEnded.text(lang));
            break;
        };
        let is_right = told(question, &answer, screen);
        right += usize::from(is_right);
        if !answer.is_empty() {
            progress.of(id).answered(&question.id, Outcome::of(is_right));
        }
    }
    // The quiz works in a read-only folder too; its exit code is the score's.
    if let Some(Err(why)) =
        (!progress.chapters.is_empty()).then(|| lesson_progress_file::save(&progress))
    {
        screen.talk(&why.text(lang));
    }
    let paint = if right == all { Paint::Good } else { Paint::Bad };
    let args = [("right", right.to_string()), ("all", all.to_string())];
    let score = screen.painted(&Course::QuizScore.fill(lang, &args), paint);
    screen.line("");
    screen.line(&score);
    if right == all { Exit::Fine } else { Exit::Failed }
}

fn ask((number, all): (usize, usize), question: &Quiz, screen: &mut Screen) {
    screen.line("");
    screen.wrapped("", &format!("{number}/{all} {}", question.ask), Paint::Bold, 4);
    for (at, option) in question.options().iter().enumerate() {
        screen.wrapped("  ", &format!("{}) {option}", at + 1), Paint::Plain, 5);
    }
    let how = match &question.kind {
        QuizKind::Choice(choice) if choice.options.iter().filter(|one| one.right).count() > 1 => {
            Course::QuizSeveral
        }
        QuizKind::Choice(_) => Course::QuizOne,
        QuizKind::Order(_) => Course::QuizOrder,
        QuizKind::Number(_) => Course::QuizNumber,
        QuizKind::Short(_) => Course::QuizWord,
    };
    let unit = match &question.kind {
        QuizKind::Number(number) => number.unit.as_str(),
        QuizKind::Choice(_) | QuizKind::Order(_) | QuizKind::Short(_) => "",
    };
    let how = how.fill(screen.lang, &[("unit", unit)]);
    screen.write(&format!("{} > ", how.trim_end()));
    screen.flush();
}

/// The next line; a person is asked again when it cannot be an answer. None at the end of input.
fn answer(question: &Quiz, screen: &mut Screen) -> Option<String> {
    let stdin = std::io::stdin();
    let person = stdin.is_terminal();
    loop {
        let mut line = String::new();
        let read = stdin.lock().read_line(&mut line).ok()?;
        if read == 0 {
            return None;
        }
        if !person {
            // What a person types is seen as it is typed; what comes from a pipe is not.
            screen.line(line.trim());
        }
        let line = line.trim().to_owned();
        if line.is_empty() || !person || possible(question, &line) {
            return Some(line);
        }
        screen.write(&format!("{} > ", Course::QuizAgain.text(screen.lang)));
        screen.flush();
    }
}

/// Whether a line can be an answer at all.
fn possible(question: &Quiz, line: &str) -> bool {
    match &question.kind {
        QuizKind::Choice(choice) => {
            let count = choice.options.len();
            line.split(',').all(|part| {
                part.trim().parse::<usize>().is_ok_and(|number| (1..=count).contains(&number))
            })
        }
        QuizKind::Order(right) => line.split(',').count() == right.len(),
        QuizKind::Number(_) => line.replace(',', ".").parse::<f64>().is_ok(),
        QuizKind::Short(_) => true,
    }
}

/// Says whether an answer is right, and why.
fn told(question: &Quiz, answer: &str, screen: &mut Screen) -> bool {
    let lang = screen.lang;
    let held = question.accepts(answer);
    let key = if held { Course::QuizRight } else { Course::QuizWrong };
    let paint = if held { Paint::Good } else { Paint::Bad };
    let said = screen.painted(key.text(lang), paint);
    // In plain output the mark is a word that says the same.
    let sign = if screen.look.plain { String::new() } else { format!("{} ", screen.mark(held)) };
    screen.line(&format!("  {sign}{said}"));
    if !held {
        for note in question.notes(answer) {
            let text = Course::Note.fill(lang, &[("note", note)]);
            screen.wrapped("    ", &text, Paint::Warning, 10);
        }
        let text = Course::QuizAnswer.fill(lang, &[("answer", question.solution(lang))]);
        screen.wrapped("    ", &text, Paint::Plain, 10);
    }
    let why = Course::QuizWhy.fill(lang, &[("why", question.why.as_str())]);
    screen.wrapped("    ", &why, Paint::Plain, 10);
    held
}
