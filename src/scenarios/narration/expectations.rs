//! Describes an expectation in a sentence.

use crate::kernel::Span;
use crate::scenario::default_scenario::job_of_default_predicate;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::elections::Elections;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{
    AccessCheck, Audited, CommandOutputPredicate, EtcdState, FieldPredicate, HasCondition,
    LeaderPredicate, PodsPredicate, Predicate, Replicas, WhoCan,
};
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::upkeep::Upkeep;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::scenario::scalar_types::{Duration, Ratio};
use crate::simulation_texts::etcd_properties::EtcdRunMessage;
use crate::simulation_texts::narration::ExpectationClause;
use crate::simulation_texts::verdict::{ExpectationText, VerdictText};
use crate::simulation_texts::{Key, Lang, LocalizedText};

use super::client_names::client_name;
use super::number_format;
pub use crate::runner::{object_of, service_of};

/// The expectation's note, or its description if it has no note.
pub fn title(expectation: &Expectation, lang: Lang) -> String {
    let note = expectation.note();
    if note.is_empty() { describe_expectation(expectation, lang) } else { note.to_owned() }
}

/// Describes what the expectation requires.
pub fn describe_expectation(expectation: &Expectation, lang: Lang) -> String {
    let window = |from: Span, until: Option<Span>| describe_window(from, until, lang);
    let describe = |key: ExpectationText, predicate: &Predicate, window: String| {
        let is_negated = key == ExpectationText::Never;
        // The `Never` template says "at any time", which reads correctly only after a single negative clause.
        // For a compound predicate, use the `Always` template with the negated predicate.
        let is_simple =
            !matches!(predicate, Predicate::All(_) | Predicate::Any(_) | Predicate::Not(_));
        let key = if is_negated && !is_simple { ExpectationText::Always } else { key };
        key.fill(
            lang,
            &[("that", describe_predicate(predicate, is_negated, lang)), ("window", window)],
        )
    };
    let end = |from: Span, within: Option<Span>| within.map(|within| from + within);
    match expectation {
        Expectation::Always(spec) => describe(
            ExpectationText::Always,
            &spec.that,
            window(spec.from.value.0, spec.until.as_ref().map(|until| until.value.0)),
        ),
        Expectation::Never(spec) => describe(
            ExpectationText::Never,
            &spec.that,
            window(spec.from.value.0, spec.until.as_ref().map(|until| until.value.0)),
        ),
        Expectation::Eventually(spec) => {
            let from = spec.from.value.0;
            describe(
                ExpectationText::Eventually,
                &spec.that,
                window(from, end(from, spec.within.as_ref().map(|w| w.value.0))),
            )
        }
        Expectation::Settles(spec) => {
            let from = spec.from.value.0;
            describe(
                ExpectationText::Settles,
                &spec.that,
                window(from, end(from, spec.within.as_ref().map(|w| w.value.0))),
            )
        }
        Expectation::Before(spec) => {
            let args = [
                ("first", describe_predicate(&spec.first, false, lang)),
                ("then", describe_predicate(&spec.then, false, lang)),
            ];
            ExpectationText::Before.fill(lang, &args)
        }
        Expectation::Count(spec) => {
            let Events::Event(filter) = &spec.of;
            let args = [
                ("event", describe_event(filter, lang)),
                ("bounds", describe_bounds([spec.at_least, spec.at_most, spec.exactly], lang)),
                (
                    "window",
                    window(spec.from.value.0, spec.until.as_ref().map(|until| until.value.0)),
                ),
            ];
            ExpectationText::Count.fill(lang, &args)
        }
        Expectation::Elections(spec) => describe_elections(spec, lang),
        Expectation::Guarantee(spec) => {
            let text = spec.property().map_or("", |property| property.text().template(lang));
            let window = window(spec.from.value.0, spec.until.as_ref().map(|until| until.value.0));
            let text =
                ExpectationText::Requests.fill(lang, &[("bounds", text), ("window", &window)]);
            format!("{}: {text}", spec.name.value)
        }
        Expectation::Requests(spec) => describe_requests(spec, lang),
        Expectation::Upkeep(spec) => describe_upkeep(spec, lang),
    }
}

