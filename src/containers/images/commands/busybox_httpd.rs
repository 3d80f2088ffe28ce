//! Simulates BusyBox's `httpd` as a process in the simulated shell.
//!
//! Source: the responses of `httpd` in BusyBox 1.35.

use prova_shell::files::{FileError, absolute_path};
use prova_shell::{Files, ProgramBehavior, ProgramCall, is_unknown};

use crate::crash::CrashKind;
use crate::kernel::Span;
use crate::servers::{HttpRequest, HttpResponse, Page, file_response, status_page};

use super::filesystem::container_filesystem::ContainerFs;
use super::listeners::localhost_bound_servers::{LoopbackBind, is_loopback};
use super::script_programs::{ScriptPrograms, StartedProgram};

/// The response of an `httpd` that serves the directory `root`, or `None` if it is unknown.
pub fn httpd_response(
    root: &str,
    request: &HttpRequest<'_>,
    read: &dyn Fn(&str) -> Page,
) -> Option<HttpResponse> {
    let path = request.path();
    let has_rules = matches!(read(&format!("{root}/httpd.conf")), Page::File(_));
    if has_rules || path.contains('%') || path.contains("..") || path.starts_with("/cgi-bin/") {
        return None;
    }
    let index = if path.ends_with('/') { "index.html" } else { "" };
    let page = Some(read(&format!("{root}{path}{index}")))
        .filter(|page| !matches!(page, Page::Unknown))?;
    let (status, headers, body) = file_response(request, path, page);
    Some(match status {
        301 => (302, headers, Vec::new()),
        405 => status_page(501),
        _ => (status, headers, body),
    })
}

impl ScriptPrograms<'_> {
    /// Models an `httpd` process. Returns `None` if it has an option other than `-f`, `-v`, `-p` and `-h`, or
    /// an argument whose value is unknown.
    pub(super) fn model_httpd(
        &self,
        call: &ProgramCall<'_>,
        files: &Files<'_>,
        fs: ContainerFs<'_>,
    ) -> Option<ProgramBehavior> {
        let (mut address, mut root, mut is_daemon) = ("80", ".", true);
        let mut words = call.argv[1..].iter();
        while let Some(word) = words.next() {
            let rest = word.strip_prefix('-')?.trim_start_matches(['f', 'v']);
            is_daemon &= !word[..word.len() - rest.len()].contains('f');
            let Some((option, attached)) = rest.split_at_checked(1) else { continue };
            let value = if attached.is_empty() { words.next()? } else { attached };
            match option {
                "p" => address = value,
                "h" if !is_unknown(value) => root = value,
                _ => return None,
            }
        }
        let (port, root) =
            (address.rsplit(':').next()?.parse().ok()?, absolute_path(call.cwd, root));
        if files.stat(&root) == Err(FileError::NotFound) {
            let error =
                format!("httpd: can't change directory to '{root}': No such file or directory\n");
            let crash = CrashKind::MissingFile.about(root).with_value("httpd").exits(1, Span::ZERO);
            return Some(self.fail(call, crash, Some(error)));
        }
        let (behavior, mut started) = self.server(fs, is_daemon);
        started.settings.loopback = is_loopback(address).then_some(LoopbackBind {
            port: Some(port),
            is_only_address: false,
            guess: None,
        });
        Some(self.announce(
            call,
            // `httpd` has no handler for SIGTERM.
            ProgramBehavior { on_termination: None, output: Some(String::new()), ..behavior },
            StartedProgram { ports: Some(Some(vec![port])), document_root: Some(root), ..started },
        ))
    }
}
