//! The schema of scenarios without Kubernetes: manually started containers and their administrator.

use serde::Deserialize;

use super::defaults;
use crate::hosts;
use crate::kernel::Span;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::spanned::Spanned;

/// `before_kubernetes: (containers: [(name: "frontend", image: "shop/frontend")])`: the machines of
/// `cluster` run no Kubernetes. A person looks after them.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct BeforeKubernetes {
    /// What the person starts.
    pub containers: Vec<HandRun>,
    /// How often the person looks at the machines while awake, at most once a second. Default: 10 min.
    #[serde(default = "defaults::looks_every")]
    pub looks_every: Duration,
    /// How long one task takes: reading, finding the machine, typing. Default: 3 min.
    #[serde(default = "defaults::task_takes")]
    pub task_takes: Duration,
    /// The nights, from the beginning of the run, one after the other. Default: nobody sleeps.
    #[serde(default)]
    pub asleep: Vec<Night>,
    /// The script that runs on every machine. Default: none.
    #[serde(default)]
    pub script: Option<HandScript>,
}

/// Containers of one image.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct HandRun {
    /// What other containers call them.
    pub name: Spanned<String>,
    /// What runs.
    pub image: String,
    /// The machines they are on. Default: one copy on every machine.
    #[serde(default)]
    pub on: Vec<Spanned<String>>,
    /// How many on each of these machines. Default: 1.
    #[serde(default = "defaults::one")]
    pub copies: u32,
    /// Does Docker start them again by itself (`--restart=always`)? Default: no, as with Docker.
    #[serde(default)]
    pub restart: bool,
    /// When the person sets out to start them. Default: before the shop opens.
    #[serde(default)]
    pub at: Option<Spanned<Duration>>,
}

/// A stretch in which the person sleeps.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Night {
    /// From when.
    pub from: Spanned<Duration>,
    /// Until when.
    pub until: Spanned<Duration>,
}

/// A script that starts what is down, if it knows it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct HandScript {
    /// How often cron runs it, at most once a second. Default: 1 min.
    #[serde(default = "defaults::script_every")]
    pub every: Duration,
    /// The containers that are written in it, by name.
    pub starts: Vec<Spanned<String>>,
}

/// Nobody looks, and nothing is run, more often than this.
const AT_MOST_EVERY: Span = Span::secs(1);

impl HandRun {
    /// The name of each of its containers, with its machine; `machines` are all there are.
    pub(crate) fn names<'a>(
        &'a self,
        machines: &'a [String],
    ) -> impl Iterator<Item = (&'a String, String)> {
        let named: Vec<&String> = self.on.iter().map(|name| &name.value).collect();
        let on = if named.is_empty() { machines.iter().collect() } else { named };
        let copies =
            on.into_iter().flat_map(|machine| (1..=self.copies).map(move |n| (machine, n)));
        copies.map(|(machine, copy)| {
            let number = if self.copies == 1 { String::new() } else { format!("-{copy}") };
            (machine, format!("{}-{machine}{number}", self.name.value))
        })
    }
}

impl BeforeKubernetes {
    /// How many containers there are on so many machines.
    #[must_use]
    pub fn count(&self, machines: usize) -> usize {
        let places = |run: &HandRun| if run.on.is_empty() { machines } else { run.on.len() };
        let copies = |run: &HandRun| usize::try_from(run.copies).unwrap_or(usize::MAX);
        let all = self.containers.iter().map(|run| places(run).saturating_mul(copies(run)));
        all.fold(0, usize::saturating_add)
    }

    /// Every container on its machine; `machines` are all there are.
    #[must_use]
    pub fn plan(&self, machines: &[String]) -> hosts::ManualDeployment {
        let all = self.containers.iter().flat_map(|run| {
            run.names(machines).map(|(machine, name)| hosts::ManualContainer {
                name: name.into(),
                service: run.name.value.as_str().into(),
                image: run.image.as_str().into(),
                machine: machine.as_str().into(),
                restarts: run.restart,
                at: run.at.as_ref().map(|at| at.value.0),
            })
        });
        hosts::ManualDeployment {
            containers: all.collect(),
            doors: Vec::new(),
            looks_every: self.looks_every.0.max(AT_MOST_EVERY),
            task_takes: self.task_takes.0,
            asleep: self.asleep.iter().map(|one| (one.from.value.0, one.until.value.0)).collect(),
            script: self.script.as_ref().map(|script| hosts::RestartScript {
                every: script.every.0.max(AT_MOST_EVERY),
                starts: script.starts.iter().map(|name| name.value.as_str().into()).collect(),
            }),
        }
    }
}
