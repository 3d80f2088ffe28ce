//! The step in which a program writes a file.

use serde::Deserialize;

use crate::api::{Pod, Str};
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::Span;
use crate::scalar_types::ObjectRef;
use crate::schema::Scalar;
use crate::simulation_texts::LocalizedText;
use crate::steps::{Action, FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::node_machine_messages::RuntimeFault;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `write(of: "pod/db-0", path: "/var/lib/db/rows", text: "42")`: writes the text to the file as soon as the
/// container runs. The pod's volumes determine where it is stored. Use the `data` expectation to check that
/// it survives.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Write")]
pub struct WriteFile {
    /// A pod or an owner of pods. Every matching pod writes the file.
    pub of: Spanned<ObjectRef>,
    /// The path inside the container.
    pub path: String,
    /// The file's new content.
    pub text: Scalar,
    /// The container that writes. Default: the first.
    #[serde(default)]
    pub container: Option<String>,
}

/// The delay before retrying if the container is not running yet.
const RETRY_INTERVAL: Span = Span::secs(1);

impl WriteFile {
    fn is_container_running(&self, pod: &Pod) -> bool {
        let mut statuses = pod.status.container_statuses.iter();
        let is_target = |name: &str| self.container.as_deref().is_none_or(|target| target == name);
        statuses.any(|status| is_target(&status.name) && status.state.running.is_some())
    }
}

impl StepAction for WriteFile {
    const NAME: LocalizedText = LocalizedText { tr: "dosya yazma", en: "writing a file" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::Write,
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "program dosya yazıyor: {target}",
            en: "a program writes a file: {target}",
        },
    }];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let pods = cx.pods(&self.of.value, None);
        if pods.is_empty() || !pods.iter().all(|pod| self.is_container_running(pod)) {
            return cx.later(RETRY_INTERVAL, Action::Write(self.clone()));
        }
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let target = FaultSubject::File {
            of: self.of.value.to_string().into(),
            path: self.path.to_string().into(),
        };
        let event = cx.tell_of_pods(&Self::DESCRIPTIONS[0], target, keys);
        for pod in pods {
            let Some(slot) = cx.runtime_of(&pod.spec.node_name) else { continue };
            let write = RuntimeFault::Write {
                pod: pod.metadata.key(),
                container: self.container.as_deref().map(Str::from),
                path: self.path.as_str().into(),
                text: self.text.0.as_str().into(),
            };
            cx.inject_runtime_fault(event, slot, write);
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let source = format!("write(of: \"{object}\", path: \"/data/file\", text: \"1\")");
        vec![OfferedAction::open("içine dosya yaz", "write a file in it", source)]
    }
}
