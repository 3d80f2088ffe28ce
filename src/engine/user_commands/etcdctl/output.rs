//! What `etcdctl` prints, on one line: `; ` stands for a line break, and a key is beside its value.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/printer_simple.go.

use std::sync::Arc;

use crate::api::Str;
use crate::wire::etcd::{
    AlarmMember, AlarmType, DeleteRangeResponse, EtcdError, EtcdRequest, EtcdResponse, EtcdResult,
    Event, EventType, KeyValue, LeaseKeepAliveResponse, LeaseTimeToLiveResponse, MemberInfo,
    PutResponse, ResponseOp, StatusResponse, TxnResponse, stored_bytes,
};

/// The answer to a request.
pub(super) fn answer(request: &EtcdRequest, result: &EtcdResult) -> Result<Str, Str> {
    let response = result.as_ref().map_err(|error| failure(request, *error))?;
    let text = match response {
        EtcdResponse::Range(range) if range.kvs.is_empty() => format!("{} keys", range.count),
        EtcdResponse::Range(range) => line(range.kvs.iter().map(pair)),
        EtcdResponse::Put(done) => put(done),
        EtcdResponse::DeleteRange(gone) => deleted(gone),
        EtcdResponse::Txn(done) => txn(done),
        EtcdResponse::Compact(_) => {
            let revision =
                if let EtcdRequest::Compact(asked) = request { asked.revision } else { 0 };
            format!("compacted revision {revision}")
        }
        EtcdResponse::Alarm(alarms) => line(alarms.alarms.iter().map(alarm)),
        EtcdResponse::Status(status) => told_status(status),
        EtcdResponse::Defragment(header) => {
            format!("Finished defragmenting etcd member[etcd-{}]", header.member_id)
        }
        EtcdResponse::Members(found) => line(found.members.iter().map(member)),
        EtcdResponse::MoveLeader(header) => {
            let to = if let EtcdRequest::MoveLeader(to) = request { *to } else { 0 };
            format!("Leadership transferred from {} to {to}", header.member_id)
        }
        EtcdResponse::LeaseGrant(lease) => {
            format!("lease {:016x} granted with TTL({}s)", lease.id, lease.ttl)
        }
        EtcdResponse::LeaseRevoke(_) => {
            let id = if let EtcdRequest::LeaseRevoke(id) = request { *id } else { 0 };
            format!("lease {id:016x} revoked")
        }
        EtcdResponse::LeaseKeepAlive(lease) if lease.ttl <= 0 => {
            return Err(failure(request, EtcdError::LeaseNotFound));
        }
        EtcdResponse::LeaseKeepAlive(lease) => renewed(lease),
        EtcdResponse::LeaseTimeToLive(lease) => {
            time_to_live(lease, matches!(request, EtcdRequest::LeaseTimeToLive(it) if it.keys))
        }
        EtcdResponse::LeaseLeases(all) => {
            let ids = all.leases.iter().map(|id| format!("{id:016x}"));
            line([format!("found {} leases", all.leases.len())].into_iter().chain(ids))
        }
        EtcdResponse::HashKv(_) => "OK".to_owned(),
    };
    Ok(text.into())
}

/// Source: etcd-io/etcd:etcdctl/ctlv3/command/lease_command.go.
pub(super) fn failure(request: &EtcdRequest, error: EtcdError) -> Str {
    if matches!(request, EtcdRequest::LeaseGrant(_)) {
        arcstr::format!("Error: failed to grant lease ({error})")
    } else if matches!(request, EtcdRequest::LeaseRevoke(_)) {
        arcstr::format!("Error: failed to revoke lease ({error})")
    } else {
        arcstr::format!("Error: {error}")
    }
}

pub(super) fn events(events: &[Event]) -> String {
    line(events.iter().flat_map(|event| {
        let kind = if event.kind() == EventType::Put { "PUT" } else { "DELETE" };
        [kind.to_owned()].into_iter().chain(event.prev_kv.iter().chain([&event.kv]).map(pair))
    }))
}

pub(super) fn renewed(lease: &LeaseKeepAliveResponse) -> String {
    format!("lease {:016x} keepalived with TTL({})", lease.id, lease.ttl)
}

fn line(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join("; ")
}

fn pair(pair: &Arc<KeyValue>) -> String {
    match stored_bytes(pair) {
        bytes if bytes.is_empty() => pair.key.to_string(),
        bytes => format!("{}  {bytes}", pair.key),
    }
}

fn put(done: &PutResponse) -> String {
    line(["OK".to_owned()].into_iter().chain(done.prev_kv.iter().map(pair)))
}

fn deleted(gone: &DeleteRangeResponse) -> String {
    line([gone.deleted.to_string()].into_iter().chain(gone.prev_kvs.iter().map(pair)))
}

fn txn(done: &TxnResponse) -> String {
    let verdict = if done.succeeded { "SUCCESS" } else { "FAILURE" };
    let parts = done.responses.iter().map(|response| match response {
        ResponseOp::Range(range) => line(range.kvs.iter().map(pair)),
        ResponseOp::Put(done) => put(done),
        ResponseOp::DeleteRange(gone) => deleted(gone),
        // The tool cannot write a nested transaction.
        ResponseOp::Txn(_) => String::new(),
    });
    line([verdict.to_owned()].into_iter().chain(parts.filter(|part| !part.is_empty())))
}

fn time_to_live(lease: &LeaseTimeToLiveResponse, with_keys: bool) -> String {
    let LeaseTimeToLiveResponse { id, ttl, granted_ttl, keys, .. } = lease;
    if (*granted_ttl, *ttl) == (0, -1) {
        return format!("lease {id:016x} already expired");
    }
    let text = format!("lease {id:016x} granted with TTL({granted_ttl}s), remaining({ttl}s)");
    let keys: Vec<&str> = keys.iter().map(|key| &**key).collect();
    if with_keys { format!("{text}, attached keys([{}])", keys.join(" ")) } else { text }
}

fn alarm(alarm: &AlarmMember) -> String {
    let kind = match alarm.alarm {
        AlarmType::NoSpace => "NOSPACE",
        AlarmType::Corrupt => "CORRUPT",
    };
    format!("memberID:{} alarm:{kind}", alarm.member_id)
}

fn member(member: &MemberInfo) -> String {
    let started = if member.started { "started" } else { "unstarted" };
    format!("etcd-{}, {started}, learner={}", member.id, member.learner)
}

fn told_status(status: &StatusResponse) -> String {
    let StatusResponse { header, db_size, db_size_in_use, leader, raft_index, errors, .. } = status;
    let mut text = format!(
        "etcd-{}: revision {}, DB size {db_size} B, in use {db_size_in_use} B, leader etcd-{leader}, raft term {}, raft index {raft_index}",
        header.member_id, header.revision, header.raft_term
    );
    for error in errors {
        text.push_str(&format!(", {}", alarm(error)));
    }
    text
}
