//! What several kinds of figure draw: processes, pods, the birth of a pod, and the clients' requests.

use crate::cluster::ActorRole;
use crate::dashboard::picture::{
    ClientRoute, ClusterPicture, ElementState, NodeView, PendingReason, Picture, PodDisplayState,
    PodStartup, PodView, ProcessView, text_description,
};
use crate::dashboard::view_context::ViewContext;
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::LayerLabel;
use crate::texts::figures::FigureLabel as W;
use crate::texts::{Key as _, Lang};

use super::canvas::{Canvas, Rect, Tone, int, share};
use super::text_fit::{LINE, width, wrapped};
use super::{Drawn, fault_controls};

/// The most pods that are drawn in one place.
const PODS_MAX: usize = 8;

/// The headline and the sentences of a picture, without the last step and the log, which no figure shows.
pub(super) fn described(mut picture: Picture, height: i32, lang: Lang) -> Drawn {
    let head = picture.head().clone();
    match &mut picture {
        Picture::Cluster(own) => (own.head, own.log) = Default::default(),
        Picture::Ballot(own) => (own.head, own.events) = Default::default(),
        Picture::Chart(own) => own.head = Default::default(),
        Picture::Futures(_) => {}
    }
    let text = text_description::sentences(&picture, lang).into_iter().map(|(_, text)| text);
    Drawn { height, head, text: text.collect() }
}

/// What the book calls a process: `kubelet`, `scheduler`.
pub(super) fn name_of(process: &ProcessView, lang: Lang) -> &str {
    let labels = [
        (matches!(process.role, ActorRole::ApiServer(_)), LayerLabel::ApiServer),
        (matches!(process.role, ActorRole::Scheduler(_)), LayerLabel::Scheduler),
        (matches!(process.role, ActorRole::Controllers(_)), LayerLabel::Controllers),
    ];
    match labels.into_iter().find(|(is_it, _)| *is_it) {
        Some((_, label)) => label.text(lang),
        None => process.name.split('@').next().unwrap_or_default(),
    }
}

/// A process as a box that a click stops or starts. While it runs, `note` is its second line.
pub(super) fn process(canvas: &mut Canvas, place: Rect, process: &ProcessView, note: &str) {
    let (lang, name) = (canvas.lang, name_of(process, canvas.lang));
    let called = match process.name.split_once('@') {
        Some((_, machine)) => format!("{name} ({machine})"),
        None => name.to_owned(),
    };
    let tone = if process.is_running { Tone::Plain } else { Tone::Lost };
    canvas.open(tone, fault_controls::process(canvas, process, &called));
    canvas.rect("box", place);
    let note = if process.is_running { note } else { W::Stopped.text(lang) };
    let (x, y, most) = (place.middle(), place.y + place.h / 2, place.w - 6);
    canvas.text("m", (x, if note.is_empty() { y + 4 } else { y - 3 }), most, name);
    if process.is_running {
        canvas.text("m q", (x, y + 13), most, note);
    } else {
        canvas.text("m s c", (x + 7, y + 13), most - 14, note);
        canvas.sign(tone, (x - width(note, true).min(most - 14) / 2 - 2, y + 9));
    }
    canvas.close();
}

/// The process of a role on the control plane: one that is down, if any is.
pub(super) fn of_control_plane(
    all: &[ProcessView],
    is_it: fn(ActorRole) -> bool,
) -> Option<&ProcessView> {
    all.iter().filter(|own| is_it(own.role)).min_by_key(|own| own.is_running)
}

/// The tone of a pod, and what is to be said below its name.
fn pod_state(pod: &PodView, cluster: &ClusterPicture, lang: Lang) -> (Tone, String) {
    let (tone, word) = match pod.look {
        PodDisplayState::Works => (Tone::Well, ""),
        PodDisplayState::Starts(_) => (Tone::Coming, W::Starting.text(lang)),
        PodDisplayState::Full => (Tone::Warning, Label::Full.text(lang)),
        PodDisplayState::Broken if pod.word == "Running" => {
            (Tone::Lost, LayerLabel::NotReady.text(lang))
        }
        PodDisplayState::Broken => (Tone::Lost, pod.word.as_str()),
        PodDisplayState::Ends => (Tone::Off, "Terminating"),
        PodDisplayState::Gone if pod.word == "Terminating" => (Tone::Off, "Terminating"),
        PodDisplayState::Gone => (Tone::Off, ""),
    };
    let (tone, word) = match (tone, pod.word.as_str()) {
        // It is deleted, and nothing stops it.
        (Tone::Well, "Terminating") => (Tone::Warning, "Terminating"),
        _ => (tone, word),
    };
    let wait = cluster.countdowns.iter().find(|own| own.target == pod.target);
    let wait = wait.map(|own| format!(" · {} {} s", own.timeout.label().text(lang), own.secs()));
    (tone, format!("{word}{}", wait.filter(|_| tone == Tone::Lost).unwrap_or_default()))
}

/// The height of a box with a name and this note.
pub(super) fn tile_height(note: &str, w: i32) -> i32 {
    26 + LINE * int(wrapped(note, w - 10).len())
}

