//! The fault in which a container's process exits by itself.

use serde::Deserialize;

use crate::api::{Pod, Str};
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::faults::{Fault, FaultTargets, format_arg, format_call, format_quoted_arg};
use crate::kernel::{Span, Stream};
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{Action, FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::RuntimeFault;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `container_crash(of: "deployment/backend", times: 5)`: the program exits with an error, and the kubelet
/// restarts it with increasing delays (CrashLoopBackOff).
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ContainerCrash {
    /// The target pod, Deployment or ReplicaSet.
    pub of: Spanned<ObjectRef>,
    /// The container name. Default: the first container.
    #[serde(default)]
    pub container: Option<String>,
    /// The number of crashes, each right after the restart. Default: 1.
    #[serde(default = "default_times")]
    pub times: u32,
    /// Whether the container is OOMKilled, with exit code 137.
    #[serde(default)]
    pub oom: bool,
    /// The exit code. Default: 1, or 137 with `oom`.
    #[serde(default)]
    pub exit_code: Option<i32>,
    /// The number of pods affected. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl StepAction for ContainerCrash {
    const NAME: LocalizedText = LocalizedText { tr: "konteyner çökmesi", en: "container crash" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::ContainerCrash,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: konteyner çöküyor: {target}",
            en: "fault: a container crashes: {target}",
        },
    }];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    /// Crashes the containers, or retries later if they are not running yet.
    fn execute(&self, cx: &mut StepContext<'_>) {
        let pods = cx.pods(&self.of.value, self.pods);
        if pods.is_empty() || !pods.iter().all(|pod| self.is_target_running(pod)) {
            return cx.later(RETRY_INTERVAL, Action::ContainerCrash(self.clone()));
        }
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let event =
            cx.tell_of_pods(&Self::DESCRIPTIONS[0], FaultSubject::name(&self.of.value), keys);
        for pod in pods {
            let Some(slot) = cx.runtime_for_fault(&pod) else { continue };
            let container = self.container.as_deref().map(Str::from);
            let (code, oom) = (self.exit_code(), self.oom);
            let pod = pod.metadata.key();
            let fault = RuntimeFault::CrashContainer { pod, container, code, oom };
            cx.inject_runtime_fault(event, slot, fault);
        }
        if self.times > 1 {
            // Wait until the kubelet has noticed, so that the next crash hits the restarted container.
            let next = ContainerCrash { times: self.times - 1, ..self.clone() };
            cx.later(RETRY_INTERVAL * 3, Action::ContainerCrash(next));
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let (SelectedTarget::Pod { object, .. } | SelectedTarget::Deployment { object, .. }) =
            selection
        else {
            return Vec::new();
        };
        let crash = format!("container_crash(\"{object}\")");
        let oom = format!("container_crash(of: \"{object}\", oom: true)");
        vec![
            OfferedAction::new("konteyneri çökert", "crash its container", crash),
            OfferedAction::new(
                "belleğini tüket (OOMKilled)",
                "run it out of memory (OOMKilled)",
                oom,
            ),
        ]
    }
}

impl Fault for ContainerCrash {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        let times = u32::try_from(rng.between(1, 5)).unwrap_or(1);
        let (pods, oom) = (rng.happens(500_000).then_some(1), rng.happens(250_000));
        let of = targets.workload(rng)?;
        Some(ContainerCrash { of, container: None, times, oom, exit_code: None, pods })
    }

    fn simpler(&self) -> Vec<Self> {
        let mut simpler = Vec::new();
        if self.times > 1 {
            simpler.push(ContainerCrash { times: self.times / 2, ..self.clone() });
        }
        if self.oom {
            simpler.push(ContainerCrash { oom: false, ..self.clone() });
        }
        if self.pods.is_none() {
            simpler.push(ContainerCrash { pods: Some(1), ..self.clone() });
        }
        simpler
    }

    fn written(&self) -> String {
        let (of, container) = (
            format_quoted_arg("of", Some(&self.of)),
            format_quoted_arg("container", self.container.as_ref()),
        );
        let times = (self.times != 1).then(|| format!("times: {}", self.times));
        let oom = self.oom.then(|| "oom: true".to_owned());
        let code = self.exit_code.and_then(|code| format_arg("exit_code", code));
        let pods = self.pods.and_then(|pods| format_arg("pods", pods));
        format_call("container_crash", [of, container, times, oom, code, pods])
    }
}

fn default_times() -> u32 {
    1
}

const RETRY_INTERVAL: Span = Span::secs(1);

impl ContainerCrash {
    /// Defaults to 137 (128 + SIGKILL) for an OOM kill, otherwise 1.
    fn exit_code(&self) -> i32 {
        self.exit_code.unwrap_or(if self.oom { 137 } else { 1 })
    }

    /// Whether the named container is running, or any regular container if none is named.
    fn is_target_running(&self, pod: &Pod) -> bool {
        let named = self.container.as_deref();
        let status = &pod.status;
        let init = status.init_container_statuses.iter().filter(|_| named.is_some());
        let mut all = status.container_statuses.iter().chain(init);
        all.any(|container| {
            container.state.running.is_some() && named.is_none_or(|name| container.name == name)
        })
    }
}
