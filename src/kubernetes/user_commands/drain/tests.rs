//! Tests of the pods that a drain deletes or refuses to delete.

use super::*;
use serde_json::{Value, json};

fn make_pod(name: &str, owner: Option<&str>, spec: Value) -> Object {
    let owners: Vec<Value> = owner
        .map(|kind| json!({"kind": kind, "name": "x", "uid": Uid::new(7), "controller": true}))
        .into_iter()
        .collect();
    let meta = json!({"name": name, "namespace": "default", "ownerReferences": owners});
    Object::from_json(Kind::Pod, json!({"metadata": meta, "spec": spec})).expect("a pod")
}

/// Drains `pods`, with `answer` responding to evictions. Returns the outcome and the elapsed seconds.
fn run_drain(
    flags: DrainFlags,
    pods: Vec<Object>,
    answer: impl Fn(SimTime) -> Result<ApiOk, Status>,
) -> (Result<Str, Str>, u64) {
    let (mut now, mut evicted) = (SimTime::ZERO, Vec::new());
    let (mut drain, mut next) = DrainCommand::begin("n1".into(), flags, true);
    for _ in 0..1_000 {
        let call = match next {
            CommandAction::Done(outcome) => {
                return (outcome.map_err(|error| error.message), now.as_secs());
            }
            CommandAction::Call(call) => call,
            CommandAction::CallLater(call, wait) => {
                now += wait;
                call
            }
        };
        let missing = || Status::new(StatusReason::NotFound, "not found");
        let result = if let ApiCall::List { .. } = call {
            Ok(ApiOk::List { items: pods.clone().into(), version: 1 })
        } else if let ApiCall::Evict { pod, .. } = call {
            let answer = answer(now);
            evicted.extend(answer.is_ok().then_some(pod));
            answer
        } else if matches!(&call, ApiCall::Get { kind: Kind::Pod, key } if evicted.contains(key)) {
            Err(missing())
        } else {
            Ok(ApiOk::Object(Node::default().into()))
        };
        next = drain.on_response(result, now);
    }
    panic!("the drain does not end");
}

#[test]
fn drain_fails_when_a_pod_requires_a_missing_flag() {
    let local = json!({"volumes": [{"name": "tmp", "emptyDir": {}}]});
    let pods = || {
        vec![
            make_pod("web", Some("ReplicaSet"), json!({})),
            make_pod("bare", None, json!({})),
            make_pod("log", Some("DaemonSet"), json!({})),
            make_pod("cache", Some("ReplicaSet"), local.clone()),
        ]
    };
    let (outcome, _) = run_drain(DrainFlags::default(), pods(), |_| panic!("none may go"));
    let text = outcome.expect_err("an error");
    for part in [
        "--ignore-daemonsets to ignore): default/log",
        "--force to override): default/bare",
        "--delete-emptydir-data to override): default/cache",
    ] {
        assert!(text.contains(part), "{text}");
    }
    let flags = DrainFlags {
        ignore_daemonsets: true,
        force: true,
        delete_emptydir_data: true,
        ..DrainFlags::default()
    };
    let (outcome, _) = run_drain(flags, pods(), |_| Ok(ApiOk::Done));
    let text = outcome.expect("all may go");
    assert!(text.contains("Warning: deleting Pods that declare no controller: default/bare; ignoring DaemonSet-managed Pods: default/log"), "{text}");
    assert!(text.contains("pod/web evicted") && text.ends_with("node/n1 drained"), "{text}");
    assert!(!text.contains("pod/log"), "{text}");
}

#[test]
fn blocked_eviction_is_retried_every_five_seconds_until_the_timeout() {
    let blocked_until = |until: u64| {
        move |now: SimTime| {
            if now.as_secs() >= until {
                Ok(ApiOk::Done)
            } else {
                Err(Status::new(StatusReason::TooManyRequests, "no"))
            }
        }
    };
    let pods = || vec![make_pod("web", Some("ReplicaSet"), json!({}))];
    let (outcome, elapsed) = run_drain(DrainFlags::default(), pods(), blocked_until(12));
    assert_eq!((outcome.is_ok(), elapsed), (true, 15));
    let flags = DrainFlags { timeout: Some(Span::secs(90)), ..DrainFlags::default() };
    let (outcome, elapsed) = run_drain(flags, pods(), blocked_until(u64::MAX));
    assert!(outcome.expect_err("no end").ends_with("global timeout reached: 1m30s"));
    assert_eq!(elapsed, 90);
}
