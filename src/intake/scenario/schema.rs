//! The schema of the scenario language: the contents of a `.ron` file.
//!
//! Keys are English and say what they mean; titles and notes are for people, in their language.
//! Everything but the title has a default. Wherever a name is written, its place is kept, so that
//! the checks of [`crate::scenario::check`] can point at it.
//!
//! A word with a bracket takes its values in order, `ready("deployment/web", 3)`, or by name,
//! `ready(of: "deployment/web", replicas: 3)`; both mean the same everywhere.

mod client_traffic;
mod machine_devices;
mod manifest_sources;
mod node_group_autoscaling;
mod webhook_responses;
mod without_kubernetes;

use serde::Deserialize;

use crate::api::Taint;
use crate::kernel::OrderedMap;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::scalar_types::{Cpu, Duration, Ratio, Size};
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;

pub use client_traffic::{Cycle, Ramp, Rate, RatePoint, Traffic};
pub use machine_devices::Devices;
pub(crate) use machine_devices::offers;
pub use manifest_sources::{Apply, Dump, Many};
pub use node_group_autoscaling::Autoscale;
pub use webhook_responses::Webhook;
pub use without_kubernetes::{BeforeKubernetes, HandRun, HandScript, Night};

/// The version of the language that this program reads.
pub const LANGUAGE_VERSION: u32 = 1;

/// A whole scenario.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Scenario {
    /// One line for people.
    pub title: String,
    /// What to look at and why, for people; may have many lines.
    #[serde(default)]
    pub notes: String,
    /// The version of the language. Default: 1.
    #[serde(default = "defaults::version")]
    pub version: Spanned<u32>,
    /// The seed of all chance. Default: 1.
    #[serde(default = "defaults::seed")]
    pub seed: u64,
    /// How long the run lasts \[virtual\]. Default: 10 min.
    #[serde(default = "defaults::until")]
    pub until: Spanned<Duration>,
    /// The machines and what runs on them.
    #[serde(default)]
    pub cluster: Cluster,
    /// Entries for the catalogue of programs: files, or `inline` texts.
    #[serde(default)]
    pub programs: Vec<Spanned<Apply>>,
    /// Containers that a person runs by hand on the machines, in place of Kubernetes.
    #[serde(default)]
    pub before_kubernetes: Option<Spanned<BeforeKubernetes>>,
    /// Manifests to apply at the beginning. One that uses kinds which an earlier one defines waits until the
    /// earlier ones are applied.
    #[serde(default)]
    pub apply: Vec<Spanned<Apply>>,
    /// Clients that call Services.
    #[serde(default)]
    pub traffic: Vec<Traffic>,
    /// What happens, and when.
    #[serde(default)]
    pub steps: Vec<Step>,
    /// What must hold.
    #[serde(default)]
    pub expect: Vec<Spanned<Expectation>>,
    /// Moments to come back to.
    #[serde(default)]
    pub bookmarks: Vec<Bookmark>,
}

/// The cluster.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(default)]
pub struct Cluster {
    /// A cluster that was there before, as `kubectl get … -A -o yaml` prints it: the run begins with
    /// its machines, objects and pods. `nodes` are then further machines. Default: an empty cluster.
    pub from: Option<Spanned<Dump>>,
    /// The version of Kubernetes whose defaults hold. Default: the newest that is known.
    pub kubernetes: Spanned<String>,
    /// How many control plane machines, each with an API server, a scheduler and a controller
    /// manager. With 0 and no nodes the cluster is etcd alone. Default: 1.
    pub control_planes: Spanned<u32>,
    /// How many etcd members, up to 7, or 9 if they are alone. Default: 1.
    pub etcd: Spanned<u32>,
    /// Whether each etcd member has a machine of its own (`external_etcd: true`) or stands on a control
    /// plane machine, as far as there are some. Default: false, the stacked topology.
    pub external_etcd: bool,
    /// The zones of the control plane machines, one after the other. Default: the nodes' zones.
    pub control_plane_zones: Vec<Spanned<String>>,
    /// The worker machines, in groups of equals. Default: three of 4 cores and 16 GiB.
    pub nodes: Vec<NodeGroup>,
    /// What the network is like, where it is not like the default.
    pub links: Vec<Link>,
    /// Further programs in the cluster. Default: the metrics server.
    pub addons: Vec<Spanned<Addon>>,
    /// How the programs of images behave, by image (a name without a tag means every tag).
    pub images: OrderedMap<Spanned<String>, Image>,
    /// What admission webhooks answer, by the name of the webhook. Default: they let all pass.
    pub webhooks: OrderedMap<Spanned<String>, Webhook>,
    /// Flags of the components, by name (see [`crate::scenario::settings`]).
    pub settings: OrderedMap<Spanned<String>, Spanned<Scalar>>,
}

