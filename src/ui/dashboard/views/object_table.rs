//! The layout and styling of object tables. The values come from the API's printer columns.

use crate::api::{
    EndpointSlice, Event, EventType, HorizontalPodAutoscaler, Kind, Node, Object, Service, Time,
};
use crate::dashboard::page_model::SizeTier::{Normal, Small, Wide};
use crate::dashboard::page_model::{Column, PageRow, Role, SizeTier, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::narration::fact_sentence;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::objects::ObjectViewText;

use super::shared_helpers::{
    display_key, format_age, format_ready_containers, linked_row, node_state, number_text,
    numeric_column, pod_state, restart_count, text_column,
};

use ColumnWidth::{Count, Fixed, Growing};

#[derive(Clone, Copy)]
enum ColumnWidth {
    /// A column that holds a right-aligned number.
    Count,
    /// The minimum width.
    Fixed(u16),
    /// A column that can grow. Holds its minimum width and its share of the unused space.
    Growing(u16, u16),
}

/// The columns between name and age, each with its name in the API, its translated heading and the
/// smallest screen that shows it. `None` for a kind that has the default columns of `kubectl get`.
#[expect(clippy::wildcard_enum_match_arm, reason = "all others are shown as kubectl shows them")]
fn column_layout(
    kind: Kind,
) -> Option<&'static [(&'static str, ObjectViewText, SizeTier, ColumnWidth)]> {
    Some(match kind {
        Kind::Pod => &[
            ("Ready", ObjectViewText::Ready, Small, Fixed(5)),
            ("Status", ObjectViewText::Status, Small, Fixed(12)),
            ("Restarts", ObjectViewText::Restarts, Wide, Count),
            ("Node", ObjectViewText::Node, Small, Fixed(6)),
            ("IP", ObjectViewText::Address, Wide, Fixed(12)),
        ],
        Kind::Deployment => &[
            ("Ready", ObjectViewText::Ready, Small, Fixed(5)),
            ("Up-to-date", ObjectViewText::UpToDate, Small, Count),
            ("Available", ObjectViewText::Available, Small, Count),
        ],
        Kind::ReplicaSet => &[
            ("Desired", ObjectViewText::Desired, Small, Count),
            ("Current", ObjectViewText::Current, Small, Count),
            ("Ready", ObjectViewText::Ready, Small, Count),
        ],
        Kind::Service => &[
            ("Type", ObjectViewText::Type, Normal, Fixed(9)),
            ("Cluster-IP", ObjectViewText::ClusterIp, Small, Fixed(12)),
            ("Port(s)", ObjectViewText::Ports, Normal, Growing(20, 1)),
        ],
        Kind::EndpointSlice => &[
            ("Ports", ObjectViewText::Ports, Normal, Fixed(5)),
            ("Endpoints", ObjectViewText::Endpoints, Small, Growing(16, 2)),
        ],
        Kind::Node => &[
            ("Status", ObjectViewText::Status, Small, Fixed(10)),
            ("Roles", ObjectViewText::Roles, Normal, Fixed(8)),
            ("Version", ObjectViewText::Version, Wide, Fixed(8)),
        ],
        Kind::HorizontalPodAutoscaler => &[
            ("Reference", ObjectViewText::Reference, Normal, Fixed(12)),
            ("Targets", ObjectViewText::Targets, Small, Fixed(9)),
            ("MinPods", ObjectViewText::Least, Normal, Count),
            ("MaxPods", ObjectViewText::Most, Normal, Count),
            ("Replicas", ObjectViewText::Replicas, Small, Count),
        ],
        Kind::Lease => &[
            ("Holder", ObjectViewText::Holder, Small, Fixed(12)),
            ("Renewed", ObjectViewText::Renewed, Small, Fixed(6)),
        ],
        Kind::ConfigMap | Kind::Secret => &[("Data", ObjectViewText::Data, Small, Count)],
        Kind::Namespace => &[("Status", ObjectViewText::Status, Small, Fixed(10))],
        Kind::Event => &[
            ("Last Seen", ObjectViewText::LastSeen, Small, Fixed(6)),
            ("Reason", ObjectViewText::Reason, Small, Fixed(12)),
            ("Message", ObjectViewText::Message, Small, Growing(16, 4)),
        ],
        _ => return None,
    })
}

pub(super) fn build_columns(cx: &ViewContext<'_>, kind: Kind) -> Vec<Column> {
    let mut columns = vec![text_column(ObjectViewText::Name.text(cx.lang), SizeTier::Small, 20, 2)];
    match column_layout(kind) {
        Some(layout) => columns.extend(layout.iter().map(|&(_, label, tier, width)| match width {
            Count => numeric_column(label.text(cx.lang), tier, 5),
            Fixed(min) => text_column(label.text(cx.lang), tier, min, 0),
            Growing(min, share) => text_column(label.text(cx.lang), tier, min, share),
        })),
        None => {
            columns.extend(extra_columns(kind).map(|(_, name)| text_column(name, Normal, 8, 1)))
        }
    }
    if kind != Kind::Event {
        columns.push(text_column(ObjectViewText::Age.text(cx.lang), Normal, 5, 0));
    }
    columns
}

pub(super) fn object_row(cx: &ViewContext<'_>, object: &Object) -> PageRow {
    let meta = object.meta();
    let name = if let Object::Event(event) = object {
        fact_sentence::object_name(event.involved_object.kind, &event.involved_object.key())
    } else {
        display_key(&meta.key())
    };
    let mut cells = vec![Text::new(Role::Strong, name)];
    cells.extend(object_cells(cx, object));
    if object.kind() != Kind::Event {
        cells.push(Text::plain(format_age(meta.creation_timestamp.map(|Time(at)| at), cx)));
    }
    linked_row(Target::Object(object.kind(), meta.key()), cells)
}

