//! The cluster map as a list: control plane, nodes by zone, and pods as cells.
//!
//! Shows the state committed to etcd, with one exception: a machine that is down is marked as such, even if
//! Kubernetes has not detected it.

use crate::api::{Kind, Node, ObjectKey, Pod, Resource as _, Str, well_known_constants};
use crate::cluster::{ActorRole, ClusterMachine as Host};
use crate::dashboard::page_model::{
    Block, MachineBox, MachineBoxCell, MachineGroup, MachineMap, Page, Role, Target, Text,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{ActorState, OrderedMap, StableSort as _};
use crate::observe::PodStateGroup;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_map::ClusterMapText;
use crate::ui_texts::dashboard::views::headlines::CollapsedRowText;

use super::details::process_detail;
use super::objects::ROWS_MAX;
use super::shared_helpers::{
    StateCounts, add_pod_state_counts, count_all_pod_states, display_key, natural_sort_key,
    node_state, pod_state,
};
use super::system_objects::{EXPANDED_SUFFIX, SystemObjectFilter, collapsed_row};
use super::{resource_request_bars, zone_summary};

/// Above this node count, each zone is collapsed into one box.
const MAX_NODE_BOXES: usize = 30;
const MAX_NODES_PER_ZONE: usize = 100;
/// Fewer nodes are shown if their pods exceed this total, because each pod is redrawn on every key press.
const MAX_PODS_PER_ZONE: usize = 800;

/// Builds the list page for `machines` or `zone/ZONE`, with system pods collapsed or expanded.
pub(super) fn list_page_by_name(cx: &ViewContext<'_>, name: &str) -> Option<Page> {
    let unfolded = name.strip_suffix(EXPANDED_SUFFIX).filter(|rest| *rest != "zone");
    let list = unfolded.unwrap_or(name);
    let zone = list.strip_prefix("zone/");
    let mut page = (zone.is_some() || list == "machines").then(|| machine_list_page(cx, zone))?;
    if unfolded.is_none() && cx.filter.is_empty() && cx.seen.model.count(Kind::Pod) <= ROWS_MAX {
        collapse_system_pods(cx, list, &mut page);
    }
    Some(page)
}

/// Replaces the system pod cells with one row below the machines.
fn collapse_system_pods(cx: &ViewContext<'_>, list: &str, page: &mut Page) {
    let Some(Block::Map(map)) = page.blocks.first_mut() else { return };
    let fold = SystemObjectFilter::new(cx);
    let hides = |cell: &MachineBoxCell| fold.is_target_hidden(cell.target.as_ref());
    let machines = map.groups.iter().flat_map(|group| &group.machines);
    let count = machines.flat_map(|machine| &machine.cells).filter(|cell| hides(cell)).count();
    if count > 1 {
        for machine in map.groups.iter_mut().flat_map(|group| &mut group.machines) {
            machine.cells.retain(|cell| !hides(cell));
        }
        let text = CollapsedRowText::Pods.fill(cx.lang, &[("count", count.to_string())]);
        page.blocks.push(collapsed_row(list, text));
    }
}

/// Lists the machines of the whole cluster, or of one zone.
fn machine_list_page(cx: &ViewContext<'_>, only: Option<&str>) -> Page {
    let mut zones = nodes_by_zone(cx);
    // Searching all pods of a large cluster is too slow for a key press, so only its nodes are searched.
    let has_many = zones.values().map(Vec::len).sum::<usize>() > MAX_NODE_BOXES;
    if has_many && only.is_none() && !cx.filter.is_empty() {
        let line = |node: &Node| format!("{} {}", node.metadata.name, node_state(node).1);
        zones
            .values_mut()
            .for_each(|nodes| nodes.retain(|node| cx.filter.lets_through(&line(node))));
    }
    let nodes: usize = zones.values().map(Vec::len).sum();
    let is_large = nodes > MAX_NODE_BOXES && only.is_none();
    let mut groups = Vec::new();
    if only.is_none() {
        groups.extend(control_plane_group(cx));
    }
    if is_large {
        groups.push(zone_summary::zone_group(cx, &zones));
    } else {
        let named = zones.len() > 1;
        let selected =
            zones.iter().filter(|(zone, _)| only.is_none_or(|only| only == zone.as_str()));
        groups.extend(selected.map(|(zone, nodes)| {
            let title = if named {
                ClusterMapText::Zone.fill(cx.lang, &[("zone", zone.as_str())])
            } else {
                ClusterMapText::Nodes.text(cx.lang).to_owned()
            };
            build_zone_machine_group(cx, Text::new(Role::Title, title), nodes)
        }));
    }
    groups.extend(pending_pod_group(cx).filter(|_| only.is_none()));
    let blocks = if groups.is_empty() {
        vec![Block::Prose(vec![Text::plain(ClusterMapText::Nothing.text(cx.lang))])]
    } else {
        vec![Block::Map(MachineMap { groups })]
    };
    let page = Page { title: Text::plain(format_cluster_summary(cx)), blocks };
    if is_large { page } else { apply_filter(cx, page) }
}

/// Keeps the rows, pods and processes that match the filter. A pod also matches by its machine's name and
/// state, and a machine stays if it or one of its pods matches.
pub(super) fn apply_filter(cx: &ViewContext<'_>, mut page: Page) -> Page {
    let keep_machine = |machine: &mut MachineBox| {
        let title = machine.title.letters();
        let line = |cell: &MachineBoxCell| format!("{title} {} {}", cell.name, cell.word);
        machine.cells.retain(|cell| cx.filter.lets_through(&line(cell)));
        !machine.cells.is_empty() || cx.filter.lets_through(&title)
    };
    for block in page.blocks.iter_mut().filter(|_| !cx.filter.is_empty()) {
        if let Block::Table(table) = block {
            let line =
                |cells: &[Text]| cells.iter().map(Text::letters).collect::<Vec<_>>().join(" ");
            table.rows.retain(|row| cx.filter.lets_through(&line(&row.cells)));
        } else if let Block::Map(map) = block {
            map.groups.iter_mut().for_each(|group| group.machines.retain_mut(keep_machine));
            map.groups.retain(|group| !group.machines.is_empty());
            if map.groups.is_empty() {
                *block = Block::Prose(vec![Text::plain(ClusterMapText::NoMatch.text(cx.lang))]);
            }
        }
    }
    page
}

/// A large zone is truncated, with the nodes that are not ready listed first.
fn build_zone_machine_group(
    cx: &ViewContext<'_>,
    mut title: Text,
    nodes: &[&Node],
) -> MachineGroup {
    let mut visible = nodes.to_vec();
    if nodes.len() > MAX_NODES_PER_ZONE {
        visible.stable_sort_by_key(|node| node_state(node).0 == Role::Good);
        let (tally, mut pods) = (cx.seen.model.tally(), 0);
        let fit = visible.iter().take(MAX_NODES_PER_ZONE).take_while(|node| {
            pods += tally.on(&node.metadata.name).iter().map(|group| group.pods).sum::<usize>();
            pods <= MAX_PODS_PER_ZONE
        });
        visible.truncate(fit.count().max(1));
        let args = [("count", nodes.len().to_string()), ("shown", visible.len().to_string())];
        title =
            title.and(Role::Faint, format!("  {}", ClusterMapText::FirstOf.fill(cx.lang, &args)));
    }
    MachineGroup { title, machines: visible.into_iter().map(|node| node_box(cx, node)).collect() }
}

fn format_cluster_summary(cx: &ViewContext<'_>) -> String {
    let model = &cx.seen.model;
    let ready = model.of::<Node>().filter(|node| node_state(node).0 == Role::Good).count();
    let states = count_all_pod_states(model).into_iter();
    let running: usize =
        states.filter(|((role, _), _)| *role == Role::Good).map(|(_, count)| count).sum();
    let args = [
        ("ready", ready.to_string()),
        ("nodes", model.count(Kind::Node).to_string()),
        ("running", running.to_string()),
        ("pods", model.count(Kind::Pod).to_string()),
    ];
    ClusterMapText::Summary.fill(cx.lang, &args)
}

/// Groups the worker nodes by zone. Control plane nodes are listed separately.
fn nodes_by_zone<'a>(cx: &ViewContext<'a>) -> OrderedMap<Str, Vec<&'a Node>> {
    let mut zones: OrderedMap<Str, Vec<&Node>> = OrderedMap::new();
    for node in cx.seen.model.of::<Node>() {
        let host = cx.seen.directory.machine(&node.metadata.name);
        if host.is_some_and(|host| is_control_plane(cx, host)) {
            continue;
        }
        let zone = node
            .metadata
            .labels
            .get(&well_known_constants::LABEL_ZONE)
            .cloned()
            .unwrap_or_default();
        zones.entry(zone).or_default().push(node);
    }
    for nodes in zones.values_mut() {
        nodes.stable_sort_by_key(|node| natural_sort_key(&node.metadata.name));
    }
    zones
}

