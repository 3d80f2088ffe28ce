//! Renders a static diagram of the cluster at a given time in a run, using the page's fonts and colors.
//!
//! The picture is HTML, so it adapts to narrow screens and needs no alternative text.
//!
//! The `figures` package also renders the cluster, but is not used here. Its fixed-width SVG would not wrap
//! on a phone, and would enlarge pages that are already close to their size limit.

use std::fmt::Write as _;

use serde::Deserialize;

use crate::api::{Kind, Object, ObjectKey, Pod, Time};
use crate::cluster::{ActorRole, ClusterMachine};
pub(crate) use crate::course::scenario_translations::bookmark_name;
use crate::kernel::{ActorState, SimTime, Slot, Span};
use crate::observe::is_system_pod;
use crate::runner::{Run, host_containers};
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::book_pages::BookPageText;
use crate::ui_texts::{Key as _, Lang};

use super::dashboard_view_tables::{ViewTableSpec, render_tables};
use super::sequence_diagram::{SequenceDiagramSpec, find_message_times, render_diagram};
use crate::page_html::directive_expansion::escape;
use crate::page_html::interactive_widgets::render_figure_opening;
use crate::scenario_runs::scenario_measurements::{
    build_eventually_expectation, start_run, to_sim_time,
};

/// A static picture of one point in time.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Drawing")]
pub struct DrawingSpec {
    /// The id used in `{{#cizim …}}`.
    pub id: String,
    /// The figure's caption.
    pub title: String,
    /// The scenario.
    pub run: String,
    /// A time or the name of a bookmark.
    pub at: String,
    /// The content of the drawing.
    pub shows: DrawingKind,
    /// Strings that the surrounding text relies on. The build fails if the picture lacks one.
    pub says: Vec<String>,
}

/// The content of a drawing.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Drawn")]
pub enum DrawingKind {
    /// Machines with their pods and processes.
    Machines(MachineSelection),
    /// A sequence diagram of the messages up to the given time.
    Talk(SequenceDiagramSpec),
    /// The etcd keys with any of these prefixes.
    Keys(Vec<String>),
    /// Tables from a dashboard view.
    View(ViewTableSpec),
}

/// Selects the machines to draw.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[serde(rename = "Machines")]
pub struct MachineSelection {
    /// The machine names. Default: all workers.
    pub named: Vec<String>,
    /// Whether to include the Kubernetes components.
    pub processes: bool,
}

/// The index of the STATUS column in `kubectl get` for pods and for nodes.
const STATUS_COLUMNS: (usize, usize) = (2, 1);

