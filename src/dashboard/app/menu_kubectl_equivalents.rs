//! The kubectl command lines that do the same as the actions of the menu.

use serde_json::json;

use crate::api::{Deployment, ObjectKey, Pod, Resource as _};
use crate::observe::Observation;
use crate::scenario::steps::Action;

/// The line for an action as the menu offers it; none for what kubectl cannot do, such as a fault.
///
/// Simplified: fields that no offer sets are ignored.
pub(super) fn kubectl_line(action: &Action, seen: &Observation) -> Option<String> {
    let (of, words) = if let Action::Cordon(it) = action {
        (None, format!("cordon {}", it.node.value))
    } else if let Action::Uncordon(it) = action {
        (None, format!("uncordon {}", it.node.value))
    } else if let Action::Drain(it) = action {
        let flags = [
            (it.ignore_daemonsets, " --ignore-daemonsets"),
            (it.force, " --force"),
            (it.delete_emptydir_data, " --delete-emptydir-data"),
        ];
        let flags: String = flags.iter().filter(|(is_on, _)| *is_on).map(|it| it.1).collect();
        (None, format!("drain {}{flags}", it.node.value))
    } else if let Action::Delete(it) = action {
        let of = &it.of.value;
        (Some(of), format!("delete {} {}", of.kind.name().to_ascii_lowercase(), quoted(&of.name)))
    } else if let Action::Scale(it) = action {
        let of = &it.of.value;
        (Some(of), format!("scale deployment {} --replicas={}", of.name, it.replicas))
    } else if let Action::Restart(it) = action {
        (Some(&it.of.value), format!("rollout restart deployment {}", it.of.value.name))
    } else if let Action::Rollback(it) = action {
        (Some(&it.of.value), format!("rollout undo deployment {}", it.of.value.name))
    } else if let Action::CreateJob(it) = action {
        let name = &it.from.value.name;
        (Some(&it.from.value), format!("create job {name}-manual --from=cronjob/{name}"))
    } else if let Action::SetImage(it) = action {
        let of = &it.of.value;
        let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
        let deployment = Deployment::of(seen.model.get(of.kind, &key)?)?;
        let container = &deployment.spec.template.spec.containers.first()?.name;
        let assignment = quoted(&format!("{container}={}", it.image));
        (Some(of), format!("set image deployment {} {assignment}", of.name))
    } else if let Action::Resize(it) = action {
        let of = &it.of.value;
        let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
        let container = &Pod::of(seen.model.get(of.kind, &key)?)?.spec.containers.first()?.name;
        let requests = it.requests.iter().map(|(name, it)| (name.clone(), json!(it.to_string())));
        let resources = json!({"requests": requests.collect::<serde_json::Map<_, _>>()});
        let containers = json!([{"name": container.as_str(), "resources": resources}]);
        let patch = quoted(&json!({"spec": {"containers": containers}}).to_string());
        (Some(of), format!("patch pod {} --subresource=resize -p {patch}", of.name))
    } else if let Action::Write(it) = action {
        let script = quoted(&format!("printf %s {} > {}", quoted(&it.text.0), quoted(&it.path)));
        (Some(&it.of.value), format!("exec {} -- sh -c {script}", it.of.value.name))
    } else {
        return None;
    };
    Some(match of.map(|of| of.namespace.as_str()) {
        None | Some("" | "default") => format!("kubectl {words}"),
        Some(namespace) => format!("kubectl -n {namespace} {words}"),
    })
}

/// A word as the prompt reads it, which is the POSIX way on every platform.
fn quoted(word: &str) -> String {
    if word.chars().all(|letter| letter.is_alphanumeric() || "-_./=:@".contains(letter)) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}
