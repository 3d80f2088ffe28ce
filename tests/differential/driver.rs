//! Runs test cases concurrently in rounds: each sends its requests, the server settles, and each observes its
//! namespace.

use std::time::Duration;

use serde_json::Value;

use crate::client::Response;
use crate::kinds::{self, ResourceKind};
use crate::normalize::Normalizer;
use crate::record::{CaseRecord, ObservedState, StepRecord};
use crate::situation::{
    HttpRequest, LABEL, ObjectPick, RecordDetailLevel, TestCase, TestStep, WaitCondition,
};
use crate::{Result, array_or_empty, str_or_empty};

/// The server under test: a real control plane or Prova.
pub(crate) trait ControlPlane {
    fn send(&mut self, request: &HttpRequest) -> Result<Response>;
    /// Waits until the cluster is idle, and returns the elapsed cluster time.
    fn settle(&mut self) -> Result<Duration>;
}

/// How long a settle step waits for its conditions. The controllers' retries back off exponentially.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(240);

/// The response of a settle step whose conditions never held.
pub(crate) const TIMED_OUT: &str = "timed out";

pub(crate) fn run_cases(
    server: &mut dyn ControlPlane,
    situations: &[TestCase],
) -> Result<Vec<CaseRecord>> {
    let mut runners: Vec<CaseRunner<'_>> = situations.iter().map(CaseRunner::new).collect();
    while runners.iter().any(|runner| runner.next_step().is_some()) {
        let elapsed = server.settle()?;
        for runner in &mut runners {
            runner.observe(server, elapsed).map_err(|error| runner.error_context(&error))?;
        }
        for runner in &mut runners {
            runner.send_requests(server).map_err(|error| runner.error_context(&error))?;
        }
    }
    Ok(runners.into_iter().map(|runner| runner.record).collect())
}

struct CaseRunner<'s> {
    situation: &'s TestCase,
    normalizer: Normalizer,
    /// Invariant: has one entry for each completed step.
    record: CaseRecord,
    /// How long the current settle step has waited, and whether its conditions held in the last round.
    waited: Duration,
    has_held: bool,
}

impl<'s> CaseRunner<'s> {
    fn new(situation: &'s TestCase) -> Self {
        let record = CaseRecord {
            name: situation.name.clone(),
            digest: situation.digest(),
            steps: Vec::new(),
        };
        let normalizer = Normalizer::new(&situation.namespace, situation.detail);
        CaseRunner { situation, normalizer, record, waited: Duration::ZERO, has_held: false }
    }

    fn error_context(&self, error: &str) -> String {
        format!("{}, step {}: {error}", self.situation.name, self.record.steps.len() + 1)
    }

