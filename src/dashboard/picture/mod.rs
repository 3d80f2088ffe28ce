//! The model of the cluster picture: the reported state, the actual state, and the connections
//! between them.
//!
//! Like every page it has meaning and no looks: [`cells`](super::cells) draws it at every size,
//! [`text_description`] makes sentences of it. Every number in it was read from the run.
//!
//! | file | what lives there |
//! |---|---|
//! | `raft_election_model` | etcd's members in an election |
//! | `branch_comparison_model` | the outcomes of two branches |
//! | `chart_model` | plots over time, and an autoscaler's formula |
//! | `administrator_model` | the administrator of machines without Kubernetes |
//! | `pod_model` | pods, missing pods, and their controllers |
//! | `process_model` | processes and their last messages; etcd's keys |
//! | `zone_model` | groups of machines at fixed positions |
//! | `layer_model` | the layers: components, Services, configuration and volumes |
//! | `countdown_model` `route_model` | waits whose end is known, and the routes of requests |
//! | `text_description` `layer_description` | the picture described in sentences |
//! | `control_plane_model` | etcd's members, and what impairs the control plane |

mod administrator_model;
mod branch_comparison_model;
mod chart_model;
mod control_plane_model;
mod countdown_model;
mod layer_description;
mod layer_model;
mod pod_model;
mod process_model;
mod raft_election_model;
mod route_model;
pub mod text_description;
mod zone_model;

#[doc(hidden)]
pub use crate::aliases::dashboard_picture::*;

use crate::api::Str;
use crate::kernel::Span;
use crate::observe::Answers;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::page_model::Target;

pub use administrator_model::{Knows, Person};
pub use branch_comparison_model::{Futures, Gain, Gap, Row, Side};
#[doc(hidden)]
pub use chart_model::{Chart, Choice, Curve, Formula, Plot, Subject, Term, Unit};
pub use control_plane_model::{Member, Office, Shut, Standing, Strain};
#[doc(hidden)]
pub use countdown_model::{Countdown, Timeout};
#[doc(hidden)]
pub use layer_model::{
    Birth, BirthStep, Card, Chain, Chains, Components, Layer, Link, State, Tile, Topic,
};
pub use pod_model::{Ailing, Held, Lack, Pod, PodLook, Rollout, Scaler, Short, Waiting};
pub use process_model::{Process, StoredKey};
pub use raft_election_model::{Ballot, Seat, Ticket, Word};
pub use route_model::Route;
pub use zone_model::Zone;

/// A picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Picture {
    /// The cluster.
    Cluster(Box<Cluster>),
    /// An election.
    Ballot(Box<Ballot>),
    /// Two futures.
    Futures(Box<Futures>),
    /// Quantities over time.
    Chart(Box<Chart>),
}

/// The one thing to know, and what follows from it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Headline {
    /// The situation in a sentence.
    pub says: String,
    /// More of it; a narrow screen leaves whole clauses out.
    pub more: String,
    /// What the last step did.
    pub step: String,
}

/// The cluster at a moment, in its layers from top to bottom.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cluster {
    /// The sentences above it.
    pub head: Headline,
    /// Who looks after the machines where there is no Kubernetes.
    pub person: Option<Person>,
    /// The members of etcd.
    pub etcd: Vec<Member>,
    /// Why nothing can be written, when nothing can.
    pub shut: Option<Shut>,
    /// Nobody does the scheduler's or the controllers' work.
    pub idle: Vec<Office>,
    /// What else is wrong with the control plane, the worst first.
    pub strains: Vec<Strain>,
    /// The last request that was lost, while requests are being lost.
    pub loss: Option<Target>,
    /// The machines by zone, in the order of their names; a node never moves.
    pub zones: Vec<Zone>,
    /// Pods without a node, those that were turned away and the oldest first; of very many only the first.
    pub waiting: Vec<Waiting>,
    /// How many pods have no node.
    pub queue: usize,
    /// How many pods are wanted that do not exist.
    pub missing: usize,
    /// A workload whose pods nobody may create.
    pub short: Option<Short>,
    /// A drain that a disruption budget holds.
    pub held: Option<Held>,
    /// A pod that does not work and is not drawn: of the system, or among very many machines.
    pub ailing: Option<Ailing>,
    /// A Deployment that changes its version.
    pub rollout: Option<Rollout>,
    /// The autoscaler that looks next.
    pub scaler: Option<Scaler>,
    /// Who calls the Services.
    pub customers: Option<Customers>,
    /// The route of each client, where there are several or one passes several Services.
    #[doc(hidden)]
    pub routes: Vec<Route>,
    /// Waits whose end is known.
    #[doc(hidden)]
    pub countdowns: Vec<Countdown>,
    /// The layer that is shown.
    #[doc(hidden)]
    pub layer: Layer,
    /// Answered and lost requests of every second so far.
    pub seconds: Vec<Answers>,
    /// The last things that happened, the newest last.
    pub log: Vec<Entry>,
    /// Those that are news, the newest first: each with what it happened to, if that is seen here.
    pub news: Vec<(Option<Target>, Target)>,
}

