//! `k8s/endpoint_slice`: endpoint selection, conditions and packing into slices.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_api::service::{Endpoint, EndpointPort};
use prova_api::service_traffic::{HintTarget, OptionalEndpointHints};
use prova_api::well_known_constants::LABEL_ZONE;
use prova_api::{EndpointSlice, Kind, Labels, Node, Object, Pod, Resource, Service, Str};
use prova_controllers::endpoint_slice::changes_since_sync::SyncScope;
use prova_controllers::endpoint_slice::pods_to_endpoints;
use prova_controllers::endpoint_slice::reconciler::{
    self, SliceChanges, has_same_unreserved_labels,
};
use prova_controllers::endpoint_slice::topology_hints::{self, ZoneAmounts};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures::{self, array_elements, object_entries, string_or_empty};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let service = || parse_object::<Service>(Kind::Service, &input["service"]);
    let pod = || parse_object::<Pod>(Kind::Pod, &input["pod"]);
    match case.kind() {
        "endpoint" => {
            let zone = string_or_empty(&input["zone"]);
            let labels = Labels::default().with(LABEL_ZONE, zone.clone());
            let node = (!zone.is_empty()).then(|| fixtures::node("node-1", labels));
            let endpoint = pods_to_endpoints::pod_to_endpoint(
                service()?.as_ref(),
                pod()?.as_ref(),
                node.as_ref(),
            );
            let got = serde_json::to_value(&endpoint).map_err(|error| error.to_string())?;
            let parts = ["addresses", "conditions", "hostname", "nodeName", "zone"];
            parts.iter().try_for_each(|part| check_eq(part, &got[*part], &expect[*part]))
        }
        "ports" => {
            let ports = pods_to_endpoints::endpoint_ports(service()?.as_ref(), pod()?.as_ref());
            let got = ports.iter().map(|port| {
                json!([
                    port.name.as_str(),
                    port.port,
                    port.protocol.as_str(),
                    port.app_protocol.as_str()
                ])
            });
            let mut expected: Vec<Value> = array_elements(&expect["ports"]).cloned().collect();
            expected.sort_by_key(|port| port[0].as_str().map(str::to_owned));
            check_eq("ports", &got.collect::<Vec<_>>(), &expected)
        }
        "labels" => {
            let (labels, current) =
                (reconciler::slice_labels(service()?.as_ref()), &input["slice_labels"]);
            check_eq("labels", &labels, &fixtures::labels(&expect["labels"]))?;
            let updated = !has_same_unreserved_labels(&labels, &fixtures::labels(current));
            check_eq("updated", &updated, &expect["updated"].as_bool().unwrap_or(updated))
        }
        "belongs" => check_eq(
            "belongs",
            &Some(pods_to_endpoints::should_be_endpoint(pod()?.as_ref())),
            &expect["belongs"].as_bool(),
        ),
        "packing" => check_packing(input, expect),
        "hints" => {
            let service = service()?;
            let convert = |endpoint| hints_to_json(&service.hints_for(&endpoint));
            let got: Vec<Value> = array_elements(&input["endpoints"])
                .map(|raw| convert(parse_endpoint(raw)))
                .collect();
            check_eq("hints", &Value::from(got), &expect["hints"])
        }
        "topology_mode" => {
            check_eq("auto", &Some(service()?.shares_out_by_zone()), &expect["auto"].as_bool())
        }
        "cpu_by_zone" => check_cpu_by_zone(input, expect),
        "exchange" => check_zone_exchange(input, expect),
        "share_out" => check_zone_allocation(input, expect),
        _ => case.unknown_kind(),
    }
}

fn check_cpu_by_zone(input: &Value, expect: &Value) -> Result<(), String> {
    let nodes: Result<Vec<Arc<Node>>, String> =
        array_elements(&input["nodes"]).map(|node| parse_object(Kind::Node, node)).collect();
    let got = topology_hints::cpu_by_zone(nodes?.iter());
    let milli = |(zone, cpu): (Str, i128)| (zone, cpu / 1_000_000);
    let got = got.map(|zones| zones.into_iter().map(milli).collect::<ZoneAmounts>());
    check_eq(
        "cpu",
        &got,
        &expect["cpu_m"].is_object().then(|| parse_zone_amounts(&expect["cpu_m"])),
    )
}

