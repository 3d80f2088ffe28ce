//! Conditional expressions: `test`, `[`, `[[`, and the arithmetic of `expr`.

use crate::command::{Context, Outcome, Step, Stop};
use crate::files::{Access, Content, FileError};
use crate::host::NotSimulated;
use crate::limits::MAX_SYNTAX_DEPTH;
use crate::pattern::Pattern;
use crate::unknown::{self, GuessKind, STATUS_GUESSED, STATUS_UNKNOWN};

const COMPARISONS: [&str; 15] = [
    "=", "==", "!=", "<", ">", "-eq", "-ne", "-lt", "-le", "-gt", "-ge", "=~", "-nt", "-ot", "-ef",
];

fn invalid(message: impl Into<String>) -> Stop {
    Stop::Failed(2, message.into())
}

pub(super) fn test(cx: &mut Context, arguments: &[String]) -> Outcome {
    let words =
        if cx.name() == "[" { arguments.strip_suffix(&["]".to_owned()]) } else { Some(arguments) };
    evaluate(cx, words.ok_or_else(|| invalid("missing ]"))?, false).map(Step::Exit)
}

/// Evaluates a conditional expression and returns its exit code. In an extended test (`[[`), the right side
/// of a comparison is a pattern.
pub(crate) fn evaluate(cx: &mut Context, words: &[String], is_extended: bool) -> Result<i32, Stop> {
    let is_image_variable = |word: &String| word.chars().eq([unknown::IMAGE_VALUE]);
    let flags = if words.iter().any(is_image_variable) {
        guess_variable_is_unset(cx);
        STATUS_GUESSED
    } else {
        0
    };
    let words: Vec<&str> =
        words.iter().map(|word| if is_image_variable(word) { "" } else { word }).collect();
    let mut test = Test { cx, rest: &words, is_extended, is_skipping: false, flags };
    let result = if words.is_empty() { Ok(false) } else { test.junction(true, 0) };
    let message = match (result, test.rest.first()) {
        (Ok(holds), None) => return Ok(i32::from(!holds) | test.flags),
        (Err(Stop::NotSimulated(NotSimulated::Output(_))), _) => return Ok(STATUS_UNKNOWN),
        (Ok(_), Some(word)) => format!("{word}: unknown operand"),
        (Err(Stop::Failed(_, message)), _) => message,
        (Err(stop), _) => return Err(stop),
    };
    cx.eprint(format!("sh: {message}\n"));
    Ok(2 | flags)
}

/// Reports that the variable which was expanded last is assumed to be unset.
pub(crate) fn guess_variable_is_unset(cx: &mut Context) {
    let name = cx.unknown_output().to_string();
    cx.guess(GuessKind::Variable, name.trim_start_matches('$'));
}

struct Test<'a, 'h> {
    cx: &'a mut Context<'h>,
    rest: &'a [&'a str],
    is_extended: bool,
    /// Whether the parser is inside an operand of `&&` or `||` that short-circuit evaluation skips.
    is_skipping: bool,
    /// The flags that mark the exit status as unknown, assumed or guessed.
    flags: i32,
}

impl Test<'_, '_> {
    fn eat(&mut self, word: &str) -> bool {
        self.rest
            .split_first()
            .filter(|(first, _)| **first == word)
            .map(|(_, rest)| self.rest = rest)
            .is_some()
    }

    fn junction(&mut self, is_or: bool, depth: u32) -> Result<bool, Stop> {
        let operator =
            [["-a", "-o"], ["&&", "||"]][usize::from(self.is_extended)][usize::from(is_or)];
        let (was_skipping, mut is_decided) = (self.is_skipping, false);
        loop {
            is_decided |=
                is_or == if is_or { self.junction(false, depth)? } else { self.primary(depth)? };
            self.is_skipping |= is_decided && self.is_extended;
            if !self.eat(operator) {
                self.is_skipping = was_skipping;
                return Ok(is_decided == is_or);
            }
        }
    }

    fn primary(&mut self, depth: u32) -> Result<bool, Stop> {
        let is_unary = |word: &str| matches!(word.as_bytes(), [b'-', flag] if b"bcdefghknprstuvwxzGLOS".contains(flag));
        let words = self.rest;
        let (holds, length) = match *words {
            _ if depth > MAX_SYNTAX_DEPTH => {
                return Err(Stop::Limit(2, "nested too deeply".into()));
            }
            [left, operator, right, ..] if COMPARISONS.contains(&operator) => {
                (self.is_skipping || self.compare(left, operator, right)?, 3)
            }
            [_, _, ..] if self.eat("!") => (!self.primary(depth + 1)?, 0),
            [_, _, ..] if self.eat("(") => {
                let holds = self.junction(true, depth + 1)?;
                return self
                    .eat(")")
                    .then_some(holds)
                    .ok_or_else(|| invalid("closing paren expected"));
            }
            [operator, operand, ..] if is_unary(operator) => {
                (self.is_skipping || self.unary_or_guess(operator, operand)?, 2)
            }
            [text, ..] => (self.unary_or_guess("-n", text)?, 1),
            [] => return Err(invalid("argument expected")),
        };
        self.rest = &self.rest[length..];
        Ok(holds)
    }

