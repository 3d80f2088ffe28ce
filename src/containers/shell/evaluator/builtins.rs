//! The builtins: commands that run inside the shell process.

use std::str::FromStr;
use std::sync::Arc;

use super::invocation::read_script;
use super::variables::{DECLARATIONS, list_variables};
use super::{Cleanup, Frame, Shell, error};
use crate::command::{Context, Outcome, Step, Stop};
use crate::files::{Access, FileError};
use crate::grammar::quote;
use crate::host::{NotSimulated, signals};
use crate::limits::MAX_DEFINITIONS;
use crate::unknown::{self, GuessKind, STATUS_UNKNOWN};
use crate::utilities::{self, Options};

/// The POSIX special builtins. An error in a special builtin ends the script, and variable assignments that
/// prefix it stay in effect afterwards.
pub(super) const SPECIAL_BUILTINS: &str =
    ": . break continue eval exec exit export local readonly return set shift source trap unset";
const REGULAR_BUILTINS: &str = "echo [ [[ true test printf false alias cd command declare hash jobs kill let pwd read type typeset umask unalias wait";
/// Builtins that are not simulated. They must not be looked up as programs, which would report them as
/// missing from the image.
const UNSUPPORTED_BUILTINS: &str = "bg builtin complete disown fg getopts history mapfile popd pushd readarray shopt time times ulimit";
const KEYWORDS: &str = "! { } case do done elif else esac fi for function if in then until while";

pub(super) fn is_listed(list: &str, name: &str) -> bool {
    list.as_bytes().split(|byte| *byte == b' ').any(|word| word == name.as_bytes())
}

pub(super) fn is_builtin(name: &str) -> bool {
    // A word that contains `]=` assigns to an array element. Arrays are not simulated, so treat the word as
    // an unsupported builtin.
    [REGULAR_BUILTINS, SPECIAL_BUILTINS, UNSUPPORTED_BUILTINS]
        .iter()
        .any(|list| is_listed(list, name))
        || name.contains("]=")
}

pub(super) fn number<T: FromStr>(text: &str) -> Result<T, Stop> {
    text.parse().map_err(|_| error(format!("Illegal number: {text}")))
}

impl Shell {
    pub(super) fn run_builtin(
        &mut self,
        cx: &mut Context,
        name: &str,
        arguments: &[String],
    ) -> Outcome {
        let count = || {
            arguments.first().map_or(Ok(1), |text| number::<u32>(text)).map(|count| count as usize)
        };
        let status = match name {
            ":" => 0,
            "exec" | "hash" if arguments.is_empty() || arguments == ["-r"] => 0,
            "exec" => return Ok(cx.exec(Options::parse(cx, arguments, "")?.operands)),
            "exit" | "return" => return self.leave(cx, name == "return", arguments.first()),
            "break" | "continue" if count()? == 0 => return Err(error("Illegal number: 0")),
            "break" | "continue" => return Ok(self.leave_loops(cx, count()?, name == "continue")),
            "eval" => self.evaluate(arguments.join(" ").into()),
            "." | "source" => self.source(cx, arguments)?,
            "shift" => {
                let rest = self.scope.arguments.get(count()?..).map(Arc::<[String]>::from);
                cx.charge(self.scope.arguments.iter().map(|word| word.len() + 8).sum());
                rest.map(|rest| self.scope.arguments = rest).is_none().into()
            }
            "set" if arguments.is_empty() => {
                list_variables(cx, "", |variable| variable.value.is_some())
            }
            "set" => {
                if let Some(operands) = self.set_options(cx, arguments, "")? {
                    self.scope.arguments = operands.into();
                }
                0
            }
            "[[" => super::dialects::ash_test(cx, arguments)?,
            "unset" => self.unset(cx, arguments)?,
            "trap" => trap(cx, arguments)?,
            "cd" => change_directory(cx, arguments)?,
            "alias" => self.alias(cx, arguments)?,
            "unalias" => self.unalias(arguments)?,
            "let" => {
                (arguments.iter().try_fold(0, |_, text| self.calculate(cx, text))? == 0).into()
            }
            "type" => self.describe(cx, Options::parse(cx, arguments, "")?.operands, true)?,
            "command" => return self.command(cx, arguments),
            "umask" => umask(cx, &arguments.join(" "))?,
            "jobs" => self.list_jobs(cx, arguments)?,
            "wait" => return self.start_wait(cx, arguments),
            "read" => return self.start_read(cx, arguments),
            "kill" => run_utility(cx, name, &self.resolve_jobs(cx, arguments)?)?,
            _ if is_listed(DECLARATIONS, name) => self.declare(cx, name, arguments)?,
            _ => run_utility(cx, name, arguments)?,
        };
        Ok(self.finish(status))
    }

