//! Step 1, authentication: maps the caller's credentials to a user with groups.
//!
//! The cluster's own components and its administrator state the subject of the certificate that was
//! made for them, and it is believed until its time is over; whoever shows something else is looked at
//! by the `authenticators`.
//! Source: kubernetes/apiserver:pkg/authentication/request/x509/x509.go `CommonNameUserConversion`.

mod authenticators;

use crate::api::rbac::{RbacUser, is_controller};
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, ObjectKey, Str};
use crate::wire::api::{Status, StatusReason};
use crate::wire::credentials::{Credential, Login};

use super::status_errors::refuse;

pub(super) use authenticators::Desk;

/// A caller whose name is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Identity {
    /// The user name.
    pub(super) user: Str,
    /// What sort of user it is.
    pub(super) class: Class,
    /// Whether it is a node's own kubelet, and not somebody who has its certificate.
    pub(super) is_kubelet: bool,
    /// The groups, as bindings name them; components with a certificate have none here.
    groups: Vec<Str>,
}

/// The sorts of users that Kubernetes' own certificates make.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    /// A kubelet: `system:node:<name>`.
    Node,
    /// A component of the control plane or of a node, with its certificate or its account.
    Component,
    /// A person, or a program from outside.
    Person,
    /// A program in a pod: `system:serviceaccount:<namespace>:<name>`.
    ServiceAccount,
    /// Nobody showed who they are.
    Anonymous,
}

/// The group of all kubelets.
const NODES: &str = "system:nodes";
/// What a kubelet's user name begins with.
const NODE_PREFIX: &str = "system:node:";
/// The group of everybody who has shown who he is.
const AUTHENTICATED: &str = "system:authenticated";
/// The group of everybody who has not.
const UNAUTHENTICATED: &str = "system:unauthenticated";
/// Who shows no certificate.
const ANONYMOUS: &str = "system:anonymous";
/// What a service account's user name begins with.
const ACCOUNT_PREFIX: &str = "system:serviceaccount:";
/// The administrator of a kubeadm cluster, and the group in the certificate.
const ADMIN: &str = "kubernetes-admin";
const ADMINS: &str = "kubeadm:cluster-admins";

impl Identity {
    /// Nobody.
    fn anonymous() -> Identity {
        let groups = vec![UNAUTHENTICATED.into()];
        Identity { user: ANONYMOUS.into(), class: Class::Anonymous, is_kubelet: false, groups }
    }

    /// Somebody who has shown who he is, or whom somebody else may be, with his groups.
    ///
    /// He is no component, whatever his name is: only roles say what he may do.
    /// Source: kubernetes/apiserver:pkg/authentication/group/authenticated_group_adder.go.
    pub(super) fn known(user: Str, mut groups: Vec<Str>) -> Identity {
        if user == ANONYMOUS {
            return Identity::anonymous();
        }
        let account = user.strip_prefix(ACCOUNT_PREFIX);
        let class = if account.is_some() {
            Class::ServiceAccount
        } else if user.starts_with(NODE_PREFIX) && groups.iter().any(|group| group == NODES) {
            Class::Node
        } else {
            Class::Person
        };
        if let Some(account) = account.filter(|_| groups.is_empty()) {
            groups.extend(account_groups(account));
        }
        let is_sorted = |group: &Str| group == AUTHENTICATED || group == UNAUTHENTICATED;
        if !groups.iter().any(is_sorted) {
            groups.push(AUTHENTICATED.into());
        }
        Identity { user, class, is_kubelet: false, groups }
    }

