//! The step that resizes a running pod: `kubectl patch pod … --subresource resize`.

use serde::Deserialize;

use crate::api::{Quantity, ResourceList, Str};
use crate::kernel::OrderedMap;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::steps::{Act, Chosen, Offer};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::kubectl_messages::KubectlCommand;

/// `resize("pod/db", requests: {"cpu": "500m"}, limits: {"memory": "1Gi"})`: what is not named stays
/// as it is. Whoever makes the pods is not changed, so the next pod has the old resources again.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Resize {
    /// Whose pods: a pod, or whatever has made them. Each gets its own command.
    pub of: Spanned<ObjectRef>,
    /// What the container asks for, by resource: `cpu`, `memory`.
    #[serde(default)]
    pub requests: OrderedMap<String, Quantity>,
    /// What it may use at most.
    #[serde(default)]
    pub limits: OrderedMap<String, Quantity>,
    /// Which container. Default: the first.
    #[serde(default)]
    pub container: Option<Spanned<String>>,
    /// Whether the amounts are for all containers together (`spec.resources` of the pod). Default: no.
    #[serde(default)]
    pub whole_pod: bool,
}

fn list(amounts: &OrderedMap<String, Quantity>) -> ResourceList {
    amounts.iter().map(|(name, amount)| (Str::from(name.as_str()), *amount)).collect()
}

impl Act for Resize {
    const NAME: LocalizedText = LocalizedText { tr: "kaynak değişikliği", en: "resize" };
    const OF_OBJECTS: bool = true;

    fn whom(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut Check<'_>) {
        check.pod_owner(&self.of);
        if let Some(container) = &self.container {
            check.container(&self.of, container);
        }
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let (requests, limits) = (list(&self.requests), list(&self.limits));
        let named = self.container.as_ref().map(|name| Str::from(name.value.as_str()));
        let named = if self.whole_pod { Some(Str::new()) } else { named };
        let pods = hands.pods(&self.of.value, None);
        if pods.is_empty() && !self.of.value.is_pattern() {
            // Let the API server say that it is not there.
            let ObjectRef { namespace, name, .. } = &self.of.value;
            let pod = crate::api::ObjectKey::new(namespace.as_str(), name.as_str());
            let container = named.clone().unwrap_or_else(|| pod.name.clone());
            let (requests, limits) = (requests.clone(), limits.clone());
            let is_sidecar = false;
            hands.types(KubectlCommand::Resize { pod, container, is_sidecar, requests, limits });
        }
        for pod in pods {
            let first = || pod.spec.containers.first().map(|own| own.name.clone());
            let container = named.clone().or_else(first).unwrap_or_default();
            hands.types(KubectlCommand::Resize {
                pod: pod.metadata.key(),
                is_sidecar: pod.spec.init_containers.iter().any(|own| own.name == container),
                container,
                requests: requests.clone(),
                limits: limits.clone(),
            });
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Pod { object, .. } = on else { return Vec::new() };
        let words = format!("resize(\"{object}\", requests: {{\"cpu\": \"500m\"}})");
        vec![Offer::open("kaynaklarını değiştir …", "change its resources …", words)]
    }
}
