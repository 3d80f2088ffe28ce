//! Serves `metrics.k8s.io` from the samples that the simulated metrics server holds.
//!
//! Simplified: a node uses what its pods use; its own daemons use nothing.
//! Source: kubernetes/metrics:pkg/apis/metrics/v1beta1/types.go.

use std::collections::BTreeMap;

use prova_engine::api::meta::EPOCH_UNIX_SECS;
use prova_engine::api::{Kind, Object, ObjectKey, Pod};
use prova_engine::kernel::{SimTime, Span};
use prova_engine::metrics::MetricsServer;
use prova_engine::wire::metrics_server_messages::{PodLocation, TimestampedSample};
use prova_protocol::message::{Request, Response};
use prova_protocol::time;
use serde_json::{Value, json};

use crate::render_response::Format;
use crate::request_info::Target;
use crate::selectors::Selectors;
use crate::{Env, api_server_reachability, status_responses, table_columns};

pub(crate) const GROUP: &str = "metrics.k8s.io";
pub(crate) const VERSION: &str = "v1beta1";

/// The window of a node without pods: the metrics server's default resolution.
const IDLE_WINDOW: Span = Span::secs(15);

/// What a node, a pod or a container uses.
#[derive(Clone, Copy, Default)]
struct Usage {
    cpu_milli: u64,
    memory_bytes: u64,
}

impl Usage {
    fn cpu(self) -> String {
        if self.cpu_milli == 0 { "0".to_owned() } else { format!("{}m", self.cpu_milli) }
    }

    fn memory(self) -> String {
        format!("{}Ki", self.memory_bytes / 1024)
    }

    fn json(self) -> Value {
        json!({"cpu": self.cpu(), "memory": self.memory()})
    }
}

/// A NodeMetrics or PodMetrics, and its total.
type Item = (Value, Usage);

/// Answers an authorized request; none if the path is not served.
pub(crate) fn handle(
    env: Env<'_>,
    target: &Target,
    request: &Request,
) -> Option<Result<Response, Response>> {
    let server = env.sim.world().metrics_server()?;
    let is_served = match target.plural.as_str() {
        "nodes" => !target.is_in_namespace,
        "pods" => target.is_in_namespace || target.name.is_empty(),
        _ => false,
    };
    (is_served && target.subresource.is_empty()).then(|| answer(env, server, target, request))
}

fn answer(
    env: Env<'_>,
    server: &MetricsServer,
    target: &Target,
    request: &Request,
) -> Result<Response, Response> {
    if !matches!(target.verb.as_str(), "get" | "list") {
        return Err(status_responses::method_not_allowed());
    }
    if !api_server_reachability::reaches_metrics_server(env) {
        let message = "the server is currently unable to handle the request";
        return Err(Response::failure(503, "ServiceUnavailable", message));
    }
    let is_list = target.name.is_empty();
    let format = Format::negotiate(request, &target.query, is_list)?;
    let mut selectors = Selectors::parse_for_metadata(&target.query)?;
    if !is_list {
        selectors.require_name(&target.name);
    }
    let (kind, items) = match target.plural.as_str() {
        "nodes" => ("NodeMetrics", nodes(env, server, &selectors)),
        _ => ("PodMetrics", pods(env, server, &target.namespace, &selectors)),
    };
    if !is_list && items.is_empty() {
        let key = ObjectKey::new(target.namespace.as_str(), target.name.as_str());
        let resource = format!("{}.{GROUP}", kind.to_ascii_lowercase());
        return Err(status_responses::not_found(&resource, &key.to_string()));
    }
    let api_version = format!("{GROUP}/{VERSION}");
    let items = items.into_iter().map(|(mut item, usage)| {
        (item["kind"], item["apiVersion"]) = (kind.into(), api_version.as_str().into());
        let name = item["metadata"]["name"].clone();
        let cells = vec![name, usage.cpu().into(), usage.memory().into(), item["window"].clone()];
        if format.is_table() { format.row(cells, || item) } else { item }
    });
    let mut items: Vec<Value> = items.collect();
    let body = if format.is_table() {
        let columns = ["Name", "cpu", "memory", "Window"]
            .map(|name| table_columns::column(name, "string", 0));
        format.table(&json!({}), &json!(columns), &items)
    } else if is_list {
        json!({"kind": format!("{kind}List"), "apiVersion": api_version, "metadata": {}, "items": items})
    } else {
        items.pop().unwrap_or_default()
    };
    Ok(Response::json(200, &body))
}

