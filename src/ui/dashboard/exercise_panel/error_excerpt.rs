//! Formats an error with its source excerpt, for a panel that wraps long lines.

use crate::dashboard::page_model::{Role, Text};

/// The line length that fits in the narrowest panel.
const MAX_UNWRAPPED_CHARS: usize = 36;

/// Carets would be misaligned under a wrapped line, so for a long line the span is highlighted and quoted
/// instead.
pub(super) fn error_lines(error: &str) -> Vec<Text> {
    let mut out: Vec<Text> = Vec::new();
    let mut above: Vec<char> = Vec::new();
    for line in error.lines().filter(|line| !line.trim().is_empty()) {
        let start = line.chars().take_while(|ch| [' ', '|'].contains(ch)).count();
        let end = start + line.chars().skip(start).take_while(|ch| *ch == '^').count();
        if start < end && end <= above.len() && above.len() > MAX_UNWRAPPED_CHARS {
            let [before, culprit, after] =
                [&above[..start], &above[start..end], &above[end..]].map(String::from_iter);
            out.pop();
            out.push(style_line(&before).and(Role::Bad, culprit.as_str()).and(Role::Plain, after));
            let label: String = line.chars().skip(end).collect();
            out.push(Text::new(Role::Bad, format!("  ^ «{culprit}»")).and(Role::Plain, label));
        } else {
            out.push(style_line(line));
        }
        above = line.chars().collect();
    }
    out
}

/// Dims a line's gutter, and emphasizes a line that has none. The panel would put blank lines around a line that
/// begins with plain text.
fn style_line(line: &str) -> Text {
    let rest = line.trim_start_matches(|ch: char| ch == ' ' || ch.is_ascii_digit());
    let rest = rest.strip_prefix('|').unwrap_or(rest);
    match &line[..line.len() - rest.len()] {
        "" => Text::new(Role::Strong, line),
        gutter => Text::new(Role::Faint, gutter).and(Role::Plain, rest),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn excerpt_replaces_caret_underline_with_quoted_text_on_long_lines() {
        let render = |tail: &str| -> Vec<String> {
            let error = format!("7 | do: stop(1){tail}\n  |     ^^^^ unknown");
            error_lines(&error).iter().map(Text::letters).collect()
        };
        assert_eq!(render("")[1], "  |     ^^^^ unknown");
        assert_eq!(render(&", 1".repeat(9))[1], "  ^ «stop» unknown");
    }
}
