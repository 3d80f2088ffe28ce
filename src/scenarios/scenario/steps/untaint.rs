//! The step that runs `kubectl taint … key-`.

use serde::Deserialize;

use crate::api::{Kind, Object, ObjectKey};
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// Removes a taint from a node: `untaint("n2", "disk")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Untaint {
    /// The name of the node.
    pub node: Spanned<String>,
    /// The key of the taint.
    pub key: Spanned<String>,
}

impl StepAction for Untaint {
    const NAME: LocalizedText = LocalizedText { tr: "leke silme", en: "untaint" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.node.value.clone()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.node(&self.node);
    }

    /// Removes every taint with the key, regardless of its effect.
    fn execute(&self, cx: &mut StepContext<'_>) {
        let found = cx.world().find(Kind::Node, &ObjectKey::new("", self.node.value.as_str()));
        let Some(Object::Node(object)) = found else { return };
        for taint in object.spec.taints.iter().filter(|taint| taint.key == self.key.value) {
            let node = self.node.value.as_str().into();
            cx.types(KubectlCommand::Taint { node, taint: taint.clone(), on: false });
        }
    }
}
