//! Evaluates a script's words, tests and arithmetic, as far as their values are known.

use super::command_duration_models::{Argument, Ran, is_in, run};
use super::control_flow::fits_pattern;
use super::interpreter::{Play, STEPS_MAX};
use super::lexer::{Fallback, Part, Word, is_name};
use super::parser::{Node, read};
use super::script_stdout::{SOME_WORD, plain};
use super::service_env_vars::may_be_one;

/// A longer text is not known \[bytes\]: a script may double one without end.
pub(super) const TEXT_MAX: usize = 64 << 10;
/// Variables that a shell or the runtime sets.
/// Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html 2.5.3, and bash(1).
const GIVEN: &str = "_ COLUMNS EUID FUNCNAME GROUPS HISTFILE HOME HOSTNAME HOSTTYPE IFS LINENO LINES LOGNAME \
    MACHTYPE OLDPWD OPTARG OPTERR OPTIND OSTYPE PATH PIPESTATUS PPID PS1 PS2 PS3 PS4 PWD RANDOM \
    REPLY SECONDS SHELL SHELLOPTS SHLVL SRANDOM TERM UID USER";
/// What the names of further variables have in them that bash sets by itself.
const OF_BASH: &str = "BASH";

/// So much of a value is shown \[letters\].
const SHOWN_MAX: usize = 40;
/// A longer value is not trimmed \[bytes\].
const TRIMMED_MAX: usize = 128;
/// So much text is as much work as a command \[bytes\].
const STEP: usize = 4 << 10;

