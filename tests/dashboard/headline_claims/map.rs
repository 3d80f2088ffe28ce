//! The claims of the map's headline.

use prova_api::{Kind, Pod};
use prova_cluster::{ActorRole, ElectionGroup};
use prova_kernel::{ActorState, Span};
use prova_node::runtime::PodActivity;
use prova_observe::RequestTotals;
use regex_lite::Captures;

use super::Claim;
use super::world::{World, number};

const PAGES: Option<&str> = Some("müşteriler");
const ORDERS: Option<&str> = Some("siparişler");
const ORDER_ROUTE: [&str; 3] = ["frontend", "backend", "database"];
/// Longer than a client's timeout.
const REQUEST_WINDOW: Span = Span::secs(4);

pub(super) const CLAIMS: &[Claim] = &[
    (r"(n\d) is dead", |world, found| world.machine(&found[1]) == ActorState::Crashed),
    (r"(n\d) is dead\. Kubernetes noticed its silence", |world, found| {
        world.not_ready_since(&found[1]) > world.crashed_at(&found[1])
    }),
    (r"(n\d) is dead; it was already not ready", |world, found| {
        world.not_ready_since(&found[1]).is_some_and(|at| Some(at) <= world.crashed_at(&found[1]))
    }),
    (r"(\d+) machines are (\w+):", |world, found| {
        &found[2] == "down" && world.stopped_workers().len() as u64 == number(found, 1)
    }),
    (r"has marked (\d+) of them as not ready", |world, found| {
        let marked =
            world.stopped_workers().into_iter().filter_map(|name| world.not_ready_since(&name));
        marked.count() as u64 == number(found, 1)
    }),
    (r"(\d+) pods? on \S+ ha\w+ not been evicted", |world, found| {
        pods_on_stopped_node(world, false) == number(found, 1)
    }),
    (r"(\d+) pods? on \S+ \w+ Terminating", |world, found| {
        pods_on_stopped_node(world, true) == number(found, 1)
            && pods_on_stopped_node(world, false) == 0
    }),
    (r"(\d+) of (\d+) wanted pods? \w+ ready", |world, found| {
        replicas(world, Pod::is_ready) == (number(found, 1), number(found, 2))
    }),
    (r"[Tt]hat stops no running pod", pods_of_named_nodes_keep_running),
    (r"(\S+) is killed unless it ends within (\d+) s", pod_ends_in_time),
    (r"Eviction in (\d+) s", |world, found| {
        let is_on_tainted_node = |pod: &Pod| {
            world.json(Kind::Node, &pod.spec.node_name)["spec"]["taints"]
                .to_string()
                .contains("NoExecute")
        };
        let pods = world.pods(|pod| !pod.metadata.is_terminating() && is_on_tainted_node(pod));
        world.after(Span::secs(number(found, 1) + 2), |later| {
            let kept = later.pods(|pod| !pod.metadata.is_terminating());
            pods.iter().any(|pod| kept.iter().all(|other| other.metadata.uid != pod.metadata.uid))
        })
    }),
    (r"The (\S+) pods cannot keep up", |world, found| {
        let has_scaler = !world.json(Kind::HorizontalPodAutoscaler, &found[1]).is_null();
        let is_queueing =
            |pod: &Pod| matches!(world.activity(pod), PodActivity::Works(wait) if !wait.is_zero());
        world.pods_of(&found[1]).iter().any(is_queueing)
            && (has_scaler || !world.text.contains("HPA"))
    }),
    (r"(\S+) is being updated", |world, found| {
        let sets = world.stored(Kind::ReplicaSet);
        let has_pods = |set: &&prova_api::Object| !world.pods_of(&set.meta().name).is_empty();
        let revisions = sets.iter().filter(|set| set.meta().name.starts_with(&found[1]));
        // A `Recreate` rollout has no new ReplicaSet while the old pods terminate.
        let is_recreated = world
            .pods_of(&found[1])
            .iter()
            .any(|pod| !pod.is_ready() || pod.metadata.is_terminating());
        revisions.filter(has_pods).count() > 1 || is_recreated
    }),
    (r"No (eligible )?node has room", |world, found| {
        let is_eligible = |name: &String| world.json(Kind::Node, name)["spec"]["taints"].is_null();
        let nodes =
            world.workers().into_iter().filter(|name| found.get(1).is_none() || is_eligible(name));
        let most_free = nodes.map(|name| free_cpu(world, &name)).max().unwrap_or(0);
        !world
            .pods(|pod| pod.spec.node_name.is_empty() && RequestTotals::of(pod).cpu > most_free)
            .is_empty()
    }),
    (r"No eligible node has enough memory", |world, _| {
        let most_free = world.workers().iter().map(|name| free_memory(world, name)).max();
        let waiting = world.pods(|pod| pod.spec.node_name.is_empty());
        waiting.iter().any(|pod| Some(RequestTotals::of(pod).memory) > most_free)
    }),
    (r"Nothing replaces the pods on \S+", |world, _| {
        let stopped = world.stopped_workers();
        let pods = world.pods(|pod| stopped.iter().any(|name| pod.spec.node_name == name.as_str()));
        pods.iter().all(|pod| pod.metadata.controller().is_none())
    }),
    (r"The last lost request was (\d+) second", |world, found| {
        let age = Span::secs(number(found, 1));
        !world.lost_within(age) && world.lost_within(age + Span::secs(1))
    }),
    (r"Members of etcd are down \((\d+)\); a majority is up", |world, found| {
        let (running, all) = etcd_members(world);
        running + number(found, 1) == all && running * 2 > all
    }),
    (r"with (\d+) more down, nothing can be written", |world, found| {
        let (running, all) = etcd_members(world);
        running - number(found, 1) == all / 2
    }),
    (r"(\d+) of (\d+) members? \w+ up", |world, found| {
        etcd_members(world) == (number(found, 1), number(found, 2))
    }),
    (r"etcd has no leader", |world, _| etcd_leader(world).is_none()),
    (r"Nothing can be written|etcd accepts no writes", |world, _| {
        let revision = |world: &World<'_>| world.run.sim().world().etcd_revision();
        world.after(Span::secs(3), |later| {
            revision(later) == revision(world) || etcd_leader(later) != etcd_leader(world)
        })
    }),
    (r"API servers are down \((\d+)\)", |world, found| {
        let all = world.seen().directory.counts().control_planes;
        let running = world.running(ActorRole::ApiServer, all);
        running > 0 && running + number(found, 1) == u64::from(all)
    }),
    // A stale proxy rule loses a request now and then.
    (r"Pages load", |world, _| will_be(world, PAGES, |served, lost| served > 9 * lost)),
    (r"Some pages fail", |world, _| {
        let lost = world.seen().metrics.clients[PAGES.expect("a client")].lost_between;
        lost.is_some_and(|(_, last)| world.run.now().since(last) <= REQUEST_WINDOW)
    }),
    (r"Pages and orders fail", |world, _| will_be(world, PAGES, |served, lost| lost > served)),
    (r"[Oo]rders fail", |world, _| will_be(world, ORDERS, |served, lost| served == 0 || lost > 0)),
    (r"[Oo]rders fail at (\w+)", |world, found| {
        let mut earlier = ORDER_ROUTE.iter().take_while(|name| **name != &found[1]);
        earlier.all(|name| world.pods_of(name).iter().any(|pod| world.responds(pod)))
    }),
    (r"all are answered", |world, _| will_be(world, None, |_, lost| lost == 0)),
    (r"Requests are being lost", |world, _| world.lost_within(Span::secs(3))),
    (r"No problem is visible", |world, _| {
        let (working, wanted) = replicas(world, |pod| world.responds(pod));
        working == wanted
            && world.stopped_workers().is_empty()
            && !world.lost_within(REQUEST_WINDOW)
    }),
    (r"(\d+) pods? \w+ terminating", |world, found| {
        world.pods(|pod| pod.metadata.is_terminating()).len() as u64 >= number(found, 1)
    }),
    (r"A container is stopping", |world, _| {
        let aboard = |name: &String| world.run.sim().world().aboard(name, world.run.now());
        world.workers().iter().flat_map(aboard).any(|(_, activity)| activity == PodActivity::Ends)
    }),
];

