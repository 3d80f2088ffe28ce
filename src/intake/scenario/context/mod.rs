//! The execution context of a step: the operations that it can perform on a running cluster.
//!
//! A fault touches the kernel (lives, links) or tells a machine to misbehave; every other step is a
//! command that the person with kubectl types. Both are stamped with virtual time and enter the
//! run's digest. A fault with a length leaves its end for later.

mod deferred_actions;
mod election_trial;
mod etcd_load;
mod etcd_member_faults;
mod etcd_operations;
mod overlapping_faults;
mod resolve_targets;

use std::sync::Arc;

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Pod;
use crate::api::Str;
use crate::cluster::ActorRole;
use crate::cluster::Backup;
use crate::cluster::Cluster;
use crate::kernel::Dist;
use crate::kernel::EventId;
use crate::kernel::LinkSpec;
use crate::kernel::Sim;
use crate::kernel::SimTime;
use crate::kernel::SiteId;
use crate::kernel::Slot;
use crate::kernel::Span;
use crate::kernel::{CutId, OrderedMap};
use crate::scenario::faults::{crash, lose_disk};
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::etcdctl::STAYS_REMOVED;
use crate::scenario::steps::{Action, Telling};
use crate::scenario::target::Target;
use crate::wire::Note;
use crate::wire::apiserver_messages::{ApiServerIn, ExternalChange};
use crate::wire::authorization_webhook_messages::AuthorizerIn;
use crate::wire::kubectl_messages::{KubectlCommand, KubectlIn};
use crate::wire::kubelet_messages::KubeletIn;
use crate::wire::metrics_server_messages::MetricsIn;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault, RuntimeIn};
use crate::wire::traffic_client_messages::{RateCurve, TrafficIn};

use deferred_actions::Off;
pub use deferred_actions::{Ending, Later};
#[doc(hidden)]
pub use etcd_member_faults::MemberEnding;

#[doc(hidden)]
pub use crate::aliases::scenario_context::*;

/// How often something that grows is a bit more.
const GROWTH: Span = Span::secs(5);

/// A cut or slow way, until it is healed.
#[derive(Clone, Debug)]
struct Cut {
    /// The name by which a step can heal it alone.
    name: Option<String>,
    /// Between whom.
    between: String,
}

/// What steps leave behind for later ones: faults of the network and of members that last, to be ended by name,
/// and files with snapshots of etcd.
#[derive(Clone, Debug, Default)]
pub struct ActiveFaults {
    cuts: OrderedMap<CutId, Cut>,
    members: Vec<etcd_member_faults::Lasting>,
    last_member_fault: u64,
    backups: OrderedMap<String, Backup>,
}

/// What a step can do while it is carried out.
#[derive(Debug)]
pub struct StepContext<'r> {
    sim: &'r mut Sim<Cluster>,
    active: &'r mut ActiveFaults,
    /// The objects of an `apply`.
    objects: &'r [Object],
    later: Vec<(Span, Later)>,
}

