//! Renders figures of a run that the caller owns, such as the run in the browser's workbench.

use crate::dashboard::fault_toggles::{applied_steps, switch_toggle};
use crate::dashboard::picture::{LayerKind, Picture};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::figure_models;
use crate::kernel::SimTime;
use crate::scenario::plan::Plan;

use super::canvas::SvgCanvas;
use super::player::{FigureFrame, RenderOptions, format_clock};
use super::{FigureKind, FigureSpec, KINDS, map, parts};

/// The maximum number of nodes on the map. With more nodes, their names do not fit on a phone.
const MAP_NODES_MAX: usize = 6;

/// Looks up a figure kind by its own name or by the name of the matching dashboard view. Returns `None` if
/// there is no such kind, or if it cannot show the scenario in `plan`.
pub fn suitable_kind(name: &str, plan: &Plan) -> Option<&'static str> {
    let kind = KINDS.iter().find(|kind| kind.name == name || kind.view == name)?;
    let is_map = kind.name == map::KIND.name && !plan.is_etcd_alone();
    (is_map || (kind.fits)(plan)).then_some(kind.name)
}

/// Renders the state at the timeline cursor. If the cluster is too large, only the headline and the
/// description are returned.
pub fn draw_live(cx: &ViewContext<'_>, spec: &FigureSpec, view: RenderOptions) -> FigureFrame {
    let kind = spec.resolve_kind(cx.lang).unwrap_or(&map::KIND);
    if (kind.fits)(cx.run.plan()) {
        return draw_frame(kind, cx, spec, view);
    }
    let cluster = figure_models::cluster_model(cx, LayerKind::Machines);
    if cluster.is_some_and(|cluster| (1..=MAP_NODES_MAX).contains(&cluster.nodes().count())) {
        return draw_frame(&map::KIND, cx, spec, view);
    }
    let text_only = FigureKind {
        draw: |_, cx, _| {
            let cluster = figure_models::cluster_model(cx, LayerKind::Machines).map(Box::new);
            cluster
                .map(|cluster| parts::describe_picture(Picture::Cluster(cluster), 0, cx.lang))
                .unwrap_or_default()
        },
        ..map::KIND
    };
    FigureFrame { svg: String::new(), ..draw_frame(&text_only, cx, spec, view) }
}

/// Renders one frame of a figure. The frame's `link` field is left empty.
pub(super) fn draw_frame(
    kind: &FigureKind,
    cx: &ViewContext<'_>,
    spec: &FigureSpec,
    view: RenderOptions,
) -> FigureFrame {
    let mut canvas = SvgCanvas::new(view, applied_steps(cx.run));
    for switch in &spec.switches {
        canvas.add_toggle(switch_toggle(switch, &canvas.applied_steps));
    }
    let drawn = (kind.draw)(&mut canvas, cx, spec);
    FigureFrame {
        reserved_height: canvas.reserved_height,
        toggles: std::mem::take(&mut canvas.toggles),
        svg: canvas.finish(drawn.height),
        headline: drawn.head.says,
        detail: drawn.head.more,
        text: join_sentences(&drawn.text),
        clock: format_clock(cx.lang, cx.run.now().since(SimTime::ZERO), spec),
        link: String::new(),
    }
}

/// Joins sentences, with a full stop after each but the last that has no closing punctuation.
fn join_sentences(sentences: &[String]) -> String {
    let mut text = String::new();
    for sentence in sentences {
        if !text.is_empty() {
            text.push_str(if text.ends_with(['.', ':']) { " " } else { ". " });
        }
        text.push_str(sentence);
    }
    text
}
