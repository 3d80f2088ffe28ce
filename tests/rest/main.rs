//! The REST layer, against whole simulated clusters.

#[path = "../dialogue/mod.rs"]
mod dialogue;
mod reads;
