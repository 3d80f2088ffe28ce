//! ServiceAccount controller: creates the account `default` in every namespace, and those of the
//! system components in `kube-system`.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: upstream, each controller creates its account on first use, and kubeadm creates those of
//! CoreDNS and kube-proxy.
//!
//! Source: kubernetes/kubernetes:pkg/controller/serviceaccount/serviceaccounts_controller.go.

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Namespace, ObjectKey, ObjectMeta, ServiceAccount, Str};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

/// The service accounts in `kube-system` of a kubeadm cluster.
///
/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go,
/// cmd/kubeadm/app/phases/addons.
pub const SYSTEM_ACCOUNTS: &[&str] = &[
    "attachdetach-controller",
    "bootstrap-signer",
    "certificate-controller",
    "clusterrole-aggregation-controller",
    "coredns",
    "cronjob-controller",
    "daemon-set-controller",
    "deployment-controller",
    "disruption-controller",
    "endpoint-controller",
    "endpointslice-controller",
    "endpointslicemirroring-controller",
    "ephemeral-volume-controller",
    "expand-controller",
    "generic-garbage-collector",
    "horizontal-pod-autoscaler",
    "job-controller",
    "kube-proxy",
    "legacy-service-account-token-cleaner",
    "namespace-controller",
    "node-controller",
    "persistent-volume-binder",
    "pod-garbage-collector",
    "pv-protection-controller",
    "pvc-protection-controller",
    "replicaset-controller",
    "replication-controller",
    "resourcequota-controller",
    "root-ca-cert-publisher",
    "service-account-controller",
    "service-cidrs-controller",
    "statefulset-controller",
    "token-cleaner",
    "ttl-after-finished-controller",
    "ttl-controller",
    "validatingadmissionpolicy-status-controller",
];

#[derive(Clone, Debug)]
pub struct ServiceAccountController;

impl Controller for ServiceAccountController {
    /// The key of a Namespace.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "serviceaccount-controller";
    const ACCOUNT: &'static str = "service-account-controller";
    const KINDS: &'static [Kind] = &[Kind::Namespace, Kind::ServiceAccount];

    fn new(_config: &Config) -> Self {
        ServiceAccountController
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        let deleted = change.new.is_none();
        if change.kind() == Kind::Namespace && !deleted {
            queue.add(change.key());
        } else if change.kind() == Kind::ServiceAccount && deleted {
            queue.add(ObjectKey::new("", change.key().namespace));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(namespace) = view.caches.get::<Namespace>(key) else {
            return ReconcilePlan::done();
        };
        if namespace.metadata.is_terminating() {
            return ReconcilePlan::done();
        }
        let system = if key.name == NS_KUBE_SYSTEM { SYSTEM_ACCOUNTS } else { &[] };
        let names = system.iter().map(|name| Str::from(*name));
        let accounts = std::iter::once(DEFAULT_SERVICE_ACCOUNT).chain(names);
        let accounts = accounts.map(|name| ObjectMeta::named(key.name.clone(), name));
        let missing =
            accounts.filter(|meta| view.caches.get::<ServiceAccount>(&meta.key()).is_none());
        let create = |metadata| ApiCall::Create { object: ServiceAccount { metadata }.into() };
        let calls: Vec<ApiCall> = missing.map(create).collect();
        if calls.is_empty() { ReconcilePlan::done() } else { ReconcilePlan::then(calls, ()) }
    }

    fn resume(
        &mut self,
        _: &ControllerView<'_>,
        _: &ObjectKey,
        (): (),
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<()> {
        super::finish_after_create(&answers)
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Harness;
    use super::*;

    #[test]
    fn default_account_is_created_and_recreated() {
        let mut harness = Harness::with_controller::<ServiceAccountController>();
        let metadata = ObjectMeta::named("", "shop");
        harness.create(Namespace { metadata, ..Namespace::default() });
        harness.run_until_idle();
        let key = ObjectKey::new("shop", "default");
        assert!(harness.get::<ServiceAccount>(&key).is_some());
        harness.remove(Kind::ServiceAccount, &key);
        harness.run_until_idle();
        assert!(harness.get::<ServiceAccount>(&key).is_some());
        assert!(harness.get::<ServiceAccount>(&ObjectKey::new("shop", "coredns")).is_none());
    }

    #[test]
    fn kube_system_gets_the_system_accounts() {
        let mut harness = Harness::with_controller::<ServiceAccountController>();
        let metadata = ObjectMeta::named("", "kube-system");
        harness.create(Namespace { metadata, ..Namespace::default() });
        harness.run_until_idle();
        for name in ["default", "coredns", "kube-proxy", "job-controller"] {
            let key = ObjectKey::new("kube-system", name);
            assert!(harness.get::<ServiceAccount>(&key).is_some(), "{name}");
        }
    }
}
