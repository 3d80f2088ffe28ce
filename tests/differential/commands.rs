//! The `list`, `record`, `keep` and `check` commands.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use crate::allowed::AllowedDifferences;
use crate::compare::{differences, format_differences};
use crate::driver::{self, ControlPlane, TIMED_OUT};
use crate::generators::{self, GENERATORS, Generator};
use crate::prova::ProvaServer;
use crate::real::RealControlPlane;
use crate::record::{self, CaseRecord};
use crate::situation::{HttpRequest, TestCase};
use crate::{Result, package_path, read, str_or_empty};

/// The Kubernetes version of the records and `cluster.ron`.
const VERSION: &str = "v1.34.";
/// The number of test cases that share one real control plane. Batches are large because waiting for the
/// cluster to settle is slow. With even larger batches, the controllers' queues would fill up and drop
/// Events.
const REAL_BATCH: usize = 200;
/// The number of test cases per `prova serve`, whose nodes fit 110 pods each.
const PROVA_BATCH: usize = 30;

/// The selected generators, each with an optional seed range (all seeds by default).
pub struct GeneratorSelection(Vec<(&'static Generator, Option<RangeInclusive<u32>>)>);

impl GeneratorSelection {
    /// Parses a comma-separated list of selections such as `jobs`, `jobs:3` or `all:1..24`.
    pub fn parse(text: &str) -> Result<GeneratorSelection> {
        let mut parts = Vec::new();
        for word in text.split(',') {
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
        Ok(GeneratorSelection(parts))
    }

    fn contains(&self, name: &str, seed: u32) -> bool {
        self.0.iter().any(|(generator, seeds)| {
            generator.name == name && seeds.as_ref().is_none_or(|seeds| seeds.contains(&seed))
        })
    }

    /// Sorted by seed, so that every batch mixes light and heavy generators.
    fn test_cases(&self) -> Result<Vec<TestCase>> {
        let mut test_cases = BTreeMap::new();
        for (generator, seeds) in &self.0 {
            let seeds =
                seeds.clone().ok_or(format!("name the seeds, as in {}:1..5", generator.name))?;
            test_cases.extend(
                seeds.map(|seed| ((seed, generator.name), generator.generate_test_case(seed))),
            );
        }
        Ok(test_cases.into_values().collect())
    }
}

fn parse_seeds(seeds: &str) -> Result<RangeInclusive<u32>> {
    let (first, last) = seeds.split_once("..").unwrap_or((seeds, seeds));
    match (first.parse::<u32>(), last.parse::<u32>()) {
        (Ok(first), Ok(last)) if first <= last && last < 10_000 => Ok(first..=last),
        _ => Err(format!("{seeds:?} is not a seed below 10000, or a range such as 1..24")),
    }
}

/// Lists the steps of the selected test cases.
pub fn format_selected_steps(selection: &GeneratorSelection) -> Result<String> {
    let listing =
        |situation: &TestCase| format!("= {}\n{}", situation.name, situation.format_steps());
    Ok(selection.test_cases()?.iter().map(listing).collect())
}

/// Runs the selected test cases on an empty real control plane and returns their records.
pub fn record(
    kubeconfig: &Path,
    selection: &GeneratorSelection,
    is_patient: bool,
) -> Result<String> {
    let test_cases = selection.test_cases()?;
    let mut server = RealControlPlane::connect(kubeconfig, is_patient)?;
    let version = server.send(&HttpRequest::get("/version".to_owned()))?.body;
    if !str_or_empty(&version["gitVersion"]).starts_with(VERSION) {
        return Err(format!(
            "the records are of {VERSION}x, but the server is {}",
            version["gitVersion"]
        ));
    }
    let mut records = Vec::new();
    for batch in test_cases.chunks(REAL_BATCH) {
        records.extend(driver::run_cases(&mut server, batch)?);
        eprintln!("{}: {} of {}", kubeconfig.display(), records.len(), test_cases.len());
    }
    Ok(records.iter().map(CaseRecord::to_text).collect())
}

/// Stores the records that match in both files, and removes and reports the others.
pub fn store_reproducible_records(first: &Path, second: &Path) -> Result<String> {
    let (first, second) = (read_records(first)?, read_records(second)?);
    let (stable, mut report) = stable_records(&first, &second);
    let mut all = stored_records()?;
    all.retain(|old| first.iter().all(|new| new.name != old.name));
    all.extend(stable.iter().copied().cloned());
    let mut by_seed = BTreeMap::new();
    for record in &all {
        by_seed.insert(record.generator_and_seed()?, record.to_text());
    }
    for generator in &GENERATORS {
        let matching = by_seed.iter().filter(|((name, _), _)| *name == generator.name);
        let text = matching.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join("\n");
        let path = records_path(generator);
        std::fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
    }
    let unstable = first.len() - stable.len();
    report +=
        &format!("kept: {}, unstable: {unstable}, stored in all: {}", stable.len(), all.len());
    Ok(report)
}

/// The records that are in both lists and have not timed out, and a description of the others.
pub(crate) fn stable_records<'r>(
    first: &'r [CaseRecord],
    second: &[CaseRecord],
) -> (Vec<&'r CaseRecord>, String) {
    let (mut stable, mut report) = (Vec::new(), String::new());
    for record in first {
        match second.iter().find(|two| two.name == record.name) {
            None => report += &format!("{}\n  was recorded only once\n", record.name),
            Some(two) if record != two => {
                report +=
                    &format_differences(record, &differences(record, two), ["first", "second"])
            }
            Some(_) if record.steps.iter().any(|moment| moment.response == TIMED_OUT) => {
                report += &format!("{}\n  waits for something that does not happen\n", record.name);
            }
            Some(_) => stable.push(record),
        }
    }
    (stable, report)
}

/// Runs the stored or selected test cases against `prova` and compares the results.
///
/// `Ok` and `Err` both contain a report. An unused allowed difference is an error only in a full run.
pub fn check_against_records(prova: &Path, only: Option<&GeneratorSelection>) -> Result<String> {
    let (mut real, mut test_cases) = (Vec::new(), Vec::new());
    for record in stored_records()? {
        let (name, seed) = record.generator_and_seed()?;
        if only.is_none_or(|only| only.contains(name, seed)) {
            test_cases.push(test_case_for(&record)?);
            real.push(record);
        }
    }
    let allowed = load_allowed_differences()?;
    let mut simulated = Vec::new();
    for batch in test_cases.chunks(PROVA_BATCH) {
        let mut server = ProvaServer::start(prova, "cluster.ron", 3)?;
        simulated.extend(driver::run_cases(&mut server, batch)?);
    }
    let repeat = format!("cargo run -p prova-differential -- --prova {} --only", prova.display());
    compare_records(&real, &simulated, allowed, only.is_none(), &repeat)
}

pub(crate) fn compare_records(
    real: &[CaseRecord],
    simulated: &[CaseRecord],
    mut allowed: AllowedDifferences,
    is_full_run: bool,
    repeat: &str,
) -> Result<String> {
    if real.is_empty() {
        return Err("no such situation is stored; .ci/record-differential records one".to_owned());
    }
    let (mut report, mut agreeing) = (String::new(), 0);
    for record in real {
        let matching = simulated.iter().find(|other| other.name == record.name);
        let mut found =
            differences(record, matching.ok_or(format!("{} was not played", record.name))?);
        found.retain(|difference| !allowed.match_and_mark_rules(difference));
        if found.is_empty() {
            agreeing += 1;
        } else {
            report += &format_differences(record, &found, ["real", "Prova"]);
            report += &format!("  repeat: {repeat} {}\n", record.name);
        }
    }
    for rule in allowed.describe_unused_rules().iter().filter(|_| is_full_run) {
        report += &format!("no longer occurs, so remove it from allowed.toml: {rule}\n");
    }
    let summary =
        format!("{agreeing} of {} situations agree with the real control plane", real.len());
    if report.is_empty() { Ok(summary) } else { Err(report + &summary) }
}

/// Regenerates the test case of a record. Fails if its generator has changed.
pub(crate) fn test_case_for(record: &CaseRecord) -> Result<TestCase> {
    let (name, seed) = record.generator_and_seed()?;
    let situation = generators::find(name)?.generate_test_case(seed);
    if situation.digest() != record.digest {
        let command = format!(".ci/record-differential {name} {seed}");
        return Err(format!(
            "the steps of {} have changed; record it again: {command}",
            record.name
        ));
    }
    Ok(situation)
}

pub(crate) fn load_allowed_differences() -> Result<AllowedDifferences> {
    let path = package_path("allowed.toml");
    AllowedDifferences::parse(&read(&path)?).map_err(|error| format!("{}: {error}", path.display()))
}

pub(crate) fn stored_records() -> Result<Vec<CaseRecord>> {
    let files = GENERATORS.iter().map(records_path).filter(|path| path.exists());
    Ok(files.map(|path| read_records(&path)).collect::<Result<Vec<_>>>()?.concat())
}

fn records_path(generator: &Generator) -> PathBuf {
    package_path("records").join(format!("{}.txt", generator.name))
}

fn read_records(path: &Path) -> Result<Vec<CaseRecord>> {
    record::parse(&read(path)?).map_err(|error| format!("{}: {error}", path.display()))
}
