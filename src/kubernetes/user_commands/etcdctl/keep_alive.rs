//! `etcdctl lease keep-alive`: renews a lease after each third of its TTL.
//!
//! Source: etcd-io/etcd:client/v3/lease.go, `recvKeepAlive`, `sendKeepAliveLoop`, `deadlineLoop`.

use std::sync::Arc;

use super::{
    COMMAND_TIMEOUT, EtcdctlLog, EtcdctlOutput, output, record_command_output, send_etcd_request,
};
use crate::api::Str;
use crate::kernel::{SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdRequest, EtcdResponse, EtcdResult, LeaseId};
use crate::wire::kubectl_messages::KubectlIn;
use crate::wire::recorded_command::RecordedCommand;

/// How often to check whether a renewal is due.
const INTERVAL: Span = Span::millis(500);

#[derive(Clone, Debug)]
pub(super) struct LeaseKeepAliveCommand {
    id: u64,
    pub(super) recorded: Arc<RecordedCommand>,
    /// The etcd members to connect to, starting with the one in use.
    endpoints: Vec<Slot>,
    lease: LeaseId,
    next_renewal: SimTime,
    is_unanswered: bool,
    /// The lease is considered expired if no response arrives by this time.
    deadline: SimTime,
    interrupted_at: Option<SimTime>,
}

impl LeaseKeepAliveCommand {
    pub(super) fn new(
        cx: &Cx<'_>,
        id: u64,
        recorded: Arc<RecordedCommand>,
        endpoints: Vec<Slot>,
        lease: LeaseId,
        duration: Option<Span>,
    ) -> Self {
        let now = cx.now();
        LeaseKeepAliveCommand {
            id,
            recorded,
            endpoints,
            lease,
            next_renewal: now,
            is_unanswered: false,
            deadline: now + COMMAND_TIMEOUT,
            interrupted_at: duration.map(|span| now + span),
        }
    }

    /// Returns whether the command keeps running.
    pub(super) fn on_timer(&mut self, cx: &mut Cx<'_>, log: &mut EtcdctlLog) -> bool {
        let now = cx.now();
        if self.interrupted_at.is_some_and(|at| at <= now) {
            return false;
        }
        if self.deadline <= now {
            return self.report_expired(cx, log);
        }
        if self.next_renewal <= now && !self.endpoints.is_empty() {
            self.endpoints.rotate_left(self.is_unanswered.into());
            self.is_unanswered = true;
            send_etcd_request(
                cx,
                self.endpoints[0],
                self.id,
                EtcdRequest::LeaseKeepAlive(self.lease),
            );
        }
        cx.after(INTERVAL, KubectlIn::GiveUp(self.id));
        true
    }

    /// Returns whether the command keeps running.
    pub(super) fn on_response(
        &mut self,
        cx: &mut Cx<'_>,
        result: &EtcdResult,
        log: &mut EtcdctlLog,
    ) -> bool {
        let Ok(EtcdResponse::LeaseKeepAlive(renewed)) = result else { return true };
        if renewed.ttl <= 0 {
            return self.report_expired(cx, log);
        }
        let ttl = Span::secs(1).saturating_mul(renewed.ttl.unsigned_abs());
        (self.next_renewal, self.deadline) = (cx.now() + ttl.scaled(1, 3), cx.now() + ttl);
        self.is_unanswered = false;
        let line: Str = output::format_keep_alive(renewed).into();
        log.push((self.id, EtcdctlOutput::Line(line.clone()).into()));
        record_command_output(cx, &self.recorded, Some(Ok(line)));
        true
    }

    fn report_expired(&self, cx: &mut Cx<'_>, log: &mut EtcdctlLog) -> bool {
        let text = arcstr::format!("lease {:016x} expired or revoked.", self.lease);
        log.push((self.id, EtcdctlOutput::Exited(Ok(text.clone()), None).into()));
        record_command_output(cx, &self.recorded, Some(Ok(text)));
        false
    }
}
