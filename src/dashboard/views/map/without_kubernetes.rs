//! The picture of machines without Kubernetes: the administrator's knowledge and the actual state.

use crate::api::{Kind, ObjectKey, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    Belief, Cluster, Fault, Headline, Knows, Node, Person, Pod, PodLook, Zone,
};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::in_order;
use crate::hosts::{ByHand, Container, Doing, Watch};
use crate::kernel::{ActorState, OrderedMap, SimTime, Span};
use crate::lab::aboard;
use crate::narration::number_format;
use crate::observe::Answers;
use crate::runtime::Life;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::{ByHand as W, Headline as Say};
use crate::texts::dashboard::views::objects::ObjectWords;

use super::{customers, last_step_sentence, node_states, recent_events, tables_without_kubernetes};

/// A container that lets requests wait longer than this works as fast as it may.
const FULL: Span = Span::millis(250);

/// Everything that the picture shows.
pub(super) fn shop(scene: &Scene<'_>, plan: &ByHand) -> Cluster {
    let mut answers = scene.seen.flow.of_late(scene.run.now());
    node_states::waited_for(scene, &mut answers);
    let zones = zones(scene, plan, &answers);
    let watch = scene.run.sim().world().hosts().map(|hosts| hosts.watch(scene.run.now()));
    let watch = watch.unwrap_or_default();
    let mut cluster = Cluster {
        zones,
        customers: customers(scene),
        seconds: scene.seen.flow.seconds().collect(),
        log: recent_events::entries(scene),
        ..Cluster::default()
    };
    let stale: Vec<usize> = cluster.nodes().map(|node| stale(scene, &node.name)).collect();
    let knows = cluster.nodes().zip(&stale).map(|(node, stale)| knows(scene, node, &watch, *stale));
    let person = Person {
        sleeps: watch.asleep_until.is_some(),
        does: does(scene, plan, &watch),
        sum: sum(scene, &cluster),
        knows: knows.collect(),
    };
    let mut head = headline(scene, (&cluster, &watch), stale.iter().sum());
    head.step = last_step_sentence::sentence(scene);
    (cluster.person, cluster.head) = (Some(person), head);
    cluster.news = recent_events::news(scene, &cluster);
    cluster
}

/// The machines in their zones.
fn zones(scene: &Scene<'_>, plan: &ByHand, answers: &OrderedMap<Str, Answers>) -> Vec<Zone> {
    let mut zones: OrderedMap<&str, Vec<&str>> = OrderedMap::new();
    for machine in &scene.run.plan().cluster.nodes {
        let zone = machine.zone.as_deref().unwrap_or_default();
        zones.entry(zone).or_default().push(&machine.name);
    }
    let zone = |(name, mut machines): (&str, Vec<&str>)| {
        machines.sort_by_cached_key(|name| in_order(name));
        let room = machines.len();
        let all = machines.into_iter().enumerate();
        let nodes = all.map(|(place, name)| machine(scene, plan, (place, name), answers));
        Zone { target: None, name: name.into(), nodes: nodes.collect(), room }
    };
    zones.into_iter().map(zone).collect()
}

fn machine(
    scene: &Scene<'_>,
    plan: &ByHand,
    (place, name): (usize, &str),
    answers: &OrderedMap<Str, Answers>,
) -> Node {
    let sim = scene.run.sim();
    let state = sim.world().runtime_of(name).map(|slot| sim.state(slot));
    let fault = match state {
        Some(ActorState::Crashed) => Some(Fault::Dead),
        Some(ActorState::Paused) => Some(Fault::Frozen),
        Some(ActorState::Running) | None => None,
    };
    let there = sim.world().aboard(name, scene.run.now());
    let lives: OrderedMap<&Str, Life> =
        there.iter().map(|(pod, life)| (&pod.metadata.name, *life)).collect();
    let since = scene.run.now().since(SimTime::ZERO);
    let own = plan.containers.iter().filter(|own| own.machine == name);
    let own = own.filter(|own| own.at.is_none_or(|at| at <= since));
    Node {
        target: Target::Object(Kind::Node, ObjectKey::new("", name)),
        name: name.into(),
        place,
        belief: Belief::Ready,
        beat: None,
        grace: Span::ZERO,
        fault,
        was_shut_down: false,
        cordoned: false,
        pressure: None,
        pods: own.map(|own| container(scene, own, fault, lives.get(&own.name))).collect(),
        cpu: 0,
        taken: 0,
        answers: answers.get(name).copied().unwrap_or_default(),
    }
}

