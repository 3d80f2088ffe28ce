//! The model of the cluster picture: the reported state, the actual state, and the connections
//! between them.
//!
//! Like any page it has content but no styling: [`cells`](super::cells) draws it at any size, and
//! [`text_description`] describes it in sentences. All numbers come from the run.
//!
//! | File | Contents |
//! |---|---|
//! | `raft_election_model` | elections by Raft and by Lease |
//! | `raft_log_model` | the writes in the Raft logs, and the columns that fit a drawing |
//! | `branch_comparison_model` | the outcomes of two branches |
//! | `chart_model` | plots over time, and an autoscaler's formula |
//! | `administrator_model` | the administrator in scenarios without Kubernetes |
//! | `pod_model` | pods, missing pods, and their controllers |
//! | `process_model` | processes and their last messages; etcd's keys |
//! | `zone_model` | groups of machines at fixed positions |
//! | `layer_model` | the layers: components, Services, configuration and volumes |
//! | `countdown_model` `route_model` | timeout countdowns and request routes |
//! | `text_description` `layer_description` | text descriptions of the picture |
//! | `control_plane_model` | etcd members, outages and degradations |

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
mod raft_log_model;
mod route_model;
pub mod text_description;
mod zone_model;

use crate::api::Str;
use crate::kernel::Span;
use crate::observe::ResponseCounts;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::{Key as _, Lang};

use super::page_model::Target;

pub use crate::narration::autoscaling::{FormulaTerm, ScalingFormula, ValueUnit};
pub use crate::narration::explanation::MachineFault;
pub use administrator_model::{AdministratorView, LastKnownMachineState};
pub use branch_comparison_model::{
    AvailabilityGap, BranchComparison, BranchOutcome, WorkloadAvailability,
};
pub use chart_model::{AutoscalerChoice, MetricGap, MetricsChart, Plot, PlotKind, StepCurve};
pub use control_plane_model::{
    ControlPlaneDegradation, ElectedComponent, EtcdMemberState, EtcdMemberView, WriteOutage,
};
pub use countdown_model::{Countdown, TimeoutKind};
pub use layer_model::{
    ComponentsLayer, ConnectionChain, ElementState, Layer, LayerChains, LayerKind, ObjectCard,
    PodOrClientTile, PodStartup, StartupStep, WireState,
};
pub use pod_model::{
    AutoscalerView, BlockedDrain, PendingPodView, PendingReason, PodDisplayState, PodView,
    ReplicaShortage, RolloutView, UnhealthyPod,
};
pub use process_model::{ProcessView, StoredKey};
pub use raft_election_model::{
    ArrowState, ElectionMember, ElectionMessage, ElectionMessageKind, ElectionPicture, ElectionRow,
    ElectionTimer, SlowLink, VoteMark,
};
pub use raft_log_model::{DrawnColumn, LoggedWrite};
pub(crate) use raft_log_model::{elide, with_gaps};
pub use route_model::ClientRoute;
pub use zone_model::ZoneView;

/// A graphical view that fills a panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Picture {
    /// The cluster map.
    Cluster(Box<ClusterPicture>),
    /// An election by Raft or by Lease.
    Ballot(Box<ElectionPicture>),
    /// A comparison of two branches.
    Futures(Box<BranchComparison>),
    /// A metrics chart.
    Chart(Box<MetricsChart>),
}

/// A summary of the current situation and its consequences.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Headline {
    /// A one-sentence summary.
    pub says: String,
    /// Additional detail for the headline. On a narrow screen, it is shortened by omitting whole clauses.
    pub more: String,
    /// The effect of the last step.
    pub step: String,
}

