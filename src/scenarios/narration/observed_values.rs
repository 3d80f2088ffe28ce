//! Describes the observed values of a failed expectation in the user's language.
//!
//! Observed values are stored as short English strings (`ready 2/3`), which JSON output also uses.
//! Unrecognized strings are returned unchanged.

use crate::kernel::Span;
use crate::simulation_texts::etcd_properties::EtcdRunMessage;
use crate::simulation_texts::verdict::ObservationText;
use crate::simulation_texts::{Key as _, Lang};

use super::number_format;

crate::simulation_texts::texts! {
    enum InFlightText {
        Lost { tr: "{text}; ayrıca koşu bittiğinde yolda olan {count} istek kayboldu", en: "{text}; {count} more that (was|were) in flight at the end failed afterwards" },
    }
}

#[doc(hidden)]
pub use crate::aliases::narration_observed_values::*;

/// Converts an observed value to a localized sentence.
pub fn describe_observed(observed: &str, lang: Lang) -> String {
    if let Some(parts) = observed.strip_prefix('`') {
        return describe_labeled_parts(parts, lang);
    }
    let exact = match observed {
        "seen" => Some(ObservationText::Seen),
        "not seen" => Some(ObservationText::NotSeen),
        "missing" => Some(ObservationText::Missing),
        "exists" => Some(ObservationText::Exists),
        "readable" => Some(ObservationText::Readable),
        "no leader" => Some(ObservationText::NoLeader),
        "taints []" => Some(ObservationText::NoTaints),
        _ => None,
    };
    if let Some(key) = exact {
        return key.text(lang).to_owned();
    }
    let found = describe_count(observed, lang)
        .or_else(|| describe_order(observed, lang))
        .or_else(|| describe_requests(observed, lang));
    found.unwrap_or_else(|| observed.to_owned())
}

/// Describes the labeled parts of an `all` or `any`. The leading backtick is already stripped.
fn describe_labeled_parts(parts: &str, lang: Lang) -> String {
    let part = |part: &str| match part.split_once("`: ") {
        Some((label, observed)) => {
            // The observed value already shows what was tested, so `ready(deployment/web)` is shortened to
            // its subject.
            let observed = describe_observed(observed, lang);
            match predicate_subject(label) {
                "" => observed,
                subject => format!("{subject}: {observed}"),
            }
        }
        None => part.to_owned(),
    };
    parts.split("; `").map(part).collect::<Vec<_>>().join("; ")
}

/// The text between the parentheses of a predicate's label, inside any `not(…)`.
fn predicate_subject(label: &str) -> &str {
    match label.strip_suffix(')').and_then(|label| label.split_once('(')) {
        Some(("not", inner)) => predicate_subject(inner),
        Some((_, subject)) => subject,
        None => label,
    }
}

/// Describes an observed value such as `ready 2/3`, `0 ready endpoints`, `4 pods`, `taints [a, b]` or an
/// Event count.
fn describe_count(observed: &str, lang: Lang) -> Option<String> {
    for (word, key) in
        [("ready ", ObservationText::Ready), ("available ", ObservationText::Available)]
    {
        if let Some((actual, desired)) =
            observed.strip_prefix(word).and_then(|rest| rest.split_once('/'))
        {
            return Some(key.fill(lang, &[("have", actual), ("wanted", desired)]));
        }
    }
    if let Some(name) = observed.strip_prefix("broken ") {
        return Some(EtcdRunMessage::IsViolated.fill(lang, &[("property", name)]));
    }
    if let Some(name) = observed.strip_prefix("leader ") {
        return Some(ObservationText::Leader.fill(lang, &[("name", name)]));
    }
    if let Some(names) = observed.strip_prefix("taints [").and_then(|rest| rest.strip_suffix(']')) {
        return Some(ObservationText::Taints.fill(lang, &[("names", names)]));
    }
    for (word, key) in [
        (" ready endpoints", ObservationText::Endpoints),
        (" pods", ObservationText::Pods),
        ("", ObservationText::Events),
    ] {
        if let Some(count) = observed.strip_suffix(word).and_then(|count| count.parse::<u64>().ok())
        {
            return Some(key.fill(lang, &[("count", number_format::format_count(lang, count))]));
        }
    }
    None
}

