//! Runs scenarios to compute the numbers, animations and kubectl output that the chapters show.
//!
//! | File | Contents |
//! |---|---|
//! | `run_cache` | computes everything with as few runs as possible, and keeps the results |
//! | `scenario_measurements` `scenario_input_values` | numbers measured in a run; a run's input values |
//! | `animation_model` `animation_lane_state` | a recorded animation; the state of its lanes at one time |
//! | `kubectl_transcripts` | runs a page's kubectl blocks |

mod animation_lane_state;
pub mod animation_model;
pub mod kubectl_transcripts;
pub mod run_cache;
pub mod scenario_input_values;
pub mod scenario_measurements;
