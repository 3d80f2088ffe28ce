//! The replica proposal from a CPU or memory metric, or the reason why there is none.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `computeReplicasForMetric`
//! `computeStatusForResourceMetricGeneric`, metrics/client.go `GetResourceMetric`.

use serde_json::{Value, json};

use crate::api::horizontal_pod_autoscaler::{MetricSpec, MetricTarget};
use crate::api::quantity::Format;
use crate::api::well_known_constants::{CPU, MEMORY};
use crate::api::{ObjectKey, Quantity, Str};

use super::desired_replicas::Target;
use super::replica_calculator::{self, Metrics, PodMetric, Proposal};

/// CPU or memory of whole pods, or of one container in each.
#[derive(Clone, Copy, Debug)]
pub(super) struct Source<'a> {
    resource: &'a Str,
    container: Option<&'a Str>,
    target: &'a MetricTarget,
}

/// What a metric says.
#[derive(Clone, Debug)]
pub(super) struct Reading {
    /// So many replicas.
    pub(super) replicas: i32,
    /// How Events and conditions call the metric.
    pub(super) name: Str,
    /// Its entry in `status.currentMetrics`.
    pub(super) status: Value,
}

/// Why a metric says nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    /// Reason of the condition and of the Event.
    pub(super) reason: Str,
    /// The sentence of both.
    pub(super) why: Str,
    /// The same with the name of the metric.
    pub(super) whole: String,
}

impl<'a> Source<'a> {
    /// What `spec` looks at, if pods are measured for it.
    pub(super) fn of(spec: &'a MetricSpec) -> Option<Self> {
        if spec.kind == "ContainerResource" {
            let own = spec.container_resource.as_ref()?;
            let container = Some(&own.container);
            return Some(Source { resource: &own.name, container, target: &own.target });
        }
        let own = spec.resource.as_ref().filter(|_| spec.kind == "Resource")?;
        Some(Source { resource: &own.name, container: None, target: &own.target })
    }

    /// What it says of a target.
    pub(super) fn propose(&self, of: &Target<'_>) -> Result<Reading, Failure> {
        let Source { resource, container, target } = *self;
        let scene = &of.scene;
        if let Some(average) = &target.average_value {
            let proposal = self.measured(of).and_then(|metrics| {
                replica_calculator::average(scene, Some(resource), average.milli_value(), metrics)
            });
            let proposal = proposal
                .map_err(|why| self.failed(format!("failed to get {resource} usage: {why}")))?;
            return Ok(self.reading(proposal, format!("{resource} resource")));
        }
        let Some(percent) = target.average_utilization else {
            let why = "invalid resource metric source: neither an average utilization target nor \
                       an average value (usage) target was set";
            return Err(self.failed(why.to_owned()));
        };
        let proposal = self.measured(of).and_then(|metrics| {
            replica_calculator::utilized(scene, (resource, container), percent, metrics)
        });
        let proposal = proposal
            .map_err(|why| self.failed(format!("failed to get {resource} utilization: {why}")))?;
        let what = if container.is_some() { "container resource" } else { "resource" };
        let name = format!("{resource} {what} utilization (percentage of request)");
        Ok(self.reading(proposal, name))
    }

    fn reading(&self, proposal: Proposal, name: String) -> Reading {
        let format = if *self.resource == MEMORY { Format::BinarySI } else { Format::DecimalSI };
        let average = Quantity { format, ..Quantity::from_milli(proposal.raw) };
        let mut source = json!({"name": self.resource, "current": {"averageValue": average}});
        if self.target.average_value.is_none() {
            source["current"]["averageUtilization"] = proposal.usage.into();
        }
        let status = if let Some(container) = self.container {
            source["container"] = container.as_str().into();
            json!({"type": "ContainerResource", "containerResource": source})
        } else {
            json!({"type": "Resource", "resource": source})
        };
        Reading { replicas: proposal.replicas, name: name.into(), status }
    }

    fn failed(&self, why: String) -> Failure {
        let (reason, name) = match self.container {
            Some(name) => ("FailedGetContainerResourceMetric", format!("{name} container")),
            None => ("FailedGetResourceMetric", format!("{} resource", self.resource)),
        };
        let whole = format!("failed to get {name} metric value: {why}");
        Failure { reason: reason.into(), why: why.into(), whole }
    }

    /// The samples, in thousandths.
    fn measured(&self, target: &Target<'_>) -> Result<Metrics, Str> {
        let resource = self.resource;
        let usage = target.usage.map_err(|why| replica_calculator::no_metrics(resource, why))?;
        let mut metrics = Metrics::new();
        for measured in usage.samples.iter() {
            let sample = &measured.sample;
            let (cpu_milli, memory_bytes) = match self.container {
                None => (sample.cpu_milli, sample.memory_bytes),
                Some(name) => {
                    let own = sample.containers.iter().find(|own| own.name == *name);
                    let own = own.ok_or_else(|| not_measured((resource, name), &sample.pod))?;
                    (own.cpu_milli, own.memory_bytes)
                }
            };
            let value = if *resource == CPU {
                cpu_milli
            } else if *resource == MEMORY {
                memory_bytes.saturating_mul(1000)
            } else {
                continue;
            };
            let value = i64::try_from(value).unwrap_or(i64::MAX);
            let metric = PodMetric { at: measured.at, window: sample.window, value };
            metrics.insert(sample.pod.name.clone(), metric);
        }
        if metrics.is_empty() && !usage.samples.is_empty() {
            // Pods were measured, but not this resource of theirs.
            return Err(replica_calculator::NO_METRICS);
        }
        Ok(metrics)
    }
}

/// One pod without the container is enough for the metric to say nothing.
fn not_measured((resource, container): (&Str, &Str), pod: &ObjectKey) -> Str {
    let why = format!("container {container} not present in metrics for pod {pod}");
    replica_calculator::no_metrics(resource, &format!("failed to get container metrics: {why}"))
}