/// Describes an observed ordering such as `first: 258.688s, then: -`.
fn describe_order(observed: &str, lang: Lang) -> Option<String> {
    let (first, second) = observed.strip_prefix("first: ")?.split_once(", then: ")?;
    let moment = |text: &str| match text.strip_suffix('s') {
        Some(seconds) => format!("{} s", crate::simulation_texts::localize_decimal(lang, seconds)),
        None => ObservationText::NeverCame.text(lang).to_owned(),
    };
    Some(ObservationText::Order.fill(lang, &[("first", moment(first)), ("then", moment(second))]))
}

/// Parses `served 8205, lost 1783, p99 32ms768us`, optionally followed by `, pods 3, near 12`.
/// A final `, by the end 8200/1780` has the counts without the requests in flight, as the run's totals do.
fn describe_requests(observed: &str, lang: Lang) -> Option<String> {
    let (served, rest) = observed.strip_prefix("served ")?.split_once(", lost ")?;
    let (lost, latency) = rest.split_once(", p99 ")?;
    if let Some((latency, counts)) = latency.split_once(", by the end ") {
        let (served, earlier) = counts.split_once('/')?;
        let text =
            describe_requests(&format!("served {served}, lost {earlier}, p99 {latency}"), lang)?;
        let count = lost.parse::<u64>().ok()?.checked_sub(earlier.parse().ok()?)?;
        let count = number_format::format_count(lang, count);
        return Some(InFlightText::Lost.fill(lang, &[("text", text), ("count", count)]));
    }
    let (latency, near) = latency.split_once(", near ").unwrap_or((latency, ""));
    let (latency, pods) = latency.split_once(", pods ").unwrap_or((latency, ""));
    let count = |text: &str| {
        text.parse()
            .map_or_else(|_| text.to_owned(), |number| number_format::format_count(lang, number))
    };
    let latency = latency
        .parse::<Span>()
        .map_or_else(|_| latency.to_owned(), |span| number_format::format_span(lang, span));
    let args = [("served", count(served)), ("lost", count(lost)), ("latency", latency)];
    let mut message = ObservationText::Requests.fill(lang, &args);
    if !pods.is_empty() {
        message.push_str(&ObservationText::Answered.fill(lang, &[("count", count(pods))]));
    }
    if !near.is_empty() {
        message.push_str(&ObservationText::Near.fill(lang, &[("count", count(near))]));
    }
    Some(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn translates_observed_values_and_keeps_unknown_text() {
        let rows = [
            ("ready 2/3", "istenen 3, hazır 2"),
            ("0 ready endpoints", "0 hazır uç"),
            ("taints []", "leke yok"),
            ("first: 258.688s, then: -", "ilki 258,688 s, ikincisi hiç olmadı"),
            (
                "served 8205, lost 1783, p99 32ms768us",
                "8.205 istek yanıtlandı, 1.783 istek kayboldu; p99 gecikme 32 ms",
            ),
            (
                "served 2, lost 0, p99 -, pods 3",
                "2 istek yanıtlandı, 0 istek kayboldu; p99 gecikme -; yanıt veren pod: 3",
            ),
            (
                "served 2, lost 0, p99 -, near 1",
                "2 istek yanıtlandı, 0 istek kayboldu; p99 gecikme -; aynı düğümden gelen yanıt: 1",
            ),
            ("12", "12 olay"),
            ("`event(Killing)`: not seen", "Killing: görülmedi"),
            ("`pods()`: 2 pods; `leader(etcd)`: no leader", "2 pod; etcd: lider yok"),
            ("`not(answer(kubectl get (a)))`: not seen", "kubectl get (a): görülmedi"),
            ("Ready=True (KubeletReady)", "Ready=True (KubeletReady)"),
        ];
        for (observed, expected) in rows {
            assert_eq!(describe_observed(observed, Lang::Tr), expected, "{observed}");
        }
    }
}
