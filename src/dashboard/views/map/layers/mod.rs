//! Selects and builds the visible map layer.
//!
//! | File | Contents |
//! |---|---|
//! | `scenario_subject` | infers a scenario's topic |
//! | `components` `pod_startup` | Kubernetes components and pod startup steps |
//! | `services` | Services, their clients and their endpoints |
//! | `configuration` | ConfigMaps and Secrets, and the pods that use them |
//! | `volumes` `written_data` | claims, disks and data loss tracking |

mod components;
mod configuration;
mod pod_startup;
mod scenario_subject;
mod services;
mod volumes;
mod written_data;

use crate::api::{Kind, Object, Pod};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, Layer, LayerChains, LayerKind, PendingReason,
    PodDisplayState, PodOrClientTile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::StableSort as _;
use crate::observe::{PodHealth, PodState, is_system_pod};

/// The two sentences of a headline: a summary of the situation, and its consequence.
pub(super) type HeadlineText = (String, String);

/// Problems that can exist while all nodes and pods are healthy. They are reported even if their layer is
/// hidden.
#[derive(Debug, Default)]
pub(super) struct LayerProblems {
    /// The headline about files that pods wrote and can no longer read.
    pub(super) data: Option<HeadlineText>,
    /// The headline about customer orders that the simulated databases have lost.
    pub(super) orders: Option<HeadlineText>,
    /// A Service without endpoints.
    pub(super) service: Option<HeadlineText>,
    /// True if a Service has no endpoints and no pod is about to become an endpoint.
    pub(super) is_service_stranded: bool,
    /// Configuration that is missing or stale.
    pub(super) configuration: Option<HeadlineText>,
}

const CHAINS_MAX: usize = 24;
/// The maximum number of objects of one kind that a layer examines.
const OBJECTS_MAX: usize = 2_000;
/// The components layer is selected automatically only up to this many nodes.
const MACHINES_MAX: usize = 6;

/// Builds the map layer that the user selected. Without a selection, uses the layer that shows the current
/// problem, or else the layer for the scenario's topic.
pub(super) fn build_layer(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    selected: Option<LayerKind>,
) -> (Layer, LayerProblems) {
    let writes = written_data::written_files(cx, cluster.is_crowded());
    let (service, is_service_stranded) = services::describe_empty_service(cx, cluster).unzip();
    let mut problems = LayerProblems {
        data: written_data::describe_lost_files(cx, &writes),
        orders: written_data::describe_lost_orders(cx),
        service,
        is_service_stranded: is_service_stranded == Some(true),
        configuration: None,
    };
    let subject = selected.unwrap_or_else(|| choose_layer_kind(cx, cluster, &problems));
    let mut nodes = Vec::new();
    let mut chains = match subject {
        LayerKind::Machines => return (Layer::Machines, problems),
        LayerKind::Components => {
            return (
                Layer::Components(Box::new(components::build_components(cx, cluster))),
                problems,
            );
        }
        LayerKind::Services => {
            nodes = services::proxy_rule_tiles(cx, cluster);
            services::build_service_diagrams(cx, cluster)
        }
        LayerKind::Configuration => {
            configuration::build_config_diagrams(cx, cluster, &mut problems.configuration)
        }
        LayerKind::Volumes => volumes::build_storage_diagrams(cx, cluster, &writes),
    };
    // Prefer the machines layer if no pod uses the configuration.
    let is_unused =
        subject == LayerKind::Configuration && chains.iter().all(|chain| chain.sinks.is_empty());
    if selected.is_none() && (chains.is_empty() || is_unused) {
        return (Layer::Machines, problems);
    }
    let omitted = chains.len().saturating_sub(CHAINS_MAX);
    if omitted > 0 {
        chains.stable_sort_by_key(|chain: &ConnectionChain| std::cmp::Reverse(chain.worst_state()));
        chains.truncate(CHAINS_MAX);
    }
    (Layer::Chains(LayerChains { subject, all: chains, hidden: omitted, nodes }), problems)
}

