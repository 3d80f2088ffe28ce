//! Caveats for impossible mounts: a directory over a file of the image or the reverse, a file below
//! a read-only directory, and missing subpaths of volumes.
//!
//! Source: opencontainers/runc:libcontainer/rootfs_linux.go;
//! kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeMounts` (a `subPath` that is not there becomes a
//! folder), pkg/volume/util/nested_volumes.go `MakeNestedMountpoints` (a ConfigMap or Secret gets a folder
//! for each mount below it, even where a file is to be mounted).

use serde_json::Value;

use super::host_volumes::Bound;
use super::object_index::Objects;
use super::predict_generated_secrets::is_made;
use crate::api::pod_volumes::{KeyToPath, Volume, VolumeMount};
use crate::api::{Container, Kind, Object, ObjectKey, PodSpec, Str};
use crate::programs::Program;

/// What lies at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    File,
    Folder,
}

/// Folders that every image with a shell has.
const EVERYWHERE: [&str; 8] =
    ["/bin", "/etc", "/home", "/opt", "/tmp", "/usr/local/bin", "/var/lib", "/var/log"];

/// Endings that names of files have, and names of folders do not.
pub(super) const NAMES: &[&str] = &[
    ".cfg",
    ".cnf",
    ".conf",
    ".crt",
    ".env",
    ".hcl",
    ".html",
    ".ini",
    ".js",
    ".json",
    ".key",
    ".pem",
    ".php",
    ".properties",
    ".py",
    ".sh",
    ".sql",
    ".toml",
    ".xml",
    ".yaml",
    ".yml",
];

/// Where each pod finds the token of its account.
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go
/// `DefaultAPITokenMountPath`.
const TOKEN: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// The pod, what its manifests have besides, and which volumes their claims get.
#[derive(Clone, Copy)]
pub(super) struct Scene<'m, 's> {
    pub(super) object: &'m Object,
    pub(super) spec: &'m PodSpec,
    pub(super) objects: &'s Objects<'m>,
    pub(super) bound: &'s Bound<'m>,
}

/// What a ConfigMap or a Secret puts into a folder.
struct Files<'m> {
    source: &'m Object,
    items: &'m [KeyToPath],
}

impl Files<'_> {
    /// Whether the manifests say which files these are.
    fn are_known(&self) -> bool {
        !self.items.is_empty() || !is_made(self.source)
    }

    fn at(&self, path: &str) -> Option<Form> {
        let has = |key: &str| {
            if let Object::ConfigMap(own) = self.source {
                return own.data.get(key).or(own.binary_data.get(key)).is_some();
            }
            let Object::Secret(own) = self.source else { return false };
            // Source: kubernetes/kubernetes:pkg/controller/serviceaccount/tokens_controller.go.
            let is_made = own.kind == "kubernetes.io/service-account-token"
                && ["ca.crt", "namespace", "token"].contains(&key);
            is_made || own.data.get(key).or(own.string_data.get(key)).is_some()
        };
        if self.items.is_empty() {
            return has(path).then_some(Form::File);
        }
        let inside = format!("{path}/");
        let is_folder = self.items.iter().any(|own| own.path.starts_with(inside.as_str()));
        let is_file = self.items.iter().any(|own| own.path == path);
        if is_file { Some(Form::File) } else { is_folder.then_some(Form::Folder) }
    }
}

/// The paths of a container's mounts that keep it from starting, and why: `subPath a.conf` where the volume
/// has no such part, else the path alone.
pub(super) fn impossible(scene: Scene<'_, '_>, container: &Container) -> Vec<String> {
    let mut found = Vec::new();
    for mount in &container.volume_mounts {
        let path = mount.mount_path.trim_end_matches('/');
        let above = |own: &&VolumeMount| is_below(path, &own.mount_path);
        let above = container.volume_mounts.iter().filter(above);
        let files = scene.files(mount);
        let part = files.as_ref().filter(|own| !mount.sub_path.is_empty() && own.are_known());
        let part = part.map(|own| own.at(&mount.sub_path));
        let form = || part.unwrap_or_else(|| scene.form(mount, container));
        if part == Some(None) {
            found.push(format!("subPath {}", mount.sub_path));
        } else if let Some(above) = above.max_by_key(|own| own.mount_path.len()) {
            let is_filled = above.sub_path.is_empty() && scene.files(above).is_some();
            if is_filled && form() == Some(Form::File) {
                found.push(mount.mount_path.to_string());
            }
        } else if form().is_some_and(|form| {
            clashes(form, scene.objects.catalog.program(&container.image), path)
        }) {
            found.push(mount.mount_path.to_string());
        } else if files.is_some() && scene.hides_token(path) {
            found.push(format!("{path}, {TOKEN}"));
        }
    }
    found
}