fn container(scene: &Scene<'_>, own: &Container, fault: Option<Fault>, life: Option<&Life>) -> Pod {
    let look = match life {
        _ if fault.is_some() => PodLook::Gone,
        None | Some(Life::Rests) => PodLook::Broken,
        Some(Life::Fetches(part)) => PodLook::Starts(part / 2),
        Some(Life::Starts(part)) => PodLook::Starts(500 + part / 2),
        Some(Life::Works(wait)) if *wait > FULL => PodLook::Full,
        Some(Life::Works(_)) => PodLook::Works,
        Some(Life::Lags) => PodLook::Full,
        Some(Life::Hangs) => PodLook::Broken,
        Some(Life::Ends) => PodLook::Ends,
    };
    let orders = scene.seen.disks.orders_by_hand(&own.name);
    Pod {
        target: Target::Object(Kind::Pod, ObjectKey::new("default", own.name.clone())),
        name: own.service.to_string(),
        // Two databases that should be one differ in this number.
        version: orders.map(|orders| number_format::count(scene.lang, orders)),
        new: false,
        look,
        word: W::Down.text(scene.lang).to_owned(),
        cpu: 0,
        lags: life == Some(&Life::Lags),
        replaced: false,
    }
}

/// Lines of the table of addresses on a machine that lead to nobody any more.
fn stale(scene: &Scene<'_>, machine: &str) -> usize {
    tables_without_kubernetes::table(scene, machine).iter().filter(|line| !line.is_there).count()
}

/// What the person saw when last looking, held against the truth.
fn knows(scene: &Scene<'_>, node: &Node, watch: &Watch, stale: usize) -> Knows {
    let lang = scene.lang;
    let known = watch.machines.iter().find(|known| known.machine == node.name);
    let text = W::Stale.fill(lang, &[("count", stale.to_string())]);
    let stale = if stale > 0 && node.fault.is_none() { text } else { String::new() };
    let Some((known, at)) = known.and_then(|known| Some((known, known.looked?))) else {
        let brief = ["?".to_owned(), String::new()];
        return Knows { saw: W::Never.text(lang).to_owned(), brief, stale, ..Knows::default() };
    };
    let truth = aboard(scene.run, &node.name);
    let counts = [("up", known.up.to_string()), ("all", known.of.to_string())];
    let saw = match known.silent {
        true => W::SawNone.text(lang).to_owned(),
        false => W::Saw.fill(lang, &counts),
    };
    let is_wrong = known.silent != truth.is_off
        || !known.silent && known.up != truth.planned - truth.down.len();
    let span = number_format::rough(lang, scene.run.now().since(at));
    let seen = if known.silent { "✖".to_owned() } else { format!("{}/{}", known.up, known.of) };
    let brief = [seen, ObjectWords::Ago.fill(lang, &[("age", span.as_str())])];
    Knows { saw, is_wrong, ago: W::Ago.fill(lang, &[("span", span)]), brief, stale }
}

/// What the person does now.
fn does(scene: &Scene<'_>, plan: &ByHand, watch: &Watch) -> String {
    let lang = scene.lang;
    let rough = |span: Span| [("span", number_format::rough(lang, span))];
    if let Some(until) = watch.asleep_until {
        return W::Sleeps.fill(lang, &rough(until.since(scene.run.now())));
    }
    if watch.machines.iter().all(|known| known.looked.is_none()) {
        return W::SetsUp.text(lang).to_owned();
    }
    let text = match &watch.doing {
        None => return W::Rests.fill(lang, &rough(plan.looks_every)),
        Some(Doing::Starts(name)) => W::Starts.fill(lang, &[("name", name.as_str())]),
        Some(Doing::Copies(name)) => W::Copies.fill(lang, &[("name", name.as_str())]),
    };
    let queue = W::Queue.fill(lang, &[("count", watch.waiting.to_string())]);
    if watch.waiting == 0 { text } else { format!("{text}; {queue}") }
}

