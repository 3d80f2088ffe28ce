//! The plugin registry: names, weights and extension points.

/// Identifies a plugin by its index in [`PLUGINS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PluginId {
    /// Orders the active queue.
    PrioritySort,
    /// Keeps pods off cordoned nodes.
    NodeUnschedulable,
    /// Restricts a pod to the node in `spec.nodeName`.
    NodeName,
    /// Filters out nodes with untolerated taints.
    TaintToleration,
    /// Node selectors and node affinity.
    NodeAffinity,
    /// Checks for host port conflicts.
    NodePorts,
    /// Checks resource requests against the node's allocatable resources.
    NodeResourcesFit,
    /// Ensures that a `ReadWriteOncePod` claim is used by only one pod at a time.
    VolumeRestrictions,
    /// Enforces the limit on attached volumes per node.
    NodeVolumeLimits,
    /// Binds PersistentVolumeClaims.
    VolumeBinding,
    /// Checks the zone labels of volumes.
    VolumeZone,
    /// Topology spread constraints.
    PodTopologySpread,
    /// Pod affinity and anti-affinity.
    InterPodAffinity,
    /// Allocates devices for ResourceClaims.
    DynamicResources,
    /// Prefers nodes with balanced CPU and memory usage.
    NodeResourcesBalancedAllocation,
    /// Prefers nodes that already have the pod's images.
    ImageLocality,
    /// Posts the binding.
    DefaultBinder,
    /// Requires the node to declare the features that the pod needs.
    NodeDeclaredFeatures,
}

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

use ExtensionPoint::{Bind, Filter, NormalizeScore, PreFilter, PreScore, QueueSort, Score};

#[doc(hidden)]
pub use crate::aliases::scheduler_plugin_list::*;

/// The default profile, in upstream's order.
///
/// SchedulingGates and DefaultPreemption are not listed: they are implemented in `event_handlers` and
/// `preemption`.
/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/v1/default_plugins.go.
pub const PLUGINS: &[PluginEntry] = &[
    plugin_entry(PluginId::PrioritySort, "PrioritySort", 0, &[QueueSort]),
    plugin_entry(PluginId::NodeUnschedulable, "NodeUnschedulable", 0, &[Filter]),
    plugin_entry(PluginId::NodeName, "NodeName", 0, &[Filter]),
    plugin_entry(
        PluginId::TaintToleration,
        "TaintToleration",
        3,
        &[Filter, PreScore, Score, NormalizeScore],
    ),
    plugin_entry(
        PluginId::NodeAffinity,
        "NodeAffinity",
        2,
        &[PreFilter, Filter, PreScore, Score, NormalizeScore],
    ),
    plugin_entry(PluginId::NodePorts, "NodePorts", 0, &[PreFilter, Filter]),
    plugin_entry(
        PluginId::NodeResourcesFit,
        "NodeResourcesFit",
        1,
        &[PreFilter, Filter, PreScore, Score],
    ),
    plugin_entry(PluginId::VolumeRestrictions, "VolumeRestrictions", 0, &[PreFilter, Filter]),
    plugin_entry(PluginId::NodeVolumeLimits, "NodeVolumeLimits", 0, &[PreFilter, Filter]),
    plugin_entry(
        PluginId::VolumeBinding,
        "VolumeBinding",
        1,
        &[PreFilter, Filter, PreScore, Score],
    ),
    plugin_entry(PluginId::VolumeZone, "VolumeZone", 0, &[PreFilter, Filter]),
    plugin_entry(
        PluginId::PodTopologySpread,
        "PodTopologySpread",
        2,
        &[PreFilter, Filter, PreScore, Score, NormalizeScore],
    ),
    plugin_entry(
        PluginId::InterPodAffinity,
        "InterPodAffinity",
        2,
        &[PreFilter, Filter, PreScore, Score, NormalizeScore],
    ),
    plugin_entry(
        PluginId::DynamicResources,
        "DynamicResources",
        2,
        &[PreFilter, Filter, Score, NormalizeScore],
    ),
    plugin_entry(
        PluginId::NodeResourcesBalancedAllocation,
        "NodeResourcesBalancedAllocation",
        1,
        &[PreScore, Score],
    ),
    plugin_entry(PluginId::ImageLocality, "ImageLocality", 1, &[Score]),
    plugin_entry(PluginId::DefaultBinder, "DefaultBinder", 0, &[Bind]),
    plugin_entry(PluginId::NodeDeclaredFeatures, "NodeDeclaredFeatures", 0, &[PreFilter, Filter]),
];

const fn plugin_entry(
    id: PluginId,
    name: &'static str,
    weight: i64,
    points: &'static [ExtensionPoint],
) -> PluginEntry {
    PluginEntry { id, name, weight, points }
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
        let actual: Vec<_> = PLUGINS.iter().map(|entry| (entry.name, Some(entry.weight))).collect();
        let expected: Vec<_> =
            UPSTREAM.iter().copied().filter(|(_, weight)| weight.is_some()).collect();
        assert_eq!(actual, expected);
    }

    #[test]
    fn plugin_ids_match_their_table_entries() {
        for (index, entry) in PLUGINS.iter().enumerate() {
            assert_eq!(entry.id as usize, index, "{}", entry.name);
            assert_eq!(format!("{:?}", entry.id), entry.name);
            let scores = entry.points.contains(&Score);
            assert_eq!(
                entry.weight > 0,
                scores,
                "{}: a weight if and only if it scores",
                entry.name
            );
        }
    }
}