/// Whether a path lies in a folder.
pub(super) fn is_below(path: &str, other: &str) -> bool {
    let other = other.trim_end_matches('/');
    path.strip_prefix(other).is_some_and(|rest| rest.starts_with('/'))
}

/// Whether something else lies at a path of an image than what is mounted there.
fn clashes(form: Form, program: &Program, path: &str) -> bool {
    let is_in_image = program.files.iter().any(|own| own == path);
    let known = program.directories.iter().chain(&program.files).map(String::as_str);
    match form {
        Form::Folder => is_in_image || NAMES.iter().any(|end| path.ends_with(end)),
        Form::File => {
            known.chain(EVERYWHERE).any(|own| is_below(own, path) || own == path && !is_in_image)
        }
    }
}

impl<'m> Scene<'m, '_> {
    fn volume(&self, mount: &VolumeMount) -> Option<&'m Volume> {
        self.spec.volumes.iter().find(|own| own.name == mount.name)
    }

    /// An object beside the pod, in its namespace.
    fn named(&self, kind: Kind, name: &str) -> Option<&'m Object> {
        self.objects.named(kind, (&self.object.meta().namespace, name))
    }

    /// What a ConfigMap or Secret of the manifests puts into a mounted volume.
    fn files(&self, mount: &VolumeMount) -> Option<Files<'m>> {
        let volume = self.volume(mount)?;
        let map = volume.config_map.as_ref().map(|own| (Kind::ConfigMap, &own.name, &own.items));
        let secret = volume.secret.as_ref();
        let secret = secret.map(|own| (Kind::Secret, &own.secret_name, &own.items));
        let (kind, name, items) = map.or(secret)?;
        let source = self.named(kind, name)?;
        Some(Files { source, items })
    }

    /// Whether a path lies in a folder that a ConfigMap or Secret of the manifests fills without it.
    pub(super) fn lacks(&self, container: &Container, path: &str) -> bool {
        let is_in = |own: &&VolumeMount| {
            own.mount_path.trim_end_matches('/') == path || is_below(path, &own.mount_path)
        };
        let mounts = container.volume_mounts.iter().filter(is_in);
        let Some(mount) = mounts.max_by_key(|own| own.mount_path.len()) else { return false };
        let inner = path.strip_prefix(mount.mount_path.trim_end_matches('/')).unwrap_or_default();
        let whole = format!("{}{inner}", mount.sub_path);
        let part = whole.trim_matches('/');
        let lacks = |own: &Files<'_>| own.are_known() && own.at(part).is_none();
        !part.is_empty() && self.files(mount).as_ref().is_some_and(lacks)
    }

    /// Whether a mounted ConfigMap or Secret of the manifests has a file.
    pub(super) fn has_file(&self, mount: &VolumeMount, name: &str) -> bool {
        self.files(mount).is_some_and(|own| own.are_known() && own.at(name) == Some(Form::File))
    }

    /// What a mount brings whose parts no ConfigMap or Secret knows, as far as that is certain.
    fn form(&self, mount: &VolumeMount, container: &Container) -> Option<Form> {
        let place = self.spec.volumes.iter().position(|own| own.name == mount.name);
        let source = place.and_then(|own| self.spec.rest.at(&format!("/volumes/{own}/hostPath")));
        if let Some(source) = source {
            let kind = source.get("type").and_then(Value::as_str).unwrap_or_default();
            let is_whole = mount.sub_path.is_empty() && !kind.is_empty();
            let form = if kind.starts_with("Directory") { Form::Folder } else { Form::File };
            return is_whole.then_some(form);
        }
        let is_new = || self.is_new(mount, container);
        let is_whole = mount.sub_path.is_empty() && !self.has_expressions();
        (is_whole || is_new()).then_some(Form::Folder)
    }

    /// Whether some mount of the pod has a `subPathExpr`.
    fn has_expressions(&self) -> bool {
        let lists = ["containers", "initContainers"].iter();
        let all = lists.filter_map(|name| self.spec.rest.get(name)?.as_array()).flatten();
        let mut mounts = all.filter_map(|own| own.get("volumeMounts")?.as_array()).flatten();
        mounts.any(|own| own.get("subPathExpr").is_some())
    }

    /// Whether a folder that nobody can write to hides the place for the token of the account.
    ///
    /// A mount below `/var/run` does no harm: the token's own path begins so, and the kubelet sees that it
    /// needs a folder there.
    fn hides_token(&self, path: &str) -> bool {
        // In most images `/var/run` is a link to `/run`.
        let linked = TOKEN.strip_prefix("/var").unwrap_or(TOKEN);
        if !is_below(linked, path) {
            return false;
        }
        let field = "automountServiceAccountToken";
        let is_refused = |own: Option<&Value>| own == Some(&Value::Bool(false));
        let account = self.named(Kind::ServiceAccount, &self.spec.service_account_name);
        // The pod has the last word.
        let said = self.spec.rest.get(field).cloned();
        let said = said.or_else(|| account?.to_json().get(field).cloned());
        !is_refused(said.as_ref())
    }

    /// Whether a volume is empty when the container starts: nobody else could have put a file there.
    fn is_new(&self, mount: &VolumeMount, container: &Container) -> bool {
        let volume = self.volume(mount);
        let all = self.spec.init_containers.iter().chain(self.spec.containers.iter());
        let mut others = all.filter(|own| own.name != container.name);
        let shares = |own: &Container| own.volume_mounts.iter().any(|it| it.name == mount.name);
        if others.any(shares) {
            return false;
        }
        let Some(volume) = volume else {
            // A claim that a StatefulSet makes.
            return self.object.kind() == Kind::StatefulSet;
        };
        let Some(claim) = &volume.persistent_volume_claim else {
            return volume.empty_dir.is_some();
        };
        let namespace = &self.object.meta().namespace;
        let key = ObjectKey::new(namespace.clone(), claim.claim_name.clone());
        let made = self.named(Kind::PersistentVolumeClaim, &claim.claim_name);
        let is_copy = |own: &Object| own.to_json().pointer("/spec/dataSource").is_some();
        made.is_some_and(|own| !is_copy(own))
            && !self.bound.contains_key(&key)
            && !self.has_guests(&claim.claim_name)
    }

    /// Whether another object's pods use the same claim.
    fn has_guests(&self, claim: &Str) -> bool {
        let uses = |own: &Volume| {
            own.persistent_volume_claim.as_ref().is_some_and(|it| it.claim_name == *claim)
        };
        let others = self.objects.iter().filter(|own| !std::ptr::eq(**own, self.object));
        let mut specs = others.filter_map(|own| own.pod_spec());
        specs.any(|own| own.volumes.iter().any(uses))
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::caveats::tests::doubts;

    const OTHERS: &str = r#"
apiVersion: v1
kind: ConfigMap
metadata: {name: m}
data: {nginx.conf: "events {}", a.sql: "select 1"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: disk}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
"#;

    /// What is told of the mounts of a pod with an empty folder `e`, the ConfigMap `m` and a new disk `d`.
    fn told(image: &str, mounts: &str, more: &str) -> Vec<String> {
        let pod = format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: p}}\nspec:\n  {more}\n  containers: [{{name: c, \
             image: {image}, volumeMounts: [{mounts}]}}]\n  volumes: [{{name: e, emptyDir: {{}}}}, \
             {{name: m, configMap: {{name: m}}}}, {{name: d, persistentVolumeClaim: {{claimName: disk}}}}, \
             {{name: h, hostPath: {{path: /etc/localtime}}}}]\n"
        );
        let found = doubts(format!("{OTHERS}{pod}"));
        let fields = found.iter().filter_map(|own| own.field.strip_prefix("spec.containers[c].v"));
        fields.map(|own| own.trim_start_matches("olumeMounts ").to_owned()).collect()
    }

    #[test]
    fn folders_and_files_are_not_mounted_on_each_other() {
        let file = "mountPath: /etc/nginx/nginx.conf, subPath: nginx.conf";
        let rows = [
            ("nginx", format!("{{name: m, {file}}}"), ""),
            ("nginx", format!("{{name: e, {file}}}"), "(/etc/nginx/nginx.conf)"),
            ("nginx", format!("{{name: d, {file}}}"), "(/etc/nginx/nginx.conf)"),
            (
                "nginx",
                "{name: m, mountPath: /etc/nginx/conf.d, subPath: nginx.conf}".to_owned(),
                "(/etc/nginx/conf.d)",
            ),
            ("nginx", "{name: e, mountPath: /etc/nginx/conf.d}".to_owned(), ""),
            ("shop/web:1", "{name: m, mountPath: /app/web.yml}".to_owned(), "(/app/web.yml)"),
            ("shop/web:1", "{name: h, mountPath: /etc/localtime}".to_owned(), ""),
            ("shop/web:1", "{name: d, mountPath: /data, subPath: web}".to_owned(), ""),
            (
                "shop/web:1",
                "{name: m, mountPath: /app/b.yml, subPath: b.yml}".to_owned(),
                "(subPath b.yml)",
            ),
        ];
        for (image, mounts, wanted) in rows {
            assert_eq!(told(image, &mounts, "").join(" "), wanted, "{image} {mounts}");
        }
        let filled = "initContainers: [{name: i, image: busybox, command: [touch, /e/nginx.conf], \
                      volumeMounts: [{name: e, mountPath: /e}]}]";
        assert!(told("nginx", &format!("{{name: e, {file}}}"), filled).is_empty(), "who fills it");
    }

    #[test]
    fn no_file_is_mounted_below_files_that_nobody_can_write() {
        let below = |mount: &str| {
            let mounts = format!("{{name: m, mountPath: /c}}, {{{mount}}}");
            told("shop/web:1", &mounts, "")
        };
        assert!(below("name: e, mountPath: /c/tmp").is_empty(), "the kubelet makes the folder");
        assert!(below("name: m, mountPath: /c/more").is_empty());
        assert_eq!(below("name: m, mountPath: /c/b.sql, subPath: a.sql"), ["(/c/b.sql)"]);
        assert!(below("name: m, mountPath: /ca/b.sql, subPath: a.sql").is_empty());
        let secrets = "{name: m, mountPath: /run/secrets}";
        assert_eq!(told("shop/web:1", secrets, "").len(), 1);
        assert!(told("shop/web:1", secrets, "automountServiceAccountToken: false").is_empty());
        assert!(told("shop/web:1", "{name: m, mountPath: /var/run/secrets}", "").is_empty());
    }

    #[test]
    fn nobody_knows_the_files_of_a_secret_that_a_program_makes() {
        let told = |mark: &str| {
            let text = format!(
                "apiVersion: v1\nkind: Secret\nmetadata: {{name: s, annotations: {{{mark}: x}}}}\n\
                 stringData: {{a: made}}\n---\n\
                 apiVersion: v1\nkind: Pod\nmetadata: {{name: p}}\nspec:\n  containers: [{{name: c, image: \
                 shop/web:1, args: [--tls-cert-file=/certs/tls.crt], volumeMounts: [{{name: s, mountPath: \
                 /certs}}, {{name: s, mountPath: /ca.crt, subPath: ca.crt}}]}}]\n  volumes: [{{name: s, \
                 secret: {{secretName: s}}}}]\n"
            );
            doubts(text).len()
        };
        assert_eq!((told("prova/stand-in"), told("other")), (0, 2));
    }
}
