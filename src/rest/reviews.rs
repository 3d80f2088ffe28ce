//! Answers the reviews of access, rules, tokens and the caller's identity, which store nothing.
//!
//! Source: kubernetes/kubernetes:pkg/registry/authorization/*/rest.go,
//! pkg/registry/authentication/*/{rest,storage}.go.

use prova_engine::api::rbac::{RbacPolicy, RbacUser};
use prova_engine::api::{Kind, Object, ObjectKey, Str};
use prova_protocol::message::{JSON, Request, Response};
use prova_protocol::protobuf;
use prova_protocol::schema::Schema;
use serde_json::{Value, json};

use crate::auth::{self, Access, User};
use crate::content_negotiation::{self, PROTOBUF};
use crate::request_info::Target;
use crate::{Env, status_responses};

const AUTHENTICATION: &str = "authentication.k8s.io";
const AUTHORIZATION: &str = "authorization.k8s.io";

/// The only review that is namespaced.
pub(crate) const LOCAL: &str = "LocalSubjectAccessReview";

/// The group and the kind of every review.
pub(crate) const KINDS: [(&str, &str); 6] = [
    (AUTHENTICATION, "SelfSubjectReview"),
    (AUTHENTICATION, "TokenReview"),
    (AUTHORIZATION, LOCAL),
    (AUTHORIZATION, "SelfSubjectAccessReview"),
    (AUTHORIZATION, "SelfSubjectRulesReview"),
    (AUTHORIZATION, "SubjectAccessReview"),
];

/// Answers an authorized request for a review; none if the path names no review.
pub(crate) fn handle(
    env: Env<'_>,
    user: &User,
    target: &Target,
    request: &Request,
) -> Option<Result<Response, Response>> {
    let (_, kind) = KINDS.into_iter().find(|(group, kind)| {
        (*group, "v1") == (&target.group, &target.version)
            && target.plural.strip_suffix('s') == Some(&kind.to_ascii_lowercase())
            && target.name.is_empty()
            && target.is_in_namespace == (*kind == LOCAL)
    })?;
    Some(read(kind, target, request).and_then(|mut review| {
        let spec = &review["spec"];
        review["status"] = match kind {
            "SelfSubjectReview" => json!({"userInfo": user_info(user)}),
            "TokenReview" => token(env, spec)?,
            "SelfSubjectRulesReview" => rules(env, user, spec)?,
            "SelfSubjectAccessReview" => access(env, user, spec)?,
            _ => {
                check_namespace(target, spec)?;
                access(env, &subject(spec)?, spec)?
            }
        };
        Ok(Response::json(201, &review))
    }))
}

/// The object in a body of JSON or protobuf.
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
    let decoded = decoded.map_err(|why| {
        status_responses::bad_request(&format!("the body cannot be decoded: {why}"))
    })?;
    if decoded.is_object() {
        Ok(decoded)
    } else {
        Err(status_responses::bad_request("the body must be an object"))
    }
}

fn read(kind: &str, target: &Target, request: &Request) -> Result<Value, Response> {
    if target.verb != "create" {
        return Err(status_responses::method_not_allowed());
    }
    content_negotiation::choose(&request.accept, |_| false)?;
    let mut review = decode(request)?;
    let stated = review["kind"].as_str().filter(|own| !own.is_empty()).unwrap_or(kind).to_owned();
    let refuse = |why: &str| {
        status_responses::bad_request(&format!(
            "{stated} in version \"v1\" cannot be handled as a {kind}: {why}"
        ))
    };
    if stated != kind {
        return Err(refuse("unknown conversion"));
    }
    let api_version = format!("{}/v1", target.group);
    if let Some(schema) = Schema::built_in(&api_version, kind) {
        schema.check_types(&review).map_err(|why| refuse(&why))?;
        schema.prune(&mut review);
    }
    (review["kind"], review["apiVersion"]) = (kind.into(), api_version.into());
    if review["metadata"].is_null() {
        review["metadata"] = json!({});
    }
    Ok(review)
}

fn text<'a>(json: &'a Value, field: &str) -> &'a str {
    json[field].as_str().unwrap_or_default()
}

