//! Saves and restores the user's shell settings, for a front end that closes and reopens the shell.

use prova_shell::files::Content;

use super::Workstation;
use super::files::KUBECONFIG;

impl Workstation {
    /// Returns the kubeconfig, if kubectl has written one, and the commands that restore the shell's
    /// settings. Returns `None` while a command is running.
    pub fn settings(&self) -> Option<(Option<String>, Vec<String>)> {
        let kubeconfig = self.kubeconfig().map(str::to_owned);
        (self.status == super::Status::Ready)
            .then(|| (kubeconfig, self.table.settings_script(self.shell)))
    }

    /// The kubeconfig, if kubectl has written one.
    pub fn kubeconfig(&self) -> Option<&str> {
        let inode = self.files.changes().get(KUBECONFIG)?.as_ref()?;
        let Content::File(bytes) = &inode.content else { return None };
        std::str::from_utf8(bytes).ok()
    }

    pub fn restore_settings(&mut self, kubeconfig: Option<&str>, script: &[String]) {
        if let Some(text) = kubeconfig {
            // The error is ignored, because a kubeconfig that is too large to write cannot have come from a shell.
            let _ = self.files.write(KUBECONFIG, text.as_bytes(), crate::kernel::SimTime::ZERO);
        }
        self.table.write_stdin(self.shell, format!("{}\n", script.join("\n")).as_bytes());
        self.run_processes();
        self.output.clear();
    }
}
