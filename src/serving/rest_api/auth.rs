//! Authentication and authorization of a request's caller, by the simulated API server.

use std::sync::Arc;

use prova_api::certificate_signing_request::signers;
use prova_api::{Kind, ObjectKey, Str};
use prova_apimachinery::message::{Caller, Credential, Response};
use prova_apimachinery::secret_tokens;
use prova_apiserver::ApiServer;
use prova_kernel::{ActorState, SimTime};
use prova_scenario::plan::Plan;
use prova_scenario::steps::Action;
use prova_wire::api::{Status, StatusReason};
use prova_wire::credentials::{self, ImpersonatedIdentity, Login};
use prova_wire::external_writes::{RequestAttributes, UserInfo};
use serde_json::json;

use crate::RestContext;

mod pod_token;
pub(crate) mod service_account_jwt;

/// The administrator of a kubeadm cluster.
const ADMIN: &str = "kubernetes-admin";

/// The user of a request without credentials.
pub(crate) const ANONYMOUS: &str = "system:anonymous";

/// The request attributes that authorizers see.
pub(crate) type AccessAttributes<'a> = RequestAttributes<'a>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AuthenticatedUser {
    pub name: String,
    pub groups: Vec<String>,
}

/// The kubeconfig users for this plan: the administrator, then the user of each `use_context` step.
pub fn kubeconfig_users(plan: &Plan) -> Vec<String> {
    let mut users = vec![ADMIN.to_owned()];
    for step in &plan.steps {
        if let Action::UseContext(context) = &step.action.value
            && !users.contains(&context.user)
        {
            users.push(context.user.clone());
        }
    }
    users
}

/// The certificate subject and other credentials presented to the API server.
///
/// Errors: 401 for an unknown context.
pub(crate) fn credentials(
    env: RestContext<'_>,
    caller: &Caller,
) -> Result<(Str, Option<Arc<Login>>), Response> {
    let login_with = |credential| Some(Login { credential, acts_as: None });
    let (subject, mut login) = match &caller.credential {
        Credential::CurrentContext => {
            let (subject, login) = env.sim.world().kubectl_credentials();
            (subject.clone(), login.cloned())
        }
        Credential::Context(user) => {
            context_credentials(env.plan, user).ok_or_else(unauthorized)?
        }
        Credential::Token(text) => {
            let verified = certificate_credentials(text).or_else(|| {
                let claims =
                    service_account_jwt::decode(text).or_else(|| secret_token_claims(env, text))?;
                Some((claims.subject.clone(), credentials::Credential::Signed(claims)))
            });
            // The API server looks any other token up in its static token file.
            let (subject, credential) = verified
                .unwrap_or_else(|| (Str::default(), credentials::Credential::Token(text.into())));
            (subject, login_with(credential))
        }
        Credential::Anonymous => (ANONYMOUS.into(), login_with(credentials::Credential::Nothing)),
    };
    if !caller.impersonate_user.is_empty() {
        let groups = caller.impersonate_groups.iter().map(Str::from).collect();
        let acts_as =
            Some(ImpersonatedIdentity { user: caller.impersonate_user.as_str().into(), groups });
        let credential = login.map_or(credentials::Credential::Own, |login| login.credential);
        login = Some(Login { credential, acts_as });
    } else if !caller.impersonate_groups.is_empty() {
        // Source: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
        let message = "Internal Server Error: requested groups without impersonating a user";
        return Err(Response::failure(500, "InternalError", message));
    }
    Ok((subject, login.map(Arc::new)))
}

/// The subject and credential of a client certificate that the HTTP server has verified.
fn certificate_credentials(text: &str) -> Option<(Str, credentials::Credential)> {
    let (subject, not_after) = signers::decode_credential(text)?;
    let name = format!("/CN={}", subject.common_name).into();
    let certificate = credentials::Certificate {
        user: subject.common_name.into(),
        groups: subject.organizations.iter().map(Str::from).collect(),
        issuer: credentials::CLUSTER_CA,
        not_after,
    };
    Some((name, credentials::Credential::Certificate(certificate)))
}