/// The state of the cluster at one time, as drawn from top to bottom.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterPicture {
    /// The headline above the picture.
    pub head: Headline,
    /// The administrator, in a scenario without Kubernetes.
    pub person: Option<AdministratorView>,
    /// The members of etcd.
    pub etcd: Vec<EtcdMemberView>,
    /// The reason that writes fail, if they do.
    pub shut: Option<WriteOutage>,
    /// The components that have no active leader.
    pub idle: Vec<ElectedComponent>,
    /// Other control plane problems, worst first.
    pub strains: Vec<ControlPlaneDegradation>,
    /// The item that the headline is about, such as a failed node or the most recent lost request.
    pub loss: Option<Target>,
    /// The machines by zone, sorted by name. A node's position never changes.
    pub zones: Vec<ZoneView>,
    /// The pods that have not been scheduled, with unschedulable and older pods listed first. A long list is
    /// truncated.
    pub waiting: Vec<PendingPodView>,
    /// The number of unscheduled pods.
    pub queue: usize,
    /// The number of desired pods that don't exist.
    pub missing: usize,
    /// A workload whose pod creations are rejected.
    pub short: Option<ReplicaShortage>,
    /// A drain that is blocked by a disruption budget.
    pub held: Option<BlockedDrain>,
    /// An unhealthy pod that is not drawn, because it is a system pod or the cluster is large.
    pub ailing: Option<UnhealthyPod>,
    /// A Deployment with a rollout in progress.
    pub rollout: Option<RolloutView>,
    /// The autoscaler that syncs next.
    pub scaler: Option<AutoscalerView>,
    /// The totals for the clients of the Services.
    pub customers: Option<ClientSummary>,
    /// The client's name, or a collective label if there are several clients.
    pub client_label: String,
    /// Each client's route. Set if there are several clients or a route spans several Services.
    pub routes: Vec<ClientRoute>,
    pub countdowns: Vec<Countdown>,
    pub layer: Layer,
    /// The number of successful and lost requests in each second of the run so far.
    pub seconds: Vec<ResponseCounts>,
    /// Recent events, newest last.
    pub log: Vec<RecentEvent>,
    /// The latest notable events, newest first, each with the affected item if it is drawn.
    pub news: Vec<(Option<Target>, Target)>,
}

/// The status that Kubernetes reports for a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportedStatus {
    /// The `Ready` condition is `True`.
    Ready,
    /// The `Ready` condition is `False`.
    NotReady,
    /// The `Ready` condition is `Unknown`.
    Unknown,
    /// The machine is booting and has not registered yet.
    Nothing,
    /// The Node was deleted, but the machine is still running.
    Deleted,
}

/// A short label for a fault.
pub const fn fault_label(fault: MachineFault) -> PictureLabel {
    match fault {
        MachineFault::Dead => PictureLabel::MachineOff,
        MachineFault::Frozen => PictureLabel::Frozen,
        MachineFault::Cut => PictureLabel::Cut,
        MachineFault::KubeletFrozen => PictureLabel::KubeletFrozen,
        MachineFault::KubeletDead => PictureLabel::KubeletDead,
        MachineFault::RuntimeDead => PictureLabel::RuntimeDead,
        MachineFault::RuntimeFrozen => PictureLabel::RuntimeFrozen,
        MachineFault::ProxyDead => PictureLabel::ProxyDead,
    }
}

/// A machine's reported and actual state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeView {
    /// The Node object.
    pub target: Target,
    /// The name of the node.
    pub name: Str,
    /// The node's fixed position in its zone.
    pub place: usize,
    /// The status that Kubernetes reports.
    pub belief: ReportedStatus,
    /// The time since the last heartbeat. `None` before the first one, and for healthy nodes in a large
    /// cluster.
    pub beat: Option<Span>,
    /// How long after the last heartbeat the node is marked `Unknown`: the node monitor grace period, and
    /// the waits for the controller's periodic checks.
    pub grace: Span,
    /// Whether the node lifecycle controller runs and can write the node's status.
    pub is_monitored: bool,
    /// The machine's fault, if any.
    pub fault: Option<MachineFault>,
    /// Whether the machine was shut down deliberately.
    pub was_shut_down: bool,
    /// Whether the node is marked unschedulable.
    pub cordoned: bool,
    /// The pressure condition that the kubelet reports, such as `MemoryPressure`.
    pub pressure: Option<Str>,
    /// The pods on the machine.
    pub pods: Vec<PodView>,
    /// Allocatable CPU in millicores.
    pub cpu: i64,
    /// The CPU requests of all pods, including system pods, in millicores.
    pub taken: i64,
    /// The request outcomes of the last three seconds.
    pub answers: ResponseCounts,
}

