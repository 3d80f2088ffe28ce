//! The commands that concern processes, and those that are builtins too.
//!
//! | File | Contents |
//! |---|---|
//! | `printf` | `echo`, `printf` |
//! | `test` | `test`, `[`, `[[`, `expr` |
//! | `processes` | `sleep`, `timeout`, `kill`, `ps`, `env`, `sudo`, `printenv`, `which`, `uname` |
//! | `xargs` | `xargs` |

pub(crate) mod printf;
mod processes;
pub(crate) mod test;
mod xargs;

pub(crate) use processes::{parse_duration, sudo};

use crate::command::{Context, Outcome, Start, Step, Stop, resume};

/// Whether this package can run the program with this base name.
pub fn is_simulated(name: &str) -> bool {
    find(name).is_some()
}

pub(crate) fn find(name: &str) -> Option<Start> {
    Some(match name {
        "sh" | "ash" | "bash" | "dash" => crate::evaluator::start,
        "true" => |_, _| Ok(Step::Exit(0)),
        "false" => |_, _| Ok(Step::Exit(1)),
        "pwd" => |cx, _| print_and_exit(cx, format!("{}\n", cx.cwd())),
        "clear" => |cx, _| print_and_exit(cx, "\x1b[H\x1b[J"),
        "arch" => |cx, _| processes::uname(cx, &["-m".into()]),
        "nohup" => processes::nohup,
        "echo" => printf::echo,
        "printf" => printf::printf,
        "test" | "[" => test::test,
        "expr" => test::expr,
        "env" => processes::env,
        "kill" => processes::kill,
        "printenv" => processes::printenv,
        "ps" => processes::ps,
        "sleep" => processes::sleep,
        "timeout" => processes::timeout,
        "uname" => processes::uname,
        "which" => processes::which,
        "xargs" => xargs::xargs,
        "yes" => yes,
        _ => return crate::commands::find(name),
    })
}

fn print_and_exit(cx: &mut Context, output: impl AsRef<[u8]>) -> Outcome {
    cx.print(output);
    Ok(Step::Exit(0))
}

fn failure(message: impl Into<String>) -> Stop {
    Stop::Failed(1, message.into())
}

fn yes(_: &mut Context, arguments: &[String]) -> Outcome {
    let line = if arguments.is_empty() { "y\n".into() } else { arguments.join(" ") + "\n" };
    resume(move |cx| {
        cx.print(line.repeat(1 + 4096 / line.len()));
        Ok(Step::Continue)
    })
}

/// Parsed short options. Parsing stops at the first operand, because the remaining arguments may belong to
/// another command.
pub(crate) struct Options<'a> {
    given: Vec<(char, &'a str)>,
    pub(crate) operands: &'a [String],
}

impl<'a> Options<'a> {
    /// In `letters`, a colon follows each option that takes a value. Any other option is not simulated.
    pub(crate) fn parse(
        cx: &Context,
        arguments: &'a [String],
        letters: &str,
    ) -> Result<Self, Stop> {
        let (mut given, mut words) = (Vec::new(), arguments.iter());
        while let Some(word) =
            words.as_slice().first().filter(|word| word.len() > 1 && word.starts_with('-'))
        {
            words.next();
            if word == "--" {
                break;
            }
            let mut chars = word[1..].chars();
            while let Some(flag) = chars.next() {
                let (_, after) = letters
                    .split_once(flag)
                    .filter(|_| flag != ':')
                    .ok_or_else(|| cx.unsupported(word))?;
                if after.starts_with(':') {
                    let value = Some(chars.as_str())
                        .filter(|rest| !rest.is_empty())
                        .or_else(|| Some(words.next()?));
                    given.push((
                        flag,
                        value.ok_or_else(|| {
                            failure(format!("option requires an argument -- '{flag}'"))
                        })?,
                    ));
                    break;
                }
                given.push((flag, ""));
            }
        }
        Ok(Self { given, operands: words.as_slice() })
    }

    fn values(&self, flag: char) -> impl Iterator<Item = &'a str> {
        self.given.iter().filter(move |option| option.0 == flag).map(|option| option.1)
    }

    pub(crate) fn value(&self, flag: char) -> Option<&'a str> {
        self.values(flag).last()
    }

    pub(crate) fn has(&self, flag: char) -> bool {
        self.value(flag).is_some()
    }
}
