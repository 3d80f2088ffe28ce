//! Selects the facts that are important enough to show.

use crate::kernel::{OrderedMap, SimTime, Span};
use crate::narration::LineSeverity;
use crate::narration::fact_sentence::format_fact;
use crate::observe::{FactFields, FactId, Observation, describe_fact};
use crate::ui_texts::Lang;

/// The number of earlier facts to scan to detect an ongoing series of lost requests.
const LOOKBACK_FACTS: u32 = 400;
/// Lost requests that are less than this far apart belong to the same series.
const MAX_STREAK_GAP: Span = Span::secs(10);

/// Returns the notable facts in `from..to`. Only the first of a streak of lost requests is included.
pub fn notable_facts(observation: &Observation, from: u32, to: u32) -> Vec<FactId> {
    let mut lost: OrderedMap<String, SimTime> = OrderedMap::new();
    let mut notable = Vec::new();
    for id in (from.saturating_sub(LOOKBACK_FACTS)..to).map(FactId) {
        let Some(fact) = observation.facts.get(id) else { continue };
        let entries = describe_fact(fact, &observation.directory);
        let in_streak = entries.iter().any(|entry| {
            if entry.what != "request.lost" {
                return false;
            }
            let client = entry.field("client").unwrap_or_default().to_owned();
            let before = lost.insert(client, fact.at);
            before.is_some_and(|before| fact.at.since(before) < MAX_STREAK_GAP)
        });
        if id.0 >= from && !in_streak && is_notable(&entries) {
            notable.push(id);
        }
    }
    notable
}

/// Whether the fact would be displayed as a no-op, such as `2 → 2`, because the only field that changed is
/// not shown.
pub fn is_unchanged(fields: &FactFields) -> bool {
    fields.field("from").is_some_and(|from| fields.field("to") == Some(from))
}

/// Whether a fact is important enough to show.
pub fn is_notable(entries: &[FactFields]) -> bool {
    entries.iter().any(|entry| {
        let (tone, _) = format_fact(entry, Lang::En);
        match tone {
            LineSeverity::Warning
            | LineSeverity::Bad
            | LineSeverity::Act
            | LineSeverity::Mark
            | LineSeverity::Lead => true,
            LineSeverity::Good => {
                entry.what.starts_with("node.") || entry.what.starts_with("process.")
            }
            LineSeverity::Neutral | LineSeverity::Faint => false,
        }
    })
}