/// The claims of a token from a Secret. It never expires, but deleting the Secret revokes it.
///
/// Source: kubernetes/kubernetes:pkg/serviceaccount/legacy.go `Validate`.
fn secret_token_claims(env: RestContext<'_>, token: &str) -> Option<credentials::TokenClaims> {
    let claims = secret_tokens::decode(token)?;
    let secret =
        env.sim.world().find(Kind::Secret, &ObjectKey::new(claims.namespace, claims.secret))?;
    let is_current = secret_tokens::unsigned_token(&secret.to_json())? == token;
    let issuer = Str::from(env.sim.world().api_server_at(0)?.service_account_issuer());
    (is_current && !secret.meta().is_terminating()).then(|| credentials::TokenClaims {
        audiences: vec![issuer.clone()],
        issuer,
        subject: claims.subject.into(),
        expires: SimTime::MAX,
        account: None,
        pod: None,
        others: Vec::new(),
    })
}

fn context_credentials(plan: &Plan, user: &str) -> Option<(Str, Option<Login>)> {
    if user == ADMIN {
        return Some((ADMIN.into(), None));
    }
    plan.steps.iter().find_map(|step| {
        let Action::UseContext(context) = &step.action.value else { return None };
        (context.user == user).then(|| {
            let groups: String = context.groups.iter().map(|group| format!("/O={group}")).collect();
            (format!("{groups}/CN={user}").into(), Some(context.login(step.at)))
        })
    })
}

/// Authenticates the caller and returns the effective user after any impersonation.
///
/// Errors: 401, or 403 when the caller may not impersonate.
pub(crate) fn authenticate(
    env: RestContext<'_>,
    caller: &Caller,
) -> Result<AuthenticatedUser, Response> {
    let (subject, login) = credentials(env, caller)?;
    let found =
        running_server(env)?.review_credentials(env.sim.now(), (&subject, login.as_deref()));
    let UserInfo { name, groups } = found.map_err(|status| auth_error_response(&status, None))?;
    Ok(AuthenticatedUser {
        name: name.to_string(),
        groups: groups.iter().map(Str::to_string).collect(),
    })
}

/// Runs the simulated authorizers.
///
/// Errors: returns 403 Forbidden if the request is not authorized.
pub(crate) fn authorize(
    env: RestContext<'_>,
    user: &AuthenticatedUser,
    access: &AccessAttributes<'_>,
) -> Result<(), Response> {
    let groups = user.groups.iter().map(Str::from).collect();
    let user = UserInfo { name: user.name.as_str().into(), groups };
    let decision = running_server(env)?.review_access(env.sim.now(), &user, access);
    decision.map_err(|status| auth_error_response(&status, Some(access)))
}

/// The user of a token, if the token is valid now.
///
/// The HTTP server does not forward the tokens from its kubeconfig. It sends `context:USER` instead.
pub(crate) fn review_token(env: RestContext<'_>, token: &str) -> Option<AuthenticatedUser> {
    let credential = match token.strip_prefix("context:") {
        Some(user) => Credential::Context(user.to_owned()),
        None => Credential::Token(token.to_owned()),
    };
    authenticate(env, &Caller { credential, ..Caller::default() }).ok()
}

pub(crate) fn running_server(env: RestContext<'_>) -> Result<&ApiServer, Response> {
    let mut servers = env.sim.world().api_servers_by_health().into_iter();
    let running = servers.find(|(slot, _)| env.sim.state(*slot) == ActorState::Running);
    let unavailable = || Response::failure(503, "ServiceUnavailable", "no API server is running");
    running.map(|(_, server)| server).ok_or_else(unavailable)
}

fn unauthorized() -> Response {
    Response::failure(401, "Unauthorized", "Unauthorized")
}

/// Source: kubernetes/apimachinery:pkg/api/errors/errors.go `NewForbidden`.
fn auth_error_response(status: &Status, access: Option<&AccessAttributes<'_>>) -> Response {
    if status.reason == StatusReason::Unauthorized {
        return unauthorized();
    }
    let fields = access
        .map(|attrs| [("name", attrs.name), ("group", attrs.group), ("kind", attrs.resource)]);
    let details = fields.into_iter().flatten().filter(|(_, value)| !value.is_empty());
    let details: serde_json::Map<_, _> =
        details.map(|(name, value)| (name.to_owned(), value.into())).collect();
    let body = json!({
        "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
        "message": status.message.as_str(), "reason": "Forbidden", "details": details, "code": 403,
    });
    Response { refusal: crate::status_responses::refusal_of(status), ..Response::json(403, &body) }
}
