//! The key-value store: the API server, etcd's members, and some of the keys that they hold.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClusterPicture, EtcdMemberState, EtcdMemberView, LayerKind, ProcessView, StoredKey, WriteOutage,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Rect, Tone, int};
use super::{Drawn, Kind, Spec, fault_controls, parts, raft};

pub(super) const KIND: Kind = Kind { name: "store", view: "etcd", fits: raft::fits, draw };

/// The most keys that are shown.
const KEYS_MAX: usize = 10;

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, spec: &Spec) -> Drawn {
    let Some(cluster) = figure_models::cluster_model(scene, LayerKind::Machines) else {
        return Drawn::default();
    };
    let all = figure_models::processes(scene, spec.trail());
    let keys = figure_models::stored_keys(scene, &spec.keys, KEYS_MAX);
    let (lang, page) = (canvas.lang, canvas.page);
    let api = page.inset(page.w / 4).row(page.y, 38);
    let band = page.row(api.bottom() + 44, 118);
    let shut = cluster.shut.map(|own| match own {
        WriteOutage::NoLeader => Label::NoLeader,
        WriteOutage::NoMajority => Label::NoMajority,
        WriteOutage::NoApi => Label::NoApi,
        WriteOutage::NoSpace => Label::NoSpace,
    });
    let way = [(page.middle(), api.bottom()), (page.middle(), band.y)];
    canvas.open(if shut.is_some() { Tone::Lost } else { Tone::Well }, None);
    canvas.line(if shut.is_some() { "gap" } else { "flow" }, way[0], way[1]);
    if let Some(label) = shut {
        let plate = page.inset(page.w / 2 - 140).row(api.bottom() + 9, 26);
        parts::tile(canvas, plate, Tone::Lost, [label.text(lang), ""]);
    }
    canvas.close();
    if let Some(own) = parts::of_control_plane(&all, |role| matches!(role, ActorRole::ApiServer(_)))
    {
        parts::process(canvas, api, own, "");
    }
    let mut text = members(canvas, &cluster, &all, band);
    let height = table(canvas, &keys, band.bottom() + 8);
    text.extend(shut.map(|own| own.text(lang).to_owned()));
    text.extend(keys.iter().map(|own| format!("{}: {} ({})", own.key, own.value, own.revision)));
    Drawn { height, head: cluster.head, text }
}

/// The members as disks; gives them in sentences.
fn members(
    canvas: &mut Canvas,
    cluster: &ClusterPicture,
    all: &[ProcessView],
    band: Rect,
) -> Vec<String> {
    let (lang, (up, voters)) = (canvas.lang, EtcdMemberView::voters(&cluster.etcd));
    let counts = [("up", up), ("all", voters), ("need", voters / 2 + 1)];
    let mut text = vec![W::Majority.fill(lang, &counts.map(|(name, own)| (name, own.to_string())))];
    canvas.rect("band", band);
    canvas.text("m q", (band.middle(), band.bottom() - 9), band.w - 12, &text[0]);
    let cells = band.inset(4).row(band.y + 6, 84).columns(cluster.etcd.len(), 2);
    for (member, cell) in cluster.etcd.iter().zip(cells) {
        let (tone, word) = raft::standing(member.standing);
        let word = if member.is_slow { Label::SlowDisk } else { word }.text(lang);
        let process = all.iter().find(|own| own.name == member.name);
        canvas
            .open(tone, process.and_then(|own| fault_controls::process(canvas, own, &member.name)));
        canvas.rect("hit", cell);
        let (x, y) = (cell.middle(), cell.y + 11);
        canvas.path(
            "box",
            &format!("M{} {y}a22 7 0 0 1 44 0v28a22 7 0 0 1-44 0zm0 0a22 7 0 0 0 44 0", x - 22),
        );
        if member.standing == EtcdMemberState::Leader {
            raft::star(canvas, (x, y + 20));
        } else if member.standing.is_down() {
            canvas.cross("pen", (x, y + 20), 7);
        }
        canvas.text("m", (x, cell.y + 62), cell.w, &member.name);
        canvas.text(
            if tone == Tone::Plain { "m q" } else { "m c" },
            (x, cell.y + 78),
            cell.w,
            word,
        );
        canvas.close();
        text.push(format!("{}: {word}", member.name));
    }
    text
}

/// The keys, the one that was written last set apart; gives where they end.
fn table(canvas: &mut Canvas, keys: &[StoredKey], top: i32) -> i32 {
    let (lang, page, h) = (canvas.lang, canvas.page, if canvas.narrow { 40 } else { 26 });
    canvas.text("q", (page.x + 8, top + 13), 200, W::Key.text(lang));
    canvas.text("e q", (page.right() - 8, top + 13), 100, W::Revision.text(lang));
    let newest = keys.iter().map(|own| own.revision).max();
    for (row, own) in (0..).zip(keys) {
        let place = page.row(top + 20 + row * (h + 3), h);
        let is_newest = Some(own.revision) == newest;
        canvas.open(if is_newest { Tone::Well } else { Tone::Plain }, None);
        canvas.rect(if is_newest { "box" } else { "band" }, place);
        let (most, value) = if canvas.narrow {
            (place.w - 12, (place.x + 8, place.y + 33))
        } else {
            (410, (place.x + 430, place.y + 17))
        };
        canvas.text("", (place.x + 6, place.y + 17), most, &own.key);
        canvas.text("q", value, 180, &format!("→ {}", own.value));
        let class = if is_newest { "e s" } else { "e q" };
        canvas.text(class, (place.right() - 8, value.1), 50, &own.revision.to_string());
        canvas.close();
    }
    canvas.reserve(top + 18 + int(keys.len()) * (h + 3))
}
