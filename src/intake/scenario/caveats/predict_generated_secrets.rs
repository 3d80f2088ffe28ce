//! Recognizes Secrets that a program in the manifests generates: the certificates of ingress-nginx
//! and Contour, the password of Argo CD's Redis, and whatever cert-manager issues.

use super::object_index::Objects;
use super::{may, needs};
use crate::api::pod_env::EnvVar;
use crate::api::pod_volumes::Volume;
use crate::api::rbac::{RbacPolicy, RbacUser, RequestTarget};
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::{Kind, Object, Str};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::programs::models::secret_creating_commands::{MAKERS, VARIABLES};
use crate::programs::{Catalog, Model};
use crate::scenario::manifest::{Manifest, ManifestObject};
use crate::scenario::syntax_tree::{Node, Value};

/// What stands for the contents that such a program makes.
const CONTENTS: &str = "made";

/// The annotation of a Secret that stands for one that a program makes.
const STAND_IN: &str = "prova/stand-in";

/// Whether a Secret stands for one that a program makes: which files it has, nobody here knows.
pub(super) fn is_made(object: &Object) -> bool {
    object.kind() == Kind::Secret && object.meta().annotations.get(STAND_IN).is_some()
}

/// A Secret that comes while the run lasts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::scenario) struct Made {
    /// Where.
    pub(in crate::scenario) namespace: String,
    /// How it is called.
    pub(in crate::scenario) name: String,
    /// The keys that somebody asks for.
    pub(in crate::scenario) keys: OrderedSet<String>,
}

impl Made {
    /// The Secret as a manifest.
    pub(in crate::scenario) fn manifest(&self) -> String {
        let data: String = self.keys.iter().map(|key| format!("  {key:?}: {CONTENTS}\n")).collect();
        let data = if data.is_empty() { format!("  made: {CONTENTS}\n") } else { data };
        format!(
            "apiVersion: v1\nkind: Secret\nmetadata: {{name: {:?}, namespace: {:?}, annotations: {{{STAND_IN}: ''}}}}\n\
             stringData:\n{data}",
            self.name, self.namespace
        )
    }
}

/// The Secrets that pods need, no manifest has, and a container names whose account may create Secrets.
///
/// Simplified: whether that container's program really gets so far is not looked at.
pub(in crate::scenario) fn secrets(catalog: &Catalog, manifests: &[&Manifest]) -> Vec<Made> {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    if !items().any(|item| may(&item.node, "create", Kind::Secret)) {
        return Vec::new();
    }
    let objects = Objects::in_all(manifests.iter().copied());
    let policy = RbacPolicy::of(objects.iter().copied());
    let may_make = |own: &&Object| speaks_of_making(own) && may_create(own, &policy, Kind::Secret);
    let makers: Vec<&Object> = objects.iter().copied().filter(may_make).collect();
    let issued = issued(catalog, &items().collect::<Vec<_>>());
    let mut made: Vec<Made> = Vec::new();
    let mut places: OrderedMap<(&str, &str), usize> = OrderedMap::new();
    for item in items().filter(|item| item.object.pod_spec().is_some()) {
        let namespace = item.object.meta().namespace.as_str();
        let mut needed = Vec::new();
        needs(&item.node, Kind::Secret, &mut needed);
        needed.retain(|name| objects.named(Kind::Secret, (namespace, name)).is_none());
        for name in needed {
            let makes = |other: &&Object| {
                let itself = std::ptr::eq(*other, &item.object);
                other.meta().namespace == namespace && names(other, name, itself)
            };
            let is_issued = issued.contains(&(namespace.to_owned(), name.to_owned()));
            if !is_issued && !makers.iter().any(makes) {
                continue;
            }
            let place = *places.entry((namespace, name)).or_insert_with(|| {
                let (namespace, name) = (namespace.to_owned(), name.to_owned());
                made.push(Made { namespace, name, keys: OrderedSet::new() });
                made.len() - 1
            });
            keys(&item.node, name, &mut made[place].keys);
        }
    }
    made
}

/// The Secrets that Certificates ask cert-manager for, if that is among the manifests: namespace and name.
///
/// Simplified: only issuers count that need nobody outside: `selfSigned` and `ca`.
/// Source: cert-manager/cert-manager:pkg/apis/certmanager/v1/{types_certificate,types_issuer}.go.
fn issued(catalog: &Catalog, items: &[&ManifestObject]) -> OrderedSet<(String, String)> {
    let specs = items.iter().filter_map(|item| item.object.pod_spec());
    let mut containers = specs.flat_map(|spec| spec.containers.iter());
    if !containers.any(|own| catalog.with_origin(&own.image).any(|own| own.is(Model::CertManager)))
    {
        return OrderedSet::new();
    }
    let of = |kind: &'static str| {
        items.iter().filter(move |item| {
            let own = item.object.kind();
            (own.group(), own.name()) == ("cert-manager.io", kind)
        })
    };
    let needs_nobody = |own: &&&ManifestObject| {
        let has = |field: &str| own.node.get("spec").is_some_and(|it| it.entry(field).is_some());
        has("selfSigned") || has("ca")
    };
    let key = |own: &&ManifestObject| {
        let meta = own.object.meta();
        (own.object.kind().name(), meta.namespace.to_string(), meta.name.to_string())
    };
    let issuers = of("Issuer").chain(of("ClusterIssuer")).filter(needs_nobody);
    let issuers: OrderedSet<(&str, String, String)> = issuers.map(key).collect();
    let secret = |own: &&ManifestObject| {
        let text = |path: &[&str]| own.node.at(path).and_then(Node::text).map(str::to_owned);
        let namespace = own.object.meta().namespace.to_string();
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
    of("Certificate").filter_map(secret).collect()
}

