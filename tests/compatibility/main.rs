//! Backward compatibility of command lines and stored files.
//!
//! The folders `0.1.0` to `0.14.0` hold each release's inputs and outputs. They are never regenerated.

mod commands;
mod exercises;
mod folder;
mod later;
mod pod_names;
#[path = "../common/program.rs"]
mod program;
mod recordings;
#[path = "../side_by_side/mod.rs"]
mod side_by_side;
mod stored;
mod stored_0_10_0;
mod stored_0_11_0;
mod stored_0_12_0;
mod stored_0_13_0;
mod stored_0_14_0;
mod stored_0_2_0;
mod stored_0_3_0;
mod stored_0_4_0;
mod stored_0_5_0;
mod stored_0_6_0;
mod stored_0_7_0;
mod stored_0_8_0;
mod stored_0_9_0;
