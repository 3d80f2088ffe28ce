//! `DELETE` of one object or of a collection, with its options.
//!
//! Source: kubernetes/apiserver:pkg/endpoints/handlers/delete.go, pkg/registry/rest/delete.go.

use std::sync::Arc;

use prova_api::{Kind, Object, ObjectKey};
use prova_apimachinery::message::{Request, Response};
use prova_kernel::SimTime;
use prova_wire::api::{ApiCall, DeleteOptions, DeletionPropagation, Status, StatusReason};
use prova_wire::external_writes::UpdatedObject;
use serde_json::Value;

use super::{WriteCall, WriteRequest, bad_request};
use crate::resource_routing::ResourceRoute;
use crate::{RestContext, auth, read};

/// Grace periods are capped at a century so that the deadline fits the virtual clock.
const MAX_GRACE_SECONDS: i64 = 100 * 365 * 86_400;

/// Source: kubernetes/kubernetes:pkg/registry/batch/job/storage/storage.go `deleteOptionWarnings`.
const ORPHANED_PODS_WARNING: &str = "child pods are preserved by default when jobs are deleted; set \
    propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning";

/// The `DeleteOptions` of a request.
pub(super) struct ParsedDeleteOptions {
    pub(super) options: DeleteOptions,
    pub(super) precondition: Option<Arc<dyn UpdatedObject>>,
    pub(super) dry_run: bool,
    /// Whether the request specifies a propagation policy.
    pub(super) has_policy: bool,
}

/// The `preconditions` of a deletion.
#[derive(Debug)]
struct Preconditions(Value);

impl UpdatedObject for Preconditions {
    fn updated(&self, current: &Object, _: SimTime) -> Result<Object, Status> {
        let meta = current.meta();
        for (field, label, stored, event) in [
            ("uid", "UID", meta.uid.to_string(), "deleted and then recreated"),
            ("resourceVersion", "ResourceVersion", meta.resource_version.to_string(), "modified"),
        ] {
            let Some(expected) = self.0[field].as_str().filter(|expected| *expected != stored)
            else {
                continue;
            };
            let kind = format!("{}.{}", current.kind().name(), current.kind().group());
            let (kind, name) = (kind.trim_end_matches('.'), &meta.name);
            let message = format!(
                "Operation cannot be fulfilled on {kind} \"{name}\": the {label} in the precondition ({expected}) \
                 does not match the {label} in record ({stored}). The object might have been {event}"
            );
            return Err(Status::new(StatusReason::Conflict, message));
        }
        Ok(current.clone())
    }
}

/// The propagation policy implied by an object's finalizers. It applies if the request specifies no policy.
///
/// Source: kubernetes/apiserver:pkg/registry/generic/registry/store.go `shouldOrphanDependents`.
fn finalizer_policy(object: &Object) -> Option<DeletionPropagation> {
    object.meta().finalizers.iter().find_map(|finalizer| match finalizer.as_str() {
        "orphan" => Some(DeletionPropagation::Orphan),
        "foregroundDeletion" => Some(DeletionPropagation::Foreground),
        _ => None,
    })
}

/// Whether any custom resource of this CRD has a finalizer, in which case the CRD's deletion must wait.
///
/// Simplified: any other CRD is removed at once, so that a client can delete and recreate it while the clock is
/// paused. Saved sessions depend on this.
fn has_instance_with_finalizer(env: RestContext<'_>, key: &ObjectKey) -> bool {
    let cluster = env.sim.world();
    let Some(Object::Stored(crd)) = cluster.find(Kind::CustomResourceDefinition, key) else {
        return false;
    };
    let instances = crd.definition().map(|definition| cluster.stored(definition.kind()));
    instances.iter().flatten().any(|object| !object.meta().finalizers.is_empty())
}

