//! `etcdctl lease keep-alive`: renews a lease after each third of its life.
//!
//! Source: etcd-io/etcd:client/v3/lease.go, `recvKeepAlive`, `sendKeepAliveLoop`, `deadlineLoop`.

use super::{COMMAND_TIMEOUT, output, print, send};
use crate::api::Str;
use crate::kernel::{SimTime, Slot, Span};
use crate::wire::Cx;
use crate::wire::etcd::{EtcdRequest, EtcdResponse, EtcdResult, LeaseId};
use crate::wire::kubectl_messages::KubectlIn;

/// How often it looks whether a renewal is due.
const INTERVAL: Span = Span::millis(500);

/// One such command.
#[derive(Clone, Debug)]
pub(super) struct KeepAlive {
    id: u64,
    text: Str,
    /// The one that is asked comes first.
    endpoints: Vec<Slot>,
    lease: LeaseId,
    next_renewal: SimTime,
    is_unanswered: bool,
    /// Without an answer until then, the lease counts as gone.
    deadline: SimTime,
    interrupted_at: Option<SimTime>,
}

impl KeepAlive {
    pub(super) fn begin(
        cx: &mut Cx<'_>,
        (id, text): (u64, Str),
        (endpoints, lease): (Vec<Slot>, LeaseId),
        lasting: Option<Span>,
    ) -> Self {
        let now = cx.now();
        let mut running = KeepAlive {
            id,
            text,
            endpoints,
            lease,
            next_renewal: now,
            is_unanswered: false,
            deadline: now + COMMAND_TIMEOUT,
            interrupted_at: lasting.map(|span| now + span),
        };
        running.wake(cx);
        running
    }

    /// Its timer rings; says whether the command goes on.
    pub(super) fn wake(&mut self, cx: &mut Cx<'_>) -> bool {
        let now = cx.now();
        if self.interrupted_at.is_some_and(|at| at <= now) {
            return false;
        }
        if self.deadline <= now {
            return self.end(cx);
        }
        if self.next_renewal <= now && !self.endpoints.is_empty() {
            self.endpoints.rotate_left(self.is_unanswered.into());
            self.is_unanswered = true;
            send(cx, self.endpoints[0], self.id, EtcdRequest::LeaseKeepAlive(self.lease));
        }
        cx.after(INTERVAL, KubectlIn::GiveUp(self.id));
        true
    }

    /// A member answers; says whether the command goes on.
    pub(super) fn hear(&mut self, cx: &mut Cx<'_>, result: &EtcdResult) -> bool {
        let Ok(EtcdResponse::LeaseKeepAlive(renewed)) = result else { return true };
        if renewed.ttl <= 0 {
            return self.end(cx);
        }
        let life = Span::secs(1).saturating_mul(renewed.ttl.unsigned_abs());
        (self.next_renewal, self.deadline) = (cx.now() + life.scaled(1, 3), cx.now() + life);
        self.is_unanswered = false;
        print(cx, &self.text, Some(Ok(output::renewed(renewed).into())));
        true
    }

    fn end(&self, cx: &mut Cx<'_>) -> bool {
        let text = arcstr::format!("lease {:016x} expired or revoked.", self.lease);
        print(cx, &self.text, Some(Ok(text)));
        false
    }
}
