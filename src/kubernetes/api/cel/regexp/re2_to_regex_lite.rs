//! Translates Go's RE2 syntax to `regex-lite` syntax.
//!
//! The two syntaxes differ in which characters need escaping (`{`, or `-` and `[` in a class), in `\Q…\E`, in
//! octal escapes and in their errors. Group names are dropped because they are not used.
//!
//! Simplified: any long name is accepted as a Unicode script, `(?i)` only folds ASCII case, and the nesting
//! limit is that of `regex-lite`.
//! Source: golang/go:src/regexp/syntax/parse.go.

/// The prefix of Go's regexp syntax errors.
pub(super) const ERROR_PREFIX: &str = "error parsing regexp";

/// The maximum repeat count. Nested counts are multiplied.
const MAX_REPEATS: u32 = 1_000;

const BAD_FLAGS: &str = "invalid or unsupported Perl syntax";
const BAD_NAME: &str = "invalid named capture";
const BAD_RANGE: &str = "invalid character class range";

/// The Perl character classes and their expansions inside brackets.
const PERL_CLASSES: [(&str, &str); 6] = [
    ("\\d", "\\d"),
    ("\\D", "\\D"),
    ("\\s", "\\t\\n\\x0C\\r\\x20"),
    ("\\S", "\\x00-\\x08\\x0B\\x0E-\\x1F!-\\x{10FFFF}"),
    ("\\w", "\\w"),
    ("\\W", "\\W"),
];

/// The names of POSIX classes such as `[[:alpha:]]`.
const POSIX_CLASSES: [&str; 14] = [
    "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
    "space", "upper", "word", "xdigit",
];

/// The first letter of each Unicode general category, and its possible second letters.
const UNICODE_CATEGORIES: [(char, &str); 7] = [
    ('C', "cfnos"),
    ('L', "Clmotu"),
    ('M', "cen"),
    ('N', "dlo"),
    ('P', "cdefios"),
    ('S', "ckmo"),
    ('Z', "lps"),
];

#[derive(Clone, Copy, Default)]
struct GroupState {
    /// The repeat count of the last atom, or `None` if there is no atom yet.
    last_repeats: Option<u32>,
    /// The highest repeat count of any atom in the group.
    max_repeats: u32,
}

struct RegexTranslator<'a> {
    pattern: &'a str,
    rest: &'a str,
    out: String,
    group: GroupState,
    /// The enclosing groups.
    outer: Vec<GroupState>,
    /// The remaining input starting at the previous token, if that token was a repetition operator.
    last_repeat: Option<&'a str>,
    has_unicode_class: bool,
}

/// Returns the `regex-lite` pattern, or `None` if it uses Unicode classes, which are not simulated.
///
/// Errors: a syntax error, with Go's message.
pub(super) fn translate(text: &str) -> Result<Option<String>, String> {
    let mut translator = RegexTranslator {
        pattern: text,
        rest: text,
        out: String::new(),
        group: GroupState::default(),
        outer: Vec::new(),
        last_repeat: None,
        has_unicode_class: false,
    };
    while let Some(ch) = translator.rest.chars().next() {
        translator.parse_next_token(ch)?;
    }
    if !translator.outer.is_empty() {
        return Err(syntax_error("missing closing )", text));
    }
    Ok((!translator.has_unicode_class).then_some(translator.out))
}

fn syntax_error(reason: &str, text: &str) -> String {
    format!("{ERROR_PREFIX}: {reason}: `{text}`")
}

impl<'a> RegexTranslator<'a> {
    fn parse_next_token(&mut self, ch: char) -> Result<(), String> {
        let before = self.last_repeat.take();
        match ch {
            '(' => self.parse_group()?,
            ')' => {
                let outer = self.outer.pop();
                let outer = outer.ok_or_else(|| syntax_error("unexpected )", self.pattern))?;
                let inner = std::mem::replace(&mut self.group, outer);
                self.skip_bytes(1);
                self.push_atom(")", inner.max_repeats.max(1));
            }
            '|' => {
                self.skip_bytes(1);
                self.out.push('|');
                self.group.last_repeats = None;
            }
            '[' => self.parse_bracket_class()?,
            '*' | '+' | '?' => self.parse_repeat(before, 1, None)?,
            '{' => match parse_repeat_count(self.rest) {
                Some((length, min, max)) => self.parse_repeat(before, length, Some((min, max)))?,
                None => self.push_literal(ch),
            },
            '\\' => self.parse_escape()?,
            '^' | '$' | '.' => {
                self.skip_bytes(1);
                self.push_atom(ch.encode_utf8(&mut [0; 4]), 1);
            }
            _ => self.push_literal(ch),
        }
        Ok(())
    }

