//! The step that writes a static pod manifest into a kubelet's manifest directory.

use serde::Deserialize;

use crate::api::{Pod, Resource as _};
use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::schema::Apply;
use crate::scenario::steps::{Act, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `put_manifest(node: "n1", manifest: inline(r#"…"#))`: the pods of the manifest lie in
/// `/etc/kubernetes/manifests` of the machine from now on, and its kubelet runs them by itself. In the
/// API server the pod `web` is shown as `web-n1`. Objects of other kinds do nothing there.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct PutManifest {
    /// The name of the node.
    pub node: Spanned<String>,
    /// The manifest.
    pub manifest: Spanned<Apply>,
}

impl Act for PutManifest {
    const NAME: LocalizedText = LocalizedText { tr: "statik pod", en: "static pod" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "put_manifest",
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "kubelet'in klasörüne manifesto konuyor: {target}",
            en: "a manifest is put into the kubelet's folder: {target}",
        },
    }];

    fn whom(&self) -> String {
        self.node.value.clone()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.node(&self.node);
    }

    fn names(&self, names: &mut Names) {
        names.folders.insert(self.node.value.clone());
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let (node, objects) = (&self.node.value, hands.brought());
        hands.change_manifests(&Self::TOLD[0], node, |cluster| {
            let pods = objects.iter().filter_map(Pod::of);
            pods.filter_map(|pod| cluster.put_manifest(node, pod)).last()
        });
    }
}
