//! Root CA publisher: maintains the `kube-root-ca.crt` ConfigMap in every namespace. Pods use it to verify
//! the API server.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: the certificate is a placeholder, since it is never verified.
//! Source: kubernetes/kubernetes:pkg/controller/certificates/rootcacertpublisher/publisher.go.

use crate::api::{ConfigMap, Kind, Labels, Namespace, ObjectKey, ObjectMeta, Str};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

#[doc(hidden)]
pub use crate::aliases::controllers_root_ca_publisher::*;

/// The name of the ConfigMap.
/// Source: same file, `RootCACertConfigMapName`.
pub const ROOT_CA: Str = arcstr::literal!("kube-root-ca.crt");

/// Builds the root CA ConfigMap for a namespace.
pub fn build_root_ca_config_map(namespace: &Str) -> ConfigMap {
    let metadata = ObjectMeta::named(namespace.clone(), ROOT_CA);
    let data = Labels::from_iter([("ca.crt", "-----BEGIN CERTIFICATE-----")]);
    ConfigMap { metadata, data, ..ConfigMap::default() }
}

#[derive(Clone, Debug)]
pub struct RootCaPublisher;

impl Controller for RootCaPublisher {
    /// The key of a Namespace.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "root-ca-certificate-publisher-controller";
    const ACCOUNT: &'static str = "root-ca-cert-publisher";
    const KINDS: &'static [Kind] = &[Kind::Namespace, Kind::ConfigMap];

    fn new(_config: &Config) -> Self {
        RootCaPublisher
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
        } else if change.kind() == Kind::ConfigMap && deleted && change.key().name == ROOT_CA {
            queue.add(ObjectKey::new("", change.key().namespace));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(namespace) = view.caches.get::<Namespace>(key) else {
            return ReconcilePlan::done();
        };
        let metadata = ObjectMeta::named(key.name.clone(), ROOT_CA);
        let exists = view.caches.get::<ConfigMap>(&metadata.key()).is_some();
        if exists || namespace.metadata.is_terminating() {
            return ReconcilePlan::done();
        }
        ReconcilePlan::then(
            vec![ApiCall::Create { object: build_root_ca_config_map(&key.name).into() }],
            (),
        )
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
