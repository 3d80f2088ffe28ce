//! Detail pages of the network (Ağ) and API requests (İstek) views: a request's path, a Service's
//! DNS records, and an object before and after a call.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::flow_diagram_model::FlowDiagram;
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::{Replayed, replayed_explanation_blocks};
use crate::narration::client_names::client_name;
use crate::narration::explanation::Subject;
use crate::narration::request_network_path::{self, PathSection};
use crate::observe::RequestPath;
use crate::runner::differing_fields;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::api_requests::RequestViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::RequestFlowText;
use crate::ui_texts::network::RequestPathText;
use crate::wire::observer_notes::CallNote;

use crate::views::diagrams::client_request_diagram;
use crate::views::shared_helpers::{display_key, status_line, text_column};
use crate::views::traffic_state::CLIENT_IDLE_TIMEOUT;

/// The prefix of a link target that refers to a client's request diagram rather than to its table row.
pub(crate) const TARGET_PREFIX: &str = "way:";

/// Draws the most relevant request. Prefers active clients, then lost requests.
pub(crate) fn current_request_diagram(cx: &ViewContext<'_>) -> Option<FlowDiagram> {
    let clients = cx.seen.metrics.clients.keys().filter_map(|name| cx.seen.request_paths.of(name));
    let paths =
        clients.filter_map(|paths| client_request_diagram::select_displayed_request(cx, paths));
    let is_active = |path: &RequestPath| cx.run.now().since(path.at) <= CLIENT_IDLE_TIMEOUT;
    let path = paths.min_by_key(|path| (!is_active(path), path.end.lost.is_none()))?;
    let target = Some(Target::Named(format!("{TARGET_PREFIX}{}", path.end.client)));
    Some(FlowDiagram { target, ..client_request_diagram::request_diagram(cx, path) })
}

/// Shows a client's latest requests and the pods that served them. Returns `None` until a request has
/// completed.
pub(crate) fn client_page(cx: &ViewContext<'_>, target: &str) -> Option<Page> {
    let name = target.strip_prefix(TARGET_PREFIX).unwrap_or(target);
    let paths = cx.seen.request_paths.of(name)?;
    let target = Some(Target::Named(target.to_owned()));
    let diagram = FlowDiagram {
        target,
        ..client_request_diagram::request_diagram(
            cx,
            client_request_diagram::select_displayed_request(cx, paths)?,
        )
    };
    let sections = request_network_path::build_path_sections(paths, cx.seen, (cx.lang, cx.ascii));
    let blocks = std::iter::once(Block::Diagram(diagram))
        .chain(sections.into_iter().flat_map(section_blocks));
    Some(Page {
        title: Text::new(Role::Strong, client_name(cx.lang, name)),
        blocks: blocks.collect(),
    })
}

/// Explains the client's last lost request. If no request was lost, explains the state of the pod that served
/// the client.
pub(crate) fn explain_client(
    cx: &ViewContext<'_>,
    target: &str,
    replayed: Replayed<'_>,
) -> Option<Page> {
    let name = target.strip_prefix(TARGET_PREFIX).unwrap_or(target);
    let counts = cx.seen.metrics.clients.get(name)?;
    let paths = cx.seen.request_paths.of(name);
    let mut blocks = Vec::new();
    if counts.lost() == 0 {
        blocks.push(Block::Prose(vec![status_line(
            cx,
            Role::Good,
            RequestFlowText::NoneLost.text(cx.lang),
        )]));
        let pod = paths.and_then(|paths| paths.served.as_ref()?.end.pod.as_ref());
        if let Some(chain) =
            pod.and_then(|pod| crate::views::why::object_cause_chain(cx, Kind::Pod, pod))
        {
            let heading = Text::new(Role::Title, RequestFlowText::Answerer.text(cx.lang));
            blocks.extend([Block::Heading(heading), chain]);
        }
    } else {
        let lost = paths.and_then(|paths| paths.lost.as_deref());
        blocks.extend(
            lost.map(|path| {
                Block::Prose(vec![client_request_diagram::summarize_request(cx, path)])
            }),
        );
        // A card begins with its own sentence, so the last request follows it.
        let position = if cx.raw || cx.hides_answers { blocks.len() } else { 0 };
        let explanation = replayed_explanation_blocks(cx, &Subject::Client(name.into()), replayed);
        blocks.splice(position..position, explanation);
    }
    (!blocks.is_empty())
        .then(|| Page { title: Text::new(Role::Strong, client_name(cx.lang, name)), blocks })
}

pub(crate) fn dns_record_blocks(cx: &ViewContext<'_>, service: &ObjectKey) -> Vec<Block> {
    let ttl = cx.run.sim().world().dns_ttl();
    let records = cx.seen.model.records(service);
    let lines = records
        .iter()
        .map(|record| (record.name.clone(), request_network_path::format_dns_record(record, ttl)));
    let title = RequestPathText::Records.fill(cx.lang, &[("service", display_key(service))]);
    if records.is_empty() { Vec::new() } else { section_blocks((title, lines.collect())).into() }
}

pub(crate) fn changed_field_blocks(cx: &ViewContext<'_>, note: &CallNote) -> Vec<Block> {
    let Some((before, after)) = note.change.as_deref() else { return Vec::new() };
    let tr = |key: RequestViewText| key.text(cx.lang);
    let headers = match note.verb {
        "create" if note.part.is_empty() => [RequestViewText::Sent, RequestViewText::Stored],
        _ => [RequestViewText::Before, RequestViewText::After],
    };
    let headers = [RequestViewText::Field].into_iter().chain(headers);
    let columns = headers.map(|header| text_column(tr(header), SizeTier::Small, 14, 1)).collect();
    let rows = differing_fields(before, after).into_iter().map(|(path, old, new)| PageRow {
        cells: vec![Text::plain(path), Text::new(Role::Faint, old), Text::plain(new)],
        ..PageRow::default()
    });
    let table =
        Table { columns, rows: rows.collect(), empty: tr(RequestViewText::Ticks).to_owned() };
    vec![Block::Heading(Text::new(Role::Title, tr(RequestViewText::Change))), Block::Table(table)]
}

fn section_blocks((title, lines): PathSection) -> [Block; 2] {
    let pairs = lines.into_iter().map(|(label, text)| (label, Text::plain(text))).collect();
    [Block::Heading(Text::new(Role::Title, title)), Block::Pairs(pairs)]
}
