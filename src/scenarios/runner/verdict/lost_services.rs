//! Makes a verdict inconclusive if a Service of a cluster dump is lost, and the dump does not show who needs it.

use crate::api::service::{EndpointSlice, SERVICE_NAME_LABEL, ServicePort};
use crate::api::{IntOrString, Kind, ObjectKey, Pod, Resource as _, Service};
use crate::final_health::dump_baseline::{had_endpoints, is_serving};
use crate::kernel::OrderedSet;
use crate::run::Run;
use crate::simulation_texts::LocalizedText;

use super::check::{Check, CheckContext, Finding};
use super::{Assumption, Untested};

pub(super) const SCENARIO_CHECK: Check = Check { name: "lost-services", find: assume_harmless };
pub(super) const MANIFEST_CHECK: Check = Check { name: "lost-services", find: make_inconclusive };

const SERVICE_LOST: LocalizedText = LocalizedText {
    tr: "{object} silindi, bir portunu yitirdi ya da hazır podu kalmadı; onu hangi programların çağırdığı dökümden anlaşılmıyor",
    en: "{object} was deleted, lost a port or was left without a ready pod, and the dump does not show which programs call it",
};

/// Whether one of the pods declares the target of a Service's port.
fn declare_target(pods: &[&Pod], port: &ServicePort) -> bool {
    let containers = pods.iter().flat_map(|pod| pod.spec.containers.iter());
    containers.flat_map(|container| &container.ports).any(|declared| match &port.target_port {
        Some(IntOrString::String(name)) => declared.name == *name,
        Some(IntOrString::Int(number)) => declared.container_port == *number,
        None => declared.container_port == port.port,
    })
}

/// The Services of the cluster dump that have since been deleted, lost a port, or lost all ready pods.
fn lost_services(run: &Run) -> Vec<ObjectKey> {
    let (Some(dump), Some(seen)) = (&run.plan().cluster.snapshot, run.seen()) else {
        return Vec::new();
    };
    // The slices spare a search through the pods for each healthy Service.
    let slices = seen
        .model
        .of::<EndpointSlice>()
        .filter(|slice| slice.endpoints.iter().any(|endpoint| endpoint.conditions.serving));
    let served = slices.filter_map(|slice| {
        let name = slice.metadata.labels.get(&SERVICE_NAME_LABEL)?;
        Some(ObjectKey::new(&slice.metadata.namespace, name))
    });
    let served: OrderedSet<ObjectKey> = served.collect();
    let is_lost = |old: &Service| {
        let key = old.metadata.key();
        let Some(new) = seen.model.get(Kind::Service, &key).and_then(Service::of) else {
            return true;
        };
        let is_kept = |old: &ServicePort| {
            // The callers of a headless Service connect to the target port themselves.
            new.spec.ports.iter().any(|port| {
                (port.port, &port.protocol) == (old.port, &old.protocol)
                    && (port.target_port == old.target_port
                        || !new.spec.is_headless()
                            && declare_target(&seen.model.pods_of(Kind::Service, &key), port))
            })
        };
        !old.spec.ports.iter().all(is_kept)
            || !served.contains(&key)
                && !old.spec.selector.is_empty()
                && !seen.model.pods_of(Kind::Service, &key).into_iter().any(is_serving)
                && had_endpoints(old, dump)
    };
    let lost = dump.objects.iter().filter_map(Service::of).filter(|old| is_lost(old));
    lost.map(|service| service.metadata.key()).collect()
}

fn assume_harmless(cx: &CheckContext<'_>) -> Vec<Finding> {
    let lost = lost_services(cx.run);
    if lost.is_empty() {
        return Vec::new();
    }
    vec![Finding::LeadingAssumption(Assumption::LostServicesAreUnused(lost))]
}

fn make_inconclusive(cx: &CheckContext<'_>) -> Vec<Finding> {
    let describe =
        |key: &ObjectKey| Untested::of_object("not-in-dump", SERVICE_LOST, Kind::Service, key);
    lost_services(cx.run).iter().map(describe).map(Finding::untested).collect()
}