    /// The same for the authorizer.
    pub(super) fn caller(&self) -> RbacUser<'_> {
        RbacUser { name: &self.user, groups: &self.groups }
    }

    /// Whether it is in a group; components are in those that their certificates name.
    pub(super) fn is_in(&self, group: &str) -> bool {
        let is_own = |own: &Str| own == group;
        match self.class {
            Class::Node => {
                group == NODES || group == AUTHENTICATED || self.groups.iter().any(is_own)
            }
            Class::Component => group == AUTHENTICATED || self.groups.iter().any(is_own),
            Class::Person | Class::ServiceAccount | Class::Anonymous => {
                self.groups.iter().any(is_own)
            }
        }
    }

    /// Namespace and name of a service account.
    pub(super) fn account(&self) -> Option<(&str, &str)> {
        self.user.strip_prefix(ACCOUNT_PREFIX)?.split_once(':')
    }

    /// Whether the roles that every cluster has are for all that it does.
    pub(super) fn has_usual_roles(&self) -> bool {
        let is_own = self.account().map_or(self.user != COMPONENTS[0], |(namespace, name)| {
            namespace == NS_KUBE_SYSTEM && is_controller(name)
        });
        self.class == Class::Component && is_own
    }

    /// The node a kubelet speaks for.
    pub(super) fn node(&self) -> Option<&str> {
        if self.class == Class::Node { self.user.strip_prefix(NODE_PREFIX) } else { None }
    }

    /// Whether its reads accept the cache's present state, as informers' lists at version 0 do.
    pub(super) const fn reads_from_cache(&self) -> bool {
        self.is_kubelet || matches!(self.class, Class::Component)
    }
}

/// The user that a subject names: `ayse` for `/O=dev/CN=ayse`.
pub(super) fn common_name(subject: &Str) -> Str {
    let parts = subject.strip_prefix('/').map(|parts| parts.split('/'));
    let name = parts.and_then(|mut parts| parts.find_map(|part| part.strip_prefix("CN=")));
    name.map_or_else(|| subject.clone(), Str::from)
}

/// The groups of a service account, `NAMESPACE:NAME`.
fn account_groups(account: &str) -> [Str; 2] {
    let namespace = account.split(':').next().unwrap_or_default();
    ["system:serviceaccounts".into(), arcstr::format!("system:serviceaccounts:{namespace}")]
}

/// The components that call an API server with a certificate. Whoever else has a name like theirs is a person.
const COMPONENTS: [&str; 3] =
    ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"];

/// Accounts of `kube-system` that are components beside the controllers.
///
/// Simplified: the proxy also does the work of the network agent and reads routes for ingress controllers;
/// clouds and drivers of volumes bring programs of their own. The roles for all that are not written down.
/// `kube-aggregator` stands for a part of the API server itself.
const ADD_ONS: [&str; 5] = [
    "cluster-autoscaler",
    "external-attacher",
    "external-provisioner",
    "kube-aggregator",
    "kube-proxy",
];

/// An account that may do what it did before the run, as a component may.
pub(super) fn trusted(user: &Str) -> Identity {
    Identity { class: Class::Component, ..Identity::known(user.clone(), Vec::new()) }
}

/// Why somebody is not let in: what he is told, and what the server writes into its log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Unknown {
    pub(super) status: Status,
    pub(super) log: Str,
}

/// Says who calls, by what he shows; `subject` counts when that is the cluster's own certificate.
///
/// Errors: the same 401 for every reason, so that nobody learns from it.
pub(super) fn recognise(
    desk: &Desk<'_>,
    subject: &Str,
    login: Option<&Login>,
) -> Result<Identity, Unknown> {
    let found = match login.map(|login| &login.credential) {
        None | Some(Credential::Own) => desk.own(subject),
        Some(Credential::Issued) => desk.issued(subject),
        Some(shown) => desk.look_at(shown).map(|who| Identity {
            is_kubelet: who.class == Class::Node && subject.starts_with(NODE_PREFIX),
            ..who
        }),
    };
    found.map_err(|log| Unknown { status: unauthorized(), log })
}

