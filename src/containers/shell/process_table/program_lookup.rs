//! Finds and starts programs and scripts.

use super::process::External;
use super::{Body, Context};
use crate::command::{Outcome, Step, Stop};
use crate::files::{Access, Content, FileError};
use crate::host::{Event, Flavour, Lookup, NotSimulated};
use crate::unknown::{GuessKind, is_unknown};
use crate::utilities::{find, sudo};

/// The directories that contain the image's programs.
const PROGRAM_DIRECTORIES: [&str; 6] =
    ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
/// The commands that can still run when one of their arguments has an unknown value.
const WRAPPING_COMMANDS: [&str; 10] =
    ["[", "ash", "bash", "dash", "echo", "env", "nohup", "sh", "test", "timeout"];

impl Context<'_> {
    /// Searches `PATH` for a file that has this name and whose contents are known.
    pub(crate) fn search_path(&self, name: &str, access: Access) -> Option<String> {
        let path = self.current().env.variables.get("PATH").filter(|_| !name.contains('/'))?;
        path.split(':').take(64).map(|directory| format!("{directory}/{name}")).find(|path| {
            let inode = self.files.access(&self.absolute(path), access);
            inode.is_ok_and(|inode| matches!(inode.content, Content::File(_)))
        })
    }

    /// Asks the host whether the image has this program. Returns `None` if `name` is a path that must be
    /// looked up as an ordinary file.
    fn installed(&self, name: &str) -> Option<Lookup> {
        let Some((directory, base)) = name.rsplit_once('/') else {
            return Some((self.lookup)(name));
        };
        let (lookup, content) =
            ((self.lookup)(base), self.files.stat(&self.absolute(name)).map(|inode| inode.content));
        let is_standard = PROGRAM_DIRECTORIES.contains(&self.absolute(directory).as_str())
            && !matches!(content, Ok(Content::File(_)));
        let is_elsewhere = lookup == Lookup::External
            && name.starts_with('/')
            && content == Err(FileError::Unknown);
        (is_standard || is_elsewhere).then_some(lookup)
    }

    /// Whether other containers' processes, which are not in this table, can be seen and signaled.
    pub(crate) fn shares_processes(&self) -> bool {
        (self.lookup)("kill") == Lookup::Unknown
    }

    /// The path of a program, if it exists.
    pub(crate) fn locate(&self, name: &str) -> Result<Option<String>, Stop> {
        if let Some(path) = self.search_path(name, Access::Execute) {
            return Ok(Some(path));
        }
        let directory = match self.installed(name) {
            None => {
                let inode =
                    self.known(name, self.files.access(&self.absolute(name), Access::Execute))?;
                return Ok(inode.is_ok_and(|inode| inode.is_file()).then(|| name.into()));
            }
            Some(Lookup::Missing) => return Ok(None),
            Some(Lookup::External) => "/usr/local/bin",
            Some(Lookup::Simulated | Lookup::Assumed)
                if name.rsplit('/').next().and_then(find).is_some() =>
            {
                if self.flavour == Flavour::Gnu { "/usr/bin" } else { "/bin" }
            }
            Some(Lookup::Simulated | Lookup::Assumed | Lookup::Unknown) => {
                return Err(NotSimulated::Program(vec![name.into()]).into());
            }
        };
        Ok(Some(crate::files::absolute_path(directory, name)))
    }

    pub(super) fn start_program(&mut self) -> Outcome {
        let argv = self.current().argv.clone();
        let Some((name, arguments)) = argv.split_first().filter(|(name, _)| !name.is_empty())
        else {
            return self.fail_to_start("", FileError::NotFound);
        };
        let passes_arguments_on = WRAPPING_COMMANDS.contains(&self.name());
        let is_missing = self.installed(name) == Some(Lookup::Missing);
        if is_unknown(name) {
            return Err(NotSimulated::Program(argv.to_vec()).into());
        } else if let Some(path) = self.search_path(name, Access::Execute) {
            return self.start_script(&path, arguments);
        }
        if self.installed(name) == Some(Lookup::Assumed) && self.assumes() {
            self.report_guess(GuessKind::Program, name.rsplit('/').next().unwrap_or(name));
        }
        if arguments.iter().any(|word| is_unknown(word))
            && self.installed(name).is_some()
            && !(passes_arguments_on || is_missing)
        {
            return Err(NotSimulated::Program(argv.to_vec()).into());
        }
        if self.is_workstation() && self.name() == "sudo" && self.installed(name).is_some() {
            return sudo(self, arguments);
        }
        match (self.installed(name), find(self.name())) {
            (None, _) => self.start_script(name, arguments),
            (Some(Lookup::Missing), _) => self.fail_to_start(name, FileError::NotFound),
            (Some(Lookup::Simulated | Lookup::Assumed), Some(start)) => start(self, arguments),
            (Some(Lookup::Simulated | Lookup::Assumed | Lookup::Unknown), _) => {
                Err(NotSimulated::Program(argv.to_vec()).into())
            }
            (Some(Lookup::External), _) => {
                let process = self.current();
                let env = process
                    .env
                    .variables
                    .exported()
                    .map(|(name, value)| (name.into(), value.into()))
                    .collect();
                let (session, pid, cwd) = (process.session, process.pid, self.cwd().into());
                self.ask_owner(Event::External { session, pid, argv: argv.to_vec(), env, cwd });
                self.next_body = Some(Body::External(External::default()));
                Ok(Step::Wait(None))
            }
        }
    }

    fn start_script(&mut self, name: &str, arguments: &[String]) -> Outcome {
        let path = self.absolute(name);
        let bytes =
            match self.files.access(&path, Access::Execute).and_then(|_| self.files.read(&path)) {
                Ok(bytes) if !bytes.starts_with(b"\x7fELF") => bytes,
                Err(FileError::Unknown) if !name.starts_with('/') && !self.assumes() => {
                    return Err(NotSimulated::File(path).into());
                }
                Ok(_) | Err(FileError::Unknown) => {
                    return Err(NotSimulated::Program(self.current().argv.to_vec()).into());
                }
                Err(error) => return self.fail_to_start(name, error),
            };
        let head = self.decode_script(&bytes[..bytes.len().min(256)]).text;
        let interpreter = head.split('\n').next().and_then(|line| line.strip_prefix("#!"));
        // A shell runs a script without a `#!` line itself, but the container runtime does not. Source:
        // execve(2).
        if interpreter.is_none() && self.is_started_by_runtime() {
            self.eprint(format!("exec {name}: exec format error\n"));
            return Ok(Step::Exit(255));
        }
        // With Windows line endings, the carriage return becomes part of the interpreter's name, so the
        // interpreter is not found.
        if interpreter.is_some_and(|line| line.ends_with('\r') && !line.contains(" -")) {
            let outcome = self.fail_to_start(name, FileError::NotFound);
            self.eprint(format!("{} in {name}\n", crate::CRLF_NOTICE));
            return outcome;
        }
        let words = interpreter.unwrap_or("sh").split([' ', '\t']).filter(|word| !word.is_empty());
        let argv: Vec<String> =
            words.chain([name]).map(str::to_owned).chain(arguments.to_vec()).collect();
        if self.installed(&argv[0]).is_none()
            || self.search_path(&argv[0], Access::Execute).is_some()
        {
            return Err(NotSimulated::Program(argv).into());
        }
        self.charge(argv.iter().map(|word| word.len() + 8).sum());
        Ok(self.exec(&argv))
    }

    fn is_started_by_runtime(&self) -> bool {
        self.current().parent == 0 && self.env("SHLVL").is_none()
    }

    fn fail_to_start(&mut self, name: &str, error: FileError) -> Outcome {
        let is_missing = matches!(error, FileError::NotFound | FileError::NotDirectory);
        let reason = if is_missing { "not found" } else { "Permission denied" };
        self.eprint(format!("sh: {name}: {reason}\n"));
        Ok(Step::Exit(if is_missing { 127 } else { 126 }))
    }
}
