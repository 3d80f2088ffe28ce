//! Describes the observed values of a failed expectation in the user's language.

use crate::kernel::SimTime;
use crate::runner::{ObservedRequests, ObservedValue, ReplicaCount};
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::simulation_texts::etcd_properties::EtcdRunMessage;
use crate::simulation_texts::verdict::ObservationText;
use crate::simulation_texts::{Key as _, Lang, localize_decimal};

use super::number_format::{format_count, format_span};

crate::simulation_texts::texts! {
    enum InFlightText {
        Lost { tr: "{text}; ayrıca koşu bittiğinde yolda olan {count} istek kayboldu", en: "{text}; {count} more that (was|were) in flight at the end failed afterwards" },
    }
}

crate::simulation_texts::texts! {
    enum CountText {
        Ready { tr: "{have} hazır", en: "{have} ready" },
        Available { tr: "{have} kullanılabilir", en: "{have} available" },
    }
}

/// Describes what an expectation observed. A number of replicas that it states itself is left out, because "2 ready
/// of 4" would claim that there are four pods.
pub fn describe_observed(expectation: &Expectation, value: &ObservedValue, lang: Lang) -> String {
    let mut stated = Vec::new();
    if let Expectation::Always(spec) | Expectation::Never(spec) = expectation {
        collect_stated_replicas(&spec.that, &mut stated);
    } else if let Expectation::Eventually(spec) | Expectation::Settles(spec) = expectation {
        collect_stated_replicas(&spec.that, &mut stated);
    }
    describe(value, &stated, lang)
}

fn collect_stated_replicas(predicate: &Predicate, stated: &mut Vec<i64>) {
    if let Predicate::Ready(spec) | Predicate::Available(spec) = predicate {
        stated.extend(spec.replicas.map(i64::from));
    } else if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        parts.iter().for_each(|part| collect_stated_replicas(part, stated));
    } else if let Predicate::Not(part) = predicate {
        collect_stated_replicas(part, stated);
    }
}

/// Converts an observed value to a localized sentence.
pub fn describe_value(value: &ObservedValue, lang: Lang) -> String {
    describe(value, &[], lang)
}

