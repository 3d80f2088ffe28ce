//! Lists all object kinds, with one line per kind.
//!
//! A kind under `typed` has its own file with its types and rules. Objects of the kinds under `stored` are
//! stored, listed, watched and deleted as raw JSON. All per-kind code is generated from these two lists.
//!
//! Source: kubernetes/kubernetes:pkg/registry/*/*/strategy.go,
//! pkg/kubeapiserver/default_storage_factory_builder.go (etcd prefixes that differ from the plural).
//!
//! # To add a kind
//!
//! A kind that is only stored needs a line under `stored` in this file. A kind with a Rust type needs a name under
//! `typed` and a file with its fields and rules, like `src/kubernetes/api/nodes/device_taint_rule.rs`. Re-export
//! its module and its type in `api/lib.rs`.
//!
//! In both cases, list the kind's `k8s-openapi` type in `tests/shapes/shapes.rs`. Then regenerate
//! `src/kubernetes/apimachinery/shapes.txt` and its annotations, as that test's header describes.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::kind_behavior::Describe;
use super::kind_metadata::{KindMetadata, facts};
use super::long_tables::unstructured_columns;
use super::meta::Str;
use super::printer_columns::{self, ColumnHeading};
use super::{gateway, interned_custom_kinds};

/// Invokes `$macro` with the given arguments and the `typed` and `stored` lists of kinds.
macro_rules! each_kind {
    ($macro:ident $(, $argument:tt)*) => {
        $macro! {
            $($argument)*
            typed {
                Namespace, Node, Pod, ReplicaSet, Deployment, Service, EndpointSlice, Lease, Event,
                ConfigMap, Secret, HorizontalPodAutoscaler, ServiceAccount, PriorityClass,
                PersistentVolume, PersistentVolumeClaim, StatefulSet, DaemonSet, ControllerRevision,
                Job, CronJob, ReplicationController, LimitRange, ResourceQuota, PodDisruptionBudget,
                StorageClass, VolumeAttachment, CSINode, DeviceTaintRule,
            }
            stored {
                PodTemplate("podtemplates", [], "v1", NAMESPACED, "podtemplates", COUNTED, Stored),
                Endpoints("endpoints", ["ep"], "v1", NAMESPACED, "services/endpoints", UNCOUNTED, Simulated),
                CSIDriver("csidrivers", [], "storage.k8s.io/v1", CLUSTER, "csidrivers", UNCOUNTED, Simulated),
                CSIStorageCapacity("csistoragecapacities", [], "storage.k8s.io/v1", NAMESPACED, "csistoragecapacities", UNCOUNTED, Simulated),
                VolumeAttributesClass("volumeattributesclasses", ["vac"], "storage.k8s.io/v1", CLUSTER, "volumeattributesclasses", UNCOUNTED, Stored),
                Ingress("ingresses", ["ing"], "networking.k8s.io/v1", NAMESPACED, "ingress", COUNTED, Simulated),
                IngressClass("ingressclasses", [], "networking.k8s.io/v1", CLUSTER, "ingressclasses", COUNTED, Simulated),
                NetworkPolicy("networkpolicies", ["netpol"], "networking.k8s.io/v1", NAMESPACED, "networkpolicies", COUNTED, Simulated),
                IPAddress("ipaddresses", ["ip"], "networking.k8s.io/v1", CLUSTER, "ipaddresses/objects", UNCOUNTED, Stored),
                ServiceCIDR("servicecidrs", [], "networking.k8s.io/v1", CLUSTER, "servicecidrs", UNCOUNTED, Stored),
                Role("roles", [], "rbac.authorization.k8s.io/v1", NAMESPACED, "roles", UNCOUNTED, Simulated),
                RoleBinding("rolebindings", [], "rbac.authorization.k8s.io/v1", NAMESPACED, "rolebindings", UNCOUNTED, Simulated),
                ClusterRole("clusterroles", [], "rbac.authorization.k8s.io/v1", CLUSTER, "clusterroles", UNCOUNTED, Simulated),
                ClusterRoleBinding("clusterrolebindings", [], "rbac.authorization.k8s.io/v1", CLUSTER, "clusterrolebindings", UNCOUNTED, Simulated),
                RuntimeClass("runtimeclasses", [], "node.k8s.io/v1", CLUSTER, "runtimeclasses", UNCOUNTED, Stored),
                FlowSchema("flowschemas", [], "flowcontrol.apiserver.k8s.io/v1", CLUSTER, "flowschemas", COUNTED, Simulated),
                PriorityLevelConfiguration("prioritylevelconfigurations", [], "flowcontrol.apiserver.k8s.io/v1", CLUSTER, "prioritylevelconfigurations", COUNTED, Simulated),
                MutatingWebhookConfiguration("mutatingwebhookconfigurations", [], "admissionregistration.k8s.io/v1", CLUSTER, "mutatingwebhookconfigurations", COUNTED, Simulated),
                ValidatingWebhookConfiguration("validatingwebhookconfigurations", [], "admissionregistration.k8s.io/v1", CLUSTER, "validatingwebhookconfigurations", COUNTED, Simulated),
                ValidatingAdmissionPolicy("validatingadmissionpolicies", [], "admissionregistration.k8s.io/v1", CLUSTER, "validatingadmissionpolicies", COUNTED, Simulated),
                ValidatingAdmissionPolicyBinding("validatingadmissionpolicybindings", [], "admissionregistration.k8s.io/v1", CLUSTER, "validatingadmissionpolicybindings", COUNTED, Simulated),
                MutatingAdmissionPolicy("mutatingadmissionpolicies", [], "admissionregistration.k8s.io/v1", CLUSTER, "mutatingadmissionpolicies", COUNTED, Simulated),
                MutatingAdmissionPolicyBinding("mutatingadmissionpolicybindings", [], "admissionregistration.k8s.io/v1", CLUSTER, "mutatingadmissionpolicybindings", COUNTED, Simulated),
                CertificateSigningRequest("certificatesigningrequests", ["csr"], "certificates.k8s.io/v1", CLUSTER, "certificatesigningrequests", UNCOUNTED, Stored),
                DeviceClass("deviceclasses", [], "resource.k8s.io/v1", CLUSTER, "deviceclasses", COUNTED, Simulated),
                ResourceClaim("resourceclaims", [], "resource.k8s.io/v1", NAMESPACED, "resourceclaims", UNCOUNTED, Simulated),
                ResourceClaimTemplate("resourceclaimtemplates", [], "resource.k8s.io/v1", NAMESPACED, "resourceclaimtemplates", UNCOUNTED, Simulated),
                ResourceSlice("resourceslices", [], "resource.k8s.io/v1", CLUSTER, "resourceslices", COUNTED, Simulated),
                CustomResourceDefinition("customresourcedefinitions", ["crd", "crds"], "apiextensions.k8s.io/v1", CLUSTER, "apiextensions.k8s.io/customresourcedefinitions", COUNTED, Simulated),
                APIService("apiservices", [], "apiregistration.k8s.io/v1", CLUSTER, "apiregistration.k8s.io/apiservices", UNCOUNTED, Stored),
                ClusterTrustBundle("clustertrustbundles", [], "certificates.k8s.io/v1", CLUSTER, "clustertrustbundles", UNCOUNTED, Stored),
                PodCertificateRequest("podcertificaterequests", [], "certificates.k8s.io/v1", NAMESPACED, "podcertificaterequests", UNCOUNTED, Stored),
                StorageVersionMigration("storageversionmigrations", [], "storagemigration.k8s.io/v1", CLUSTER, "storageversionmigrations", UNCOUNTED, Stored),
            }
        }
    };
}
pub(super) use each_kind;

