//! Helpers for `prova book`: finding the WebAssembly engine, writing the output directory, and serving the
//! site.

use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;

use crate::book_builder::build::build_edition;
use crate::book_builder::serve::serve_in_background;
use crate::book_builder::site_inventory;
use crate::book_builder::source_loader::BookSources;
use crate::book_builder::web_engine::WebEngine;
use crate::cli::engine_fingerprint::BuildIdentity;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::CliScreen;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::temporary_dirs::uninterrupted;
use crate::ui_texts::book_command::{BookMessage, SiteMessage};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::file_error::write_error_mapper;

const DEFAULT_OUT: &str = "target/book";

/// The output directory of `.ci/web-engine` in a checkout.
const CHECKOUT_ENGINE: &str = "target/web-engine";

/// A site to be written.
pub(super) struct BookSiteTarget {
    /// The directory as given on the command line.
    name: String,
    /// The absolute path without symbolic links. mdBook would resolve a relative path against the book.
    folder: PathBuf,
    engine: Option<WebEngine>,
}

impl BookSiteTarget {
    /// Checks the directory and reads the engine, so that errors are reported before the long runs.
    ///
    /// Errors: the exit code, after the reason has been printed.
    pub(super) fn prepare(
        out: Option<&str>,
        engine: Option<&str>,
        screen: &mut CliScreen,
    ) -> Result<BookSiteTarget, CliExit> {
        let name = out.unwrap_or(DEFAULT_OUT).to_owned();
        let folder = std::path::absolute(&name).map(|path| resolve_path(&path));
        let folder = folder.map_err(|error| write_error_mapper(&name)(error).report(screen))?;
        let mut site =
            BookSiteTarget { name, folder: atomic_write::resolve_symlinks(&folder), engine: None };
        let found = site.check_folder(screen.lang).and_then(|()| find_engine(engine, screen.lang));
        site.engine = found.map_err(|error| report_error(&error, screen))?;
        Ok(site)
    }

    /// Invariant: a build removes only files that an earlier build wrote.
    fn check_folder(&self, lang: Lang) -> Result<(), String> {
        let BookSiteTarget { name, folder, .. } = self;
        if !folder.exists() {
            return Ok(());
        }
        let cwd = std::env::current_dir().and_then(std::fs::canonicalize);
        if cwd.is_ok_and(|cwd| cwd.starts_with(folder)) {
            return Err(SiteMessage::CurrentFolder.fill(lang, &[("folder", name)]));
        }
        match site_inventory::find_unlisted_file(folder) {
            Ok(None) => Ok(()),
            Ok(Some(file)) => {
                Err(SiteMessage::ForeignFile.fill(lang, &[("folder", name), ("file", &file)]))
            }
            Err(_) => Err(OutputFileText::NoBook.fill(lang, &[("folder", name)])),
        }
    }

    /// Builds the editions in a sibling directory, then swaps it into place.
    pub(super) fn build(
        &self,
        root: &Path,
        editions: &[&BookSources],
        for_students: bool,
        screen: &mut CliScreen,
    ) -> CliExit {
        if for_students {
            let editions: Vec<_> = editions.iter().map(|edition| edition.for_students()).collect();
            return self.build(root, &Vec::from_iter(&editions), false, screen);
        }
        // Check again: a file may have been added during the runs.
        if let Err(error) = self.check_folder(screen.lang) {
            return report_error(&error, screen);
        }
        let out = &self.folder;
        let (new, old) = (atomic_write::temporary_name(out), atomic_write::temporary_name(out));
        let built = atomic_write::with_parent_dirs(out, || {
            uninterrupted(|dirs| dirs.push(new.clone()));
            let written = self.write(root, editions, &new);
            let built = uninterrupted(|_| written.and_then(|()| replace_dir(&new, out, &old)));
            let _ = std::fs::remove_dir_all(&new);
            built
        });
        if let Err(error) = built {
            return write_error_mapper(&self.name)(error).report(screen);
        }
        CliExit::Success
    }

    /// Prints where the site was written.
    pub(super) fn print_location(&self, screen: &mut CliScreen) {
        let edition = self.edition_path(screen.lang).trim_end_matches('/');
        let folder = format!("{}{edition}", self.name.trim_end_matches(['/', '\\']));
        screen.write_line(&BookMessage::Built.fill(screen.lang, &[("folder", folder)]));
        self.warn_without_engine(screen);
    }

    pub(super) fn warn_without_engine(&self, screen: &mut CliScreen) {
        if self.engine.is_none() {
            screen.print_info(SiteMessage::NoEngine.text(screen.lang));
        }
    }

