//! The headline for a machine fault: the actual state, and the state that Kubernetes reports.

use crate::api::well_known_constants::READY;
use crate::api::{Kind, Node, ObjectKey, Resource as _};
use crate::dashboard::picture::{
    ClusterPicture, MachineFault, NodeView, PodDisplayState, PodView, ReportedStatus,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::observe::is_system_pod;
use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::{Key as _, Lang};

use super::captions::HeadlineText;
use super::missing_pods::workloads_with_replica_counts;
use super::node_states::last_crash;

pub(super) fn machine_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    node: &NodeView,
) -> Option<HeadlineText> {
    let lang = cx.lang;
    let is_stuck =
        |pod: &PodView| matches!(pod.look, PodDisplayState::Broken | PodDisplayState::Starts(_));
    let kubelet_detail = if node.pods.iter().any(is_stuck) {
        PictureHeadline::KubeletLacks
    } else {
        PictureHeadline::KubeletMore
    };
    let (summary, detail) = match node.fault? {
        MachineFault::Dead | MachineFault::Frozen => return describe_down_nodes(cx, cluster),
        MachineFault::Cut => return describe_partitioned_nodes(cluster, lang),
        MachineFault::KubeletFrozen => (PictureHeadline::KubeletFrozen, kubelet_detail),
        MachineFault::KubeletDead => (PictureHeadline::KubeletDead, kubelet_detail),
        MachineFault::RuntimeDead => (PictureHeadline::RuntimeDead, PictureHeadline::RuntimeMore),
        MachineFault::RuntimeFrozen => {
            (PictureHeadline::RuntimeFrozen, PictureHeadline::RuntimeMore)
        }
        MachineFault::ProxyDead => (PictureHeadline::ProxyDead, PictureHeadline::ProxyMore),
    };
    Some((summary.fill(lang, &[("node", node.name.as_str())]), detail.text(lang).to_owned()))
}

/// The maximum number of node names in a headline.
const MAX_NAMES: usize = 4;
/// By default, the node controller's periodic checks add at most this much to the grace period.
const DETECTION_DELAY: Span = Span::secs(10);

pub(super) fn format_node_names(nodes: &[&NodeView]) -> String {
    let mut names: Vec<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    if names.len() > MAX_NAMES {
        names.truncate(MAX_NAMES);
        names.push("…");
    }
    names.join(", ")
}

fn format_secs(span: Option<Span>) -> String {
    span.map_or(0, Span::as_secs).to_string()
}

/// Counts the pods that remain on a node that is known to be unreachable, and those that are ready.
fn describe_pod_impact(cx: &ViewContext<'_>, node: &NodeView) -> String {
    let (lang, model) = (cx.lang, &cx.seen.model);
    let pods = model.pods_on(&node.name).filter(|pod| !is_system_pod(pod) && !pod.is_terminal());
    let (terminating, bound): (Vec<_>, Vec<_>) =
        pods.partition(|pod| pod.metadata.is_terminating());
    let (key, count) = match (bound.len(), terminating.len()) {
        (0, 0) => return PictureHeadline::HeardEmpty.fill(lang, &[("node", node.name.as_str())]),
        _ if !node.pods.is_empty() && node.pods.iter().all(|pod| !pod.replaced) => {
            return PictureHeadline::HeardStays.fill(lang, &[("node", node.name.as_str())]);
        }
        (0, count) => (PictureHeadline::HeardTerminating, count),
        (count, _) => (PictureHeadline::HeardMore, count),
    };
    let (mut ready, mut wanted) = (0, 0);
    for (workload, [_, desired]) in workloads_with_replica_counts(cx) {
        ready += model.count_pods_of(workload, |_, is_ready| is_ready).unwrap_or(0).min(desired);
        wanted += desired;
    }
    let args = [("ready", ready.to_string()), ("wanted", wanted.to_string())];
    let totals = (wanted > 0).then(|| PictureHeadline::ReadyInCluster.fill(lang, &args));
    let there = key.fill(lang, &[("count", count.to_string()), ("node", node.name.to_string())]);
    [there].into_iter().chain(totals).collect::<Vec<_>>().join(" ")
}

