//! The lease endpoint reconciler: the endpoints of the Service `kubernetes` are the API servers
//! that renewed their lease recently.
//!
//! No controller can find them, since the Service has no selector. Each server keeps a key in etcd on a
//! lease that ends soon, reads the keys of all, and writes what it finds into the EndpointSlice.
//!
//! Simplified: a server without peers keeps no key, since nobody would notice its end. The slice of a new
//! cluster has all servers from the start. One that starts again is back in it after ten seconds, not at
//! once. No `Endpoints` object is written beside it.
//! Source: kubernetes/kubernetes:pkg/controlplane/reconcilers/{lease,endpointsadapter}.go.

use crate::api::service::{
    API_SERVER_PORT, Endpoint, EndpointConditions, EndpointPort, SERVICE_NAME_LABEL,
};
use crate::api::well_known_constants::NS_DEFAULT;
use crate::api::{EndpointSlice, Kind, Object, ObjectMeta, Resource as _, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, Part};
use crate::wire::apiserver_messages::ApiServerTimer;
use crate::wire::etcd::{
    EtcdRequest, EtcdResponse, EtcdResult, KeyRange, KeyValue, LeaseGrantRequest, NO_LEASE,
    PutRequest, RangeRequest, RequestOp, ResponseOp, TxnRequest,
};

use super::actor::{ApiServer, timer};
use super::bootstrap_objects::SERVICE;
use super::etcd_client::Asker;

/// Where the keys lie; each ends with the address of its server.
const PREFIX: &str = "/registry/masterleases/";
/// Between two renewals.
/// Source: kubernetes/kubernetes:pkg/controlplane/instance.go `DefaultEndpointReconcilerInterval`.
const INTERVAL: Span = Span::secs(10);
/// The life of a key \[s\]. Source: same file, `DefaultEndpointReconcilerTTL`.
const TTL: i64 = 15;
/// The number of the calls that write the slice; nobody waits for their answers.
pub(super) const CALL: u64 = u64::MAX;

/// The slice with these addresses.
pub(super) fn slice(addresses: impl IntoIterator<Item = Str>) -> EndpointSlice {
    let mut metadata = ObjectMeta::named(NS_DEFAULT, SERVICE);
    metadata.labels = metadata.labels.with(SERVICE_NAME_LABEL, SERVICE);
    let conditions = EndpointConditions { ready: true, serving: true, terminating: false };
    let endpoint = |own| Endpoint { addresses: vec![own], conditions, ..Endpoint::default() };
    let mut addresses: Vec<Str> = addresses.into_iter().collect();
    addresses.sort();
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
    /// Sets the alarm for the next renewal.
    pub(super) fn arm_endpoint_lease(&self, cx: &mut Cx<'_>) {
        if self.config.servers.len() > 1 {
            cx.after(INTERVAL, timer(ApiServerTimer::RenewEndpoint));
        }
    }

    /// Asks for the lease on which its key will live.
    pub(super) fn renew_endpoint(&mut self, cx: &mut Cx<'_>) {
        self.arm_endpoint_lease(cx);
        if self.is_ready() {
            let grant = EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: TTL, id: NO_LEASE });
            self.etcd.ask(cx, Asker::EndpointLease, grant);
        }
    }

    /// etcd has granted the lease, or has written the key. A failure waits for the next renewal.
    pub(super) fn endpoint_lease_answered(&mut self, cx: &mut Cx<'_>, result: EtcdResult) {
        match result {
            Ok(EtcdResponse::LeaseGrant(granted)) => {
                let address = self.network.address.as_str();
                let put = PutRequest::new(format!("{PREFIX}{address}"), address);
                let success = vec![
                    RequestOp::Put(PutRequest { lease: granted.id, ..put }),
                    RequestOp::Range(RangeRequest::new(KeyRange::prefix(PREFIX))),
                ];
                let both = TxnRequest { compare: Vec::new(), success, failure: Vec::new() };
                self.etcd.ask(cx, Asker::EndpointLease, EtcdRequest::Txn(both));
            }
            Ok(EtcdResponse::Txn(done)) => {
                let Some(ResponseOp::Range(all)) = done.responses.last() else { return };
                let address = |pair: &KeyValue| pair.key.strip_prefix(PREFIX).map(Str::from);
                self.list_endpoints(cx, all.kvs.iter().filter_map(|own| address(own)).collect());
            }
            Ok(_) | Err(_) => {}
        }
    }

    /// Writes the slice, if it names other servers than these.
    fn list_endpoints(&mut self, cx: &mut Cx<'_>, alive: Vec<Str>) {
        // The others write their first keys at this very moment.
        if cx.now().since(SimTime::ZERO) < INTERVAL + INTERVAL {
            return;
        }
        let wanted = slice(alive);
        let known = self.caches[Kind::EndpointSlice.index()].get(&wanted.metadata.key());
        let call = match known.and_then(|own| EndpointSlice::of(&own.object)) {
            Some(known) if known.endpoints == wanted.endpoints => return,
            Some(known) => {
                let object = EndpointSlice { metadata: known.metadata.clone(), ..wanted }.into();
                ApiCall::Update { object, part: Part::Main }
            }
            None => ApiCall::Create { object: Object::from(wanted) },
        };
        self.call_itself(cx, CALL, call);
    }
}
