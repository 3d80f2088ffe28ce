//! Raft, the etcd store and whole etcd clusters.

mod checked_properties;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod election_times;
mod etcd_dialogues;
mod etcd_scenarios;
#[path = "../etcd_stage/mod.rs"]
mod etcd_stage;
mod etcd_storm;
mod raft_dialogues;
mod raft_interactions;
mod raft_paper;
mod raft_safety;
mod store_properties;
