//! English plurals in templates: `pod(s)`, `entr(y|ies)`, `(is|are)`.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum GrammaticalNumber {
    /// No placeholder has been seen yet, so parentheses are treated as ordinary text.
    Unknown,
    Singular,
    Plural,
}

impl GrammaticalNumber {
    /// Returns the grammatical number to use after a placeholder with this value. A non-numeric value keeps
    /// the number already chosen, so that `{count} {kind} object(s)` agrees with the count.
    pub(super) fn infer_from_value(self, value: &str) -> GrammaticalNumber {
        let value = value.trim();
        if value == "1" {
            GrammaticalNumber::Singular
        } else if self == GrammaticalNumber::Unknown
            || value.starts_with(|c: char| c.is_ascii_digit())
        {
            GrammaticalNumber::Plural
        } else {
            self
        }
    }

    /// Appends `text`, replacing each plural marker with the matching form.
    pub(super) fn push_inflected(self, text: &str, out: &mut String) {
        let mut rest = text;
        while let Some((before, after)) = rest.split_once('(') {
            out.push_str(before);
            let selected = after
                .split_once(')')
                .and_then(|(choice, tail)| Some((self.select_form(choice)?, tail)));
            let (form, tail) = selected.unwrap_or(("(", after));
            out.push_str(form);
            rest = tail;
        }
        out.push_str(rest);
    }

    /// Selects the singular or plural form, if `choice` is a plural marker.
    fn select_form(self, choice: &str) -> Option<&str> {
        let (singular, plural) = if choice == "s" { ("", "s") } else { choice.split_once('|')? };
        let is_word = |word: &str| word.bytes().all(|byte| byte.is_ascii_lowercase());
        match self {
            GrammaticalNumber::Singular if is_word(singular) && is_word(plural) => Some(singular),
            GrammaticalNumber::Plural if is_word(singular) && is_word(plural) => Some(plural),
            GrammaticalNumber::Unknown
            | GrammaticalNumber::Singular
            | GrammaticalNumber::Plural => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::fill_placeholders;

    #[test]
    fn plural_forms_follow_the_preceding_numeric_placeholder() {
        let template = "{a} {kind} entr(y|ies) (is|are) on {b} node(s)";
        let render =
            |a: &str, b: &str| fill_placeholders(template, &[("a", a), ("kind", "log"), ("b", b)]);
        assert_eq!(render("1", "0"), "1 log entry is on 0 nodes");
        assert_eq!(render("1,001", "1"), "1,001 log entries are on 1 node");
    }

    #[test]
    fn pluralization_leaves_argument_values_and_ordinary_parentheses_unchanged() {
        let args = [("count", "1"), ("why", "2 node(s) had taint(s)")];
        assert_eq!(
            fill_placeholders("time(s): {count} (in pod(s)) (a | b) ({why})", &args),
            "time(s): 1 (in pod) (a | b) (2 node(s) had taint(s))"
        );
    }
}
