//! `sed`: the commands `s`, `p`, `d` and `q`, with addresses.

use regex_lite::Regex;

use super::support::*;

#[derive(Clone)]
enum Address {
    Line(u64),
    Last,
    Match(Regex),
    /// The address `+N`, which ends a range N lines after its start.
    Following(u64),
}

#[derive(Clone)]
enum Action {
    Print,
    Delete,
    Quit,
    Substitute(Substitution),
}

#[derive(Clone)]
struct Substitution {
    regex: Regex,
    replacement: String,
    flags: String,
}

#[derive(Clone)]
struct Rule {
    from: Option<Address>,
    to: Option<Address>,
    is_negated: bool,
    action: Action,
    /// The line at which the current range began.
    range_start: Option<u64>,
}

#[derive(Clone, Default)]
struct Editor {
    rules: Vec<Rule>,
    is_quiet: bool,
    line_number: u64,
    /// The current line, which is buffered until it is known whether it is the last line (address `$`).
    held: Option<String>,
    output: String,
    lacks_newline: bool,
    has_quit: bool,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut options =
        Options::parse(cx, args, "n|quiet|silent e|expression= E|r|regexp-extended i|in-place? u")?;
    let script = if options.has("e") { options.values("e").join("\n") } else { options.shift()? };
    let rules =
        Parser { rest: &script, is_extended: options.has("E"), last_pattern: String::new() }
            .rules(cx)?;
    let needs_last = rules.iter().any(|rule| matches!(rule.from, Some(Address::Last)));
    let initial = Editor { rules, is_quiet: options.has("n"), ..Editor::default() };
    let (mut editor, mut name) = (initial.clone(), String::new());
    if options.has("i") {
        options.required()?;
    }
    filter(options.operands.clone(), Unit::Line, move |cx, item| {
        match (item, options.value("i")) {
            (Item::Open(opened), _) => name = opened.to_owned(),
            (Item::Data(line), _) => {
                editor.run(false)?;
                editor.held = Some(
                    str::from_utf8(line).map_err(|_| cx.unsupported("(binary input)"))?.to_owned(),
                );
                cx.charge(
                    line.len()
                        .saturating_mul(editor.rules.len())
                        .min(crate::limits::MAX_BUFFER_BYTES),
                );
                if !needs_last {
                    editor.run(false)?;
                }
            }
            (Item::Close, Some(suffix)) => {
                editor.run(true)?;
                let output = std::mem::replace(&mut editor, initial.clone()).output;
                replace_file(cx, &name, suffix, &output)
                    .map_err(|error| file_error(cx, "edit", &name, error))?;
            }
            (Item::Close, None) => {}
            (Item::Finish(_), _) => editor.run(true)?,
        }
        if !options.has("i") {
            cx.print(std::mem::take(&mut editor.output));
        }
        Ok(if editor.has_quit { Flow::SkipFile } else { Flow::More })
    })
}

/// Replaces a file for `-i` by renaming a temporary file over it. As in real `sed`, this needs a writable
/// directory and fails on a mount point.
fn replace_file(
    cx: &mut Context,
    name: &str,
    backup_suffix: &str,
    text: &str,
) -> Result<(), FileError> {
    let (path, mode) = (cx.absolute(name), stat(cx, name)?.mode);
    let temporary = format!("{path}.sed-temporary");
    write_file(cx, &temporary, text.as_bytes(), false)?;
    cx.files.set_mode(&temporary, mode)?;
    let backup = cx.files.rename(&path, &cx.absolute(&format!("{path}{backup_suffix}")));
    backup
        .and_then(|()| cx.files.rename(&temporary, &path))
        .or_else(|error| cx.files.remove(&temporary).and(Err(error)))
}

impl Editor {
    /// Runs the script on the buffered line.
    fn run(&mut self, is_last: bool) -> Result<(), Stop> {
        let Some(mut line) = self.held.take().filter(|_| !self.has_quit) else { return Ok(()) };
        let end = line.split_off(without_newline(line.as_bytes()).len());
        self.line_number += 1;
        let mut emit = |line: &str, end: &str| {
            self.output.extend([if self.lacks_newline { "\n" } else { "" }, line, end]);
            self.lacks_newline = end.is_empty();
            check_memory(self.output.len())
        };
        for rule in &mut self.rules {
            if self.has_quit || rule.selects(&line, self.line_number, is_last) == rule.is_negated {
                continue;
            }
            match &rule.action {
                Action::Print => emit(&line, "\n")?,
                Action::Delete => return Ok(()),
                Action::Quit => self.has_quit = true,
                Action::Substitute(substitution) => {
                    if substitution.apply(&mut line)? && substitution.flags.contains('p') {
                        emit(&line, &end)?;
                    }
                }
            }
        }
        if self.is_quiet { Ok(()) } else { emit(&line, &end) }
    }
}

impl Rule {
    fn selects(&mut self, line: &str, number: u64, is_last: bool) -> bool {
        let starts = match &self.from {
            None => true,
            // The range `0,/re/` begins before line 1, so a match on line 1 already ends it.
            Some(Address::Line(0)) if number == 1 => self.range_start.replace(0).is_none(),
            Some(Address::Line(first) | Address::Following(first)) => number == *first,
            Some(Address::Last) => is_last,
            Some(Address::Match(regex)) => regex.is_match(line),
        };
        let Some(start) = self.range_start.or(starts.then_some(number)) else { return false };
        let last = match &self.to {
            None => start,
            Some(Address::Line(last)) => start.max(*last),
            Some(Address::Following(count)) => start.saturating_add(*count),
            Some(Address::Match(regex)) if number > start && regex.is_match(line) => number,
            Some(Address::Match(_) | Address::Last) => u64::MAX,
        };
        self.range_start = (number < last).then_some(start);
        number <= last
    }
}

