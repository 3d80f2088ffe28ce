//! Summarizes the difference in outcome in one sentence, and explains the number of lost requests.

use crate::api::ConditionStatus;
use crate::api::Object;
use crate::api::Str;
use crate::api::well_known_constants;
use crate::dashboard::picture::{Futures, Gain, Row};
use crate::kernel::{SimTime, Span};
use crate::narration::number_format;
use crate::observe::{Observation, What};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::compare::{Fate as W, Turn};

/// What differs by less is chance.
const CHANCE: Span = Span::millis(100);
/// Two moments that are nearer than this are one.
const SAME: Span = Span::secs(1);

/// The difference in a sentence, and what stands between the two.
pub(super) struct Verdict {
    pub(super) says: String,
    pub(super) gain: Option<Gain>,
}

/// What is said where the branches begin alike.
pub(super) fn nothing(lang: Lang) -> String {
    Turn::Nothing.text(lang).to_owned()
}

fn apart(one: SimTime, other: SimTime) -> Span {
    Span::nanos(one.as_nanos().abs_diff(other.as_nanos()))
}

/// A stretch as people say it: whole seconds from ten on.
fn words(lang: Lang, span: Span) -> String {
    match span.as_nanos() {
        nanos if nanos < 1_000_000_000 => number_format::span(lang, span),
        nanos if nanos < 10_000_000_000 => {
            format!("{} s", number_format::tenths(lang, (nanos + 50_000_000) / 100_000_000))
        }
        nanos => format!("{} s", (nanos + 500_000_000) / 1_000_000_000),
    }
}

/// The same for a moment.
pub(super) fn moment(lang: Lang, at: SimTime) -> String {
    words(lang, at.since(SimTime::ZERO))
}

pub(super) fn verdict(futures: &Futures, lang: Lang) -> Verdict {
    let [old, new] = &futures.sides;
    let pairs = old.rows.iter().zip(&new.rows);
    let told = pairs.filter_map(|(old, new)| of_row(old, new, futures.known, lang)).next();
    let losses = losses_differ(futures, lang);
    match (told, losses) {
        (Some((says, gain)), losses) => {
            let says = losses.map_or(says.clone(), |lost| format!("{says} {lost}"));
            Verdict { says, gain }
        }
        (None, Some(lost)) if old.lost != new.lost => Verdict { says: lost, gain: None },
        (None, lost) => {
            let same = W::Same.text(lang);
            let says = lost.map_or(same.to_owned(), |lost| format!("{same} {lost}"));
            Verdict { says, gain: None }
        }
    }
}

/// How the losses of both compare; none where nobody calls.
fn losses_differ(futures: &Futures, lang: Lang) -> Option<String> {
    let [old, new] = &futures.sides;
    if old.seconds.is_empty() && new.seconds.is_empty() {
        return None;
    }
    let count = |number: u64| number_format::count(lang, number);
    Some(match (old.lost, new.lost) {
        (0, 0) => W::NoneLost.text(lang).to_owned(),
        (lost, other) if lost == other => W::SameLost.fill(lang, &[("lost", count(lost))]),
        (lost, other) => W::LostInstead.fill(lang, &[("old", count(lost)), ("new", count(other))]),
    })
}

/// What became of one workload in both; none where it makes no difference.
fn of_row(old: &Row, new: &Row, end: SimTime, lang: Lang) -> Option<(String, Option<Gain>)> {
    let long = [old.long(end), new.long(end)];
    let differs = Span::nanos(long[0].as_nanos().abs_diff(long[1].as_nanos()));
    let name = ("name", old.name.clone());
    let say = |key: W, span: Span| {
        Some((key.fill(lang, &[name.clone(), ("span", words(lang, span))]), None))
    };
    if differs < CHANCE && old.is_whole() == new.is_whole() {
        return None;
    }
    let is_writes = old.name == W::Writes.text(lang);
    if is_writes {
        return say(if long[1] < long[0] { W::WritesSooner } else { W::WritesLater }, differs);
    }
    match (old.gaps.as_slice(), new.gaps.as_slice()) {
        (_, []) => return say(W::Spared, differs),
        ([], [.., last]) if last.until.is_some() => return say(W::Struck, differs),
        _ => {}
    }
    match (old.is_whole(), new.is_whole()) {
        (false, true) => return say(W::Recovers, differs),
        (true, false) => return say(W::NeverBack, differs),
        (false, false) | (true, true) => {}
    }
    let alone = old.gaps.iter().zip(&new.gaps).next_back();
    let alone = alone.filter(|_| old.gaps.len() == new.gaps.len());
    let both = alone.and_then(|(old, new)| {
        let same = apart(old.from, new.from) < SAME;
        Some([old.until.filter(|_| same)?, new.until?])
    });
    let Some(moments) = both else {
        return say(if long[1] < long[0] { W::Shorter } else { W::Longer }, differs);
    };
    let sooner = moments[1] < moments[0];
    let span = words(lang, apart(moments[0], moments[1]));
    let (key, short) = if sooner { (W::Sooner, W::Earlier) } else { (W::Later, W::After) };
    let text = short.fill(lang, &[("span", span.as_str())]);
    Some((key.fill(lang, &[name, ("span", span)]), Some(Gain { moments, text })))
}

/// When Kubernetes first gave a silent node up, and which.
fn noticed(seen: &Observation) -> Option<(SimTime, Str)> {
    seen.facts.iter().find_map(|(_, fact)| {
        let What::Changed(change) = &fact.what else { return None };
        let Some(Object::Node(node)) = &change.new else { return None };
        let given_up = node.status.conditions.status(&well_known_constants::READY);
        (given_up == Some(ConditionStatus::Unknown)).then(|| (fact.at, node.metadata.name.clone()))
    })
}

/// Why the losses are the same, or not, where the silence of a node explains it: until it is noticed
/// requests go there as before.
pub(super) fn losses(seen: [&Observation; 2], futures: &Futures, lang: Lang) -> Option<String> {
    let [old, new] = [noticed(seen[0])?, noticed(seen[1])?];
    if old.1 != new.1 {
        return None;
    }
    // It explains only what grew less at that moment.
    let explains = |place: usize, at: SimTime| {
        let seconds = &futures.sides[place].seconds;
        let at = usize::try_from(at.as_secs()).unwrap_or(0).min(seconds.len());
        let lost = |part: &[crate::observe::Answers]| {
            let sum: u64 = part.iter().map(|one| u64::from(one.lost)).sum();
            sum * 100 / u64::try_from(part.len()).unwrap_or(1).max(1)
        };
        let before = lost(&seconds[at.saturating_sub(20)..at]);
        before > 0 && lost(&seconds[(at + 5).min(seconds.len())..]) * 3 < before
    };
    if !explains(0, old.0) || !explains(1, new.0) {
        return None;
    }
    let args = [
        ("node", old.1.to_string()),
        ("at", moment(lang, old.0)),
        ("old", moment(lang, old.0)),
        ("new", moment(lang, new.0)),
    ];
    let lost = [futures.sides[0].lost, futures.sides[1].lost];
    let near = lost[0].abs_diff(lost[1]) * 50 <= lost[0].max(lost[1]);
    match (near, apart(old.0, new.0) < SAME) {
        (true, true) => Some(W::WhyLost.fill(lang, &args)),
        (false, false) => Some(W::WhyNoticed.fill(lang, &args)),
        (true, false) | (false, true) => None,
    }
}
