//! Models `ln -s`, which fails if the name of the link exists and is no directory.
//!
//! Source: the `ln` of BusyBox 1.35 and of GNU coreutils 9.1.

use prova_shell::files::{FileError, Link, absolute_path};
use prova_shell::{Certainty, Files, ProgramBehavior, ProgramCall};

use super::command_duration_models::{Argument, contains_word};
use super::filesystem::image_contents::is_named_like_utility;
use super::process_model::Lifetime;
use super::script_programs::{ProgramHistory, ScriptPrograms};

/// The commands that remove or rename files. `rm` and `mv` get here only if the shell cannot simulate the call.
const REMOVING_COMMANDS: &str = "find git mv rm rsync unlink xargs";

/// A call of `ln -s TARGET NAME` or `ln -s TARGET`.
struct LinkCommand<'a> {
    target: &'a str,
    name: &'a str,
    /// `-f`
    is_forced: bool,
    /// `-n` or `-T`: a link to a directory does not count as a directory.
    keeps_link: bool,
}

impl<'a> LinkCommand<'a> {
    /// Returns `None` for any other form, option or unknown argument.
    fn parse(arguments: &'a [Argument]) -> Option<Self> {
        let (mut flags, mut operands) = (String::new(), Vec::new());
        for argument in arguments {
            match argument.as_deref()? {
                "--symbolic" => flags.push('s'),
                "--force" => flags.push('f'),
                "--no-dereference" => flags.push('n'),
                word if word.starts_with('-') => flags.push_str(&word[1..]),
                word => operands.push(word),
            }
        }
        let (target, name) = match operands[..] {
            [target] => (target, "."),
            [target, name] => (target, name),
            _ => return None,
        };
        if !flags.contains('s') || flags.chars().any(|flag| !"fnsTv".contains(flag)) {
            return None;
        }
        let (is_forced, keeps_link) = (flags.contains('f'), flags.contains(['n', 'T']));
        Some(LinkCommand { target, name, is_forced, keeps_link })
    }

    /// The path of the new link, or `None` if the name may be a link to a directory.
    fn link_path(&self, files: &Files<'_>, cwd: &str) -> Option<String> {
        let path = absolute_path(cwd, self.name);
        let inside = |directory: &str| {
            let name = self.target.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
            absolute_path(directory, name)
        };
        let (resolved, is_link) = match files.link(&path) {
            Some(_) if self.keeps_link => return Some(path),
            Some(link) => (link.target_from(&path), true),
            None => (path.clone(), false),
        };
        match files.stat(&resolved) {
            Ok(inode) if inode.is_directory() => Some(inside(&resolved)),
            Err(FileError::Unknown) if is_link || self.name.ends_with('/') => None,
            Ok(_) | Err(_) => Some(path),
        }
    }
}

impl ScriptPrograms<'_> {
    /// Applies a program's effect on the symbolic links, and corrects the `behavior` of `ln -s`.
    pub(super) fn update_links(
        &self,
        call: &ProgramCall<'_>,
        files: &mut Files<'_>,
        (path, arguments): (&str, &[Argument]),
        lifetime: &Lifetime,
        behavior: &mut ProgramBehavior,
    ) {
        let name = path.rsplit('/').next().unwrap_or(path);
        let is_remover = contains_word(REMOVING_COMMANDS, name);
        if is_remover {
            files.forget_links();
        }
        if is_remover || matches!(lifetime, Lifetime::Unknown) {
            self.history.set(ProgramHistory { may_have_removed_files: true, ..self.history.get() });
        }
        if name != "ln" || is_named_like_utility(path) {
            return;
        }

        let Some(command) = LinkCommand::parse(arguments) else { return };
        let Some(path) = command.link_path(files, call.cwd) else { return };
        let inode = files.stat(&path);
        let exists = inode.is_ok() || files.link(&path).is_some();
        if exists && !command.is_forced && !self.history.get().may_have_removed_files {
            behavior.exit_code = 1;
            behavior.error = format!("ln: {}: {}\n", command.name, FileError::Exists);
            behavior.certainty = Certainty::Known;
            return;
        }
        let is_certain = match files.link(&path) {
            Some(replaced) => replaced.is_certain,
            None => inode != Err(FileError::Unknown),
        };
        let link = Link { target: command.target.to_owned(), is_certain };
        if files.create_link(&path, link).is_ok() && inode == Err(FileError::NotFound) {
            behavior.certainty = Certainty::Known;
        }
    }
}
