//! Evaluates a script's words, tests and arithmetic, as far as their values are known.

use prova_shell::grammar::{Modifier, Node, Part, Word, is_name_char};

use super::command_duration_models::{Argument, CommandModel, contains_word, model_command};
use super::control_flow::glob_match;
use super::interpreter::{Interpreter, MAX_STEPS};
use super::script_stdout::{UNKNOWN_WORD, value_if_fully_known};
use super::service_env_vars::may_be_service_variable;

/// The maximum size of a tracked value. Longer values are treated as unknown, because a script could keep
/// doubling a string indefinitely.
pub(super) const MAX_VALUE_BYTES: usize = 64 << 10;
/// Variables that a shell or the runtime sets.
/// Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html 2.5.3, and bash(1).
const PRESET_VARIABLES: &str = "_ COLUMNS EUID FUNCNAME GROUPS HISTFILE HOME HOSTNAME HOSTTYPE IFS LINENO LINES LOGNAME \
    MACHTYPE OLDPWD OPTARG OPTERR OPTIND OSTYPE PATH PIPESTATUS PPID PS1 PS2 PS3 PS4 PWD RANDOM \
    REPLY SECONDS SHELL SHELLOPTS SHLVL SRANDOM TERM UID USER";
/// A substring that identifies the additional variables that bash sets automatically.
const BASH_VARIABLE_MARKER: &str = "BASH";

const MAX_DISPLAY_CHARS: usize = 40;
/// Longer values are not matched against prefix or suffix patterns.
const MAX_TRIM_BYTES: usize = 128;
/// Expanding this many bytes counts as one step.
const BYTES_PER_STEP: usize = 4 << 10;