/// What Kubernetes believes of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Belief {
    /// `Ready` holds.
    Ready,
    /// `Ready` does not hold.
    NotReady,
    /// Given up: nobody knows.
    Unknown,
    /// Nothing: the machine boots, and is no node yet.
    Nothing,
    /// Nothing any more: its Node was deleted, and the machine works on.
    Deleted,
}

/// What is wrong with a machine in truth.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// No power.
    Dead,
    /// It stands still.
    Frozen,
    /// Nothing passes between it and the API servers.
    Cut,
    /// Its kubelet stands still; its pods do not.
    KubeletFrozen,
    /// Its kubelet is dead; its pods are not.
    KubeletDead,
    /// Its containerd is dead; its pods and its heartbeats are not.
    RuntimeDead,
    /// Its kube-proxy is dead or stands still; the rules that it wrote stay.
    ProxyDead,
}

impl Fault {
    /// It in a word.
    #[must_use]
    pub const fn label(self) -> Label {
        match self {
            Fault::Dead => Label::MachineOff,
            Fault::Frozen => Label::Frozen,
            Fault::Cut => Label::Cut,
            Fault::KubeletFrozen => Label::KubeletFrozen,
            Fault::KubeletDead => Label::KubeletDead,
            Fault::RuntimeDead => Label::RuntimeDead,
            Fault::ProxyDead => Label::ProxyDead,
        }
    }
}

/// A machine: what is believed, and what is true.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// The Node object.
    pub target: Target,
    /// Its name.
    pub name: Str,
    /// Its place in its zone: it never has another.
    pub place: usize,
    /// What Kubernetes believes.
    pub belief: Belief,
    /// How long ago the last heartbeat arrived; none before the first, and among very many machines
    /// none of one that is well.
    pub beat: Option<Span>,
    /// How long it may be silent.
    pub grace: Span,
    /// What is wrong, if anything is.
    pub fault: Option<Fault>,
    /// It has no power because somebody shut it down.
    pub was_shut_down: bool,
    /// No new pods are wanted here.
    pub cordoned: bool,
    /// What its kubelet says runs short, as the condition is called: `MemoryPressure`.
    pub pressure: Option<Str>,
    /// What runs there.
    pub pods: Vec<Pod>,
    /// Processors that pods may use \[thousandths\].
    pub cpu: i64,
    /// Processors that all its pods ask for, those of the system too \[thousandths\].
    pub taken: i64,
    /// What became of the requests of the last three seconds.
    pub answers: Answers,
}

/// A heartbeat comes every ten seconds; one that is older than this is late.
pub const LATE: Span = Span::secs(11);

impl Node {
    /// What is wrong with it, in a word.
    #[must_use]
    pub fn label(&self) -> Option<Label> {
        self.fault.map(|fault| if self.was_shut_down { Label::ShutDown } else { fault.label() })
    }

    /// Whether a heartbeat is overdue, or the node is given up.
    #[must_use]
    pub fn is_late(&self) -> bool {
        self.belief == Belief::Unknown || self.beat.is_some_and(|beat| beat > LATE)
    }

    /// What is left until it is given up \[thousandths\].
    #[must_use]
    pub fn left(&self) -> u64 {
        let grace = self.grace.as_nanos().max(1);
        let beat = self.beat.map_or(grace, Span::as_nanos).min(grace);
        (grace - beat).saturating_mul(1_000) / grace
    }
}

/// Who calls the Services.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Customers {
    /// How often \[thousandths of a request per second\].
    pub rate: u64,
    /// Requests of the last three seconds.
    pub late: Answers,
    /// Lost since the beginning.
    pub lost: u64,
}

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// What it opens.
    pub target: Target,
    /// When.
    pub at: String,
    /// What.
    pub text: String,
}

impl Picture {
    /// The sentences above it.
    #[must_use]
    pub fn head(&self) -> &Headline {
        match self {
            Picture::Cluster(cluster) => &cluster.head,
            Picture::Ballot(ballot) => &ballot.head,
            Picture::Futures(both) => &both.head,
            Picture::Chart(chart) => &chart.head,
        }
    }

    /// Everything that can be chosen, in the order of reading.
    #[must_use]
    pub fn targets(&self) -> Vec<&Target> {
        match self {
            Picture::Cluster(cluster) => cluster.targets(),
            Picture::Ballot(ballot) => ballot.seats.iter().map(|seat| &seat.target).collect(),
            Picture::Futures(_) => Vec::new(),
            Picture::Chart(chart) => chart.targets(),
        }
    }

    /// What has just changed, else what is in trouble, the worst first: whoever asks "why?" without
    /// choosing asks about it.
    #[must_use]
    pub fn focus(&self) -> Option<&Target> {
        if let Picture::Chart(chart) = self {
            return chart.focus();
        }
        let Picture::Cluster(cluster) = self else { return None };
        let changed = cluster.news.iter().find_map(|(whom, _)| whom.as_ref());
        changed.or_else(|| cluster.trouble()).or_else(|| cluster.news.first().map(|(_, what)| what))
    }
}