/// Renders the picture as HTML.
///
/// Errors: the run cannot start, the time is never reached, or an expected string is missing.
pub fn draw(lang: Lang, plan: Plan, drawing: &DrawingSpec) -> Result<String, String> {
    record_drawing(plan, drawing, false).map(|picture| render_figure(lang, drawing, &picture))
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RecordedDrawing {
    /// The HTML in Turkish and in English.
    Html([String; 2]),
    /// The delivery times of a sequence diagram's messages.
    Arrows(Vec<SimTime>),
}

/// Runs the scenario of a drawing. A dashboard table needs one run per language.
pub(crate) fn record_drawing(
    plan: Plan,
    drawing: &DrawingSpec,
    with_english: bool,
) -> Result<RecordedDrawing, String> {
    let DrawingSpec { id, at, shows, says: expected, .. } = drawing;
    let with_context = |error: String| format!("`{id}` çizimi: {error}");
    let until = resolve_time(&plan, at).map_err(with_context)?;
    let render_with = |plan: Plan, show: &dyn Fn(&Run, Lang) -> String| {
        let mut run = start_run(plan, Vec::new())?;
        run.play_until(until);
        Ok(RecordedDrawing::Html([Lang::Tr, Lang::En].map(|lang| show(&run, lang))))
    };
    let picture = match shows {
        DrawingKind::Machines(spec) => {
            render_with(plan, &|run, lang| render_machines(run, spec, lang))
        }
        DrawingKind::Keys(prefixes) => {
            render_with(plan, &|run, lang| render_etcd_keys(run, prefixes, lang))
        }
        DrawingKind::Talk(spec) => start_run(plan, Vec::new())
            .and_then(|run| find_message_times(run, spec, until))
            .map(RecordedDrawing::Arrows),
        DrawingKind::View(view) => {
            render_tables(&plan, at, view, with_english).map(RecordedDrawing::Html)
        }
    };
    let picture = picture.map_err(with_context)?;
    let html = render_body(Lang::Tr, drawing, &picture);
    match expected.iter().find(|text| !html.contains(&escape(text))) {
        Some(missing) => Err(with_context(format!("“{missing}” görünmüyor"))),
        None => Ok(picture),
    }
}

fn render_body(lang: Lang, drawing: &DrawingSpec, picture: &RecordedDrawing) -> String {
    match (picture, &drawing.shows) {
        (RecordedDrawing::Html([turkish, english]), _) => {
            if lang == Lang::En { english } else { turkish }.clone()
        }
        (RecordedDrawing::Arrows(times), DrawingKind::Talk(diagram)) => {
            render_diagram(lang, diagram, times)
        }
        (RecordedDrawing::Arrows(_), _) => String::new(),
    }
}

/// Renders a drawing as a figure. The drawing's texts must be in `lang`.
pub(crate) fn render_figure(
    lang: Lang,
    drawing: &DrawingSpec,
    picture: &RecordedDrawing,
) -> String {
    let attributes =
        format!(" data-run=\"{}\" data-at=\"{}\"", escape(&drawing.run), escape(&drawing.at));
    let at = bookmark_name(lang, &drawing.at);
    let at = if at.contains(' ') { format!("\"{at}\"") } else { at };
    format!(
        "{}{}\n<p class=\"kaynak\">{}</p></figure>\n\n",
        render_figure_opening(("cizim", &drawing.id), &attributes, &drawing.title),
        render_body(lang, drawing, picture),
        BookPageText::OpenIt.fill(lang, &[("args", escape(&format!("{} --at {at}", drawing.run)))])
    )
}

/// Resolves a time literal or a bookmark name.
fn resolve_time(plan: &Plan, at: &str) -> Result<SimTime, String> {
    let Some(number) = plan.bookmarks.iter().position(|bookmark| bookmark.name.value == at) else {
        return at
            .parse()
            .map(to_sim_time)
            .map_err(|_| format!("`{at}` ne bir an ne de bir yer imi"));
    };
    // Conditional bookmarks are only evaluated when the run evaluates an expectation.
    let first = plan.bookmarks[number].first.iter();
    let first = first
        .map(|first| build_eventually_expectation(&first.value, Duration::default()))
        .collect();
    let mut run = start_run(plan.clone(), first)?;
    while !run.is_over() && !run.bookmarks().contains_key(&number) {
        run.play_until(run.now() + Span::secs(5));
    }
    let reached = run.bookmarks().get(&number).copied();
    let reached = reached.or_else(|| run.finish().bookmarks.get(&number).copied());
    reached.ok_or_else(|| format!("`{at}` anı hiç gelmedi"))
}

fn render_machines(run: &Run, spec: &MachineSelection, lang: Lang) -> String {
    let directory = run.sim().world().directory();
    let has_role = |machine: &ClusterMachine, predicate: fn(ActorRole) -> bool| {
        machine.slots.iter().any(|slot| directory.role(*slot).is_some_and(predicate))
    };
    let is_selected = |machine: &&ClusterMachine| match spec.named.as_slice() {
        [] => {
            has_role(machine, |role| matches!(role, ActorRole::Runtime(_)))
                && !has_role(machine, |role| matches!(role, ActorRole::ApiServer(_)))
        }
        named => named.iter().any(|name| machine.name == name.as_str()),
    };
    let mut out = String::from("<div class=\"makineler\">");
    for machine in directory.machines().iter().filter(is_selected) {
        let name = machine.name.as_str();
        let node = run
            .seen()
            .and_then(|observation| observation.model.get(Kind::Node, &ObjectKey::new("", name)));
        let reported = node.map(|node| status_cell(node, STATUS_COLUMNS.1)).unwrap_or_default();
        let is_off = machine.slots.iter().all(|slot| run.sim().state(*slot) == ActorState::Crashed);
        let power_state = if is_off {
            format!(" · {}", BookPageText::MachineOff.text(lang))
        } else {
            String::new()
        };
        let mut items = render_pods(run, name, lang);
        if spec.processes {
            items.extend(machine.slots.iter().filter_map(|slot| render_process(run, *slot, lang)));
        }
        let list = if items.is_empty() { items } else { format!("<ul>{items}</ul>") };
        // Writing to a String cannot fail.
        let _ =
            write!(out, "<div><p><b>{}</b> {reported}{power_state}</p>{list}</div>", escape(name));
    }
    let waiting = render_pods(run, "", lang);
    if !waiting.is_empty() {
        let _ = write!(
            out,
            "<div><p><b>{}</b></p><ul>{waiting}</ul></div>",
            BookPageText::NoNode.text(lang)
        );
    }
    out + "</div>"
}

fn status_cell(object: &Object, column: usize) -> String {
    escape(object.cells(Time::default()).get(column).map_or("", String::as_str))
}

/// Lists a node's pods, or a machine's containers in a scenario without Kubernetes.
fn render_pods(run: &Run, node: &str, lang: Lang) -> String {
    let (runs, stopped) = (BookPageText::Runs.text(lang), BookPageText::Stopped.text(lang));
    let item = |name: &str, state: &str| {
        let tone = match state {
            _ if state == "Running" || state == runs => "iyi",
            "Pending" | "ContainerCreating" => "bekler",
            "Terminating" => "bos",
            _ => "kotu",
        };
        format!("<li class=\"{tone}\">{} <i>{state}</i></li>", escape(name))
    };
    if let Some(manual) = &run.plan().manual_deployment {
        let down = host_containers(run, node).down;
        let containers = manual.containers.iter().filter(|container| container.machine == node);
        let state = |name| if down.contains(name) { stopped } else { runs };
        return containers.map(|container| item(&container.name, state(&container.name))).collect();
    }
    let is_on_node = |object: &&Object| {
        object.as_kind::<Pod>().is_some_and(|pod| pod.spec.node_name == node && !is_system_pod(pod))
    };
    let pods = run.seen().into_iter().flat_map(|observation| observation.model.all(Kind::Pod));
    pods.filter(is_on_node)
        .map(|pod| item(&pod.meta().name, &status_cell(pod, STATUS_COLUMNS.0)))
        .collect()
}

/// Renders a Kubernetes component under the name that the book uses.
fn render_process(run: &Run, slot: Slot, lang: Lang) -> Option<String> {
    let name = match run.sim().world().directory().role(slot)? {
        ActorRole::ApiServer(_) => BookPageText::ApiServer.text(lang),
        ActorRole::Etcd(_) => "etcd",
        ActorRole::Scheduler(_) => BookPageText::Scheduler.text(lang),
        ActorRole::Controllers(_) => BookPageText::Controllers.text(lang),
        ActorRole::Kubelet(_) => "kubelet",
        ActorRole::Runtime(_) => BookPageText::Runtime.text(lang),
        ActorRole::Proxy(_) => "kube-proxy",
        ActorRole::Kubectl
        | ActorRole::Balancer
        | ActorRole::Metrics
        | ActorRole::Traffic(_)
        | ActorRole::Autoscaler
        | ActorRole::Authorizer
        | ActorRole::Cloud => return None,
    };
    let state = if run.sim().state(slot) == ActorState::Running {
        String::new()
    } else {
        format!(" <i>{}</i>", BookPageText::Stopped.text(lang))
    };
    Some(format!("<li class=\"surec\">{name}{state}</li>"))
}

fn render_etcd_keys(run: &Run, prefixes: &[String], lang: Lang) -> String {
    let mut out = format!(
        "<table><thead><tr><th scope=\"col\">{}</th><th scope=\"col\">{}</th></tr></thead><tbody>",
        BookPageText::EtcdKey.text(lang),
        BookPageText::Revision.text(lang)
    );
    for pair in prefixes.iter().flat_map(|prefix| run.sim().world().stored_pairs(prefix)) {
        let key = escape(&pair.key).replace('/', "/<wbr>");
        let _ = write!(out, "<tr><td>{key}</td><td>{}</td></tr>", pair.mod_revision);
    }
    out + "</tbody></table>"
}
