//! The controllers view (Denetleyici): every controller with its work queue and its last action.
//!
//! A controller does nothing all day but take a name from its queue, compare what is wanted with what
//! is, and make up for the difference.

use crate::api::Str;
use crate::cluster::Group;
use crate::cluster::Role as Seat;
use crate::controllers::QueueStatus;
use crate::dashboard::flow_diagram_model::Diagram;
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::controllers as words;
use crate::texts::dashboard::views::controllers::ControllerWords as W;
use crate::texts::dashboard::views::flow_diagrams::Loop;

use super::View;
use super::shared_helpers::{age, column, is_alive, numbers, row};
use super::work_queue_diagram::{self, Controller};

pub(super) const VIEW: View = View::new("controllers", None, (words::NAME, words::HINT), page)
    .opening(inside)
    .lighting_the_choice()
    .of_kubernetes();

/// What a row is called that can be opened; the controller's name follows.
const TARGET: &str = "controller:";
/// So many keys of each kind are named.
const KEYS_MAX: usize = 50;

/// The manager that works: its name and its number.
fn manager(scene: &Scene<'_>) -> Option<(Str, u32)> {
    let world = scene.run.sim().world();
    let slot = world.leader(Group::Controllers, |slot| is_alive(scene, slot))?;
    let Some(Seat::Controllers(number)) = scene.seen.directory.role(slot) else { return None };
    Some((scene.seen.directory.name(slot), number))
}

/// The controllers of the manager that works, each with so many keys of each kind.
fn all(scene: &Scene<'_>, most: usize) -> Vec<Controller> {
    let Some((_, number)) = manager(scene) else { return Vec::new() };
    let world = scene.run.sim().world();
    let all = world.controller_loads(number).into_iter().zip(world.controller_desks(number, most));
    all.map(|((name, waiting, working), (_, desk))| Controller { name, waiting, working, desk })
        .collect()
}

fn target(it: &Controller) -> Target {
    Target::Named(format!("{TARGET}{}", it.name))
}

/// The controller that a row stands for.
fn named(scene: &Scene<'_>, target: &str) -> Option<Controller> {
    let name = target.strip_prefix(TARGET)?;
    all(scene, KEYS_MAX).into_iter().find(|it| it.name == name)
}

fn page(scene: &Scene<'_>) -> Page {
    let word = |key: W| key.text(scene.lang);
    let title = match &manager(scene) {
        Some((name, _)) => Text::state(Role::Leader, name, scene.ascii),
        None => Text::state(Role::Bad, word(W::Nobody), scene.ascii),
    };
    let columns = vec![
        column(word(W::Name), Tier::Small, 20, 0),
        numbers(word(W::Waiting), Tier::Small, 5),
        numbers(word(W::Working), Tier::Normal, 5),
        column(word(W::Last), Tier::Small, 16, 1),
        numbers(word(W::When), Tier::Small, 8),
    ];
    let mut shown = all(scene, 1);
    shown.retain(|it| scene.filter.lets_through(it.name));
    // Those that have had no work yet stand last.
    shown.sort_by_key(|it| it.desk.last.is_none());
    // The one of the moment is in trouble, or has most to do, or has worked last.
    let now = shown.iter().max_by_key(|it| {
        (it.has_failed(), it.waiting + it.working, it.desk.last.as_ref().map(|(at, ..)| *at))
    });
    let rows = shown.iter().map(|it| {
        let count = |count: usize| {
            let role = if count == 0 { Role::Faint } else { Role::Good };
            Text::new(role, work_queue_diagram::cells(count, scene.lang))
        };
        let [last, when] = last(scene, &it.desk);
        let cells = vec![Text::plain(it.short()), count(it.waiting), count(it.working), last, when];
        Row { now: now.is_some_and(|now| now.name == it.name), ..row(target(it), cells) }
    });
    let table = Table { columns, rows: rows.collect(), empty: word(W::Nothing).to_owned() };
    let chosen = shown.iter().find(|it| scene.chosen == Some(&target(it))).or(now);
    let way = chosen.map(|it| Block::Diagram(work_queue_diagram::diagram(scene, it)));
    Page { title, blocks: way.into_iter().chain([Block::Table(table)]).collect() }
}

/// What a controller did last, and how long ago.
fn last(scene: &Scene<'_>, desk: &QueueStatus) -> [Text; 2] {
    let Some((at, key, well)) = &desk.last else {
        return [Text::new(Role::Faint, W::Never.text(scene.lang)), Text::default()];
    };
    let key = work_queue_diagram::shown(key, scene.lang);
    let said = if *well {
        Text::plain(key)
    } else {
        let failed = W::Failed.fill(scene.lang, &[("key", key)]);
        Text::state(Role::Warning, failed, scene.ascii)
    };
    [said, Text::new(Role::Faint, age(Some(*at), scene))]
}

/// One controller with the names in its queue.
fn inside(scene: &Scene<'_>, opened: &Target) -> Option<Page> {
    let Target::Named(name) = opened else { return None };
    let it = named(scene, name)?;
    let word = |key: W| key.text(scene.lang).to_owned();
    let line = |key: &str, state: String| {
        let object =
            it.object(key).filter(|(kind, key)| scene.seen.model.get(*kind, key).is_some());
        let cells =
            vec![Text::plain(work_queue_diagram::shown(key, scene.lang)), Text::plain(state)];
        Row { target: object.map(|(kind, key)| Target::Object(kind, key)), cells, now: false }
    };
    let working = it.desk.working.iter().map(|key| line(key, word(W::IsWorking)));
    let waiting = it.desk.waiting.iter().map(|key| line(key, word(W::IsWaiting)));
    let later = it.desk.delayed.iter().map(|(at, key)| {
        line(key, W::Later.fill(scene.lang, &[("at", number_format::moment(scene.lang, *at))]))
    });
    let columns = [W::Key, W::State].map(|head| column(&word(head), Tier::Small, 24, 1)).into();
    let rows = working.chain(waiting).chain(later).collect();
    let table = Table { columns, rows, empty: word(W::Idle) };
    let way = Diagram { target: Some(opened.clone()), ..work_queue_diagram::diagram(scene, &it) };
    let blocks = vec![Block::Diagram(way), Block::Table(table)];
    Some(Page { title: Text::new(Role::Strong, it.name), blocks })
}

/// What a controller looked at last, and what had happened to that.
pub(super) fn why(scene: &Scene<'_>, target: &str) -> Option<Page> {
    let (it, lang) = (named(scene, target)?, scene.lang);
    let mut said = vec![work_queue_diagram::diagram(scene, &it).says];
    let mut chain = None;
    match &it.desk.last {
        None => said.push(Text::plain(Loop::WhyNever.text(lang))),
        Some((at, key, _)) => {
            let args =
                [("key", work_queue_diagram::shown(key, lang)), ("span", age(Some(*at), scene))];
            said.push(Text::plain(Loop::WhyLast.fill(lang, &args)));
            chain =
                it.object(key).and_then(|(kind, key)| super::why::behind_object(scene, kind, &key));
            said.extend(chain.is_some().then(|| Text::plain(Loop::WhyStory.text(lang))));
        }
    }
    let blocks = std::iter::once(Block::Prose(said)).chain(chain).collect();
    Some(Page { title: Text::new(Role::Strong, it.name), blocks })
}
