//! `less` and `more`.
//!
//! Simplified: they print their input at once, as they do into a pipe, and ignore their options. Every front end
//! has its own scrollback.

use std::task::Poll;

use prova_shell::Stream;
use prova_shell::files::absolute_path;

use super::Workstation;
use super::programs::{Job, Turn};

impl Workstation {
    pub(super) fn run_pager(&mut self, job: &Job) -> Turn {
        let program = job.name();
        let names: Vec<&String> =
            job.args().iter().filter(|word| !word.starts_with(['-', '+'])).collect();
        if names.is_empty() {
            return self.print_standard_input(job);
        }

        // Nothing is printed until every file is loaded, because the job starts again after each load.
        let mut results = Vec::new();
        for name in names {
            let Poll::Ready(result) = self.read_file(&absolute_path(&job.command.cwd, name)) else {
                return Turn::Blocked;
            };
            results.push(result.map_err(|error| format!("{program}: {name}: {error}\n")));
        }
        let code = i32::from(results.iter().any(Result::is_err));
        for result in results {
            match result {
                Ok(bytes) => self.table.external_output(job.pid, Stream::Stdout, &bytes),
                Err(error) => self.table.external_output(job.pid, Stream::Stderr, error.as_bytes()),
            }
        }
        Turn::Exit(code)
    }

    fn print_standard_input(&mut self, job: &Job) -> Turn {
        if self.table.is_terminal(job.pid, 0) {
            return self.usage(&format!("{} pod.yaml", job.name()));
        }
        let (bytes, has_ended) = self.table.external_stdin(job.pid);
        if bytes.is_empty() {
            return if has_ended { Turn::Exit(0) } else { Turn::Blocked };
        }
        self.table.external_output(job.pid, Stream::Stdout, &bytes);
        Turn::Active
    }
}
