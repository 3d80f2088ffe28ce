//! The real side: a control plane that `.ci/real-control-plane/up` has started.

#![expect(clippy::disallowed_types, clippy::disallowed_methods, reason = "it runs in real time")]

use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use crate::client::{Client, Response};
use crate::driver::Server;
use crate::kinds::{self, Kind};
use crate::situation::Request;
use crate::{Result, prova};

/// Longer than the controllers' batching delays of one second, also on a busy machine.
const SILENCE: Duration = Duration::from_millis(3500);
const LONGEST_REST: Duration = Duration::from_secs(900);

pub(crate) struct Real {
    client: Client,
    /// One message for each write, or the error that has ended a watch.
    writes: Receiver<Result<()>>,
    /// Where the stand-in kubelets count the pods for which they have yet to write.
    owed: PathBuf,
    shortest_rest: Duration,
}

impl Real {
    /// A patient one rests at least as long as Prova does.
    pub(crate) fn connect(kubeconfig: &Path, is_patient: bool) -> Result<Real> {
        let client = Client::new(kubeconfig)?;
        let (sender, writes) = mpsc::channel();
        for kind in kinds::WRITTEN_BY_CONTROLLERS {
            let (client, sender) = (client.clone(), sender.clone());
            std::thread::spawn(move || sender.send(report_writes(&client, kind, &sender)));
        }
        let shortest_rest = if is_patient { prova::REST } else { Duration::ZERO };
        Ok(Real { client, writes, owed: kubeconfig.with_file_name("owed"), shortest_rest })
    }
}

fn report_writes(client: &Client, kind: Kind, sender: &Sender<Result<()>>) -> Result<()> {
    loop {
        for line in client.watch(&kind.root())? {
            if line.starts_with(r#"{"type":"ERROR""#) {
                return Err(format!("the watch of {} has failed: {line}", kind.plural));
            }
            // A controller that keeps failing counts its Event up for ever.
            let is_repetition = kind == kinds::EVENT && line.starts_with(r#"{"type":"MODIFIED""#);
            if !is_repetition && sender.send(Ok(())).is_err() {
                return Ok(());
            }
        }
    }
}

impl Server for Real {
    fn send(&mut self, request: &Request) -> Result<Response> {
        self.client.send(request)
    }

    fn rest(&mut self) -> Result<Duration> {
        let start = Instant::now();
        while start.elapsed() < LONGEST_REST {
            match self.writes.recv_timeout(SILENCE) {
                Ok(write) => write?,
                Err(RecvTimeoutError::Disconnected) => return Err("all watches have ended".into()),
                Err(RecvTimeoutError::Timeout) => {
                    if crate::read(&self.owed)?.trim() == "0"
                        && start.elapsed() >= self.shortest_rest
                    {
                        // A recording takes minutes, so each rest shows as a dot.
                        eprint!(".");
                        return Ok(start.elapsed());
                    }
                }
            }
        }
        Err(format!("the control plane has not come to rest in {} s", LONGEST_REST.as_secs()))
    }
}
