//! English plurals in templates: `pod(s)`, `entr(y|ies)`, `(is|are)`.

/// The grammatical number at a place in a template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Number {
    /// Before the first hole, where parentheses are ordinary text.
    Unknown,
    Singular,
    Plural,
}

impl Number {
    /// The number after a hole with this value. A value that is no number changes nothing, so that
    /// `{count} {kind} object(s)` agrees with the count.
    pub(super) fn after(self, value: &str) -> Number {
        let value = value.trim();
        if value == "1" {
            Number::Singular
        } else if self == Number::Unknown || value.starts_with(|c: char| c.is_ascii_digit()) {
            Number::Plural
        } else {
            self
        }
    }

    /// Appends a piece of a template, with the form for this number in place of each choice.
    pub(super) fn push_agreeing(self, text: &str, out: &mut String) {
        let mut rest = text;
        while let Some((before, after)) = rest.split_once('(') {
            out.push_str(before);
            let chosen =
                after.split_once(')').and_then(|(choice, tail)| Some((self.form(choice)?, tail)));
            let (form, tail) = chosen.unwrap_or(("(", after));
            out.push_str(form);
            rest = tail;
        }
        out.push_str(rest);
    }

    /// The form that the text between two parentheses offers, if it is a choice.
    fn form(self, choice: &str) -> Option<&str> {
        let (one, many) = if choice == "s" { ("", "s") } else { choice.split_once('|')? };
        let is_word = |word: &str| word.bytes().all(|byte| byte.is_ascii_lowercase());
        match self {
            Number::Singular if is_word(one) && is_word(many) => Some(one),
            Number::Plural if is_word(one) && is_word(many) => Some(many),
            Number::Unknown | Number::Singular | Number::Plural => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::texts::fill;

    #[test]
    fn nouns_and_verbs_agree_with_the_nearest_number_before_them() {
        let template = "{a} {kind} entr(y|ies) (is|are) on {b} node(s)";
        let of = |a: &str, b: &str| fill(template, &[("a", a), ("kind", "log"), ("b", b)]);
        assert_eq!(of("1", "0"), "1 log entry is on 0 nodes");
        assert_eq!(of("1,001", "1"), "1,001 log entries are on 1 node");
    }

    #[test]
    fn arguments_and_other_parentheses_stay_as_they_are() {
        let args = [("count", "1"), ("why", "2 node(s) had taint(s)")];
        assert_eq!(
            fill("time(s): {count} (in pod(s)) (a | b) ({why})", &args),
            "time(s): 1 (in pod) (a | b) (2 node(s) had taint(s))"
        );
    }
}
