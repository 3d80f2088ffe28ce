//! The step that runs `kubectl drain`.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::{DrainFlags, KubectlCommand};

/// `drain("n2")`: cordon, then evict every pod, as far as disruption budgets allow it; it waits for
/// the rest. `uncordon` opens the node again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Drain {
    /// The name of the node.
    pub node: Spanned<String>,
    /// `--ignore-daemonsets`: pods of DaemonSets stay. Default: true; with false they stop the drain.
    #[serde(default = "yes")]
    pub ignore_daemonsets: bool,
    /// `--force`: pods that nobody manages go, too, for ever. Default: false; they stop the drain.
    #[serde(default)]
    pub force: bool,
    /// `--delete-emptydir-data`: pods with an emptyDir go, and its data is lost. Default: false; they
    /// stop the drain.
    #[serde(default)]
    pub delete_emptydir_data: bool,
    /// `--disable-eviction`: pods are deleted, and no budget is asked. Default: false.
    #[serde(default)]
    pub disable_eviction: bool,
    /// `--grace-period`: time between SIGTERM and SIGKILL. Default: what each pod says.
    #[serde(default)]
    pub grace: Option<Duration>,
    /// `--timeout`: when it gives up. Default: never.
    #[serde(default)]
    pub timeout: Option<Duration>,
}

const fn yes() -> bool {
    true
}

impl Act for Drain {
    const NAME: LocalizedText = LocalizedText { tr: "boşaltma", en: "drain" };
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    fn effect(&self) -> Effect {
        Effect::Begins { what: "cordon", whom: self.node.value.clone(), lasting: None }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let grace = self.grace.map(|grace| i64::try_from(grace.0.as_secs()).unwrap_or(i64::MAX));
        let flags = DrainFlags {
            ignore_daemonsets: self.ignore_daemonsets,
            force: self.force,
            delete_emptydir_data: self.delete_emptydir_data,
            disable_eviction: self.disable_eviction,
            grace_period_seconds: grace,
            timeout: self.timeout.map(|timeout| timeout.0),
        };
        hands.types(KubectlCommand::Drain { node: self.node.value.as_str().into(), flags });
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Node { name, .. } = on else { return Vec::new() };
        let all = "force: true, delete_emptydir_data: true";
        vec![
            Offer::new("boşalt (drain)", "drain", format!("drain(\"{name}\")")),
            Offer::open(
                "sahipsiz podları ve emptyDir verisini silerek boşalt …",
                "drain with bare pods and emptyDir data …",
                format!("drain(node: \"{name}\", {all})"),
            ),
        ]
    }
}
