//! The results of a sweep, per seed and per setting.
//!
//! Invariant: reports are built only from these values, so a direct run and merged shards produce identical
//! output.

use serde::{Deserialize, Serialize};

use crate::kernel::OrderedSet;
use crate::narration::verdict::describe_assumption;
use crate::runner::{
    Assumption, Run, RunOptions, RunReport, Sample, SweepResult, VerdictCause, VerdictStatus,
};
use crate::ui_texts::Lang;

use crate::cli::exit_codes::CliExit;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::untested::FindingLocator;

/// The outcome of the run for one seed. The variants are ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[serde(rename = "Outcome")]
enum SeedOutcome {
    Passed,
    Inconclusive,
    Failed,
    InvariantViolated,
}

/// The text of an assumption or remark in both languages, because the results may be merged with a different
/// language setting than the shards used.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename = "Assumed")]
struct LocalizedNote {
    kind: String,
    tr: String,
    en: String,
}

/// The results of one seed's run that are needed to build reports.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SeedResult {
    pub(super) seed: u64,
    pub(super) digest: String,
    outcome: SeedOutcome,
    /// The indices of the violated expectations.
    pub(super) broken: Vec<usize>,
    /// The indices of the expectations that failed conclusively.
    pub(super) failed: Vec<usize>,
    pub(super) down: usize,
    pub(super) violations: usize,
    pub(super) assumes_dns: bool,
    /// The values of each measure.
    pub(super) values: Vec<Vec<u64>>,
    /// The assumptions made by this run, excluding kinds that were already recorded for an earlier seed in
    /// this shard.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    assumptions: Vec<LocalizedNote>,
    /// Deduplicated remarks about commands that did not succeed and about steps or expectations that tested
    /// nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    remarks: Vec<LocalizedNote>,
}

impl SeedResult {
    pub(super) fn from_sweep(sweep: SweepResult, prepared: &PreparedPlan) -> Vec<SeedResult> {
        let mut kinds = OrderedSet::new();
        let locator = FindingLocator::new(prepared);
        let to_result = |sample: Sample| {
            let causes = sample.verdict.reasons.iter().map(|reason| &reason.cause);
            let remarks = causes
                .chain(&sample.verdict.remarks)
                .filter_map(|cause| localize_remark(cause, &locator));
            let remarks = remarks.filter(|remark| kinds.insert(remark.kind.clone())).collect();
            let new =
                sample.verdict.assumptions.iter().filter(|entry| kinds.insert(variant_name(entry)));
            let localize = |entry: &Assumption| LocalizedNote {
                kind: variant_name(entry),
                tr: describe_assumption(entry, Lang::Tr),
                en: describe_assumption(entry, Lang::En),
            };
            SeedResult {
                seed: sample.seed,
                digest: sample.digest.to_string(),
                outcome: seed_outcome(&sample),
                failed: sample.failed_expectations().collect(),
                down: sample.health_failure_count(),
                violations: sample.violation_count(),
                assumes_dns: sample.verdict.assumptions.contains(&Assumption::DnsResolves),
                assumptions: new.map(localize).collect(),
                remarks,
                broken: sample.broken,
                values: sample.values,
            }
        };
        sweep.samples.into_iter().map(to_result).collect()
    }
}

/// Renders a remark in both languages. Remarks about the same source location get the same `kind`, which is
/// the key for deduplication. Their texts cannot be the key, because pod names vary with the seed.
fn localize_remark(cause: &VerdictCause, locator: &FindingLocator<'_>) -> Option<LocalizedNote> {
    if let VerdictCause::Drain(drain) = cause {
        let kind = format!("drain {}", drain.node);
        return Some(LocalizedNote { kind, tr: drain.text(Lang::Tr), en: drain.text(Lang::En) });
    }
    let VerdictCause::Untested(finding) = cause else { return None };
    let (tr, en) = (locator.text(finding, Lang::Tr), locator.text(finding, Lang::En));
    let kind =
        finding.span.map_or_else(|| en.clone(), |span| format!("{} {}", finding.code, span.start));
    Some(LocalizedNote { kind, tr, en })
}

fn first_of_each_kind<'e>(
    entries: impl Iterator<Item = &'e LocalizedNote>,
    lang: Lang,
) -> Vec<String> {
    let mut kinds = OrderedSet::new();
    let entries = entries.filter(|entry| kinds.insert(entry.kind.clone()));
    entries
        .map(|entry| if lang == Lang::Tr { entry.tr.clone() } else { entry.en.clone() })
        .collect()
}

