//! `ServiceAccount`: gives every pod a ServiceAccount, requires it to exist, and copies its pull secrets.
//!
//! Simplified: no token is mounted. A pod is admitted even if its new namespace has no `default`
//! ServiceAccount yet, whereas upstream waits up to a second or two for the account.
//! Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, Object, ObjectKey, Pod, ServiceAccount, Str};
use crate::wire::decision_reasons::AdmissionDenial;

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
    if pod.spec.service_account_name.is_empty() {
        Arc::make_mut(pod).spec.service_account_name = DEFAULT_SERVICE_ACCOUNT;
    }
    let (meta, name) = (&pod.metadata, &pod.spec.service_account_name);
    let key = ObjectKey { namespace: meta.namespace.clone(), name: name.clone() };
    if *name == DEFAULT_SERVICE_ACCOUNT {
        if let Some(account) = call.get_cached::<ServiceAccount>(&key) {
            copy_pull_secrets(account, pod);
        }
        return Ok(());
    }
    let Some(account) = call.get_from_cache_or_etcd::<ServiceAccount>(key)? else {
        let reason = format!(
            "error looking up service account {}/{name}: serviceaccount \"{name}\" not found",
            meta.namespace
        );
        let denial = AdmissionDenial::MissingServiceAccount(name.clone());
        return Err(forbidden(Kind::Pod, &meta.name, &reason).with_denial(denial).into());
    };
    copy_pull_secrets(&account, pod);
    Ok(())
}

/// Copies the ServiceAccount's `imagePullSecrets` to the pod, unless the pod specifies its own.
fn copy_pull_secrets(account: &ServiceAccount, pod: &mut Arc<Pod>) {
    const FIELD: &str = "imagePullSecrets";
    let has_items = |list: &&Value| list.get(0).is_some();
    if let Some(secrets) = account.metadata.rest.get(FIELD).filter(has_items)
        && pod.spec.rest.get(FIELD).filter(has_items).is_none()
    {
        Arc::make_mut(pod).spec.rest.set(FIELD, Some(secrets.clone()));
    }
}