    fn next_step(&self) -> Option<&'s TestStep> {
        self.situation.steps.get(self.record.steps.len())
    }

    fn send_requests(&mut self, server: &mut dyn ControlPlane) -> Result<()> {
        while let Some(TestStep::Send { label, request, pick }) = self.next_step() {
            let mut state =
                self.record.steps.last().map(|last| last.state.clone()).unwrap_or_default();
            let response = match self.fill_placeholders(server, request, pick.as_ref())? {
                Some(request) => {
                    self.record_response(&server.send(&request)?, &request, &mut state)
                }
                None => "nothing to pick".to_owned(),
            };
            self.record.steps.push(StepRecord { label: label.clone(), response, state });
        }
        Ok(())
    }

    /// Fills the request's placeholders from the selected object, if a matching object exists.
    fn fill_placeholders(
        &self,
        server: &mut dyn ControlPlane,
        request: &HttpRequest,
        pick: Option<&ObjectPick>,
    ) -> Result<Option<HttpRequest>> {
        let mut metadata = Value::Null;
        if let Some(ObjectPick { kind, selector, index }) = pick {
            let mut objects = self.list(server, *kind, selector)?;
            objects.sort_by_cached_key(|object| {
                (self.normalizer.key(object), self.normalizer.normalize_object(object).to_string())
            });
            let Some(index) = index.checked_rem(objects.len()) else { return Ok(None) };
            metadata = objects.swap_remove(index)["metadata"].take();
        }
        let fill = |template: &str| {
            let template = template.replace("$NAME", str_or_empty(&metadata["name"]));
            template
                .replace("$UID", str_or_empty(&metadata["uid"]))
                .replace("$NS", &self.situation.namespace)
        };
        Ok(Some(HttpRequest { path: fill(&request.path), body: fill(&request.body), ..*request }))
    }

    fn record_response(
        &self,
        response: &Response,
        request: &HttpRequest,
        state: &mut ObservedState,
    ) -> String {
        let is_object =
            response.body["metadata"]["name"].is_string() && response.body["kind"] != "Namespace";
        // The response to a deletion depends on the controllers' progress.
        if is_object
            && self.situation.detail != RecordDetailLevel::Behavior
            && request.method != "DELETE"
        {
            let key = format!("returned:{}", self.normalizer.key(&response.body));
            state.insert(key, self.normalizer.normalize_response_object(&response.body));
        }
        self.normalizer.format_response(response)
    }

    fn observe(&mut self, server: &mut dyn ControlPlane, elapsed: Duration) -> Result<()> {
        let Some(TestStep::Settle(conditions)) = self.next_step() else { return Ok(()) };
        self.waited += elapsed;
        let mut holds = true;
        for WaitCondition { path, pointer, value } in conditions {
            let body = self.get(server, path)?.body;
            holds &= body.pointer(pointer).unwrap_or(&Value::Null) == value;
        }
        if !holds && self.waited < SETTLE_TIMEOUT {
            return Ok(());
        }
        // The first settle step follows the creation of the namespace, which is still empty.
        let is_first = self.record.steps.len() == 1;
        // A timer may have just fired, so its effects need another round to settle.
        if !conditions.is_empty() && !is_first && !std::mem::replace(&mut self.has_held, true) {
            return Ok(());
        }
        let (mut objects, mut events) = (Vec::new(), Vec::new());
        if !is_first {
            for kind in self.situation.observed {
                objects.extend(self.list(server, *kind, "")?);
            }
            events = self.list_events(server)?;
        }
        let mut state = self.normalizer.observe(&objects, &events);
        let before = self.record.steps.last().into_iter().flat_map(|last| last.state.clone());
        state.extend(before.filter(|(key, _)| key.starts_with("returned:")));
        let response = if holds { "" } else { TIMED_OUT }.to_owned();
        self.record.steps.push(StepRecord { label: "rest".to_owned(), response, state });
        (self.waited, self.has_held) = (Duration::ZERO, false);
        Ok(())
    }

    fn list_events(&self, server: &mut dyn ControlPlane) -> Result<Vec<Value>> {
        let mut events = self.list(server, kinds::EVENT, "")?;
        if self.situation.observed.contains(&kinds::VOLUME) {
            let path = "/api/v1/namespaces/default/events?fieldSelector=involvedObject.kind%3DPersistentVolume";
            let prefix = format!("{}-", self.situation.namespace);
            let all = self.get(server, path)?.body;
            let has_prefix = |event: &&Value| {
                str_or_empty(&event["involvedObject"]["name"]).starts_with(&prefix)
            };
            events.extend(array_or_empty(&all["items"]).iter().filter(has_prefix).cloned());
        }
        Ok(events)
    }

    fn get(&self, server: &mut dyn ControlPlane, path: &str) -> Result<Response> {
        let path = path.replace("$NS", &self.situation.namespace);
        let response = server.send(&HttpRequest::get(path.clone()))?;
        match response.code {
            200 | 404 => Ok(response),
            code => Err(format!("GET {path}: {code} {}", response.body)),
        }
    }

    /// Lists the test case's objects of a kind. Empty if the kind is not served.
    fn list(
        &self,
        server: &mut dyn ControlPlane,
        kind: ResourceKind,
        selector: &str,
    ) -> Result<Vec<Value>> {
        let selector =
            if kind.is_namespaced { selector.to_owned() } else { format!("{LABEL}=$NS") };
        let query = if selector.is_empty() {
            selector
        } else {
            format!("?labelSelector={}", selector.replace('=', "%3D"))
        };
        let mut body = self.get(server, &kind.path(&query))?.body;
        let Some(Value::Array(mut objects)) = body.get_mut("items").map(Value::take) else {
            return Ok(Vec::new());
        };
        // Every namespace has this ConfigMap, with the server's own certificate.
        objects.retain(|object| {
            object.is_object() && object["metadata"]["name"] != "kube-root-ca.crt"
        });
        for object in &mut objects {
            object["kind"] = kind.name.into();
        }
        Ok(objects)
    }
}
