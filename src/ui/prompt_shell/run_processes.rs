//! Runs the workstation's processes until all of them wait.

use prova_shell::{Flavour, Host, Lookup};

use crate::api::meta::EPOCH_UNIX_SECS;
use crate::kernel::SimTime;

use super::Workstation;
use super::programs::PROGRAMS;

impl Workstation {
    /// Runs the processes on a copy of the files. If they access a file that has not been loaded, the copy is
    /// discarded and the processes return to their earlier state. Returns whether anything happened.
    pub(super) fn run_processes(&mut self) -> bool {
        let offset = self.rewound_seconds * 1_000_000_000;
        let now = self.now.as_nanos().saturating_add(offset);
        let mut backup = None;
        let (progress, volume) = self.files.with_copy(|files| {
            // The copy is needed only if a process runs, and in most rounds none does.
            backup = (!self.table.is_idle_at(now, &files)).then(|| self.table.clone());
            self.table.run(&mut Host {
                now,
                epoch_seconds: EPOCH_UNIX_SECS.cast_signed() - self.rewound_seconds.cast_signed(),
                files,
                hostname: "workstation",
                flavour: Flavour::Gnu,
                dialect: prova_shell::Dialect::Unknown,
                models: None,
                lookup: &|name| {
                    if PROGRAMS.contains(&name) { Lookup::External } else { Lookup::Simulated }
                },
            })
        });
        let needed = self.files.needed_paths(&volume, &progress.events);
        if let Some(backup) = backup
            && !needed.iter().all(|path| self.ensure_loaded(path))
        {
            self.table = backup;
            return true;
        }
        self.files.commit(volume, self.now);
        if !self.windows_paths.is_empty() {
            let names = self.unsaved_files().join(" ");
            self.hint_at_windows_path(&names);
        }
        self.wake_at = progress.wake_at.map(|at| SimTime::from_nanos(at.saturating_sub(offset)));
        let is_active = !progress.events.is_empty();
        progress.events.into_iter().for_each(|event| self.handle_event(event));
        is_active
    }
}
