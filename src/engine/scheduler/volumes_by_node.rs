//! Finds, in a list of volumes, those that a node may reach, without testing every node affinity.

use std::sync::Arc;

use crate::api::{LabelRequirement, Labels, Operator, PersistentVolume, Str};
use crate::kernel::OrderedMap;

/// Places in a list of volumes, each group in ascending order.
#[derive(Clone, Debug, Default)]
pub(super) struct VolumesByNode {
    /// By the key and the value of a node label that the volume requires.
    by_label: OrderedMap<Str, OrderedMap<Str, Vec<usize>>>,
    others: Vec<usize>,
}

/// An `In` requirement that every node near the volume meets; that on the host name if there is one.
fn required_label(volume: &PersistentVolume) -> Option<&LabelRequirement> {
    let required = volume.spec.node_affinity.as_ref()?.required.as_ref()?;
    let [term] = required.node_selector_terms.as_slice() else { return None };
    let listed = term.match_expressions.iter().filter(|it| it.operator == Operator::In);
    listed.max_by_key(|it| it.key.ends_with("hostname"))
}

impl VolumesByNode {
    pub(super) fn new(volumes: &[Arc<PersistentVolume>]) -> Self {
        let mut index = VolumesByNode::default();
        for (place, volume) in volumes.iter().enumerate() {
            let Some(LabelRequirement { key, values, .. }) = required_label(volume) else {
                index.others.push(place);
                continue;
            };
            let by_value = index.by_label.entry(key.clone()).or_default();
            for value in values {
                by_value.entry(value.clone()).or_default().push(place);
            }
        }
        index
    }

    /// The first place that `fits`, of those whose volumes a node with these labels may reach.
    pub(super) fn first(&self, labels: &Labels, fits: impl Fn(usize) -> bool) -> Option<usize> {
        let groups = self.by_label.iter().filter_map(|(key, it)| it.get(labels.get(key)?));
        let groups = groups.chain([&self.others]);
        groups.filter_map(|places| places.iter().copied().find(|place| fits(*place))).min()
    }
}
