//! The fault in which an image cannot be pulled: misspelled, deleted, or its registry is down.

use serde::Deserialize;

use crate::api::Str;
use crate::kernel::{EventId, Stream};
use crate::scenario::check::Check;
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::{Fault, Targets, call, heal, lasting, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Effect, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `image_pull_failure(image: "shop/frontend:v2", for: "2m")`: pulls end with ErrImagePull, then
/// ImagePullBackOff.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct ImagePullFailure {
    /// The image; a name without a tag means every tag, and `*` at the end every image that begins so.
    pub image: Spanned<String>,
    /// On this machine only. Default: on all.
    #[serde(default)]
    pub node: Option<Spanned<String>>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for ImagePullFailure {
    const NAME: LocalizedText = LocalizedText { tr: "çekilemeyen imaj", en: "image pull failure" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "image_pull_failure",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: {target} imajı çekilemiyor",
            en: "fault: image {target} cannot be pulled",
        },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.image(&self.image);
        if let Some(node) = &self.node {
            check.node(node);
        }
    }

    fn effect(&self) -> Effect {
        let whom = self.image.value.clone();
        Effect::Begins { what: "image_pull_failure", whom, lasting: self.lasting }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let image = (self.image.value != "*").then(|| Str::from(self.image.value.as_str()));
        let slots: Vec<_> = match &self.node {
            Some(node) => hands.runtime_of(&node.value).into_iter().collect(),
            None => {
                let world = hands.world();
                world.node_names().filter_map(|name| world.runtime_of(name)).collect()
            }
        };
        hands.tell(&Self::TOLD[0], self.image.value.clone(), &[]);
        for slot in slots {
            let fault = |fails| RuntimeFault::PullFails { image: image.clone(), fails };
            hands.misbehave(EventId::NONE, slot, fault(true));
            hands.ends(self.lasting, &heal::OVER, Ending::Runtime(slot, fault(false)));
        }
    }
}

impl Fault for ImagePullFailure {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let image = on.image(chance)?;
        Some(ImagePullFailure { image, node: None, lasting: lasting(chance) })
    }

    fn simpler(&self) -> Vec<Self> {
        let shorter = shorter(self.lasting);
        shorter.map(|lasting| Self { lasting: Some(lasting), ..self.clone() }).into_iter().collect()
    }

    fn written(&self) -> String {
        let (image, node) =
            (quoted("image", Some(&self.image)), quoted("node", self.node.as_ref()));
        call("image_pull_failure", [image, node, quoted("for", self.lasting)])
    }
}
