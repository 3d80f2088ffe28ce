//! Runs a command of the built-in kubectl against a timeline, and prints its output.

use std::io;
use std::io::Write as _;

use crate::kernel::Span;
use crate::lab::{KubectlProgress, KubectlSession, Timeline};
use crate::texts::Key as _;
use crate::texts::escaping::printable;
use crate::texts::serve::Serve;

use crate::cli::exit_codes::Exit;
use crate::cli::kubectl_files;
use crate::cli::kubectl_files::{Files, edited, file};
use crate::cli::output::console::Screen;
use crate::cli::read_text_file;
use crate::cli::serving::boot_served_cluster::fail;
use crate::cli::serving::real_time_pacing::later;

/// The virtual time between two looks at a waiting command.
const STRIDE: Span = Span::millis(50);

/// Runs a command until it ends or has waited for `limit`; `read` gives what `-f` names.
pub(in crate::cli) fn drive(
    session: &mut KubectlSession,
    timeline: &mut Timeline,
    (limit, read): (Span, &dyn Fn(&str) -> Files),
    screen: &mut Screen,
) -> Exit {
    let deadline = later(timeline, limit);
    loop {
        let progress = session.poll(timeline);
        let (stdout, stderr) = session.take_output();
        if !stdout.is_empty() || !stderr.is_empty() {
            screen.write(&stdout);
            screen.flush();
            let _ = io::stderr().write_all(printable(&stderr).as_bytes());
        }
        match progress {
            KubectlProgress::Exited(0) => return Exit::Fine,
            KubectlProgress::Exited(code) => return Exit::Kubectl(u8::try_from(code).unwrap_or(1)),
            KubectlProgress::NeedsManifests(name) => session.provide(read(&name)),
            KubectlProgress::NeedsFile(name) => session.provide(file(&name)),
            KubectlProgress::NeedsEdit(text) => session.provide(edited(&text)),
            KubectlProgress::Waits if timeline.run().now() >= deadline => {
                let text = Serve::StillWaits.fill(screen.lang, &[("limit", limit.to_string())]);
                return fail(screen, &text, Exit::Failed);
            }
            KubectlProgress::Waits => timeline.seek(later(timeline, STRIDE).min(deadline)),
        }
    }
}

/// What `-f` names: standard input, a file, or the manifests in a folder.
pub(in crate::cli) fn manifests(name: &str) -> Files {
    if name != "-" {
        return kubectl_files::manifests(name);
    }
    let read = read_text_file::stdin().map_err(|why| kubectl_files::unreadable(name, &why))?;
    Ok(vec![("STDIN".to_owned(), read.text.into_bytes())])
}
