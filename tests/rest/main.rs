//! Tests of the REST API against simulated clusters.

mod client_writes;
mod container_changes;
mod defaults;
mod derived;
#[path = "../dialogue/mod.rs"]
mod dialogue;
mod kubectl_records;
mod mutated;
mod normal_form;
mod pods;
mod reads;
mod session;
mod steps;
mod time_travel;
mod writes;