    /// Pushes a script onto the stack to run next. Returns the initial value of `$?`.
    fn evaluate(&mut self, script: Arc<str>) -> i32 {
        let status = if script.trim().is_empty() { 0 } else { self.scope.status };
        self.push(Frame::Script(script, 0));
        status
    }

    fn source(&mut self, cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
        let Some((name, rest)) = arguments.split_first() else { return Ok(2) };
        let found = cx.search_path(name, Access::Read);
        let is_in_path_only =
            self.scope.syntax.is_strict() && found.is_none() && !name.contains('/');
        if is_in_path_only && cx.files.read(&cx.absolute(name)).is_ok() {
            // Dash does not search the working directory. Whether BusyBox does depends on a build option.
            return Err(if self.scope.is_dash() {
                error(format!("{name}: not found"))
            } else {
                cx.unsupported(name)
            });
        }
        let script = read_script(cx, found.as_ref().unwrap_or(name))?;
        let outer = (!rest.is_empty() && !self.scope.is_dash())
            .then(|| std::mem::replace(&mut self.scope.arguments, rest.into()));
        self.push(Frame::Cleanup(Cleanup::Source(outer)));
        Ok(self.evaluate(script))
    }

    /// Implements `exit` and `return`.
    fn leave(&mut self, cx: &mut Context, returns: bool, code: Option<&String>) -> Outcome {
        let code = match code {
            Some(text) if unknown::is_unknown(text) => Some(STATUS_UNKNOWN),
            Some(text) if self.scope.is_bash() => {
                Some(text.parse().map_or(2, |code: i32| code & 0xff))
            }
            Some(text) => Some(number::<u32>(text)?.cast_signed() & 0xff),
            None => None,
        };
        let frames = || self.stack.iter().map(|(frame, _)| frame);
        let call = frames().rposition(|frame| {
            matches!(frame, Frame::Cleanup(Cleanup::Function(..) | Cleanup::Source(_)))
        });
        if let Some(depth) = call.or(cx.current().is_interactive.then_some(1)).filter(|_| returns) {
            self.unwind(cx, depth);
            return Ok(self.finish(code.unwrap_or(self.scope.status)));
        }
        if returns && self.scope.is_bash() {
            return Err(error("can only `return' from a function or sourced script"));
        }
        let before_trap = frames().rev().find_map(|frame| {
            if let Frame::EndTrap(status) | Frame::Exit(status) = frame {
                Some(*status)
            } else {
                None
            }
        });
        Ok(self.exit(cx, code.or(before_trap).unwrap_or(self.scope.status)))
    }

    fn command(&mut self, cx: &mut Context, arguments: &[String]) -> Outcome {
        let options = Options::parse(cx, arguments, "pvV")?;
        if options.has('v') || options.has('V') {
            let status = self.describe(cx, options.operands, options.has('V'))?;
            return Ok(self.finish(status));
        }
        if options.operands.first().is_some_and(|name| name == "command") {
            return Err(cx.unsupported("command"));
        }
        self.run_command(cx, options.operands, false)
    }

    /// Implements `type` and `command -v`.
    fn describe(&self, cx: &mut Context, names: &[String], is_verbose: bool) -> Result<i32, Stop> {
        let mut status = 0;
        for name in names {
            let kinds = [
                (is_listed(KEYWORDS, name), "a shell keyword"),
                (self.scope.functions.contains_key(name.as_str()), "a function"),
                (
                    is_listed(SPECIAL_BUILTINS, name) && !self.lacks_builtin(name),
                    "a special shell builtin",
                ),
                (is_builtin(name) && !self.lacks_builtin(name), "a shell builtin"),
            ];
            let (short, long) = if let Some(text) = self.scope.aliases.get(name) {
                (format!("alias {name}={}", quote(text)), format!("an alias for {text}"))
            } else if let Some((_, kind)) = kinds.into_iter().find(|(applies, _)| *applies) {
                (name.clone(), kind.into())
            } else if let Some(path) = cx.locate(name)? {
                (path.clone(), path)
            } else {
                if is_verbose {
                    cx.print(format!("{name}: not found\n"));
                }
                status = if self.scope.is_bash() { 1 } else { 127 };
                continue;
            };
            cx.print(if is_verbose { format!("{name} is {long}\n") } else { short + "\n" });
        }
        Ok(status)
    }

