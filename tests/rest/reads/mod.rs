//! Reads: discovery, gets, lists, watches, reviews and metrics.

mod access;
mod availability;
mod discovery;
mod lists;
mod objects;
mod watches;

use std::sync::Arc;

use prova_apimachinery::message::{Request, Response};
use prova_kernel::SimTime;
use prova_rest_api::{RequestOutcome, ResponseStream, RestContext, handle};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use serde_json::Value;

const CORE: &str = "/api/v1/namespaces/default";
const GEARS: &str = "/apis/example.com/v1/namespaces/default/gears";
const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

/// A run with the objects of `objects.yaml` and `gear.yaml`.
#[derive(Clone)]
struct ReadCluster {
    run: Run,
    time_offset: i64,
}

impl ReadCluster {
    /// Builds a cluster from RON fields and steps, and runs it to 50 s.
    fn with_scenario(cluster: &str, steps: &str) -> ReadCluster {
        let scenario = format!(
            r#"(title: "reads", until: "5m", cluster: ({cluster}), apply: ["objects.yaml"],
                steps: [(at: "10s", do: apply("gear.yaml")), {steps}])"#
        );
        let texts = InMemorySources::new()
            .with("reads.ron", scenario)
            .with("objects.yaml", include_str!("objects.yaml"))
            .with("gear.yaml", include_str!("gear.yaml"))
            .with("relabel.yaml", include_str!("relabel.yaml"));
        let loaded = load(&["reads.ron"], &Overrides::default(), &texts);
        let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
        let run = Run::new(Arc::new(plan), RunOptions::default()).expect("a cluster");
        let mut cluster = ReadCluster { run, time_offset: 0 };
        cluster.run_until(50);
        cluster
    }

    fn new() -> ReadCluster {
        ReadCluster::with_scenario("", "")
    }

    fn run_until(&mut self, seconds: u64) {
        self.run.play_until(SimTime::from_secs(seconds));
    }

    fn rest_context(&self) -> RestContext<'_> {
        RestContext { sim: self.run.sim(), plan: self.run.plan(), time_offset: self.time_offset }
    }

    fn handle(&self, target: &str) -> RequestOutcome {
        handle(self.rest_context(), &Request::new("GET", target))
    }

    fn send(&self, request: &Request) -> Response {
        let handled = handle(self.rest_context(), request);
        let RequestOutcome::Response(response) = handled else {
            panic!("{request:?}: {handled:?}")
        };
        response
    }

    fn response(&self, target: &str) -> Response {
        self.send(&Request::new("GET", target))
    }

    /// The body of a successful GET.
    fn get_as(&self, target: &str, accept: &str) -> Value {
        let response = self.send(&request_with_accept(target, accept));
        assert_eq!(response.status, 200, "{target}: {}", String::from_utf8_lossy(&response.body));
        body(&response)
    }

    fn get(&self, target: &str) -> Value {
        self.get_as(target, "application/json")
    }

    fn watch_as(&self, target: &str, accept: &str) -> ResponseStream {
        let handled = handle(self.rest_context(), &request_with_accept(target, accept));
        let RequestOutcome::Stream(_, stream) = handled else { panic!("{target}: {handled:?}") };
        stream
    }

    fn watch(&self, target: &str) -> ResponseStream {
        self.watch_as(target, "application/json")
    }

    /// Returns the pending watch events and whether the watch has ended.
    fn drain_ready_events(&self, stream: &mut ResponseStream) -> (Vec<Value>, bool) {
        let mut events = Vec::new();
        loop {
            let chunk = stream.poll(self.rest_context());
            let lines = serde_json::Deserializer::from_slice(&chunk.bytes).into_iter::<Value>();
            events.extend(lines.map(|event| event.expect("a JSON event")));
            if chunk.is_last || chunk.bytes.is_empty() {
                return (events, chunk.is_last);
            }
        }
    }
}

fn request_with_accept(target: &str, accept: &str) -> Request {
    Request { accept: accept.to_owned(), ..Request::new("GET", target) }
}

fn body(response: &Response) -> Value {
    serde_json::from_slice(&response.body).expect("a JSON body")
}

fn items(list: &Value) -> &[Value] {
    list.as_array().unwrap_or_else(|| panic!("not a list: {list}"))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("not a string: {value}"))
}

/// The string at a JSON pointer in each item of a list.
fn strings_at<'a>(list: &'a Value, pointer: &str) -> Vec<&'a str> {
    items(list).iter().map(|item| text(item.pointer(pointer).unwrap_or(item))).collect()
}

fn names(list: &Value) -> Vec<&str> {
    strings_at(&list["items"], "/metadata/name")
}

#[test]
fn error_messages_match_the_api_server() {
    crate::dialogue::run_dialogues("rest", ReadCluster::new, |cluster, line| {
        let (method, target) = line.split_once(' ').expect("a method and a target");
        let response = cluster.send(&Request::new(method, target));
        let Ok(status) = serde_json::from_slice::<Value>(&response.body) else {
            return format!(
                "{} {}\n",
                response.status,
                String::from_utf8_lossy(&response.body).trim()
            );
        };
        let details =
            status.get("details").map(|details| format!("\n{details}")).unwrap_or_default();
        format!(
            "{} {}: {}{details}\n",
            response.status,
            text(&status["reason"]),
            text(&status["message"])
        )
    });
}

#[test]
fn reads_do_not_change_the_digest() {
    let (mut read, mut unread) = (ReadCluster::new(), ReadCluster::new());
    let mut watch = read.watch("/api/v1/pods?watch=true");
    for second in 51..70 {
        read.get_as("/api/v1/pods", TABLE);
        read.get("/apis/metrics.k8s.io/v1beta1/nodes");
        read.drain_ready_events(&mut watch);
        read.run_until(second);
    }
    unread.run_until(69);
    assert_eq!(read.run.sim().digest(), unread.run.sim().digest());
}
