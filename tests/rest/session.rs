//! A paused cluster with API clients, for the tests of writes.

use std::sync::Arc;

use prova_apimachinery::message::{JSON, Request, Response};
use prova_kernel::{SimTime, Span};
use prova_runner::{
    ClientOutput, KubectlProgress, KubectlSession, OpenClientRequests, Run, RunOptions, Timeline,
};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};
use serde_json::{Value, json};

pub(crate) const EMPTY: &str =
    r#"(title: "empty", until: "30m", cluster: (nodes: [(name: "n", count: 3)]), steps: [])"#;
pub(crate) const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
pub(crate) const DEPLOYMENTS: &str = "/apis/apps/v1/namespaces/default/deployments";
pub(crate) const MERGE: &str = "application/merge-patch+json";
pub(crate) const APPLY: &str = "application/apply-patch+yaml";

pub(crate) struct RestSession {
    pub(crate) timeline: Timeline,
    pub(crate) clients: OpenClientRequests,
    scenario: String,
    /// Outputs that have arrived for earlier requests.
    pub(crate) unread: Vec<(u64, ClientOutput)>,
    last_id: u64,
}

pub(crate) fn load_plan(scenario: &str) -> Arc<Plan> {
    let loaded =
        load(&["s.ron"], &Overrides::default(), &InMemorySources::new().with("s.ron", scenario));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{:?}\n{scenario}", loaded.diagnostics)))
}

pub(crate) fn make_deployment(name: &str, replicas: u32) -> Value {
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": {
        "replicas": replicas, "selector": {"matchLabels": {"app": name}},
        "template": {"metadata": {"labels": {"app": name}}, "spec": {
            "containers": [{"name": "main", "image": "registry.k8s.io/pause:3.9"}]}}}})
}

pub(crate) fn config_map(name: &str, data: &Value) -> Value {
    json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data})
}

pub(crate) fn body(response: &Response) -> Value {
    serde_json::from_slice(&response.body).expect("a JSON body")
}

impl RestSession {
    /// Starts the scenario and pauses it at 30 s.
    pub(crate) fn new(scenario: &str) -> RestSession {
        let mut timeline =
            Timeline::new(load_plan(scenario), RunOptions::default()).expect("a cluster");
        timeline.seek(SimTime::from_secs(30));
        let (clients, scenario) = (OpenClientRequests::default(), scenario.to_owned());
        RestSession { timeline, clients, scenario, unread: Vec::new(), last_id: 0 }
    }

    /// Returns the first output of a request, or `None` if it hangs.
    pub(crate) fn send_and_await_output(&mut self, request: Request) -> Option<ClientOutput> {
        self.last_id += 1;
        self.clients.enqueue_request(self.last_id, request);
        self.unread.extend(self.clients.poll(&mut self.timeline, true));
        let index = self.unread.iter().position(|(id, _)| *id == self.last_id)?;
        Some(self.unread.remove(index).1)
    }

    /// Cancels the last request and discards all unread output.
    pub(crate) fn cancel_last_request(&mut self) {
        self.clients.cancel(self.last_id);
        self.unread.clear();
    }

    pub(crate) fn send_and_await_response(&mut self, request: Request) -> Response {
        match self.send_and_await_output(request) {
            Some(ClientOutput::Response(response)) => response,
            other => panic!("no response: {other:?}"),
        }
    }

    /// Sends a JSON request and returns the status code and response body.
    pub(crate) fn send(&mut self, method: &str, target: &str, json: &Value) -> (u16, Value) {
        self.send_as(method, target, (JSON, json))
    }

    pub(crate) fn send_as(
        &mut self,
        method: &str,
        target: &str,
        content: (&str, &Value),
    ) -> (u16, Value) {
        let response = self
            .send_and_await_response(Request::new(method, target).with_body(content.0, content.1));
        (response.status, body(&response))
    }

    pub(crate) fn get(&mut self, target: &str) -> (u16, Value) {
        let response = self.send_and_await_response(Request::new("GET", target));
        (response.status, body(&response))
    }

    pub(crate) fn advance(&mut self, seconds: u64) {
        self.timeline.seek(self.timeline.run().now() + Span::secs(seconds));
    }

    /// Runs a kubectl command, advancing the clock while it waits. Returns the exit code and output.
    pub(crate) fn run_kubectl(&mut self, line: &str) -> (i32, String) {
        let args = prova_kubectl::split_shell_words(line).expect("a command line");
        let mut command = KubectlSession::new(&args).expect("a command");
        loop {
            match command.poll(&mut self.timeline) {
                KubectlProgress::Exited(code) => {
                    let (stdout, stderr) = command.take_output();
                    return (code, stdout + &stderr);
                }
                KubectlProgress::Waiting if !self.timeline.run().is_over() => self.advance(1),
                other @ (KubectlProgress::Waiting
                | KubectlProgress::NeedsManifests(_)
                | KubectlProgress::NeedsFile(_)
                | KubectlProgress::NeedsEdit(_)) => panic!("{line}: {other:?}"),
            }
        }
    }

    /// Asserts that replaying the saved session produces the same digest as the current run.
    pub(crate) fn assert_replays(&self) {
        let saved = self.timeline.actions().written_into(&self.scenario).expect("a scenario");
        let mut replay =
            Run::new(load_plan(&saved), RunOptions { seed: None, observe: false }).expect("a run");
        let until = self.timeline.run().now() + Span::secs(1);
        let mut live = self.timeline.run().clone();
        live.play_until(until);
        replay.play_until(until);
        assert_eq!(replay.sim().digest(), live.sim().digest(), "{saved}");
    }
}
