//! Interprets the command of `kubectl exec`.
//!
//! Invariant: nothing is guessed. If any part is not simulated, the whole command returns an error.

use crate::kernel::OrderedMap;

use super::command_duration_models::{Argument, contains_word};
use super::command_results::NOT_FOUND;
use super::container_filesystem::ContainerFs;
use super::environment::{Environment, host_name};
use super::interpreter::Interpreter;
use super::parser::{ShellNode, SimpleCommand, parse_script};
use super::script_stdout::{echo_output, value_if_fully_known};
use super::transcript::{TargetContainer, format_printf};
use super::{FileChanges, ServiceDependency, ServiceLinks, service_env_vars};

/// The maximum number of syntax nodes to run, counting each iteration.
const MAX_STEPS: u32 = 500;
const MAX_NESTED_SHELLS: u32 = 3;
const MAX_OUTPUT_BYTES: usize = 2 << 20;
/// Source: containerd/containerd:pkg/oci/spec.go `defaultUnixEnv`.
const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const INCOMPLETE: &str =
    "[prova] variables that the image sets, or whose value is not known, are missing\n";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExecOutput {
    pub stdout: String,
    pub stderr: String,
    pub code: i32,
}

impl ExecOutput {
    pub fn success(stdout: impl Into<String>) -> ExecOutput {
        ExecOutput { stdout: stdout.into(), ..ExecOutput::default() }
    }

    pub fn failure(code: i32, stderr: impl Into<String>) -> ExecOutput {
        ExecOutput { stdout: String::new(), stderr: stderr.into(), code }
    }

    fn append(&mut self, next: &ExecOutput) -> Result<(), String> {
        self.stdout.push_str(&next.stdout);
        self.stderr.push_str(&next.stderr);
        self.code = next.code;
        if self.stdout.len() + self.stderr.len() > MAX_OUTPUT_BYTES {
            return Err("output of more than 2 MiB".to_owned());
        }
        Ok(())
    }
}

/// A callback that runs a program that needs access to the cluster. On failure, it returns a description of
/// the feature that is not simulated.
pub type ClusterCommandRunner<'h> = &'h dyn Fn(&str, &[&str]) -> Result<ExecOutput, String>;

struct Shell<'s> {
    /// The interpreter used for shell word expansion.
    interpreter: Interpreter<'s>,
    host: ClusterCommandRunner<'s>,
    environment: OrderedMap<String, Argument>,
    host_name: String,
    /// Whether `environment` contains all of the container's variables and all of their values are known.
    is_complete: bool,
    has_exited: bool,
    steps: u32,
    shells: u32,
}

/// Runs a command in a container whose main process has created `files`.
///
/// Errors: returns the unsupported part of the command if the command cannot be fully simulated.
pub fn execute(
    subject: TargetContainer<'_>,
    files: FileChanges,
    command: &[&str],
    host: ClusterCommandRunner<'_>,
) -> Result<ExecOutput, String> {
    let TargetContainer { catalog, spec, index, meta, services } = subject;
    let fs = ContainerFs::new(catalog, spec, index).ok_or("this container")?;
    let find = |name: &str| subject.find_service(name);
    let links: ServiceLinks<'_> = &find;
    let env = Environment::for_container(catalog, fs.container, (meta, spec), Some(links));
    let host_name = host_name(meta, spec).unwrap_or_else(|| spec.node_name.to_string());
    let mut environment: OrderedMap<String, Argument> = OrderedMap::new();
    if fs.has_no_variables() {
        environment.insert("PATH".to_owned(), Some(PATH.to_owned()));
        environment.insert("HOME".to_owned(), (!fs.is_not_root()).then(|| "/root".to_owned()));
    }
    environment.insert("HOSTNAME".to_owned(), Some(host_name.clone()));
    for (name, value) in
        services.iter().flat_map(|service| service_env_vars::service_env_variables(service))
    {
        environment.insert(name, Some(value));
    }
    for (name, value) in env.variables.iter() {
        environment.insert(name.clone(), value.clone());
    }
    let is_complete =
        fs.has_no_variables() && !env.has_more && environment.values().all(Option::is_some);
    let lookup = |_: &ServiceDependency| -> Option<bool> { None };
    let mut interpreter = Interpreter::new(&lookup, false);
    (interpreter.fs, interpreter.files, interpreter.namespace) =
        (Some(fs), files, meta.namespace.to_string());
    (interpreter.variables, interpreter.has_more, interpreter.has_links) =
        (environment.clone(), env.has_more, true);
    let (name, arguments) = command.split_first().ok_or("an empty command")?;
    if interpreter.is_program_missing(name) {
        let reason = format!("exec: {name:?}: executable file not found in $PATH");
        let message = "OCI runtime exec failed: exec failed: unable to start container process";
        return Ok(ExecOutput::failure(NOT_FOUND, format!("{message}: {reason}\n")));
    }
    let (has_exited, steps, shells) = (false, 0, 0);
    let mut shell =
        Shell { interpreter, host, environment, host_name, is_complete, has_exited, steps, shells };
    shell.run_program(name, arguments, None)
}