fn user_info(user: &User) -> Value {
    json!({"username": user.name, "groups": user.groups})
}

fn invalid(field: &str, value: &Value, why: &str) -> Response {
    let cause = status_responses::cause(
        "FieldValueInvalid",
        field,
        &format!("Invalid value: {value}: {why}"),
    );
    status_responses::invalid(&format!(".{AUTHORIZATION}"), &[cause])
}

fn token(env: Env<'_>, spec: &Value) -> Result<Value, Response> {
    if text(spec, "token").is_empty() {
        return Err(status_responses::bad_request(
            "token is required for TokenReview in authentication",
        ));
    }
    Ok(match auth::review_token(env, text(spec, "token")) {
        Some(user) => json!({"authenticated": true, "user": user_info(&user)}),
        None => json!({"user": {}, "error": "invalid bearer token"}),
    })
}

/// The user that a SubjectAccessReview asks about.
fn subject(spec: &Value) -> Result<User, Response> {
    let groups = spec["groups"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let user =
        User { name: text(spec, "user").to_owned(), groups: groups.map(str::to_owned).collect() };
    if user.name.is_empty() && user.groups.is_empty() {
        return Err(invalid(
            "spec.user",
            &"".into(),
            "at least one of user or group must be specified",
        ));
    }
    Ok(user)
}

/// A LocalSubjectAccessReview reveals nothing beyond its own namespace.
fn check_namespace(target: &Target, spec: &Value) -> Result<(), Response> {
    let (resource, other) = (&spec["resourceAttributes"], &spec["nonResourceAttributes"]);
    let namespace = text(resource, "namespace");
    if target.is_in_namespace && other.is_object() {
        Err(invalid("spec.nonResourceAttributes", other, "disallowed on this kind of request"))
    } else if target.is_in_namespace && resource.is_object() && namespace != target.namespace {
        let field = "spec.resourceAttributes.namespace";
        Err(invalid(field, &namespace.into(), "must match metadata.namespace"))
    } else {
        Ok(())
    }
}

fn access(env: Env<'_>, user: &User, spec: &Value) -> Result<Value, Response> {
    let (resource, other) = (&spec["resourceAttributes"], &spec["nonResourceAttributes"]);
    if resource.is_object() == other.is_object() {
        let why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
        return Err(invalid("spec.resourceAttributes", resource, why));
    }
    let access = Access {
        verb: text(if resource.is_object() { resource } else { other }, "verb"),
        group: text(resource, "group"),
        resource: text(resource, "resource"),
        subresource: text(resource, "subresource"),
        namespace: text(resource, "namespace"),
        name: text(resource, "name"),
        path: text(other, "path"),
    };
    Ok(json!({"allowed": auth::authorize(env, user, &access).is_ok()}))
}

/// Simplified: only the rules of RBAC are listed, whichever authorizers the cluster has.
fn rules(env: Env<'_>, user: &User, spec: &Value) -> Result<Value, Response> {
    let namespace = text(spec, "namespace");
    if namespace.is_empty() {
        return Err(status_responses::bad_request("no namespace on request"));
    }
    let cluster = env.sim.world();
    let kinds = [Kind::Role, Kind::ClusterRole, Kind::RoleBinding, Kind::ClusterRoleBinding];
    let objects: Vec<Object> = kinds.into_iter().flat_map(|kind| cluster.stored(kind)).collect();
    // A cluster may leave the bootstrap roles out of etcd; they hold all the same.
    let stores_roles =
        cluster.find(Kind::ClusterRole, &ObjectKey::new("", "cluster-admin")).is_some();
    let policy = if stores_roles { RbacPolicy::stored(&objects) } else { RbacPolicy::of(&objects) };
    let groups: Vec<Str> = user.groups.iter().map(Str::from).collect();
    let rules = policy.rules(RbacUser { name: &user.name, groups: &groups }, namespace);
    let (resources, others): (Vec<Value>, Vec<Value>) =
        rules.map(|(_, rule)| json!(rule)).partition(|rule| rule.get("nonResourceURLs").is_none());
    Ok(json!({"resourceRules": resources, "nonResourceRules": others, "incomplete": false}))
}
