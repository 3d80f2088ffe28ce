//! Step 1, authentication: maps the caller's credentials to a user with groups.
//!
//! Cluster components and the administrator send only the subject of their certificate, which is trusted
//! until it expires. Other credentials go through the `authenticators`.
//! Source: kubernetes/apiserver:pkg/authentication/request/x509/x509.go `CommonNameUserConversion`.

mod authenticators;

use crate::api::rbac::{RbacUser, is_controller_account};
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, ObjectKey, Str};
use crate::wire::api::{Status, StatusReason};
use crate::wire::credentials::{Credential, Login};

use crate::status_errors::error_status;

pub(crate) use authenticators::AuthContext;

/// An authenticated caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UserIdentity {
    pub(crate) user: Str,
    pub(crate) class: UserClass,
    /// Whether the caller is the kubelet itself, as opposed to another holder of its certificate.
    pub(crate) is_kubelet: bool,
    /// The caller's groups. Empty for components that use a certificate.
    groups: Vec<Str>,
}

/// The categories of API users.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UserClass {
    /// A kubelet: `system:node:<name>`.
    Node,
    /// A control plane or node component, using a certificate or service account.
    Component,
    /// A human or an external program.
    Person,
    /// A program in a pod: `system:serviceaccount:<namespace>:<name>`.
    ServiceAccount,
    /// A caller without credentials.
    Anonymous,
}

const NODES_GROUP: &str = "system:nodes";
const NODE_PREFIX: &str = "system:node:";
const AUTHENTICATED: &str = "system:authenticated";
const UNAUTHENTICATED: &str = "system:unauthenticated";
const ANONYMOUS: &str = "system:anonymous";
const ACCOUNT_PREFIX: &str = "system:serviceaccount:";
/// The user name and group of kubeadm's admin certificate.
const ADMIN: &str = "kubernetes-admin";
const ADMINS: &str = "kubeadm:cluster-admins";

impl UserIdentity {
    fn anonymous() -> UserIdentity {
        let groups = vec![UNAUTHENTICATED.into()];
        UserIdentity {
            user: ANONYMOUS.into(),
            class: UserClass::Anonymous,
            is_kubelet: false,
            groups,
        }
    }

    /// The identity of an authenticated or impersonated user.
    ///
    /// The user is never treated as a cluster component, regardless of its name, so its permissions depend
    /// only on its roles.
    /// Source: kubernetes/apiserver:pkg/authentication/group/authenticated_group_adder.go.
    pub(crate) fn authenticated(user: Str, mut groups: Vec<Str>) -> UserIdentity {
        if user == ANONYMOUS {
            return UserIdentity::anonymous();
        }
        let account = user.strip_prefix(ACCOUNT_PREFIX);
        let class = if account.is_some() {
            UserClass::ServiceAccount
        } else if user.starts_with(NODE_PREFIX) && groups.iter().any(|group| group == NODES_GROUP) {
            UserClass::Node
        } else {
            UserClass::Person
        };
        if let Some(account) = account.filter(|_| groups.is_empty()) {
            groups.extend(account_groups(account));
        }
        let is_auth_group = |group: &Str| group == AUTHENTICATED || group == UNAUTHENTICATED;
        if !groups.iter().any(is_auth_group) {
            groups.push(AUTHENTICATED.into());
        }
        UserIdentity { user, class, is_kubelet: false, groups }
    }

    /// Returns the user name and groups in the form that the RBAC authorizer expects.
    pub(crate) fn as_rbac_user(&self) -> RbacUser<'_> {
        RbacUser { name: &self.user, groups: &self.groups }
    }

    /// Whether the user is in a group, including the groups implied by a component's certificate.
    pub(crate) fn is_in_group(&self, group: &str) -> bool {
        let is_match = |name: &Str| name == group;
        match self.class {
            UserClass::Node => {
                group == NODES_GROUP || group == AUTHENTICATED || self.groups.iter().any(is_match)
            }
            UserClass::Component => group == AUTHENTICATED || self.groups.iter().any(is_match),
            UserClass::Person | UserClass::ServiceAccount | UserClass::Anonymous => {
                self.groups.iter().any(is_match)
            }
        }
    }

    /// Namespace and name of a service account.
    pub(crate) fn service_account(&self) -> Option<(&str, &str)> {
        self.user.strip_prefix(ACCOUNT_PREFIX)?.split_once(':')
    }

    /// Whether this is a component whose permissions all come from the bootstrap roles.
    pub(crate) fn uses_bootstrap_roles(&self) -> bool {
        let is_builtin =
            self.service_account().map_or(self.user != COMPONENTS[0], |(namespace, name)| {
                namespace == NS_KUBE_SYSTEM && is_controller_account(name)
            });
        self.class == UserClass::Component && is_builtin
    }

    /// The node name, if this is a node identity.
    pub(crate) fn node_name(&self) -> Option<&str> {
        if self.class == UserClass::Node { self.user.strip_prefix(NODE_PREFIX) } else { None }
    }

    /// Whether this caller's reads may be served from the cache, like informer lists at resource version 0.
    pub(crate) const fn can_read_from_cache(&self) -> bool {
        self.is_kubelet || matches!(self.class, UserClass::Component)
    }
}

