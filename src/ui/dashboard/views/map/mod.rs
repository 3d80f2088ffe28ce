//! The cluster map view: builds the model of the cluster diagram from the run.
//!
//! The top half shows the state reported to Kubernetes and the bottom half the actual state. Both are read
//! from the run.
//!
//! | File | Contents |
//! |---|---|
//! | `node_states` | the reported and the actual state of every machine |
//! | `pod_states` | running and pending pods |
//! | `workload_state` | Deployment rollouts and the autoscaler |
//! | `missing_pods` | pods whose creation is rejected, and blocked drains |
//! | `custom_resources` | custom resources and their operators |
//! | `etcd_member_state` | etcd member states |
//! | `control_plane_degradation` | write outages and degradation of the control plane |
//! | `layers` | layer selection and construction |
//! | `countdowns` `request_routes` | timeout countdowns and client routes |
//! | `headline` | the most severe finding of the diagnosis, its impact and the next timeout |
//! | `headline_subject` | the item that the headline is about, which is selected and explained by default |
//! | `captions` `machine_captions` | the wording of a finding in the headline |
//! | `last_step_sentence` `message_sentences` | a sentence that describes the last step |
//! | `without_kubernetes` | machines without Kubernetes, and their administrator |
//! | `tables_without_kubernetes` | tables and detail pages for those machines |
//! | `recent_events` | the log of the latest stops |
//! | `past_state` | objects as they were at an earlier fact |
//! | `disruptions` | evictions, preemptions, drains and graceful stops |

mod captions;
mod control_plane_degradation;
mod countdowns;
pub(super) mod custom_resources;
mod disruptions;
mod etcd_member_state;
mod headline;
mod headline_subject;
pub(super) mod last_step_sentence;
mod layers;
mod machine_captions;
mod message_sentences;
mod missing_pods;
mod node_states;
mod past_state;
mod pod_states;
pub(super) mod recent_events;
mod request_routes;
mod tables_without_kubernetes;
mod without_kubernetes;
mod workload_state;

use crate::api::{Kind, ObjectKey};
use crate::dashboard::page_model::{Block, Page, Target, Text};
use crate::dashboard::picture::{
    ClientSummary, ClusterPicture, LayerKind, MAX_NODE_CARDS, Picture, PodDisplayState,
};
use crate::dashboard::view_context::ViewContext;
use crate::narration::client_names::client_name;
use crate::narration::explanation::{Condition, leading_findings};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_map as words;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;

pub(super) use captions::describe_recent_losses;
pub(super) use etcd_member_state::{
    current_leader, is_partitioned, member_role, role_label, voters_without_process,
};
pub(crate) use headline_subject::target_for_headline;
pub(crate) use layers::scenario_subject::infer_topic;
pub(super) use tables_without_kubernetes::explanation_page;

use super::{View, cluster_map_list};

pub(super) const VIEW: View = View::new("map", Some('1'), (words::NAME, words::HINT), build_page)
    .with_detail_page(detail_page)
    .with_list("machines");

/// Opens a layer, or lists the machines of the cluster or of one zone with everything that runs on them.
fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    if let Some(plan) = &cx.run.plan().manual_deployment {
        let page = tables_without_kubernetes::detail_page(cx, plan, target)?;
        return Some(cluster_map_list::apply_filter(cx, page));
    }
    if let Some(subject) =
        LayerKind::ALL.into_iter().find(|topic| topic.selection_target() == *target)
    {
        return Some(page_for_topic(cx, Some(subject)));
    }
    if opened_pod(target).is_some() {
        return Some(page_for_topic(cx, Some(LayerKind::Containers)));
    }
    let Target::Named(name) = target else { return None };
    cluster_map_list::list_page_by_name(cx, name)
}

/// The page that shows a pod's containers on the cluster map.
pub fn pod_interior(key: &ObjectKey) -> Target {
    Target::Named(format!("containers/{}/{}", key.namespace, key.name))
}

/// The inverse of `pod_interior`: returns the pod whose containers the page shows.
fn opened_pod(target: &Target) -> Option<Target> {
    let Target::Named(name) = target else { return None };
    let (namespace, name) = name.strip_prefix("containers/")?.split_once('/')?;
    Some(Target::Object(Kind::Pod, ObjectKey::new(namespace, name)))
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    // The map cannot be filtered, so show the list view while a filter is active.
    let list = || detail_page(cx, &Target::Named("machines".to_owned()));
    (!cx.filter.is_empty()).then(list).flatten().unwrap_or_else(|| page_for_topic(cx, None))
}

