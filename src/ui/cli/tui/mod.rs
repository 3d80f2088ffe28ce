//! `prova dashboard`: the event loop, the terminal, signals, sessions and the server.

pub(super) mod colour_depth;
pub(super) mod event_loop;
pub(super) mod exit_signals;
pub(super) mod file_effects;
mod lesson_option;
mod notes_folder;
pub(super) mod open_in_editor;
pub(super) mod plain_text_mode;
pub(super) mod server;
pub(super) mod session_files;
pub(super) mod shell_terminal;
pub(super) mod terminal_events;
pub(super) mod terminal_setup;