fn will_be(world: &World<'_>, client: Option<&str>, holds: fn(u64, u64) -> bool) -> bool {
    world.after(REQUEST_WINDOW, |later| {
        let (served, lost) = world.requests_until(later, client);
        holds(served, lost)
    })
}

fn pods_on_stopped_node(world: &World<'_>, is_terminating: bool) -> u64 {
    let stopped = world.stopped_workers();
    let pods = world.pods(|pod| stopped.iter().any(|name| pod.spec.node_name == name.as_str()));
    pods.iter().filter(|pod| pod.metadata.is_terminating() == is_terminating).count() as u64
}

/// How many of the Deployments' desired pods satisfy `counts`, and how many are desired.
fn replicas(world: &World<'_>, counts: impl Fn(&Pod) -> bool) -> (u64, u64) {
    world.stored(Kind::Deployment).iter().fold((0, 0), |(counted, wanted), deployment| {
        let desired = u64::try_from(deployment.replicas().unwrap_or(0)).expect("a count");
        let pods = world.pods_of(&deployment.meta().name);
        let count = pods.iter().filter(|pod| !pod.metadata.is_terminating() && counts(pod)).count();
        (counted + desired.min(count as u64), wanted + desired)
    })
}

fn pods_of_named_nodes_keep_running(world: &World<'_>, _: &Captures<'_>) -> bool {
    let pods = world.pods(|pod| {
        world.text.contains(pod.spec.node_name.as_str())
            && !pod.metadata.is_terminating()
            && world.responds(pod)
    });
    world.after(Span::secs(10), |later| {
        pods.iter().all(|pod| later.activity(pod) != PodActivity::Rests)
    })
}

