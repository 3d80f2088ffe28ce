//! Longhorn manager: labels its own pods once they listen, and only then do Longhorn's Services
//! select them. No manifest shows these labels on a pod.
//!
//! Soft state: none.
//!
//! Simplified: each manager does this itself; here the controller manager does, with their account, for
//! those that are ready. Nothing else that they do is simulated.
//!
//! Source: longhorn/longhorn-manager:app/daemon.go `startManager`, types/types.go.

use crate::api::service_account::user_of_pods;
use crate::api::{DaemonSet, Kind, Labels, Object, ObjectKey, Pod, Str};
use crate::programs::reference::repository;
use crate::wire::api::{ApiCall, Patch, Spelling};

use super::config::Config;
use super::controller_trait::{Controller, Plan, Queue, View};
use super::informers::Change;

/// What they listen for; each has a label and a Service.
const SERVERS: [&str; 3] = ["admission-webhook", "conversion-webhook", "recovery-backend"];

/// The labels that the pods of an object give themselves; none unless they are Longhorn's managers.
#[must_use]
pub fn own_labels(object: &Object) -> Option<Labels> {
    let mut containers = object.as_kind::<DaemonSet>()?.spec.template.spec.containers.iter();
    let label = |own| (format!("longhorn.io/{own}"), format!("longhorn-{own}"));
    containers
        .any(|own| repository(&own.image).ends_with("longhorn-manager"))
        .then(|| SERVERS.into_iter().map(label).collect())
}

/// The managers of Longhorn.
#[derive(Clone, Debug, Default)]
pub struct LonghornManager {
    /// As whom the pods call for which it works just now.
    user: Option<Str>,
}

impl Controller for LonghornManager {
    /// Their DaemonSet, whose status tells when one more is ready.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "longhorn-manager";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[Kind::DaemonSet];

    fn new(_config: &Config) -> Self {
        LonghornManager::default()
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call)
    }

    fn caller(&self, _call: &ApiCall) -> Option<Str> {
        self.user.clone()
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if change.new.as_ref().and_then(own_labels).is_some() {
            queue.add(change.key());
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(set) = view.caches.object(Kind::DaemonSet, key) else { return Plan::done() };
        let Some(labels) = own_labels(&set) else { return Plan::done() };
        self.user = set.pod_spec().map(|own| user_of_pods(&key.namespace, own));
        let set_all = || labels.iter().map(|(key, value)| (key.clone(), Some(value.clone())));
        let pods = view.caches.controlled_by::<Pod>(set.meta().uid);
        let bare = pods.filter(|pod| pod.is_ready() && !pod.metadata.labels.contains_all(&labels));
        let calls = bare.map(|pod| ApiCall::Patch {
            kind: Kind::Pod,
            key: pod.metadata.key(),
            patch: Box::new(Patch::Labels(set_all().collect())),
        });
        Plan::last(calls.collect())
    }
}
