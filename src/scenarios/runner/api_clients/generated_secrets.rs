//! Creates the Secrets that a program would generate in a real cluster after an API client installs it.
//! `prova run` does the same for manifests.

use prova_apimachinery::message::Request;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::OrderedMap;
use crate::run::Run;
use crate::scenario::caveats::missing_generated_secrets;

/// The kinds that make up a Helm hook that creates a Secret. Helm may delete the hook before it installs the
/// pods that need the Secret, so these objects are remembered.
const HOOK_KINDS: [Kind; 5] =
    [Kind::ClusterRole, Kind::ClusterRoleBinding, Kind::Job, Kind::Role, Kind::RoleBinding];
const OTHER_KINDS: [Kind; 5] =
    [Kind::DaemonSet, Kind::Deployment, Kind::Pod, Kind::Secret, Kind::StatefulSet];
const CERT_MANAGER_KINDS: [&str; 3] = ["Certificate", "ClusterIssuer", "Issuer"];

#[derive(Debug, Default)]
pub(super) struct GeneratedSecrets {
    /// Whether a client has written a role that mentions Secrets. Without such a role, no program can create
    /// a Secret.
    has_role: bool,
    /// Whether a write since the last check could change which Secrets are needed.
    is_stale: bool,
    hooks: OrderedMap<(Kind, ObjectKey), Object>,
}

impl GeneratedSecrets {
    pub(super) fn note_write(&mut self, request: &Request) {
        let path = request.target.split('?').next().unwrap_or_default();
        let is_to = |resources: &[&str]| resources.iter().any(|resource| path.contains(resource));
        let mentions_secret =
            || request.body.windows(6).any(|word| word.eq_ignore_ascii_case(b"secret"));
        self.has_role |= is_to(&["roles"]) && mentions_secret();
        self.is_stale |= self.has_role
            && request.method != "DELETE"
            && (is_to(&["/jobs", "/rbac.", "/cert-manager.io/"])
                || is_to(&["/apps/", "/pods"]) && mentions_secret());
    }

    /// Clears the stored Helm hook objects when the simulation is rewound, because they belong to the
    /// abandoned part of the timeline.
    pub(super) fn on_rewind(&mut self) {
        self.hooks.clear();
        self.is_stale = false;
    }

    /// Returns the API requests that create the missing Secrets.
    pub(super) fn take_requests(&mut self, run: &Run) -> Vec<Request> {
        if !std::mem::take(&mut self.is_stale) {
            return Vec::new();
        }
        let cluster = run.sim().world();
        let is_top_level =
            |object: &Object| object.kind() == Kind::Secret || object.meta().controller().is_none();
        let stored = |kind: Kind| cluster.stored(kind).into_iter().filter(is_top_level);
        let hooks = HOOK_KINDS
            .into_iter()
            .flat_map(stored)
            .filter(|object| !object.meta().name.starts_with("system:"));
        self.hooks.extend(hooks.map(|object| ((object.kind(), object.key()), object)));
        self.hooks.retain(|(_, key), _| {
            key.namespace.is_empty()
                || cluster
                    .find(Kind::Namespace, &ObjectKey::new("", key.namespace.clone()))
                    .is_some()
        });
        let custom = CERT_MANAGER_KINDS.map(|name| Kind::in_version("cert-manager.io/v1", name));
        let objects = OTHER_KINDS
            .into_iter()
            .chain(custom)
            .flat_map(stored)
            .chain(self.hooks.values().cloned());
        let secrets = missing_generated_secrets(&run.plan().cluster.catalog, objects);
        let create = |secret: &serde_json::Value| {
            let namespace = secret["metadata"]["namespace"].as_str().unwrap_or_default();
            Request::new("POST", format!("/api/v1/namespaces/{namespace}/secrets"))
                .with_body("application/json", secret)
        };
        secrets.iter().map(create).collect()
    }
}
