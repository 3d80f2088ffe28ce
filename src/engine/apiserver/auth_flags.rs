//! The API server's authentication and authorization flags.
//!
//! Where a flag names a file, the setting has what stands in the file: a cluster here has no such disk.

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::wire::credentials::CLUSTER_CA;
use crate::wire::setting_definition::SettingValue;

use super::authorize::{PolicyFile, is_mode};

/// How callers are recognised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The authorities whose client certificates are trusted. Default: the cluster's own, `kubernetes`.
    pub client_cas: Words,
    /// Tokens that are known by heart. Default: none.
    pub tokens: TokenFile,
    /// Whether a call without any credential is worked on, as `system:anonymous`. Default: yes.
    pub anonymous: bool,
    /// Who signs the tokens of service accounts, and for whom they are meant if nobody says otherwise.
    /// Default: as kubeadm sets it.
    pub service_account_issuer: Word,
    /// How long the certificates hold that kubeadm makes with the cluster: the administrator's, the
    /// scheduler's, the controller manager's. Default: a year.
    pub certificate_validity: Span,
    /// When they were made. Default: with the cluster.
    pub certificates_made: SimTime,
    /// Who is asked whether somebody may do something, in turn. Default: `Node,RBAC`.
    pub authorization_mode: Modes,
    /// The rules for `ABAC`. Default: none.
    pub policy_file: PolicyFile,
    /// What the service behind `Webhook` allows, as lines of ABAC. Default: nothing.
    pub webhook_policy: PolicyFile,
    /// How long a yes of it counts. Default: 5 min.
    pub webhook_allowed_ttl: Span,
    /// How long a no of it counts. Default: 30 s.
    pub webhook_denied_ttl: Span,
    /// The provider of OpenID Connect whose tokens are trusted. Default: none.
    pub oidc: Oidc,
}

/// How a token of OpenID Connect becomes a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Oidc {
    /// Who signs the tokens; empty: none is trusted.
    pub issuer: Word,
    /// For whom they must be meant.
    pub client_id: Word,
    /// Which claim is the user name. Default: `sub`.
    pub username_claim: Word,
    /// What stands before the user name; `-` for nothing. Default: the issuer and `#`, but nothing
    /// before an `email`.
    pub username_prefix: Word,
    /// Which claim has the groups. Default: none.
    pub groups_claim: Word,
    /// What stands before each group. Default: nothing.
    pub groups_prefix: Word,
}

impl Default for Access {
    fn default() -> Self {
        Access {
            client_cas: Words(vec![CLUSTER_CA]),
            tokens: TokenFile::default(),
            anonymous: true,
            service_account_issuer: Word(arcstr::literal!(
                "https://kubernetes.default.svc.cluster.local"
            )),
            certificate_validity: Span::hours(8760),
            certificates_made: SimTime::ZERO,
            authorization_mode: Modes(["Node", "RBAC"].map(Str::from).into()),
            policy_file: PolicyFile::default(),
            webhook_policy: PolicyFile::default(),
            webhook_allowed_ttl: Span::mins(5),
            webhook_denied_ttl: Span::secs(30),
            oidc: Oidc::default(),
        }
    }
}

/// One word of ASCII letters, as in an address or the name of a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Word(pub Str);

/// Words with commas between them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Words(pub Vec<Str>);

/// Authorizers by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Modes(pub Vec<Str>);

/// Tokens, each with its user and his groups.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TokenFile(pub Vec<KnownToken>);

/// A line of a token file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownToken {
    /// What the caller shows.
    pub token: Str,
    /// The user.
    pub user: Str,
    /// A number for him that nobody else has; nothing here looks at it.
    uid: Str,
    /// His groups.
    pub groups: Vec<Str>,
}

fn is_word(text: &str) -> bool {
    text.chars().all(|letter| letter.is_ascii_graphic() && letter != ',')
}

impl SettingValue for Word {
    const EXPECTED: &'static str = "a word without spaces";

    fn read(text: &str) -> Option<Self> {
        is_word(text).then(|| Word(text.into()))
    }

    fn write(&self) -> String {
        self.0.to_string()
    }
}

impl SettingValue for Words {
    const EXPECTED: &'static str = "words with commas between them";

    fn read(text: &str) -> Option<Self> {
        let words = text.split(',').map(str::trim).filter(|word| !word.is_empty());
        words.map(|word| is_word(word).then(|| word.into())).collect::<Option<_>>().map(Words)
    }

    fn write(&self) -> String {
        self.0.join(",")
    }
}

impl SettingValue for Modes {
    const EXPECTED: &'static str =
        "Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny with commas between them";

    fn read(text: &str) -> Option<Self> {
        let Words(modes) = Words::read(text)?;
        (!modes.is_empty() && modes.iter().all(|mode| is_mode(mode))).then_some(Modes(modes))
    }

    fn write(&self) -> String {
        self.0.join(",")
    }
}

impl SettingValue for TokenFile {
    const EXPECTED: &'static str = "lines such as token,user,uid,\"group1,group2\"";

    /// Source: kubernetes/apiserver:pkg/authentication/token/tokenfile/tokenfile.go `NewCSV`.
    fn read(text: &str) -> Option<Self> {
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        lines.map(KnownToken::read).collect::<Option<_>>().map(TokenFile)
    }

    fn write(&self) -> String {
        let line = |known: &KnownToken| {
            let KnownToken { token, user, uid, groups } = known;
            let groups = groups.join(",");
            format!("{token},{user},{uid},\"{groups}\"")
        };
        self.0.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}

impl KnownToken {
    fn read(line: &str) -> Option<Self> {
        let mut parts = line.splitn(4, ',').map(str::trim);
        let [token, user, uid] = [parts.next()?, parts.next()?, parts.next()?].map(Str::from);
        let groups = parts.next().unwrap_or_default().trim_matches('"').split(',');
        let groups = groups.map(str::trim).filter(|group| !group.is_empty()).map(Str::from);
        (!token.is_empty() && !user.is_empty()).then(|| KnownToken {
            token,
            user,
            uid,
            groups: groups.collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_file_is_read_as_the_server_reads_it() {
        let text = "s3cret,ci,7,\"build,dev\"\n\nother,ayse,8";
        let file = TokenFile::read(text).expect("a token file");
        assert_eq!(file.0[0].groups, ["build", "dev"]);
        assert_eq!((file.0[1].user.as_str(), file.0[1].groups.len()), ("ayse", 0));
        assert_eq!(TokenFile::read(&file.write()), Some(file));
        assert_eq!(TokenFile::read("only,two"), None);
    }
}
