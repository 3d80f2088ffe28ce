//! A loaded plan with its inputs, and the command line that reproduces its run.

use std::path::Path;
use std::sync::Arc;

use crate::scenario::load::KUSTOMIZED;
use crate::scenario::{Overrides, Plan};
use crate::texts::escaping::shell_word as quoted;

use crate::cli::catalog_option;
use crate::cli::input_sources::Shelf;

/// A plan, and all that is known about where it came from.
#[derive(Debug)]
pub(super) struct Prepared {
    /// The plan.
    pub(super) plan: Arc<Plan>,
    /// The names that were loaded.
    pub(super) names: Vec<String>,
    /// What stood in place of the files' words.
    pub(super) overrides: Overrides,
    /// The texts.
    pub(super) shelf: Shelf,
    /// Warnings and notes.
    pub(super) remarks: Vec<String>,
}

impl Prepared {
    /// The command that plays the same again.
    pub(super) fn again(&self, seed: u64) -> String {
        again(&self.names, &self.overrides, seed) + &catalog_option::options(&self.shelf.catalog)
    }
}

/// The command that plays the same again.
pub(super) fn again(names: &[String], overrides: &Overrides, seed: u64) -> String {
    command_line("run", names, overrides, &format!("--seed {seed}"))
}

/// A command line for `verb` on the same input, with the verb's own `options`.
pub(super) fn command_line(
    verb: &str,
    names: &[String],
    overrides: &Overrides,
    options: &str,
) -> String {
    let mut words = vec!["prova".to_owned(), verb.to_owned()];
    let folder_of = |name: &String| {
        let lies_there = |own: &&String| {
            !own.is_empty() && Path::new(name).parent() == Some(Path::new(own.as_str()))
        };
        overrides.folders.iter().find(lies_there)
    };
    for files in
        names.chunk_by(|one, other| folder_of(one).is_some_and(|own| folder_of(other) == Some(own)))
    {
        let name = files.first().map(|name| folder_of(name).unwrap_or(name));
        words.extend(name.map(|name| match name.strip_prefix(KUSTOMIZED) {
            Some(folder) => format!("-k {}", quoted(folder)),
            None => quoted(name),
        }));
    }
    words.push(options.to_owned());
    words.extend(overrides.nodes.map(|nodes| format!("--nodes {nodes}")));
    words.extend(overrides.until.iter().map(|until| format!("--until {}", quoted(until))));
    words.extend(overrides.settings.iter().map(|set| format!("--set {}", quoted(set))));
    words.extend(overrides.namespaces.then(|| "--create-namespace".to_owned()));
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_run_is_one_command_away() {
        let overrides = Overrides { nodes: Some(4), namespaces: true, ..Overrides::default() };
        let files = ["my shop.yaml".to_owned(), "kustomize://shop/prod".to_owned()];
        let command = "prova run 'my shop.yaml' -k shop/prod --seed 7 --nodes 4 --create-namespace";
        assert_eq!(again(&files, &overrides, 7), command);
        let folders = vec!["setup/".to_owned(), ".".to_owned(), String::new()];
        let files = ["setup/a.yaml", "setup/b.yaml", "./c.yaml", "./d.yaml", "e.yaml", "f.yaml"];
        let files = files.map(str::to_owned);
        let command = again(&files, &Overrides { folders, ..Overrides::default() }, 1);
        assert_eq!(command, "prova run setup/ . e.yaml f.yaml --seed 1");
    }
}
