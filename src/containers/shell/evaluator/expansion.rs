//! Expands tildes, parameters, command substitutions and arithmetic.

use super::fields::{Origin, Pieces, expand_braces};
use super::invocation::PIPEFAIL;
use super::variables::check_size;
use super::{Expanded, Interruption, Shell, error};
use crate::arithmetic;
use crate::command::{Context, Stop};
use crate::grammar::{Modifier, Part, Syntax, Word, is_name};
use crate::host::NotSimulated;
use crate::pattern::Pattern;
use crate::unknown::{self, STATUS_UNKNOWN};

/// Variables that a real shell sets automatically but that are not simulated. Variables that start with
/// `BASH` are not simulated either.
const UNSUPPORTED_VARIABLES: &str =
    "_ EPOCHREALTIME FUNCNAME GROUPS HOSTTYPE LINENO MACHTYPE OSTYPE PIPESTATUS SHELLOPTS SRANDOM";

impl Shell {
    /// Expands the words of a command. In a declaration such as `export`, assignments are not split.
    pub(super) fn expand_words(
        &mut self,
        cx: &mut Context,
        words: &[Word],
        is_declaration: bool,
    ) -> Expanded<Vec<String>> {
        let (mut fields, mut size) = (Vec::new(), 0);
        for word in words {
            let count = fields.len();
            if let Some(text) = word
                .as_literal()
                .filter(|text| *text == "[" || !text.contains(['*', '?', '[', '{', '~', '+']))
            {
                fields.push(text.to_owned());
            } else if is_declaration
                && let Some((name, value)) = word.as_assignment(self.scope.syntax)
            {
                fields.push(format!("{name}={}", self.expand_text(cx, &value)?));
            } else {
                let alternatives =
                    if self.scope.is_bash() { expand_braces(cx, word)? } else { None };
                for word in alternatives.as_deref().unwrap_or(std::slice::from_ref(word)) {
                    self.expand(cx, word, Origin::Literal)?.into_fields(
                        cx,
                        !self.has_option('f'),
                        &mut fields,
                    )?;
                }
            }
            size += fields[count..].iter().map(|field| field.len() + 1).sum::<usize>();
            check_size(size)?;
        }
        cx.charge(size + 8 * fields.len());
        Ok(fields)
    }

    /// Expands a word without splitting it.
    pub(super) fn expand_text(&mut self, cx: &mut Context, word: &Word) -> Expanded<String> {
        Ok(self.expand(cx, word, Origin::Literal)?.text())
    }

    /// Expands a word into a pattern, in which quoted characters are escaped.
    pub(super) fn expand_pattern(&mut self, cx: &mut Context, word: &Word) -> Expanded<String> {
        let pattern = self.expand(cx, word, Origin::Literal)?.pattern();
        // Whether dash negates a set with `^` depends on its build.
        if self.scope.is_dash() && pattern.contains("[^") {
            return Err(cx.unsupported("[^…]").into());
        }
        Ok(pattern)
    }

    pub(super) fn expand_arithmetic(&mut self, cx: &mut Context, word: &Word) -> Expanded<i64> {
        let text = self.expand_text(cx, word)?;
        Ok(self.calculate(cx, &text)?)
    }

    pub(super) fn calculate(&mut self, cx: &mut Context, text: &str) -> Result<i64, Stop> {
        if self.scope.is_bash() && text.contains('[')
            || self.scope.syntax == Syntax::Ash && text.contains('"')
        {
            return Err(cx.unsupported(text));
        }
        if unknown::is_unknown(text) {
            return Err(cx.unknown_output().into());
        }
        cx.charge_within_limit(16 * text.len())?;
        let mut variables = ArithmeticVariables { shell: self, cx, stop: None };
        arithmetic::evaluate(text, &mut variables).map_err(|message| {
            variables.stop.unwrap_or_else(|| {
                if message == arithmetic::TOO_DEEP {
                    Stop::Limit(2, message.into())
                } else {
                    error(message)
                }
            })
        })
    }

