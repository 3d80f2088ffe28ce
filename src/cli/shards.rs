//! Splits the seeds of a job into shards that run on different machines, and merges their results.
//!
//! A command describes its [`Job`], and gives [`run`] a function that plays a range of seeds. [`merge`]
//! returns the job and one result per seed, as if one machine had played them all.
//!
//! Invariant: a merge returns the result of every seed, all from the same job and build, or nothing.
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

use crate::texts::cli::Talk;
use crate::texts::shards::Shards;
use crate::texts::{Key as _, Lang};

use super::clap_command_tree::option;
use super::exit_codes::Exit;
use super::output::console::Screen;
use super::shared_options;
use files::{Defect, Folder, Identity};

/// The most shards of a job.
const SHARDS_MAX: u64 = 100_000;
/// So many unusable shards get a line and a command of their own.
const NAMED_MAX: usize = 8;

/// What all shards of a job share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Job<D> {
    /// The English name of the command: `sweep`.
    pub(super) verb: &'static str,
    /// The command line that plays the whole job, without `--shard`, `--out` and options for output.
    pub(super) command: String,
    /// All seeds.
    pub(super) seeds: RangeInclusive<u64>,
    /// Everything else that decides the results, and all that a merge needs to show them.
    pub(super) description: D,
}

/// One of the equal parts of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Shard {
    /// From 1 to `count`.
    index: u64,
    count: u64,
}

impl Shard {
    /// Reads `3/64`. `0/64` is `64/64`, so that an index may count from 0 or from 1.
    fn parse(text: &str) -> Option<Shard> {
        let (index, count) = text.split_once('/')?;
        let (index, count): (u64, u64) = (index.parse().ok()?, count.parse().ok()?);
        let index = if index == 0 { count } else { index };
        ((1..=SHARDS_MAX).contains(&count) && index <= count).then_some(Shard { index, count })
    }

    /// Its consecutive seeds; none for some shards if there are fewer seeds than shards.
    fn seeds(self, all: &RangeInclusive<u64>) -> Option<RangeInclusive<u64>> {
        let total = u128::from(all.end().checked_sub(*all.start())?) + 1;
        let after = |shards: u64| {
            u128::from(*all.start()) + (total * u128::from(shards)).div_ceil(u128::from(self.count))
        };
        let first = u64::try_from(after(self.index - 1)).ok()?;
        let last = u64::try_from(after(self.index) - 1).ok()?;
        (first <= last).then_some(first..=last)
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.count)
    }
}

/// Which part of a job this process does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    /// All of it.
    Whole,
    /// `--shard 3/64 --out FOLDER`.
    Shard(Shard, String),
    /// `--merge FOLDER`.
    Merge(String),
}

/// `--shard` and `--merge`. The command defines `--out` itself, since it may write more there.
pub(super) fn args(lang: Lang) -> [Arg; 2] {
    [
        option(lang, ("shard", "parca"), "3/64", Shards::ShardHelp).requires("out"),
        option(lang, ("merge", "birlestir"), "KLASÖR", Shards::MergeHelp).conflicts_with("shard"),
    ]
}

/// Reads the options of [`args`].
///
/// Errors: the exit code, after the reason was shown.
pub(super) fn mode(matches: &ArgMatches, screen: &mut Screen) -> Result<Mode, Exit> {
    let text = |name: &str| shared_options::text(matches, name);
    let Some((word, folder)) = text("shard").zip(text("out")) else {
        return Ok(text("merge").map_or(Mode::Whole, Mode::Merge));
    };
    Shard::parse(&word).map(|shard| Mode::Shard(shard, folder)).ok_or_else(|| {
        let args = [("word", word), ("most", SHARDS_MAX.to_string())];
        refuse(&Shards::BadShard.fill(screen.lang, &args), Exit::Usage, screen)
    })
}