impl<'r> StepContext<'r> {
    /// Hands on a run; `objects` are those of an `apply`.
    pub fn new(
        sim: &'r mut Sim<Cluster>,
        active: &'r mut ActiveFaults,
        objects: &'r [Object],
    ) -> StepContext<'r> {
        StepContext { sim, active, objects, later: Vec::new() }
    }

    /// Carries a step out; what is to come later comes back.
    #[must_use]
    pub fn act(mut self, action: &Action) -> Vec<(Span, Later)> {
        action.carry_out(&mut self);
        self.later
    }

    /// Does what was left for now.
    #[must_use]
    pub fn go_on(mut self, later: Later) -> Vec<(Span, Later)> {
        match later {
            Later::End(told, ending) => ending.carry_out(told, &mut self),
            Later::Act(action) => action.carry_out(&mut self),
        }
        self.later
    }

    /// The world as it is, to look at.
    pub fn world(&self) -> &Cluster {
        self.sim.world()
    }

    /// The processes that a target means now; none when a late target means nobody at present.
    pub fn processes(&self, target: &Target) -> Vec<Slot> {
        resolve_targets::slots(self.sim, target)
    }

    /// The places in the network that a target means.
    pub fn sites(&self, target: &Target) -> Vec<SiteId> {
        resolve_targets::sites(self.sim, target)
    }

    /// The first pods, at most so many, of an object that is or makes pods.
    pub fn pods(&self, of: &ObjectRef, most: Option<u32>) -> Vec<Arc<Pod>> {
        let most = most.map_or(usize::MAX, |count| count as usize);
        resolve_targets::pods(self.sim, of).into_iter().take(most).collect()
    }

    /// The stored objects that a reference means, sorted by name.
    pub fn objects(&self, of: &ObjectRef) -> Vec<Object> {
        resolve_targets::objects(self.sim, of)
    }

    /// The objects that an `apply` brings.
    pub fn brought(&self) -> Vec<Object> {
        self.objects.to_vec()
    }

    /// Whether all targets are a leader, or the machine of a pod, that does not exist now; tells so.
    pub(crate) fn finds_none<'t>(&mut self, targets: impl IntoIterator<Item = &'t Target>) -> bool {
        let mut missing = None;
        for target in targets {
            if !target.is_late() || !self.processes(target).is_empty() {
                return false;
            }
            missing = Some(target.to_string());
        }
        missing.map(|text| self.tell(&crash::NOBODY, text, &[])).is_some()
    }

    /// Tells that something strikes a target, and gives the processes that it strikes.
    pub fn strike(&mut self, told: &Telling, target: &Target) -> Vec<Slot> {
        let slots = self.processes(target);
        let mut text = target.to_string();
        if target.is_late() && slots.is_empty() {
            self.tell(&crash::NOBODY, text, &[]);
            return slots;
        }
        if target.is_late() {
            text = format!("{text} = {}", self.name_of(&slots));
        }
        self.tell(told, text, &slots);
        slots
    }

    /// Tells what happens to whom: a text in the words of targets, and the processes that it
    /// touches.
    pub fn tell(&mut self, told: &Telling, target: String, slots: &[Slot]) -> EventId {
        let machines = resolve_targets::machines(self.sim, slots);
        self.note(told, target, (slots, machines), Vec::new())
    }

    /// Tells what happens to the programs of pods.
    pub fn tell_of_pods(
        &mut self,
        told: &Telling,
        target: String,
        pods: Vec<ObjectKey>,
    ) -> EventId {
        self.note(told, target, (&[], Vec::new()), pods)
    }

    fn note(
        &mut self,
        told: &Telling,
        target: String,
        (actors, machines): (&[Slot], Vec<Str>),
        pods: Vec<ObjectKey>,
    ) -> EventId {
        let event = self.sim.intervene(Slot::OUTSIDE, 10);
        let note = Note::Fault {
            name: told.name,
            effect: told.effect,
            target: target.into(),
            actors: actors.into(),
            machines: machines.into(),
            pods: pods.into(),
        };
        self.sim.note(event, note);
        event
    }

    fn name_of(&self, slots: &[Slot]) -> String {
        let directory = self.sim.world().directory();
        let machines = resolve_targets::machines(self.sim, slots);
        match (slots, machines.as_slice()) {
            ([only], _) => directory.name(*only).to_string(),
            (_, [machine]) => machine.to_string(),
            (_, several) => several.iter().map(Str::as_str).collect::<Vec<_>>().join(", "),
        }
    }

    /// A process dies with all that it had in memory.
    pub fn crash(&mut self, slot: Slot) {
        self.sim.crash(slot);
    }

    /// A process that died starts; not so a member of etcd whose data directory is gone, or what would
    /// run on a machine that a cloud has not let.
    pub fn start(&mut self, slot: Slot) {
        if self.world().has_no_machine(slot) {
            return;
        }
        if self.world().is_shut_out(slot) {
            self.sim.crash(slot);
            if !self.sim.world_mut().join_etcd(slot) {
                let name = self.name_of(&[slot]);
                let is_removed = self.member(slot).is_some_and(|member| member.is_removed());
                let why = if is_removed { &STAYS_REMOVED } else { &lose_disk::EMPTY };
                self.tell(why, name, &[slot]);
                return;
            }
        }
        self.sim.restart(slot);
    }

    /// A process is frozen; what is sent to it waits.
    pub fn pause(&mut self, slot: Slot) {
        Cluster::pause(self.sim, slot);
    }

    /// A frozen process goes on.
    pub fn resume(&mut self, slot: Slot) {
        self.sim.resume(slot);
    }

    /// Cuts the network between two groups of places, one way or both; `name` is for whoever heals
    /// it, `between` for people.
    pub fn cut(
        &mut self,
        (a, b): (&[SiteId], &[SiteId]),
        both_ways: bool,
        (name, between): (Option<&str>, String),
    ) -> CutId {
        let cut = self.sim.links_mut().cut(a, b, both_ways);
        self.active.cuts.insert(cut, Cut { name: name.map(str::to_owned), between });
        cut
    }

    /// Makes the way between two groups of places worse.
    pub fn slow(
        &mut self,
        (a, b): (&[SiteId], &[SiteId]),
        extra: LinkSpec,
        (name, between): (Option<&str>, String),
    ) -> CutId {
        let cut = self.sim.links_mut().slow(a, b, extra);
        self.active.cuts.insert(cut, Cut { name: name.map(str::to_owned), between });
        cut
    }

    /// Heals every fault of the network or of a member with this name; all when none is given.
    pub fn heal(&mut self, name: Option<&str>) {
        self.heal_members(name);
        let named = |cut: &Cut| name.is_none() || cut.name.as_deref() == name;
        let all = self.active.cuts.iter();
        let chosen: Vec<CutId> = all.filter(|(_, cut)| named(cut)).map(|(id, _)| *id).collect();
        for cut in chosen {
            self.active.cuts.remove(&cut);
            self.sim.heal(cut);
        }
    }

    /// Every sync of an etcd member's disk takes so long from now on; gives what it took before.
    pub fn set_fsync(&mut self, member: u32, fsync: Dist) -> Option<Dist> {
        let slot = self.sim.world().directory().slot(ActorRole::Etcd(member));
        self.sim.intervene(slot, 21);
        let found = self.sim.world_mut().etcd_member_mut(member as usize)?;
        let before = found.config().fsync;
        found.disk_mut().set_fsync(fsync);
        Some(before)
    }

    /// Somebody changes the folder with the manifests of static pods; the kubelet sees it at once, or
    /// when it starts.
    pub fn change_manifests(
        &mut self,
        told: &Telling,
        node: &str,
        change: impl FnOnce(&mut Cluster) -> Option<Slot>,
    ) {
        let Some(slot) = change(self.sim.world_mut()) else { return };
        let event = self.tell(told, node.to_owned(), &[slot]);
        self.sim.inject_because(event, slot, KubeletIn::Manifests);
    }

    /// The container runtime of a machine.
    pub fn runtime_of(&self, node: &str) -> Option<Slot> {
        self.sim.world().runtime_of(node)
    }

    /// Lets a machine misbehave, because of what was told.
    pub fn misbehave(&mut self, because: EventId, runtime: Slot, fault: RuntimeFault) {
        self.sim.inject_because(because, runtime, RuntimeIn::Fault(Box::new(fault)));
    }

    /// Changes how the programs of some pods behave, for a while or for good.
    pub fn behave(
        &mut self,
        told: &Telling,
        (of, pods): (&ObjectRef, Option<u32>),
        lasting: Option<Duration>,
        (on, off): (BehaviorChange, BehaviorChange),
    ) {
        let pods = self.pods(of, pods);
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let event = self.tell_of_pods(told, of.to_string(), keys);
        for pod in pods {
            let Some(slot) = self.runtime_of(&pod.spec.node_name) else { continue };
            let fault = |change| RuntimeFault::Behave { pod: pod.metadata.key(), change };
            self.misbehave(event, slot, fault(on));
            self.ends(lasting, &super::faults::heal::OVER, Ending::Runtime(slot, fault(off)));
        }
    }

    /// Lets something grow in some pods, a bit every few seconds until it is `bytes` more.
    pub fn grows(
        &mut self,
        told: &'static Telling,
        (of, pods): (&ObjectRef, Option<u32>),
        (bytes, over): (u64, Span),
        fault: impl Fn(ObjectKey, u64) -> RuntimeFault,
    ) {
        let pods = self.pods(of, pods);
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let event = self.tell_of_pods(told, of.to_string(), keys);
        let steps = over.as_nanos().div_ceil(GROWTH.as_nanos()).max(1);
        for pod in pods {
            let Some(slot) = self.runtime_of(&pod.spec.node_name) else { continue };
            for step in 0..steps {
                let part = bytes * (step + 1) / steps - bytes * step / steps;
                let more = Ending::More(event, slot, fault(pod.metadata.key(), part));
                self.later.push((GROWTH * step, Later::End(told, more)));
            }
        }
    }

    /// Asks a machine to go off, and lets it go when its kubelet does.
    pub fn shut_down(
        &mut self,
        told: &'static Telling,
        (node, slots): (&str, Vec<Slot>),
        lasting: Option<Duration>,
        because: EventId,
    ) {
        let directory = self.world().directory();
        let role = self.world().runtime_of(node).and_then(|slot| directory.role(slot));
        let kubelet = match role {
            Some(ActorRole::Runtime(number)) => Some(directory.slot(ActorRole::Kubelet(number))),
            _ => None,
        };
        let patience = self.world().shutdown_grace_period();
        if let Some(kubelet) = kubelet {
            self.sim.inject_because(because, kubelet, KubeletIn::ShutDown);
        }
        if !patience.is_zero() {
            slots.iter().for_each(|slot| self.stop_member(*slot));
        }
        let at_latest = self.sim.now() + patience;
        let off = Off { node: node.to_owned(), slots, at_latest, lasting };
        let wait = if patience.is_zero() { Span::ZERO } else { Span::millis(100) };
        self.later.push((wait, Later::End(told, Ending::PowerOff(off))));
    }

    /// A client changes its rate.
    pub fn set_rate(&mut self, because: EventId, client: &str, curve: RateCurve) {
        if let Some(slot) = self.sim.world().directory().find(&format!("client:{client}")) {
            self.sim.inject_because(because, slot, TrafficIn::SetRate(Box::new(curve)));
        }
    }

    /// A custom or external metric has another value \[thousandths\].
    pub fn set_metric(&mut self, because: EventId, name: &str, milli: i64) {
        let slot = self.sim.world().directory().slot(ActorRole::Metrics);
        self.sim.inject_because(because, slot, MetricsIn::Set { name: name.into(), milli });
    }

    /// Every API server hears of something that it depends on.
    pub fn tell_api_servers(&mut self, news: ExternalChange) {
        let directory = self.sim.world().directory();
        let servers = 0..directory.counts().control_planes;
        let servers: Vec<Slot> =
            servers.map(|place| directory.slot(ActorRole::ApiServer(place))).collect();
        for server in servers {
            self.sim.inject(server, ApiServerIn::Outside(news));
        }
    }

    /// The webhook for authorization answers after so long from now on, or is down; nothing where there is
    /// none.
    pub fn set_authorizer(&mut self, latency: Option<Span>) {
        let counts = self.sim.world().directory().counts();
        if counts.authorizers > 0 {
            self.sim.inject(counts.slot(ActorRole::Authorizer), AuthorizerIn::SetLatency(latency));
        }
    }

    /// The moment.
    pub fn now(&self) -> SimTime {
        self.sim.now()
    }

    /// The person with kubectl types a command.
    pub fn types(&mut self, command: KubectlCommand) {
        let kubectl = self.sim.world().directory().slot(ActorRole::Kubectl);
        self.sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    }

    /// The person with kubectl types the same command for every object that a reference means.
    pub fn type_for_each(
        &mut self,
        of: &ObjectRef,
        make: impl Fn(Kind, ObjectKey) -> KubectlCommand,
    ) {
        let found = self.objects(of);
        if found.is_empty() && !of.is_pattern() {
            // Let the API server say that it is not there.
            let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
            return self.types(make(of.kind, key));
        }
        found.iter().for_each(|object| self.types(make(object.kind(), object.key())));
    }

    /// What lasts only a while ends then; without a length it ends when a step ends it.
    pub fn ends(&mut self, lasting: Option<Duration>, told: &'static Telling, ending: Ending) {
        self.later.extend(lasting.map(|lasting| (lasting.0, Later::End(told, ending))));
    }

    /// Carries out another step after a while.
    pub fn later(&mut self, after: Span, action: Action) {
        self.later.push((after, Later::Act(Box::new(action))));
    }
}
