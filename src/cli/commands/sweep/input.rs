//! The input of a sweep with all its texts, from which a merge loads the plans without the files.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use crate::kernel::OrderedMap;
use crate::lab::Measure;
use crate::scenario::Overrides;
use crate::texts::escaping::shell_word;

use super::series::Series;
use super::{SweepArgs, VERB};
use crate::cli::catalog_option;
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::output::console::Screen;
use crate::cli::prepared_run::{Prepared, command_line};
use crate::cli::run_setup::load_named;
use crate::cli::shards::Job;

/// Everything but the seeds that decides the results of a sweep.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Input {
    files: Vec<String>,
    seed: Option<u64>,
    until: Option<String>,
    nodes: Option<u32>,
    set: Vec<String>,
    vary: Vec<String>,
    create_namespace: bool,
    folders: Vec<String>,
    catalog: Vec<String>,
    pub(super) measures: Vec<String>,
    texts: OrderedMap<String, String>,
}

impl Input {
    /// Errors: the exit code, after the reason was shown; a value of `--vary` is invalid.
    pub(super) fn of(
        mut staged: Prepared,
        args: &SweepArgs,
        measures: &[&Measure],
        screen: &mut Screen,
    ) -> Result<Input, Exit> {
        let common = staged.overrides.clone();
        // A setting may name a further file.
        for setting in &args.vary {
            let overrides = with(&common, Some(setting));
            staged = load_named(staged.names, &overrides, staged.shelf, screen.is_json, screen)?;
        }
        let Overrides { seed, until, nodes, settings, namespaces, folders } = common;
        Ok(Input {
            files: staged.names,
            seed,
            until,
            nodes,
            set: settings,
            vary: args.vary.clone(),
            create_namespace: namespaces,
            folders,
            catalog: staged.shelf.catalog.clone(),
            measures: measures.iter().map(|own| own.name.to_owned()).collect(),
            texts: staged.shelf.read_so_far(),
        })
    }

    fn overrides(&self) -> Overrides {
        Overrides {
            seed: self.seed,
            until: self.until.clone(),
            nodes: self.nodes,
            settings: self.set.clone(),
            namespaces: self.create_namespace,
            folders: self.folders.clone(),
        }
    }

    /// One series per value of `--vary`, or a single one; none has been played.
    ///
    /// Errors: the exit code, after the reason was shown.
    pub(super) fn load(&self, screen: &mut Screen) -> Result<Vec<Series>, Exit> {
        let varied = self.vary.iter().map(Some);
        let one = |setting: Option<&String>| {
            let mut shelf = Shelf::sealed(self.texts.clone());
            shelf.catalog.clone_from(&self.catalog);
            let overrides = with(&self.overrides(), setting);
            let staged = load_named(self.files.clone(), &overrides, shelf, screen.is_json, screen)?;
            Ok(Series::new(setting.cloned(), staged))
        };
        varied.chain(self.vary.is_empty().then_some(None)).map(one).collect()
    }

    pub(super) fn into_job(self, seeds: RangeInclusive<u64>) -> Job<Input> {
        let mut options = vec![format!("--seeds {}..{}", seeds.start(), seeds.end())];
        options.extend(self.measures.iter().map(|name| format!("--measure {name}")));
        options.extend(self.vary.iter().map(|own| format!("--vary {}", shell_word(own))));
        options.extend(self.seed.map(|seed| format!("--seed {seed}")));
        let command = command_line(VERB.name, &self.files, &self.overrides(), &options.join(" "))
            + &catalog_option::options(&self.catalog);
        Job { verb: VERB.name, command, seeds, description: self }
    }
}

fn with(common: &Overrides, setting: Option<&String>) -> Overrides {
    let settings = common.settings.iter().chain(setting).cloned().collect();
    Overrides { settings, ..common.clone() }
}