/// The node that an expectation refers to, if any.
pub(super) fn node_of(expectation: &Expectation) -> Option<&str> {
    match expectation {
        Expectation::Always(spec) => predicate_node(&spec.that),
        Expectation::Never(spec) => predicate_node(&spec.that),
        Expectation::Eventually(spec) => predicate_node(&spec.that),
        Expectation::Settles(spec) => predicate_node(&spec.that),
        Expectation::Before(spec) => predicate_node(&spec.first),
        Expectation::Count(_)
        | Expectation::Elections(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

fn predicate_node(predicate: &Predicate) -> Option<&str> {
    match predicate {
        Predicate::Pods(pods) => pods.on.as_ref().map(|node| node.value.as_str()),
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().find_map(predicate_node),
        Predicate::Not(part) => predicate_node(part),
        Predicate::Ready(_)
        | Predicate::Available(_)
        | Predicate::RolledOut(_)
        | Predicate::Exists(_)
        | Predicate::Encrypted(_)
        | Predicate::Condition(_)
        | Predicate::Field(_)
        | Predicate::Data(_)
        | Predicate::Event(_)
        | Predicate::Endpoints(_)
        | Predicate::Leader(_)
        | Predicate::Tainted(_)
        | Predicate::Cordoned(_)
        | Predicate::Can(_)
        | Predicate::WhoCan(_)
        | Predicate::Answer(_)
        | Predicate::Holds(_)
        | Predicate::Etcd(_)
        | Predicate::Linearizable(_)
        | Predicate::Audited(_) => None,
    }
}

fn describe_window(from: Span, until: Option<Span>, lang: Lang) -> String {
    let from_text = number_format::compact_duration(lang, from);
    match until {
        None if from.is_zero() => String::new(),
        None => ExpectationText::From.fill(lang, &[("from", from_text)]),
        Some(until) if from.is_zero() => ExpectationText::Until
            .fill(lang, &[("until", number_format::compact_duration(lang, until))]),
        Some(until) => ExpectationText::Between.fill(
            lang,
            &[("from", from_text), ("until", number_format::compact_duration(lang, until))],
        ),
    }
}

fn describe_bounds([min, max, exactly]: [Option<u64>; 3], lang: Lang) -> String {
    let words = [
        (exactly, ExpectationText::Exactly),
        (min, ExpectationText::AtLeast),
        (max, ExpectationText::AtMost),
    ];
    let parts: Vec<String> = words
        .into_iter()
        .filter_map(|(bound, key)| {
            Some(key.fill(lang, &[("count", number_format::format_count(lang, bound?))]))
        })
        .collect();
    if parts.is_empty() { ExpectationText::Any.text(lang).to_owned() } else { parts.join(", ") }
}

fn describe_event(filter: &EventFilter, lang: Lang) -> String {
    let mut words: Vec<String> = Vec::new();
    words.extend(filter.reason.as_ref().map(|reason| reason.value.clone()));
    words.extend(filter.kind.map(|kind| format!("{kind:?}")));
    words.extend(filter.about.as_ref().map(|target| target.value.to_string()));
    words.extend(filter.contains.as_ref().map(|part| format!("“{part}”")));
    if words.is_empty() {
        return ExpectationText::AnyEvent.text(lang).to_owned();
    }
    ExpectationText::Event.fill(lang, &[("what", words.join(" "))])
}

fn describe_elections(spec: &Elections, lang: Lang) -> String {
    let until = spec.until.as_ref().map(|until| until.value.0);
    let args = [
        ("group", spec.of.to_string()),
        ("bounds", describe_bounds([spec.at_least, spec.at_most, spec.exactly], lang)),
        ("window", describe_window(spec.from.value.0, until, lang)),
    ];
    ExpectationText::Elections.fill(lang, &args)
}

fn describe_upkeep(spec: &Upkeep, lang: Lang) -> String {
    let number = |key: ExpectationText, bound: Option<u64>| {
        bound.map(|number| key.fill(lang, &[("count", number_format::format_count(lang, number))]))
    };
    let span = |key: ExpectationText, bound: Option<Duration>| {
        bound.map(|span| key.fill(lang, &[("span", number_format::compact_duration(lang, span.0))]))
    };
    let parts = [
        number(ExpectationText::ActionsAtMost, spec.actions_at_most),
        number(ExpectationText::ActionsAtLeast, spec.actions_at_least),
        span(ExpectationText::DowntimeAtMost, spec.downtime_at_most),
        span(ExpectationText::DowntimeAtLeast, spec.downtime_at_least),
        number(ExpectationText::Databases, spec.databases),
    ];
    let until = spec.until.as_ref().map(|until| until.value.0);
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let args = [("bounds", parts.join(", ")), ("window", describe_window(Span::ZERO, until, lang))];
    ExpectationText::Requests.fill(lang, &args)
}

fn describe_requests(spec: &Requests, lang: Lang) -> String {
    let mut parts = Vec::new();
    let number = |number: u64| [("count", number_format::format_count(lang, number))];
    parts.extend(spec.lost_at_most.map(|max| ExpectationText::LostAtMost.fill(lang, &number(max))));
    parts.extend(
        spec.lost_at_least.map(|min| ExpectationText::LostAtLeast.fill(lang, &number(min))),
    );
    parts.extend(spec.pods_at_most.map(|max| ExpectationText::PodsAtMost.fill(lang, &number(max))));
    parts.extend(
        spec.pods_at_least.map(|min| ExpectationText::PodsAtLeast.fill(lang, &number(min))),
    );
    let percent = |share: Ratio| {
        let share = number_format::format_percent(lang, u64::from(share.0) / 10);
        [("percent", VerdictText::Percent.fill(lang, &[("number", share)]))]
    };
    parts.extend(
        spec.availability_at_least
            .map(|share| ExpectationText::AvailabilityAtLeast.fill(lang, &percent(share))),
    );
    parts.extend(
        spec.near_at_least.map(|share| ExpectationText::NearAtLeast.fill(lang, &percent(share))),
    );
    parts.extend(spec.p99_at_most.map(|span| {
        ExpectationText::Latency
            .fill(lang, &[("span", number_format::compact_duration(lang, span.0))])
    }));
    parts.extend(spec.p99_at_least.map(|span| {
        ExpectationText::LatencyAtLeast
            .fill(lang, &[("span", number_format::compact_duration(lang, span.0))])
    }));
    let until = spec.until.as_ref().map(|until| until.value.0);
    let window = describe_window(spec.from.value.0, until, lang);
    let args = [("bounds", parts.join(", ")), ("window", window)];
    match &spec.traffic {
        Some(name) => {
            let [bounds, window] = args;
            let name = client_name(lang, &name.value).to_owned();
            ExpectationText::RequestsOf.fill(lang, &[("traffic", name), bounds, window])
        }
        None => ExpectationText::Requests.fill(lang, &args),
    }
}

/// A message and its arguments, without the modal verb.
type Clause = (LocalizedText, Vec<(&'static str, String)>);

fn clause<const N: usize>(key: impl Key, args: [(&'static str, String); N]) -> Clause {
    (key.pair(), args.into())
}

fn add_modal_verb((message, mut args): Clause, is_negated: bool, lang: Lang) -> String {
    let must =
        if is_negated { ExpectationText::Not.pair() } else { ExpectationClause::Must.pair() };
    args.push(("must", must.template(lang).to_owned()));
    message.fill(lang, &args)
}

/// Says that the predicate must hold, or that it must not.
fn describe_predicate(predicate: &Predicate, is_negated: bool, lang: Lang) -> String {
    let finish = |clause| add_modal_verb(clause, is_negated, lang);
    let object = |object: &dyn ToString| [("object", object.to_string())];
    let is_true = |that: String| clause(ExpectationClause::IsTrue, [("that", that)]);
    if let Some(job) = job_of_default_predicate(predicate) {
        return finish(clause(ExpectationClause::JobSucceeds, object(job)));
    }
    finish(match predicate {
        Predicate::Ready(spec) => {
            describe_replicas(spec, ExpectationText::Ready, ExpectationText::ReadyCount)
        }
        Predicate::Available(spec) => {
            describe_replicas(spec, ExpectationText::Available, ExpectationText::AvailableCount)
        }
        Predicate::RolledOut(spec) => clause(ExpectationText::RolledOut, object(&spec.of.value)),
        Predicate::Exists(spec) => clause(ExpectationText::Exists, object(&spec.of.value)),
        Predicate::Encrypted(spec) => clause(ExpectationText::Encrypted, object(&spec.of.value)),
        Predicate::Pods(spec) => describe_pods(spec, lang),
        Predicate::Condition(spec) => describe_condition(spec),
        Predicate::Endpoints(spec) => {
            let bounds = describe_bounds([spec.at_least, spec.at_most, spec.exactly], lang);
            let service = spec.service.value.trim_start_matches("default/").to_owned();
            clause(ExpectationText::Endpoints, [("service", service), ("bounds", bounds)])
        }
        Predicate::Leader(spec) => describe_leader(spec),
        Predicate::Tainted(spec) => {
            let effect = spec.effect.map(|effect| format!(":{}", effect.name()));
            let taint = format!("{}{}", spec.key, effect.unwrap_or_default());
            clause(ExpectationText::Tainted, [("node", spec.node.value.clone()), ("taint", taint)])
        }
        Predicate::Can(spec) => describe_access(spec),
        Predicate::WhoCan(spec) => describe_who_can(spec, lang),
        Predicate::Cordoned(node) => {
            clause(ExpectationText::Cordoned, [("node", node.value.clone())])
        }
        Predicate::Event(filter) => {
            clause(ExpectationClause::Recorded, [("event", describe_event(filter, lang))])
        }
        Predicate::Field(spec) => describe_field(spec, lang),
        Predicate::Data(spec) => {
            let key = if spec.is.is_some() { ExpectationText::Data } else { ExpectationText::File };
            let expected = spec.is.as_ref().map_or("", |expected| &expected.0);
            describe_value(key, &spec.of.value, spec.path.clone(), expected)
        }
        Predicate::Answer(spec) => describe_command_output(spec),
        Predicate::Linearizable(spec) => {
            clause(ExpectationText::Linearizable, [("key", spec.key.clone())])
        }
        Predicate::Holds(spec) => is_true(match &spec.property {
            Some(name) => EtcdRunMessage::Holds.fill(lang, &[("property", &name.value)]),
            None => EtcdRunMessage::AllHold.text(lang).to_owned(),
        }),
        Predicate::Etcd(EtcdState::Converged) => {
            is_true(EtcdRunMessage::Converged.text(lang).into())
        }
        Predicate::Etcd(EtcdState::Serving) => is_true(EtcdRunMessage::Serving.text(lang).into()),
        Predicate::Audited(spec) => describe_audited(spec),
        Predicate::All(parts) => return join_clauses(parts, !is_negated, is_negated, lang),
        Predicate::Any(parts) => return join_clauses(parts, is_negated, is_negated, lang),
        Predicate::Not(part) => return describe_predicate(part, !is_negated, lang),
    })
}

fn describe_value(
    key: ExpectationText,
    object: &dyn ToString,
    path: String,
    value: &str,
) -> Clause {
    clause(key, [("object", object.to_string()), ("path", path), ("is", value.to_owned())])
}

fn describe_leader(spec: &LeaderPredicate) -> Clause {
    let Some(number) = &spec.is else {
        return clause(ExpectationText::Leader, [("group", spec.of.to_string())]);
    };
    let member = format!("{}-{number}", spec.of.keyword().replace('_', "-"));
    clause(ExpectationText::LeaderIs, [("member", member)])
}

fn describe_field(spec: &FieldPredicate, lang: Lang) -> Clause {
    let mut parts: Vec<String> = spec.is.iter().map(|expected| expected.0.clone()).collect();
    for (key, bound) in
        [(ExpectationText::AtLeast, &spec.at_least), (ExpectationText::AtMost, &spec.at_most)]
    {
        parts.extend(bound.as_ref().map(|bound| key.fill(lang, &[("count", &bound.value.0)])));
    }
    describe_value(ExpectationText::Field, &spec.of.value, spec.path.to_string(), &parts.join(", "))
}

fn describe_condition(spec: &HasCondition) -> Clause {
    let expected = match &spec.reason {
        Some(reason) => format!("{:?} ({reason})", spec.is),
        None => format!("{:?}", spec.is),
    };
    let args =
        [("object", spec.of.value.to_string()), ("kind", spec.kind.clone()), ("is", expected)];
    clause(ExpectationText::Condition, args)
}

fn describe_access(spec: &AccessCheck) -> Clause {
    let args = [
        ("user", spec.user.clone()),
        ("verb", spec.verb.clone()),
        ("resource", spec.resource.clone()),
        ("namespace", spec.namespace.clone()),
    ];
    let is_cluster_wide = spec.namespace.is_empty();
    clause(if is_cluster_wide { ExpectationText::CanAnywhere } else { ExpectationText::Can }, args)
}

fn describe_who_can(spec: &WhoCan, lang: Lang) -> Clause {
    let are = if spec.are.is_empty() {
        ExpectationText::Nobody.text(lang).to_owned()
    } else {
        spec.are.join(", ")
    };
    let args = [
        ("verb", spec.verb.clone()),
        ("resource", spec.resource.clone()),
        ("namespace", spec.namespace.clone()),
        ("are", are),
    ];
    clause(ExpectationText::WhoCan, args)
}

fn describe_command_output(spec: &CommandOutputPredicate) -> Clause {
    let args = [("command", spec.to.clone()), ("says", spec.says.clone().unwrap_or_default())];
    let key = match (spec.failed, &spec.says) {
        (Some(true), None) => ExpectationText::CommandFails,
        (Some(true), Some(_)) => ExpectationText::Refused,
        (_, None) => ExpectationText::Answered,
        (_, Some(_)) => ExpectationText::Answer,
    };
    clause(key, args)
}

fn describe_audited(spec: &Audited) -> Clause {
    let code = spec.code.map(|code| code.to_string());
    let target = spec.of.as_ref().map(|target| target.value.to_string());
    let all = [spec.user.clone(), spec.verb.clone(), target, code];
    let entry = all.into_iter().flatten().collect::<Vec<_>>().join(" ");
    clause(ExpectationText::Audited, [("entry", entry)])
}

/// Joins clauses with "and" or "or". A clause that has several parts itself is put in parentheses.
fn join_clauses(parts: &[Predicate], needs_all: bool, is_negated: bool, lang: Lang) -> String {
    let key = if needs_all { ExpectationText::And } else { ExpectationText::Or };
    let clauses = parts.iter().map(|part| {
        let text = describe_predicate(part, is_negated, lang);
        if is_compound(part) { format!("({text})") } else { text }
    });
    clauses
        .reduce(|left, right| key.fill(lang, &[("one", left), ("two", right)]))
        .unwrap_or_default()
}

fn is_compound(predicate: &Predicate) -> bool {
    matches!(predicate, Predicate::All(_) | Predicate::Any(_))
        || matches!(predicate, Predicate::Not(part) if is_compound(part))
}

fn describe_replicas(spec: &Replicas, plain: ExpectationText, counted: ExpectationText) -> Clause {
    let object = ("object", spec.of.value.to_string());
    match spec.replicas {
        Some(count) => clause(counted, [object, ("count", count.to_string())]),
        None => clause(plain, [object]),
    }
}

fn describe_pods(spec: &PodsPredicate, lang: Lang) -> Clause {
    let mut filters: Vec<String> = Vec::new();
    filters.extend(spec.of.as_ref().map(|target| target.value.to_string()));
    filters.extend(spec.phase.map(|phase| format!("{phase:?}")));
    filters.extend(spec.ready.map(|ready| format!("Ready={ready}")));
    filters.extend(spec.on.as_ref().map(|node| format!("node/{}", node.value)));
    let bounds = describe_bounds([spec.at_least, spec.at_most, spec.exactly], lang);
    let key = if filters.is_empty() { ExpectationText::PodsAll } else { ExpectationText::Pods };
    clause(key, [("bounds", bounds), ("which", filters.join(", "))])
}
