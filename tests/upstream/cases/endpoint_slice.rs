//! `k8s/endpoint_slice`: which pods stand behind a Service, how they are, and how they are packed.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova::api::service::{Endpoint, EndpointPort};
use prova::api::service_traffic::{HintTarget, Hints};
use prova::api::well_known_constants::LABEL_ZONE;
use prova::api::{EndpointSlice, Kind, Labels, Node, Object, Pod, Resource, Service, Str};
use prova::controllers::endpoint_slice::changes_since_sync::SyncScope;
use prova::controllers::endpoint_slice::reconciler::{self, SliceChanges};
use prova::controllers::endpoint_slice::topology_hints::{self, ZoneAmounts};
use prova::controllers::endpoint_slice::{pods_to_endpoints, reconciler::same_labels};
use serde_json::{Value, json};

use super::case::{Case, same, text_or};
use super::fixtures::{self, list, pairs, text};

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let service = || read::<Service>(Kind::Service, &input["service"]);
    let pod = || read::<Pod>(Kind::Pod, &input["pod"]);
    match case.kind() {
        "endpoint" => {
            let zone = text(&input["zone"]);
            let labels = Labels::default().with(LABEL_ZONE, zone.clone());
            let node = (!zone.is_empty()).then(|| fixtures::node("node-1", labels));
            let endpoint = pods_to_endpoints::pod_to_endpoint(
                service()?.as_ref(),
                pod()?.as_ref(),
                node.as_ref(),
            );
            let got = serde_json::to_value(&endpoint).map_err(|why| why.to_string())?;
            let parts = ["addresses", "conditions", "hostname", "nodeName", "zone"];
            parts.iter().try_for_each(|part| same(part, &got[*part], &expect[*part]))
        }
        "ports" => {
            let ports = pods_to_endpoints::endpoint_ports(service()?.as_ref(), pod()?.as_ref());
            let got = ports.iter().map(|own| {
                json!([
                    own.name.as_str(),
                    own.port,
                    own.protocol.as_str(),
                    own.app_protocol.as_str()
                ])
            });
            let mut wanted: Vec<Value> = list(&expect["ports"]).cloned().collect();
            wanted.sort_by_key(|port| port[0].as_str().map(str::to_owned));
            same("ports", &got.collect::<Vec<_>>(), &wanted)
        }
        "labels" => {
            let (own, known) =
                (reconciler::slice_labels(service()?.as_ref()), &input["slice_labels"]);
            same("labels", &own, &fixtures::labels(&expect["labels"]))?;
            let updated = !same_labels(&own, &fixtures::labels(known));
            same("updated", &updated, &expect["updated"].as_bool().unwrap_or(updated))
        }
        "belongs" => same(
            "belongs",
            &Some(pods_to_endpoints::should_be_endpoint(pod()?.as_ref())),
            &expect["belongs"].as_bool(),
        ),
        "packing" => pack(input, expect),
        "hints" => {
            let service = service()?;
            let of = |endpoint| shown(&service.hints_for(&endpoint));
            let got: Vec<Value> = list(&input["endpoints"]).map(|it| of(end(it))).collect();
            same("hints", &Value::from(got), &expect["hints"])
        }
        "topology_mode" => {
            same("auto", &Some(service()?.shares_out_by_zone()), &expect["auto"].as_bool())
        }
        "cpu_by_zone" => {
            let nodes: Result<Vec<Arc<Node>>, String> =
                list(&input["nodes"]).map(|node| read(Kind::Node, node)).collect();
            let got = topology_hints::cpu_by_zone(nodes?.iter());
            let milli = |(zone, cpu): (Str, i128)| (zone, cpu / 1_000_000);
            let got = got.map(|zones| zones.into_iter().map(milli).collect::<ZoneAmounts>());
            same("cpu", &got, &expect["cpu_m"].is_object().then(|| zones(&expect["cpu_m"])))
        }
        "exchange" => {
            let (wanted, has) = (zones(&input["wanted_tenths"]), zones(&input["has"]));
            let got = topology_hints::giving_and_receiving_zones(&wanted, &has, 10);
            same("given and got", &got, &(zones(&expect["gives"]), zones(&expect["gets"])))
        }
        "share_out" => share_out(input, expect),
        _ => case.unknown_kind(),
    }
}

