//! A Raft election: etcd's members in a ring, their timeouts and messages, and their logs.

use crate::dashboard::picture::{
    ElectionMember, ElectionMessage, ElectionMessageKind, ElectionPicture, EtcdMemberState, Picture,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::kernel::{OrderedSet, SimTime};
use crate::scenario::plan::Plan;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::figures::{FigureControl, FigureLabel as W};

use super::canvas::{Canvas, Point, Rect, Tone, int};
use super::fault_controls::{self, Break};
use super::text_fit::width;
use super::{Drawn, Kind, Spec, parts};

pub(super) const KIND: Kind = Kind { name: "raft", view: "raft", fits, draw };

const RADIUS: i32 = 43;
/// The centres of three members, and of five.
const THREE: &[Point] = &[(165, 56), (56, 236), (274, 236)];
const FIVE: &[Point] = &[(165, 54), (276, 150), (240, 296), (90, 296), (54, 150)];

pub(super) fn fits(plan: &Plan) -> bool {
    (1..=5).contains(&plan.cluster.etcd) && plan.by_hand.is_none() && plan.cluster.nodes.len() <= 10
}

pub(super) const fn standing(standing: EtcdMemberState) -> (Tone, Label) {
    match standing {
        EtcdMemberState::Leader => (Tone::Well, Label::Leader),
        EtcdMemberState::Follower => (Tone::Plain, Label::Follower),
        EtcdMemberState::Learner => (Tone::Coming, Label::Learner),
        EtcdMemberState::Removed => (Tone::Off, Label::Removed),
        EtcdMemberState::Candidate => (Tone::Warning, Label::Candidate),
        EtcdMemberState::Dead => (Tone::Lost, Label::Dead),
        EtcdMemberState::Frozen => (Tone::Lost, Label::Frozen),
    }
}

pub(super) fn star(canvas: &mut Canvas, (x, y): Point) {
    canvas.path("ink", &format!("M{x} {}l2 6h7l-5 4 2 7-6-4-6 4 2-7-5-4h7z", y - 9));
}

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let ballot = figure_models::election_model(scene);
    let centres = if ballot.seats.len() <= THREE.len() { THREE } else { FIVE };
    let centres = centres.get(..ballot.seats.len()).unwrap_or(centres);
    links(canvas, scene, centres);
    for ((place, seat), centre) in ballot.seats.iter().enumerate().zip(centres) {
        member(canvas, (&ballot, seat), place, *centre);
    }
    messages(canvas, &figure_models::raft_messages(scene, spec.trail()), centres);
    offer_leader(canvas, &ballot);
    let ring = centres.iter().map(|(_, y)| y + RADIUS + 44).max().unwrap_or(0);
    canvas.text("m q", (165, ring), 320, W::Ring.text(canvas.lang));
    let area =
        if canvas.narrow { canvas.page.row(ring + 12, 0) } else { Rect::new(352, 50, 326, 0) };
    let height = logs(canvas, &ballot, area).max(ring + 4);
    parts::described(Picture::Ballot(Box::new(ballot)), height, canvas.lang)
}

/// The point so many hundredths of the way from one point to another.
fn along(from: Point, to: Point, part: i32) -> Point {
    (from.0 + (to.0 - from.0) * part / 100, from.1 + (to.1 - from.1) * part / 100)
}

/// The link between each two members; a click cuts it.
fn links(canvas: &mut Canvas, scene: &ViewContext<'_>, centres: &[Point]) {
    for (one, from) in centres.iter().enumerate() {
        for (other, to) in centres.iter().enumerate().skip(one + 1) {
            let is_cut = figure_models::is_partitioned(scene, [one, other]);
            let [a, b] = [one, other].map(|place| format!("etcd({})", place + 1));
            let name = format!("etcd-{}–{}", one + 1, other + 1);
            let tone = if is_cut { Tone::Warning } else { Tone::Plain };
            canvas.open(tone, Some(fault_controls::link(canvas, &name, [&a, &b], is_cut)));
            canvas.line("hit", *from, *to);
            canvas.line(if is_cut { "gap" } else { "wire" }, *from, *to);
            if is_cut {
                canvas.scissors(along(*from, *to, 50));
            }
            canvas.close();
        }
    }
}

