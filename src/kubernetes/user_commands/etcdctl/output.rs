//! Formats `etcdctl` output on one line: `; ` replaces line breaks, and each key is followed by its value.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/printer_simple.go.

use std::sync::Arc;

use crate::api::Str;
use crate::wire::etcd::{
    AlarmMember, AlarmType, DeleteRangeResponse, EtcdError, EtcdRequest, EtcdResponse, EtcdResult,
    Event, EventType, KeyValue, LeaseKeepAliveResponse, LeaseTimeToLiveResponse, MemberChange,
    MemberInfo, PutResponse, ResponseOp, StatusResponse, TxnResponse, format_stored_value,
};

/// The ID that etcdctl prints for every simulated cluster.
pub const CLUSTER_ID: u64 = 0xc4a7_e3bf_f4bf_61c0;

pub(super) fn format_response(request: &EtcdRequest, result: &EtcdResult) -> Result<Str, Str> {
    let response = result.as_ref().map_err(|error| format_error(request, *error))?;
    let text = match response {
        EtcdResponse::Range(range) if range.kvs.is_empty() => format!("{} keys", range.count),
        EtcdResponse::Range(range) => join_lines(range.kvs.iter().map(format_key_value)),
        EtcdResponse::Put(response) => format_put(response),
        EtcdResponse::DeleteRange(response) => format_delete(response),
        EtcdResponse::Txn(response) => format_txn(response),
        EtcdResponse::Compact(_) => {
            let revision =
                if let EtcdRequest::Compact(compact) = request { compact.revision } else { 0 };
            format!("compacted revision {revision}")
        }
        EtcdResponse::Alarm(alarms) => join_lines(alarms.alarms.iter().map(format_alarm)),
        EtcdResponse::Status(status) => format_status(status),
        EtcdResponse::Defragment(header) => {
            format!("Finished defragmenting etcd member[etcd-{}]", header.member_id)
        }
        EtcdResponse::Members(list) => {
            // Simplified: the real etcdctl does not list the members after a change.
            let members = list.members.iter().map(format_member);
            join_lines(format_removal(request).into_iter().chain(members))
        }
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
            return Err(format_error(request, EtcdError::LeaseNotFound));
        }
        EtcdResponse::LeaseKeepAlive(lease) => format_keep_alive(lease),
        EtcdResponse::LeaseTimeToLive(lease) => format_time_to_live(
            lease,
            matches!(request, EtcdRequest::LeaseTimeToLive(query) if query.keys),
        ),
        EtcdResponse::LeaseLeases(list) => {
            let ids = list.leases.iter().map(|id| format!("{id:016x}"));
            join_lines([format!("found {} leases", list.leases.len())].into_iter().chain(ids))
        }
        EtcdResponse::HashKv(_) => "OK".to_owned(),
    };
    Ok(text.into())
}

/// Source: etcd-io/etcd:etcdctl/ctlv3/command/lease_command.go.
pub(super) fn format_error(request: &EtcdRequest, error: EtcdError) -> Str {
    if matches!(request, EtcdRequest::LeaseGrant(_)) {
        arcstr::format!("Error: failed to grant lease ({error})")
    } else if matches!(request, EtcdRequest::LeaseRevoke(_)) {
        arcstr::format!("Error: failed to revoke lease ({error})")
    } else {
        arcstr::format!("Error: {error}")
    }
}

pub(super) fn format_events(events: &[Event]) -> String {
    join_lines(events.iter().flat_map(|event| {
        let kind = if event.kind() == EventType::Put { "PUT" } else { "DELETE" };
        [kind.to_owned()]
            .into_iter()
            .chain(event.prev_kv.iter().chain([&event.kv]).map(format_key_value))
    }))
}

pub(super) fn format_keep_alive(lease: &LeaseKeepAliveResponse) -> String {
    format!("lease {:016x} keepalived with TTL({})", lease.id, lease.ttl)
}

fn join_lines(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join("; ")
}

fn format_key_value(pair: &Arc<KeyValue>) -> String {
    match format_stored_value(pair) {
        bytes if bytes.is_empty() => pair.key.to_string(),
        bytes => format!("{}  {bytes}", pair.key),
    }
}

fn format_put(response: &PutResponse) -> String {
    join_lines(["OK".to_owned()].into_iter().chain(response.prev_kv.iter().map(format_key_value)))
}

fn format_delete(response: &DeleteRangeResponse) -> String {
    join_lines(
        [response.deleted.to_string()]
            .into_iter()
            .chain(response.prev_kvs.iter().map(format_key_value)),
    )
}

fn format_txn(response: &TxnResponse) -> String {
    let verdict = if response.succeeded { "SUCCESS" } else { "FAILURE" };
    let parts = response.responses.iter().map(|response| match response {
        ResponseOp::Range(range) => join_lines(range.kvs.iter().map(format_key_value)),
        ResponseOp::Put(response) => format_put(response),
        ResponseOp::DeleteRange(response) => format_delete(response),
        // `etcdctl` cannot express nested transactions.
        ResponseOp::Txn(_) => String::new(),
    });
    join_lines([verdict.to_owned()].into_iter().chain(parts.filter(|part| !part.is_empty())))
}

fn format_time_to_live(lease: &LeaseTimeToLiveResponse, with_keys: bool) -> String {
    let LeaseTimeToLiveResponse { id, ttl, granted_ttl, keys, .. } = lease;
    if (*granted_ttl, *ttl) == (0, -1) {
        return format!("lease {id:016x} already expired");
    }
    let text = format!("lease {id:016x} granted with TTL({granted_ttl}s), remaining({ttl}s)");
    let keys: Vec<&str> = keys.iter().map(|key| &**key).collect();
    if with_keys { format!("{text}, attached keys([{}])", keys.join(" ")) } else { text }
}

pub fn format_alarm(alarm: &AlarmMember) -> String {
    let kind = match alarm.alarm {
        AlarmType::NoSpace => "NOSPACE",
        AlarmType::Corrupt => "CORRUPT",
    };
    format!("memberID:{} alarm:{kind}", alarm.member_id)
}

fn format_removal(request: &EtcdRequest) -> Option<String> {
    let EtcdRequest::Member(MemberChange::Remove(id)) = request else { return None };
    Some(format!("Member {id:x} removed from cluster {CLUSTER_ID:x}"))
}

fn format_member(member: &MemberInfo) -> String {
    let started = if member.started { "started" } else { "unstarted" };
    format!("etcd-{}, {started}, learner={}", member.id, member.learner)
}

fn format_status(status: &StatusResponse) -> String {
    let StatusResponse { header, db_size, db_size_in_use, leader, raft_index, errors, .. } = status;
    let leader =
        if *leader == 0 { "no leader".to_owned() } else { format!("leader etcd-{leader}") };
    let mut text = format!(
        "etcd-{}: revision {}, DB size {db_size} B, in use {db_size_in_use} B, {leader}, raft term {}, raft index {raft_index}",
        header.member_id, header.revision, header.raft_term
    );
    for error in errors {
        text.push_str(&format!(", {}", format_alarm(error)));
    }
    text
}
