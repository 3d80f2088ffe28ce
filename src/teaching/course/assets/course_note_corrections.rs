//! Corrections of the course notes: each statement and the correct version.

use serde::Deserialize;

use crate::scenario::LoadOutcome;

use super::ron_loader;

/// A correction of the notes.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Correction {
    /// The row ID in table B.
    pub id: String,
    /// The note that contains the claim.
    #[serde(default)]
    pub source: String,
    /// The original claim.
    pub claim: String,
    /// How accurate the claim is.
    pub verdict: ClaimAccuracy,
    /// The corrected statement.
    pub truth: String,
    /// Why the mistake is understandable.
    #[serde(default)]
    pub natural: String,
    /// The source that supports the correction.
    #[serde(default, rename = "ref")]
    pub reference: String,
    /// The scenario that demonstrates the correction, or empty.
    #[serde(default)]
    pub scenario: String,
}

/// The accuracy of a claim in the course notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Verdict")]
pub enum ClaimAccuracy {
    /// The claim is false.
    #[serde(rename = "Y")]
    Wrong,
    /// The claim is no longer true.
    #[serde(rename = "E")]
    Outdated,
    /// The claim is imprecise.
    #[serde(rename = "K")]
    Imprecise,
    /// The claim is incomplete.
    #[serde(rename = "B")]
    Missing,
    /// The claim is correct, and the entry adds detail.
    #[serde(rename = "D")]
    Right,
}

/// Parses the corrections file.
pub fn parse(name: &str, text: &str) -> LoadOutcome<Vec<Correction>> {
    ron_loader::from_str(name, text, "corrections")
}