/// Extracts the user name from a subject: `ayse` from `/O=dev/CN=ayse`.
pub(crate) fn common_name(subject: &Str) -> Str {
    let parts = subject.strip_prefix('/').map(|parts| parts.split('/'));
    let name = parts.and_then(|mut parts| parts.find_map(|part| part.strip_prefix("CN=")));
    name.map_or_else(|| subject.clone(), Str::from)
}

/// Returns the groups of a service account, given as `NAMESPACE:NAME`.
fn account_groups(account: &str) -> [Str; 2] {
    let namespace = account.split(':').next().unwrap_or_default();
    ["system:serviceaccounts".into(), arcstr::format!("system:serviceaccounts:{namespace}")]
}

/// The components that authenticate with a certificate. Other users with similar names are treated as human
/// users.
const COMPONENTS: [&str; 3] =
    ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"];

/// The `kube-system` service accounts that count as components, in addition to the controllers.
///
/// Simplified: kube-proxy also acts as the network agent and reads ingress routes, and cloud providers and
/// volume drivers run their own programs. Their roles are not modeled. `kube-aggregator` represents a part of
/// the API server.
const ADD_ONS: [&str; 5] = [
    "cluster-autoscaler",
    "external-attacher",
    "external-provisioner",
    "kube-aggregator",
    "kube-proxy",
];

/// Returns the identity of an account that existed before the run and is trusted in the same way as a cluster
/// component.
pub(crate) fn trusted_identity(user: &Str) -> UserIdentity {
    UserIdentity {
        class: UserClass::Component,
        ..UserIdentity::authenticated(user.clone(), Vec::new())
    }
}

/// A failed authentication: the status for the client and the message for the server log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AuthenticationFailure {
    pub(crate) status: Status,
    pub(crate) log: Str,
}

/// Authenticates a caller's credentials. `subject` is used for cluster-issued credentials.
///
/// Errors: every failure returns the same 401 response, so that the client cannot learn the reason.
pub(crate) fn authenticate_login(
    auth: &AuthContext<'_>,
    subject: &Str,
    login: Option<&Login>,
) -> Result<UserIdentity, AuthenticationFailure> {
    let result = match login.map(|login| &login.credential) {
        None | Some(Credential::Own) => auth.authenticate_cluster_cert(subject),
        Some(Credential::Issued) => auth.authenticate_issued_token(subject),
        Some(credential) => auth.authenticate_credential(credential).map(|identity| UserIdentity {
            is_kubelet: identity.class == UserClass::Node && subject.starts_with(NODE_PREFIX),
            ..identity
        }),
    };
    result.map_err(|log| AuthenticationFailure { status: unauthorized_status(), log })
}

