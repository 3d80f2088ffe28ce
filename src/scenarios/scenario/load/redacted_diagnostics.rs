//! Removes Secret and environment values from manifest diagnostics.

use super::LoadOutcome;
use crate::diagnostic::{Diagnostic, Diagnostics, PlaceholderValue};
use crate::dump;
use crate::source::{FileId, Span};

/// Longer tokens are not names and may be sensitive.
const MAX_TOKEN_LEN: usize = 63;

impl<T> LoadOutcome<T> {
    /// Blanks these manifests except for the non-secret tokens that diagnostics point at. Offsets are
    /// preserved.
    #[doc(hidden)]
    pub fn hide_values(&mut self, manifests: &[String]) {
        let texts: Vec<_> = self.files.iter().cloned().collect();
        for (id, file) in (0..).map(FileId).zip(texts) {
            if !manifests.contains(&file.name) {
                continue;
            }
            let kept = dump::ManifestValues::default();
            let is_broken =
                dump::redact_exported_file(&mut self.files, id, &kept, &mut Diagnostics::new())
                    .is_broken;
            let Some(redacted) = self.files.get(id).cloned() else { continue };
            let is_secret = |span: Span| is_broken || redacted.slice(span) != file.slice(span);
            let cover = |byte| if matches!(byte, b'\n' | b'\r') { byte } else { b' ' };
            let mut visible: Vec<u8> = file.text.bytes().map(cover).collect();
            for diagnostic in
                self.diagnostics.iter_mut().filter(|diagnostic| diagnostic.place.file == id)
            {
                let (span, word) = (diagnostic.place.span, file.slice(diagnostic.place.span));
                if is_secret(span) {
                    redact_diagnostic(diagnostic, if is_broken { &file.text } else { word });
                } else if word.len() <= MAX_TOKEN_LEN && !word.contains(char::is_whitespace) {
                    let target = visible.iter_mut().skip(span.start);
                    target.zip(word.bytes()).for_each(|(slot, byte)| *slot = byte);
                }
            }
            self.files.replace(id, String::from_utf8_lossy(&visible));
        }
    }
}

/// Removes `secret` from a diagnostic's arguments.
fn redact_diagnostic(diagnostic: &mut Diagnostic, secret: &str) {
    let secret = secret.trim_matches(['"', '\'']);
    diagnostic.suggestions.clear();
    for (_, arg) in &mut diagnostic.args {
        let PlaceholderValue::Text(text) = arg else { continue };
        let is_part = secret.contains(text.trim_matches(['"', '\'', '`']));
        *text = if is_part { "…".to_owned() } else { text.replace(secret, "…") };
    }
}