/// The age after which a heartbeat is considered overdue. Heartbeats are normally sent every ten seconds.
pub const HEARTBEAT_OVERDUE_AFTER: Span = Span::secs(11);

impl NodeView {
    /// A short label for the machine's fault, if any.
    pub fn label(&self) -> Option<PictureLabel> {
        self.fault.map(
            |fault| if self.was_shut_down { PictureLabel::ShutDown } else { fault_label(fault) },
        )
    }

    /// Whether the machine was shut down on purpose and took no pod with it, which is not a failure.
    pub fn is_retired(&self) -> bool {
        self.was_shut_down && self.pods.is_empty()
    }

    /// Whether a heartbeat is overdue or the node is `Unknown`.
    pub fn is_late(&self) -> bool {
        self.belief == ReportedStatus::Unknown
            || self.beat.is_some_and(|beat| beat > HEARTBEAT_OVERDUE_AFTER)
    }

    /// The time until the node is marked `Unknown`, or `None` if that has happened or would have no effect.
    pub fn time_until_unknown(&self) -> Option<Span> {
        let rest = self.grace.saturating_sub(self.beat.filter(|_| !self.is_retired())?);
        (self.is_monitored && self.belief != ReportedStatus::Unknown && !rest.is_zero())
            .then_some(rest)
    }

    /// The remaining fraction of the time until `Unknown`, in thousandths.
    pub fn left(&self) -> u64 {
        let total = self.grace.as_nanos().max(1);
        let beat = self.beat.map_or(total, Span::as_nanos).min(total);
        (total - beat).saturating_mul(1_000) / total
    }
}

/// Request totals for all clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClientSummary {
    /// The request rate in thousandths of a request per second.
    pub rate: u64,
    /// The request outcomes of the last three seconds.
    pub late: ResponseCounts,
    /// The requests lost since the start of the run.
    pub lost: u64,
}

impl ClientSummary {
    /// Whether requests were lost, and the clients are answered again or have stopped.
    pub(crate) fn is_loss_over(&self) -> bool {
        self.lost > 0 && self.late.lost == 0 && (self.late.served > 0 || self.rate == 0)
    }
}

/// An entry in the picture's event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecentEvent {
    /// The item to open for details.
    pub target: Target,
    /// The formatted time.
    pub at: String,
    /// The description of the event.
    pub text: String,
}

impl Picture {
    /// The picture's headline.
    pub fn head(&self) -> &Headline {
        match self {
            Picture::Cluster(cluster) => &cluster.head,
            Picture::Ballot(election) => &election.head,
            Picture::Futures(comparison) => &comparison.head,
            Picture::Chart(chart) => &chart.head,
        }
    }

    /// All selectable items in reading order.
    pub fn targets(&self) -> Vec<&Target> {
        match self {
            Picture::Cluster(cluster) => cluster.targets(),
            Picture::Ballot(election) => {
                election.seats.iter().map(|member| &member.target).collect()
            }
            Picture::Futures(_) => Vec::new(),
            Picture::Chart(chart) => chart.selectable_targets(),
        }
    }

    /// Returns the item that is selected by default: the most recent change, or else that of the headline.
    pub fn focus(&self) -> Option<&Target> {
        if let Picture::Chart(chart) = self {
            return chart.default_target();
        }
        let Picture::Cluster(cluster) = self else { return None };
        cluster
            .latest_change()
            .or(cluster.loss.as_ref())
            .or_else(|| cluster.news.first().map(|(_, event)| event))
    }
}

/// With more nodes than this, only whole zones can be selected.
pub const MAX_NODE_CARDS: usize = 60;

