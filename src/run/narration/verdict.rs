//! A verdict in sentences, the same for every front end.

mod fold_repeats;
mod unhealthy_objects;

use crate::lab::{Assumption, Cause, Failure, Halt, Outcome, Reason, Report, Run, Status, Verdict};
use crate::observe::BrokenProperty;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::expect::Expectation;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::etcd_properties::EtcdRunMessage;
use crate::texts::verdict::{VerdictStatusText, VerdictText as W};

use super::client_names::client_name;
use super::{expectations, failure_cause, number_format, object_state, observed_values};

/// The first line of a verdict.
#[must_use]
pub fn headline(run: &Run, report: &Report, lang: Lang) -> String {
    let verdict = &report.verdict;
    let is_unnamed = |cause: &Cause| {
        matches!(cause, Cause::Command(_) | Cause::Drain(_) | Cause::Object(..) | Cause::Host(_))
    };
    // What was refused, and what is down though no expectation names it, was expected too.
    let unnamed = verdict.reasons.iter().filter(|own| is_unnamed(&own.cause)).count();
    let held = report.outcomes.iter().filter(|outcome| !outcome.is_broken()).count();
    let all = report.outcomes.len() + unnamed;
    let by_hand = run.plan().by_hand.is_some();
    if verdict.status == Status::Inconclusive && verdict.caveats().next().is_none() {
        return format!(
            "{}: {}",
            VerdictStatusText::VerdictText.text(lang),
            status(verdict.status, lang)
        );
    }
    let properties = verdict.reasons.iter().filter(|own| matches!(own.cause, Cause::Property(_)));
    if let count @ 1.. = properties.count() {
        return EtcdRunMessage::Failed.fill(lang, &[("count", count.to_string())]);
    }
    if run.plan().is_etcd_alone() && report.outcomes.is_empty() && !verdict.found_a_bug() {
        let has_leader = run.seen().is_none_or(|seen| seen.metrics.raft_leader.is_some());
        if verdict.status == Status::Failed {
            return EtcdRunMessage::CommandsFailed.fill(lang, &[("count", unnamed.to_string())]);
        } else if verdict.status == Status::Passed && all == 0 {
            let key = if has_leader { EtcdRunMessage::Passed } else { EtcdRunMessage::Leaderless };
            return key.text(lang).to_owned();
        }
    }
    let (key, count) = match verdict.status {
        _ if verdict.found_a_bug() => (W::Broken, report.violations.len()),
        Status::Inconclusive => (W::Untold, verdict.caveats().count()),
        Status::Passed if all > 0 => (W::Passed, 0),
        Status::Passed => (if by_hand { W::NothingByHand } else { W::Nothing }, 0),
        Status::Failed if !report.outcomes.is_empty() => (W::Failed, 0),
        Status::Failed => (if by_hand { W::DownByHand } else { W::Down }, 0),
    };
    let args =
        [("held", held), ("all", all), ("broken", all - held), ("count", count), ("down", unnamed)];
    key.fill(lang, &args.map(|(name, number)| (name, number.to_string())))
}

/// A status as a word.
#[must_use]
pub fn status(status: Status, lang: Lang) -> &'static str {
    match status {
        Status::Passed => VerdictStatusText::Passed,
        Status::Inconclusive => VerdictStatusText::Inconclusive,
        Status::Failed => VerdictStatusText::Failed,
    }
    .text(lang)
}

