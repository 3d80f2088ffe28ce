//! The `--catalog DIR` option, which adds entries to the program catalog.

use std::path::Path;

use clap::{Arg, ArgAction, ArgMatches};

use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::diagnostics::program_catalog::CatalogOptionText;
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::{Key as _, Lang};

use super::input_sources::{InputArgError, list_dir};
use super::output::io_error_messages::describe_io_error;

const NAME: &str = "catalog";

pub(super) fn catalog_arg(lang: Lang) -> Arg {
    let arg = Arg::new(NAME).long(NAME).alias("katalog").action(ArgAction::Append);
    arg.value_name(CatalogOptionText::Folder.text(lang)).help(CatalogOptionText::Help.text(lang))
}

/// The `--catalog` directories given before and after the subcommand.
pub(super) fn catalog_dirs(top: &ArgMatches) -> Vec<String> {
    let levels = std::iter::once(top).chain(top.subcommand().map(|(_, matches)| matches));
    levels
        .filter_map(|matches| matches.try_get_many::<String>(NAME).ok()?)
        .flatten()
        .cloned()
        .collect()
}

/// Lists the catalog files, ordered by directory and then by name.
///
/// Errors: the first directory that is unreadable or has no catalog file.
pub(super) fn list_catalog_files(
    folders: &[String],
    lang: Lang,
) -> Result<Vec<String>, InputArgError> {
    let mut files = Vec::new();
    for folder in folders {
        let mut names = list_dir(folder).map_err(|error| {
            let args = [("file", folder.clone()), ("reason", describe_io_error(&error, lang))];
            InputArgError(CliMessage::FileUnreadable.fill(lang, &args))
        })?;
        // Skip hidden files, such as the `._NAME` files that macOS creates and the `.#NAME` files of editors.
        let is_hidden =
            |name: &str| name.rsplit('/').next().is_some_and(|file| file.starts_with('.'));
        names
            .retain(|name| name.ends_with(".ron") && !is_hidden(name) && !Path::new(name).is_dir());
        if names.is_empty() {
            return Err(InputArgError(CatalogOptionText::Empty.fill(lang, &[("folder", folder)])));
        }
        files.append(&mut names);
    }
    Ok(files)
}

/// Formats the `--catalog` options that reproduce these files, each with a leading space.
pub(super) fn format_options(files: &[String]) -> String {
    let folders = files.iter().filter_map(|name| Path::new(name).parent()?.to_str());
    let mut folders: Vec<&str> = folders.collect();
    folders.dedup();
    folders.into_iter().map(|folder| format!(" --{NAME} {}", shell_quote(folder))).collect()
}
