//! `etcd/semantics`: replays sessions recorded from a real etcd server.
//!
//! A case lists steps and their responses. `parse` converts a step to a request, [`ReplayServer`] executes
//! it, and `show` converts the response to the file's format.

mod membership;
mod parse;
mod server;
mod show;

use serde_json::{Map, Value, json};

use self::server::ReplayServer;
use super::case::{ConformanceCase, text_or};

/// Replays one recorded session.
///
/// Recordings omit the delay after a `kill`. A case passes if it matches either with no delay or after the
/// other members have detected the failure.
pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    replay(case, 0).or_else(|error| replay(case, STEP_DOWN_MS).map_err(|_| error))
}

/// The time after which a leader without a majority has stepped down.
const STEP_DOWN_MS: u64 = 3000;

fn replay(case: &ConformanceCase, after_kill_ms: u64) -> Result<(), String> {
    if !["single", "cluster"].contains(&case.kind()) {
        return case.unknown_kind();
    }
    let list = |field: &str| case.raw().get(field).and_then(Value::as_array).cloned();
    let steps = list("steps").ok_or("a case has steps")?;
    let expect = list("expect").ok_or("a case has an expect")?;
    if steps.len() != expect.len() {
        return Err(format!("{} steps, {} answers", steps.len(), expect.len()));
    }
    let mut server = ReplayServer::new(&list("server_flags").unwrap_or_default())?;
    for (number, (step, expected)) in steps.iter().zip(&expect).enumerate() {
        let op = text_or(step, "op", "");
        let mut args = step.get("args").cloned().unwrap_or_else(|| json!({}));
        if op == "pause" {
            args["stays"] = json!(steps[number..].iter().any(|later| later["op"] == "resume"));
        }
        let got = execute_step(&mut server, op, &args)
            .map_err(|error| format!("step {} ({op}): {error}", number + 1))?;
        if op == "kill" {
            server.sleep(after_kill_ms);
        }
        let mut expected = parse::expand_repeats(expected);
        if case.kind() == "cluster" {
            fill_missing_fields(&mut expected, &got);
        }
        find_mismatch(&got, &expected)
            .map_or(Ok(()), |error| Err(format!("step {} ({op}): {error}", number + 1)))?;
    }
    Ok(())
}

fn execute_step(server: &mut ReplayServer, op: &str, args: &Value) -> Result<Value, String> {
    match op {
        "sleep" => server.sleep(args["ms"].as_u64().ok_or("sleep needs ms")?),
        "restart" => return server.restart(args["member"].as_str()),
        "cluster" => return server.start_cluster(args),
        "pause" => return server.pause(args),
        "resume" => return server.resume(args["member"].as_str()),
        "start" => return server.start(args["member"].as_str()),
        "process_exited" => return server.wait_and_report_exit(args["member"].as_str()),
        "add_learner_and_promote" => return membership::add_learner_and_promote(server, args),
        "restore_quorum_after_timed_out_put" => return restore_quorum(server, args),
        "kill" => return server.kill(args["member"].as_str()),
        "partition" => return server.partition(args),
        "heal" => server.heal(),
        "leader" => return Ok(server.leader()),
        "status" => return server.status(args["member"].as_str()),
        "move_leader" => {
            let result = server.move_leader(args)?;
            return Ok(show::result_to_json(&result, server.leases()));
        }
        "member_list" | "member_add" | "member_remove" | "member_promote" => {
            let request = server.member_request(op, args)?;
            let index = server.member_index(args["via"].as_str())?;
            let result = server.call(index, request);
            if op == "member_add" && result.is_ok() {
                server.name_new_member(args["as_"].as_str());
            }
            return Ok(show::result_to_json(&result, server.leases()));
        }
        "watch_open" => return server.open_watch(text_or(args, "name", ""), args),
        "watch_read" => {
            let events = args["events"].as_u64().ok_or("watch_read needs events")?;
            return server.read_watch_responses(text_or(args, "name", ""), events);
        }
        "watch_cancel" => return server.cancel_watch(text_or(args, "name", "")),
        "fill" => return put_until_rejected(server, args),
        _ => {
            let request = parse::parse_request(op, args, server.leases())?;
            let index = server.member_index(args["member"].as_str())?;
            let result = server.call(index, request);
            return Ok(show::result_to_json(&result, server.leases()));
        }
    }
    Ok(json!({"ok": true}))
}

/// Sends a write that times out because both followers are down, and then restarts the followers.
fn restore_quorum(server: &mut ReplayServer, args: &Value) -> Result<Value, String> {
    let followers = [Some("follower1"), Some("follower2")];
    execute_step(server, "put", &json!({"key": args["key"], "value": args["old"]}))?;
    followers.into_iter().try_for_each(|name| server.kill(name).map(drop))?;
    let put = execute_step(server, "put", &json!({"key": args["key"], "value": args["new"]}))?;
    followers.into_iter().try_for_each(|name| server.start(name).map(drop))?;
    Ok(json!({"ok": put["ok"] == false}))
}

