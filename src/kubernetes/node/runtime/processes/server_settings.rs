//! Applies the effects of a server's arguments and configuration files: a crash, its port, a bind to the
//! loopback address, and assumptions.

use std::sync::Arc;

use prova_shell::{Files, User};

use crate::images::commands::ServerSettings;
use crate::runtime::Runtime;
use crate::runtime::container_process::PlannedExit;
use crate::runtime::sandbox::Sandbox;
use crate::wire::Cx;
use crate::wire::cri::ContainerId;
use crate::wire::node_machine_messages::AppModel;

use super::ProgramFinding;
use super::log::Log;

impl Runtime {
    /// The container that listens on `port` only for callers in its own pod.
    pub(in crate::runtime) fn find_loopback_listener(
        &self,
        sandbox: &Sandbox,
        port: i32,
    ) -> Option<ContainerId> {
        sandbox.containers.iter().copied().find(|id| {
            self.containers.get(id).filter(|process| process.is_running()).is_some_and(|process| {
                process.index.of(&sandbox.pod.spec).is_some_and(|container| {
                    process.is_listening_only_on_loopback(&self.config.catalog, container, port)
                })
            })
        })
    }

    /// Applies the settings of the programs that now listen in a container.
    pub(super) fn apply_settings(&mut self, id: ContainerId, all: &[ServerSettings]) -> Option<()> {
        let ((process, sandbox), image) = (self.process_and_sandbox(id)?, self.image_of(id)?);
        let is_described = process.known_healthy
            || self.overrides(&sandbox.pod, image.container()).any(|model| model.ports.is_some());
        let mut binds: Vec<_> = all
            .iter()
            .filter_map(|settings| settings.loopback.clone())
            .filter(|_| !is_described)
            .collect();
        for bind in &mut binds {
            bind.is_only_address &= all.len() == 1;
            if let Some(guess) = bind.guess.clone() {
                self.record_finding(id, |name| ProgramFinding::ReliedOn(name, guess));
            }
        }
        for guess in all.iter().flat_map(|settings| &settings.unread) {
            self.record_guess(id, guess.kind, &guess.subject);
        }
        if let [ServerSettings { ports: Some(ports), .. }] = all
            && !is_described
        {
            let process = self.containers.get_mut(&id)?;
            process.model = Arc::new(AppModel {
                ports: Some(ports[..].into()),
                ..AppModel::clone(&process.model)
            });
        }
        if self.containers.get(&id)?.loopback != binds {
            self.containers.get_mut(&id)?.loopback = binds;
        }
        Some(())
    }

    /// Whether a container's server, started without a script, has configuration files that can be checked.
    pub(super) fn reads_configuration(&self, id: ContainerId) -> bool {
        self.process_and_sandbox(id).zip(self.image_of(id)).is_some_and(
            |((process, sandbox), image)| {
                process.crash.is_none()
                    && !process.known_healthy
                    && image.reads_configuration()
                    && !self.is_exit_overridden(&sandbox.pod, image.container())
            },
        )
    }

    /// Checks the server's configuration files, once the container's file system exists.
    pub(super) fn read_configuration(&mut self, cx: &mut Cx<'_>, id: ContainerId) -> Option<()> {
        (!self.shell_decides(id) && self.reads_configuration(id)).then_some(())?;
        let (volumes, mounts) =
            (&mut self.pod_of(id)?.volumes.clone(), &self.shell(id)?.setup.mounts);
        let settings = self.image_of(id)?.server_settings(Some(&Files {
            volumes,
            mounts,
            user: &User::default(),
        }));
        self.apply_settings(id, std::slice::from_ref(&settings));
        let (crash, now) = (settings.crash?, cx.now());
        let process = self.containers.get_mut(&id)?;
        let end = PlannedExit { at: now + crash.after, code: crash.code, oom: false };
        process.model =
            Arc::new(AppModel { ports: Some(Arc::new([])), ..AppModel::clone(&process.model) });
        process.crash = Some(Arc::new(crash));
        // Recreate the log, to remove the lines that report a successful start.
        let log =
            Log::new(now, (&self.config.catalog, self.image_of(id)?), self.containers.get(&id)?);
        self.shell_mut(id)?.log = crate::kernel::Shared::new(log);
        self.exit_no_later_than(cx, id, end);
        Some(())
    }
}
