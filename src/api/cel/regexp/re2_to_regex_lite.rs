//! Translates Go's RE2 syntax to `regex-lite` syntax.
//!
//! Both speak nearly one language. They differ in what needs a `\` (`{`, or `-` and `[` in a set), in
//! `\Q…\E`, in octal numbers, and in what is an error. Groups lose their names: nobody asks for them.
//!
//! Simplified: any long name counts as a script of Unicode; with `(?i)` only letters of ASCII have two
//! forms; how deep groups may lie in one another is up to the crate.
//! Source: golang/go:src/regexp/syntax/parse.go.

/// Begins what Go says of a pattern that it cannot read.
pub(super) const FAILED: &str = "error parsing regexp";

/// A part may be repeated so often, together with what repeats the part that it belongs to.
const REPEATS_MAX: u32 = 1_000;

const BAD_FLAGS: &str = "invalid or unsupported Perl syntax";
const BAD_NAME: &str = "invalid named capture";
const BAD_RANGE: &str = "invalid character class range";

/// Classes that are one letter behind a `\`, as parts of a set.
const CLASSES: [(&str, &str); 6] = [
    ("\\d", "\\d"),
    ("\\D", "\\D"),
    ("\\s", "\\t\\n\\x0C\\r\\x20"),
    ("\\S", "\\x00-\\x08\\x0B\\x0E-\\x1F!-\\x{10FFFF}"),
    ("\\w", "\\w"),
    ("\\W", "\\W"),
];

/// Classes that a set can name: `[[:alpha:]]`.
const NAMED: [&str; 14] = [
    "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
    "space", "upper", "word", "xdigit",
];

/// Kinds of letters in Unicode: the first letter of their name, and those that can follow.
const KINDS: [(char, &str); 7] = [
    ('C', "cfnos"),
    ('L', "Clmotu"),
    ('M', "cen"),
    ('N', "dlo"),
    ('P', "cdefios"),
    ('S', "ckmo"),
    ('Z', "lps"),
];

/// A group while it is read.
#[derive(Clone, Copy, Default)]
struct Group {
    /// How often the last thing in it is repeated; none when there is none.
    last: Option<u32>,
    /// The same for that which is repeated most.
    most: u32,
}

struct Reader<'a> {
    whole: &'a str,
    /// What is still to be read.
    rest: &'a str,
    out: String,
    group: Group,
    /// The groups around it.
    around: Vec<Group>,
    /// The text from the sign of repetition on that stands right before `rest`.
    repeated: Option<&'a str>,
    /// Whether it has classes of Unicode.
    is_beyond: bool,
}

/// The pattern for the crate; none when it has classes of Unicode, which are not simulated.
///
/// Errors: in Go's words.
pub(super) fn translated(text: &str) -> Result<Option<String>, String> {
    let mut reader = Reader {
        whole: text,
        rest: text,
        out: String::new(),
        group: Group::default(),
        around: Vec::new(),
        repeated: None,
        is_beyond: false,
    };
    while let Some(letter) = reader.rest.chars().next() {
        reader.step(letter)?;
    }
    if !reader.around.is_empty() {
        return Err(failed("missing closing )", text));
    }
    Ok((!reader.is_beyond).then_some(reader.out))
}

fn failed(why: &str, text: &str) -> String {
    format!("{FAILED}: {why}: `{text}`")
}

impl<'a> Reader<'a> {
    fn step(&mut self, letter: char) -> Result<(), String> {
        let before = self.repeated.take();
        match letter {
            '(' => self.open()?,
            ')' => {
                let around = self.around.pop();
                let around = around.ok_or_else(|| failed("unexpected )", self.whole))?;
                let inner = std::mem::replace(&mut self.group, around);
                self.skip(1);
                self.add(")", inner.most.max(1));
            }
            '|' => {
                self.skip(1);
                self.out.push('|');
                self.group.last = None;
            }
            '[' => self.set()?,
            '*' | '+' | '?' => self.repeat(before, 1, None)?,
            '{' => match counted(self.rest) {
                Some((length, least, most)) => self.repeat(before, length, Some((least, most)))?,
                None => self.letter(letter),
            },
            '\\' => self.escape()?,
            '^' | '$' | '.' => {
                self.skip(1);
                self.add(letter.encode_utf8(&mut [0; 4]), 1);
            }
            _ => self.letter(letter),
        }
        Ok(())
    }

