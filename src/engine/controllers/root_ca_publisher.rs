//! Root CA publisher: keeps the ConfigMap `kube-root-ca.crt` in every namespace, with which pods
//! verify the API server.
//!
//! Soft state: none.
//!
//! Simplified: the certificate is a word, since nobody checks it.
//! Source: kubernetes/kubernetes:pkg/controller/certificates/rootcacertpublisher/publisher.go.

use crate::api::{ConfigMap, Kind, Labels, Namespace, ObjectKey, ObjectMeta, Str};
use crate::wire::api::ApiCall;

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View};
use super::informers::Change;

/// The name of the ConfigMap.
/// Source: same file, `RootCACertConfigMapName`.
pub const ROOT_CA: Str = arcstr::literal!("kube-root-ca.crt");

/// The ConfigMap of a namespace.
#[must_use]
pub fn root_ca(namespace: &Str) -> ConfigMap {
    let metadata = ObjectMeta::named(namespace.clone(), ROOT_CA);
    let data = Labels::from_iter([("ca.crt", "-----BEGIN CERTIFICATE-----")]);
    ConfigMap { metadata, data, ..ConfigMap::default() }
}

/// The root CA publisher.
#[derive(Clone, Debug)]
pub struct RootCaPublisher;

impl Controller for RootCaPublisher {
    /// A namespace.
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "root-ca-certificate-publisher-controller";
    const ACCOUNT: &'static str = "root-ca-cert-publisher";
    const KINDS: &'static [Kind] = &[Kind::Namespace, Kind::ConfigMap];

    fn new(_config: &Config) -> Self {
        RootCaPublisher
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        let gone = change.new.is_none();
        if change.kind() == Kind::Namespace && !gone {
            queue.add(change.key());
        } else if change.kind() == Kind::ConfigMap && gone && change.key().name == ROOT_CA {
            queue.add(ObjectKey::new("", change.key().namespace));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(namespace) = view.caches.get::<Namespace>(key) else { return Plan::done() };
        let metadata = ObjectMeta::named(key.name.clone(), ROOT_CA);
        let is_there = view.caches.get::<ConfigMap>(&metadata.key()).is_some();
        if is_there || namespace.metadata.is_terminating() {
            return Plan::done();
        }
        Plan::then(vec![ApiCall::Create { object: root_ca(&key.name).into() }], ())
    }

    fn resume(&mut self, _: &View<'_>, _: &ObjectKey, (): (), answers: Vec<Answer>) -> Plan<()> {
        super::made_or_there(&answers)
    }
}
