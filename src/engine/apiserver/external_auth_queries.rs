//! Authentication and authorization as read-only queries, for reads from outside the simulation.
//!
//! Simplified: the authorization webhook is not called; its cached or configured answer counts.

use crate::api::Kind;
use crate::api::rbac::{RbacPolicy, RequestTarget};
use crate::kernel::SimTime;
use crate::wire::api::{Status, StatusReason};
use crate::wire::external_writes::{Credentials, RequestAttributes, UserInfo};

use super::actor::ApiServer;
use super::auth_filter::impersonation_attributes;
use super::authenticate::{Desk, Identity, recognise};
use super::authorize::{Attributes, MASTERS, Resource, Rights, authorize};

impl ApiServer {
    /// The user behind some credentials, after impersonation.
    ///
    /// Errors: `Unauthorized`; `Forbidden` when the user may not impersonate.
    #[doc(hidden)]
    pub fn review_credentials(
        &self,
        now: SimTime,
        (subject, login): Credentials<'_>,
    ) -> Result<UserInfo, Status> {
        let desk = Desk { access: &self.config.access, caches: &self.caches, now };
        let mut who = recognise(&desk, subject, login).map_err(|unknown| unknown.status)?;
        if let Some(wanted) = login.and_then(|login| login.acts_as.as_ref()) {
            let policy = self.read_policy();
            for what in impersonation_attributes(wanted) {
                authorize(&who, &what, &self.rights(now, &policy))?;
            }
            who = Identity::known(wanted.user.clone(), wanted.groups.clone());
        }
        Ok(UserInfo { groups: who.caller().groups.to_vec(), name: who.user })
    }

    /// Asks the authorizers about a request.
    ///
    /// Errors: `Forbidden`.
    #[doc(hidden)]
    pub fn review_access(
        &self,
        now: SimTime,
        user: &UserInfo,
        asked: &RequestAttributes<'_>,
    ) -> Result<(), Status> {
        let who = Identity::known(user.name.clone(), user.groups.clone());
        let policy = self.read_policy();
        let RequestAttributes { verb, group, resource: plural, subresource, .. } = *asked;
        if plural.is_empty() {
            return self.review_url(&who, &policy, (verb, asked.path));
        }
        let is_it = |kind: &Kind| kind.plural() == plural && kind.group() == group;
        let resource = Resource { kind: Kind::ALL.into_iter().find(is_it), group, plural };
        let (namespace, name) = (asked.namespace, asked.name);
        let what = Attributes { verb, resource, subresource, namespace, name, scope: None };
        authorize(&who, &what, &self.rights(now, &policy))
    }

    /// Simplified: only RBAC and AlwaysAllow decide about non-resource URLs.
    /// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `forbiddenMessage`.
    fn review_url(
        &self,
        who: &Identity,
        policy: &RbacPolicy,
        (verb, path): (&str, &str),
    ) -> Result<(), Status> {
        let allows_all =
            self.config.access.authorization_mode.0.iter().any(|mode| mode == "AlwaysAllow");
        let binding = || policy.allows(who.caller(), "", (verb, RequestTarget::Url(path)));
        if allows_all || who.is_in(MASTERS) || binding().is_some() {
            return Ok(());
        }
        let message =
            format!("forbidden: User {:?} cannot {verb} path {path:?}", who.user.as_str());
        Err(Status::new(StatusReason::Forbidden, message))
    }

    fn rights<'a>(&'a self, now: SimTime, policy: &'a RbacPolicy) -> Rights<'a> {
        let (access, remembered, caches) = (&self.config.access, &self.remembered, &self.caches);
        let before = self.found_policy.as_deref();
        Rights { access, policy: Some(policy), before, remembered, caches, now }
    }
}
