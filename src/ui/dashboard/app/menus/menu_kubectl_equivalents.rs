//! The kubectl equivalents of the menu's actions.

use serde_json::json;

use crate::api::{Deployment, ObjectKey, Pod, Resource as _};
use crate::observe::Observation;
use crate::scenario::steps::Action;
use crate::ui_texts::escaping::quote_word;

/// Returns `None` if kubectl has no equivalent, for example for a fault.
///
/// Simplified: ignores fields that no menu item sets.
pub(super) fn kubectl_equivalent(action: &Action, observation: &Observation) -> Option<String> {
    let (object, args) = if let Action::Cordon(step) = action {
        (None, format!("cordon {}", step.node.value))
    } else if let Action::Uncordon(step) = action {
        (None, format!("uncordon {}", step.node.value))
    } else if let Action::Drain(step) = action {
        let flags = [
            (step.ignore_daemonsets, " --ignore-daemonsets"),
            (step.force, " --force"),
            (step.delete_emptydir_data, " --delete-emptydir-data"),
        ];
        let flags: String = flags.iter().filter(|(is_on, _)| *is_on).map(|flag| flag.1).collect();
        (None, format!("drain {}{flags}", step.node.value))
    } else if let Action::Delete(step) = action {
        let object = &step.of.value;
        (
            Some(object),
            format!(
                "delete {} {}",
                object.kind.name().to_ascii_lowercase(),
                quote_word(&object.name)
            ),
        )
    } else if let Action::Scale(step) = action {
        let object = &step.of.value;
        (Some(object), format!("scale deployment {} --replicas={}", object.name, step.replicas))
    } else if let Action::Restart(step) = action {
        (Some(&step.of.value), format!("rollout restart deployment {}", step.of.value.name))
    } else if let Action::Rollback(step) = action {
        (Some(&step.of.value), format!("rollout undo deployment {}", step.of.value.name))
    } else if let Action::CreateJob(step) = action {
        let name = &step.from.value.name;
        (Some(&step.from.value), format!("create job {name}-manual --from=cronjob/{name}"))
    } else if let Action::SetImage(step) = action {
        let object = &step.of.value;
        let key = ObjectKey::new(object.namespace.as_str(), object.name.as_str());
        let deployment = Deployment::of(observation.model.get(object.kind, &key)?)?;
        let container = &deployment.spec.template.spec.containers.first()?.name;
        let assignment = quote_word(&format!("{container}={}", step.image));
        (Some(object), format!("set image deployment {} {assignment}", object.name))
    } else if let Action::Resize(step) = action {
        let object = &step.of.value;
        let key = ObjectKey::new(object.namespace.as_str(), object.name.as_str());
        let container =
            &Pod::of(observation.model.get(object.kind, &key)?)?.spec.containers.first()?.name;
        let requests = step
            .requests
            .iter()
            .map(|(name, quantity)| (name.clone(), json!(quantity.to_string())));
        let resources = json!({"requests": requests.collect::<serde_json::Map<_, _>>()});
        let containers = json!([{"name": container.as_str(), "resources": resources}]);
        let patch = quote_word(&json!({"spec": {"containers": containers}}).to_string());
        (Some(object), format!("patch pod {} --subresource=resize -p {patch}", object.name))
    } else if let Action::Write(step) = action {
        let script = quote_word(&format!(
            "printf %s {} > {}",
            quote_word(&step.text.0),
            quote_word(&step.path)
        ));
        (Some(&step.of.value), format!("exec {} -- sh -c {script}", step.of.value.name))
    } else {
        return None;
    };
    Some(match object.map(|object| object.namespace.as_str()) {
        None | Some("" | "default") => format!("kubectl {args}"),
        Some(namespace) => format!("kubectl -n {namespace} {args}"),
    })
}