/// Puts large values until the server rejects one.
fn put_until_rejected(server: &mut ReplayServer, args: &Value) -> Result<Value, String> {
    let size = usize::try_from(args["size"].as_u64().ok_or("fill needs size")?)
        .map_err(|e| e.to_string())?;
    let mut last = json!({"ok": true});
    for number in 0..args["max"].as_u64().ok_or("fill needs max")? {
        let key = format!("{}{number}", text_or(args, "key", "f"));
        let put = json!({"key": key, "value": {"repeat": "x", "n": size}});
        last = execute_step(server, "put", &put)?;
        if last["ok"] == json!(false) {
            break;
        }
    }
    Ok(last)
}

/// Cluster revisions depend on elections, so these cases omit some key-value fields. They are copied from the
/// response.
fn fill_missing_fields(expected: &mut Value, got: &Value) {
    if let (Some(expected), Some(got)) = (expected.as_object_mut(), got.as_object()) {
        for (field, value) in expected.iter_mut() {
            fill_missing_in_list(value, got.get(field).unwrap_or(&Value::Null));
        }
    }
}

fn fill_missing_in_list(expected: &mut Value, got: &Value) {
    let (Some(expected), Some(got)) = (expected.as_array_mut(), got.as_array()) else { return };
    for (entry, other) in expected.iter_mut().zip(got) {
        if let (Some(entry), Some(other)) = (entry.as_object_mut(), other.as_object()) {
            for (field, value) in other {
                entry.entry(field).or_insert_with(|| value.clone());
            }
        }
    }
}

/// At the top level, only the fields in `expected` are compared. Nested values must be equal.
fn find_mismatch(got: &Value, expected: &Value) -> Option<String> {
    let Some(fields) = expected.as_object() else {
        return Some("the expected answer is no object".to_owned());
    };
    if let Some(allowed) = fields.get("any_of").and_then(Value::as_array) {
        let fits = allowed.iter().any(|entry| find_mismatch(got, entry).is_none());
        return (!fits).then(|| format!("got {got}, which is none of {allowed:?}"));
    }
    fields.iter().find_map(|(field, want)| match field.as_str() {
        "note" => None,
        _ if field.ends_with("_observed") || field.starts_with("observed") => None,
        "value" | "value_in" => {
            let value = &got["kvs"][0]["value"];
            let fits = want.as_array().map_or(want == value, |any| any.contains(value));
            (!fits).then(|| format!("{field}: got {value}, expected {want}"))
        }
        "term_advanced_at_least" => {
            let delta = got["term_delta"].as_u64();
            (delta < want.as_u64()).then(|| format!("the term advanced by {delta:?}"))
        }
        "ttl_between" => {
            let ttl = got["ttl"].as_i64();
            let fits = want[0].as_i64() <= ttl && ttl <= want[1].as_i64();
            (!fits).then(|| format!("ttl {ttl:?} is not within {want}"))
        }
        "responses" if want.as_array().is_some_and(|w| w.iter().any(is_watch_response)) => {
            find_watch_mismatch(&got["responses"], want)
        }
        _ => (got[field] != *want).then(|| {
            let got = &got[field];
            format!("{field}: got {got}, expected {want}")
        }),
    })
}

/// Whether the value is a response from `watch_read`.
fn is_watch_response(response: &Value) -> bool {
    ["created", "events", "canceled"].iter().any(|field| response.get(field).is_some())
}

/// Compares watch responses, ignoring batching because it depends on timing. The events must match in order,
/// no revision may be split across responses, and responses without events must be equal.
fn find_watch_mismatch(got: &Value, want: &Value) -> Option<String> {
    let no_responses = Vec::new();
    let got = got.as_array().unwrap_or(&no_responses);
    let want = want.as_array().unwrap_or(&no_responses);
    let events = |responses: &[Value]| -> Vec<Value> {
        responses.iter().filter_map(|r| r["events"].as_array()).flatten().cloned().collect()
    };
    if events(got) != events(want) {
        return Some(format!("events: got {:?}, expected {:?}", events(got), events(want)));
    }
    let revisions = |response: &Value| -> Vec<i64> {
        let events = response["events"].as_array().cloned().unwrap_or_default();
        events.iter().filter_map(|event| event["kv"]["mod_revision"].as_i64()).collect()
    };
    for (entry, next) in got.iter().zip(got.iter().skip(1)) {
        if let (Some(last), Some(first)) = (revisions(entry).last(), revisions(next).first())
            && last == first
        {
            return Some(format!("revision {last} is split over two responses"));
        }
    }
    let others = |responses: &[Value]| -> Vec<Map<String, Value>> {
        let other = |r: &&Value| r.get("events").is_none();
        responses.iter().filter(other).filter_map(|r| r.as_object().cloned()).collect()
    };
    let (got, want) = (others(got), others(want));
    let fits = got.len() == want.len()
        && got.iter().zip(&want).all(|(g, w)| w.iter().all(|(k, v)| g.get(k) == Some(v)));
    (!fits).then(|| format!("responses without events: got {got:?}, expected {want:?}"))
}
