//! The tests of the shell, which use only its public interface.

mod busybox;
mod commands;
mod dialects;
mod harness;
mod language;
mod network_commands;
mod processes;
mod robustness;
