//! Converts etcd responses to the JSON format of the cases.

use std::sync::Arc;

use prova_wire::etcd::{
    AlarmType, DeleteRangeResponse, EtcdResponse, EtcdResult, Event, EventType, GrpcStatusCode,
    KeyValue, LeaseId, MemberInfo, NO_LEASE, PutResponse, RangeResponse, ResponseOp, TxnResponse,
    WatchResponse,
};
use serde_json::{Value, json};

use super::parse::Leases;

pub(super) fn result_to_json(result: &EtcdResult, leases: &Leases) -> Value {
    let mut json = match result {
        Ok(response) => self::response_to_json(response, leases),
        Err(error) => {
            // The gRPC library in etcd 3.4 does not map context errors to a status code, so it reports them
            // as `Unknown`.
            let code = if error.code() == GrpcStatusCode::DeadlineExceeded {
                GrpcStatusCode::Unknown
            } else {
                error.code()
            };
            return json!({"ok": false, "error": error.to_string(), "code": code.name()});
        }
    };
    json["ok"] = json!(true);
    json
}

fn response_to_json(response: &EtcdResponse, leases: &Leases) -> Value {
    let revision = response.header().revision;
    match response {
        EtcdResponse::Range(r) => range_to_json(r, leases),
        EtcdResponse::Put(r) => put_to_json(r, leases),
        EtcdResponse::DeleteRange(r) => delete_to_json(r, leases),
        EtcdResponse::Txn(r) => txn_to_json(r, leases),
        EtcdResponse::Compact(header) => json!({"current_revision": header.revision}),
        EtcdResponse::LeaseGrant(r) => {
            json!({"revision": revision, "id": lease_name(r.id, leases), "ttl": r.ttl})
        }
        EtcdResponse::LeaseKeepAlive(r) => json!({"revision": revision, "ttl": r.ttl}),
        EtcdResponse::LeaseTimeToLive(r) => json!({
            "revision": revision, "ttl": r.ttl, "granted_ttl": r.granted_ttl,
            "keys": r.keys.iter().map(|key| key.to_string()).collect::<Vec<_>>(),
        }),
        EtcdResponse::LeaseLeases(r) => {
            let mut ids = r.leases.clone();
            ids.sort_by_key(|id| leases.iter().position(|granted| granted == id));
            json!({"leases": ids.into_iter().map(|id| lease_name(id, leases)).collect::<Vec<_>>()})
        }
        EtcdResponse::Alarm(r) => json!({"alarms": r.alarms.iter().map(|a| match a.alarm {
            AlarmType::NoSpace => "NOSPACE",
            AlarmType::Corrupt => "CORRUPT",
        }).collect::<Vec<_>>()}),
        EtcdResponse::HashKv(r) => {
            json!({"revision": revision, "hash": r.hash, "compact_revision": r.compact_revision})
        }
        EtcdResponse::Members(r) => {
            let member = |member: &MemberInfo| json!({"id": member.id, "is_learner": member.learner, "started": member.started});
            json!({"members": r.members.iter().map(member).collect::<Vec<_>>()})
        }
        EtcdResponse::LeaseRevoke(_)
        | EtcdResponse::Status(_)
        | EtcdResponse::Defragment(_)
        | EtcdResponse::MoveLeader(_) => json!({"revision": revision}),
    }
}

fn range_to_json(r: &RangeResponse, leases: &Leases) -> Value {
    json!({
        "revision": r.header.revision, "kvs": key_values_to_json(&r.kvs, leases), "count": r.count,
        "more": r.more,
    })
}

fn put_to_json(r: &PutResponse, leases: &Leases) -> Value {
    let mut json = json!({"revision": r.header.revision});
    if let Some(kv) = &r.prev_kv {
        json["prev_kv"] = key_value_to_json(kv, leases);
    }
    json
}

fn delete_to_json(r: &DeleteRangeResponse, leases: &Leases) -> Value {
    let mut json = json!({"revision": r.header.revision, "deleted": r.deleted});
    if !r.prev_kvs.is_empty() {
        json["prev_kvs"] = key_values_to_json(&r.prev_kvs, leases);
    }
    json
}

fn txn_to_json(r: &TxnResponse, leases: &Leases) -> Value {
    let op = |response: &ResponseOp| {
        let (mut json, op) = match response {
            ResponseOp::Range(r) => (range_to_json(r, leases), "get"),
            ResponseOp::Put(r) => (put_to_json(r, leases), "put"),
            ResponseOp::DeleteRange(r) => (delete_to_json(r, leases), "del"),
            ResponseOp::Txn(r) => (txn_to_json(r, leases), "txn"),
        };
        json["op"] = json!(op);
        json
    };
    json!({
        "revision": r.header.revision, "succeeded": r.succeeded,
        "responses": r.responses.iter().map(op).collect::<Vec<_>>(),
    })
}

pub(super) fn watch_to_json(response: &WatchResponse, leases: &Leases) -> Value {
    let mut json = json!({"revision": response.revision});
    if response.created {
        json["created"] = json!(true);
    }
    if response.canceled {
        json["canceled"] = json!(true);
    }
    if response.compact_revision != 0 {
        json["compact_revision"] = json!(response.compact_revision);
    }
    if let Some(reason) = response.cancel_reason {
        json["cancel_reason"] = json!(reason.to_string());
    }
    if !response.events.is_empty() {
        json["events"] =
            response.events.iter().map(|event| self::event_to_json(event, leases)).collect();
    }
    json
}

fn event_to_json(event: &Event, leases: &Leases) -> Value {
    let mut json = match event.kind() {
        EventType::Put => json!({"type": "PUT", "kv": key_value_to_json(&event.kv, leases)}),
        EventType::Delete => json!({
            "type": "DELETE",
            "kv": {"key": event.kv.key.to_string(), "mod_revision": event.kv.mod_revision},
        }),
    };
    if let Some(kv) = &event.prev_kv {
        json["prev_kv"] = key_value_to_json(kv, leases);
    }
    json
}

fn key_values_to_json(kvs: &[Arc<KeyValue>], leases: &Leases) -> Value {
    kvs.iter().map(|kv| key_value_to_json(kv, leases)).collect()
}

fn key_value_to_json(kv: &KeyValue, leases: &Leases) -> Value {
    let mut pair = json!({
        "key": kv.key.to_string(), "value": kv.value.as_text().unwrap_or_default(),
        "create_revision": kv.create_revision, "mod_revision": kv.mod_revision,
        "version": kv.version,
    });
    if kv.lease != NO_LEASE {
        pair["lease"] = lease_name(kv.lease, leases);
    }
    pair
}

/// The lease's name in the case, such as `L1`.
fn lease_name(id: LeaseId, leases: &Leases) -> Value {
    leases
        .iter()
        .position(|granted| *granted == id)
        .map_or(json!(id), |n| json!(format!("L{}", n + 1)))
}
