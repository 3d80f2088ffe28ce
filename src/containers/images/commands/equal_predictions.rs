//! Compares what Prova predicts for two containers that have the same command and probes. A cluster dump shows that
//! the older one works, and that applies to the newer one only if no prediction tells them apart.

use serde_json::Value;

use crate::api::Container;
use crate::api::pod_probes::Probe;
use crate::models::nginx::image_files;
use crate::reference::{parse_tag_version, tag};

use super::{ContainerImage, ProgramHistory, known_ports, known_probe_failure};

fn probes(container: &Container) -> impl Iterator<Item = &Probe> {
    let all = [&container.startup_probe, &container.readiness_probe, &container.liveness_probe];
    all.into_iter().flatten()
}

impl ContainerImage<'_> {
    /// Whether the image and the security context lead to the same predictions as those of `old`. `files` holds the
    /// known content of the mounted ConfigMaps and Secrets.
    pub fn is_predicted_like(&self, old: &ContainerImage<'_>, files: &[String]) -> bool {
        self.has_privileges_of(old)
            && self.answers_like(old)
            && self.has_programs_of(old, files)
            && (files.is_empty() || self.reads_files_like(old))
    }

    /// Whether the container has lost no privilege that the simulation of its program reads.
    fn has_privileges_of(&self, old: &ContainerImage<'_>) -> bool {
        let is_read_only = |image: &ContainerImage<'_>| {
            image.fs.security_context_field("readOnlyRootFilesystem") == Some(&Value::Bool(true))
        };
        let (user, old_user) = (self.user(), old.user());
        let has_groups = user.gid == old_user.gid
            && old_user.groups.iter().all(|group| user.groups.contains(group));
        let has_capabilities = self.fs.program_or_mirror().capabilities.is_none()
            || self.fs.security_context_field("capabilities")
                == old.fs.security_context_field("capabilities");
        user.uid == old_user.uid
            && (user.uid == 0 || has_groups)
            && (is_read_only(old) || !is_read_only(self))
            && has_capabilities
    }

    fn answers_like(&self, old: &ContainerImage<'_>) -> bool {
        let answers = |image: &ContainerImage<'_>| {
            let (catalog, container) = (image.fs.catalog, image.container());
            let failures: Vec<_> = probes(container)
                .map(|probe| known_probe_failure(catalog, (&image.pod.spec, image.index), probe))
                .collect();
            (known_ports(catalog, container), failures)
        };
        answers(self) == answers(old)
    }

    /// Whether the image has the shell of `old`, and can still run each program that a command or a file mentions.
    fn has_programs_of(&self, old: &ContainerImage<'_>, files: &[String]) -> bool {
        let (container, history) = (self.container(), ProgramHistory::default());
        let hook = container.post_start().and_then(|hook| hook.exec.as_ref());
        let handlers = probes(container).filter_map(|probe| probe.exec.as_deref()).chain(hook);
        let arguments: Vec<&str> = handlers
            .flat_map(|exec| exec.command.iter())
            .chain(container.command.iter().chain(&container.args))
            .map(|argument| argument.as_str())
            .collect();
        if arguments.is_empty() {
            return true;
        }
        let texts = arguments.into_iter().chain(files.iter().map(String::as_str));
        let is_separator = |ch: char| !ch.is_ascii_alphanumeric() && !"/._-".contains(ch);
        let words = texts.flat_map(|text| text.split(is_separator));
        let has_lost_chown = self.user().lacks_chown && !old.user().lacks_chown;
        let is_lost = |word: &str| {
            self.lacks(word, history) && !old.lacks(word, history)
                || has_lost_chown && word.ends_with("chown")
        };
        self.dialect(history) == old.dialect(history)
            && self.fs.working_dir() == old.fs.working_dir()
            && words.filter(|word| !word.is_empty()).all(|word| !is_lost(word))
    }

    /// Which settings a known server accepts depends on its version.
    fn reads_files_like(&self, old: &ContainerImage<'_>) -> bool {
        let version = |image: &ContainerImage<'_>| parse_tag_version(tag(&image.container().image));
        let is_checked = self.reads_configuration()
            || self.fs.is_nginx() && image_files::is_customized(self.container());
        !is_checked || version(self) == version(old)
    }
}