impl Play<'_> {
    /// The value of a word, if it is known.
    pub(super) fn expand(&mut self, word: &Word) -> Argument {
        let mut text = String::new();
        for part in &word.parts {
            match part {
                Part::Text(own) => text.push_str(own),
                Part::Variable { name, default } => {
                    let value = self.value_of(name, default.as_deref())?;
                    if value.contains(SOME_WORD) {
                        self.lacks_value(format!("${name}"));
                    }
                    text.push_str(&value);
                }
                Part::Trimmed { name, pattern, at_end, longest } => {
                    let (value, pattern) = (self.value_of(name, None), self.expand(pattern));
                    match trimmed((plain(&value), pattern), *at_end, *longest) {
                        Some(rest) => text.push_str(&rest),
                        None => return self.lacks_value(format!("${name}")),
                    }
                }
                Part::Printed(script) => match self.printed(script) {
                    Some(printed) if printed.contains(SOME_WORD) => {
                        self.lacks_value(format!("$({})", script.trim()));
                        text.push_str(&printed);
                    }
                    Some(printed) => text.push_str(&printed),
                    None => return self.lacks_value(format!("$({})", script.trim())),
                },
                Part::Sum(sum) => match self.sum(sum) {
                    Some(value) => text.push_str(&value.to_string()),
                    None => return self.lacks_value(format!("$(({}))", sum.trim())),
                },
                Part::Unread => return None,
            }
            if text.len() > TEXT_MAX {
                return None;
            }
        }
        // Long texts are work, too.
        self.steps += u32::try_from(text.len() / STEP).unwrap_or(STEPS_MAX);
        (text.len() < STEP || self.steps <= STEPS_MAX).then_some(text)
    }

    /// Nobody knows this value; the first such one of a command is remembered.
    fn lacks_value(&mut self, written: String) -> Argument {
        self.blank.get_or_insert(shortened(written));
        None
    }

    /// The value of a variable. One that is not set may come from the image.
    fn value_of(&mut self, name: &str, default: Option<&Fallback>) -> Argument {
        let known = match name {
            "?" => return self.status.map(|code| code.to_string()),
            "!" => return Some(self.started.to_string()),
            _ => self.variables.get(name).cloned(),
        };
        let is_unset = known.is_none() && self.is_unset(name);
        let Some(default) = default else {
            self.is_broken |= is_unset && self.options.needs_values;
            let known = known.flatten().or_else(|| is_unset.then(String::new));
            return known.or_else(|| self.lacks_value(format!("${name}")));
        };
        match known {
            // It may come from the image, and then nobody misses it.
            None if self.has_more || default.ends && !is_unset => {
                self.lacks_value(format!("${name}"))
            }
            Some(None) => self.lacks_value(format!("${name}")),
            Some(Some(value)) if !value.is_empty() || !default.for_empty => Some(value),
            None | Some(Some(_)) if default.ends => {
                self.is_broken = true;
                None
            }
            None | Some(Some(_)) => {
                let value = self.expand(&default.word);
                if default.assigns {
                    self.put(name, value.clone());
                }
                value
            }
        }
    }

    /// Whether a variable is surely not set: neither the manifest nor the image has it.
    fn is_unset(&self, name: &str) -> bool {
        !self.has_more
            && name.starts_with(|letter: char| letter == '_' || letter.is_ascii_alphabetic())
            && name.chars().all(is_name)
            && !is_in(GIVEN, name)
            && !name.contains(OF_BASH)
            && (self.has_links || !may_be_one(name))
            && self.inside.is_some_and(|own| own.has_no_variables())
    }

    /// Variables that a builtin fills with what nobody knows here.
    pub(super) fn fill(&mut self, name: &str, arguments: &[Argument]) {
        let fills = ["getopts", "mapfile", "read", "readarray"].contains(&name);
        for own in arguments.iter().flatten().filter(|own| fills && own.chars().all(is_name)) {
            self.put(own, None);
        }
        // Another script may set any of them.
        self.has_more |= [".", "source"].contains(&name);
    }

    /// The words that a word becomes: a value without quotes is cut at its spaces.
    pub(super) fn fields(&mut self, word: &Word, into: &mut Vec<Argument>) {
        let is_cut = !word.quoted && word.parts.iter().any(|part| !matches!(part, Part::Text(_)));
        match self.expand(word) {
            Some(text) if is_cut => {
                into.extend(text.split_whitespace().map(|own| Some(own.to_owned())));
            }
            value => into.push(value),
        }
    }

    /// What a command prints, where that is known.
    fn printed(&mut self, script: &str) -> Argument {
        let is_played = self.steps <= STEPS_MAX;
        self.fact(script).or_else(|| self.substituted(&is_played.then(|| read(script))??))
    }

    /// What one of the few commands prints that tell a fact of the container, or reckon.
    fn fact(&mut self, script: &str) -> Argument {
        // No deeper: what a command prints that is made of other commands' output is not known.
        if script.contains("$(") || script.contains('`') {
            return None;
        }
        let Some(Node::List(nodes)) = read(script) else { return None };
        if let Some(code) = self.code_of_answer(script, &nodes) {
            return code;
        }
        let [Node::Command(command)] = nodes.as_slice() else { return None };
        let words: Option<Vec<String>> =
            command.words.iter().map(|word| self.expand(word)).collect();
        let words = words?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match words.as_slice() {
            ["echo", rest @ ..] => Some(rest.join(" ")),
            ["expr", sum @ ..] => Some(self.sum(&sum.join(" "))?.to_string()),
            ["date"] => self.recorder.map(|own| (own.date)(self.elapsed)),
            ["seq", last] => numbers("1", last),
            ["seq", first, last] => numbers(first, last),
            // The machines here have Linux on Intel's processors.
            ["uname", "-m"] | ["arch"] => Some("x86_64".to_owned()),
            ["uname"] | ["uname", "-s"] => Some("Linux".to_owned()),
            ["hostname"] | ["cat", "/etc/hostname" | "/proc/sys/kernel/hostname"] => {
                self.variables.get("HOSTNAME").cloned().flatten()
            }
            // The pod's own namespace, as every pod can read it.
            ["cat", "/var/run/secrets/kubernetes.io/serviceaccount/namespace"] => {
                Some(self.namespace.clone())
            }
            _ => None,
        }
    }

    /// The HTTP status code that a command prints of a server's answer, as `wget -S URL 2>&1 | awk …` and
    /// `curl -w '%{http_code}' URL` do. None when the command does something else; `Some(None)` when the code
    /// is unknown.
    ///
    /// Simplified: every server that answers says 200.
    fn code_of_answer(&mut self, script: &str, nodes: &[Node]) -> Option<Argument> {
        let (first, is_piped) = match nodes {
            [Node::Pipe(parts)] => (parts.first()?, true),
            [first] => (first, false),
            _ => return None,
        };
        let Node::Command(command) = first else { return None };
        let words: Vec<Argument> = command.words.iter().map(|word| self.expand(word)).collect();
        let (Some(name), arguments) = words.split_first()? else { return None };
        let says_code = script.contains("%{http_code}") || script.contains("%{response_code}");
        let prints_second = is_piped && script.contains("HTTP") && script.contains("$2");
        if !["curl", "wget"].contains(&name.as_str()) || !says_code && !prints_second {
            return None;
        }
        let Ran::Asks(need) = run(name, arguments, false) else { return Some(None) };
        // Source: curl(1) `--write-out`; without an answer wget prints no such line.
        let silence = if says_code { "000" } else { "" };
        let there = self.finds_somebody(need);
        Some(there.map(|there| if there { "200" } else { silence }.to_owned()))
    }

    /// What a `for` goes through: words, numbers, or one thing that is not known.
    pub(super) fn items(&mut self, of: &[Word]) -> Vec<Argument> {
        let mut items = Vec::new();
        for word in of {
            let Some(text) = self.expand(word) else {
                items.push(None);
                continue;
            };
            let braces = text.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
            let range = braces.and_then(|range| range.split_once(".."));
            let range = range.and_then(|(first, last)| numbers(first, last));
            let text = range.unwrap_or(text);
            if word.quoted {
                items.push(Some(text));
            } else {
                items.extend(text.split_whitespace().map(|item| Some(item.to_owned())));
            }
        }
        items
    }

    /// The result of `[ … ]`, if it is known.
    pub(super) fn test(&self, words: &[Argument]) -> Option<i32> {
        let words: Option<Vec<&str>> = words.iter().map(Option::as_deref).collect();
        let number = |text: &str| text.trim().parse::<i64>().ok();
        let words = words?;
        let asks_for_any = matches!(words.as_slice(), [_] | ["-z" | "-n", _] | ["!", ..]);
        if !asks_for_any && words.iter().any(|own| own.contains(SOME_WORD)) {
            return None;
        }
        let holds = match words.as_slice() {
            [] => false,
            ["!", rest @ ..] => {
                let rest: Vec<Argument> = rest.iter().map(|own| Some((*own).to_owned())).collect();
                return self.test(&rest).map(|code| i32::from(code == 0));
            }
            [one] => !one.is_empty(),
            // `[ $EMPTY = a ]`: the shell leaves out the empty word, and `[` reports an error.
            ["-eq" | "-ge" | "-gt" | "-le" | "-lt" | "-ne" | "=" | "==" | "!=", _] => {
                return Some(2);
            }
            ["-z", text] => text.is_empty(),
            ["-n", text] => !text.is_empty(),
            ["-e" | "-f" | "-d" | "-s" | "-r", file] => self.finds(file)?,
            [one, "=" | "==", other] => one == other,
            [one, "!=", other] => one != other,
            [one, sign, other] => {
                let order = number(one)?.cmp(&number(other)?);
                match *sign {
                    "-eq" => order.is_eq(),
                    "-ne" => order.is_ne(),
                    "-lt" => order.is_lt(),
                    "-le" => order.is_le(),
                    "-gt" => order.is_gt(),
                    "-ge" => order.is_ge(),
                    _ => return None,
                }
            }
            _ => return None,
        };
        Some(i32::from(!holds))
    }
}

