//! Describes the data lost by an etcd restore in one sentence.

use crate::kernel::SimTime;
use crate::observe::FactFields;
use crate::simulation_texts::narration::RestoreMessage;
use crate::simulation_texts::{Key as _, Lang};

use super::fact_sentence::field;
use super::number_format;
use super::severity_levels::LineSeverity;

const MAX_LISTED_NAMES: usize = 4;

pub(super) fn describe_restore(fact: &FactFields, lang: Lang) -> (LineSeverity, String) {
    let saved = SimTime::from_nanos(field(fact, "saved_ns").parse().unwrap_or(0));
    let part = |key: RestoreMessage, count: &str, names: &str| {
        let count = field(fact, count);
        let text =
            || key.fill(lang, &[("count", count.to_owned()), ("names", format_names(names))]);
        (!matches!(count, "" | "0")).then(text)
    };
    let parts = [
        part(RestoreMessage::Gone, "made", field(fact, "made_names")),
        part(RestoreMessage::Back, "deleted", field(fact, "deleted_names")),
        part(RestoreMessage::Old, "changed", ""),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let at = ("at", number_format::format_timestamp(lang, saved));
    if parts.is_empty() {
        return (LineSeverity::Act, RestoreMessage::Same.fill(lang, &[at]));
    }
    (LineSeverity::Warning, RestoreMessage::Lacks.fill(lang, &[at, ("parts", parts.join("; "))]))
}

/// Lists the first few names in parentheses, or returns an empty string.
fn format_names(names: &str) -> String {
    let all: Vec<&str> = names.split(", ").filter(|name| !name.is_empty()).collect();
    match all.len() {
        0 => String::new(),
        count if count > MAX_LISTED_NAMES => {
            format!(" ({}, …)", all[..MAX_LISTED_NAMES].join(", "))
        }
        _ => format!(" ({})", all.join(", ")),
    }
}
