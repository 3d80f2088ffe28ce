//! Objects and fields that clients expect and no simulated component reads. They are derived on read, so they
//! neither slow down a run nor consume random numbers.
//!
//! | File | Contents |
//! |---|---|
//! | `endpoints` | the Endpoints of Services with a selector |
//! | `metrics_server` | the metrics server's Deployment, APIService and ClusterRole |
//! | `control_plane_flags` | the flags of the control plane's pods |

pub(crate) mod control_plane_flags;
mod endpoints;
mod metrics_server;

use std::borrow::Cow;
use std::collections::BTreeSet;

use prova_api::{Kind, Object, ObjectKey, Uid};
use prova_apimachinery::kubectl_rules::LAST_APPLIED;
use prova_apimachinery::message::{JSON, Request, Response};
use prova_apiserver::etcd_keys;
use prova_kernel::fnv;
use prova_wire::etcd::{self, Key, KeyRange, KeyValue, Revision};
use serde_json::Value;

use crate::etcd_reads::{EtcdReader, decode_object};
use crate::resource_routing::ResourceRoute;
use crate::{RestContext, status_responses};
pub use endpoints::derive_endpoints;

/// A view of the stored and derived objects of one kind, as if all of them were stored in etcd.
#[derive(Clone, Copy)]
pub(crate) struct Collection<'a> {
    env: RestContext<'a>,
    storage: EtcdReader<'a>,
    kind: Kind,
}

impl<'a> Collection<'a> {
    pub(crate) fn new(env: RestContext<'a>, kind: Kind) -> Collection<'a> {
        Collection { env, storage: EtcdReader::new(env), kind }
    }

    pub(crate) fn get(self, key: &Key, revision: Revision) -> Option<Cow<'a, KeyValue>> {
        let stored = self.storage.pair_at(key, revision).map(Cow::Borrowed);
        if self.kind == Kind::Endpoints {
            return endpoints::derive(self.storage, key, revision).map(Cow::Owned).or(stored);
        }
        stored.or_else(|| metrics_server::derive(self.env, self.kind, key).map(Cow::Owned))
    }

    /// The objects in a range at a revision, in key order.
    pub(crate) fn range(
        self,
        range: &'a KeyRange,
        revision: Revision,
    ) -> Box<dyn Iterator<Item = Cow<'a, KeyValue>> + 'a> {
        let mut keys: BTreeSet<Key> = if self.kind == Kind::Endpoints {
            endpoints::candidate_keys(self.storage, revision)
        } else {
            metrics_server::key(self.kind).into_iter().collect()
        };
        keys.retain(|key| range.contains(key));
        let stored = self.storage.range(range, revision);
        if keys.is_empty() {
            return Box::new(stored.map(Cow::Borrowed));
        }
        keys.extend(stored.map(|pair| pair.key.clone()));
        Box::new(keys.into_iter().filter_map(move |key| self.get(&key, revision)))
    }

    /// The object under `prefix` that a change in etcd affects, before and after the change.
    pub(crate) fn effect_of(
        self,
        change: &KeyValue,
        prefix: &str,
    ) -> [Option<Cow<'a, KeyValue>>; 2] {
        let derived = (self.kind == Kind::Endpoints)
            .then(|| endpoints::affected_key(self.storage, change))
            .flatten();
        let key = derived.as_ref().unwrap_or(&change.key);
        // Stored Endpoints are deleted in the same revision as their Service. Their own change reports the
        // deletion, so do not report it twice.
        let is_stored_at = |revision: Revision| self.storage.pair_at(key, revision).is_some();
        let is_reported = derived.is_some()
            && is_stored_at(change.mod_revision - 1)
            && !is_stored_at(change.mod_revision);
        if is_reported || !key.starts_with(prefix) {
            return [None, None];
        }
        let (before, after) =
            (self.get(key, change.mod_revision - 1), self.get(key, change.mod_revision));
        let is_unchanged = derived.is_some()
            && before.as_ref().map(|pair| &pair.value) == after.as_ref().map(|pair| &pair.value);
        if is_unchanged { [None, None] } else { [before, after] }
    }
}

fn key_value(key: &Key, object: Object, revision: Revision) -> KeyValue {
    KeyValue {
        value: etcd::Value::Object(object),
        version: 1,
        ..KeyValue::tombstone(key.clone(), revision)
    }
}

pub(crate) fn stable_uid(text: &str) -> Uid {
    Uid::new(fnv::hash_64(text))
}

/// The Endpoints that clients see, if the control plane manages them.
pub(crate) fn managed_endpoints(env: RestContext<'_>, key: &ObjectKey) -> Option<Object> {
    let storage = EtcdReader::new(env);
    decode_object(&endpoints::derive(
        storage,
        &etcd_keys::key(Kind::Endpoints, key),
        storage.revision,
    )?)
}

/// Whether a route refers to an object that is derived and not stored.
pub(crate) fn is_only_derived(env: RestContext<'_>, route: &ResourceRoute) -> bool {
    let (kind, storage) = (route.resource.kind, EtcdReader::new(env));
    let key = etcd_keys::key(kind, &route.key());
    storage.pair_at(&key, storage.revision).is_none()
        && Collection::new(env, kind).get(&key, storage.revision).is_some()
}

/// Converts a write to a derived object of the metrics server. Applying a manifest creates a stored object,
/// which replaces the derived one.
///
/// Errors: 400 for any other write, which would have no effect.
pub(crate) fn convert_write(route: &ResourceRoute, request: &Request) -> Result<Request, Response> {
    let body: Value = serde_json::from_slice(&request.body).unwrap_or_default();
    let is_main = route.subresource.is_empty();
    if route.resource.kind == Kind::Endpoints
        || is_main && request.content_type.starts_with("application/apply-patch")
    {
        return Ok(request.clone());
    }
    let annotation = &body["metadata"]["annotations"][LAST_APPLIED];
    let manifest = annotation.as_str().and_then(|text| serde_json::from_str::<Value>(text).ok());
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    if let Some(mut manifest) = manifest.filter(|_| is_main && request.method == "PATCH")
        && manifest["metadata"]["name"] == route.name.as_str()
        && let Some((collection, _)) = path.rsplit_once('/')
    {
        let patch = serde_json::json!({"metadata": {"annotations": {LAST_APPLIED: annotation}}});
        json_patch::merge(&mut manifest, &patch);
        let (method, target) = ("POST".to_owned(), format!("{collection}?{query}"));
        return Ok(Request { method, target, ..request.clone() }.with_body(JSON, &manifest));
    }
    let (resource, name) = (route.resource.qualified_name(), &route.name);
    Err(status_responses::unsupported_request(&format!(
        "changing {resource} {name:?} is not simulated: Prova derives it from the metrics_server add-on; \
         change the scenario's addons or settings instead"
    )))
}
