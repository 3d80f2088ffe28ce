//! The step that runs `kubectl taint … key-`.

use serde::Deserialize;

use crate::api::{Kind, Object, ObjectKey};
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::Act;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `untaint("n2", "disk")`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Untaint {
    /// The name of the node.
    pub node: Spanned<String>,
    /// The key of the taint.
    pub key: Spanned<String>,
}

impl Act for Untaint {
    const NAME: LocalizedText = LocalizedText { tr: "leke silme", en: "untaint" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.node.value.clone()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    /// Takes off every taint of that key, whatever its effect.
    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let found = hands.world().find(Kind::Node, &ObjectKey::new("", self.node.value.as_str()));
        let Some(Object::Node(object)) = found else { return };
        for taint in object.spec.taints.iter().filter(|taint| taint.key == self.key.value) {
            let node = self.node.value.as_str().into();
            hands.types(KubectlCommand::Taint { node, taint: taint.clone(), on: false });
        }
    }
}
