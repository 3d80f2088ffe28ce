//! Indexes volumes by node label, to find those that a node may reach without testing every node affinity.

use std::sync::Arc;

use crate::api::{LabelRequirement, Labels, Operator, PersistentVolume, Str};
use crate::kernel::OrderedMap;

/// Indexes into a list of volumes, ascending within each group.
#[derive(Clone, Debug, Default)]
pub(crate) struct VolumesByNode {
    /// Keyed by the name and value of a node label that the volume requires.
    by_label: OrderedMap<Str, OrderedMap<Str, Vec<usize>>>,
    others: Vec<usize>,
}

/// An `In` requirement of the volume's node affinity, preferably on the hostname.
fn required_label(volume: &PersistentVolume) -> Option<&LabelRequirement> {
    let required = volume.spec.node_affinity.as_ref()?.required.as_ref()?;
    let [term] = required.node_selector_terms.as_slice() else { return None };
    let listed =
        term.match_expressions.iter().filter(|requirement| requirement.operator == Operator::In);
    listed.max_by_key(|requirement| requirement.key.ends_with("hostname"))
}

impl VolumesByNode {
    pub(crate) fn new(volumes: &[Arc<PersistentVolume>]) -> Self {
        let mut index = VolumesByNode::default();
        for (position, volume) in volumes.iter().enumerate() {
            let Some(LabelRequirement { key, values, .. }) = required_label(volume) else {
                index.others.push(position);
                continue;
            };
            let by_value = index.by_label.entry(key.clone()).or_default();
            for value in values {
                by_value.entry(value.clone()).or_default().push(position);
            }
        }
        index
    }

    /// Returns the index of the first volume that may be accessible from the node and satisfies `fits`.
    pub(crate) fn find_first_matching(
        &self,
        labels: &Labels,
        fits: impl Fn(usize) -> bool,
    ) -> Option<usize> {
        let groups =
            self.by_label.iter().filter_map(|(key, by_value)| by_value.get(labels.get(key)?));
        let groups = groups.chain([&self.others]);
        groups
            .filter_map(|positions| positions.iter().copied().find(|position| fits(*position)))
            .min()
    }
}
