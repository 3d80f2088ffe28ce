//! The request filter that runs authentication, then authorization.

use std::sync::Arc;

use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{SimTime, Span};
use crate::wire::api::{ApiOk, Status, StatusReason};
use crate::wire::authorization_webhook_messages::AccessReview;
use crate::wire::credentials::{ActsAs, Claims, Credential, Login, TokenRequest};
use crate::wire::observer_notes::Denial;
use crate::wire::{Cx, Note};

use super::actor::ApiServer;
use super::authenticate::{Desk, Identity, Unknown, common_name, recognise, trusted};
use super::authorize::{Attributes, Resource, Rights, attributes, authorize, evidence};
use super::in_flight_requests::{Call, Stage};
use super::status_errors;

/// How long a token of a service account holds if nobody says otherwise.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/v1/defaults.go.
const TOKEN_LIFE: Span = Span::hours(1);

/// The shortest life that a token may have.
/// Source: kubernetes/kubernetes:pkg/apis/authentication/validation/validation.go.
const TOKEN_LIFE_MIN: Span = Span::mins(10);

/// What somebody calls with: the name, and the proof.
type Caller<'a> = (&'a Str, Option<&'a Login>);

/// Why somebody is not let in.
pub(super) enum Stopped {
    /// One of the guards says no.
    Denied(Status, Box<Denial>),
    /// The webhook has to be asked this first.
    Ask(Box<AccessReview>),
    /// It has not answered, and nobody else allows it.
    Failed(Status),
}

/// What is known of it so far.
fn denial(user: &Str, status: &Status, log: Str) -> Denial {
    let (user, reason) = (user.clone(), status.reason);
    let object = (Kind::Pod, ObjectKey::default());
    let (asked, rules, enough) = (Vec::new(), Vec::new(), Str::new());
    Denial { user, reason, object, log, by_password: false, asked, rules, enough }
}

/// Simplified: upstream names the path of the call and the address of the service, too.
/// Source: kubernetes/apiserver:pkg/endpoints/handlers/responsewriters/errors.go `InternalError`.
fn no_authorizer(why: &str) -> Status {
    let message = format!("Internal Server Error: authorization webhook: {why}");
    status_errors::refuse(StatusReason::InternalError, message)
}

/// What a user must be allowed in order to impersonate: the user or service account, and each group.
pub(super) fn impersonation_attributes(wanted: &ActsAs) -> impl Iterator<Item = Attributes<'_>> {
    let account = wanted.user.strip_prefix("system:serviceaccount:");
    let user = match account.and_then(|it| it.split_once(':')) {
        Some((namespace, name)) => ("serviceaccounts", namespace, name),
        None => ("users", "", wanted.user.as_str()),
    };
    let groups = wanted.groups.iter().map(|group| ("groups", "", group.as_str()));
    std::iter::once(user).chain(groups).map(|(plural, namespace, name)| {
        let resource = Resource { kind: None, group: "", plural };
        Attributes { verb: "impersonate", resource, subresource: "", namespace, name, scope: None }
    })
}

impl ApiServer {
    /// Steps 1 and 2 of the way of a call; gives what the webhook has to be asked before they can be taken.
    pub(super) fn identify(
        &mut self,
        cx: &mut Cx<'_>,
        call: &mut Call,
    ) -> Result<Option<Box<AccessReview>>, Status> {
        if call.client.is_none() {
            return Ok(None); // the server itself
        }
        let key = (call.key.namespace.as_str(), call.key.name.as_str());
        let what = attributes(&call.request, key);
        let caller = (&call.request.user, call.request.login.as_deref());
        match self.let_in(cx.now(), caller, &what) {
            Ok(who) => {
                call.who = Some(who);
                Ok(None)
            }
            Err(Stopped::Ask(question)) => Ok(Some(question)),
            Err(Stopped::Failed(status)) => {
                call.stage = Stage::Authorize;
                Err(status)
            }
            Err(Stopped::Denied(status, mut denial)) => {
                let shown = call.request.login.as_ref().map(|login| &login.credential);
                denial.by_password = matches!(shown, Some(Credential::Password(_)));
                denial.object = (call.request.call.kind(), call.key.clone());
                if denial.reason == StatusReason::Forbidden {
                    call.stage = Stage::Authorize;
                }
                let denial = Arc::new(*denial);
                if self.is_news(&denial, (&call.request.user, shown)) {
                    cx.note(|| Note::Denied(denial.clone()));
                }
                call.denial = Some(denial);
                Err(status)
            }
        }
    }