fn check_zone_exchange(input: &Value, expect: &Value) -> Result<(), String> {
    let (desired, current) =
        (parse_zone_amounts(&input["wanted_tenths"]), parse_zone_amounts(&input["has"]));
    let got = topology_hints::giving_and_receiving_zones(&desired, &current, 10);
    check_eq(
        "given and got",
        &got,
        &(parse_zone_amounts(&expect["gives"]), parse_zone_amounts(&expect["gets"])),
    )
}

fn parse_object<R: Resource>(kind: Kind, json: &Value) -> Result<Arc<R>, String> {
    let json = if json.is_null() { json!({}) } else { json.clone() };
    let object = Object::from_json(kind, json).map_err(|error| error.to_string())?;
    object.as_kind::<R>().cloned().ok_or_else(|| format!("not a {kind}"))
}

/// Parses an endpoint from a `[zone, node, ready, hint?]` array.
fn parse_endpoint(value: &Value) -> Endpoint {
    let mut endpoint = Endpoint {
        zone: string_or_empty(&value[0]),
        node_name: string_or_empty(&value[1]),
        ..Endpoint::default()
    };
    endpoint.conditions.ready = value[2] == true;
    if let Some(zone) = value[3].as_str() {
        endpoint.hints = OptionalEndpointHints::for_zone(&zone.into());
    }
    endpoint
}

/// Converts topology hints to `[[zones], [nodes]]`, or to null if there are none.
fn hints_to_json(hints: &OptionalEndpointHints) -> Value {
    let names = |targets: &[HintTarget]| -> Vec<String> {
        targets.iter().map(|hint| hint.name.to_string()).collect()
    };
    if hints.is_empty() { Value::Null } else { json!([names(hints.zones()), names(hints.nodes())]) }
}

fn parse_zone_amounts(value: &Value) -> ZoneAmounts {
    object_entries(value)
        .map(|(zone, number)| (zone.as_str().into(), number.as_i64().unwrap_or(0).into()))
        .collect()
}

/// Expands a list of `[from, to, step?]` ranges; `to` is exclusive.
fn expand_ranges(value: &Value) -> Vec<u32> {
    let number = |value: &Value| value.as_u64().and_then(|number| u32::try_from(number).ok());
    let convert = |range: &Value| {
        let step = number(&range[2]).and_then(|step| usize::try_from(step).ok()).unwrap_or(1);
        (number(&range[0]).unwrap_or(0)..number(&range[1]).unwrap_or(0)).step_by(step)
    };
    array_elements(value).flat_map(convert).collect()
}

/// Builds a pod for an EndpointSlice packing test case, in either its current state or the state it had when
/// the slices were written.
fn pod(input: &Value, number: u32, now: bool) -> Result<Arc<Pod>, String> {
    let every = |field: &str| input[field].as_u64().and_then(|number| u32::try_from(number).ok());
    let fails = now
        && array_elements(&input["now_unready"]).any(|value| value.as_u64() == Some(number.into()));
    let ready = !fails && every("unready_every").is_none_or(|every| !number.is_multiple_of(every));
    let port = 8080 + every("kinds_of_ports").map_or(0, |kinds| number % kinds);
    let node = input["own_nodes"] == true;
    parse_object(
        Kind::Pod,
        &json!({
            "metadata": {"namespace": "test", "name": format!("pod{number}")},
            "spec": {"nodeName": if node { format!("node-{number}") } else { "node-1".to_owned() },
                "containers": [{"name": "c", "ports": [{"name": "http", "containerPort": port}]}]},
            "status": {"phase": "Running", "podIP": format!("10.0.{}.{}", number / 200, number % 200),
                "conditions": [{"type": "Ready", "status": if ready { "True" } else { "False" }}]},
        }),
    )
}

