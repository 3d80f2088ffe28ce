//! Handles the access, rules, token and self-subject review APIs, which persist nothing.
//!
//! Source: kubernetes/kubernetes:pkg/registry/authorization/*/rest.go,
//! pkg/registry/authentication/*/{rest,storage}.go.

use prova_api::rbac::{RbacPolicy, RbacUser};
use prova_api::{Kind, Object, ObjectKey, Str};
use prova_apimachinery::message::{JSON, Request, Response};
use prova_apimachinery::protobuf;
use prova_apimachinery::schema::Schema;
use serde_json::{Value, json};

use crate::auth::{self, AccessAttributes, AuthenticatedUser};
use crate::content_negotiation::{self, PROTOBUF};
use crate::request_info::RequestInfo;
use crate::{RestContext, status_responses};

const AUTHENTICATION: &str = "authentication.k8s.io";
const AUTHORIZATION: &str = "authorization.k8s.io";

/// The only kind in the review APIs that is namespace-scoped.
pub(crate) const LOCAL_REVIEW_KIND: &str = "LocalSubjectAccessReview";

/// The group and the kind of every review.
pub(crate) const KINDS: [(&str, &str); 6] = [
    (AUTHENTICATION, "SelfSubjectReview"),
    (AUTHENTICATION, "TokenReview"),
    (AUTHORIZATION, LOCAL_REVIEW_KIND),
    (AUTHORIZATION, "SelfSubjectAccessReview"),
    (AUTHORIZATION, "SelfSubjectRulesReview"),
    (AUTHORIZATION, "SubjectAccessReview"),
];

/// Handles an authorized review request. Returns `None` if the path is not a review resource.
pub(crate) fn handle_review_request(
    env: RestContext<'_>,
    user: &AuthenticatedUser,
    target: &RequestInfo,
    request: &Request,
) -> Option<Result<Response, Response>> {
    let (_, kind) = KINDS.into_iter().find(|(group, kind)| {
        (*group, "v1") == (&target.group, &target.version)
            && target.plural.strip_suffix('s') == Some(&kind.to_ascii_lowercase())
            && target.name.is_empty()
            && target.is_in_namespace == (*kind == LOCAL_REVIEW_KIND)
    })?;
    Some(parse_review(kind, target, request).and_then(|mut review| {
        let spec = &review["spec"];
        review["status"] = match kind {
            "SelfSubjectReview" => json!({"userInfo": user_info(user)}),
            "TokenReview" => token_review_status(env, spec)?,
            "SelfSubjectRulesReview" => rules_review_status(env, user, spec)?,
            "SelfSubjectAccessReview" => access_review_status(env, user, spec)?,
            _ => {
                check_namespace(target, spec)?;
                access_review_status(env, &subject_user(spec)?, spec)?
            }
        };
        Ok(Response::json(201, &review))
    }))
}

/// Decodes a JSON or protobuf request body.
pub(crate) fn decode(request: &Request) -> Result<Value, Response> {
    let decoded = match request.content_type.split(';').next().unwrap_or_default().trim() {
        PROTOBUF => protobuf::decode(&request.body),
        JSON | "" => serde_json::from_slice(&request.body).map_err(|error| error.to_string()),
        _ => {
            let message = format!(
                "the body of the request was in an unknown format - accepted media types include: \
                 {JSON}, {PROTOBUF}"
            );
            return Err(Response::failure(415, "UnsupportedMediaType", &message));
        }
    };
    let decoded = decoded.map_err(|reason| {
        status_responses::bad_request(&format!("the body cannot be decoded: {reason}"))
    })?;
    if decoded.is_object() {
        Ok(decoded)
    } else {
        Err(status_responses::bad_request("the body must be an object"))
    }
}

fn parse_review(kind: &str, target: &RequestInfo, request: &Request) -> Result<Value, Response> {
    if target.verb != "create" {
        return Err(status_responses::method_not_allowed());
    }
    content_negotiation::negotiate_media_range(&request.accept, |_| false)?;
    let mut review = decode(request)?;
    let body_kind =
        review["kind"].as_str().filter(|kind| !kind.is_empty()).unwrap_or(kind).to_owned();
    let refuse = |reason: &str| {
        status_responses::bad_request(&format!(
            "{body_kind} in version \"v1\" cannot be handled as a {kind}: {reason}"
        ))
    };
    if body_kind != kind {
        return Err(refuse("unknown conversion"));
    }
    let api_version = format!("{}/v1", target.group);
    if let Some(schema) = Schema::built_in(&api_version, kind) {
        schema.check_types(&review).map_err(|reason| refuse(&reason))?;
        schema.prune(&mut review);
    }
    (review["kind"], review["apiVersion"]) = (kind.into(), api_version.into());
    if review["metadata"].is_null() {
        review["metadata"] = json!({});
    }
    Ok(review)
}