pub(super) fn delete(
    env: RestContext<'_>,
    route: &ResourceRoute,
    request: &Request,
    json: Option<&Value>,
) -> Result<WriteRequest, Response> {
    let ParsedDeleteOptions { options, precondition, dry_run, has_policy } =
        parse_delete_options(route, json.unwrap_or(&Value::Null))?;
    let kind = route.resource.kind;
    let call = |key, verb_override| {
        let stored = env.sim.world().find(kind, &key).filter(|_| !has_policy);
        let propagation = stored.as_ref().and_then(finalizer_policy).unwrap_or(options.propagation);
        let mut options = DeleteOptions { propagation, ..options };
        if kind == Kind::CustomResourceDefinition {
            options.grace_period_seconds = (!has_instance_with_finalizer(env, &key)).then_some(0);
        }
        let call = ApiCall::Delete { kind, key, options };
        WriteCall { call, verb_override, updated: precondition.clone() }
    };
    let calls = if !route.name.is_empty() {
        vec![call(route.key(), None)]
    } else if kind == Kind::Namespace {
        return Err(super::method_not_allowed());
    } else {
        let user = auth::authenticate(env, &request.caller)?;
        auth::authorize(env, &user, &super::access_attributes(route, &request.method))?;
        let objects = read::list_matching_objects(env, route)?;
        objects.iter().map(|object| call(object.key(), Some(("deletecollection", "")))).collect()
    };
    let warnings = (kind == Kind::Job && !has_policy).then(|| ORPHANED_PODS_WARNING.to_owned());
    Ok(WriteRequest { calls, dry_run, warnings: warnings.into_iter().collect() })
}

/// Reads the options from the body, or else from the query.
pub(super) fn parse_delete_options(
    route: &ResourceRoute,
    body: &Value,
) -> Result<ParsedDeleteOptions, Response> {
    let text = |name: &str| match body.get(name).filter(|value| !value.is_null()) {
        Some(value) => Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned)),
        None => route.query.get(name).map(str::to_owned),
    };
    let grace = text("gracePeriodSeconds").map(|text| text.parse::<i64>()).transpose();
    let grace = grace.map_err(|_| bad_request("gracePeriodSeconds must be an integer"))?;
    let orphans = text("orphanDependents").map(|text| text.eq_ignore_ascii_case("true"));
    let propagation = match (text("propagationPolicy").as_deref(), orphans) {
        (Some("Background"), None) | (None, Some(false)) => DeletionPropagation::Background,
        (Some("Foreground"), None) => DeletionPropagation::Foreground,
        (Some("Orphan"), None) | (None, Some(true)) => DeletionPropagation::Orphan,
        // Source: kubernetes/kubernetes:pkg/registry/{batch/job,core/replicationcontroller}/strategy.go.
        (None, None) if matches!(route.resource.kind, Kind::Job | Kind::ReplicationController) => {
            DeletionPropagation::Orphan
        }
        (None, None) => DeletionPropagation::Background,
        (Some(policy), orphans) => return Err(invalid_policy_response(policy, orphans.is_some())),
    };
    let preconditions = &body["preconditions"];
    let uid = serde_json::from_value(preconditions["uid"].clone());
    let uid = uid.map_err(|error| bad_request(&format!("preconditions.uid: {error}")))?;
    let grace_period_seconds = grace.map(|seconds| seconds.min(MAX_GRACE_SECONDS));
    Ok(ParsedDeleteOptions {
        options: DeleteOptions { grace_period_seconds, uid, propagation },
        precondition: preconditions
            .is_object()
            .then(|| Arc::new(Preconditions(preconditions.clone())) as Arc<dyn UpdatedObject>),
        has_policy: orphans.is_some() || text("propagationPolicy").is_some(),
        dry_run: body["dryRun"][0].as_str().map_or(Ok(false), super::parse_dry_run)?,
    })
}

/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/validation/validation.go `ValidateDeleteOptions`.
fn invalid_policy_response(policy: &str, also_orphans: bool) -> Response {
    let reason = if also_orphans {
        format!(
            "Invalid value: {policy:?}: orphanDependents and deletionPropagation cannot be both set"
        )
    } else {
        format!(
            "Unsupported value: {policy:?}: supported values: \"Foreground\", \"Background\", \"Orphan\", \"nil\""
        )
    };
    let message = format!("DeleteOptions.meta.k8s.io \"\" is invalid: propagationPolicy: {reason}");
    Response::failure(422, "Invalid", &message)
}
