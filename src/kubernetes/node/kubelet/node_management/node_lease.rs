//! The node Lease, the kubelet's heartbeat.
//!
//! The Lease is small and is renewed every ten seconds. The Node's status is written only every
//! five minutes, or when it changes (`node_status`).
//!
//! Source: kubernetes/component-helpers:apimachinery/lease/controller.go.

use crate::api::small_core_kinds::LeaseSpec;
use crate::api::{
    Kind, Lease, Object, ObjectKey, ObjectMeta, OwnerReference, Time, well_known_constants,
};
use crate::client::{CallOptions, add_jitter};
use crate::kernel::{Span, TimerToken};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, ObjectPart, Status, StatusReason};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::node_registration::{MAX_ATTEMPTS, NodeRequestTag, next_retry_delay};
use crate::kubelet::pod_worker_context::{JITTER_STREAM, KubeletRequestTag, WorkerContext};

/// Heartbeat jitter of up to 4 %. Source: `leaseControllerJitter`.
const RENEW_JITTER_PERMILLE: u32 = 40;

impl WorkerContext {
    pub(crate) fn on_lease_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if self.node.renew.rings(ticket) {
            self.renew_lease(cx);
        }
    }

    /// Renews the Lease, fetching it first if it is not cached.
    pub(crate) fn renew_lease(&mut self, cx: &mut Cx<'_>) {
        let now = Time(cx.now());
        let (tag, call) = match &self.node.lease {
            None => {
                let key = ObjectKey::new(
                    well_known_constants::NS_KUBE_NODE_LEASE,
                    self.facts.name.clone(),
                );
                (NodeRequestTag::LeaseFetch, ApiCall::Get { kind: Kind::Lease, key })
            }
            Some(existing) => {
                let spec = self.lease_spec(now);
                let lease = Lease { metadata: existing.metadata.clone(), spec };
                let call = ApiCall::Update { object: lease.into(), part: ObjectPart::Main };
                (NodeRequestTag::LeaseRenew, call)
            }
        };
        let options = CallOptions::heartbeat(self.config.lease_renew_interval());
        self.client.call_with(cx, KubeletRequestTag::Node(tag), call, options);
    }

    fn lease_spec(&self, now: Time) -> LeaseSpec {
        let seconds = self.config.node_lease_duration.as_secs();
        LeaseSpec {
            holder_identity: self.facts.name.clone(),
            lease_duration_seconds: i32::try_from(seconds).unwrap_or(i32::MAX),
            renew_time: Some(now),
            ..LeaseSpec::default()
        }
    }

    fn create_lease(&mut self, cx: &mut Cx<'_>) {
        let mut metadata =
            ObjectMeta::named(well_known_constants::NS_KUBE_NODE_LEASE, self.facts.name.clone());
        if let Some(node) = &self.node.node {
            metadata.owner_references.push(OwnerReference {
                kind: Kind::Node,
                name: self.facts.name.clone(),
                uid: node.metadata.uid,
                controller: false,
                block_owner_deletion: false,
            });
        }
        let lease = Lease { metadata, spec: self.lease_spec(Time(cx.now())) };
        let options = CallOptions::heartbeat(self.config.lease_renew_interval());
        let call = ApiCall::Create { object: lease.into() };
        self.client.call_with(
            cx,
            KubeletRequestTag::Node(NodeRequestTag::LeaseCreate),
            call,
            options,
        );
    }

    pub(crate) fn on_lease_response(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeRequestTag,
        result: Result<ApiOk, Status>,
    ) {
        match result {
            Ok(ApiOk::Object(Object::Lease(lease))) => {
                self.node.lease = Some(lease);
                self.node.ensure_tries = 0;
                if tag == NodeRequestTag::LeaseFetch {
                    self.renew_lease(cx);
                } else {
                    self.node.renew_tries = 0;
                    let wait = self.next_renew_delay(cx);
                    self.schedule_lease_renewal(cx, wait);
                }
            }
            Err(status)
                if tag == NodeRequestTag::LeaseFetch && status.reason == StatusReason::NotFound =>
            {
                self.create_lease(cx);
            }
            Err(status) if tag == NodeRequestTag::LeaseRenew => {
                self.on_renewal_failed(cx, status.reason == StatusReason::Conflict);
            }
            Ok(_) | Err(_) => {
                let wait = next_retry_delay(&mut self.node.ensure_tries);
                self.schedule_lease_renewal(cx, wait);
            }
        }
    }

    /// Handles a failed Lease renewal. The kubelet tries five times with the cached Lease and five more times
    /// after fetching it again, then waits for the next interval. Only a conflict means that another client
    /// wrote the Lease.
    fn on_renewal_failed(&mut self, cx: &mut Cx<'_>, conflict: bool) {
        self.node.renew_tries += 1;
        let tries = self.node.renew_tries;
        if !conflict && tries % MAX_ATTEMPTS != 1 {
            self.client.reconnect(cx);
        }
        if tries >= 2 * MAX_ATTEMPTS {
            self.node.renew_tries = 0;
            let wait = self.next_renew_delay(cx);
            return self.schedule_lease_renewal(cx, wait);
        }
        if conflict || tries == MAX_ATTEMPTS {
            self.node.lease = None;
        }
        self.renew_lease(cx);
    }

    /// The first delay after startup is random within the interval, so that nodes that start together do not
    /// renew together.
    fn next_renew_delay(&mut self, cx: &mut Cx<'_>) -> Span {
        let interval = self.config.lease_renew_interval();
        if std::mem::replace(&mut self.node.renewed, true) {
            add_jitter(interval, RENEW_JITTER_PERMILLE, cx.chance(JITTER_STREAM))
        } else {
            self.random_delay(cx, interval)
        }
    }

    fn schedule_lease_renewal(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node
            .renew
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Lease(ticket)).into());
    }
}
