//! The step in which a program writes a file.

use serde::Deserialize;

use crate::api::{Pod, Str};
use crate::kernel::Span;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::schema::Scalar;
use crate::scenario::steps::{Act, Action, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::node_machine_messages::RuntimeFault;

/// `write(of: "pod/db-0", path: "/var/lib/db/rows", text: "42")`: the program has written this into the
/// file, as soon as it runs. Where that lies follows from the pod's volumes; whether it is still there
/// later, the expectation `data` asks.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Write {
    /// Whose pods: a pod, or whatever has made them. All of them write.
    pub of: Spanned<ObjectRef>,
    /// The file, as the program sees it.
    pub path: String,
    /// What is in it then.
    pub text: Scalar,
    /// Which container. Default: the first.
    #[serde(default)]
    pub container: Option<String>,
}

/// Before a program that does not run yet is looked at again.
const AGAIN_AFTER: Span = Span::secs(1);

impl Write {
    fn runs_in(&self, pod: &Pod) -> bool {
        let mut all = pod.status.container_statuses.iter();
        let named = |name: &str| self.container.as_deref().is_none_or(|own| own == name);
        all.any(|own| named(&own.name) && own.state.running.is_some())
    }
}

impl Act for Write {
    const NAME: LocalizedText = LocalizedText { tr: "dosya yazma", en: "writing a file" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "write",
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "program dosya yazıyor: {target}",
            en: "a program writes a file: {target}",
        },
    }];

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let pods = hands.pods(&self.of.value, None);
        if pods.is_empty() || !pods.iter().all(|pod| self.runs_in(pod)) {
            return hands.later(AGAIN_AFTER, Action::Write(self.clone()));
        }
        let keys = pods.iter().map(|pod| pod.metadata.key()).collect();
        let target = format!("{}:{}", self.of.value, self.path);
        let event = hands.tell_of_pods(&Self::TOLD[0], target, keys);
        for pod in pods {
            let Some(slot) = hands.runtime_of(&pod.spec.node_name) else { continue };
            let write = RuntimeFault::Write {
                pod: pod.metadata.key(),
                container: self.container.as_deref().map(Str::from),
                path: self.path.as_str().into(),
                text: self.text.0.as_str().into(),
            };
            hands.misbehave(event, slot, write);
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Pod { object, .. } = on else { return Vec::new() };
        let words = format!("write(of: \"{object}\", path: \"/data/file\", text: \"1\")");
        vec![Offer::open("içine dosya yaz", "write a file in it", words)]
    }
}
