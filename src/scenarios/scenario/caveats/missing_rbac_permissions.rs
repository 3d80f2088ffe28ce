//! Caveats for programs in pods that call the API server without permission.

use std::cell::LazyCell;

use super::container_commands::inline_mounted_script;
use super::object_index::ObjectIndex;
use super::{Caveat, CaveatField, CaveatKind};
use crate::api::rbac::{RbacPolicy, RbacUser, RequestTarget};
use crate::api::{Kind, Object, PodSpec, Str};
use crate::manifest::SYSTEM_NAMESPACES;

/// kubectl commands and their API verbs. Permission for any one verb counts as sufficient.
///
/// Source: kubernetes/kubectl:pkg/cmd.
const VERBS: &[(&str, &[&str])] = &[
    ("annotate", &["patch"]),
    ("apply", &["create", "patch"]),
    ("create", &["create"]),
    ("delete", &["delete"]),
    ("describe", &["get", "list"]),
    ("get", &["get", "list"]),
    ("label", &["patch"]),
    ("patch", &["patch"]),
    ("rollout", &["patch", "get", "list", "watch"]),
    ("scale", &["patch", "update"]),
    ("set", &["patch"]),
    ("wait", &["get", "list", "watch"]),
];

const COMMAND_SEPARATORS: [char; 6] = [';', '&', '|', '\n', '(', ')'];

/// The ServiceAccount of pods that specify none. Every namespace has it.
///
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go `DefaultServiceAccountName`.
const DEFAULT_ACCOUNT: &str = "default";

fn service_account_name(spec: &PodSpec) -> &str {
    let name = spec.service_account_name.as_str();
    if name.is_empty() { DEFAULT_ACCOUNT } else { name }
}

/// Caveats for containers that run kubectl without the RBAC permissions for it.
pub(super) fn missing_permission_caveats(objects: &ObjectIndex<'_>) -> Vec<Caveat> {
    let has_pods = |object: &&&Object| object.pod_spec().is_some();
    let mut policy = None;
    let mut caveats = Vec::new();
    for object in objects.iter().filter(has_pods) {
        let Some(spec) = object.pod_spec() else { continue };
        let account = service_account_name(spec);
        let namespace = &object.meta().namespace;
        let name = format!("system:serviceaccount:{namespace}:{account}");
        let groups: [Str; 3] = [
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{namespace}").into(),
            "system:authenticated".into(),
        ];
        let find = |kind: Kind, name: &Str| objects.find_by_name(kind, (namespace, name));
        for container in spec.init_containers.iter().chain(&*spec.containers) {
            let read = inline_mounted_script(objects.catalog, container, spec, &find)
                .map(|(_, inlined)| inlined);
            let container = read.as_ref().unwrap_or(container);
            let words: Vec<&str> =
                container.command.iter().chain(&container.args).map(Str::as_str).collect();
            let text = words.join(" ");
            // With its own kubeconfig or token, kubectl uses another identity and possibly another cluster.
            let is_token = |word: &str| word == "--token" || word.starts_with("--token=");
            let is_other = ["--kubeconfig", "KUBECONFIG"].iter().any(|word| text.contains(word))
                || text.split_whitespace().any(is_token)
                || container.env.iter().any(|var| var.name == "KUBECONFIG");
            for (verbs, kind) in parse_kubectl_requests(&text).into_iter().filter(|_| !is_other) {
                let policy = policy.get_or_insert_with(|| RbacPolicy::of(objects.iter().copied()));
                let target = RequestTarget::Resource {
                    group: kind.group(),
                    resource: kind.plural(),
                    subresource: "",
                    name: "",
                };
                let caller = RbacUser { name: &name, groups: &groups };
                // A rule that is restricted to one resource name or subresource is also treated as
                // sufficient.
                let is_allowed = |verb: &&str| {
                    policy.allows(caller, namespace, (verb, target)).is_some()
                        || policy.rules(caller, namespace).any(|(_, rule)| {
                            let is_resource =
                                |resource: &Str| resource.split('/').next() == Some(kind.plural());
                            rule.resources.iter().any(is_resource)
                                && rule.verbs.iter().any(|allowed| allowed == verb)
                        })
                };
                if !verbs.iter().any(is_allowed) {
                    let detail = format!("{account}: {}", kind.plural());
                    let field = CaveatField::detailed("spec.serviceAccountName", detail);
                    caveats.push(Caveat::new(object, field, CaveatKind::Forbidden));
                }
            }
        }
    }
    caveats
}

