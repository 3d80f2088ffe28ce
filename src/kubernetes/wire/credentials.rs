//! A caller's credentials and impersonation settings.
//!
//! Components send only the subject of a cluster-signed certificate or a service account name, which is
//! trusted. External users and programs send credentials that the API server verifies.

use std::fmt;

use crate::kernel::{SimTime, Span};
use prova_api::{ObjectKey, Str, Uid};

/// The name of the cluster's certificate authority, as in kubeadm.
pub const CLUSTER_CA: Str = arcstr::literal!("kubernetes");

/// The authentication data sent with each request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Login {
    pub credential: Credential,
    /// The impersonated identity (`--as`, `--as-group`), if any.
    pub acts_as: Option<ImpersonatedIdentity>,
}

/// An authentication credential.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Credential {
    /// A certificate issued by the cluster, like the ones that cluster components use.
    Own,
    /// A service account token that the cluster issues to a controller or pod.
    ///
    /// Simplified: the token is always renewed before it expires, and it remains valid after its pod is
    /// deleted.
    Issued,
    /// A client certificate in the TLS handshake.
    Certificate(Certificate),
    /// An opaque bearer token.
    Token(Str),
    /// A signed JWT bearer token, for a service account or from OpenID Connect.
    Signed(TokenClaims),
    /// `Authorization: Basic …`: a user name with a password.
    Password(Str),
    /// No credential.
    Nothing,
}

/// An x509 client certificate.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Certificate {
    /// The common name (CN): the user.
    pub user: Str,
    /// The organisations (O): the groups.
    pub groups: Vec<Str>,
    /// The signing authority.
    pub issuer: Str,
    /// The expiry time.
    pub not_after: SimTime,
}

/// The claims of a signed token.
///
/// Simplified: signatures are omitted, since they cannot be forged here.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TokenClaims {
    /// The `iss` claim.
    pub issuer: Str,
    /// The `sub` claim.
    pub subject: Str,
    /// The `aud` claim.
    pub audiences: Vec<Str>,
    /// The `exp` claim.
    pub expires: SimTime,
    /// The service account, if this is a service account token.
    pub account: Option<(ObjectKey, Uid)>,
    /// The pod that the token is bound to.
    pub pod: Option<(Str, Uid)>,
    /// Other claims, such as `email` and `groups`.
    pub others: Vec<(Str, Vec<Str>)>,
}

/// An impersonated identity.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ImpersonatedIdentity {
    /// The value of `--as`.
    pub user: Str,
    /// The values of `--as-group`.
    pub groups: Vec<Str>,
}

/// A request to the `serviceaccounts/token` subresource.
///
/// Source: kubernetes/api:authentication/v1/types.go `TokenRequestSpec`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TokenRequest {
    /// The token's intended audiences. If empty, the audience is the API server.
    pub audiences: Vec<Str>,
    /// The token's lifetime, which must be at least 10 min. Default: 1 h.
    pub lifetime: Option<Span>,
    /// The pod to bind the token to.
    pub pod: Option<Str>,
}

impl Credential {
    /// Writes the `kubectl config set-credentials` command for `user`.
    fn write_set_credentials(&self, f: &mut fmt::Formatter<'_>, user: &str) -> fmt::Result {
        if matches!(self, Credential::Own | Credential::Issued) {
            return Ok(());
        }
        write!(f, "kubectl config set-credentials {user}")?;
        match self {
            Credential::Own | Credential::Issued => {}
            Credential::Certificate(_) => {
                write!(f, " --client-certificate={user}.crt --client-key={user}.key")?;
            }
            Credential::Token(token) => write!(f, " --token={token}")?,
            Credential::Signed(_) => f.write_str(" --token=\"$ID_TOKEN\"")?,
            Credential::Password(name) => write!(f, " --username={name} --password=***")?,
            Credential::Nothing => {}
        }
        f.write_str(" && ")
    }
}

impl Login {
    /// Returns the credentials used by a controller or by a program running in a pod.
    pub const fn issued() -> Login {
        Login { credential: Credential::Issued, acts_as: None }
    }

    /// Writes the kubectl commands that switch to this login.
    pub(super) fn write_kubectl_command(
        &self,
        f: &mut fmt::Formatter<'_>,
        user: &str,
    ) -> fmt::Result {
        self.credential.write_set_credentials(f, user)?;
        write!(f, "kubectl config use-context {user}")
    }
}

impl fmt::Display for ImpersonatedIdentity {
    /// Formats as flags, such as ` --as=ayse --as-group=dev`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " --as={}", self.user)?;
        self.groups.iter().try_for_each(|group| write!(f, " --as-group={group}"))
    }
}

impl TokenRequest {
    /// Writes the `kubectl create token` command for `account`.
    pub(super) fn write_kubectl_command(
        &self,
        f: &mut fmt::Formatter<'_>,
        account: &ObjectKey,
    ) -> fmt::Result {
        write!(f, "kubectl create token {}", account.name)?;
        if account.namespace != "default" {
            write!(f, " -n {}", account.namespace)?;
        }
        self.audiences.iter().try_for_each(|audience| write!(f, " --audience={audience}"))?;
        if let Some(lifetime) = self.lifetime {
            write!(f, " --duration={}s", lifetime.as_secs())?;
        }
        match &self.pod {
            Some(pod) => write!(f, " --bound-object-kind=Pod --bound-object-name={pod}"),
            None => Ok(()),
        }
    }
}