impl Interpreter<'_> {
    /// The value of a word, if it is known.
    pub(super) fn expand_word(&mut self, word: &Word) -> Argument {
        let text = self.expand_parts(word)?;
        // Long strings count against the step budget.
        self.steps += u32::try_from(text.len() / BYTES_PER_STEP).unwrap_or(MAX_STEPS);
        (text.len() < BYTES_PER_STEP || self.steps <= MAX_STEPS).then_some(text)
    }

    fn expand_parts(&mut self, word: &Word) -> Argument {
        let mut text = String::new();
        for part in &word.parts {
            match part {
                Part::Text(literal) => text.push_str(literal),
                Part::Quoted(inner) => text.push_str(&self.expand_parts(inner)?),
                Part::Variable {
                    name,
                    modifier:
                        default @ (None | Some(Modifier::Fallback { operator: '-' | '=' | '?', .. })),
                } => {
                    let value = self.expand_variable(name, default.as_ref())?;
                    if value.contains(UNKNOWN_WORD) {
                        self.record_unknown_value(format!("${name}"));
                    }
                    text.push_str(&value);
                }
                Part::Variable {
                    name,
                    modifier: Some(Modifier::Trim { pattern, at_end, longest }),
                } if !pattern.is_quoted() => {
                    let (value, pattern) =
                        (self.expand_variable(name, None), self.expand_word(pattern));
                    match trim_pattern((value_if_fully_known(&value), pattern), *at_end, *longest) {
                        Some(rest) => text.push_str(&rest),
                        None => return self.record_unknown_value(format!("${name}")),
                    }
                }
                Part::Substitution { source: script, body } => {
                    match self.expand_command_substitution(script, body) {
                        Some(printed) if printed.contains(UNKNOWN_WORD) => {
                            self.record_unknown_value(format!("$({})", script.trim()));
                            text.push_str(&printed);
                        }
                        Some(printed) => text.push_str(&printed),
                        None => return self.record_unknown_value(format!("$({})", script.trim())),
                    }
                }
                Part::Arithmetic(expr) => match self.expand_arithmetic(expr) {
                    Some(value) => text.push_str(&value.to_string()),
                    None => {
                        return self.record_unknown_value(format!("$(({}))", expr.source.trim()));
                    }
                },
                Part::Variable { .. } | Part::Unsupported(_) => return None,
            }
            if text.len() > MAX_VALUE_BYTES {
                return None;
            }
        }
        Some(text)
    }

    /// Records the first unknown value in the current command and returns `None`.
    fn record_unknown_value(&mut self, source: String) -> Argument {
        self.unknown_value.get_or_insert(truncate_for_display(source));
        None
    }

    /// Expands a shell variable. A variable that is not set here may still be defined by the container image.
    fn expand_variable(&mut self, name: &str, default: Option<&Modifier>) -> Argument {
        let stored = match name {
            "?" => return self.status.map(|code| code.to_string()),
            "!" => return Some(self.jobs_started.to_string()),
            _ => self.variables.get(name).cloned(),
        };
        let is_unset = stored.is_none() && self.is_unset(name);
        let Some(&Modifier::Fallback { operator, for_empty, ref word }) = default else {
            self.expansion_failed |= is_unset && self.options.nounset;
            let stored = stored.flatten().or_else(|| is_unset.then(String::new));
            return stored.or_else(|| self.record_unknown_value(format!("${name}")));
        };
        match stored {
            // The image may define the variable, so it is not treated as missing.
            None if self.has_more || operator == '?' && !is_unset => {
                self.record_unknown_value(format!("${name}"))
            }
            Some(None) => self.record_unknown_value(format!("${name}")),
            Some(Some(value)) if !value.is_empty() || !for_empty => Some(value),
            None | Some(Some(_)) if operator == '?' => {
                self.expansion_failed = true;
                None
            }
            None | Some(Some(_)) => {
                let value = self.expand_word(word);
                if operator == '=' {
                    self.set_variable(name, value.clone());
                }
                value
            }
        }
    }

    /// Whether a variable is known to be unset in both the manifest and the image.
    fn is_unset(&self, name: &str) -> bool {
        !self.has_more
            && name.starts_with(|ch: char| ch == '_' || ch.is_ascii_alphabetic())
            && name.chars().all(is_name_char)
            && !contains_word(PRESET_VARIABLES, name)
            && !name.contains(BASH_VARIABLE_MARKER)
            && (self.has_links || !may_be_service_variable(name))
            && self.fs.is_some_and(|fs| fs.has_no_variables())
    }

    /// Marks the variables assigned by a builtin such as `read` as unknown.
    pub(super) fn invalidate_assigned_variables(&mut self, name: &str, arguments: &[Argument]) {
        let fills = ["getopts", "mapfile", "read", "readarray"].contains(&name);
        for arg in arguments.iter().flatten().filter(|arg| fills && arg.chars().all(is_name_char)) {
            self.set_variable(arg, None);
        }
        // A sourced script may set any variable.
        self.has_more |= [".", "source"].contains(&name);
    }

    /// Expands a word and splits unquoted values on whitespace.
    pub(super) fn expand_fields(&mut self, word: &Word, into: &mut Vec<Argument>) {
        let is_split =
            !word.is_quoted() && word.parts.iter().any(|part| !matches!(part, Part::Text(_)));
        match self.expand_word(word) {
            Some(text) if is_split => {
                into.extend(text.split_whitespace().map(|word| Some(word.to_owned())));
            }
            value => into.push(value),
        }
    }

    /// The output of a command, if known.
    fn expand_command_substitution(&mut self, script: &str, body: &Node) -> Argument {
        let has_budget = self.steps <= MAX_STEPS;
        self.known_command_output(script, body)
            .or_else(|| self.run_substitution(has_budget.then_some(body)?))
    }

    /// The output of the few supported commands that print container information or do arithmetic.
    fn known_command_output(&mut self, script: &str, body: &Node) -> Argument {
        // Nested command substitutions are not evaluated.
        if script.contains("$(") || script.contains('`') {
            return None;
        }
        let Node::List(nodes) = body else { return None };
        if let Some(code) = self.http_status_output(script, nodes) {
            return code;
        }
        let [Node::Simple(command)] = &**nodes else { return None };
        let words: Option<Vec<String>> =
            command.words.iter().map(|word| self.expand_word(word)).collect();
        let words = words?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match words.as_slice() {
            ["echo", rest @ ..] => Some(rest.join(" ")),
            ["expr", expr @ ..] => Some(self.eval_arithmetic(&expr.join(" "))?.to_string()),
            ["seq", last] => format_sequence("1", last),
            ["seq", first, last] => format_sequence(first, last),
            // Simulated nodes run Linux on x86-64.
            ["uname", "-m"] | ["arch"] => Some("x86_64".to_owned()),
            ["uname"] | ["uname", "-s"] => Some("Linux".to_owned()),
            ["hostname"] | ["cat", "/etc/hostname" | "/proc/sys/kernel/hostname"] => {
                self.variables.get("HOSTNAME").cloned().flatten()
            }
            // Every pod can read its namespace from this file.
            ["cat", "/var/run/secrets/kubernetes.io/serviceaccount/namespace"] => {
                Some(self.namespace.clone())
            }
            _ => None,
        }
    }

    /// The HTTP status printed by `wget -S URL 2>&1 | awk …` or `curl -w '%{http_code}' URL`. `None` for
    /// other commands, `Some(None)` if the status is unknown.
    ///
    /// Simplified: every reachable server returns 200.
    fn http_status_output(&mut self, script: &str, nodes: &[Node]) -> Option<Argument> {
        let (first, is_piped) = match nodes {
            [Node::Pipe(parts)] => (parts.first()?, true),
            [first] => (first, false),
            _ => return None,
        };
        let Node::Simple(command) = first else { return None };
        let words: Vec<Argument> =
            command.words.iter().map(|word| self.expand_word(word)).collect();
        let (Some(name), arguments) = words.split_first()? else { return None };
        let prints_code = script.contains("%{http_code}") || script.contains("%{response_code}");
        let prints_second = is_piped && script.contains("HTTP") && script.contains("$2");
        if !["curl", "wget"].contains(&name.as_str()) || !prints_code && !prints_second {
            return None;
        }
        let CommandModel::Contacts(need) = model_command(name, arguments, false) else {
            return Some(None);
        };
        // Source: curl(1) `--write-out`. wget prints no status line if there is no response.
        let no_response = if prints_code { "000" } else { "" };
        let reachable = self.check_reachable(need);
        Some(reachable.map(|reachable| if reachable { "200" } else { no_response }.to_owned()))
    }

    /// Expands the word list of a `for` loop. An unknown word counts as one item.
    pub(super) fn expand_loop_items(&mut self, words: &[Word]) -> Vec<Argument> {
        let mut items = Vec::new();
        for word in words {
            let Some(text) = self.expand_word(word) else {
                items.push(None);
                continue;
            };
            let braces = text.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
            let range = braces.and_then(|range| range.split_once(".."));
            let range = range.and_then(|(first, last)| format_sequence(first, last));
            let text = range.unwrap_or(text);
            if word.is_quoted() {
                items.push(Some(text));
            } else {
                items.extend(text.split_whitespace().map(|item| Some(item.to_owned())));
            }
        }
        items
    }

    /// The result of `[ … ]`, if it is known.
    pub(super) fn eval_test(&self, words: &[Argument]) -> Option<i32> {
        let words: Option<Vec<&str>> = words.iter().map(Option::as_deref).collect();
        let number = |text: &str| text.trim().parse::<i64>().ok();
        let words = words?;
        let is_emptiness_test = matches!(words.as_slice(), [_] | ["-z" | "-n", _] | ["!", ..]);
        if !is_emptiness_test && words.iter().any(|word| word.contains(UNKNOWN_WORD)) {
            return None;
        }
        let holds = match words.as_slice() {
            [] => false,
            ["!", rest @ ..] => {
                let rest: Vec<Argument> =
                    rest.iter().map(|word| Some((*word).to_owned())).collect();
                return self.eval_test(&rest).map(|code| i32::from(code == 0));
            }
            [text] => !text.is_empty(),
            // `[ $EMPTY = a ]`: the shell leaves out the empty word, and `[` reports an error.
            ["-eq" | "-ge" | "-gt" | "-le" | "-lt" | "-ne" | "=" | "==" | "!=", _] => {
                return Some(2);
            }
            ["-z", text] => text.is_empty(),
            ["-n", text] => !text.is_empty(),
            ["-e" | "-f" | "-d" | "-s" | "-r", file] => self.file_exists(file)?,
            [left, "=" | "==", right] => left == right,
            [left, "!=", right] => left != right,
            [left, op, right] => {
                let order = number(left)?.cmp(&number(right)?);
                match *op {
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

/// Removes the prefix or suffix that matches a pattern.
fn trim_pattern((value, pattern): (Argument, Argument), at_end: bool, longest: bool) -> Argument {
    let (value, pattern) = (value.filter(|value| value.len() <= MAX_TRIM_BYTES)?, pattern?);
    let mut offsets: Vec<usize> = value.char_indices().map(|(offset, _)| offset).collect();
    offsets.push(value.len());
    if longest != at_end {
        offsets.reverse();
    }
    for offset in offsets {
        let (start, end) = value.split_at(offset);
        let (removed, rest) = if at_end { (end, start) } else { (start, end) };
        if glob_match(removed, &pattern)? {
            return Some(rest.to_owned());
        }
    }
    Some(value)
}

fn truncate_for_display(text: String) -> String {
    let line = text.split_whitespace().take(MAX_DISPLAY_CHARS).collect::<Vec<_>>().join(" ");
    if line.chars().count() <= MAX_DISPLAY_CHARS {
        return line;
    }
    line.chars().take(MAX_DISPLAY_CHARS).chain(std::iter::once('…')).collect()
}

/// Formats a range of numbers like `seq`.
fn format_sequence(first: &str, last: &str) -> Argument {
    let (first, last) = (first.parse::<i64>().ok()?, last.parse::<i64>().ok()?);
    let last = last.min(first.saturating_add(i64::from(MAX_STEPS)));
    Some((first..=last).map(|number| number.to_string()).collect::<Vec<_>>().join(" "))
}
