//! Recognizes Secrets that a program in the manifests generates: the certificates of ingress-nginx
//! and Contour, the password of Argo CD's Redis, and whatever cert-manager issues.

use serde_json::{Value as Json, json};

use super::object_index::ObjectIndex;
use super::{collect_required_names, role_allows};
use crate::api::pod_env::EnvVar;
use crate::api::pod_volumes::Volume;
use crate::api::rbac::{RbacPolicy, RbacUser, RequestTarget};
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, Object, Str};
use crate::images::models::secret_creating_commands::{
    SECRET_CREATING_COMMANDS, SECRET_NAME_VARIABLES,
};
use crate::images::{Catalog, ProgramModel};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::manifest::{Manifest, ManifestObject};
use crate::source::{SourceLocation, Span};
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};

const PLACEHOLDER_DATA: &str = "made";

const PLACEHOLDER_ANNOTATION: &str = "prova/stand-in";

/// Whether this is a placeholder with unknown keys, for a generated Secret or for an object that a dump omits.
pub(super) fn is_placeholder_config(object: &Object) -> bool {
    let marks = [PLACEHOLDER_ANNOTATION, crate::api::omitted_values::PLACEHOLDER_ANNOTATION];
    marks.into_iter().any(|mark| object.meta().annotations.get(mark).is_some())
}

/// A Secret that a program creates during the run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct GeneratedSecret {
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// The keys that pods reference.
    pub(crate) keys: OrderedSet<String>,
}

impl GeneratedSecret {
    /// The Secret as a manifest.
    pub(crate) fn to_manifest(&self) -> String {
        let data: String =
            self.keys.iter().map(|key| format!("  {key:?}: {PLACEHOLDER_DATA}\n")).collect();
        let data = if data.is_empty() { format!("  made: {PLACEHOLDER_DATA}\n") } else { data };
        format!(
            "apiVersion: v1\nkind: Secret\nmetadata: {{name: {:?}, namespace: {:?}, annotations: {{{PLACEHOLDER_ANNOTATION}: ''}}}}\n\
             stringData:\n{data}",
            self.name, self.namespace
        )
    }
}

/// Predicts which Secrets are created at run time. A Secret counts if a pod requires it, no manifest defines
/// it, and a container that may create Secrets mentions its name.
///
/// Simplified: the creating program is assumed to succeed.
pub(crate) fn generated_secrets(
    catalog: &Catalog,
    manifests: &[&Manifest],
) -> Vec<GeneratedSecret> {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    if !items().any(|item| role_allows(&item.node, "create", Kind::Secret)) {
        return Vec::new();
    }
    let objects = ObjectIndex::from_manifests(manifests.iter().copied());
    let policy = RbacPolicy::of(objects.iter().copied());
    let may_make = |object: &&Object| {
        might_create_secrets(object) && is_authorized_to_create(object, &policy, Kind::Secret)
    };
    let creators: Vec<&Object> = objects.iter().copied().filter(may_make).collect();
    let issued = cert_manager_secrets(catalog, &items().collect::<Vec<_>>());
    let mut generated: Vec<GeneratedSecret> = Vec::new();
    let mut indexes: OrderedMap<(&str, &str), usize> = OrderedMap::new();
    for item in items().filter(|item| item.object.pod_spec().is_some()) {
        let namespace = item.object.meta().namespace.as_str();
        let mut needed = Vec::new();
        collect_required_names(&item.node, Kind::Secret, &mut needed);
        needed.retain(|name| objects.find_by_name(Kind::Secret, (namespace, name)).is_none());
        for name in needed {
            let makes = |other: &&Object| {
                let itself = std::ptr::eq(*other, &item.object);
                other.meta().namespace == namespace && is_secret_creator(other, name, itself)
            };
            let is_issued = issued.contains(&(namespace.to_owned(), name.to_owned()));
            if !is_issued && !creators.iter().any(makes) {
                continue;
            }
            let index = *indexes.entry((namespace, name)).or_insert_with(|| {
                let (namespace, name) = (namespace.to_owned(), name.to_owned());
                generated.push(GeneratedSecret { namespace, name, keys: OrderedSet::new() });
                generated.len() - 1
            });
            collect_secret_keys(&item.node, name, &mut generated[index].keys);
        }
    }
    generated
}

/// Returns placeholders for the Secrets that the programs in `objects` would generate. `objects` are the
/// objects of a running cluster.
pub fn missing_generated_secrets(
    catalog: &Catalog,
    objects: impl Iterator<Item = Object>,
) -> Vec<Json> {
    let item = |object: Object| {
        let json = if object.kind() == Kind::Secret { Json::Null } else { object.to_json() };
        ManifestObject { object, place: SourceLocation::default(), node: syntax_tree_of(&json) }
    };
    let manifest = Manifest { objects: objects.map(item).collect(), ..Manifest::default() };
    let to_json = |GeneratedSecret { namespace, name, keys }| {
        let data: serde_json::Map<String, Json> =
            keys.into_iter().map(|key| (key, PLACEHOLDER_DATA.into())).collect();
        let metadata = json!({"name": name, "namespace": namespace, "annotations": {PLACEHOLDER_ANNOTATION: ""}});
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data})
    };
    generated_secrets(catalog, &[&manifest]).into_iter().map(to_json).collect()
}

