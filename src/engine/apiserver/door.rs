//! The first two guards, one after the other: who is it, and may they?

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::api::{ApiOk, Status, StatusReason};
use crate::wire::login::{ActsAs, Claims, Credential, Login, TokenRequest};
use crate::wire::note::Denial;
use crate::wire::{Cx, Note};

use super::authenticate::{Desk, Identity, Unknown, common_name, recognise};
use super::authorize::{Attributes, Resource, Rights, attributes, authorize, evidence};
use super::calls::{Call, Stage};
use super::server::ApiServer;
use super::status;

/// How long a token of a service account holds if nobody says otherwise.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/v1/defaults.go.
const TOKEN_LIFE: Span = Span::hours(1);

/// The shortest life that a token may have.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
const TOKEN_LIFE_MIN: Span = Span::mins(10);

/// What somebody calls with: the name, and the proof.
type Caller<'a> = (&'a Str, Option<&'a Login>);

/// Somebody who is not let in: at which guard, and why.
pub(super) struct Stopped {
    pub(super) status: Status,
    denial: Denial,
}

/// What is known of it so far.
fn denial(user: &Str, status: &Status, log: Str) -> Denial {
    let (user, reason) = (user.clone(), status.reason);
    let object = (Kind::Pod, ObjectKey::default());
    let (asked, rules, enough) = (Vec::new(), Vec::new(), Str::new());
    Denial { user, reason, object, log, by_password: false, asked, rules, enough }
}

impl ApiServer {
    /// Steps 1 and 2 of the way of a call.
    pub(super) fn identify(&mut self, cx: &mut Cx<'_>, call: &mut Call) -> Result<(), Status> {
        if call.client.is_none() {
            return Ok(()); // the server itself
        }
        let key = (call.key.namespace.as_str(), call.key.name.as_str());
        let what = attributes(&call.request, key);
        let caller = (&call.request.user, call.request.login.as_deref());
        let mut outside = Span::ZERO;
        let mut found = self.let_in(cx.now(), caller, &what, &mut outside);
        if let Ok(who) = &found
            && let Some(behind) = self.controller_behind(who, (&what, &call.request))
            && let Err(stopped) = self.may(cx.now(), &behind, &what, &mut outside)
        {
            found = Err(stopped);
        }
        call.outside = outside;
        match found {
            Ok(who) => {
                call.who = Some(who);
                Ok(())
            }
            Err(stopped) => {
                let Stopped { status, mut denial } = *stopped;
                let shown = call.request.login.as_ref().map(|login| &login.credential);
                denial.by_password = matches!(shown, Some(Credential::Password(_)));
                denial.object = (call.request.call.kind(), call.key.clone());
                if denial.reason == StatusReason::Forbidden {
                    call.stage = Stage::Authorize;
                }
                let denial = Arc::new(denial);
                if self.is_news(&denial, &call.request.user) {
                    cx.note(|| Note::Denied(denial.clone()));
                }
                call.denial = Some(denial);
                if outside.is_zero() {
                    return Err(status);
                }
                call.refusal = Some(status);
                Ok(())
            }
        }
    }

    /// Who it is, if he may do this. `outside` grows by the time for which others had to be asked.
    pub(super) fn let_in(
        &mut self,
        now: SimTime,
        (subject, login): Caller<'_>,
        what: &Attributes<'_>,
        outside: &mut Span,
    ) -> Result<Identity, Box<Stopped>> {
        let desk = Desk { access: &self.config.access, caches: &self.caches, now };
        let mut who = recognise(&desk, subject, login).map_err(|Unknown { status, log }| {
            Box::new(Stopped { denial: denial(&common_name(subject), &status, log), status })
        })?;
        if let Some(acts_as) = login.and_then(|login| login.acts_as.as_ref()) {
            who = self.impersonate(now, &who, acts_as, outside)?;
        }
        self.may(now, &who, what, outside)?;
        Ok(who)
    }