/// Plays one shard and writes its file, unless the folder has it already. `play` returns one result
/// per seed, in order.
///
/// The exit code is 0 whatever the seeds found: a batch system would retry a shard that fails.
pub(super) fn run<D: Serialize, T: Serialize + DeserializeOwned>(
    job: &Job<D>,
    (shard, folder): (Shard, &str),
    screen: &mut Screen,
    play: impl FnOnce(RangeInclusive<u64>, &mut Screen) -> Result<Vec<T>, Exit>,
) -> Exit {
    let lang = screen.lang;
    let folder = match Folder::claim(Path::new(folder), job, shard.count, lang) {
        Ok(folder) => folder,
        Err(text) => return refuse(&text, Exit::Files, screen),
    };
    let args = [("shard", shard.to_string()), ("file", folder.file(shard).display().to_string())];
    if folder.read::<T>(shard).is_ok() {
        screen.talk(&Shards::Skipped.fill(lang, &args));
        return Exit::Fine;
    }
    let played = shard.seeds(&job.seeds).map(|seeds| play(seeds, screen));
    let results = match played.transpose() {
        Ok(results) => results.unwrap_or_default(),
        Err(exit) => return exit,
    };
    if let Err(text) = folder.write(shard, &results, lang) {
        return refuse(&text, Exit::Files, screen);
    }
    screen.talk(&Shards::Written.fill(lang, &args));
    Exit::Fine
}

/// The job of a folder, and the results of all its seeds in order. If the command line describes a job
/// too, the folder must hold that one.
///
/// Errors: the exit code, after every unusable shard was named.
pub(super) fn merge<D: Serialize + DeserializeOwned, T: DeserializeOwned>(
    verb: &'static str,
    name: &str,
    expected: Option<&Job<D>>,
    screen: &mut Screen,
) -> Result<(Job<D>, Vec<T>), Exit> {
    let lang = screen.lang;
    let opened = Folder::open(Path::new(name), verb, expected, lang);
    let (folder, job) = opened.map_err(|text| refuse(&text, Exit::Files, screen))?;
    for file in folder.strays() {
        screen.complain(&Shards::Stray.fill(lang, &[("file", file)]));
    }
    let (mut results, mut unusable) = (Vec::new(), Vec::new());
    for shard in folder.shards() {
        match folder.read(shard) {
            Ok(own) => results.extend::<Vec<T>>(own),
            Err(defect) => unusable.push((shard, defect)),
        }
    }
    if unusable.is_empty() {
        return Ok((job, results));
    }
    Err(refuse(&incomplete(name, &folder.identity, &unusable, lang), Exit::Files, screen))
}

/// Names the unusable shards, the first ones with the reason and the command that makes them.
fn incomplete(folder: &str, job: &Identity, unusable: &[(Shard, Defect)], lang: Lang) -> String {
    let args = [
        ("folder", folder.to_owned()),
        ("all", job.shards.to_string()),
        ("indexes", ranges(unusable.iter().map(|(shard, _)| shard.index))),
    ];
    let mut lines = vec![Shards::Incomplete.fill(lang, &args)];
    for (shard, defect) in unusable.iter().take(NAMED_MAX) {
        let args = [
            ("shard", shard.to_string()),
            ("why", defect.text(job, lang)),
            ("command", job.command.clone()),
            ("folder", folder.to_owned()),
        ];
        lines.push(Shards::Unusable.fill(lang, &args));
    }
    if unusable.len() > NAMED_MAX {
        lines.push(Shards::More.fill(lang, &[("count", (unusable.len() - NAMED_MAX).to_string())]));
    }
    lines.join("\n  ")
}

/// Ascending numbers as `sbatch --array` takes them: `1,4-7`.
fn ranges(numbers: impl Iterator<Item = u64>) -> String {
    let numbers: Vec<u64> = numbers.collect();
    let word = |run: &[u64]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u64::to_string).collect(),
    };
    numbers.chunk_by(|one, next| one + 1 == *next).map(word).collect::<Vec<_>>().join(",")
}

fn refuse(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shards_hold_every_seed_once_and_in_order() {
        for all in [0..=0, 1..=3, 7..=106, u64::MAX - 4..=u64::MAX] {
            for count in [1, 2, 7, 64] {
                let parts = (1..=count).filter_map(|index| Shard { index, count }.seeds(&all));
                assert!(parts.flatten().eq(all.clone()), "{all:?} in {count}");
            }
        }
    }
}
