//! `--keep`: writes each answer as a scenario.
//!
//! Invariant: the only files that are replaced are those that begin with the signature of `prova ask`. A
//! scenario names its inputs and copies none but a built-in one: nobody can tell all places of passwords.

use std::io::Read as _;
use std::path::{Component, Path, PathBuf};

use crate::ask::{
    AskInputs, QuestionAnswer, RemedyResult, SIGNATURE, ScenarioScript, Study, localize,
};
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::{Shelf, short};
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::load::LoadedDump;
use crate::scenario::normalize_windows_paths::portable;
use crate::scenario::source::{Sources as _, join};
use crate::texts::ask::Command;

use super::fail;
use crate::cli::output::file_error::trouble;

/// How the copy of a dump begins.
const DUMP_SIGNATURE: &str = "# prova ask\n";
/// The longest name of a file, without its ending.
const STEM_MAX: usize = 80;

/// The files of one answer.
#[derive(Clone, Debug, Default)]
pub(super) struct Kept {
    pub(super) scenario: Option<String>,
    /// The scenario with the change that helps.
    pub(super) with_change: Option<String>,
}

pub(super) struct Keeper {
    folder: String,
    /// The name of each input, as seen from the folder.
    paths: OrderedMap<String, String>,
    stems: OrderedSet<String>,
}

impl Keeper {
    /// Errors: the exit code, after the reason was shown.
    pub(super) fn new(
        folder: &str,
        (dump, inputs): (&LoadedDump, &AskInputs),
        shelf: &Shelf,
        screen: &mut Screen,
    ) -> Result<Keeper, Exit> {
        let is_file = |name: &String| Path::new(name).is_file();
        let is_built_in = |name: &String| dump.names() == [name.clone()] && short(name).is_some();
        let mut all = dump.names().iter().chain(&inputs.manifests);
        if all.any(|name| !is_file(name) && !is_built_in(name)) {
            return Err(fail(&localize!(screen.lang, Command::KeepPiped), Exit::Usage, screen));
        }
        std::fs::create_dir_all(folder).map_err(|why| trouble(folder)(why).told(screen))?;
        let (paths, stems) = (OrderedMap::new(), OrderedSet::new());
        let mut keeper =
            Keeper { folder: portable(folder).trim_end_matches('/').to_owned(), paths, stems };
        for name in dump.names().iter().chain(&inputs.manifests) {
            let path = if is_file(name) {
                keeper.path_to(name).map_err(|why| trouble(name)(why).told(screen))?
            } else {
                let text = format!("{DUMP_SIGNATURE}{}", shelf.read(name).unwrap_or_default());
                keeper.write("dump.yaml", (&text, DUMP_SIGNATURE), screen)?;
                "dump.yaml".to_owned()
            };
            keeper.paths.insert(name.clone(), path);
        }
        Ok(keeper)
    }

    /// A relative path, so that the folder can be moved with its inputs; an absolute one where a symbolic
    /// link would lead that astray.
    fn path_to(&self, name: &str) -> std::io::Result<String> {
        let (from, to) = (Path::new(&self.folder).canonicalize()?, Path::new(name).canonicalize()?);
        let shared = from.components().zip(to.components()).take_while(|(a, b)| a == b).count();
        let up = from.components().skip(shared).map(|_| Component::ParentDir);
        let relative: PathBuf = up.chain(to.components().skip(shared)).collect();
        let relative = portable(&relative.to_string_lossy());
        let found = Path::new(&join(&format!("{}/x.ron", self.folder), &relative)).canonicalize();
        Ok(if found.is_ok_and(|own| own == to) {
            relative
        } else {
            portable(&to.to_string_lossy())
        })
    }

    fn write(
        &self,
        file: &str,
        (text, signature): (&str, &str),
        screen: &mut Screen,
    ) -> Result<String, Exit> {
        let name = format!("{}/{file}", self.folder);
        let path = Path::new(&name);
        let mut head = Vec::new();
        let read = std::fs::File::open(path)
            .and_then(|own| own.take(signature.len() as u64).read_to_end(&mut head));
        if path.symlink_metadata().is_ok() && (read.is_err() || head != signature.as_bytes()) {
            return Err(fail(
                &localize!(screen.lang, Command::NotOurs, file = name),
                Exit::Files,
                screen,
            ));
        }
        atomic_write::replace(path, text.as_bytes())
            .map_err(|why| trouble(&name)(why).told(screen))?;
        Ok(name)
    }

    /// Errors: the exit code, after the reason was shown.
    pub(super) fn keep(
        &mut self,
        answer: &QuestionAnswer,
        study: &Study,
        screen: &mut Screen,
    ) -> Result<Kept, Exit> {
        let words = answer.args.iter().filter(|word| *word != "--selector");
        let parts =
            words.flat_map(|word| word.split(|letter: char| !letter.is_ascii_alphanumeric()));
        let mut base =
            parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-").to_lowercase();
        base.truncate(STEM_MAX);
        let mut stems =
            [base.clone()].into_iter().chain((2..).map(|number| format!("{base}-{number}")));
        let stem = stems.find(|own| self.stems.insert(own.clone())).unwrap_or_default();
        let mut write = |ending: &str, script: &ScenarioScript| {
            let path =
                |name: &str| self.paths.get(name).cloned().unwrap_or_else(|| name.to_owned());
            self.write(
                &format!("{stem}{ending}"),
                (&script.to_ron(study.dump_names(), &path), SIGNATURE),
                screen,
            )
        };
        let mut kept =
            Kept { scenario: Some(write(".ron", &answer.outcome.script)?), with_change: None };
        if let RemedyResult::Confirmed { outcome, .. } = &answer.remedy {
            kept.with_change = Some(write(".fixed.ron", &outcome.script)?);
        }
        Ok(kept)
    }
}
