//! The authenticators: one function for each type of credential, tried in order.
//!
//! The caller only hears `Unauthorized`; why, the server writes into its log.
//! Source: kubernetes/kubernetes:pkg/kubeapiserver/authenticator/config.go `New`.

use crate::api::{Kind, ObjectKey, Str, Time};
use crate::kernel::{SimTime, Span};
use crate::wire::credentials::{Claims, Credential};

use super::super::auth_flags::{Access, Oidc};
use super::super::watchcache::KindCache;
use super::Identity;

/// What an authenticator says: this one · nothing, since it does not know such credentials · an error,
/// since it knows them and they are wrong.
type Opinion = Result<Option<Identity>, String>;

/// A token holds so much longer than it says, since clocks differ.
/// Source: go-jose/go-jose:jwt/validation.go `DefaultLeeway`.
const LEEWAY: Span = Span::mins(1);

/// What credentials are held against.
#[derive(Clone, Copy, Debug)]
pub(in super::super) struct Desk<'a> {
    pub(in super::super) access: &'a Access,
    pub(in super::super) caches: &'a [KindCache],
    pub(in super::super) now: SimTime,
}

/// The authenticators, in the server's order.
const AUTHENTICATORS: [fn(&Desk<'_>, &Credential) -> Opinion; 4] =
    [certificate, known_token, service_account, oidc];

impl Desk<'_> {
    /// Who shows this.
    ///
    /// Errors: what the server writes into its log when it answers 401.
    pub(super) fn look_at(&self, credential: &Credential) -> Result<Identity, Str> {
        let mut errors: Vec<String> = Vec::new();
        if matches!(credential, Credential::Token(_) | Credential::Signed(_)) {
            errors.push("invalid bearer token".to_owned());
        }
        for ask in AUTHENTICATORS {
            match ask(self, credential) {
                Ok(Some(who)) => return Ok(who),
                Ok(None) => {}
                Err(why) => errors.push(why),
            }
        }
        match errors.as_slice() {
            // Whoever shows something wrong is not nobody.
            [] => self.nobody(),
            [one] => Err(one.into()),
            several => Err(arcstr::format!("[{}]", several.join(", "))),
        }
    }

    /// Who shows nothing that an authenticator knows.
    ///
    /// Errors: the server lets nobody in without a name.
    pub(super) fn nobody(&self) -> Result<Identity, Str> {
        let refused = arcstr::literal!("no credentials, and --anonymous-auth=false");
        self.access.anonymous.then(Identity::anonymous).ok_or(refused)
    }

    fn is_over(&self, end: SimTime) -> bool {
        self.now > end
    }

    /// What became of the account and the pod that a token is bound to.
    fn bound(&self, claims: &Claims) -> Result<(), String> {
        let Some((account, uid)) = &claims.account else { return Ok(()) };
        let find = |kind: Kind, key: &ObjectKey| {
            self.caches[kind.index()].get(key).map(|entry| entry.object.meta())
        };
        let known = find(Kind::ServiceAccount, account);
        match known {
            // Every namespace has its `default`, which is not always written down here.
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
        let gone = |end: Option<Time>| end.is_some_and(|end| self.is_over(end.0 + LEEWAY));
        match find(Kind::Pod, &key) {
            Some(meta) if meta.uid == *uid && !gone(meta.deletion_timestamp) => Ok(()),
            Some(meta) if meta.uid != *uid => Err(format!(
                "pod UID ({}) does not match service account pod ref claim ({uid})",
                meta.uid
            )),
            Some(_) | None => Err("service account token has been invalidated".to_owned()),
        }
    }
}

/// What x509 says of a certificate whose time is over.
/// Source: golang/go:src/crypto/x509/verify.go `CertificateInvalidError`.
pub(super) fn expired(now: SimTime, end: SimTime) -> String {
    let [now, end] = [now, end].map(|at| Time(SimTime::ZERO + Span::secs(at.as_secs())).rfc3339());
    format!("x509: certificate has expired or is not yet valid: current time {now} is after {end}")
}

/// A client certificate: the common name is the user, each organisation a group.
///
/// Simplified: the log upstream also names the certificate by its serial number.
/// Source: kubernetes/apiserver:pkg/authentication/request/x509/x509.go.
fn certificate(desk: &Desk<'_>, shown: &Credential) -> Opinion {
    let Credential::Certificate(own) = shown else { return Ok(None) };
    if desk.is_over(own.not_after) {
        return Err(expired(desk.now, own.not_after));
    }
    if !desk.access.client_cas.0.contains(&own.issuer) {
        return Err("x509: certificate signed by unknown authority".to_owned());
    }
    Ok((!own.user.is_empty()).then(|| Identity::known(own.user.clone(), own.groups.clone())))
}

/// A token that stands in the token file. It never ends; a new file needs a new start of the server.
/// Source: kubernetes/apiserver:pkg/authentication/token/tokenfile/tokenfile.go.
fn known_token(desk: &Desk<'_>, shown: &Credential) -> Opinion {
    let Credential::Token(token) = shown else { return Ok(None) };
    let known = desk.access.tokens.0.iter().find(|known| known.token == *token);
    Ok(known.map(|known| Identity::known(known.user.clone(), known.groups.clone())))
}

/// A token of a service account.
/// Source: kubernetes/kubernetes:pkg/serviceaccount/jwt.go, pkg/serviceaccount/claims.go.
fn service_account(desk: &Desk<'_>, shown: &Credential) -> Opinion {
    let Credential::Signed(claims) = shown else { return Ok(None) };
    let issuer = &desk.access.service_account_issuer.0;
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
    if desk.is_over(claims.expires + LEEWAY) {
        return Err("service account token has expired".to_owned());
    }
    desk.bound(claims)?;
    Ok(Some(Identity::known(claims.subject.clone(), Vec::new())))
}

/// A token of OpenID Connect: its claims become a user by the server's flags.
///
/// Simplified: the provider's keys are known, as if it had been asked.
/// Source: kubernetes/apiserver:plugin/pkg/authenticator/token/oidc/oidc.go.
fn oidc(desk: &Desk<'_>, shown: &Credential) -> Opinion {
    let Credential::Signed(claims) = shown else { return Ok(None) };
    let Oidc { issuer, client_id, groups_claim, groups_prefix, .. } = &desk.access.oidc;
    if issuer.0.is_empty() || claims.issuer != issuer.0 {
        return Ok(None);
    }
    if !claims.audiences.contains(&client_id.0) {
        let why = format!("expected audience {:?} got {:?}", client_id.0, claims.audiences);
        return Err(format!("oidc: verify token: oidc: {why}"));
    }
    if desk.is_over(claims.expires) {
        let end = Time(claims.expires).rfc3339();
        return Err(format!("oidc: verify token: oidc: token is expired (Token Expiry: {end})"));
    }
    let groups = claims.others.iter().filter(|(name, _)| *name == groups_claim.0);
    let groups = groups.flat_map(|(_, groups)| groups);
    let groups = groups.map(|group| arcstr::format!("{}{group}", groups_prefix.0)).collect();
    Ok(Some(Identity::known(oidc_user(&desk.access.oidc, claims)?, groups)))
}

/// The user name that the claims give.
fn oidc_user(flags: &Oidc, claims: &Claims) -> Result<Str, String> {
    let wanted = match flags.username_claim.0.as_str() {
        "" => "sub",
        other => other,
    };
    let others = || claims.others.iter().find(|(name, _)| name == wanted);
    let found = match wanted {
        "sub" => Some(&claims.subject),
        _ => others().and_then(|(_, values)| values.first()),
    };
    let name = found
        .ok_or_else(|| format!("oidc: parse username claims {wanted:?}: claim not present"))?;
    Ok(match flags.username_prefix.0.as_str() {
        "" if wanted == "email" => name.clone(),
        "" => arcstr::format!("{}#{name}", flags.issuer.0),
        "-" => name.clone(),
        prefix => arcstr::format!("{prefix}{name}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::credentials::{CLUSTER_CA, Certificate};

    /// Who it is after an hour, with his groups, or what the log says.
    fn look(access: &Access, shown: Credential) -> Result<String, String> {
        let caches: Vec<KindCache> = Kind::ALL.into_iter().map(KindCache::new).collect();
        let desk = Desk { access, caches: &caches, now: SimTime::ZERO + Span::hours(1) };
        let found = desk.look_at(&shown).map_err(|log| log.to_string());
        found.map(|who| format!("{}: {}", who.user, who.caller().groups.join(" ")))
    }

    fn at(minutes: u64) -> SimTime {
        SimTime::ZERO + Span::mins(minutes)
    }

    #[test]
    fn a_certificate_counts_while_it_holds_and_if_its_authority_is_trusted() {
        let shown = |issuer: Str, not_after| {
            let (user, groups) = ("ayse".into(), vec!["dev".into()]);
            let shown = Certificate { user, groups, issuer, not_after };
            look(&Access::default(), Credential::Certificate(shown))
        };
        assert_eq!(shown(CLUSTER_CA, at(61)), Ok("ayse: dev system:authenticated".to_owned()));
        let late = shown(CLUSTER_CA, at(59)).expect_err("too late");
        assert_eq!(
            late,
            "x509: certificate has expired or is not yet valid: current time 2026-01-01T01:00:00Z is \
             after 2026-01-01T00:59:00Z"
        );
        let foreign = shown("other".into(), at(61)).expect_err("a stranger's");
        assert_eq!(foreign, "x509: certificate signed by unknown authority");
    }

    #[test]
    fn who_shows_nothing_is_nobody_but_who_shows_something_wrong_is_turned_away() {
        let mut access = Access::default();
        let nobody = Ok("system:anonymous: system:unauthenticated".to_owned());
        assert_eq!(look(&access, Credential::Nothing), nobody);
        assert_eq!(look(&access, Credential::Password("ayse".into())), nobody);
        let wrong = look(&access, Credential::Token("guess".into()));
        assert_eq!(wrong, Err("invalid bearer token".to_owned()));
        access.anonymous = false;
        assert!(look(&access, Credential::Nothing).is_err());
    }

    #[test]
    fn a_token_of_a_service_account_ends_with_its_time_its_audience_and_its_pod() {
        let access = Access::default();
        let claims = |expires| Claims {
            issuer: access.service_account_issuer.0.clone(),
            subject: "system:serviceaccount:shop:robot".into(),
            audiences: vec![access.service_account_issuer.0.clone()],
            expires,
            account: Some((ObjectKey::new("shop", "robot"), crate::api::Uid::default())),
            ..Claims::default()
        };
        let shown = |claims| look(&access, Credential::Signed(claims));
        assert!(shown(claims(at(59))).is_ok(), "a minute more, since clocks differ");
        let why = |claims| shown(claims).expect_err("a bad token");
        let expired = "[invalid bearer token, service account token has expired]";
        assert_eq!(why(claims(at(58))), expired);
        let vault = Claims { audiences: vec!["vault".into()], ..claims(at(90)) };
        assert!(why(vault).contains("token audiences [\"vault\"] is invalid"));
        let of_pod = Claims { pod: Some(("web-1".into(), Default::default())), ..claims(at(90)) };
        assert!(why(of_pod).contains("service account token has been invalidated"));
    }

    #[test]
    fn claims_become_a_user_as_the_flags_say() {
        let word = |text: &str| crate::apiserver::auth_flags::Word(text.into());
        let mut access = Access::default();
        access.oidc.issuer = word("https://login");
        access.oidc.client_id = word("kube");
        access.oidc.groups_claim = word("teams");
        access.oidc.groups_prefix = word("oidc:");
        let claims = Claims {
            issuer: "https://login".into(),
            subject: "42".into(),
            audiences: vec!["kube".into()],
            expires: at(90),
            others: vec![
                ("email".into(), vec!["ayse@example.com".into()]),
                ("teams".into(), vec!["dev".into()]),
            ],
            ..Claims::default()
        };
        let shown = |access: &Access| look(access, Credential::Signed(claims.clone()));
        let groups = "oidc:dev system:authenticated";
        assert_eq!(shown(&access), Ok(format!("https://login#42: {groups}")));
        access.oidc.username_claim = word("email");
        assert_eq!(shown(&access), Ok(format!("ayse@example.com: {groups}")));
        access.oidc.username_claim = word("name");
        assert!(shown(&access).is_err_and(|why| why.contains("claim not present")));
    }
}
