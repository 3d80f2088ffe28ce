//! Shared drawing code: processes, pods, pod startup and client requests.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClientRoute, ClusterPicture, ElementState, NodeView, PendingReason, Picture, PodDisplayState,
    PodStartup, PodView, ProcessView, text_description,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::StableSort as _;
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::figures::FigureLabel;
use crate::ui_texts::{Key as _, Lang};

use super::canvas::{Rect, StatusColor, SvgCanvas, scale_length, to_i32};
use super::text_fit::{LINE_HEIGHT, condensable_width, text_width, wrap_text};
use super::{DrawResult, fault_controls};

const PODS_MAX: usize = 8;
/// The maximum number of pods in one column. A column of more pods would be too tall for a phone.
const STACKED_PODS_MAX: usize = 5;
/// The height of a process that shows only its name.
pub(super) const PROCESS_HEIGHT: i32 = 28;

/// Extracts a picture's headline and text alternative. Omits the last step and the log, which figures do not
/// show.
pub(super) fn describe_picture(mut picture: Picture, height: i32, lang: Lang) -> DrawResult {
    let head = picture.head().clone();
    match &mut picture {
        Picture::Cluster(cluster) => (cluster.head, cluster.log) = Default::default(),
        Picture::Ballot(election) => {
            election.head = Default::default();
            election.rows.retain(|_| election.is_takeover);
        }
        Picture::Chart(chart) => chart.head = Default::default(),
        Picture::Futures(_) => {}
    }
    let text = text_description::sentences(&picture, lang).into_iter().map(|(_, text)| text);
    DrawResult { height, head, text: text.collect() }
}

/// The process name used in the book, such as `kubelet` or `scheduler`.
pub(super) fn display_name(process: &ProcessView, lang: Lang) -> &str {
    let labels = [
        (matches!(process.role, ActorRole::ApiServer(_)), LayerLabel::ApiServer),
        (matches!(process.role, ActorRole::Scheduler(_)), LayerLabel::Scheduler),
        (matches!(process.role, ActorRole::Controllers(_)), LayerLabel::Controllers),
    ];
    match labels.into_iter().find(|(has_role, _)| *has_role) {
        Some((_, label)) => label.text(lang),
        None => process.name.split('@').next().unwrap_or_default(),
    }
}

/// Draws a process; clicking it stops or starts it. `note` is shown only while it runs.
pub(super) fn draw_process(canvas: &mut SvgCanvas, rect: Rect, process: &ProcessView, note: &str) {
    let name = display_name(process, canvas.lang);
    let label = match process.name.split_once('@') {
        Some((_, machine)) => format!("{name} ({machine})"),
        None => name.to_owned(),
    };
    let tone = if process.is_running { StatusColor::Plain } else { StatusColor::Lost };
    canvas.open_group(tone, fault_controls::process_toggle(canvas, process, &label));
    draw_process_box(canvas, rect, process, note);
    canvas.close_group();
}

/// Draws the box and the name of a process into the open group.
pub(super) fn draw_process_box(
    canvas: &mut SvgCanvas,
    rect: Rect,
    process: &ProcessView,
    note: &str,
) {
    let (lang, name) = (canvas.lang, display_name(process, canvas.lang));
    canvas.draw_rect("box", rect);
    let note = if process.is_running { note } else { FigureLabel::Stopped.text(lang) };
    let note = if rect.h > PROCESS_HEIGHT { note } else { "" };
    let (x, y, max_width) = (rect.center_x(), rect.y + rect.h / 2, rect.w - 6);
    canvas.draw_text("m", (x, if note.is_empty() { y + 4 } else { y - 3 }), max_width, name);
    if process.is_running {
        canvas.draw_text("m q", (x, y + 13), max_width, note);
    } else if note.is_empty() {
        let corner = (rect.right() - 6, rect.y + 1);
        canvas.draw_circle("box", corner, 7);
        canvas.draw_cross("pen", corner, 3);
    } else {
        canvas.draw_text("m s c", (x + 7, y + 13), max_width - 14, note);
        canvas.draw_status_icon(
            StatusColor::Lost,
            (x - text_width(note, true).min(max_width - 14) / 2 - 2, y + 9),
        );
    }
}

