//! Interprets the command of `kubectl exec`.
//!
//! Invariant: nothing is guessed. One part that is not known makes the whole command an error.

use crate::kernel::OrderedMap;

use super::command_duration_models::{Argument, is_in};
use super::command_results::NOT_FOUND;
use super::container_filesystem::Inside;
use super::environment::{Environment, host_name};
use super::interpreter::Play;
use super::parser::{Command, Node, read};
use super::script_stdout::{echoed, plain};
use super::transcript::{Subject, printf};
use super::{Files, Links, Need, service_env_vars};

/// The most parts of a script that are run, counting each iteration.
const STEPS_MAX: u32 = 500;
/// The most shells within one another.
const SHELLS_MAX: u32 = 3;
/// The most output. Unit: bytes.
const BYTES_MAX: usize = 2 << 20;
/// Source: containerd/containerd:pkg/oci/spec.go `defaultUnixEnv`.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const INCOMPLETE: &str =
    "[prova] variables that the image sets, or whose value is not known, are missing\n";

/// The result of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finished {
    /// The standard output.
    pub stdout: String,
    /// The standard error.
    pub stderr: String,
    /// The exit code.
    pub code: i32,
}

impl Finished {
    /// A success that prints this.
    #[must_use]
    pub fn printing(stdout: impl Into<String>) -> Finished {
        Finished { stdout: stdout.into(), ..Finished::default() }
    }

    /// A failure with this message.
    #[must_use]
    pub fn failing(code: i32, stderr: impl Into<String>) -> Finished {
        Finished { stdout: String::new(), stderr: stderr.into(), code }
    }

    fn append(&mut self, next: &Finished) -> Result<(), String> {
        self.stdout.push_str(&next.stdout);
        self.stderr.push_str(&next.stderr);
        self.code = next.code;
        if self.stdout.len() + self.stderr.len() > BYTES_MAX {
            return Err("output of more than 2 MiB".to_owned());
        }
        Ok(())
    }
}

/// Runs a program that needs the cluster. The error names what is not simulated.
pub type Host<'h> = &'h dyn Fn(&str, &[&str]) -> Result<Finished, String>;

struct Shell<'s> {
    /// Expands words.
    play: Play<'s>,
    host: Host<'s>,
    environment: OrderedMap<String, Argument>,
    host_name: String,
    /// Whether `environment` has every variable, with its value.
    is_complete: bool,
    has_exited: bool,
    steps: u32,
    shells: u32,
}

/// Runs a command beside the program of a container, which has made `files`.
///
/// Errors: the part of the command that is not simulated.
pub fn execute(
    subject: Subject<'_>,
    files: Files,
    command: &[&str],
    host: Host<'_>,
) -> Result<Finished, String> {
    let Subject { catalog, spec, index, meta, services } = subject;
    let inside = Inside::of(catalog, spec, index).ok_or("this container")?;
    let find = |name: &str| subject.service(name);
    let links: Links<'_> = &find;
    let given = Environment::of(catalog, inside.container, (meta, spec), Some(links));
    let host_name = host_name(meta, spec).unwrap_or_else(|| spec.node_name.to_string());
    let mut environment: OrderedMap<String, Argument> = OrderedMap::new();
    if inside.has_no_variables() {
        environment.insert("PATH".to_owned(), Some(PATH.to_owned()));
        environment.insert("HOME".to_owned(), (!inside.is_not_root()).then(|| "/root".to_owned()));
    }
    environment.insert("HOSTNAME".to_owned(), Some(host_name.clone()));
    for (name, value) in services.iter().flat_map(|own| service_env_vars::variables(own)) {
        environment.insert(name, Some(value));
    }
    for (name, value) in given.variables.iter() {
        environment.insert(name.clone(), value.clone());
    }
    let is_complete =
        inside.has_no_variables() && !given.has_more && environment.values().all(Option::is_some);
    let sight = |_: &Need| -> Option<bool> { None };
    let mut play = Play::new(&sight, false);
    (play.inside, play.files, play.namespace) = (Some(inside), files, meta.namespace.to_string());
    (play.variables, play.has_more, play.has_links) = (environment.clone(), given.has_more, true);
    let (name, arguments) = command.split_first().ok_or("an empty command")?;
    if play.lacks(name) {
        let why = format!("exec: {name:?}: executable file not found in $PATH");
        let message = "OCI runtime exec failed: exec failed: unable to start container process";
        return Ok(Finished::failing(NOT_FOUND, format!("{message}: {why}\n")));
    }
    let (has_exited, steps, shells) = (false, 0, 0);
    let mut shell =
        Shell { play, host, environment, host_name, is_complete, has_exited, steps, shells };
    shell.program(name, arguments, None)
}

