//! The layout for one to six machines, which names every pod.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Fault, Lack, Member, Shut, Standing};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::administrator_knowledge;
use super::api_server_connections::ways;
use super::canvas::Canvas;
use super::machine_with_pods::{Place, machine};
use super::moving_requests::rain;
use super::reported_node_status::{band, countdown, node, sign};
use super::request_routes::{client_rows, clients};
use super::view_frame::Frame;

/// The rows of the layers.
#[derive(Clone, Copy, Debug)]
struct Rows {
    /// The members' boxes, where there is room for them.
    etcd: Option<usize>,
    /// The way of the writes.
    lid: usize,
    band: usize,
    wire: usize,
    node: usize,
    deep: usize,
    rain: usize,
    people: usize,
}

/// The rows between the sentences and the axis of time.
fn rows(frame: Frame, clients: usize) -> Rows {
    let (served, people) = (clients > 0, frame.bottom - clients.max(1));
    let high = frame.bottom - frame.top;
    if high >= 22 {
        // A tall screen gives its rows to the machines first.
        let more = high - 22;
        // Without customers their rows are the machines', too.
        let deep = if served { 7 + more.min(4) } else { 7 + (more + 3).min(9) };
        let etcd = frame.top;
        let node = etcd + 10;
        let rain = node + deep;
        Rows {
            etcd: Some(etcd),
            lid: etcd + 3,
            band: etcd + 4,
            wire: etcd + 7,
            node,
            deep,
            rain,
            people,
        }
    } else {
        let lid = frame.top - 1;
        // Beside a lesson the ways shrink before the machines do.
        let node = lid + if people >= lid + 10 { 6 } else { 5 };
        let left = people.saturating_sub(node);
        // Without customers their rows are the machines'.
        let rain =
            if served { (4 - clients).min(left.saturating_sub(5)) } else { left.saturating_sub(9) };
        let deep = left - rain;
        Rows {
            etcd: None,
            lid,
            band: lid + 1,
            wire: lid + 4,
            node,
            deep,
            rain: node + deep,
            people,
        }
    }
}

/// The left edge and the width of each machine, in the order of the nodes; a wider gap separates zones. Who has not
/// registered yet has a place already.
pub(super) fn columns(width: usize, cluster: &Cluster) -> Vec<(usize, usize)> {
    let count = cluster.room().max(1);
    let gap = if width >= 100 { 4 } else { 2 };
    let zones = cluster.zones.len().max(1);
    let gaps = gap * (count - 1) + 4 * (zones - 1);
    let wide = (width.saturating_sub(8 + gaps) / count).clamp(8, 34);
    let mut x = width.saturating_sub(wide * count + gaps) / 2;
    let mut places = Vec::new();
    for zone in &cluster.zones {
        let places_of = zone.nodes.iter().map(|node| x + node.place * (wide + gap));
        places.extend(places_of.map(|x| (x, wide)));
        x += zone.room * (wide + gap) + 4;
    }
    places
}

/// Whether the band, one row of ways, low machines and the clients have room.
pub(super) fn fits(frame: Frame, cluster: &Cluster) -> bool {
    frame.bottom >= frame.top + 8 + client_rows(cluster).max(1)
}

pub(super) fn few(canvas: &mut Canvas<'_>, frame: Frame, cluster: &Cluster) {
    let rows = rows(frame, client_rows(cluster));
    let place = |(x, wide)| Place { x, y: rows.node, wide, high: rows.deep };
    let places: Vec<Place> = columns(canvas.width(), cluster).into_iter().map(place).collect();
    if let Some(person) = &cluster.person {
        if let Some(y) = rows.etcd {
            administrator_knowledge::above(canvas, y, person);
        }
        administrator_knowledge::band(canvas, rows.band, person, rows.etcd.is_some());
        administrator_knowledge::belief(canvas, rows.band + 1, (cluster, person), &places);
    } else {
        believed(canvas, rows, cluster, &places);
    }
    // No wire goes through the word.
    if rows.etcd.is_some() && cluster.waiting.is_empty() && !places.is_empty() {
        // A stopped program sits on its machine, in the same row.
        let first = cluster.nodes().next().and_then(|node| node.fault);
        let is_taken =
            first.is_some_and(|own| !matches!(own, Fault::Dead | Fault::Frozen | Fault::Cut));
        canvas.put(
            4,
            rows.node - 1 - usize::from(is_taken),
            Label::True.text(canvas.lang),
            Tint::Quiet,
        );
    }
    // Where a pod finds no room, the machines show their room.
    let room = cluster.waiting.iter().any(|pod| pod.lack == Lack::Cpu);
    for (one, place) in cluster.nodes().zip(&places) {
        machine(canvas, *place, (cluster, one), (room, 0));
        if cluster.customers.is_some() {
            let wide = place.wide;
            rain(canvas, place.middle(), (rows.rain, rows.people), wide, one.answers);
            // Where customers are cut off too, the cut stands on their side as well.
            if one.fault == Some(Fault::Cut) && one.answers.lost > 0 {
                let word = Label::Cut.text(canvas.lang);
                canvas.barrier((place.x, rows.rain), wide, "✂", word);
            }
        }
    }
    clients(canvas, frame.bottom, cluster);
}

