//! `prova dashboard`: the event loop, the terminal, signals, sessions and the server.

pub(super) mod colour_depth;
pub(super) mod dashboard;
pub(super) mod effects;
pub(super) mod kubectl_files;
pub(super) mod plain_dashboard;
pub(super) mod server;
pub(super) mod session;
pub(super) mod signals;
pub(super) mod terminal;
