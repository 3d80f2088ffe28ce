//! Draws the processes of the control planes on the map, one row for each, and marks their leaders.

use std::mem::discriminant;

use crate::cluster::ActorRole;
use crate::dashboard::picture::{ClusterPicture, ProcessView};
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::figures::FigureLabel;
use crate::ui_texts::{Key as _, Lang};

use super::canvas::{Point, Rect, StatusColor, SvgCanvas};
use super::text_fit::text_width;
use super::{fault_controls, parts};

pub(super) const ROW_HEIGHT: i32 = parts::PROCESS_HEIGHT + 4;

/// The leader election status of a running process.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    Leader,
    /// An etcd member that still acts as the leader, although another one leads in a later term.
    OldLeader,
    Standby,
    /// No scheduler, or no controller manager, holds the Lease.
    Leaderless,
}

impl Mark {
    fn of(process: &ProcessView, all: &[&ProcessView], cluster: &ClusterPicture) -> Option<Mark> {
        let replicas = || all.iter().filter(|other| is_same_component(process, other));
        let has_lease = matches!(process.role, ActorRole::Scheduler(_) | ActorRole::Controllers(_));
        // The initial election at cluster startup does not count as an outage.
        let is_outage = cluster.shut.is_some() || !cluster.idle.is_empty();
        let is_deposed =
            cluster.etcd.iter().any(|member| member.is_deposed && member.name == process.name);
        match replicas().any(|replica| replica.is_leader) {
            _ if !process.is_running => None,
            _ if is_deposed => Some(Mark::OldLeader),
            _ if process.is_leader => (replicas().count() > 1).then_some(Mark::Leader),
            true => has_lease.then_some(Mark::Standby),
            false => (has_lease && is_outage).then_some(Mark::Leaderless),
        }
    }

    fn label(self, lang: Lang) -> &'static str {
        match self {
            Mark::Leader => PictureLabel::Leader.text(lang),
            Mark::OldLeader => PictureLabel::OldLeader.text(lang),
            Mark::Standby => FigureLabel::Standby.text(lang),
            Mark::Leaderless => FigureLabel::Leaderless.text(lang),
        }
    }

    const fn tone(self) -> StatusColor {
        match self {
            Mark::Leader => StatusColor::Healthy,
            Mark::Standby => StatusColor::Off,
            Mark::OldLeader | Mark::Leaderless => StatusColor::Warning,
        }
    }

    fn draw_icon(self, canvas: &mut SvgCanvas, (x, y): Point) {
        if matches!(self, Mark::Leader | Mark::OldLeader) {
            canvas.draw_path(
                "ink",
                &format!(
                    "M{x} {}l1.5 4h4.5l-3.5 3 1.3 4.5-3.8-2.7-3.8 2.7 1.3-4.5-3.5-3h4.5z",
                    y - 6
                ),
            );
        } else {
            canvas.draw_status_icon(self.tone(), (x, y));
        }
    }
}

fn is_same_component(first: &ProcessView, second: &ProcessView) -> bool {
    discriminant(&first.role) == discriminant(&second.role)
}

/// The column of a control plane process, and the number of its replica.
#[expect(clippy::wildcard_enum_match_arm, reason = "other processes are not in the control plane")]
const fn position(role: ActorRole) -> Option<(usize, u32)> {
    match role {
        ActorRole::Etcd(number) => Some((0, number)),
        ActorRole::ApiServer(number) => Some((1, number)),
        ActorRole::Scheduler(number) => Some((2, number)),
        ActorRole::Controllers(number) => Some((3, number)),
        _ => None,
    }
}

fn is_member(process: &ProcessView) -> bool {
    matches!(process.role, ActorRole::Etcd(_))
}

