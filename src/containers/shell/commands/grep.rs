//! `grep`: prints the lines that match a pattern. Simplified: `--color` adds no color.

use std::collections::VecDeque;

use regex_lite::Regex;

use super::support::*;

const SPEC: &str = "e|regexp= f|file= E|extended-regexp F|fixed-strings i|ignore-case v|invert-match \
    w|word-regexp x|line-regexp c|count l|files-with-matches L|files-without-match \
    o|only-matching q|quiet|silent s|no-messages n|line-number h|no-filename H|with-filename \
    m|max-count= r|R|recursive A|after-context= B|before-context= C|context|#= a|text \
    color|colour? line-buffered";

#[derive(Clone)]
struct Grep {
    options: Options,
    regex: Regex,
    shows_names: bool,
    before: u64,
    after: u64,
    max_count: u64,
    is_success: bool,
    has_printed: bool,
    file: FileState,
}

#[derive(Clone, Default)]
struct FileState {
    name: String,
    line_number: u64,
    count: u64,
    /// The number of the last line to print as context after a match (`-A`).
    print_until: u64,
    last_printed: Option<u64>,
    /// The most recent lines, which are printed as context if a match follows (`-B`).
    recent: VecDeque<(u64, Vec<u8>)>,
    recent_bytes: usize,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut options = Options::parse(cx, args, SPEC)?;
    let regex = build_regex(cx, &mut options)?;
    let mut names = options.operands.clone();
    let mut has_several = names.len() > 1;
    if options.has("r") {
        names.extend(names.is_empty().then(|| ".".to_owned()));
        has_several |= is_directory(cx, &names[0]);
        names = walk(cx, &names)?;
    }
    let reads_stdin = names.is_empty();
    names.retain(|name| !is_directory(cx, name) || (is_gnu(cx) && !options.has("r")));
    let name_count = names.len();
    if options.has("s") {
        names.retain(|name| {
            name == "-"
                || matches!(cx.files.read(&cx.absolute(name)), Ok(_) | Err(FileError::Unknown))
        });
    }
    let silent_code = if names.len() < name_count { 2 } else { 0 };
    if names.is_empty() && !reads_stdin {
        return Ok(Step::Exit(silent_code.max(1)));
    }
    let context = options.count("C")?.unwrap_or(0);
    let mut grep = Grep {
        regex,
        shows_names: options.has("H") || (has_several && !options.has("h")),
        before: options.count("B")?.unwrap_or(context),
        after: options.count("A")?.unwrap_or(context),
        max_count: options.count("m")?.unwrap_or(u64::MAX),
        is_success: false,
        has_printed: false,
        file: FileState::default(),
        options,
    };
    filter(names, Unit::Line, move |cx, item| {
        match item {
            Item::Open(name) => {
                grep.file.name = if name == "-" { "(standard input)" } else { name }.to_owned()
            }
            Item::Data(line) => return grep.on_line(cx, without_newline(line)),
            Item::Close => grep.on_close(cx),
            Item::Finish(code) => {
                return Ok(Flow::Leave(Step::Exit(
                    code.max(silent_code).max((!grep.is_success).into()),
                )));
            }
        }
        Ok(Flow::More)
    })
}

fn build_regex(cx: &mut Context, options: &mut Options) -> Result<Regex, Stop> {
    let mut patterns: Vec<_> = options.values("e").into_iter().map(str::to_owned).collect();
    for name in options.values("f") {
        patterns.extend(read_text(cx, name)?.lines().map(str::to_owned));
    }
    if patterns.is_empty() && !options.has("f") {
        patterns.push(options.shift().map_err(|_| Stop::Failed(2, "missing pattern".into()))?);
    }
    let is_extended = options.has("E") || cx.name() == "egrep";
    let alternatives = patterns.iter().flat_map(|text| text.split('\n')).map(|text| {
        if options.has("F") {
            Ok(regex_lite::escape(text))
        } else {
            posix_regex::translate(cx, text, is_extended)
        }
    });
    let pattern = match alternatives.collect::<Result<Vec<_>, _>>()?.join("|") {
        _ if patterns.is_empty() => r"\b\B".to_owned(),
        any if options.has("x") => format!("^(?:{any})$"),
        any if options.has("w") => format!(r"\b{{start-half}}(?:{any})\b{{end-half}}"),
        any => any,
    };
    posix_regex::compile(cx, &pattern, options.has("i"))
}

impl Grep {
    fn on_line(&mut self, cx: &mut Context, line: &[u8]) -> Result<Flow, Stop> {
        self.file.line_number += 1;
        let (number, text) = (self.file.line_number, String::from_utf8_lossy(line));
        let is_match =
            self.file.count < self.max_count && self.regex.is_match(&text) != self.options.has("v");
        self.file.count += u64::from(is_match);
        if is_match && self.options.has("q") {
            return exit(true).map(Flow::Leave);
        }
        if is_match && (self.options.has("l") || self.options.has("L")) {
            return Ok(Flow::SkipFile);
        }
        if is_match && !self.options.has("c") {
            self.print_match(cx, line, &text);
        } else if number <= self.file.print_until {
            self.print(cx, number, '-', line);
        } else if self.before > 0 {
            let FileState { recent, recent_bytes, .. } = &mut self.file;
            recent.push_back((number, line.to_vec()));
            *recent_bytes += line.len();
            if recent.len() > to_usize(self.before) {
                *recent_bytes -= recent.pop_front().map_or(0, |(_, line)| line.len());
            }
            check_memory(*recent_bytes + 32 * recent.len())?;
        }
        let is_done = self.file.count >= self.max_count && number >= self.file.print_until;
        Ok(if is_done { Flow::SkipFile } else { Flow::More })
    }

    fn print_match(&mut self, cx: &mut Context, line: &[u8], text: &str) {
        let number = self.file.line_number;
        if self.options.has("o") {
            let parts: Vec<_> =
                self.regex.find_iter(text).filter(|part| !part.is_empty()).collect();
            return parts
                .iter()
                .for_each(|part| self.print(cx, number, ':', part.as_str().as_bytes()));
        }
        for (number, line) in std::mem::take(&mut self.file.recent) {
            self.print(cx, number, '-', &line);
        }
        self.print(cx, number, ':', line);
        (self.file.recent_bytes, self.file.print_until) = (0, number.saturating_add(self.after));
    }

    fn print(&mut self, cx: &mut Context, number: u64, separator: char, line: &[u8]) {
        let is_adjacent = self.file.last_printed.is_some_and(|last| last + 1 >= number);
        if self.before.max(self.after) > 0 && self.has_printed && !is_adjacent {
            cx.print("--\n");
        }
        (self.has_printed, self.file.last_printed) = (true, Some(number));
        if self.shows_names {
            cx.print(format!("{}{separator}", self.file.name));
        }
        if self.options.has("n") {
            cx.print(format!("{number}{separator}"));
        }
        print_line(cx, line);
    }

    fn on_close(&mut self, cx: &mut Context) {
        let FileState { name, count, .. } = std::mem::take(&mut self.file);
        self.is_success |= (count > 0) != (self.options.has("L") && !is_gnu(cx));
        if self.options.has(if count > 0 { "l" } else { "L" }) {
            print_line(cx, name);
        } else if self.options.has("c") && !self.options.has("q") {
            print_line(
                cx,
                if self.shows_names { format!("{name}:{count}") } else { count.to_string() },
            );
        }
    }
}
