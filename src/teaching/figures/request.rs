//! Draws a request's path through authentication, authorization and admission to etcd.

use crate::dashboard::flow_diagram_model::{FlowStage, StageOutcome};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::api_requests::RequestViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::AccessControlFlowText;
use crate::ui_texts::figures::FigureLabel;

use super::canvas::{Point, Rect, StatusColor, SvgCanvas, to_i32};
use super::text_fit::{LINE_HEIGHT, wrap_text};
use super::{DrawResult, FigureKind, FigureSpec};

pub(super) const KIND: FigureKind = FigureKind {
    name: "request",
    view: "request",
    fits: |plan| plan.manual_deployment.is_none() && plan.cluster.nodes.len() <= 10,
    draw,
};

const MAX_RESPONSE_LINES: usize = 6;
const NARROW_DETAIL_LINES: usize = 2;

fn draw(canvas: &mut SvgCanvas, cx: &ViewContext<'_>, _: &FigureSpec) -> DrawResult {
    let (lang, page) = (canvas.lang, canvas.page);
    let Some((call, diagram)) = figure_models::last_user_call(cx) else {
        let head =
            Headline { says: FigureLabel::NoRequest.text(lang).to_owned(), ..Headline::default() };
        return DrawResult {
            height: canvas.reserve_height(200),
            text: vec![head.says.clone()],
            head,
        };
    };
    let count = diagram.stations.len();
    let layout: Vec<(Rect, Point)> = if canvas.narrow {
        stack_stages(&diagram.stations, page)
    } else {
        page.with_y_and_height(page.y + 66, 122)
            .columns(count, 8)
            .map(|rect| (rect, (rect.center_x(), 32)))
            .collect()
    };
    let stop = diagram.stations.iter().position(|stage| stage.passing == StageOutcome::Stops);
    let point = |index: usize| layout.get(index).map_or((0, 0), |entry| entry.1);
    let (start, end) = (point(0), point(stop.unwrap_or(count.saturating_sub(1))));
    canvas.draw_line("gap", start, point(count.saturating_sub(1)));
    canvas.open_group(StatusColor::Healthy, None);
    canvas.draw_line("road", start, end);
    canvas.close_group();
    for (step, (rect, point)) in diagram.stations.iter().zip(&layout) {
        draw_stage(canvas, step, *rect, *point);
    }
    let halt = if canvas.narrow { (end.0, end.1 - 23) } else { (end.0 - 42, end.1) };
    canvas.open_animated_group(
        StatusColor::Healthy,
        &format!("call@{}", call.at.as_nanos()),
        start,
        halt,
    );
    canvas.draw_path("box", "M-13-9h26v18h-26zl13 10 13-10");
    canvas.close_group();
    let mut y = layout.last().map_or(0, |(rect, _)| rect.bottom());
    let mut text: Vec<String> = diagram.stations.iter().map(FlowStage::said).collect();
    if let Some((_, message)) = &call.note.refused {
        let lines = wrap_text(message, page.w - 16);
        let rect = page.with_y_and_height(
            y + 8,
            12 + LINE_HEIGHT * to_i32(lines.len().min(MAX_RESPONSE_LINES)),
        );
        canvas.draw_rect("band", rect);
        for (row, line) in (1..).zip(lines.iter().take(MAX_RESPONSE_LINES)) {
            canvas.draw_text("", (rect.x + 8, rect.y + 2 + row * LINE_HEIGHT), rect.w - 16, line);
        }
        y = rect.bottom();
        text.push(message.to_string());
    }
    let headline =
        diagram.says.letters().trim_start_matches(|ch: char| !ch.is_alphanumeric()).to_owned();
    DrawResult {
        height: canvas.reserve_height(y),
        head: Headline { says: headline, ..Headline::default() },
        text,
    }
}

/// Stacks a request's processing stages vertically for a phone, with each box only as tall as its text.
/// Returns each stage's box and the centre of its icon.
fn stack_stages(stages: &[FlowStage], page: Rect) -> Vec<(Rect, Point)> {
    let (mut y, w) = (page.y, page.w - 36);
    let next_row = |stage: &FlowStage| {
        let lines = wrap_text(&stage.more.join(" "), w - 14).len().min(NARROW_DETAIL_LINES);
        let rect = Rect::new(page.x + 36, y, w, 43 + LINE_HEIGHT * to_i32(lines));
        y = rect.bottom() + 3;
        (rect, (page.x + 15, rect.y + rect.h / 2))
    };
    stages.iter().map(next_row).collect()
}

/// Draws one request stage. Clicking authentication, authorization or admission triggers the fault toggle of
/// the same name, if any.
fn draw_stage(canvas: &mut SvgCanvas, stage: &FlowStage, rect: Rect, (x, y): Point) {
    let lang = canvas.lang;
    let checks = [
        (AccessControlFlowText::Who.text(lang), "authentication", FigureLabel::Authentication),
        (AccessControlFlowText::May.text(lang), "authorization", FigureLabel::Authorization),
        (RequestViewText::Admission.text(lang), "admission", FigureLabel::Admission),
    ];
    let check = checks.into_iter().find(|(name, ..)| *name == stage.name);
    let toggle =
        check.and_then(|(_, key, _)| canvas.toggles.iter().find(|toggle| toggle.key == key));
    let tone = match stage.passing {
        StageOutcome::Plain => StatusColor::Plain,
        StageOutcome::Passes => StatusColor::Healthy,
        StageOutcome::Holds => StatusColor::Warning,
        StageOutcome::Stops => StatusColor::Lost,
        StageOutcome::Skipped | StageOutcome::Unreached => StatusColor::Off,
    };
    canvas.open_group(tone, toggle.cloned());
    canvas.draw_circle("box", (x, y), if canvas.narrow { 14 } else { 20 });
    match stage.passing {
        StageOutcome::Passes => canvas.draw_check_mark("pen", (x, y)),
        StageOutcome::Stops => canvas.draw_cross("strike", (x, y), 6),
        StageOutcome::Plain => canvas.draw_path(
            "pen",
            &format!("M{} {}a9 9 0 0 1 18 0m-9-11a4 4 0 1 1 .1 0", x - 9, y + 10),
        ),
        StageOutcome::Holds | StageOutcome::Skipped | StageOutcome::Unreached => {
            canvas.draw_status_icon(tone, (x, y))
        }
    }
    canvas.draw_rect("box", rect);
    let (left, max_width) = (rect.x + 7, rect.w - 14);
    let question = check.map_or("", |(.., label)| label.text(lang));
    let title = check.map_or(stage.name.as_str(), |(_, key, _)| {
        if lang == crate::ui_texts::Lang::En { key } else { stage.name.as_str() }
    });
    let class = if matches!(tone, StatusColor::Plain | StatusColor::Off) { "" } else { "s c" };
    let baseline = if canvas.narrow {
        canvas.draw_text("s", (left, rect.y + 19), max_width / 2, title);
        canvas.draw_text("e q", (left + max_width, rect.y + 19), max_width / 2, question);
        rect.y + 37
    } else {
        canvas.draw_text("s", (left, rect.y + 19), max_width, title);
        canvas.draw_text("q", (left, rect.y + 36), max_width, question);
        rect.y + 60
    };
    canvas.draw_text(class, (left, baseline), max_width, &stage.word);
    let more = wrap_text(&stage.more.join(" "), max_width);
    for (row, line) in
        (1..).zip(more.iter().take(if canvas.narrow { NARROW_DETAIL_LINES } else { 3 }))
    {
        canvas.draw_text("", (left, baseline + row * LINE_HEIGHT), max_width, line);
    }
    canvas.close_group();
}
