//! Identifies the build that wrote a recording by its version and a fingerprint of the engine's behavior.

use serde::Serialize;

use crate::dashboard::hosting::engine_fingerprint;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;
use crate::ui_texts::{Key as _, Lang};

/// The properties of a Prova build that affect a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct BuildIdentity {
    /// The version of the program.
    pub(super) version: String,
    /// The engine's fingerprint, or `None` for version 0.1.0, which did not record one.
    pub(super) engine: Option<String>,
}

impl BuildIdentity {
    pub(super) fn current() -> BuildIdentity {
        BuildIdentity {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            engine: Some(engine_fingerprint()),
        }
    }

    /// Returns a warning if the recording was made by a different build than the current one.
    pub(super) fn mismatch_warning(&self, lang: Lang) -> Option<String> {
        let current = BuildIdentity::current();
        let args = [("recorded", self.name(lang)), ("now", current.name(lang))];
        (*self != current).then(|| VersionCompatibilityMessage::OtherEngine.fill(lang, &args))
    }

    fn name(&self, lang: Lang) -> String {
        let Some(engine) = &self.engine else { return self.version.clone() };
        VersionCompatibilityMessage::WithEngine
            .fill(lang, &[("version", &self.version), ("engine", engine)])
    }
}
