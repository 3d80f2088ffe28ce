//! Tokens controller: fills a Secret of type `kubernetes.io/service-account-token` with the token
//! of the account in its annotation, and deletes the Secret if that account does not exist.
//!
//! Since Kubernetes 1.24 only clients outside the cluster need such Secrets.
//!
//! Soft state: none. The controller keeps nothing in memory between syncs.
//!
//! Simplified: the token is a placeholder, which the HTTP server replaces with a signed one.
//! Source: kubernetes/kubernetes:pkg/controller/serviceaccount/tokens_controller.go.

use std::sync::Arc;

use crate::api::{Kind, ObjectKey, Secret, ServiceAccount, Str};
use crate::wire::api::{ApiCall, DeleteOptions, ObjectPart, StatusReason};

use super::config::Config;
use super::controller_trait::{
    CallResult, Controller, ControllerView, QueueHandle, ReconcilePlan, response_object,
};
use super::informers::InformerEvent;

const TOKEN_SECRET_TYPE: &str = "kubernetes.io/service-account-token";
const ACCOUNT_NAME_ANNOTATION: &str = "kubernetes.io/service-account.name";
const ACCOUNT_UID_ANNOTATION: &str = "kubernetes.io/service-account.uid";

#[derive(Clone, Debug)]
pub(super) struct ServiceAccountTokenController;

#[derive(Clone, Copy, Debug)]
pub(super) enum TokenSyncPhase {
    FetchAccount,
    /// Updating or deleting the Secret.
    WriteSecret,
}

/// The key of the ServiceAccount that a token Secret belongs to.
pub(super) fn token_account_key(secret: &Secret) -> Option<ObjectKey> {
    let name = secret
        .metadata
        .annotations
        .get(ACCOUNT_NAME_ANNOTATION)
        .filter(|_| secret.kind == TOKEN_SECRET_TYPE)?;
    Some(ObjectKey::new(secret.metadata.namespace.clone(), name.clone()))
}

/// Whether the Secret belongs to this account, and not to an earlier one of the same name.
///
/// Source: `TokensController.getServiceAccount`.
fn matches_account_uid(secret: &Secret, account: &ServiceAccount) -> bool {
    let uid = secret.metadata.annotations.get(ACCOUNT_UID_ANNOTATION).filter(|uid| !uid.is_empty());
    uid.is_none_or(|uid| *uid == account.metadata.uid.to_string())
}

/// The Secret with its missing token fields added, or `None` if it is complete.
fn with_token_data(secret: &Secret, account: &ServiceAccount) -> Option<Secret> {
    let uid = Str::from(account.metadata.uid.to_string());
    let values = [
        ("ca.crt", Str::from("-----BEGIN CERTIFICATE-----")),
        ("namespace", secret.metadata.namespace.clone()),
        ("token", arcstr::format!("token-of-{}", account.metadata.name)),
    ];
    let is_complete = values.iter().all(|(key, _)| secret.data.get(key).is_some());
    if is_complete && secret.metadata.annotations.get(ACCOUNT_UID_ANNOTATION).is_some() {
        return None;
    }
    let mut secret = secret.clone();
    secret.metadata.annotations = secret.metadata.annotations.with(ACCOUNT_UID_ANNOTATION, uid);
    for (key, value) in values.into_iter().filter(|(key, _)| secret.data.get(key).is_none()) {
        secret.string_data = secret.string_data.with(key, value);
    }
    Some(secret)
}

impl ServiceAccountTokenController {
    fn populate_secret(secret: &Secret, account: &ServiceAccount) -> ReconcilePlan<TokenSyncPhase> {
        let Some(secret) = with_token_data(secret, account) else { return ReconcilePlan::done() };
        let object = Arc::new(secret).into();
        ReconcilePlan::then(
            vec![ApiCall::Update { object, part: ObjectPart::Main }],
            TokenSyncPhase::WriteSecret,
        )
    }

    fn delete_secret(secret: &Secret) -> ReconcilePlan<TokenSyncPhase> {
        let uid = Some(secret.metadata.uid);
        let options = DeleteOptions { uid, ..DeleteOptions::default() };
        let (kind, key) = (Kind::Secret, secret.metadata.key());
        ReconcilePlan::then(
            vec![ApiCall::Delete { kind, key, options }],
            TokenSyncPhase::WriteSecret,
        )
    }
}

impl Controller for ServiceAccountTokenController {
    /// The key of a Secret.
    type Key = ObjectKey;
    type Progress = TokenSyncPhase;

