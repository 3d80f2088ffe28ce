//! Encryption at rest: selects the objects that are encrypted before they are stored in etcd, and
//! the provider.
//!
//! Writes use the first provider, and reads accept any of them. Old values keep their encryption until they
//! are rewritten, even by a no-op update.
//!
//! Source: kubernetes/apiserver:pkg/server/options/encryptionconfig/config.go.

use std::sync::Arc;

use crate::api::{Kind, Str};

/// An `EncryptionConfiguration`. By default nothing is encrypted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EncryptionConfiguration {
    rules: Arc<[EncryptionRule]>,
}

/// The encryption providers for a set of resources.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncryptionRule {
    /// Resource patterns: `secrets`, `deployments.apps`, `*.apps`, `*.` for the core group, or `*.*` for all.
    pub resources: Vec<String>,
    /// The on-disk prefix of each provider, such as `k8s:enc:aescbc:v1:key1:`, or empty for `identity`. The
    /// first is used for writes.
    pub providers: Vec<Str>,
}

impl EncryptionConfiguration {
    /// Creates a configuration. The first rule that matches a kind applies.
    pub fn new(rules: Vec<EncryptionRule>) -> Self {
        EncryptionConfiguration { rules: rules.into() }
    }

    fn rule_for(&self, kind: Kind) -> Option<&EncryptionRule> {
        self.rules
            .iter()
            .find(|rule| rule.resources.iter().any(|resource| matches_kind(resource, kind)))
    }

    /// The prefix of the provider that encrypts new values, or `None` if they are not encrypted.
    pub fn seal(&self, kind: Kind) -> Option<&Str> {
        self.rule_for(kind)?.providers.first().filter(|prefix| !prefix.is_empty())
    }

    /// Whether a stored value can be decrypted. `seal` is its provider prefix, if it is encrypted.
    pub fn opens(&self, kind: Kind, seal: Option<&Str>) -> bool {
        let prefix = seal.map(Str::as_str).unwrap_or_default();
        match self.rule_for(kind) {
            None => seal.is_none(),
            Some(rule) => rule.providers.iter().any(|provider| provider == prefix),
        }
    }
}

fn matches_kind(resource: &str, kind: Kind) -> bool {
    let (name, group) = resource.split_once('.').unwrap_or((resource, ""));
    (name == "*" || name == kind.plural()) && (group == "*" || group == kind.group())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encryption_rule(resources: &[&str], providers: &[&'static str]) -> EncryptionRule {
        let resources = resources.iter().map(ToString::to_string).collect();
        EncryptionRule {
            resources,
            providers: providers.iter().map(|prefix| Str::from(*prefix)).collect(),
        }
    }

    #[test]
    fn first_matching_rule_encrypts_with_its_first_provider() {
        let key = "k8s:enc:aescbc:v1:key1:";
        let rules = vec![
            encryption_rule(&["secrets"], &[key, ""]),
            encryption_rule(&["*.apps"], &["", "k8s:enc:secretbox:v1:old:"]),
            encryption_rule(&["*.*"], &["k8s:enc:kms:v2:vault:"]),
        ];
        let encryption = EncryptionConfiguration::new(rules);
        assert_eq!(encryption.seal(Kind::Secret), Some(&Str::from(key)));
        assert_eq!(encryption.seal(Kind::Deployment), None);
        assert_eq!(encryption.seal(Kind::Pod), Some(&"k8s:enc:kms:v2:vault:".into()));
        assert_eq!(EncryptionConfiguration::default().seal(Kind::Secret), None);
        let old = Str::from("k8s:enc:secretbox:v1:old:");
        assert!(
            encryption.opens(Kind::Deployment, Some(&old)) && encryption.opens(Kind::Secret, None)
        );
        assert!(!encryption.opens(Kind::Secret, Some(&old)) && !encryption.opens(Kind::Pod, None));
        assert!(!EncryptionConfiguration::default().opens(Kind::Secret, Some(&old)));
    }
}