    fn skip(&mut self, length: usize) {
        self.rest = &self.rest[length..];
    }

    /// Something that can be repeated.
    fn add(&mut self, text: &str, times: u32) {
        self.out.push_str(text);
        self.group.last = Some(times);
        self.group.most = self.group.most.max(times);
    }

    /// A letter that stands for itself.
    fn letter(&mut self, letter: char) {
        self.skip(letter.len_utf8());
        self.add(&spelled(letter), 1);
    }

    /// `counts`: the least and the most, if the sign says them.
    fn repeat(
        &mut self,
        before: Option<&'a str>,
        length: usize,
        counts: Option<(u32, Option<u32>)>,
    ) -> Result<(), String> {
        let start = self.rest;
        let too_often = |text: &str| Err(failed("invalid repeat count", text));
        let (least, most) = counts.unwrap_or((0, Some(1)));
        if least.max(most.unwrap_or(0)) > REPEATS_MAX || most.is_some_and(|most| most < least) {
            return too_often(&start[..length]);
        }
        let own = &start[..length + usize::from(start[length..].starts_with('?'))];
        if let Some(first) = before {
            let both = &first[..first.len() - start.len() + own.len()];
            return Err(failed("invalid nested repetition operator", both));
        }
        let Some(inner) = self.group.last else {
            return Err(failed("missing argument to repetition operator", own));
        };
        let times = inner.saturating_mul(most.unwrap_or(least.max(1)));
        if least.max(most.unwrap_or(0)) >= 2 && times > REPEATS_MAX {
            return too_often(own);
        }
        self.skip(own.len());
        self.add(own, times);
        self.repeated = Some(start);
        Ok(())
    }

    fn enter(&mut self, text: &str) {
        self.out.push_str(text);
        self.around.push(std::mem::take(&mut self.group));
    }

    /// `(`, `(?i:`, `(?P<name>`.
    fn open(&mut self) -> Result<(), String> {
        let text = self.rest;
        let Some(inner) = text.strip_prefix("(?") else {
            self.skip(1);
            self.enter("(?:");
            return Ok(());
        };
        let named = inner.strip_prefix("P<").or_else(|| inner.strip_prefix('<'));
        let Some(named) = named.filter(|own| !own.is_empty()) else { return self.flags() };
        let end = named.find('>').ok_or_else(|| failed(BAD_NAME, text))?;
        let length = text.len() - named.len() + end + 1;
        let fits = |own: u8| own == b'_' || own.is_ascii_alphanumeric();
        if end == 0 || !named[..end].bytes().all(fits) {
            return Err(failed(BAD_NAME, &text[..length]));
        }
        self.skip(length);
        self.enter("(?:");
        Ok(())
    }

    /// `(?i)`, `(?s-i:`: from here on, or for a group.
    fn flags(&mut self) -> Result<(), String> {
        let text = self.rest;
        let (mut on, mut off) = (String::new(), None::<String>);
        for (place, letter) in text.char_indices().skip(2) {
            match letter {
                'i' | 'm' | 's' | 'U' => off.as_mut().unwrap_or(&mut on).push(letter),
                '-' if off.is_none() => off = Some(String::new()),
                ':' | ')' if off.as_ref().is_none_or(|own| !own.is_empty()) => {
                    let off = off.unwrap_or_default();
                    // The crate wants each only once.
                    let all = |wanted: &dyn Fn(char) -> bool| -> String {
                        "imsU".chars().filter(|own| wanted(*own)).collect()
                    };
                    let on = all(&|own| on.contains(own) && !off.contains(own));
                    let off = all(&|own| off.contains(own));
                    let sign = if off.is_empty() { "" } else { "-" };
                    self.skip(place + 1);
                    if letter == ':' {
                        self.enter(&format!("(?{on}{sign}{off}:"));
                    } else if !on.is_empty() || !off.is_empty() {
                        self.out.push_str(&format!("(?{on}{sign}{off})"));
                    }
                    return Ok(());
                }
                _ => return Err(failed(BAD_FLAGS, &text[..place + letter.len_utf8()])),
            }
        }
        Err(failed(BAD_FLAGS, text))
    }