fn down(node: &Node) -> usize {
    node.pods.iter().filter(|pod| matches!(pod.look, PodLook::Broken | PodLook::Gone)).count()
}

fn sum(scene: &Scene<'_>, cluster: &Cluster) -> String {
    let all: usize = cluster.nodes().map(|node| node.pods.len()).sum();
    let up = all - cluster.nodes().map(down).sum::<usize>();
    W::Sum.fill(scene.lang, &[("all", all.to_string()), ("up", up.to_string())])
}

/// The one thing to know, and what follows from it.
fn headline(scene: &Scene<'_>, (cluster, watch): (&Cluster, &Watch), stale: usize) -> Headline {
    let lang = scene.lang;
    let said = |says: String, more: String| Headline { says, more, step: String::new() };
    if watch.machines.iter().all(|known| known.looked.is_none()) {
        return said(W::Building.text(lang).to_owned(), W::BuildingMore.text(lang).to_owned());
    }
    let off: Vec<&Node> = cluster.nodes().filter(|node| node.fault.is_some()).collect();
    let lame: Vec<&Node> =
        cluster.nodes().filter(|node| node.fault.is_none() && down(node) > 0).collect();
    let count: usize = lame.iter().map(|node| down(node)).sum();
    let count = ("count", count.to_string());
    let nobody = watch.asleep_until.map(|until| {
        let span = number_format::rough(lang, until.since(scene.run.now()));
        W::NobodyLooks.fill(lang, &[("span", span)])
    });
    let seen = |node: &&Node| {
        let known = watch.machines.iter().find(|known| known.machine == node.name);
        known.is_some_and(|known| known.silent || known.up < known.of)
    };
    let more = |nodes: &[&Node]| match &nobody {
        Some(text) => text.clone(),
        None if !nodes.iter().any(seen) => W::NotSeen.text(lang).to_owned(),
        None => W::OneByOne.text(lang).to_owned(),
    };
    match (off.as_slice(), lame.as_slice()) {
        ([node], _) => said(W::MachineOff.fill(lang, &[("node", node.name.as_str())]), more(&off)),
        ([_, ..], _) => {
            let names: Vec<&str> = off.iter().take(4).map(|node| node.name.as_str()).collect();
            let args = [("count", off.len().to_string()), ("names", names.join(", "))];
            said(W::MachinesOff.fill(lang, &args), more(&off))
        }
        ([], [node]) => {
            let args = [("node", node.name.to_string()), count];
            said(W::ContainersDown.fill(lang, &args), more(&lame))
        }
        ([], [_, ..]) => said(W::ManyDown.fill(lang, &[count]), more(&lame)),
        ([], []) => well(scene, cluster, stale),
    }
}

/// Everything runs; that need not mean that everything is well.
fn well(scene: &Scene<'_>, cluster: &Cluster, stale: usize) -> Headline {
    let lang = scene.lang;
    let late = cluster.customers.map(|customers| customers.late).unwrap_or_default();
    let mut databases: Vec<u64> = scene.seen.disks.databases();
    databases.sort_unstable_by(|one, two| two.cmp(one));
    let orders: Vec<String> =
        databases.iter().map(|own| number_format::count(lang, *own)).collect();
    let drifts = W::Drifts
        .fill(lang, &[("count", databases.len().to_string()), ("orders", orders.join(", "))]);
    let served = late.served.to_string();
    let (says, more) = if late.lost > 0 {
        let says = Say::Losing.fill(lang, &[("lost", late.lost.to_string())]);
        let more = match stale {
            0 => Say::LosingMore.fill(lang, &[("served", served)]),
            _ => W::StaleMore.fill(lang, &[("count", stale.to_string())]),
        };
        (says, more)
    } else {
        let rate =
            number_format::rate(lang, cluster.customers.map_or(0, |customers| customers.rate));
        let calm = Say::CalmServed.fill(lang, &[("rate", rate)]);
        (Say::Calm.text(lang).to_owned(), if databases.len() > 1 { drifts } else { calm })
    };
    Headline { says, more, step: String::new() }
}
