//! Word wrapping, shared by all front ends. The caller splits the text into words and provides the function
//! that measures their width.

use unicode_width::UnicodeWidthStr as _;

/// Puts each word on the current line if it fits there, and otherwise on a new line.
#[derive(Debug)]
pub struct WordWrapper {
    max_width: usize,
    measure: fn(&str) -> usize,
    lines: Vec<String>,
    /// The width of the current line, or `None` if the next word begins a line.
    used: Option<usize>,
}

impl WordWrapper {
    /// Creates a wrapper for lines no wider than `max_width`, as measured by `measure`.
    pub fn new(max_width: usize, measure: fn(&str) -> usize) -> WordWrapper {
        WordWrapper { max_width, measure, lines: Vec::new(), used: None }
    }

    /// The current line, to which the next word is appended if it fits.
    pub fn current_line(&self) -> &str {
        self.used.and(self.lines.last()).map_or("", String::as_str)
    }

    /// The width of the current line.
    pub fn used_width(&self) -> usize {
        self.used.unwrap_or(0)
    }

    /// Ends the current line if `gap` and `word` do not fit on it. Returns whether the line was ended.
    pub fn make_room(&mut self, gap: &str, word: &str) -> bool {
        let needed = (self.measure)(gap) + (self.measure)(word);
        let is_full = self.used.is_some_and(|used| used + needed > self.max_width);
        if is_full {
            self.used = None;
        }
        is_full
    }

    /// Adds a word, which is never split. Returns whether `gap` was replaced by a line break.
    pub fn push(&mut self, gap: &str, word: &str) -> bool {
        let is_break = self.make_room(gap, word);
        let gap = if is_break { "" } else { gap };
        match self.used.and(self.lines.last_mut()) {
            Some(line) => line.extend([gap, word]),
            None => self.lines.push([gap, word].concat()),
        }
        self.used = Some(self.used_width() + (self.measure)(gap) + (self.measure)(word));
        is_break
    }

    /// Returns the wrapped lines. The result is empty if no word was added.
    pub fn into_lines(self) -> Vec<String> {
        self.lines
    }

    /// Wraps `words` into lines, with the same `gap` between adjacent words.
    pub fn join(
        mut self,
        words: impl IntoIterator<Item = impl AsRef<str>>,
        gap: &str,
    ) -> Vec<String> {
        for (index, word) in words.into_iter().enumerate() {
            self.push(if index == 0 { "" } else { gap }, word.as_ref());
        }
        self.lines
    }
}

/// Wraps text at spaces so that no line is wider than `max_width` columns. A suggested command at the end of
/// the text is never split, and a number is never separated from its unit.
pub fn wrap_words(text: &str, max_width: usize) -> Vec<String> {
    const PROPOSED_COMMANDS: [&str; 3] = [": prova ", ": kubectl create role ", ": --set "];
    if text.width() <= max_width {
        return vec![text.to_owned()];
    }
    let start = PROPOSED_COMMANDS.iter().filter_map(|start| text.rfind(start)).max();
    let start = start.filter(|at| !text[*at..].contains(". "));
    let (prose, command) = start.map_or((text, None), |at| (&text[..=at], Some(&text[at + 2..])));
    let words: Vec<&str> = prose.split(' ').chain(command).collect();
    let is_unit =
        |word: &str| ["s", "ms", "%"].contains(&word.trim_end_matches([',', '.', ':', ';', ')']));
    let words = words.chunk_by(|_, next| is_unit(next)).map(|words| words.join(" "));
    WordWrapper::new(max_width, |text| text.width()).join(words, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gap_is_dropped_only_at_a_line_break() {
        let mut wrapper = WordWrapper::new(6, str::len);
        let words = [(" ", "a"), ("  ", "bc"), (" ", "too-wide"), ("", "d")];
        assert_eq!(words.map(|(gap, word)| wrapper.push(gap, word)), [false, false, true, true]);
        assert!(wrapper.make_room(" ", "efghi") && wrapper.current_line().is_empty());
        assert_eq!(wrapper.into_lines(), [" a  bc", "too-wide", "d"]);
    }

    #[test]
    fn wrapping_breaks_at_spaces_and_preserves_words() {
        let text = "bir iki üç dört beş altı yedi sekiz dokuz on";
        let lines = wrap_words(text, 12);
        assert!(lines.iter().all(|line| line.width() <= 12), "{lines:?}");
        assert_eq!(lines.join(" "), text);
        assert_eq!(wrap_words("kısa", 80), ["kısa"]);
        let lines = wrap_words("it took about 15 s. Try this: prova run a.yaml b.yaml", 17);
        assert_eq!(lines, ["it took about", "15 s. Try this:", "prova run a.yaml b.yaml"]);
    }
}