    const NAME: &'static str = "serviceaccount-token-controller";
    const ACCOUNT: &'static str = "";
    const KINDS: &'static [Kind] = &[Kind::Secret, Kind::ServiceAccount];

    fn new(_config: &Config) -> Self {
        ServiceAccountTokenController
    }

    fn observe(
        &mut self,
        view: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        if let Some((_, Some(secret))) = change.of::<Secret>() {
            if token_account_key(secret).is_some() {
                queue.add(change.key());
            }
        } else if change.kind() == Kind::ServiceAccount {
            let secrets = view.caches.token_secrets(change.key());
            secrets.for_each(|secret| queue.add(secret.metadata.key()));
        }
    }

    fn reconcile(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
    ) -> ReconcilePlan<TokenSyncPhase> {
        let Some(secret) = view.caches.get::<Secret>(key) else { return ReconcilePlan::done() };
        let Some(name) = token_account_key(secret) else { return ReconcilePlan::done() };
        let cached = view.caches.get::<ServiceAccount>(&name);
        match cached.filter(|account| matches_account_uid(secret, account)) {
            Some(account) => Self::populate_secret(secret, account),
            // Fetch the ServiceAccount from the API server, because the cache may be stale.
            None => {
                let call = ApiCall::Get { kind: Kind::ServiceAccount, key: name };
                ReconcilePlan::then(vec![call], TokenSyncPhase::FetchAccount)
            }
        }
    }

    fn resume(
        &mut self,
        view: &ControllerView<'_>,
        key: &ObjectKey,
        progress: TokenSyncPhase,
        answers: Vec<CallResult>,
    ) -> ReconcilePlan<TokenSyncPhase> {
        let Some(secret) = view.caches.get::<Secret>(key) else { return ReconcilePlan::done() };
        let Some(answer) = answers.first() else { return ReconcilePlan::done() };
        match (progress, answer) {
            (TokenSyncPhase::FetchAccount, Err(status))
                if status.reason == StatusReason::NotFound =>
            {
                Self::delete_secret(secret)
            }
            (TokenSyncPhase::WriteSecret, Err(status))
                if status.reason == StatusReason::NotFound =>
            {
                ReconcilePlan::done()
            }
            (_, Err(_)) => ReconcilePlan::retry(),
            (TokenSyncPhase::WriteSecret, Ok(_)) => ReconcilePlan::done(),
            (TokenSyncPhase::FetchAccount, Ok(_)) => {
                let account =
                    response_object(answer).and_then(|object| object.as_kind::<ServiceAccount>());
                match account {
                    Some(account) if matches_account_uid(secret, account) => {
                        Self::populate_secret(secret, account)
                    }
                    Some(_) => Self::delete_secret(secret),
                    None => ReconcilePlan::retry(),
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Harness, default_namespace_key};
    use super::*;
    use crate::api::{Labels, ObjectMeta};

    fn create_token_secret(harness: &mut Harness) {
        let mut metadata = ObjectMeta::named("default", "token");
        metadata.annotations = Labels::from_iter([(ACCOUNT_NAME_ANNOTATION, "robot")]);
        harness.create(Secret { metadata, kind: TOKEN_SECRET_TYPE.into(), ..Secret::default() });
        harness.run_until_idle();
    }

    #[test]
    fn token_secret_is_populated() {
        let mut harness = Harness::with_controller::<ServiceAccountTokenController>();
        harness.create(ServiceAccount { metadata: ObjectMeta::named("default", "robot") });
        harness.run_until_idle();
        create_token_secret(&mut harness);
        let secret = harness.get::<Secret>(&default_namespace_key("token")).expect("it stays");
        let has_key = |key| secret.data.get(key).or(secret.string_data.get(key)).is_some();
        assert!(has_key("token") && has_key("ca.crt") && has_key("namespace"));
    }

    #[test]
    fn token_is_deleted_when_its_account_is_recreated() {
        let mut harness = Harness::with_controller::<ServiceAccountTokenController>();
        let account = || ServiceAccount { metadata: ObjectMeta::named("default", "robot") };
        harness.create(account());
        create_token_secret(&mut harness);
        assert!(harness.get::<Secret>(&default_namespace_key("token")).is_some());
        harness.remove(Kind::ServiceAccount, &default_namespace_key("robot"));
        harness.create(account());
        harness.run_until_idle();
        assert!(harness.get::<Secret>(&default_namespace_key("token")).is_none());
    }

    #[test]
    fn token_without_an_account_is_deleted() {
        let mut harness = Harness::with_controller::<ServiceAccountTokenController>();
        create_token_secret(&mut harness);
        assert!(harness.get::<Secret>(&default_namespace_key("token")).is_none());
    }
}
