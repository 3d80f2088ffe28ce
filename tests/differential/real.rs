//! The reference server: a real control plane started by `.ci/real-control-plane/up`.

#![expect(clippy::disallowed_types, clippy::disallowed_methods, reason = "it runs in real time")]

use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use crate::client::{HttpsClient, Response};
use crate::driver::ControlPlane;
use crate::kinds::{self, ResourceKind};
use crate::situation::HttpRequest;
use crate::{Result, prova};

/// How long the cluster must go without a write to be considered idle. This exceeds the controllers'
/// one-second batching delays, even on a busy machine.
const QUIET_PERIOD: Duration = Duration::from_millis(3500);
const MAX_SETTLE_TIME: Duration = Duration::from_secs(900);

pub(crate) struct RealControlPlane {
    client: HttpsClient,
    /// Receives one message for each observed write, or an error if a watch fails.
    writes: Receiver<Result<()>>,
    /// The file in which the fake kubelets count the pods that they have yet to update.
    pending_pods_file: PathBuf,
    min_settle_time: Duration,
}

impl RealControlPlane {
    /// With `waits_like_prova`, each settle step lasts at least as long as Prova's.
    pub(crate) fn connect(kubeconfig: &Path, waits_like_prova: bool) -> Result<RealControlPlane> {
        let client = HttpsClient::new(kubeconfig)?;
        let (sender, writes) = mpsc::channel();
        for kind in kinds::WRITTEN_BY_CONTROLLERS {
            let (client, sender) = (client.clone(), sender.clone());
            std::thread::spawn(move || sender.send(report_writes(&client, kind, &sender)));
        }
        let min_settle_time = if waits_like_prova { prova::SETTLE_TIME } else { Duration::ZERO };
        Ok(RealControlPlane {
            client,
            writes,
            pending_pods_file: kubeconfig.with_file_name("owed"),
            min_settle_time,
        })
    }
}

fn report_writes(
    client: &HttpsClient,
    kind: ResourceKind,
    sender: &Sender<Result<()>>,
) -> Result<()> {
    loop {
        for line in client.watch(&kind.all_namespaces_path())? {
            if line.starts_with(r#"{"type":"ERROR""#) {
                return Err(format!("the watch of {} has failed: {line}", kind.plural));
            }
            // A controller that keeps failing increments its Event's count forever.
            let is_repetition = kind == kinds::EVENT && line.starts_with(r#"{"type":"MODIFIED""#);
            if !is_repetition && sender.send(Ok(())).is_err() {
                return Ok(());
            }
        }
    }
}

impl ControlPlane for RealControlPlane {
    fn send(&mut self, request: &HttpRequest) -> Result<Response> {
        self.client.send(request)
    }

    fn settle(&mut self) -> Result<Duration> {
        let start = Instant::now();
        while start.elapsed() < MAX_SETTLE_TIME {
            match self.writes.recv_timeout(QUIET_PERIOD) {
                Ok(write) => write?,
                Err(RecvTimeoutError::Disconnected) => return Err("all watches have ended".into()),
                Err(RecvTimeoutError::Timeout) => {
                    if crate::read(&self.pending_pods_file)?.trim() == "0"
                        && start.elapsed() >= self.min_settle_time
                    {
                        // A recording takes minutes, so print a dot for each settle step.
                        eprint!(".");
                        return Ok(start.elapsed());
                    }
                }
            }
        }
        Err(format!("the control plane has not come to rest in {} s", MAX_SETTLE_TIME.as_secs()))
    }
}