/// Finds a matching control plane process, preferring one that is down.
pub(super) fn find_control_plane_process(
    all: &[ProcessView],
    has_role: fn(ActorRole) -> bool,
) -> Option<&ProcessView> {
    all.iter().filter(|process| has_role(process.role)).min_by_key(|process| process.is_running)
}

/// A pod's colour and status text.
fn pod_color_and_status(
    pod: &PodView,
    cluster: &ClusterPicture,
    lang: Lang,
) -> (StatusColor, String) {
    let (tone, word) = match pod.look {
        PodDisplayState::Works => (StatusColor::Healthy, ""),
        PodDisplayState::Starts(_) => (StatusColor::Starting, FigureLabel::Starting.text(lang)),
        PodDisplayState::Full => (StatusColor::Warning, PictureLabel::Full.text(lang)),
        PodDisplayState::Broken if pod.word == "Running" => {
            (StatusColor::Lost, LayerLabel::NotReady.text(lang))
        }
        PodDisplayState::Broken => (StatusColor::Lost, pod.word.as_str()),
        PodDisplayState::Ends if pod.is_completed() => (StatusColor::Off, "Completed"),
        PodDisplayState::Ends => (StatusColor::Off, "Terminating"),
        PodDisplayState::Gone if pod.word == "Terminating" => (StatusColor::Off, "Terminating"),
        PodDisplayState::Gone => (StatusColor::Off, ""),
    };
    let (tone, word) = match (tone, pod.word.as_str()) {
        // The pod is deleted but still running.
        (StatusColor::Healthy, "Terminating") => (StatusColor::Warning, "Terminating"),
        _ => (tone, word),
    };
    let wait = cluster.countdowns.iter().find(|wait| wait.target == pod.target);
    let wait = wait.map(|wait| {
        format!(" · {} {} s", wait.timeout.expiry_label().text(lang), wait.remaining_secs())
    });
    (tone, format!("{word}{}", wait.filter(|_| tone == StatusColor::Lost).unwrap_or_default()))
}

/// The height of a box with a name and this note.
pub(super) fn tile_height(note: &str, w: i32) -> i32 {
    26 + LINE_HEIGHT * to_i32(wrap_text(note, w - 10).len())
}

/// The width available for the name in a tile.
const fn name_width(tile: Rect) -> i32 {
    tile.w - if tile.is_slim() { 2 } else { 23 }
}

fn fits_tile(name: &str, tile: Rect) -> bool {
    text_width(name, false) <= condensable_width(name_width(tile))
}

/// Draws a box with an icon, a name and a note. In a slim box, the name takes the icon's place.
pub(super) fn draw_tile(
    canvas: &mut SvgCanvas,
    rect: Rect,
    tone: StatusColor,
    [name, note]: [&str; 2],
) {
    canvas.draw_rect("box", rect);
    if rect.is_slim() && !name.is_empty() {
        canvas.draw_text("m", (rect.center_x(), rect.y + 18), name_width(rect), name);
    } else {
        canvas.draw_status_icon(tone, (rect.x + 11, rect.y + 13));
        canvas.draw_text("", (rect.x + 20, rect.y + 18), name_width(rect), name);
    }
    let class = if matches!(tone, StatusColor::Warning | StatusColor::Lost) { "c" } else { "q" };
    canvas.draw_wrapped_text(class, (rect.x + 6, rect.y + 18 + LINE_HEIGHT), rect.w - 10, note);
}

