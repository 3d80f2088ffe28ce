//! Diagnoses what a pod refers to by name: ConfigMaps, Secrets, their keys, and roles.

use crate::api::pod_volumes::Volume;
use crate::api::service_account::pod_user_name;
use crate::api::{Container, Kind, Object, ObjectKey, Pod, Str};
use crate::kernel::SimTime;
use crate::simulation_texts::diagnosis::ReferenceDiagnosis;

use super::containers::{PodContainer, quote};
use super::{Args, Condition, Explainer, Finding, FindingLevel, containers_of, list, name};

/// A ConfigMap or Secret that a pod needs.
struct Reference<'p> {
    field: &'static str,
    kind: Kind,
    name: &'p Str,
    keys: Vec<&'p Str>,
    optional: Option<bool>,
}

impl Reference<'_> {
    /// The values that a container reads from a version of the object.
    fn values(&self, object: Option<&Object>) -> Vec<serde_json::Value> {
        let data = object.map(|object| object.to_json()["data"].take()).unwrap_or_default();
        let of_keys = self.keys.iter().map(|key| data[key.as_str()].clone());
        if self.keys.is_empty() { vec![data.clone()] } else { of_keys.collect() }
    }
}

fn environment_references(container: &Container) -> Vec<Reference<'_>> {
    let mut references = Vec::new();
    for source in &container.env_from {
        for (kind, source) in
            [(Kind::ConfigMap, &source.config_map_ref), (Kind::Secret, &source.secret_ref)]
        {
            let Some(source) = source else { continue };
            references.push(Reference {
                field: "envFrom",
                kind,
                name: &source.name,
                keys: Vec::new(),
                optional: source.optional,
            });
        }
    }
    for source in container.env.iter().filter_map(|variable| variable.value_from.as_deref()) {
        for (kind, source) in
            [(Kind::ConfigMap, &source.config_map_key_ref), (Kind::Secret, &source.secret_key_ref)]
        {
            let Some(source) = source else { continue };
            references.push(Reference {
                field: "env.valueFrom",
                kind,
                name: &source.name,
                keys: vec![&source.key],
                optional: source.optional,
            });
        }
    }
    references
}

fn volume_references(volume: &Volume) -> Vec<Reference<'_>> {
    let config_map = volume
        .config_map
        .iter()
        .map(|source| (Kind::ConfigMap, &source.name, &source.items, source.optional));
    let secret = volume
        .secret
        .iter()
        .map(|source| (Kind::Secret, &source.secret_name, &source.items, source.optional));
    let projected =
        volume.projected.iter().flat_map(|projected| &projected.sources).flat_map(|source| {
            let sources = [(Kind::ConfigMap, &source.config_map), (Kind::Secret, &source.secret)];
            sources.into_iter().filter_map(|(kind, source)| {
                source.as_ref().map(|source| (kind, &source.name, &source.items, source.optional))
            })
        });
    let references =
        config_map.chain(secret).chain(projected).map(|(kind, name, items, optional)| Reference {
            field: "spec.volumes",
            kind,
            name,
            keys: items.iter().map(|item| &item.key).collect(),
            optional,
        });
    references.collect()
}

/// Returns the ConfigMaps and Secrets from which a container mounts single files with `subPath`.
fn sub_path_references<'p>(
    (pod, container): PodContainer<'p>,
) -> impl Iterator<Item = Reference<'p>> {
    container.volume_mounts.iter().filter(|mount| !mount.sub_path.is_empty()).filter_map(|mount| {
        let volume = pod.spec.volumes.iter().find(|volume| volume.name == mount.name)?;
        let source = volume_references(volume).pop()?;
        // Treat the `subPath` as a key only if the volume has no `items`, because `items` can map keys to
        // other paths.
        let keys = if source.keys.is_empty() { vec![&mount.sub_path] } else { Vec::new() };
        Some(Reference { field: "volumeMounts.subPath", keys, ..source })
    })
}

