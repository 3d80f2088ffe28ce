//! Saves and restores the user's shell settings, for a front end that closes and reopens the shell.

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

    /// Gives kubectl the kubeconfig of an earlier shell, and with it the current namespace.
    pub fn restore_kubeconfig(&mut self, text: &str) {
        // The error is ignored, because a kubeconfig that is too large to write cannot have come from a shell.
        let _ = self.files.write(KUBECONFIG, text.as_bytes(), crate::kernel::SimTime::ZERO);
    }

    pub fn restore_settings(&mut self, kubeconfig: Option<&str>, script: &[String]) {
        if let Some(text) = kubeconfig {
            self.restore_kubeconfig(text);
        }
        self.table.write_stdin(self.shell, format!("{}\n", script.join("\n")).as_bytes());
        self.run_processes();
        self.output.clear();
    }
}
