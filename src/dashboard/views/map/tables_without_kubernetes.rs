//! Tables of machines without Kubernetes: what runs on each, and the addresses that it knows.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::flow_diagram_model::{Diagram, Passing, Station};
use crate::dashboard::page_model::{Block, Link, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::{column, first_said, headline};
use crate::hosts::{ByHand, Line};
use crate::lab::{HostContainers, aboard};
use crate::narration::number_format;
use crate::observe::{Fact, FactId, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_map::HandWords;
use crate::texts::dashboard::views::cluster_picture::ByHand as Person;
use crate::texts::dashboard::views::flow_diagrams::Sheet as W;
use crate::wire::Note;
use crate::wire::manual_deployment_messages::Hand;

/// So many containers that are down are named.
const NAMED_MAX: usize = 4;
/// So much of what happened to a machine is told.
const HAPPENED_MAX: usize = 12;

/// The table in place of the picture, or one machine with the addresses that it knows.
pub(super) fn inside(scene: &Scene<'_>, plan: &ByHand, target: &Target) -> Option<Page> {
    match target {
        Target::Named(name) => (name == "machines").then(|| page(scene)),
        Target::Object(Kind::Node, key) => Some(one(scene, plan, &key.name)),
        Target::Object(_, key) => {
            let own = plan.containers.iter().find(|own| own.name == key.name)?;
            Some(one(scene, plan, &own.machine))
        }
        Target::Fact(_)
        | Target::Process(_)
        | Target::Message(_)
        | Target::Call(_)
        | Target::Moment(_) => None,
    }
}

/// The machines, as somebody would see them who looked at all of them at once: nobody does.
pub(super) fn page(scene: &Scene<'_>) -> Page {
    let lang = scene.lang;
    let word = |key: HandWords| key.text(lang);
    let machines = scene.run.plan().cluster.nodes.iter();
    let table = Table {
        columns: vec![
            column(word(HandWords::Machine), Tier::Small, 8, 0),
            column(word(HandWords::Runs), Tier::Small, 10, 0),
            column(word(HandWords::Down), Tier::Small, 20, 1),
        ],
        rows: machines.map(|machine| row(scene, &machine.name)).collect(),
        empty: String::new(),
    };
    let minutes = scene.seen.upkeep.downtime(scene.run.now()).as_secs() / 60;
    let args = [
        ("actions", scene.seen.upkeep.actions.to_string()),
        ("minutes", minutes.to_string()),
        ("databases", scene.seen.disks.databases().len().to_string()),
    ];
    let title = HandWords::Summary.fill(lang, &args);
    Page { title: Text::plain(title), blocks: vec![Block::Table(table)] }
}

fn row(scene: &Scene<'_>, machine: &str) -> Row {
    let own = aboard(scene.run, machine);
    let more = if own.down.len() > NAMED_MAX { ", …" } else { "" };
    let named: Vec<&str> = own.down.iter().take(NAMED_MAX).map(|name| name.as_str()).collect();
    let named = Text::plain(format!("{}{more}", named.join(", ")));
    let target = Target::Object(Kind::Node, ObjectKey::new("", machine));
    Row {
        target: Some(target),
        cells: vec![Text::plain(machine), state(scene, &own), named],
        now: false,
    }
}

fn state(scene: &Scene<'_>, own: &HostContainers) -> Text {
    if own.is_off {
        return Text::state(Role::Bad, HandWords::Off.text(scene.lang), scene.ascii);
    }
    let role = if own.down.is_empty() { Role::Good } else { Role::Bad };
    let up = own.planned - own.down.len();
    Text::state(role, format!("{up}/{}", own.planned), scene.ascii)
}

/// The table of addresses on a machine.
pub(super) fn table(scene: &Scene<'_>, machine: &str) -> Vec<Line> {
    let place = scene.run.plan().cluster.nodes.iter().position(|own| own.name == machine);
    let hosts = scene.run.sim().world().hosts();
    hosts.zip(place).map(|(hosts, place)| hosts.table(place)).unwrap_or_default()
}

/// One machine: its containers, and the table of addresses that somebody has written there.
fn one(scene: &Scene<'_>, plan: &ByHand, machine: &str) -> Page {
    let word = |key: HandWords| key.text(scene.lang);
    let own = aboard(scene.run, machine);
    let containers = plan.containers.iter().filter(|own| own.machine == machine);
    let rows = containers.map(|container| {
        let (role, key) = match own.down.contains(&container.name) {
            true => (Role::Bad, HandWords::IsDown),
            false => (Role::Good, HandWords::IsUp),
        };
        let state = Text::state(role, word(key), scene.ascii);
        let cells = vec![
            Text::plain(container.name.as_str()),
            state,
            Text::plain(container.image.as_str()),
        ];
        Row { cells, ..Row::default() }
    });
    let columns = vec![
        column(word(HandWords::Container), Tier::Small, 16, 1),
        column(word(HandWords::State), Tier::Small, 12, 0),
        column(word(HandWords::Image), Tier::Small, 16, 1),
    ];
    let containers = Table { columns, rows: rows.collect(), empty: String::new() };
    let lines = table(scene, machine);
    let way = diagram(scene, machine, &own, &lines);
    let mut blocks = vec![Block::Diagram(way), Block::Table(containers)];
    if !lines.is_empty() {
        blocks.push(Block::Heading(Text::new(Role::Title, word(HandWords::Sheet))));
        blocks.push(sheet(scene, &lines));
    }
    let title = Text::new(Role::Strong, machine).and(Role::Plain, "  ");
    let title = Text(title.0.into_iter().chain(state(scene, &own).0).collect());
    Page { title, blocks }
}

fn sheet(scene: &Scene<'_>, lines: &[Line]) -> Block {
    let word = |key: HandWords| key.text(scene.lang);
    let columns = vec![
        column(word(HandWords::Service), Tier::Small, 12, 0),
        column(word(HandWords::Address), Tier::Small, 14, 0),
        column(word(HandWords::Leads), Tier::Small, 20, 1),
    ];
    let rows = lines.iter().map(|line| {
        let leads = match line.is_there {
            true => Text::state(Role::Good, &line.said.container, scene.ascii),
            false => Text::state(Role::Bad, word(HandWords::ToNobody), scene.ascii),
        };
        let cells = vec![
            Text::plain(line.service.as_str()),
            Text::plain(line.said.address.as_str()),
            leads,
        ];
        Row { cells, ..Row::default() }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// How a machine finds another: by the first address of its table that leads nowhere, else by the first.
fn diagram(scene: &Scene<'_>, machine: &str, own: &HostContainers, lines: &[Line]) -> Diagram {
    let lang = scene.lang;
    let target = Some(Target::Object(Kind::Node, ObjectKey::new("", machine)));
    let line = lines.iter().find(|line| !line.is_there).or(lines.first());
    let Some(line) = line.filter(|_| !own.is_off) else {
        return Diagram { target, says: stands(scene, (machine, None), own), stations: Vec::new() };
    };
    let service = [("service", line.service.as_str())];
    let there = W::There.text(lang);
    let (there, role, says) = match line.is_there {
        true => {
            (Station::new(there, Passing::Passes, &line.said.container), Role::Good, W::SaysFresh)
        }
        false => {
            (Station::new(there, Passing::Stops, W::Nobody.text(lang)), Role::Bad, W::SaysStale)
        }
    };
    let stations = vec![
        Station::new(W::Machine.text(lang), Passing::Plain, machine)
            .and(&W::Seeks.fill(lang, &service)),
        Station::new(W::Table.text(lang), Passing::Plain, &line.said.address)
            .and(W::Typed.text(lang)),
        there.and(&line.said.machine),
    ];
    // What is down on the machine matters more than a table that is right.
    let says = match line.is_there && !own.down.is_empty() {
        true => stands(scene, (machine, None), own),
        false => headline(scene, role, &says.fill(lang, &service)),
    };
    Diagram { target, says, stations }
}

/// How a machine, or one container of it, stands, and who could change that.
fn stands(
    scene: &Scene<'_>,
    (machine, container): (&str, Option<&str>),
    own: &HostContainers,
) -> Text {
    let down = own.down.iter().map(|name| name.as_str());
    let down: Vec<&str> = down.filter(|name| container.is_none_or(|it| it == *name)).collect();
    let (role, key) = match down.as_slice() {
        _ if own.is_off => (Role::Bad, W::WhyOff),
        [] => (Role::Good, W::WhyRuns),
        _ => (Role::Bad, W::WhyDown),
    };
    let names = down.join(", ");
    let args = [("machine", machine), ("names", &names), ("name", container.unwrap_or(machine))];
    headline(scene, role, &key.fill(scene.lang, &args))
}

/// Why a machine or a container stands as it does; none where there is Kubernetes. No controller ties
/// one thing to the next here, so what happened is told in the order of time.
pub(in crate::dashboard::views) fn why(
    scene: &Scene<'_>,
    kind: Kind,
    key: &ObjectKey,
) -> Option<Page> {
    let (plan, lang) = (scene.run.plan().by_hand.as_ref()?, scene.lang);
    let (machine, container) = match kind == Kind::Node {
        true => (&key.name, None),
        false => (
            &plan.containers.iter().find(|own| own.name == key.name)?.machine,
            Some(key.name.as_str()),
        ),
    };
    let own = aboard(scene.run, machine);
    let mut said = vec![stands(scene, (machine, container), &own)];
    let now = scene.run.now();
    let asleep = scene.run.sim().world().hosts().and_then(|hosts| hosts.watch(now).asleep_until);
    if let Some(until) = asleep.filter(|_| own.is_off || !own.down.is_empty()) {
        let span = number_format::rough(lang, until.since(now));
        said.push(Text::state(
            Role::Warning,
            Person::NobodyLooks.fill(lang, &[("span", span)]),
            scene.ascii,
        ));
    }
    let is_there = |name: &str| match container {
        Some(container) => container == name,
        None => plan.containers.iter().any(|own| own.name == name && own.machine == *machine),
    };
    let concerns = |(_, fact): &(FactId, &Fact)| match &fact.what {
        What::Noted(Note::Hand(it)) => {
            let is_all = it.container.is_empty() || it.count > 1;
            matches!(it.what, Hand::Slept | Hand::Woke)
                || it.machine == *machine && (is_all || is_there(&it.container))
        }
        What::Noted(Note::Fault { machines, pods, .. }) if pods.is_empty() => {
            machines.contains(machine)
        }
        What::Noted(Note::Fault { pods, .. }) => pods.iter().any(|pod| is_there(&pod.name)),
        What::Noted(_) | What::Changed(_) => false,
    };
    let happened: Vec<(FactId, &Fact)> = scene.seen.facts.iter().filter(concerns).collect();
    let links = happened.into_iter().rev().take(HAPPENED_MAX).map(|(id, fact)| Link {
        target: Some(Target::Fact(id)),
        depth: 0,
        at: number_format::moment(lang, fact.at),
        text: first_said(fact, scene),
    });
    let heading = Block::Heading(Text::new(Role::Title, W::Happened.text(lang)));
    let blocks = vec![Block::Prose(said), heading, Block::Chain(links.collect())];
    Some(Page { title: Text::new(Role::Strong, key.name.as_str()), blocks })
}
