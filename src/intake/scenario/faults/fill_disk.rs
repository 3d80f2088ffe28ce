//! The fault in which a program fills the disk of its node.

use serde::Deserialize;

use crate::kernel::Span;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef, Size};
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `fill_disk(of: "deployment/report", by: "40Gi", volume: "cache", over: "2m")`: the program writes
/// into an emptyDir, or beside its volumes. Above a limit (`ephemeral-storage`, `sizeLimit`) its pod is
/// evicted, and when the node's disk fills, pods are evicted by their use. An emptyDir in memory takes
/// no more than fits, and counts as memory of its container.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct FillDisk {
    /// Whose pods: a pod, or whatever made them.
    pub of: Spanned<ObjectRef>,
    /// How much each writes.
    pub by: Size,
    /// Into which emptyDir. Default: beside all volumes, into the container's own layer.
    #[serde(default)]
    pub volume: Option<String>,
    /// How long it takes. Default: no time at all.
    #[serde(default)]
    pub over: Option<Duration>,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl Act for FillDisk {
    const NAME: LocalizedText = LocalizedText { tr: "disk dolması", en: "full disk" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "fill_disk",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program düğümünün diskini dolduruyor: {target}",
            en: "fault: a program fills the disk of its node: {target}",
        },
    }];
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let over = self.over.map_or(Span::ZERO, |over| over.0);
        let volume = self.volume.as_deref().map(crate::api::Str::from);
        hands.grows(
            &Self::TOLD[0],
            (&self.of.value, self.pods),
            (self.by.0, over),
            |pod, bytes| RuntimeFault::Fill { pod, volume: volume.clone(), bytes },
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let (Chosen::Pod { object, .. } | Chosen::Deployment { object, .. }) = on else {
            return Vec::new();
        };
        let words = format!("fill_disk(of: \"{object}\", by: \"90Gi\", over: \"2m\")");
        vec![Offer::open("diski doldur …", "fill the disk …", words)]
    }
}