/// The pods of a namespace, or of all, that have a sample.
fn measured(
    env: Env<'_>,
    server: &MetricsServer,
    namespace: &str,
) -> Vec<(Object, TimestampedSample)> {
    let mut pods = env.sim.world().stored(Kind::Pod);
    pods.retain(|pod| namespace.is_empty() || pod.meta().namespace == namespace);
    let mut found = Vec::with_capacity(pods.len());
    // A query is about the pods of one namespace.
    for pods in pods.chunk_by(|one, other| one.meta().namespace == other.meta().namespace) {
        let place = |pod: &Object| PodLocation { pod: pod.key(), node: node_of(pod).into() };
        let places: Vec<PodLocation> = pods.iter().map(place).collect();
        let mut pods = pods.iter();
        for sample in server.usage(env.sim.now(), 0, &places).samples.iter() {
            let pod = pods.find(|pod| pod.meta().name == sample.sample.pod.name);
            found.extend(pod.map(|pod| (pod.clone(), sample.clone())));
        }
    }
    found
}

fn node_of(pod: &Object) -> &str {
    pod.as_kind::<Pod>().map_or("", |pod| &pod.spec.node_name)
}

fn pods(env: Env<'_>, server: &MetricsServer, namespace: &str, selectors: &Selectors) -> Vec<Item> {
    let selected =
        measured(env, server, namespace).into_iter().filter(|(pod, _)| selectors.matches(pod));
    let items = selected.map(|(pod, TimestampedSample { at, sample })| {
        let mut item = item(env, &pod, at.0, sample.window);
        let containers = sample.containers.iter().map(|own| {
            let usage = Usage { cpu_milli: own.cpu_milli, memory_bytes: own.memory_bytes };
            json!({"name": own.name.as_str(), "usage": usage.json()})
        });
        item["containers"] = containers.collect();
        (item, Usage { cpu_milli: sample.cpu_milli, memory_bytes: sample.memory_bytes })
    });
    items.collect()
}

fn nodes(env: Env<'_>, server: &MetricsServer, selectors: &Selectors) -> Vec<Item> {
    let pods = measured(env, server, "");
    let mut totals: BTreeMap<&str, (Usage, Span)> = BTreeMap::new();
    for (pod, TimestampedSample { sample, .. }) in &pods {
        let (total, _) = totals.entry(node_of(pod)).or_insert((Usage::default(), sample.window));
        total.cpu_milli = total.cpu_milli.saturating_add(sample.cpu_milli);
        total.memory_bytes = total.memory_bytes.saturating_add(sample.memory_bytes);
    }
    let nodes = env.sim.world().stored(Kind::Node);
    let items = nodes.iter().filter(|node| selectors.matches(node)).filter_map(|node| {
        let name = node.meta().name.as_str();
        let (usage, window) = totals.get(name).copied().unwrap_or((Usage::default(), IDLE_WINDOW));
        let mut item = item(env, node, server.scraped_at(name, env.sim.now())?, window);
        item["usage"] = usage.json();
        Some((item, usage))
    });
    items.collect()
}

/// The fields that both kinds have.
fn item(env: Env<'_>, object: &Object, at: SimTime, window: Span) -> Value {
    let timestamp = |at: SimTime| {
        time::format((EPOCH_UNIX_SECS + at.as_secs()).cast_signed() + env.time_offset, None)
    };
    let meta = object.meta();
    let mut metadata =
        json!({"name": meta.name.as_str(), "creationTimestamp": timestamp(env.sim.now())});
    if !meta.namespace.is_empty() {
        metadata["namespace"] = meta.namespace.as_str().into();
    }
    if !meta.labels.is_empty() {
        metadata["labels"] = json!(meta.labels);
    }
    json!({"metadata": metadata, "timestamp": timestamp(at), "window": format!("{}s", window.as_secs())})
}
