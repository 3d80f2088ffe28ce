//! The request filter that runs authentication, then authorization.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::api::{ApiOk, Status, StatusReason};
use crate::wire::authorization_webhook_messages::AccessReview;
use crate::wire::credentials::{
    Credential, ImpersonatedIdentity, Login, TokenClaims, TokenRequest,
};
use crate::wire::observer_notes::AuthFailureDetails;
use crate::wire::{Cx, Note};

use super::authenticate::{
    AuthContext, AuthenticationFailure, UserIdentity, authenticate_login, common_name,
    trusted_identity,
};
use super::authorize::{
    AuthzAttributes, AuthzContext, AuthzResource, add_denial_details, authorize, request_attributes,
};
use crate::actor::ApiServer;
use crate::in_flight_requests::{InFlightRequest, RequestStage};
use crate::status_errors;

/// The default lifetime of a service account token.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/v1/defaults.go.
const DEFAULT_TOKEN_LIFETIME: Span = Span::hours(1);

/// The minimum lifetime of a token.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
const MIN_TOKEN_LIFETIME: Span = Span::mins(10);

/// The caller's subject and credentials.
type CallerCredentials<'a> = (&'a Str, Option<&'a Login>);

/// The reason why the auth filters reject or suspend a request.
pub(crate) enum AuthFilterInterruption {
    /// Authentication or authorization was denied.
    Denied(Status, Box<AuthFailureDetails>),
    /// This review must be sent to the authorization webhook first.
    NeedsWebhook(Box<AccessReview>),
    /// The webhook failed and no other authorizer allows the request.
    Failed(Status),
}

/// Creates a record of a denied request. The requested object and the supporting details are left unset.
fn new_denial(user: &Str, status: &Status, log: Str) -> AuthFailureDetails {
    let (user, reason) = (user.clone(), status.reason);
    let object = (Kind::Pod, ObjectKey::default());
    let (decisions, rules, suggestion) = (Vec::new(), Vec::new(), Str::new());
    AuthFailureDetails {
        user,
        reason,
        object,
        log,
        by_password: false,
        asked: decisions,
        rules,
        enough: suggestion,
        needed: Str::new(),
    }
}

/// Simplified: upstream also includes the request path and the webhook's address.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `InternalError`.
fn authorizer_error(error: &str) -> Status {
    let message = format!("Internal Server Error: authorization webhook: {error}");
    status_errors::error_status(StatusReason::InternalError, message)
}

/// The permissions required for impersonation: one for the user or service account, and one per group.
pub(crate) fn impersonation_attributes(
    target: &ImpersonatedIdentity,
) -> impl Iterator<Item = AuthzAttributes<'_>> {
    let account = target.user.strip_prefix("system:serviceaccount:");
    let user = match account.and_then(|rest| rest.split_once(':')) {
        Some((namespace, name)) => ("serviceaccounts", namespace, name),
        None => ("users", "", target.user.as_str()),
    };
    let groups = target.groups.iter().map(|group| ("groups", "", group.as_str()));
    std::iter::once(user).chain(groups).map(|(plural, namespace, name)| {
        let resource = AuthzResource { kind: None, group: "", plural };
        AuthzAttributes {
            verb: "impersonate",
            resource,
            subresource: "",
            namespace,
            name,
            scope: None,
        }
    })
}

impl ApiServer {
    /// Authenticates and authorizes a request. Returns a review if the authorization webhook must be called
    /// first.
    pub(crate) fn run_auth_filters(
        &mut self,
        cx: &mut Cx<'_>,
        call: &mut InFlightRequest,
    ) -> Result<Option<Box<AccessReview>>, Status> {
        if call.client.is_none() {
            return Ok(None); // the server itself
        }
        let key = (call.key.namespace.as_str(), call.key.name.as_str());
        let attrs = request_attributes(&call.request, key);
        let caller = (&call.request.user, call.request.login.as_deref());
        match self.authenticate_and_authorize(cx.now(), caller, &attrs) {
            Ok(identity) => {
                call.identity = Some(identity);
                Ok(None)
            }
            Err(AuthFilterInterruption::NeedsWebhook(review)) => Ok(Some(review)),
            Err(AuthFilterInterruption::Failed(status)) => {
                call.stage = RequestStage::Authorize;
                Err(status)
            }
            Err(AuthFilterInterruption::Denied(status, mut denial)) => {
                let credential = call.request.login.as_ref().map(|login| &login.credential);
                denial.by_password = matches!(credential, Some(Credential::Password(_)));
                denial.object = (call.request.call.kind(), call.key.clone());
                if denial.reason == StatusReason::Forbidden {
                    call.stage = RequestStage::Authorize;
                }
                let denial = Arc::new(*denial);
                if self.should_report_denial(&denial, (&call.request.user, credential)) {
                    cx.note(|| Note::Denied(denial.clone()));
                }
                call.denial = Some(denial);
                Err(status)
            }
        }
    }

    pub(crate) fn authenticate_and_authorize(
        &mut self,
        now: SimTime,
        (subject, login): CallerCredentials<'_>,
        attrs: &AuthzAttributes<'_>,
    ) -> Result<UserIdentity, AuthFilterInterruption> {
        let auth = AuthContext { access: &self.config.access, caches: &self.caches, now };
        let is_issued = login.is_some_and(|login| login.credential == Credential::Issued);
        let found = if is_issued && self.config.trusted.binary_search(subject).is_ok() {
            Ok(trusted_identity(subject))
        } else {
            authenticate_login(&auth, subject, login)
        };
        let mut identity = found.map_err(|AuthenticationFailure { status, log }| {
            let denial = Box::new(new_denial(&common_name(subject), &status, log));
            AuthFilterInterruption::Denied(status, denial)
        })?;
        if let Some(acts_as) = login.and_then(|login| login.acts_as.as_ref()) {
            identity = self.impersonate(now, &identity, acts_as)?;
        }
        self.check_authorized(now, &identity, attrs)?;
        Ok(identity)
    }