/// A syntax tree for an object that has no source text.
pub(super) fn syntax_tree_of(json: &Json) -> SyntaxNode {
    let span = Span::default();
    let entry = |(key, value): (&String, &Json)| MapEntry {
        key: key.clone(),
        key_span: span,
        value: syntax_tree_of(value),
    };
    let value = match json {
        Json::Null => Value::Null,
        Json::Bool(value) => Value::Bool(*value),
        Json::Number(number) => number.as_f64().map_or(Value::Null, Value::Float),
        Json::String(text) => Value::Str(text.clone()),
        Json::Array(items) => Value::Seq(items.iter().map(syntax_tree_of).collect()),
        Json::Object(fields) => Value::Map(fields.iter().map(entry).collect()),
    };
    SyntaxNode { id: 0, span, value }
}

/// The (namespace, name) of each Certificate's Secret, if the manifests include cert-manager.
///
/// Simplified: only `selfSigned` and `ca` issuers are considered, because they need no external service.
/// Source: cert-manager/cert-manager:pkg/apis/certmanager/v1/{types_certificate,types_issuer}.go.
fn cert_manager_secrets(
    catalog: &Catalog,
    items: &[&ManifestObject],
) -> OrderedSet<(String, String)> {
    let specs = items.iter().filter_map(|item| item.object.pod_spec());
    let mut containers = specs.flat_map(|spec| spec.containers.iter());
    if !containers.any(|container| {
        catalog.with_origin(&container.image).any(|program| program.is(ProgramModel::CertManager))
    }) {
        return OrderedSet::new();
    }
    let of_kind = |kind: &'static str| {
        items.iter().filter(move |item| {
            let actual = item.object.kind();
            (actual.group(), actual.name()) == ("cert-manager.io", kind)
        })
    };
    let is_self_contained = |issuer: &&&ManifestObject| {
        let has_field =
            |field: &str| issuer.node.get("spec").is_some_and(|spec| spec.entry(field).is_some());
        has_field("selfSigned") || has_field("ca")
    };
    let key = |issuer: &&ManifestObject| {
        let meta = issuer.object.meta();
        (issuer.object.kind().name(), meta.namespace.to_string(), meta.name.to_string())
    };
    let issuers = of_kind("Issuer").chain(of_kind("ClusterIssuer")).filter(is_self_contained);
    let issuers: OrderedSet<(&str, String, String)> = issuers.map(key).collect();
    let secret = |cert: &&ManifestObject| {
        let text = |path: &[&str]| cert.node.at(path).and_then(SyntaxNode::text).map(str::to_owned);
        let namespace = cert.object.meta().namespace.to_string();
        let issuer = text(&["spec", "issuerRef", "name"])?;
        let is_shared = text(&["spec", "issuerRef", "kind"]).as_deref() == Some("ClusterIssuer");
        let issuer = if is_shared {
            ("ClusterIssuer", String::new(), issuer)
        } else {
            ("Issuer", namespace.clone(), issuer)
        };
        let name = text(&["spec", "secretName"])?;
        issuers.contains(&issuer).then_some((namespace, name))
    };
    of_kind("Certificate").filter_map(secret).collect()
}

/// Whether the pods' ServiceAccount may create `kind` in the object's namespace.
pub(super) fn is_authorized_to_create(object: &Object, policy: &RbacPolicy, kind: Kind) -> bool {
    is_authorized(object, policy, ("create", kind), &object.meta().namespace)
}

/// Whether the pods' ServiceAccount may perform `verb` in the namespace `scope`; empty means all namespaces.
pub(super) fn is_authorized(
    object: &Object,
    policy: &RbacPolicy,
    (verb, kind): (&str, Kind),
    scope: &str,
) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    let (namespace, account) = (&object.meta().namespace, spec.service_account_name.as_str());
    let default = DEFAULT_SERVICE_ACCOUNT;
    let account = if account.is_empty() { default.as_str() } else { account };
    let name = format!("system:serviceaccount:{namespace}:{account}");
    let (group, resource) = (kind.group(), kind.facts().plural);
    let target = RequestTarget::Resource { group, resource, subresource: "", name: "" };
    let caller = RbacUser { name: &name, groups: &[] };
    policy.allows(caller, scope, (verb, target)).is_some()
}

