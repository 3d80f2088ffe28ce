//! Data-driven API server tests: `tests/dialogues/apiserver/*.txt`.
//!
//! One etcd member and one server. Each command is a request as kubectl would send it. Each response shows
//! the code, object, version and the fields selected by JSON pointer.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use super::dialogue;
use super::harness::{ApiServerHarness, format_watch_change};
use prova_api::{Kind, LabelSelector, Object, ObjectKey, Uid};
use prova_apiserver::Config;
use prova_kernel::Span;
use prova_wire::admission_webhook_messages::WebhookResponseSpec;
use prova_wire::api::{
    ApiCall, ApiOk, DeleteOptions, DeletionPropagation, FieldSelector, ListWatchScope, ObjectPart,
    Patch, Status,
};
use serde_json::{Value, json};

struct DialogueState {
    harness: ApiServerHarness,
    user: String,
    /// The last seen state of each object, for updates.
    last_seen: BTreeMap<(Kind, ObjectKey), Object>,
}

/// A command's arguments: `name=value` pairs, JSON (from the first brace on) and positional ones.
struct CommandArgs<'a> {
    positional: Vec<&'a str>,
    named: BTreeMap<&'a str, &'a str>,
    json: Value,
}

impl<'a> CommandArgs<'a> {
    fn parse(line: &'a str) -> Self {
        let (args, json) = line.split_at(line.find('{').unwrap_or(line.len()));
        let json = serde_json::from_str(json).unwrap_or_else(|_| json!({}));
        let (named, positional): (Vec<&str>, Vec<&str>) =
            args.split_whitespace().partition(|word| word.contains('='));
        let named = named.into_iter().filter_map(|word| word.split_once('=')).collect();
        CommandArgs { positional, named, json }
    }

    fn kind(&self) -> Kind {
        self.positional[1].parse().expect("a kind")
    }

    fn key(&self) -> ObjectKey {
        parse_object_key(self.positional[2])
    }
}

fn parse_object_key(text: &str) -> ObjectKey {
    match text.split_once('/') {
        Some((namespace, name)) => ObjectKey::new(namespace, name),
        None => ObjectKey::new("", text),
    }
}

#[test]
fn api_server_responses_match_the_transcripts() {
    let begin = || {
        let mut harness = ApiServerHarness::new(1, 1, &Config::default());
        harness.wait_until_ready();
        harness.connect_client(0, 0);
        DialogueState { harness, user: "kubernetes-admin".to_owned(), last_seen: BTreeMap::new() }
    };
    dialogue::run_dialogues("apiserver", begin, execute);
}

/// The error messages match Kubernetes exactly; each cites its source.
#[test]
fn api_server_errors_match_kubernetes() {
    let begin = || {
        let deny = Some("no image may be called latest".into());
        let denies = WebhookResponseSpec { deny, ..WebhookResponseSpec::default() };
        let slow =
            WebhookResponseSpec { latency: Some(Span::secs(3)), ..WebhookResponseSpec::default() };
        let webhooks = [("deny.shop.example".into(), denies), ("slow.shop.example".into(), slow)];
        let mut access = Config::default().access;
        access.anonymous = false;
        let config = Config {
            access,
            registrations: true,
            webhooks: Arc::new(webhooks.into_iter().collect()),
            // Allow one write in flight, so that a second one exceeds the limit.
            priority_and_fairness: false,
            max_mutating_requests_inflight: 1,
            ..Config::default()
        };
        let mut harness = ApiServerHarness::new(1, 1, &config);
        harness.wait_until_ready();
        harness.connect_client(0, 0);
        DialogueState { harness, user: "kubernetes-admin".to_owned(), last_seen: BTreeMap::new() }
    };
    dialogue::run_dialogues("refusals", begin, execute);
}

fn execute(state: &mut DialogueState, line: &str) -> String {
    let args = CommandArgs::parse(line);
    match args.positional[0] {
        "as" => {
            state.user = line.trim_start_matches("as ").to_owned();
            String::new()
        }
        "run" => {
            state
                .harness
                .run_with_keepalive(0, args.positional[1].parse::<Span>().expect("a time"));
            String::new()
        }
        "meanwhile" => {
            let line = line.trim_start_matches("meanwhile");
            let call = build_call(state, &CommandArgs::parse(line));
            state.harness.send((0, 0), &state.user, call);
            String::new()
        }
        "repeat" => patch_repeatedly(state, &args),
        "watch" => {
            let from = args.named.get("from").map_or(0, |text| text.parse().expect("a number"));
            let number = args.positional[2].parse().expect("a number");
            let watch = (number, args.kind(), from);
            state.harness.watch((0, 0), &state.user.clone(), watch, parse_scope(&args));
            format_watch_events(state)
        }
        "heard" => {
            state.harness.advance_by(Span::millis(100));
            format_watch_events(state)
        }
        _ => {
            let call = build_call(state, &args);
            let user = state.user.clone();
            let result = state
                .harness
                .call((0, 0), &user, call)
                .unwrap_or_else(|| panic!("no answer to {line}"));
            format_result(state, &args, result)
        }
    }
}

/// `repeat N KIND KEY`: patches one object N times.
fn patch_repeatedly(state: &mut DialogueState, args: &CommandArgs<'_>) -> String {
    let (kind, key) =
        (args.positional[2].parse().expect("a kind"), parse_object_key(args.positional[3]));
    for n in 0..args.positional[1].parse().expect("a number") {
        let patch = Box::new(Patch::Merge(json!({"data": {"n": format!("again {n}")}})));
        let call = ApiCall::Patch { kind, key: key.clone(), patch };
        let done = state.harness.call((0, 0), &state.user, call);
        assert!(done.is_some_and(|result| result.is_ok()), "a change is made");
    }
    String::new()
}