fn power(canvas: &Canvas, seat: &ElectionMember, place: usize) -> Break {
    let is_down = seat.standing == EtcdMemberState::Dead;
    let label = if is_down { FigureControl::Start } else { FigureControl::Stop };
    let label = label.fill(canvas.lang, &[("name", seat.name.as_str())]);
    fault_controls::power(&seat.name, label, &format!("etcd({})", place + 1), is_down)
}

/// The buttons `leader` and `isolate`, which find the leader wherever it is.
fn offer_leader(canvas: &mut Canvas, ballot: &ElectionPicture) {
    let Some(place) = ballot.seats.iter().position(|own| own.standing == EtcdMemberState::Leader)
    else {
        return;
    };
    let (lang, own) = (canvas.lang, format!("etcd({})", place + 1));
    canvas.offer(fault_controls::power(
        "leader",
        FigureControl::KillLeader.text(lang).to_owned(),
        &own,
        false,
    ));
    let others = (0..ballot.seats.len()).filter(|other| *other != place);
    let others: Vec<String> = others.map(|other| format!("etcd({})", other + 1)).collect();
    if !others.is_empty() {
        let step = format!("partition([{own}], [{}])", others.join(", "));
        canvas.offer(Break::new(
            "isolate",
            FigureControl::CutLeader.text(lang).to_owned(),
            step,
            false,
        ));
    }
}

fn member(
    canvas: &mut Canvas,
    (ballot, seat): (&ElectionPicture, &ElectionMember),
    place: usize,
    (x, y): Point,
) {
    let lang = canvas.lang;
    let is_deposed = seat.led && !seat.standing.is_down();
    let (tone, word) =
        if is_deposed { (Tone::Warning, Label::OldLeader) } else { standing(seat.standing) };
    canvas.open(tone, Some(power(canvas, seat, place)));
    canvas.circle("box", (x, y), RADIUS);
    if let Some(patience) = seat.patience {
        canvas.arc((x, y), RADIUS + 5, patience);
    }
    if seat.standing.is_down() {
        canvas.cross("pen", (x, y - 29), 6);
    } else if seat.standing == EtcdMemberState::Leader || is_deposed {
        star(canvas, (x, y - 29));
    } else if seat.standing == EtcdMemberState::Candidate {
        canvas.path("ink", &format!("M{x} {}l7 7-7 7-7-7z", y - 37));
    }
    canvas.text("m", (x, y - 6), 76, &seat.name);
    canvas.text(
        if tone == Tone::Plain { "m q" } else { "m s c" },
        (x, y + 10),
        78,
        word.text(lang),
    );
    canvas.text(
        "m q",
        (x, y + 26),
        62,
        &Label::Term.fill(lang, &[("term", seat.term.to_string())]),
    );
    let note = match seat.standing {
        EtcdMemberState::Candidate => {
            format!("{} {}/{}", Label::Votes.text(lang), seat.votes, ballot.majority)
        }
        _ if seat.standing.is_down() && seat.led => Label::OldLeader.text(lang).to_owned(),
        _ if seat.is_cut => Label::Cut.text(lang).to_owned(),
        EtcdMemberState::Leader
        | EtcdMemberState::Follower
        | EtcdMemberState::Learner
        | EtcdMemberState::Removed
        | EtcdMemberState::Dead
        | EtcdMemberState::Frozen => String::new(),
    };
    // The links of the top member leave downwards, so its note stands beside it.
    let (class, at) =
        if place == 0 { ("s c", (x + RADIUS + 12, y)) } else { ("m s c", (x, y + RADIUS + 22)) };
    canvas.text(class, at, 104, &note);
    canvas.close();
}