impl Desk<'_> {
    /// The account whose token the cluster has issued. That of a pod counts as long as the account is there.
    ///
    /// Source: kubernetes/kubernetes:pkg/serviceaccount/claims.go `Validate`.
    fn issued(&self, user: &Str) -> Result<Identity, Str> {
        const GROUPS: [Str; 3] = [
            arcstr::literal!("system:serviceaccounts"),
            arcstr::literal!("system:serviceaccounts:kube-system"),
            arcstr::literal!(AUTHENTICATED),
        ];
        let account = user.strip_prefix(ACCOUNT_PREFIX).and_then(|own| own.split_once(':'));
        let Some((namespace, name)) = account else { return self.nobody() };
        if namespace == NS_KUBE_SYSTEM && (ADD_ONS.contains(&name) || is_controller(name)) {
            let (user, groups) = (user.clone(), GROUPS.into());
            return Ok(Identity { user, class: Class::Component, is_kubelet: false, groups });
        }
        let accounts = &self.caches[Kind::ServiceAccount.index()];
        let is_gone =
            accounts.is_ready() && accounts.get(&ObjectKey::new(namespace, name)).is_none();
        if is_gone && name != DEFAULT_SERVICE_ACCOUNT {
            return Err(arcstr::format!(
                "[invalid bearer token, serviceaccounts \"{name}\" not found]"
            ));
        }
        Ok(Identity::known(user.clone(), Vec::new()))
    }

    /// Who has this subject in a certificate that was made with the cluster.
    ///
    /// Simplified: kubelets show theirs only where `cluster-signing-duration` is shorter than a run may be;
    /// the server renews its own in time.
    fn own(&self, subject: &Str) -> Result<Identity, Str> {
        // A certificate without a name is passed over, as if none were shown.
        let Ok(who) = authenticate(subject) else { return self.nobody() };
        let end = self.access.certificates_made + self.access.certificate_validity;
        let has_certificate = matches!(who.class, Class::Component | Class::Person);
        if has_certificate && self.now > end {
            return Err(authenticators::expired(self.now, end).into());
        }
        Ok(who)
    }
}

/// Source: kubernetes/apiserver:pkg/endpoints/filters/authentication.go `Unauthorized`.
fn unauthorized() -> Status {
    refuse(StatusReason::Unauthorized, arcstr::literal!("Unauthorized"))
}

/// Says who calls: `ayse`, or by the subject of a certificate `/O=dev/O=ops/CN=ayse`.
///
/// Errors: `Unauthorized` when no name is given.
pub(super) fn authenticate(subject: &Str) -> Result<Identity, Status> {
    let mut groups = Vec::new();
    let mut user = subject.clone();
    // Processes state their bare names. A person with the certificate of one has its roles, and no more.
    let is_typed = subject.starts_with('/');
    if is_typed {
        let part =
            |key: &'static str| subject.split('/').filter_map(move |it| it.strip_prefix(key));
        user = part("CN=").next().unwrap_or_default().into();
        groups = part("O=").map(Str::from).collect();
    }
    let class = if user.is_empty() {
        return Err(unauthorized());
    } else if is_typed && (user.starts_with(NODE_PREFIX) || COMPONENTS.contains(&user.as_str())) {
        return Ok(Identity::known(user, groups));
    } else if user.starts_with(NODE_PREFIX) {
        Class::Node
    } else if user == ANONYMOUS {
        return Ok(Identity::anonymous());
    } else if let Some(account) = user.strip_prefix(ACCOUNT_PREFIX) {
        groups = account_groups(account).into();
        groups.push(AUTHENTICATED.into());
        Class::ServiceAccount
    } else if COMPONENTS.contains(&user.as_str()) {
        Class::Component
    } else {
        if user == ADMIN {
            groups.push(ADMINS.into());
        }
        groups.push(AUTHENTICATED.into());
        Class::Person
    };
    Ok(Identity { user, class, is_kubelet: class == Class::Node, groups })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_tells_the_sort_of_user() {
        let class = |user: &'static str| authenticate(&user.into()).map(|who| who.class);
        assert_eq!(class("system:node:n1"), Ok(Class::Node));
        assert_eq!(class("system:kube-scheduler"), Ok(Class::Component));
        assert_eq!(class("kubernetes-admin"), Ok(Class::Person));
        assert_eq!(class("system:admin"), Ok(Class::Person));
        assert_eq!(class("system:serviceaccount:shop:robot"), Ok(Class::ServiceAccount));
        assert_eq!(class("system:anonymous"), Ok(Class::Anonymous));
        assert_eq!(class("").map_err(|status| status.reason), Err(StatusReason::Unauthorized));
    }

    #[test]
    fn a_certificate_tells_the_groups() {
        let who = authenticate(&"/O=dev/O=ops/CN=ayse".into()).expect("a name");
        assert_eq!(who.user, "ayse");
        assert_eq!(who.caller().groups, ["dev", "ops", "system:authenticated"]);
    }

    #[test]
    fn a_kubelet_speaks_for_its_node() {
        let kubelet = authenticate(&"system:node:n1".into()).expect("a kubelet");
        assert_eq!(kubelet.node(), Some("n1"));
        assert!(kubelet.reads_from_cache());
    }
}
