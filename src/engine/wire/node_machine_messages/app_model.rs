//! The model of a containerized program's externally visible behavior.

use std::sync::Arc;

use crate::kernel::Span;

/// How the process in a container behaves.
///
/// Prova does not run programs, so what an application does is a handful of numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppModel {
    /// From the start of the process until it listens on its port.
    pub listens_after: Span,
    /// From the start of the process until it calls itself ready.
    pub ready_after: Span,
    /// From SIGTERM until the process ends by itself.
    pub stops_after: Span,
    /// Exit code after SIGTERM.
    pub stop_code: i32,
    /// CPU time for one request.
    pub cpu_per_request: Span,
    /// Waiting (disks, other services) within one request.
    pub wait_per_request: Span,
    /// What the process burns when it has nothing to do [thousandths of a CPU].
    pub idle_cpu_milli: u64,
    /// What it holds \[bytes\]; none means a part of what the container asks for.
    pub memory: Option<u64>,
    /// The ports it listens on; none means those that the container's manifest names.
    pub ports: Option<Arc<[i32]>>,
    /// How long it runs before it ends by itself; none means for ever.
    pub runs_for: Option<Span>,
    /// Exit code when it ends by itself.
    pub exit_code: i32,
    /// The signal handler is missing: SIGTERM does nothing (`sh -c` as process 1).
    pub ignores_sigterm: bool,
}

impl Default for AppModel {
    /// A small server in a compiled language that behaves well.
    fn default() -> Self {
        AppModel {
            listens_after: Span::millis(500),
            ready_after: Span::secs(1),
            stops_after: Span::millis(500),
            stop_code: 0,
            cpu_per_request: Span::millis(5),
            wait_per_request: Span::millis(5),
            idle_cpu_milli: 1,
            memory: None,
            ports: None,
            runs_for: None,
            exit_code: 0,
            ignores_sigterm: false,
        }
    }
}

/// What is said of the programs of one image; the rest is as usual at their place in a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AppSaid {
    /// [`AppModel::listens_after`].
    pub listens_after: Option<Span>,
    /// [`AppModel::ready_after`].
    pub ready_after: Option<Span>,
    /// [`AppModel::stops_after`].
    pub stops_after: Option<Span>,
    /// [`AppModel::cpu_per_request`].
    pub cpu_per_request: Option<Span>,
    /// [`AppModel::wait_per_request`].
    pub wait_per_request: Option<Span>,
    /// [`AppModel::memory`].
    pub memory: Option<u64>,
    /// [`AppModel::ports`].
    pub ports: Option<Arc<[i32]>>,
    /// [`AppModel::runs_for`].
    pub runs_for: Option<Span>,
    /// [`AppModel::exit_code`].
    pub exit_code: Option<i32>,
    /// [`AppModel::ignores_sigterm`].
    pub ignores_sigterm: Option<bool>,
    /// [`AppModel::idle_cpu_milli`].
    pub idle_cpu_milli: Option<u64>,
}

/// How long a program runs of which only the exit code is said.
const AT_ONCE: Span = Span::secs(1);

impl AppSaid {
    /// The behaviour `usual`, but for what is said.
    #[must_use]
    pub fn over(&self, usual: &AppModel) -> AppModel {
        AppModel {
            listens_after: self.listens_after.unwrap_or(usual.listens_after),
            ready_after: self.ready_after.or(self.listens_after).unwrap_or(usual.ready_after),
            stops_after: self.stops_after.unwrap_or(usual.stops_after),
            cpu_per_request: self.cpu_per_request.unwrap_or(usual.cpu_per_request),
            wait_per_request: self.wait_per_request.unwrap_or(usual.wait_per_request),
            memory: self.memory.or(usual.memory),
            ports: self.ports.clone().or_else(|| usual.ports.clone()),
            runs_for: self.runs_for.or(usual.runs_for).or(self.exit_code.map(|_| AT_ONCE)),
            exit_code: self.exit_code.unwrap_or(usual.exit_code),
            ignores_sigterm: self.ignores_sigterm.unwrap_or(usual.ignores_sigterm),
            stop_code: usual.stop_code,
            idle_cpu_milli: self.idle_cpu_milli.unwrap_or(usual.idle_cpu_milli),
        }
    }
}
