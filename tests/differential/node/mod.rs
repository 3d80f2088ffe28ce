//! Compares Prova's pods with those of a real kubelet and containerd, which `.ci/real-node` has recorded.
//!
//! | file | contents |
//! |---|---|
//! | `record` | a situation, what the real node did in it, and their file |
//! | `timeline` | condenses watch events and rows to what a user sees of each pod |
//! | `agreement` | decides whether two timelines agree |
//! | `replay` | plays a situation on `prova serve` |

mod agreement;
mod record;
mod replay;
#[cfg(test)]
mod tests;
mod timeline;

use std::collections::BTreeMap;
use std::path::Path;

use crate::{Result, package_path, read};
use agreement::differences;
use record::{NodeRecord, file_stems};
use timeline::{Observation, PodTimelines, condense, describe};

/// The names of all records, in alphabetical order.
pub fn node_record_names() -> Result<Vec<String>> {
    file_stems(&record::directory(), "json")
}

/// The records in which Prova is known to differ, each with its reason.
pub fn differing_node_records() -> Result<BTreeMap<String, String>> {
    let path = package_path("node/differing.toml");
    toml::from_str(&read(&path)?).map_err(|error| format!("{}: {error}", path.display()))
}

/// Replays the named records on `prova`. `Ok` and `Err` both contain a report.
///
/// A record in `differing.toml` must differ, and any other must agree.
pub fn check_node_records(prova: &Path, names: &[String]) -> Result<String> {
    let known = differing_node_records()?;
    let (mut report, mut agreeing, mut has_failed) = (String::new(), 0, false);
    for name in names {
        let record = NodeRecord::load(name)?;
        let real = record.pods()?;
        let observations = replay::observe(prova, &record);
        let observations = observations.map_err(|error| format!("{name}: {error}"))?;
        let simulated = condense(&observations, record.duration);

        let found = differences(&record, &real, &simulated);
        has_failed |= found.is_empty() == known.contains_key(name);
        if found.is_empty() {
            agreeing += 1;
        } else {
            report += &format_differences(name, &found, [("real", &real), ("Prova", &simulated)]);
        }
        match known.get(name) {
            Some(_) if found.is_empty() => {
                report += &format!("{name} now agrees, so remove it from node/differing.toml\n");
            }
            Some(reason) => report += &format!("  known: {reason}\n"),
            None => {}
        }
    }
    report += &format!("{agreeing} of {} situations agree with the real node", names.len());
    if has_failed { Err(report) } else { Ok(report) }
}

/// Stores the situations whose recordings in both folders agree. The others keep their record.
pub fn store_reproducible_node_records(first: &Path, second: &Path) -> Result<String> {
    let names = file_stems(first, "jsonl")?;
    let (mut report, mut kept) = (String::new(), 0);
    for name in &names {
        let record = NodeRecord::load(name)?;
        let pods = read_recording(first, name, record.duration)?;
        let repeated = read_recording(second, name, record.duration)?;
        let found = differences(&record, &pods, &repeated);
        if !found.is_empty() {
            report += &format_differences(name, &found, [("first", &pods), ("second", &repeated)]);
            continue;
        }

        // A new situation has no former record.
        if let Ok(former) = record.pods() {
            let found = differences(&record, &former, &pods);
            if found.is_empty() {
                report += &format!("{name} agrees with its former record\n");
            } else {
                report += &format_differences(name, &found, [("former", &former), ("new", &pods)]);
            }
        }
        record.store(&pods)?;
        kept += 1;
    }
    Ok(report + &format!("kept: {kept}, unstable: {}", names.len() - kept))
}

fn read_recording(folder: &Path, name: &str, duration: f64) -> Result<PodTimelines> {
    let path = folder.join(format!("{name}.jsonl"));
    let observations: Result<Vec<_>> = read(&path)?.lines().map(Observation::parse).collect();
    let observations = observations.map_err(|error| format!("{}: {error}", path.display()))?;
    let pods = condense(&observations, duration);
    if pods.is_empty() {
        return Err(format!("{} shows no pod; record it again", path.display()));
    }
    Ok(pods)
}

fn format_differences(name: &str, found: &[String], sides: [(&str, &PodTimelines); 2]) -> String {
    let sides = sides.map(|(side, pods)| format!("  {side}:\n{}", describe(pods)));
    format!("{name}: {}\n{}", found.join("; "), sides.concat())
}
