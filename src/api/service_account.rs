//! ServiceAccount: the identity with which a pod calls the API server.

use serde::{Deserialize, Serialize};

use super::kind_behavior::Describe;
use super::kind_metadata::{Facts, facts};
use super::meta::{ObjectMeta, Str};

/// The account of pods that name none.
pub const DEFAULT_SERVICE_ACCOUNT: Str = arcstr::literal!("default");

/// As whom a pod calls the API server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ServiceAccount {
    /// The name that pods carry in `serviceAccountName`.
    pub metadata: ObjectMeta,
}

impl Describe for ServiceAccount {
    const FACTS: Facts = facts!(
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

/// As whom a service account calls: `system:serviceaccount:NAMESPACE:NAME`.
///
/// Source: kubernetes/apiserver:pkg/authentication/serviceaccount/util.go `MakeUsername`.
#[must_use]
pub fn user_name(namespace: &str, name: &str) -> Str {
    arcstr::format!("system:serviceaccount:{namespace}:{name}")
}

/// As whom the programs of a pod in `namespace` call.
#[must_use]
pub fn user_of_pods(namespace: &str, spec: &super::PodSpec) -> Str {
    let own = &spec.service_account_name;
    user_name(namespace, &if own.is_empty() { DEFAULT_SERVICE_ACCOUNT } else { own.clone() })
}
