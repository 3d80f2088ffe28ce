//! The model of the map's layers: components, Services, configuration, volumes and containers.

use crate::api::Str;
use crate::dashboard::page_model::Target;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum LayerKind {
    /// Machines and their pods.
    #[default]
    Machines,
    /// The Kubernetes components and a pod's startup.
    Components,
    /// Services and their endpoints.
    Services,
    /// ConfigMaps and Secrets, and the pods that use them.
    Configuration,
    /// Claims, disks and their data.
    Volumes,
    /// The init containers, sidecars and containers of each pod.
    Containers,
}

impl LayerKind {
    /// All layers, in the order in which the user cycles through them.
    pub const ALL: [LayerKind; 6] = [
        LayerKind::Machines,
        LayerKind::Components,
        LayerKind::Services,
        LayerKind::Configuration,
        LayerKind::Volumes,
        LayerKind::Containers,
    ];

    #[must_use]
    pub fn next(self) -> LayerKind {
        LayerKind::ALL.into_iter().find(|other| *other > self).unwrap_or_default()
    }

    pub const fn label(self) -> LayerLabel {
        match self {
            LayerKind::Machines => LayerLabel::Machines,
            LayerKind::Components => LayerLabel::Components,
            LayerKind::Services => LayerLabel::Services,
            LayerKind::Configuration => LayerLabel::Configuration,
            LayerKind::Volumes => LayerLabel::Volumes,
            LayerKind::Containers => LayerLabel::Containers,
        }
    }

    /// Returns the navigation target that is opened when the user selects this map layer manually.
    pub fn selection_target(self) -> Target {
        Target::Named(format!("layer/{self:?}"))
    }
}

/// The layer that the map shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Layer {
    #[default]
    Machines,
    /// Shows the Kubernetes components together with the machines.
    Components(Box<ComponentsLayer>),
    /// Shows API objects and their connections instead of the machines.
    Chains(LayerChains),
}

impl Layer {
    pub const fn layer_kind(&self) -> LayerKind {
        match self {
            Layer::Machines => LayerKind::Machines,
            Layer::Components(_) => LayerKind::Components,
            Layer::Chains(chains) => chains.subject,
        }
    }
}

/// The state of an element in a layer, ordered from best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ElementState {
    /// Healthy.
    #[default]
    Well,
    /// Terminating or inactive.
    Idle,
    /// Starting up.
    Starting,
    /// The element is working, but is degraded.
    Degraded,
    /// Failing or missing.
    Broken,
    /// Permanently lost.
    Lost,
}

/// The objects shown in one map layer, each with its connections.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LayerChains {
    pub subject: LayerKind,
    /// The objects and their connections, sorted by object name.
    pub all: Vec<ConnectionChain>,
    /// The number of objects that are omitted from the layer.
    pub hidden: usize,
    /// The layer's status for each node, such as the state of its kube-proxy rules.
    pub nodes: Vec<PodOrClientTile>,
}

/// An object with its incoming and outgoing connections.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConnectionChain {
    /// The clients that call a Service, or the pods that mount a volume.
    pub sources: Vec<PodOrClientTile>,
    pub card: ObjectCard,
    /// The endpoints of a Service, or the pods that use a configuration.
    pub sinks: Vec<PodOrClientTile>,
    /// Where the data of a volume is stored.
    pub disk: Option<ObjectCard>,
    /// A placeholder for missing endpoints or data.
    pub absent: Option<ObjectCard>,
    /// The containers of a pod, in the order in which they start.
    pub containers: Vec<ObjectCard>,
}

impl ConnectionChain {
    /// The worst state of any element.
    pub fn worst_state(&self) -> ElementState {
        let tiles = self.sources.iter().chain(&self.sinks).map(|tile| tile.state);
        tiles.chain(self.cards().map(|card| card.state)).max().unwrap_or_default()
    }

    /// The chain's cards from left to right.
    pub fn cards(&self) -> impl Iterator<Item = &ObjectCard> {
        std::iter::once(&self.card).chain(&self.disk).chain(&self.absent).chain(&self.containers)
    }

    /// All selectable items in the chain.
    pub fn targets(&self) -> impl Iterator<Item = &Target> {
        let sources = self.sources.iter().map(|tile| &tile.target);
        let cards = self.cards().map(|card| &card.target);
        sources.chain(cards).chain(self.sinks.iter().map(|tile| &tile.target)).flatten()
    }
}

/// An object or storage location, drawn as a box.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObjectCard {
    pub target: Option<Target>,
    pub kind: String,
    /// The text lines of the card, with the most important first.
    pub lines: Vec<String>,
    /// A short location or status.
    pub footer: String,
    pub state: ElementState,
}

/// A pod or a client that is drawn as a single line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodOrClientTile {
    pub target: Option<Target>,
    pub name: String,
    /// A short location or status.
    pub note: String,
    pub state: ElementState,
    /// The state of the connection between this pod or client and the central object.
    pub link: WireState,
}

/// The state of the connection between a pod or client and the object that it is linked to in the diagram.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WireState {
    /// The connection is active and carries requests or configuration values.
    #[default]
    Open,
    /// The connection exists but carries no requests or values.
    Closed,
    /// Not connected.
    Missing,
}

/// The Kubernetes components.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ComponentsLayer {
    /// The controller manager.
    pub controllers: ObjectCard,
    pub scheduler: ObjectCard,
    /// The name of each node's container runtime.
    pub runtimes: Vec<(Str, String)>,
    /// The pod being tracked.
    pub startup: Option<PodStartup>,
}

/// The progress of a pod's startup, from applying its manifest to becoming a Service endpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PodStartup {
    /// The pod's name, or the workload's name until the pod exists.
    pub name: String,
    /// The steps in order, each with a short name.
    pub steps: Vec<(StartupStep, String)>,
    /// The number of completed steps.
    pub done: usize,
    /// Whether the next step is blocked.
    pub is_stuck: bool,
    /// The node that the scheduler selected.
    pub node: Option<Str>,
    /// Each node's total scheduler score, kept until the image is pulled. `None` for a node that was filtered
    /// out.
    pub scores: Vec<(Str, Option<i64>)>,
    /// Describes the current step.
    pub summary: String,
}

impl PodStartup {
    pub fn current_step(&self) -> Option<StartupStep> {
        self.steps.get(self.done).map(|(step, _)| *step)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StartupStep {
    /// The owning Deployment, ReplicaSet or Job is created.
    Owner,
    /// The Pod object is stored.
    Stored,
    /// The scheduler binds the pod to a node.
    Bound,
    /// The kubelet creates the pod's sandbox.
    Kubelet,
    /// The runtime pulls the image.
    Pulled,
    /// The runtime starts the containers.
    Started,
    /// The kubelet reports the pod as ready.
    Ready,
    /// The pod becomes an endpoint of its Service.
    Endpoint,
}
