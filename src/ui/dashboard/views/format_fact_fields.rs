//! Formats the named fields of a fact.

use crate::narration::fact_sentence;
use crate::observe::FactFields;
use crate::ui_texts::dashboard::views::fact_fields::FactFieldLabel;
use crate::ui_texts::{Key as _, Lang};

const FIELD_LABELS: &[(&str, FactFieldLabel)] = &[
    ("answer", FactFieldLabel::Answer),
    ("available", FactFieldLabel::Available),
    ("client", FactFieldLabel::Client),
    ("command", FactFieldLabel::Command),
    ("cordoned", FactFieldLabel::Cordoned),
    ("count", FactFieldLabel::Count),
    ("endpoints", FactFieldLabel::Endpoints),
    ("error", FactFieldLabel::Error),
    ("filtered", FactFieldLabel::Filtered),
    ("from", FactFieldLabel::From),
    ("grace_s", FactFieldLabel::Grace),
    ("holder", FactFieldLabel::Holder),
    ("identity", FactFieldLabel::Identity),
    ("images", FactFieldLabel::Images),
    ("leader", FactFieldLabel::Leader),
    ("leads", FactFieldLabel::Leads),
    ("lease", FactFieldLabel::Lease),
    ("member", FactFieldLabel::Member),
    ("message", FactFieldLabel::Message),
    ("name", FactFieldLabel::Name),
    ("node", FactFieldLabel::Node),
    ("owner", FactFieldLabel::Owner),
    ("pod", FactFieldLabel::Pod),
    ("process", FactFieldLabel::Process),
    ("ready", FactFieldLabel::Ready),
    ("reason", FactFieldLabel::Reason),
    ("restarts", FactFieldLabel::Restarts),
    ("role", FactFieldLabel::Role),
    ("scored", FactFieldLabel::Scored),
    ("service", FactFieldLabel::Service),
    ("source", FactFieldLabel::Source),
    ("status", FactFieldLabel::Status),
    ("taints", FactFieldLabel::Taints),
    ("target", FactFieldLabel::Target),
    ("term", FactFieldLabel::Term),
    ("to", FactFieldLabel::To),
    ("type", FactFieldLabel::Type),
    ("updated", FactFieldLabel::Updated),
    ("wanted", FactFieldLabel::Wanted),
];

/// Translated labels for the field values that Prova defines. Kubernetes terms are not translated.
const VALUE_LABELS: &[(&str, &str, FactFieldLabel)] = &[
    ("cordoned", "true", FactFieldLabel::Yes),
    ("cordoned", "false", FactFieldLabel::No),
    ("leads", "true", FactFieldLabel::Yes),
    ("leads", "false", FactFieldLabel::No),
    ("ready", "true", FactFieldLabel::Yes),
    ("ready", "false", FactFieldLabel::No),
    ("role", "leader", FactFieldLabel::RaftLeader),
    ("role", "follower", FactFieldLabel::RaftFollower),
    ("role", "candidate", FactFieldLabel::RaftCandidate),
    ("role", "pre-candidate", FactFieldLabel::RaftPreCandidate),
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
    if let Some((_, target)) = &fact.fault
        && name == "target"
    {
        return fact_sentence::describe_target(target, lang);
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
        let fact = FactFields { what: "request.lost", object: None, fields, fault: None };
        let actual = super::format_fields(&fact, Lang::Tr);
        let expected = [("istemci", "c"), ("neden", "zaman aşımı")];
        assert!(actual.iter().map(|(a, b)| (a.as_str(), b.as_str())).eq(expected), "{actual:?}");
    }
}