impl ClusterPicture {
    /// Iterates over the nodes of all zones.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeView> {
        self.zones.iter().flat_map(|zone| &zone.nodes)
    }

    /// The label of a zone, unless all machines are in one zone.
    pub fn zone_label(&self, zone: &ZoneView, lang: Lang) -> Option<String> {
        (self.zones.len() > 1 && !zone.name.is_empty())
            .then(|| PictureLabel::Zone.fill(lang, &[("zone", zone.name.as_str())]))
    }

    /// The number of machine slots, including unregistered machines.
    pub fn room(&self) -> usize {
        self.zones.iter().map(|zone| zone.room).sum()
    }

    /// Whether there are too many machines to draw as cards.
    pub fn is_crowded(&self) -> bool {
        self.room() > MAX_NODE_CARDS
    }

    /// Whether `target` is a pod that does not belong to the failing Service mentioned in the headline.
    fn is_bystander(&self, target: &Target) -> bool {
        let mut routes = self.routes.iter();
        let lost = routes.find(|route| route.hops.len() > 1 && route.state == ElementState::Lost);
        let failing = lost.and_then(|route| route.hops.get(route.breaks_at?));
        let mut pods = self.nodes().flat_map(|node| &node.pods);
        failing.is_some_and(|(name, _)| pods.any(|pod| pod.target == *target && pod.name != *name))
    }

    /// The starting pod that replaces a terminating one. Requests wait for it, and not for the old pod.
    fn replacement(&self, target: &Target) -> Option<&Target> {
        let pods = || self.nodes().flat_map(|node| &node.pods);
        let old = pods().find(|pod| pod.target == *target && pod.word == "Terminating")?;
        let is_starting = |pod: &&PodView| matches!(pod.look, PodDisplayState::Starts(_));
        pods().filter(is_starting).find(|pod| pod.name == old.name).map(|pod| &pod.target)
    }

    /// The drawn item that has just changed.
    pub(crate) fn latest_change(&self) -> Option<&Target> {
        let mut changed = self.news.iter().filter_map(|(target, _)| target.as_ref());
        let target = changed.find(|target| !self.is_bystander(target))?;
        Some(self.replacement(target).unwrap_or(target))
    }

    /// All selectable items in reading order.
    pub fn targets(&self) -> Vec<&Target> {
        let mut targets: Vec<&Target> = Vec::new();
        if let Layer::Chains(chains) = &self.layer {
            let has_nodes = !self.is_crowded() && chains.subject != LayerKind::Containers;
            let nodes = self.nodes().filter(|_| has_nodes).map(|node| &node.target);
            let log = self.log.iter().map(|entry| &entry.target);
            let chained = chains.all.iter().flat_map(ConnectionChain::targets);
            for target in chained.chain(nodes).chain(log).chain(&self.loss) {
                if !targets.contains(&target) {
                    targets.push(target);
                }
            }
            return targets;
        }
        if self.is_crowded() {
            targets.extend(self.zones.iter().filter_map(|zone| zone.target.as_ref()));
        } else {
            for node in self.nodes() {
                targets.push(&node.target);
                targets.extend(node.pods.iter().map(|pod| &pod.target));
            }
        }
        targets.extend(self.waiting.iter().map(|pod| &pod.target));
        targets.extend(self.short.iter().map(|shortage| &shortage.target));
        targets.extend(self.ailing.iter().map(|pod| &pod.target));
        let members = self.etcd.iter().map(|member| &member.target);
        targets.extend(members.filter(|target| matches!(target, Target::Process(_))));
        targets.extend(self.log.iter().map(|entry| &entry.target));
        let programs = match &self.layer {
            Layer::Components(components) => {
                [components.controllers.target.as_ref(), components.scheduler.target.as_ref()]
            }
            Layer::Machines | Layer::Chains(_) => [None, None],
        };
        let strains = self.strains.iter().map(|strain| &strain.target);
        for target in programs.into_iter().flatten().chain(strains).chain(&self.loss) {
            if !targets.contains(&target) {
                targets.push(target);
            }
        }
        targets
    }
}
