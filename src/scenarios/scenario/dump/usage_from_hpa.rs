//! Infers the resource usage of autoscaled pods from their HorizontalPodAutoscaler's status.
//!
//! The total CPU load is divided among the current pods; memory is per pod. Without a measurement, usage
//! equals the autoscaler's target, so the replica count stays stable.
//!
//! Simplified: pods of a new template use the default memory estimate, not the measured amount.

use std::sync::Arc;

use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use super::inferred_container_behavior::InferredBehaviors;
use crate::api::horizontal_pod_autoscaler::{MetricSpec, MetricTarget};
use crate::api::{
    Container, HorizontalPodAutoscaler, Kind, Object, ObjectKey, PodSpec, Quantity, Str, Uid,
    well_known_constants,
};
use crate::kernel::OrderedMap;

/// Fills in each autoscaler's average resource usage and its pods' memory usage.
pub(super) fn infer_usage(objects: &mut [Object], behaviors: &mut InferredBehaviors) {
    let scalable = objects.iter().filter(|object| object.replicas().is_some());
    let targets: OrderedMap<(Kind, ObjectKey), Object> =
        scalable.map(|object| ((object.kind(), object.key()), object.clone())).collect();
    let mut sets: OrderedMap<Uid, Vec<Uid>> = OrderedMap::new();
    for meta in targets.values().map(Object::meta) {
        if let Some(owner) = meta.controller() {
            sets.entry(owner.uid).or_default().push(meta.uid);
        }
    }
    for object in objects {
        let Object::HorizontalPodAutoscaler(scaler) = object else { continue };
        let reference = &scaler.spec.scale_target_ref;
        let key = ObjectKey::new(scaler.metadata.namespace.clone(), reference.name.clone());
        let Some(target) = targets.get(&(reference.kind, key)) else { continue };
        let (Some(spec), scaler) = (target.pod_spec(), Arc::make_mut(scaler)) else { continue };
        if scaler.status.current_replicas == 0 {
            scaler.status.current_replicas = target.replicas().unwrap_or_default();
        }
        let uid = target.meta().uid;
        let owners: Vec<Uid> = sets.get(&uid).into_iter().flatten().copied().chain([uid]).collect();
        for metric in scaler.spec.metrics.clone() {
            let Some(metric) = HpaResourceMetric::from_spec(&metric, spec) else { continue };
            let Some(average) = metric.ensure_average_value(scaler) else { continue };
            for (container, bytes) in
                metric.containers.iter().zip(metric.split_memory(average.value()))
            {
                for owner in &owners {
                    let behavior = behaviors.entry((*owner, container.name.clone())).or_default();
                    if *metric.resource == well_known_constants::CPU {
                        behavior.idle_cpu_milli = Some(0);
                    } else {
                        behavior.memory.get_or_insert(bytes);
                    }
                }
            }
        }
    }
}

/// A CPU or memory metric of a HorizontalPodAutoscaler.
struct HpaResourceMetric<'a> {
    resource: &'a Str,
    /// `None` if the metric covers the whole pod.
    container_name: Option<&'a Str>,
    containers: Vec<&'a Container>,
    target: &'a MetricTarget,
}

impl<'a> HpaResourceMetric<'a> {
    fn from_spec(metric: &'a MetricSpec, pod: &'a PodSpec) -> Option<HpaResourceMetric<'a>> {
        let per_pod = metric.resource.as_ref().map(|source| (&source.name, None, &source.target));
        let per_container = metric.container_resource.as_ref();
        let per_container =
            per_container.map(|source| (&source.name, Some(&source.container), &source.target));
        let (resource, container_name, target) = per_pod.or(per_container)?;
        let sidecars =
            pod.init_containers.iter().filter(|container| container.restart_policy.is_some());
        let all = pod.containers.iter().chain(sidecars);
        let containers = all
            .filter(|container| container_name.is_none_or(|name| *name == container.name))
            .collect();
        let is_known = [well_known_constants::CPU, well_known_constants::MEMORY].contains(resource);
        is_known.then_some(HpaResourceMetric { resource, container_name, containers, target })
    }

    /// A container's request, in milli-units.
    fn requested_millis(&self, container: &Container) -> i128 {
        let resources = &container.resources;
        let amount = resources.requests.get(self.resource).or(resources.limits.get(self.resource));
        amount.map_or(0, |amount| amount.milli_value().max(0).into())
    }

    /// Returns the average usage per pod, and adds it to the status if it is missing.
    fn ensure_average_value(&self, scaler: &mut HorizontalPodAutoscaler) -> Option<Quantity> {
        let (kind, field) = match self.container_name {
            Some(_) => ("ContainerResource", "containerResource"),
            None => ("Resource", "resource"),
        };
        let matches = |entry: &Json| {
            entry[field]["name"] == self.resource.as_str()
                && entry[field]["container"].as_str() == self.container_name.map(Str::as_str)
        };
        let all = &mut scaler.status.current_metrics;
        let current =
            all.iter().find(|entry| matches(entry)).map(|entry| entry[field]["current"].clone());
        let current = current.unwrap_or_default();
        if let Ok(average) = Quantity::deserialize(&current["averageValue"]) {
            return Some(average);
        }
        let target = self.target.average_utilization.map(i64::from);
        let percent = current["averageUtilization"].as_i64().or(target);
        let requested: i128 =
            self.containers.iter().map(|container| self.requested_millis(container)).sum();
        let milli = percent
            .and_then(|percent| i64::try_from(requested.checked_mul(percent.into())? / 100).ok());
        let average = milli.map(Quantity::from_milli).or(self.target.average_value)?;
        let mut status =
            json!({"name": self.resource.as_str(), "current": {"averageValue": average}});
        if let Some(percent) = percent {
            status["current"]["averageUtilization"] = percent.into();
        }
        if let Some(name) = self.container_name {
            status["container"] = name.as_str().into();
        }
        all.retain(|entry| !matches(entry));
        all.push(json!({"type": kind, field: status}));
        Some(average)
    }

    /// Distributes a pod's memory usage among its containers according to their requests, without exceeding
    /// their limits.
    fn split_memory(&self, bytes: i64) -> Vec<u64> {
        let limit = |container: &Container| {
            container
                .resources
                .limits
                .get(&well_known_constants::MEMORY)
                .map_or(i64::MAX, Quantity::value)
        };
        let weight = |container: &Container| self.requested_millis(container).max(1);
        let all: i128 = self.containers.iter().map(|container| weight(container)).sum();
        let share = |container: &&Container| {
            let share = i64::try_from(i128::from(bytes) * weight(container) / all).unwrap_or(bytes);
            share.min(limit(container))
        };
        let mut shares: Vec<i64> = self.containers.iter().map(share).collect();
        let mut rest = shares.iter().fold(bytes, |rest, share| rest.saturating_sub(*share));
        for (share, container) in shares.iter_mut().zip(&self.containers) {
            let more = rest.min(limit(container).saturating_sub(*share)).max(0);
            (*share, rest) = (*share + more, rest - more);
        }
        shares.into_iter().map(|share| u64::try_from(share).unwrap_or(0)).collect()
    }
}
