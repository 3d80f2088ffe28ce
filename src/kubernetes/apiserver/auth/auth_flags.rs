//! The API server's authentication and authorization flags.
//!
//! For flags that take a file path, the setting holds the file's contents, because the simulated server has
//! no disk.

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::wire::credentials::CLUSTER_CA;
use crate::wire::setting_definition::SettingValue;

use super::authorize::{AbacPolicyFile, is_authorization_mode};

/// The authentication and authorization settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthFlags {
    /// The trusted client CAs. Default: the cluster CA, `kubernetes`.
    pub client_cas: FlagList,
    /// The static bearer tokens. Default: none.
    pub tokens: TokenFile,
    /// Whether requests without credentials are accepted as `system:anonymous`. Default: yes.
    pub anonymous: bool,
    /// The issuer and default audience of service account tokens. Default: kubeadm's value.
    pub service_account_issuer: FlagValue,
    /// The validity of the certificates that kubeadm issues to the administrator, scheduler and controller
    /// manager. Default: one year.
    pub certificate_validity: Span,
    /// The time at which kubeadm issued the client certificates. Default: when the cluster was created.
    pub certificates_made: SimTime,
    /// The authorizers, in the order they are consulted. Default: `Node,RBAC`.
    pub authorization_mode: AuthorizationModes,
    /// The rules for `ABAC`. Default: none.
    pub policy_file: AbacPolicyFile,
    /// The requests that the authorization webhook allows, in ABAC format. Default: none.
    pub webhook_policy: AbacPolicyFile,
    /// How long an "allowed" response from the authorization webhook is cached. Default: 5 min.
    pub webhook_allowed_ttl: Span,
    /// How long a denial from the webhook is cached. Default: 30 s.
    pub webhook_denied_ttl: Span,
    /// The trusted OpenID Connect provider. Default: none.
    pub oidc: OidcSettings,
}

/// The settings that map an OpenID Connect token to a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OidcSettings {
    /// The token issuer. Empty disables OIDC.
    pub issuer: FlagValue,
    /// The required audience.
    pub client_id: FlagValue,
    /// The claim that holds the user name. Default: `sub`.
    pub username_claim: FlagValue,
    /// The user name prefix, or `-` for none. Default: the issuer followed by `#`, or none for the `email`
    /// claim.
    pub username_prefix: FlagValue,
    /// The claim that holds the groups. Default: none.
    pub groups_claim: FlagValue,
    /// The prefix for group names. Default: none.
    pub groups_prefix: FlagValue,
}

impl Default for AuthFlags {
    fn default() -> Self {
        AuthFlags {
            client_cas: FlagList(vec![CLUSTER_CA]),
            tokens: TokenFile::default(),
            anonymous: true,
            service_account_issuer: FlagValue(arcstr::literal!(
                "https://kubernetes.default.svc.cluster.local"
            )),
            certificate_validity: Span::hours(8760),
            certificates_made: SimTime::ZERO,
            authorization_mode: AuthorizationModes(["Node", "RBAC"].map(Str::from).into()),
            policy_file: AbacPolicyFile::default(),
            webhook_policy: AbacPolicyFile::default(),
            webhook_allowed_ttl: Span::mins(5),
            webhook_denied_ttl: Span::secs(30),
            oidc: OidcSettings::default(),
        }
    }
}

/// A printable ASCII value without spaces or commas, such as a URL or a claim name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FlagValue(pub Str);

/// A comma-separated list of values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FlagList(pub Vec<Str>);

/// The authorizer names from `--authorization-mode`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorizationModes(pub Vec<Str>);

/// The static token file: tokens with their users and groups.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TokenFile(pub Vec<StaticToken>);

/// A line of a token file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StaticToken {
    /// The bearer token.
    pub token: Str,
    /// The user name.
    pub user: Str,
    /// The user's unique ID. Not used by the simulation.
    uid: Str,
    /// The user's groups.
    pub groups: Vec<Str>,
}

fn is_valid_flag_value(text: &str) -> bool {
    text.chars().all(|ch| ch.is_ascii_graphic() && ch != ',')
}

impl SettingValue for FlagValue {
    const EXPECTED: &'static str = "a word without spaces";

    fn read(text: &str) -> Option<Self> {
        is_valid_flag_value(text).then(|| FlagValue(text.into()))
    }

    fn write(&self) -> String {
        self.0.to_string()
    }
}

impl SettingValue for FlagList {
    const EXPECTED: &'static str = "words with commas between them";

    fn read(text: &str) -> Option<Self> {
        let words = text.split(',').map(str::trim).filter(|word| !word.is_empty());
        words
            .map(|word| is_valid_flag_value(word).then(|| word.into()))
            .collect::<Option<_>>()
            .map(FlagList)
    }

    fn write(&self) -> String {
        self.0.join(",")
    }
}

impl SettingValue for AuthorizationModes {
    const EXPECTED: &'static str =
        "Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny with commas between them";

    fn read(text: &str) -> Option<Self> {
        let FlagList(modes) = FlagList::read(text)?;
        (!modes.is_empty() && modes.iter().all(|mode| is_authorization_mode(mode)))
            .then_some(AuthorizationModes(modes))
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
        lines.map(StaticToken::parse).collect::<Option<_>>().map(TokenFile)
    }

    fn write(&self) -> String {
        let line = |entry: &StaticToken| {
            let StaticToken { token, user, uid, groups } = entry;
            let groups = groups.join(",");
            format!("{token},{user},{uid},\"{groups}\"")
        };
        self.0.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}

impl StaticToken {
    fn parse(line: &str) -> Option<Self> {
        let mut parts = line.splitn(4, ',').map(str::trim);
        let [token, user, uid] = [parts.next()?, parts.next()?, parts.next()?].map(Str::from);
        let groups = parts.next().unwrap_or_default().trim_matches('"').split(',');
        let groups = groups.map(str::trim).filter(|group| !group.is_empty()).map(Str::from);
        (!token.is_empty() && !user.is_empty()).then(|| StaticToken {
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
    fn token_file_is_parsed_as_csv_and_round_trips() {
        let text = "s3cret,ci,7,\"build,dev\"\n\nother,ayse,8";
        let file = TokenFile::read(text).expect("a token file");
        assert_eq!(file.0[0].groups, ["build", "dev"]);
        assert_eq!((file.0[1].user.as_str(), file.0[1].groups.len()), ("ayse", 0));
        assert_eq!(TokenFile::read(&file.write()), Some(file));
        assert_eq!(TokenFile::read("only,two"), None);
    }
}
