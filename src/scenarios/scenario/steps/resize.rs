//! The step that resizes a running pod: `kubectl patch pod … --subresource resize`.

use serde::Deserialize;

use crate::api::{Quantity, ResourceList, Str};
use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::kernel::OrderedMap;
use crate::scalar_types::ObjectRef;
use crate::simulation_texts::LocalizedText;
use crate::steps::{OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::kubectl_messages::KubectlCommand;

/// `resize("pod/db", requests: {"cpu": "500m"}, limits: {"memory": "1Gi"})`: omitted resources are unchanged.
/// The owner's template is not modified, so a replacement pod gets the old resources.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Resize")]
pub struct ResizePod {
    /// A pod or an owner of pods. Each pod is resized with a separate command.
    pub of: Spanned<ObjectRef>,
    /// The new requests, by resource: `cpu`, `memory`.
    #[serde(default)]
    pub requests: OrderedMap<String, Quantity>,
    /// The new limits.
    #[serde(default)]
    pub limits: OrderedMap<String, Quantity>,
    /// The container to resize. Default: the first.
    #[serde(default)]
    pub container: Option<Spanned<String>>,
    /// Whether to set pod-level resources (`spec.resources`). Default: no.
    #[serde(default)]
    pub whole_pod: bool,
}

fn to_resource_list(amounts: &OrderedMap<String, Quantity>) -> ResourceList {
    amounts.iter().map(|(name, amount)| (Str::from(name.as_str()), *amount)).collect()
}

impl StepAction for ResizePod {
    const NAME: LocalizedText = LocalizedText { tr: "kaynak değişikliği", en: "resize" };
    const NEEDS_OBJECTS: bool = true;

    fn target_text(&self) -> String {
        self.of.value.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.pod_owner(&self.of);
        if let Some(container) = &self.container {
            check.container(&self.of, container);
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let (requests, limits) = (to_resource_list(&self.requests), to_resource_list(&self.limits));
        let selected = self.container.as_ref().map(|name| Str::from(name.value.as_str()));
        let selected = if self.whole_pod { Some(Str::new()) } else { selected };
        let pods = cx.pods(&self.of.value, None);
        if pods.is_empty() && !self.of.value.is_pattern() {
            // Let the API server return NotFound.
            let ObjectRef { namespace, name, .. } = &self.of.value;
            let pod = crate::api::ObjectKey::new(namespace.as_str(), name.as_str());
            let container = selected.clone().unwrap_or_else(|| pod.name.clone());
            let (requests, limits) = (requests.clone(), limits.clone());
            let is_sidecar = false;
            cx.types(KubectlCommand::Resize { pod, container, is_sidecar, requests, limits });
        }
        for pod in pods {
            let first = || pod.spec.containers.first().map(|spec| spec.name.clone());
            let container = selected.clone().or_else(first).unwrap_or_default();
            cx.types(KubectlCommand::Resize {
                pod: pod.metadata.key(),
                is_sidecar: pod.spec.init_containers.iter().any(|spec| spec.name == container),
                container,
                requests: requests.clone(),
                limits: limits.clone(),
            });
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Pod { object, .. } = selection else { return Vec::new() };
        let source = format!("resize(\"{object}\", requests: {{\"cpu\": \"500m\"}})");
        vec![OfferedAction::open("kaynaklarını değiştir …", "change its resources …", source)]
    }
}