fn is_control_plane(cx: &ViewContext<'_>, host: &Host) -> bool {
    host.slots.iter().any(|slot| {
        let role = cx.seen.directory.role(*slot);
        role.is_some_and(process_detail::is_control_plane)
    })
}

fn control_plane_group(cx: &ViewContext<'_>) -> Option<MachineGroup> {
    let hosts = cx.seen.directory.machines().iter();
    let machines: Vec<MachineBox> = hosts
        .filter(|host| is_control_plane(cx, host))
        .map(|host| control_plane_box(cx, host))
        .collect();
    let title = Text::new(Role::Title, ClusterMapText::ControlPlane.text(cx.lang));
    (!machines.is_empty()).then_some(MachineGroup { title, machines })
}

fn control_plane_box(cx: &ViewContext<'_>, host: &Host) -> MachineBox {
    let mut cells: Vec<MachineBoxCell> = host
        .slots
        .iter()
        .filter(|slot| cx.seen.directory.role(**slot).is_some_and(process_detail::is_control_plane))
        .map(|slot| process_detail::process_cell(cx, *slot))
        .collect();
    cells.extend(pod_cells(cx, &host.name));
    let key = ObjectKey::new("", host.name.clone());
    let node = cx.seen.model.get(Kind::Node, &key).and_then(Node::of);
    let title = Text::new(Role::Strong, host.name.as_str());
    match node {
        Some(node) => {
            let (role, status) = node_state(node);
            let title =
                title.and(Role::Plain, " ").and(role, format_status_with_icon(cx, role, status));
            let notes = node_notes(cx, node, host);
            let target = Some(Target::Object(Kind::Node, key));
            MachineBox { target, title, notes, bars: Vec::new(), cells }
        }
        None => MachineBox {
            target: host.slots.first().map(|slot| Target::Process(*slot)),
            title,
            notes: fault_notes(cx, host),
            bars: Vec::new(),
            cells,
        },
    }
}