/// The latest message of each direction; a vote wins over a heartbeat.
fn messages(canvas: &mut Canvas, all: &[(SimTime, ElectionMessage)], centres: &[Point]) {
    let is_routine = |own: &ElectionMessage| {
        matches!(
            own.word,
            ElectionMessageKind::Lead | ElectionMessageKind::Write | ElectionMessageKind::Have
        )
    };
    let mut all: Vec<&(SimTime, ElectionMessage)> = all.iter().collect();
    all.sort_by_key(|(_, own)| is_routine(own));
    let mut taken = OrderedSet::new();
    for (at, own) in all.into_iter().filter(|(_, own)| taken.insert((own.from, own.to))) {
        let Some((from, to)) = centres.get(own.from).zip(centres.get(own.to)) else { continue };
        let word = match own.word {
            ElectionMessageKind::WouldYou => Some(Label::AskWould),
            ElectionMessageKind::Vote => Some(Label::AskVote),
            ElectionMessageKind::Yes => Some(Label::SayYes),
            ElectionMessageKind::No => Some(Label::SayNo),
            ElectionMessageKind::Write => Some(Label::SayWrite),
            ElectionMessageKind::Lead | ElectionMessageKind::Have | ElectionMessageKind::Other => {
                None
            }
        };
        let tone = match (own.lost, is_routine(own)) {
            (true, _) => Tone::Lost,
            (false, true) => Tone::Well,
            (false, false) => Tone::Warning,
        };
        let key = format!("{}>{}@{}", own.from, own.to, at.as_nanos());
        let end = if own.lost { 35 } else { 65 };
        canvas.open_moving(tone, &key, along(*from, *to, 22), along(*from, *to, end));
        match word.map(|own| own.text(canvas.lang)) {
            _ if own.lost => canvas.cross("pen", (0, 0), 5),
            Some(word) => {
                let word = &with_arrow(word, *from, *to);
                let w = width(word, false) + 10;
                canvas.rect("box", Rect::new(-w / 2, -10, w, 20));
                canvas.text("m", (0, 4), w, word);
            }
            None if own.word == ElectionMessageKind::Lead => canvas.heart((0, 0)),
            None => canvas.circle("ink", (0, 0), 3),
        }
        canvas.close();
    }
}

/// A message's word with an arrow towards its receiver, so that a still shows the direction too.
fn with_arrow(word: &str, from: Point, to: Point) -> String {
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let [level, up, down] = if dx < 0 { ['←', '↖', '↙'] } else { ['→', '↗', '↘'] };
    let slanted = if dy < 0 { up } else { down };
    let arrow = if 3 * dy.abs() < dx.abs() { level } else { slanted };
    // The selector keeps a phone from drawing the arrow as an emoji.
    if dx < 0 { format!("{arrow}\u{fe0e} {word}") } else { format!("{word} {arrow}\u{fe0e}") }
}

/// The end of each member's log; gives where the table ends.
fn logs(canvas: &mut Canvas, ballot: &ElectionPicture, area: Rect) -> i32 {
    const CELL: i32 = 30;
    let (lang, left) = (canvas.lang, area.x + 54);
    canvas.text("", (area.x, area.y + 14), area.w, W::Logs.text(lang));
    let leader = ballot.seats.iter().find(|own| own.standing == EtcdMemberState::Leader);
    let count = ballot.seats.iter().map(|own| own.log.len()).max().unwrap_or(0);
    for (column, index) in (0..int(count)).zip(ballot.first..).step_by(2) {
        canvas.text("m q", (left + column * CELL + 14, area.y + 36), 44, &index.to_string());
    }
    canvas.text("q", (area.x, area.y + 36), 46, W::Index.text(lang));
    let mut y = area.y + 42;
    for seat in &ballot.seats {
        canvas.text("", (area.x, y + 18), 50, &seat.name);
        for ((place, term), index) in seat.log.iter().enumerate().zip(ballot.first..) {
            let Some(term) = term else { continue };
            let theirs = leader.and_then(|own| *own.log.get(place)?);
            let tone = match theirs {
                Some(theirs) if theirs != *term => Tone::Lost,
                Some(_) | None if index <= seat.commit => Tone::Well,
                Some(_) | None => Tone::Off,
            };
            entry(
                canvas,
                tone,
                Rect::new(left + int(place) * CELL, y, CELL - 3, 26),
                &term.to_string(),
            );
        }
        y += 31;
    }
    let legend =
        [(Tone::Well, W::Committed), (Tone::Off, W::Uncommitted), (Tone::Lost, W::Conflicts)];
    let mut x = area.x;
    for (tone, word) in legend {
        entry(canvas, tone, Rect::new(x, y + 5, 14, 14), "");
        canvas.text("q", (x + 18, y + 17), 100, word.text(lang));
        x += 25 + width(word.text(lang), false);
    }
    y + 24
}

fn entry(canvas: &mut Canvas, tone: Tone, place: Rect, term: &str) {
    canvas.open(tone, None);
    canvas.rect("box", place);
    if tone == Tone::Lost {
        canvas.path("ink", &format!("M{} {}h-10l10 10z", place.right(), place.y));
    }
    canvas.text("m", (place.middle(), place.y + 18), place.w, term);
    canvas.close();
}
