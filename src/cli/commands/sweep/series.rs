//! The results of a sweep: what is kept of each seed, and the seeds of one setting.
//!
//! Invariant: every report is made from these values alone, whether they were just played or read from
//! shards, so that both give the same bytes.

use serde::{Deserialize, Serialize};

use crate::kernel::OrderedSet;
use crate::lab::{Assumption, Options, Report, Run, Sample, Status, Sweep};
use crate::narration::verdict::assumption;
use crate::texts::Lang;

use crate::cli::exit_codes::Exit;
use crate::cli::prepared_run::Prepared;

/// The verdict of a seed. A later variant outweighs an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Outcome {
    Passed,
    Inconclusive,
    Failed,
    InvariantViolated,
}

/// An assumption in both languages, since a merge may speak another one than its shards.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Assumed {
    kind: String,
    tr: String,
    en: String,
}

/// What a report needs of one seed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SeedResult {
    pub(super) seed: u64,
    pub(super) digest: String,
    outcome: Outcome,
    /// The numbers of the expectations that were broken.
    pub(super) broken: Vec<usize>,
    /// The numbers of the expectations that failed for certain.
    pub(super) failed: Vec<usize>,
    pub(super) down: usize,
    pub(super) violations: usize,
    pub(super) assumes_dns: bool,
    /// The values of each measure.
    pub(super) values: Vec<Vec<u64>>,
    /// Only the kinds that no earlier seed of the same shard has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    assumptions: Vec<Assumed>,
}

impl SeedResult {
    pub(super) fn all(sweep: Sweep) -> Vec<SeedResult> {
        let mut known = OrderedSet::new();
        let one = |sample: Sample| {
            let new = sample.verdict.assumptions.iter().filter(|own| known.insert(kind(own)));
            let assumed = |own: &Assumption| Assumed {
                kind: kind(own),
                tr: assumption(own, Lang::Tr),
                en: assumption(own, Lang::En),
            };
            SeedResult {
                seed: sample.seed,
                digest: sample.digest.to_string(),
                outcome: outcome(&sample),
                failed: sample.failed_expectations().collect(),
                down: sample.down,
                violations: sample.violations,
                assumes_dns: sample.assumes_dns,
                assumptions: new.map(assumed).collect(),
                broken: sample.broken,
                values: sample.values,
            }
        };
        sweep.samples.into_iter().map(one).collect()
    }
}

fn outcome(sample: &Sample) -> Outcome {
    if sample.verdict.found_a_bug() {
        Outcome::InvariantViolated
    } else if sample.verdict.status == Status::Passed {
        Outcome::Passed
    } else if sample.verdict.status == Status::Inconclusive {
        Outcome::Inconclusive
    } else {
        Outcome::Failed
    }
}

/// The name of the variant.
fn kind(assumption: &Assumption) -> String {
    format!("{assumption:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// The seeds of one setting.
pub(super) struct Series {
    /// The value of `--vary`; none in a sweep without it.
    pub(super) setting: Option<String>,
    pub(super) staged: Prepared,
    pub(super) seeds: Vec<SeedResult>,
    /// With `--shrink`: the numbers of the steps that the first failure needs.
    pub(super) kept: Option<Vec<usize>>,
}

impl Series {
    pub(super) fn new(setting: Option<String>, staged: Prepared) -> Series {
        Series { setting, staged, seeds: Vec::new(), kept: None }
    }

    /// All values of one measure, in the order of the seeds.
    pub(super) fn values(&self, place: usize) -> Vec<u64> {
        self.seeds.iter().filter_map(|own| own.values.get(place)).flatten().copied().collect()
    }

    fn worst(&self) -> Outcome {
        self.seeds.iter().map(|own| own.outcome).max().unwrap_or(Outcome::Inconclusive)
    }

    pub(super) fn status(&self) -> Status {
        match self.worst() {
            Outcome::Passed => Status::Passed,
            Outcome::Inconclusive => Status::Inconclusive,
            Outcome::Failed | Outcome::InvariantViolated => Status::Failed,
        }
    }

    pub(super) fn failed(&self) -> impl Iterator<Item = &SeedResult> {
        self.seeds.iter().filter(|own| own.outcome >= Outcome::Failed)
    }

    pub(super) fn inconclusive(&self) -> Vec<u64> {
        let all = self.seeds.iter().filter(|own| own.outcome == Outcome::Inconclusive);
        all.map(|own| own.seed).collect()
    }

    /// The first failure and the steps that it needs.
    pub(super) fn shrunk(&self) -> Option<(&SeedResult, &[usize])> {
        self.failed().next().zip(self.kept.as_deref())
    }

    /// The run of the first inconclusive seed where none failed, played again to show its reasons.
    pub(super) fn objected(&self) -> Option<(Run, Report)> {
        let seed =
            *self.inconclusive().first().filter(|_| self.worst() == Outcome::Inconclusive)?;
        let options = Options { seed: Some(seed), observe: true };
        let mut run = Run::new(self.staged.plan.clone(), options).ok()?;
        let end = run.finish();
        Some((run, end))
    }

    /// What the verdict of any seed assumes; of each kind of assumption the first.
    pub(super) fn assumptions(&self, lang: Lang) -> Vec<String> {
        let mut known = OrderedSet::new();
        let all = self.seeds.iter().flat_map(|own| &own.assumptions);
        let text = |own: &Assumed| if lang == Lang::Tr { own.tr.clone() } else { own.en.clone() };
        all.filter(|own| known.insert(own.kind.clone())).map(text).collect()
    }
}

/// The exit code of the worst seed of any series.
pub(super) fn exit_of(all: &[Series]) -> Exit {
    match all.iter().map(Series::worst).max().unwrap_or(Outcome::Inconclusive) {
        Outcome::Passed => Exit::Fine,
        Outcome::Inconclusive => Exit::Untold,
        Outcome::Failed => Exit::Failed,
        Outcome::InvariantViolated => Exit::Bug,
    }
}
