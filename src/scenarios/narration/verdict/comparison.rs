//! Compares a changed run with the unchanged one, for `--set`, `--bug` and forks.
//!
//! Invariant: a comparison gives figures and never ranks the runs, because only the author knows their purpose.

use crate::expectations;
use crate::number_format::format_count;
use crate::runner::{Run, VerdictStatus};
use crate::simulation_texts::{Key as _, Lang};

crate::simulation_texts::texts! {
    #[non_exhaustive]
    pub enum ComparisonText {
        Verdict { tr: "Sonuç: {change} ile {effect}.", en: "Verdict: with {change}, {effect}." },
        Named { tr: "{change} ile {effect}.", en: "With {change}, {effect}." },
        Unnamed { tr: "Bu değişiklikle {effect}.", en: "With this change, {effect}." },
        Lost { tr: "{before} yerine {after} istek kayboluyor", en: "{after} request(s) (is|are) lost instead of {before}" },
        EquallyLost { tr: "{after} istek kayboluyor (değişiklik olmadan da {before})", en: "{after} request(s) (is|are) lost ({before} without it)" },
        HeldInBoth { tr: "iki koşuda da {count}/{all} beklenti tutuyor", en: "{count}/{all} expectation(s) (holds|hold) in both runs" },
        NoLongerHeld { tr: "{count} beklenti artık tutmuyor", en: "{count} expectation(s) no longer (holds|hold)" },
        NowUnmet { tr: "belirsiz kalan {count} beklenti artık tutmuyor", en: "{count} inconclusive expectation(s) (is|are) now unmet" },
        NowInconclusive { tr: "{count} beklenti artık belirsiz", en: "{count} expectation(s) (is|are) now inconclusive" },
        NowHeld { tr: "{count} beklenti daha tutuyor", en: "{count} more expectation(s) (holds|hold)" },
        Passes { tr: "koşu geçiyor", en: "the run passes" },
        Fails { tr: "koşu geçmiyor", en: "the run does not pass" },
        Inconclusive { tr: "koşunun sonucu belirsiz kalıyor", en: "the run is inconclusive" },
        NoLonger { tr: "Asıl koşuda tutan, ama artık tutmayanlar:", en: "What held in the unchanged run, and no longer does:" },
        Cause { tr: "neden: {change}; bu değişiklik olmadan koşu geçiyor", en: "cause: {change}; the run passes without this change" },
    }
}

/// The figures of two ended runs.
#[derive(Clone, Debug)]
pub struct RunComparison {
    /// The verdicts of the unchanged and of the changed run.
    statuses: [VerdictStatus; 2],
    /// The clauses of the result, starting with those that differ.
    clauses: Vec<String>,
    loses_fewer_requests: bool,
    /// The expectations whose results differ, in one line for each new result.
    pub differences: Vec<String>,
}

impl RunComparison {
    /// Returns `None` unless both runs have ended.
    pub fn between(unchanged: &Run, changed: &Run, lang: Lang) -> Option<Self> {
        use VerdictStatus::{Failed, Inconclusive, Passed};
        let runs = (unchanged.is_over() && changed.is_over()).then_some([unchanged, changed])?;
        let verdicts = runs.map(|run| run.report().verdict);
        // Runs of different files have only some of their expectations in common.
        let common = unchanged.plan().expect.iter().zip(&changed.plan().expect).enumerate();
        let text = |expected| expectations::describe_expectation(expected, lang);
        let results: Vec<_> = (common
            .filter(|(_, (old, new))| text(&old.value) == text(&new.value)))
        .map(|(number, (_, new))| (verdicts.each_ref().map(|one| one.expectation(number)), new))
        .collect();
        let (mut clauses, mut differences) = (Vec::new(), Vec::new());
        for (text, earlier, status) in [
            (ComparisonText::NoLongerHeld, &[Passed][..], Failed),
            (ComparisonText::NowUnmet, &[Inconclusive], Failed),
            (ComparisonText::NowInconclusive, &[Passed, Failed], Inconclusive),
            (ComparisonText::NowHeld, &[Inconclusive, Failed], Passed),
        ] {
            let titles: Vec<String> = (results.iter())
                .filter(|([old, new], _)| earlier.contains(old) && *new == status)
                .map(|(_, expected)| expectations::title(&expected.value, lang))
                .collect();
            if !titles.is_empty() {
                let clause = text.fill(lang, &[("count", titles.len().to_string())]);
                differences.push(format!("{clause}: {}", titles.join("; ")));
                clauses.push(clause);
            }
        }
        let statuses = verdicts.each_ref().map(|verdict| verdict.status);
        // A run that does not pass says so, unless a clause about its expectations already has.
        let is_implied = results.iter().any(|([old, new], _)| old != new && *new == statuses[1]);
        let verdict = match statuses {
            [Passed, Passed] if !results.is_empty() => None,
            [_, Passed] => Some(ComparisonText::Passes),
            _ if is_implied => None,
            [_, Failed] => Some(ComparisonText::Fails),
            _ => Some(ComparisonText::Inconclusive),
        };
        clauses.extend(verdict.map(|text| text.text(lang).to_owned()));
        let requests = [unchanged.seen()?, changed.seen()?].map(|seen| seen.metrics.all_requests());
        let [before, after] = requests.map(|(_, lost)| format_count(lang, lost));
        let lost = [("before", &before), ("after", &after)];
        if before != after {
            clauses.insert(0, ComparisonText::Lost.fill(lang, &lost));
        } else if requests != [(0, 0); 2] {
            clauses.push(ComparisonText::EquallyLost.fill(lang, &lost));
        }
        if differences.is_empty() && !results.is_empty() {
            let held = results.iter().filter(|([_, new], _)| *new == Passed).count();
            let counts = [("count", held.to_string()), ("all", results.len().to_string())];
            clauses.push(ComparisonText::HeldInBoth.fill(lang, &counts));
        }
        let loses_fewer_requests = requests[1].1 < requests[0].1;
        Some(Self { statuses, clauses, loses_fewer_requests, differences })
    }

    /// Whether only the unchanged run passes, so that the change is the cause of the verdict.
    pub fn no_longer_passes(&self) -> bool {
        self.statuses[0] == VerdictStatus::Passed && self.statuses[1] != VerdictStatus::Passed
    }

    /// What the change did, in clauses such as "846 requests are lost instead of 1,161".
    pub fn effect(&self) -> String {
        self.clauses.join("; ")
    }

    /// The headline of a fork, and of the comparison of two branches. `differences` is shown below it.
    pub fn sentence(&self, lang: Lang) -> String {
        let mut clauses = self.clauses.clone();
        // A scenario often expects its own outage, so a change that shortens the outage breaks an expectation. The
        // headline then omits the changed expectations, so that the improvement does not read as a failure.
        if self.loses_fewer_requests {
            clauses.retain(|clause| !self.differences.iter().any(|line| line.starts_with(clause)));
        }
        ComparisonText::Unnamed.fill(lang, &[("effect", clauses.join("; "))])
    }
}
