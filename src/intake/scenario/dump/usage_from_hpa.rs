//! What the pods of autoscaled workloads use, from the status of their HorizontalPodAutoscalers.
//!
//! CPU is work: the engine reads it from that status and divides it among however many pods there are. Memory
//! stays with each pod. Where the dump has no measurement, the pods use what the autoscaler aims at, so it
//! keeps the number of replicas.
//!
//! Simplified: the pods of a new template hold the usual guess of memory, not the measured amount.

use std::sync::Arc;

use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use super::inferred_container_behavior::Habits;
use crate::api::horizontal_pod_autoscaler::{MetricSpec, MetricTarget};
use crate::api::{
    Container, HorizontalPodAutoscaler, Kind, Object, ObjectKey, PodSpec, Quantity, Str, Uid,
    well_known_constants,
};
use crate::kernel::OrderedMap;

/// Gives every autoscaler an average value for each of its resource metrics, and its pods their memory.
pub(super) fn settle(objects: &mut [Object], habits: &mut Habits) {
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
        let named = &scaler.spec.scale_target_ref;
        let key = ObjectKey::new(scaler.metadata.namespace.clone(), named.name.clone());
        let Some(target) = targets.get(&(named.kind, key)) else { continue };
        let (Some(spec), scaler) = (target.pod_spec(), Arc::make_mut(scaler)) else { continue };
        if scaler.status.current_replicas == 0 {
            scaler.status.current_replicas = target.replicas().unwrap_or_default();
        }
        let uid = target.meta().uid;
        let owners: Vec<Uid> = sets.get(&uid).into_iter().flatten().copied().chain([uid]).collect();
        for metric in scaler.spec.metrics.clone() {
            let Some(metric) = Metric::of(&metric, spec) else { continue };
            let Some(average) = metric.settle(scaler) else { continue };
            for (container, bytes) in metric.containers.iter().zip(metric.split(average.value())) {
                for owner in &owners {
                    let habit = habits.entry((*owner, container.name.clone())).or_default();
                    if *metric.resource == well_known_constants::CPU {
                        habit.idle_cpu_milli = Some(0);
                    } else {
                        habit.memory.get_or_insert(bytes);
                    }
                }
            }
        }
    }
}

/// A metric of CPU or memory.
struct Metric<'a> {
    resource: &'a Str,
    /// The one container that it measures, if it is not the whole pod.
    only: Option<&'a Str>,
    containers: Vec<&'a Container>,
    target: &'a MetricTarget,
}

impl<'a> Metric<'a> {
    fn of(metric: &'a MetricSpec, pod: &'a PodSpec) -> Option<Metric<'a>> {
        let of_pod = metric.resource.as_ref().map(|own| (&own.name, None, &own.target));
        let of_one = metric.container_resource.as_ref();
        let of_one = of_one.map(|own| (&own.name, Some(&own.container), &own.target));
        let (resource, only, target) = of_pod.or(of_one)?;
        let sidecars = pod.init_containers.iter().filter(|own| own.restart_policy.is_some());
        let all = pod.containers.iter().chain(sidecars);
        let containers = all.filter(|own| only.is_none_or(|name| *name == own.name)).collect();
        let is_known = [well_known_constants::CPU, well_known_constants::MEMORY].contains(resource);
        is_known.then_some(Metric { resource, only, containers, target })
    }

    /// What a container requests \[thousandths\].
    fn request(&self, container: &Container) -> i128 {
        let resources = &container.resources;
        let amount = resources.requests.get(self.resource).or(resources.limits.get(self.resource));
        amount.map_or(0, |own| own.milli_value().max(0).into())
    }

    /// The average use of a pod, which is written into the status where that lacks it.
    fn settle(&self, scaler: &mut HorizontalPodAutoscaler) -> Option<Quantity> {
        let (kind, field) = match self.only {
            Some(_) => ("ContainerResource", "containerResource"),
            None => ("Resource", "resource"),
        };
        let is_it = |own: &Json| {
            own[field]["name"] == self.resource.as_str()
                && own[field]["container"].as_str() == self.only.map(Str::as_str)
        };
        let all = &mut scaler.status.current_metrics;
        let current = all.iter().find(|own| is_it(own)).map(|own| own[field]["current"].clone());
        let current = current.unwrap_or_default();
        if let Ok(average) = Quantity::deserialize(&current["averageValue"]) {
            return Some(average);
        }
        let aimed_at = self.target.average_utilization.map(i64::from);
        let percent = current["averageUtilization"].as_i64().or(aimed_at);
        let requested: i128 = self.containers.iter().map(|own| self.request(own)).sum();
        let milli =
            percent.and_then(|own| i64::try_from(requested.checked_mul(own.into())? / 100).ok());
        let average = milli.map(Quantity::from_milli).or(self.target.average_value)?;
        let mut shown =
            json!({"name": self.resource.as_str(), "current": {"averageValue": average}});
        if let Some(percent) = percent {
            shown["current"]["averageUtilization"] = percent.into();
        }
        if let Some(name) = self.only {
            shown["container"] = name.as_str().into();
        }
        all.retain(|own| !is_it(own));
        all.push(json!({"type": kind, field: shown}));
        Some(average)
    }

    /// Divides a pod's memory among the containers: by their requests, and within their limits.
    fn split(&self, bytes: i64) -> Vec<u64> {
        let limit = |own: &Container| {
            own.resources
                .limits
                .get(&well_known_constants::MEMORY)
                .map_or(i64::MAX, Quantity::value)
        };
        let weight = |own: &Container| self.request(own).max(1);
        let all: i128 = self.containers.iter().map(|own| weight(own)).sum();
        let share = |own: &&Container| {
            let share = i64::try_from(i128::from(bytes) * weight(own) / all).unwrap_or(bytes);
            share.min(limit(own))
        };
        let mut shares: Vec<i64> = self.containers.iter().map(share).collect();
        let mut rest = shares.iter().fold(bytes, |rest, share| rest.saturating_sub(*share));
        for (share, own) in shares.iter_mut().zip(&self.containers) {
            let more = rest.min(limit(own).saturating_sub(*share)).max(0);
            (*share, rest) = (*share + more, rest - more);
        }
        shares.into_iter().map(|share| u64::try_from(share).unwrap_or(0)).collect()
    }
}
