//! StorageClass: the provisioner and parameters with which volumes are created for claims.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::labels::Labels;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::validation::FieldError;
use crate::api::volume_source::is_server;

/// The StorageClass that every new cluster here has, as clusters for learning do.
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_storage.go.
pub const DEFAULT_STORAGE_CLASS: Str = arcstr::literal!("standard");

/// The annotation of the class that claims without a class get.
pub const IS_DEFAULT_CLASS: Str = arcstr::literal!("storageclass.kubernetes.io/is-default-class");
/// Its older name, which still counts.
const WAS_DEFAULT_CLASS: Str = arcstr::literal!("storageclass.beta.kubernetes.io/is-default-class");
/// The provisioner of classes whose volumes people make.
pub const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";
/// Makes folders on the machine of the first pod.
pub const LOCAL_PATH: Str = arcstr::literal!("rancher.io/local-path");
/// Makes folders that a pod finds on whatever machine it is; each machine has its own.
pub const HOST_PATH: Str = arcstr::literal!("k8s.io/minikube-hostpath");

/// What the provisioners that were part of Kubernetes begin with.
const FORMER_PREFIX: &str = "kubernetes.io/";
/// Provisioners that were part of Kubernetes, and the CSI drivers that have taken over their work.
/// Source: kubernetes/csi-translation-lib:translate.go `GetCSINameFromInTreeName`, plugins.
const FORMER: [(&str, Str); 7] = [
    ("kubernetes.io/aws-ebs", arcstr::literal!("ebs.csi.aws.com")),
    ("kubernetes.io/azure-disk", arcstr::literal!("disk.csi.azure.com")),
    ("kubernetes.io/azure-file", arcstr::literal!("file.csi.azure.com")),
    ("kubernetes.io/cinder", arcstr::literal!("cinder.csi.openstack.org")),
    ("kubernetes.io/gce-pd", arcstr::literal!("pd.csi.storage.gke.io")),
    ("kubernetes.io/portworx-volume", arcstr::literal!("pxd.portworx.com")),
    ("kubernetes.io/vsphere-volume", arcstr::literal!("csi.vsphere.vmware.com")),
];

/// Who makes volumes for claims, and how.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StorageClass {
    /// The name that claims carry in `storageClassName`.
    pub metadata: ObjectMeta,
    /// The program that makes the volumes.
    pub provisioner: Str,
    /// What becomes of a volume without its claim: `Delete` or `Retain`. Default: `Delete`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub reclaim_policy: Str,
    /// `Immediate`, or `WaitForFirstConsumer`: not before a pod needs it. Default: `Immediate`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_binding_mode: Str,
    /// Whether volumes may grow.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub allow_volume_expansion: bool,
    /// Where volumes may be made. Default: everywhere.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allowed_topologies: Vec<TopologyTerm>,
}

/// One choice of places.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopologyTerm {
    /// All must hold.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_label_expressions: Vec<TopologyRequirement>,
}

/// A label of a machine, with the values that it may have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopologyRequirement {
    /// The label.
    pub key: Str,
    /// Its values.
    pub values: Vec<Str>,
}

impl StorageClass {
    /// Whether claims without a class get this one.
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/util/storageclass.go `IsDefaultAnnotation`.
    #[must_use]
    pub fn is_default(&self) -> bool {
        let all = &self.metadata.annotations;
        [IS_DEFAULT_CLASS, WAS_DEFAULT_CLASS]
            .iter()
            .any(|own| all.get(own).is_some_and(|it| it == "true"))
    }

    /// Whether a claim waits for its first pod.
    #[must_use]
    pub fn waits(&self) -> bool {
        self.volume_binding_mode == "WaitForFirstConsumer"
    }

    /// Whether anybody makes volumes of it.
    #[must_use]
    pub fn provisions(&self) -> bool {
        !self.provisioner.is_empty() && self.provisioner != NO_PROVISIONER
    }

