//! `prova book`: checks, builds and serves the book in the project's directory.

use std::path::Path;

use clap::{Arg, ArgMatches};

use crate::book::coverage::{ROWS, carried};
use crate::book::sources::{Findings, Shelf};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::book::BookTalk;

use super::Verb;
use crate::cli::command::{choices, sub};
use crate::cli::exit::Exit;
use crate::cli::number_format;
use crate::cli::options;
use crate::cli::output::console::{Paint, Screen};

pub(super) const VERB: Verb = Verb { name: "book", alias: "kitap", define, run };

/// The arguments of `book`.
struct BookArgs {
    task: Task,
    /// Where `serve` listens.
    port: u16,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let task = Arg::new("task").value_name("check|build|serve").help(BookTalk::Task.text(lang));
    let tasks = choices(lang, &["check", "build", "serve"], &["denetle", "kur", "sun"]);
    let port = Arg::new("port").long("port").value_name("N");
    sub(lang, names, BookTalk::Help, "check|build|serve")
        .arg(task.value_parser(tasks).hide_possible_values(true))
        .arg(port.value_parser(clap::value_parser!(u16)).help(BookTalk::Port.text(lang)))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let task = match options::text(matches, "task").as_deref() {
        Some("build" | "kur") => Task::Build,
        Some("serve" | "sun") => Task::Serve,
        _ => Task::Check,
    };
    book(&BookArgs { task, port: matches.get_one::<u16>("port").copied().unwrap_or(3000) }, screen)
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

/// Where the pages go.
#[cfg(feature = "book")]
const OUT: &str = "target/book";

/// Carries out `prova book`.
fn book(wishes: &BookArgs, screen: &mut Screen) -> Exit {
    let root = Path::new(".");
    if !root.join("book/src/SUMMARY.md").exists() {
        screen.complain(BookTalk::NoBook.text(screen.lang));
        return Exit::Files;
    }
    #[cfg(feature = "book")]
    if wishes.task != Task::Check && !is_replaceable(&root.join(OUT)) {
        use crate::texts::{cli::Talk, output::Output};
        let text = Output::NoBook.fill(screen.lang, &[("folder", OUT)]);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        return Exit::Files;
    }
    let mut shelf = Shelf::read(root);
    shelf.play();
    let found = shelf.check();
    tell(&shelf, &found, screen);
    if !found.faults.is_empty() || !found.uncovered.is_empty() {
        return Exit::Failed;
    }
    match wishes.task {
        Task::Check => Exit::Fine,
        Task::Build => build(root, &shelf, screen),
        Task::Serve => {
            let built = build(root, &shelf, screen);
            if built == Exit::Fine { serve(wishes.port, screen) } else { built }
        }
    }
}

fn tell(shelf: &Shelf, found: &Findings, screen: &mut Screen) {
    let lang = screen.lang;
    for fault in &found.faults {
        screen.complain(&fault.to_string());
    }
    let count =
        |number: usize| number_format::count(lang, u64::try_from(number).unwrap_or(u64::MAX));
    let args = [
        ("chapters", count(shelf.chapters.len())),
        ("claims", count(found.proven)),
        ("faults", count(found.faults.len())),
    ];
    screen.line(&BookTalk::Checked.fill(lang, &args));
    for chapter in shelf.chapters.iter().filter(|chapter| !chapter.front.draft) {
        let rows: Vec<String> = carried(&chapter.text).into_iter().map(|(_, id)| id).collect();
        screen.wrapped(
            "  ",
            &format!("{}: {}", chapter.front.title, rows.join(" ")),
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

#[cfg(feature = "book")]
fn build(root: &Path, shelf: &Shelf, screen: &mut Screen) -> Exit {
    use crate::cli::output::atomic;

    // mdBook wants a place that does not depend on where the book stands.
    let out = std::path::absolute(root.join(OUT)).unwrap_or_else(|_| OUT.into());
    let out = atomic::resolved(&out);
    // mdBook empties its folder first, so a failed build would cost the former book.
    let (new, old) = (atomic::temporary_name(&out), atomic::temporary_name(&out));
    let built = atomic::with_folders(&out, || {
        let built = crate::book::build::build(root, &new, shelf).map_err(std::io::Error::other);
        let built = built.and_then(|()| swap(&new, &out, &old));
        let _ = std::fs::remove_dir_all(&new);
        built
    });
    if let Err(why) = built {
        return crate::cli::exercises::workspace::trouble(OUT)(why).told(screen);
    }
    screen.line(&BookTalk::Built.fill(screen.lang, &[("folder", OUT)]));
    Exit::Fine
}

/// Whether a place holds nothing, or a book that was built before.
#[cfg(feature = "book")]
fn is_replaceable(out: &Path) -> bool {
    let is_empty = std::fs::read_dir(out).is_ok_and(|mut entries| entries.next().is_none());
    !out.exists() || is_empty || out.join("theme/prova.css").is_file()
}

/// Puts the folder `new` in the place of `out`, which is called `old` until it is removed.
#[cfg(feature = "book")]
fn swap(new: &Path, out: &Path, old: &Path) -> std::io::Result<()> {
    if out.exists() {
        std::fs::rename(out, old)?;
    }
    std::fs::rename(new, out).inspect_err(|_| drop(std::fs::rename(old, out)))?;
    let _ = std::fs::remove_dir_all(old);
    Ok(())
}

#[cfg(feature = "book")]
fn serve(port: u16, screen: &mut Screen) -> Exit {
    screen.line(&BookTalk::Serving.fill(screen.lang, &[("port", port.to_string())]));
    screen.flush();
    match crate::book::serve::serve(Path::new(OUT), port) {
        Ok(()) => Exit::Fine,
        Err(why) => {
            screen.complain(&why);
            Exit::Files
        }
    }
}

#[cfg(not(feature = "book"))]
fn build(_root: &Path, _shelf: &Shelf, screen: &mut Screen) -> Exit {
    screen.complain(BookTalk::NeedsFeature.text(screen.lang));
    Exit::Usage
}

#[cfg(not(feature = "book"))]
fn serve(_port: u16, _screen: &mut Screen) -> Exit {
    Exit::Usage
}
