//! Longhorn manager: labels its pods once they are listening, so that Longhorn's Services select them. The
//! pod manifests do not contain these labels.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: upstream, each manager pod labels itself. Here the controller manager labels the ready pods,
//! using their service account. Nothing else of Longhorn is simulated.
//!
//! Source: longhorn/longhorn-manager:app/daemon.go `startManager`, types/types.go.

use crate::api::service_account::pod_user_name;
use crate::api::{DaemonSet, Kind, Labels, Object, ObjectKey, Pod, Str};
use crate::images::reference::repository;
use crate::wire::api::{ApiCall, Patch, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

/// The servers in a manager pod. Each has a label and a Service.
const SERVERS: [&str; 3] = ["admission-webhook", "conversion-webhook", "recovery-backend"];

/// The labels that the pods add to themselves, if `object` is the Longhorn manager DaemonSet.
pub fn manager_pod_labels(object: &Object) -> Option<Labels> {
    let mut containers = object.as_kind::<DaemonSet>()?.spec.template.spec.containers.iter();
    let label = |server| (format!("longhorn.io/{server}"), format!("longhorn-{server}"));
    containers
        .any(|container| repository(&container.image).ends_with("longhorn-manager"))
        .then(|| SERVERS.into_iter().map(label).collect())
}

/// Simulates the self-labeling of Longhorn manager pods.
#[derive(Clone, Debug, Default)]
pub struct LonghornManager {
    /// The user name of the manager pods.
    user: Option<Str>,
}

impl Controller for LonghornManager {
    /// The key of the Longhorn manager DaemonSet. Its status changes whenever one of its pods becomes ready.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "longhorn-manager";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[Kind::DaemonSet];

    fn new(_config: &Config) -> Self {
        LonghornManager::default()
    }

    fn spelled(call: &ApiCall) -> Option<VerbAndSubresource> {
        super::update_spelling_for_patch(call)
    }

    fn caller(&self, _call: &ApiCall) -> Option<Str> {
        self.user.clone()
    }

    fn observe(
        &mut self,
        _view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if change.new.as_ref().and_then(manager_pod_labels).is_some() {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(set) = view.caches.object(Kind::DaemonSet, key) else {
            return ReconcilePlan::done();
        };
        let Some(labels) = manager_pod_labels(&set) else { return ReconcilePlan::done() };
        self.user = set.pod_spec().map(|spec| pod_user_name(&key.namespace, spec));
        let set_all = || labels.iter().map(|(key, value)| (key.clone(), Some(value.clone())));
        let pods = view.caches.controlled_by::<Pod>(set.meta().uid);
        let unlabeled =
            pods.filter(|pod| pod.is_ready() && !pod.metadata.labels.contains_all(&labels));
        let calls = unlabeled.map(|pod| ApiCall::Patch {
            kind: Kind::Pod,
            key: pod.metadata.key(),
            patch: Box::new(Patch::Labels(set_all().collect())),
        });
        ReconcilePlan::last(calls.collect())
    }
}
