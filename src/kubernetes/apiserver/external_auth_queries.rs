//! Authentication and authorization as read-only queries, for reads from outside the simulation.
//!
//! Simplified: the authorization webhook is not called. Its cached or configured decision is used.

use crate::api::Kind;
use crate::api::rbac::{RbacPolicy, RequestTarget};
use crate::kernel::SimTime;
use crate::wire::api::{Status, StatusReason};
use crate::wire::external_writes::{Credentials, RequestAttributes, UserInfo};

use super::actor::ApiServer;
use super::auth::auth_filter::impersonation_attributes;
use super::auth::authenticate::{AuthContext, UserIdentity, authenticate_login};
use super::auth::authorize::{
    AuthzAttributes, AuthzContext, AuthzResource, MASTERS_GROUP, authorize,
};

impl ApiServer {
    /// The issuer, and the default audience, of service account tokens.
    pub fn service_account_issuer(&self) -> &str {
        &self.config.access.service_account_issuer.0
    }

    /// Authenticates credentials and applies impersonation.
    ///
    /// Errors: `Unauthorized`; `Forbidden` when the user may not impersonate.
    pub fn review_credentials(
        &self,
        now: SimTime,
        (subject, login): Credentials<'_>,
    ) -> Result<UserInfo, Status> {
        let auth = AuthContext { access: &self.config.access, caches: &self.caches, now };
        let mut identity =
            authenticate_login(&auth, subject, login).map_err(|failure| failure.status)?;
        if let Some(target) = login.and_then(|login| login.acts_as.as_ref()) {
            let policy = self.rbac_policy_snapshot();
            for attrs in impersonation_attributes(target) {
                authorize(&identity, &attrs, &self.authz_context(now, &policy))?;
            }
            identity = UserIdentity::authenticated(target.user.clone(), target.groups.clone());
        }
        Ok(UserInfo { groups: identity.as_rbac_user().groups.to_vec(), name: identity.user })
    }

    /// Authorizes a request.
    ///
    /// Errors: `Forbidden`.
    pub fn review_access(
        &self,
        now: SimTime,
        user: &UserInfo,
        request: &RequestAttributes<'_>,
    ) -> Result<(), Status> {
        let identity = UserIdentity::authenticated(user.name.clone(), user.groups.clone());
        let policy = self.rbac_policy_snapshot();
        let RequestAttributes { verb, group, resource: plural, subresource, .. } = *request;
        if plural.is_empty() {
            return self.authorize_non_resource_url(&identity, &policy, (verb, request.path));
        }
        let is_match = |kind: &Kind| kind.plural() == plural && kind.group() == group;
        let resource = AuthzResource { kind: Kind::ALL.into_iter().find(is_match), group, plural };
        let (namespace, name) = (request.namespace, request.name);
        let attrs = AuthzAttributes { verb, resource, subresource, namespace, name, scope: None };
        authorize(&identity, &attrs, &self.authz_context(now, &policy))
    }

    /// Simplified: only RBAC and AlwaysAllow authorize non-resource URLs.
    /// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `forbiddenMessage`.
    fn authorize_non_resource_url(
        &self,
        identity: &UserIdentity,
        policy: &RbacPolicy,
        (verb, path): (&str, &str),
    ) -> Result<(), Status> {
        let allows_all =
            self.config.access.authorization_mode.0.iter().any(|mode| mode == "AlwaysAllow");
        let binding =
            || policy.allows(identity.as_rbac_user(), "", (verb, RequestTarget::Url(path)));
        if allows_all || identity.is_in_group(MASTERS_GROUP) || binding().is_some() {
            return Ok(());
        }
        let message =
            format!("forbidden: User {:?} cannot {verb} path {path:?}", identity.user.as_str());
        Err(Status::new(StatusReason::Forbidden, message))
    }

    fn authz_context<'a>(&'a self, now: SimTime, policy: &'a RbacPolicy) -> AuthzContext<'a> {
        let (access, webhook_cache, caches) =
            (&self.config.access, &self.authz_cache, &self.caches);
        let initial_policy = self.initial_policy.as_deref();
        AuthzContext { access, policy: Some(policy), initial_policy, webhook_cache, caches, now }
    }
}
