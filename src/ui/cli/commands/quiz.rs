//! `prova quiz`: asks a chapter's questions one by one in plain text.
//!
//! Each input line is one answer, so the command also works in a pipe. An empty line skips a question.

use std::io::IsTerminal as _;

use clap::ArgMatches;

use crate::course::chapter::localized_chapter;
use crate::course::lesson_progress::{AnswerOutcome, LessonProgress};
use crate::course::quiz::{Quiz, QuizKind, localized_quiz};
use crate::course::{quiz_gift, ron_loader};
use crate::ui_texts::cli::HelpText;
use crate::ui_texts::course::CourseMessage;
use crate::ui_texts::exam_command::ExamText;
use crate::ui_texts::{Key as _, Lang};

use super::{SubcommandSpec, table_file};
use crate::cli::chapter_argument::{chapter_ids, find_chapter, report_unknown_id};
use crate::cli::clap_command_tree::{flag, positional_arg, subcommand};
use crate::cli::exercises::lesson_progress_file;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "quiz", alias: "sinama", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::Quiz, "[BÖLÜM]")
        .arg(positional_arg(lang, "chapter", "BÖLÜM", HelpText::QuizChapter))
        .arg(flag(lang, "gift", None, ExamText::GiftHelp))
        .arg(table_file::out_arg(lang).requires("gift"))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let Some(input) = matches.get_one::<String>("chapter").map(String::as_str) else {
        if matches.get_flag("gift") {
            return print_gift(&chapters_with_quiz(), matches, screen);
        }
        list_quizzes(screen);
        return CliExit::Success;
    };
    let ids = chapters_with_quiz();
    let Some(id) = find_chapter(input, &ids) else {
        return report_unknown_id(CourseMessage::NoQuiz, input, &ids, screen);
    };
    if matches.get_flag("gift") {
        return print_gift(&[id.to_owned()], matches, screen);
    }
    let Some(loaded) = localized_quiz(id, screen.lang) else {
        return report_unknown_id(CourseMessage::NoQuiz, input, &ids, screen);
    };
    let errors = ron_loader::render_load_errors(&loaded, screen.lang);
    let Some(questions) = loaded.value else {
        screen.error(&errors);
        return CliExit::Invalid;
    };
    run_quiz(id, &questions, screen)
}

fn print_gift(ids: &[String], matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let (lang, mut text) = (screen.lang, String::new());
    for (id, loaded) in ids.iter().filter_map(|id| Some((id, localized_quiz(id, lang)?))) {
        let Some(questions) = &loaded.value else {
            screen.error(&ron_loader::render_load_errors(&loaded, lang));
            return CliExit::Invalid;
        };
        let number = id.split('-').next().unwrap_or(id);
        text += &quiz_gift::to_gift(&format!("{number} {}", chapter_title(id, lang)), questions);
    }
    table_file::write_text(matches.get_one("out").cloned(), &text, &[], screen)
        .err()
        .unwrap_or(CliExit::Success)
}

fn chapter_title(id: &str, lang: Lang) -> String {
    let chapter = localized_chapter(id, lang).and_then(|loaded| loaded.value);
    chapter.map_or_else(|| id.to_owned(), |chapter| chapter.head.name(lang).to_owned())
}

fn chapters_with_quiz() -> Vec<String> {
    chapter_ids().into_iter().filter(|id| localized_quiz(id, Lang::Tr).is_some()).collect()
}

/// Prints each chapter that has a quiz, with its number of questions.
fn list_quizzes(screen: &mut CliScreen) {
    let lang = screen.lang;
    let head = screen.styled(CourseMessage::QuizList.text(lang), CliTextStyle::Bold);
    screen.write_line(&head);
    for id in chapters_with_quiz() {
        let count = localized_quiz(&id, Lang::Tr)
            .and_then(|loaded| loaded.value)
            .map_or(0, |questions| questions.len());
        let count = CourseMessage::QuizCount.fill(lang, &[("count", count.to_string())]);
        screen.write_line(&format!("  {id:<30} {count}"));
    }
    screen.write_suggestion(CourseMessage::QuizHow.text(lang));
}

