//! A request on its way through authentication, authorization and admission to etcd.

use crate::dashboard::flow_diagram_model::{FlowStage, StageOutcome};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::texts::Key as _;
use crate::texts::dashboard::views::api_requests::RequestWords;
use crate::texts::dashboard::views::flow_diagrams::Guards;
use crate::texts::figures::FigureLabel as W;

use super::canvas::{Canvas, Point, Rect, Tone, int};
use super::text_fit::{LINE, wrapped};
use super::{Drawn, Kind, Spec};

pub(super) const KIND: Kind = Kind {
    name: "request",
    view: "request",
    fits: |plan| plan.by_hand.is_none() && plan.cluster.nodes.len() <= 10,
    draw,
};

/// The most lines of the server's answer.
const ANSWER_LINES: usize = 6;

fn draw(canvas: &mut Canvas, scene: &ViewContext<'_>, _: &Spec) -> Drawn {
    let (lang, page) = (canvas.lang, canvas.page);
    let Some((call, diagram)) = figure_models::last_user_call(scene) else {
        let head = Headline { says: W::NoRequest.text(lang).to_owned(), ..Headline::default() };
        return Drawn { height: canvas.reserve(200), text: vec![head.says.clone()], head };
    };
    let count = diagram.stations.len();
    let places: Vec<(Rect, Point)> = if canvas.narrow {
        let row = |place| Rect::new(page.x + 58, page.y + place * 84, page.w - 58, 76);
        (0..int(count)).map(row).map(|own| (own, (page.x + 24, own.y + 38))).collect()
    } else {
        page.row(page.y + 66, 122).columns(count, 8).map(|own| (own, (own.middle(), 32))).collect()
    };
    let stop = diagram.stations.iter().position(|own| own.passing == StageOutcome::Stops);
    let point = |place: usize| places.get(place).map_or((0, 0), |own| own.1);
    let (start, end) = (point(0), point(stop.unwrap_or(count.saturating_sub(1))));
    canvas.line("gap", start, point(count.saturating_sub(1)));
    canvas.open(Tone::Well, None);
    canvas.line("road", start, end);
    canvas.close();
    for (own, (place, point)) in diagram.stations.iter().zip(&places) {
        station(canvas, own, *place, *point);
    }
    let halt = if canvas.narrow { (end.0, end.1 - 36) } else { (end.0 - 42, end.1) };
    canvas.open_moving(Tone::Well, &format!("call@{}", call.at.as_nanos()), start, halt);
    canvas.path("box", "M-13-9h26v18h-26zl13 10 13-10");
    canvas.close();
    let mut y = places.last().map_or(0, |(own, _)| own.bottom());
    let mut text: Vec<String> = diagram.stations.iter().map(FlowStage::said).collect();
    if let Some((_, said)) = &call.note.refused {
        let lines = wrapped(said, page.w - 16);
        let place = page.row(y + 8, 12 + LINE * int(lines.len().min(ANSWER_LINES)));
        canvas.rect("band", place);
        for (row, line) in (1..).zip(lines.iter().take(ANSWER_LINES)) {
            canvas.text("", (place.x + 8, place.y + 2 + row * LINE), place.w - 16, line);
        }
        y = place.bottom();
        text.push(said.to_string());
    }
    let says =
        diagram.says.letters().trim_start_matches(|it: char| !it.is_alphanumeric()).to_owned();
    Drawn { height: canvas.reserve(y), head: Headline { says, ..Headline::default() }, text }
}

/// A stop on the way. A click on one of the three checks presses the switch of its name, if there is one.
fn station(canvas: &mut Canvas, station: &FlowStage, place: Rect, (x, y): Point) {
    let lang = canvas.lang;
    let checks = [
        (Guards::Who.text(lang), "authentication", W::Authentication),
        (Guards::May.text(lang), "authorization", W::Authorization),
        (RequestWords::Admission.text(lang), "admission", W::Admission),
    ];
    let check = checks.into_iter().find(|(name, ..)| *name == station.name);
    let offered = check.and_then(|(_, key, _)| canvas.breaks.iter().find(|own| own.key == key));
    let tone = match station.passing {
        StageOutcome::Plain => Tone::Plain,
        StageOutcome::Passes => Tone::Well,
        StageOutcome::Holds => Tone::Warning,
        StageOutcome::Stops => Tone::Lost,
        StageOutcome::Skipped | StageOutcome::Unreached => Tone::Off,
    };
    canvas.open(tone, offered.cloned());
    canvas.circle("box", (x, y), 20);
    match station.passing {
        StageOutcome::Passes => canvas.tick("pen", (x, y)),
        StageOutcome::Stops => canvas.cross("strike", (x, y), 8),
        StageOutcome::Plain => canvas
            .path("pen", &format!("M{} {}a9 9 0 0 1 18 0m-9-11a4 4 0 1 1 .1 0", x - 9, y + 10)),
        StageOutcome::Holds | StageOutcome::Skipped | StageOutcome::Unreached => {
            canvas.sign(tone, (x, y))
        }
    }
    canvas.rect("box", place);
    let (left, most) = (place.x + 7, place.w - 14);
    let question = check.map_or("", |(.., own)| own.text(lang));
    let title = check.map_or(station.name.as_str(), |(_, key, _)| {
        if lang == crate::texts::Lang::En { key } else { station.name.as_str() }
    });
    let class = if matches!(tone, Tone::Plain | Tone::Off) { "" } else { "s c" };
    let baseline = if canvas.narrow {
        canvas.text("s", (left, place.y + 19), most / 2, title);
        canvas.text("e q", (left + most, place.y + 19), most / 2, question);
        place.y + 37
    } else {
        canvas.text("s", (left, place.y + 19), most, title);
        canvas.text("q", (left, place.y + 36), most, question);
        place.y + 60
    };
    canvas.text(class, (left, baseline), most, &station.word);
    let more = wrapped(&station.more.join(" "), most);
    for (row, line) in (1..).zip(more.iter().take(if canvas.narrow { 2 } else { 3 })) {
        canvas.text("", (left, baseline + row * LINE), most, line);
    }
    canvas.close();
}