/// Whether the account of an object's pods may create objects of a kind in its namespace.
pub(super) fn may_create(object: &Object, policy: &RbacPolicy, kind: Kind) -> bool {
    may_do(object, policy, ("create", kind), &object.meta().namespace)
}

/// The same for any verb and namespace; an empty one means all.
pub(super) fn may_do(
    object: &Object,
    policy: &RbacPolicy,
    (verb, kind): (&str, Kind),
    place: &str,
) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    let (namespace, account) = (&object.meta().namespace, spec.service_account_name.as_str());
    let usual = DEFAULT_SERVICE_ACCOUNT;
    let account = if account.is_empty() { usual.as_str() } else { account };
    let name = format!("system:serviceaccount:{namespace}:{account}");
    let (group, resource) = (kind.group(), kind.facts().plural);
    let target = RequestTarget::Resource { group, resource, subresource: "", name: "" };
    let caller = RbacUser { name: &name, groups: &[] };
    policy.allows(caller, place, (verb, target)).is_some()
}

/// Whether anything in an object's pods could make [`names`] true.
fn speaks_of_making(object: &Object) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    spec.init_containers.iter().chain(&*spec.containers).any(|own| {
        let mut words = own.command.iter().chain(&own.args);
        let makes = |word: &Str| {
            word.contains("create") || MAKERS.iter().any(|(command, _)| word.contains(command))
        };
        words.any(makes) || own.env.iter().any(|own| VARIABLES.contains(&own.name.as_str()))
    })
}

/// Whether a container of an object is told to create a Secret of a name, or is known to make it.
///
/// A pod that needs the Secret `itself` makes it only if an init container does so for the others: no
/// container starts before all volumes are there.
fn names(object: &Object, name: &str, itself: bool) -> bool {
    let Some(spec) = object.pod_spec() else { return false };
    let mounts = |own: &Volume| own.secret.as_ref().is_some_and(|it| it.secret_name == name);
    if itself && spec.volumes.iter().any(mounts) {
        return false;
    }
    let later = spec.containers.iter().filter(|_| !itself);
    let has = |word: &str, part: &str| word.split(['=', ' ', '\n']).any(|own| own == part);
    let is_known = |word: &str| {
        MAKERS.iter().any(|(command, secret)| word.contains(command) && *secret == name)
    };
    spec.init_containers.iter().chain(later).any(|own| {
        let words = || own.command.iter().chain(&own.args).map(Str::as_str);
        // Who only names it may as well need it.
        let creates =
            words().any(|word| has(word, "create")) && words().any(|word| has(word, name));
        let told = |it: &EnvVar| VARIABLES.contains(&it.name.as_str()) && it.value == name;
        creates || words().any(is_known) || own.env.iter().any(told)
    })
}

/// The keys of a Secret that a pod asks for by name.
fn keys(node: &Node, secret: &str, found: &mut OrderedSet<String>) {
    for entry in node.entries() {
        let value = &entry.value;
        let named = value.get("name").or_else(|| value.get("secretName")).and_then(Node::text);
        if named == Some(secret) && value.value != Value::Null {
            found.extend(value.get("key").and_then(Node::text).map(str::to_owned));
            let items = value.get("items").map(Node::items).unwrap_or_default();
            let keys = items.iter().filter_map(|item| item.get("key")?.text());
            found.extend(keys.map(str::to_owned));
        }
        keys(value, secret, found);
    }
    node.items().iter().for_each(|item| keys(item, secret, found));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::load::manifests;
    use crate::scenario::source::Texts;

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
    fn who_may_create_secrets_makes_those_that_its_command_is_known_for() {
        let made = |account: &str| -> Vec<String> {
            let sources = Texts::new().with("a.yaml", CONTOUR.replace("ACCOUNT", account));
            let read = manifests(&["a.yaml"], &sources).value.expect("manifests");
            secrets(Catalog::built_in(), &read.iter().collect::<Vec<_>>())
                .into_iter()
                .map(|own| own.name)
                .collect()
        };
        assert_eq!(made("certgen"), ["contourcert"]);
        assert!(made("default").is_empty());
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
    fn cert_manager_makes_what_a_certificate_names() {
        let made = |issuer: &str| {
            let sources = Texts::new().with("a.yaml", CERTIFICATE.replace("ISSUER", issuer));
            let read = manifests(&["a.yaml"], &sources).value.expect("manifests");
            secrets(Catalog::built_in(), &read.iter().collect::<Vec<_>>()).len()
        };
        assert_eq!(made("selfSigned: {}"), 1);
        assert_eq!(made("acme: {server: 'https://example.com'}"), 0);
    }
}
