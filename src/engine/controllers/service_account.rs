//! ServiceAccount controller: creates the account `default` in every namespace, and those of the
//! system components in `kube-system`.
//!
//! Soft state: none.
//!
//! Simplified: upstream each controller makes its own account when it first calls, and kubeadm those
//! of CoreDNS and kube-proxy.
//!
//! Source: kubernetes/kubernetes:pkg/controller/serviceaccount/serviceaccounts_controller.go.

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Namespace, ObjectKey, ObjectMeta, ServiceAccount, Str};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;

/// The accounts of `kube-system`, as kubeadm leaves it.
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

/// The ServiceAccount controller.
#[derive(Clone, Debug)]
pub struct ServiceAccountController;

impl Controller for ServiceAccountController {
    /// A namespace.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "serviceaccount-controller";
    const ACCOUNT: &'static str = "service-account-controller";
    const KINDS: &'static [Kind] = &[Kind::Namespace, Kind::ServiceAccount];

    fn new(_config: &Config) -> Self {
        ServiceAccountController
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        let gone = change.new.is_none();
        if change.kind() == Kind::Namespace && !gone {
            queue.add(change.key());
        } else if change.kind() == Kind::ServiceAccount && gone {
            queue.add(ObjectKey::new("", change.key().namespace));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(namespace) = view.caches.get::<Namespace>(key) else { return Plan::done() };
        if namespace.metadata.is_terminating() {
            return Plan::done();
        }
        let system = if key.name == NS_KUBE_SYSTEM { SYSTEM_ACCOUNTS } else { &[] };
        let names = system.iter().map(|name| Str::from(*name));
        let all = std::iter::once(DEFAULT_SERVICE_ACCOUNT).chain(names);
        let all = all.map(|name| ObjectMeta::named(key.name.clone(), name));
        let missing = all.filter(|meta| view.caches.get::<ServiceAccount>(&meta.key()).is_none());
        let make = |metadata| ApiCall::Create { object: ServiceAccount { metadata }.into() };
        let calls: Vec<ApiCall> = missing.map(make).collect();
        if calls.is_empty() { Plan::done() } else { Plan::then(calls, ()) }
    }

    fn resume(&mut self, _: &View<'_>, _: &ObjectKey, (): (), answers: Vec<Answer>) -> Plan<()> {
        super::made_or_there(&answers)
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Rig;
    use super::*;

    #[test]
    fn a_namespace_gets_its_account_again_and_again() {
        let mut rig = Rig::of::<ServiceAccountController>();
        let metadata = ObjectMeta::named("", "shop");
        rig.create(Namespace { metadata, ..Namespace::default() });
        rig.settle();
        let key = ObjectKey::new("shop", "default");
        assert!(rig.get::<ServiceAccount>(&key).is_some());
        rig.remove(Kind::ServiceAccount, &key);
        rig.settle();
        assert!(rig.get::<ServiceAccount>(&key).is_some());
        assert!(rig.get::<ServiceAccount>(&ObjectKey::new("shop", "coredns")).is_none());
    }

    #[test]
    fn the_clusters_own_programs_have_accounts() {
        let mut rig = Rig::of::<ServiceAccountController>();
        let metadata = ObjectMeta::named("", "kube-system");
        rig.create(Namespace { metadata, ..Namespace::default() });
        rig.settle();
        for name in ["default", "coredns", "kube-proxy", "job-controller"] {
            let key = ObjectKey::new("kube-system", name);
            assert!(rig.get::<ServiceAccount>(&key).is_some(), "{name}");
        }
    }
}