impl Substitution {
    /// Applies the substitution to the line. Returns whether anything was replaced.
    fn apply(&self, line: &mut String) -> Result<bool, Stop> {
        let first: u16 = self.flags.trim_matches(char::is_alphabetic).parse().unwrap_or(1);
        let count = if self.flags.contains('g') { usize::MAX } else { 1 };
        let (mut result, mut end) = (String::new(), None);
        for captures in
            self.regex.captures_iter(line).skip(first.saturating_sub(1).into()).take(count)
        {
            let Some(whole) = captures.get(0) else { continue };
            result += &line[end.replace(whole.end()).unwrap_or(0)..whole.start()];
            let mut chars = self.replacement.chars();
            while let Some(ch) = chars.next() {
                match (ch, if ch == '\\' { chars.next() } else { None }) {
                    ('&', _) => result += whole.as_str(),
                    (_, Some(digit @ '0'..='9')) => result.extend(
                        captures.get(digit as usize - '0' as usize).map(|group| group.as_str()),
                    ),
                    (_, next) => result.push(next.map_or(ch, escaped)),
                }
                check_memory(result.len())?;
            }
        }
        line.replace_range(..end.unwrap_or(0), &result);
        Ok(end.is_some())
    }
}

struct Parser<'s> {
    rest: &'s str,
    is_extended: bool,
    /// The previous regular expression, which an empty pattern (`//`) reuses.
    last_pattern: String,
}

impl<'s> Parser<'s> {
    fn rules(mut self, cx: &Context) -> Result<Vec<Rule>, Stop> {
        let mut rules = Vec::new();
        loop {
            self.take_any(" \t\n;");
            let source = self.rest;
            if source.is_empty() {
                return Ok(rules);
            }
            let from = self.address(cx)?;
            let to = if self.take_any(", ").contains(',') { self.address(cx)? } else { None };
            let is_negated = self.take_any("! ").contains('!');
            let action = match self.next().ok_or_else(|| failure("missing command"))? {
                'p' => Action::Print,
                'd' => Action::Delete,
                'q' => Action::Quit,
                's' => Action::Substitute(self.substitution(cx)?),
                _ => return Err(cx.unsupported(source)),
            };
            if !self.take_any(" \t\n;").contains(['\n', ';']) && !self.rest.is_empty() {
                return Err(cx.unsupported(source));
            }
            rules.push(Rule { from, to, is_negated, action, range_start: None });
        }
    }

    fn next(&mut self) -> Option<char> {
        self.rest.chars().next().inspect(|ch| self.rest = &self.rest[ch.len_utf8()..])
    }

    fn take_any(&mut self, set: &str) -> &'s str {
        let taken;
        (taken, self.rest) =
            self.rest.split_at(self.rest.find(|ch| !set.contains(ch)).unwrap_or(self.rest.len()));
        taken
    }

    fn address(&mut self, cx: &Context) -> Result<Option<Address>, Stop> {
        if self.rest.starts_with('/') {
            self.next();
            let (pattern, flags) = (self.delimited('/', true)?, self.take_any("I"));
            return Ok(Some(Address::Match(self.regex(cx, pattern, flags)?)));
        }
        let text = self.take_any("0123456789+$");
        Ok(Some(match (text, text.parse()) {
            ("", _) => return Ok(None),
            ("$", _) => Address::Last,
            (_, Ok(count)) if text.starts_with('+') => Address::Following(count),
            (_, number) => Address::Line(number.map_err(|_| cx.unsupported(text))?),
        }))
    }

    fn substitution(&mut self, cx: &Context) -> Result<Substitution, Stop> {
        let delimiter = self.next().unwrap_or('/');
        let (pattern, replacement) =
            (self.delimited(delimiter, true)?, self.delimited(delimiter, false)?);
        let escapes = replacement.replace("\\\\", "");
        if escapes.split('\\').skip(1).any(|rest| rest.starts_with(['U', 'u', 'L', 'l', 'x'])) {
            return Err(cx.unsupported(replacement));
        }
        let flags = self.take_any("gpiI0123456789");
        Ok(Substitution {
            regex: self.regex(cx, pattern, flags)?,
            replacement,
            flags: flags.to_owned(),
        })
    }

    fn regex(&mut self, cx: &Context, pattern: String, flags: &str) -> Result<Regex, Stop> {
        if !pattern.is_empty() {
            self.last_pattern = posix_regex::translate(cx, &pattern, self.is_extended)?;
        } else if self.last_pattern.is_empty() {
            return Err(failure("no previous regexp"));
        }
        posix_regex::compile(cx, &self.last_pattern, flags.contains(['i', 'I']))
    }

    fn delimited(&mut self, delimiter: char, is_pattern: bool) -> Result<String, Stop> {
        let mut text = String::new();
        loop {
            match self.next().ok_or_else(|| failure(format!("unmatched '{delimiter}'")))? {
                ch if ch == delimiter => return Ok(text),
                '\\' if self.rest.starts_with(delimiter) => text.extend(self.next()),
                '\\' => text.extend(['\\'].into_iter().chain(self.next())),
                '[' if is_pattern => {
                    let after = posix_regex::translate_bracket(self.rest, &mut String::new());
                    text.extend(["[", &self.rest[..self.rest.len() - after.len()]]);
                    self.rest = after;
                }
                ch => text.push(ch),
            }
        }
    }
}
