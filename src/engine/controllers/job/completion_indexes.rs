//! Completion indexes of an Indexed Job: sets stored as intervals, and the index of a pod.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go.

use std::fmt;
use std::sync::Arc;

use crate::api::{Pod, Str};

use super::super::replicaset::deletion_order::Ranking;

/// Annotation and label: the pod's index.
/// Source: kubernetes/api:batch/v1/types.go `JobCompletionIndexAnnotation`.
pub const COMPLETION_INDEX: Str = arcstr::literal!("batch.kubernetes.io/job-completion-index");

/// Indexes in ascending order, as intervals with both ends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Indexes(Vec<(i32, i32)>);

impl Indexes {
    /// Reads `0,2-4`; what cannot be read is passed over, and so are indexes from `completions` on.
    #[must_use]
    pub fn parse(text: &str, completions: i32) -> Self {
        let mut all = Indexes::default();
        for part in text.split(',').filter(|part| !part.is_empty()) {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            let (Ok(first), Ok(last)) = (first.parse::<i32>(), last.parse::<i32>()) else {
                continue;
            };
            if first >= completions {
                break;
            }
            all.push(first, last.min(completions - 1));
        }
        all
    }

    fn push(&mut self, first: i32, last: i32) {
        match self.0.last_mut() {
            Some(known) if first <= known.1.saturating_add(1) => known.1 = known.1.max(last),
            Some(_) | None => self.0.push((first, last)),
        }
    }

    /// With these besides.
    #[must_use]
    pub fn with(&self, more: impl IntoIterator<Item = i32>) -> Self {
        let more = more.into_iter().map(|index| (index, index));
        let mut all: Vec<(i32, i32)> = self.0.iter().copied().chain(more).collect();
        all.sort_unstable();
        let mut merged = Indexes::default();
        all.into_iter().for_each(|(first, last)| merged.push(first, last));
        merged
    }

    /// How many there are.
    #[must_use]
    pub fn total(&self) -> i32 {
        self.0.iter().map(|(first, last)| last - first + 1).sum()
    }

    /// Whether `index` is one of them.
    #[must_use]
    pub fn has(&self, index: i32) -> bool {
        let behind = self.0.partition_point(|(_, last)| *last < index);
        self.0.get(behind).is_some_and(|(first, _)| *first <= index)
    }

    /// The intervals.
    #[must_use]
    pub fn intervals(&self) -> &[(i32, i32)] {
        &self.0
    }

    /// How many of `self` are in `other`, too.
    #[must_use]
    pub fn common(&self, other: &Indexes) -> i32 {
        let overlap = |(a, b): &(i32, i32)| -> i32 {
            other.0.iter().map(|(c, d)| (b.min(d) - a.max(c) + 1).max(0)).sum()
        };
        self.0.iter().map(overlap).sum()
    }
}

impl fmt::Display for Indexes {
    /// Three and more in a row are written with a hyphen.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, (first, last)) in self.0.iter().enumerate() {
            let comma = if place > 0 { "," } else { "" };
            match last - first {
                0 => write!(f, "{comma}{first}")?,
                1 => write!(f, "{comma}{first},{last}")?,
                _ => write!(f, "{comma}{first}-{last}")?,
            }
        }
        Ok(())
    }
}

/// The index that a pod carries; none when it has none or an impossible one.
#[must_use]
pub fn index_of(pod: &Pod) -> Option<i32> {
    let index = pod.metadata.annotations.get(&COMPLETION_INDEX)?.parse().ok()?;
    (index >= 0).then_some(index)
}

/// The index that a pod carries, if the Job has such a one.
#[must_use]
pub fn valid_index(pod: &Pod, completions: i32) -> Option<i32> {
    index_of(pod).filter(|index| *index < completions)
}

/// The first `count` indexes that no pod works on and that are not done.
#[must_use]
pub fn first_pending(
    count: usize,
    completions: i32,
    active: &[Arc<Pod>],
    done: &[&Indexes],
) -> Vec<i32> {
    let taken = Indexes::default().with(sorted(active));
    let free = |index: &i32| !taken.has(*index) && !done.iter().any(|done| done.has(*index));
    (0..completions).filter(free).take(count).collect()
}

fn sorted(pods: &[Arc<Pod>]) -> Vec<i32> {
    let mut all: Vec<i32> = pods.iter().filter_map(|pod| index_of(pod)).collect();
    all.sort_unstable();
    all
}

/// Pods to remove because they have no index, one beyond the last, or one that another pod has, too;
/// and the others.
///
/// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go
/// `appendDuplicatedIndexPodsForRemoval`.
#[must_use]
pub fn duplicates(
    pods: &[Arc<Pod>],
    completions: i32,
    ranking: Ranking,
) -> (Vec<Arc<Pod>>, Vec<Arc<Pod>>) {
    let mut sorted: Vec<(Option<i32>, Arc<Pod>)> =
        pods.iter().map(|pod| (index_of(pod), pod.clone())).collect();
    sorted.sort_by_key(|(index, _)| *index);
    let (mut remove, mut keep) = (Vec::new(), Vec::new());
    for group in sorted.chunk_by_mut(|(a, _), (b, _)| a == b) {
        let index = group.first().and_then(|(index, _)| *index);
        let is_valid = index.is_some_and(|index| index < completions);
        if is_valid {
            group.sort_by(|(_, a), (_, b)| ranking.compare(&(a.clone(), 0), &(b.clone(), 0)));
        }
        // Of each index the last one stays: it has come furthest.
        let (go, stay) = group.split_at(group.len() - usize::from(is_valid));
        remove.extend(go.iter().map(|(_, pod)| pod.clone()));
        keep.extend(stay.iter().map(|(_, pod)| pod.clone()));
    }
    (remove, keep)
}

/// What the name of a pod with this index begins with; a long Job name is cut.
#[must_use]
pub fn generate_name(job: &str, index: i32) -> String {
    /// Source: kubernetes/apiserver:pkg/storage/names/generate.go `MaxGeneratedNameLength`.
    const LENGTH_MAX: usize = 58;
    let end = format!("-{index}-");
    let room = LENGTH_MAX.saturating_sub(end.len());
    format!("{}{end}", job.get(..room).unwrap_or(job))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sets_are_read_and_written() {
        let check = |text: &str, again: &str| {
            assert_eq!(Indexes::parse(text, 20).to_string(), again, "{text}");
        };
        check("", "");
        check("0,1,2,5,7,8", "0-2,5,7,8");
        check("3-5,6,18-30", "3-6,18,19");
        let some = Indexes::parse("0-4,8", 20);
        assert_eq!((some.total(), some.common(&Indexes::parse("3-9", 20))), (6, 3));
        assert_eq!(some.with([5, 7, 5]).to_string(), "0-5,7,8");
    }
}