    /// Expands a word into pieces. `origin` applies to its literal text, and determines whether that text is
    /// split and globbed.
    fn expand(&mut self, cx: &mut Context, word: &Word, origin: Origin) -> Expanded<Pieces> {
        let mut pieces = Pieces::default();
        let expanded = if origin == Origin::Quoted { origin } else { Origin::Expansion };
        if word.parts.is_empty() {
            pieces.push(origin, "");
        }
        for (index, part) in word.parts.iter().enumerate() {
            match part {
                Part::Text(text) => {
                    let has_tilde = text.starts_with("~/") || text == "~" && word.parts.len() == 1;
                    if has_tilde && index == 0 && origin != Origin::Quoted {
                        pieces.push(Origin::Quoted, cx.variables().get("HOME").unwrap_or("~"));
                        pieces.push(origin, &text[1..]);
                    } else {
                        pieces.push(origin, text);
                    }
                }
                Part::Quoted(inner) => pieces.append(self.expand(cx, inner, Origin::Quoted)?),
                Part::Variable { name, modifier } => {
                    pieces.append(self.expand_variable(cx, name, modifier.as_ref(), expanded)?)
                }
                Part::Substitution { body, .. } => {
                    let done = self.substitutions.get(self.used_substitutions);
                    pieces.push(
                        expanded,
                        &done.ok_or_else(|| Interruption::Substitute(body.clone()))?.0,
                    );
                    self.used_substitutions += 1;
                }
                Part::Arithmetic(expression) => {
                    match self.expand_arithmetic(cx, &expression.word) {
                        Err(Interruption::Stop(Stop::NotSimulated(NotSimulated::Output(_)))) => {
                            pieces.push(expanded, unknown::OUTPUT)
                        }
                        value => pieces.push(expanded, value?.to_string()),
                    }
                }
                Part::Unsupported(text)
                    if self.scope.syntax.is_strict()
                        && text.starts_with("${")
                        && (self.scope.is_dash() || !text.contains('/')) =>
                {
                    return Err(error("Bad substitution").into());
                }
                // Arrays are not simulated, so treat an array as an unknown value.
                Part::Unsupported(text)
                    if cx.assumes() && (text.starts_with("NAME=") || text.contains('[')) =>
                {
                    cx.set_unknown_source(text);
                    pieces.push(expanded, unknown::OUTPUT)
                }
                Part::Unsupported(text) => return Err(cx.unsupported(text).into()),
            }
            check_size(pieces.size_bytes)?;
            cx.charge(16);
        }
        cx.charge_within_limit(pieces.size_bytes)?;
        Ok(pieces)
    }

    fn expand_variable(
        &mut self,
        cx: &mut Context,
        name: &str,
        modifier: Option<&Modifier>,
        origin: Origin,
    ) -> Expanded<Pieces> {
        let mut value = self.parameter(cx, name)?;
        let mut pieces = Pieces::default();
        if let Some(Modifier::Fallback { operator, for_empty, word }) = modifier {
            let is_set = value.as_ref().is_some_and(|value| !for_empty || !value.is_empty());
            match (operator, is_set) {
                ('-', false) | ('+', true) => return self.expand(cx, word, origin),
                ('=', false) => {
                    let text = value.insert(self.expand_text(cx, word)?);
                    self.assign(cx, name, text)?;
                }
                ('?', false) if image_value(cx, name)?.is_some() => value = image_value(cx, name)?,
                ('?', false) => {
                    let message =
                        Some(self.expand_text(cx, word)?).filter(|message| !message.is_empty());
                    let default =
                        if *for_empty { "parameter not set or null" } else { "parameter not set" };
                    return Err(self.unset_error(cx, name, message.as_deref().unwrap_or(default)));
                }
                _ => {}
            }
        } else if value.is_none() {
            value = image_value(cx, name)?;
            if value.is_none() && self.has_option('u') {
                return Err(self.unset_error(cx, name, "parameter not set"));
            }
        }
        if name == "@" || name == "*" && origin != Origin::Quoted {
            if !matches!(modifier, None | Some(Modifier::Fallback { .. })) {
                return Err(cx.unsupported("${@…}").into());
            }
            for (index, argument) in self.scope.arguments.iter().enumerate() {
                if index > 0 {
                    pieces.push(Origin::Separator, " ");
                }
                pieces.push(origin, argument);
            }
        } else {
            pieces.push(origin, self.modify(cx, value.unwrap_or_default(), modifier)?);
        }
        Ok(pieces)
    }