fn format_status_with_icon(cx: &ViewContext<'_>, role: Role, status: &str) -> String {
    Text::state(role, status, cx.ascii).letters()
}

fn node_box(cx: &ViewContext<'_>, node: &Node) -> MachineBox {
    let name = &node.metadata.name;
    let (role, status) = node_state(node);
    let title = Text::new(Role::Strong, name.as_str())
        .and(Role::Plain, " ")
        .and(role, format_status_with_icon(cx, role, status));
    let notes = match cx.seen.directory.machine(name) {
        Some(host) => node_notes(cx, node, host),
        None => Vec::new(),
    };
    let requested = PodStateGroup::asked(cx.seen.model.tally().on(name));
    MachineBox {
        target: Some(Target::Object(Kind::Node, node.metadata.key())),
        title,
        notes,
        bars: resource_request_bars::resource_bars(&[node], requested, cx.lang),
        cells: pod_cells(cx, name),
    }
}

/// Taints, cordoning and machine-level faults.
fn node_notes(cx: &ViewContext<'_>, node: &Node, host: &Host) -> Vec<Text> {
    let mut notes = fault_notes(cx, host);
    if node.spec.unschedulable {
        let text = ClusterMapText::Cordoned.text(cx.lang);
        notes.push(Text::state(Role::Warning, text, cx.ascii));
    }
    let planned = well_known_constants::TAINT_CONTROL_PLANE;
    let cordon = "node.kubernetes.io/unschedulable";
    let taints = node.spec.taints.iter();
    notes.extend(taints.filter(|taint| taint.key != planned && taint.key != cordon).map(|taint| {
        let text = format!("{}:{}", taint.key, taint.effect.name());
        Text::state(Role::Warning, text, cx.ascii)
    }));
    notes
}

