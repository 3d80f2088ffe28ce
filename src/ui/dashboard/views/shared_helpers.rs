//! Helpers shared by views: names, pod and node states, rows, and sentences for facts.

use crate::api::{
    ConditionStatus, Kind, Lease, Node, Object, ObjectKey, Pod, Resource as _, Str,
    well_known_constants,
};
use crate::dashboard::notable_facts::is_unchanged;
use crate::dashboard::page_model::{Column, PageRow, Role, SizeTier, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{ActorState, OrderedMap, SimTime, Slot};
use crate::narration::client_names::{self, client_name};
use crate::narration::fact_sentence::format_fact;
use crate::narration::{LineSeverity, number_format};
use crate::observe::{CommittedState, Fact, FactFields, PodHealth, PodState, PodStateGroup};
use crate::ui_texts::dashboard::views::headlines::CollapsedRowText;
use crate::ui_texts::dashboard::views::objects::ObjectViewText;
use crate::ui_texts::{Key as _, Lang};

/// A left-aligned text column.
pub(super) fn text_column(head: &str, from: SizeTier, min: u16, share: u16) -> Column {
    Column { head: head.to_owned(), from, least: min, share, right: false }
}

pub(super) fn numeric_column(head: &str, from: SizeTier, min: u16) -> Column {
    Column { head: head.to_owned(), from, least: min, share: 0, right: true }
}

/// A row that links to `target`.
pub(super) fn linked_row(target: Target, cells: Vec<Text>) -> PageRow {
    PageRow { target: Some(target), cells, now: false }
}

/// A bold sentence preceded by a status symbol.
pub(super) fn status_line(cx: &ViewContext<'_>, role: Role, sentence: &str) -> Text {
    Text::state(role, "", cx.ascii).and(Role::Strong, sentence)
}

pub(super) fn number_text(value: impl ToString) -> Text {
    Text::plain(value.to_string())
}

/// Formats a key as `namespace/name`, omitting the `default` namespace.
pub(super) fn display_key(key: &ObjectKey) -> String {
    if key.namespace == "default" { key.name.to_string() } else { key.to_string() }
}

pub(super) const fn role_for_severity(severity: LineSeverity) -> Role {
    match severity {
        LineSeverity::Good => Role::Good,
        LineSeverity::Neutral => Role::Plain,
        LineSeverity::Faint => Role::Faint,
        LineSeverity::Warning => Role::Warning,
        LineSeverity::Bad => Role::Bad,
        LineSeverity::Act => Role::Act,
        LineSeverity::Mark => Role::Mark,
        LineSeverity::Lead => Role::Leader,
    }
}

/// Formats fact fields as a sentence with a status symbol.
pub(super) fn fact_text(fields: &FactFields, cx: &ViewContext<'_>) -> Text {
    if fields.what == "endpoints.ready" && is_unchanged(fields) {
        return Text::new(
            Role::Faint,
            CollapsedRowText::SameEndpoints.fill(cx.lang, &fields.fields),
        );
    }
    let (severity, sentence) = format_fact(fields, cx.lang);
    let role = role_for_severity(severity);
    match role.sign(cx.ascii) {
        Some(_) => Text::state(role, sentence, cx.ascii),
        None => Text::new(role, sentence),
    }
}

/// The localized display name of a process.
pub(super) fn process_name(cx: &ViewContext<'_>, slot: crate::kernel::Slot) -> String {
    client_names::process_name(cx.lang, &cx.seen.directory.name(slot))
}

/// Returns the fields that describe a recorded fact, with client names translated into the display language.
pub(super) fn fact_fields(fact: &Fact, cx: &ViewContext<'_>) -> Vec<FactFields> {
    let mut entries = cx.seen.describe(fact);
    let fields = entries.iter_mut().flat_map(|entry| &mut entry.fields);
    for (_, client) in fields.filter(|(name, _)| *name == "client") {
        let name = client_name(cx.lang, client).to_owned();
        *client = name;
    }
    entries
}

/// Formats the most important part of a fact, with its status symbol.
pub(super) fn fact_summary(fact: &Fact, cx: &ViewContext<'_>) -> Text {
    fact_fields(fact, cx).first().map_or_else(Text::default, |fields| fact_text(fields, cx))
}

/// Formats an age, such as `62 s` or `5 dk 3 s`.
pub(super) fn format_age(since: Option<SimTime>, cx: &ViewContext<'_>) -> String {
    let Some(since) = since else { return "-".to_owned() };
    let span = cx.run.now().since(since);
    match span.as_secs() {
        secs if secs < 120 => format!("{secs} s"),
        secs if secs < 7_200 => match secs % 60 {
            0 => format!("{} {}", secs / 60, minutes_unit(cx)),
            rest => format!("{} {} {rest} s", secs / 60, minutes_unit(cx)),
        },
        secs => format!("{} {}", number_format::format_count(cx.lang, secs / 60), minutes_unit(cx)),
    }
}

fn minutes_unit(cx: &ViewContext<'_>) -> &'static str {
    ObjectViewText::Minutes.text(cx.lang)
}

/// Formats parts per 100,000 as a localized percentage. Rounds down, so only the full amount shows as 100.
pub(super) fn format_percent(lang: Lang, of_100_000: u64) -> String {
    let number = number_format::format_tenths(lang, of_100_000 / 100);
    match lang {
        Lang::Tr => format!("%{number}"),
        Lang::En => format!("{number}%"),
    }
}

/// The display style and status label of a node.
pub(super) fn node_state(node: &Node) -> (Role, &'static str) {
    match node.status.conditions.status(&well_known_constants::READY) {
        Some(ConditionStatus::True) => (Role::Good, "Ready"),
        Some(ConditionStatus::False) => (Role::Bad, "NotReady"),
        Some(ConditionStatus::Unknown) | None => (Role::Unknown, "Unknown"),
    }
}

/// When a node last renewed its Lease. Reads from etcd, because the model omits Leases in large clusters.
pub(super) fn last_heartbeat(cx: &ViewContext<'_>, node: &Str) -> Option<SimTime> {
    let key = ObjectKey::new(well_known_constants::NS_KUBE_NODE_LEASE, node.clone());
    let lease = cx.run.sim().world().find(Kind::Lease, &key)?;
    Some(Lease::of(&lease)?.spec.renew_time?.0)
}

/// The display style of a pod, and its status as kubectl prints it.
pub(super) fn pod_state(pod: &Pod, model: &CommittedState) -> (Role, String) {
    let state = PodState::of(pod);
    let node = &pod.spec.node_name;
    let is_ready = node.is_empty() || state.ended || is_node_ready(node, model);
    (pod_display_role(&state, node, is_ready), state.word.into_owned())
}

/// The available and desired replicas of a workload.
pub(super) fn available_and_desired_replicas(object: &Object) -> Option<(i32, i32)> {
    if let Object::Deployment(deployment) = object {
        return Some((deployment.status.available_replicas, deployment.spec.replicas));
    }
    object.progress().map(|progress| (progress.available, progress.wanted))
}

pub(super) fn is_node_ready(node: &Str, model: &CommittedState) -> bool {
    let found = model.get(Kind::Node, &ObjectKey::new("", node.clone())).and_then(Node::of);
    found.is_some_and(|node| node_state(node).0 == Role::Good)
}

/// The display style for a pod's state.
///
/// If the node is not ready, the pod's status may be stale and is shown as unknown.
pub(super) fn pod_display_role(state: &PodState, node: &str, is_ready: bool) -> Role {
    if !is_ready && !node.is_empty() && !state.ended {
        return Role::Unknown;
    }
    match state.health {
        PodHealth::Good => Role::Good,
        PodHealth::Starting => Role::Starting,
        PodHealth::Waiting => Role::Waiting,
        PodHealth::Bad => Role::Bad,
        PodHealth::Unknown => Role::Unknown,
    }
}

/// The number of pods in each state.
pub(super) type StateCounts<'a> = OrderedMap<(Role, &'a str), usize>;

/// Adds a node's pods to the counts.
pub(super) fn add_pod_state_counts<'a>(
    states: &mut StateCounts<'a>,
    node: &str,
    groups: &'a [PodStateGroup],
    is_ready: bool,
) {
    for group in groups {
        let role = pod_display_role(&group.state, node, is_ready);
        *states.entry((role, &group.state.word)).or_default() += group.pods;
    }
}

pub(super) fn count_all_pod_states(model: &CommittedState) -> StateCounts<'_> {
    let mut states = StateCounts::new();
    for (node, groups) in model.tally().nodes() {
        add_pod_state_counts(&mut states, node, groups, is_node_ready(node, model));
    }
    states
}

/// Formats the ready container count, such as `1/2`.
pub(super) fn format_ready_containers(pod: &Pod) -> String {
    let ready = pod.status.container_statuses.iter().filter(|status| status.ready).count();
    format!("{ready}/{}", pod.spec.containers.len())
}

pub(super) fn restart_count(pod: &Pod) -> i32 {
    pod.status.container_statuses.iter().map(|status| status.restart_count).sum()
}

/// Whether the process is neither crashed nor paused.
pub(super) fn is_process_running(cx: &ViewContext<'_>, slot: Slot) -> bool {
    cx.run.sim().state(slot) == ActorState::Running
}

/// A sort key that orders `n2` before `n10`.
pub(super) fn natural_sort_key(name: &str) -> (&str, u64) {
    let stem = name.trim_end_matches(|ch: char| ch.is_ascii_digit());
    (stem, name[stem.len()..].parse().unwrap_or(0))
}
