//! `etcdctl`, run by the same user: sends requests to an etcd member, bypassing the API server.
//!
//! Source: etcd-io/etcd:etcdctl/ctlv3/command.

use crate::api::Str;
use crate::kernel::{OrderedMap, Slot, Span};
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::etcd::{
    AlarmMember, AlarmType, EtcdIn, EtcdReply, EtcdRequest, EtcdResponse, EtcdResult, MemberInfo,
    StatusResponse, stored_bytes,
};
use crate::wire::kubectl_messages::KubectlIn;

/// How long it waits for an answer.
/// Source: etcd-io/etcd:etcdctl/ctlv3/ctl.go, `defaultCommandTimeOut`.
const COMMAND_TIMEOUT: Span = Span::secs(5);

/// Commands that wait for etcd, by their number.
#[derive(Clone, Debug, Default)]
pub(super) struct Etcdctl {
    waiting: OrderedMap<u64, Str>,
}

impl Etcdctl {
    pub(super) fn ask(
        &mut self,
        cx: &mut Cx<'_>,
        (id, text): (u64, Str),
        (to, request): (Slot, Box<EtcdRequest>),
    ) {
        self.waiting.insert(id, text);
        cx.stream(to, EtcdIn::Client { id, request });
        cx.after(COMMAND_TIMEOUT, KubectlIn::GiveUp(id));
    }

    /// An answer; one that comes too late is heard by nobody.
    pub(super) fn hear(&mut self, cx: &mut Cx<'_>, reply: EtcdReply) {
        // Who is refused tries again until the time is over.
        let EtcdReply::Response { id, result } = reply else { return };
        self.end(cx, id, told(&result));
    }

    pub(super) fn give_up(&mut self, cx: &mut Cx<'_>, id: u64) {
        self.end(cx, id, Err(arcstr::literal!("Error: context deadline exceeded")));
    }

    fn end(&mut self, cx: &mut Cx<'_>, id: u64, outcome: Result<Str, Str>) {
        if let Some(command) = self.waiting.remove(&id) {
            cx.note(|| Note::Kubectl { command, outcome: Some(outcome) });
        }
    }

    pub(super) fn len(&self) -> usize {
        self.waiting.len()
    }
}

/// An answer as the terminal shows it, on one line.
fn told(result: &EtcdResult) -> Result<Str, Str> {
    let response = result.as_ref().map_err(|error| Str::from(format!("Error: {error}")))?;
    let text = match response {
        EtcdResponse::Range(range) if range.kvs.is_empty() => format!("{} keys", range.count),
        EtcdResponse::Range(range) => {
            let pairs = range.kvs.iter().map(|pair| match stored_bytes(pair) {
                bytes if bytes.is_empty() => pair.key.to_string(),
                bytes => format!("{}  {bytes}", pair.key),
            });
            pairs.collect::<Vec<_>>().join("; ")
        }
        EtcdResponse::DeleteRange(gone) => gone.deleted.to_string(),
        EtcdResponse::Compact(header) => format!("compacted revision {}", header.revision),
        EtcdResponse::Alarm(alarms) => {
            alarms.alarms.iter().map(alarm).collect::<Vec<_>>().join("; ")
        }
        EtcdResponse::Status(status) => told_status(status),
        EtcdResponse::Defragment(header) => {
            format!("Finished defragmenting etcd member[etcd-{}]", header.member_id)
        }
        EtcdResponse::Members(found) => {
            found.members.iter().map(member).collect::<Vec<_>>().join("; ")
        }
        EtcdResponse::MoveLeader(header) => {
            format!("Leadership transferred from {}", header.member_id)
        }
        EtcdResponse::Put(_)
        | EtcdResponse::Txn(_)
        | EtcdResponse::LeaseGrant(_)
        | EtcdResponse::LeaseRevoke(_)
        | EtcdResponse::LeaseKeepAlive(_)
        | EtcdResponse::LeaseTimeToLive(_)
        | EtcdResponse::LeaseLeases(_)
        | EtcdResponse::HashKv(_) => "OK".to_owned(),
    };
    Ok(text.into())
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
