//! The views' models without their pages, for the book's figures.

use crate::api::{Kind, Time};
use crate::cluster::Role;
use crate::dashboard::flow_diagram_model::Diagram;
use crate::dashboard::picture::{Ballot, Chart, Cluster, Process, StoredKey, Ticket, Topic};
use crate::dashboard::view_context::Scene;
use crate::kernel::{ActorState, SimTime, Slot, Span};
use crate::observe::{Call, Delivery};
use crate::runtime::Runtime;

use super::{api_call_diagram, autoscaler_chart, map, raft_election, time_series};

/// The map with this layer; none where machines without Kubernetes are too many to be drawn.
pub fn cluster(scene: &Scene<'_>, layer: Topic) -> Option<Cluster> {
    map::model(scene, Some(layer))
}

pub fn ballot(scene: &Scene<'_>) -> Ballot {
    raft_election::ballot(scene)
}

pub fn chart(scene: &Scene<'_>) -> Chart {
    autoscaler_chart::chart(scene).unwrap_or_else(|| time_series::chart(scene))
}

/// The deliveries of the last `span`, the newest first.
fn recent<'s>(scene: &Scene<'s>, span: Span) -> impl Iterator<Item = &'s Delivery> + use<'s> {
    let since = scene.run.now().saturating_sub(span);
    scene.seen.tape.deliveries().rev().take_while(move |one| one.at >= since)
}

/// What etcd's members sent each other in the last `span`, the newest first.
pub fn raft_messages(scene: &Scene<'_>, span: Span) -> Vec<(SimTime, Ticket)> {
    let slots = raft_election::slots(scene);
    let ticket = |one: &Delivery| Some((one.at, raft_election::ticket(one, &slots, 1_000)?));
    recent(scene, span).filter_map(ticket).collect()
}

/// Whether the network drops messages between two members of etcd, which are given by place.
pub fn is_severed(scene: &Scene<'_>, places: [usize; 2]) -> bool {
    let (slots, links) = (raft_election::slots(scene), scene.run.sim().links());
    let [Some(one), Some(other)] = places.map(|place| slots.get(place).copied()) else {
        return false;
    };
    links.severs(one, other) || links.severs(other, one)
}

/// The last call of a person who is not the administrator, and its way through the checks.
pub fn last_call<'s>(scene: &Scene<'s>) -> Option<(&'s Call, Diagram)> {
    let is_personal = |call: &&Call| {
        let user = &call.note.user;
        call.note.denial.is_some() || !user.starts_with("system:") && user != "kubernetes-admin"
    };
    let call = scene.seen.tape.calls().rev().find(is_personal)?;
    Some((call, api_call_diagram::diagram(scene, &call.note)))
}

/// Every process, with its messages of the last `span`.
pub fn processes(scene: &Scene<'_>, span: Span) -> Vec<Process> {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    let talk: Vec<&Delivery> = recent(scene, span).filter(|one| one.lost.is_none()).collect();
    let process = |slot: Slot| {
        let role = directory.role(slot)?;
        let machine = directory.machine_of(slot).map(|own| own.name.clone()).unwrap_or_default();
        let is_runtime = matches!(role, Role::Runtime(_));
        let is_partner = |other: Slot| match directory.role(other) {
            Some(Role::Kubelet(_)) => is_runtime,
            Some(Role::ApiServer(_) | Role::Balancer) => other != slot,
            _ => false,
        };
        // A runtime's actor is its whole machine; the daemon can be down by itself.
        let is_up = !is_runtime || sim.world().runtime(&machine).is_none_or(Runtime::daemon_up);
        Some(Process {
            role,
            name: directory.name(slot),
            runs: is_up && sim.state(slot) == ActorState::Running,
            sent: talk.iter().find(|it| it.from == slot && is_partner(it.to)).map(|it| it.at),
            received: talk.iter().find(|it| it.to == slot && is_partner(it.from)).map(|it| it.at),
            machine,
        })
    };
    (0..directory.counts().total()).map(Slot).filter_map(process).collect()
}

/// The first `most` keys of etcd that begin like one of `prefixes`.
pub fn stored_keys(scene: &Scene<'_>, prefixes: &[String], most: usize) -> Vec<StoredKey> {
    // The columns of `kubectl get` that tell how an object is.
    const KINDS: [(&str, Kind, usize); 4] = [
        ("/registry/pods/", Kind::Pod, 2),
        ("/registry/deployments/", Kind::Deployment, 1),
        ("/registry/minions/", Kind::Node, 1),
        ("/registry/leases/", Kind::Lease, 1),
    ];
    let value = |key: &str| {
        let (rest, kind, column) = KINDS
            .iter()
            .find_map(|(prefix, kind, column)| Some((key.strip_prefix(prefix)?, *kind, *column)))?;
        let (namespace, name) = rest.split_once('/').unwrap_or(("", rest));
        let object = scene.seen.model.named(kind, crate::api::KeyRef { namespace, name })?;
        Some(format!("{} {}", kind.name(), object.cells(Time::default()).get(column)?))
    };
    let world = scene.run.sim().world();
    let pairs = prefixes.iter().flat_map(|prefix| world.stored_pairs(prefix)).take(most);
    pairs
        .map(|pair| StoredKey {
            key: pair.key.to_string(),
            value: value(&pair.key).unwrap_or_default(),
            revision: pair.mod_revision,
        })
        .collect()
}
