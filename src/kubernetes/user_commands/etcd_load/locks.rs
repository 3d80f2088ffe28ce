//! The lock operation of the etcd load generator. A lock is a key attached to its holder's lease.
//!
//! The holder attaches a second key to the lease, so that expiry or revocation deletes multiple keys.

use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::etcd::{
    CompareTarget, EtcdRequest, EtcdResponse, LeaseGrantRequest, LeaseId, PutRequest, RequestOp,
};
use crate::wire::etcd_load_messages::{EtcdLoadMessage, KEY_PREFIX};
use crate::wire::kubectl_messages::KubectlIn;

use super::requests::optimistic_txn;
use super::{LOAD_RANDOM_STREAM, LoadGenerator, ResponseAction};

/// The lease TTL in seconds.
const TTL: i64 = 3;

/// The interval between lease renewals, which is a third of the TTL.
///
/// Source: etcd-io/etcd:client/v3/lease.go, `recvKeepAlive`.
const RENEW_INTERVAL: Span = Span::secs(1);

/// The mean number of renewals before a holder stops.
const RENEWALS: u64 = 6;

impl LoadGenerator {
    pub(super) fn begin_lock(&mut self, cx: &mut Cx<'_>, client: usize) {
        let id = self.allocate_id().cast_signed();
        let Some(state) = self.clients.get_mut(client).filter(|state| state.lease.is_none()) else {
            return;
        };
        state.lease = Some(id);
        let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: TTL, id });
        self.send_client_request(cx, client, grant, ResponseAction::Grant(id));
    }

    /// Takes the lock if it is free. Called once the lease is granted.
    pub(super) fn try_acquire_lock(&mut self, cx: &mut Cx<'_>, client: usize, lease: LeaseId) {
        let keys = ["lock", "lock-holder"].map(|name| arcstr::format!("{KEY_PREFIX}{name}"));
        let puts = keys
            .clone()
            .map(|key| RequestOp::Put(PutRequest { lease, ..self.unique_put_request(key) }));
        let [lock, _] = keys;
        let request = optimistic_txn(lock, CompareTarget::Create(0), puts.into());
        self.send_client_request(cx, client, request, ResponseAction::Lock(lease));
    }

    pub(super) fn on_acquire_response(
        &mut self,
        cx: &mut Cx<'_>,
        (client, lease): (usize, LeaseId),
        response: &EtcdResponse,
    ) {
        if matches!(response, EtcdResponse::Txn(txn) if txn.succeeded) {
            return self.schedule_renewal(cx, client);
        }
        self.clients.get_mut(client).into_iter().for_each(|state| state.lease = None);
        self.send_client_request(
            cx,
            client,
            EtcdRequest::LeaseRevoke(lease),
            ResponseAction::Nothing,
        );
    }

    /// Renews the lease, or stops: half of the holders release the lock, the others let it expire.
    pub(super) fn renew_or_end_lease(&mut self, cx: &mut Cx<'_>, client: usize) {
        let Some(state) = self.clients.get_mut(client) else { return };
        let Some(lease) = state.lease else { return };
        let roll = cx.chance(LOAD_RANDOM_STREAM).below(2 * RENEWALS);
        if roll > 1 && cx.now() < self.ends_at {
            self.send_client_request(
                cx,
                client,
                EtcdRequest::LeaseKeepAlive(lease),
                ResponseAction::Nothing,
            );
            return self.schedule_renewal(cx, client);
        }
        state.lease = None;
        if roll > 0 {
            self.send_client_request(
                cx,
                client,
                EtcdRequest::LeaseRevoke(lease),
                ResponseAction::Nothing,
            );
        }
    }

    fn schedule_renewal(&self, cx: &mut Cx<'_>, client: usize) {
        let client = u32::try_from(client).unwrap_or(u32::MAX);
        cx.after(RENEW_INTERVAL, KubectlIn::EtcdLoad(EtcdLoadMessage::Renew(self.number, client)));
    }
}
