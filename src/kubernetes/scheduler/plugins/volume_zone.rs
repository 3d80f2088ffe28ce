//! `VolumeZone`: restricts a pod to the zone that its volumes are labeled with.
//!
//! Newer volumes use `nodeAffinity`, which `VolumeBinding` checks.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumezone/volume_zone.go.

use crate::api::Str;
use crate::api::well_known_constants::{LABEL_REGION, LABEL_ZONE};
use crate::cluster_events::ClusterEvent;
use crate::cluster_snapshot::Snapshot;
use crate::fit_error::{FilterReason, FilterRejection};
use crate::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::node_info::{NodeInfo, PodInfo};
use crate::volume_binder::claim_names;

const ZONE_CONFLICT: &str = "node(s) had no available volume zone";

/// The topology labels, each paired with the deprecated label that older volumes still use.
const LABELS: [(Str, &str); 2] = [
    (LABEL_ZONE, "failure-domain.beta.kubernetes.io/zone"),
    (LABEL_REGION, "failure-domain.beta.kubernetes.io/region"),
];

/// Separates the zones of a multi-zone volume.
const SEPARATOR: &str = "__";

#[derive(Clone, Copy, Debug, Default)]
pub struct VolumeZone;

impl FilterPlugin for VolumeZone {
    /// The required node labels and their allowed values.
    type State = Vec<(Str, Str)>;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        if claim_names(&info.pod).next().is_none() {
            return PreFiltered::Skip;
        }
        let labels = snapshot.claims.volumes_of(&info.pod).map(|volume| &volume.metadata.labels);
        let zones = labels.flat_map(|labels| {
            LABELS.into_iter().filter_map(|(key, old)| {
                let value = labels.get(&key).or_else(|| labels.get(old))?.clone();
                Some((key, value))
            })
        });
        let zones: Vec<(Str, Str)> = zones.collect();
        if zones.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(zones) }
    }

    fn filter(
        &self,
        zones: &Self::State,
        _: &PodInfo,
        info: &NodeInfo,
    ) -> Result<(), FilterRejection> {
        let fits = |(key, values): &(Str, Str)| {
            let label = info.labels().and_then(|labels| labels.get(key));
            label.is_some_and(|label| values.split(SEPARATOR).any(|value| label == value))
        };
        // A node without zone or region labels always passes.
        let has_zone = info.labels().is_some_and(|labels| {
            [LABEL_ZONE, LABEL_REGION].iter().any(|key| labels.get(key).is_some())
        });
        if !has_zone || zones.iter().all(fits) {
            return Ok(());
        }
        Err(FilterRejection::unresolvable(PluginId::VolumeZone, FilterReason::Plain(ZONE_CONFLICT)))
    }

    fn is_registered_for(event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Node { .. } | ClusterEvent::Storage(_))
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Storage(_) | ClusterEvent::Node { .. })
    }
}
