//! The service account token of a program in a pod.

use prova_api::{Kind, ObjectKey, Pod, Str};
use prova_kernel::SimTime;
use prova_wire::credentials::TokenClaims;

use super::service_account_jwt;
use crate::RestContext;

impl RestContext<'_> {
    /// Returns a token that is bound to the pod. Simplified: it never expires, whereas a real token expires
    /// and the kubelet renews it.
    pub fn pod_token(self, pod: &Pod) -> Option<String> {
        let (world, meta) = (self.sim.world(), &pod.metadata);
        let issuer = Str::from(world.api_server_at(0)?.service_account_issuer());
        let name = Some(pod.spec.service_account_name.as_str()).filter(|name| !name.is_empty());
        let account = ObjectKey::new(meta.namespace.clone(), name.unwrap_or("default"));
        let uid = world.find(Kind::ServiceAccount, &account).map(|found| found.meta().uid);
        let claims = TokenClaims {
            audiences: vec![issuer.clone()],
            issuer,
            subject: format!("system:serviceaccount:{}:{}", account.namespace, account.name).into(),
            expires: SimTime::MAX,
            account: Some((account, uid.unwrap_or_default())),
            pod: Some((meta.name.clone(), meta.uid)),
            others: Vec::new(),
        };
        Some(service_account_jwt::encode(&claims, self.sim.now(), 0))
    }
}
