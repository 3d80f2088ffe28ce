//! Removes the admission checks that depend on something outside the dump. In the simulation they would
//! reject every pod, although the real cluster admits pods.

use serde_json::Value as Json;

use crate::api::{Kind, Object, ObjectKey, Resource as _, Service};
use crate::kernel::OrderedSet;

/// Removes the webhooks that are not backed by a pod in the cluster, such as those of a managed control
/// plane, and the admission policies whose parameters were not dumped. Returns their names.
pub(super) fn remove_external_checks(
    objects: &mut Vec<Object>,
    kinds: &OrderedSet<Kind>,
) -> Vec<String> {
    let services =
        objects.iter().filter_map(Service::of).filter(|service| service.spec.selector.is_empty());
    let without_pods: OrderedSet<ObjectKey> =
        services.map(|service| service.metadata.key()).collect();
    let text = |json: &Json| json.as_str().unwrap_or_default().to_owned();
    let is_external = |webhook: &Json| {
        let service = &webhook["clientConfig"]["service"];
        let key = ObjectKey::new(text(&service["namespace"]), text(&service["name"]));
        service.is_null() || without_pods.contains(&key) || !kinds.contains(&Kind::Service)
    };
    let mut names = Vec::new();
    objects.retain_mut(|object| {
        let kind = object.kind();
        if matches!(kind, Kind::ValidatingAdmissionPolicy | Kind::MutatingAdmissionPolicy) {
            let parameter = text(&object.to_json()["spec"]["paramKind"]["kind"]);
            let is_complete =
                parameter.is_empty() || kinds.iter().any(|kind| kind.name() == parameter);
            names.extend((!is_complete).then(|| object.meta().name.to_string()));
            return is_complete;
        }
        if matches!(kind, Kind::ValidatingWebhookConfiguration | Kind::MutatingWebhookConfiguration)
        {
            let mut json = object.to_json();
            let Some(webhooks) = json["webhooks"].as_array_mut() else { return true };
            names.extend(
                webhooks
                    .extract_if(.., |webhook| is_external(webhook))
                    .map(|webhook| text(&webhook["name"])),
            );
            if let Ok(remaining) = Object::from_json(kind, json) {
                *object = remaining;
            }
        }
        true
    });
    names
}
