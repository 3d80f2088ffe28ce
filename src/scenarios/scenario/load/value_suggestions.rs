//! Suggests the intended form of a mistyped value in a scenario.

use super::common_mistake_hints::text_argument;
use crate::diagnostic::Diagnostic;
use crate::simulation_texts::Key as _;
use crate::simulation_texts::Lang;
use crate::simulation_texts::diagnostics::ron_syntax;
use crate::simulation_texts::diagnostics::schema_mismatch::{self, ValueTypeName};
use crate::source::{SourceFiles, SourceLocation, Span};

pub(super) fn add_suggestion(error: Diagnostic, files: &SourceFiles) -> Diagnostic {
    let file = files
        .get(error.place.file)
        .filter(|file| super::classify_manifest_name(&file.name) == Some(false));
    let Some(file) = file.filter(|_| error.suggestions.is_empty()) else { return error };
    if let Some(span) = find_decimal_comma(&error, file.slice(file.whole())) {
        let number = file.slice(span);
        let error = Diagnostic::error(
            &ron_syntax::RON_DECIMAL_COMMA,
            SourceLocation { span, ..error.place },
        );
        // A comma before exactly three digits may be a thousands separator rather than a decimal comma.
        let whole =
            number.split_once(',').filter(|(whole, digits)| digits.len() == 3 && *whole != "0");
        let whole = whole.map(|(whole, digits)| format!("{whole}{digits}"));
        return error
            .arg("found", number)
            .suggest(whole.into_iter().chain([number.replace(',', ".")]));
    }
    // Read the text after the span too, because the span of a value with fields or arguments covers only its
    // beginning.
    let rest = file.slice(file.whole()).get(error.place.span.end..).unwrap_or_default();
    let source = file.slice(error.place.span);
    let is_whole = !rest.starts_with('(') && !source.ends_with(['(', '[', '{']);
    let suggestion = intended_value(&error, source).filter(|_| is_whole);
    error.suggest(suggestion)
}

/// The span of a number with a decimal comma, such as `0,9`, which the parser read as two values.
fn find_decimal_comma(error: &Diagnostic, text: &str) -> Option<Span> {
    let Span { start, end } = error.place.span;
    let comma = if error.code == &schema_mismatch::WRONG_COUNT {
        start + text.get(start..end)?.find(',')?
    } else {
        start.checked_sub(1).filter(|_| error.code == &ron_syntax::RON_MIXED)?
    };
    let (before, after) = (text.get(..comma)?, text.get(comma..)?.strip_prefix(',')?);
    let whole = before.bytes().rev().take_while(u8::is_ascii_digit).count();
    let fraction = after.bytes().take_while(u8::is_ascii_digit).count();
    (whole > 0 && fraction > 0).then(|| Span::new(comma - whole, comma + 1 + fraction))
}

fn intended_value(error: &Diagnostic, source: &str) -> Option<String> {
    let value = source.trim_matches('"');
    let is_number = value.parse::<f64>().is_ok_and(|number| number.is_finite() && number >= 0.0);
    let is_word =
        !value.is_empty() && value.chars().all(|ch| ch.is_alphanumeric() || "-_.".contains(ch));
    let expects = |name: ValueTypeName| {
        error
            .words(Lang::En)
            .iter()
            .any(|(key, text)| *key == "expected" && text == name.text(Lang::En))
    };
    let is_rate = text_argument(error, "path").ends_with(".rate");
    match error.code {
        code if code == &ron_syntax::RON_CHARACTER => [("=", ":"), (";", ",")]
            .iter()
            .find_map(|(sign, intended)| (*sign == source).then(|| (*intended).to_owned())),
        code if code == &ron_syntax::BAD_DURATION && is_number => Some(format!("\"{value}s\"")),
        code if code == &ron_syntax::BAD_SIZE => {
            let value = value.to_uppercase().replace(' ', "");
            let value = value.strip_suffix("IB").or_else(|| value.strip_suffix('B'))?;
            value.strip_suffix(['K', 'M', 'G', 'T'])?.parse::<u64>().ok()?;
            Some(format!("\"{value}i\""))
        }
        code if code == &ron_syntax::BAD_RATIO => {
            let percent = value.trim_matches('%').parse::<f64>().ok().filter(|percent| {
                *percent <= 100.0 && *percent >= if value.contains('%') { 0.0 } else { 2.0 }
            })?;
            Some(
                format!("{:.6}", percent / 100.0)
                    .trim_end_matches('0')
                    .trim_end_matches('.')
                    .to_owned(),
            )
        }
        code if code != &schema_mismatch::WRONG_TYPE
            && code != &schema_mismatch::UNKNOWN_VARIANT =>
        {
            None
        }
        _ if is_rate && is_number => Some(format!("constant({value})")),
        _ if is_word && !is_number && text_argument(error, "choices").contains("host_of") => {
            Some(format!("node({value:?})"))
        }
        _ if is_word && expects(ValueTypeName::Text) => Some(format!("{value:?}")),
        _ if is_number
            && value != source
            && (expects(ValueTypeName::Integer) || expects(ValueTypeName::Number)) =>
        {
            Some(value.to_owned())
        }
        _ if expects(ValueTypeName::List) && !is_number && !source.contains('\n') => {
            Some(format!("[{source}]"))
        }
        _ => None,
    }
}