/// The reasons other than expectations, a line each. Repeats are folded unless all are wanted.
#[must_use]
pub fn findings(run: &Run, report: &Report, lang: Lang, in_full: bool) -> Vec<(Status, String)> {
    let mut lines = Vec::new();
    for reason in &report.verdict.reasons {
        match &reason.cause {
            Cause::Command(Failure::Answer(errors)) if !in_full => {
                let refused = |why: String| (reason.status, W::Refused.fill(lang, &[("why", why)]));
                lines.extend(fold_repeats::errors(errors, lang).into_iter().map(refused));
            }
            Cause::Expectation(_) => {}
            Cause::Caveat(_) if !in_full => {}
            other @ (Cause::Invariant(_)
            | Cause::Property(_)
            | Cause::Command(_)
            | Cause::Drain(_)
            | Cause::Object(..)
            | Cause::DownInDump(_)
            | Cause::RequestsWaiting(..)
            | Cause::NeverExisted(..)
            | Cause::Host(_)
            | Cause::ControlPlane(_)
            | Cause::Caveat(_)
            | Cause::NotObserved) => {
                lines.push((reason.status, sentence(other, run, report, lang)))
            }
        }
    }
    if !in_full {
        let caveats = fold_repeats::caveats(&report.verdict, lang);
        lines.extend(caveats.into_iter().map(|text| (Status::Inconclusive, text)));
    }
    lines
}

/// The one reason that tells most: the first that has the verdict's status.
#[must_use]
pub fn main_reason(run: &Run, report: &Report, lang: Lang) -> Option<String> {
    let verdict = &report.verdict;
    // An expectation is inconclusive only because of a later reason.
    let tells =
        |own: &&Reason| own.status == Status::Failed || !matches!(own.cause, Cause::Expectation(_));
    let mut all = verdict.reasons.iter().filter(|own| own.status == verdict.status);
    let first = all.clone().find(tells).or_else(|| all.next())?;
    Some(sentence(&first.cause, run, report, lang))
}

/// A reason or a remark as a sentence.
#[must_use]
pub fn sentence(cause: &Cause, run: &Run, report: &Report, lang: Lang) -> String {
    match cause {
        Cause::Expectation(number) => {
            let title =
                run.plan().expect.get(*number).map(|own| expectations::title(&own.value, lang));
            let title = title.unwrap_or_default();
            let Some(Outcome::Broken(finding)) = report.outcomes.get(*number) else { return title };
            let args = [("what", title), ("seen", observed_values::sentence(&finding.seen, lang))];
            VerdictStatusText::NotMet.fill(lang, &args)
        }
        Cause::Invariant(violation) => {
            let mut all = run.broken_properties().iter();
            all.find(|own| (own.property.name(), own.at) == (violation.law, violation.at))
                .map_or_else(
                    || format!("{}: {}", violation.law, violation.seen),
                    |broken| broken_property(broken, lang),
                )
        }
        Cause::Property(broken) => broken_property(broken, lang),
        Cause::Command(failed) => W::Refused.fill(lang, &[("why", failure(failed, run, lang))]),
        Cause::Drain(drain) => drain.text(lang),
        Cause::Object(kind, key, why) => {
            let text = run
                .seen()
                .map(|seen| unhealthy_objects::sentence((*kind, key), why, &seen.model, lang));
            text.unwrap_or_default()
        }
        Cause::DownInDump(objects) => {
            let names: Vec<String> =
                objects.iter().map(|(kind, key)| object_state::name(*kind, key)).collect();
            let names = fold_repeats::listed(names.iter().map(String::as_str), names.len(), lang);
            VerdictStatusText::DownInDump.fill(lang, &[("names", names)])
        }
        Cause::RequestsWaiting(client, count) => VerdictStatusText::RequestsWaiting.fill(
            lang,
            &[("client", client_name(lang, client).to_owned()), ("count", count.to_string())],
        ),
        Cause::NeverExisted(kind, key) => VerdictStatusText::NeverExisted
            .fill(lang, &[("object", object_state::name(*kind, key))]),
        Cause::Host(fallen) => unhealthy_objects::by_hand(fallen, lang),
        Cause::ControlPlane(halt) => match halt {
            Halt::Writes => W::Stale,
            Halt::Controllers => W::NoControllers,
            Halt::Scheduler => W::NoScheduler,
        }
        .text(lang)
        .to_owned(),
        Cause::Caveat(doubt) => caveat(doubt, lang),
        Cause::NotObserved => VerdictStatusText::NotObserved.text(lang).to_owned(),
    }
}