/// Caveats for pods with no permissions because the bindings name their ServiceAccount in another namespace,
/// where it does not exist. This happens when manifests are applied to a different namespace than intended.
///
/// For example, Strimzi's instructions require editing the bindings first.
pub(super) fn wrong_namespace_caveats(objects: &ObjectIndex<'_>) -> Vec<Caveat> {
    let is_binding =
        |object: &&&Object| [Kind::RoleBinding, Kind::ClusterRoleBinding].contains(&object.kind());
    let account_exists = |namespace: &str, name: &str| {
        let exists = |kind: Kind, key| objects.find_by_name(kind, key).is_some();
        // Every namespace has a `default` ServiceAccount.
        let namespace_exists =
            || SYSTEM_NAMESPACES.contains(&namespace) || exists(Kind::Namespace, ("", namespace));
        exists(Kind::ServiceAccount, (namespace, name))
            || name == DEFAULT_ACCOUNT && namespace_exists()
    };
    // Subjects that do not exist, as (namespace, name, binding).
    let mut dangling: Vec<(String, String, String)> = Vec::new();
    for binding in objects.iter().filter(is_binding) {
        let json = binding.to_json();
        for subject in json["subjects"].as_array().into_iter().flatten() {
            let text = |field: &str| subject[field].as_str().unwrap_or_default().to_owned();
            let (namespace, name) = (text("namespace"), text("name"));
            let is_account = subject["kind"] == "ServiceAccount" && !namespace.is_empty();
            if is_account && !account_exists(&namespace, &name) {
                let source = format!("{}/{}", binding.kind().name(), binding.meta().name);
                dangling.push((namespace, name, source));
            }
        }
    }
    if dangling.is_empty() {
        return Vec::new();
    }
    let policy = LazyCell::new(|| RbacPolicy::of(objects.iter().copied()));
    let mut caveats = Vec::new();
    for object in objects.iter().filter(|object| object.pod_spec().is_some()) {
        let account = object.pod_spec().map(service_account_name).unwrap_or_default();
        let pod_ns = &object.meta().namespace;
        let caller = format!("system:serviceaccount:{pod_ns}:{account}");
        let has_rights = || {
            let caller = RbacUser { name: &caller, groups: &[] };
            policy.rules(caller, pod_ns).next().is_some()
        };
        let other =
            dangling.iter().find(|(namespace, name, _)| account == *name && *pod_ns != **namespace);
        if let Some((namespace, name, source)) =
            other.filter(|_| account_exists(pod_ns, account) && !has_rights())
        {
            let detail = format!("{name}; {source}: {namespace}/{name}");
            let field = CaveatField::detailed("spec.serviceAccountName", detail);
            caveats.push(Caveat::new(object, field, CaveatKind::Forbidden));
        }
    }
    caveats
}

/// The verbs and kind of each kubectl command in a script.
fn parse_kubectl_requests(text: &str) -> Vec<(&'static [&'static str], Kind)> {
    let commands = text.split(COMMAND_SEPARATORS).filter_map(|command| {
        let mut words = command.split_whitespace().skip_while(|word| !is_kubectl(word)).skip(1);
        let plain = |word: &&str| !word.starts_with('-');
        // The subcommand may be preceded by flags with values, such as `-n shop`.
        let verbs = words.find_map(|word| VERBS.iter().find(|(command, _)| *command == word))?.1;
        let kind = words.filter(plain).find_map(|word| word.split(['/', ',']).next()?.parse().ok());
        Some((verbs, kind?))
    });
    commands.collect()
}

fn is_kubectl(word: &str) -> bool {
    word.rsplit('/').next() == Some("kubectl")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn warns_when_mounted_script_runs_kubectl_without_rbac_permissions() {
        let script = json!({"metadata": {"name": "s", "namespace": "default"},
            "data": {"run": "kubectl get pods\n"}});
        let pod = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": {
            "containers": [{"name": "a", "image": "x:1", "command": ["sh", "/s/run"],
                "volumeMounts": [{"name": "s", "mountPath": "/s"}]}],
            "volumes": [{"name": "s", "configMap": {"name": "s"}}]}});
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let (script, pod) = (read(Kind::ConfigMap, script), read(Kind::Pod, pod));
        assert_eq!(missing_permission_caveats(&ObjectIndex::new(vec![&script, &pod])).len(), 1);
        assert!(
            missing_permission_caveats(&ObjectIndex::new(vec![&pod])).is_empty(),
            "its content is unknown"
        );
        let other = json!({"metadata": {"name": "q", "namespace": "default"}, "spec": {"containers": [
            {"name": "a", "image": "x:1", "command": ["kubectl", "--kubeconfig=/k/c", "get", "pods"]}]}});
        assert!(
            missing_permission_caveats(&ObjectIndex::new(vec![&read(Kind::Pod, other)])).is_empty(),
            "another cluster"
        );
    }

    #[test]
    fn warns_when_binding_references_service_account_in_wrong_namespace() {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let named = json!({"name": "operator", "namespace": "default"});
        let account = read(Kind::ServiceAccount, json!({"metadata": named}));
        let pod = json!({"metadata": named, "spec": {"serviceAccountName": "operator",
            "containers": [{"name": "a", "image": "x:1"}]}});
        let pod = read(Kind::Pod, pod);
        let role = json!({"metadata": {"name": "operator"},
            "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]});
        let role = read(Kind::ClusterRole, role);
        let binding = |namespace: &str| {
            let subject =
                json!({"kind": "ServiceAccount", "name": "operator", "namespace": namespace});
            let json = json!({"metadata": {"name": "operator"}, "subjects": [subject],
                "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "operator"}});
            read(Kind::ClusterRoleBinding, json)
        };
        assert_eq!(
            wrong_namespace_caveats(&ObjectIndex::new(vec![
                &account,
                &pod,
                &role,
                &binding("elsewhere")
            ]))
            .len(),
            1
        );
        assert!(
            wrong_namespace_caveats(&ObjectIndex::new(vec![
                &account,
                &pod,
                &role,
                &binding("default")
            ]))
            .is_empty()
        );
        let (foreign, local) = (binding("elsewhere"), binding("default"));
        let both = vec![&account, &pod, &role, &foreign, &local];
        assert!(
            wrong_namespace_caveats(&ObjectIndex::new(both)).is_empty(),
            "some rights are enough"
        );
    }

    #[test]
    fn kinds_are_extracted_from_kubectl_commands() {
        let found = parse_kubectl_requests(
            "set -e; kubectl -n shop rollout restart deployment/web && kubectl get po",
        );
        let kinds: Vec<Kind> = found.into_iter().map(|(_, kind)| kind).collect();
        assert_eq!(kinds, [Kind::Deployment, Kind::Pod]);
        assert!(parse_kubectl_requests("kubectl version; echo kubectl").is_empty());
    }
}
