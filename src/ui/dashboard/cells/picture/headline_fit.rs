//! Fits a headline into its two rows.
//!
//! Invariant: a sentence never loses its end, because a Turkish sentence ends in its verb and its negation.

use crate::dashboard::cells::styled_line::{display_width, truncate};

/// The conjunctions before which a sentence is complete, in Turkish and English.
const CONJUNCTIONS: [&str; 8] =
    [", çünkü ", ", ama ", ", yani ", ", ancak ", ", because ", ", but ", ", so ", ", and "];
/// The ends of the labels that announce a quotation, in Turkish and English.
const QUOTATION_LABELS: [&str; 2] = [" satırı", " is"];
/// The width of the second row in an 80-column terminal, for which the headlines are written.
const FULL_ROW_COLUMNS: usize = 77;

/// The widths of a headline's rows.
#[derive(Clone, Copy, Debug)]
pub(super) struct HeadlineRoom {
    pub(super) first: usize,
    pub(super) second: usize,
    /// Whether a long summary takes both rows even if it could drop a clause.
    pub(super) is_narrow: bool,
}

impl HeadlineRoom {
    /// The text of each row. The detail gives way to a summary that needs both rows.
    pub(super) fn fit(self, summary: &str, detail: &str) -> [String; 2] {
        let is_whole = display_width(summary) <= self.first;
        let shortened = drop_clauses(summary, self.first);
        let first = shortened.filter(|_| is_whole || !detail.is_empty() && !self.is_narrow);
        let Some(first) = first else { return self.wrap_shortened(summary) };
        let mut forms = drop_clauses(detail, self.second).into_iter().chain(shorter_forms(detail));
        if let Some(second) = forms.find(|form| display_width(form) <= self.second) {
            return [first, second];
        }
        if let Some(rows) = self.wrap(&format!("{first} {detail}")) {
            return rows;
        }
        // On a narrow screen, few details would remain if those that do not fit were left out.
        let is_kept = self.second < FULL_ROW_COLUMNS;
        [first, if is_kept { elide_middle(detail, self.second) } else { String::new() }]
    }

    /// Wraps a text onto the second row, preferably at a clause boundary. `None` if it does not fit.
    fn wrap(self, text: &str) -> Option<[String; 2]> {
        if display_width(text) <= self.first {
            return Some([text.to_owned(), String::new()]);
        }
        let spaces = text.match_indices(' ').map(|(offset, _)| offset);
        let spaces: Vec<usize> =
            spaces.filter(|offset| display_width(&text[..*offset]) <= self.first).collect();
        let is_clause = |offset: &&usize| {
            text[..**offset].ends_with(['.', ':', ';'])
                && display_width(&text[**offset..]) <= self.first
        };
        let offset = *spaces.iter().rfind(is_clause).or(spaces.last())?;
        let rest = &text[offset + 1..];
        (display_width(rest) <= self.second).then(|| [text[..offset].to_owned(), rest.to_owned()])
    }

    /// Wraps the longest form of a text that fits both rows.
    fn wrap_shortened(self, text: &str) -> [String; 2] {
        let mut forms =
            [vec![text.to_owned()], leading_clauses(text), shorter_forms(text)].concat();
        forms.sort_unstable_by_key(|form| (std::cmp::Reverse(display_width(form)), form.clone()));
        if let Some(rows) = forms.iter().find_map(|form| self.wrap(form)) {
            return rows;
        }
        let first = truncate(text, self.first);
        [first, last_columns(text, self.second).trim_start().to_owned()]
    }
}

/// The beginnings of a text that end with a whole clause, longest first.
pub(super) fn leading_clauses(text: &str) -> Vec<String> {
    let mut clauses = Vec::new();
    // The dots in a field path are not clause boundaries.
    for (offset, _) in text.rmatch_indices(['.', ':', ';']) {
        let Some(start) = whole_part(text, offset).filter(|_| text[offset + 1..].starts_with(' '))
        else {
            continue;
        };
        if !is_ordinal_dot(text, offset) && !is_label_colon(text, start.len()) {
            clauses.push(format!("{start}."));
        }
    }
    clauses
}

/// Whether `offset` is the colon of a label, which is meaningless without its value. A label has fewer than three
/// words, as in "Lost requests", follows a semicolon or announces a quotation, or its value is only a number.
fn is_label_colon(text: &str, offset: usize) -> bool {
    let Some(rest) = text[offset..].strip_prefix(": ") else { return false };
    let clause = text[..offset].rsplit(' ').take_while(|word| !word.ends_with(['.', ';']));
    let value = rest.split(' ').next().unwrap_or_default();
    let sentence = text[..offset].rsplit(". ").next().unwrap_or_default();
    clause.count() < 3
        || sentence.contains("; ")
        || QUOTATION_LABELS.iter().any(|label| sentence.ends_with(label))
        || value.starts_with(char::is_numeric) && value.ends_with(['.', ';'])
}

/// Whether `offset` is the dot of a Turkish ordinal, as in "2. dönem". A name such as `n2` or `etcd-1` after the
/// dot begins a new sentence.
fn is_ordinal_dot(text: &str, offset: usize) -> bool {
    let Some(rest) = text[offset..].strip_prefix(". ") else { return false };
    let previous = text[..offset].rsplit(' ').next().unwrap_or_default();
    let next = rest.split(' ').next().unwrap_or_default();
    previous.parse::<u64>().is_ok()
        && next.starts_with(char::is_lowercase)
        && !next.contains(char::is_numeric)
}

