//! Which Prova wrote a recording: the program's version and a fingerprint of the engine's behaviour.

use serde::Serialize;

use crate::dashboard::hosting::engine_fingerprint;
use crate::texts::version_compatibility::Compatibility;
use crate::texts::{Key as _, Lang};

/// A build of Prova, as far as it decides how a run goes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(super) struct Build {
    /// The version of the program.
    pub(super) version: String,
    /// The fingerprint of the engine; 0.1.0 recorded none.
    pub(super) engine: Option<String>,
}

impl Build {
    /// This program.
    pub(super) fn current() -> Build {
        Build { version: env!("CARGO_PKG_VERSION").to_owned(), engine: Some(engine_fingerprint()) }
    }

    /// What to say about a recording of this build; nothing if it is the current one.
    pub(super) fn caveat(&self, lang: Lang) -> Option<String> {
        let now = Build::current();
        let args = [("recorded", self.name(lang)), ("now", now.name(lang))];
        (*self != now).then(|| Compatibility::OtherEngine.fill(lang, &args))
    }

    fn name(&self, lang: Lang) -> String {
        let Some(engine) = &self.engine else { return self.version.clone() };
        Compatibility::WithEngine.fill(lang, &[("version", &self.version), ("engine", engine)])
    }
}
