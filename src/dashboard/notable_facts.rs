//! Selects the facts that are important enough to show.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::narration::Tone;
use crate::narration::fact_sentence::one_sentence;
use crate::observe::{FactFields, FactId, Observation, tell};
use crate::texts::Lang;

/// Facts before the first one that is looked at which may belong to the same streak.
const CONTEXT: u32 = 400;
/// Losses with less than this between them are one streak.
const STREAK: Span = Span::secs(10);

/// The facts of `from..to` that matter. Of a streak of lost requests that is the first.
#[must_use]
pub fn interesting(seen: &Observation, from: u32, to: u32) -> Vec<FactId> {
    let mut lost: OrderedMap<String, SimTime> = OrderedMap::new();
    let mut found = Vec::new();
    for id in (from.saturating_sub(CONTEXT)..to).map(FactId) {
        let Some(fact) = seen.facts.get(id) else { continue };
        let told = tell(fact, &seen.directory);
        let in_streak = told.iter().any(|one| {
            if one.what != "request.lost" {
                return false;
            }
            let client = one.field("client").unwrap_or_default().to_owned();
            let before = lost.insert(client, fact.at);
            before.is_some_and(|before| fact.at.since(before) < STREAK)
        });
        if id.0 >= from && !in_streak && matters(&told) {
            found.push(id);
        }
    }
    found
}

/// Whether its sentence would be `2 → 2`: something changed beside the number that it reports.
pub fn is_unchanged(told: &FactFields) -> bool {
    told.field("from").is_some_and(|from| told.field("to") == Some(from))
}

/// Whether what a fact says matters.
#[must_use]
pub fn matters(told: &[FactFields]) -> bool {
    told.iter().any(|one| {
        let (tone, _) = one_sentence(one, Lang::En);
        match tone {
            Tone::Warning | Tone::Bad | Tone::Act | Tone::Mark | Tone::Lead => true,
            Tone::Good => one.what.starts_with("node.") || one.what.starts_with("process."),
            Tone::Neutral | Tone::Faint => false,
        }
    })
}
