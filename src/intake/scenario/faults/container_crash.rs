//! The fault in which a container's process exits by itself.

use serde::Deserialize;

use crate::api::{Pod, Str};
use crate::kernel::{Span, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call, quoted};
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::{Act, Action, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `container_crash(of: "deployment/backend", times: 5)`: the program ends with an error; the kubelet
/// starts it again, each time later (CrashLoopBackOff).
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ContainerCrash {
    /// Whose pods: a pod, or the Deployment or ReplicaSet that made them.
    pub of: Spanned<ObjectRef>,
    /// Which container. Default: the first.
    #[serde(default)]
    pub container: Option<String>,
    /// How often, each time as soon as it runs again. Default: once.
    #[serde(default = "once")]
    pub times: u32,
    /// Is it killed for using too much memory? Then it ends with code 137, reason OOMKilled.
    #[serde(default)]
    pub oom: bool,
    /// The code it ends with. Default: 1, or 137 when it is killed for its memory.
    #[serde(default)]
    pub exit_code: Option<i32>,
    /// In how many of the pods. Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl Act for ContainerCrash {
    const NAME: LocalizedText = LocalizedText { tr: "konteyner çökmesi", en: "container crash" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "container_crash",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: konteyner çöküyor: {target}",
            en: "fault: a container crashes: {target}",
        },
    }];

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    /// Crashes containers that run; those that do not run yet are looked at again.
    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let pods = hands.pods(&self.of.value, self.pods);
        if pods.is_empty() || !pods.iter().all(|pod| self.runs_in(pod)) {
            return hands.later(AGAIN_AFTER, Action::ContainerCrash(self.clone()));
        }
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let event = hands.tell_of_pods(&Self::TOLD[0], self.of.value.to_string(), keys);
        for pod in pods {
            let Some(slot) = hands.runtime_of(&pod.spec.node_name) else { continue };
            let container = self.container.as_deref().map(Str::from);
            let (code, oom) = (self.exit_code(), self.oom);
            let pod = pod.metadata.key();
            let fault = RuntimeFault::CrashContainer { pod, container, code, oom };
            hands.misbehave(event, slot, fault);
        }
        if self.times > 1 {
            // The kubelet needs a moment to notice; after that, whatever runs is a new life.
            let again = ContainerCrash { times: self.times - 1, ..self.clone() };
            hands.later(AGAIN_AFTER * 3, Action::ContainerCrash(again));
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let (Chosen::Pod { object, .. } | Chosen::Deployment { object, .. }) = on else {
            return Vec::new();
        };
        let crash = format!("container_crash(\"{object}\")");
        let oom = format!("container_crash(of: \"{object}\", oom: true)");
        vec![
            Offer::new("konteyneri çökert", "crash its container", crash),
            Offer::new("belleği tükensin (OOMKilled)", "run it out of memory (OOMKilled)", oom),
        ]
    }
}

impl Fault for ContainerCrash {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let times = u32::try_from(chance.between(1, 5)).unwrap_or(1);
        let (pods, oom) = (chance.happens(500_000).then_some(1), chance.happens(250_000));
        let of = on.workload(chance)?;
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
        let (of, container) =
            (quoted("of", Some(&self.of)), quoted("container", self.container.as_ref()));
        let times = (self.times != 1).then(|| format!("times: {}", self.times));
        let oom = self.oom.then(|| "oom: true".to_owned());
        let code = self.exit_code.and_then(|code| arg("exit_code", code));
        let pods = self.pods.and_then(|pods| arg("pods", pods));
        call("container_crash", [of, container, times, oom, code, pods])
    }
}

fn once() -> u32 {
    1
}

/// Before a container that shall crash is looked at again.
const AGAIN_AFTER: Span = Span::secs(1);

impl ContainerCrash {
    /// As a shell reports it: 128 and the number of SIGKILL, or 1 for any error.
    fn exit_code(&self) -> i32 {
        self.exit_code.unwrap_or(if self.oom { 137 } else { 1 })
    }

    /// Whether what shall crash runs: the container of that name, init containers included, or
    /// any.
    fn runs_in(&self, pod: &Pod) -> bool {
        let named = self.container.as_deref();
        let status = &pod.status;
        let init = status.init_container_statuses.iter().filter(|_| named.is_some());
        let mut all = status.container_statuses.iter().chain(init);
        all.any(|one| one.state.running.is_some() && named.is_none_or(|name| one.name == name))
    }
}