    fn alias(&mut self, cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
        let aliases = Arc::make_mut(&mut self.scope.aliases);
        let operands = if arguments.is_empty() {
            aliases.keys().cloned().collect()
        } else {
            arguments.to_vec()
        };
        for operand in operands {
            match (
                operand.split_once('=').filter(|(name, _)| !name.is_empty()),
                aliases.get(&operand),
            ) {
                (Some(_), _) if aliases.len() >= MAX_DEFINITIONS => {
                    return Err(Stop::Limit(2, "too many aliases".into()));
                }
                (Some((name, text)), _) => drop(aliases.insert(name.into(), text.into())),
                (None, Some(text)) => cx.print(format!("{operand}={}\n", quote(text))),
                (None, None) => return Err(Stop::Failed(1, format!("{operand} not found"))),
            }
        }
        Ok(0)
    }

    fn unalias(&mut self, names: &[String]) -> Result<i32, Stop> {
        let aliases = Arc::make_mut(&mut self.scope.aliases);
        for name in names {
            if name == "-a" {
                aliases.clear();
            } else if aliases.remove(name).is_none() {
                return Err(Stop::Failed(1, format!("{name} not found")));
            }
        }
        Ok(0)
    }
}

/// Runs a builtin that also exists as a program, such as `echo`. All of these finish in one step.
fn run_utility(cx: &mut Context, name: &str, arguments: &[String]) -> Result<i32, Stop> {
    if let Some(start) = utilities::find(name)
        && let Step::Exit(code) = start(cx, arguments)?
    {
        return Ok(code);
    }
    Err(NotSimulated::Program([&[name.to_owned()], arguments].concat()).into())
}

pub(super) fn trap(cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
    let operands = Options::parse(cx, arguments, "")?.operands;
    let (action, names) = match operands {
        [] => {
            for (signal, action) in cx.current().env.traps.clone() {
                cx.print(format!(
                    "trap -- {} {}\n",
                    quote(&action),
                    signals::name(signal).unwrap_or_default()
                ));
            }
            return Ok(0);
        }
        [action, names @ ..] if !names.is_empty() && action.parse::<u8>().is_err() => {
            (action.as_str(), names)
        }
        _ => ("-", operands),
    };
    let mut status = 0;
    for name in names {
        if is_listed("ERR DEBUG RETURN CHLD SIGCHLD", name) {
            return Err(cx.unsupported(name));
        }
        match signals::parse(name) {
            Some(signal) if action == "-" => drop(cx.process().env.traps.remove(&signal)),
            Some(signal) => drop(cx.process().env.traps.insert(signal, action.into())),
            None => {
                cx.warn(format!("{name}: invalid signal specification"));
                status = 1;
            }
        }
    }
    Ok(status)
}

fn umask(cx: &mut Context, mask: &str) -> Result<i32, Stop> {
    if mask.is_empty() {
        cx.print(format!("{:04o}\n", cx.umask()));
    } else {
        cx.process().env.umask =
            u32::from_str_radix(mask, 8).map_err(|_| cx.unsupported(mask))? & 0o777;
    }
    Ok(0)
}

fn change_directory(cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
    let operand = Options::parse(cx, arguments, "LP")?.operands.first().map(String::as_str);
    let variables = &cx.current().env.variables;
    let target = if operand == Some("-") {
        variables.get("OLDPWD")
    } else {
        operand.or(variables.get("HOME"))
    };
    let target = target.filter(|target| !target.is_empty()).unwrap_or(".").to_owned();
    let path = cx.absolute(&target);
    if cx.assumes() && cx.files.stat(&path) == Err(FileError::Unknown) {
        cx.files.assume_directory(&path);
        cx.guess(GuessKind::File, &path);
    }
    let entered = cx.files.stat(&path).and_then(|inode| {
        if inode.is_directory() {
            cx.files.access(&path, Access::Execute)
        } else {
            Err(FileError::NotDirectory)
        }
    });
    cx.known(&path, entered)?.map_err(|reason| error(format!("can't cd to {target}: {reason}")))?;
    let old = std::mem::replace(&mut cx.process().env.cwd, path.as_str().into());
    cx.variables().export("OLDPWD", &old);
    cx.variables().export("PWD", &path);
    if operand == Some("-") {
        cx.print(path + "\n");
    }
    Ok(0)
}
