//! A common interface for ReplicaSets and ReplicationControllers, which differ only in their selector.
//!
//! Source: kubernetes/kubernetes:pkg/controller/replication/conversion.go.

use std::sync::Arc;

use crate::api::deployment::ReplicaSetSpec;
use crate::api::{LabelSelector, Object, ReplicaSet, ReplicationController};

use super::super::config::Config;
use super::super::informers::Cached;

/// A kind that maintains a number of identical pods.
pub trait ReplicaSetLike: Cached {
    /// The name of the controller for this kind.
    const CONTROLLER: &'static str;
    /// The controller's Event source.
    const EVENT_SOURCE: &'static str;
    /// The number of workers.
    fn workers(config: &Config) -> u32;
    /// Converts to a ReplicaSet.
    fn as_set(this: &Arc<Self>) -> Arc<ReplicaSet>;
    /// Converts back from a ReplicaSet, for status updates.
    fn of_set(set: ReplicaSet) -> Object;
}

impl ReplicaSetLike for ReplicaSet {
    const CONTROLLER: &'static str = "replicaset-controller";
    const EVENT_SOURCE: &'static str = Self::CONTROLLER;

    fn workers(config: &Config) -> u32 {
        config.concurrent_replicaset_syncs
    }

    fn as_set(this: &Arc<Self>) -> Arc<ReplicaSet> {
        this.clone()
    }

    fn of_set(set: ReplicaSet) -> Object {
        set.into()
    }
}

impl ReplicaSetLike for ReplicationController {
    const CONTROLLER: &'static str = "replicationcontroller-controller";
    const EVENT_SOURCE: &'static str = "replication-controller";

    fn workers(config: &Config) -> u32 {
        config.concurrent_rc_syncs
    }

    fn as_set(this: &Arc<Self>) -> Arc<ReplicaSet> {
        let spec = ReplicaSetSpec {
            replicas: this.spec.replicas,
            min_ready_seconds: this.spec.min_ready_seconds,
            selector: LabelSelector::of(this.spec.selector.clone()),
            template: this.spec.template.clone(),
        };
        let (metadata, status) = (this.metadata.clone(), this.status.clone());
        Arc::new(ReplicaSet { metadata, spec, status })
    }

    fn of_set(set: ReplicaSet) -> Object {
        let mut controller = ReplicationController { metadata: set.metadata, ..Self::default() };
        controller.spec.replicas = set.spec.replicas;
        controller.spec.min_ready_seconds = set.spec.min_ready_seconds;
        controller.spec.selector = set.spec.selector.match_labels;
        controller.spec.template = set.spec.template;
        controller.status = set.status;
        controller.into()
    }
}