/// With more nodes than this a zone is chosen as one.
pub const CARDS_MAX: usize = 60;

impl Cluster {
    /// All machines.
    pub fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.zones.iter().flat_map(|zone| &zone.nodes)
    }

    /// How many machines have a place.
    #[must_use]
    pub fn room(&self) -> usize {
        self.zones.iter().map(|zone| zone.room).sum()
    }

    /// Whether there are too many machines for a card each.
    #[must_use]
    pub fn is_crowded(&self) -> bool {
        self.room() > CARDS_MAX
    }

    /// What is in trouble, the worst first.
    fn trouble(&self) -> Option<&Target> {
        let down = |member: &&Member| member.standing.is_down() || member.is_cut;
        let member = self.etcd.iter().find(down).map(|member| &member.target);
        if self.shut.is_some() && member.is_some() {
            return member;
        }
        if self.is_crowded() {
            let troubled = |zone: &&Zone| {
                zone.nodes.iter().any(|node| node.fault.is_some() || node.pressure.is_some())
            };
            let zone = self.zones.iter().find(troubled);
            let ailing = self.ailing.as_ref().map(|pod| &pod.target);
            let zone = zone.and_then(|zone| zone.target.as_ref());
            return zone.or(member).or(ailing).or_else(|| self.unrest());
        }
        let faulty = self.nodes().filter(|node| node.fault.is_some());
        let node = faulty.min_by_key(|node| node.fault).map(|node| &node.target);
        let refused = self.waiting.iter().find(|pod| pod.lack != Lack::Look);
        let bad = |pod: &&Pod| matches!(pod.look, PodLook::Full | PodLook::Broken);
        let pod = || self.nodes().flat_map(|node| &node.pods).find(bad).map(|pod| &pod.target);
        let own = node.or_else(|| refused.map(|pod| &pod.target)).or_else(pod);
        let short = self.short.as_ref().map(|it| &it.target);
        let held = self.held.as_ref().and_then(|held| {
            self.nodes().find(|node| node.name == held.node).map(|node| &node.target)
        });
        let ailing = self.ailing.as_ref().map(|pod| &pod.target);
        let pressed = self.nodes().find(|node| node.pressure.is_some()).map(|node| &node.target);
        own.or(pressed).or(short).or(held).or(member).or(ailing).or_else(|| self.unrest())
    }

    /// What the sentences speak of where nothing is broken: losses, a strain, work that nobody does, a pod
    /// that comes or goes.
    fn unrest(&self) -> Option<&Target> {
        let strain = self.strains.first().map(|own| &own.target);
        let last = self.log.last().filter(|_| !self.idle.is_empty()).map(|own| &own.target);
        let pods = || self.nodes().flat_map(|node| &node.pods);
        let moves = |pod: &&Pod| matches!(pod.look, PodLook::Starts(_) | PodLook::Ends);
        let pod = || pods().find(moves).or_else(|| pods().filter(|pod| pod.new).last());
        self.loss.as_ref().or(last).or(strain).or_else(|| pod().map(|pod| &pod.target))
    }

    /// Everything that can be chosen, in the order of reading.
    #[must_use]
    pub fn targets(&self) -> Vec<&Target> {
        let mut all: Vec<&Target> = Vec::new();
        if let Layer::Chains(chains) = &self.layer {
            let nodes = self.nodes().filter(|_| !self.is_crowded()).map(|node| &node.target);
            let log = self.log.iter().map(|entry| &entry.target);
            let own = chains.all.iter().flat_map(Chain::targets);
            for target in own.chain(nodes).chain(log).chain(self.trouble()) {
                if !all.contains(&target) {
                    all.push(target);
                }
            }
            return all;
        }
        if self.is_crowded() {
            all.extend(self.zones.iter().filter_map(|zone| zone.target.as_ref()));
        } else {
            for node in self.nodes() {
                all.push(&node.target);
                all.extend(node.pods.iter().map(|pod| &pod.target));
            }
        }
        all.extend(self.waiting.iter().map(|pod| &pod.target));
        all.extend(self.short.iter().map(|it| &it.target));
        all.extend(self.ailing.iter().map(|pod| &pod.target));
        all.extend(self.etcd.iter().map(|member| &member.target));
        all.extend(self.log.iter().map(|entry| &entry.target));
        let programs = match &self.layer {
            Layer::Components(own) => {
                [own.controllers.target.as_ref(), own.scheduler.target.as_ref()]
            }
            Layer::Machines | Layer::Chains(_) => [None, None],
        };
        let strains = self.strains.iter().map(|own| &own.target);
        for unseen in programs.into_iter().flatten().chain(strains).chain(&self.loss) {
            if !all.contains(&unseen) {
                all.push(unseen);
            }
        }
        all
    }
}
