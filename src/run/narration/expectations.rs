//! Describes an expectation in a sentence.

use crate::kernel::Span;
use crate::scenario::expect::count::Events;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::{
    AccessCheck, Audited, CommandOutputPredicate, EtcdState, HasCondition, PodsPredicate,
    Predicate, Replicas, WhoCan,
};
use crate::scenario::expect::requests::Requests;
use crate::scenario::expect::upkeep::Upkeep;
use crate::scenario::expect::{Expectation, ExpectationSpec as _};
use crate::scenario::scalar_types::{Duration, Ratio};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::etcd_properties::EtcdRunMessage;
use crate::texts::verdict::{ExpectationText, VerdictText};

use super::client_names::client_name;
use super::number_format;
pub use crate::lab::verdict::expectation_subject::{object_of, service_of};

/// What people call it: its note, or the demand itself.
pub fn title(expectation: &Expectation, lang: Lang) -> String {
    let note = expectation.note();
    if note.is_empty() { sentence(expectation, lang) } else { note.to_owned() }
}

/// What is demanded.
pub fn sentence(expectation: &Expectation, lang: Lang) -> String {
    let window = |from: Span, until: Option<Span>| window(from, until, lang);
    let that = |key: ExpectationText, that: &Predicate, window: String| {
        key.fill(lang, &[("that", predicate(that, lang)), ("window", window)])
    };
    let end = |from: Span, within: Option<Span>| within.map(|within| from + within);
    match expectation {
        Expectation::Always(it) => that(
            ExpectationText::Always,
            &it.that,
            window(it.from.value.0, it.until.as_ref().map(|until| until.value.0)),
        ),
        Expectation::Never(it) => that(
            ExpectationText::Never,
            &it.that,
            window(it.from.value.0, it.until.as_ref().map(|until| until.value.0)),
        ),
        Expectation::Eventually(it) => {
            let from = it.from.value.0;
            that(
                ExpectationText::Eventually,
                &it.that,
                window(from, end(from, it.within.as_ref().map(|w| w.value.0))),
            )
        }
        Expectation::Settles(it) => {
            let from = it.from.value.0;
            that(
                ExpectationText::Settles,
                &it.that,
                window(from, end(from, it.within.as_ref().map(|w| w.value.0))),
            )
        }
        Expectation::Before(it) => {
            let args = [("first", predicate(&it.first, lang)), ("then", predicate(&it.then, lang))];
            ExpectationText::Before.fill(lang, &args)
        }
        Expectation::Count(it) => {
            let Events::Event(filter) = &it.of;
            let args = [
                ("event", event(filter, lang)),
                ("bounds", bounds([it.at_least, it.at_most, it.exactly], lang)),
                ("window", window(it.from.value.0, it.until.as_ref().map(|until| until.value.0))),
            ];
            ExpectationText::Count.fill(lang, &args)
        }
        Expectation::Guarantee(it) => {
            let text = it.property().map_or("", |own| own.text().template(lang));
            let window = window(it.from.value.0, it.until.as_ref().map(|until| until.value.0));
            format!("{}: {text}{window}", it.name.value)
        }
        Expectation::Requests(it) => requests(it, lang),
        Expectation::Upkeep(it) => upkeep(it, lang),
    }
}

/// The machine that a predicate speaks of, if it names one.
pub(super) fn node_of(expectation: &Expectation) -> Option<&str> {
    match expectation {
        Expectation::Always(it) => on(&it.that),
        Expectation::Never(it) => on(&it.that),
        Expectation::Eventually(it) => on(&it.that),
        Expectation::Settles(it) => on(&it.that),
        Expectation::Before(it) => on(&it.first),
        Expectation::Count(_)
        | Expectation::Guarantee(_)
        | Expectation::Requests(_)
        | Expectation::Upkeep(_) => None,
    }
}

