//! Service controller: requests a cloud load balancer for every Service of type `LoadBalancer`, and
//! writes its address into the Service's status.
//!
//! Only clusters in a cloud have it (`cloud-provider`). Without it nobody gives an address, and
//! kubectl shows `<pending>` for ever.
//!
//! Soft state: since when the cloud works on a balancer.
//!
//! Simplified: the cloud never fails, and its balancers know the nodes by themselves; upstream the
//! controller runs in a program of its own, `cloud-controller-manager`.
//!
//! Source: kubernetes/cloud-provider:controllers/service/controller.go.

use std::sync::Arc;

use crate::api::service::ServiceType;
use crate::api::{Kind, ObjectKey, Service, Str, Time};
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, Part, Patch, Spelling};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, Voice, is_failure};
use super::informers::Change;

/// Keeps a Service until its balancer is gone.
/// Source: kubernetes/cloud-provider:service/helpers/helper.go `LoadBalancerCleanupFinalizer`.
const FINALIZER: Str = arcstr::literal!("service.kubernetes.io/load-balancer-cleanup");

/// The service controller.
#[derive(Clone, Debug, Default)]
pub struct ServiceLbController {
    asked: OrderedMap<ObjectKey, Time>,
}

/// The cloud around a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cloud {
    /// Whether there is one. Default: no, as for kubeadm on machines of one's own.
    pub is_there: bool,
    /// How long it takes to make a balancer. Default: 30 s; clouds take some seconds to some minutes.
    pub balancer_takes: Span,
}

impl Default for Cloud {
    fn default() -> Self {
        Cloud { is_there: false, balancer_takes: Span::secs(30) }
    }
}

impl Controller for ServiceLbController {
    type Key = ObjectKey;
    /// When to look again once the calls have succeeded.
    type Progress = Option<Span>;

    const NAME: &'static str = "service-lb-controller";
    const ACCOUNT: &'static str = "service-controller";
    const EVENT_SOURCE: &'static str = "service-controller";
    const KINDS: &'static [Kind] = &[Kind::Service];

    fn new(_config: &Config) -> Self {
        ServiceLbController::default()
    }

