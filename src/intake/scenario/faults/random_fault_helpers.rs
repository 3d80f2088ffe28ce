//! Helpers for random faults: choosing targets and durations, and shrinking.

use crate::api::Kind;
use crate::api::Object;
use crate::kernel::{Span, Stream};
use crate::scenario::plan::Plan;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::{Election, Target};

/// The longest that a drawn fault lasts \[s\].
const LASTING_MAX: u64 = 120;

/// Everything in a plan that a fault can strike.
#[derive(Clone, Debug, Default)]
pub struct Targets {
    nodes: Vec<String>,
    zones: Vec<String>,
    control_planes: u32,
    etcd: u32,
    workloads: Vec<ObjectRef>,
    images: Vec<String>,
}

impl Targets {
    /// What there is in a plan.
    #[must_use]
    pub fn of(plan: &Plan) -> Targets {
        let cluster = &plan.cluster;
        let mut zones: Vec<String> = cluster.nodes.iter().filter_map(|n| n.zone.clone()).collect();
        zones.sort_unstable();
        zones.dedup();
        let mut targets = Targets {
            nodes: cluster.nodes.iter().map(|node| node.name.clone()).collect(),
            zones,
            control_planes: cluster.control_planes,
            etcd: cluster.etcd,
            ..Targets::default()
        };
        plan.objects.iter().for_each(|object| targets.add(object));
        targets.images.sort_unstable();
        targets.images.dedup();
        targets
    }

    fn add(&mut self, object: &Object) {
        let Some(spec) = object.pod_spec() else { return };
        let containers = spec.init_containers.iter().chain(spec.containers.iter());
        self.images.extend(containers.map(|container| container.image.to_string()));
        let (kind, meta) = (object.kind(), object.meta());
        if kind == Kind::Pod || kind == Kind::DaemonSet || object.replicas().is_some() {
            let (namespace, name) = (meta.namespace.to_string(), meta.name.to_string());
            self.workloads.push(ObjectRef { kind, namespace, name });
        }
    }

    /// A machine or a program that can die.
    pub fn program(&self, chance: &mut Stream) -> Option<Spanned<Target>> {
        let node = |chance: &mut Stream| one_of(chance, &self.nodes).map(Spanned::bare);
        let plane = |chance: &mut Stream| Spanned::bare(number(chance, self.control_planes));
        let target = match chance.below(9) {
            0 | 1 => Target::Node(node(chance)?),
            2 => Target::Kubelet(node(chance)?),
            3 => Target::Runtime(node(chance)?),
            4 => Target::ControlPlane(plane(chance)),
            5 => Target::Apiserver(plane(chance)),
            6 => Target::Scheduler(plane(chance)),
            7 => Target::ControllerManager(plane(chance)),
            _ => return Some(self.member(chance)),
        };
        Some(Spanned::bare(target))
    }

    /// The name of a node.
    pub fn node(&self, chance: &mut Stream) -> Option<Spanned<String>> {
        one_of(chance, &self.nodes).map(Spanned::bare)
    }

    /// A member of etcd, or its leader.
    pub fn member(&self, chance: &mut Stream) -> Spanned<Target> {
        let leader = chance.happens(250_000);
        let number = number(chance, self.etcd);
        let member = Target::Etcd(Spanned::bare(number));
        Spanned::bare(if leader { Target::Leader(Election::Etcd) } else { member })
    }

    /// Two different places of the network.
    pub fn two_places(&self, chance: &mut Stream) -> Option<(Spanned<Target>, Spanned<Target>)> {
        let nodes = self.nodes.iter().map(|name| Target::Node(Spanned::bare(name.clone())));
        let zones = self.zones.iter().map(|name| Target::Zone(Spanned::bare(name.clone())));
        let planes = (1..=self.control_planes).map(|n| Target::ControlPlane(Spanned::bare(n)));
        let mut places: Vec<Target> = nodes.chain(zones).chain(planes).collect();
        places.push(Target::Outside);
        let first = places.swap_remove(chance.index(places.len()));
        if places.is_empty() {
            return None;
        }
        let second = places.swap_remove(chance.index(places.len()));
        Some((Spanned::bare(first), Spanned::bare(second)))
    }

    /// An object that is or makes pods.
    pub fn workload(&self, chance: &mut Stream) -> Option<Spanned<ObjectRef>> {
        one_of(chance, &self.workloads).map(Spanned::bare)
    }

    /// An image that some pod uses.
    pub fn image(&self, chance: &mut Stream) -> Option<Spanned<String>> {
        one_of(chance, &self.images).map(Spanned::bare)
    }
}

fn one_of<T: Clone>(chance: &mut Stream, all: &[T]) -> Option<T> {
    if all.is_empty() { None } else { all.get(chance.index(all.len())).cloned() }
}

/// One of `1..=count`.
fn number(chance: &mut Stream, count: u32) -> u32 {
    u32::try_from(chance.below(u64::from(count.max(1)))).unwrap_or(0) + 1
}

/// How long a drawn fault lasts: whole seconds, so that people can read them.
pub fn lasting(chance: &mut Stream) -> Option<Duration> {
    Some(Duration(Span::secs(chance.between(1, LASTING_MAX))))
}

/// Half of a span in whole seconds; none when that would be nothing.
pub fn shorter(lasting: Option<Duration>) -> Option<Duration> {
    let half = lasting?.0.as_secs() / 2;
    (half > 0).then(|| Duration(Span::secs(half)))
}

/// Half of an amount; none when that would be less than `least`.
pub fn half(amount: u64, least: u64) -> Option<u64> {
    Some(amount / 2).filter(|half| *half >= least)
}

/// A call in a scenario's words: `crash(target: node("n1"), for: "30s")`.
pub fn call(word: &str, args: impl IntoIterator<Item = Option<String>>) -> String {
    let args: Vec<String> = args.into_iter().flatten().collect();
    format!("{word}({})", args.join(", "))
}

/// `name: value`.
pub fn arg(name: &str, value: impl std::fmt::Display) -> Option<String> {
    Some(format!("{name}: {value}"))
}

/// `name: "value"`, when there is one.
pub fn quoted(name: &str, value: Option<impl std::fmt::Display>) -> Option<String> {
    value.map(|value| format!("{name}: {:?}", value.to_string()))
}
