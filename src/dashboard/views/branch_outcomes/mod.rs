//! Compares the outcomes of two branches: which pods were missing for how long, what was lost, and
//! why.
//!
//! | file | what lives there |
//! |---|---|
//! | `workload_availability` | when each workload was short of pods |
//! | `initial_difference` | the initial difference between the branches |
//! | `summary_sentence` | the difference in a sentence |

mod initial_difference;
mod summary_sentence;
mod workload_availability;

use crate::api::ObjectKey;
use crate::dashboard::page_model::{Block, Page, Text};
use crate::dashboard::picture::{Futures, Gap, Headline, Picture, Row, Side};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::lab::{MarkKind, Timeline};
use crate::observe::{Answers, Observation};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::compare::Fate as W;

use super::shared_helpers::shown;
use workload_availability::Fate;

/// So much longer must a beginning take to be worth telling.
const SLOWER: Span = Span::secs(1);

/// The outcomes of two branches, the older one first, as far as both were played.
///
/// `marks` gives a mark's name in the reader's language.
#[must_use]
pub fn futures_page(both: [(&Timeline, String); 2], now: SimTime, lang: Lang) -> Page {
    let timelines = [both[0].0, both[1].0];
    let end = timelines[0].end().max(timelines[1].end());
    let known = timelines.map(|one| if one.is_explored() { end } else { one.frontier().at });
    let known = known[0].min(known[1]);
    let mut futures = Futures { now, end, known, ..Futures::default() };
    let seen = timelines.map(|one| one.known().seen());
    let [Some(old), Some(new)] = seen else { return Page::default() };
    let rows = rows([old, new], known, lang);
    let turns = initial_difference::turns(timelines[0].known(), timelines[1].known(), lang);
    let marks = timelines.map(|one| marks(one, lang));
    let common: Vec<(SimTime, String)> =
        marks[0].iter().filter(|mark| marks[1].contains(mark)).cloned().collect();
    let names = both.map(|(_, name)| name);
    for (place, (((rows, seen), own), name)) in
        rows.into_iter().zip([old, new]).zip(marks).zip(names).enumerate()
    {
        let seconds: Vec<Answers> = seen.flow.seconds().collect();
        futures.sides[place] = Side {
            name,
            note: turns.first().map(|turn| turn.notes[place].clone()).unwrap_or_default(),
            rows,
            lost: seen.metrics.all_requests().1,
            seconds,
            marks: own.into_iter().filter(|mark| !common.contains(mark)).collect(),
        };
    }
    futures.marks = common;
    let verdict = summary_sentence::verdict(&futures, lang);
    let says: Vec<String> = turns.into_iter().map(|turn| turn.says).collect();
    let says = if says.is_empty() { vec![summary_sentence::nothing(lang)] } else { says };
    futures.head = Headline { says: verdict.says, more: says.join(" "), step: String::new() };
    futures.gain = verdict.gain;
    futures.why.extend(summary_sentence::losses([old, new], &futures, lang));
    if known < end {
        let at = crate::narration::number_format::moment(lang, known);
        futures.why.push(W::SoFar.fill(lang, &[("at", at)]));
    }
    let title = Text::plain(futures.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Futures(Box::new(futures)))] }
}

/// The workloads that were short of pods in either, the most different first.
fn rows(seen: [&Observation; 2], end: SimTime, lang: Lang) -> [Vec<Row>; 2] {
    let mut fates = seen.map(workload_availability::fates);
    let names: OrderedSet<ObjectKey> = fates.iter().flat_map(|all| all.keys()).cloned().collect();
    let mut both: Vec<[Row; 2]> = Vec::new();
    for key in names {
        let mut take = |place: usize| fates[place].remove(&key).unwrap_or_default();
        let fates = [take(0), take(1)];
        let starts = tells_of_its_start(&fates, end);
        let row = |fate: Fate| {
            let start = fate.start.filter(|_| starts);
            Row { name: shown(&key), gaps: start.into_iter().chain(fate.gaps).collect() }
        };
        both.push(fates.map(row));
    }
    both.push(seen.map(|seen| writes(seen, lang)));
    both.retain(|pair| pair.iter().any(|row| !row.gaps.is_empty()));
    both.sort_by_cached_key(|pair| std::cmp::Reverse(weight(pair, end)));
    let (old, new): (Vec<Row>, Vec<Row>) = both.into_iter().map(|[old, new]| (old, new)).unzip();
    [old, new]
}

/// How much a pair matters: first what differs, then what was gone as a whole.
fn weight(pair: &[Row; 2], end: SimTime) -> (Span, Span) {
    let [old, new] = [pair[0].long(end), pair[1].long(end)];
    let differs = old.max(new).as_nanos() - old.min(new).as_nanos();
    // A tenth of a second is chance.
    let differs = Span::millis(differs / 100_000_000 * 100);
    let none = pair.iter().flat_map(|row| &row.gaps).any(|gap| gap.works == 0);
    (if none { differs + Span::secs(1) } else { differs }, old.max(new))
}

/// Whether a workload came up much later in one of both, or never.
fn tells_of_its_start(fates: &[Fate; 2], end: SimTime) -> bool {
    let long = [&fates[0], &fates[1]].map(|fate| fate.start.map(|start| start.long(end)));
    let [Some(old), Some(new)] = long else { return false };
    let over = |fate: &Fate| fate.start.is_none_or(|start| start.until.is_some());
    old.max(new).as_nanos() - old.min(new).as_nanos() > SLOWER.as_nanos()
        || over(&fates[0]) != over(&fates[1])
}

/// When etcd had no leader: nothing could be written then.
fn writes(seen: &Observation, lang: Lang) -> Row {
    let gap = |from: SimTime, until: Option<SimTime>| Gap { from, until, works: 0, wanted: 1 };
    let over = seen.metrics.leaderless.iter().map(|(from, span)| gap(*from, Some(*from + *span)));
    let open = seen.metrics.leaderless_since.map(|from| gap(from, None));
    Row { name: W::Writes.text(lang).to_owned(), gaps: over.chain(open).collect() }
}

/// What has a name of its own on the timeline: bookmarks, and steps without one.
fn marks(timeline: &Timeline, lang: Lang) -> Vec<(SimTime, String)> {
    let mut marks: OrderedMap<SimTime, (MarkKind, String)> = OrderedMap::new();
    for mark in timeline.marks() {
        let name = match mark.kind {
            MarkKind::Step | MarkKind::Action => {
                crate::scenario::steps::name_of(&mark.name, lang).to_owned()
            }
            MarkKind::Bookmark | MarkKind::Own => mark.name,
        };
        let known = marks.get(&mark.at).is_some_and(|(kind, _)| *kind != MarkKind::Step);
        if !known {
            marks.insert(mark.at, (mark.kind, name));
        }
    }
    marks.into_iter().map(|(at, (_, name))| (at, name)).collect()
}
