//! `prova book`: checks, builds and serves the book of a checkout, or else the built-in one.

use std::io::IsTerminal as _;
use std::path::Path;
use std::time::Duration;

use clap::{Arg, ArgAction, ArgMatches};
use indicatif::{ProgressBar, ProgressState, ProgressStyle};

use crate::book::embedded_sources::UnpackedBook;
use crate::book::source_loader::{BookCheckReport, BookSources};
use crate::book::topic_coverage::{ROWS, covered_topics};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::book_command::{BookTalk, SiteTalk};

use super::Verb;
use crate::cli::clap_command_tree::{choices, place, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::output::file_error::trouble;
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "book", alias: "kitap", define, run };

/// The arguments of `book`.
struct BookArgs {
    task: Task,
    /// The pages to check; all when it is empty.
    only: Vec<String>,
    /// Whether the output of the kubectl blocks is printed.
    outputs: bool,
    /// The edition to check; both when there is none.
    edition: Option<Lang>,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let task = Arg::new("task").value_name("check|build|serve").help(BookTalk::Task.text(lang));
    let tasks = choices(lang, &["check", "build", "serve"], &["denetle", "kur", "sun"]);
    let port = Arg::new("port").long("port").value_name("N");
    let only = Arg::new("only").long("only").value_name("N,…").value_delimiter(',');
    let outputs = Arg::new("outputs").long("outputs").action(ArgAction::SetTrue);
    let edition =
        Arg::new("edition").long("edition").value_name("tr|en").value_parser(["tr", "en"]);
    let folder = |name: &'static str, help: SiteTalk| {
        let arg = Arg::new(name).long(name).value_name(place(lang, "KLASÖR"));
        arg.value_hint(clap::ValueHint::DirPath).help(help.text(lang))
    };
    sub(lang, names, BookTalk::Help, "check|build|serve")
        .arg(task.value_parser(tasks).hide_possible_values(true))
        .arg(only.action(ArgAction::Append).help(BookTalk::Only.text(lang)))
        .arg(folder("out", SiteTalk::Out))
        .arg(folder("engine", SiteTalk::Engine))
        .arg(outputs.help(BookTalk::Outputs.text(lang)))
        .arg(edition.hide_possible_values(true).help(BookTalk::Edition.text(lang)))
        .arg(port.value_parser(clap::value_parser!(u16)).help(BookTalk::Port.text(lang)))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let task = match shared_options::text(matches, "task").as_deref() {
        Some("build" | "kur") => Task::Build,
        Some("serve" | "sun") => Task::Serve,
        _ => Task::Check,
    };
    let (only, outputs) = (shared_options::texts(matches, "only"), matches.get_flag("outputs"));
    let edition = shared_options::text(matches, "edition");
    let edition = edition.map(|code| if code == "en" { Lang::En } else { Lang::Tr });
    if edition.is_some() && task != Task::Check {
        screen.complain(BookTalk::EditionNeedsCheck.text(screen.lang));
        return Exit::Usage;
    }
    let args = BookArgs { task, only, outputs, edition };
    if args.task != Task::Check {
        return build(&args, matches, screen);
    }
    if let Some(option) = ["out", "engine"].into_iter().find(|name| matches.contains_id(name)) {
        screen.complain(&SiteTalk::NeedsBuild.fill(screen.lang, &[("option", option)]));
        return Exit::Usage;
    }
    check(&args, screen, |_, _, _| Exit::Fine)
}

/// What is to be done with the book.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Task {
    /// Prove every claim, check every name.
    Check,
    /// And build the pages.
    Build,
    /// And serve them on this machine.
    Serve,
}

/// Whether the current folder has a book of its own.
pub(super) fn is_checkout() -> bool {
    Path::new("book/src/SUMMARY.md").exists()
}

/// Carries out `prova book build` and `prova book serve`.
#[cfg(feature = "book")]
fn build(args: &BookArgs, matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let [out, engine] = ["out", "engine"].map(|name| shared_options::text(matches, name));
    let site = match super::book_site::Site::prepare(out.as_deref(), engine.as_deref(), screen) {
        Ok(site) => site,
        Err(exit) => return exit,
    };
    // The unpacked book is gone by the time of serving, which only a signal ends.
    let exit = check(args, screen, |root, editions, screen| site.build(root, editions, screen));
    if exit != Exit::Fine || args.task != Task::Serve {
        return exit;
    }
    site.serve(matches.get_one::<u16>("port").copied().unwrap_or(3000), screen)
}

#[cfg(not(feature = "book"))]
fn build(args: &BookArgs, _matches: &ArgMatches, screen: &mut Screen) -> Exit {
    check(args, screen, |_, _, screen| {
        screen.complain(BookTalk::NeedsFeature.text(screen.lang));
        Exit::Usage
    })
}

