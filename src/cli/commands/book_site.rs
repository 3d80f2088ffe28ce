//! Where `prova book build` takes the engine from, and how it replaces the site's folder.

use std::io;
use std::path::{Component, Path, PathBuf};

use crate::book::build::build_edition;
use crate::book::site_inventory;
use crate::book::source_loader::BookSources;
use crate::book::web_engine::WebEngine;
use crate::cli::engine_fingerprint::Build;
use crate::cli::exit_codes::Exit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::texts::book_command::{BookTalk, SiteTalk};
use crate::texts::cli::Talk;
use crate::texts::output_files::Output;
use crate::texts::{Key as _, Lang};

use crate::cli::output::file_error::trouble;

/// Where the site goes without `--out`.
const DEFAULT_OUT: &str = "target/book";

/// Where `.ci/web-engine` writes in a checkout.
const CHECKOUT_ENGINE: &str = "target/web-engine";

/// A site to be written.
pub(super) struct Site {
    /// The folder, as the user named it.
    name: String,
    /// The same, absolute and without symbolic links: mdBook would take it as relative to the book.
    folder: PathBuf,
    engine: Option<WebEngine>,
}

impl Site {
    /// Checks the folder and reads the engine, so that a mistake is told before the long runs.
    ///
    /// Errors: the exit code, after the reason has been printed.
    pub(super) fn prepare(
        out: Option<&str>,
        engine: Option<&str>,
        screen: &mut Screen,
    ) -> Result<Site, Exit> {
        let name = out.unwrap_or(DEFAULT_OUT).to_owned();
        let folder = std::path::absolute(&name).map(|path| normalized(&path));
        let folder = folder.map_err(|why| trouble(&name)(why).told(screen))?;
        let mut site = Site { name, folder: atomic_write::resolved(&folder), engine: None };
        let found = site.check_folder(screen.lang).and_then(|()| find_engine(engine, screen.lang));
        site.engine = found.map_err(|why| refuse(&why, screen))?;
        Ok(site)
    }

    /// Invariant: a build removes only what a build wrote.
    fn check_folder(&self, lang: Lang) -> Result<(), String> {
        let Site { name, folder, .. } = self;
        // Earlier versions kept no list of their files, and wrote to this folder only.
        let is_unlisted_book = name == DEFAULT_OUT
            && !site_inventory::exists(folder)
            && folder.join("theme/prova.css").is_file();
        if !folder.exists() || is_unlisted_book {
            return Ok(());
        }
        let here = std::env::current_dir().and_then(std::fs::canonicalize);
        if here.is_ok_and(|here| here.starts_with(folder)) {
            return Err(SiteTalk::CurrentFolder.fill(lang, &[("folder", name)]));
        }
        match site_inventory::find_unlisted_file(folder) {
            Ok(None) => Ok(()),
            Ok(Some(file)) => {
                Err(SiteTalk::ForeignFile.fill(lang, &[("folder", name), ("file", &file)]))
            }
            Err(_) => Err(Output::NoBook.fill(lang, &[("folder", name)])),
        }
    }

    /// Builds the editions beside the folder, and then puts them in its place.
    pub(super) fn build(
        &self,
        root: &Path,
        editions: &[&BookSources],
        screen: &mut Screen,
    ) -> Exit {
        // The runs took a while, in which somebody may have put a file there.
        if let Err(why) = self.check_folder(screen.lang) {
            return refuse(&why, screen);
        }
        let out = &self.folder;
        let (new, old) = (atomic_write::temporary_name(out), atomic_write::temporary_name(out));
        let built = atomic_write::with_folders(out, || {
            let built = self.write(root, editions, &new).and_then(|()| swap(&new, out, &old));
            let _ = std::fs::remove_dir_all(&new);
            built
        });
        if let Err(why) = built {
            return trouble(&self.name)(why).told(screen);
        }
        let edition = self.edition_path(screen.lang).trim_end_matches('/');
        let folder = format!("{}{edition}", self.name.trim_end_matches(['/', '\\']));
        screen.line(&BookTalk::Built.fill(screen.lang, &[("folder", folder)]));
        if self.engine.is_none() {
            screen.talk(SiteTalk::NoEngine.text(screen.lang));
        }
        Exit::Fine
    }

    fn write(&self, root: &Path, editions: &[&BookSources], site: &Path) -> io::Result<()> {
        for shelf in editions {
            let out = if shelf.lang == Lang::En { site.join("en") } else { site.to_owned() };
            build_edition(root, &out, shelf, self.engine.is_some()).map_err(io::Error::other)?;
        }
        if let Some(engine) = &self.engine {
            engine.write(site)?;
        }
        site_inventory::write(site)
    }

    /// Where the built edition of a language is, seen from the top of the site.
    fn edition_path(&self, lang: Lang) -> &'static str {
        if lang == Lang::En && self.folder.join("en/index.html").is_file() { "/en/" } else { "" }
    }

    /// Serves the built site until the process ends.
    pub(super) fn serve(&self, port: u16, screen: &mut Screen) -> Exit {
        let args = [("port", &*port.to_string()), ("path", self.edition_path(screen.lang))];
        screen.line(&BookTalk::Serving.fill(screen.lang, &args));
        screen.flush();
        match crate::book::serve::serve(&self.folder, port) {
            Ok(()) => Exit::Fine,
            Err(why) => {
                screen.complain(&why);
                Exit::Files
            }
        }
    }
}

/// An absolute path without `..` and symbolic links, even if parts of it do not exist yet.
/// Otherwise `new/../docs` would pass for a new folder, and be `docs` once `new` is created.
fn normalized(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut whole, part| {
        if part == Component::ParentDir {
            whole.pop();
        } else {
            whole.push(part);
        }
        // On Windows, a drive without a root means its current directory.
        if whole.has_root() { std::fs::canonicalize(&whole).unwrap_or(whole) } else { whole }
    })
}

fn refuse(why: &str, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {why}", Talk::Error.text(screen.lang)));
    Exit::Files
}

/// The engine of `--engine`, else that of the checkout, else the embedded one.
fn find_engine(named: Option<&str>, lang: Lang) -> Result<Option<WebEngine>, String> {
    let is_built_here = super::book::is_checkout() && Path::new(CHECKOUT_ENGINE).exists();
    let folder = named.or(is_built_here.then_some(CHECKOUT_ENGINE));
    let engine = match folder {
        Some(folder) => Some(WebEngine::read(Path::new(folder)).map_err(|(file, why)| {
            let args = [("folder", folder), ("file", file), ("why", &why.to_string())];
            SiteTalk::NotAnEngine.fill(lang, &args)
        })?),
        None => WebEngine::embedded(),
    };
    let Build { version, engine: fingerprint } = Build::current();
    let wanted = format!("{version} {}", fingerprint.unwrap_or_default());
    match engine.as_ref().map(WebEngine::version) {
        Some(found) if found != wanted => {
            let found: String = found.chars().take(80).collect();
            let folder = folder.unwrap_or("PROVA_WEB_ENGINE");
            let args = [("folder", folder), ("found", &found), ("wanted", &wanted)];
            Err(SiteTalk::OtherEngine.fill(lang, &args))
        }
        Some(_) | None => Ok(engine),
    }
}

/// Puts the folder `new` in the place of `out`, which is called `old` until it is removed.
fn swap(new: &Path, out: &Path, old: &Path) -> io::Result<()> {
    if out.exists() {
        std::fs::rename(out, old)?;
    }
    std::fs::rename(new, out).inspect_err(|_| drop(std::fs::rename(old, out)))?;
    let _ = std::fs::remove_dir_all(old);
    Ok(())
}
