//! Tests of the pods that a drain deletes or refuses to delete.

use super::*;
use serde_json::{Value, json};

fn pod(name: &str, owner: Option<&str>, spec: Value) -> Object {
    let owners: Vec<Value> = owner
        .map(|kind| json!({"kind": kind, "name": "x", "uid": Uid::new(7), "controller": true}))
        .into_iter()
        .collect();
    let meta = json!({"name": name, "namespace": "default", "ownerReferences": owners});
    Object::from_json(Kind::Pod, json!({"metadata": meta, "spec": spec})).expect("a pod")
}

/// Plays a drain of these pods; `answer` answers evictions. Gives the outcome and how long it took.
fn play(
    flags: DrainFlags,
    pods: Vec<Object>,
    answer: impl Fn(SimTime) -> Result<ApiOk, Status>,
) -> (Result<Str, Str>, u64) {
    let (mut now, mut gone) = (SimTime::ZERO, Vec::new());
    let (mut drain, mut next) = Drain::begin("n1".into(), flags);
    for _ in 0..1_000 {
        let call = match next {
            Next::Done(outcome) => return (outcome, now.as_secs()),
            Next::Call(call) => call,
            Next::CallLater(call, wait) => {
                now += wait;
                call
            }
        };
        let missing = || Status::new(StatusReason::NotFound, "not found");
        let result = if let ApiCall::List { .. } = call {
            Ok(ApiOk::List { items: pods.clone().into(), version: 1 })
        } else if let ApiCall::Evict { pod, .. } = call {
            let answer = answer(now);
            gone.extend(answer.is_ok().then_some(pod));
            answer
        } else if matches!(&call, ApiCall::Get { kind: Kind::Pod, key } if gone.contains(key)) {
            Err(missing())
        } else {
            Ok(ApiOk::Object(Node::default().into()))
        };
        next = drain.answered(result, now);
    }
    panic!("the drain does not end");
}

#[test]
fn what_must_not_go_without_a_flag_keeps_all_pods_there() {
    let local = json!({"volumes": [{"name": "tmp", "emptyDir": {}}]});
    let pods = || {
        vec![
            pod("web", Some("ReplicaSet"), json!({})),
            pod("bare", None, json!({})),
            pod("log", Some("DaemonSet"), json!({})),
            pod("cache", Some("ReplicaSet"), local.clone()),
        ]
    };
    let (outcome, _) = play(DrainFlags::default(), pods(), |_| panic!("nobody may go"));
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
    let (outcome, _) = play(flags, pods(), |_| Ok(ApiOk::Done));
    let text = outcome.expect("all may go");
    assert!(text.contains("Warning: deleting Pods that declare no controller: default/bare; ignoring DaemonSet-managed Pods: default/log"), "{text}");
    assert!(text.contains("pod/web evicted") && text.ends_with("node/n1 drained"), "{text}");
    assert!(!text.contains("pod/log"), "{text}");
}

#[test]
fn a_refused_eviction_is_tried_again_every_five_seconds_until_the_time_is_over() {
    let held = |until: u64| {
        move |now: SimTime| {
            if now.as_secs() >= until {
                Ok(ApiOk::Done)
            } else {
                Err(Status::new(StatusReason::TooManyRequests, "no"))
            }
        }
    };
    let pods = || vec![pod("web", Some("ReplicaSet"), json!({}))];
    let (outcome, took) = play(DrainFlags::default(), pods(), held(12));
    assert_eq!((outcome.is_ok(), took), (true, 15));
    let flags = DrainFlags { timeout: Some(Span::secs(90)), ..DrainFlags::default() };
    let (outcome, took) = play(flags, pods(), held(u64::MAX));
    assert!(outcome.expect_err("no end").ends_with("global timeout reached: 1m30s"));
    assert_eq!(took, 90);
}
