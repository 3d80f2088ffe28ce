//! The list of all object kinds, one line each.
//!
//! A kind whose objects somebody acts on has a file with its shape and its rules, and a line under
//! `typed`. All other kinds of Kubernetes are a line under `stored`: their objects are kept, listed,
//! watched and deleted as they were written. Everything that differs between kinds is made from
//! these two lists.
//!
//! Source: kubernetes/kubernetes:pkg/registry/*/*/strategy.go,
//! pkg/kubeapiserver/default_storage_factory_builder.go (places in etcd that are not the plural).

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::gateway;
use super::interned_custom_kinds;
use super::kind_behavior::Describe;
use super::kind_metadata::{Facts, facts};
use super::meta::Str;
use super::printer_columns::{self, Heading};
use super::unstructured_columns;

/// Calls `$macro` with these arguments and the two lists.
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

        /// The same without custom kinds, to count with.
        #[derive(Clone, Copy)]
        enum Place { $($typed,)* $($stored,)* Custom }

        impl Kind {
            /// Every kind that Kubernetes has by itself.
            pub const ALL: [Kind; Place::Custom as usize] =
                [$(Kind::$typed,)* $(Kind::$stored,)*];

            /// Names, scope, place in etcd.
            #[must_use]
            pub const fn facts(self) -> &'static Facts {
                match self {
                    $(Kind::$typed => &<crate::api::$typed as Describe>::FACTS,)*
                    $(Kind::$stored => {
                        const FACTS: Facts = facts!(
                            $stored, $plural, $short, $version, $scope, $etcd, $counts, $effect
                        );
                        &FACTS
                    })*
                    Kind::Custom(CustomKind(facts)) => facts,
                }
            }

            /// The headings of its table, as `kubectl get` shows it.
            #[must_use]
            pub fn columns(self) -> Vec<Heading> {
                match self {
                    $(Kind::$typed => printer_columns::headings::<crate::api::$typed>(),)*
                    $(Kind::$stored)|* | Kind::Custom(_) => unstructured_columns::headings(self),
                }
            }

            /// The place in [`Kind::ALL`]-sized tables; custom kinds share the place behind it.
            #[must_use]
            pub const fn index(self) -> usize {
                let place = match self {
                    $(Kind::$typed => Place::$typed,)*
                    $(Kind::$stored => Place::$stored,)*
                    Kind::Custom(_) => Place::Custom,
                };
                place as usize
            }
        }
    };
}
each_kind!(kind);

/// The kind of a custom resource; known by its API group and its name.
#[derive(Clone, Copy, Debug)]
pub struct CustomKind(&'static Facts);

impl CustomKind {
    /// The kind with these facts, made once for each definition that is read.
    ///
    /// The facts are never freed: a kind is named from everywhere and copied like a number, and a
    /// program meets few of them.
    #[must_use]
    pub fn new(facts: Facts) -> Self {
        CustomKind(Box::leak(Box::new(facts)))
    }

    /// The kind with facts that are written down here: one that a well-known add-on brings.
    #[must_use]
    pub const fn known(facts: &'static Facts) -> Self {
        CustomKind(facts)
    }

    /// A kind of which only version and name are known, as in an owner reference.
    ///
    /// Its plural and scope are guessed; a definition says them ([`CustomKind::defined`]).
    /// Source: kubernetes/apimachinery:pkg/api/meta/restmapper.go `UnsafeGuessKindToResource`, which would
    /// make `gatewaies` of a Gateway.
    #[must_use]
    pub fn named(api_version: &str, name: &str) -> Self {
        CustomKind::defined(api_version, name, &guessed_plural(name), true)
    }

    /// The same for untrusted input: none when the kinds known to this process would take more than
    /// a bounded amount of memory with it.
    #[doc(hidden)]
    #[must_use]
    pub fn try_named(api_version: &str, name: &str) -> Option<Self> {
        let names = (api_version, name, &*guessed_plural(name), true);
        interned_custom_kinds::has_room_for(names)
            .then(|| CustomKind(interned_custom_kinds::intern(names)))
    }

    /// The kind that a CustomResourceDefinition brings.
    #[must_use]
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
    /// The name in `kind:`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.facts().name
    }

    /// The name in paths and in etcd keys.
    #[must_use]
    pub const fn plural(self) -> &'static str {
        self.facts().plural
    }

    /// The value of `apiVersion:`.
    #[must_use]
    pub const fn api_version(self) -> &'static str {
        self.facts().api_version
    }

    /// The API group; empty for the core group.
    #[must_use]
    pub fn group(self) -> &'static str {
        self.facts().group()
    }

    /// Whether its objects live in namespaces.
    #[must_use]
    pub const fn is_namespaced(self) -> bool {
        self.facts().namespaced
    }

    /// The kind called `name` in this version; a custom one when Kubernetes has none of that name
    /// and group.
    #[must_use]
    pub fn in_version(api_version: &str, name: &str) -> Kind {
        let group = api_version.split_once('/').map_or("", |(group, _)| group);
        let known = Kind::ALL
            .into_iter()
            .find(|kind| kind.name() == name && (api_version.is_empty() || kind.group() == group));
        // Those of a well-known add-on have a plural that cannot be guessed.
        let known = known.or_else(|| {
            let is_version = |kind: &Kind| ["", kind.api_version()].contains(&api_version);
            gateway::KINDS.into_iter().find(|kind| kind.name() == name && is_version(kind))
        });
        known.unwrap_or_else(|| Kind::Custom(CustomKind::named(api_version, name)))
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Kind {
    type Err = ();

    /// Reads a kind as people write it: `Pod`, `pod`, `pods`, `po`, `deploy`, `svc`.
    fn from_str(text: &str) -> Result<Kind, ()> {
        let lower = text.to_ascii_lowercase();
        let is_meant = |kind: &Kind| {
            let Facts { name, plural, short, .. } = kind.facts();
            short.contains(&lower.as_str()) || lower == *plural || lower.eq_ignore_ascii_case(name)
        };
        Kind::ALL.into_iter().chain(gateway::KINDS).find(is_meant).ok_or(())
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
    fn every_kind_has_names_and_a_place_of_its_own() {
        let all = || Kind::ALL.into_iter().map(Kind::facts);
        let count = Kind::ALL.len();
        assert_eq!(all().map(|facts| facts.name).collect::<BTreeSet<_>>().len(), count);
        assert_eq!(all().map(|facts| facts.etcd).collect::<BTreeSet<_>>().len(), count);
        let short: Vec<&str> = all().flat_map(|facts| facts.short).copied().collect();
        assert_eq!(short.iter().collect::<BTreeSet<_>>().len(), short.len());
        for (place, kind) in Kind::ALL.into_iter().enumerate() {
            assert_eq!(kind.index(), place);
            assert_eq!(kind.name().parse(), Ok(kind));
            assert_eq!(kind.plural().parse(), Ok(kind));
        }
    }

    #[test]
    fn a_kind_of_another_group_is_a_custom_one() {
        assert_eq!(Kind::in_version("apps/v1", "StatefulSet"), Kind::StatefulSet);
        assert_eq!(Kind::in_version("", "Pod"), Kind::Pod);
        let knative = Kind::in_version("serving.knative.dev/v1", "Service");
        assert!(knative != Kind::Service && knative.index() == Kind::ALL.len());
        assert_eq!(knative, Kind::in_version("serving.knative.dev/v1beta1", "Service"));
    }
}