    fn unset_error(&self, cx: &Context, name: &str, message: &str) -> Interruption {
        let is_inline =
            self.has_option('c') && !self.has_option('e') && self.scope.pid == cx.current().pid;
        let in_bash = if is_inline { 127 } else { 1 };
        Stop::Failed(if self.scope.is_bash() { in_bash } else { 2 }, format!("{name}: {message}"))
            .into()
    }

    fn modify(
        &mut self,
        cx: &mut Context,
        value: String,
        modifier: Option<&Modifier>,
    ) -> Expanded<String> {
        Ok(match modifier {
            None | Some(Modifier::Fallback { .. }) => value,
            Some(Modifier::Replace { .. } | Modifier::Slice { .. }) if self.scope.is_dash() => {
                return Err(error("Bad substitution").into());
            }
            Some(_) if unknown::is_unknown(&value) => {
                value.chars().filter(|ch| unknown::MARKERS.contains(ch)).collect()
            }
            Some(Modifier::Length) => value.chars().count().to_string(),
            Some(Modifier::Trim { pattern, at_end, longest }) => {
                let lengths = Pattern::new(&self.expand_pattern(cx, pattern)?)
                    .lengths(cx, &value, *at_end)?;
                let length = *if *longest { lengths.last() } else { lengths.first() }.unwrap_or(&0);
                if *at_end { &value[..value.len() - length] } else { &value[length..] }.to_owned()
            }
            Some(Modifier::Replace { pattern, replacement, all }) => {
                let (pattern, replacement) =
                    (self.expand_pattern(cx, pattern)?, self.expand_text(cx, replacement)?);
                let (pattern, mut rest, mut result) =
                    (Pattern::new(&pattern), value.chars(), String::new());
                while !rest.as_str().is_empty() {
                    let Some(length @ 1..) = pattern.lengths(cx, rest.as_str(), false)?.pop()
                    else {
                        result.extend(rest.next());
                        continue;
                    };
                    result.push_str(&replacement);
                    check_size(result.len())?;
                    rest = rest.as_str()[length..].chars();
                    if !all {
                        break;
                    }
                }
                result + rest.as_str()
            }
            Some(Modifier::Slice { offset, length }) => {
                let count = i64::try_from(value.chars().count()).unwrap_or_default();
                let offset = self.expand_arithmetic(cx, offset)?;
                let start = if offset < 0 { count + offset } else { offset };
                let length = length
                    .as_ref()
                    .map_or(Ok(count), |length| self.expand_arithmetic(cx, length))?;
                let end = length.saturating_add(if length < 0 { count } else { start });
                let kept =
                    (0..end).zip(value.chars()).filter(|(index, _)| (0..=*index).contains(&start));
                kept.map(|(_, ch)| ch).collect()
            }
        })
    }