fn choose_layer_kind(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    problems: &LayerProblems,
) -> LayerKind {
    if cluster.is_crowded() {
        return LayerKind::Machines;
    }
    let planned = match scenario_subject::infer_topic(cx.run.plan()) {
        LayerKind::Components if cluster.room() > MACHINES_MAX => LayerKind::Machines,
        subject @ (LayerKind::Machines
        | LayerKind::Components
        | LayerKind::Services
        | LayerKind::Configuration
        | LayerKind::Volumes) => subject,
    };
    // Treat a node or control plane failure as the cause of any other problem.
    if cluster.shut.is_some()
        || !cluster.idle.is_empty()
        || cluster.nodes().any(|node| node.fault.is_some())
    {
        return planned;
    }
    let broken = cluster
        .nodes()
        .flat_map(|node| &node.pods)
        .filter(|pod| pod.look == PodDisplayState::Broken);
    let unschedulable = cluster.waiting.iter().filter(|pod| pod.lack == PendingReason::Match);
    let stuck = broken.map(|pod| &pod.target).chain(unschedulable.map(|pod| &pod.target));
    let stuck: Vec<&Pod> = stuck.filter_map(|target| target_pod(cx, target)).collect();
    if problems.data.is_some() || stuck.iter().any(|pod| volumes::is_waiting_for_claim(cx, pod)) {
        LayerKind::Volumes
    } else if stuck.iter().any(|pod| configuration::has_missing_config(cx, pod)) {
        LayerKind::Configuration
    } else if problems.is_service_stranded && stuck.is_empty() && planned == LayerKind::Machines {
        LayerKind::Services
    } else {
        planned
    }
}

pub(super) fn target_pod<'s>(cx: &ViewContext<'s>, target: &Target) -> Option<&'s Pod> {
    let Target::Object(Kind::Pod, key) = target else { return None };
    let Object::Pod(pod) = cx.seen.model.get(Kind::Pod, key)? else { return None };
    Some(pod)
}

/// The non-system pods that are not in a terminal phase.
fn application_pods<'s>(cx: &ViewContext<'s>) -> impl Iterator<Item = &'s Pod> + use<'s> {
    let pods = cx.seen.model.of::<Pod>().filter(|pod| !is_system_pod(pod) && !pod.is_terminal());
    pods.take(OBJECTS_MAX)
}

/// A pod's name without the hash of its template: `web-x7k2p`.
fn short_name(pod: &Pod) -> String {
    let name = display_key(&pod.metadata.key());
    match pod.metadata.labels.get("pod-template-hash") {
        Some(hash) => name.replacen(&format!("-{hash}-"), "-", 1),
        None => name,
    }
}

/// Builds a tile that shows a pod's actual state and its node.
fn pod_tile(cluster: &ClusterPicture, pod: &Pod) -> PodOrClientTile {
    let target = Target::Object(Kind::Pod, pod.metadata.key());
    let node = cluster.nodes().find(|node| node.name == pod.spec.node_name);
    let drawn = node.and_then(|node| node.pods.iter().find(|pod| pod.target == target));
    let reported = PodState::of(pod);
    let state = match (drawn.map(|pod| pod.look), reported.health) {
        (Some(PodDisplayState::Gone), _) => ElementState::Lost,
        (Some(PodDisplayState::Ends), _) => ElementState::Idle,
        (Some(PodDisplayState::Full), _) => ElementState::Degraded,
        (Some(PodDisplayState::Broken), _) | (None, PodHealth::Bad | PodHealth::Unknown) => {
            ElementState::Broken
        }
        (Some(PodDisplayState::Works), _) | (None, PodHealth::Good) => ElementState::Well,
        (Some(PodDisplayState::Starts(_)), _)
        | (None, PodHealth::Starting | PodHealth::Waiting) => ElementState::Starting,
    };
    let note = if pod.spec.node_name.is_empty() {
        reported.word.into_owned()
    } else {
        pod.spec.node_name.to_string()
    };
    PodOrClientTile {
        target: Some(target),
        name: short_name(pod),
        note,
        state,
        link: WireState::Open,
    }
}

/// Truncates a user-supplied value to fit on one line.
fn truncate_to_one_line(text: &str) -> String {
    let prefix: String = text.trim().chars().take_while(|ch| !ch.is_control()).take(40).collect();
    if prefix.len() < text.trim().len() { format!("{prefix}…") } else { prefix }
}