/// Returns the rectangles of a node's pods in `area`, and the bottom y.
pub(super) fn layout_pods(
    cluster: &ClusterPicture,
    node: &NodeView,
    area: Rect,
    lang: Lang,
) -> (Vec<Rect>, i32) {
    let tile_width = if node.pods.len() > STACKED_PODS_MAX && area.w < 140 { 47 } else { 96 };
    let per_row = usize::try_from(area.w / tile_width).unwrap_or(1).clamp(1, 4);
    let (mut rects, mut y) = (Vec::new(), area.y);
    let visible = node.pods.get(..PODS_MAX).unwrap_or(&node.pods);
    let tile = area.columns(per_row, 4).next().unwrap_or(area);
    let is_long = |pod: &PodView| {
        let is_cut_off = node.pods.len() <= STACKED_PODS_MAX && !fits_tile(&pod.name, tile);
        is_cut_off || pod.version.is_some() || pod.look == PodDisplayState::Broken
    };
    let per_row = if visible.iter().any(is_long) { per_row.div_ceil(2) } else { per_row };
    for row in visible.chunks(per_row) {
        let cells: Vec<Rect> = area.columns(per_row, 4).take(row.len()).collect();
        let heights = row.iter().zip(&cells);
        let heights = heights
            .map(|(pod, cell)| tile_height(&pod_color_and_status(pod, cluster, lang).1, cell.w));
        let h = heights.max().unwrap_or(0);
        rects.extend(cells.iter().map(|cell| cell.with_y_and_height(y, h)));
        y += h + 4;
    }
    (rects, y + if node.pods.len() > PODS_MAX { LINE_HEIGHT } else { 0 })
}

/// Draws a node's pods; clicking one deletes it.
pub(super) fn draw_pods(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    (cluster, node): (&ClusterPicture, &NodeView),
    area: Rect,
) {
    let (rects, end) = layout_pods(cluster, node, area, canvas.lang);
    for (pod, rect) in node.pods.iter().zip(rects) {
        let (tone, note) = pod_color_and_status(pod, cluster, canvas.lang);
        fault_controls::open_pod_group(canvas, cx, Some(&pod.target), tone);
        let label = |name: &str| match &pod.version {
            Some(version) if cluster.person.is_none() => format!("{version} {name}"),
            Some(_) | None => name.to_owned(),
        };
        let name = cluster.distinct_pod_name(&pod.name, |name| fits_tile(&label(name), rect));
        let name = label(&name);
        draw_tile(canvas, rect, tone, [&name, &note]);
        if pod.new {
            canvas.draw_rect("pen", rect);
        }
        if let PodDisplayState::Starts(part) = pod.look {
            canvas.draw_progress_bar(
                rect.inset(5).with_y_and_height(rect.bottom() - 4, 3),
                part,
                1_000,
            );
        }
        canvas.close_group();
    }
    if let Some(more) = node.pods.len().checked_sub(PODS_MAX).filter(|more| *more > 0) {
        canvas.draw_text("q", (area.x + 4, end - 4), area.w, &format!("+{more} pod"));
    }
}

/// Draws the unscheduled pods below `top`. Returns the bottom y.
pub(super) fn draw_pending_pods(
    canvas: &mut SvgCanvas,
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    top: i32,
) -> i32 {
    if cluster.waiting.is_empty() {
        return top;
    }
    let (lang, per_row) = (canvas.lang, if canvas.narrow { 3 } else { 5 });
    let note = |reason: PendingReason| match reason {
        PendingReason::Look => "Pending".to_owned(),
        PendingReason::Cpu | PendingReason::Memory => {
            format!("Pending: {}", PictureLabel::NoFit.text(lang))
        }
        PendingReason::Match => format!("Pending: {}", PictureLabel::NoMatch.text(lang)),
    };
    let cells: Vec<Rect> = canvas.page.inset(6).columns(per_row, 5).collect();
    let visible = || cluster.waiting.iter().zip(&cells);
    let h = visible().map(|(pod, cell)| tile_height(&note(pod.lack), cell.w)).max().unwrap_or(0);
    let tray = canvas.page.with_y_and_height(top + 8, h + 32);
    canvas.open_group(StatusColor::Warning, None);
    canvas.draw_rect("frame", tray);
    let title = format!("{}: {}", FigureLabel::Unscheduled.text(lang), cluster.queue);
    canvas.draw_text("s c", (tray.x + 8, tray.y + 18), tray.w - 16, &title);
    canvas.close_group();
    for (pod, cell) in visible() {
        fault_controls::open_pod_group(canvas, cx, Some(&pod.target), StatusColor::Warning);
        draw_tile(
            canvas,
            cell.with_y_and_height(tray.y + 26, h),
            StatusColor::Warning,
            [&pod.name, &note(pod.lack)],
        );
        canvas.close_group();
    }
    tray.bottom()
}

