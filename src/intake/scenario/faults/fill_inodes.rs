//! The fault in which a program exhausts the inodes of its node with small files.

use serde::Deserialize;

use crate::kernel::Span;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::{BehaviorChange, RuntimeFault};

/// `fill_inodes(of: "deployment/sessions", by: 6500000, over: "2m")`: the program makes so many empty files
/// in its container. A disk has an inode for every 16 KiB; when fewer than 5 % of them are free, the node has
/// DiskPressure however much room there is, and pods are evicted by the number of their files.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct FillInodes {
    /// Whose pods: a pod, or whatever made them.
    pub of: Spanned<ObjectRef>,
    /// How many files each container makes.
    pub by: u32,
    /// How long it takes. Default: no time at all.
    #[serde(default)]
    pub over: Option<Duration>,
    /// In how many of the pods (the first by name). Default: all.
    #[serde(default)]
    pub pods: Option<u32>,
}

impl Act for FillInodes {
    const NAME: LocalizedText = LocalizedText { tr: "inode tükenmesi", en: "no inodes left" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "fill_inodes",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: program sayısız küçük dosya bırakıyor: {target}",
            en: "fault: a program creates many small files: {target}",
        },
    }];
    const OF_OBJECTS: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let over = self.over.map_or(Span::ZERO, |over| over.0);
        hands.grows(
            &Self::TOLD[0],
            (&self.of.value, self.pods),
            (u64::from(self.by), over),
            |pod, count| RuntimeFault::Behave { pod, change: BehaviorChange::MoreFiles(count) },
        );
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Pod { object, .. } = on else { return Vec::new() };
        let words = format!("fill_inodes(of: \"{object}\", by: 6500000, over: \"2m\")");
        vec![Offer::open("inode'ları tüket …", "use up the inodes …", words)]
    }
}
