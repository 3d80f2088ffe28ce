//! Replica proposals from the metrics that an adapter serves: Pods, Object and External.
//!
//! Simplified: an adapter knows a metric by its name alone, whatever its selector and its object are; of a
//! metric of pods it knows the sum, and every ready pod has an equal part.
//!
//! Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `computeStatusForPodsMetric`
//! `computeStatusForObjectMetric` `computeStatusForExternalMetric`.

use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::api::{Quantity, Str};
use crate::kernel::Span;

use super::desired_replicas::Target;
use super::replica_calculator::{self, PodMetric, Proposal, Scene};
use super::replicas_from_resource_metrics::{Failure, Reading};

/// What the API of custom metrics answers where nobody serves it.
const NO_CUSTOM: &str = "unable to fetch metrics from custom metrics API: no custom metrics API \
                         (custom.metrics.k8s.io) registered";

/// Who has the metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Owner {
    Pods,
    Object,
    External,
}

/// A metric, as it was written.
struct Metric<'a> {
    owner: Owner,
    /// What stands under `pods`, `object` or `external`.
    source: &'a Value,
    namespace: &'a str,
}

/// What the metric `written` of an autoscaler in `namespace` says of a target.
pub(super) fn propose(
    written: &Value,
    namespace: &str,
    of: &Target<'_>,
) -> Result<Reading, Failure> {
    let kind = written["type"].as_str().unwrap_or_default();
    let owner = match kind {
        "Pods" => Owner::Pods,
        "Object" => Owner::Object,
        "External" => Owner::External,
        _ => {
            let why = format!("unknown metric source type {kind:?}");
            let reason = arcstr::literal!("InvalidMetricSourceType");
            return Err(Failure { reason, why: why.as_str().into(), whole: why });
        }
    };
    let field = kind.to_ascii_lowercase();
    let metric = Metric { owner, source: &written[&field], namespace };
    let served = of.usage.ok().and_then(|usage| usage.served.get(metric.name()).copied());
    let value = served.ok_or_else(|| metric.failed(&metric.unserved()))?;
    let proposal = metric.calculate(of, value).map_err(|why| metric.failed(&why))?;
    let measure = if metric.average().is_some() { "averageValue" } else { "value" };
    let mut status = metric.source.clone();
    if let Some(fields) = status.as_object_mut() {
        fields.remove("target");
        fields.insert("current".to_owned(), json!({measure: Quantity::from_milli(proposal.usage)}));
    }
    let status = json!({"type": kind, field: status});
    Ok(Reading { replicas: proposal.replicas, name: metric.title().into(), status })
}

impl Metric<'_> {
    fn text(&self, pointer: &str) -> &str {
        self.source.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    fn name(&self) -> &str {
        self.text("/metric/name")
    }

    /// What it is held at \[thousandths\].
    fn target(&self, field: &str) -> Option<i64> {
        Some(Quantity::deserialize(self.source["target"].get(field)?).ok()?.milli_value())
    }

    /// What it is held at for each pod. Only the metric of an object goes by the type of its target.
    fn average(&self) -> Option<i64> {
        let is_whole = self.owner == Owner::Object && self.text("/target/type") != "AverageValue";
        self.target("averageValue").filter(|_| !is_whole)
    }

    fn calculate(&self, of: &Target<'_>, value: i64) -> Result<Proposal, Str> {
        let scene = &of.scene;
        match (self.owner, self.average(), self.target("value")) {
            (Owner::Pods, Some(target), _) => {
                replica_calculator::average(scene, None, target, parts(scene, value))
            }
            (_, Some(target), _) => {
                Ok(replica_calculator::whole_per_pod(scene, of.existing, target, value))
            }
            (_, None, Some(target)) => replica_calculator::whole(scene, target, value),
            (_, None, None) => {
                Err("neither a value target nor an average value target was set".into())
            }
        }
    }

    /// How Events and conditions call it; upstream calls an object's average an external metric, too.
    fn title(&self) -> String {
        let name = self.name();
        match self.owner {
            Owner::Pods => format!("pods metric {name}"),
            Owner::Object if self.average().is_none() => {
                format!("{} metric {name}", self.text("/describedObject/kind"))
            }
            Owner::Object | Owner::External => {
                format!("external metric {name}({})", self.selector())
            }
        }
    }

    /// What is heard where nobody serves it. The kind and the name of an object stand where upstream's own
    /// sentence puts them.
    fn unserved(&self) -> String {
        let (name, namespace) = (self.name(), self.namespace);
        match self.owner {
            Owner::Pods => format!("unable to get metric {name}: {NO_CUSTOM}"),
            Owner::Object => {
                let (kind, object) =
                    (self.text("/describedObject/kind"), self.text("/describedObject/name"));
                format!("unable to get metric {name}: {kind} on {namespace} {object}/{NO_CUSTOM}")
            }
            Owner::External => format!(
                "unable to get external metric {namespace}/{name}/{}: unable to fetch metrics from \
                 external metrics API: the server could not find the requested resource (get \
                 {name}.external.metrics.k8s.io)",
                self.selector()
            ),
        }
    }

    fn failed(&self, why: &str) -> Failure {
        let name = self.name();
        let (what, before) = match (self.owner, self.average().is_some()) {
            (Owner::Pods, _) => ("pods".to_owned(), String::new()),
            (Owner::Object, false) => ("object".to_owned(), String::new()),
            (Owner::Object, true) => {
                ("object".to_owned(), format!("failed to get {name} object metric: "))
            }
            (Owner::External, true) => {
                (format!("{name} external"), format!("failed to get {name} external metric: "))
            }
            (Owner::External, false) => {
                (format!("{name} external"), format!("failed to get external metric {name}: "))
            }
        };
        let whole = format!("failed to get {what} metric value: {before}{why}");
        Failure {
            reason: format!("FailedGet{:?}Metric", self.owner).into(),
            why: why.into(),
            whole,
        }
    }

    /// Its selector as Go prints it. Simplified: without its expressions.
    fn selector(&self) -> String {
        let written = self.source.pointer("/metric/selector");
        let Some(written) = written.filter(|own| own.is_object()) else { return "nil".to_owned() };
        let labels = written.get("matchLabels").and_then(Value::as_object).into_iter().flatten();
        let labels = labels.map(|(key, value)| format!("{key}: {},", value.as_str().unwrap_or("")));
        let labels: String = labels.collect();
        format!(
            "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
             MatchExpressions:[]LabelSelectorRequirement{{}},}}"
        )
    }
}

/// The part of `sum` that each ready pod has.
fn parts(scene: &Scene<'_>, sum: i64) -> replica_calculator::Metrics {
    let ready = || scene.pods.iter().filter(|pod| pod.is_ready() && !pod.metadata.is_terminating());
    let count = i64::try_from(ready().count()).unwrap_or(i64::MAX).max(1);
    let part = PodMetric { at: scene.now, window: Span::ZERO, value: sum / count };
    ready().map(|pod| (pod.metadata.name.clone(), part)).collect()
}