impl AuthContext<'_> {
    /// Authenticates a cluster-issued service account token. A pod's token is valid while its account exists.
    ///
    /// Source: kubernetes/kubernetes:pkg/serviceaccount/claims.go `Validate`.
    fn authenticate_issued_token(&self, user: &Str) -> Result<UserIdentity, Str> {
        const GROUPS: [Str; 3] = [
            arcstr::literal!("system:serviceaccounts"),
            arcstr::literal!("system:serviceaccounts:kube-system"),
            arcstr::literal!(AUTHENTICATED),
        ];
        let account = user.strip_prefix(ACCOUNT_PREFIX).and_then(|rest| rest.split_once(':'));
        let Some((namespace, name)) = account else { return self.authenticate_anonymous() };
        if namespace == NS_KUBE_SYSTEM && (ADD_ONS.contains(&name) || is_controller_account(name)) {
            let (user, groups) = (user.clone(), GROUPS.into());
            return Ok(UserIdentity {
                user,
                class: UserClass::Component,
                is_kubelet: false,
                groups,
            });
        }
        let accounts = &self.caches[Kind::ServiceAccount.index()];
        let is_deleted =
            accounts.is_ready() && accounts.get(&ObjectKey::new(namespace, name)).is_none();
        if is_deleted && name != DEFAULT_SERVICE_ACCOUNT {
            return Err(arcstr::format!(
                "[invalid bearer token, serviceaccounts \"{name}\" not found]"
            ));
        }
        Ok(UserIdentity::authenticated(user.clone(), Vec::new()))
    }

    /// Authenticates the subject of a certificate issued at cluster creation.
    ///
    /// Simplified: kubelets present their certificates only if `cluster-signing-duration` could elapse within
    /// a run. The server always renews its certificate in time.
    fn authenticate_cluster_cert(&self, subject: &Str) -> Result<UserIdentity, Str> {
        // A certificate without a name is treated as no certificate.
        let Ok(identity) = authenticate(subject) else { return self.authenticate_anonymous() };
        let expiry = self.access.certificates_made + self.access.certificate_validity;
        let has_certificate = matches!(identity.class, UserClass::Component | UserClass::Person);
        if has_certificate && self.now > expiry {
            return Err(authenticators::expired_cert_message(self.now, expiry).into());
        }
        Ok(identity)
    }
}

/// Source: kubernetes/apiserver:pkg/endpoints/filters/authentication.go `Unauthorized`.
fn unauthorized_status() -> Status {
    error_status(StatusReason::Unauthorized, arcstr::literal!("Unauthorized"))
}

/// Parses a user name (`ayse`) or certificate subject (`/O=dev/O=ops/CN=ayse`) into an identity.
///
/// Errors: `Unauthorized` when no name is given.
pub(crate) fn authenticate(subject: &Str) -> Result<UserIdentity, Status> {
    let mut groups = Vec::new();
    let mut user = subject.clone();
    // Components send a plain user name instead of a distinguished name. A user who presents a component's
    // certificate gets only that component's roles.
    let is_distinguished = subject.starts_with('/');
    if is_distinguished {
        let part =
            |key: &'static str| subject.split('/').filter_map(move |field| field.strip_prefix(key));
        user = part("CN=").next().unwrap_or_default().into();
        groups = part("O=").map(Str::from).collect();
    }
    let class = if user.is_empty() {
        return Err(unauthorized_status());
    } else if is_distinguished
        && (user.starts_with(NODE_PREFIX) || COMPONENTS.contains(&user.as_str()))
    {
        return Ok(UserIdentity::authenticated(user, groups));
    } else if user.starts_with(NODE_PREFIX) {
        UserClass::Node
    } else if user == ANONYMOUS {
        return Ok(UserIdentity::anonymous());
    } else if let Some(account) = user.strip_prefix(ACCOUNT_PREFIX) {
        groups = account_groups(account).into();
        groups.push(AUTHENTICATED.into());
        UserClass::ServiceAccount
    } else if COMPONENTS.contains(&user.as_str()) {
        UserClass::Component
    } else {
        if user == ADMIN {
            groups.push(ADMINS.into());
        }
        groups.push(AUTHENTICATED.into());
        UserClass::Person
    };
    Ok(UserIdentity { user, class, is_kubelet: class == UserClass::Node, groups })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_name_determines_the_user_class() {
        let class = |user: &'static str| authenticate(&user.into()).map(|identity| identity.class);
        assert_eq!(class("system:node:n1"), Ok(UserClass::Node));
        assert_eq!(class("system:kube-scheduler"), Ok(UserClass::Component));
        assert_eq!(class("kubernetes-admin"), Ok(UserClass::Person));
        assert_eq!(class("system:admin"), Ok(UserClass::Person));
        assert_eq!(class("system:serviceaccount:shop:robot"), Ok(UserClass::ServiceAccount));
        assert_eq!(class("system:anonymous"), Ok(UserClass::Anonymous));
        assert_eq!(class("").map_err(|status| status.reason), Err(StatusReason::Unauthorized));
    }

    #[test]
    fn certificate_organizations_become_groups() {
        let identity = authenticate(&"/O=dev/O=ops/CN=ayse".into()).expect("a name");
        assert_eq!(identity.user, "ayse");
        assert_eq!(identity.as_rbac_user().groups, ["dev", "ops", "system:authenticated"]);
    }

    #[test]
    fn kubelet_identity_has_its_node_name() {
        let kubelet = authenticate(&"system:node:n1".into()).expect("a kubelet");
        assert_eq!(kubelet.node_name(), Some("n1"));
        assert!(kubelet.can_read_from_cache());
    }
}