macro_rules! kind {
    (
        typed { $($typed:ident,)* }
        stored { $($stored:ident(
            $plural:literal, $short:tt, $version:literal, $scope:ident, $etcd:literal,
            $counts:ident, $effect:ident
        ),)* }
    ) => {
        /// A kind of object.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Kind {
            $(#[doc = concat!("`", stringify!($typed), "`")] $typed,)*
            $(#[doc = concat!("`", stringify!($stored), "`")] $stored,)*
            /// The kind of a custom resource.
            Custom(CustomKind),
        }

        /// A copy of `Kind` without fields, whose discriminants are used as kind indexes.
        #[derive(Clone, Copy)]
        enum Ordinal { $($typed,)* $($stored,)* Custom }

        impl Kind {
            /// All built-in kinds.
            pub const ALL: [Kind; Ordinal::Custom as usize] =
                [$(Kind::$typed,)* $(Kind::$stored,)*];

            /// Returns the kind's names, scope and etcd prefix.
            pub const fn facts(self) -> &'static KindMetadata {
                match self {
                    $(Kind::$typed => &<crate::api::$typed as Describe>::FACTS,)*
                    $(Kind::$stored => {
                        const FACTS: KindMetadata = facts!(
                            $stored, $plural, $short, $version, $scope, $etcd, $counts, $effect
                        );
                        &FACTS
                    })*
                    Kind::Custom(CustomKind(facts)) => facts,
                }
            }

            /// Returns the column headings for `kubectl get`.
            pub fn columns(self) -> Vec<ColumnHeading> {
                match self {
                    $(Kind::$typed => printer_columns::column_headings::<crate::api::$typed>(),)*
                    $(Kind::$stored)|* | Kind::Custom(_) => unstructured_columns::column_headings(self),
                }
            }

            /// Returns the kind's index in [`Kind::ALL`]. For every custom kind, returns the length of that
            /// array.
            pub const fn index(self) -> usize {
                let ordinal = match self {
                    $(Kind::$typed => Ordinal::$typed,)*
                    $(Kind::$stored => Ordinal::$stored,)*
                    Kind::Custom(_) => Ordinal::Custom,
                };
                ordinal as usize
            }
        }
    };
}
each_kind!(kind);

