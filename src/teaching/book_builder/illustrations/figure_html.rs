//! Renders a live figure as HTML that is readable without JavaScript. The workbench animates the figure.

use std::fmt::Write as _;

use serde_json::json;

use crate::ui_texts::figures::FigureControlLabel;
use crate::ui_texts::{Key as _, Lang};

use super::figure_stills::{FigureStill, LiveFigureSpec, StillsByLanguage};
use crate::page_html::directive_expansion::escape;

/// Renders a figure with its HTML caption. `body` is `None` if the scenarios were not run.
pub(crate) fn render_figure(
    id: &str,
    caption: &str,
    body: Option<&String>,
    is_step: bool,
) -> String {
    let (id, caption) = (escape(id), caption.replace('\n', " "));
    let Some(body) = body else { return format!("<span id=\"sekil-{id}\"></span>") };
    let script = if is_step { " data-script=\"cut\"" } else { "" };
    format!(
        "\n\n<figure class=\"sekil\" id=\"sekil-{id}\" aria-labelledby=\"ad-sekil-{id}\"{script}>{body}\
         <figcaption id=\"ad-sekil-{id}\">{caption}</figcaption></figure>\n\n"
    )
}

/// Renders a figure's still images and controls. The controls replace the figure with the workbench.
pub(crate) fn render_body(
    lang: Lang,
    figure: &LiveFigureSpec,
    stills: &StillsByLanguage,
) -> String {
    let (previews, stills): (Vec<&FigureStill>, Vec<&FigureStill>) =
        stills[usize::from(lang == Lang::En)].iter().partition(|still| still.is_preview);
    let at = figure.still.0.as_millis();
    let state = json!({ "spec": figure.spec(), "at": at, "actions": figure.actions(), "preview": figure.preview });
    let mut out = String::new();
    if stills.len() > 1 {
        let pause = FigureControlLabel::Pause.text(lang);
        // Writing to a String cannot fail.
        let _ = write!(out, "<label class=\"hold\"><input type=\"checkbox\"> {pause}</label>");
    }
    let class = if stills.len() > 1 { "stills loop" } else { "stills" };
    let _ = write!(out, "<div class=\"{class}\" data-figure=\"{}\">", escape(&state.to_string()));
    out.extend(stills.iter().map(|still| render_still(still, still.at == at)));
    out.push_str("</div>");
    out.extend(
        previews.iter().map(|still| format!("<template>{}</template>", render_still(still, true))),
    );
    out.extend(
        stills
            .iter()
            .find(|still| still.at == at)
            .map(|still| render_controls(lang, figure, still)),
    );
    out
}

/// Renders a still image of a figure. Only the main image is printed and exposed to screen readers.
fn render_still(FigureStill { at, wide, narrow, .. }: &FigureStill, is_main: bool) -> String {
    let class = if is_main { "still main\"" } else { "still\" aria-hidden=\"true\"" };
    let [headline, more, clock, text] =
        [&wide.headline, &wide.detail, &wide.clock, &wide.text].map(|text| escape(text));
    format!(
        "<div class=\"{class} data-at=\"{at}\"><p class=\"head\"><span class=\"clock\">{clock}</span> \
         <b>{headline}</b> <span class=\"more\">{more}</span></p>\
         <div class=\"picture\" role=\"img\" aria-label=\"{text}\">{}{}</div></div>",
        wide.svg, narrow.svg
    )
}

fn render_controls(
    lang: Lang,
    figure: &LiveFigureSpec,
    FigureStill { at, wide, .. }: &FigureStill,
) -> String {
    let [play_label, time, open, no_engine] = [
        FigureControlLabel::Play,
        FigureControlLabel::Time,
        FigureControlLabel::Open,
        FigureControlLabel::NoEngine,
    ]
    .map(|label| label.text(lang));
    let spec = figure.spec();
    let mut out = String::from("<div class=\"controls\" hidden><div class=\"breaks\">");
    for key in &figure.buttons {
        // The still images were rendered before the switch labels were translated.
        let custom =
            figure.switches.iter().find(|switch| switch.id == *key).map(|switch| &switch.say);
        let offered = wide.toggles.iter().find(|action| action.key == *key);
        let label = custom.or(offered.map(|action| &action.label)).map_or("", String::as_str);
        let class =
            if offered.is_some_and(|action| action.repairs) { "button" } else { "button danger" };
        let _ = write!(
            out,
            "<button class=\"{class}\" data-b=\"{}\">{}</button>",
            escape(key),
            escape(label)
        );
    }
    let _ = write!(
        out,
        "</div><div class=\"transport\"><button class=\"button play\">▶ {play_label}</button>\
         <input type=\"range\" aria-label=\"{time}\" min=\"{}\" max=\"{}\" value=\"{at}\">\
         </div><p class=\"foot\">\
         <a class=\"button plain\" href=\"dashboard.html#{}\">{open}</a></p></div>\
         <p class=\"offline\">{no_engine} <code>prova dashboard {} --at {}</code></p>",
        spec.from,
        spec.until,
        escape(&wide.link),
        escape(&figure.run),
        figure.still.0
    );
    out
}
