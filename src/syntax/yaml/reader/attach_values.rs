//! Puts finished values into the list or mapping that is open, and checks keys.

use super::{Builder, Document, Open};
use crate::diagnostic::Diagnostic;
use crate::source::{Place, Span};
use crate::syntax_tree::{Entry, Node, Value};
use crate::texts::diagnostics::{SecondaryLabel, input, yaml_syntax};
use crate::yaml::{merge_keys, plain_scalars};

/// Up to this many keys, comparing a new one with each is faster than keeping an index.
const FEW_KEYS: usize = 32;

impl Builder<'_> {
    /// Puts a finished value where it belongs.
    pub(super) fn put(&mut self, node: Node) {
        let place = |span| Place { file: self.id, span };
        let Some(frame) = self.stack.last_mut() else {
            self.finished = true;
            self.documents.push(Document { root: node });
            return;
        };
        frame.end = frame.end.max(node.span.end);
        match &mut frame.open {
            Open::Seq(items) => {
                if let Some(tab) = tab_after_dash(&self.file.text[..node.span.start]) {
                    // `kubectl` stops there, and nobody sees it on the screen.
                    let place = place(Span::new(tab, tab + 1));
                    self.found.push(Diagnostic::error(&yaml_syntax::YAML_TAB_VALUE, place));
                }
                items.push(node);
            }
            Open::Map { entries, keys, key } => {
                let Some((text, key_span)) = key.take() else {
                    if !matches!(node.text().map(str::as_bytes), Some([first, ..]) if *first != b'<')
                    {
                        self.unusual_key(&node);
                    } else if let Value::Str(text) = node.value {
                        *key = Some((text, node.span));
                    }
                    return;
                };
                if keys.is_empty()
                    && (entries.len() >= FEW_KEYS || entries.iter().any(|own| own.key == text))
                {
                    keys.extend(entries.iter().map(|own| (own.key.clone(), own.key_span)));
                }
                if !keys.is_empty()
                    && let Some(first) = keys.insert(text.clone(), key_span)
                {
                    let twice =
                        Diagnostic::warning(&yaml_syntax::YAML_DUPLICATE_KEY, place(key_span));
                    let twice = twice.arg("key", text.as_str());
                    self.found.push(twice.also(place(first), SecondaryLabel::FirstHere));
                }
                entries.push(Entry { key: text, key_span, value: node });
            }
        }
    }

    /// Takes a key that is no text, or may ask for a merge.
    fn unusual_key(&mut self, node: &Node) {
        let (file, place) = (self.file, self.place(node.span));
        let Some(frame) = self.stack.last_mut() else { return };
        let (text, written) = (plain_scalars::key(&node.value), file.slice(node.span));
        frame.merges |= written == merge_keys::MERGE_KEY;
        let is_changed =
            |key: &&String| node.text().is_none() && *key != written && !written.starts_with('*');
        if let Some(key) = text.as_ref().filter(is_changed) {
            let changed = Diagnostic::warning(&input::KEY_CHANGED, place);
            self.found.push(changed.arg("written", written).arg("key", key.as_str()));
        }
        if text.is_none() {
            let template = file.text[..node.span.start].ends_with('{');
            let code =
                if template { &yaml_syntax::YAML_TEMPLATE } else { &yaml_syntax::YAML_KEY_KIND };
            frame.broken = true;
            self.found.push(Diagnostic::error(code, place));
        }
        if let Open::Map { key, .. } = &mut frame.open {
            *key = Some((text.unwrap_or_default(), node.span));
        }
    }
}

/// The first tab between a dash and the end of the text, if only blanks stand there.
fn tab_after_dash(before: &str) -> Option<usize> {
    let (mut rest, mut tab) = (before.as_bytes(), None);
    while let [front @ .., blank @ (b' ' | b'\t')] = rest {
        if *blank == b'\t' {
            tab = Some(front.len());
        }
        rest = front;
    }
    tab.filter(|_| matches!(rest, [.., b'-']))
}