/// Groups the processes into one row for each control plane. If the numbers of etcd members and API
/// servers differ, the etcd members get a row of their own, above the others.
pub(super) fn rows(all: &[ProcessView]) -> Vec<Vec<&ProcessView>> {
    let servers = all.iter().filter(|process| matches!(process.role, ActorRole::ApiServer(_)));
    let members: Vec<&ProcessView> = all.iter().filter(|process| is_member(process)).collect();
    let is_stacked = servers.clone().count() == members.len();
    let planes = (0..).zip(servers).map(|(plane, _)| {
        let is_here = |process: &&ProcessView| {
            position(process.role).is_some_and(|(_, number)| number == plane)
                && (is_stacked || !is_member(process))
        };
        all.iter().filter(is_here).collect()
    });
    (!is_stacked).then_some(members).into_iter().chain(planes).collect()
}

/// Draws the rows at the top of `band`, and the legend of the marks below them.
pub(super) fn draw(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    rows: &[Vec<&ProcessView>],
    band: Rect,
) {
    let (lang, all) = (canvas.lang, rows.concat());
    let (left, widths) = if canvas.narrow { (6, [50, 90, 80, 86]) } else { (134, [132; 4]) };
    let (mut y, mut marks) = (band.y + 5, Vec::new());
    for row in rows {
        let line = Rect::new(left, y, band.right() - left - 6, parts::PROCESS_HEIGHT);
        let is_etcd_row = row.iter().all(|process| is_member(process));
        let mut title = FigureLabel::ControlPlane.text(lang).to_owned();
        for (process, share) in row.iter().zip(line.columns(row.len(), 4)) {
            let Some((column, number)) = position(process.role) else { continue };
            let x = left + widths[..column].iter().map(|w| w + 4).sum::<i32>();
            let is_plane = row.len() == widths.len() && !is_etcd_row;
            let rect = if is_plane { Rect { x, w: widths[column], ..line } } else { share };
            let is_replica =
                all.iter().filter(|other| is_same_component(process, other)).count() > 1;
            if column == 1 && is_replica {
                title = format!("{title} {}", number + 1);
            }
            let label = if is_replica { &process.name } else { parts::display_name(process, lang) };
            let mark = Mark::of(process, &all, cluster);
            let tone = if process.is_running { StatusColor::Plain } else { StatusColor::Lost };
            let toggle = fault_controls::process_toggle(canvas, process, label);
            canvas.open_group(mark.map_or(tone, Mark::tone), toggle);
            parts::draw_process_box(canvas, rect, process, "");
            if let Some(mark) = mark.filter(|mark| *mark != Mark::Standby) {
                canvas.draw_circle("box", (rect.right() - 6, y + 1), 8);
                mark.draw_icon(canvas, (rect.right() - 6, y));
            }
            canvas.close_group();
            marks.extend(mark);
        }
        if !canvas.narrow {
            canvas.draw_text(
                "q",
                (band.x + 8, y + 18),
                120,
                if is_etcd_row { "etcd" } else { &title },
            );
        }
        y += ROW_HEIGHT;
    }
    let mut right = band.right() - 8;
    let legend = [Mark::Leaderless, Mark::OldLeader, Mark::Leader]
        .into_iter()
        .filter(|mark| marks.contains(mark));
    for mark in legend.take(if canvas.narrow { 1 } else { 2 }) {
        canvas.open_group(mark.tone(), None);
        canvas.draw_text("e c", (right, y + 12), 80, mark.label(lang));
        right -= text_width(mark.label(lang), false) + 22;
        mark.draw_icon(canvas, (right + 13, y + 7));
        canvas.close_group();
    }
}

/// Describes the leader election status of each scheduler and controller manager, for the text alternative.
pub(super) fn describe(all: &[ProcessView], cluster: &ClusterPicture, lang: Lang) -> Vec<String> {
    let all: Vec<&ProcessView> = rows(all).concat();
    let describe = |process: &&ProcessView| {
        let mark = Mark::of(process, &all, cluster).filter(|_| !is_member(process))?;
        Some(format!("{}: {}", process.name, mark.label(lang)))
    };
    all.iter().filter_map(describe).collect()
}
