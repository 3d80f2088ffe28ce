//! Encryption at rest: selects the objects that are encrypted before they are stored in etcd, and
//! the provider.
//!
//! What is written is encrypted with the first provider; what is read may be encrypted with any of
//! them. So old values stay as they are until somebody writes them again, be it unchanged.
//!
//! Source: kubernetes/apiserver:pkg/server/options/encryptionconfig/config.go.

use std::sync::Arc;

use crate::api::{Kind, Str};

/// An `EncryptionConfiguration`. By default nothing is encrypted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Encryption {
    rules: Arc<[EncryptionRule]>,
}

/// How some kinds are stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncryptionRule {
    /// Which: `secrets`, `deployments.apps`, `*.apps`, `*.` for the core group, `*.*` for all.
    pub resources: Vec<String>,
    /// How values begin on the disk, the writer first: `k8s:enc:aescbc:v1:key1:`; empty for
    /// `identity`, which encrypts nothing.
    pub providers: Vec<Str>,
}

impl Encryption {
    /// Rules of which the first that names a kind counts.
    #[must_use]
    pub fn new(rules: Vec<EncryptionRule>) -> Self {
        Encryption { rules: rules.into() }
    }

    fn rule(&self, kind: Kind) -> Option<&EncryptionRule> {
        self.rules.iter().find(|rule| rule.resources.iter().any(|resource| names(resource, kind)))
    }

    /// With what a new value is encrypted; none where it is not.
    #[must_use]
    pub fn seal(&self, kind: Kind) -> Option<&Str> {
        self.rule(kind)?.providers.first().filter(|prefix| !prefix.is_empty())
    }

    /// Whether a stored value can be read. `seal` is how it begins, if it is encrypted.
    #[must_use]
    pub fn opens(&self, kind: Kind, seal: Option<&Str>) -> bool {
        let prefix = seal.map(Str::as_str).unwrap_or_default();
        match self.rule(kind) {
            None => seal.is_none(),
            Some(rule) => rule.providers.iter().any(|provider| provider == prefix),
        }
    }
}

/// Whether a resource of the configuration is this kind.
fn names(resource: &str, kind: Kind) -> bool {
    let (name, group) = resource.split_once('.').unwrap_or((resource, ""));
    (name == "*" || name == kind.plural()) && (group == "*" || group == kind.group())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(resources: &[&str], providers: &[&'static str]) -> EncryptionRule {
        let resources = resources.iter().map(ToString::to_string).collect();
        EncryptionRule { resources, providers: providers.iter().map(|it| Str::from(*it)).collect() }
    }

    #[test]
    fn the_first_rule_counts_and_its_first_provider_writes() {
        let key = "k8s:enc:aescbc:v1:key1:";
        let rules = vec![
            rule(&["secrets"], &[key, ""]),
            rule(&["*.apps"], &["", "k8s:enc:secretbox:v1:old:"]),
            rule(&["*.*"], &["k8s:enc:kms:v2:vault:"]),
        ];
        let encryption = Encryption::new(rules);
        assert_eq!(encryption.seal(Kind::Secret), Some(&Str::from(key)));
        assert_eq!(encryption.seal(Kind::Deployment), None);
        assert_eq!(encryption.seal(Kind::Pod), Some(&"k8s:enc:kms:v2:vault:".into()));
        assert_eq!(Encryption::default().seal(Kind::Secret), None);
        let old = Str::from("k8s:enc:secretbox:v1:old:");
        assert!(
            encryption.opens(Kind::Deployment, Some(&old)) && encryption.opens(Kind::Secret, None)
        );
        assert!(!encryption.opens(Kind::Secret, Some(&old)) && !encryption.opens(Kind::Pod, None));
        assert!(!Encryption::default().opens(Kind::Secret, Some(&old)));
    }
}
