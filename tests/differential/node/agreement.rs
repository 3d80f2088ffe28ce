//! Decides whether the pods of two runs agree, within the noise of a real kubelet.

use super::record::NodeRecord;
use super::timeline::{PodTimeline, PodTimelines};

/// A state that lasts fewer seconds may be missing on either side.
const BRIEF_SECONDS: f64 = 4.5;
/// The durations of a state may differ by this many seconds.
const NOISE_SECONDS: f64 = 5.0;
/// The same for a state that a real kubelet ends only at its next retry.
const RETRY_SECONDS: f64 = 17.0;

/// A real kubelet alternates between the members of a class, because it reports the result of its previous sync.
const STATUS_CLASSES: [&[&str]; 2] = [
    &[
        "Error",
        "Completed",
        "CrashLoopBackOff",
        "RunContainerError",
        "StartError",
        "PostStartHookError",
    ],
    &["ErrImagePull", "ImagePullBackOff"],
];

#[derive(Clone, Copy, PartialEq)]
struct PodState<'a> {
    ready: &'a str,
    /// `Init`, or an empty string.
    prefix: &'a str,
    /// The rest of STATUS, or the first member of its class.
    status: &'a str,
    restarts: u32,
}

struct Period<'a> {
    state: PodState<'a>,
    start: f64,
    end: f64,
}

impl Period<'_> {
    fn seconds(&self) -> f64 {
        self.end - self.start
    }

    fn is_brief(&self) -> bool {
        self.seconds() < BRIEF_SECONDS
    }

    fn tolerance_seconds(&self) -> f64 {
        let status = self.state.status;
        let is_retried = class_of(status).is_some() || status.ends_with("ConfigError");
        if is_retried { RETRY_SECONDS } else { NOISE_SECONDS }
    }
}

fn class_of(status: &str) -> Option<&'static str> {
    STATUS_CLASSES.iter().find(|members| members.contains(&status)).map(|members| members[0])
}

fn periods(pod: &PodTimeline, duration: f64) -> Vec<Period<'_>> {
    let mut periods: Vec<Period<'_>> = Vec::new();
    for row in &pod.rows {
        let (prefix, status) = row.status.rsplit_once(':').unwrap_or(("", &row.status));
        let status = class_of(status).unwrap_or(status);
        let state = PodState { ready: &row.ready, prefix, status, restarts: row.restarts };
        if let Some(last) = periods.last_mut() {
            if last.state == state {
                continue;
            }
            last.end = row.at;
        }
        periods.push(Period { state, start: row.at, end: duration });
    }
    periods
}

/// Whether the same states come in the same order and last about as long.
fn are_aligned(left: &[Period<'_>], right: &[Period<'_>], duration: f64) -> bool {
    let ([first_left, rest_left @ ..], [first_right, rest_right @ ..]) = (left, right) else {
        return left.iter().chain(right).all(Period::is_brief);
    };
    if first_left.state == first_right.state {
        let excess = first_left.seconds() - first_right.seconds();
        let tolerance = first_left.tolerance_seconds();

        // The end of the record cuts a state short, and the other side may be ahead by then.
        let agrees_to_the_end = match (first_left.end == duration, first_right.end == duration) {
            (true, true) => true,
            (true, false) => excess <= tolerance,
            (false, true) => excess >= -tolerance,
            (false, false) => false,
        };
        if agrees_to_the_end
            || excess.abs() <= tolerance && are_aligned(rest_left, rest_right, duration)
        {
            return true;
        }
    }
    first_left.is_brief() && are_aligned(rest_left, right, duration)
        || first_right.is_brief() && are_aligned(left, rest_right, duration)
}

/// Describes how `other` differs from `real` in the situation of `record`. The list is empty if they agree.
pub(super) fn differences(
    record: &NodeRecord,
    real: &PodTimelines,
    other: &PodTimelines,
) -> Vec<String> {
    if real.keys().ne(other.keys()) {
        return vec![format!("pods {:?}, not {:?}", real.keys(), other.keys())];
    }

    let duration = record.duration;
    let mut found = Vec::new();
    for ((name, pod), other_pod) in real.iter().zip(other.values()) {
        if record.ignores(name) {
            continue;
        }
        if !are_aligned(&periods(pod, duration), &periods(other_pod, duration), duration) {
            found.push(format!("{name}: rows"));
        }
        if pod.phase != other_pod.phase {
            found.push(format!("{name}: phase {}, not {}", pod.phase, other_pod.phase));
        }
        if pod.exits != other_pod.exits {
            found.push(format!("{name}: exits {:?}, not {:?}", pod.exits, other_pod.exits));
        }
    }
    found
}
