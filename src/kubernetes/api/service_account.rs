//! ServiceAccount: the identity with which a pod calls the API server.

use serde::{Deserialize, Serialize};

use super::kind_behavior::Describe;
use super::kind_metadata::{KindMetadata, facts};
use super::meta::{ObjectMeta, Str};

/// The service account of pods that do not specify one.
pub const DEFAULT_SERVICE_ACCOUNT: Str = arcstr::literal!("default");

/// The identity with which a pod calls the API server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceAccount {
    /// Standard object metadata. Pods select this account by setting `serviceAccountName` to its name.
    pub metadata: ObjectMeta,
}

impl Describe for ServiceAccount {
    const FACTS: KindMetadata = facts!(
        ServiceAccount,
        "serviceaccounts",
        ["sa"],
        "v1",
        NAMESPACED,
        "serviceaccounts",
        UNCOUNTED,
        Simulated
    );
}

/// Returns a service account's user name: `system:serviceaccount:NAMESPACE:NAME`.
///
/// Source: kubernetes/apiserver:pkg/authentication/serviceaccount/util.go `MakeUsername`.
pub fn user_name(namespace: &str, name: &str) -> Str {
    arcstr::format!("system:serviceaccount:{namespace}:{name}")
}

/// Returns the user name of the service account of a pod in `namespace`.
pub fn pod_user_name(namespace: &str, spec: &super::PodSpec) -> Str {
    let account = &spec.service_account_name;
    user_name(
        namespace,
        &if account.is_empty() { DEFAULT_SERVICE_ACCOUNT } else { account.clone() },
    )
}