    /// A signal is handled only between the writes, because a write during the cleanup would create the
    /// temporary directory again.
    fn write(&self, root: &Path, editions: &[&BookSources], site: &Path) -> io::Result<()> {
        for edition in editions {
            let out = if edition.lang == Lang::En { site.join("en") } else { site.to_owned() };
            uninterrupted(|_| build_edition(root, &out, edition, self.engine.is_some()))
                .map_err(io::Error::other)?;
        }
        if let Some(engine) = &self.engine {
            uninterrupted(|_| engine.write_to_site(site))?;
        }
        uninterrupted(|_| site_inventory::write_inventory(site))
    }

    /// The path of a language's edition, relative to the site root.
    fn edition_path(&self, lang: Lang) -> &'static str {
        if lang == Lang::En && self.folder.join("en/index.html").is_file() { "/en/" } else { "" }
    }

    /// Starts the server and prints its address. Until `is_built` is set, it shows the progress of the runs.
    ///
    /// Errors: the exit code, after the reason has been printed.
    pub(super) fn listen(
        &self,
        port: u16,
        book: &BookSources,
        is_built: Arc<AtomicBool>,
        screen: &mut CliScreen,
    ) -> Result<JoinHandle<()>, CliExit> {
        let (runs, lang) = (book.runs.clone(), screen.lang);
        let progress = move |lang| {
            let args = [("ended", runs.read()[0].to_string())];
            (!is_built.load(Ordering::SeqCst)).then(|| BookMessage::PreparingPage.fill(lang, &args))
        };
        let (port, thread) =
            serve_in_background(self.folder.clone(), port, progress).map_err(|error| {
                let args = [("port", port.to_string()), ("why", describe_io_error(&error, lang))];
                report_error(&BookMessage::NoPort.fill(lang, &args), screen)
            })?;
        let path = if lang == Lang::En && book.has_english_edition() { "/en/" } else { "" };
        let args = [("port", &*port.to_string()), ("path", path)];
        screen.write_line(&BookMessage::Serving.fill(lang, &args));
        screen.flush();
        screen.print_info(BookMessage::Preparing.text(lang));
        Ok(thread)
    }
}

/// Returns an absolute path without `..` or symbolic links, even if parts of it do not exist yet. Otherwise
/// `new/../docs` would look like a new directory but resolve to `docs` once `new` exists.
fn resolve_path(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut result, part| {
        if part == Component::ParentDir {
            result.pop();
        } else {
            result.push(part);
        }
        // On Windows, a drive without a root means its current directory.
        if result.has_root() { std::fs::canonicalize(&result).unwrap_or(result) } else { result }
    })
}

fn report_error(error: &str, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {error}", CliMessage::Error.text(screen.lang)));
    CliExit::Io
}

/// Locates the browser engine. Tries the `--engine` option first, then the engine built in the checkout, and
/// finally the embedded engine.
fn find_engine(explicit: Option<&str>, lang: Lang) -> Result<Option<WebEngine>, String> {
    let is_built_here = super::book::is_checkout() && Path::new(CHECKOUT_ENGINE).exists();
    let folder = explicit.or(is_built_here.then_some(CHECKOUT_ENGINE));
    let engine = match folder {
        Some(folder) => {
            Some(WebEngine::load_from_dir(Path::new(folder)).map_err(|(file, error)| {
                let args = [("folder", folder), ("file", file), ("why", &error.to_string())];
                SiteMessage::NotAnEngine.fill(lang, &args)
            })?)
        }
        None => WebEngine::embedded(),
    };
    let BuildIdentity { version, engine: fingerprint } = BuildIdentity::current();
    let expected = format!("{version} {}", fingerprint.unwrap_or_default());
    match engine.as_ref().map(WebEngine::version) {
        Some(found) if found != expected => {
            let found: String = found.chars().take(80).collect();
            let folder = folder.unwrap_or("PROVA_WEB_ENGINE");
            let args = [("folder", folder), ("found", &found), ("wanted", &expected)];
            Err(SiteMessage::OtherEngine.fill(lang, &args))
        }
        Some(_) | None => Ok(engine),
    }
}

/// Replaces `out` with `new`. The previous directory is renamed to `old` and then removed.
fn replace_dir(new: &Path, out: &Path, old: &Path) -> io::Result<()> {
    if out.exists() {
        atomic_write::rename(out, old)?;
    }
    atomic_write::rename(new, out).inspect_err(|_| drop(atomic_write::rename(old, out)))?;
    let _ = std::fs::remove_dir_all(old);
    Ok(())
}
