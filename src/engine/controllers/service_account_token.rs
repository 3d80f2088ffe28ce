//! Tokens controller: fills a Secret of type `kubernetes.io/service-account-token` with the token
//! of the account in its annotation, and deletes the Secret if that account does not exist.
//!
//! Pods have not needed such Secrets since Kubernetes 1.24: robots outside the cluster do.
//!
//! Soft state: none.
//!
//! Simplified: the token is a word, since nobody checks it.
//! Source: kubernetes/kubernetes:pkg/controller/serviceaccount/tokens_controller.go.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Secret, ServiceAccount, Str};
use crate::wire::api::{ApiCall, DeleteOptions, Part, StatusReason};

use super::config::Config;
use super::controller_trait::{Answer, Controller, Plan, Queue, View, answered_object};
use super::informers::Change;

/// The type of the Secrets.
const TOKEN: &str = "kubernetes.io/service-account-token";
/// The annotation that names the account.
const ACCOUNT: &str = "kubernetes.io/service-account.name";
/// The annotation that names its uid.
const ACCOUNT_UID: &str = "kubernetes.io/service-account.uid";

/// The tokens controller.
#[derive(Clone, Debug)]
pub(super) struct ServiceAccountTokenController;

/// Where a look at a Secret stands.
#[derive(Clone, Copy, Debug)]
pub(super) enum Progress {
    /// The account was asked for.
    Asked,
    /// The Secret was written or deleted.
    Wrote,
}

/// The account whose token a Secret holds.
pub(super) fn account(secret: &Secret) -> Option<ObjectKey> {
    let name = secret.metadata.annotations.get(ACCOUNT).filter(|_| secret.kind == TOKEN)?;
    Some(ObjectKey::new(secret.metadata.namespace.clone(), name.clone()))
}

/// Whether the Secret belongs to this account, and not to an earlier one of the same name.
///
/// Source: `TokensController.getServiceAccount`.
fn belongs(secret: &Secret, account: &ServiceAccount) -> bool {
    let uid = secret.metadata.annotations.get(ACCOUNT_UID).filter(|uid| !uid.is_empty());
    uid.is_none_or(|uid| *uid == account.metadata.uid.to_string())
}

/// The Secret with whatever of the token it lacks; none when it is whole.
fn filled(secret: &Secret, account: &ServiceAccount) -> Option<Secret> {
    let uid = Str::from(account.metadata.uid.to_string());
    let values = [
        ("ca.crt", Str::from("-----BEGIN CERTIFICATE-----")),
        ("namespace", secret.metadata.namespace.clone()),
        ("token", arcstr::format!("token-of-{}", account.metadata.name)),
    ];
    let is_whole = values.iter().all(|(key, _)| secret.data.get(key).is_some());
    if is_whole && secret.metadata.annotations.get(ACCOUNT_UID).is_some() {
        return None;
    }
    let mut secret = secret.clone();
    secret.metadata.annotations = secret.metadata.annotations.with(ACCOUNT_UID, uid);
    for (key, value) in values.into_iter().filter(|(key, _)| secret.data.get(key).is_none()) {
        secret.string_data = secret.string_data.with(key, value);
    }
    Some(secret)
}

impl ServiceAccountTokenController {
    fn fill(secret: &Secret, account: &ServiceAccount) -> Plan<Progress> {
        let Some(secret) = filled(secret, account) else { return Plan::done() };
        let object = Arc::new(secret).into();
        Plan::then(vec![ApiCall::Update { object, part: Part::Main }], Progress::Wrote)
    }

    fn delete(secret: &Secret) -> Plan<Progress> {
        let uid = Some(secret.metadata.uid);
        let options = DeleteOptions { uid, ..DeleteOptions::default() };
        let (kind, key) = (Kind::Secret, secret.metadata.key());
        Plan::then(vec![ApiCall::Delete { kind, key, options }], Progress::Wrote)
    }
}