/// An object as the API shows it; what is left out is unset.
fn read<R: Resource>(kind: Kind, json: &Value) -> Result<Arc<R>, String> {
    let json = if json.is_null() { json!({}) } else { json.clone() };
    let object = Object::from_json(kind, json).map_err(|why| why.to_string())?;
    object.as_kind::<R>().cloned().ok_or_else(|| format!("not a {kind}"))
}

/// `[zone, node, ready, hint?]`
fn end(value: &Value) -> Endpoint {
    let mut end =
        Endpoint { zone: text(&value[0]), node_name: text(&value[1]), ..Endpoint::default() };
    end.conditions.ready = value[2] == true;
    if let Some(zone) = value[3].as_str() {
        end.hints = Hints::for_zone(&zone.into());
    }
    end
}

/// `[[zones], [nodes]]`; null: none.
fn shown(hints: &Hints) -> Value {
    let names = |places: &[HintTarget]| -> Vec<String> {
        places.iter().map(|place| place.name.to_string()).collect()
    };
    if hints.is_empty() { Value::Null } else { json!([names(hints.zones()), names(hints.nodes())]) }
}

fn zones(value: &Value) -> ZoneAmounts {
    pairs(value)
        .map(|(zone, own)| (zone.as_str().into(), own.as_i64().unwrap_or(0).into()))
        .collect()
}

/// The numbers of `[from, to, step?]` (without `to`), one after the other.
fn numbers(value: &Value) -> Vec<u32> {
    let number = |value: &Value| value.as_u64().and_then(|own| u32::try_from(own).ok());
    let of = |range: &Value| {
        let step = number(&range[2]).and_then(|step| usize::try_from(step).ok()).unwrap_or(1);
        (number(&range[0]).unwrap_or(0)..number(&range[1]).unwrap_or(0)).step_by(step)
    };
    list(value).flat_map(of).collect()
}