/// Whether anything in an object's pods could make [`is_secret_creator`] true.
fn might_create_secrets(object: &Object) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    spec.init_containers.iter().chain(&*spec.containers).any(|container| {
        let mut words = container.command.iter().chain(&container.args);
        let makes = |word: &Str| {
            word.contains("create")
                || SECRET_CREATING_COMMANDS.iter().any(|(command, _)| word.contains(command))
        };
        words.any(makes)
            || container.env.iter().any(|var| SECRET_NAME_VARIABLES.contains(&var.name.as_str()))
    })
}

/// Whether a container is configured or known to create the named Secret.
///
/// If the pod needs the Secret `itself`, only an init container can create it, and not for a volume: volumes
/// are mounted before any container starts.
fn is_secret_creator(object: &Object, name: &str, itself: bool) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    let mounts =
        |volume: &Volume| volume.secret.as_ref().is_some_and(|source| source.secret_name == name);
    if itself && spec.volumes.iter().any(mounts) {
        return false;
    }
    let later = spec.containers.iter().filter(|_| !itself);
    let has_token =
        |word: &str, part: &str| word.split(['=', ' ', '\n']).any(|token| token == part);
    let is_known = |word: &str| {
        SECRET_CREATING_COMMANDS
            .iter()
            .any(|(command, secret)| word.contains(command) && *secret == name)
    };
    spec.init_containers.iter().chain(later).any(|container| {
        let words = || container.command.iter().chain(&container.args).map(Str::as_str);
        // A container that only mentions the name may just be reading the Secret.
        let creates = words().any(|word| has_token(word, "create"))
            && words().any(|word| has_token(word, name));
        let names_secret =
            |var: &EnvVar| SECRET_NAME_VARIABLES.contains(&var.name.as_str()) && var.value == name;
        creates || words().any(is_known) || container.env.iter().any(names_secret)
    })
}

/// Collects the Secret keys that a pod references.
fn collect_secret_keys(node: &SyntaxNode, secret: &str, found: &mut OrderedSet<String>) {
    for entry in node.entries() {
        let value = &entry.value;
        let named =
            value.get("name").or_else(|| value.get("secretName")).and_then(SyntaxNode::text);
        if named == Some(secret) && value.value != Value::Null {
            found.extend(value.get("key").and_then(SyntaxNode::text).map(str::to_owned));
            let items = value.get("items").map(SyntaxNode::items).unwrap_or_default();
            let keys = items.iter().filter_map(|item| item.get("key")?.text());
            found.extend(keys.map(str::to_owned));
        }
        collect_secret_keys(value, secret, found);
    }
    node.items().iter().for_each(|item| collect_secret_keys(item, secret, found));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::load::load_manifests;
    use crate::source::InMemorySources;

    const CONTOUR: &str = r"
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: certgen, namespace: default}
rules: [{apiGroups: [''], resources: [secrets], verbs: [create, update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: certgen, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: certgen}
subjects: [{kind: ServiceAccount, name: certgen, namespace: default}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: certgen}
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: ACCOUNT
      containers: [{name: a, image: contour, command: [contour, certgen, --kube]}]
---
apiVersion: v1
kind: Pod
metadata: {name: contour}
spec:
  containers: [{name: a, image: contour}]
  volumes: [{name: a, secret: {secretName: contourcert}}, {name: b, secret: {secretName: other}}]
";

    #[test]
    fn certgen_secret_is_predicted_only_when_service_account_has_permission() {
        let generated = |account: &str| -> Vec<String> {
            let sources =
                InMemorySources::new().with("a.yaml", CONTOUR.replace("ACCOUNT", account));
            let read = load_manifests(&["a.yaml"], &sources).value.expect("manifests");
            generated_secrets(Catalog::built_in(), &read.iter().collect::<Vec<_>>())
                .into_iter()
                .map(|secret| secret.name)
                .collect()
        };
        assert_eq!(generated("certgen"), ["contourcert"]);
        assert!(generated("default").is_empty());
    }

    const CERTIFICATE: &str = r"
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: cert-manager}
rules: [{apiGroups: [''], resources: [secrets], verbs: [create]}]
---
apiVersion: v1
kind: Pod
metadata: {name: cert-manager}
spec: {containers: [{name: a, image: 'quay.io/jetstack/cert-manager-controller:v1.19.0'}]}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: own}
spec: {ISSUER}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: a}
spec: {secretName: served, issuerRef: {name: own}}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers: [{name: a, image: nginx}]
  volumes: [{name: a, secret: {secretName: served}}]
";

    #[test]
    fn cert_manager_generates_secrets_for_self_signed_issuers() {
        let generated = |issuer: &str| {
            let sources =
                InMemorySources::new().with("a.yaml", CERTIFICATE.replace("ISSUER", issuer));
            let read = load_manifests(&["a.yaml"], &sources).value.expect("manifests");
            generated_secrets(Catalog::built_in(), &read.iter().collect::<Vec<_>>()).len()
        };
        assert_eq!(generated("selfSigned: {}"), 1);
        assert_eq!(generated("acme: {server: 'https://example.com'}"), 0);
    }
}