/// Equal worker machines.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct NodeGroup {
    /// The name of the machine, or of its group when `count` is written: `n` becomes n1, n2, ….
    pub name: Spanned<String>,
    /// How many. Default: one machine that is called exactly `name`.
    #[serde(default)]
    pub count: Option<Spanned<u32>>,
    /// CPU of each. Default: 4.
    #[serde(default = "defaults::cpu")]
    pub cpu: Cpu,
    /// Memory of each. Default: 16Gi.
    #[serde(default = "defaults::memory")]
    pub memory: Size,
    /// Disk of each for logs, layers and emptyDir. Default: 100Gi.
    #[serde(default = "defaults::storage")]
    pub storage: Size,
    /// Most pods on each. Default: 110 (kubelet `--max-pods`).
    #[serde(default = "defaults::pods")]
    pub pods: u32,
    /// The zone they stand in (label `topology.kubernetes.io/zone`). Default: none.
    #[serde(default)]
    pub zone: Option<Spanned<String>>,
    /// Further labels.
    #[serde(default)]
    pub labels: OrderedMap<Spanned<String>, Spanned<String>>,
    /// Taints.
    #[serde(default)]
    pub taints: Vec<Spanned<Taint>>,
    /// Devices in each that a driver offers to pods: graphics cards, network cards.
    #[serde(default)]
    pub devices: Vec<Devices>,
    /// The program that runs containers, behind the CRI. Default: containerd.
    #[serde(default)]
    pub runtime: RuntimeName,
    /// How many there may be, where a cluster autoscaler orders them from a cloud; `count` is then how
    /// many there are at the beginning. Default: always as many.
    #[serde(default)]
    pub autoscale: Option<Autoscale>,
}

/// A container runtime. The kubelet speaks the CRI to it and does not care which it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RuntimeName {
    /// containerd.
    #[default]
    Containerd,
    /// CRI-O.
    CriO,
}

/// What the way between two zones is like; what is not written stays as it is.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Link {
    /// The two zones; `outside` is where clients without a machine stand.
    pub between: (Spanned<String>, Spanned<String>),
    /// How long a message takes, one way.
    #[serde(default)]
    pub latency: Option<Duration>,
    /// How much longer it may take, by chance.
    #[serde(default)]
    pub jitter: Option<Duration>,
    /// Share of messages that never arrive.
    #[serde(default)]
    pub loss: Option<Ratio>,
    /// Share of messages that arrive twice.
    #[serde(default)]
    pub duplicate: Option<Ratio>,
    /// Share of messages that overtake others.
    #[serde(default)]
    pub reorder: Option<Ratio>,
}

/// A program that clusters usually have, but Kubernetes does not bring along.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Addon {
    /// Measures the pods for the HorizontalPodAutoscaler.
    MetricsServer,
    /// Orders machines for pods without a place, and gives back those that nobody needs (see
    /// [`Autoscale`]).
    ClusterAutoscaler,
}

/// How the program of an image behaves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Image {
    /// Size of the image; with the registry's speed it decides how long a pull takes.
    pub size: Option<Size>,
    /// How long a pull takes, whatever the size.
    pub pull: Option<Duration>,
    /// From the start of the container until its process listens.
    pub start: Option<Duration>,
    /// From the start of the container until its process is ready.
    pub ready: Option<Duration>,
    /// From SIGTERM to the end; longer than the grace period means SIGKILL.
    pub stop: Option<Duration>,
    /// CPU time that one request costs.
    pub request_cpu: Option<Duration>,
    /// Time that one request waits for other things than the CPU.
    pub request_wait: Option<Duration>,
    /// Memory that its program holds; above the limit it is killed (OOMKilled). Default: half of
    /// what the container asks for, or half of its limit, or 48Mi.
    pub memory: Option<Size>,
    /// The ports that its program listens on. Default: those that the manifest names for the
    /// container; every port, if the pod names none.
    pub ports: Option<Vec<u16>>,
    /// How long its program runs before it ends by itself. Default: for ever; 1 s for an init
    /// container and where an `exit_code` is written, 30 s in a pod that does not always restart.
    pub runs_for: Option<Duration>,
    /// The code with which it ends by itself. Default: 0.
    pub exit_code: Option<u8>,
    /// Does SIGTERM do nothing to it, so that it is killed when the grace period is over? Default:
    /// no.
    pub ignores_sigterm: Option<bool>,
}

