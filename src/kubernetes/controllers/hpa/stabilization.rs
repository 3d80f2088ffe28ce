//! Implements the stabilization window, which limits scaling to the amount that all recent recommendations
//! support.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go
//! `stabilizeRecommendation` `stabilizeRecommendationWithBehaviors`.

use crate::api::{Str, Time};
use crate::kernel::{SimTime, Span};

/// A past replica recommendation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recommendation {
    pub replicas: i32,
    pub at: Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StabilizationWindows {
    /// Scale-up uses the lowest recommendation in this window.
    pub up: Span,
    /// Scale-down uses the highest recommendation in this window.
    pub down: Span,
}

/// Reason of the AbleToScale condition: stabilization limited a scale-down.
pub const SCALE_DOWN_STABILIZED: Str = arcstr::literal!("ScaleDownStabilized");
/// Reason of the AbleToScale condition: stabilization limited a scale-up.
pub const SCALE_UP_STABILIZED: Str = arcstr::literal!("ScaleUpStabilized");

const RECENT_HIGHER: Str = arcstr::literal!(
    "recent recommendations were higher than current one, applying the highest recent recommendation"
);
const RECENT_LOWER: Str = arcstr::literal!(
    "recent recommendations were lower than current one, applying the lowest recent recommendation"
);

/// Returns the stabilized replica count, with the reason and message to use if it differs from `desired`.
/// Stores the new recommendation, reusing an expired slot if possible.
pub fn stabilize_recommendation(
    recommendations: &mut Vec<Recommendation>,
    (current, desired): (i32, i32),
    windows: StabilizationWindows,
    now: Time,
) -> (i32, Str, Str) {
    let age = |entry: &Recommendation| now.0.since(entry.at.0);
    let within = |window: Span| {
        recommendations.iter().filter(move |entry| age(entry) < window).map(|entry| entry.replicas)
    };
    let lowest = within(windows.up).fold(desired, i32::min);
    let highest = within(windows.down).fold(desired, i32::max);
    let longest = windows.up.max(windows.down);
    let obsolete = |entry: &Recommendation| age(entry) > longest;
    let slot = recommendations.iter().rposition(obsolete);
    store_recommendation(recommendations, slot, Recommendation { replicas: desired, at: now });
    let replicas = current.max(lowest).min(highest);
    if desired >= current {
        (replicas, SCALE_UP_STABILIZED, RECENT_LOWER)
    } else {
        (replicas, SCALE_DOWN_STABILIZED, RECENT_HIGHER)
    }
}

/// Stabilizes scale-down only, for an HPA without `behavior`.
pub fn stabilize_scale_down(
    recommendations: &mut Vec<Recommendation>,
    desired: i32,
    window: Span,
    now: Time,
) -> (i32, Str, Str) {
    let age = |entry: &Recommendation| now.0.since(entry.at.0);
    let recent = recommendations.iter().filter(|entry| age(entry) <= window);
    let highest = recent.map(|entry| entry.replicas).fold(desired, i32::max);
    let slot = recommendations.iter().rposition(|entry| age(entry) > window);
    store_recommendation(recommendations, slot, Recommendation { replicas: desired, at: now });
    (highest, SCALE_DOWN_STABILIZED, RECENT_HIGHER)
}

/// The time of the latest recommendation that keeps the target from moving past `replicas` toward `proposal`.
pub(super) fn last_recommended(
    recommendations: &[Recommendation],
    replicas: i32,
    proposal: i32,
) -> Option<SimTime> {
    let keeps = |entry: &&Recommendation| {
        if proposal < replicas { entry.replicas >= replicas } else { entry.replicas <= replicas }
    };
    if proposal == replicas {
        return None;
    }
    recommendations.iter().filter(keeps).map(|entry| entry.at.0).max()
}

fn store_recommendation(
    recommendations: &mut Vec<Recommendation>,
    slot: Option<usize>,
    new: Recommendation,
) {
    match slot {
        Some(slot) => recommendations[slot] = new,
        None => recommendations.push(new),
    }
}
