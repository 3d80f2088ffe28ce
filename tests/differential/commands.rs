//! What the command line and the test do: list, record, keep and check.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use crate::allowed::Allowed;
use crate::compare::{describe, differences};
use crate::driver::{self, Server, TIMED_OUT};
use crate::generators::{self, GENERATORS, Generator};
use crate::prova::Prova;
use crate::real::Real;
use crate::record::{self, Record};
use crate::situation::{Request, Situation};
use crate::{Result, own_path, read, text};

/// The version of the control plane that the records and `cluster.ron` stand for.
const VERSION: &str = "v1.34.";
/// How many situations share a real control plane at a time. Its rests take long, so they are shared
/// by many; with more, the controllers would drop Events from their full queues.
const REAL_BATCH: usize = 200;
/// How many situations share a `prova serve`, whose nodes have room for 110 pods each.
const PROVA_BATCH: usize = 30;

/// Some generators, each with all its seeds or a range of them.
pub struct Selection(Vec<(&'static Generator, Option<RangeInclusive<u32>>)>);

impl Selection {
    /// Reads `jobs`, `jobs:3`, `all:1..24`, or several of them with commas.
    pub fn parse(words: &str) -> Result<Selection> {
        let mut parts = Vec::new();
        for word in words.split(',') {
            let (name, seeds) = match word.split_once(':') {
                Some((name, seeds)) => (name, Some(parse_seeds(seeds)?)),
                None => (word, None),
            };
            if name == "all" {
                parts.extend(GENERATORS.iter().map(|generator| (generator, seeds.clone())));
            } else {
                parts.push((generators::find(name)?, seeds));
            }
        }
        Ok(Selection(parts))
    }

    fn contains(&self, name: &str, seed: u32) -> bool {
        self.0.iter().any(|(generator, seeds)| {
            generator.name == name && seeds.as_ref().is_none_or(|seeds| seeds.contains(&seed))
        })
    }

    /// By seed, so that every batch mixes light and heavy generators.
    fn situations(&self) -> Result<Vec<Situation>> {
        let mut situations = BTreeMap::new();
        for (generator, seeds) in &self.0 {
            let seeds =
                seeds.clone().ok_or(format!("name the seeds, as in {}:1..5", generator.name))?;
            situations
                .extend(seeds.map(|seed| ((seed, generator.name), generator.situation(seed))));
        }
        Ok(situations.into_values().collect())
    }
}

fn parse_seeds(seeds: &str) -> Result<RangeInclusive<u32>> {
    let (first, last) = seeds.split_once("..").unwrap_or((seeds, seeds));
    match (first.parse::<u32>(), last.parse::<u32>()) {
        (Ok(first), Ok(last)) if first <= last && last < 10_000 => Ok(first..=last),
        _ => Err(format!("{seeds:?} is not a seed below 10000, or a range such as 1..24")),
    }
}

/// The steps of the selected situations.
pub fn list(selection: &Selection) -> Result<String> {
    let listing = |situation: &Situation| format!("= {}\n{}", situation.name, situation.listing());
    Ok(selection.situations()?.iter().map(listing).collect())
}

/// Plays the selected situations on an empty real control plane, and returns their records.
pub fn record(kubeconfig: &Path, selection: &Selection, is_patient: bool) -> Result<String> {
    let situations = selection.situations()?;
    let mut server = Real::connect(kubeconfig, is_patient)?;
    let version = server.send(&Request::get("/version".to_owned()))?.body;
    if !text(&version["gitVersion"]).starts_with(VERSION) {
        return Err(format!(
            "the records are of {VERSION}x, but the server is {}",
            version["gitVersion"]
        ));
    }
    let mut records = Vec::new();
    for batch in situations.chunks(REAL_BATCH) {
        records.extend(driver::play(&mut server, batch)?);
        eprintln!("{}: {} of {}", kubeconfig.display(), records.len(), situations.len());
    }
    Ok(records.iter().map(Record::to_text).collect())
}

/// Stores the records on which two files agree, removes the others, and says which those are.
pub fn keep(first: &Path, second: &Path) -> Result<String> {
    let (first, second) = (read_records(first)?, read_records(second)?);
    let (stable, mut report) = agreed(&first, &second);
    let mut all = stored()?;
    all.retain(|old| first.iter().all(|new| new.name != old.name));
    all.extend(stable.iter().copied().cloned());
    let mut by_seed = BTreeMap::new();
    for record in &all {
        by_seed.insert(record.generator_and_seed()?, record.to_text());
    }
    for generator in &GENERATORS {
        let own = by_seed.iter().filter(|((name, _), _)| *name == generator.name);
        let text = own.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join("\n");
        let path = file_of(generator);
        std::fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let unstable = first.len() - stable.len();
    report +=
        &format!("kept: {}, unstable: {unstable}, stored in all: {}", stable.len(), all.len());
    Ok(report)
}

/// The records that are in both lists and have not timed out, and a description of the others.
pub(crate) fn agreed<'r>(first: &'r [Record], second: &[Record]) -> (Vec<&'r Record>, String) {
    let (mut stable, mut report) = (Vec::new(), String::new());
    for one in first {
        match second.iter().find(|two| two.name == one.name) {
            None => report += &format!("{}\n  was recorded only once\n", one.name),
            Some(two) if one != two => {
                report += &describe(one, &differences(one, two), ["first", "second"])
            }
            Some(_) if one.moments.iter().any(|moment| moment.response == TIMED_OUT) => {
                report += &format!("{}\n  waits for something that does not happen\n", one.name);
            }
            Some(_) => stable.push(one),
        }
    }
    (stable, report)
}

/// Plays the stored situations, or the selected ones, on the program `prova`, and compares.
///
/// Both results are a report. An allowed difference that does not occur is an error only without a selection.
pub fn check(prova: &Path, only: Option<&Selection>) -> Result<String> {
    let (mut real, mut situations) = (Vec::new(), Vec::new());
    for record in stored()? {
        let (name, seed) = record.generator_and_seed()?;
        if only.is_none_or(|only| only.contains(name, seed)) {
            situations.push(situation_of(&record)?);
            real.push(record);
        }
    }
    let allowed = allowed()?;
    let mut played = Vec::new();
    for batch in situations.chunks(PROVA_BATCH) {
        played.extend(driver::play(&mut Prova::start(prova)?, batch)?);
    }
    let repeat = format!("cargo run -p prova-differential -- --prova {} --only", prova.display());
    judge(&real, &played, allowed, only.is_none(), &repeat)
}

pub(crate) fn judge(
    real: &[Record],
    played: &[Record],
    mut allowed: Allowed,
    is_whole: bool,
    repeat: &str,
) -> Result<String> {
    if real.is_empty() {
        return Err("no such situation is stored; .ci/record-differential records one".to_owned());
    }
    let (mut report, mut agreeing) = (String::new(), 0);
    for record in real {
        let own = played.iter().find(|own| own.name == record.name);
        let mut found = differences(record, own.ok_or(format!("{} was not played", record.name))?);
        found.retain(|difference| !allowed.allows(difference));
        if found.is_empty() {
            agreeing += 1;
        } else {
            report += &describe(record, &found, ["real", "Prova"]);
            report += &format!("  repeat: {repeat} {}\n", record.name);
        }
    }
    for rule in allowed.unused().iter().filter(|_| is_whole) {
        report += &format!("no longer occurs, so remove it from allowed.toml: {rule}\n");
    }
    let summary =
        format!("{agreeing} of {} situations agree with the real control plane", real.len());
    if report.is_empty() { Ok(summary) } else { Err(report + &summary) }
}

/// The situation that a record is of, unless its generator has changed since.
pub(crate) fn situation_of(record: &Record) -> Result<Situation> {
    let (name, seed) = record.generator_and_seed()?;
    let situation = generators::find(name)?.situation(seed);
    if situation.digest() != record.digest {
        let command = format!(".ci/record-differential {name} {seed}");
        return Err(format!(
            "the steps of {} have changed; record it again: {command}",
            record.name
        ));
    }
    Ok(situation)
}

pub(crate) fn allowed() -> Result<Allowed> {
    let path = own_path("allowed.toml");
    Allowed::parse(&read(&path)?).map_err(|error| format!("{}: {error}", path.display()))
}

pub(crate) fn stored() -> Result<Vec<Record>> {
    let files = GENERATORS.iter().map(file_of).filter(|path| path.exists());
    Ok(files.map(|path| read_records(&path)).collect::<Result<Vec<_>>>()?.concat())
}

fn file_of(generator: &Generator) -> PathBuf {
    own_path("records").join(format!("{}.txt", generator.name))
}

fn read_records(path: &Path) -> Result<Vec<Record>> {
    record::parse(&read(path)?).map_err(|error| format!("{}: {error}", path.display()))
}
