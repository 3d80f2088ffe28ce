//! Describes the data lost by an etcd restore in one sentence.

use crate::kernel::SimTime;
use crate::observe::FactFields;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::narration::RestoreMessage;

use super::fact_sentence::field;
use super::number_format;
use super::severity_levels::Tone;

/// So many names are told, the others are counted.
const NAMES: usize = 4;

/// The sentence of a restore.
pub(super) fn sentence(told: &FactFields, lang: Lang) -> (Tone, String) {
    let saved = SimTime::from_nanos(field(told, "saved_ns").parse().unwrap_or(0));
    let part = |key: RestoreMessage, count: &str, names: &str| {
        let count = field(told, count);
        let text = || key.fill(lang, &[("count", count.to_owned()), ("names", few(names))]);
        (!matches!(count, "" | "0")).then(text)
    };
    let parts = [
        part(RestoreMessage::Gone, "made", field(told, "made_names")),
        part(RestoreMessage::Back, "deleted", field(told, "deleted_names")),
        part(RestoreMessage::Old, "changed", ""),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let at = ("at", number_format::moment(lang, saved));
    if parts.is_empty() {
        return (Tone::Act, RestoreMessage::Same.fill(lang, &[at]));
    }
    (Tone::Warning, RestoreMessage::Lacks.fill(lang, &[at, ("parts", parts.join("; "))]))
}

/// The first names in brackets; nothing where there is none.
fn few(names: &str) -> String {
    let all: Vec<&str> = names.split(", ").filter(|name| !name.is_empty()).collect();
    match all.len() {
        0 => String::new(),
        count if count > NAMES => format!(" ({}, …)", all[..NAMES].join(", ")),
        _ => format!(" ({})", all.join(", ")),
    }
}
