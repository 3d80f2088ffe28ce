//! The API group `apps`, and the ReplicationController.

pub mod controller_revision;
pub mod daemon_set;
pub mod deployment;
pub mod replication_controller;
pub mod stateful_set;
