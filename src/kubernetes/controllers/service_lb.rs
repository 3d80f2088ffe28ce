//! Service controller: requests a cloud load balancer for every Service of type `LoadBalancer`, and
//! writes its address into the Service's status.
//!
//! It runs only with `cloud-provider`. Otherwise no address is assigned, and kubectl shows `<pending>`
//! forever.
//!
//! Soft state: the time at which each load balancer was requested is kept only in memory.
//!
//! Simplified: provisioning never fails, and load balancers track nodes automatically. Upstream, this
//! controller runs in `cloud-controller-manager`.
//!
//! Source: kubernetes/cloud-provider:controllers/service/controller.go.

use std::sync::Arc;

use crate::api::service::ServiceType;
use crate::api::{Kind, ObjectKey, Service, Str, Time};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, ObjectPart, Patch, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, EventBuilder, QueueHandle, ReconcilePlan, is_failure,
};
use super::informers::InformerEvent;

/// Blocks deletion of a Service until its load balancer is deleted.
/// Source: kubernetes/cloud-provider:service/helpers/helper.go `LoadBalancerCleanupFinalizer`.
const FINALIZER: Str = arcstr::literal!("service.kubernetes.io/load-balancer-cleanup");

#[derive(Clone, Debug, Default)]
pub struct ServiceLbController {
    requested_at: OrderedMap<ObjectKey, Time>,
}

/// The cloud provider settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CloudConfig {
    /// Whether a cloud provider is configured. Default: false, as with kubeadm on bare metal.
    pub is_there: bool,
    /// The load balancer provisioning time. Default: 30 s; real clouds take seconds to minutes.
    pub balancer_takes: Span,
}

impl Default for CloudConfig {
    fn default() -> Self {
        CloudConfig { is_there: false, balancer_takes: Span::secs(30) }
    }
}

impl Controller for ServiceLbController {
    type Key = ObjectKey;
    /// The requeue delay after the calls succeed.
    type Progress = Option<Span>;

    const NAME: &'static str = "service-lb-controller";
    const ACCOUNT: &'static str = "service-controller";
    const EVENT_SOURCE: &'static str = "service-controller";
    const KINDS: &'static [Kind] = &[Kind::Service];

    fn new(_config: &Config) -> Self {
        ServiceLbController::default()
    }

