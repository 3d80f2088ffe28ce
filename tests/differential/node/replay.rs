//! Plays the situation of a record on a paused `prova serve`, and lists the pods twice in each virtual second.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};

use super::record::NodeRecord;
use super::timeline::Observation;
use crate::client::{HttpsClient, Response};
use crate::prova::ProvaServer;
use crate::situation::{HttpRequest, JSON};
use crate::{Result, array_or_empty, str_or_empty};

const TICK_MILLIS: u32 = 500;
const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io";
/// The pod that pulls the images first, because the real node had them already.
const PULLER: &str = "warm";

pub(super) fn observe(prova: &Path, record: &NodeRecord) -> Result<Vec<Observation>> {
    let server = ProvaServer::start(prova, "node/cluster.ron", 1)?;
    let client = server.client();
    let containers = [36, 37].map(|minor| {
        json!({"name": format!("c{minor}"), "image": format!("busybox:1.{minor}"), "command": ["true"]})
    });
    let spec = json!({"restartPolicy": "Never", "containers": containers});
    create(
        client,
        &json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": PULLER}, "spec": spec}),
    )?;
    forward(client, 30_000)?;
    for object in record.objects() {
        create(client, object)?;
    }

    let mut steps = record.steps()?.into_iter().peekable();
    let mut observations = Vec::new();
    let mut former_rows = BTreeMap::new();
    let ticks = (0..).map(|tick| f64::from(tick * TICK_MILLIS) / 1000.0);
    for at in ticks.take_while(|at| *at <= record.duration) {
        while let Some(step) = steps.next_if(|step| step.at <= at) {
            post(client, "/prova/v1/clock/do", &json!({"step": step.text}))?;
        }

        let rows = list_pods(client)?;
        for (name, row) in &former_rows {
            if !rows.contains_key(name) {
                observations.push(event(at, row, true));
            }
        }
        for row in rows.values() {
            observations.push(event(at, row, false));
            observations.push(Observation::from_cells(at, array_or_empty(&row["cells"]))?);
        }
        former_rows = rows;
        forward(client, TICK_MILLIS)?;
    }
    Ok(observations)
}

fn event(at: f64, row: &Value, is_deleted: bool) -> Observation {
    Observation::Event { at, pod: row["object"].clone(), is_deleted }
}

/// The rows of the table of pods, by name.
fn list_pods(client: &HttpsClient) -> Result<BTreeMap<String, Value>> {
    let path = "/api/v1/namespaces/default/pods?includeObject=Object";
    let table =
        successful_body(path, client.send_accepting(&HttpRequest::get(path.to_owned()), TABLE)?)?;
    let rows = array_or_empty(&table["rows"]).iter();
    let rows = rows.map(|row| (str_or_empty(&row["cells"][0]).to_owned(), row.clone()));
    Ok(rows.filter(|(name, _)| name != PULLER).collect())
}

fn create(client: &HttpsClient, object: &Value) -> Result<()> {
    let version = str_or_empty(&object["apiVersion"]);
    let root = if version == "v1" { "api" } else { "apis" };
    let kind = str_or_empty(&object["kind"]).to_lowercase();
    post(client, &format!("/{root}/{version}/namespaces/default/{kind}s"), object)
}

fn forward(client: &HttpsClient, millis: u32) -> Result<()> {
    post(client, "/prova/v1/clock/forward", &json!({"duration": format!("{millis}ms")}))
}

fn post(client: &HttpsClient, path: &str, body: &Value) -> Result<()> {
    let request = HttpRequest {
        method: "POST",
        path: path.to_owned(),
        content_type: JSON,
        body: body.to_string(),
    };
    successful_body(path, client.send(&request)?).map(drop)
}

fn successful_body(path: &str, response: Response) -> Result<Value> {
    if response.code >= 300 {
        return Err(format!("{path}: {} {}", response.code, response.body));
    }
    Ok(response.body)
}