impl Shell<'_> {
    fn run_node(&mut self, node: &ShellNode, input: Option<&str>) -> Result<ExecOutput, String> {
        self.steps += 1;
        if self.steps > MAX_STEPS {
            return Err(format!("a script of more than {MAX_STEPS} steps"));
        }
        let mut output = ExecOutput::default();
        match node {
            ShellNode::SimpleCommand(command) => output = self.run_command(command, input)?,
            ShellNode::List(nodes) => {
                for node in nodes {
                    self.run_unless_exited(node, &mut output)?;
                }
            }
            ShellNode::Chain(first, rest) => {
                self.run_unless_exited(first, &mut output)?;
                for (after_success, node) in rest {
                    if *after_success == (output.code == 0) {
                        self.run_unless_exited(node, &mut output)?;
                    }
                }
            }
            ShellNode::If(parts) => {
                self.run_unless_exited(&parts.0, &mut output)?;
                let branch = if output.code == 0 { &parts.1 } else { &parts.2 };
                self.run_unless_exited(branch, &mut output)?;
            }
            ShellNode::For { name, words, body } => {
                for value in self.interpreter.expand_loop_items(words) {
                    self.interpreter
                        .set_variable(name, Some(value.ok_or("a loop over unknown values")?));
                    self.run_unless_exited(body, &mut output)?;
                }
            }
            ShellNode::Pipe(nodes) => {
                for (number, node) in nodes.iter().enumerate() {
                    let piped = std::mem::take(&mut output.stdout);
                    output.append(&self.run_node(node, (number > 0).then_some(piped.as_str()))?)?;
                    self.has_exited = false;
                }
            }
            ShellNode::Test(_)
            | ShellNode::Arithmetic(_)
            | ShellNode::Not(_)
            | ShellNode::Background(_)
            | ShellNode::Subshell(_)
            | ShellNode::Redirected(_)
            | ShellNode::While { .. }
            | ShellNode::Case { .. }
            | ShellNode::Function { .. } => return Err("this shell syntax".to_owned()),
        }
        self.interpreter.status = Some(output.code);
        Ok(output)
    }

    fn run_unless_exited(
        &mut self,
        node: &ShellNode,
        output: &mut ExecOutput,
    ) -> Result<(), String> {
        if self.has_exited { Ok(()) } else { output.append(&self.run_node(node, None)?) }
    }

    fn run_command(
        &mut self,
        command: &SimpleCommand,
        input: Option<&str>,
    ) -> Result<ExecOutput, String> {
        if command.writes.iter().any(|file| file.as_literal() != Some("/dev/null")) {
            return Err("writing a file".to_owned());
        }
        if !command.assignments.is_empty() {
            return Err("setting a variable".to_owned());
        }
        self.interpreter.unknown_value = None;
        let mut fields = Vec::new();
        for word in &command.words {
            self.interpreter.expand_fields(word, &mut fields);
            if fields.len() > 1000 {
                return Err("a command of more than 1000 words".to_owned());
            }
        }
        let Some(words) = fields.iter().map(value_if_fully_known).collect::<Option<Vec<String>>>()
        else {
            return Err(format!(
                "the value of {}",
                self.interpreter.unknown_value.as_deref().unwrap_or("a word")
            ));
        };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let Some((name, arguments)) = words.split_first() else { return Ok(ExecOutput::default()) };
        let is_builtin = *name == "exit" || contains_word(super::command_results::BUILTINS, name);
        let mut result = if !is_builtin && self.interpreter.is_program_missing(name) {
            ExecOutput::failure(NOT_FOUND, format!("sh: {name}: not found\n"))
        } else {
            self.run_program(name, arguments, input)?
        };
        if command.writes.len() > usize::from(command.to_file) {
            result.stderr.clear();
        }
        if command.merges_stderr {
            result.stdout.insert_str(0, &std::mem::take(&mut result.stderr));
        }
        if command.to_file {
            result.stdout.clear();
        } else if command.to_stderr {
            result.stderr.push_str(&std::mem::take(&mut result.stdout));
        }
        Ok(result)
    }

    fn run_program(
        &mut self,
        name: &str,
        arguments: &[&str],
        input: Option<&str>,
    ) -> Result<ExecOutput, String> {
        let name = name.rsplit('/').next().unwrap_or(name);
        match (name, arguments, input) {
            ("true" | ":", ..) => Ok(ExecOutput::default()),
            ("false", ..) => Ok(ExecOutput::failure(1, "")),
            ("exit", [code], _) if self.shells > 0 => {
                self.has_exited = true;
                let code = code.parse::<u8>().map_err(|_| format!("exit {code}"))?;
                Ok(ExecOutput::failure(code.into(), ""))
            }
            ("echo", ..) => run_echo(arguments),
            ("printf", ..) => {
                Ok(ExecOutput::success(format_printf(arguments).ok_or("this format of printf")?))
            }
            ("hostname", [], _) => Ok(ExecOutput::success(format!("{}\n", self.host_name))),
            ("env", [], _) | ("printenv", ..) => Ok(self.print_environment(arguments)),
            ("sh" | "ash" | "bash" | "dash", ["-c", script], _) => self.run_script(script),
            ("sh" | "ash" | "bash" | "dash", ..) => Err("a shell without -c".to_owned()),
            ("grep", _, Some(input)) => run_grep(arguments, input),
            _ => (self.host)(name, arguments),
        }
    }

    fn run_script(&mut self, script: &str) -> Result<ExecOutput, String> {
        // The lexer drops input redirections, so they cannot be found in the parsed script.
        let is_supported = self.shells < MAX_NESTED_SHELLS && !script.contains('<');
        let node =
            is_supported.then(|| parse_script(script)).flatten().ok_or("this shell syntax")?;
        self.shells += 1;
        let result = self.run_node(&node, None);
        self.shells -= 1;
        self.has_exited = false;
        result
    }

    /// Prints the named variables, or all variables if `names` is empty.
    fn print_environment(&self, names: &[&str]) -> ExecOutput {
        let mut result = ExecOutput::default();
        for name in names {
            match self.environment.get(*name) {
                Some(Some(value)) => result.stdout.push_str(&format!("{value}\n")),
                Some(None) | None => result.code = 1,
            }
            if result.stdout.len() > MAX_OUTPUT_BYTES {
                break;
            }
        }
        if names.is_empty() {
            let vars = self.environment.iter();
            let lines =
                vars.filter_map(|(name, value)| Some(format!("{name}={}\n", value.as_ref()?)));
            result.stdout = lines.collect();
        }
        if !self.is_complete && (names.is_empty() || result.code != 0) {
            result.stderr.push_str(INCOMPLETE);
        }
        result
    }
}

fn run_echo(arguments: &[&str]) -> Result<ExecOutput, String> {
    let has_option = arguments.first().is_some_and(|arg| contains_word("-e -E -ne -en", arg));
    if has_option || arguments.iter().any(|arg| arg.contains(['\\', '*'])) {
        return Err("echo with escapes or patterns".to_owned());
    }
    let words: Vec<Argument> = arguments.iter().map(|arg| Some((*arg).to_owned())).collect();
    Ok(ExecOutput::success(echo_output(&words)))
}

/// Runs `grep [-i] TEXT` on piped input.
fn run_grep(arguments: &[&str], input: &str) -> Result<ExecOutput, String> {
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
    Ok(ExecOutput { code: i32::from(stdout.is_empty()), stdout, stderr: String::new() })
}
