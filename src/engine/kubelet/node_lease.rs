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
use crate::client::{CallOptions, jitter};
use crate::kernel::{Span, Ticket};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Part, Status, StatusReason};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::node_registration::{NodeTag, TRIES, retry_wait};
use super::pod_worker_context::{Hub, SPREAD, Tag};

/// Heart-beats are spread by up to 4 %. Source: the same, `leaseControllerJitter`.
const RENEW_JITTER_PERMILLE: u32 = 40;

impl Hub {
    pub(super) fn lease_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if self.node.renew.rings(ticket) {
            self.renew(cx);
        }
    }

    /// Renews the Lease, or finds out first what became of it.
    pub(super) fn renew(&mut self, cx: &mut Cx<'_>) {
        let now = Time(cx.now());
        let (tag, call) = match &self.node.lease {
            None => {
                let key = ObjectKey::new(
                    well_known_constants::NS_KUBE_NODE_LEASE,
                    self.facts.name.clone(),
                );
                (NodeTag::LeaseFetch, ApiCall::Get { kind: Kind::Lease, key })
            }
            Some(known) => {
                let spec = self.lease_spec(now);
                let lease = Lease { metadata: known.metadata.clone(), spec };
                let call = ApiCall::Update { object: lease.into(), part: Part::Main };
                (NodeTag::LeaseRenew, call)
            }
        };
        let options = CallOptions::heartbeat(self.config.lease_renew_interval());
        self.client.call_with(cx, Tag::Node(tag), call, options);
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
        self.client.call_with(cx, Tag::Node(NodeTag::LeaseCreate), call, options);
    }

    pub(super) fn lease_answer(
        &mut self,
        cx: &mut Cx<'_>,
        tag: NodeTag,
        result: Result<ApiOk, Status>,
    ) {
        match result {
            Ok(ApiOk::Object(Object::Lease(lease))) => {
                self.node.lease = Some(lease);
                self.node.ensure_tries = 0;
                if tag == NodeTag::LeaseFetch {
                    self.renew(cx);
                } else {
                    self.node.renew_tries = 0;
                    let wait = self.renew_wait(cx);
                    self.arm_renew(cx, wait);
                }
            }
            Err(status)
                if tag == NodeTag::LeaseFetch && status.reason == StatusReason::NotFound =>
            {
                self.create_lease(cx);
            }
            Err(status) if tag == NodeTag::LeaseRenew => {
                self.renewal_failed(cx, status.reason == StatusReason::Conflict);
            }
            Ok(_) | Err(_) => {
                let wait = retry_wait(&mut self.node.ensure_tries);
                self.arm_renew(cx, wait);
            }
        }
    }

    /// Five tries with the Lease as it is known, five more after it was read anew; then the next
    /// interval has to do. Only a conflict says that somebody else has written it.
    fn renewal_failed(&mut self, cx: &mut Cx<'_>, conflict: bool) {
        self.node.renew_tries += 1;
        let tries = self.node.renew_tries;
        if !conflict && tries % TRIES != 1 {
            self.client.reconnect(cx);
        }
        if tries >= 2 * TRIES {
            self.node.renew_tries = 0;
            let wait = self.renew_wait(cx);
            return self.arm_renew(cx, wait);
        }
        if conflict || tries == TRIES {
            self.node.lease = None;
        }
        self.renew(cx);
    }

    /// The time to the next renewal. The first one in a life comes at a random moment of the
    /// interval, so that nodes that started together do not renew together.
    fn renew_wait(&mut self, cx: &mut Cx<'_>) -> Span {
        let interval = self.config.lease_renew_interval();
        if std::mem::replace(&mut self.node.renewed, true) {
            jitter(interval, RENEW_JITTER_PERMILLE, cx.chance(SPREAD))
        } else {
            self.random_part(cx, interval)
        }
    }

    fn arm_renew(&mut self, cx: &mut Cx<'_>, wait: Span) {
        self.node
            .renew
            .arm(cx, wait, |ticket| KubeletIn::Timer(KubeletTimer::Lease(ticket)).into());
    }
}