/// Describes the faults on a machine, including those that Kubernetes has not detected yet.
fn fault_notes(cx: &ViewContext<'_>, host: &Host) -> Vec<Text> {
    let sim = cx.run.sim();
    let directory = &cx.seen.directory;
    let machine = host
        .slots
        .iter()
        .find(|slot| matches!(directory.role(**slot), Some(ActorRole::Runtime(_))));
    let bad = |text: String| Text::state(Role::Bad, text, cx.ascii);
    match machine.map(|slot| sim.state(*slot)) {
        Some(ActorState::Crashed) => {
            return vec![bad(ClusterMapText::Off.text(cx.lang).to_owned())];
        }
        Some(ActorState::Paused) => {
            return vec![bad(ClusterMapText::Frozen.text(cx.lang).to_owned())];
        }
        Some(ActorState::Running) | None => {}
    }
    let processes = host.slots.iter().filter(|slot| {
        matches!(directory.role(**slot), Some(ActorRole::Kubelet(_) | ActorRole::Proxy(_)))
    });
    let notes = processes.filter_map(|slot| {
        let key = match sim.state(*slot) {
            ActorState::Running => return None,
            ActorState::Paused => ClusterMapText::ProcessPaused,
            ActorState::Crashed => ClusterMapText::ProcessDown,
        };
        Some(bad(key.fill(cx.lang, &[("process", directory.name(*slot))])))
    });
    notes.collect()
}

fn pod_cells(cx: &ViewContext<'_>, node: &Str) -> Vec<MachineBoxCell> {
    cx.seen.model.pods_on(node).map(|pod| pod_cell(cx, pod)).collect()
}

fn pod_cell(cx: &ViewContext<'_>, pod: &Pod) -> MachineBoxCell {
    let (role, status) = pod_state(pod, &cx.seen.model);
    let key = pod.metadata.key();
    MachineBoxCell {
        name: display_key(&key),
        target: Some(Target::Object(Kind::Pod, key)),
        role,
        word: status,
    }
}

/// Builds the group of pending pods. If there are many, only their counts are shown.
fn pending_pod_group(cx: &ViewContext<'_>) -> Option<MachineGroup> {
    let groups = cx.seen.model.tally().on("");
    let count: usize = groups.iter().map(|group| group.pods).sum();
    if count == 0 {
        return None;
    }
    let args = [("count", count.to_string())];
    let cells = if count > 4 * MAX_NODE_BOXES {
        let mut states = StateCounts::new();
        add_pod_state_counts(&mut states, "", groups, false);
        zone_summary::pod_state_cells(&states)
    } else {
        pod_cells(cx, &Str::default())
    };
    let machine = MachineBox {
        target: None,
        title: Text::plain(ClusterMapText::WithoutNode.fill(cx.lang, &args)),
        notes: Vec::new(),
        bars: Vec::new(),
        cells,
    };
    let title = Text::new(Role::Title, ClusterMapText::Waiting.text(cx.lang));
    Some(MachineGroup { title, machines: vec![machine] })
}