    /// Source: kubernetes/cloud-provider:service/helpers/helper.go `PatchService`, for its finalizer, too.
    fn spelled(_call: &ApiCall) -> Option<Spelling> {
        Some(("patch", "status"))
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        let Some((_, Some(service))) = change.of::<Service>() else { return };
        if view.config.cloud.is_there && (wants_balancer(service) || has_balancer(service)) {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Option<Span>> {
        let Some(service) = view.caches.get::<Service>(key) else {
            self.asked.remove(key);
            return Plan::done();
        };
        if !wants_balancer(service) {
            self.asked.remove(key);
            return if has_balancer(service) { give_back(service) } else { Plan::done() };
        }
        if service.ingress().next().is_some() {
            return Plan::done();
        }
        let mut voice = Voice::about(Kind::Service, &service.metadata);
        let takes = view.config.cloud.balancer_takes;
        let Some(asked) = self.asked.get(key) else {
            self.asked.insert(key.clone(), view.now);
            voice.say("EnsuringLoadBalancer", "Ensuring load balancer");
            let mut guarded = Service::clone(service);
            guarded.metadata.set_finalizer(&FINALIZER, true);
            let calls = vec![update(guarded, Part::Main)];
            return Plan::then(calls, Some(takes)).saying(voice.take());
        };
        let passed = view.now.0.since(asked.0);
        if passed < takes {
            return Plan::done_until(takes.saturating_sub(passed));
        }
        let mut reachable = Service::clone(service);
        reachable.set_ingress(Some(&view.caches.free_balancer_address()));
        voice.say("EnsuredLoadBalancer", "Ensured load balancer");
        Plan::then(vec![update(reachable, Part::Status)], None).saying(voice.take())
    }

    fn resume(
        &mut self,
        _view: &View<'_>,
        key: &ObjectKey,
        again: Option<Span>,
        answers: Vec<Answer>,
    ) -> Plan<Option<Span>> {
        if answers.iter().any(is_failure) {
            if again.is_some() {
                // The Service is not guarded yet, so the cloud has not begun.
                self.asked.remove(key);
            }
            return Plan::retry();
        }
        again.map_or_else(Plan::done, Plan::done_until)
    }
}

fn update(service: Service, part: Part) -> ApiCall {
    ApiCall::Update { object: Arc::new(service).into(), part }
}

/// Whether the cloud of the cluster is to make a balancer for it: a class means somebody else's.
fn wants_balancer(service: &Service) -> bool {
    let class = service.metadata.rest.at("/spec/loadBalancerClass");
    service.spec.kind == ServiceType::LoadBalancer
        && class.is_none()
        && !service.metadata.is_terminating()
}

fn has_balancer(service: &Service) -> bool {
    service.metadata.finalizers.contains(&FINALIZER)
}

/// The cloud takes its balancer away, and the Service may go: first its address, then the finalizer.
fn give_back(service: &Arc<Service>) -> Plan<Option<Span>> {
    if service.ingress().next().is_some() && !service.metadata.is_terminating() {
        let mut bare = Service::clone(service);
        bare.set_ingress(None);
        return Plan::last(vec![update(bare, Part::Status)]);
    }
    let mut voice = Voice::about(Kind::Service, &service.metadata);
    voice.say("DeletingLoadBalancer", "Deleting load balancer");
    voice.say("DeletedLoadBalancer", "Deleted load balancer");
    let patch = Box::new(Patch::RemoveFinalizers(vec![FINALIZER]));
    let call = ApiCall::Patch { kind: Kind::Service, key: service.metadata.key(), patch };
    Plan::last(vec![call]).saying(voice.take())
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, key};
    use super::*;

    fn rig() -> Rig {
        let mut rig = Rig::of::<ServiceLbController>();
        rig.config.cloud.is_there = true;
        rig
    }

    fn make(rig: &mut Rig, name: &str) {
        let mut service = Service::default();
        (service.metadata.namespace, service.metadata.name) = ("default".into(), name.into());
        service.spec.kind = ServiceType::LoadBalancer;
        rig.create(service);
    }

    fn address(rig: &Rig, name: &str) -> Option<String> {
        rig.get::<Service>(&key(name))?.ingress().next().map(str::to_owned)
    }

    #[test]
    fn a_cloud_gives_an_address_after_a_while_and_each_service_its_own() {
        let mut rig = rig();
        make(&mut rig, "a");
        make(&mut rig, "b");
        rig.pass(Span::secs(29));
        assert_eq!((address(&rig, "a"), address(&rig, "b")), (None, None));
        rig.pass(Span::secs(2));
        assert_eq!(address(&rig, "a").as_deref(), Some("203.0.113.1"));
        assert_eq!(address(&rig, "b").as_deref(), Some("203.0.113.2"));
        assert_eq!(rig.told().len(), 4, "{:?}", rig.told());
    }

    #[test]
    fn a_service_goes_only_after_its_balancer() {
        let mut rig = rig();
        make(&mut rig, "a");
        rig.pass(Span::secs(31));
        rig.change::<Service>(&key("a"), |own| {
            own.metadata.deletion_timestamp = Some(Time::default());
        });
        assert!(address(&rig, "a").is_some(), "the finalizer keeps the Service");
        let mut states = Vec::new();
        rig.settle_with(&mut |rig| {
            let balancer_exists =
                !rig.told().iter().any(|event| event.starts_with("DeletedLoadBalancer"));
            states.push((balancer_exists, rig.get::<Service>(&key("a")).is_some()));
        });
        assert!(!states.contains(&(true, false)), "the balancer outlived the Service: {states:?}");
        assert_eq!(states.last(), Some(&(false, false)));
    }

    #[test]
    fn without_a_cloud_nobody_gives_an_address() {
        let mut rig = Rig::of::<ServiceLbController>();
        make(&mut rig, "a");
        rig.pass(Span::hours(1));
        assert_eq!((address(&rig, "a"), rig.take_writes()), (None, vec![]));
    }
}
