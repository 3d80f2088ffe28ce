//! Lists the items that a page draws, for the `shows` mark of a scene.
//!
//! An item is its kind followed by names and states. The states come from the page's model instead of its
//! sentences, so that a mark holds in every language and survives a change of wording.

use std::fmt::Debug;

use crate::kernel::SimTime;

use super::page_model::{Block, Page, Target, Text};
use super::picture::{
    ClusterPicture, ElectionPicture, Layer, ObjectCard, Picture, PodDisplayState, PodOrClientTile,
    PodView, StepCurve, VoteMark,
};

/// The items of a page at the time `now`, in lowercase.
pub fn page_items(page: &Page, now: SimTime) -> Vec<String> {
    let mut items = vec![format!("clock seconds={}", now.as_secs())];
    for block in &page.blocks {
        match block {
            Block::Picture(Picture::Cluster(cluster)) => add_cluster(cluster, &mut items),
            Block::Picture(Picture::Ballot(election)) => add_election(election, &mut items),
            Block::Picture(Picture::Chart(chart)) => items.extend(chart.plots.iter().map(|plot| {
                let value = |curve: &StepCurve| curve.value_at(chart.now).unwrap_or(0) / 1_000;
                let desired = plot.desired.as_ref().map_or(0, value);
                format!("plot {:?} actual={} desired={desired}", plot.subject, value(&plot.actual))
            })),
            Block::Table(table) => items.extend(table.rows.iter().map(|row| {
                row.cells.iter().map(cell_words).fold("row".to_owned(), |row, cell| row + &cell)
            })),
            Block::Diagram(diagram) => items.extend(diagram.stations.iter().map(|stage| {
                format!(
                    "stage {} {:?} {} {}",
                    stage.name,
                    stage.passing,
                    stage.word,
                    stage.more.join(" ")
                )
            })),
            Block::Picture(Picture::Futures(_))
            | Block::Heading(_)
            | Block::Prose(_)
            | Block::Pairs(_)
            | Block::Map(_)
            | Block::Lanes(_)
            | Block::Series(_)
            | Block::Chain(_)
            | Block::Passages(_) => {}
        }
    }
    items.iter().map(|item| item.to_lowercase()).collect()
}

/// The text of a table cell, plus a word for each state icon in the cell.
fn cell_words(cell: &Text) -> String {
    let roles = cell.0.iter().map(|segment| segment.role);
    let states = roles.map(|role| state_word(role.sign(true).map(|_| role)));
    format!(" {}{}", cell.letters(), states.collect::<String>())
}

fn state_word(state: Option<impl Debug>) -> String {
    state.map(|state| format!(" {state:?}")).unwrap_or_default()
}

fn flag(is_set: bool, word: &str) -> String {
    if is_set { format!(" {word}") } else { String::new() }
}

fn add_cluster(cluster: &ClusterPicture, items: &mut Vec<String>) {
    let members = cluster.etcd.iter();
    items.extend(members.map(|member| format!("member {} {:?}", member.name, member.standing)));
    items.extend(cluster.shut.map(|outage| format!("outage {outage:?}")));
    items.extend(cluster.idle.iter().map(|component| format!("outage {component:?}")));
    items.extend(cluster.short.iter().map(|workload| format!("outage creation {}", workload.name)));
    items.extend(cluster.customers.map(|clients| {
        format!(
            "traffic served={} lost={} total={}",
            clients.late.served, clients.late.lost, clients.lost
        )
    }));
    items.extend(cluster.routes.iter().map(|route| format!("route {:?}", route.state)));
    items.extend(cluster.countdowns.iter().map(|countdown| {
        format!(
            "countdown {} {:?} left={}",
            countdown.name,
            countdown.timeout,
            countdown.remaining_secs()
        )
    }));
    let card = |card: &ObjectCard| {
        format!("{} {} {} {:?}", card.kind, card.lines.join(" "), card.footer, card.state)
    };
    let tile = |tile: &PodOrClientTile| {
        format!("{} {} {:?} {:?}", tile.name, tile.note, tile.state, tile.link)
    };
    match &cluster.layer {
        Layer::Machines => {}
        Layer::Components(layer) => {
            items.push(format!("component scheduler {:?}", layer.scheduler.state));
            items.push(format!("component controllers {:?}", layer.controllers.state));
            items.extend(layer.startup.iter().flat_map(|startup| {
                let done = startup.steps.iter().take(startup.done);
                done.map(|(step, _)| format!("stage {} {step:?}", startup.name))
            }));
        }
        // This layer is drawn instead of the machines and their pods.
        Layer::Chains(layer) => {
            items.extend(layer.nodes.iter().map(|node| format!("node {}", tile(node))));
            for chain in &layer.all {
                let tiles = chain.sources.iter().chain(&chain.sinks);
                items.extend(tiles.map(|entry| format!("tile {}", tile(entry))));
                items.extend(chain.cards().map(|entry| format!("card {}", card(entry))));
            }
            return;
        }
    }
    for node in cluster.nodes() {
        let states = state_word(node.fault)
            + &flag(node.cordoned, "cordoned")
            + &flag(node.is_late(), "late");
        items.push(format!(
            "node {} {:?}{states} {}",
            node.name,
            node.belief,
            node.pressure.as_deref().unwrap_or_default()
        ));
        items.extend(node.pods.iter().map(|pod| format!("pod {} {}", pod_words(pod), node.name)));
    }
    items.extend(
        cluster.waiting.iter().map(|pod| format!("pod {} pending {:?}", pod.name, pod.lack)),
    );
}

fn pod_words(pod: &PodView) -> String {
    let state = match pod.look {
        PodDisplayState::Works => "running",
        PodDisplayState::Starts(_) => "starting",
        PodDisplayState::Full => "overloaded",
        PodDisplayState::Broken => &format!("failing {}", pod.word),
        PodDisplayState::Ends if pod.is_completed() => "completed",
        PodDisplayState::Ends => "terminating",
        PodDisplayState::Gone => "lost",
    };
    let name = if let Target::Object(_, key) = &pod.target { key.name.as_str() } else { "" };
    format!("{} {name} {} {state}", pod.name, pod.version.as_deref().unwrap_or_default())
}

fn add_election(election: &ElectionPicture, items: &mut Vec<String>) {
    items.extend(election.seats.iter().map(|member| {
        let states = flag(member.is_cut, "cut")
            + &flag(member.asks_first, "prevote")
            + &flag(member.led, "former")
            + &flag(member.ballots.contains(&VoteMark::Refused), "refused");
        format!(
            "member {} {:?}{states} term={} votes={} ticks={}",
            member.name,
            member.standing,
            member.term,
            member.votes(),
            member.timer.map_or(0, |timer| timer.elapsed)
        )
    }));
    let name = |index: usize| election.seats.get(index).map_or("", |member| member.name.as_str());
    items.extend(election.rows.iter().map(|row| {
        let peers: String =
            row.peers.iter().map(|(peer, _)| format!(" peer={}", name(*peer))).collect();
        format!("stage {:?} {}{peers}", row.step, name(row.lane))
    }));
    let has_waiting = election.waiting.as_ref().is_some_and(|(is_waiting, _)| *is_waiting);
    items.extend(has_waiting.then(|| "stage Waiting".to_owned()));
    items.extend(election.messages.iter().map(|message| {
        format!("message {:?} from={} to={}", message.word, name(message.from), name(message.to))
    }));
}
