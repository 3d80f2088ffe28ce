//! Wraps plain text between words.

use unicode_width::UnicodeWidthStr as _;

/// Wraps text at spaces so that no line is wider than `max_width` columns. A command that ends the text stays
/// whole, and so does a number with its unit.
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
    let mut lines: Vec<String> = Vec::new();
    for word in words.chunk_by(|_, next| is_unit(next)).map(|words| words.join(" ")) {
        match lines.last_mut() {
            Some(line) if line.width() + 1 + word.width() <= max_width => {
                *line += &format!(" {word}")
            }
            _ => lines.push(word),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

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