    /// The value of a variable or special parameter, if it is set.
    fn parameter(&mut self, cx: &mut Context, name: &str) -> Result<Option<String>, Stop> {
        if let Some(variable) = cx.variables().entry(name).cloned() {
            if variable.is_unknown {
                return unknown_value(cx, name, unknown::VALUE);
            }
            cx.charge_within_limit(variable.value.as_deref().map_or(0, str::len))?;
            return Ok(variable.value.as_deref().map(str::to_owned));
        }
        let scope = &self.scope;
        Ok(Some(match name {
            "?" if scope.status & STATUS_UNKNOWN != 0 => unknown::OUTPUT.to_string(),
            "?" => (scope.status & 0xff).to_string(),
            "#" => scope.arguments.len().to_string(),
            "$" => scope.pid.to_string(),
            "-" => scope.options.replace(PIPEFAIL, ""),
            "0" => scope.name.to_string(),
            "!" => return Ok(self.last_job.map(|pid| pid.to_string())),
            "@" | "*" => {
                let separator: String =
                    cx.variables().get("IFS").unwrap_or(" ").chars().take(1).collect();
                scope.arguments.join(&separator)
            }
            "RANDOM" | "EPOCHSECONDS" if scope.is_dash() => return Ok(None),
            "RANDOM" => {
                cx.has_effect = true;
                // Generate the next random number with SplitMix64.
                self.random = self.random.wrapping_add(0x9e37_79b9_7f4a_7c15);
                let mixed = (self.random ^ (self.random >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
                ((mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb) >> 49).to_string()
            }
            "EPOCHSECONDS" => cx.unix_time().0.to_string(),
            "UID" | "EUID" if scope.is_bash() => cx.files.user.uid.to_string(),
            "SECONDS" if scope.is_bash() => {
                cx.has_effect = true;
                (cx.now().saturating_sub(scope.started_at) / 1_000_000_000).to_string()
            }
            _ if scope.is_bash() && name.starts_with("BASH")
                || super::builtins::is_listed(UNSUPPORTED_VARIABLES, name) =>
            {
                return unknown_value(cx, name, unknown::VALUE);
            }
            _ => {
                let index = name.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
                return Ok(index.and_then(|index| scope.arguments.get(index)).cloned());
            }
        }))
    }
}

/// Returns `marker` in place of a variable's unknown value, if the session may continue with unknown values.
fn unknown_value(cx: &mut Context, name: &str, marker: char) -> Result<Option<String>, Stop> {
    let variable = format!("${name}");
    if !cx.assumes() {
        return Err(cx.unsupported(variable));
    }
    cx.set_unknown_source(&variable);
    Ok(Some(marker.into()))
}

/// Looks up a variable that the manifest does not set. Returns the marker for an unknown value if the image
/// may set the variable, and `None` otherwise.
fn image_value(cx: &mut Context, name: &str) -> Result<Option<String>, Stop> {
    let variables = &cx.current().env.variables;
    let may_be_set = variables.is_incomplete && variables.entry(name).is_none() && is_name(name);
    if may_be_set && !name.contains(char::is_lowercase) && name != "RANDOM" {
        return unknown_value(cx, name, unknown::IMAGE_VALUE);
    }
    Ok(None)
}

struct ArithmeticVariables<'a, 'h> {
    shell: &'a mut Shell,
    cx: &'a mut Context<'h>,
    stop: Option<Stop>,
}

impl arithmetic::Variables for ArithmeticVariables<'_, '_> {
    fn get(&mut self, name: &str) -> Option<String> {
        let value = self.shell.parameter(self.cx, name).and_then(|value| {
            // In arithmetic, an unset variable evaluates to 0. Assume that the image does not set it.
            let value =
                value.map_or_else(|| image_value(self.cx, name).map(|_| String::new()), Ok)?;
            if unknown::is_unknown(&value) {
                Err(self.cx.unknown_output().into())
            } else {
                Ok(value)
            }
        });
        value.map_err(|stop| self.stop = Some(stop)).ok()
    }

    fn is_posix(&self) -> bool {
        self.shell.scope.is_dash()
    }

    fn set(&mut self, name: &str, value: i64) -> Option<()> {
        self.shell
            .assign(self.cx, name, &value.to_string())
            .map_err(|stop| self.stop = Some(stop))
            .ok()
    }
}
