//! Describes the observed values of a failed expectation in the user's language.

mod english_text;

use crate::kernel::SimTime;
use crate::runner::{ObservedRequests, ObservedValue, ReplicaCount};
use crate::simulation_texts::etcd_properties::EtcdRunMessage;
use crate::simulation_texts::verdict::ObservationText;
use crate::simulation_texts::{Key as _, Lang, localize_decimal};

use super::number_format::{format_count, format_span};

crate::simulation_texts::texts! {
    enum InFlightText {
        Lost { tr: "{text}; ayrıca koşu bittiğinde yolda olan {count} istek kayboldu", en: "{text}; {count} more that (was|were) in flight at the end failed afterwards" },
    }
}

/// Converts the English text of an observed value to a localized sentence. Unrecognized text is returned unchanged.
///
/// Prova itself calls [`describe_value`], because text from a command or a field can look like another value.
pub fn describe_observed(observed: &str, lang: Lang) -> String {
    describe_value(&english_text::parse(observed), lang)
}

/// Converts an observed value to a localized sentence.
pub fn describe_value(value: &ObservedValue, lang: Lang) -> String {
    let plain = |key: ObservationText| key.text(lang).to_owned();
    let counted =
        |key: ObservationText, count: u64| key.fill(lang, &[("count", format_count(lang, count))]);
    match value {
        ObservedValue::Seen => plain(ObservationText::Seen),
        ObservedValue::NotSeen => plain(ObservationText::NotSeen),
        ObservedValue::Missing => plain(ObservationText::Missing),
        ObservedValue::Exists => plain(ObservationText::Exists),
        ObservedValue::Encryption(None) => plain(ObservationText::Readable),
        ObservedValue::Leader(None) => plain(ObservationText::NoLeader),
        ObservedValue::Leader(Some(name)) => ObservationText::Leader.fill(lang, &[("name", name)]),
        ObservedValue::Taints(keys) if keys.is_empty() => plain(ObservationText::NoTaints),
        ObservedValue::Taints(keys) => {
            ObservationText::Taints.fill(lang, &[("names", keys.join(", "))])
        }
        ObservedValue::Ready(count) => describe_replicas(ObservationText::Ready, *count, lang),
        ObservedValue::Available(count) => {
            describe_replicas(ObservationText::Available, *count, lang)
        }
        ObservedValue::Pods(count) => counted(ObservationText::Pods, *count),
        ObservedValue::ReadyEndpoints(count) => counted(ObservationText::Endpoints, *count),
        ObservedValue::Events(count) => counted(ObservationText::Events, *count),
        ObservedValue::ViolatedProperty(name) => {
            EtcdRunMessage::IsViolated.fill(lang, &[("property", name)])
        }
        ObservedValue::Order { first, then } => {
            let args =
                [("first", describe_time(*first, lang)), ("then", describe_time(*then, lang))];
            ObservationText::Order.fill(lang, &args)
        }
        ObservedValue::Requests(requests) => describe_requests(requests, lang),
        ObservedValue::OfObject(name, value) => with_subject(name, value, lang),
        // The observed value already shows what was tested, so `ready(deployment/web)` is shortened to its subject.
        ObservedValue::OfOperand(label, value) => with_subject(&label.subject, value, lang),
        ObservedValue::Alternatives(values) => {
            let texts: Vec<String> =
                values.iter().map(|value| describe_value(value, lang)).collect();
            texts.join("; ")
        }
        // These read the same in both languages, as the output of kubectl does.
        ObservedValue::Nothing
        | ObservedValue::Rollout { .. }
        | ObservedValue::Unschedulable(_)
        | ObservedValue::Encryption(Some(_))
        | ObservedValue::Condition { .. }
        | ObservedValue::Field { .. }
        | ObservedValue::Grant(_)
        | ObservedValue::Subjects(_)
        | ObservedValue::NoReadyPod
        | ObservedValue::File { .. }
        | ObservedValue::NoAuditEntry
        | ObservedValue::AuditEntry { .. }
        | ObservedValue::CommandOutput(_)
        | ObservedValue::ImpossibleRead { .. }
        | ObservedValue::ViolatedGuarantee(_)
        | ObservedValue::Upkeep(_)
        | ObservedValue::AllHold => value.to_string(),
    }
}

fn with_subject(subject: &str, value: &ObservedValue, lang: Lang) -> String {
    let text = describe_value(value, lang);
    if subject.is_empty() { text } else { format!("{subject}: {text}") }
}

fn describe_replicas(key: ObservationText, count: ReplicaCount, lang: Lang) -> String {
    key.fill(lang, &[("have", count.actual.to_string()), ("wanted", count.desired.to_string())])
}

fn describe_time(at: Option<SimTime>, lang: Lang) -> String {
    let Some(at) = at else { return ObservationText::NeverCame.text(lang).to_owned() };
    format!("{} s", localize_decimal(lang, at.to_string().trim_end_matches('s')))
}

/// Gives the counts without the requests in flight, as the run's totals do, and then those that were lost later.
fn describe_requests(requests: &ObservedRequests, lang: Lang) -> String {
    let count = |number: u64| format_count(lang, number);
    let (served, lost) = requests.at_end.unwrap_or((requests.served, requests.lost));
    let latency = match requests.p99 {
        Some(p99) if !requests.is_p99_timeout => format_span(lang, p99),
        _ => requests.p99_text(),
    };

    let args = [("served", count(served)), ("lost", count(lost)), ("latency", latency)];
    let mut text = ObservationText::Requests.fill(lang, &args);
    if let Some(pods) = requests.pods {
        text.push_str(&ObservationText::Answered.fill(lang, &[("count", count(pods))]));
    }
    if let Some(node_local) = requests.node_local {
        text.push_str(&ObservationText::Near.fill(lang, &[("count", count(node_local))]));
    }

    if requests.at_end.is_none() {
        return text;
    }
    InFlightText::Lost
        .fill(lang, &[("text", text), ("count", count(requests.lost.saturating_sub(lost)))])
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
            (
                "served 9, lost 3, p99 >5s, by the end 8/1",
                "8 istek yanıtlandı, 1 istek kayboldu; p99 gecikme >5s; ayrıca koşu bittiğinde yolda olan 2 istek kayboldu",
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

    #[test]
    fn output_of_a_command_is_not_read_as_another_value() {
        for output in ["12", "missing", "3 pods", "leader elected", "ready 2/3"] {
            let value = ObservedValue::CommandOutput(output.to_owned());
            assert_eq!(describe_value(&value, Lang::Tr), output);
        }
    }
}
