//! The signal that stops a container, and the programs that have no handler for it.

use prova_shell::signals;

use crate::catalog_rule_types::StopSignal;
use crate::kernel::Span;
use crate::reference::tag;

use super::filesystem::container_filesystem::ContainerFs;
use super::filesystem::container_image::ContainerImage;
use super::image_defaults::{is_private_lookalike, uses_default_command};
use super::process_model::Process;
use super::{SigtermResponse, has_shared_pid_namespace};

impl ContainerFs<'_> {
    pub(super) fn stop_signal(&self) -> u8 {
        let (program, image) = (self.program_or_mirror(), &self.container.image);
        let by_tag =
            program.tag_stop_signals.iter().find(|rule| tag(image).contains(rule.tag.as_str()));
        let (signal, versions) = match (by_tag, &program.stop_signal) {
            (Some(rule), _) => (rule.signal, rule.versions),
            (None, Some(rule)) => (rule.signal, rule.versions),
            (None, None) => return signals::TERM,
        };
        if !versions.matches_image(image) || is_private_lookalike(self.catalog, self.container) {
            return signals::TERM;
        }
        match signal {
            StopSignal::Int => signals::INT,
            StopSignal::Quit => signals::QUIT,
            StopSignal::Term => signals::TERM,
            StopSignal::Usr1 => signals::USR1,
            StopSignal::Winch => signals::WINCH,
        }
    }

    /// The response to the stop signal of a first process without a handler. It ignores the signal if it is PID 1.
    /// If the pod shares its process namespace, the signal has its default action.
    pub(super) fn response_without_handler(&self) -> SigtermResponse {
        let signal = self.stop_signal();
        if has_shared_pid_namespace(self.spec) && signal != signals::WINCH {
            SigtermResponse::Ends(Span::ZERO, 128 + i32::from(signal))
        } else {
            SigtermResponse::Nothing
        }
    }
}

impl ContainerImage<'_> {
    /// The signal that the container runtime sends to stop the container: the image's `STOPSIGNAL`, or SIGTERM.
    pub fn stop_signal(&self) -> u8 {
        self.fs.stop_signal()
    }

    /// How the container responds to its stop signal if its first process has no handler for it.
    pub fn response_without_handler(&self) -> SigtermResponse {
        self.fs.response_without_handler()
    }

    /// How the container responds to its stop signal, if it runs the image's default command.
    pub fn default_command_response(&self) -> SigtermResponse {
        if self.fs.program().ignores_sigterm && uses_default_command(self.container()) {
            self.response_without_handler()
        } else {
            SigtermResponse::Unknown
        }
    }
}

impl Process<'_> {
    /// Whether this is Python's own web server, which has no handler for SIGTERM. Any other script may have one.
    ///
    /// Source: `python3 -m http.server` of Python 3.11, whose `SigCgt` mask lacks the signal.
    pub(super) fn lacks_sigterm_handler(&self) -> bool {
        self.name().starts_with("python")
            && matches!(self.python_module(), Some("http.server" | "SimpleHTTPServer"))
    }

    /// The module that Python's option `-m` names, as in `-m site`, `-um site` and `-X dev -msite`.
    ///
    /// Source: `python3 --help` of Python 3.11.
    fn python_module(&self) -> Option<&str> {
        let mut words = self.arguments.iter().map(Option::as_deref);
        loop {
            let options = words.next()??.strip_prefix('-')?;
            // These options take a value, which is the rest of their word or else the next word.
            let Some(position) = options.find(['c', 'm', 'W', 'X']) else { continue };
            let (option, rest) = options[position..].split_at(1);
            let value = if rest.is_empty() { words.next()?? } else { rest };
            match option {
                "m" => return Some(value),
                "c" => return None,
                _ => {}
            }
        }
    }
}
