//! Formats an error with its source excerpt, for a panel that wraps long lines.

use crate::dashboard::page_model::{Role, Text};

/// The narrowest panel has room for so many letters in a line.
const UNBROKEN: usize = 36;

/// The lines of an error. Below a line that may be broken carets would point at nothing: there the place is
/// coloured, and named.
pub(super) fn lines(error: &str) -> Vec<Text> {
    let mut out: Vec<Text> = Vec::new();
    let mut above: Vec<char> = Vec::new();
    for line in error.lines() {
        let start = line.chars().take_while(|own| [' ', '|'].contains(own)).count();
        let end = start + line.chars().skip(start).take_while(|own| *own == '^').count();
        if start < end && end <= above.len() && above.len() > UNBROKEN {
            let [before, place, behind] =
                [&above[..start], &above[start..end], &above[end..]].map(String::from_iter);
            out.pop();
            out.push(Text::plain(before).and(Role::Bad, place.as_str()).and(Role::Plain, behind));
            let label: String = line.chars().skip(end).collect();
            out.push(Text::new(Role::Bad, format!("  ^ «{place}»")).and(Role::Plain, label));
        } else {
            out.push(Text::plain(line));
        }
        above = line.chars().collect();
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_a_long_line_the_place_is_named() {
        let told = |tail: &str| -> Vec<String> {
            let error = format!("7 | do: stop(1){tail}\n  |     ^^^^ unknown");
            lines(&error).iter().map(Text::letters).collect()
        };
        assert_eq!(told("")[1], "  |     ^^^^ unknown");
        assert_eq!(told(&", 1".repeat(9))[1], "  ^ «stop» unknown");
    }
}