/// Asks every question and prints the score.
fn run_quiz(id: &str, questions: &[Quiz], screen: &mut CliScreen) -> CliExit {
    let lang = screen.lang;
    let total = questions.len();
    let args = [("title", chapter_title(id, lang)), ("count", total.to_string())];
    let head = screen.styled(&CourseMessage::QuizHead.fill(lang, &args), CliTextStyle::Bold);
    screen.write_line(&head);
    let (mut correct, mut progress) = (0, LessonProgress::default());
    for (number, question) in questions.iter().enumerate() {
        print_question((number + 1, total), question, screen);
        let Some(answer) = read_answer(question, screen) else {
            screen.write_line("");
            screen.write_line(CourseMessage::QuizEnded.text(lang));
            break;
        };
        let is_correct = check_and_explain_answer(question, &answer, screen);
        correct += usize::from(is_correct);
        if !answer.is_empty() {
            progress.of(id).answered(&question.id, AnswerOutcome::of(is_correct));
        }
    }
    // A failure to save is reported but is not fatal, so the quiz works in a read-only directory. The exit
    // code depends on the score.
    if let Some(Err(error)) = (!progress.chapters.is_empty())
        .then(|| lesson_progress_file::save_lesson_progress(&progress))
    {
        screen.print_info(&error.text(lang));
    }
    let paint = if correct == total { CliTextStyle::Good } else { CliTextStyle::Bad };
    let args = [("right", correct.to_string()), ("all", total.to_string())];
    let score = screen.styled(&CourseMessage::QuizScore.fill(lang, &args), paint);
    screen.write_line("");
    screen.write_line(&score);
    if correct == total { CliExit::Success } else { CliExit::Failed }
}

fn print_question((number, total): (usize, usize), question: &Quiz, screen: &mut CliScreen) {
    screen.write_line("");
    screen.write_wrapped("", &format!("{number}/{total} {}", question.ask), CliTextStyle::Bold, 4);
    for (index, option) in question.options().iter().enumerate() {
        screen.write_wrapped("  ", &format!("{}) {option}", index + 1), CliTextStyle::Plain, 5);
    }
    let prompt = match &question.kind {
        QuizKind::Choice(choice)
            if choice.options.iter().filter(|option| option.right).count() > 1 =>
        {
            CourseMessage::QuizSeveral
        }
        QuizKind::Choice(_) => CourseMessage::QuizOne,
        QuizKind::Order(_) => CourseMessage::QuizOrder,
        QuizKind::Number(_) => CourseMessage::QuizNumber,
        QuizKind::Short(_) => CourseMessage::QuizWord,
    };
    let unit = match &question.kind {
        QuizKind::Number(number) => number.unit.as_str(),
        QuizKind::Choice(_) | QuizKind::Order(_) | QuizKind::Short(_) => "",
    };
    let prompt = prompt.fill(screen.lang, &[("unit", unit)]);
    screen.write(&format!("{} > ", prompt.trim_end()));
    screen.flush();
}

/// Reads the next answer, prompting again on a terminal if it is malformed. Returns `None` at the end of
/// input.
fn read_answer(question: &Quiz, screen: &mut CliScreen) -> Option<String> {
    let is_interactive = std::io::stdin().is_terminal();
    loop {
        let line = crate::cli::read_text_file::read_line()?;
        if !is_interactive {
            // Echo piped input, which the terminal does not show.
            screen.write_line(line.trim());
        }
        let line = line.trim().to_owned();
        if line.is_empty() || !is_interactive || is_well_formed(question, &line) {
            return Some(line);
        }
        screen.write(&format!("{} > ", CourseMessage::QuizAgain.text(screen.lang)));
        screen.flush();
    }
}

/// Whether a line has the right format for an answer.
fn is_well_formed(question: &Quiz, line: &str) -> bool {
    match &question.kind {
        QuizKind::Choice(choice) => {
            let count = choice.options.len();
            line.split(',').all(|part| {
                part.trim().parse::<usize>().is_ok_and(|number| (1..=count).contains(&number))
            })
        }
        QuizKind::Order(correct) => line.split(',').count() == correct.len(),
        QuizKind::Number(number) => {
            crate::course::typed_answers::parse_quantity(line, &number.unit).is_some()
        }
        QuizKind::Short(_) => true,
    }
}

/// Prints whether an answer is correct, with the explanation, and returns the result.
fn check_and_explain_answer(question: &Quiz, answer: &str, screen: &mut CliScreen) -> bool {
    let lang = screen.lang;
    let is_correct = question.accepts(answer);
    let key = if is_correct { CourseMessage::QuizRight } else { CourseMessage::QuizWrong };
    let paint = if is_correct { CliTextStyle::Good } else { CliTextStyle::Bad };
    let verdict = screen.styled(key.text(lang), paint);
    // Plain output omits the symbol, because the text already says whether the answer is correct.
    let sign = if screen.options.plain {
        String::new()
    } else {
        format!("{} ", screen.status_mark(is_correct))
    };
    screen.write_line(&format!("  {sign}{verdict}"));
    if !is_correct {
        for note in question.notes(answer, lang) {
            let text = CourseMessage::Note.fill(lang, &[("note", note)]);
            screen.write_wrapped("    ", &text, CliTextStyle::Warning, 10);
        }
        let text = CourseMessage::QuizAnswer.fill(lang, &[("answer", question.solution(lang))]);
        screen.write_wrapped("    ", &text, CliTextStyle::Plain, 10);
    }
    let explanation = CourseMessage::QuizWhy.fill(lang, &[("why", question.why.as_str())]);
    screen.write_wrapped("    ", &explanation, CliTextStyle::Plain, 10);
    is_correct
}
