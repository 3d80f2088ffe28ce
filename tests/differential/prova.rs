//! Prova's side: a paused `prova serve`, whose clock `prova clock` moves.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use crate::Result;
use crate::client::{Client, Response};
use crate::driver::Server;
use crate::situation::Request;

/// The virtual time that passes in one rest.
pub(crate) const REST: Duration = Duration::from_secs(30);

pub(crate) struct Prova {
    program: PathBuf,
    client: Client,
    process: Process,
    /// Kept open, so that the server can go on printing.
    _output: BufReader<ChildStdout>,
}

/// Stops the server and removes its kubeconfig when dropped.
struct Process {
    child: Child,
    kubeconfig: PathBuf,
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = std::fs::remove_file(&self.kubeconfig);
    }
}

impl Prova {
    pub(crate) fn start(program: &Path) -> Result<Prova> {
        static STARTED: AtomicU32 = AtomicU32::new(0);
        let number = STARTED.fetch_add(1, Ordering::Relaxed);
        let name = format!("prova-differential-{}-{number}.kubeconfig", std::process::id());
        let kubeconfig = std::env::temp_dir().join(name);
        let failed = |error: std::io::Error| format!("{} serve: {error}", program.display());
        let mut command = Command::new(program);
        command.arg("serve").arg(crate::own_path("cluster.ron"));
        command.args(["--port", "0", "--paused", "--nodes", "3", "--json", "--kubeconfig"]);
        command.arg(&kubeconfig).stdin(Stdio::null()).stdout(Stdio::piped());
        let mut process = Process { child: command.spawn().map_err(failed)?, kubeconfig };
        let mut output = BufReader::new(process.child.stdout.take().ok_or("no standard output")?);
        // The server prints its first line when it listens and has written the kubeconfig.
        let mut line = String::new();
        output.read_line(&mut line).map_err(failed)?;
        let client = Client::new(&process.kubeconfig).map_err(|error| {
            format!("{} serve has not started: {error}\n{line}", program.display())
        })?;
        Ok(Prova { program: program.to_owned(), client, process, _output: output })
    }
}

impl Server for Prova {
    fn send(&mut self, request: &Request) -> Result<Response> {
        self.client.send(request)
    }

    fn rest(&mut self) -> Result<Duration> {
        let mut command = Command::new(&self.program);
        command.args(["clock", "forward", &format!("{}s", REST.as_secs()), "--kubeconfig"]);
        command.arg(&self.process.kubeconfig).stdin(Stdio::null());
        let output = command.output().map_err(|error| format!("prova clock: {error}"))?;
        if !output.status.success() {
            return Err(format!("prova clock: {}", String::from_utf8_lossy(&output.stderr)));
        }
        Ok(REST)
    }
}