impl Controller for ServiceAccountTokenController {
    /// A Secret.
    type Key = ObjectKey;
    type Progress = Progress;

    const NAME: &'static str = "serviceaccount-token-controller";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[Kind::Secret, Kind::ServiceAccount];

    fn new(_config: &Config) -> Self {
        ServiceAccountTokenController
    }

    fn observe(&mut self, view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if let Some((_, Some(secret))) = change.of::<Secret>() {
            if account(secret).is_some() {
                queue.add(change.key());
            }
        } else if change.kind() == Kind::ServiceAccount {
            let own = view.caches.tokens_of(change.key());
            own.for_each(|secret| queue.add(secret.metadata.key()));
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Progress> {
        let Some(secret) = view.caches.get::<Secret>(key) else { return Plan::done() };
        let Some(name) = account(secret) else { return Plan::done() };
        let known = view.caches.get::<ServiceAccount>(&name);
        match known.filter(|account| belongs(secret, account)) {
            Some(account) => Self::fill(secret, account),
            // The cache may be behind.
            None => {
                let call = ApiCall::Get { kind: Kind::ServiceAccount, key: name };
                Plan::then(vec![call], Progress::Asked)
            }
        }
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        progress: Progress,
        answers: Vec<Answer>,
    ) -> Plan<Progress> {
        let Some(secret) = view.caches.get::<Secret>(key) else { return Plan::done() };
        let Some(answer) = answers.first() else { return Plan::done() };
        match (progress, answer) {
            (Progress::Asked, Err(why)) if why.reason == StatusReason::NotFound => {
                Self::delete(secret)
            }
            (Progress::Wrote, Err(why)) if why.reason == StatusReason::NotFound => Plan::done(),
            (_, Err(_)) => Plan::retry(),
            (Progress::Wrote, Ok(_)) => Plan::done(),
            (Progress::Asked, Ok(_)) => {
                let account = answered_object(answer).and_then(|it| it.as_kind::<ServiceAccount>());
                match account {
                    Some(account) if belongs(secret, account) => Self::fill(secret, account),
                    Some(_) => Self::delete(secret),
                    None => Plan::retry(),
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, key};
    use super::*;
    use crate::api::{Labels, ObjectMeta};

    fn token(rig: &mut Rig) {
        let mut metadata = ObjectMeta::named("default", "token");
        metadata.annotations = Labels::from_iter([(ACCOUNT, "robot")]);
        rig.create(Secret { metadata, kind: TOKEN.into(), ..Secret::default() });
        rig.settle();
    }

    #[test]
    fn a_secret_gets_the_token_of_its_account() {
        let mut rig = Rig::of::<ServiceAccountTokenController>();
        rig.create(ServiceAccount { metadata: ObjectMeta::named("default", "robot") });
        rig.settle();
        token(&mut rig);
        let secret = rig.get::<Secret>(&key("token")).expect("it stays");
        let has = |key| secret.data.get(key).or(secret.string_data.get(key)).is_some();
        assert!(has("token") && has("ca.crt") && has("namespace"));
    }

    #[test]
    fn a_token_does_not_pass_to_a_new_account_of_the_same_name() {
        let mut rig = Rig::of::<ServiceAccountTokenController>();
        let account = || ServiceAccount { metadata: ObjectMeta::named("default", "robot") };
        rig.create(account());
        token(&mut rig);
        assert!(rig.get::<Secret>(&key("token")).is_some());
        rig.remove(Kind::ServiceAccount, &key("robot"));
        rig.create(account());
        rig.settle();
        assert!(rig.get::<Secret>(&key("token")).is_none());
    }

    #[test]
    fn a_token_without_an_account_goes() {
        let mut rig = Rig::of::<ServiceAccountTokenController>();
        token(&mut rig);
        assert!(rig.get::<Secret>(&key("token")).is_none());
    }
}