fn object_cells(cx: &ViewContext<'_>, object: &Object) -> Vec<Text> {
    if let Object::Event(recorded) = object {
        return event_cells(cx, recorded);
    }
    let (kind, values) = (object.kind(), object.cells(Time(cx.run.now())));
    let Some(layout) = column_layout(kind) else {
        let values = extra_columns(kind).filter_map(|(index, _)| values.get(index));
        return values.map(|value| Text::plain(value.as_str())).collect();
    };
    let headings = kind.columns();
    let value_of = |name: &str| {
        let found = headings.iter().zip(&values).find(|(heading, _)| heading.name == name);
        found.map_or("", |(_, value)| value.as_str())
    };
    layout.iter().map(|(name, ..)| format_cell(cx, object, name, value_of(name))).collect()
}

/// The index and name of each `kubectl get` column other than name and age.
fn extra_columns(kind: Kind) -> impl Iterator<Item = (usize, &'static str)> {
    let headings = kind.columns().into_iter().enumerate();
    let extra =
        headings.filter(|(_, column)| !column.wide && !["Name", "Age"].contains(&column.name));
    extra.map(|(index, heading)| (index, heading.name))
}

/// Formats a printer column's value. Some columns are coloured, shortened or translated.
fn format_cell(cx: &ViewContext<'_>, object: &Object, column_name: &str, value: &str) -> Text {
    match (object, column_name) {
        (Object::Pod(pod), "Ready") => Text::plain(format_ready_containers(pod)),
        (Object::Pod(pod), "Restarts") => number_text(restart_count(pod)),
        (Object::Pod(pod), "Status") => {
            let (role, word) = pod_state(pod, &cx.seen.model);
            Text::state(role, word, cx.ascii)
        }
        (Object::Node(node), "Status") => node_status(cx, node),
        (Object::Deployment(deployment), "Ready")
            if deployment.status.ready_replicas < deployment.spec.replicas =>
        {
            Text::new(Role::Warning, value)
        }
        (Object::Service(service), "Port(s)") => format_service_ports(service),
        (Object::EndpointSlice(slice), "Endpoints") => format_endpoints(slice),
        (Object::HorizontalPodAutoscaler(autoscaler), "Targets") => {
            Text::plain(format_utilization(autoscaler).as_deref().unwrap_or(value))
        }
        (Object::Lease(lease), "Renewed") => {
            Text::plain(format_age(lease.spec.renew_time.map(|Time(at)| at), cx))
        }
        (_, "Node" | "IP" | "Roles") if value == "<none>" => Text::plain("-"),
        (_, "Cluster-IP" | "Ports") if matches!(value, "<none>" | "<unset>") => Text::plain(""),
        _ => Text::plain(value),
    }
}

fn node_status(cx: &ViewContext<'_>, node: &Node) -> Text {
    let (role, word) = node_state(node);
    let status = Text::state(role, word, cx.ascii);
    if node.spec.unschedulable { status.and(Role::Warning, ",SchedulingDisabled") } else { status }
}

/// Formats a Service's ports, without the node ports.
fn format_service_ports(service: &Service) -> Text {
    let ports = service.spec.ports.iter().map(|port| {
        let protocol = if port.protocol.is_empty() { "TCP" } else { port.protocol.as_str() };
        format!("{}/{protocol}", port.port)
    });
    Text::plain(ports.collect::<Vec<_>>().join(","))
}

/// Lists all endpoints, with unready ones in parentheses.
fn format_endpoints(slice: &EndpointSlice) -> Text {
    slice.endpoints.iter().fold(Text::default(), |text, endpoint| {
        let gap = if text.0.is_empty() { "" } else { "," };
        let role = if endpoint.conditions.ready { Role::Plain } else { Role::Faint };
        let address = endpoint.addresses.first().map_or("-", |address| address.as_str());
        let label =
            if endpoint.conditions.ready { address.to_owned() } else { format!("({address})") };
        text.and(Role::Plain, gap).and(role, label)
    })
}

/// Formats utilization as `23%/80%`, if resource utilization is the only metric.
fn format_utilization(autoscaler: &HorizontalPodAutoscaler) -> Option<String> {
    let [metric] = &autoscaler.spec.metrics[..] else { return None };
    let target = metric.resource.as_ref()?.target.average_utilization?;
    let current = autoscaler.status.utilization().map(|percent| format!("{percent}%"));
    Some(format!("{}/{target}%", current.as_deref().unwrap_or("?")))
}

fn event_cells(cx: &ViewContext<'_>, event: &Event) -> Vec<Text> {
    let reason = match event.kind {
        EventType::Normal => Text::plain(event.reason.as_str()),
        EventType::Warning => Text::state(Role::Warning, event.reason.as_str(), cx.ascii),
    };
    let mut message = Text::plain(event.message.as_str());
    if event.count > 1 {
        let times = ObjectViewText::Times.fill(cx.lang, &[("count", event.count.to_string())]);
        message = message.and(Role::Faint, format!(" ({times})"));
    }
    let last_seen = event.last_timestamp.or(event.metadata.creation_timestamp).map(|Time(at)| at);
    vec![Text::plain(format_age(last_seen, cx)), reason, message]
}
