//! Splits the seeds of a job into shards that run on different machines, and merges their results.
//!
//! A command describes its [`ShardedJob`] and passes [`run_shard`] a function that runs a range of seeds. [`merge_shards`]
//! returns the job and one result per seed, as if one machine had run them all.
//!
//! Invariant: a merge either fails or returns a result for every seed, and all results come from the same job
//! and build.
//!
//! Results must survive JSON unchanged and be independent of the language: use integers and stable
//! names, not floating-point numbers or sentences in the current language.

mod files;

use std::fmt;
use std::ops::RangeInclusive;
use std::path::Path;

use clap::{Arg, ArgMatches};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::shards::ShardText;
use crate::ui_texts::{Key as _, Lang};

use super::clap_command_tree::option;
use super::exit_codes::CliExit;
use super::output::console::CliScreen;
use super::shared_options;
use super::windows_support::display_path;
use files::{JobIdentity, ShardDirectory, ShardFileError};

const MAX_SHARDS: u64 = 100_000;
/// The maximum number of unusable shards for which a rerun command is printed.
const MAX_LISTED_SHARDS: usize = 8;

/// The definition that all shards of a job share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ShardedJob<D> {
    /// The English name of the command: `sweep`.
    pub(super) verb: &'static str,
    /// The command line that runs the whole job, without `--shard`, `--out` and output options.
    pub(super) command: String,
    pub(super) seeds: RangeInclusive<u64>,
    /// Everything else that determines the results, or that a merge needs to display them.
    pub(super) description: D,
    /// Whether the description holds a cluster dump, so that only the owner may read the job's files.
    pub(super) is_private: bool,
}

/// One of the equal parts of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct JobShard {
    /// The index of this shard, from 1 to `count`.
    index: u64,
    count: u64,
}

impl JobShard {
    /// Reads `3/64`. `0/64` is `64/64`, so that an index may count from 0 or from 1.
    fn parse(text: &str) -> Option<JobShard> {
        let (index, count) = text.split_once('/')?;
        let (index, count): (u64, u64) = (index.parse().ok()?, count.parse().ok()?);
        let index = if index == 0 { count } else { index };
        ((1..=MAX_SHARDS).contains(&count) && index <= count).then_some(JobShard { index, count })
    }

    /// The shard's consecutive seeds. Some shards have none if there are fewer seeds than shards.
    fn seeds(self, range: &RangeInclusive<u64>) -> Option<RangeInclusive<u64>> {
        let total = u128::from(range.end().checked_sub(*range.start())?) + 1;
        let after = |shards: u64| {
            u128::from(*range.start())
                + (total * u128::from(shards)).div_ceil(u128::from(self.count))
        };
        let first = u64::try_from(after(self.index - 1)).ok()?;
        let last = u64::try_from(after(self.index) - 1).ok()?;
        (first <= last).then_some(first..=last)
    }
}

impl fmt::Display for JobShard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.count)
    }
}

/// Which part of a job this process does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ShardMode {
    Unsharded,
    /// Run one shard, as in `--shard 3/64 --out FOLDER`.
    Shard(JobShard, String),
    /// Merge the results of all shards, as in `--merge FOLDER`.
    Merge(String),
}

/// Defines the `--shard` and `--merge` options. Each command defines `--out` itself, because it may write
/// other files there.
pub(super) fn shard_args(lang: Lang) -> [Arg; 2] {
    [
        option(lang, ("shard", "parca"), "3/64", ShardText::ShardHelp).requires("out"),
        option(lang, ("merge", "birlestir"), "KLASÖR", ShardText::MergeHelp)
            .conflicts_with("shard"),
    ]
}

/// Reads the options of [`shard_args`].
///
/// Errors: the exit code, after printing the error.
pub(super) fn parse_shard_mode(
    matches: &ArgMatches,
    screen: &mut CliScreen,
) -> Result<ShardMode, CliExit> {
    let text = |name: &str| shared_options::string_value(matches, name);
    let Some((spec, folder)) = text("shard").zip(text("out")) else {
        return Ok(text("merge").map_or(ShardMode::Unsharded, ShardMode::Merge));
    };
    JobShard::parse(&spec).map(|shard| ShardMode::Shard(shard, folder)).ok_or_else(|| {
        let args = [("word", spec), ("most", MAX_SHARDS.to_string())];
        report_error(&ShardText::BadShard.fill(screen.lang, &args), CliExit::Usage, screen)
    })
}

