//! The resource kinds that the test cases write and observe, and their API paths.

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ResourceKind {
    pub(crate) name: &'static str,
    /// `$NS` is a placeholder for the test case's namespace.
    pub(crate) api_version: &'static str,
    pub(crate) plural: &'static str,
    pub(crate) is_namespaced: bool,
}

impl ResourceKind {
    pub(crate) fn all_namespaces_path(self) -> String {
        format!("{}/{}", self.prefix(), self.plural)
    }

    /// The path of the test case's collection, or of `name`, which may end with a subresource or a query.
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

const fn namespaced(
    name: &'static str,
    api_version: &'static str,
    plural: &'static str,
) -> ResourceKind {
    ResourceKind { name, api_version, plural, is_namespaced: true }
}

const fn cluster_scoped(
    name: &'static str,
    api_version: &'static str,
    plural: &'static str,
) -> ResourceKind {
    ResourceKind { name, api_version, plural, is_namespaced: false }
}

pub(crate) const BUDGET: ResourceKind =
    namespaced("PodDisruptionBudget", "policy/v1", "poddisruptionbudgets");
pub(crate) const CLAIM: ResourceKind =
    namespaced("PersistentVolumeClaim", "v1", "persistentvolumeclaims");
pub(crate) const CONFIG_MAP: ResourceKind = namespaced("ConfigMap", "v1", "configmaps");
pub(crate) const CRON_JOB: ResourceKind = namespaced("CronJob", "batch/v1", "cronjobs");
pub(crate) const DAEMON_SET: ResourceKind = namespaced("DaemonSet", "apps/v1", "daemonsets");
pub(crate) const CRD: ResourceKind = cluster_scoped(
    "CustomResourceDefinition",
    "apiextensions.k8s.io/v1",
    "customresourcedefinitions",
);
pub(crate) const DEPLOYMENT: ResourceKind = namespaced("Deployment", "apps/v1", "deployments");
pub(crate) const ENDPOINTS: ResourceKind = namespaced("Endpoints", "v1", "endpoints");
pub(crate) const EVENT: ResourceKind = namespaced("Event", "v1", "events");
pub(crate) const INGRESS: ResourceKind = namespaced("Ingress", "networking.k8s.io/v1", "ingresses");
pub(crate) const JOB: ResourceKind = namespaced("Job", "batch/v1", "jobs");
pub(crate) const LEASE: ResourceKind = namespaced("Lease", "coordination.k8s.io/v1", "leases");
pub(crate) const LIMIT_RANGE: ResourceKind = namespaced("LimitRange", "v1", "limitranges");
pub(crate) const NAMESPACE: ResourceKind = cluster_scoped("Namespace", "v1", "namespaces");
pub(crate) const NETWORK_POLICY: ResourceKind =
    namespaced("NetworkPolicy", "networking.k8s.io/v1", "networkpolicies");
pub(crate) const POD: ResourceKind = namespaced("Pod", "v1", "pods");
pub(crate) const PRIORITY_CLASS: ResourceKind =
    cluster_scoped("PriorityClass", "scheduling.k8s.io/v1", "priorityclasses");
pub(crate) const QUOTA: ResourceKind = namespaced("ResourceQuota", "v1", "resourcequotas");
pub(crate) const REPLICA_SET: ResourceKind = namespaced("ReplicaSet", "apps/v1", "replicasets");
pub(crate) const REVISION: ResourceKind =
    namespaced("ControllerRevision", "apps/v1", "controllerrevisions");
pub(crate) const ROLE_BINDING: ResourceKind =
    namespaced("RoleBinding", "rbac.authorization.k8s.io/v1", "rolebindings");
pub(crate) const SECRET: ResourceKind = namespaced("Secret", "v1", "secrets");
pub(crate) const SERVICE: ResourceKind = namespaced("Service", "v1", "services");
pub(crate) const SERVICE_ACCOUNT: ResourceKind =
    namespaced("ServiceAccount", "v1", "serviceaccounts");
pub(crate) const SLICE: ResourceKind =
    namespaced("EndpointSlice", "discovery.k8s.io/v1", "endpointslices");
pub(crate) const STATEFUL_SET: ResourceKind = namespaced("StatefulSet", "apps/v1", "statefulsets");
pub(crate) const STORAGE_CLASS: ResourceKind =
    cluster_scoped("StorageClass", "storage.k8s.io/v1", "storageclasses");
pub(crate) const VOLUME: ResourceKind =
    cluster_scoped("PersistentVolume", "v1", "persistentvolumes");
pub(crate) const WIDGET: ResourceKind = namespaced("Widget", "$NS.example.com/v1", "widgets");

/// A real control plane has settled when no object of these kinds changes.
pub(crate) const WRITTEN_BY_CONTROLLERS: [ResourceKind; 18] = [
    BUDGET,
    CLAIM,
    CONFIG_MAP,
    DAEMON_SET,
    CRD,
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
