//! Completion indexes of an Indexed Job: sets stored as intervals, and the index of a pod.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go.

use std::fmt;
use std::sync::Arc;

use crate::api::{Pod, Str};
use crate::kernel::StableSort as _;

use super::super::replicaset::deletion_order::DeletionOrder;

/// The annotation and label that hold a pod's completion index.
/// Source: kubernetes/api:batch/v1/types.go `JobCompletionIndexAnnotation`.
pub const COMPLETION_INDEX: Str = arcstr::literal!("batch.kubernetes.io/job-completion-index");

/// A set of indexes, stored as sorted inclusive intervals.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IndexIntervals(Vec<(i32, i32)>);

impl IndexIntervals {
    /// Parses a list such as `0,2-4`, skipping malformed parts and indexes at or above `completions`.
    pub fn parse(text: &str, completions: i32) -> Self {
        let mut indexes = IndexIntervals::default();
        for part in text.split(',').filter(|part| !part.is_empty()) {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (Ok(first), Ok(last)) = (first.parse::<i32>(), last.parse::<i32>()) else {
                continue;
            };
            if first >= completions {
                break;
            }
            indexes.push(first, last.min(completions - 1));
        }
        indexes
    }

    fn push(&mut self, first: i32, last: i32) {
        match self.0.last_mut() {
            Some(previous) if first <= previous.1.saturating_add(1) => {
                previous.1 = previous.1.max(last)
            }
            Some(_) | None => self.0.push((first, last)),
        }
    }

    /// Returns the union of this set and the given indexes.
    #[must_use]
    pub fn with(&self, more: impl IntoIterator<Item = i32>) -> Self {
        let more = more.into_iter().map(|index| (index, index));
        let mut indexes: Vec<(i32, i32)> = self.0.iter().copied().chain(more).collect();
        indexes.sort_unstable();
        let mut merged = IndexIntervals::default();
        indexes.into_iter().for_each(|(first, last)| merged.push(first, last));
        merged
    }

    /// The number of indexes.
    pub fn total(&self) -> i32 {
        self.0.iter().map(|(first, last)| last - first + 1).sum()
    }

    /// Whether the set contains `index`.
    pub fn has(&self, index: i32) -> bool {
        let position = self.0.partition_point(|(_, last)| *last < index);
        self.0.get(position).is_some_and(|(first, _)| *first <= index)
    }

    pub fn intervals(&self) -> &[(i32, i32)] {
        &self.0
    }

    /// The size of the intersection with `other`.
    pub fn common(&self, other: &IndexIntervals) -> i32 {
        let overlap = |(a, b): &(i32, i32)| -> i32 {
            other.0.iter().map(|(c, d)| (b.min(d) - a.max(c) + 1).max(0)).sum()
        };
        self.0.iter().map(overlap).sum()
    }
}

impl fmt::Display for IndexIntervals {
    /// Runs of three or more indexes are formatted as ranges.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (first, last)) in self.0.iter().enumerate() {
            let comma = if position > 0 { "," } else { "" };
            match last - first {
                0 => write!(f, "{comma}{first}")?,
                1 => write!(f, "{comma}{first},{last}")?,
                _ => write!(f, "{comma}{first}-{last}")?,
            }
        }
        Ok(())
    }
}

/// The pod's completion index, or `None` if it is missing or invalid.
pub fn completion_index(pod: &Pod) -> Option<i32> {
    let index = pod.metadata.annotations.get(&COMPLETION_INDEX)?.parse().ok()?;
    (index >= 0).then_some(index)
}

/// The pod's completion index, if it is below `completions`.
pub fn valid_completion_index(pod: &Pod, completions: i32) -> Option<i32> {
    completion_index(pod).filter(|index| *index < completions)
}

/// The first `count` indexes that are neither active nor done.
pub fn first_pending_indexes(
    count: usize,
    completions: i32,
    active: &[Arc<Pod>],
    done: &[&IndexIntervals],
) -> Vec<i32> {
    let taken = IndexIntervals::default().with(sorted_indexes(active));
    let free = |index: &i32| !taken.has(*index) && !done.iter().any(|done| done.has(*index));
    (0..completions).filter(free).take(count).collect()
}

fn sorted_indexes(pods: &[Arc<Pod>]) -> Vec<i32> {
    let mut indexes: Vec<i32> = pods.iter().filter_map(|pod| completion_index(pod)).collect();
    indexes.sort_unstable();
    indexes
}

/// Splits the pods into those to remove (missing, out-of-range or duplicate index) and those to keep.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go
/// `appendDuplicatedIndexPodsForRemoval`.
pub fn split_duplicate_pods(
    pods: &[Arc<Pod>],
    completions: i32,
    ranking: DeletionOrder,
) -> (Vec<Arc<Pod>>, Vec<Arc<Pod>>) {
    let mut sorted: Vec<(Option<i32>, Arc<Pod>)> =
        pods.iter().map(|pod| (completion_index(pod), pod.clone())).collect();
    sorted.stable_sort_by_key(|(index, _)| *index);
    let (mut remove, mut keep) = (Vec::new(), Vec::new());
    for group in sorted.chunk_by_mut(|(a, _), (b, _)| a == b) {
        let index = group.first().and_then(|(index, _)| *index);
        let is_valid = index.is_some_and(|index| index < completions);
        if is_valid {
            group
                .stable_sort_by(|(_, a), (_, b)| ranking.compare(&(a.clone(), 0), &(b.clone(), 0)));
        }
        // Keep the last pod of each index, which has made the most progress.
        let (extra, best) = group.split_at(group.len() - usize::from(is_valid));
        remove.extend(extra.iter().map(|(_, pod)| pod.clone()));
        keep.extend(best.iter().map(|(_, pod)| pod.clone()));
    }
    (remove, keep)
}

/// The `generateName` prefix for an index. Long Job names are truncated.
pub fn indexed_pod_name_prefix(job: &str, index: i32) -> String {
    /// Source: kubernetes/apiserver:pkg/storage/names/generate.go `MaxGeneratedNameLength`.
    const MAX_LENGTH: usize = 58;
    let suffix = format!("-{index}-");
    let max_prefix = MAX_LENGTH.saturating_sub(suffix.len());
    format!("{}{suffix}", job.get(..max_prefix).unwrap_or(job))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn index_intervals_are_parsed_and_formatted() {
        let check = |text: &str, expected: &str| {
            assert_eq!(IndexIntervals::parse(text, 20).to_string(), expected, "{text}");
        };
        check("", "");
        check("0,1,2,5,7,8", "0-2,5,7,8");
        check("3-5,6,18-30", "3-6,18,19");
        let indexes = IndexIntervals::parse("0-4,8", 20);
        assert_eq!((indexes.total(), indexes.common(&IndexIntervals::parse("3-9", 20))), (6, 3));
        assert_eq!(indexes.with([5, 7, 5]).to_string(), "0-5,7,8");
    }
}