fn seed_outcome(sample: &Sample) -> SeedOutcome {
    if sample.verdict.found_a_bug() {
        SeedOutcome::InvariantViolated
    } else if sample.verdict.status == VerdictStatus::Passed {
        SeedOutcome::Passed
    } else if sample.verdict.status == VerdictStatus::Inconclusive {
        SeedOutcome::Inconclusive
    } else {
        SeedOutcome::Failed
    }
}

fn variant_name(assumption: &Assumption) -> String {
    if let Assumption::ProgramsBehave { kind, key, .. } = assumption {
        return format!("{}/{key}", kind.name());
    }
    format!("{assumption:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// The results of all seeds for one setting.
pub(super) struct SweepSeries {
    /// The `--vary` value, if any.
    pub(super) setting: Option<String>,
    pub(super) prepared: PreparedPlan,
    pub(super) seeds: Vec<SeedResult>,
    /// With `--shrink`, the indices of the steps needed to reproduce the first failure.
    pub(super) minimal_steps: Option<Vec<usize>>,
}

impl SweepSeries {
    pub(super) fn new(setting: Option<String>, prepared: PreparedPlan) -> SweepSeries {
        SweepSeries { setting, prepared, seeds: Vec::new(), minimal_steps: None }
    }

    /// All values of one measure, in the order of the seeds.
    pub(super) fn measure_values(&self, index: usize) -> Vec<u64> {
        self.seeds.iter().filter_map(|result| result.values.get(index)).flatten().copied().collect()
    }

    fn worst_outcome(&self) -> SeedOutcome {
        self.seeds.iter().map(|result| result.outcome).max().unwrap_or(SeedOutcome::Inconclusive)
    }

    pub(super) fn status(&self) -> VerdictStatus {
        match self.worst_outcome() {
            SeedOutcome::Passed => VerdictStatus::Passed,
            SeedOutcome::Inconclusive => VerdictStatus::Inconclusive,
            SeedOutcome::Failed | SeedOutcome::InvariantViolated => VerdictStatus::Failed,
        }
    }

    pub(super) fn failed_seeds(&self) -> impl Iterator<Item = &SeedResult> {
        self.seeds.iter().filter(|result| result.outcome >= SeedOutcome::Failed)
    }

    pub(super) fn inconclusive_seeds(&self) -> Vec<u64> {
        let results =
            self.seeds.iter().filter(|result| result.outcome == SeedOutcome::Inconclusive);
        results.map(|result| result.seed).collect()
    }

    /// The first failing seed and the minimal steps that reproduce it.
    pub(super) fn shrunk_failure(&self) -> Option<(&SeedResult, &[usize])> {
        self.failed_seeds().next().zip(self.minimal_steps.as_deref())
    }

    /// If no seed failed, reruns the first inconclusive one to obtain its reasons.
    pub(super) fn rerun_inconclusive(&self) -> Option<(Run, RunReport)> {
        let seed = *self
            .inconclusive_seeds()
            .first()
            .filter(|_| self.worst_outcome() == SeedOutcome::Inconclusive)?;
        let options = RunOptions { seed: Some(seed), observe: true };
        let mut run = Run::new(self.prepared.plan.clone(), options).ok()?;
        let report = run.finish();
        Some((run, report))
    }

    /// The first assumption of each kind, across all seeds.
    pub(super) fn assumptions(&self, lang: Lang) -> Vec<String> {
        first_of_each_kind(self.seeds.iter().flat_map(|result| &result.assumptions), lang)
    }

    /// The first remark about each step or expectation, across all seeds.
    pub(super) fn remarks(&self, lang: Lang) -> Vec<String> {
        first_of_each_kind(self.seeds.iter().flat_map(|result| &result.remarks), lang)
    }
}

/// Returns the exit code for the worst outcome across all seeds and series.
pub(super) fn exit_code(series: &[SweepSeries]) -> CliExit {
    match series.iter().map(SweepSeries::worst_outcome).max().unwrap_or(SeedOutcome::Inconclusive) {
        SeedOutcome::Passed => CliExit::Success,
        SeedOutcome::Inconclusive => CliExit::Inconclusive,
        SeedOutcome::Failed => CliExit::Failed,
        SeedOutcome::InvariantViolated => CliExit::Bug,
    }
}
