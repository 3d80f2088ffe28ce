//! Compares a changed run with the unchanged one, for `--set`, `--bug` and forks.

use crate::number_format::format_count;
use crate::runner::{Run, VerdictStatus};
use crate::simulation_texts::{Key as _, Lang};

use super::harmful_failures;

/// The smallest drop in lost requests that counts as an improvement, unless no loss remains. A change shifts
/// the random latencies, so a smaller drop may be noise.
pub const MIN_SAVED_REQUESTS: u64 = 3;

crate::simulation_texts::texts! {
    #[non_exhaustive]
    pub enum ComparisonText {
        Verdict { tr: "Sonuç: {change} ile {effect}.", en: "Verdict: with {change}, {effect}." },
        Better { tr: "Asıl koşudan daha iyi: {effect}.", en: "Better than the original: {effect}." },
        BetterButFails { tr: "Daha iyi, ama yine de geçmiyor: {effect}.", en: "Better, but it still does not pass: {effect}." },
        Worse { tr: "Asıl koşudan daha kötü: {effect}.", en: "Worse than the original: {effect}." },
        Different { tr: "Bu değişiklikle {effect}.", en: "With this change, {effect}." },
        Lost { tr: "{before} yerine {after} istek kayboluyor", en: "{after} request(s) lost instead of {before}" },
        Unmet { tr: "{count} beklenti artık tutmuyor", en: "{count} expectation(s) no longer (holds|hold)" },
        Passes { tr: "koşu geçiyor", en: "the run passes" },
        Fails { tr: "koşu artık geçmiyor", en: "the run no longer passes" },
        Inconclusive { tr: "koşunun sonucu belirsiz kalıyor", en: "the run is inconclusive" },
        NoLonger { tr: "Asıl koşuda tutan, ama artık tutmayanlar:", en: "What held in the unchanged run, and no longer does:" },
        Cause { tr: "neden: {change}; bu değişiklik olmadan koşu geçiyor", en: "cause: {change}; the run passes without this change" },
        HarmAbsent { tr: "Beklenen aksaklık yaşanmadı ya da daha hafif atlatıldı.", en: "The expected harm did not happen, or was smaller." },
    }
}

/// Whether `after` is over 10% below `before`. The drop must be at least three, unless no loss remains.
pub const fn is_clear_drop(before: u64, after: u64) -> bool {
    let saved = before.saturating_sub(after);
    (saved >= MIN_SAVED_REQUESTS || after == 0) && saved * 10 > before
}

#[derive(Clone, Copy, Debug)]
struct Outcome {
    status: VerdictStatus,
    has_harmful_failure: bool,
    unmet: usize,
    lost: u64,
}

impl Outcome {
    fn of(run: &Run) -> Option<Outcome> {
        let report = run.is_over().then(|| run.report())?;
        let is_unmet =
            |number: &usize| report.verdict.expectation(*number) == VerdictStatus::Failed;
        let outcome = Outcome {
            status: report.verdict.status,
            has_harmful_failure: harmful_failures(run, &report).next().is_some(),
            unmet: (0..report.outcomes.len()).filter(is_unmet).count(),
            lost: run.seen()?.metrics.all_requests().1,
        };
        (!report.verdict.found_a_bug()).then_some(outcome)
    }
}

/// The outcomes of an unchanged and a changed run.
#[derive(Clone, Copy, Debug)]
pub struct RunComparison {
    before: Outcome,
    after: Outcome,
}

impl RunComparison {
    /// Returns `None` unless both runs have ended, and the changed one is better or no longer passes.
    pub fn between(unchanged: &Run, changed: &Run) -> Option<Self> {
        let comparison = Self { after: Outcome::of(changed)?, before: Outcome::of(unchanged)? };
        (comparison.no_longer_passes() || comparison.is_better()).then_some(comparison)
    }

    /// Whether only the unchanged run passes, so that the change is the cause of the verdict.
    pub fn no_longer_passes(self) -> bool {
        self.before.status == VerdictStatus::Passed && self.after.status != VerdictStatus::Passed
    }

    /// Whether the changed run fails for another reason than an absent harm.
    pub const fn has_harmful_failure(self) -> bool {
        self.after.has_harmful_failure
    }

    fn is_repaired(self) -> bool {
        self.before.has_harmful_failure && self.after.status == VerdictStatus::Passed
    }

    /// Whether the change makes the run pass, or saves requests without making a sound run fail.
    pub fn is_better(self) -> bool {
        let does_harm = self.after.has_harmful_failure && !self.before.has_harmful_failure;
        self.is_repaired() || is_clear_drop(self.before.lost, self.after.lost) && !does_harm
    }

    /// What the change did, as a clause such as "846 requests lost instead of 1,161".
    pub fn effect(self, lang: Lang) -> String {
        let Self { before, after } = self;
        let counts =
            [("after", after.lost), ("before", before.lost), ("count", after.unmet as u64)];
        let args = counts.map(|(name, count)| (name, format_count(lang, count)));
        let verdict = match (after.status, after.unmet) {
            _ if self.is_repaired() => Some(ComparisonText::Passes),
            (VerdictStatus::Inconclusive, _) => Some(ComparisonText::Inconclusive),
            _ if self.is_better() || is_clear_drop(after.lost, before.lost) => None,
            (_, 0) => Some(ComparisonText::Fails),
            _ => Some(ComparisonText::Unmet),
        };
        let losses = (after.lost != before.lost).then_some(ComparisonText::Lost);
        let parts = losses.into_iter().chain(verdict).map(|key| key.fill(lang, &args));
        parts.collect::<Vec<_>>().join("; ")
    }

    /// The headline of a fork.
    pub fn sentence(self, lang: Lang) -> String {
        let key = match (self.is_better(), self.after.has_harmful_failure) {
            (true, true) => ComparisonText::BetterButFails,
            (true, false) => ComparisonText::Better,
            _ if is_clear_drop(self.after.lost, self.before.lost) => ComparisonText::Worse,
            _ => ComparisonText::Different,
        };
        key.fill(lang, &[("effect", self.effect(lang))])
    }
}
