//! `VolumeZone`: restricts a pod to the zone that its volumes are labeled with.
//!
//! Volumes of today say it in `nodeAffinity`, which is `VolumeBinding`'s.
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumezone/volume_zone.go.

use crate::api::Str;
use crate::api::well_known_constants::{LABEL_REGION, LABEL_ZONE};
use crate::scheduler::cluster_events::ClusterEvent;
use crate::scheduler::cluster_snapshot::Snapshot;
use crate::scheduler::fit_error::{Reason, Rejection};
use crate::scheduler::framework::{FilterPlugin, PluginId, PreFiltered};
use crate::scheduler::node_info::{NodeInfo, PodInfo};
use crate::scheduler::volume_binder::claimed;

/// The volume is in another zone.
const ELSEWHERE: &str = "node(s) had no available volume zone";

/// The labels, each with its deprecated name, which older volumes still carry.
const LABELS: [(Str, &str); 2] = [
    (LABEL_ZONE, "failure-domain.beta.kubernetes.io/zone"),
    (LABEL_REGION, "failure-domain.beta.kubernetes.io/region"),
];

/// Between the zones of a volume that is in several.
const SEPARATOR: &str = "__";

/// The plugin.
#[derive(Clone, Copy, Debug, Default)]
pub struct VolumeZone;

impl FilterPlugin for VolumeZone {
    /// Labels that the node must have, each with the values that will do.
    type State = Vec<(Str, Str)>;

    fn pre_filter(&self, info: &PodInfo, snapshot: &mut Snapshot) -> PreFiltered<Self::State> {
        if claimed(&info.pod).next().is_none() {
            return PreFiltered::Skip;
        }
        let labels = snapshot.claims.volumes_of(&info.pod).map(|own| &own.metadata.labels);
        let places = labels.flat_map(|labels| {
            LABELS.into_iter().filter_map(|(key, old)| {
                let value = labels.get(&key).or_else(|| labels.get(old))?.clone();
                Some((key, value))
            })
        });
        let places: Vec<(Str, Str)> = places.collect();
        if places.is_empty() { PreFiltered::Skip } else { PreFiltered::Ready(places) }
    }

    fn filter(&self, places: &Self::State, _: &PodInfo, info: &NodeInfo) -> Result<(), Rejection> {
        let fits = |(key, values): &(Str, Str)| {
            let own = info.labels().and_then(|labels| labels.get(key));
            own.is_some_and(|own| values.split(SEPARATOR).any(|value| own == value))
        };
        // Machines that tell no zone at all are one place.
        let tells = info.labels().is_some_and(|labels| {
            [LABEL_ZONE, LABEL_REGION].iter().any(|key| labels.get(key).is_some())
        });
        if !tells || places.iter().all(fits) {
            return Ok(());
        }
        Err(Rejection::unresolvable(PluginId::VolumeZone, Reason::Plain(ELSEWHERE)))
    }

    fn hint(&self, _: &PodInfo, event: &ClusterEvent) -> bool {
        matches!(event, ClusterEvent::Storage(_) | ClusterEvent::Node { .. })
    }
}