    /// What begins with a `\` outside of sets.
    fn escape(&mut self) -> Result<(), String> {
        let text = self.rest;
        if let Some(quoted) = text.strip_prefix("\\Q") {
            let (quoted, rest) = quoted.split_once("\\E").unwrap_or((quoted, ""));
            quoted.chars().for_each(|own| self.add(&spelled(own), 1));
            self.rest = rest;
        } else if ["\\A", "\\b", "\\B", "\\z"].iter().any(|own| text.starts_with(own)) {
            self.skip(2);
            self.add(&format!("(?:{})", &text[..2]), 1);
        } else if let Some(class) = self.class()? {
            self.add(&format!("[{class}]"), 1);
        } else {
            let (letter, length) = escaped(text)?;
            self.skip(length);
            self.add(&spelled(letter), 1);
        }
        Ok(())
    }

    /// `\d` or `\p{Greek}` as a part of a set; none when something else comes.
    fn class(&mut self) -> Result<Option<&'static str>, String> {
        let text = self.rest;
        if let Some((_, parts)) = CLASSES.iter().find(|(own, _)| text.starts_with(own)) {
            self.skip(2);
            return Ok(Some(*parts));
        }
        let Some(name) = text.strip_prefix("\\p").or_else(|| text.strip_prefix("\\P")) else {
            return Ok(None);
        };
        let length = if name.starts_with('{') {
            3 + name.find('}').ok_or_else(|| failed(BAD_RANGE, text))?
        } else {
            2 + name.chars().next().map_or(0, char::len_utf8)
        };
        let name = text[2..length].trim_start_matches('{').trim_end_matches('}');
        if !is_kind(name.strip_prefix('^').unwrap_or(name)) {
            return Err(failed(BAD_RANGE, &text[..length]));
        }
        self.skip(length);
        self.is_beyond = true;
        Ok(Some(""))
    }

    /// `[^a-z]`.
    fn set(&mut self) -> Result<(), String> {
        let whole = self.rest;
        let is_turned = whole.starts_with("[^");
        self.skip(1 + usize::from(is_turned));
        let mut out = String::from(if is_turned { "[^" } else { "[" });
        // A `]` right at the beginning is one of the letters.
        let mut is_first = true;
        while is_first || !self.rest.starts_with(']') {
            is_first = false;
            out.push_str(&self.part(whole)?);
        }
        self.skip(1);
        out.push(']');
        self.add(&out, 1);
        Ok(())
    }

    /// One part of a set: `a`, `a-z`, `\d`, `[:alpha:]`.
    fn part(&mut self, whole: &str) -> Result<String, String> {
        let text = self.rest;
        if let Some(end) = text.strip_prefix("[:").and_then(|own| own.find(":]")) {
            let name = &text[2..2 + end];
            let own = &text[..end + 4];
            if !NAMED.contains(&name.strip_prefix('^').unwrap_or(name)) {
                return Err(failed(BAD_RANGE, own));
            }
            self.skip(own.len());
            return Ok(own.to_owned());
        }
        if let Some(class) = self.class()? {
            return Ok(class.to_owned());
        }
        let first = self.member(whole)?;
        if !self.rest.starts_with('-') || self.rest.len() < 2 || self.rest.starts_with("-]") {
            return Ok(spelled(first));
        }
        self.skip(1);
        let last = self.member(whole)?;
        if last < first {
            return Err(failed(BAD_RANGE, &text[..text.len() - self.rest.len()]));
        }
        Ok(format!("{}-{}", spelled(first), spelled(last)))
    }

    fn member(&mut self, whole: &str) -> Result<char, String> {
        let letter = self.rest.chars().next();
        let letter = letter.ok_or_else(|| failed("missing closing ]", whole))?;
        let (letter, length) =
            if letter == '\\' { escaped(self.rest)? } else { (letter, letter.len_utf8()) };
        self.skip(length);
        Ok(letter)
    }
}

