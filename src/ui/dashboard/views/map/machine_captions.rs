//! The headline for a machine fault: the actual state, and the state that Kubernetes reports.

use crate::dashboard::picture::{
    ClusterPicture, Countdown, MachineFault, NodeView, PodDisplayState, ReportedStatus, TimeoutKind,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::ui_texts::dashboard::views::cluster_picture::{PictureHeadline, PictureLabel};
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::{Key as _, Lang};

use super::captions::HeadlineText;

pub(super) fn machine_caption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    node: &NodeView,
) -> Option<HeadlineText> {
    let lang = cx.lang;
    let kubelet_detail = match node.belief {
        _ if node.pods.iter().any(|pod| {
            matches!(pod.look, PodDisplayState::Broken | PodDisplayState::Starts(_))
        }) =>
        {
            PictureHeadline::KubeletLacks
        }
        ReportedStatus::Unknown | ReportedStatus::Deleted => PictureHeadline::KubeletKnown,
        ReportedStatus::Ready | ReportedStatus::NotReady | ReportedStatus::Nothing => {
            PictureHeadline::KubeletMore
        }
    };
    let (summary, detail) = match node.fault? {
        MachineFault::Dead | MachineFault::Frozen => return describe_down_nodes(cx, cluster),
        MachineFault::Cut => return describe_partitioned_nodes(cluster, lang),
        MachineFault::KubeletFrozen => (PictureHeadline::KubeletFrozen, kubelet_detail),
        MachineFault::KubeletDead => (PictureHeadline::KubeletDead, kubelet_detail),
        MachineFault::RuntimeDead => (PictureHeadline::RuntimeDead, PictureHeadline::RuntimeMore),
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

/// Describes what happens to the pods of a node that is known to be unreachable.
fn describe_pod_impact(cluster: &ClusterPicture, node: &NodeView, lang: Lang) -> String {
    let is_schedulable = |other: &NodeView| {
        other.name != node.name
            && other.fault.is_none_or(|fault| fault == MachineFault::ProxyDead)
            && !other.cordoned
            && other.belief == ReportedStatus::Ready
    };
    let replaced = node.pods.iter().filter(|pod| pod.replaced).count();
    let is_evicted =
        node.pods.iter().filter(|pod| pod.replaced).all(|pod| pod.word == "Terminating");
    let mut others = cluster.nodes().flat_map(|node| &node.pods);
    let is_replacing = cluster.missing + cluster.queue > 0
        || others.any(|pod| matches!(pod.look, PodDisplayState::Starts(_)));
    let key = if node.pods.is_empty() {
        PictureHeadline::HeardEmpty.pair()
    } else if replaced == 0 {
        PictureHeadline::HeardStays.pair()
    } else if !cluster.nodes().any(is_schedulable) {
        PictureHeadline::HeardNowhere.pair()
    } else if !is_evicted {
        PictureHeadline::HeardMore.pair()
    } else if is_replacing {
        LayerHeadline::Replacing.pair()
    } else if replaced < node.pods.len() {
        LayerHeadline::PartlyReplaced.pair()
    } else {
        LayerHeadline::Replaced.pair()
    };
    let left = node.pods.len() - replaced;
    key.fill(
        lang,
        &[
            ("node", node.name.to_string()),
            ("count", replaced.to_string()),
            ("left", left.to_string()),
        ],
    )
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
        (_, _) => PictureHeadline::Heard,
    };
    let detail = if node.is_retired() && node.answers.lost == 0 && !cluster.is_crowded() {
        PictureHeadline::HeardEmpty.text(lang).to_owned()
    } else if detected > 0 {
        // In a large cluster, the map model does not include individual pods.
        if cluster.is_crowded() {
            PictureHeadline::HeardMore.text(lang).to_owned()
        } else {
            describe_pod_impact(cluster, node, lang)
        }
    } else if !node.is_monitored {
        LayerHeadline::Unmonitored.text(lang).to_owned()
    } else if node.answers.lost > 0 {
        let mut clients = cluster.routes.iter().map(|route| route.name.as_str());
        let customers = PictureLabel::Customers.text(lang);
        match cluster.client_label == customers || clients.any(|client| client == customers) {
            true => PictureHeadline::UnheardLost.fill(lang, &name),
            false => PictureHeadline::UnheardLostHere.fill(lang, &name),
        }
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
    let is_due = |countdown: &Countdown| {
        countdown.target == node.target
            && countdown.timeout == TimeoutKind::Toleration
            && countdown.remaining.is_zero()
    };
    let is_evicting = summary == PictureHeadline::Heard && cluster.countdowns.iter().any(is_due);
    let summary = if is_evicting { LayerHeadline::Evicting.pair() } else { summary.pair() };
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