/// `stated` are the numbers of replicas that come from the expectation, and not from an object's spec.
fn describe(value: &ObservedValue, stated: &[i64], lang: Lang) -> String {
    let plain = |key: ObservationText| key.text(lang).to_owned();
    let counted =
        |key: ObservationText, count: u64| key.fill(lang, &[("count", format_count(lang, count))]);
    let nested = |value: &ObservedValue| describe(value, stated, lang);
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
        ObservedValue::Ready(count) if stated.contains(&count.desired) => {
            CountText::Ready.fill(lang, &[("have", count.actual.to_string())])
        }
        ObservedValue::Available(count) if stated.contains(&count.desired) => {
            CountText::Available.fill(lang, &[("have", count.actual.to_string())])
        }
        ObservedValue::Ready(count) => describe_replicas(ObservationText::Ready, *count, lang),
        ObservedValue::Available(count) => {
            describe_replicas(ObservationText::Available, *count, lang)
        }
        ObservedValue::Pods(count) => counted(ObservationText::Pods, *count),
        ObservedValue::ReadyEndpoints(count) => counted(ObservationText::Endpoints, *count),
        ObservedValue::Events(count) => counted(ObservationText::Events, *count),
        ObservedValue::Elections { last_winner: None, .. } => plain(ObservationText::NoElection),
        ObservedValue::Elections { count, last_winner: Some(winner) } => {
            let key =
                if *count == 1 { ObservationText::OneElection } else { ObservationText::Elections };
            let args = [("count", format_count(lang, *count)), ("name", winner.to_string())];
            key.fill(lang, &args)
        }
        ObservedValue::ViolatedProperty(name) => {
            EtcdRunMessage::IsViolated.fill(lang, &[("property", name)])
        }
        ObservedValue::Order { first, then } => {
            let args =
                [("first", describe_time(*first, lang)), ("then", describe_time(*then, lang))];
            ObservationText::Order.fill(lang, &args)
        }
        ObservedValue::Requests(requests) => describe_requests(requests, true, lang),
        ObservedValue::OfObject(name, value) => with_subject(name, nested(value)),
        // The observed value already shows what was tested, so `ready(deployment/web)` is shortened to its subject.
        ObservedValue::OfOperand(label, value) => with_subject(&label.subject, nested(value)),
        ObservedValue::Alternatives(values) => {
            let texts: Vec<String> = values.iter().map(nested).collect();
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

fn with_subject(subject: &str, text: String) -> String {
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
pub fn describe_requests(requests: &ObservedRequests, has_latency: bool, lang: Lang) -> String {
    let count = |number: u64| format_count(lang, number);
    let (served, lost) = requests.at_end.unwrap_or((requests.served, requests.lost));
    let args = [("served", count(served)), ("lost", count(lost))];
    let mut text = ObservationText::Requests.fill(lang, &args);

    if has_latency {
        let latency = match requests.p99 {
            Some(p99) if !requests.is_p99_timeout => format_span(lang, p99),
            _ => requests.p99_text(),
        };
        text.push_str(&ObservationText::Latency.fill(lang, &[("latency", latency)]));
    }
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
    use crate::kernel::Span;
    use crate::runner::OperandLabel;

    fn operand(subject: &str, value: ObservedValue) -> ObservedValue {
        let label = OperandLabel { text: String::new(), subject: subject.to_owned() };
        ObservedValue::OfOperand(label, Box::new(value))
    }

    #[test]
    fn translates_observed_values() {
        let first = Some(SimTime::ZERO + Span::millis(258_688));
        let status = Some(("True".to_owned(), "KubeletReady".to_owned()));
        let alternatives =
            vec![operand("", ObservedValue::Pods(2)), operand("etcd", ObservedValue::Leader(None))];
        let rows = [
            (ObservedValue::Ready(ReplicaCount::new(2, 3)), "istenen 3, hazır 2"),
            (ObservedValue::ReadyEndpoints(0), "0 hazır uç"),
            (ObservedValue::Taints(Vec::new()), "leke yok"),
            (ObservedValue::Order { first, then: None }, "ilki 258,688 s, ikincisi hiç olmadı"),
            (ObservedValue::Events(12), "12 olay"),
            (operand("Killing", ObservedValue::NotSeen), "Killing: görülmedi"),
            (ObservedValue::Alternatives(alternatives), "2 pod; etcd: lider yok"),
            (
                ObservedValue::Condition { kind: "Ready".into(), status },
                "Ready=True (KubeletReady)",
            ),
        ];
        for (observed, expected) in rows {
            assert_eq!(describe_value(&observed, Lang::Tr), expected, "{observed}");
        }
    }

    #[test]
    fn translates_the_counts_of_requests() {
        let counts = |served, lost| ObservedRequests { served, lost, ..Default::default() };
        let timeout =
            ObservedRequests { p99: Some(Span::secs(5)), is_p99_timeout: true, ..counts(9, 3) };
        let rows = [
            (
                ObservedRequests { p99: Some(Span::micros(32_768)), ..counts(8205, 1783) },
                "8.205 istek yanıtlandı, 1.783 istek kayboldu; p99 gecikme 32 ms",
            ),
            (
                ObservedRequests { pods: Some(3), ..counts(2, 0) },
                "2 istek yanıtlandı, 0 istek kayboldu; p99 gecikme -; yanıt veren pod: 3",
            ),
            (
                ObservedRequests { node_local: Some(1), ..counts(2, 0) },
                "2 istek yanıtlandı, 0 istek kayboldu; p99 gecikme -; aynı düğümden gelen yanıt: 1",
            ),
            (
                ObservedRequests { at_end: Some((8, 1)), ..timeout },
                "8 istek yanıtlandı, 1 istek kayboldu; p99 gecikme >5s; ayrıca koşu bittiğinde yolda olan 2 istek kayboldu",
            ),
        ];
        for (requests, expected) in rows {
            assert_eq!(
                describe_value(&ObservedValue::Requests(Box::new(requests)), Lang::Tr),
                expected
            );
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
