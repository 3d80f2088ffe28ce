//! Tests of Raft, the etcd store and etcd clusters.

#[path = "../common/allocator.rs"]
mod allocator;
mod checked_properties;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod election_times;
mod etcd_dialogues;
#[path = "../etcd_harness/mod.rs"]
mod etcd_harness;
mod etcd_scenarios;
mod etcd_storm;
mod raft_dialogues;
mod raft_interactions;
mod raft_paper;
mod raft_safety;
#[path = "../common/size.rs"]
pub mod size;
mod store_properties;
