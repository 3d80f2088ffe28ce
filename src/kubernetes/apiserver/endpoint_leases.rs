//! The lease endpoint reconciler: the endpoints of the Service `kubernetes` are the API servers
//! that renewed their lease recently.
//!
//! The Service has no selector, so no controller manages its endpoints. Each server keeps an etcd key with a
//! short lease, reads all such keys and writes the addresses to the EndpointSlice.
//!
//! Simplified: a single server keeps no key, because no peer could see it expire. A new cluster's slice
//! starts with all servers. A restarted server rejoins after ten seconds, not immediately. The REST layer
//! derives the `Endpoints` object from the slice.
//! Source: kubernetes/kubernetes:pkg/controlplane/reconcilers/{lease,endpointsadapter}.go.

use crate::api::service::{
    API_SERVER_PORT, Endpoint, EndpointConditions, EndpointPort, SERVICE_NAME_LABEL,
};
use crate::api::well_known_constants::NS_DEFAULT;
use crate::api::{EndpointSlice, Kind, Object, ObjectMeta, Resource as _, Str};
use crate::kernel::{SimTime, Span, StableSort as _};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ObjectPart};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::etcd::{
    EtcdRequest, EtcdResponse, EtcdResult, KeyRange, KeyValue, LeaseGrantRequest, NO_LEASE,
    PutRequest, RangeRequest, RequestOp, ResponseOp, TxnRequest,
};

use super::actor::{ApiServer, timer_message};
use super::storage::bootstrap_objects::SERVICE;
use super::storage::etcd_client::EtcdRequester;

/// The prefix of the lease keys. Each key ends with a server's address.
const PREFIX: &str = "/registry/masterleases/";
/// The interval between lease renewals.
/// Source: kubernetes/kubernetes:pkg/controlplane/instance.go `DefaultEndpointReconcilerInterval`.
const INTERVAL: Span = Span::secs(10);
/// The lease TTL in seconds. Source: same file, `DefaultEndpointReconcilerTTL`.
const TTL: i64 = 15;
/// The request ID for writes to the `kubernetes` EndpointSlice. Their responses are ignored.
pub(super) const SLICE_REQUEST_ID: u64 = u64::MAX;

/// Builds the EndpointSlice of the `kubernetes` Service.
pub(super) fn endpoint_slice(addresses: impl IntoIterator<Item = Str>) -> EndpointSlice {
    let mut metadata = ObjectMeta::named(NS_DEFAULT, SERVICE);
    metadata.labels = metadata.labels.with(SERVICE_NAME_LABEL, SERVICE);
    let conditions = EndpointConditions { ready: true, serving: true, terminating: false };
    let endpoint =
        |address| Endpoint { addresses: vec![address], conditions, ..Endpoint::default() };
    let mut addresses: Vec<Str> = addresses.into_iter().collect();
    addresses.stable_sort();
    let port = EndpointPort {
        name: arcstr::literal!("https"),
        port: API_SERVER_PORT,
        protocol: arcstr::literal!("TCP"),
        ..EndpointPort::default()
    };
    EndpointSlice {
        metadata,
        address_type: arcstr::literal!("IPv4"),
        endpoints: addresses.into_iter().map(endpoint).collect(),
        ports: vec![port],
    }
}

impl ApiServer {
    /// Schedules the next renewal.
    pub(super) fn schedule_lease_renewal(&self, cx: &mut Cx<'_>) {
        if self.config.servers.len() > 1 {
            cx.after(INTERVAL, timer_message(ApiServerTimer::RenewEndpoint));
        }
    }

    /// Requests a new lease for this server's key.
    pub(super) fn renew_endpoint(&mut self, cx: &mut Cx<'_>) {
        self.schedule_lease_renewal(cx);
        if self.is_ready() {
            let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: TTL, id: NO_LEASE });
            self.etcd.send_request(cx, EtcdRequester::EndpointLease, grant);
        }
    }

    /// Handles the response to the lease grant or key write. Failures are retried at the next renewal.
    pub(super) fn handle_endpoint_lease_response(&mut self, cx: &mut Cx<'_>, result: EtcdResult) {
        match result {
            Ok(EtcdResponse::LeaseGrant(granted)) => {
                let address = self.network.address.as_str();
                let put = PutRequest::new(format!("{PREFIX}{address}"), address);
                let success = vec![
                    RequestOp::Put(PutRequest { lease: granted.id, ..put }),
                    RequestOp::Range(RangeRequest::new(KeyRange::prefix(PREFIX))),
                ];
                let txn = TxnRequest { compare: Vec::new(), success, failure: Vec::new() };
                self.etcd.send_request(cx, EtcdRequester::EndpointLease, EtcdRequest::Txn(txn));
            }
            Ok(EtcdResponse::Txn(txn)) => {
                let Some(ResponseOp::Range(range)) = txn.responses.last() else { return };
                let address = |pair: &KeyValue| pair.key.strip_prefix(PREFIX).map(Str::from);
                self.reconcile_endpoints(
                    cx,
                    range.kvs.iter().filter_map(|pair| address(pair)).collect(),
                );
            }
            Ok(_) | Err(_) => {}
        }
    }

    /// Updates the slice if its addresses differ from `alive`.
    fn reconcile_endpoints(&mut self, cx: &mut Cx<'_>, alive: Vec<Str>) {
        // Skip the first round, in which the other servers are still writing their keys.
        if cx.now().since(SimTime::ZERO) < INTERVAL + INTERVAL {
            return;
        }
        let desired = endpoint_slice(alive);
        let current = self.caches[Kind::EndpointSlice.index()].get(&desired.metadata.key());
        let call = match current.and_then(|entry| EndpointSlice::of(&entry.object)) {
            Some(current) if current.endpoints == desired.endpoints => return,
            Some(current) => {
                let object = EndpointSlice { metadata: current.metadata.clone(), ..desired }.into();
                ApiCall::Update { object, part: ObjectPart::Main }
            }
            None => ApiCall::Create { object: Object::from(desired) },
        };
        self.loopback_call(cx, SLICE_REQUEST_ID, call);
    }
}
