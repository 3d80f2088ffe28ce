//! The step that switches the user and credentials of later commands.

use std::sync::Arc;

use serde::Deserialize;

use crate::api::Str;
use crate::kernel::{OrderedMap, SimTime, Span};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Effect};
use crate::texts::LocalizedText;
use crate::wire::credentials::{ActsAs, CLUSTER_CA, Certificate, Credential, Login, TokenClaims};
use crate::wire::kubectl_messages::KubectlCommand;

/// `use_context(user: "ayse", groups: ["dev"])`: from now on every command is sent with the certificate of
/// this user. What he may do, roles and bindings say. `use_context("kubernetes-admin")` brings the
/// administrator back; a service account is `system:serviceaccount:NAMESPACE:NAME`.
///
/// With `with` he shows something else, and the API server looks at it; with `as` he acts as somebody else.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct UseContext {
    /// The name in the certificate (CN).
    pub user: String,
    /// The groups in the certificate (O). Default: none.
    #[serde(default)]
    pub groups: Vec<String>,
    /// What he shows. Default: a certificate that the cluster has made for him, which is believed.
    #[serde(default)]
    pub with: Option<Proof>,
    /// `--as`: whom he wants to be in each command. Default: himself.
    #[serde(default, rename = "as")]
    pub acts_as: Option<String>,
    /// `--as-group`: with which groups. Default: none but those that everybody has.
    #[serde(default)]
    pub as_group: Vec<String>,
}

/// What somebody shows to say who he is.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Proof {
    /// An x509 certificate with an end, or of another authority.
    Certificate(CertificateProof),
    /// A token that the server's `token-auth-file` may know.
    Token(TokenProof),
    /// A token of an OpenID Connect provider.
    Oidc(OidcProof),
    /// The user name with a password.
    Password,
    /// Nothing.
    Nothing,
}

/// A client certificate.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct CertificateProof {
    /// How long it still holds. Default: a year.
    #[serde(default)]
    pub expires: Option<Duration>,
    /// Who signed it. Default: `kubernetes`, the cluster's own authority.
    #[serde(default)]
    pub ca: Option<String>,
}

/// A token that says nothing by itself.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct TokenProof {
    /// Its text.
    pub text: String,
}

/// A token of an OpenID Connect provider; the user is its `sub`, the groups stand in the claim `groups`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct OidcProof {
    /// The provider (`iss`): an address.
    pub issuer: String,
    /// For whom it is meant (`aud`): the client that has signed in.
    pub audience: String,
    /// How long it holds. Default: 1 h.
    #[serde(default)]
    pub expires: Option<Duration>,
    /// Other claims: `{"email": "ayse@example.com"}`. Default: none.
    #[serde(default)]
    pub claims: OrderedMap<String, String>,
}

/// How long a certificate holds if nobody says otherwise.
const YEAR: Span = Span::hours(8760);

impl UseContext {
    fn groups(&self) -> Vec<Str> {
        self.groups.iter().map(|group| group.as_str().into()).collect()
    }

    /// The credentials of this context, if it is set up at `now`.
    #[doc(hidden)]
    #[must_use]
    pub fn login(&self, now: SimTime) -> Login {
        let acts_as = self.acts_as.as_ref().map(|user| ActsAs {
            user: user.as_str().into(),
            groups: self.as_group.iter().map(|group| group.as_str().into()).collect(),
        });
        Login { credential: self.credential(now), acts_as }
    }

    fn credential(&self, now: SimTime) -> Credential {
        let user: Str = self.user.as_str().into();
        let end = |given: Option<Duration>, usual| now + given.map_or(usual, |given| given.0);
        match &self.with {
            None => Credential::Own,
            Some(Proof::Certificate(own)) => Credential::Certificate(Certificate {
                user,
                groups: self.groups(),
                issuer: own.ca.as_deref().map_or(CLUSTER_CA, Str::from),
                not_after: end(own.expires, YEAR),
            }),
            Some(Proof::Token(own)) => Credential::Token(own.text.as_str().into()),
            Some(Proof::Oidc(own)) => {
                let others =
                    own.claims.iter().map(|(name, value)| (name.clone(), vec![value.into()]));
                let groups = ("groups".to_owned(), self.groups());
                let others = others.chain([groups]).map(|(name, values)| (name.into(), values));
                Credential::Signed(TokenClaims {
                    issuer: own.issuer.as_str().into(),
                    subject: user,
                    audiences: vec![own.audience.as_str().into()],
                    expires: end(own.expires, Span::hours(1)),
                    others: others.collect(),
                    ..TokenClaims::default()
                })
            }
            Some(Proof::Password) => Credential::Password(user),
            Some(Proof::Nothing) => Credential::Nothing,
        }
    }
}

impl Act for UseContext {
    const NAME: LocalizedText = LocalizedText { tr: "kullanıcı değiştirme", en: "use context" };

    fn check(&self, _check: &mut Check<'_>) {}

    fn effect(&self) -> Effect {
        Effect::Once
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let (user, groups) = (self.user.as_str().into(), self.groups());
        if self.with.is_none() && self.acts_as.is_none() {
            return hands.types(KubectlCommand::UseContext { user, groups });
        }
        let login = Arc::new(self.login(hands.now()));
        hands.types(KubectlCommand::SignIn { user, groups, login });
    }
}