/// The inside of a box with a sign, a name and a note.
pub(super) fn tile(canvas: &mut Canvas, place: Rect, tone: Tone, [name, note]: [&str; 2]) {
    canvas.rect("box", place);
    canvas.sign(tone, (place.x + 11, place.y + 13));
    canvas.text("", (place.x + 20, place.y + 18), place.w - 23, name);
    let class = if matches!(tone, Tone::Warning | Tone::Lost) { "c" } else { "q" };
    canvas.lines(class, (place.x + 6, place.y + 18 + LINE), place.w - 10, note);
}

/// The places of a node's pods in `area`, and where they end.
pub(super) fn pod_places(
    cluster: &ClusterPicture,
    node: &NodeView,
    area: Rect,
    lang: Lang,
) -> (Vec<Rect>, i32) {
    let across = usize::try_from(area.w / 96).unwrap_or(1).clamp(1, 4);
    let (mut places, mut y) = (Vec::new(), area.y);
    let shown = node.pods.get(..PODS_MAX).unwrap_or(&node.pods);
    let is_long = |pod: &PodView| pod.version.is_some() || pod.look == PodDisplayState::Broken;
    let across = if shown.iter().any(is_long) { across.div_ceil(2) } else { across };
    for row in shown.chunks(across) {
        let cells: Vec<Rect> = area.columns(across, 4).take(row.len()).collect();
        let heights = row.iter().zip(&cells);
        let heights =
            heights.map(|(pod, cell)| tile_height(&pod_state(pod, cluster, lang).1, cell.w));
        let h = heights.max().unwrap_or(0);
        places.extend(cells.iter().map(|cell| cell.row(y, h)));
        y += h + 4;
    }
    (places, y + if node.pods.len() > PODS_MAX { LINE } else { 0 })
}

/// The pods of a node; a click deletes one.
pub(super) fn pods(
    canvas: &mut Canvas,
    scene: &ViewContext<'_>,
    (cluster, node): (&ClusterPicture, &NodeView),
    area: Rect,
) {
    let (places, end) = pod_places(cluster, node, area, canvas.lang);
    for (pod, place) in node.pods.iter().zip(places) {
        let (tone, note) = pod_state(pod, cluster, canvas.lang);
        // On a dead machine a click is for the machine.
        let offered = (pod.look != PodDisplayState::Gone)
            .then(|| fault_controls::pod(canvas, scene, &pod.target));
        canvas.open(tone, offered.flatten());
        let name = match &pod.version {
            Some(version) if cluster.person.is_none() => format!("{version} {}", pod.name),
            Some(_) | None => pod.name.clone(),
        };
        tile(canvas, place, tone, [&name, &note]);
        if pod.new {
            canvas.rect("pen", place);
        }
        if let PodDisplayState::Starts(part) = pod.look {
            canvas.bar(place.inset(5).row(place.bottom() - 4, 3), part, 1_000);
        }
        canvas.close();
    }
    if let Some(more) = node.pods.len().checked_sub(PODS_MAX).filter(|more| *more > 0) {
        canvas.text("q", (area.x + 4, end - 4), area.w, &format!("+{more} pod"));
    }
}

/// The pods that have no node, below `top`; gives where they end.
pub(super) fn waiting(canvas: &mut Canvas, cluster: &ClusterPicture, top: i32) -> i32 {
    if cluster.waiting.is_empty() {
        return top;
    }
    let (lang, across) = (canvas.lang, if canvas.narrow { 3 } else { 5 });
    let note = |lack: PendingReason| match lack {
        PendingReason::Look => "Pending".to_owned(),
        PendingReason::Cpu | PendingReason::Memory => {
            format!("Pending: {}", Label::NoFit.text(lang))
        }
        PendingReason::Match => format!("Pending: {}", Label::NoMatch.text(lang)),
    };
    let cells: Vec<Rect> = canvas.page.inset(6).columns(across, 5).collect();
    let shown = || cluster.waiting.iter().zip(&cells);
    let h = shown().map(|(pod, cell)| tile_height(&note(pod.lack), cell.w)).max().unwrap_or(0);
    let tray = canvas.page.row(top + 8, h + 32);
    canvas.open(Tone::Warning, None);
    canvas.rect("frame", tray);
    let title = format!("{}: {}", W::Unplaced.text(lang), cluster.queue);
    canvas.text("s c", (tray.x + 8, tray.y + 18), tray.w - 16, &title);
    for (pod, cell) in shown() {
        tile(canvas, cell.row(tray.y + 26, h), Tone::Warning, [&pod.name, &note(pod.lack)]);
    }
    canvas.close();
    tray.bottom()
}

