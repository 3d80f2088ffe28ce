//! Describes the observed values of a finding in the user's language.
//!
//! A finding says what was seen in a few English words (`ready 2/3`), the same in every language
//! and in JSON. Here they become a sentence; words that are not known stay as they are.

use crate::kernel::Span;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::etcd_properties::EtcdRunMessage;
use crate::texts::verdict::ObservationText;

use super::number_format;

/// The sentence for what was seen.
pub fn sentence(seen: &str, lang: Lang) -> String {
    if let Some(parts) = seen.strip_prefix('`') {
        return labelled(parts, lang);
    }
    let whole = match seen {
        "seen" => Some(ObservationText::Seen),
        "not seen" => Some(ObservationText::NotSeen),
        "missing" => Some(ObservationText::Missing),
        "exists" => Some(ObservationText::Exists),
        "readable" => Some(ObservationText::Readable),
        "no leader" => Some(ObservationText::NoLeader),
        "taints []" => Some(ObservationText::NoTaints),
        _ => None,
    };
    if let Some(key) = whole {
        return key.text(lang).to_owned();
    }
    let found = counted(seen, lang).or_else(|| order(seen, lang)).or_else(|| requests(seen, lang));
    found.unwrap_or_else(|| seen.to_owned())
}

/// The parts of an `all` or an `any`, each behind its label in backticks; the first backtick is gone.
fn labelled(parts: &str, lang: Lang) -> String {
    let part = |part: &str| match part.split_once("`: ") {
        Some((label, seen)) => format!("{label}: {}", sentence(seen, lang)),
        None => part.to_owned(),
    };
    parts.split("; `").map(part).collect::<Vec<_>>().join("; ")
}

/// `ready 2/3`, `0 ready endpoints`, `4 pods`, `taints [a, b]`, a bare number of Events.
fn counted(seen: &str, lang: Lang) -> Option<String> {
    for (word, key) in
        [("ready ", ObservationText::Ready), ("available ", ObservationText::Available)]
    {
        if let Some((have, wanted)) = seen.strip_prefix(word).and_then(|rest| rest.split_once('/'))
        {
            return Some(key.fill(lang, &[("have", have), ("wanted", wanted)]));
        }
    }
    if let Some(name) = seen.strip_prefix("broken ") {
        return Some(EtcdRunMessage::IsViolated.fill(lang, &[("property", name)]));
    }
    if let Some(name) = seen.strip_prefix("leader ") {
        return Some(ObservationText::Leader.fill(lang, &[("name", name)]));
    }
    if let Some(names) = seen.strip_prefix("taints [").and_then(|rest| rest.strip_suffix(']')) {
        return Some(ObservationText::Taints.fill(lang, &[("names", names)]));
    }
    for (word, key) in [
        (" ready endpoints", ObservationText::Endpoints),
        (" pods", ObservationText::Pods),
        ("", ObservationText::Events),
    ] {
        if let Some(count) = seen.strip_suffix(word).and_then(|count| count.parse::<u64>().ok()) {
            return Some(key.fill(lang, &[("count", number_format::count(lang, count))]));
        }
    }
    None
}

/// `first: 258.688s, then: -`.
fn order(seen: &str, lang: Lang) -> Option<String> {
    let (first, then) = seen.strip_prefix("first: ")?.split_once(", then: ")?;
    let moment = |text: &str| match text.strip_suffix('s') {
        Some(seconds) => format!("{} s", crate::texts::decimal(lang, seconds)),
        None => ObservationText::NeverCame.text(lang).to_owned(),
    };
    Some(ObservationText::Order.fill(lang, &[("first", moment(first)), ("then", moment(then))]))
}

/// `served 8205, lost 1783, p99 32ms768us`, and `, pods 3, near 12` where these numbers count.
fn requests(seen: &str, lang: Lang) -> Option<String> {
    let (served, rest) = seen.strip_prefix("served ")?.split_once(", lost ")?;
    let (lost, latency) = rest.split_once(", p99 ")?;
    let (latency, near) = latency.split_once(", near ").unwrap_or((latency, ""));
    let (latency, pods) = latency.split_once(", pods ").unwrap_or((latency, ""));
    let count = |text: &str| {
        text.parse().map_or_else(|_| text.to_owned(), |number| number_format::count(lang, number))
    };
    let latency = latency
        .parse::<Span>()
        .map_or_else(|_| latency.to_owned(), |span| number_format::span(lang, span));
    let args = [("served", count(served)), ("lost", count(lost)), ("latency", latency)];
    let mut said = ObservationText::Requests.fill(lang, &args);
    if !pods.is_empty() {
        said.push_str(&ObservationText::Answered.fill(lang, &[("count", count(pods))]));
    }
    if !near.is_empty() {
        said.push_str(&ObservationText::Near.fill(lang, &[("count", count(near))]));
    }
    Some(said)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_seen_is_said_in_turkish_and_unknown_words_stay() {
        let rows = [
            ("ready 2/3", "hazır olan 2, istenen 3"),
            ("0 ready endpoints", "0 hazır uç"),
            ("taints []", "leke yok"),
            ("first: 258.688s, then: -", "ilki 258,688 s, ikincisi hiç olmadı"),
            (
                "served 8205, lost 1783, p99 32ms768us",
                "8.205 istek yanıtlandı, 1.783 istek kayboldu; yanıtların yüzde 99'u en geç 32 ms",
            ),
            (
                "served 2, lost 0, p99 -, pods 3",
                "2 istek yanıtlandı, 0 istek kayboldu; yanıtların yüzde 99'u en geç -; yanıt veren pod: 3",
            ),
            (
                "served 2, lost 0, p99 -, near 1",
                "2 istek yanıtlandı, 0 istek kayboldu; yanıtların yüzde 99'u en geç -; aynı düğümden gelen yanıt: 1",
            ),
            ("12", "12 olay"),
            ("`event(Killing)`: not seen", "event(Killing): görülmedi"),
            (
                "`pods()`: 2 pods; `leader(etcd)`: no leader",
                "pods(): 2 pod; leader(etcd): lider yok",
            ),
            ("Ready=True (KubeletReady)", "Ready=True (KubeletReady)"),
        ];
        for (seen, said) in rows {
            assert_eq!(sentence(seen, Lang::Tr), said, "{seen}");
        }
    }
}