    /// Source: kubernetes/cloud-provider:service/helpers/helper.go `PatchService`, which also patches the
    /// finalizer.
    fn spelled(_call: &ApiCall) -> Option<VerbAndSubresource> {
        Some(("patch", "status"))
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let Some((_, Some(service))) = change.of::<Service>() else { return };
        if view.config.cloud.is_there
            && (wants_load_balancer(service) || has_load_balancer(service))
        {
            queue.add(change.key());
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<Option<Span>> {
        let Some(service) = view.caches.get::<Service>(key) else {
            self.requested_at.remove(key);
            return ReconcilePlan::done();
        };
        if !wants_load_balancer(service) {
            self.requested_at.remove(key);
            return if has_load_balancer(service) {
                delete_load_balancer(service)
            } else {
                ReconcilePlan::done()
            };
        }
        if service.ingress().next().is_some() {
            return ReconcilePlan::done();
        }
        let mut events = EventBuilder::about(Kind::Service, &service.metadata);
        let delay = view.config.cloud.balancer_takes;
        let Some(requested_at) = self.requested_at.get(key) else {
            self.requested_at.insert(key.clone(), view.now);
            events.say("EnsuringLoadBalancer", "Ensuring load balancer");
            let mut updated = Service::clone(service);
            updated.metadata.set_finalizer(&FINALIZER, true);
            let calls = vec![build_update_call(updated, ObjectPart::Main)];
            return ReconcilePlan::then(calls, Some(delay)).with_events(events.take());
        };
        let elapsed = view.now.0.since(requested_at.0);
        if elapsed < delay {
            return ReconcilePlan::done_until(delay.saturating_sub(elapsed));
        }
        let mut provisioned = Service::clone(service);
        provisioned.set_ingress(Some(&view.caches.next_free_balancer_address()));
        events.say("EnsuredLoadBalancer", "Ensured load balancer");
        ReconcilePlan::then(vec![build_update_call(provisioned, ObjectPart::Status)], None)
            .with_events(events.take())
    }

    fn resume(
        &mut self,
        _view: &ControllerView<'_>,
        key: &ObjectKey,
        requeue_after: Option<Span>,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<Option<Span>> {
        if answers.iter().any(is_failure) {
            if requeue_after.is_some() {
                // The finalizer was not added, so provisioning has not started.
                self.requested_at.remove(key);
            }
            return ReconcilePlan::retry();
        }
        requeue_after.map_or_else(ReconcilePlan::done, ReconcilePlan::done_until)
    }
}

fn build_update_call(service: Service, part: ObjectPart) -> ApiCall {
    ApiCall::Update { object: Arc::new(service).into(), part }
}

/// Services with a `loadBalancerClass` belong to another controller.
fn wants_load_balancer(service: &Service) -> bool {
    let class = service.metadata.rest.at("/spec/loadBalancerClass");
    service.spec.kind == ServiceType::LoadBalancer
        && class.is_none()
        && !service.metadata.is_terminating()
}

fn has_load_balancer(service: &Service) -> bool {
    service.metadata.finalizers.contains(&FINALIZER)
}

/// Clears the Service's address, then removes the finalizer.
fn delete_load_balancer(service: &Arc<Service>) -> ReconcilePlan<Option<Span>> {
    if service.ingress().next().is_some() && !service.metadata.is_terminating() {
        let mut cleared = Service::clone(service);
        cleared.set_ingress(None);
        return ReconcilePlan::last(vec![build_update_call(cleared, ObjectPart::Status)]);
    }
    let mut events = EventBuilder::about(Kind::Service, &service.metadata);
    events.say("DeletingLoadBalancer", "Deleting load balancer");
    events.say("DeletedLoadBalancer", "Deleted load balancer");
    let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
    let call = ApiCall::Patch { kind: Kind::Service, key: service.metadata.key(), patch };
    ReconcilePlan::last(vec![call]).with_events(events.take())
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;

    fn harness_with_cloud_provider() -> Harness {
        let mut harness = Harness::with_controller::<ServiceLbController>();
        harness.config.cloud.is_there = true;
        harness
    }

    fn create_service(harness: &mut Harness, name: &str) {
        let mut service = Service::default();
        (service.metadata.namespace, service.metadata.name) = ("default".into(), name.into());
        service.spec.kind = ServiceType::LoadBalancer;
        harness.create(service);
    }

    fn load_balancer_address(harness: &Harness, name: &str) -> Option<String> {
        harness.get::<Service>(&default_namespace_key(name))?.ingress().next().map(str::to_owned)
    }

    #[test]
    fn each_service_gets_a_distinct_address_after_provisioning() {
        let mut harness = harness_with_cloud_provider();
        create_service(&mut harness, "a");
        create_service(&mut harness, "b");
        harness.advance_clock(Span::secs(29));
        assert_eq!(
            (load_balancer_address(&harness, "a"), load_balancer_address(&harness, "b")),
            (None, None)
        );
        harness.advance_clock(Span::secs(2));
        assert_eq!(load_balancer_address(&harness, "a").as_deref(), Some("203.0.113.1"));
        assert_eq!(load_balancer_address(&harness, "b").as_deref(), Some("203.0.113.2"));
        assert_eq!(harness.event_messages().len(), 4, "{:?}", harness.event_messages());
    }

    #[test]
    fn deleted_service_is_removed_after_load_balancer_cleanup() {
        let mut harness = harness_with_cloud_provider();
        create_service(&mut harness, "a");
        harness.advance_clock(Span::secs(31));
        harness.modify::<Service>(&default_namespace_key("a"), |service| {
            service.metadata.deletion_timestamp = Some(Time::default());
        });
        assert!(load_balancer_address(&harness, "a").is_some(), "the finalizer keeps the Service");
        let mut states = Vec::new();
        harness.run_until_idle_with(&mut |harness| {
            let balancer_exists = !harness
                .event_messages()
                .iter()
                .any(|event| event.starts_with("DeletedLoadBalancer"));
            states.push((
                balancer_exists,
                harness.get::<Service>(&default_namespace_key("a")).is_some(),
            ));
        });
        assert!(!states.contains(&(true, false)), "the balancer outlived the Service: {states:?}");
        assert_eq!(states.last(), Some(&(false, false)));
    }

    #[test]
    fn no_address_is_assigned_without_a_cloud_provider() {
        let mut harness = Harness::with_controller::<ServiceLbController>();
        create_service(&mut harness, "a");
        harness.advance_clock(Span::hours(1));
        assert_eq!((load_balancer_address(&harness, "a"), harness.take_writes()), (None, vec![]));
    }
}
