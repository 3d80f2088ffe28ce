//! Reads the English text of an observed value, for programs that have only an `ExpectationFailure::seen`.

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::runner::{ObservedRequests, ObservedValue, OperandLabel, ReplicaCount};
use crate::wire::etcd_properties::Property;

/// Only the values that have a translation are recognized. Any other text stays as it is.
pub(super) fn parse(text: &str) -> ObservedValue {
    if let Some(operands) = text.strip_prefix('`') {
        return ObservedValue::Alternatives(operands.split("; `").map(parse_operand).collect());
    }
    let constants = [
        ObservedValue::Seen,
        ObservedValue::NotSeen,
        ObservedValue::Missing,
        ObservedValue::Exists,
        ObservedValue::Encryption(None),
        ObservedValue::Leader(None),
        ObservedValue::Taints(Vec::new()),
    ];
    let constant = constants.into_iter().find(|value| value.to_string() == text);
    constant
        .or_else(|| parse_by_first_word(text))
        .or_else(|| parse_count(text))
        .unwrap_or_else(|| ObservedValue::CommandOutput(text.to_owned()))
}

/// Parses a label and its value. The leading backtick is already stripped.
fn parse_operand(text: &str) -> ObservedValue {
    let Some((label, value)) = text.split_once("`: ") else {
        return ObservedValue::CommandOutput(text.to_owned());
    };
    let label = OperandLabel { text: label.to_owned(), subject: subject_of(label).to_owned() };
    ObservedValue::OfOperand(label, Box::new(parse(value)))
}

/// The text between the parentheses of a label, inside any `not(…)`.
fn subject_of(label: &str) -> &str {
    match label.strip_suffix(')').and_then(|label| label.split_once('(')) {
        Some(("not", inner)) => subject_of(inner),
        Some((_, subject)) => subject,
        None => label,
    }
}

fn parse_by_first_word(text: &str) -> Option<ObservedValue> {
    let (word, rest) = text.split_once(' ')?;
    Some(match word {
        "ready" => ObservedValue::Ready(parse_replicas(rest)?),
        "available" => ObservedValue::Available(parse_replicas(rest)?),
        "broken" => ObservedValue::ViolatedProperty(Property::named(rest)?.name()),
        "leader" => ObservedValue::Leader(Some(rest.to_owned())),
        "taints" => {
            let keys = rest.strip_prefix('[')?.strip_suffix(']')?;
            ObservedValue::Taints(keys.split(", ").map(Str::from).collect())
        }
        "first:" => {
            let (first, then) = rest.split_once(", then: ")?;
            ObservedValue::Order { first: parse_time(first), then: parse_time(then) }
        }
        "served" => ObservedValue::Requests(Box::new(parse_requests(text)?)),
        _ => return None,
    })
}

fn parse_count(text: &str) -> Option<ObservedValue> {
    let Some((count, unit)) = text.split_once(' ') else {
        return text.parse().ok().map(ObservedValue::Events);
    };
    match unit {
        "pods" => count.parse().ok().map(ObservedValue::Pods),
        "ready endpoints" => count.parse().ok().map(ObservedValue::ReadyEndpoints),
        _ => None,
    }
}

fn parse_replicas(text: &str) -> Option<ReplicaCount> {
    let (actual, desired) = text.split_once('/')?;
    Some(ReplicaCount { actual: actual.parse().ok()?, desired: desired.parse().ok()? })
}

fn parse_time(text: &str) -> Option<SimTime> {
    Some(SimTime::ZERO + text.parse::<Span>().ok()?)
}

/// Parses text such as `served 8205, lost 1783, p99 32ms768us, pods 3, near 12, by the end 8200/1780`.
fn parse_requests(text: &str) -> Option<ObservedRequests> {
    let field = |name: &str| text.split(", ").find_map(|part| part.strip_prefix(name));
    let count = |name: &str| field(name)?.parse::<u64>().ok();
    let p99 = field("p99 ")?;
    let at_end = field("by the end ").and_then(|counts| {
        let (served, lost) = counts.split_once('/')?;
        Some((served.parse().ok()?, lost.parse().ok()?))
    });
    Some(ObservedRequests {
        served: count("served ")?,
        lost: count("lost ")?,
        p99: p99.trim_start_matches('>').parse().ok(),
        is_p99_timeout: p99.starts_with('>'),
        pods: count("pods "),
        node_local: count("near "),
        at_end,
    })
}
