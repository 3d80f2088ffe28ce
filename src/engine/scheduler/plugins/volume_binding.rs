//! `VolumeBinding`: keeps a pod pending until its claims exist and are bound, and filters nodes by
//! access to the volumes. `WaitForFirstConsumer` claims get volumes at the pod's node if their
//! driver has capacity there; nodes with the most free capacity are preferred.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/volume_binding.go.

use crate::scheduler::cluster_events::ClusterEvent;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{
    FilterPlugin, MAX_NODE_SCORE, PluginId, PreFiltered, ScorePlugin,
};
use crate::scheduler::node_info::{NodeId, NodeInfo, PodInfo};
use crate::scheduler::volume_binder::{Obstacle, Wishes, claimed};

/// A claim that no volume can be found for before the pod has a node.
const UNBOUND: &str = "pod has unbound immediate PersistentVolumeClaims";

/// The volume of a claim lies where this machine does not reach it.
const FAR_AWAY: &str = "node(s) didn't match PersistentVolume's node affinity";

/// A claim would get no volume here.
const NO_VOLUME: &str = "node(s) didn't find available persistent volumes to bind";

/// The driver has no room for a new volume near this machine.
const NO_ROOM: &str = "node(s) did not have enough free storage";

/// A claim had a volume, and it is gone.
const GONE: &str = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";

/// The plugin.
#[derive(Clone, Copy, Debug, Default)]
pub struct VolumeBinding;

fn refused(reason: Reason) -> Rejection {
    Rejection::unresolvable(PluginId::VolumeBinding, reason)
}

impl FilterPlugin for VolumeBinding {
    /// Volumes that not every node can reach, and claims without one.
    type State = Wishes;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        if claimed(&info.pod).next().is_none() {
            return PreFiltered::Skip;
        }
        let why = match snapshot.claims.wishes(&info.pod) {
            Ok(mut wishes) => {
                wishes.bound.retain(|own| own.spec.node_affinity.is_some());
                let free =
                    wishes.bound.is_empty() && wishes.waiting.is_empty() && !wishes.misses_volume;
                return if free { PreFiltered::Skip } else { PreFiltered::Ready(wishes) };
            }
            Err(Obstacle::Unbound) => Reason::Plain(UNBOUND),
            Err(Obstacle::Missing(name)) => {
                Reason::Text(format!("persistentvolumeclaim \"{name}\" not found").into())
            }
            Err(Obstacle::Awaited(name)) => Reason::Text(
                format!(
                    "waiting for ephemeral volume controller to create the \
                     persistentvolumeclaim \"{name}\""
                )
                .into(),
            ),
            Err(Obstacle::Foreign(name)) => Reason::Text(info.pod.foreign_claim(&name).into()),
            Err(Obstacle::Leaving(name)) => {
                Reason::Text(format!("persistentvolumeclaim \"{name}\" is being deleted").into())
            }
            Err(Obstacle::Lost(name, volume)) => Reason::Text(
                format!(
                    "persistentvolumeclaim \"{name}\" bound to non-existent persistentvolume \
                     \"{volume}\""
                )
                .into(),
            ),
        };
        PreFiltered::Rejected(refused(why))
    }

    fn filter(&self, wishes: &Self::State, _: &PodInfo, info: &NodeInfo) -> Result<(), Rejection> {
        let Some(node) = &info.node else { return Err(refused(Reason::Plain(NO_VOLUME))) };
        let meta = &node.metadata;
        let is_near = wishes.are_near(&meta.name, &meta.labels);
        let choices = wishes.choose(&meta.name, &meta.labels);
        let has_room = choices.as_ref().is_none_or(|own| wishes.have_room(own, &meta.labels));
        // Source: binder.go `FindPodVolumes`.
        let reason = match (is_near, choices.is_some(), wishes.misses_volume) {
            (true, true, false) if has_room => return Ok(()),
            (true, true, false) => Reason::Plain(NO_ROOM),
            (false, true, _) => Reason::Plain(FAR_AWAY),
            (false, false, _) => Reason::Several(&[FAR_AWAY, NO_VOLUME]),
            (true, false, false) => Reason::Plain(NO_VOLUME),
            (true, false, true) => Reason::Several(&[NO_VOLUME, GONE]),
            (true, true, true) => Reason::Plain(GONE),
        };
        Err(refused(reason))
    }

    fn hint(&self, info: &PodInfo, event: &ClusterEvent) -> bool {
        match event {
            ClusterEvent::Storage(Some(key)) => {
                key.namespace == info.pod.metadata.namespace
                    && claimed(&info.pod).any(|name| name == key.name)
            }
            ClusterEvent::Storage(None) | ClusterEvent::Node { .. } => true,
            ClusterEvent::NodeDeleted(_)
            | ClusterEvent::Devices
            | ClusterEvent::PodAdded(_)
            | ClusterEvent::PodChanged { .. }
            | ClusterEvent::PodDeleted(_)
            | ClusterEvent::PodScaledDown => false,
        }
    }
}

impl ScorePlugin for VolumeBinding {
    type State = Wishes;

    fn pre_score(&self, info: &PodInfo, _: &[NodeId], snapshot: &mut Snapshot) -> Option<Wishes> {
        claimed(&info.pod).next()?;
        snapshot.claims.wishes(&info.pod).ok().filter(Wishes::can_be_weighed)
    }

