//! The schema of scenarios without Kubernetes: manually started containers and their administrator.

use serde::Deserialize;

use super::defaults;
use crate::hosts;
use crate::kernel::Span;
use crate::scalar_types::Duration;
use crate::syntax_tree::spanned::Spanned;

/// `before_kubernetes: (containers: [(name: "frontend", image: "shop/frontend")])`: an administrator manages
/// the machines by hand, without Kubernetes.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct BeforeKubernetes {
    /// The containers that the administrator starts.
    pub containers: Vec<ManualContainers>,
    /// The interval between the administrator's checks, at least 1 s. Default: 10 min.
    #[serde(default = "defaults::default_inspection_interval")]
    pub looks_every: Duration,
    /// The time that the administrator needs for one manual task, including finding the machine and typing
    /// the command. Default: 3 min.
    #[serde(default = "defaults::default_task_duration")]
    pub task_takes: Duration,
    /// The periods in which the administrator sleeps, in order. Default: none.
    #[serde(default)]
    pub asleep: Vec<Night>,
    /// The script that runs on every machine. Default: none.
    #[serde(default)]
    pub script: Option<RestartScriptSpec>,
}

/// A group of manually started containers that use the same image.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "HandRun")]
pub struct ManualContainers {
    /// The service name that other containers use.
    pub name: Spanned<String>,
    /// The container image.
    pub image: String,
    /// The machines to run on. Default: all machines.
    #[serde(default)]
    pub on: Vec<Spanned<String>>,
    /// The number of copies per machine. Default: 1.
    #[serde(default = "defaults::default_count")]
    pub copies: u32,
    /// Whether Docker restarts them (`--restart=always`). Default: false, as in Docker.
    #[serde(default)]
    pub restart: bool,
    /// The time at which the administrator starts the containers. Default: during the initial setup.
    #[serde(default)]
    pub at: Option<Spanned<Duration>>,
}

/// A period in which the administrator sleeps.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Night {
    /// The start time.
    pub from: Spanned<Duration>,
    /// The end time.
    pub until: Spanned<Duration>,
}

/// A cron script that restarts the listed containers when they are down.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "HandScript")]
pub struct RestartScriptSpec {
    /// The interval at which cron runs the script, which must be at least 1 s. Default: 1 min.
    #[serde(default = "defaults::default_script_interval")]
    pub every: Duration,
    /// The names of the containers to restart.
    pub starts: Vec<Spanned<String>>,
}

/// The minimum interval for checks and scripts.
const MIN_INTERVAL: Span = Span::secs(1);

impl ManualContainers {
    /// Each container's machine and name, given all `machines`.
    pub(crate) fn machine_and_container_names<'a>(
        &'a self,
        machines: &'a [String],
    ) -> impl Iterator<Item = (&'a String, String)> {
        let named: Vec<&String> = self.on.iter().map(|name| &name.value).collect();
        let hosts = if named.is_empty() { machines.iter().collect() } else { named };
        let copies =
            hosts.into_iter().flat_map(|machine| (1..=self.copies).map(move |n| (machine, n)));
        copies.map(|(machine, copy)| {
            let number = if self.copies == 1 { String::new() } else { format!("-{copy}") };
            (machine, format!("{}-{machine}{number}", self.name.value))
        })
    }
}

impl BeforeKubernetes {
    /// The total number of containers for a given machine count.
    pub fn count(&self, machines: usize) -> usize {
        let hosts =
            |run: &ManualContainers| if run.on.is_empty() { machines } else { run.on.len() };
        let copies = |run: &ManualContainers| usize::try_from(run.copies).unwrap_or(usize::MAX);
        let all = self.containers.iter().map(|run| hosts(run).saturating_mul(copies(run)));
        all.fold(0, usize::saturating_add)
    }

    /// Assigns each container to one of `machines`.
    pub fn plan(&self, machines: &[String]) -> hosts::ManualDeployment {
        let all = self.containers.iter().flat_map(|run| {
            run.machine_and_container_names(machines).map(|(machine, name)| {
                hosts::ManualContainer {
                    name: name.into(),
                    service: run.name.value.as_str().into(),
                    image: run.image.as_str().into(),
                    machine: machine.as_str().into(),
                    restarts: run.restart,
                    at: run.at.as_ref().map(|at| at.value.0),
                }
            })
        });
        hosts::ManualDeployment {
            containers: all.collect(),
            doors: Vec::new(),
            looks_every: self.looks_every.0.max(MIN_INTERVAL),
            task_takes: self.task_takes.0,
            asleep: self
                .asleep
                .iter()
                .map(|night| (night.from.value.0, night.until.value.0))
                .collect(),
            script: self.script.as_ref().map(|script| hosts::RestartScript {
                every: script.every.0.max(MIN_INTERVAL),
                starts: script.starts.iter().map(|name| name.value.as_str().into()).collect(),
            }),
        }
    }
}
