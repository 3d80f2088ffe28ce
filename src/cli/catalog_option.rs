//! The option `--catalog DIR`: folders with further entries for the catalogue of programs.

use std::path::Path;

use clap::{Arg, ArgAction, ArgMatches};

use crate::texts::cli::Talk;
use crate::texts::diagnostics::program_catalog::CatalogOption;
use crate::texts::escaping::shell_word;
use crate::texts::{Key as _, Lang};

use super::input_sources::{Unusable, inside};
use super::output::io_error_messages::reason;

const NAME: &str = "catalog";

/// The option's definition.
pub(super) fn option(lang: Lang) -> Arg {
    let arg = Arg::new(NAME).long(NAME).alias("katalog").action(ArgAction::Append);
    arg.value_name(CatalogOption::Folder.text(lang)).help(CatalogOption::Help.text(lang))
}

/// The folders that were named, before the verb and after it.
pub(super) fn folders(top: &ArgMatches) -> Vec<String> {
    let levels = std::iter::once(top).chain(top.subcommand().map(|(_, own)| own));
    levels.filter_map(|own| own.try_get_many::<String>(NAME).ok()?).flatten().cloned().collect()
}

/// The entries in these folders: folder by folder, and by name within each.
///
/// Errors: a sentence about the first folder that cannot be read or has no entry.
pub(super) fn files(folders: &[String], lang: Lang) -> Result<Vec<String>, Unusable> {
    let mut all = Vec::new();
    for folder in folders {
        let mut names = inside(folder).map_err(|why| {
            let args = [("file", folder.clone()), ("reason", reason(&why, lang))];
            Unusable(Talk::FileUnreadable.fill(lang, &args))
        })?;
        names.retain(|name| name.ends_with(".ron") && !Path::new(name).is_dir());
        if names.is_empty() {
            return Err(Unusable(CatalogOption::Empty.fill(lang, &[("folder", folder)])));
        }
        all.append(&mut names);
    }
    Ok(all)
}

/// The options that add these files again, each after a space.
pub(super) fn options(files: &[String]) -> String {
    let folders = files.iter().filter_map(|name| Path::new(name).parent()?.to_str());
    let mut folders: Vec<&str> = folders.collect();
    folders.dedup();
    folders.into_iter().map(|folder| format!(" --{NAME} {}", shell_word(folder))).collect()
}
