//! The lock of a load: a key that exists as long as its holder's lease.
//!
//! The holder writes a second key with the lease, so that the end of a lease deletes several keys.

use crate::kernel::Span;
use crate::wire::Cx;
use crate::wire::etcd::{
    CompareTarget, EtcdRequest, EtcdResponse, LeaseGrantRequest, LeaseId, PutRequest, RequestOp,
};
use crate::wire::etcd_load_messages::{KEY_PREFIX, LoadIn};
use crate::wire::kubectl_messages::KubectlIn;

use super::requests::guarded;
use super::{Awaited, CHOICES, Running};

/// The time to live of a lease. Unit: seconds.
const TTL: i64 = 3;

/// A third of the time to live.
///
/// Source: etcd-io/etcd:client/v3/lease.go, `recvKeepAlive`.
const RENEW_EVERY: Span = Span::secs(1);

/// A holder stops after so many renewals on average.
const RENEWALS: u64 = 6;

impl Running {
    pub(super) fn begin_lock(&mut self, cx: &mut Cx<'_>, client: usize) {
        let id = self.next_id().cast_signed();
        let Some(own) = self.clients.get_mut(client).filter(|own| own.lease.is_none()) else {
            return;
        };
        own.lease = Some(id);
        let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: TTL, id });
        self.send(cx, client, grant, Awaited::Grant(id));
    }

    /// The lease is granted: takes the lock if it is free.
    pub(super) fn acquire(&mut self, cx: &mut Cx<'_>, client: usize, lease: LeaseId) {
        let keys = ["lock", "lock-holder"].map(|name| arcstr::format!("{KEY_PREFIX}{name}"));
        let puts = keys.clone().map(|key| RequestOp::Put(PutRequest { lease, ..self.put(key) }));
        let [lock, _] = keys;
        let request = guarded(lock, CompareTarget::Create(0), puts.into());
        self.send(cx, client, request, Awaited::Lock(lease));
    }

    pub(super) fn acquired(
        &mut self,
        cx: &mut Cx<'_>,
        (client, lease): (usize, LeaseId),
        response: &EtcdResponse,
    ) {
        if matches!(response, EtcdResponse::Txn(txn) if txn.succeeded) {
            return self.renew_later(cx, client);
        }
        self.clients.get_mut(client).into_iter().for_each(|own| own.lease = None);
        self.send(cx, client, EtcdRequest::LeaseRevoke(lease), Awaited::Nothing);
    }

    /// Renews the lease, or stops: half of the holders release the lock, the others let it expire.
    pub(super) fn renew(&mut self, cx: &mut Cx<'_>, client: usize) {
        let Some(own) = self.clients.get_mut(client) else { return };
        let Some(lease) = own.lease else { return };
        let drawn = cx.chance(CHOICES).below(2 * RENEWALS);
        if drawn > 1 && cx.now() < self.ends {
            self.send(cx, client, EtcdRequest::LeaseKeepAlive(lease), Awaited::Nothing);
            return self.renew_later(cx, client);
        }
        own.lease = None;
        if drawn > 0 {
            self.send(cx, client, EtcdRequest::LeaseRevoke(lease), Awaited::Nothing);
        }
    }

    fn renew_later(&self, cx: &mut Cx<'_>, client: usize) {
        let client = u32::try_from(client).unwrap_or(u32::MAX);
        cx.after(RENEW_EVERY, KubectlIn::EtcdLoad(LoadIn::Renew(self.number, client)));
    }
}