impl Shell<'_> {
    fn node(&mut self, node: &Node, input: Option<&str>) -> Result<Finished, String> {
        self.steps += 1;
        if self.steps > STEPS_MAX {
            return Err(format!("a script of more than {STEPS_MAX} steps"));
        }
        let mut all = Finished::default();
        match node {
            Node::Command(command) => all = self.command(command, input)?,
            Node::List(nodes) => {
                for node in nodes {
                    self.next(node, &mut all)?;
                }
            }
            Node::Chain(first, rest) => {
                self.next(first, &mut all)?;
                for (after_success, node) in rest {
                    if *after_success == (all.code == 0) {
                        self.next(node, &mut all)?;
                    }
                }
            }
            Node::If(parts) => {
                self.next(&parts.0, &mut all)?;
                let branch = if all.code == 0 { &parts.1 } else { &parts.2 };
                self.next(branch, &mut all)?;
            }
            Node::For { name, of, body } => {
                for value in self.play.items(of) {
                    self.play.put(name, Some(value.ok_or("a loop over unknown values")?));
                    self.next(body, &mut all)?;
                }
            }
            Node::Pipe(nodes) => {
                for (number, node) in nodes.iter().enumerate() {
                    let passed = std::mem::take(&mut all.stdout);
                    all.append(&self.node(node, (number > 0).then_some(passed.as_str()))?)?;
                    self.has_exited = false;
                }
            }
            Node::Test(_)
            | Node::Sum(_)
            | Node::Not(_)
            | Node::Background(_)
            | Node::Subshell(_)
            | Node::Redirected(_)
            | Node::While { .. }
            | Node::Case { .. }
            | Node::Function { .. } => return Err("this shell syntax".to_owned()),
        }
        self.play.status = Some(all.code);
        Ok(all)
    }

    /// Runs a part of a script, unless the shell has exited.
    fn next(&mut self, node: &Node, all: &mut Finished) -> Result<(), String> {
        if self.has_exited { Ok(()) } else { all.append(&self.node(node, None)?) }
    }

    fn command(&mut self, command: &Command, input: Option<&str>) -> Result<Finished, String> {
        if command.writes.iter().any(|file| file.plain() != Some("/dev/null")) {
            return Err("writing a file".to_owned());
        }
        if !command.sets.is_empty() {
            return Err("setting a variable".to_owned());
        }
        self.play.blank = None;
        let mut fields = Vec::new();
        for word in &command.words {
            self.play.fields(word, &mut fields);
            if fields.len() > 1000 {
                return Err("a command of more than 1000 words".to_owned());
            }
        }
        let Some(words) = fields.iter().map(plain).collect::<Option<Vec<String>>>() else {
            return Err(format!("the value of {}", self.play.blank.as_deref().unwrap_or("a word")));
        };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let Some((name, arguments)) = words.split_first() else { return Ok(Finished::default()) };
        let is_builtin = *name == "exit" || is_in(super::command_results::BUILTINS, name);
        let mut result = if !is_builtin && self.play.lacks(name) {
            Finished::failing(NOT_FOUND, format!("sh: {name}: not found\n"))
        } else {
            self.program(name, arguments, input)?
        };
        if command.writes.len() > usize::from(command.to_file) {
            result.stderr.clear();
        }
        if command.joins_errors {
            result.stdout.insert_str(0, &std::mem::take(&mut result.stderr));
        }
        if command.to_file {
            result.stdout.clear();
        } else if command.to_errors {
            result.stderr.push_str(&std::mem::take(&mut result.stdout));
        }
        Ok(result)
    }

    fn program(
        &mut self,
        name: &str,
        arguments: &[&str],
        input: Option<&str>,
    ) -> Result<Finished, String> {
        let name = name.rsplit('/').next().unwrap_or(name);
        match (name, arguments, input) {
            ("true" | ":", ..) => Ok(Finished::default()),
            ("false", ..) => Ok(Finished::failing(1, "")),
            ("exit", [code], _) if self.shells > 0 => {
                self.has_exited = true;
                let code = code.parse::<u8>().map_err(|_| format!("exit {code}"))?;
                Ok(Finished::failing(code.into(), ""))
            }
            ("echo", ..) => echo(arguments),
            ("printf", ..) => {
                Ok(Finished::printing(printf(arguments).ok_or("this format of printf")?))
            }
            ("hostname", [], _) => Ok(Finished::printing(format!("{}\n", self.host_name))),
            ("env", [], _) | ("printenv", ..) => Ok(self.print_environment(arguments)),
            ("sh" | "ash" | "bash" | "dash", ["-c", script], _) => self.script(script),
            ("sh" | "ash" | "bash" | "dash", ..) => Err("a shell without -c".to_owned()),
            ("grep", _, Some(input)) => grep(arguments, input),
            _ => (self.host)(name, arguments),
        }
    }

    fn script(&mut self, script: &str) -> Result<Finished, String> {
        // The lexer drops input redirections, so they cannot be found in the parsed script.
        let is_read = self.shells < SHELLS_MAX && !script.contains('<');
        let node = is_read.then(|| read(script)).flatten().ok_or("this shell syntax")?;
        self.shells += 1;
        let result = self.node(&node, None);
        self.shells -= 1;
        self.has_exited = false;
        result
    }

    /// These variables, or all of them.
    fn print_environment(&self, names: &[&str]) -> Finished {
        let mut result = Finished::default();
        for name in names {
            match self.environment.get(*name) {
                Some(Some(value)) => result.stdout.push_str(&format!("{value}\n")),
                Some(None) | None => result.code = 1,
            }
            if result.stdout.len() > BYTES_MAX {
                break;
            }
        }
        if names.is_empty() {
            let all = self.environment.iter();
            let lines =
                all.filter_map(|(name, value)| Some(format!("{name}={}\n", value.as_ref()?)));
            result.stdout = lines.collect();
        }
        if !self.is_complete && (names.is_empty() || result.code != 0) {
            result.stderr.push_str(INCOMPLETE);
        }
        result
    }
}

