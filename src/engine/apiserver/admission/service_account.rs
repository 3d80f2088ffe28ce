//! `ServiceAccount`: gives every pod a ServiceAccount and requires it to exist.
//!
//! Simplified: no token is mounted. A pod created before a new namespace's `default` account is admitted,
//! whereas upstream waits up to a second or two for the account.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, Object, ObjectKey, Pod, ServiceAccount, Str};

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Plugin};

const MIRROR_ANNOTATION: &str = "kubernetes.io/config.mirror";

pub(super) struct ServiceAccountPlugin;

impl Plugin for ServiceAccountPlugin {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::Pod
    }

    /// Errors: `Forbidden` if the account does not exist.
    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        match object {
            // Mirror pods run without a service account.
            Some(Object::Pod(pod)) if pod.metadata.annotations.get(MIRROR_ANNOTATION).is_some() => {
                Ok(())
            }
            Some(Object::Pod(pod)) if call.is_object_creation() => {
                resolve_service_account(call, pod)
            }
            Some(_) | None => Ok(()),
        }
    }
}

/// Sets the `default` service account if the pod specifies none.
fn resolve_service_account(call: &Attributes<'_>, pod: &mut Arc<Pod>) -> Result<(), AdmissionStop> {
    // Source: pkg/apis/core/v1/conversion.go `Convert_v1_PodSpec_To_core_PodSpec`.
    let deprecated =
        pod.spec.rest.get("serviceAccount").and_then(|value| value.as_str()).map(Str::from);
    if let Some(deprecated) = deprecated.filter(|_| pod.spec.service_account_name.is_empty()) {
        Arc::make_mut(pod).spec.service_account_name = deprecated;
    }
    let account = pod.spec.service_account_name.clone();
    if account.is_empty() {
        Arc::make_mut(pod).spec.service_account_name = DEFAULT_SERVICE_ACCOUNT;
        return Ok(());
    }
    let meta = &pod.metadata;
    let key = ObjectKey { namespace: meta.namespace.clone(), name: account.clone() };
    if account == DEFAULT_SERVICE_ACCOUNT
        || call.get_from_cache_or_etcd::<ServiceAccount>(key)?.is_some()
    {
        return Ok(());
    }
    let reason = format!(
        "error looking up service account {}/{account}: serviceaccount \"{account}\" not found",
        meta.namespace
    );
    Err(forbidden(Kind::Pod, &meta.name, &reason).into())
}
