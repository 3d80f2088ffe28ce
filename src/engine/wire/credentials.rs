//! A caller's credentials and impersonation settings.
//!
//! A component shows nothing special: its calls carry the subject of a certificate that the cluster's
//! own authority signed, or the name of its service account, and that is believed.
//! People and programs from outside can show whatever they have,
//! and the API server looks at it (`apiserver/authenticate`).

use std::fmt;

use crate::api::{ObjectKey, Str, Uid};
use crate::kernel::{SimTime, Span};

/// The authority that signs a cluster's own certificates, as kubeadm names it.
pub const CLUSTER_CA: Str = arcstr::literal!("kubernetes");

/// What comes with each call of one caller.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Login {
    /// The proof.
    pub credential: Credential,
    /// `--as` and `--as-group`: whom he wants to be; none: himself.
    pub acts_as: Option<ActsAs>,
}

/// A proof of who somebody is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Credential {
    /// The certificate that the cluster has made for him, as for its components.
    Own,
    /// The token of a service account that the cluster itself hands to a controller, or to a pod.
    ///
    /// Simplified: it is renewed in time, and does not die with its pod.
    Issued,
    /// A client certificate in the TLS handshake.
    Certificate(Certificate),
    /// `Authorization: Bearer …` with a text that means nothing by itself.
    Token(Str),
    /// `Authorization: Bearer …` with a signed JSON Web Token: of a service account, or of OpenID
    /// Connect.
    Signed(Claims),
    /// `Authorization: Basic …`: a user name with a password.
    Password(Str),
    /// Nothing at all.
    Nothing,
}

/// An x509 client certificate.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Certificate {
    /// The common name (CN): the user.
    pub user: Str,
    /// The organisations (O): the groups.
    pub groups: Vec<Str>,
    /// Who signed it.
    pub issuer: Str,
    /// Until when it holds.
    pub not_after: SimTime,
}

/// What a signed token says.
///
/// Simplified: nobody can forge a signature here, so there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Claims {
    /// `iss`: who made it.
    pub issuer: Str,
    /// `sub`: whom it is about.
    pub subject: Str,
    /// `aud`: for whom it is meant.
    pub audiences: Vec<Str>,
    /// `exp`: until when it holds.
    pub expires: SimTime,
    /// The account that it belongs to, in a token of a service account.
    pub account: Option<(ObjectKey, Uid)>,
    /// The pod that it lives and dies with.
    pub pod: Option<(Str, Uid)>,
    /// Everything else: `email`, `groups`, ….
    pub others: Vec<(Str, Vec<Str>)>,
}

/// Whom somebody else wants to be.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ActsAs {
    /// `--as`
    pub user: Str,
    /// `--as-group`, as often as there are groups.
    pub groups: Vec<Str>,
}

/// A wish for a token of a service account: the subresource `serviceaccounts/token`.
///
/// Source: kubernetes/api:authentication/v1/types.go `TokenRequestSpec`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TokenRequest {
    /// For whom it is meant; empty: for the API server.
    pub audiences: Vec<Str>,
    /// How long it holds. Range: at least 10 min. Default: 1 h.
    pub lifetime: Option<Span>,
    /// The pod that it dies with.
    pub pod: Option<Str>,
}

impl Credential {
    /// The line of kubectl that puts it under `user` into the list of known users.
    fn set(&self, f: &mut fmt::Formatter<'_>, user: &str) -> fmt::Result {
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
    /// What comes with the calls of a controller or of a program in a pod.
    #[must_use]
    pub const fn issued() -> Login {
        Login { credential: Credential::Issued, acts_as: None }
    }

    /// The lines of kubectl by which somebody begins to call with it.
    pub(super) fn typed(&self, f: &mut fmt::Formatter<'_>, user: &str) -> fmt::Result {
        self.credential.set(f, user)?;
        write!(f, "kubectl config use-context {user}")
    }
}

impl fmt::Display for ActsAs {
    /// ` --as=ayse --as-group=dev`
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " --as={}", self.user)?;
        self.groups.iter().try_for_each(|group| write!(f, " --as-group={group}"))
    }
}

impl TokenRequest {
    /// The line of kubectl that asks for a token of `account`.
    pub(super) fn typed(&self, f: &mut fmt::Formatter<'_>, account: &ObjectKey) -> fmt::Result {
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