    /// Who it is, if he may do this.
    pub(super) fn let_in(
        &mut self,
        now: SimTime,
        (subject, login): Caller<'_>,
        what: &Attributes<'_>,
    ) -> Result<Identity, Stopped> {
        let desk = Desk { access: &self.config.access, caches: &self.caches, now };
        let is_issued = login.is_some_and(|own| own.credential == Credential::Issued);
        let found = if is_issued && self.config.trusted.binary_search(subject).is_ok() {
            Ok(trusted(subject))
        } else {
            recognise(&desk, subject, login)
        };
        let mut who = found.map_err(|Unknown { status, log }| {
            let denial = Box::new(denial(&common_name(subject), &status, log));
            Stopped::Denied(status, denial)
        })?;
        if let Some(acts_as) = login.and_then(|login| login.acts_as.as_ref()) {
            who = self.impersonate(now, &who, acts_as)?;
        }
        self.may(now, &who, what)?;
        Ok(who)
    }

    /// An authorizer that fails is an error of the server, unless another one allows it; only who wants to
    /// be somebody else is told no.
    ///
    /// Source: kubernetes/apiserver:pkg/endpoints/filters/{authorization,impersonation}.go.
    fn may(&mut self, now: SimTime, who: &Identity, what: &Attributes<'_>) -> Result<(), Stopped> {
        let policy = self.policy_for(who);
        let (access, remembered) = (&self.config.access, &self.remembered);
        let (policy, before) = (policy.as_deref(), self.found_policy.as_deref());
        let rights = Rights { access, policy, before, remembered, caches: &self.caches, now };
        let mut failure = None;
        if let Some(question) = rights.for_webhook(who, what) {
            let Some(said) = remembered.said(now, &question) else {
                return Err(Stopped::Ask(Box::new(question)));
            };
            failure = said.err().filter(|_| what.verb != "impersonate");
        }
        authorize(who, what, &rights).map_err(|status| {
            if let Some(why) = failure {
                return Stopped::Failed(no_authorizer(why));
            }
            let mut denial = Box::new(denial(&who.user, &status, status.message.clone()));
            evidence(&mut denial, who, what, &rights);
            Stopped::Denied(status, denial)
        })
    }

    /// Lets somebody be somebody else, if he may be each user and each group that he names.
    ///
    /// Source: kubernetes/apiserver:pkg/endpoints/filters/impersonation.go.
    fn impersonate(
        &mut self,
        now: SimTime,
        who: &Identity,
        wanted: &ActsAs,
    ) -> Result<Identity, Stopped> {
        for what in impersonation_attributes(wanted) {
            self.may(now, who, &what)?;
        }
        Ok(Identity::known(wanted.user.clone(), wanted.groups.clone()))
    }

    /// Whether the observers should hear of it: of a component, which asks again and again, once, until it
    /// is refused for another reason or the roles change. `caller` is who has sent the call.
    fn is_news(&mut self, denial: &Denial, (caller, shown): (&Str, Option<&Credential>)) -> bool {
        let is_typed =
            caller.starts_with("system:serviceaccount:") && shown != Some(&Credential::Issued);
        let asks_again = caller.starts_with("system:") && !is_typed;
        if !asks_again || denial.user == "system:anonymous" && shown != Some(&Credential::Issued) {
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
            return Err(status_errors::short_token(lifetime.as_secs()));
        }
        let uid = |kind: Kind, key: &ObjectKey| {
            let found = self.caches[kind.index()].get(key);
            found.map(|entry| entry.object.meta().uid)
        };
        let known = uid(Kind::ServiceAccount, account);
        // Every namespace has its `default`, which is not always written down here.
        let is_default = account.name == DEFAULT_SERVICE_ACCOUNT;
        if known.is_none() && !is_default {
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
