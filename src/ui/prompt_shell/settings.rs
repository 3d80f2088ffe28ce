//! Saves and restores the user's shell settings, for a front end that closes and reopens the shell.

use super::Workstation;
use super::files::KUBECONFIG;

impl Workstation {
    /// Returns the kubeconfig, if kubectl has written one, and the commands that restore the shell's
    /// settings. Returns `None` while a command is running.
    pub fn settings(&self) -> Option<(Option<String>, Vec<String>)> {
        let kubeconfig =
            self.files.read(KUBECONFIG).ok().and_then(|bytes| String::from_utf8(bytes).ok());
        (self.status == super::Status::Ready)
            .then(|| (kubeconfig, self.table.settings_script(self.shell)))
    }

    pub fn restore_settings(&mut self, kubeconfig: Option<&str>, script: &[String]) {
        if let Some(text) = kubeconfig {
            // The error is ignored, because a kubeconfig that is too large to write cannot have come from
            // `settings`.
            let _ = self.files.write(KUBECONFIG, text.as_bytes(), crate::kernel::SimTime::ZERO);
        }
        self.table.write_stdin(self.shell, format!("{}\n", script.join("\n")).as_bytes());
        self.run_processes();
        self.output.clear();
    }
}