/// Plays and checks the book. If it has no fault, `then` gets its folder and its editions.
fn check(
    wishes: &BookArgs,
    screen: &mut Screen,
    then: impl FnOnce(&Path, &[&BookSources], &mut Screen) -> Exit,
) -> Exit {
    let unpacked = if is_checkout() {
        None
    } else {
        screen.talk(BookTalk::NoBook.text(screen.lang));
        let parent = std::env::temp_dir();
        match UnpackedBook::new_in(&parent) {
            Ok(unpacked) => Some(unpacked),
            Err(why) => return trouble(&parent.display().to_string())(why).told(screen),
        }
    };
    let root = unpacked.as_ref().map_or(Path::new("."), UnpackedBook::root);
    let mut shelf = BookSources::read(root);
    if let Err(name) = shelf.select(&wishes.only) {
        screen.complain(&BookTalk::NoPage.fill(screen.lang, &[("name", name)]));
        return Exit::Usage;
    }
    let progress = progress(&shelf, screen);
    shelf.play();
    let english = (wishes.edition != Some(Lang::Tr)).then(|| shelf.english());
    let is_english_only = wishes.edition == Some(Lang::En);
    let of_english = english.as_ref().map(|it| it.check_with(is_english_only)).unwrap_or_default();
    // What could not be read or played spoils both editions.
    let found = if is_english_only {
        BookCheckReport {
            faults: shelf.faults.clone(),
            proven: of_english.proven,
            ..BookCheckReport::default()
        }
    } else {
        shelf.check()
    };
    progress.finish_and_clear();
    if wishes.outputs {
        print_outputs(&shelf, screen);
    }
    tell(&shelf, &found, is_english_only, screen);
    if let Some(english) = &english {
        tell_english(english, &of_english, screen);
    }
    if !found.faults.is_empty() || !of_english.faults.is_empty() || !found.uncovered.is_empty() {
        return Exit::Failed;
    }
    let english = english.as_ref().filter(|it| it.has_english_edition());
    then(root, &Vec::from_iter([&shelf].into_iter().chain(english)), screen)
}

/// Counts the runs on a terminal.
fn progress(shelf: &BookSources, screen: &mut Screen) -> ProgressBar {
    let style = ProgressStyle::with_template("{spinner} {runs} · {elapsed}");
    let is_shown = std::io::stderr().is_terminal() && !screen.look.quiet && !screen.look.plain;
    let Some(style) = style.ok().filter(|_| is_shown) else { return ProgressBar::hidden() };
    screen.flush();
    let (runs, lang) = (shelf.runs.clone(), screen.lang);
    let write = move |_: &ProgressState, out: &mut dyn std::fmt::Write| {
        let [ended, planned] = runs.read().map(|count| count.to_string());
        let _ =
            out.write_str(&BookTalk::Runs.fill(lang, &[("ended", ended), ("planned", planned)]));
    };
    let bar = ProgressBar::new_spinner().with_style(style.with_key("runs", write));
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}

fn print_outputs(shelf: &BookSources, screen: &mut Screen) {
    let mut all: Vec<_> = shelf.played.transcripts.iter().collect();
    all.sort_by_key(|((page, _), transcript)| (page, transcript.line));
    for ((page, _), transcript) in all {
        screen.line(&format!("book/src/{page}:{}", transcript.line));
        for (command, output) in &transcript.commands {
            screen.line(&format!("$ {command}"));
            output.lines().for_each(|line| screen.line(line));
        }
        screen.line("");
    }
    screen.flush();
}

fn tell_english(english: &BookSources, found: &BookCheckReport, screen: &mut Screen) {
    found.faults.iter().for_each(|fault| screen.complain(&fault.to_string()));
    let files = english
        .chapters
        .iter()
        .map(|it| &it.file)
        .chain(english.appendices.iter().map(|it| &it.file));
    let pages = files.filter(|file| english.is_selected(file)).count();
    let args = [("pages", pages.to_string()), ("faults", found.faults.len().to_string())];
    screen.line(&BookTalk::English.fill(screen.lang, &args));
}

fn tell(shelf: &BookSources, found: &BookCheckReport, is_brief: bool, screen: &mut Screen) {
    let lang = screen.lang;
    for fault in &found.faults {
        screen.complain(&fault.to_string());
    }
    let count =
        |number: usize| number_format::count(lang, u64::try_from(number).unwrap_or(u64::MAX));
    let args = [
        ("chapters", count(shelf.chapters.iter().filter(|it| shelf.is_selected(&it.file)).count())),
        ("claims", count(found.proven)),
        ("faults", count(found.faults.len())),
    ];
    screen.line(&BookTalk::Checked.fill(lang, &args));
    if !shelf.only.is_empty() {
        screen.line(&BookTalk::Partial.fill(lang, &[("pages", shelf.only.join(", "))]));
    }
    if is_brief || !shelf.only.is_empty() {
        return;
    }
    for chapter in shelf.chapters.iter().filter(|chapter| !chapter.front.draft) {
        let rows: Vec<String> =
            covered_topics(&chapter.text).into_iter().map(|(_, id)| id).collect();
        screen.wrapped(
            "  ",
            &format!("{}: {}", chapter.front.name(lang), rows.join(" ")),
            Paint::Plain,
            4,
        );
    }
    let [named, wrong] = ROWS.map(|(letter, all)| {
        let open = found.uncovered.iter().filter(|id| id.starts_with(letter)).count();
        format!("{}/{all}", u64::from(all) - open as u64)
    });
    let finished = format!("{}/{}", found.finished, shelf.chapters.len());
    let args = [("finished", finished), ("named", named), ("wrong", wrong)];
    screen.line(&BookTalk::Taught.fill(lang, &args));
    let (told, shown): (Vec<_>, Vec<_>) =
        shelf.rows.iter().partition(|row| row.scenario.is_empty());
    let told: Vec<&str> = told.iter().map(|row| row.id.as_str()).collect();
    let args = [("shown", count(shown.len())), ("told", told.join(" "))];
    screen.line(&BookTalk::Shown.fill(lang, &args));
    if !found.uncovered.is_empty() {
        let args = [("rows", found.uncovered.join(" "))];
        screen.line(&BookTalk::Uncovered.fill(lang, &args));
    }
}