    fn compare(&mut self, left: &str, operator: &str, right: &str) -> Result<bool, Stop> {
        let cx = &mut *self.cx;
        if unknown::is_unknown(left) || unknown::is_unknown(right) {
            return Err(cx.unknown_output().into());
        }
        let number = |text: &str| match text.trim().parse::<i64>() {
            Ok(number) => Ok(number),
            // For an operand that is not a number, bash evaluates it as an expression whereas BusyBox fails,
            // so report it as not simulated.
            Err(_) if self.is_extended => {
                Err(cx.unsupported(format!("[[ '{text}' {operator} … ]]")))
            }
            Err(_) => Err(invalid(format!("{text}: bad number"))),
        };
        let mtime = |path: &str| {
            cx.known(path, cx.files.stat(&cx.absolute(path))).map(|inode| Some(inode.ok()?.mtime))
        };
        Ok(match operator {
            "=" | "==" | "!=" if self.is_extended => {
                Pattern::new(right).matches(cx, left)? != (operator == "!=")
            }
            "=" | "==" | "!=" => (left == right) != (operator == "!="),
            "<" => left < right,
            ">" => left > right,
            "-eq" => number(left)? == number(right)?,
            "-ne" => number(left)? != number(right)?,
            "-lt" => number(left)? < number(right)?,
            "-le" => number(left)? <= number(right)?,
            "-gt" => number(left)? > number(right)?,
            "-ge" => number(left)? >= number(right)?,
            "-nt" => mtime(left)?.zip(mtime(right)?).is_some_and(|(left, right)| left > right),
            "-ot" => mtime(left)?.zip(mtime(right)?).is_some_and(|(left, right)| left < right),
            "=~" if self.is_extended => {
                cx.charge_within_limit((left.len() + 64).saturating_mul(right.len()))?;
                let regex = regex_lite::RegexBuilder::new(right)
                    .dot_matches_new_line(true)
                    .size_limit(1 << 16)
                    .build();
                regex.map_err(|_| cx.unsupported(format!("=~ {right}")))?.is_match(left)
            }
            _ => return Err(cx.unsupported(operator)),
        })
    }

    /// Evaluates a unary test. If it is unknown whether the file exists, assumes that it does.
    fn unary_or_guess(&mut self, operator: &str, operand: &str) -> Result<bool, Stop> {
        let is_text = ["-n", "-z"].contains(&operator);
        if is_text && !operand.is_empty() && operand.chars().all(|ch| ch == unknown::OUTPUT)
            || operator == "-s" && self.cx.files.holds_output(&self.cx.absolute(operand))
        {
            return Err(self.cx.unknown_output().into());
        }
        let result =
            (is_text || !unknown::is_unknown(operand)).then(|| self.unary(operator, operand));
        match result {
            None | Some(Err(Stop::NotSimulated(_))) if self.cx.assumes() => {
                self.cx.guess(GuessKind::File, &self.cx.absolute(operand));
                self.flags = STATUS_GUESSED;
                Ok(true)
            }
            result => result.unwrap_or(Ok(false)),
        }
    }

    fn unary(&self, operator: &str, operand: &str) -> Result<bool, Stop> {
        let (cx, path) = (&*self.cx, self.cx.absolute(operand));
        let inode = match operator {
            "-z" | "-n" => return Ok(operand.is_empty() == (operator == "-z")),
            "-t" => return Ok(operand.parse().is_ok_and(|fd| cx.is_terminal(fd))),
            "-v" => return Ok(cx.current().env.variables.get(operand).is_some()),
            "-L" | "-h" if cx.files.link(&path).is_some() => return Ok(true),
            "-r" => cx.files.access(&path, Access::Read),
            "-w" => cx.files.access(&path, Access::Write),
            "-x" => cx.files.access(&path, Access::Execute),
            _ => cx.files.stat(&path),
        };
        if inode == Err(FileError::Unknown)
            && ["-e", "-f", "-x"].contains(&operator)
            && let Ok(program) = cx.locate(&path)
        {
            return Ok(program.is_some());
        }
        let Ok(inode) = cx.known(&path, inode)? else { return Ok(false) };
        Ok(match operator {
            "-f" => inode.is_file(),
            "-d" => inode.is_directory(),
            "-c" => inode.content == Content::Device,
            "-s" if inode.content == Content::ImageFile => {
                return Err(crate::NotSimulated::File(path).into());
            }
            "-s" => inode.is_directory() || !inode.bytes().is_empty(),
            "-u" => inode.mode & 0o4000 != 0,
            "-g" => inode.mode & 0o2000 != 0,
            "-k" => inode.mode & 0o1000 != 0,
            "-O" => inode.uid == cx.files.user.uid,
            "-G" => inode.gid == cx.files.user.gid,
            // An inode is never a link, a socket, a named pipe or a block device.
            _ => ["-e", "-r", "-w", "-x"].contains(&operator),
        })
    }
}

/// Implements `expr` for integer operands.
pub(super) fn expr(cx: &mut Context, arguments: &[String]) -> Outcome {
    struct NoVariables;
    impl crate::arithmetic::Variables for NoVariables {
        fn get(&mut self, _: &str) -> Option<String> {
            None
        }

        fn set(&mut self, _: &str, _: i64) -> Option<()> {
            None
        }
    }
    let tokens = arguments.iter().map(|word| match word.as_str() {
        "=" => Some("==".to_owned()),
        "+" | "-" | "*" | "/" | "%" | "(" | ")" | "<" | "<=" | ">" | ">=" | "!=" => {
            Some(word.clone())
        }
        _ => word.parse::<i64>().ok().map(|number| format!("({number})")),
    });
    let text = tokens.collect::<Option<String>>().filter(|text| text.starts_with('('));
    let text = text.ok_or_else(|| cx.unsupported(arguments.join(" ")))?;
    let value = crate::arithmetic::evaluate(&text, &mut NoVariables).map_err(invalid)?;
    cx.print(format!("{value}\n"));
    Ok(Step::Exit((value == 0).into()))
}