    fn skip_bytes(&mut self, length: usize) {
        self.rest = &self.rest[length..];
    }

    /// Appends an element that a repetition operator can apply to.
    fn push_atom(&mut self, text: &str, times: u32) {
        self.out.push_str(text);
        self.group.last_repeats = Some(times);
        self.group.max_repeats = self.group.max_repeats.max(times);
    }

    fn push_literal(&mut self, ch: char) {
        self.skip_bytes(ch.len_utf8());
        self.push_atom(&quote_char(ch), 1);
    }

    /// Parses a repetition operator. For `{n,m}`, `counts` holds the minimum and maximum.
    fn parse_repeat(
        &mut self,
        before: Option<&'a str>,
        length: usize,
        counts: Option<(u32, Option<u32>)>,
    ) -> Result<(), String> {
        let start = self.rest;
        let bad_count = |text: &str| Err(syntax_error("invalid repeat count", text));
        let (min, max) = counts.unwrap_or((0, Some(1)));
        if min.max(max.unwrap_or(0)) > MAX_REPEATS || max.is_some_and(|max| max < min) {
            return bad_count(&start[..length]);
        }
        let operator = &start[..length + usize::from(start[length..].starts_with('?'))];
        if let Some(first) = before {
            let both = &first[..first.len() - start.len() + operator.len()];
            return Err(syntax_error("invalid nested repetition operator", both));
        }
        let Some(inner) = self.group.last_repeats else {
            return Err(syntax_error("missing argument to repetition operator", operator));
        };
        let times = inner.saturating_mul(max.unwrap_or(min.max(1)));
        if min.max(max.unwrap_or(0)) >= 2 && times > MAX_REPEATS {
            return bad_count(operator);
        }
        self.skip_bytes(operator.len());
        self.push_atom(operator, times);
        self.last_repeat = Some(start);
        Ok(())
    }

    fn enter_group(&mut self, text: &str) {
        self.out.push_str(text);
        self.outer.push(std::mem::take(&mut self.group));
    }

    /// Parses `(`, `(?i:` or `(?P<name>`.
    fn parse_group(&mut self) -> Result<(), String> {
        let text = self.rest;
        let Some(inner) = text.strip_prefix("(?") else {
            self.skip_bytes(1);
            self.enter_group("(?:");
            return Ok(());
        };
        let named = inner.strip_prefix("P<").or_else(|| inner.strip_prefix('<'));
        let Some(named) = named.filter(|name| !name.is_empty()) else { return self.parse_flags() };
        let end = named.find('>').ok_or_else(|| syntax_error(BAD_NAME, text))?;
        let length = text.len() - named.len() + end + 1;
        let is_word = |byte: u8| byte == b'_' || byte.is_ascii_alphanumeric();
        if end == 0 || !named[..end].bytes().all(is_word) {
            return Err(syntax_error(BAD_NAME, &text[..length]));
        }
        self.skip_bytes(length);
        self.enter_group("(?:");
        Ok(())
    }

    /// Parses inline flags such as `(?i)`, or group flags such as `(?s-i:`.
    fn parse_flags(&mut self) -> Result<(), String> {
        let text = self.rest;
        let (mut enabled, mut disabled) = (String::new(), None::<String>);
        for (index, ch) in text.char_indices().skip(2) {
            match ch {
                'i' | 'm' | 's' | 'U' => disabled.as_mut().unwrap_or(&mut enabled).push(ch),
                '-' if disabled.is_none() => disabled = Some(String::new()),
                ':' | ')' if disabled.as_ref().is_none_or(|flags| !flags.is_empty()) => {
                    let disabled = disabled.unwrap_or_default();
                    // `regex-lite` rejects duplicate flags.
                    let select = |keep: &dyn Fn(char) -> bool| -> String {
                        "imsU".chars().filter(|ch| keep(*ch)).collect()
                    };
                    let enabled = select(&|ch| enabled.contains(ch) && !disabled.contains(ch));
                    let disabled = select(&|ch| disabled.contains(ch));
                    let sign = if disabled.is_empty() { "" } else { "-" };
                    self.skip_bytes(index + 1);
                    if ch == ':' {
                        self.enter_group(&format!("(?{enabled}{sign}{disabled}:"));
                    } else if !enabled.is_empty() || !disabled.is_empty() {
                        self.out.push_str(&format!("(?{enabled}{sign}{disabled})"));
                    }
                    return Ok(());
                }
                _ => return Err(syntax_error(BAD_FLAGS, &text[..index + ch.len_utf8()])),
            }
        }
        Err(syntax_error(BAD_FLAGS, text))
    }

