//! Formats the named fields of a fact.

use crate::narration::fact_sentence;
use crate::observe::FactFields;
use crate::texts::dashboard::views::fact_fields::FactFieldLabel as F;
use crate::texts::{Key as _, Lang};

const FIELD_LABELS: &[(&str, F)] = &[
    ("answer", F::Answer),
    ("available", F::Available),
    ("client", F::Client),
    ("command", F::Command),
    ("cordoned", F::Cordoned),
    ("count", F::Count),
    ("endpoints", F::Endpoints),
    ("error", F::Error),
    ("filtered", F::Filtered),
    ("from", F::From),
    ("grace_s", F::Grace),
    ("holder", F::Holder),
    ("identity", F::Identity),
    ("images", F::Images),
    ("leader", F::Leader),
    ("leads", F::Leads),
    ("lease", F::Lease),
    ("member", F::Member),
    ("message", F::Message),
    ("name", F::Name),
    ("node", F::Node),
    ("owner", F::Owner),
    ("pod", F::Pod),
    ("process", F::Process),
    ("ready", F::Ready),
    ("reason", F::Reason),
    ("restarts", F::Restarts),
    ("role", F::Role),
    ("scored", F::Scored),
    ("service", F::Service),
    ("source", F::Source),
    ("status", F::Status),
    ("taints", F::Taints),
    ("target", F::Target),
    ("term", F::Term),
    ("to", F::To),
    ("type", F::Type),
    ("updated", F::Updated),
    ("wanted", F::Wanted),
];

/// Translated labels for the field values that Prova defines. Kubernetes terms are not translated.
const VALUE_LABELS: &[(&str, &str, F)] = &[
    ("cordoned", "true", F::Yes),
    ("cordoned", "false", F::No),
    ("leads", "true", F::Yes),
    ("leads", "false", F::No),
    ("ready", "true", F::Yes),
    ("ready", "false", F::No),
    ("role", "leader", F::RaftLeader),
    ("role", "follower", F::RaftFollower),
    ("role", "candidate", F::RaftCandidate),
    ("role", "pre-candidate", F::RaftPreCandidate),
];

/// Returns the label and value of each nonempty field.
pub(super) fn format_fields(fact: &FactFields, lang: Lang) -> Vec<(String, String)> {
    let present = fact.fields.iter().filter(|(_, value)| !value.is_empty());
    present
        .map(|(name, value)| (field_label(name, lang), format_field_value(fact, name, value, lang)))
        .collect()
}

fn field_label(name: &str, lang: Lang) -> String {
    let entry = FIELD_LABELS.iter().find(|(key, _)| *key == name);
    entry.map_or_else(|| name.to_owned(), |(_, label)| label.text(lang).to_owned())
}

fn format_field_value(fact: &FactFields, name: &str, value: &str, lang: Lang) -> String {
    if fact.what == "request.lost" && name == "reason" {
        return fact_sentence::loss_reason_text(value, lang).to_owned();
    }
    if fact.what == "fault" && name == "target" {
        return fact_sentence::describe_target(value, lang);
    }
    let entry = VALUE_LABELS.iter().find(|(field, entry, _)| *field == name && *entry == value);
    entry.map_or_else(|| value.to_owned(), |(.., label)| label.text(lang).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_request_fields_are_translated() {
        let fields = vec![("client", "c".to_owned()), ("reason", "timed-out".to_owned())];
        let fact = FactFields { what: "request.lost", object: None, fields };
        let actual = super::format_fields(&fact, Lang::Tr);
        let expected = [("istemci", "c"), ("neden", "zaman aşımı")];
        assert!(actual.iter().map(|(a, b)| (a.as_str(), b.as_str())).eq(expected), "{actual:?}");
    }
}
