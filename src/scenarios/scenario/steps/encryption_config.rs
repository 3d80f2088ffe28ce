//! The step that changes the API servers' configuration of encryption at rest.

use serde::Deserialize;

use crate::api::Str;
use crate::check::ScenarioChecker;
use crate::cluster::{EncryptionConfiguration, EncryptionRule};
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `encryption_config(resources: ["secrets"], providers: [aescbc("key1"), identity])`: restarts the API
/// servers with this `EncryptionConfiguration`, replacing the previous one. The first provider encrypts new
/// writes; all providers can decrypt.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct EncryptionConfig {
    /// The resources to encrypt: `secrets`, `deployments.apps`, `*.apps`, `*.*`. Default: `secrets`.
    #[serde(default = "default_resources")]
    pub resources: Vec<Spanned<String>>,
    /// The providers. The first is used for writes.
    pub providers: Vec<Provider>,
}

fn default_resources() -> Vec<Spanned<String>> {
    vec![Spanned::bare("secrets".to_owned())]
}

/// An encryption provider and its key name.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Provider {
    /// No encryption.
    Identity,
    /// AES-CBC with PKCS#7 padding.
    Aescbc(String),
    /// AES-GCM with a random nonce.
    Aesgcm(String),
    /// XSalsa20 and Poly1305.
    Secretbox(String),
    /// An external key management service, identified by its plugin name.
    Kms(String),
}

impl Provider {
    /// The prefix of stored values; empty for `identity`.
    ///
    /// Source: kubernetes/apiserver:pkg/server/options/encryptionconfig/config.go.
    fn prefix(&self) -> Str {
        let (kind, version, key) = match self {
            Provider::Identity => return Str::new(),
            Provider::Aescbc(key) => ("aescbc", "v1", key),
            Provider::Aesgcm(key) => ("aesgcm", "v1", key),
            Provider::Secretbox(key) => ("secretbox", "v1", key),
            Provider::Kms(name) => ("kms", "v2", name),
        };
        format!("k8s:enc:{kind}:{version}:{key}:").into()
    }
}

impl StepAction for EncryptionConfig {
    const NAME: LocalizedText = LocalizedText { tr: "şifreleme ayarı", en: "encryption" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::EncryptionConfig,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "API sunucuları yeni şifreleme ayarıyla yeniden başladı: {target}",
                en: "the API servers started again with another encryption: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::EncryptionRefused,
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "şifreleme ayarı uygulanmadı; uygulansaydı şunlarla yazılmış veriler okunamazdı: {target}",
                en: "the encryption was not changed: what is stored was written with these, and nobody could read it: {target}",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        self.resources.iter().for_each(|resource| check.resource(resource));
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let resources = self.resources.iter().map(|resource| resource.value.clone()).collect();
        let providers: Vec<Str> = self.providers.iter().map(Provider::prefix).collect();
        let names = self.resources.iter().map(|resource| resource.value.as_str());
        let provider_names: Vec<&str> =
            providers.iter().map(|prefix| provider_name(prefix)).collect();
        let target =
            format!("{}: {}", names.collect::<Vec<_>>().join(" "), provider_names.join(", "));
        let encryption =
            EncryptionConfiguration::new(vec![EncryptionRule { resources, providers }]);
        if let Err(missing) =
            cx.encrypt(&Self::DESCRIPTIONS[0], FaultSubject::name(target), &encryption)
        {
            let missing: Vec<&str> = missing.iter().map(|prefix| provider_name(prefix)).collect();
            cx.report_fault(&Self::DESCRIPTIONS[1], FaultSubject::name(missing.join(", ")), &[]);
        }
    }
}

pub(super) fn provider_name(prefix: &str) -> &str {
    if prefix.is_empty() { "identity" } else { prefix.trim_end_matches(':') }
}