/// The text before `offset`, without a parenthesis that is still open there. `None` if the clause goes on after
/// that parenthesis.
fn whole_part(text: &str, offset: usize) -> Option<&str> {
    let start = &text[..offset];
    if start.matches('(').count() <= start.matches(')').count() {
        return Some(start);
    }
    if text[offset..].split_once(')').is_some_and(|(_, rest)| rest.starts_with(' ')) {
        return None;
    }
    Some(start.rsplit_once(" (")?.0)
}

/// Shorter versions of a headline: first its parentheses are dropped, and then its trailing clauses.
fn shorter_forms(text: &str) -> Vec<String> {
    let (mut forms, mut bare) = (Vec::new(), text.to_owned());
    while let Some(open) = bare.rfind(" (")
        && let Some(length) = bare[open..].find(')')
    {
        bare.replace_range(open..=open + length, "");
        forms.push(bare.clone());
    }
    for (offset, _) in bare.rmatch_indices(", ") {
        if CONJUNCTIONS.iter().any(|conjunction| bare[offset..].starts_with(conjunction)) {
            forms.push(format!("{}.", &bare[..offset]));
        }
    }
    forms
}

/// The text, or as many of its first clauses as fit. `None` if not even the first does.
fn drop_clauses(text: &str, width: usize) -> Option<String> {
    if display_width(text) <= width {
        return Some(text.to_owned());
    }
    leading_clauses(text).into_iter().find(|start| display_width(start) <= width)
}

/// The longest end of a text that fits.
fn last_columns(text: &str, width: usize) -> &str {
    let mut ends = text.char_indices().map(|(offset, _)| &text[offset..]);
    ends.find(|end| display_width(end) <= width).unwrap_or_default()
}

fn elide_middle(text: &str, width: usize) -> String {
    let end = last_columns(text, width / 2);
    truncate(text, width - display_width(end)) + end
}

/// Shortens a sentence by dropping whole clauses where possible, and else its middle.
pub(super) fn truncate_at_clause(text: &str, width: usize) -> String {
    drop_clauses(text, width).unwrap_or_else(|| elide_middle(text, width))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headline_never_ends_in_a_label_without_its_value() {
        for (text, expected) in [
            ("Program çıktı; logunun son satırı: bütün faturalar gönderildi", "Program çıktı."),
            ("It exited; the last line of its log is: all invoices were sent", "It exited."),
        ] {
            assert_eq!(leading_clauses(text), [expected]);
        }
        assert!(leading_clauses("logunun son satırı: bütün faturalar gönderildi").is_empty());
    }

    #[test]
    fn long_headline_wraps_or_drops_a_clause_but_keeps_the_end_of_its_sentence() {
        let room = HeadlineRoom { first: 24, second: 30, is_narrow: false };
        for (summary, detail, expected) in [
            ("Lider yok. Yeni podlar düğüm bekliyor.", "Kira boş.", ["Lider yok.", "Kira boş."]),
            (
                "Kiranın sahibi var, ama kira yenilenmiyor.",
                "Oylama yok.",
                ["Kiranın sahibi var, ama", "kira yenilenmiyor."],
            ),
            (
                "Lider yok.",
                "Pod (web-1, web-2, web-3) yerleşemiyor.",
                ["Lider yok.", "Pod yerleşemiyor."],
            ),
            (
                "Lider yok.",
                "Pod yerleşemiyor, çünkü düğümlerde yer kalmadı.",
                ["Lider yok.", "Pod yerleşemiyor."],
            ),
            (
                "etcd-1, 2. dönemde iki adaya oy verdi.",
                "Kira boş.",
                ["etcd-1, 2. dönemde iki", "adaya oy verdi."],
            ),
            (
                "Lider yok.",
                "Komut (command: serve) başlatılamadı.",
                ["Lider yok.", "Komut başlatılamadı."],
            ),
            ("n1 öldü.", "Pod eksik; şu an hazır olan: 5.", ["n1 öldü.", "Pod eksik."]),
            ("Lider var.", "O kazandı; oy verenler: etcd-1, etcd-2.", ["Lider var.", "O kazandı."]),
            (
                "Yok.",
                "Yeni podlar hiçbir düğüme yerleşemiyor.",
                ["Yok. Yeni podlar hiçbir", "düğüme yerleşemiyor."],
            ),
            (
                "Pod yerleşemiyor, çünkü kümedeki düğümlerin hiçbirinde yeterli yer kalmadı.",
                "",
                ["Pod yerleşemiyor.", ""],
            ),
        ] {
            assert_eq!(room.fit(summary, detail), expected);
        }
        let endless = format!("{}yenilenmiyor.", "uzun ".repeat(20));
        for rows in [room.fit(&endless, ""), room.fit("Lider yok.", &endless)] {
            assert!(
                rows[1].ends_with("yenilenmiyor.") && display_width(&rows[1]) <= 30,
                "{rows:?}"
            );
        }
    }
}