/// Draws the steps of a pod's startup and returns the y coordinate of the bottom edge.
pub(super) fn draw_startup_steps(canvas: &mut SvgCanvas, startup: &PodStartup, top: i32) -> i32 {
    const ICON_WIDTH: i32 = 22;
    let (page, count) = (canvas.page, to_i32(startup.steps.len()).max(1));
    let y = canvas.draw_wrapped_text("", (page.x + 2, top + 17), page.w - 4, &startup.summary) - 10;
    let current = startup.done.min(startup.steps.len().saturating_sub(1));
    let mut x = page.x;
    for (index, (_, name)) in startup.steps.iter().enumerate() {
        let tone = match index.cmp(&startup.done) {
            std::cmp::Ordering::Less => StatusColor::Plain,
            std::cmp::Ordering::Equal if startup.is_stuck => StatusColor::Warning,
            std::cmp::Ordering::Equal => StatusColor::Starting,
            std::cmp::Ordering::Greater => StatusColor::Off,
        };
        // If the names do not fit in one row, only the current step shows its name.
        let share = Rect::new(x, y, (page.w + 4) / count - 4, 26);
        let (w, name): (i32, &str) = match (share.is_slim(), index == current) {
            (false, _) => (share.w, name),
            (true, true) => (page.w - (count - 1) * (ICON_WIDTH + 4), name),
            (true, false) => (ICON_WIDTH, ""),
        };
        canvas.open_group(tone, None);
        draw_tile(canvas, Rect { w, ..share }, tone, [name, ""]);
        if tone == StatusColor::Plain {
            canvas.draw_check_mark("pen", (x + 10, y + 13));
        }
        canvas.close_group();
        x += w + 4;
    }
    y + 26
}

/// Draws the request flow from the clients to each node. Returns the bottom y.
pub(super) fn draw_requests(
    canvas: &mut SvgCanvas,
    cluster: &ClusterPicture,
    columns: &[Rect],
    top: i32,
) -> i32 {
    let Some(customers) = cluster.customers else { return top };
    let (lang, page) = (canvas.lang, canvas.page);
    let mut routes: Vec<&ClientRoute> = cluster.routes.iter().collect();
    if canvas.narrow {
        // A phone has room for only one route, so the route in the worst state comes first.
        routes.stable_sort_by_key(|route| std::cmp::Reverse(route.state));
    }
    routes.truncate(if canvas.narrow { 1 } else { 3 });
    let band = page.with_y_and_height(top + 28, 44 + 18 * to_i32(routes.len()));
    for (node, column) in cluster.nodes().zip(columns).filter(|(node, _)| node.answers.all() > 0) {
        let x = column.center_x();
        let tone = match (node.answers.served, node.answers.lost) {
            (_, 0) => StatusColor::Healthy,
            (0, _) => StatusColor::Lost,
            _ => StatusColor::Warning,
        };
        let from = page.center_x() + (x - page.center_x()) / 3;
        let path =
            format!("M{from} {}C{from} {} {x} {} {x} {}", band.y, top + 12, top + 24, top + 4);
        canvas.open_group(tone, None);
        canvas.draw_path("flow", &path);
        if tone != StatusColor::Healthy {
            canvas.draw_circle("box", (x, top + 13), 10);
            canvas.draw_status_icon(tone, (x, top + 13));
        }
        canvas.close_group();
    }
    canvas.draw_rect("band", band);
    let rate = PictureLabel::Rate
        .fill(lang, &[("rate", number_format::format_rate(lang, customers.rate))]);
    let text_width = if canvas.narrow { 170 } else { 220 };
    let title = format!("{} · {rate}", cluster.client_label);
    canvas.draw_text("", (band.x + 8, band.y + 18), text_width, &title);
    let lost = PictureLabel::Lost
        .fill(lang, &[("count", number_format::format_count(lang, customers.lost))]);
    canvas
        .open_group(if customers.lost > 0 { StatusColor::Lost } else { StatusColor::Plain }, None);
    canvas.draw_text(
        if customers.lost > 0 { "s c" } else { "q" },
        (band.x + 8, band.y + 35),
        text_width,
        &lost,
    );
    canvas.close_group();
    draw_request_history(
        canvas,
        cluster,
        Rect::new(band.x + text_width + 16, band.y + 4, band.w - text_width - 24, 38),
    );
    for (row, route) in (0..).zip(routes) {
        draw_route(canvas, route, band.inset(8).with_y_and_height(band.y + 41 + 18 * row, 18));
    }
    band.bottom()
}

