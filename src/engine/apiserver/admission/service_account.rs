//! `ServiceAccount`: gives every pod a ServiceAccount and requires it to exist.
//!
//! Simplified: no token is mounted; a pod that comes before the account `default` of a new namespace
//! is let in, where upstream waits up to a second or two for it.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, Object, ObjectKey, Pod, ServiceAccount, Str};

use super::super::status_errors::forbidden;
use super::{Attributes, Plugin, Stop};

/// The annotation of a mirror of a static pod.
const MIRROR: &str = "kubernetes.io/config.mirror";

/// The plugin.
pub(super) struct ServiceAccountPlugin;

impl Plugin for ServiceAccountPlugin {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` when the account is not there.
    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        match object {
            // A mirror shows a pod that runs without an account.
            Some(Object::Pod(pod)) if pod.metadata.annotations.get(MIRROR).is_some() => Ok(()),
            Some(Object::Pod(pod)) if call.makes_object() => resolve(call, pod),
            Some(_) | None => Ok(()),
        }
    }
}

/// Gives a pod the account `default` when it names none.
fn resolve(call: &Attributes<'_>, pod: &mut Arc<Pod>) -> Result<(), Stop> {
    // Source: pkg/apis/core/v1/conversion.go `Convert_v1_PodSpec_To_core_PodSpec`.
    let older = pod.spec.rest.get("serviceAccount").and_then(|own| own.as_str()).map(Str::from);
    if let Some(older) = older.filter(|_| pod.spec.service_account_name.is_empty()) {
        Arc::make_mut(pod).spec.service_account_name = older;
    }
    let account = pod.spec.service_account_name.clone();
    if account.is_empty() {
        Arc::make_mut(pod).spec.service_account_name = DEFAULT_SERVICE_ACCOUNT;
        return Ok(());
    }
    let meta = &pod.metadata;
    let key = ObjectKey { namespace: meta.namespace.clone(), name: account.clone() };
    if account == DEFAULT_SERVICE_ACCOUNT || call.find::<ServiceAccount>(key)?.is_some() {
        return Ok(());
    }
    let why = format!(
        "error looking up service account {}/{account}: serviceaccount \"{account}\" not found",
        meta.namespace
    );
    Err(forbidden(Kind::Pod, &meta.name, &why).into())
}