/// The steps of a new pod, below `top`; gives where they end.
pub(super) fn birth(canvas: &mut Canvas, birth: &PodStartup, top: i32) -> i32 {
    let across = if canvas.narrow { 3 } else { birth.steps.len().clamp(1, 7) };
    let mut y =
        canvas.lines("", (canvas.page.x + 2, top + 22), canvas.page.w - 4, &birth.summary) - 8;
    let steps: Vec<_> = birth.steps.iter().enumerate().collect();
    for row in steps.chunks(across) {
        for ((place, (_, name)), cell) in row.iter().zip(canvas.page.row(y, 26).columns(across, 6))
        {
            let tone = match place.cmp(&birth.done) {
                std::cmp::Ordering::Less => Tone::Plain,
                std::cmp::Ordering::Equal if birth.is_stuck => Tone::Warning,
                std::cmp::Ordering::Equal => Tone::Coming,
                std::cmp::Ordering::Greater => Tone::Off,
            };
            canvas.open(tone, None);
            tile(canvas, cell, tone, [name, ""]);
            if tone == Tone::Plain {
                canvas.tick("pen", (cell.x + 10, cell.y + 13));
            }
            canvas.close();
        }
        y += 31;
    }
    y - 5
}

/// The requests from the clients up to each node, below `top`; gives where they end.
pub(super) fn requests(
    canvas: &mut Canvas,
    cluster: &ClusterPicture,
    columns: &[Rect],
    top: i32,
) -> i32 {
    let Some(customers) = cluster.customers else { return top };
    let (lang, page) = (canvas.lang, canvas.page);
    let band = page.row(top + 46, 50 + 20 * int(cluster.routes.len().min(3)));
    for (node, column) in cluster.nodes().zip(columns).filter(|(node, _)| node.answers.all() > 0) {
        let (x, is_lost) = (column.middle(), node.answers.lost > 0);
        let from = page.middle() + (x - page.middle()) / 3;
        let way =
            format!("M{from} {}C{from} {} {x} {} {x} {}", band.y, top + 18, top + 34, top + 4);
        canvas.open(if is_lost { Tone::Lost } else { Tone::Well }, None);
        canvas.path("flow", &way);
        if is_lost {
            canvas.circle("box", (x, top + 13), 10);
            canvas.cross("pen", (x, top + 13), 4);
        }
        canvas.close();
    }
    canvas.rect("band", band);
    let rate = Label::Rate.fill(lang, &[("rate", number_format::rate(lang, customers.rate))]);
    let words = if canvas.narrow { 170 } else { 220 };
    let title = format!("{} · {rate}", Label::Customers.text(lang));
    canvas.text("", (band.x + 8, band.y + 20), words, &title);
    let lost = Label::Lost.fill(lang, &[("count", number_format::count(lang, customers.lost))]);
    canvas.open(if customers.lost > 0 { Tone::Lost } else { Tone::Plain }, None);
    canvas.text(
        if customers.lost > 0 { "s c" } else { "q" },
        (band.x + 8, band.y + 39),
        words,
        &lost,
    );
    canvas.close();
    history(canvas, cluster, Rect::new(band.x + words + 16, band.y + 6, band.w - words - 24, 38));
    for (row, own) in (0..).zip(cluster.routes.iter().take(3)) {
        route(canvas, own, band.inset(8).row(band.y + 46 + 20 * row, 20));
    }
    band.bottom()
}

/// The last seconds: answered requests stand on the axis, lost ones hang below it.
fn history(canvas: &mut Canvas, cluster: &ClusterPicture, place: Rect) {
    let axis = place.y + 22;
    let most = usize::try_from(place.w / 6).unwrap_or(0);
    // The present second is not over.
    let seconds: Vec<_> = cluster.seconds.iter().rev().skip(1).take(most).collect();
    let peak = u64::from(seconds.iter().map(|own| own.all()).max().unwrap_or(0));
    for (tone, way) in [(Tone::Well, -22), (Tone::Lost, 16)] {
        let bar = |(back, own): (i32, &&crate::observe::Answers)| {
            let count = if tone == Tone::Lost { own.lost } else { own.served };
            let h = share(way, u64::from(count), peak).max(2) * i32::signum(way);
            (count > 0).then(|| format!("M{} {axis}v{h}", place.right() - 3 - 6 * back))
        };
        let bars: String = (0..).zip(&seconds).filter_map(bar).collect();
        if !bars.is_empty() {
            canvas.open(tone, None);
            canvas.path("bars", &bars);
            canvas.close();
        }
    }
    canvas.line("wire", (place.x, axis), (place.right(), axis));
}

/// One client, and whether its requests arrive.
fn route(canvas: &mut Canvas, route: &ClientRoute, place: Rect) {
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
        (ElementState::Well | ElementState::Idle | ElementState::Starting, _) => {
            LayerLabel::Served.text(lang).to_owned()
        }
    };
    let way = if canvas.narrow { String::new() } else { format!(" → {}", hops.join(" → ")) };
    let tone = Tone::of(route.state);
    canvas.open(tone, None);
    canvas.sign(tone, (place.x + 5, place.y + 9));
    let text = format!("{}{way}: {state}", client_name(lang, &route.name));
    let class = if route.state >= ElementState::Degraded { "c" } else { "q" };
    canvas.text(class, (place.x + 16, place.y + 13), place.w - 16, &text);
    canvas.close();
}