/// Draws one bar per second: served requests above the axis, failed ones below.
fn draw_request_history(canvas: &mut SvgCanvas, cluster: &ClusterPicture, rect: Rect) {
    let axis = rect.y + 22;
    let max_bars = usize::try_from(rect.w / 6).unwrap_or(0);
    // Skip the current, incomplete second.
    let seconds: Vec<_> = cluster.seconds.iter().rev().skip(1).take(max_bars).collect();
    let peak = u64::from(seconds.iter().map(|second| second.all()).max().unwrap_or(0));
    for (tone, extent) in [(StatusColor::Healthy, -22), (StatusColor::Lost, 16)] {
        let bar = |(back, second): (i32, &&crate::observe::ResponseCounts)| {
            let count = if tone == StatusColor::Lost { second.lost } else { second.served };
            let h = scale_length(extent, u64::from(count), peak).max(2) * i32::signum(extent);
            (count > 0).then(|| format!("M{} {axis}v{h}", rect.right() - 3 - 6 * back))
        };
        let bars: String = (0..).zip(&seconds).filter_map(bar).collect();
        if !bars.is_empty() {
            canvas.open_group(tone, None);
            canvas.draw_path("bars", &bars);
            canvas.close_group();
        }
    }
    canvas.draw_line("wire", (rect.x, axis), (rect.right(), axis));
}

fn draw_route(canvas: &mut SvgCanvas, route: &ClientRoute, rect: Rect) {
    let lang = canvas.lang;
    let hops: Vec<&str> = route.hops.iter().map(|(name, _)| name.as_str()).collect();
    let broken = route.breaks_at.and_then(|hop| hops.get(hop));
    let state = match (route.state, broken) {
        (ElementState::Lost | ElementState::Broken, Some(hop)) => {
            LayerLabel::BreaksAt.fill(lang, &[("name", *hop)])
        }
        (ElementState::Lost | ElementState::Broken, None) => {
            LayerLabel::AllFail.text(lang).to_owned()
        }
        (ElementState::Degraded, _) => LayerLabel::SomeFail.text(lang).to_owned(),
        (ElementState::Idle, _) => LayerLabel::Idle.text(lang).to_owned(),
        (ElementState::Well | ElementState::Starting, _) => {
            LayerLabel::Served.text(lang).to_owned()
        }
    };
    let mut state = route.stop_reason.clone().unwrap_or(state);
    if route.lost > 0 && !canvas.narrow {
        let count = [("count", number_format::format_count(lang, route.lost))];
        state = format!("{state} · {}", PictureLabel::Lost.fill(lang, &count));
    }
    let path = if canvas.narrow { String::new() } else { format!(" → {}", hops.join(" → ")) };
    let tone = StatusColor::from_state(route.state);
    canvas.open_group(tone, None);
    canvas.draw_status_icon(tone, (rect.x + 5, rect.y + 9));
    let text = format!("{}{path}: {state}", client_name(lang, &route.name));
    let class = if route.state >= ElementState::Degraded { "c" } else { "q" };
    canvas.draw_text(class, (rect.x + 16, rect.y + 13), rect.w - 16, &text);
    canvas.close_group();
}
