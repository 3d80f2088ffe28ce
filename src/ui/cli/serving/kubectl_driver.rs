//! Runs a command of the built-in kubectl against a timeline, and prints its output.

use std::io;
use std::io::{Read as _, Write as _};

use prova_kubectl::{IoReply, IoRequest};

use crate::kernel::Span;
use crate::runner::{KubectlProgress, KubectlSession, Timeline};
use crate::ui_texts::Key as _;
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::serve::ServeCommandText;

use crate::cli::exit_codes::CliExit;
use crate::cli::kubectl_files::{EDITED_OBJECT_FILE, KubectlFileResult, edit_text, read_file};
use crate::cli::output::console::CliScreen;
use crate::cli::serving::boot_served_cluster::report_failure;
use crate::cli::serving::real_time_pacing::time_after;
use crate::cli::{kubectl_files, read_text_file};

/// The simulated time between two polls of a waiting command.
const POLL_INTERVAL: Span = Span::millis(50);
const INPUT_CHUNK_BYTES: usize = 64 << 10;

/// Runs a command until it exits or has waited for `limit`.
pub(crate) fn run_session(
    session: &mut KubectlSession,
    timeline: &mut Timeline,
    limit: Span,
    screen: &mut CliScreen,
) -> CliExit {
    session.set_lang(screen.lang);
    let deadline = time_after(timeline, limit);
    let mut has_edited = false;
    loop {
        let progress = session.poll(timeline);
        let (stdout, stderr) = session.take_output();
        if !stdout.is_empty() || !stderr.is_empty() {
            screen.write(&stdout);
            screen.flush();
            let _ = io::stderr().write_all(escape_unprintable(&stderr).as_bytes());
        }
        match progress {
            KubectlProgress::Exited(0) => return CliExit::Success,
            KubectlProgress::Exited(code) => {
                return CliExit::Kubectl(u8::try_from(code).unwrap_or(1));
            }
            KubectlProgress::NeedsManifests(name) => session.provide_files(read_manifests(&name)),
            KubectlProgress::NeedsFile(name) => session.provide_files(read_file(&name)),
            KubectlProgress::NeedsEdit(text) => {
                has_edited = true;
                session.provide_files(edit_text(&text, screen.lang))
            }
            KubectlProgress::Waiting
                if session.shell_request() == Some(&IoRequest::Interact { wants_input: true }) =>
            {
                let mut input = vec![0; INPUT_CHUNK_BYTES];
                let count = io::stdin().read(&mut input).unwrap_or(0);
                session.reply(if count == 0 {
                    IoReply::InputEnd
                } else {
                    IoReply::Input(input[..count].to_vec())
                });
            }
            KubectlProgress::Waiting if session.shell_request().is_some() => {
                // Without a shell, a rejected edit has no `/tmp` of a session to go to.
                if let Some(IoRequest::WriteFile { bytes, .. }) = session.shell_request()
                    && has_edited
                {
                    screen.unsaved.hold(EDITED_OBJECT_FILE, bytes);
                }
                session.decline()
            }
            KubectlProgress::Waiting if timeline.run().now() >= deadline => {
                let text =
                    ServeCommandText::StillWaits.fill(screen.lang, &[("limit", limit.to_string())]);
                return report_failure(screen, &text, CliExit::Failed);
            }
            KubectlProgress::Waiting => {
                timeline.seek(time_after(timeline, POLL_INTERVAL).min(deadline))
            }
        }
    }
}

/// Reads the target of `-f`: standard input, a file, or the manifests in a directory.
fn read_manifests(name: &str) -> KubectlFileResult {
    if name != "-" {
        return kubectl_files::read_manifest_files(name);
    }
    let input = read_text_file::read_stdin_bytes()
        .map_err(|error| kubectl_files::read_error_message(name, &error))?;
    Ok(vec![("STDIN".to_owned(), input)])
}
