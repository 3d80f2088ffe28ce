//! The step that changes the API servers' configuration of encryption at rest.

use serde::Deserialize;

use crate::api::Str;
use crate::cluster::{Encryption, EncryptionRule};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `encryption_config(resources: ["secrets"], providers: [aescbc("key1"), identity])`: the API servers
/// get this `EncryptionConfiguration` and start again. The first provider encrypts what is written from
/// now on, all of them can read. It takes the place of the whole configuration before.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct EncryptionConfig {
    /// What is encrypted: `secrets`, `deployments.apps`, `*.apps`, `*.*`. Default: `secrets`.
    #[serde(default = "secrets")]
    pub resources: Vec<Spanned<String>>,
    /// With what, the writer first.
    pub providers: Vec<Provider>,
}

fn secrets() -> Vec<Spanned<String>> {
    vec![Spanned::bare("secrets".to_owned())]
}

/// A way to encrypt, with the name of its key.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Provider {
    /// Not at all.
    Identity,
    /// AES-CBC with PKCS#7 padding.
    Aescbc(String),
    /// AES-GCM with a random nonce.
    Aesgcm(String),
    /// XSalsa20 and Poly1305.
    Secretbox(String),
    /// A key management service outside the cluster, by the name of its plugin.
    Kms(String),
}

impl Provider {
    /// How its values begin on the disk; nothing where they are not encrypted.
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

impl Act for EncryptionConfig {
    const NAME: LocalizedText = LocalizedText { tr: "şifreleme ayarı", en: "encryption" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "encryption_config",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "API sunucuları yeni şifreleme ayarıyla yeniden başladı: {target}",
                en: "the API servers started again with another encryption: {target}",
            },
        },
        Telling {
            name: "encryption_refused",
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "şifreleme ayarı uygulanmadı, saklanan veri bunlarla yazılmış ve okunamaz kalırdı: {target}",
                en: "the encryption was not changed: what is stored was written with these, and nobody could read it: {target}",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        self.resources.iter().for_each(|resource| check.resource(resource));
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let resources = self.resources.iter().map(|resource| resource.value.clone()).collect();
        let providers: Vec<Str> = self.providers.iter().map(Provider::prefix).collect();
        let said = self.resources.iter().map(|resource| resource.value.as_str());
        let with: Vec<&str> = providers.iter().map(|prefix| shown(prefix)).collect();
        let target = format!("{}: {}", said.collect::<Vec<_>>().join(" "), with.join(", "));
        let encryption = Encryption::new(vec![EncryptionRule { resources, providers }]);
        if let Err(lacks) = hands.encrypt(&Self::TOLD[0], target, &encryption) {
            let lacks: Vec<&str> = lacks.iter().map(|prefix| shown(prefix)).collect();
            hands.tell(&Self::TOLD[1], lacks.join(", "), &[]);
        }
    }
}

/// A provider as a person reads it.
pub(super) fn shown(prefix: &str) -> &str {
    if prefix.is_empty() { "identity" } else { prefix.trim_end_matches(':') }
}
