//! Caveats for programs in pods that call the API server without permission.

use super::container_commands::with_script;
use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::rbac::{RbacPolicy, RbacUser, RequestTarget};
use crate::api::{Kind, Object, PodSpec, Str};
use crate::scenario::manifest::SYSTEM_NAMESPACES;

/// Commands of kubectl, and the verbs that they need: any of them is a sign of rights.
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

/// What ends a command in a script.
const ENDS: [char; 6] = [';', '&', '|', '\n', '(', ')'];

/// The account of pods that name none, which each namespace has.
///
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go `DefaultServiceAccountName`.
const DEFAULT: &str = "default";

/// The name of the account of a pod's programs.
fn account_of(spec: &PodSpec) -> &str {
    let own = spec.service_account_name.as_str();
    if own.is_empty() { DEFAULT } else { own }
}

/// Pods whose containers run kubectl where no role of the manifests gives their account any right to.
pub(super) fn missing(objects: &Objects<'_>) -> Vec<Caveat> {
    let asks = |object: &&&Object| object.pod_spec().is_some();
    let mut policy = None;
    let mut doubts = Vec::new();
    for object in objects.iter().filter(asks) {
        let Some(spec) = object.pod_spec() else { continue };
        let account = account_of(spec);
        let namespace = &object.meta().namespace;
        let name = format!("system:serviceaccount:{namespace}:{account}");
        let groups: [Str; 3] = [
            "system:serviceaccounts".into(),
            format!("system:serviceaccounts:{namespace}").into(),
            "system:authenticated".into(),
        ];
        let find = |kind: Kind, name: &Str| objects.named(kind, (namespace, name));
        for container in spec.init_containers.iter().chain(&*spec.containers) {
            let read = with_script(objects.catalog, container, spec, &find).map(|(_, own)| own);
            let container = read.as_ref().unwrap_or(container);
            let words: Vec<&str> =
                container.command.iter().chain(&container.args).map(Str::as_str).collect();
            let text = words.join(" ");
            // Who brings a kubeconfig or a token is somebody else, and maybe elsewhere.
            let is_token = |own: &str| own == "--token" || own.starts_with("--token=");
            let is_other = ["--kubeconfig", "KUBECONFIG"].iter().any(|own| text.contains(own))
                || text.split_whitespace().any(is_token)
                || container.env.iter().any(|own| own.name == "KUBECONFIG");
            for (verbs, kind) in calls(&text).into_iter().filter(|_| !is_other) {
                let policy = policy.get_or_insert_with(|| RbacPolicy::of(objects.iter().copied()));
                let target = RequestTarget::Resource {
                    group: kind.group(),
                    resource: kind.plural(),
                    subresource: "",
                    name: "",
                };
                let caller = RbacUser { name: &name, groups: &groups };
                // A rule for one object or one part of it counts, too.
                let may = |verb: &&str| {
                    policy.allows(caller, namespace, (verb, target)).is_some()
                        || policy.rules(caller, namespace).any(|(_, rule)| {
                            let near = |own: &Str| own.split('/').next() == Some(kind.plural());
                            rule.resources.iter().any(near)
                                && rule.verbs.iter().any(|own| own == verb)
                        })
                };
                if !verbs.iter().any(may) {
                    let field = format!("spec.serviceAccountName ({account}: {})", kind.plural());
                    doubts.push(Caveat::new(object, &field, Turn::Forbidden));
                }
            }
        }
    }
    doubts
}

