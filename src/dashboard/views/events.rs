//! The event log view (Olay): facts up to the cursor, newest last, and the detail page of a fact.

use crate::dashboard::notable_facts::{is_unchanged, matters};
use crate::dashboard::page_model::{Block, Link, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::Scene;
use crate::kernel::{SimTime, Slot};
use crate::narration::fact_sentence;
use crate::narration::number_format;
use crate::observe::{Fact, FactId, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::events as words;
use crate::texts::dashboard::views::events::LogWords;
use crate::texts::dashboard::views::headlines::{Folded, Frame};
use crate::wire::Note;
use crate::wire::observer_notes::RequestNote;

use super::View;
use super::format_fact_fields::fields;
use super::shared_helpers::{age, column, first_said, process_name, said, told};
use super::system_objects::{folded_row, is_system};
use super::why;

/// The most rows; who wants older ones goes back in time.
const ROWS_MAX: usize = 500;
/// The most lines that are read only to be folded away.
const FOLDED_MAX: usize = 2_000;
/// The most ways of losing a request that are counted side by side.
const WAYS_MAX: usize = 12;

pub(super) const VIEW: View =
    View::new("events", Some('3'), (words::NAME, words::HINT), page).headed(headline);

/// The last thing that the map would tell.
fn headline(scene: &Scene<'_>) -> Headline {
    let Some(last) = super::map::recent_events::last(scene, 1).pop() else {
        return super::headline::new(Frame::Quiet.text(scene.lang), "");
    };
    let fact = if let Target::Fact(id) = last.target { scene.seen.facts.get(id) } else { None };
    let ago =
        |fact: &Fact| Frame::LatestAgo.fill(scene.lang, &[("age", age(Some(fact.at), scene))]);
    let says = Frame::Latest.fill(scene.lang, &[("what", last.text)]);
    super::headline::new(says, fact.map(ago).unwrap_or_default())
}

fn page(scene: &Scene<'_>) -> Page {
    let facts = &scene.seen.facts;
    let word = |key: LogWords| key.text(scene.lang);
    let mut rows: Vec<Row> = Vec::new();
    let (folds, mut system) = (scene.filter.is_empty() && scene.inside.is_none(), 0);
    let mut streak: Vec<Losses<'_>> = Vec::new();
    let mut next = u32::try_from(facts.len()).unwrap_or(u32::MAX);
    while let Some(number) = next.checked_sub(1) {
        next = number;
        let id = FactId(number);
        if let Some(fact) = facts.get(id).filter(|fact| !scene.hides(fact)) {
            if scene.filter.is_empty() && count_loss(&mut streak, (id, fact)) {
                continue;
            }
            let own = rows_of(scene, id, fact);
            if folds && is_routine_of_system(scene, fact) {
                system += own.len();
                continue;
            }
            if !own.is_empty() {
                rows.extend(folded(scene, &mut streak));
            }
            rows.extend(own.into_iter().rev());
        }
        if rows.len() >= ROWS_MAX || system >= FOLDED_MAX {
            break;
        }
    }
    rows.extend(folded(scene, &mut streak));
    rows.reverse();
    if let Some(newest) = rows.last_mut() {
        newest.now = true;
    }
    let empty = if scene.filter.is_empty() {
        word(LogWords::Empty).to_owned()
    } else {
        LogWords::NothingFits.fill(scene.lang, &[("filter", scene.filter.text.as_str())])
    };
    let columns = vec![
        column(word(LogWords::Time), Tier::Small, 10, 0),
        column(word(LogWords::What), Tier::Small, 30, 1),
    ];
    let mut blocks = vec![Block::Table(Table { columns, rows, empty })];
    let count = number_format::count(scene.lang, system as u64);
    let text = Folded::Lines.fill(scene.lang, &[("count", count)]);
    blocks.extend((system > 0).then(|| folded_row("log", text)));
    Page { title: Text::default(), blocks }
}

/// Whether a fact is about an object of the system, and tells of no trouble.
fn is_routine_of_system(scene: &Scene<'_>, fact: &Fact) -> bool {
    let told = told(fact, scene);
    let about = told.first().and_then(|one| one.object.as_ref());
    about.is_some_and(|(_, key)| is_system(key)) && !matters(&told)
}

/// Requests of one client that were lost in the same way, while nothing else happened.
struct Losses<'f> {
    first: (FactId, &'f Fact),
    like: &'f RequestNote,
    count: u64,
    last: SimTime,
}

/// Counts a fact, older than those before, if it is a lost request.
fn count_loss<'f>(streak: &mut Vec<Losses<'f>>, first: (FactId, &'f Fact)) -> bool {
    let What::Noted(Note::Request(like)) = &first.1.what else { return false };
    let way = |own: &'f RequestNote| (own.lost, &own.client, &own.beyond, &own.pod);
    let is_new = !streak.iter().any(|own| way(own.like) == way(like));
    if like.lost.is_none() || is_new && streak.len() == WAYS_MAX {
        return false;
    }
    match streak.iter_mut().find(|own| way(own.like) == way(like)) {
        Some(known) => (known.first, known.count) = (first, known.count + 1),
        None => streak.push(Losses { first, like, count: 1, last: first.1.at }),
    }
    true
}

/// One line for each way in which requests were lost, the newest first; it leads to the first of them.
fn folded(scene: &Scene<'_>, streak: &mut Vec<Losses<'_>>) -> Vec<Row> {
    streak.sort_by_key(|own| std::cmp::Reverse(own.first.0));
    let line = |Losses { first: (id, fact), count, last, .. }| {
        let mut row = rows_of(scene, id, fact).into_iter().next()?;
        if let Some(text) = row.cells.pop_if(|_| count > 1) {
            let args = [
                ("count", number_format::count(scene.lang, count)),
                ("last", number_format::moment(scene.lang, last)),
            ];
            row.cells.push(
                text.and(Role::Strong, format!("  {}", LogWords::Times.fill(scene.lang, &args))),
            );
        }
        Some(row)
    };
    streak.drain(..).filter_map(line).collect()
}

/// The lines of a fact that the filter lets through.
fn rows_of(scene: &Scene<'_>, id: FactId, fact: &Fact) -> Vec<Row> {
    let told = told(fact, scene);
    let lines = told.iter().filter(|told| !is_unchanged(told)).filter_map(|told| {
        let text = said(told, scene);
        let object = told
            .object
            .as_ref()
            .map(|(kind, key)| fact_sentence::object(*kind, key))
            .unwrap_or_default();
        let letters = format!("{} {object} {}", text.letters(), told.what);
        scene.filter.lets_through(&letters).then(|| Row {
            target: Some(Target::Fact(id)),
            cells: vec![Text::new(Role::Faint, number_format::moment(scene.lang, fact.at)), text],
            now: false,
        })
    });
    lines.collect()
}

/// One fact: what it says in full, its causes and what came of it.
pub(super) fn one(scene: &Scene<'_>, id: FactId) -> Page {
    let facts = &scene.seen.facts;
    let word = |key: LogWords| key.text(scene.lang);
    let Some(fact) = facts.get(id) else {
        let text = Text::state(Role::Unknown, word(LogWords::Unknown), scene.ascii);
        return Page { title: Text::default(), blocks: vec![Block::Prose(vec![text])] };
    };
    let told = told(fact, scene);
    let name = process_name(scene, fact.actor);
    let actor = if fact.actor == Slot::OUTSIDE { word(LogWords::Outside) } else { name.as_str() };
    let mut pairs = vec![
        (word(LogWords::At).to_owned(), Text::plain(number_format::moment(scene.lang, fact.at))),
        (word(LogWords::Actor).to_owned(), Text::plain(actor)),
        (word(LogWords::Event).to_owned(), Text::plain(fact.event.0.to_string())),
    ];
    for (kind, key) in told.iter().filter_map(|told| told.object.as_ref()).take(1) {
        let name = fact_sentence::object(*kind, key);
        pairs.push((word(LogWords::About).to_owned(), Text::plain(name)));
    }
    for told in &told {
        let fields = fields(told, scene.lang).into_iter();
        pairs.extend(fields.map(|(name, value)| (name, Text::plain(value))));
    }
    let sentences = told.iter().map(|told| said(told, scene)).collect();
    let heading = |key: LogWords| Block::Heading(Text::new(Role::Title, word(key)));
    let mut blocks = vec![Block::Prose(sentences), Block::Pairs(pairs)];
    blocks.push(heading(LogWords::Causes));
    blocks.push(why::of_fact(scene, id));
    blocks.push(heading(LogWords::Consequences));
    let links: Vec<Link> = facts
        .consequences(id)
        .filter_map(|next| facts.get(next).map(|fact| (next, fact)))
        .map(|(next, fact)| Link {
            target: Some(Target::Fact(next)),
            depth: 0,
            at: number_format::moment(scene.lang, fact.at),
            text: first_said(fact, scene),
        })
        .collect();
    blocks.push(if links.is_empty() {
        Block::Prose(vec![Text::new(Role::Faint, word(LogWords::NoConsequences))])
    } else {
        Block::Chain(links)
    });
    Page { title: Text::plain(number_format::moment(scene.lang, fact.at)), blocks }
}