/// What Kubernetes has written down, and how it hears of its machines.
fn believed(canvas: &mut Canvas<'_>, rows: Rows, cluster: &Cluster, places: &[Place]) {
    if let Some(y) = rows.etcd {
        members(canvas, (y, rows.lid), &cluster.etcd);
    }
    band(canvas, rows.band, cluster, rows.etcd.is_none());
    lid(canvas, rows.lid, cluster.shut);
    for (one, place) in cluster.nodes().zip(places) {
        let room = place.wide - 4;
        node(canvas, (place.x + 2, rows.band + 1), (room, room), one);
        countdown(canvas, (place.x + 2, rows.band + 2), room, cluster, one);
    }
    ways(canvas, rows.wire, cluster, places);
}

/// Nothing can be written: the way between memory and belief is closed.
pub(super) fn lid(canvas: &mut Canvas<'_>, y: usize, shut: Option<Shut>) {
    let key = match shut {
        None => return,
        Some(Shut::NoLeader) => Label::NoLeader,
        Some(Shut::NoMajority) => Label::NoMajority,
        Some(Shut::NoApi) => Label::NoApi,
        Some(Shut::NoSpace) => Label::NoSpace,
    };
    let wide = canvas.width().saturating_sub(4);
    canvas.barrier((2, y), wide, "✖", key.text(canvas.lang));
}

/// The members of etcd in their boxes; the leader's way leads down.
fn members(canvas: &mut Canvas<'_>, (y, way): (usize, usize), members: &[Member]) {
    let count = members.len().max(1);
    let width = canvas.width();
    let wide = (width.saturating_sub(4) / count).saturating_sub(4).clamp(10, 26);
    let mut x = width.saturating_sub((wide + 4) * count - 4) / 2;
    for member in members {
        let (mark, tint) = sign(member.standing);
        let (key, edge) = match member.standing {
            Standing::Leader => (Label::Leader, Tint::Rest),
            Standing::Follower => (Label::Follower, Tint::Rest),
            Standing::Learner => (Label::Learner, Tint::Rest),
            Standing::Removed => (Label::Removed, Tint::Quiet),
            Standing::Candidate => (Label::Candidate, Tint::Wait),
            Standing::Dead => (Label::Dead, Tint::Lost),
            Standing::Frozen => (Label::Frozen, Tint::Wait),
        };
        let edge = if member.is_cut { Tint::Wait } else { edge };
        let broken = member.standing.is_down() || member.is_cut;
        canvas.frame((x, y), (wide, 3), edge, broken);
        canvas.put(x + 2, y, &format!(" {} ", member.name), Tint::Text);
        canvas.put(x + 2, y + 1, &format!("{mark} {}", key.text(canvas.lang)), tint);
        canvas.stands_for((x + 3, y), (member.name.chars().count(), 1), &member.target);
        if member.is_cut {
            canvas.barrier((x, y + 2), wide, "✂", Label::Cut.text(canvas.lang));
        } else if member.is_slow && !broken {
            canvas.barrier((x, y + 2), wide, "▲", Label::SlowDisk.text(canvas.lang));
        }
        if member.standing == Standing::Leader && !member.is_cut {
            canvas.put(x + wide / 2, way, "┃", Tint::Live);
        }
        x += wide + 4;
    }
}
