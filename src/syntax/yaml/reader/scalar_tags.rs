//! Gives a scalar its value, by its tag and its quotes.
//!
//! Source: kubernetes-sigs/yaml:goyaml.v2/{decode,resolve}.go

use saphyr_parser::{ScalarStyle, Tag};

use super::Builder;
use crate::api::base64;
use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::syntax_tree::Value;
use crate::texts::diagnostics::{input, yaml_syntax};
use crate::yaml::plain_scalars;

/// What `!!` stands for.
const CORE: &str = "tag:yaml.org,2002:";

impl Builder<'_> {
    /// The value of a scalar; `None` after an error that says why it has none.
    pub(super) fn scalar(
        &mut self,
        text: &str,
        style: ScalarStyle,
        tag: Option<&Tag>,
        span: Span,
    ) -> Option<Value> {
        let as_text = || Some(Value::Str(text.to_owned()));
        let Some(name) = tag.map(full_name) else {
            let value =
                if style == ScalarStyle::Plain { plain_scalars::plain(text) } else { as_text() };
            if value.is_none() {
                let found = Diagnostic::error(&yaml_syntax::YAML_NUMBER, self.place(span));
                self.found.push(found.arg("value", text));
            }
            return value;
        };
        self.foreign_tag(tag, span);
        let name = name.strip_prefix(CORE).unwrap_or_default();
        let plain = |fits: fn(&Value) -> bool| plain_scalars::plain(text).filter(fits);
        let value = match name {
            "int" => plain(|value| matches!(value, Value::Int(_))),
            "float" => plain(|value| matches!(value, Value::Int(_) | Value::Float(_))),
            "bool" => plain(|value| matches!(value, Value::Bool(_))),
            "null" => plain(|value| matches!(value, Value::Null)),
            "binary" => binary(text).map(Value::Str),
            // Simplified: `kubectl` parses the whole date.
            "timestamp" => as_text().filter(|_| text.starts_with(|it: char| it.is_ascii_digit())),
            _ => as_text(),
        };
        if value.is_none() {
            let found = Diagnostic::error(&input::TAG_MISMATCH, self.place(span));
            self.found.push(found.arg("tag", format!("!!{name}")));
        }
        value
    }

    /// Reports a tag that YAML does not define; the value is read without it.
    pub(super) fn foreign_tag(&mut self, tag: Option<&Tag>, span: Span) {
        if let Some(name) = tag.map(full_name).filter(|name| !name.starts_with(CORE)) {
            self.found
                .push(Diagnostic::error(&yaml_syntax::YAML_TAG, self.place(span)).arg("tag", name));
        }
    }
}

fn full_name(tag: &Tag) -> String {
    format!("{}{}", if tag.handle == "!!" { CORE } else { &tag.handle }, tag.suffix)
}

/// Decodes base64 that may be wrapped; bytes that are not UTF-8 become U+FFFD, as in Go's JSON.
fn binary(text: &str) -> Option<String> {
    Some(String::from_utf8_lossy(&base64::decode_wrapped(text)?).into_owned())
}