fn echo(arguments: &[&str]) -> Result<Finished, String> {
    let has_option = arguments.first().is_some_and(|own| is_in("-e -E -ne -en", own));
    if has_option || arguments.iter().any(|own| own.contains(['\\', '*'])) {
        return Err("echo with escapes or patterns".to_owned());
    }
    let words: Vec<Argument> = arguments.iter().map(|own| Some((*own).to_owned())).collect();
    Ok(Finished::printing(echoed(&words)))
}

/// `grep [-i] TEXT`, behind a pipe.
fn grep(arguments: &[&str], input: &str) -> Result<Finished, String> {
    let (ignores_case, pattern) = match arguments {
        [pattern] => (false, *pattern),
        ["-i", pattern] => (true, *pattern),
        _ => return Err("these options of grep".to_owned()),
    };
    if pattern.starts_with('-') || pattern.contains(['\\', '*', '[', '^', '$', '.']) {
        return Err("grep with a regular expression".to_owned());
    }
    let fold = |text: &str| if ignores_case { text.to_lowercase() } else { text.to_owned() };
    let pattern = fold(pattern);
    let mut stdout = String::new();
    for line in input.lines().filter(|line| fold(line).contains(&pattern)) {
        stdout.push_str(line);
        stdout.push('\n');
    }
    Ok(Finished { code: i32::from(stdout.is_empty()), stdout, stderr: String::new() })
}