/// Which property of etcd broke, when, and what was seen.
#[must_use]
pub fn broken_property(broken: &BrokenProperty, lang: Lang) -> String {
    let args = [
        ("property", broken.property.name().to_owned()),
        ("at", number_format::moment(lang, broken.at)),
        ("seen", crate::lab::etcd_properties::evidence(broken, lang)),
    ];
    let text = EtcdRunMessage::Violated.fill(lang, &args);
    let Some(excuse) = broken.excuse else { return text };
    EtcdRunMessage::Excused.fill(lang, &[("broken", text.as_str()), ("excuse", excuse)])
}

/// Why a command failed.
#[must_use]
pub fn failure(failure: &Failure, run: &Run, lang: Lang) -> String {
    match failure {
        Failure::Answer(why) => why.clone(),
        Failure::Step(fact) => {
            let told = run.seen().and_then(|seen| failure_cause::sentence(*fact, seen, lang));
            told.map(|(_, text)| text).unwrap_or_default()
        }
    }
}

/// An assumption as a sentence.
#[must_use]
pub fn assumption(assumption: &Assumption, lang: Lang) -> String {
    match assumption {
        Assumption::ExternalStorageExists => {
            VerdictStatusText::StorageAssumed.text(lang).to_owned()
        }
        Assumption::DnsResolves => W::DnsAssumed.text(lang).to_owned(),
        Assumption::ImagesCanBePulled { named, count } => {
            let names = fold_repeats::listed(named.iter().map(|name| name.as_str()), *count, lang);
            VerdictStatusText::ImagesAssumed.fill(lang, &[("names", names)])
        }
    }
}

/// What could change the result, and how.
#[must_use]
pub fn caveat(caveat: &Caveat, lang: Lang) -> String {
    caveat_about(&caveat.object, caveat, lang)
}

/// Why the expectation of this number is inconclusive; none if it is not.
#[must_use]
pub fn why_open(number: usize, run: &Run, report: &Report, lang: Lang) -> Option<String> {
    let verdict: &Verdict = &report.verdict;
    let expected = run.plan().expect.get(number);
    let expected = expected.filter(|_| verdict.expectation(number) == Status::Inconclusive)?;
    let is_broken = report.outcomes.get(number).is_some_and(Outcome::is_broken);
    let found = run.plan().doubts.iter().find(|own| own.turns(&expected.value, is_broken));
    let is_about_requests = matches!(expected.value, Expectation::Requests(_));
    let other = verdict.reasons.iter().find(|own| match is_about_requests {
        true => matches!(own.cause, Cause::RequestsWaiting(..)),
        false => matches!(own.cause, Cause::NeverExisted(..)),
    });
    let other = || other.map(|own| sentence(&own.cause, run, report, lang));
    let why = found.map(|own| caveat(own, lang)).or_else(other).unwrap_or_default();
    Some(VerdictStatusText::Open.fill(lang, &[("why", why)]))
}

fn caveat_about(objects: &str, caveat: &Caveat, lang: Lang) -> String {
    if let Some(text) =
        caveat.skipped_objects_text(lang).or(caveat.dump_controller_text(objects, lang))
    {
        return text;
    }
    let key = match caveat.turn {
        CaveatKind::Waits => W::Waits,
        CaveatKind::Ends => W::Ends,
        CaveatKind::Fails => W::Fails,
        CaveatKind::Forbidden => W::Forbidden,
        CaveatKind::Unready => W::Unready,
        CaveatKind::Evicts => W::Evicts,
        CaveatKind::Closed => W::Closed,
        CaveatKind::Blocks => W::Blocks,
        CaveatKind::Opens => W::Opens,
        CaveatKind::Brings => W::Brings,
        CaveatKind::Vetoes | CaveatKind::Answers => W::Vetoes,
        CaveatKind::Asks => W::Asks,
    };
    key.fill(lang, &[("object", objects), ("field", caveat.field.as_str())])
}