fn string_field<'a>(json: &'a Value, field: &str) -> &'a str {
    json[field].as_str().unwrap_or_default()
}

fn user_info(user: &AuthenticatedUser) -> Value {
    json!({"username": user.name, "groups": user.groups})
}

fn invalid_field_response(field: &str, value: &Value, reason: &str) -> Response {
    let cause = status_responses::build_status_cause(
        "FieldValueInvalid",
        field,
        &format!("Invalid value: {value}: {reason}"),
    );
    status_responses::invalid_object_response(&format!(".{AUTHORIZATION}"), &[cause])
}

fn token_review_status(env: RestContext<'_>, spec: &Value) -> Result<Value, Response> {
    if string_field(spec, "token").is_empty() {
        return Err(status_responses::bad_request(
            "token is required for TokenReview in authentication",
        ));
    }
    Ok(match auth::review_token(env, string_field(spec, "token")) {
        Some(user) => json!({"authenticated": true, "user": user_info(&user)}),
        None => json!({"user": {}, "error": "invalid bearer token"}),
    })
}

/// The user that a SubjectAccessReview asks about.
fn subject_user(spec: &Value) -> Result<AuthenticatedUser, Response> {
    let groups = spec["groups"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let user = AuthenticatedUser {
        name: string_field(spec, "user").to_owned(),
        groups: groups.map(str::to_owned).collect(),
    };
    if user.name.is_empty() && user.groups.is_empty() {
        return Err(invalid_field_response(
            "spec.user",
            &"".into(),
            "at least one of user or group must be specified",
        ));
    }
    Ok(user)
}

/// A LocalSubjectAccessReview is restricted to its own namespace.
fn check_namespace(target: &RequestInfo, spec: &Value) -> Result<(), Response> {
    let (resource, other) = (&spec["resourceAttributes"], &spec["nonResourceAttributes"]);
    let namespace = string_field(resource, "namespace");
    if target.is_in_namespace && other.is_object() {
        Err(invalid_field_response(
            "spec.nonResourceAttributes",
            other,
            "disallowed on this kind of request",
        ))
    } else if target.is_in_namespace && resource.is_object() && namespace != target.namespace {
        let field = "spec.resourceAttributes.namespace";
        Err(invalid_field_response(field, &namespace.into(), "must match metadata.namespace"))
    } else {
        Ok(())
    }
}

fn access_review_status(
    env: RestContext<'_>,
    user: &AuthenticatedUser,
    spec: &Value,
) -> Result<Value, Response> {
    let (resource, other) = (&spec["resourceAttributes"], &spec["nonResourceAttributes"]);
    if resource.is_object() == other.is_object() {
        let reason = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
        return Err(invalid_field_response("spec.resourceAttributes", resource, reason));
    }
    let access = AccessAttributes {
        verb: string_field(if resource.is_object() { resource } else { other }, "verb"),
        group: string_field(resource, "group"),
        resource: string_field(resource, "resource"),
        subresource: string_field(resource, "subresource"),
        namespace: string_field(resource, "namespace"),
        name: string_field(resource, "name"),
        path: string_field(other, "path"),
    };
    Ok(json!({"allowed": auth::authorize(env, user, &access).is_ok()}))
}

/// Simplified: only the rules of RBAC are listed, whichever authorizers the cluster has.
fn rules_review_status(
    env: RestContext<'_>,
    user: &AuthenticatedUser,
    spec: &Value,
) -> Result<Value, Response> {
    let namespace = string_field(spec, "namespace");
    if namespace.is_empty() {
        return Err(status_responses::bad_request("no namespace on request"));
    }
    let cluster = env.sim.world();
    let kinds = [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
    let stored = kinds.into_iter().flat_map(|kind| cluster.stored(kind));
    let objects: Vec<Object> = stored.chain(cluster.implied_role().cloned()).collect();
    // The bootstrap roles apply even if the cluster does not store them in etcd.
    let stores_roles =
        cluster.find(Kind::ClusterRole, &ObjectKey::new("", "cluster-admin")).is_some();
    let policy = if stores_roles { RbacPolicy::stored(&objects) } else { RbacPolicy::of(&objects) };
    let groups: Vec<Str> = user.groups.iter().map(Str::from).collect();
    let rules = policy.rules(RbacUser { name: &user.name, groups: &groups }, namespace);
    let (resources, others): (Vec<Value>, Vec<Value>) =
        rules.map(|(_, rule)| json!(rule)).partition(|rule| rule.get("nonResourceURLs").is_none());
    Ok(json!({"resourceRules": resources, "nonResourceRules": others, "incomplete": false}))
}