/// A value of a setting: text, number or boolean.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scalar(pub String);

impl<'de> Deserialize<'de> for Scalar {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Visitor;
        impl serde::de::Visitor<'_> for Visitor {
            type Value = Scalar;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("text")
            }
            fn visit_str<E>(self, text: &str) -> Result<Scalar, E> {
                Ok(Scalar(text.to_owned()))
            }
            fn visit_bool<E>(self, value: bool) -> Result<Scalar, E> {
                Ok(Scalar(value.to_string()))
            }
            fn visit_i64<E>(self, value: i64) -> Result<Scalar, E> {
                Ok(Scalar(value.to_string()))
            }
            fn visit_f64<E>(self, value: f64) -> Result<Scalar, E> {
                Ok(Scalar(value.to_string()))
            }
        }
        from.deserialize_any(Visitor)
    }
}

/// Something that happens at a moment.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Step {
    /// When, from the beginning of the run.
    pub at: Spanned<Duration>,
    /// What.
    #[serde(rename = "do")]
    pub action: Spanned<Action>,
    /// Why, for people.
    #[serde(default)]
    pub note: String,
}

/// A moment to come back to.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Bookmark {
    /// Its name.
    pub name: Spanned<String>,
    /// When, from the beginning of the run.
    #[serde(default)]
    pub at: Option<Spanned<Duration>>,
    /// Or: the first moment at which this holds.
    #[serde(default)]
    pub first: Option<Spanned<Predicate>>,
    /// What to see there, for people.
    #[serde(default)]
    pub note: String,
    /// Its name in the language that is not spoken; empty where it has only one.
    #[serde(skip)]
    pub alias: String,
}

impl Bookmark {
    /// Whether this is its name, in either language.
    #[must_use]
    pub fn is_called(&self, name: &str) -> bool {
        self.name.value == name || !name.is_empty() && self.alias == name
    }
}

/// The values that hold when nothing is written.
mod defaults {
    use super::{Addon, Cluster, Cpu, Duration, NodeGroup, RuntimeName, Size, Spanned};
    use crate::cluster::KubernetesVersion;
    use crate::kernel::Span as TimeSpan;

    pub(super) fn version() -> Spanned<u32> {
        Spanned::bare(super::LANGUAGE_VERSION)
    }
    pub(super) fn seed() -> u64 {
        1
    }
    pub(super) fn until() -> Spanned<Duration> {
        Spanned::bare(Duration(TimeSpan::mins(10)))
    }
    pub(super) fn cpu() -> Cpu {
        Cpu(4000)
    }
    pub(super) fn memory() -> Size {
        Size(16 << 30)
    }
    pub(super) fn storage() -> Size {
        Size(100 << 30)
    }
    /// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go (`MaxPods`).
    pub(super) fn pods() -> u32 {
        110
    }
    pub(super) fn looks_every() -> Duration {
        Duration(TimeSpan::mins(10))
    }
    pub(super) fn task_takes() -> Duration {
        Duration(TimeSpan::mins(3))
    }
    pub(super) fn script_every() -> Duration {
        Duration(TimeSpan::mins(1))
    }
    pub(super) fn one() -> u32 {
        1
    }
    pub(super) fn timeout() -> Duration {
        Duration(TimeSpan::secs(2))
    }

    impl Default for Cluster {
        fn default() -> Cluster {
            let workers = NodeGroup {
                name: Spanned::bare("n".to_owned()),
                count: Some(Spanned::bare(3)),
                cpu: cpu(),
                memory: memory(),
                storage: storage(),
                pods: pods(),
                zone: None,
                labels: Default::default(),
                taints: Vec::new(),
                devices: Vec::new(),
                runtime: RuntimeName::default(),
                autoscale: None,
            };
            Cluster {
                from: None,
                kubernetes: Spanned::bare(KubernetesVersion::default().to_string()),
                control_planes: Spanned::bare(1),
                etcd: Spanned::bare(1),
                external_etcd: false,
                control_plane_zones: Vec::new(),
                nodes: vec![workers],
                links: Vec::new(),
                addons: vec![Spanned::bare(Addon::MetricsServer)],
                images: Default::default(),
                webhooks: Default::default(),
                settings: Default::default(),
            }
        }
    }
}