    /// Parses an escape sequence outside of brackets.
    fn parse_escape(&mut self) -> Result<(), String> {
        let text = self.rest;
        if let Some(quoted) = text.strip_prefix("\\Q") {
            let (quoted, rest) = quoted.split_once("\\E").unwrap_or((quoted, ""));
            quoted.chars().for_each(|ch| self.push_atom(&quote_char(ch), 1));
            self.rest = rest;
        } else if ["\\A", "\\b", "\\B", "\\z"].iter().any(|prefix| text.starts_with(prefix)) {
            self.skip_bytes(2);
            self.push_atom(&format!("(?:{})", &text[..2]), 1);
        } else if let Some(class) = self.parse_class_escape()? {
            self.push_atom(&format!("[{class}]"), 1);
        } else {
            let (ch, length) = decode_escape(text)?;
            self.skip_bytes(length);
            self.push_atom(&quote_char(ch), 1);
        }
        Ok(())
    }

    /// Parses a character class escape such as `\d` or `\p{Greek}`, if there is one, and returns the
    /// equivalent text for use inside brackets.
    fn parse_class_escape(&mut self) -> Result<Option<&'static str>, String> {
        let text = self.rest;
        if let Some((_, parts)) = PERL_CLASSES.iter().find(|(prefix, _)| text.starts_with(prefix)) {
            self.skip_bytes(2);
            return Ok(Some(*parts));
        }
        let Some(name) = text.strip_prefix("\\p").or_else(|| text.strip_prefix("\\P")) else {
            return Ok(None);
        };
        let length = if name.starts_with('{') {
            3 + name.find('}').ok_or_else(|| syntax_error(BAD_RANGE, text))?
        } else {
            2 + name.chars().next().map_or(0, char::len_utf8)
        };
        let name = text[2..length].trim_start_matches('{').trim_end_matches('}');
        if !is_unicode_class(name.strip_prefix('^').unwrap_or(name)) {
            return Err(syntax_error(BAD_RANGE, &text[..length]));
        }
        self.skip_bytes(length);
        self.has_unicode_class = true;
        Ok(Some(""))
    }

    /// Parses a class such as `[^a-z]`.
    fn parse_bracket_class(&mut self) -> Result<(), String> {
        let pattern = self.rest;
        let negated = pattern.starts_with("[^");
        self.skip_bytes(1 + usize::from(negated));
        let mut out = String::from(if negated { "[^" } else { "[" });
        // A leading `]` is a literal.
        let mut is_first = true;
        while is_first || !self.rest.starts_with(']') {
            is_first = false;
            out.push_str(&self.parse_class_item(pattern)?);
        }
        self.skip_bytes(1);
        out.push(']');
        self.push_atom(&out, 1);
        Ok(())
    }

    /// Parses one item of a class: `a`, `a-z`, `\d` or `[:alpha:]`.
    fn parse_class_item(&mut self, pattern: &str) -> Result<String, String> {
        let text = self.rest;
        if let Some(end) = text.strip_prefix("[:").and_then(|rest| rest.find(":]")) {
            let name = &text[2..2 + end];
            let class = &text[..end + 4];
            if !POSIX_CLASSES.contains(&name.strip_prefix('^').unwrap_or(name)) {
                return Err(syntax_error(BAD_RANGE, class));
            }
            self.skip_bytes(class.len());
            return Ok(class.to_owned());
        }
        if let Some(class) = self.parse_class_escape()? {
            return Ok(class.to_owned());
        }
        let first = self.parse_class_char(pattern)?;
        if !self.rest.starts_with('-') || self.rest.len() < 2 || self.rest.starts_with("-]") {
            return Ok(quote_char(first));
        }
        self.skip_bytes(1);
        let last = self.parse_class_char(pattern)?;
        if last < first {
            return Err(syntax_error(BAD_RANGE, &text[..text.len() - self.rest.len()]));
        }
        Ok(format!("{}-{}", quote_char(first), quote_char(last)))
    }

    fn parse_class_char(&mut self, pattern: &str) -> Result<char, String> {
        let ch = self.rest.chars().next();
        let ch = ch.ok_or_else(|| syntax_error("missing closing ]", pattern))?;
        let (ch, length) = if ch == '\\' { decode_escape(self.rest)? } else { (ch, ch.len_utf8()) };
        self.skip_bytes(length);
        Ok(ch)
    }
}

