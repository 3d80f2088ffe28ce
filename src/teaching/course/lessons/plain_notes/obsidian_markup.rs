//! Removes the markup that Obsidian adds to Markdown from a line of a caption.

/// Stands at both ends of a comment, which may span lines.
pub(super) const COMMENT_MARK: &str = "%%";
const HIGHLIGHT_MARK: &str = "==";

pub(super) struct StrippedLine {
    pub(super) text: String,
    /// Whether the line begins a callout, so that its text is the callout's title.
    pub(super) is_callout: bool,
    /// Whether a comment goes on in the next line.
    pub(super) opens_comment: bool,
}

/// Removes a callout's type such as `[!tip]`, the marks around `==a highlight==` and `%%comments%%`. Code spans,
/// comparisons such as `a==b` and formats such as `100%%` stay.
pub(super) fn strip_obsidian_markup(line: &str) -> StrippedLine {
    let callout_title = callout_title(line);
    let mut stripped = StrippedLine {
        text: String::new(),
        is_callout: callout_title.is_some(),
        opens_comment: false,
    };
    let mut rest = callout_title.unwrap_or(line);
    let mut is_highlighted = false;
    while let Some(ch) = rest.chars().next() {
        let follows_word = stripped.text.ends_with(|ch: char| ch.is_alphanumeric() || ch == '=');
        if let Some(comment) = rest.strip_prefix(COMMENT_MARK) {
            if let Some((_, after)) = comment.split_once(COMMENT_MARK) {
                rest = after;
                continue;
            }
            if !follows_word {
                stripped.opens_comment = true;
                break;
            }
        }
        if let Some(after) = rest.strip_prefix(HIGHLIGHT_MARK)
            && (is_highlighted || !follows_word && begins_highlight(after))
        {
            is_highlighted = !is_highlighted;
            rest = after;
            continue;
        }

        let code_length = rest.strip_prefix('`').and_then(|code| code.find('`'));
        let (kept, after) = rest.split_at(code_length.map_or(ch.len_utf8(), |length| length + 2));
        stripped.text.push_str(kept);
        rest = after;
    }
    stripped
}

/// What follows the type of a callout, and the sign that folds it.
fn callout_title(line: &str) -> Option<&str> {
    let (kind, title) = line.strip_prefix("[!")?.split_once(']')?;
    let is_type = kind.chars().all(|ch| ch.is_alphanumeric() || "-_|".contains(ch));
    is_type.then(|| title.trim_start_matches(['+', '-']).trim_start())
}

/// Whether the text after a mark has the closing mark, with no space inside either.
fn begins_highlight(text: &str) -> bool {
    !text.starts_with([' ', '='])
        && text.split_once(HIGHLIGHT_MARK).is_some_and(|(inner, _)| !inner.ends_with(' '))
}
