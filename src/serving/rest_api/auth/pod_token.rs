//! The service account token of a program in a pod.

use prova_api::{Kind, ObjectKey, Pod, Str, Uid};
use prova_kernel::{SimTime, Span};
use prova_wire::credentials::TokenClaims;

use super::service_account_jwt;
use crate::RestContext;

/// The kubelet renews a token after 80% of its lifetime of one hour.
/// Source: kubernetes/kubernetes:pkg/kubelet/token/token_manager.go `requiresRefresh`.
const RENEWAL_PERIOD: Span = Span::mins(48);
/// A namespace's `default` account may be stored this much later than its first pod.
const CREATION_MARGIN: Span = Span::secs(5);

impl RestContext<'_> {
    /// Returns the token that the kubelet has given to the pod. It is bound to the pod, and to the account
    /// that existed when the token was last renewed. Simplified: it has no expiry.
    pub fn pod_token(self, pod: &Pod) -> Option<String> {
        let (world, meta) = (self.sim.world(), &pod.metadata);
        let issuer = Str::from(world.api_server_at(0)?.service_account_issuer());
        let name = Some(pod.spec.service_account_name.as_str()).filter(|name| !name.is_empty());
        let account = ObjectKey::new(meta.namespace.clone(), name.unwrap_or("default"));
        let (now, created) =
            (self.sim.now(), meta.creation_timestamp.map_or(SimTime::ZERO, |time| time.0));
        let age = now.since(created).as_nanos();
        let renewed =
            created + Span::nanos(age - age % RENEWAL_PERIOD.as_nanos()) + CREATION_MARGIN;
        // A deleted account's UID is not stored, so use the pod's UID, which also matches no account.
        let uid = match world.find(Kind::ServiceAccount, &account) {
            Some(found) if found.meta().creation_timestamp.is_none_or(|time| time.0 <= renewed) => {
                found.meta().uid
            }
            None if account.name == "default" => Uid::default(),
            Some(_) | None => meta.uid,
        };
        let claims = TokenClaims {
            audiences: vec![issuer.clone()],
            issuer,
            subject: format!("system:serviceaccount:{}:{}", account.namespace, account.name).into(),
            expires: SimTime::MAX,
            account: Some((account, uid)),
            pod: Some((meta.name.clone(), meta.uid)),
            others: Vec::new(),
        };
        Some(service_account_jwt::encode(&claims, now, 0))
    }
}