/// A pod of a packing case as it is now, or as it was when the slices were written.
fn pod(input: &Value, number: u32, now: bool) -> Result<Arc<Pod>, String> {
    let every = |field: &str| input[field].as_u64().and_then(|own| u32::try_from(own).ok());
    let fails = now && list(&input["now_unready"]).any(|own| own.as_u64() == Some(number.into()));
    let ready = !fails && every("unready_every").is_none_or(|every| !number.is_multiple_of(every));
    let port = 8080 + every("kinds_of_ports").map_or(0, |kinds| number % kinds);
    let node = input["own_nodes"] == true;
    read(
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

/// Brings the slices of a Service in order, and counts what had to be written.
fn pack(input: &Value, expect: &Value) -> Result<(), String> {
    let service = read::<Service>(Kind::Service, &input["service"])?;
    let mut existing = Vec::new();
    for (place, given) in list(&input["existing"]).enumerate() {
        let mut slice = EndpointSlice { address_type: "IPv4".into(), ..EndpointSlice::default() };
        slice.metadata.name = format!("slice-{place}").into();
        slice.metadata.labels = fixtures::labels(&given["labels"]);
        let port = given["port"].as_i64().and_then(|port| i32::try_from(port).ok());
        let of = |port| EndpointPort { port, protocol: "TCP".into(), ..EndpointPort::default() };
        slice.ports = port.map(of).into_iter().collect();
        for number in numbers(&given["pods"]) {
            slice.endpoints.push(pods_to_endpoints::pod_to_endpoint(
                &service,
                pod(input, number, false)?.as_ref(),
                None,
            ));
        }
        existing.push(Arc::new(slice));
    }
    let pods: Result<Vec<Arc<Pod>>, String> =
        numbers(&input["pods"]).into_iter().map(|number| pod(input, number, true)).collect();
    let nodes = if input["nodes"].is_null() { json!(["node-1"]) } else { input["nodes"].clone() };
    let nodes: BTreeMap<Str, Arc<Node>> = list(&nodes)
        .map(|name| (text(name), Arc::new(fixtures::node(&text(name), Labels::default()))))
        .collect();
    let pods = pods?;
    let wanted =
        pods_to_endpoints::desired_endpoints(&service, pods.iter(), |name| nodes.get(name));
    let misses = wanted.misses_node;
    let max = input["max"].as_u64().and_then(|max| usize::try_from(max).ok()).unwrap_or(100);
    let changes =
        reconciler::plan_slice_changes(&service, &existing, (wanted, &SyncScope::All), max);
    let written = [changes.create.len(), changes.update.len(), changes.delete.len()];
    same("created, updated, deleted", &json!(written), &expect["writes"])?;
    let touched = |slice: &Arc<EndpointSlice>| {
        let name = &slice.metadata.name;
        changes.update.iter().any(|own| own.metadata.name == *name)
            || changes.delete.iter().any(|own| own.metadata.name == *name)
    };
    let left = existing.iter().filter(|slice| !touched(slice)).map(|slice| slice.endpoints.len());
    let written = changes.create.iter().chain(&changes.update).map(|slice| slice.endpoints.len());
    let mut lengths: Vec<usize> = left.chain(written).collect();
    lengths.sort_unstable();
    same("endpoints in the slices", &json!(lengths), &expect["lengths"])?;
    same("must be repeated", &misses, &(expect["again"] == true))
}

/// Shares endpoints out among zones: those of slices that are written, and of others.
fn share_out(input: &Value, expect: &Value) -> Result<(), String> {
    let slices = |field: &str| -> Vec<EndpointSlice> {
        let of = |(place, ends): (usize, &Value)| {
            let endpoints = list(ends).map(end).collect();
            let mut slice = EndpointSlice { endpoints, ..EndpointSlice::default() };
            slice.metadata.name = format!("{field}-{place}").into();
            slice
        };
        list(&input[field]).enumerate().map(of).collect()
    };
    let mut changes = SliceChanges {
        create: slices("create"),
        update: slices("update"),
        ..SliceChanges::default()
    };
    let existing: Vec<Arc<EndpointSlice>> = slices("unchanged").into_iter().map(Arc::new).collect();
    let cpu = input["cpu"].is_object().then(|| zones(&input["cpu"]));
    let outcome = topology_hints::add_hints(&mut changes, &existing, cpu.as_ref());
    let why = outcome.err().unwrap_or_default();
    let wanted = text_or(expect, "refused", "");
    if !why.starts_with(wanted) || why.is_empty() != wanted.is_empty() {
        return Err(format!("refused: got {why:?}, expected {wanted:?}"));
    }
    let written = || changes.create.iter().chain(&changes.update);
    let zone = |end: &Endpoint| end.hints.zones().first().map(|place| place.name.to_string());
    if expect["zones"].is_array() {
        let of = |slice: &EndpointSlice| slice.endpoints.iter().map(zone).collect::<Vec<_>>();
        same("zones", &json!(written().map(of).collect::<Vec<_>>()), &expect["zones"])?;
    }
    let Some(elsewhere) = expect["elsewhere"].as_u64() else { return Ok(()) };
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    let mut away = 0;
    for end in written().flat_map(|slice| &slice.endpoints) {
        let Some(zone) = zone(end) else { continue };
        away += u64::from(end.zone != zone);
        *counts.entry(zone).or_default() += 1;
    }
    same("endpoints by zone", &json!(counts), &expect["counts"])?;
    same("endpoints for other zones than their own", &away, &elsewhere)
}