/// A value without the beginning or the end that fits a pattern.
fn trimmed((value, pattern): (Argument, Argument), at_end: bool, longest: bool) -> Argument {
    let (value, pattern) = (value.filter(|own| own.len() <= TRIMMED_MAX)?, pattern?);
    let mut places: Vec<usize> = value.char_indices().map(|(place, _)| place).collect();
    places.push(value.len());
    if longest != at_end {
        places.reverse();
    }
    for place in places {
        let (start, end) = value.split_at(place);
        let (gone, rest) = if at_end { (end, start) } else { (start, end) };
        if fits_pattern(gone, &pattern)? {
            return Some(rest.to_owned());
        }
    }
    Some(value)
}

/// The beginning of a text, on one line.
fn shortened(text: String) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if line.chars().count() <= SHOWN_MAX {
        return line;
    }
    line.chars().take(SHOWN_MAX).chain(std::iter::once('…')).collect()
}

/// The numbers from one to another, as `seq` prints them.
fn numbers(first: &str, last: &str) -> Argument {
    let (first, last) = (first.parse::<i64>().ok()?, last.parse::<i64>().ok()?);
    let last = last.min(first.saturating_add(i64::from(STEPS_MAX)));
    Some((first..=last).map(|number| number.to_string()).collect::<Vec<_>>().join(" "))
}