/// Pods whose account has no rights at all, because the roles are given to one of its name in another
/// namespace that nobody makes: the manifests were written for that namespace, and applied elsewhere.
///
/// Strimzi's own page has the names inside its bindings changed before they are applied.
pub(super) fn astray(objects: &Objects<'_>) -> Vec<Caveat> {
    let is_binding =
        |it: &&&Object| [Kind::RoleBinding, Kind::ClusterRoleBinding].contains(&it.kind());
    let is_there = |namespace: &str, name: &str| {
        let is_made = |kind: Kind, key| objects.named(kind, key).is_some();
        // Each namespace has one of this name.
        let is_usual =
            || SYSTEM_NAMESPACES.contains(&namespace) || is_made(Kind::Namespace, ("", namespace));
        is_made(Kind::ServiceAccount, (namespace, name)) || name == DEFAULT && is_usual()
    };
    // Accounts that are meant and not there: namespace, name, and who means them.
    let mut meant: Vec<(String, String, String)> = Vec::new();
    for binding in objects.iter().filter(is_binding) {
        let json = binding.to_json();
        for subject in json["subjects"].as_array().into_iter().flatten() {
            let text = |field: &str| subject[field].as_str().unwrap_or_default().to_owned();
            let (namespace, name) = (text("namespace"), text("name"));
            let is_account = subject["kind"] == "ServiceAccount" && !namespace.is_empty();
            if is_account && !is_there(&namespace, &name) {
                let by = format!("{}/{}", binding.kind().name(), binding.meta().name);
                meant.push((namespace, name, by));
            }
        }
    }
    if meant.is_empty() {
        return Vec::new();
    }
    let policy = RbacPolicy::of(objects.iter().copied());
    let mut doubts = Vec::new();
    for object in objects.iter().filter(|it| it.pod_spec().is_some()) {
        let account = object.pod_spec().map(account_of).unwrap_or_default();
        let own = &object.meta().namespace;
        let caller = format!("system:serviceaccount:{own}:{account}");
        let has_rights = || {
            let caller = RbacUser { name: &caller, groups: &[] };
            policy.rules(caller, own).next().is_some()
        };
        let other =
            meant.iter().find(|(namespace, name, _)| account == *name && *own != **namespace);
        if let Some((namespace, name, by)) =
            other.filter(|_| is_there(own, account) && !has_rights())
        {
            let field = format!("spec.serviceAccountName ({name}; {by}: {namespace}/{name})");
            doubts.push(Caveat::new(object, &field, Turn::Forbidden));
        }
    }
    doubts
}

/// What the kubectl commands in a text need: verbs, and the kind that they speak of.
fn calls(text: &str) -> Vec<(&'static [&'static str], Kind)> {
    let commands = text.split(ENDS).filter_map(|command| {
        let mut words = command.split_whitespace().skip_while(|word| !is_kubectl(word)).skip(1);
        let plain = |word: &&str| !word.starts_with('-');
        // Flags before it may have values: `-n shop`.
        let verbs = words.find_map(|word| VERBS.iter().find(|(known, _)| *known == word))?.1;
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
    fn a_script_of_the_manifests_asks_like_any_other() {
        let script = json!({"metadata": {"name": "s", "namespace": "default"},
            "data": {"run": "kubectl get pods\n"}});
        let pod = json!({"metadata": {"name": "p", "namespace": "default"}, "spec": {
            "containers": [{"name": "a", "image": "x:1", "command": ["sh", "/s/run"],
                "volumeMounts": [{"name": "s", "mountPath": "/s"}]}],
            "volumes": [{"name": "s", "configMap": {"name": "s"}}]}});
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let (script, pod) = (read(Kind::ConfigMap, script), read(Kind::Pod, pod));
        assert_eq!(missing(&Objects::of(vec![&script, &pod])).len(), 1);
        assert!(missing(&Objects::of(vec![&pod])).is_empty(), "nobody knows what it says");
        let other = json!({"metadata": {"name": "q", "namespace": "default"}, "spec": {"containers": [
            {"name": "a", "image": "x:1", "command": ["kubectl", "--kubeconfig=/k/c", "get", "pods"]}]}});
        assert!(missing(&Objects::of(vec![&read(Kind::Pod, other)])).is_empty(), "another cluster");
    }

    #[test]
    fn roles_for_another_namespace_are_no_rights() {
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
            astray(&Objects::of(vec![&account, &pod, &role, &binding("elsewhere")])).len(),
            1
        );
        assert!(astray(&Objects::of(vec![&account, &pod, &role, &binding("default")])).is_empty());
        let (there, here) = (binding("elsewhere"), binding("default"));
        let both = vec![&account, &pod, &role, &there, &here];
        assert!(astray(&Objects::of(both)).is_empty(), "some rights are enough");
    }

    #[test]
    fn a_command_tells_what_it_needs() {
        let found =
            calls("set -e; kubectl -n shop rollout restart deployment/web && kubectl get po");
        let kinds: Vec<Kind> = found.into_iter().map(|(_, kind)| kind).collect();
        assert_eq!(kinds, [Kind::Deployment, Kind::Pod]);
        assert!(calls("kubectl version; echo kubectl").is_empty());
    }
}