/// Runs one shard and writes its file, unless the file already exists. `run_seeds` returns one result per
/// seed, in order.
///
/// The exit code is 0 regardless of the results, because a batch system would retry a failed shard.
pub(super) fn run_shard<D: Serialize, T: Serialize + DeserializeOwned>(
    job: &ShardedJob<D>,
    (shard, folder): (JobShard, &str),
    screen: &mut CliScreen,
    run_seeds: impl FnOnce(RangeInclusive<u64>, &mut CliScreen) -> Result<Vec<T>, CliExit>,
) -> CliExit {
    let lang = screen.lang;
    let folder = match ShardDirectory::claim(Path::new(folder), job, shard.count, lang) {
        Ok(folder) => folder,
        Err(text) => return report_error(&text, CliExit::Io, screen),
    };
    let args = [("shard", shard.to_string()), ("file", display_path(&folder.file(shard)))];
    if folder.read_shard_results::<T>(shard).is_ok() {
        screen.print_info(&ShardText::Skipped.fill(lang, &args));
        return CliExit::Success;
    }
    let outcome = shard.seeds(&job.seeds).map(|seeds| run_seeds(seeds, screen));
    let results = match outcome.transpose() {
        Ok(results) => results.unwrap_or_default(),
        Err(exit) => return exit,
    };
    if let Err(text) = folder.write(shard, &results, lang) {
        return report_error(&text, CliExit::Io, screen);
    }
    screen.print_info(&ShardText::Written.fill(lang, &args));
    CliExit::Success
}

/// Reads a directory's job and the results of all its seeds, in order. If the command line also describes a
/// job, the two must match.
///
/// Errors: the exit code, after listing the unusable shards.
pub(super) fn merge_shards<D: Serialize + DeserializeOwned, T: DeserializeOwned>(
    verb: &'static str,
    name: &str,
    expected: Option<&ShardedJob<D>>,
    screen: &mut CliScreen,
) -> Result<(ShardedJob<D>, Vec<T>), CliExit> {
    let lang = screen.lang;
    let opened = ShardDirectory::open(Path::new(name), verb, expected, lang);
    let (folder, job) = opened.map_err(|text| report_error(&text, CliExit::Io, screen))?;
    if let Some(warning) = folder.earlier_release_warning(lang) {
        screen.error(&warning);
    }
    for file in folder.stray_files() {
        screen.error(&ShardText::Stray.fill(lang, &[("file", file)]));
    }
    let (mut results, mut unusable) = (Vec::new(), Vec::new());
    for shard in folder.shards() {
        match folder.read_shard_results(shard) {
            Ok(part) => results.extend::<Vec<T>>(part),
            Err(defect) => unusable.push((shard, defect)),
        }
    }
    if unusable.is_empty() {
        return Ok((job, results));
    }
    Err(report_error(
        &incomplete_message(name, &folder.identity, &unusable, lang),
        CliExit::Io,
        screen,
    ))
}

/// Lists the unusable shards. The first few include the reason and the command that recreates them.
fn incomplete_message(
    folder: &str,
    job: &JobIdentity,
    unusable: &[(JobShard, ShardFileError)],
    lang: Lang,
) -> String {
    let args = [
        ("folder", folder.to_owned()),
        ("all", job.shards.to_string()),
        ("indexes", format_ranges(unusable.iter().map(|(shard, _)| shard.index))),
    ];
    let mut lines = vec![ShardText::Incomplete.fill(lang, &args)];
    for (shard, defect) in unusable.iter().take(MAX_LISTED_SHARDS) {
        let args = [
            ("shard", shard.to_string()),
            ("why", defect.text(job, lang)),
            ("command", job.command.clone()),
            ("folder", folder.to_owned()),
        ];
        lines.push(ShardText::Unusable.fill(lang, &args));
    }
    if unusable.len() > MAX_LISTED_SHARDS {
        lines.push(
            ShardText::More
                .fill(lang, &[("count", (unusable.len() - MAX_LISTED_SHARDS).to_string())]),
        );
    }
    lines.join("\n  ")
}

/// Formats ascending numbers for `sbatch --array`, such as `1,4-7`.
fn format_ranges(numbers: impl Iterator<Item = u64>) -> String {
    let numbers: Vec<u64> = numbers.collect();
    let format_range = |run: &[u64]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u64::to_string).collect(),
    };
    numbers.chunk_by(|prev, next| prev + 1 == *next).map(format_range).collect::<Vec<_>>().join(",")
}

fn report_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_cover_every_seed_once_and_in_order() {
        for range in [0..=0, 1..=3, 7..=106, u64::MAX - 4..=u64::MAX] {
            for count in [1, 2, 7, 64] {
                let parts = (1..=count).filter_map(|index| JobShard { index, count }.seeds(&range));
                assert!(parts.flatten().eq(range.clone()), "{range:?} in {count}");
            }
        }
    }
}