/// A letter that means nothing but itself, wherever it stands.
fn spelled(letter: char) -> String {
    if letter.is_ascii() && !letter.is_ascii_alphanumeric() {
        format!("\\x{{{:X}}}", u32::from(letter))
    } else {
        letter.to_string()
    }
}

/// Whether Unicode has letters of this kind.
fn is_kind(name: &str) -> bool {
    let mut letters = name.chars();
    let first = letters.next();
    let known = KINDS.iter().find(|(own, _)| Some(*own) == first);
    match (letters.next(), letters.next()) {
        (None, _) => known.is_some(),
        (Some(second), None) => known.is_some_and(|(_, others)| others.contains(second)),
        _ => first.is_some_and(|own| own.is_ascii_uppercase()),
    }
}

/// `{2,3}`: its length, the least and the most; none when it is only text.
fn counted(text: &str) -> Option<(usize, u32, Option<u32>)> {
    let end = text.find('}')?;
    let number = |own: &str| {
        let is_plain = own == "0" || !own.starts_with('0');
        let is_number = !own.is_empty() && own.bytes().all(|digit| digit.is_ascii_digit());
        (is_number && is_plain).then(|| own.parse().unwrap_or(u32::MAX))
    };
    let (least, most) = match text[1..end].split_once(',') {
        None => (number(&text[1..end])?, Some(number(&text[1..end])?)),
        Some((least, "")) => (number(least)?, None),
        Some((least, most)) => (number(least)?, Some(number(most)?)),
    };
    Some((end + 1, least, most))
}

/// The letter that an escape stands for, and how long the escape is.
fn escaped(text: &str) -> Result<(char, usize), String> {
    let Some(letter) = text.chars().nth(1) else {
        return Err(failed("trailing backslash at end of expression", ""));
    };
    let wrong = |end: usize| {
        let end = text.char_indices().map(|(place, _)| place).find(|place| *place >= end);
        Err(failed("invalid escape sequence", &text[..end.unwrap_or(text.len())]))
    };
    let read = |digits: &str, base: u32| {
        let number = u32::from_str_radix(digits, base).ok().filter(|own| *own <= 0x0010_FFFF);
        // Halves of letters fit nothing, and neither does this.
        number.map(|own| char::from_u32(own).unwrap_or(char::REPLACEMENT_CHARACTER))
    };
    let plain = match letter {
        '0'..='7' => {
            let is_octal = |own: &u8| (b'0'..=b'7').contains(own);
            let count = text.bytes().skip(1).take(3).take_while(is_octal).count();
            // `\1` would be what a group has found.
            let found = read(&text[1..=count], 8).filter(|_| letter == '0' || count > 1);
            return found.map_or_else(|| wrong(2), |own| Ok((own, 1 + count)));
        }
        'x' if text[2..].starts_with('{') => {
            let end = text.find('}').unwrap_or(text.len());
            let digits = &text[3..end];
            let is_hex = digits.bytes().all(|own| own.is_ascii_hexdigit()) && end < text.len();
            let found = read(digits, 16).filter(|_| is_hex);
            return found.map_or_else(|| wrong(end + 1), |own| Ok((own, end + 1)));
        }
        'x' => {
            let digits = text.get(2..4).filter(|own| own.bytes().all(|it| it.is_ascii_hexdigit()));
            let found = digits.and_then(|own| read(own, 16));
            return found.map_or_else(|| wrong(4), |own| Ok((own, 4)));
        }
        'a' => '\u{7}',
        'f' => '\u{C}',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'v' => '\u{B}',
        _ if letter.is_ascii() && !letter.is_ascii_alphanumeric() => letter,
        _ => return wrong(1 + letter.len_utf8()),
    };
    Ok((plain, 2))
}