/// Builds the map with the given layer, or selects a layer automatically.
fn page_for_topic(cx: &ViewContext<'_>, subject: Option<LayerKind>) -> Page {
    let Some(mut cluster) = build_picture(cx, subject) else {
        return tables_without_kubernetes::build_page(cx);
    };
    super::verdict::add_verdict_to_headline(&mut cluster.head, cx);
    let title = Text::plain(cluster.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Cluster(Box::new(cluster)))] }
}

/// Builds the cluster map model. Returns `None` if a scenario without Kubernetes has too many machines to
/// draw.
pub(super) fn build_picture(
    cx: &ViewContext<'_>,
    subject: Option<LayerKind>,
) -> Option<ClusterPicture> {
    let Some(plan) = &cx.run.plan().manual_deployment else {
        return Some(build_cluster(cx, subject));
    };
    (cx.run.plan().cluster.nodes.len() <= MAX_NODE_CARDS)
        .then(|| without_kubernetes::build_picture(cx, plan))
}

/// The map's headline, if a machine has a fault. Other views would not show the fault otherwise.
pub(super) fn machine_fault_headline(cx: &ViewContext<'_>) -> Option<String> {
    let findings = leading_findings(cx.run, cx.lang);
    let has_fault =
        findings.iter().any(|finding| matches!(finding.condition, Condition::Machine(_)));
    has_fault.then(|| build_cluster(cx, None).head.says)
}

fn build_cluster(cx: &ViewContext<'_>, subject: Option<LayerKind>) -> ClusterPicture {
    let sets = workload_state::rolling_replica_sets(
        cx,
        cx.run.plan().cluster.nodes.len() > MAX_NODE_CARDS,
    );
    let versions = workload_state::version_labels(&sets);
    let findings = leading_findings(cx.run, cx.lang);
    let (queue, waiting) = pod_states::unscheduled_pods(cx);
    let mut cluster = ClusterPicture {
        zones: node_states::build_zones(cx, &versions),
        waiting,
        queue,
        short: findings.iter().find_map(|finding| missing_pods::replica_shortage(cx, finding)),
        held: findings.iter().find_map(missing_pods::blocked_drain),
        rollout: workload_state::first_rollout(cx, &sets, &versions),
        customers: client_totals(cx),
        client_label: client_label(cx),
        seconds: cx.seen.request_rate.seconds().collect(),
        log: recent_events::recent_entries(cx),
        etcd: etcd_member_state::collect_member_states(cx),
        ..ClusterPicture::default()
    };
    cluster.ailing = pod_states::first_hidden_failing_pod(cx, cluster.is_crowded());
    // Skip counting missing pods in a large cluster with pending pods, because the map already shows that
    // some pods are not running.
    if cluster.queue == 0 || !cluster.is_crowded() {
        cluster.missing = missing_pods::count_missing_pods(cx);
    }
    let overloaded = first_overloaded_workload(&cluster);
    cluster.scaler = workload_state::find_relevant_autoscaler(cx, overloaded.as_deref());
    control_plane_degradation::show_control_plane(cx, &findings, &mut cluster);
    cluster.routes = request_routes::build_routes(cx, &cluster);
    countdowns::add_countdowns(cx, &findings, &mut cluster);
    cluster.layer = layers::build_layer(cx, (&cluster, &findings), subject);
    let first = headline::headline_finding(cx, &cluster, &findings);
    cluster.loss = headline_subject::headline_item(cx, &cluster, first);
    cluster.news = recent_events::entries_to_highlight(cx, &cluster);
    cluster.head = headline::build_headline(cx, &cluster, first, &findings);
    cluster.head.step = last_step_sentence::describe_last_step(cx);
    cluster
}

fn first_overloaded_workload(cluster: &ClusterPicture) -> Option<String> {
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    pods.find(|pod| pod.look == PodDisplayState::Full && !pod.lags).map(|pod| pod.name.clone())
}

fn client_label(cx: &ViewContext<'_>) -> String {
    match cx.run.sim().world().clients() {
        [only] => client_name(cx.lang, &only.client().name).to_owned(),
        _ => PictureLabel::AllClients.text(cx.lang).to_owned(),
    }
}

fn client_totals(cx: &ViewContext<'_>) -> Option<ClientSummary> {
    let clients = cx.run.sim().world().clients();
    let (served, lost) = cx.seen.metrics.all_requests();
    let rate: u64 = clients.iter().map(crate::traffic::TrafficGenerator::rate).sum();
    let customers =
        ClientSummary { rate, late: cx.seen.request_rate.sum_of_late(cx.run.now()), lost };
    (!clients.is_empty() && (rate > 0 || served + lost > 0)).then_some(customers)
}
