//! Derives each workload's total CPU load from the autoscaler metrics in a snapshot.

use serde::Deserialize as _;
use serde_json::Value;

use crate::api::{
    Container, HorizontalPodAutoscaler, Kind, Object, ObjectKey, Quantity, Resource as _, Str,
    well_known_constants,
};
use crate::kernel::OrderedMap;
use crate::metrics_server::{ContainerLoad, WorkloadLoad};

/// The load of each workload that an autoscaler has measured.
pub(super) fn workload_loads(objects: &[Object]) -> Vec<WorkloadLoad> {
    let scalable = objects.iter().filter(|object| object.replicas().is_some());
    let scalable: OrderedMap<(Kind, ObjectKey), &Object> =
        scalable.map(|object| ((object.kind(), object.key()), object)).collect();
    let scalers = objects.iter().filter_map(HorizontalPodAutoscaler::of);
    let loads = scalers.filter_map(|scaler| {
        let target = &scaler.spec.scale_target_ref;
        let key = ObjectKey::new(scaler.metadata.namespace.clone(), target.name.clone());
        let workload = scalable.get(&(target.kind, key.clone()))?;
        let containers = container_loads(scaler, &workload.pod_spec()?.containers);
        Some(WorkloadLoad { kind: target.kind, key, containers })
    });
    loads.collect()
}

/// Assigns each per-container metric to its container. The pod's remaining usage is assigned to the first
/// container without such a metric.
fn container_loads(
    scaler: &HorizontalPodAutoscaler,
    containers: &[Container],
) -> Vec<ContainerLoad> {
    let replicas = u64::try_from(scaler.status.current_replicas).unwrap_or(0);
    let measured = |source: &'static str| {
        let metrics = scaler.status.current_metrics.iter().map(move |metric| &metric[source]);
        metrics.filter(|metric| metric["name"] == "cpu").filter_map(move |metric: &Value| {
            let average = Quantity::deserialize(&metric["current"]["averageValue"]).ok()?;
            let total = u64::try_from(average.milli_value()).ok()?.saturating_mul(replicas);
            Some((Str::from(metric["container"].as_str().unwrap_or_default()), total))
        })
    };
    let limit = |container: &Container| {
        let limit = container.resources.limits.get(&well_known_constants::CPU);
        let limit = limit.and_then(|cpu| u64::try_from(cpu.milli_value()).ok());
        limit.filter(|milli| *milli > 0).unwrap_or(u64::MAX)
    };
    let mut loads: Vec<ContainerLoad> = measured("containerResource")
        .filter_map(|(name, total_milli)| {
            let limit_milli = limit(containers.iter().find(|container| container.name == name)?);
            Some(ContainerLoad { name, total_milli, limit_milli })
        })
        .collect();
    let others: Vec<&Container> = containers
        .iter()
        .filter(|container| loads.iter().all(|load| load.name != container.name))
        .collect();
    if let (Some((_, total)), Some(first)) = (measured("resource").next(), others.first()) {
        let total_milli =
            loads.iter().fold(total, |rest, load| rest.saturating_sub(load.total_milli));
        let limit_milli =
            others.iter().map(|container| limit(container)).fold(0, u64::saturating_add);
        loads.push(ContainerLoad { name: first.name.clone(), total_milli, limit_milli });
    }
    loads
}