fn on(predicate: &Predicate) -> Option<&str> {
    match predicate {
        Predicate::Pods(pods) => pods.on.as_ref().map(|on| on.value.as_str()),
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().find_map(on),
        Predicate::Not(part) => on(part),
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

fn window(from: Span, until: Option<Span>, lang: Lang) -> String {
    let from_text = number_format::short(lang, from);
    match until {
        None if from.is_zero() => String::new(),
        None => ExpectationText::From.fill(lang, &[("from", from_text)]),
        Some(until) if from.is_zero() => {
            ExpectationText::Until.fill(lang, &[("until", number_format::short(lang, until))])
        }
        Some(until) => ExpectationText::Between
            .fill(lang, &[("from", from_text), ("until", number_format::short(lang, until))]),
    }
}

fn bounds([least, most, exactly]: [Option<u64>; 3], lang: Lang) -> String {
    let words = [
        (exactly, ExpectationText::Exactly),
        (least, ExpectationText::AtLeast),
        (most, ExpectationText::AtMost),
    ];
    let parts: Vec<String> = words
        .into_iter()
        .filter_map(|(bound, key)| {
            Some(key.fill(lang, &[("count", number_format::count(lang, bound?))]))
        })
        .collect();
    if parts.is_empty() { ExpectationText::Any.text(lang).to_owned() } else { parts.join(", ") }
}

fn event(filter: &EventFilter, lang: Lang) -> String {
    let mut words: Vec<String> = Vec::new();
    words.extend(filter.reason.as_ref().map(|reason| reason.value.clone()));
    words.extend(filter.kind.map(|kind| format!("{kind:?}")));
    words.extend(filter.about.as_ref().map(|about| about.value.to_string()));
    words.extend(filter.contains.as_ref().map(|part| format!("“{part}”")));
    if words.is_empty() {
        return ExpectationText::AnyEvent.text(lang).to_owned();
    }
    ExpectationText::Event.fill(lang, &[("what", words.join(" "))])
}

fn upkeep(it: &Upkeep, lang: Lang) -> String {
    let number = |key: ExpectationText, said: Option<u64>| {
        said.map(|number| key.fill(lang, &[("count", number_format::count(lang, number))]))
    };
    let span = |key: ExpectationText, said: Option<Duration>| {
        said.map(|span| key.fill(lang, &[("span", number_format::short(lang, span.0))]))
    };
    let parts = [
        number(ExpectationText::ActionsAtMost, it.actions_at_most),
        number(ExpectationText::ActionsAtLeast, it.actions_at_least),
        span(ExpectationText::DowntimeAtMost, it.downtime_at_most),
        span(ExpectationText::DowntimeAtLeast, it.downtime_at_least),
        number(ExpectationText::Databases, it.databases),
    ];
    let until = it.until.as_ref().map(|until| until.value.0);
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    parts.join(", ") + &window(Span::ZERO, until, lang)
}

fn requests(it: &Requests, lang: Lang) -> String {
    let mut parts = Vec::new();
    let number = |number: u64| [("count", number_format::count(lang, number))];
    parts.extend(it.lost_at_most.map(|most| ExpectationText::LostAtMost.fill(lang, &number(most))));
    parts.extend(
        it.lost_at_least.map(|least| ExpectationText::LostAtLeast.fill(lang, &number(least))),
    );
    parts.extend(it.pods_at_most.map(|most| ExpectationText::PodsAtMost.fill(lang, &number(most))));
    parts.extend(
        it.pods_at_least.map(|least| ExpectationText::PodsAtLeast.fill(lang, &number(least))),
    );
    let percent = |share: Ratio| {
        let share = number_format::percent(lang, u64::from(share.0) / 10);
        [("percent", VerdictText::Percent.fill(lang, &[("number", share)]))]
    };
    parts.extend(
        it.availability_at_least
            .map(|share| ExpectationText::AvailabilityAtLeast.fill(lang, &percent(share))),
    );
    parts.extend(
        it.near_at_least.map(|share| ExpectationText::NearAtLeast.fill(lang, &percent(share))),
    );
    parts.extend(it.p99_at_most.map(|span| {
        ExpectationText::Latency.fill(lang, &[("span", number_format::short(lang, span.0))])
    }));
    let until = it.until.as_ref().map(|until| until.value.0);
    let window = window(it.from.value.0, until, lang);
    let args = [("bounds", parts.join(", ")), ("window", window)];
    match &it.traffic {
        Some(name) => {
            let [bounds, window] = args;
            let name = client_name(lang, &name.value).to_owned();
            ExpectationText::RequestsOf.fill(lang, &[("traffic", name), bounds, window])
        }
        None => ExpectationText::Requests.fill(lang, &args),
    }
}

fn predicate(that: &Predicate, lang: Lang) -> String {
    match that {
        Predicate::Ready(what) => {
            replicas(what, (ExpectationText::Ready, ExpectationText::ReadyCount), lang)
        }
        Predicate::Available(what) => {
            replicas(what, (ExpectationText::Available, ExpectationText::AvailableCount), lang)
        }
        Predicate::RolledOut(what) => {
            ExpectationText::RolledOut.fill(lang, &[("object", what.of.value.to_string())])
        }
        Predicate::Exists(what) => {
            ExpectationText::Exists.fill(lang, &[("object", what.of.value.to_string())])
        }
        Predicate::Encrypted(what) => {
            ExpectationText::Encrypted.fill(lang, &[("object", what.of.value.to_string())])
        }
        Predicate::Pods(what) => pods(what, lang),
        Predicate::Condition(what) => condition(what, lang),
        Predicate::Endpoints(what) => {
            let bounds = bounds([what.at_least, what.at_most, what.exactly], lang);
            let service = what.service.value.trim_start_matches("default/").to_owned();
            ExpectationText::Endpoints.fill(lang, &[("service", service), ("bounds", bounds)])
        }
        Predicate::Leader(election) => {
            ExpectationText::Leader.fill(lang, &[("group", election.to_string())])
        }
        Predicate::Tainted(what) => {
            let effect =
                what.effect.map(|effect| format!(":{}", effect.name())).unwrap_or_default();
            let args =
                [("node", what.node.value.clone()), ("taint", format!("{}{effect}", what.key))];
            ExpectationText::Tainted.fill(lang, &args)
        }
        Predicate::Can(what) => can(what, lang),
        Predicate::WhoCan(what) => who_can(what, lang),
        Predicate::Cordoned(node) => {
            ExpectationText::Cordoned.fill(lang, &[("node", node.value.clone())])
        }
        Predicate::Event(filter) => event(filter, lang),
        Predicate::Field(what) => {
            let args = [
                ("object", what.of.value.to_string()),
                ("path", what.path.to_string()),
                ("is", what.is.0.clone()),
            ];
            ExpectationText::Field.fill(lang, &args)
        }
        Predicate::Data(what) => {
            let mut args = vec![("object", what.of.value.to_string()), ("path", what.path.clone())];
            match &what.is {
                Some(is) => {
                    args.push(("is", is.0.clone()));
                    ExpectationText::Data.fill(lang, &args)
                }
                None => ExpectationText::File.fill(lang, &args),
            }
        }
        Predicate::Answer(what) => answer(what, lang),
        Predicate::Linearizable(what) => {
            ExpectationText::Linearizable.fill(lang, &[("key", &what.key)])
        }
        Predicate::Holds(what) => match &what.property {
            Some(name) => EtcdRunMessage::Holds.fill(lang, &[("property", &name.value)]),
            None => EtcdRunMessage::AllHold.text(lang).to_owned(),
        },
        Predicate::Etcd(EtcdState::Converged) => EtcdRunMessage::Converged.text(lang).to_owned(),
        Predicate::Etcd(EtcdState::Serving) => EtcdRunMessage::Serving.text(lang).to_owned(),
        Predicate::Audited(what) => audited(what, lang),
        Predicate::All(parts) => joined(parts, ExpectationText::And, lang),
        Predicate::Any(parts) => joined(parts, ExpectationText::Or, lang),
        Predicate::Not(part) => ExpectationText::Not.fill(lang, &[("that", predicate(part, lang))]),
    }
}

fn condition(what: &HasCondition, lang: Lang) -> String {
    let is = match &what.reason {
        Some(reason) => format!("{:?} ({reason})", what.is),
        None => format!("{:?}", what.is),
    };
    let args = [("object", what.of.value.to_string()), ("kind", what.kind.clone()), ("is", is)];
    ExpectationText::Condition.fill(lang, &args)
}

fn can(what: &AccessCheck, lang: Lang) -> String {
    let args = [
        ("user", what.user.clone()),
        ("verb", what.verb.clone()),
        ("resource", what.resource.clone()),
        ("namespace", what.namespace.clone()),
    ];
    let of_all = what.namespace.is_empty();
    if of_all { ExpectationText::CanAnywhere } else { ExpectationText::Can }.fill(lang, &args)
}

fn who_can(what: &WhoCan, lang: Lang) -> String {
    let are = if what.are.is_empty() {
        ExpectationText::Nobody.text(lang).to_owned()
    } else {
        what.are.join(", ")
    };
    let args = [
        ("verb", what.verb.clone()),
        ("resource", what.resource.clone()),
        ("namespace", what.namespace.clone()),
        ("are", are),
    ];
    ExpectationText::WhoCan.fill(lang, &args)
}

fn answer(what: &CommandOutputPredicate, lang: Lang) -> String {
    let args = [("command", what.to.clone()), ("says", what.says.clone().unwrap_or_default())];
    let key = match (what.failed, &what.says) {
        (Some(true), _) => ExpectationText::Refused,
        (_, None) => ExpectationText::Answered,
        (_, Some(_)) => ExpectationText::Answer,
    };
    key.fill(lang, &args)
}

fn audited(what: &Audited, lang: Lang) -> String {
    let code = what.code.map(|code| code.to_string());
    let of = what.of.as_ref().map(|of| of.value.to_string());
    let all = [what.user.clone(), what.verb.clone(), of, code];
    let entry = all.into_iter().flatten().collect::<Vec<_>>().join(" ");
    ExpectationText::Audited.fill(lang, &[("entry", entry)])
}

fn joined(parts: &[Predicate], key: ExpectationText, lang: Lang) -> String {
    let all = parts.iter().map(|part| predicate(part, lang));
    all.reduce(|one, two| key.fill(lang, &[("one", one), ("two", two)])).unwrap_or_default()
}

fn replicas(
    what: &Replicas,
    (plain, counted): (ExpectationText, ExpectationText),
    lang: Lang,
) -> String {
    let object = ("object", what.of.value.to_string());
    match what.replicas {
        Some(count) => counted.fill(lang, &[object, ("count", count.to_string())]),
        None => plain.fill(lang, &[object]),
    }
}

fn pods(what: &PodsPredicate, lang: Lang) -> String {
    let mut which: Vec<String> = Vec::new();
    which.extend(what.of.as_ref().map(|of| of.value.to_string()));
    which.extend(what.phase.map(|phase| format!("{phase:?}")));
    which.extend(what.ready.map(|ready| format!("Ready={ready}")));
    which.extend(what.on.as_ref().map(|node| format!("@{}", node.value)));
    let bounds = bounds([what.at_least, what.at_most, what.exactly], lang);
    if which.is_empty() {
        return ExpectationText::PodsAll.fill(lang, &[("bounds", bounds)]);
    }
    ExpectationText::Pods.fill(lang, &[("bounds", bounds), ("which", which.join(" "))])
}
