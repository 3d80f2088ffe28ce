//! The key-value store: the API server, etcd's members, and some of the keys that they hold.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClusterPicture, EtcdMemberState, EtcdMemberView, LayerKind, ProcessView, StoredKey, WriteOutage,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Rect, StatusColor, SvgCanvas};
use super::{DrawResult, FigureKind, FigureSpec, fault_controls, parts, raft};

pub(super) const KIND: FigureKind =
    FigureKind { name: "store", view: "etcd", fits: raft::supports_scenario, draw };

const KEYS_MAX: usize = 10;

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, spec: &FigureSpec) -> DrawResult {
    let Some(cluster) = figure_models::cluster_model(cx, LayerKind::Machines) else {
        return DrawResult::default();
    };
    let processes = figure_models::collect_processes(cx, spec.message_lifetime());
    let keys = figure_models::stored_keys(cx, &spec.keys, KEYS_MAX);
    let (lang, page) = (canvas.lang, canvas.page);
    let api = page.inset(page.w / 4).with_y_and_height(page.y, parts::PROCESS_HEIGHT);
    let band = page.with_y_and_height(api.bottom() + 32, 106);
    let outage = cluster.shut.map(|reason| match reason {
        WriteOutage::NoLeader => PictureLabel::NoLeader,
        WriteOutage::NoMajority => PictureLabel::NoMajority,
        WriteOutage::NoApi => PictureLabel::NoApi,
        WriteOutage::NoSpace => PictureLabel::NoSpace,
    });
    let link = [(page.center_x(), api.bottom()), (page.center_x(), band.y)];
    canvas
        .open_group(if outage.is_some() { StatusColor::Lost } else { StatusColor::Healthy }, None);
    canvas.draw_line(if outage.is_some() { "gap" } else { "flow" }, link[0], link[1]);
    if let Some(label) = outage {
        let plate = page.inset(page.w / 2 - 140).with_y_and_height(api.bottom() + 3, 26);
        parts::draw_tile(canvas, plate, StatusColor::Lost, [label.text(lang), ""]);
    }
    canvas.close_group();
    if let Some(process) = parts::find_control_plane_process(&processes, |role| {
        matches!(role, ActorRole::ApiServer(_))
    }) {
        parts::draw_process(canvas, api, process, "");
    }
    let mut text = draw_members(canvas, &cluster, &processes, band);
    let height = draw_key_table(canvas, &keys, band.bottom() + 2);
    text.extend(outage.map(|label| label.text(lang).to_owned()));
    text.extend(
        keys.iter().map(|entry| format!("{}: {} ({})", entry.key, entry.value, entry.revision)),
    );
    DrawResult { height, head: cluster.head, text }
}

/// Draws the members as disks and returns their text alternative.
fn draw_members(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    processes: &[ProcessView],
    band: Rect,
) -> Vec<String> {
    let (lang, (up, voters)) = (canvas.lang, EtcdMemberView::voters(&cluster.etcd));
    let counts = [("up", up), ("all", voters), ("need", voters / 2 + 1)];
    let mut text = vec![
        FigureLabel::Majority.fill(lang, &counts.map(|(name, count)| (name, count.to_string()))),
    ];
    canvas.draw_rect("band", band);
    canvas.draw_text("m q", (band.center_x(), band.bottom() - 6), band.w - 12, &text[0]);
    let cells = band.inset(4).with_y_and_height(band.y + 2, 84).columns(cluster.etcd.len(), 2);
    for (member, cell) in cluster.etcd.iter().zip(cells) {
        let tone = if member.is_deposed {
            StatusColor::Warning
        } else {
            raft::role_color(member.standing)
        };
        let label = if member.is_slow { PictureLabel::SlowDisk.text(lang) } else { member.role };
        let process = processes.iter().find(|process| process.name == member.name);
        canvas.open_group(
            tone,
            process
                .and_then(|process| fault_controls::process_toggle(canvas, process, &member.name)),
        );
        canvas.draw_rect("hit", cell);
        let (x, y) = (cell.center_x(), cell.y + 11);
        canvas.draw_path(
            "box",
            &format!("M{} {y}a22 7 0 0 1 44 0v28a22 7 0 0 1-44 0zm0 0a22 7 0 0 0 44 0", x - 22),
        );
        if member.standing == EtcdMemberState::Leader {
            raft::draw_star(canvas, (x, y + 20));
        } else if member.standing.is_down() {
            canvas.draw_cross("pen", (x, y + 20), 7);
        }
        canvas.draw_text("m", (x, cell.y + 62), cell.w, &member.name);
        canvas.draw_text(
            if tone == StatusColor::Plain { "m q" } else { "m c" },
            (x, cell.y + 78),
            cell.w,
            label,
        );
        canvas.close_group();
        text.push(format!("{}: {label}", member.name));
    }
    text
}

/// Draws the table of keys, highlighting the most recently written one. Returns the y coordinate of the
/// bottom edge.
fn draw_key_table(canvas: &mut SvgCanvas, keys: &[StoredKey], top: i32) -> i32 {
    let (lang, page, mut y) = (canvas.lang, canvas.page, top + 19);
    canvas.draw_text("q", (page.x + 8, top + 13), 200, FigureLabel::Key.text(lang));
    canvas.draw_text("e q", (page.right() - 8, top + 13), 100, FigureLabel::Revision.text(lang));
    let newest = keys.iter().map(|entry| entry.revision).max();
    for entry in keys {
        let is_newest = Some(entry.revision) == newest;
        // On a phone, show the value only for the most recently written key, to save space.
        let has_second_line = canvas.narrow && is_newest;
        let rect = page.with_y_and_height(y, if has_second_line { 36 } else { 20 });
        canvas.open_group(if is_newest { StatusColor::Healthy } else { StatusColor::Plain }, None);
        canvas.draw_rect(if is_newest { "box" } else { "band" }, rect);
        let (key_width, value_x) = if canvas.narrow { (rect.w - 48, 8) } else { (410, 430) };
        canvas.draw_text("", (rect.x + 6, y + 15), key_width, &entry.key);
        if has_second_line || !canvas.narrow {
            canvas.draw_text(
                "q",
                (rect.x + value_x, rect.bottom() - 5),
                180,
                &format!("→ {}", entry.value),
            );
        }
        let class = if is_newest { "e s" } else { "e q" };
        canvas.draw_text(class, (rect.right() - 4, y + 15), 38, &entry.revision.to_string());
        y = rect.bottom() + 2;
        canvas.close_group();
    }
    canvas.reserve_height(y - 2)
}