fn format_watch_events(state: &mut DialogueState) -> String {
    let mut out = String::new();
    for event in state.harness.take_watch_events(0) {
        let change = format_watch_change(&event.change);
        writeln!(out, "watch {} #{}: {change}", event.watch, event.place).expect("text");
    }
    if out.is_empty() { "nothing\n".to_owned() } else { out }
}

fn parse_scope(args: &CommandArgs<'_>) -> ListWatchScope {
    let named = |name: &str| args.named.get(name).map(|text| (*text).into());
    let labels = args.named.get("label").and_then(|text| text.split_once(':'));
    ListWatchScope {
        namespace: named("ns"),
        labels: labels.map(|pair| LabelSelector::of([pair].into_iter().collect())),
        field: named("node")
            .map(FieldSelector::NodeName)
            .or_else(|| named("name").map(FieldSelector::Name)),
    }
}

fn build_call(state: &DialogueState, args: &CommandArgs<'_>) -> ApiCall {
    let kind = args.kind();
    match args.positional[0] {
        "list" => return ApiCall::List { kind, scope: parse_scope(args) },
        "create" => return ApiCall::Create { object: build_object(args) },
        _ => {}
    }
    let key = args.key();
    match args.positional[0] {
        "get" => ApiCall::Get { kind, key },
        "patch" => ApiCall::Patch { kind, key, patch: Box::new(Patch::Merge(args.json.clone())) },
        "unfinalize" => {
            let done = args.positional[3..].iter().map(|text| (*text).into()).collect();
            ApiCall::Patch { kind, key, patch: Box::new(Patch::RemoveFinalizers(done)) }
        }
        "scale" => {
            let replicas = args.positional[3].parse().expect("a number");
            ApiCall::Patch { kind, key, patch: Box::new(Patch::Scale(replicas)) }
        }
        "update" => build_update(state, args, (kind, key)),
        "delete" => ApiCall::Delete { kind, key, options: parse_delete_options(args) },
        "evict" => ApiCall::Evict { pod: key, options: parse_delete_options(args) },
        "bind" => {
            let uid = if args.named.contains_key("uid") { Uid::new(1) } else { Uid::new(0) };
            ApiCall::Bind { pod: key, uid, node: args.positional[3].into() }
        }
        other => panic!("unknown command {other}"),
    }
}

/// Builds the object for a `create` command from its key and JSON arguments.
fn build_object(args: &CommandArgs<'_>) -> Object {
    let mut json = args.json.clone();
    let fields = json.as_object_mut().expect("an object");
    let metadata = fields.entry("metadata").or_insert_with(|| json!({}));
    let ObjectKey { namespace, name } = args.key();
    metadata["namespace"] = json!(namespace.as_str());
    metadata["name"] = json!(name.as_str());
    Object::from_json(args.kind(), json).expect("an object of its kind")
}

/// Builds an `update` from the last observed version of the object, so that tests can send stale updates.
fn build_update(state: &DialogueState, args: &CommandArgs<'_>, id: (Kind, ObjectKey)) -> ApiCall {
    let mut json = state.last_seen[&id].to_json();
    merge(&mut json, &args.json);
    let part = match args.named.get("part").copied() {
        Some("status") => ObjectPart::Status,
        Some("scale") => ObjectPart::Scale,
        Some("finalize") => ObjectPart::Finalize,
        _ => ObjectPart::Main,
    };
    ApiCall::Update { object: Object::from_json(id.0, json).expect("an object"), part }
}

fn merge(target: &mut Value, change: &Value) {
    match (target, change) {
        (Value::Object(target), Value::Object(change)) => {
            for (key, value) in change {
                merge(target.entry(key.clone()).or_insert(Value::Null), value);
            }
        }
        (target, change) => *target = change.clone(),
    }
}

fn parse_delete_options(args: &CommandArgs<'_>) -> DeleteOptions {
    DeleteOptions {
        grace_period_seconds: args.named.get("grace").and_then(|text| text.parse().ok()),
        uid: args.named.get("uid").map(|_| Uid::new(1)),
        propagation: match args.named.get("propagation").copied() {
            Some("foreground") => DeletionPropagation::Foreground,
            Some("orphan") => DeletionPropagation::Orphan,
            _ => DeletionPropagation::Background,
        },
    }
}

fn format_result(
    state: &mut DialogueState,
    args: &CommandArgs<'_>,
    result: Result<ApiOk, Status>,
) -> String {
    match result {
        Err(status) => {
            format!("{} {:?}: {}\n", status.reason.code(), status.reason, status.message)
        }
        Ok(ApiOk::Done | ApiOk::Token(_)) => "200\n".to_owned(),
        Ok(ApiOk::List { items, version }) => {
            let mut out = format!("200 version={version}\n");
            for object in items.iter() {
                writeln!(out, "  {}", format_object(object)).expect("text");
            }
            out
        }
        Ok(ApiOk::Object(object)) => {
            state.last_seen.insert((object.kind(), object.key()), object.clone());
            let mut out = format!("200 {}\n", format_object(&object));
            let json = object.to_json();
            for pointer in args.positional.iter().filter(|word| word.starts_with('/')) {
                let value = json.pointer(pointer).unwrap_or(&Value::Null);
                writeln!(out, "  {pointer} = {value}").expect("text");
            }
            out
        }
    }
}

fn format_object(object: &Object) -> String {
    let meta = object.meta();
    let mut line = format!("{} {} v={}", object.kind(), object.key(), meta.resource_version);
    if meta.generation > 0 {
        write!(line, " generation={}", meta.generation).expect("text");
    }
    if meta.is_terminating() {
        line.push_str(" terminating");
    }
    line
}