    /// Authorizes a request. A webhook failure causes an internal error unless another authorizer allows the
    /// request. During an impersonation check, it causes a denial instead.
    ///
    /// Source: kubernetes/apiserver:pkg/endpoints/filters/{authorization,impersonation}.go.
    fn check_authorized(
        &mut self,
        now: SimTime,
        identity: &UserIdentity,
        attrs: &AuthzAttributes<'_>,
    ) -> Result<(), AuthFilterInterruption> {
        let policy = self.load_policy_for_caller(identity);
        let (access, decisions) = (&self.config.access, &self.authz_cache);
        let (policy, initial) = (policy.as_deref(), self.initial_policy.as_deref());
        let authorizer = AuthzContext {
            access,
            policy,
            initial_policy: initial,
            webhook_cache: decisions,
            caches: &self.caches,
            now,
        };
        let mut failure = None;
        if let Some(review) = authorizer.webhook_review(identity, attrs) {
            let Some(decision) = decisions.get(now, &review) else {
                return Err(AuthFilterInterruption::NeedsWebhook(Box::new(review)));
            };
            failure = decision.err().filter(|_| attrs.verb != "impersonate");
        }
        authorize(identity, attrs, &authorizer).map_err(|status| {
            if let Some(error) = failure {
                return AuthFilterInterruption::Failed(authorizer_error(error));
            }
            let mut denial = Box::new(new_denial(&identity.user, &status, status.message.clone()));
            add_denial_details(&mut denial, identity, attrs, &authorizer);
            AuthFilterInterruption::Denied(status, denial)
        })
    }

    /// Returns the impersonated identity if the caller may impersonate the user and every group.
    ///
    /// Source: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
    fn impersonate(
        &mut self,
        now: SimTime,
        identity: &UserIdentity,
        target: &ImpersonatedIdentity,
    ) -> Result<UserIdentity, AuthFilterInterruption> {
        for attrs in impersonation_attributes(target) {
            self.check_authorized(now, identity, &attrs)?;
        }
        Ok(UserIdentity::authenticated(target.user.clone(), target.groups.clone()))
    }

    /// Whether to report a denial to observers. Components retry constantly, so a denial is reported only
    /// once per component and reason until the roles change. `caller` is the sender of the request.
    fn should_report_denial(
        &mut self,
        denial: &AuthFailureDetails,
        (caller, credential): (&Str, Option<&Credential>),
    ) -> bool {
        let is_manual =
            caller.starts_with("system:serviceaccount:") && credential != Some(&Credential::Issued);
        let retries = caller.starts_with("system:") && !is_manual;
        if !retries || denial.user == "system:anonymous" && credential != Some(&Credential::Issued)
        {
            return true;
        }
        // The Node authorizer routinely denies kubelet requests.
        let is_kubelet = caller.starts_with("system:node:");
        let is_notable = denial.reason == StatusReason::Unauthorized || !is_kubelet;
        is_notable && self.reported_denials.insert((denial.user.clone(), denial.reason))
    }

    /// Issues a service account token.
    ///
    /// Errors: `NotFound`, or `Invalid` if the lifetime is too short.
    /// Source: kubernetes/kubernetes:pkg/registry/core/serviceaccount/storage/token.go.
    pub(crate) fn issue_token(
        &self,
        now: SimTime,
        account: &ObjectKey,
        request: &TokenRequest,
    ) -> Result<ApiOk, Status> {
        let lifetime = request.lifetime.unwrap_or(DEFAULT_TOKEN_LIFETIME);
        if lifetime < MIN_TOKEN_LIFETIME {
            return Err(status_errors::token_lifetime_too_short(lifetime.as_secs()));
        }
        let uid = |kind: Kind, key: &ObjectKey| {
            let found = self.caches[kind.index()].get(key);
            found.map(|entry| entry.object.meta().uid)
        };
        let account_uid = uid(Kind::ServiceAccount, account);
        // Every namespace has a `default` account, even if no object is stored for it.
        let is_default = account.name == DEFAULT_SERVICE_ACCOUNT;
        if account_uid.is_none() && !is_default {
            return Err(status_errors::not_found(Kind::ServiceAccount, &account.name));
        }
        let pod = match &request.pod {
            None => None,
            Some(name) => {
                let key = ObjectKey::new(account.namespace.clone(), name.clone());
                let found = uid(Kind::Pod, &key);
                let found = found.ok_or_else(|| status_errors::not_found(Kind::Pod, name))?;
                Some((name.clone(), found))
            }
        };
        let issuer = self.config.access.service_account_issuer.0.clone();
        let audiences = if request.audiences.is_empty() {
            vec![issuer.clone()]
        } else {
            request.audiences.clone()
        };
        let ObjectKey { namespace, name } = account;
        Ok(ApiOk::Token(Box::new(TokenClaims {
            issuer,
            subject: arcstr::format!("system:serviceaccount:{namespace}:{name}"),
            audiences,
            expires: now + lifetime,
            account: Some((account.clone(), account_uid.unwrap_or_default())),
            pod,
            others: Vec::new(),
        })))
    }
}
