//! The kinds that situations write and observe, and their paths.

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Kind {
    pub(crate) name: &'static str,
    /// `$NS` stands for the situation's namespace.
    pub(crate) api_version: &'static str,
    pub(crate) plural: &'static str,
    pub(crate) is_namespaced: bool,
}

impl Kind {
    /// The path of the objects of all namespaces.
    pub(crate) fn root(self) -> String {
        format!("{}/{}", self.prefix(), self.plural)
    }

    /// The path of the situation's collection, or of `name`, which may go on with a subresource or a query.
    pub(crate) fn path(self, name: &str) -> String {
        let scope = if self.is_namespaced { "/namespaces/$NS" } else { "" };
        let slash = if name.is_empty() || name.starts_with('?') { "" } else { "/" };
        format!("{}{scope}/{}{slash}{name}", self.prefix(), self.plural)
    }

    fn prefix(self) -> String {
        let root = if self.api_version == "v1" { "api" } else { "apis" };
        format!("/{root}/{}", self.api_version)
    }
}

const fn namespaced(name: &'static str, api_version: &'static str, plural: &'static str) -> Kind {
    Kind { name, api_version, plural, is_namespaced: true }
}

const fn global(name: &'static str, api_version: &'static str, plural: &'static str) -> Kind {
    Kind { name, api_version, plural, is_namespaced: false }
}

pub(crate) const BUDGET: Kind =
    namespaced("PodDisruptionBudget", "policy/v1", "poddisruptionbudgets");
pub(crate) const CLAIM: Kind = namespaced("PersistentVolumeClaim", "v1", "persistentvolumeclaims");
pub(crate) const CONFIG_MAP: Kind = namespaced("ConfigMap", "v1", "configmaps");
pub(crate) const CRON_JOB: Kind = namespaced("CronJob", "batch/v1", "cronjobs");
pub(crate) const DAEMON_SET: Kind = namespaced("DaemonSet", "apps/v1", "daemonsets");
pub(crate) const DEFINITION: Kind =
    global("CustomResourceDefinition", "apiextensions.k8s.io/v1", "customresourcedefinitions");
pub(crate) const DEPLOYMENT: Kind = namespaced("Deployment", "apps/v1", "deployments");
pub(crate) const ENDPOINTS: Kind = namespaced("Endpoints", "v1", "endpoints");
pub(crate) const EVENT: Kind = namespaced("Event", "v1", "events");
pub(crate) const JOB: Kind = namespaced("Job", "batch/v1", "jobs");
pub(crate) const LIMIT_RANGE: Kind = namespaced("LimitRange", "v1", "limitranges");
pub(crate) const NAMESPACE: Kind = global("Namespace", "v1", "namespaces");
pub(crate) const POD: Kind = namespaced("Pod", "v1", "pods");
pub(crate) const PRIORITY_CLASS: Kind =
    global("PriorityClass", "scheduling.k8s.io/v1", "priorityclasses");
pub(crate) const QUOTA: Kind = namespaced("ResourceQuota", "v1", "resourcequotas");
pub(crate) const REPLICA_SET: Kind = namespaced("ReplicaSet", "apps/v1", "replicasets");
pub(crate) const REVISION: Kind =
    namespaced("ControllerRevision", "apps/v1", "controllerrevisions");
pub(crate) const SECRET: Kind = namespaced("Secret", "v1", "secrets");
pub(crate) const SERVICE: Kind = namespaced("Service", "v1", "services");
pub(crate) const SERVICE_ACCOUNT: Kind = namespaced("ServiceAccount", "v1", "serviceaccounts");
pub(crate) const SLICE: Kind = namespaced("EndpointSlice", "discovery.k8s.io/v1", "endpointslices");
pub(crate) const STATEFUL_SET: Kind = namespaced("StatefulSet", "apps/v1", "statefulsets");
pub(crate) const STORAGE_CLASS: Kind =
    global("StorageClass", "storage.k8s.io/v1", "storageclasses");
pub(crate) const VOLUME: Kind = global("PersistentVolume", "v1", "persistentvolumes");
pub(crate) const WIDGET: Kind = namespaced("Widget", "$NS.example.com/v1", "widgets");

/// The kinds that controllers write. A real control plane is at rest when none of them changes.
pub(crate) const WRITTEN_BY_CONTROLLERS: [Kind; 18] = [
    BUDGET,
    CLAIM,
    CONFIG_MAP,
    DAEMON_SET,
    DEFINITION,
    DEPLOYMENT,
    EVENT,
    JOB,
    NAMESPACE,
    POD,
    QUOTA,
    REPLICA_SET,
    REVISION,
    SERVICE,
    SERVICE_ACCOUNT,
    SLICE,
    STATEFUL_SET,
    VOLUME,
];
