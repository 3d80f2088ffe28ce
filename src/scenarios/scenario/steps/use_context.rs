//! The step that switches the user and credentials of later commands.

use std::sync::Arc;

use serde::Deserialize;

use crate::api::Str;
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{StepAction, StepEffect};
use crate::wire::credentials::{
    CLUSTER_CA, Certificate, Credential, ImpersonatedIdentity, Login, TokenClaims,
};
use crate::wire::kubectl_messages::KubectlCommand;

/// `use_context(user: "ayse", groups: ["dev"])`: sends later commands with this user's certificate, subject
/// to RBAC. `use_context("kubernetes-admin")` switches back to the administrator; a service account is
/// `system:serviceaccount:NAMESPACE:NAME`.
///
/// `with` selects another credential, which the API server verifies; `as` impersonates another user.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct UseContext {
    /// The name in the certificate (CN).
    pub user: String,
    /// The groups in the certificate (O). Default: none.
    #[serde(default)]
    pub groups: Vec<String>,
    /// The credential to present. Default: a trusted certificate issued by the cluster.
    #[serde(default)]
    pub with: Option<CredentialSpec>,
    /// `--as`: the user to impersonate. Default: none.
    #[serde(default, rename = "as")]
    pub acts_as: Option<String>,
    /// `--as-group`: the groups to impersonate. Default: only the implicit groups.
    #[serde(default)]
    pub as_group: Vec<String>,
}

/// The credential that a user authenticates with.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Proof")]
pub enum CredentialSpec {
    /// An x509 certificate with a custom expiry or CA.
    Certificate(ClientCertificateSpec),
    /// A static token, checked against the server's `token-auth-file`.
    Token(StaticTokenSpec),
    /// A token of an OpenID Connect provider.
    Oidc(OidcTokenSpec),
    /// Basic authentication.
    Password,
    /// No credentials.
    Nothing,
}

/// A client certificate.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "CertificateProof")]
pub struct ClientCertificateSpec {
    /// The time until the certificate expires. Default: a year.
    #[serde(default)]
    pub expires: Option<Duration>,
    /// The signing CA. Default: `kubernetes`, the cluster CA.
    #[serde(default)]
    pub ca: Option<String>,
}

/// An opaque bearer token.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "TokenProof")]
pub struct StaticTokenSpec {
    /// The token string.
    pub text: String,
}

/// An OpenID Connect token, with the user in the `sub` claim and the groups in `groups`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "OidcProof")]
pub struct OidcTokenSpec {
    /// The issuer URL (`iss`).
    pub issuer: String,
    /// The audience (`aud`): the client ID.
    pub audience: String,
    /// The token's lifetime. Default: 1 h.
    #[serde(default)]
    pub expires: Option<Duration>,
    /// Other claims: `{"email": "ayse@example.com"}`. Default: none.
    #[serde(default)]
    pub claims: OrderedMap<String, String>,
}

const DEFAULT_VALIDITY: Span = Span::hours(8760);

impl UseContext {
    fn groups(&self) -> Vec<Str> {
        self.groups.iter().map(|group| group.as_str().into()).collect()
    }

    /// Builds the credentials for this context, using `now` as the time at which they are issued.
    pub fn login(&self, now: SimTime) -> Login {
        let acts_as = self.acts_as.as_ref().map(|user| ImpersonatedIdentity {
            user: user.as_str().into(),
            groups: self.as_group.iter().map(|group| group.as_str().into()).collect(),
        });
        Login { credential: self.credential(now), acts_as }
    }

    fn credential(&self, now: SimTime) -> Credential {
        let user: Str = self.user.as_str().into();
        let expiry = |ttl: Option<Duration>, default| now + ttl.map_or(default, |ttl| ttl.0);
        match &self.with {
            None => Credential::Own,
            Some(CredentialSpec::Certificate(cert)) => Credential::Certificate(Certificate {
                user,
                groups: self.groups(),
                issuer: cert.ca.as_deref().map_or(CLUSTER_CA, Str::from),
                not_after: expiry(cert.expires, DEFAULT_VALIDITY),
            }),
            Some(CredentialSpec::Token(token)) => Credential::Token(token.text.as_str().into()),
            Some(CredentialSpec::Oidc(token)) => {
                let claims =
                    token.claims.iter().map(|(name, value)| (name.clone(), vec![value.into()]));
                let groups = ("groups".to_owned(), self.groups());
                let claims = claims.chain([groups]).map(|(name, values)| (name.into(), values));
                Credential::Signed(TokenClaims {
                    issuer: token.issuer.as_str().into(),
                    subject: user,
                    audiences: vec![token.audience.as_str().into()],
                    expires: expiry(token.expires, Span::hours(1)),
                    others: claims.collect(),
                    ..TokenClaims::default()
                })
            }
            Some(CredentialSpec::Password) => Credential::Password(user),
            Some(CredentialSpec::Nothing) => Credential::Nothing,
        }
    }
}

impl StepAction for UseContext {
    const NAME: LocalizedText = LocalizedText { tr: "kullanıcı değiştirme", en: "use context" };

    fn check(&self, _check: &mut ScenarioChecker<'_>) {}

    fn effect(&self) -> StepEffect {
        StepEffect::Once
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let (user, groups) = (self.user.as_str().into(), self.groups());
        if self.with.is_none() && self.acts_as.is_none() {
            return cx.types(KubectlCommand::UseContext { user, groups });
        }
        let login = Arc::new(self.login(cx.now()));
        cx.types(KubectlCommand::SignIn { user, groups, login });
    }
}
