//! The types of the plugin registry: entries, extension points and sets of plugins.

pub use crate::plugins::registry::{PLUGINS, PluginId};

/// An extension point of the scheduling framework.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExtensionPoint {
    /// Orders the active queue.
    QueueSort,
    /// Runs once per pod, before filtering.
    PreFilter,
    /// Checks whether the pod fits one node.
    Filter,
    /// Runs once per pod, after the feasible nodes are known.
    PreScore,
    /// Scores one feasible node.
    Score,
    /// Scales a plugin's scores to 0 ..= 100.
    NormalizeScore,
    /// Writes the binding.
    Bind,
}

/// One plugin of the default profile.
#[derive(Clone, Copy, Debug)]
pub struct PluginEntry {
    pub id: PluginId,
    /// The name used in a KubeSchedulerConfiguration.
    pub name: &'static str,
    /// The score weight; 0 if the plugin does not score.
    pub weight: i64,
    /// The extension points that the plugin implements.
    pub points: &'static [ExtensionPoint],
}

impl PluginId {
    /// The plugin's entry in [`PLUGINS`].
    pub const fn entry(self) -> &'static PluginEntry {
        &PLUGINS[self as usize]
    }

    pub const fn name(self) -> &'static str {
        self.entry().name
    }
}

/// A bitset of plugins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PluginSet(u32);

const _: () = assert!(PLUGINS.len() <= u32::BITS as usize, "a plugin has no bit in `PluginSet`");

impl PluginSet {
    pub fn insert(&mut self, plugin: PluginId) {
        self.0 |= 1 << plugin as u32;
    }

    pub const fn contains(self, plugin: PluginId) -> bool {
        self.0 & 1 << plugin as u32 != 0
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Whether this is a subset of `others`.
    pub fn is_within(self, others: &[PluginId]) -> bool {
        others.iter().fold(self.0, |left, other| left & !(1 << *other as u32)) == 0
    }

    /// Whether the two sets intersect.
    pub const fn meets(self, other: PluginSet) -> bool {
        self.0 & other.0 != 0
    }

    /// Iterates in the order of [`PLUGINS`].
    pub fn iter(self) -> impl Iterator<Item = PluginId> {
        PLUGINS.iter().map(|entry| entry.id).filter(move |id| self.0 >> *id as u32 & 1 == 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Upstream's default profile. Plugins implemented elsewhere have no weight.
    const UPSTREAM: &[(&str, Option<i64>)] = &[
        ("SchedulingGates", None),
        ("PrioritySort", Some(0)),
        ("NodeUnschedulable", Some(0)),
        ("NodeName", Some(0)),
        ("TaintToleration", Some(3)),
        ("NodeAffinity", Some(2)),
        ("NodePorts", Some(0)),
        ("NodeResourcesFit", Some(1)),
        ("VolumeRestrictions", Some(0)),
        ("NodeVolumeLimits", Some(0)),
        ("VolumeBinding", Some(1)),
        ("VolumeZone", Some(0)),
        ("PodTopologySpread", Some(2)),
        ("InterPodAffinity", Some(2)),
        // Kubernetes adds this plugin through a feature gate that is enabled by default.
        ("DynamicResources", Some(2)),
        ("DefaultPreemption", None),
        ("NodeResourcesBalancedAllocation", Some(1)),
        ("ImageLocality", Some(1)),
        ("DefaultBinder", Some(0)),
        // Kubernetes also adds this plugin through a feature gate.
        ("NodeDeclaredFeatures", Some(0)),
    ];

    #[test]
    fn plugin_names_order_and_weights_match_upstream() {
        let mut actual: Vec<_> =
            PLUGINS.iter().map(|entry| (entry.name, Some(entry.weight))).collect();
        // A contributor's own plugin needs no entry here.
        actual.retain(|(name, _)| UPSTREAM.iter().any(|(upstream, _)| upstream == name));
        let expected: Vec<_> =
            UPSTREAM.iter().copied().filter(|(_, weight)| weight.is_some()).collect();
        assert_eq!(actual, expected);
    }

    #[test]
    fn plugin_ids_match_their_table_entries() {
        for (index, entry) in PLUGINS.iter().enumerate() {
            assert_eq!(entry.id as usize, index, "{}", entry.name);
            assert_eq!(format!("{:?}", entry.id), entry.name);
            let scores = entry.points.contains(&ExtensionPoint::Score);
            assert_eq!(
                entry.weight > 0,
                scores,
                "{}: a weight if and only if it scores",
                entry.name
            );
        }
    }
}
