//! The cluster map view: builds the picture of the cluster from the run.
//!
//! Above stands what Kubernetes believes, below what is true; both are read, neither is guessed.
//!
//! | file | what lives there |
//! |---|---|
//! | `node_states` | the reported and the actual state of every machine |
//! | `pod_states` | running and pending pods |
//! | `workload_state` | Deployment rollouts and the autoscaler |
//! | `missing_pods` | pods whose creation is rejected, and blocked drains |
//! | `etcd_member_state` | the members, and whether writes are possible |
//! | `control_plane_degradation` | degradation of the control plane |
//! | `layers` | the subject of the map, and the layer that shows it |
//! | `countdowns` `request_routes` | waits whose end is known; the route of each client |
//! | `headline` `consequences` | the headline; what it adds about orders, data and waits |
//! | `last_step_sentence` `message_sentences` | a sentence that describes the last step |
//! | `without_kubernetes` | machines without Kubernetes, and their administrator |
//! | `tables_without_kubernetes` | the same as a table; the state of one machine and its causes |
//! | `recent_events` | the latest events |

mod consequences;
mod control_plane_degradation;
mod countdowns;
mod etcd_member_state;
mod headline;
pub(super) mod last_step_sentence;
mod layers;
mod message_sentences;
mod missing_pods;
mod node_states;
mod pod_states;
pub(super) mod recent_events;
mod request_routes;
mod tables_without_kubernetes;
mod without_kubernetes;
mod workload_state;

use crate::api::Kind;
use crate::api::ObjectKey;
use crate::api::well_known_constants;
use crate::cluster::Group;
use crate::dashboard::page_model::{Block, Page, Target, Text};
use crate::dashboard::picture::{CARDS_MAX, Cluster, Customers, Office, Picture, PodLook, Topic};
use crate::dashboard::view_context::Scene;
use crate::texts::dashboard::views::cluster_map as words;

pub(super) use etcd_member_state::{is_cut, leader, standing};
pub(super) use tables_without_kubernetes::why as why_by_hand;

use super::View;
use super::cluster_map_list;
use super::shared_helpers::is_alive;

pub(super) const VIEW: View = View::new("map", Some('1'), (words::NAME, words::HINT), page)
    .opening(inside)
    .with_list("machines");

/// The same as lines: all machines, or those of one zone, with everything that runs there.
fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    if let Some(plan) = &scene.run.plan().by_hand {
        return tables_without_kubernetes::inside(scene, plan, target);
    }
    if let Some(subject) = Topic::ALL.into_iter().find(|own| own.target() == *target) {
        return Some(page_about(scene, Some(subject)));
    }
    let Target::Named(name) = target else { return None };
    cluster_map_list::named(scene, name)
}

fn page(scene: &Scene<'_>) -> Page {
    page_about(scene, None)
}

/// The map with the layer that was chosen by hand, or else with its own choice.
fn page_about(scene: &Scene<'_>, subject: Option<Topic>) -> Page {
    let Some(mut cluster) = model(scene, subject) else {
        return tables_without_kubernetes::page(scene);
    };
    super::verdict::show_in(&mut cluster.head, scene);
    let title = Text::plain(cluster.head.says.as_str());
    Page { title, blocks: vec![Block::Picture(Picture::Cluster(Box::new(cluster)))] }
}

/// The picture; none where machines without Kubernetes are too many for one.
pub(super) fn model(scene: &Scene<'_>, subject: Option<Topic>) -> Option<Cluster> {
    let Some(plan) = &scene.run.plan().by_hand else { return Some(cluster(scene, subject)) };
    (scene.run.plan().cluster.nodes.len() <= CARDS_MAX)
        .then(|| without_kubernetes::shop(scene, plan))
}

/// Everything that the picture shows.
fn cluster(scene: &Scene<'_>, subject: Option<Topic>) -> Cluster {
    let sets = workload_state::sets(scene, scene.run.plan().cluster.nodes.len() > CARDS_MAX);
    let versions = workload_state::versions(&sets);
    let etcd = etcd_member_state::members(scene);
    let shut = etcd_member_state::shut(scene, &etcd);
    let (queue, waiting) = pod_states::waiting(scene);
    let mut cluster = Cluster {
        zones: node_states::zones(scene, &versions),
        waiting,
        queue,
        short: missing_pods::short(scene),
        held: missing_pods::held(scene),
        rollout: workload_state::rollout(scene, &sets, &versions),
        customers: customers(scene),
        seconds: scene.seen.flow.seconds().collect(),
        log: recent_events::entries(scene),
        etcd,
        shut,
        ..Cluster::default()
    };
    cluster.ailing = pod_states::ailing(scene, cluster.is_crowded());
    // Pods that wait for a node say already that not all work.
    if cluster.queue == 0 || !cluster.is_crowded() {
        cluster.missing = missing_pods::missing(scene);
    }
    let full = overloaded(&cluster);
    cluster.scaler = workload_state::scaler(scene, full.as_deref());
    // Who cannot write cannot keep a Lease: that is no trouble of its own.
    if cluster.shut.is_none() {
        cluster.idle = idle(scene);
        cluster.strains = control_plane_degradation::strains(scene, &cluster.etcd);
    }
    if cluster.customers.is_some_and(|own| own.late.lost > 0) {
        cluster.loss = recent_events::last_loss(scene);
    }
    cluster.routes = request_routes::routes(scene, &cluster);
    cluster.countdowns = countdowns::countdowns(scene, &cluster);
    let (layer, concerns) = layers::layer(scene, &cluster, subject);
    cluster.layer = layer;
    cluster.news = recent_events::news(scene, &cluster);
    cluster.head = headline::headline(scene, &cluster, concerns);
    cluster.head.step = last_step_sentence::sentence(scene);
    cluster
}

/// The first workload that cannot keep up.
fn overloaded(cluster: &Cluster) -> Option<String> {
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    pods.find(|pod| pod.look == PodLook::Full && !pod.lags).map(|pod| pod.name.clone())
}

/// Work that somebody did and nobody does now: each is taken by the holder of a Lease.
fn idle(scene: &Scene<'_>) -> Vec<Office> {
    let world = scene.run.sim().world();
    let begun = |lease: &'static str| {
        let key = ObjectKey::new(well_known_constants::NS_KUBE_SYSTEM, lease);
        world.find(Kind::Lease, &key).is_some()
    };
    let works = |group: Group| world.leader(group, |slot| is_alive(scene, slot)).is_some();
    let offices = [
        (Office::Scheduler, Group::Scheduler, "kube-scheduler"),
        (Office::Controllers, Group::Controllers, "kube-controller-manager"),
    ];
    let idle = offices.into_iter().filter(|(_, group, lease)| !works(*group) && begun(lease));
    idle.map(|(office, ..)| office).collect()
}

fn customers(scene: &Scene<'_>) -> Option<Customers> {
    let clients = scene.run.sim().world().clients();
    let (served, lost) = scene.seen.metrics.all_requests();
    let rate: u64 = clients.iter().map(crate::traffic::Traffic::rate).sum();
    let customers = Customers { rate, late: scene.seen.flow.sum_of_late(scene.run.now()), lost };
    (!clients.is_empty() && (rate > 0 || served + lost > 0)).then_some(customers)
}