fn pod_ends_in_time(world: &World<'_>, found: &Captures<'_>) -> bool {
    let pods = world.pods_of(&found[1]);
    world.after(Span::secs(number(found, 2) + 3), |later| {
        pods.iter()
            .any(|pod| pod.metadata.is_terminating() && later.activity(pod) == PodActivity::Rests)
    })
}

fn free_cpu(world: &World<'_>, node: &str) -> i64 {
    let stored = world.json(Kind::Node, node);
    let allocatable = serde_json::from_value::<prova_api::Quantity>(
        stored["status"]["allocatable"]["cpu"].clone(),
    );
    let requested =
        world.seen().model.pods_on(&node.into()).map(|pod| RequestTotals::of(pod).cpu).sum::<i64>();
    allocatable.expect("a quantity").milli_value() - requested
}

fn free_memory(world: &World<'_>, node: &str) -> i64 {
    let allocatable = world.json(Kind::Node, node)["status"]["allocatable"]["memory"].clone();
    let allocatable: prova_api::Quantity = serde_json::from_value(allocatable).expect("a quantity");
    let node = node.into();
    let requests = world.seen().model.pods_on(&node).map(|pod| RequestTotals::of(pod).memory);
    allocatable.milli_value() / 1_000 - requests.sum::<i64>()
}

/// The running members of etcd, and all of them.
fn etcd_members(world: &World<'_>) -> (u64, u64) {
    let all = world.seen().directory.counts().etcd_members;
    (world.running(ActorRole::Etcd, all), all.into())
}

/// The leader and the highest term.
fn etcd_leader(world: &World<'_>) -> Option<(prova_kernel::Slot, Option<u64>)> {
    let cluster = world.run.sim().world();
    let leader = cluster.leader(ElectionGroup::Etcd, |slot| world.is_running(slot))?;
    Some((leader, cluster.etcd().map(|member| member.node().term()).max()))
}
