//! Renders manifests with syntax highlighting, and kubectl blocks as terminals.

use crate::ui_texts::book_listings::ListingText;
use crate::ui_texts::{Key as _, Lang};

use super::directive_expansion::escape;
use crate::scenario_runs::kubectl_transcripts::KubectlTranscript;

/// A line break that does not end an HTML block of Markdown.
const LINE_BREAK: &str = "&#10;";

/// Renders a manifest below its file name. `theme/kopyala.js` adds the copy button.
pub(super) fn render_manifest(name: &str, yaml: &str, lang: Lang) -> String {
    let name = escape(name);
    let mut scalar_indent = None;
    let lines: Vec<String> =
        yaml.lines().map(|line| highlight_line(line, &mut scalar_indent)).collect();
    format!(
        "\n\n<div class=\"dosya\"><p><code>{name}</code></p><pre class=\"yaml\" role=\"group\" \
         aria-label=\"{}\" tabindex=\"0\">{}</pre></div>\n\n",
        ListingText::Manifest.fill(lang, &[("name", &name)]),
        lines.join(LINE_BREAK)
    )
}

/// Renders commands with their output, and the scenario and time at which they ran.
pub(super) fn render_terminal(
    transcript: &KubectlTranscript,
    (scenario, at): (&str, &str),
    lang: Lang,
) -> String {
    let lines = |text: &str| text.lines().map(escape_literal).collect::<Vec<_>>().join(LINE_BREAK);
    let entries = transcript.commands.iter().map(|(command, output)| match output.trim_end() {
        "" => format!("<b>{}</b>", lines(command)),
        output => format!("<b>{}</b>{LINE_BREAK}<samp>{}</samp>", lines(command), lines(output)),
    });
    format!(
        "\n\n<div class=\"komutlar\"><pre class=\"terminal\" role=\"group\" aria-label=\"{}\" \
         tabindex=\"0\">{}</pre><p class=\"kaynak\">{}</p></div>\n\n",
        ListingText::Terminal.text(lang),
        entries.collect::<Vec<_>>().join(LINE_BREAK),
        ListingText::Source.fill(lang, &[("scenario", escape(scenario)), ("at", escape(at))])
    )
}

/// Escapes text for both HTML and mdBook's directives.
fn escape_literal(text: &str) -> String {
    escape(text).replace("{{", "&#123;&#123;")
}

fn wrap_in_tag(tag: &str, text: &str) -> String {
    match text.trim() {
        "" => escape_literal(text),
        core => {
            let (before, rest) = text.split_at(text.len() - text.trim_start().len());
            format!("{before}<{tag}>{}</{tag}>{}", escape_literal(core), &rest[core.len()..])
        }
    }
}

/// Wraps keys in `b`, values in `span` and comments in `i`. Lines indented more than `scalar_indent` belong
/// to a block scalar, where `#` and `:` are literal.
fn highlight_line(line: &str, scalar_indent: &mut Option<usize>) -> String {
    let indent = line.len() - line.trim_start().len();
    if scalar_indent.is_some_and(|key| indent > key || line.trim().is_empty()) {
        return wrap_in_tag("span", line);
    }
    let (code, comment) =
        line.split_at(find_unquoted(line, is_comment_start).unwrap_or(line.len()));
    let mut rest = code.trim_start();
    while let Some(item) = rest.strip_prefix("- ") {
        rest = item.trim_start();
    }
    let lead = &code[..code.len() - rest.len()];
    let colon = find_unquoted(rest, is_key_separator).filter(|_| !rest.starts_with(['{', '[']));
    let (key, colon, value) =
        colon.map_or(("", "", rest), |at| (&rest[..at], ":", &rest[at + 1..]));
    let owner = if key.is_empty() { indent } else { lead.len() };
    *scalar_indent = value.trim_start().starts_with(['|', '>']).then_some(owner);
    format!(
        "{lead}{}{colon}{}{}",
        wrap_in_tag("b", key),
        wrap_in_tag("span", value),
        wrap_in_tag("i", comment)
    )
}

fn is_comment_start(before: &str, from: &str) -> bool {
    from.starts_with('#') && (before.is_empty() || before.ends_with(char::is_whitespace))
}

fn is_key_separator(_before: &str, from: &str) -> bool {
    from == ":" || from.starts_with(": ")
}

/// The first offset outside quotes at which `is_match` holds for the text before and after it.
fn find_unquoted(line: &str, is_match: fn(&str, &str) -> bool) -> Option<usize> {
    let (mut quote, mut is_escaped) = (None, false);
    for (at, ch) in line.char_indices() {
        let (before, from) = line.split_at(at);
        match (quote, ch) {
            _ if is_escaped => is_escaped = false,
            (Some('"'), '\\') => is_escaped = true,
            (Some(open), _) if ch == open => quote = None,
            // An apostrophe inside a word does not open a quote.
            (None, '"' | '\'') if !before.ends_with(char::is_alphanumeric) => quote = Some(ch),
            (None, _) if is_match(before, from) => return Some(at),
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_values_and_comments_are_highlighted_and_escaped() {
        let yaml = "a: b'c # <x>\nl:\n  - k: \"# no\"\n  - x:1\nf: |\n  # k: v\n\nz: {a: 1}";
        let html = render_manifest("<a>.yaml", yaml, Lang::En);
        for part in [
            "<b>a</b>: <span>b'c</span> <i># &lt;x&gt;</i>",
            "  - <b>k</b>: <span>&quot;# no&quot;</span>",
            "  - <span>x:1</span>",
            "  <span># k: v</span>&#10;&#10;<b>z</b>: <span>{a: 1}</span>",
            "<code>&lt;a&gt;.yaml</code>",
        ] {
            assert!(html.contains(part), "{part} in {html}");
        }
    }
}