/// Whether the node was not ready before its machine went down, which Kubernetes then cannot detect.
fn was_not_ready_before_fault(cx: &ViewContext<'_>, node: &NodeView) -> Option<bool> {
    let object = cx.seen.model.get(Kind::Node, &ObjectKey::new("", node.name.clone()))?;
    let changed = Node::of(object)?.status.conditions.get(&READY)?.last_transition_time?;
    Some(changed.0 < last_crash(cx, &node.name)?.0)
}

/// Describes crashed or frozen nodes.
fn describe_down_nodes(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> Option<HeadlineText> {
    let lang = cx.lang;
    let down =
        |node: &&NodeView| matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen));
    let down: Vec<&NodeView> = cluster.nodes().filter(down).collect();
    let detected = down.iter().filter(|node| node.belief != ReportedStatus::Ready).count();
    let [node] = down[..] else {
        let zone = cluster.zones.iter().find(|zone| {
            zone.is_dead()
                && zone.nodes.len() == down.len()
                && cluster.zone_label(zone, lang).is_some()
        });
        let summary =
            if zone.is_some() { PictureHeadline::ZoneDead } else { PictureHeadline::ManyDead };
        let args = [
            ("count", down.len().to_string()),
            ("names", format_node_names(&down)),
            ("zone", zone.map(|zone| zone.name.to_string()).unwrap_or_default()),
        ];
        let detail = if detected == 0 {
            PictureHeadline::ManyUnheard
        } else {
            PictureHeadline::ManyDeadMore
        };
        let detail = detail.fill(lang, &[("known", detected.to_string())]);
        return (!down.is_empty()).then(|| (summary.fill(lang, &args), detail));
    };
    let name = [("node", node.name.as_str())];
    let summary = match (node.fault, detected) {
        (Some(MachineFault::Frozen), _) => PictureHeadline::MachineFrozen,
        _ if node.was_shut_down => PictureHeadline::Off,
        (_, 0) => PictureHeadline::Unheard,
        _ if was_not_ready_before_fault(cx, node) == Some(true) => PictureHeadline::DeadNotReady,
        (_, _) => PictureHeadline::Heard,
    };
    let detail = if node.is_retired() && node.answers.lost == 0 && !cluster.is_crowded() {
        PictureHeadline::HeardEmpty.fill(lang, &[("node", node.name.as_str())])
    } else if detected > 0 {
        describe_pod_impact(cx, node)
    } else if !node.is_monitored {
        LayerHeadline::Unmonitored.text(lang).to_owned()
    } else if node.answers.lost > 0 {
        PictureHeadline::UnheardLost.fill(lang, &name)
    } else {
        let grace = cx.run.sim().world().silence_allowed();
        let is_overdue = node.beat > grace.map(|grace| grace + DETECTION_DELAY);
        let key = if is_overdue {
            LayerHeadline::UnheardLong.pair()
        } else {
            PictureHeadline::UnheardMore.pair()
        };
        key.fill(lang, &[("secs", format_secs(node.beat)), ("grace", format_secs(grace))])
    };
    Some((summary.fill(lang, &name), detail))
}

fn describe_partitioned_nodes(cluster: &ClusterPicture, lang: Lang) -> Option<HeadlineText> {
    let isolated: Vec<&NodeView> =
        cluster.nodes().filter(|node| node.fault == Some(MachineFault::Cut)).collect();
    let first = isolated.first()?;
    let age = format_secs(isolated.iter().filter_map(|node| node.beat).min());
    let isolated_zone = cluster.zones.iter().find(|zone| {
        !zone.name.is_empty()
            && zone.nodes.len() == isolated.len()
            && zone.nodes.iter().all(|node| node.fault == Some(MachineFault::Cut))
    });
    let summary = match (isolated_zone, isolated.len()) {
        (_, 1) => {
            PictureHeadline::NodeCut.fill(lang, &[("node", first.name.as_str()), ("secs", &age)])
        }
        (Some(zone), _) => {
            PictureHeadline::ZoneCut.fill(lang, &[("zone", zone.name.as_str()), ("secs", &age)])
        }
        (None, count) => {
            let args = [("count", count.to_string()), ("names", format_node_names(&isolated))];
            PictureHeadline::ManyCut.fill(lang, &args)
        }
    };
    let detected = isolated.iter().filter(|node| node.belief != ReportedStatus::Ready).count();
    let detail = match detected {
        0 => PictureHeadline::CutMore.text(lang).to_owned(),
        _ => PictureHeadline::CutKnown.fill(lang, &[("count", detected.to_string())]),
    };
    Some((summary, detail))
}
