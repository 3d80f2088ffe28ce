//! Findings about manifests that show no value of a Secret or an environment variable.

use super::Loaded;
use crate::scenario::diagnostic::{Arg, Diagnostic, Diagnostics};
use crate::scenario::dump;
use crate::scenario::source::{FileId, Span};

/// A longer word is no name, and may hold anything.
const WORD_MAX: usize = 63;

impl<T> Loaded<T> {
    /// Of the manifests of these names, only the single words that findings point at stay visible, unless
    /// they are secret. Lines and places stay.
    #[doc(hidden)]
    pub fn hide_values(&mut self, manifests: &[String]) {
        let texts: Vec<_> = self.files.iter().cloned().collect();
        for (id, file) in (0..).map(FileId).zip(texts) {
            if !manifests.contains(&file.name) {
                continue;
            }
            let is_broken = dump::veiled(&mut self.files, id, &mut Diagnostics::new()).is_broken;
            let Some(clean) = self.files.get(id).cloned() else { continue };
            let is_secret = |span: Span| is_broken || clean.slice(span) != file.slice(span);
            let cover = |byte| if matches!(byte, b'\n' | b'\r') { byte } else { b' ' };
            let mut shown: Vec<u8> = file.text.bytes().map(cover).collect();
            for found in self.diagnostics.iter_mut().filter(|own| own.place.file == id) {
                let (span, word) = (found.place.span, file.slice(found.place.span));
                if is_secret(span) {
                    leave_out(found, if is_broken { &file.text } else { word });
                } else if word.len() <= WORD_MAX && !word.contains(char::is_whitespace) {
                    let place = shown.iter_mut().skip(span.start);
                    place.zip(word.bytes()).for_each(|(own, byte)| *own = byte);
                }
            }
            self.files.replace(id, String::from_utf8_lossy(&shown));
        }
    }
}

/// Takes the words of a finding out that quote `secret`.
fn leave_out(found: &mut Diagnostic, secret: &str) {
    let secret = secret.trim_matches(['"', '\'']);
    found.suggestions.clear();
    for (_, arg) in &mut found.args {
        let Arg::Text(text) = arg else { continue };
        let is_part = secret.contains(text.trim_matches(['"', '\'', '`']));
        *text = if is_part { "…".to_owned() } else { text.replace(secret, "…") };
    }
}