/// The kind of a custom resource, identified by API group and name.
#[derive(Clone, Copy, Debug)]
pub struct CustomKind(&'static KindMetadata);

impl CustomKind {
    /// Creates a kind from its metadata. Called once for each definition that is read.
    ///
    /// The metadata is leaked so that kinds can be `Copy`. A process has only a few kinds.
    pub fn new(facts: KindMetadata) -> Self {
        CustomKind(Box::leak(Box::new(facts)))
    }

    /// Creates a kind from static metadata, for well-known add-ons.
    pub const fn known(facts: &'static KindMetadata) -> Self {
        CustomKind(facts)
    }

    /// Creates a kind from only its API version and name, as in an owner reference.
    ///
    /// The plural and scope are guessed. Use [`CustomKind::defined`] if they are known.
    /// Source: kubernetes/apimachinery:pkg/api/meta/restmapper.go `UnsafeGuessKindToResource`, except that it
    /// pluralizes Gateway as `gatewaies`.
    pub fn named(api_version: &str, name: &str) -> Self {
        CustomKind::defined(api_version, name, &guessed_plural(name), true)
    }

    /// Like `named`, for untrusted input. Returns `None` if the kind would exceed the memory limit for
    /// interned kinds.
    pub fn try_from_name(api_version: &str, name: &str) -> Option<Self> {
        let names = (api_version, name, &*guessed_plural(name), true);
        interned_custom_kinds::can_intern(names)
            .then(|| CustomKind(interned_custom_kinds::intern(names)))
    }

    /// Creates the kind that a CustomResourceDefinition defines.
    pub fn defined(api_version: &str, name: &str, plural: &str, namespaced: bool) -> Self {
        CustomKind(interned_custom_kinds::intern((api_version, name, plural, namespaced)))
    }

    fn identity(&self) -> (&'static str, &'static str) {
        (self.0.group(), self.0.name)
    }
}

fn guessed_plural(kind: &str) -> String {
    let lower = kind.to_ascii_lowercase();
    match lower.strip_suffix('y').filter(|stem| !stem.ends_with(['a', 'e', 'o'])) {
        Some(stem) => format!("{stem}ies"),
        None if lower.ends_with('s') => format!("{lower}es"),
        None => format!("{lower}s"),
    }
}

impl PartialEq for CustomKind {
    fn eq(&self, other: &Self) -> bool {
        self.identity() == other.identity()
    }
}

impl Eq for CustomKind {}

impl PartialOrd for CustomKind {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for CustomKind {
    fn cmp(&self, other: &Self) -> Ordering {
        self.identity().cmp(&other.identity())
    }
}

impl Hash for CustomKind {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.identity().hash(state);
    }
}

impl Kind {
    /// The kind name, such as `Pod`.
    pub const fn name(self) -> &'static str {
        self.facts().name
    }

    /// The plural name used in API paths and etcd keys.
    pub const fn plural(self) -> &'static str {
        self.facts().plural
    }

    /// The value of `apiVersion:`.
    pub const fn api_version(self) -> &'static str {
        self.facts().api_version
    }

    /// The API group; empty for the core group.
    pub fn group(self) -> &'static str {
        self.facts().group()
    }

    /// Whether the kind is namespaced.
    pub const fn is_namespaced(self) -> bool {
        self.facts().namespaced
    }

    /// Resolves a kind by API version and name. Returns a custom kind if there is no such built-in one.
    pub fn in_version(api_version: &str, name: &str) -> Kind {
        let group = api_version.split_once('/').map_or("", |(group, _)| group);
        let kind = Kind::ALL
            .into_iter()
            .find(|kind| kind.name() == name && (api_version.is_empty() || kind.group() == group));
        // The plural names of Gateway API kinds cannot be derived from their kind names.
        let kind = kind.or_else(|| {
            let is_version = |kind: &Kind| ["", kind.api_version()].contains(&api_version);
            gateway::KINDS.into_iter().find(|kind| kind.name() == name && is_version(kind))
        });
        kind.unwrap_or_else(|| Kind::Custom(CustomKind::named(api_version, name)))
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Kind {
    type Err = ();

    /// Parses a kind, plural or short name, such as `Pod`, `pod`, `pods` or `po`.
    fn from_str(text: &str) -> Result<Kind, ()> {
        let lower = text.to_ascii_lowercase();
        let matches = |kind: &Kind| {
            let KindMetadata { name, plural, short, .. } = kind.facts();
            short.contains(&lower.as_str()) || lower == *plural || lower.eq_ignore_ascii_case(name)
        };
        Kind::ALL.into_iter().chain(gateway::KINDS).find(matches).ok_or(())
    }
}

impl Serialize for Kind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Kind {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = Str::deserialize(deserializer)?;
        Ok(Kind::in_version("", &name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn kind_names_etcd_prefixes_and_indexes_are_unique() {
        let all = || Kind::ALL.into_iter().map(Kind::facts);
        let count = Kind::ALL.len();
        assert_eq!(all().map(|facts| facts.name).collect::<BTreeSet<_>>().len(), count);
        assert_eq!(all().map(|facts| facts.etcd).collect::<BTreeSet<_>>().len(), count);
        let short: Vec<&str> = all().flat_map(|facts| facts.short).copied().collect();
        assert_eq!(short.iter().collect::<BTreeSet<_>>().len(), short.len());
        for (index, kind) in Kind::ALL.into_iter().enumerate() {
            assert_eq!(kind.index(), index);
            assert_eq!(kind.name().parse(), Ok(kind));
            assert_eq!(kind.plural().parse(), Ok(kind));
        }
    }

    #[test]
    fn built_in_name_in_another_group_is_a_custom_kind() {
        assert_eq!(Kind::in_version("apps/v1", "StatefulSet"), Kind::StatefulSet);
        assert_eq!(Kind::in_version("", "Pod"), Kind::Pod);
        let knative = Kind::in_version("serving.knative.dev/v1", "Service");
        assert!(knative != Kind::Service && knative.index() == Kind::ALL.len());
        assert_eq!(knative, Kind::in_version("serving.knative.dev/v1beta1", "Service"));
    }
}
