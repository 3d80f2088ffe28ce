//! Makes a run without expectations inconclusive if a `NoExecute` taint keeps evicting a workload's pods.
//!
//! The scheduler ignores `tolerationSeconds`, so it may place the replacement of an evicted pod under the same
//! taint again. Most of the time such a workload looks healthy.

use crate::api::{ObjectKey, Pod};
use crate::controllers::taint_eviction::{TolerationTime, no_execute_taints, toleration_time};
use crate::final_health::pod_faults::node_of;
use crate::final_health::root_owner;
use crate::kernel::OrderedSet;
use crate::simulation_texts::LocalizedText;

use super::Untested;
use super::check::{Check, CheckContext, Finding};

pub(super) const CHECK: Check = Check { name: "eviction-loops", find };

const EVICTION_LOOP: LocalizedText = LocalizedText {
    tr: "{object}: bir NoExecute lekesi podunu tahliye etti; yeni pod da aynı lekeyi taşıyan bir düğüme yerleşti ve tolerationSeconds dolunca o da tahliye edilecek. Düğüme bir de NoSchedule lekesi ekleyin ya da tolerationSeconds alanını kaldırın",
    en: "{object}: a NoExecute taint evicted its pod, and the replacement is on a node with the same taint, so it will be evicted too after tolerationSeconds. Add a NoSchedule taint to the node, or remove tolerationSeconds",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let (model, evictions) = (&observation.model, &observation.outcomes.taint_evictions);
    let will_be_evicted = |pod: &Pod| {
        let taints = node_of(pod, model).map(|node| no_execute_taints(&node.spec.taints));
        let time = toleration_time(&taints.unwrap_or_default(), &pod.spec.tolerations);
        time != TolerationTime::Forever && !pod.is_terminal()
    };
    let workloads: OrderedSet<(_, ObjectKey)> = (model.of::<Pod>())
        .filter(|pod| evictions.was_put_back(pod) && will_be_evicted(pod))
        .map(|pod| root_owner(pod, model))
        .collect();
    let loops = workloads
        .iter()
        .map(|(kind, key)| Untested::of_object("eviction-loop", EVICTION_LOOP, *kind, key));
    loops.map(Finding::untested).collect()
}
