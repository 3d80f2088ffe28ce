//! Moves through a run: playing, stepping and seeking.
//!
//! | File | Contents |
//! |---|---|
//! | `playback_controls` | playing, stepping and jumping in time |
//! | `incremental_seek` `seek_to_fact` | incremental seeking; jumping to a notable or matching event |
//! | `goto_parser` | parsing of a typed position in time |
//! | `election_playback` | playback of an election |
//! | `run_extension` | a later end for a run that is about to end |
//! | `scripted_faults` | removal of the scenario's later steps, and warnings about those that stay |
//! | `traffic_animation` | animation of requests and heartbeats in the cluster diagram |

pub(super) mod election_playback;
pub(super) mod goto_parser;
pub(super) mod incremental_seek;
pub(super) mod playback_controls;
pub(super) mod run_extension;
mod scripted_faults;
mod seek_to_fact;
pub(super) mod traffic_animation;