    fn may(
        &mut self,
        now: SimTime,
        who: &Identity,
        what: &Attributes<'_>,
        outside: &mut Span,
    ) -> Result<(), Box<Stopped>> {
        let policy = self.policy_for(who);
        let (access, remembered) = (&self.config.access, &self.remembered);
        let (policy, before) = (policy.as_deref(), self.found_policy.as_deref());
        let rights = Rights { access, policy, before, remembered, caches: &self.caches, now };
        let goes_outside = rights.goes_outside(who, what);
        let decided = authorize(who, what, &rights).map_err(|status| {
            let mut denial = denial(&who.user, &status, status.message.clone());
            evidence(&mut denial, who, what, &rights);
            Box::new(Stopped { status, denial })
        });
        if goes_outside {
            *outside += self.remembered.ask(now, (who, what), &self.config.access);
        }
        decided
    }

    /// Lets somebody be somebody else, if he may be each user and each group that he names.
    ///
    /// Source: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
    fn impersonate(
        &mut self,
        now: SimTime,
        who: &Identity,
        wanted: &ActsAs,
        outside: &mut Span,
    ) -> Result<Identity, Box<Stopped>> {
        let account = wanted.user.strip_prefix("system:serviceaccount:");
        let (plural, namespace, name) = match account.and_then(|it| it.split_once(':')) {
            Some((namespace, name)) => ("serviceaccounts", namespace, name),
            None => ("users", "", wanted.user.as_str()),
        };
        let groups = wanted.groups.iter().map(|group| ("groups", "", group.as_str()));
        for (plural, namespace, name) in std::iter::once((plural, namespace, name)).chain(groups) {
            let resource = Resource { kind: None, group: "", plural };
            let (verb, subresource, scope) = ("impersonate", "", None);
            let what = Attributes { verb, resource, subresource, namespace, name, scope };
            self.may(now, who, &what, outside)?;
        }
        Ok(Identity::known(wanted.user.clone(), wanted.groups.clone()))
    }

    /// Whether the observers should hear of it: of a component, which asks again and again, once, until it
    /// is refused for another reason or the roles change. `caller` is who has sent the call.
    fn is_news(&mut self, denial: &Denial, caller: &Str) -> bool {
        let of_pod = caller.starts_with("system:serviceaccount:");
        let asks_again = caller.starts_with("system:") && !of_pod;
        if !asks_again || denial.user == "system:anonymous" {
            return true;
        }
        // Kubelets ask for much that only their own authorizer refuses.
        let is_kubelet = caller.starts_with("system:node:");
        let counts = denial.reason == StatusReason::Unauthorized || !is_kubelet;
        counts && self.turned_away.insert((denial.user.clone(), denial.reason))
    }

    /// Makes a token by which a program can call as a service account.
    ///
    /// Errors: `NotFound`, or `Invalid` for too short a life.
    /// Source: kubernetes/kubernetes:pkg/registry/core/serviceaccount/storage/token.go.
    pub(super) fn make_token(
        &self,
        now: SimTime,
        account: &ObjectKey,
        request: &TokenRequest,
    ) -> Result<ApiOk, Status> {
        let lifetime = request.lifetime.unwrap_or(TOKEN_LIFE);
        if lifetime < TOKEN_LIFE_MIN {
            return Err(status::short_token(lifetime.as_secs()));
        }
        let uid = |kind: Kind, key: &ObjectKey| {
            let found = self.caches[kind.index()].get(key);
            found.map(|entry| entry.object.meta().uid)
        };
        let known = uid(Kind::ServiceAccount, account);
        // Every namespace has its `default`, which is not always written down here.
        let is_default = account.name == DEFAULT_SERVICE_ACCOUNT;
        if known.is_none() && !is_default {
            return Err(status::not_found(Kind::ServiceAccount, &account.name));
        }
        let pod = match &request.pod {
            None => None,
            Some(name) => {
                let key = ObjectKey::new(account.namespace.clone(), name.clone());
                let found = uid(Kind::Pod, &key);
                let found = found.ok_or_else(|| status::not_found(Kind::Pod, name))?;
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
        Ok(ApiOk::Token(Box::new(Claims {
            issuer,
            subject: arcstr::format!("system:serviceaccount:{namespace}:{name}"),
            audiences,
            expires: now + lifetime,
            account: Some((account.clone(), known.unwrap_or_default())),
            pod,
            others: Vec::new(),
        })))
    }
}
