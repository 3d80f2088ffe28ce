//! What was written for release 0.1.0 keeps working: programs, command lines and stored files.
//!
//! The folder `0.1.0` holds what that release read, wrote and answered. It is never regenerated: a
//! later release adds a folder of its own.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod commands;
mod exercises;
mod folder;
mod former;
mod later;
mod paths;
#[path = "../common/program.rs"]
mod program;
mod recordings;
#[path = "../side_by_side/mod.rs"]
mod side_by_side;
mod stored;
mod stored_0_2_0;