#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds have no keys")]
fn keys_of(object: &Object) -> Vec<&Str> {
    let maps = match object {
        Object::ConfigMap(map) => [&map.data, &map.binary_data],
        Object::Secret(secret) => [&secret.data, &secret.string_data],
        _ => return Vec::new(),
    };
    maps.into_iter().flat_map(|map| map.iter().map(|(key, _)| key)).collect()
}

impl Explainer<'_> {
    fn unresolved(&self, pod: &Pod, reference: &Reference<'_>) -> Option<Finding> {
        let key = ObjectKey::new(pod.metadata.namespace.clone(), reference.name.clone());
        let args: Args<'_> =
            &[("field", &reference.field), ("object", &name(reference.kind, &key))];
        let finding = match self.model.get(reference.kind, &key) {
            _ if reference.optional == Some(true) => return None,
            None => self
                .problem(ReferenceDiagnosis::Needs, args)
                .because([self.missing(reference.kind, &key)]),
            Some(object) => {
                let keys = keys_of(object);
                let wanted = reference.keys.iter().find(|wanted| !keys.contains(wanted))?;
                self.problem(
                    ReferenceDiagnosis::NoKey,
                    &[args, &[("key", wanted), ("keys", &list(&keys))]].concat(),
                )
            }
        };
        Some(finding.field(reference.field))
    }

    pub(super) fn missing_reference(&self, (pod, container): PodContainer<'_>) -> Option<Finding> {
        environment_references(container)
            .iter()
            .find_map(|reference| self.unresolved(pod, reference))
    }

    /// A volume that keeps a scheduled pod from starting.
    pub(super) fn volume_problem(&self, pod: &Pod) -> Option<Finding> {
        if !pod.status.pod_ip.is_empty() {
            return None;
        }
        let mut references = pod.spec.mounted_volumes().flat_map(volume_references);
        references
            .find_map(|reference| self.unresolved(pod, &reference))
            .or_else(|| self.claim_problem(pod))
    }

    /// Checks whether a volume mount or a read-only root file system explains the last log line of a failed
    /// container.
    pub(super) fn mount_problem(&self, id: PodContainer<'_>, line: &str) -> Option<Finding> {
        if line.contains("Read-only file system") {
            let mut mounts = id.1.volume_mounts.iter();
            return Some(match mounts.find(|mount| line.contains(mount.mount_path.as_str())) {
                Some(mount) => self
                    .problem(ReferenceDiagnosis::ReadOnlyMount, &[("path", &mount.mount_path)])
                    .field("volumeMounts"),
                None => self
                    .problem(ReferenceDiagnosis::ReadOnlyRoot, &[])
                    .field("securityContext.readOnlyRootFilesystem"),
            });
        }
        // "Is a directory" suggests a missing key, because the kubelet mounts an empty directory for a
        // `subPath` that does not exist in the volume.
        let mut references = sub_path_references(id).filter(|_| line.contains("Is a directory"));
        references.find_map(|reference| self.unresolved(id.0, &reference))
    }

    /// Finds a ConfigMap or Secret that changed after a container read it, where the container does not read
    /// it again.
    pub(super) fn stale_configuration(&self, pod: &Pod) -> Option<Finding> {
        containers_of(pod).find_map(|(container, status)| {
            let started = status.state.running.as_ref()?.started_at.0;
            let mut references = environment_references(container)
                .into_iter()
                .chain(sub_path_references((pod, container)));
            references.find_map(|reference| {
                let key = ObjectKey::new(pod.metadata.namespace.clone(), reference.name.clone());
                let is_later = |at: SimTime| at.as_secs() > started.as_secs();
                self.model.changed(reference.kind, &key).filter(|(at, _)| is_later(*at))?;
                let edit = self.latest_change(self.end(), (reference.kind, &key), |change| {
                    reference.values(change.old.as_ref()) != reference.values(change.new.as_ref())
                })?;
                let at = Some(self.time_of(edit)).filter(|at| is_later(*at))?;
                let args: Args<'_> = &[
                    ("object", &name(reference.kind, &key)),
                    ("at", &self.time(at)),
                    ("pod", &name(Kind::Pod, &pod.metadata.key())),
                    ("field", &reference.field),
                ];
                let remark = self
                    .remark(ReferenceDiagnosis::Stale, args)
                    .about(Kind::Pod, &pod.metadata.key())
                    .classified(Condition::StaleConfiguration(reference.kind, key.clone()))
                    .field(reference.field);
                Some(remark.caused_by(Some(edit)))
            })
        })
    }

    /// Explains a 403 that the pod's ServiceAccount got. The API server records no fact for the request of a
    /// program, so the request is taken from the server's message in the program's log.
    pub(super) fn missing_permission(&self, pod: &Pod, line: &str) -> Option<Finding> {
        let user = pod_user_name(&pod.metadata.namespace, &pod.spec);
        let line = line.replace("\\\"", "\"");
        let (_, request) = line.split_once(&format!("User \"{user}\" cannot "))?;
        let mut parts = request.split('"');
        let verb = parts.next()?.strip_suffix(" resource ")?;
        let (resource, group) = (parts.next()?, parts.nth(1)?);
        let namespace = parts.next()?.ends_with("namespace ").then(|| parts.next()).flatten();
        let account = user.rsplit(':').next()?;
        let kinds = [Kind::RoleBinding, Kind::ClusterRoleBinding].into_iter();
        let roles = list(kinds.flat_map(|kind| self.model.all(kind)).filter_map(|binding| {
            let (json, home) = (binding.to_json(), &binding.meta().namespace);
            json["subjects"].as_array()?.iter().find(|subject| {
                subject["kind"] == "ServiceAccount"
                    && subject["name"] == account
                    && pod.metadata.namespace == subject["namespace"].as_str().unwrap_or(home)
            })?;
            let role = format!(
                "{} {}",
                json["roleRef"]["kind"].as_str()?,
                json["roleRef"]["name"].as_str()?
            );
            Some(format!("{role} ({})", name(binding.kind(), &binding.key())))
        }));
        let args: Args<'_> = &[
            ("account", &account),
            (
                "rule",
                &quote(&format!(
                    "verbs: [{verb}], apiGroups: [\"{group}\"], resources: [{resource}]"
                )),
            ),
            ("namespace", &quote(namespace.unwrap_or_default())),
            ("roles", &roles),
        ];
        let key = if namespace.is_some() {
            ReferenceDiagnosis::NoPermission
        } else {
            ReferenceDiagnosis::NoClusterPermission
        };
        let bound =
            if roles.is_empty() { ReferenceDiagnosis::Unbound } else { ReferenceDiagnosis::Bound };
        Some(self.problem(key, args).field("rules").because([self.remark(bound, args)]))
    }

    /// Remarks on a RoleBinding whose role or ServiceAccount does not exist, and which therefore grants nothing.
    pub(super) fn binding_finding(&self, binding: &Object) -> Option<Finding> {
        let namespace =
            Some(&binding.meta().namespace).filter(|namespace| !namespace.starts_with("kube-"))?;
        let json = binding.to_json();
        let role_name = json["roleRef"]["name"].as_str()?;
        let role = match json["roleRef"]["kind"].as_str()? {
            "Role" => (Kind::Role, ObjectKey::new(namespace.clone(), role_name)),
            _ => (Kind::ClusterRole, ObjectKey::new("", role_name)),
        };
        let subjects = json["subjects"].as_array().into_iter().flatten();
        let accounts =
            subjects.filter(|subject| subject["kind"] == "ServiceAccount").filter_map(|subject| {
                let key = ObjectKey::new(
                    subject["namespace"].as_str().unwrap_or(namespace),
                    subject["name"].as_str()?,
                );
                Some(("subjects", (Kind::ServiceAccount, key)))
            });
        let mut targets = [("roleRef", role)].into_iter().chain(accounts);
        let (field, (kind, key)) =
            targets.find(|(_, (kind, key))| self.model.get(*kind, key).is_none())?;
        let args: Args<'_> =
            &[("object", &name(Kind::RoleBinding, &binding.key())), ("field", &field)];
        Some(
            self.remark(ReferenceDiagnosis::GrantsNothing, args)
                .field(field)
                .because([self.missing(kind, &key).at_level(FindingLevel::Remark)]),
        )
    }
}
