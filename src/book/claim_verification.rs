//! Verifies a claim of the book against a run of its scenario.

use std::sync::Arc;

use crate::lab::{Options, Outcome, Run};
use crate::narration::{number_format, observed_values, verdict};
use crate::scenario::Overrides;
use crate::scenario::insert_source_entry::with_entries;
use crate::scenario::load;
use crate::scenario::render_diagnostics;
use crate::scenario::source::{ReadError, Sources};
use crate::texts::Lang;

/// What became of a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    /// The expectation held.
    Holds,
    /// It did not; what was seen instead, and when.
    Fails(String),
    /// It cannot even be asked; the findings.
    Unreadable(String),
}

/// The scenario with one more expectation, behind its own.
struct Spliced<'s> {
    file: &'s str,
    text: String,
    rest: &'s dyn Sources,
}

impl Sources for Spliced<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if name == self.file { Ok(self.text.clone()) } else { self.rest.read(name) }
    }
}

/// Plays the scenario in `file` and holds it against `expectation` (the scenario language).
#[must_use]
pub fn prove(file: &str, expectation: &str, sources: &dyn Sources, lang: Lang) -> Proof {
    let mut proofs = prove_all(file, &[expectation], sources, lang);
    proofs.pop().unwrap_or_else(|| Proof::Unreadable(expectation.to_owned()))
}

/// The same for several claims in one run, in their order.
#[must_use]
pub fn prove_all(file: &str, claims: &[&str], sources: &dyn Sources, lang: Lang) -> Vec<Proof> {
    let all = |why: String| vec![Proof::Unreadable(why); claims.len()];
    let text = match sources.read(file) {
        Ok(text) => {
            let entries = claims.iter().map(|&claim| claim.to_owned());
            with_entries(&text, "expect", entries).unwrap_or(text)
        }
        Err(why) => return all(format!("{file}: {why:?}")),
    };
    let spliced = Spliced { file, text, rest: sources };
    let loaded = load(&[file], &Overrides::default(), &spliced);
    let Some(plan) = loaded.value else {
        if let [_, _, ..] = claims {
            // One of them spoils the scenario for the others.
            return claims.iter().map(|claim| prove(file, claim, sources, lang)).collect();
        }
        return all(render_diagnostics::all_to_text(&loaded.diagnostics, &loaded.files, lang));
    };
    let mut run = match Run::new(Arc::new(plan), Options::default()) {
        Ok(run) => run,
        Err(why) => return all(why.to_string()),
    };
    let report = run.finish();
    let proof = |(number, outcome): (usize, &Outcome)| {
        if let Some(why) = verdict::why_open(number, &run, &report, lang) {
            return Proof::Fails(why);
        }
        let Outcome::Broken(finding) = outcome else { return Proof::Holds };
        let seen = observed_values::sentence(&finding.seen, lang);
        Proof::Fails(format!("{}: {seen}", number_format::moment(lang, finding.at)))
    };
    let ours = report.outcomes.len().saturating_sub(claims.len());
    report.outcomes.iter().enumerate().skip(ours).map(proof).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Disk;

    impl Sources for Disk {
        fn read(&self, name: &str) -> Result<String, ReadError> {
            let root = std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
            std::fs::read_to_string(root.join(name)).map_err(|_| ReadError::NotFound)
        }
    }

    #[test]
    fn a_true_claim_holds_and_a_false_one_says_what_was_seen() {
        let file = "scenarios/first-pod.ron";
        let check = |expectation: &str| prove(file, expectation, &Disk, Lang::Tr);
        assert_eq!(check(r#"eventually(that: event(reason: "Scheduled"))"#), Proof::Holds);
        let wrong = check(r#"never(that: event(reason: "Scheduled"))"#);
        assert!(matches!(wrong, Proof::Fails(_)), "{wrong:?}");
        let broken = check("neverr(that: x)");
        assert!(matches!(broken, Proof::Unreadable(_)), "{broken:?}");
    }
}