/// Escapes a character so that it is a literal in any context.
fn quote_char(ch: char) -> String {
    if ch.is_ascii() && !ch.is_ascii_alphanumeric() {
        format!("\\x{{{:X}}}", u32::from(ch))
    } else {
        ch.to_string()
    }
}

fn is_unicode_class(name: &str) -> bool {
    let mut chars = name.chars();
    let first = chars.next();
    let category = UNICODE_CATEGORIES.iter().find(|(ch, _)| Some(*ch) == first);
    match (chars.next(), chars.next()) {
        (None, _) => category.is_some(),
        (Some(second), None) => category.is_some_and(|(_, others)| others.contains(second)),
        _ => first.is_some_and(|ch| ch.is_ascii_uppercase()),
    }
}

/// Parses `{2,3}` into its length, minimum and maximum. Returns `None` if it is literal text.
fn parse_repeat_count(text: &str) -> Option<(usize, u32, Option<u32>)> {
    let end = text.find('}')?;
    let number = |digits: &str| {
        let is_canonical = digits == "0" || !digits.starts_with('0');
        let is_number = !digits.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit());
        (is_number && is_canonical).then(|| digits.parse().unwrap_or(u32::MAX))
    };
    let (min, max) = match text[1..end].split_once(',') {
        None => (number(&text[1..end])?, Some(number(&text[1..end])?)),
        Some((min, "")) => (number(min)?, None),
        Some((min, max)) => (number(min)?, Some(number(max)?)),
    };
    Some((end + 1, min, max))
}

/// Returns the escaped character and the length of the escape sequence.
fn decode_escape(text: &str) -> Result<(char, usize), String> {
    let Some(ch) = text.chars().nth(1) else {
        return Err(syntax_error("trailing backslash at end of expression", ""));
    };
    let invalid = |end: usize| {
        let end = text.char_indices().map(|(index, _)| index).find(|index| *index >= end);
        Err(syntax_error("invalid escape sequence", &text[..end.unwrap_or(text.len())]))
    };
    let decode = |digits: &str, base: u32| {
        let number = u32::from_str_radix(digits, base).ok().filter(|code| *code <= 0x0010_FFFF);
        // Surrogates never match, so substitute the replacement character.
        number.map(|code| char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER))
    };
    let decoded = match ch {
        '0'..='7' => {
            let is_octal = |byte: &u8| (b'0'..=b'7').contains(byte);
            let count = text.bytes().skip(1).take(3).take_while(is_octal).count();
            // Do not parse `\1` as an octal escape, because that is the syntax of a backreference.
            let found = decode(&text[1..=count], 8).filter(|_| ch == '0' || count > 1);
            return found.map_or_else(|| invalid(2), |ch| Ok((ch, 1 + count)));
        }
        'x' if text[2..].starts_with('{') => {
            let end = text.find('}').unwrap_or(text.len());
            let digits = &text[3..end];
            let is_hex = digits.bytes().all(|byte| byte.is_ascii_hexdigit()) && end < text.len();
            let found = decode(digits, 16).filter(|_| is_hex);
            return found.map_or_else(|| invalid(end + 1), |ch| Ok((ch, end + 1)));
        }
        'x' => {
            let digits =
                text.get(2..4).filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()));
            let found = digits.and_then(|digits| decode(digits, 16));
            return found.map_or_else(|| invalid(4), |ch| Ok((ch, 4)));
        }
        'a' => '\u{7}',
        'f' => '\u{C}',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'v' => '\u{B}',
        _ if ch.is_ascii() && !ch.is_ascii_alphanumeric() => ch,
        _ => return invalid(1 + ch.len_utf8()),
    };
    Ok((decoded, 2))
}
