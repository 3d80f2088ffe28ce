//! Builds the cluster and dispatches messages. This is the only package that depends on every component.
//!
//! [`Cluster`] owns all actors and implements [`kernel::World`] by passing each message
//! to the actor in its slot. If a process is down but its machine is up, it replies "connection refused". If
//! the machine is down, there is no reply. The package also creates what a cluster starts with: the objects
//! that kubeadm installs, or those of a dump.
//!
//! | File | Contents |
//! |---|---|
//! | `spec` | the cluster specification |
//! | `settings_by_flag_name` | all configurable defaults of all components, by name |
//! | `kubernetes_versions` | Kubernetes versions and the defaults that changed with them |
//! | `actor_directory` | the component and machine of each slot |
//! | `actor_builder` | builds the actors from a specification |
//! | `message_dispatch` | exhaustive message dispatch |
//! | `container_processes` | network storage; programs in containers that run outside the simulation |
//! | `control_plane_pods` | the static pods that show the state of the control plane processes |
//! | `dns_lookup_shortcut` | the choice between simulated and direct DNS lookups |
//! | `sleeping_probes` | waking sleeping probes before a pause |
//! | `added_events` | detects when an added Event can be written without delaying other writes |
//! | `note_detail` | the level of detail in observer notes |
//! | `cloud_provider_wiring` | cloud-provisioned machines |
//! | `kubeadm` | the workloads in `kube-system` |
//! | `snapshot` | starting from an existing cluster |
//! | `network_dispatch` | delivery of the requests of commands and outside clients |
//! | `etcd_voters` | the members that count toward etcd's quorum |
//! | `queries` | read-only queries over the cluster |
//! | `rest_layer_accessors` | read access for the REST layer: etcd revisions, API servers, metrics |
//! | `external_apiserver_access` | the API servers, for clients outside the simulation |
//! | `etcd_data` | etcd's disks: encryption, snapshots, restore |

use prova_api as api;
use prova_apiserver as apiserver;
use prova_autoscaler as autoscaler;
use prova_client as client;
use prova_controllers as controllers;
use prova_etcd as etcd;
use prova_hosts as hosts;
use prova_images as images;
use prova_kernel as kernel;
use prova_metrics_server as metrics_server;
use prova_node::kubelet;
use prova_node::proxy;
use prova_node::runtime;
use prova_raft as raft;
use prova_scheduler as scheduler;
use prova_traffic as traffic;
use prova_user_commands as user_commands;
use prova_wire as wire;
use prova_wire::setting;

mod actor_builder;
mod actor_directory;
mod added_events;
mod cloud_provider_wiring;
mod container_processes;
mod control_plane_pods;
mod dns_lookup_shortcut;
mod etcd_data;
mod etcd_voters;
mod external_apiserver_access;
mod kubeadm;
mod kubernetes_versions;
mod message_dispatch;
mod network_dispatch;
mod note_detail;
mod queries;
mod rest_layer_accessors;
mod settings_by_flag_name;
#[cfg(test)]
mod shared_state_tests;
mod sleeping_probes;
mod snapshot;
mod spec;

pub use crate::apiserver::{EncryptionConfiguration, EncryptionRule};
pub use crate::apiserver::{ObservedMutations, PodEdit, injection_requests};
pub use crate::controllers::WallClock;
pub use actor_builder::{BuildError, build};
pub use actor_directory::{ActorCounts, ActorRole, ClusterMachine, Directory};
pub use etcd_data::Backup;
pub use etcd_voters::EtcdVoters;
pub use kubeadm::{SYSTEM_PODS, kube_system_objects};
pub use kubernetes_versions::{CHANGED_DEFAULTS, ChangedDefault, KubernetesVersion};
pub use message_dispatch::Cluster;
pub use queries::ElectionGroup;
pub use runtime::DaemonState;
pub use settings_by_flag_name::{Configs, SettingError, settings};
pub use snapshot::{InitialSnapshot, LABEL_RESOURCES_FROM};
pub use spec::{
    CONTAINERD, CRI_O, ClientLocation, ClusterSpec, DEFAULT_ZONE, GroupSpec, HOST_LINK, ImageSpec,
    NodeSpec, OUTSIDE_LINK, OUTSIDE_ZONE, PODS_MAX, TrafficSpec, ZONE_LINK, ZoneLink,
};
