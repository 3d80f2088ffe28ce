//! The authenticators: one function for each type of credential, tried in order.
//!
//! The client receives only `Unauthorized`. The reason goes to the server log.
//! Source: kubernetes/kubernetes:pkg/kubeapiserver/authenticator/config.go `New`.

use crate::api::{Kind, ObjectKey, Str, Time};
use crate::kernel::{SimTime, Span};
use crate::wire::credentials::{Credential, TokenClaims};

use super::super::auth_flags::{AuthFlags, OidcSettings};
use super::UserIdentity;
use crate::storage::watchcache::KindCache;

/// An identity, `None` if the authenticator does not handle the credential, or an error if the credential is
/// invalid.
type AuthenticatorResult = Result<Option<UserIdentity>, String>;

/// The allowance for clock skew when checking token expiry.
/// Source: go-jose/go-jose:jwt/validation.go `DefaultLeeway`.
const LEEWAY: Span = Span::mins(1);

/// The state needed to verify credentials.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AuthContext<'a> {
    pub(crate) access: &'a AuthFlags,
    pub(crate) caches: &'a [KindCache],
    pub(crate) now: SimTime,
}

/// The authenticators, in the order in which they are tried.
const AUTHENTICATORS: [fn(&AuthContext<'_>, &Credential) -> AuthenticatorResult; 4] =
    [authenticate_x509, authenticate_static_token, authenticate_service_account, authenticate_oidc];

impl AuthContext<'_> {
    /// Tries each authenticator in order.
    ///
    /// Errors: authentication fails. The error is the message that the server logs for the 401 response.
    pub(super) fn authenticate_credential(
        &self,
        credential: &Credential,
    ) -> Result<UserIdentity, Str> {
        let mut errors: Vec<String> = Vec::new();
        if matches!(credential, Credential::Token(_) | Credential::Signed(_)) {
            errors.push("invalid bearer token".to_owned());
        }
        for authenticator in AUTHENTICATORS {
            match authenticator(self, credential) {
                Ok(Some(identity)) => return Ok(identity),
                Ok(None) => {}
                Err(error) => errors.push(error),
            }
        }
        match errors.as_slice() {
            // Invalid credentials do not fall back to anonymous access.
            [] => self.authenticate_anonymous(),
            [error] => Err(error.into()),
            several => Err(arcstr::format!("[{}]", several.join(", "))),
        }
    }

    /// The identity of a caller without recognized credentials.
    ///
    /// Errors: anonymous access is disabled.
    pub(super) fn authenticate_anonymous(&self) -> Result<UserIdentity, Str> {
        let error = arcstr::literal!("no credentials, and --anonymous-auth=false");
        self.access.anonymous.then(UserIdentity::anonymous).ok_or(error)
    }

    fn has_expired(&self, end: SimTime) -> bool {
        self.now > end
    }

    /// Checks that the account and pod that a token is bound to still exist.
    fn check_bound_objects(&self, claims: &TokenClaims) -> Result<(), String> {
        let Some((account, uid)) = &claims.account else { return Ok(()) };
        let find = |kind: Kind, key: &ObjectKey| {
            self.caches[kind.index()].get(key).map(|entry| entry.object.meta())
        };
        let entry = find(Kind::ServiceAccount, account);
        match entry {
            // Every namespace has a `default` account, even if no object is stored for it.
            None if uid.is_unset() => {}
            None => return Err(format!("serviceaccounts \"{}\" not found", account.name)),
            Some(meta) if !uid.is_unset() && meta.uid != *uid => {
                return Err(format!(
                    "service account UID ({}) does not match claim ({uid})",
                    meta.uid
                ));
            }
            Some(_) => {}
        }
        let Some((pod, uid)) = &claims.pod else { return Ok(()) };
        let key = ObjectKey::new(account.namespace.clone(), pod.clone());
        let is_deleted =
            |end: Option<Time>| end.is_some_and(|end| self.has_expired(end.0 + LEEWAY));
        match find(Kind::Pod, &key) {
            Some(meta) if meta.uid == *uid && !is_deleted(meta.deletion_timestamp) => Ok(()),
            Some(meta) if meta.uid != *uid => Err(format!(
                "pod UID ({}) does not match service account pod ref claim ({uid})",
                meta.uid
            )),
            Some(_) | None => Err("service account token has been invalidated".to_owned()),
        }
    }
}

/// Go's x509 error message for an expired certificate.
/// Source: golang/go:src/crypto/x509/verify.go `CertificateInvalidError`.
pub(super) fn expired_cert_message(now: SimTime, end: SimTime) -> String {
    let [now, end] = [now, end].map(|at| Time(SimTime::ZERO + Span::secs(at.as_secs())).rfc3339());
    format!("x509: certificate has expired or is not yet valid: current time {now} is after {end}")
}

/// Verifies a client certificate. The common name is the user and the organizations are the groups.
///
/// Simplified: upstream also logs the certificate's serial number.
/// Source: kubernetes/apiserver:pkg/authentication/request/x509/x509.go.
fn authenticate_x509(auth: &AuthContext<'_>, credential: &Credential) -> AuthenticatorResult {
    let Credential::Certificate(cert) = credential else { return Ok(None) };
    if auth.has_expired(cert.not_after) {
        return Err(expired_cert_message(auth.now, cert.not_after));
    }
    if !auth.access.client_cas.0.contains(&cert.issuer) {
        return Err("x509: certificate signed by unknown authority".to_owned());
    }
    Ok((!cert.user.is_empty())
        .then(|| UserIdentity::authenticated(cert.user.clone(), cert.groups.clone())))
}

/// Looks up a token in the static token file. These tokens never expire, and changing the file requires a
/// restart.
/// Source: kubernetes/apiserver:pkg/authentication/token/tokenfile/tokenfile.go.
fn authenticate_static_token(
    auth: &AuthContext<'_>,
    credential: &Credential,
) -> AuthenticatorResult {
    let Credential::Token(token) = credential else { return Ok(None) };
    let entry = auth.access.tokens.0.iter().find(|entry| entry.token == *token);
    Ok(entry.map(|entry| UserIdentity::authenticated(entry.user.clone(), entry.groups.clone())))
}

/// Verifies a service account token.
/// Source: kubernetes/kubernetes:pkg/serviceaccount/jwt.go, pkg/serviceaccount/claims.go.
fn authenticate_service_account(
    auth: &AuthContext<'_>,
    credential: &Credential,
) -> AuthenticatorResult {
    let Credential::Signed(claims) = credential else { return Ok(None) };
    let issuer = &auth.access.service_account_issuer.0;
    if claims.issuer != *issuer {
        return Ok(None);
    }
    if !claims.audiences.contains(issuer) {
        return Err(format!(
            "token audiences {:?} is invalid for the target audiences {:?}",
            claims.audiences,
            [issuer]
        ));
    }
    if auth.has_expired(claims.expires + LEEWAY) {
        return Err("service account token has expired".to_owned());
    }
    auth.check_bound_objects(claims)?;
    Ok(Some(UserIdentity::authenticated(claims.subject.clone(), Vec::new())))
}

/// Verifies an OpenID Connect token and maps its claims to a user.
///
/// Simplified: the provider's keys are not fetched.
/// Source: kubernetes/apiserver:plugin/pkg/authenticator/token/oidc/oidc.go.
fn authenticate_oidc(auth: &AuthContext<'_>, credential: &Credential) -> AuthenticatorResult {
    let Credential::Signed(claims) = credential else { return Ok(None) };
    let OidcSettings { issuer, client_id, groups_claim, groups_prefix, .. } = &auth.access.oidc;
    if issuer.0.is_empty() || claims.issuer != issuer.0 {
        return Ok(None);
    }
    if !claims.audiences.contains(&client_id.0) {
        let error = format!("expected audience {:?} got {:?}", client_id.0, claims.audiences);
        return Err(format!("oidc: verify token: oidc: {error}"));
    }
    if auth.has_expired(claims.expires) {
        let end = Time(claims.expires).rfc3339();
        return Err(format!("oidc: verify token: oidc: token is expired (Token Expiry: {end})"));
    }
    let groups = claims.others.iter().filter(|(name, _)| *name == groups_claim.0);
    let groups = groups.flat_map(|(_, groups)| groups);
    let groups = groups.map(|group| arcstr::format!("{}{group}", groups_prefix.0)).collect();
    Ok(Some(UserIdentity::authenticated(oidc_user(&auth.access.oidc, claims)?, groups)))
}

/// Derives the user name from the claims.
fn oidc_user(flags: &OidcSettings, claims: &TokenClaims) -> Result<Str, String> {
    let claim = match flags.username_claim.0.as_str() {
        "" => "sub",
        other => other,
    };
    let others = || claims.others.iter().find(|(name, _)| name == claim);
    let found = match claim {
        "sub" => Some(&claims.subject),
        _ => others().and_then(|(_, values)| values.first()),
    };
    let name =
        found.ok_or_else(|| format!("oidc: parse username claims {claim:?}: claim not present"))?;
    Ok(match flags.username_prefix.0.as_str() {
        "" if claim == "email" => name.clone(),
        "" => arcstr::format!("{}#{name}", flags.issuer.0),
        "-" => name.clone(),
        prefix => arcstr::format!("{prefix}{name}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::credentials::{CLUSTER_CA, Certificate};

    /// Authenticates a credential at one hour of simulated time. Returns the user and groups on success, or
    /// the server's log message on failure.
    fn authenticate_after_one_hour(
        access: &AuthFlags,
        credential: Credential,
    ) -> Result<String, String> {
        let caches: Vec<KindCache> = Kind::ALL.into_iter().map(KindCache::new).collect();
        let auth = AuthContext { access, caches: &caches, now: SimTime::ZERO + Span::hours(1) };
        let found = auth.authenticate_credential(&credential).map_err(|log| log.to_string());
        found.map(|identity| {
            format!("{}: {}", identity.user, identity.as_rbac_user().groups.join(" "))
        })
    }

    fn at(minutes: u64) -> SimTime {
        SimTime::ZERO + Span::mins(minutes)
    }

    #[test]
    fn certificate_must_be_unexpired_and_from_a_trusted_ca() {
        let check = |issuer: Str, not_after| {
            let (user, groups) = ("ayse".into(), vec!["dev".into()]);
            let cert = Certificate { user, groups, issuer, not_after };
            authenticate_after_one_hour(&AuthFlags::default(), Credential::Certificate(cert))
        };
        assert_eq!(check(CLUSTER_CA, at(61)), Ok("ayse: dev system:authenticated".to_owned()));
        let expired = check(CLUSTER_CA, at(59)).expect_err("too late");
        assert_eq!(
            expired,
            "x509: certificate has expired or is not yet valid: current time 2026-01-01T01:00:00Z is \
             after 2026-01-01T00:59:00Z"
        );
        let foreign = check("other".into(), at(61)).expect_err("a stranger's");
        assert_eq!(foreign, "x509: certificate signed by unknown authority");
    }

    #[test]
    fn missing_credentials_are_anonymous_and_invalid_ones_are_rejected() {
        let mut access = AuthFlags::default();
        let anonymous = Ok("system:anonymous: system:unauthenticated".to_owned());
        assert_eq!(authenticate_after_one_hour(&access, Credential::Nothing), anonymous);
        assert_eq!(
            authenticate_after_one_hour(&access, Credential::Password("ayse".into())),
            anonymous
        );
        let rejected = authenticate_after_one_hour(&access, Credential::Token("guess".into()));
        assert_eq!(rejected, Err("invalid bearer token".to_owned()));
        access.anonymous = false;
        assert!(authenticate_after_one_hour(&access, Credential::Nothing).is_err());
    }

    #[test]
    fn service_account_token_checks_expiry_audience_and_bound_pod() {
        let access = AuthFlags::default();
        let claims = |expires| TokenClaims {
            issuer: access.service_account_issuer.0.clone(),
            subject: "system:serviceaccount:shop:robot".into(),
            audiences: vec![access.service_account_issuer.0.clone()],
            expires,
            account: Some((ObjectKey::new("shop", "robot"), crate::api::Uid::default())),
            ..TokenClaims::default()
        };
        let check = |claims| authenticate_after_one_hour(&access, Credential::Signed(claims));
        assert!(check(claims(at(59))).is_ok(), "a minute more, since clocks differ");
        let error = |claims| check(claims).expect_err("a bad token");
        let expired = "[invalid bearer token, service account token has expired]";
        assert_eq!(error(claims(at(58))), expired);
        let vault = TokenClaims { audiences: vec!["vault".into()], ..claims(at(90)) };
        assert!(error(vault).contains("token audiences [\"vault\"] is invalid"));
        let pod_bound =
            TokenClaims { pod: Some(("web-1".into(), Default::default())), ..claims(at(90)) };
        assert!(error(pod_bound).contains("service account token has been invalidated"));
    }

    #[test]
    fn oidc_flags_map_claims_to_user_and_groups() {
        let word = |text: &str| crate::auth::auth_flags::FlagValue(text.into());
        let mut access = AuthFlags::default();
        access.oidc.issuer = word("https://login");
        access.oidc.client_id = word("kube");
        access.oidc.groups_claim = word("teams");
        access.oidc.groups_prefix = word("oidc:");
        let claims = TokenClaims {
            issuer: "https://login".into(),
            subject: "42".into(),
            audiences: vec!["kube".into()],
            expires: at(90),
            others: vec![
                ("email".into(), vec!["ayse@example.com".into()]),
                ("teams".into(), vec!["dev".into()]),
            ],
            ..TokenClaims::default()
        };
        let check = |access: &AuthFlags| {
            authenticate_after_one_hour(access, Credential::Signed(claims.clone()))
        };
        let groups = "oidc:dev system:authenticated";
        assert_eq!(check(&access), Ok(format!("https://login#42: {groups}")));
        access.oidc.username_claim = word("email");
        assert_eq!(check(&access), Ok(format!("ayse@example.com: {groups}")));
        access.oidc.username_claim = word("name");
        assert!(check(&access).is_err_and(|error| error.contains("claim not present")));
    }
}
