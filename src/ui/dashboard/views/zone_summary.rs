//! The node list of a large cluster: one box per zone, with counts by state.
//!
//! The summary iterates over nodes rather than pods, so that a key press is handled within one frame.

use crate::api::{Node, Str};
use crate::dashboard::page_model::{MachineBox, MachineBoxCell, MachineGroup, Role, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::OrderedMap;
use crate::observe::{PodStateGroup, RequestTotals};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_map::ClusterMapText;

use super::resource_request_bars;
use super::shared_helpers::{StateCounts, add_pod_state_counts, node_state};

pub(super) fn zone_group(
    cx: &ViewContext<'_>,
    zones: &OrderedMap<Str, Vec<&Node>>,
) -> MachineGroup {
    let machines = zones.iter().map(|(zone, nodes)| zone_box(cx, zone, nodes)).collect();
    MachineGroup { title: Text::new(Role::Title, ClusterMapText::Nodes.text(cx.lang)), machines }
}

/// Summarizes a zone's nodes, pods and resource requests.
fn zone_box(cx: &ViewContext<'_>, zone: &str, nodes: &[&Node]) -> MachineBox {
    let tally = cx.seen.model.tally();
    let (mut pods, mut requested) = (StateCounts::new(), RequestTotals::default());
    let mut states = StateCounts::new();
    for node in nodes {
        let (role, status) = node_state(node);
        *states.entry((role, status)).or_default() += 1;
        let name = &node.metadata.name;
        let groups = tally.on(name);
        add_pod_state_counts(&mut pods, name, groups, role == Role::Good);
        requested = requested.and(PodStateGroup::asked(groups));
    }
    let notes = states.iter().map(|((role, status), count)| {
        let args = [("count", count.to_string()), ("state", (*status).to_owned())];
        Text::state(*role, ClusterMapText::NodesIn.fill(cx.lang, &args), cx.ascii)
    });
    let name = if zone.is_empty() { ClusterMapText::Nodes.text(cx.lang) } else { zone };
    let args = [("zone", name.to_owned()), ("count", nodes.len().to_string())];
    MachineBox {
        target: Some(Target::Named(format!("zone/{zone}"))),
        title: Text::new(Role::Strong, ClusterMapText::NodeCount.fill(cx.lang, &args)),
        notes: notes.collect(),
        bars: resource_request_bars::resource_bars(nodes, requested, cx.lang),
        cells: pod_state_cells(&pods),
    }
}

/// One cell per pod state, with its count.
pub(super) fn pod_state_cells(states: &StateCounts<'_>) -> Vec<MachineBoxCell> {
    let cell = |((role, status), count): (&(Role, &str), &usize)| MachineBoxCell {
        target: Some(Target::Named("kind/Pod".to_owned())),
        role: *role,
        name: (*status).to_owned(),
        word: count.to_string(),
    };
    states.iter().map(cell).collect()
}
