//! The Prova server under test: a paused `prova serve`, advanced with `prova clock`.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use crate::Result;
use crate::client::{HttpsClient, Response};
use crate::driver::ControlPlane;
use crate::situation::HttpRequest;

/// The virtual time that passes in one settle step.
pub(crate) const SETTLE_TIME: Duration = Duration::from_secs(30);

pub(crate) struct ProvaServer {
    program: PathBuf,
    client: HttpsClient,
    process: ServerProcess,
    /// Kept open, so that the server can go on printing.
    _output: BufReader<ChildStdout>,
}

/// Stops the server and removes its files when dropped.
struct ServerProcess {
    child: Child,
    /// The working directory, in which the server saves its session.
    folder: PathBuf,
    kubeconfig: PathBuf,
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}

impl ProvaServer {
    /// `scenario` is a file of this package.
    pub(crate) fn start(program: &Path, scenario: &str, node_count: u32) -> Result<ProvaServer> {
        static STARTED: AtomicU32 = AtomicU32::new(0);
        let number = STARTED.fetch_add(1, Ordering::Relaxed);
        let name = format!("prova-differential-{}-{number}", std::process::id());
        let folder = std::env::temp_dir().join(name);
        let kubeconfig = folder.join("kubeconfig");
        let failed = |error: std::io::Error| format!("{} serve: {error}", program.display());
        let program_path = program.canonicalize().map_err(failed)?;
        std::fs::create_dir_all(&folder).map_err(failed)?;
        let mut command = Command::new(program_path);
        command.current_dir(&folder).arg("serve").arg(crate::package_path(scenario));
        command.args([
            "--port",
            "0",
            "--paused",
            "--nodes",
            &node_count.to_string(),
            "--json",
            "--kubeconfig",
        ]);
        command.arg(&kubeconfig).stdin(Stdio::null()).stdout(Stdio::piped());
        let mut process =
            ServerProcess { child: command.spawn().map_err(failed)?, folder, kubeconfig };
        let mut output = BufReader::new(process.child.stdout.take().ok_or("no standard output")?);
        // The server prints its first line when it listens and has written the kubeconfig.
        let mut line = String::new();
        output.read_line(&mut line).map_err(failed)?;
        let client = HttpsClient::new(&process.kubeconfig).map_err(|error| {
            format!("{} serve has not started: {error}\n{line}", program.display())
        })?;
        Ok(ProvaServer { program: program.to_owned(), client, process, _output: output })
    }

    pub(crate) fn client(&self) -> &HttpsClient {
        &self.client
    }
}

impl ControlPlane for ProvaServer {
    fn send(&mut self, request: &HttpRequest) -> Result<Response> {
        self.client.send(request)
    }

    fn settle(&mut self) -> Result<Duration> {
        let mut command = Command::new(&self.program);
        command.args(["clock", "forward", &format!("{}s", SETTLE_TIME.as_secs()), "--kubeconfig"]);
        command.arg(&self.process.kubeconfig).stdin(Stdio::null());
        let output = command.output().map_err(|error| format!("prova clock: {error}"))?;
        if !output.status.success() {
            return Err(format!("prova clock: {}", String::from_utf8_lossy(&output.stderr)));
        }
        Ok(SETTLE_TIME)
    }
}