    /// The part that stays free, as a mean over the classes.
    ///
    /// Source: scorer.go `buildScorerFunction`; the default shape is in
    /// kubernetes/kubernetes:pkg/scheduler/apis/config/v1/defaults.go `SetDefaults_VolumeBindingArgs`.
    fn score(&self, wishes: &Wishes, node: &NodeInfo, _: &Snapshot) -> i64 {
        let Some(labels) = node.labels() else { return 0 };
        let free = |(asked, there): &(i64, i64)| {
            let used = asked.saturating_mul(MAX_NODE_SCORE).checked_div(*there);
            used.map_or(0, |used| (MAX_NODE_SCORE - used).max(0))
        };
        let classes = wishes.use_by_class(&node.name, labels);
        let (sum, count) =
            classes.values().fold((0, 0), |(sum, count), own| (sum + free(own), count + 1));
        if count == 0 { 0 } else { (2 * sum + count) / (2 * count) }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::api::{
        Labels, Node, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass,
    };

    fn read<T: serde::de::DeserializeOwned>(json: serde_json::Value) -> T {
        serde_json::from_value(json).expect("an object")
    }

    fn pod() -> PodInfo {
        let pod: Pod = read(serde_json::json!({
            "metadata": {"namespace": "default"},
            "spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "disk"}}]},
        }));
        PodInfo::of(Arc::new(pod))
    }

    #[test]
    fn a_pod_waits_for_its_claim_and_for_its_volume() {
        let info = pod();
        let mut snapshot = Snapshot::default();
        let why = |snapshot: &mut Snapshot| match VolumeBinding.pre_filter(&info, snapshot) {
            PreFiltered::Rejected(refusal) => refusal.reason.texts().join(""),
            PreFiltered::Skip | PreFiltered::Ready(_) | PreFiltered::Only(..) => String::new(),
        };
        assert_eq!(why(&mut snapshot), "persistentvolumeclaim \"disk\" not found");
        let key = ObjectKey::new("default", "disk");
        assert!(VolumeBinding.hint(&info, &ClusterEvent::Storage(Some(key.clone()))));
        let other = ObjectKey::new("default", "other");
        assert!(!VolumeBinding.hint(&info, &ClusterEvent::Storage(Some(other))));

        let mut claim: PersistentVolumeClaim = read(serde_json::json!({
            "spec": {"storageClassName": "", "resources": {"requests": {"storage": "1Gi"}}},
        }));
        snapshot.claims.set_claim(key.clone(), Some(Arc::new(claim.clone())));
        assert_eq!(why(&mut snapshot), UNBOUND);
        claim.spec.volume_name = "disk-1".into();
        claim.status.phase = "Bound".into();
        snapshot.claims.set_claim(key, Some(Arc::new(claim)));
        assert_eq!(why(&mut snapshot), "");
    }

    #[test]
    fn a_claim_that_waits_gets_a_near_volume_or_a_new_one_where_its_class_allows() {
        let info = pod();
        let class = |topologies: serde_json::Value, provisioner: &str| -> StorageClass {
            read(serde_json::json!({
                "metadata": {"name": "zonal"}, "provisioner": provisioner,
                "volumeBindingMode": "WaitForFirstConsumer", "allowedTopologies": topologies,
            }))
        };
        let claim: PersistentVolumeClaim = read(serde_json::json!({
            "metadata": {"namespace": "default", "name": "disk"},
            "spec": {"storageClassName": "zonal", "resources": {"requests": {"storage": "1Gi"}}},
        }));
        let zone = |name: &str| {
            let expression = serde_json::json!({"key": "zone", "operator": "In", "values": [name]});
            serde_json::json!({"matchExpressions": [expression]})
        };
        let volume: PersistentVolume = read(serde_json::json!({
            "metadata": {"name": "v"},
            "spec": {"capacity": {"storage": "5Gi"}, "storageClassName": "zonal",
                "nodeAffinity": {"required": {"nodeSelectorTerms": [zone("b")]}}},
            "status": {"phase": "Available"},
        }));
        let only_a = serde_json::json!([
            {"matchLabelExpressions": [{"key": "zone", "values": ["a"]}]},
        ]);
        let fits = |class: StorageClass, zone: &str| {
            let mut snapshot = Snapshot::default();
            snapshot.claims.set_claim(claim.metadata.key(), Some(Arc::new(claim.clone())));
            snapshot.claims.set_volume(&"v".into(), Some(Arc::new(volume.clone())));
            snapshot.claims.set_class(&"zonal".into(), Some(Arc::new(class)));
            let PreFiltered::Ready(wishes) = VolumeBinding.pre_filter(&info, &mut snapshot) else {
                panic!("there is something to look at");
            };
            let mut node = Node::default();
            node.metadata.labels = Labels::default().with("zone", zone);
            let mut place = NodeInfo::named(NodeId(0), "n".into());
            place.set_node(Arc::new(node));
            VolumeBinding.filter(&wishes, &info, &place).is_ok()
        };
        let (disk, nobody) = ("disk.example.com", "kubernetes.io/no-provisioner");
        let told = ["a", "b", "c"].map(|zone| fits(class(only_a.clone(), disk), zone));
        assert_eq!(told, [true, true, false]);
        let told = ["a", "b"].map(|zone| fits(class(serde_json::json!([]), nobody), zone));
        assert_eq!(told, [false, true]);
    }
}
