//! Renders a live figure as HTML that is readable without JavaScript. The workbench animates the figure.

use std::fmt::Write as _;

use serde_json::json;

use crate::ui_texts::figures::FigureControlLabel;
use crate::ui_texts::{Key as _, Lang};

use super::figure_stills::{FigureStill, LiveFigureSpec, StillsByLanguage};
use crate::page_html::directive_expansion::escape;

/// Marks a figure that is a step, in which the student acts.
const STEP_ATTRIBUTE: &str = " data-script=\"cut\"";

/// Renders a figure with its HTML caption. `body` is `None` if the scenarios were not run.
pub(crate) fn render_figure(
    id: &str,
    caption: &str,
    body: Option<&String>,
    is_step: bool,
) -> String {
    let (id, caption) = (escape(id), caption.replace('\n', " "));
    let Some(body) = body else { return format!("<span id=\"sekil-{id}\"></span>") };
    let script = if is_step { STEP_ATTRIBUTE } else { "" };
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

/// Removes the parts of a page's figures that the workbench beside the text replaces, so that the page stays within
/// its size limit. These are the playback controls, the keys of the parts that can be clicked, and the still image of
/// a step, in which nothing has happened yet.
#[cfg(feature = "book")]
pub(crate) fn for_workbench(page: &str) -> String {
    let mut out = String::with_capacity(page.len());
    for part in page.split_inclusive("</figure>") {
        let start = part.find("<figure class=\"sekil\"").unwrap_or(part.len());
        let (before, figure) = part.split_at(start);
        let mut figure = figure.to_owned();
        remove_between(&mut figure, "<div class=\"transport\"", "</a></p>");
        if figure.contains(STEP_ATTRIBUTE) && !figure.contains("\"stills loop\"") {
            remove_between(&mut figure, "<div class=\"picture\"", "</div>");
            remove_between(&mut figure, "<div class=\"still main\"", "</div>");
        }
        while remove_between(&mut figure, " data-b=\"", "\"").is_some() {}
        out.extend([before, &figure]);
    }
    out
}

/// Removes the first `opening`, the next `closing` and the text between them.
#[cfg(feature = "book")]
fn remove_between(html: &mut String, opening: &str, closing: &str) -> Option<()> {
    let start = html.find(opening)?;
    let length = html[start + opening.len()..].find(closing)?;
    html.replace_range(start..start + opening.len() + length + closing.len(), "");
    Some(())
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

#[cfg(all(test, feature = "book"))]
mod tests {
    use super::*;

    #[test]
    fn only_a_step_loses_its_still_beside_the_workbench() {
        let still =
            "<div class=\"still main\"><div class=\"picture\"><g data-b=\"n1\"></g></div>\n</div>";
        let figure = |still: &str, is_step| {
            render_figure("a", "b", Some(&format!("<div>{still}</div>")), is_step)
        };
        let page = figure(still, true) + &figure(still, false);
        let kept = still.replace(" data-b=\"n1\"", "");
        assert_eq!(for_workbench(&page), figure("", true) + &figure(&kept, false));
    }
}