    /// The program that really makes the volumes: `provisioner`, or the CSI driver that has taken over its
    /// work.
    #[must_use]
    pub fn driver(&self) -> Str {
        let former = FORMER.into_iter().find(|(name, _)| self.provisioner == *name);
        former.map_or_else(|| self.provisioner.clone(), |(_, driver)| driver)
    }

    /// Whether its provisioner was part of Kubernetes and nothing has taken over its work.
    #[must_use]
    pub fn is_gone(&self) -> bool {
        self.driver().starts_with(FORMER_PREFIX)
    }

    /// Whether a CSI driver makes the volumes. No name of one has a slash; those of other programs do.
    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateCSIDriverName`.
    #[must_use]
    pub fn has_csi_driver(&self) -> bool {
        !self.driver().contains('/')
    }

    /// What the provisioner is told; nobody here reads it.
    fn parameters(&self) -> Option<&Map<String, Value>> {
        let own = self.metadata.rest.get("parameters").and_then(Value::as_object);
        own.filter(|own| !own.is_empty())
    }

    /// Whether its volumes lie on the machines of the cluster.
    #[must_use]
    pub fn is_on_machines(&self) -> bool {
        self.provisioner == LOCAL_PATH || self.provisioner == HOST_PATH
    }

    /// Whether its volumes belong to a zone: disks do, servers do not.
    #[must_use]
    pub fn is_zonal(&self) -> bool {
        self.has_csi_driver() && !is_server(&self.driver())
    }

    /// Whether a volume for a machine with these labels may be made.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/helpers.go,
    /// `MatchTopologySelectorTerms`.
    #[must_use]
    pub fn allows(&self, labels: &Labels) -> bool {
        let holds = |own: &TopologyRequirement| {
            labels.get(&own.key).is_some_and(|value| own.values.contains(value))
        };
        let terms = &self.allowed_topologies;
        terms.is_empty() || terms.iter().any(|term| term.match_label_expressions.iter().all(holds))
    }
}

/// The class that claims without a class get: of several the youngest.
///
/// Source: kubernetes/kubernetes:pkg/volume/util/storageclass.go `GetDefaultClass`.
pub fn default_class<'c>(
    classes: impl Iterator<Item = &'c Arc<StorageClass>>,
) -> Option<&'c Arc<StorageClass>> {
    let defaults = classes.filter(|class| class.is_default());
    defaults.max_by_key(|class| {
        (class.metadata.creation_timestamp, std::cmp::Reverse(class.metadata.name.clone()))
    })
}

/// What was stated, or else what holds then.
fn or(stated: &str, otherwise: &str) -> String {
    (if stated.is_empty() { otherwise } else { stated }).to_owned()
}

impl Describe for StorageClass {
    const FACTS: Facts = facts!(
        StorageClass,
        "storageclasses",
        ["sc"],
        "storage.k8s.io/v1",
        CLUSTER,
        "storageclasses",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::new("Name", |it, _| {
            let word = if it.is_default() { " (default)" } else { "" };
            format!("{}{word}", it.metadata.name)
        }),
        Column::new("Provisioner", |it, _| it.provisioner.to_string()),
        Column::new("ReclaimPolicy", |it, _| or(&it.reclaim_policy, "Delete")),
        Column::new("VolumeBindingMode", |it, _| or(&it.volume_binding_mode, "Immediate")),
        Column::new("AllowVolumeExpansion", |it, _| it.allow_volume_expansion.to_string()),
        Column::AGE,
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/storage/v1/defaults.go.
    fn complete(this: &mut Arc<Self>) {
        if this.reclaim_policy.is_empty() || this.volume_binding_mode.is_empty() {
            let own = Arc::make_mut(this);
            if own.reclaim_policy.is_empty() {
                own.reclaim_policy = arcstr::literal!("Delete");
            }
            if own.volume_binding_mode.is_empty() {
                own.volume_binding_mode = arcstr::literal!("Immediate");
            }
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/storage/validation/validation.go.
    fn check(&self, errors: &mut Vec<FieldError>) {
        if self.provisioner.is_empty() {
            errors.push(FieldError::required("provisioner", ""));
        }
        for (field, value, known) in [
            ("reclaimPolicy", &self.reclaim_policy, ["Delete", "Retain"]),
            ("volumeBindingMode", &self.volume_binding_mode, ["Immediate", "WaitForFirstConsumer"]),
        ] {
            if !value.is_empty() && !known.contains(&value.as_str()) {
                errors.push(FieldError::not_supported(field, value, &known));
            }
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let settled = [
            ("parameters", self.parameters() != stored.parameters()),
            ("provisioner", self.provisioner != stored.provisioner),
            ("reclaimPolicy", self.reclaim_policy != stored.reclaim_policy),
        ];
        for (field, _) in settled.into_iter().filter(|(_, changed)| *changed) {
            let why = format!("updates to {field} are forbidden.");
            errors.push(FieldError::forbidden(field, &why));
        }
        let mode = &self.volume_binding_mode;
        if *mode != stored.volume_binding_mode {
            let why = "field is immutable";
            errors.push(FieldError::invalid_text("volumeBindingMode", mode, why));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_class_has_known_words_and_keeps_them() {
        use crate::api::{Kind, Object, validation};
        let class = |field: &str, value: Value| {
            let mut json = serde_json::json!({
                "metadata": {"name": "fast"}, "provisioner": "d.example", "reclaimPolicy": "Delete",
                "volumeBindingMode": "Immediate", "parameters": {"type": "ssd"},
            });
            json[field] = value;
            Object::from_json(Kind::StorageClass, json).expect("a class")
        };
        let usual = class("provisioner", "d.example".into());
        for (field, value, wrong, changed) in [
            (
                "reclaimPolicy",
                "Recycle".into(),
                "Unsupported value: \"Recycle\": supported values: \"Delete\", \"Retain\"",
                "Forbidden: updates to reclaimPolicy are forbidden.",
            ),
            (
                "volumeBindingMode",
                "Late".into(),
                "Unsupported value: \"Late\": supported values: \"Immediate\", \
                 \"WaitForFirstConsumer\"",
                "Invalid value: \"Late\": field is immutable",
            ),
            (
                "parameters",
                serde_json::json!({"type": "hdd"}),
                "",
                "Forbidden: updates to parameters are forbidden.",
            ),
        ] {
            let other = class(field, value);
            let told = |errors: Vec<FieldError>| {
                errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
            };
            let wrong = if wrong.is_empty() { String::new() } else { format!("{field}: {wrong}") };
            assert_eq!(told(validation::create(&other)), wrong);
            assert_eq!(told(validation::update(&other, &usual)), format!("{field}: {changed}"));
            assert_eq!(told(validation::update(&usual, &usual)), "");
        }
    }

    #[test]
    fn the_youngest_default_counts_and_places_are_kept() {
        let class = |name: &str, seconds: u64, default: bool| {
            let metadata = ObjectMeta::named("", name);
            let mut class = StorageClass { metadata, ..StorageClass::default() };
            class.metadata.creation_timestamp =
                Some(crate::api::Time(crate::kernel::SimTime::from_secs(seconds)));
            if default {
                let annotations = class.metadata.annotations.with(IS_DEFAULT_CLASS, "true");
                class.metadata.annotations = annotations;
            }
            Arc::new(class)
        };
        let all = [class("old", 1, true), class("new", 2, true), class("other", 3, false)];
        assert_eq!(default_class(all.iter()).map(|own| own.metadata.name.as_str()), Some("new"));
        let zone = TopologyRequirement { key: "zone".into(), values: vec!["a".into()] };
        let terms = vec![TopologyTerm { match_label_expressions: vec![zone] }];
        let bound = StorageClass { allowed_topologies: terms, ..StorageClass::default() };
        let labels = |value: &str| Labels::default().with("zone", value);
        assert!(bound.allows(&labels("a")) && !bound.allows(&labels("b")));
        assert!(!bound.allows(&Labels::default()));
    }
}