/// Reconciles a Service's slices and checks the number of writes.
fn check_packing(input: &Value, expect: &Value) -> Result<(), String> {
    let service = parse_object::<Service>(Kind::Service, &input["service"])?;
    let mut existing = Vec::new();
    for (index, raw) in array_elements(&input["existing"]).enumerate() {
        let mut slice = EndpointSlice { address_type: "IPv4".into(), ..EndpointSlice::default() };
        slice.metadata.name = format!("slice-{index}").into();
        slice.metadata.labels = fixtures::labels(&raw["labels"]);
        let port = raw["port"].as_i64().and_then(|port| i32::try_from(port).ok());
        let convert =
            |port| EndpointPort { port, protocol: "TCP".into(), ..EndpointPort::default() };
        slice.ports = port.map(convert).into_iter().collect();
        for number in expand_ranges(&raw["pods"]) {
            slice.endpoints.push(pods_to_endpoints::pod_to_endpoint(
                &service,
                pod(input, number, false)?.as_ref(),
                None,
            ));
        }
        existing.push(Arc::new(slice));
    }
    let pods: Result<Vec<Arc<Pod>>, String> =
        expand_ranges(&input["pods"]).into_iter().map(|number| pod(input, number, true)).collect();
    let nodes = if input["nodes"].is_null() { json!(["node-1"]) } else { input["nodes"].clone() };
    let nodes: BTreeMap<Str, Arc<Node>> = array_elements(&nodes)
        .map(|name| {
            (
                string_or_empty(name),
                Arc::new(fixtures::node(&string_or_empty(name), Labels::default())),
            )
        })
        .collect();
    let pods = pods?;
    let desired =
        pods_to_endpoints::desired_endpoints(&service, pods.iter(), |name| nodes.get(name));
    let misses = desired.misses_node;
    let max = input["max"].as_u64().and_then(|max| usize::try_from(max).ok()).unwrap_or(100);
    let changes =
        reconciler::plan_slice_changes(&service, &existing, (desired, &SyncScope::All), max);
    let counts = [changes.create.len(), changes.update.len(), changes.delete.len()];
    check_eq("created, updated, deleted", &json!(counts), &expect["writes"])?;
    let touched = |slice: &Arc<EndpointSlice>| {
        let name = &slice.metadata.name;
        changes.update.iter().any(|changed| changed.metadata.name == *name)
            || changes.delete.iter().any(|changed| changed.metadata.name == *name)
    };
    let left = existing.iter().filter(|slice| !touched(slice)).map(|slice| slice.endpoints.len());
    let sizes = changes.create.iter().chain(&changes.update).map(|slice| slice.endpoints.len());
    let mut lengths: Vec<usize> = left.chain(sizes).collect();
    lengths.sort_unstable();
    check_eq("endpoints in the slices", &json!(lengths), &expect["lengths"])?;
    check_eq("must be repeated", &misses, &(expect["again"] == true))
}

/// Checks how the endpoints of changed and unchanged slices are allocated to zones.
fn check_zone_allocation(input: &Value, expect: &Value) -> Result<(), String> {
    let slices = |field: &str| -> Vec<EndpointSlice> {
        let convert = |(index, ends): (usize, &Value)| {
            let endpoints = array_elements(ends).map(parse_endpoint).collect();
            let mut slice = EndpointSlice { endpoints, ..EndpointSlice::default() };
            slice.metadata.name = format!("{field}-{index}").into();
            slice
        };
        array_elements(&input[field]).enumerate().map(convert).collect()
    };
    let mut changes = SliceChanges {
        create: slices("create"),
        update: slices("update"),
        ..SliceChanges::default()
    };
    let existing: Vec<Arc<EndpointSlice>> = slices("unchanged").into_iter().map(Arc::new).collect();
    let cpu = input["cpu"].is_object().then(|| parse_zone_amounts(&input["cpu"]));
    let outcome = topology_hints::add_hints(&mut changes, &existing, cpu.as_ref());
    let error = outcome.err().unwrap_or_default();
    let expected = text_or(expect, "refused", "");
    if !error.starts_with(expected) || error.is_empty() != expected.is_empty() {
        return Err(format!("refused: got {error:?}, expected {expected:?}"));
    }
    let changed_slices = || changes.create.iter().chain(&changes.update);
    let zone =
        |endpoint: &Endpoint| endpoint.hints.zones().first().map(|hint| hint.name.to_string());
    if expect["zones"].is_array() {
        let convert = |slice: &EndpointSlice| slice.endpoints.iter().map(zone).collect::<Vec<_>>();
        check_eq(
            "zones",
            &json!(changed_slices().map(convert).collect::<Vec<_>>()),
            &expect["zones"],
        )?;
    }
    let Some(elsewhere) = expect["elsewhere"].as_u64() else { return Ok(()) };
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    let mut away = 0;
    for endpoint in changed_slices().flat_map(|slice| &slice.endpoints) {
        let Some(zone) = zone(endpoint) else { continue };
        away += u64::from(endpoint.zone != zone);
        *counts.entry(zone).or_default() += 1;
    }
    check_eq("endpoints by zone", &json!(counts), &expect["counts"])?;
    check_eq("endpoints for other zones than their own", &away, &elsewhere)
}
