//! Root CA publisher: maintains the `kube-root-ca.crt` ConfigMap in every namespace. Pods use it to verify
//! the API server.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: the certificate is a placeholder, since it is never verified.
//! Source: kubernetes/kubernetes:pkg/controller/certificates/rootcacertpublisher/publisher.go.

use crate::api::{ConfigMap, Kind, Labels, Namespace, ObjectKey, ObjectMeta, Str};
use crate::wire::api::{ApiCall, ObjectPart};

use super::config::Config;
use super::controller_trait::{CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan};
use super::informers::InformerEvent;

/// The name of the ConfigMap.
/// Source: same file, `RootCACertConfigMapName`.
pub const ROOT_CA: Str = arcstr::literal!("kube-root-ca.crt");

/// Builds the root CA ConfigMap for a namespace.
pub fn build_root_ca_config_map(namespace: &Str) -> ConfigMap {
    let metadata = ObjectMeta::named(namespace.clone(), ROOT_CA);
    ConfigMap { metadata, data: root_ca_data(), ..ConfigMap::default() }
}

fn root_ca_data() -> Labels {
    Labels::from_iter([("ca.crt", "-----BEGIN CERTIFICATE-----")])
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
        if change.kind() == Kind::Namespace && change.new.is_some() {
            queue.add(change.key());
        } else if let Some((_, new)) = change.of::<ConfigMap>()
            && change.key().name == ROOT_CA
            && new.is_none_or(|new| new.data != root_ca_data())
        {
            queue.add(ObjectKey::new("", change.key().namespace));
        }
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(namespace) = view.caches.get::<Namespace>(key) else {
            return ReconcilePlan::done();
        };
        let desired = build_root_ca_config_map(&key.name);
        let call = match view.caches.get::<ConfigMap>(&desired.metadata.key()) {
            Some(current) if current.data != desired.data => {
                let object = ConfigMap { data: desired.data, ..ConfigMap::clone(current) }.into();
                ApiCall::Update { object, part: ObjectPart::Main }
            }
            None if !namespace.metadata.is_terminating() => {
                ApiCall::Create { object: desired.into() }
            }
            Some(_) | None => return ReconcilePlan::done(),
        };
        ReconcilePlan::then(vec![call], ())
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
