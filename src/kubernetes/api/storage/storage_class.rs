//! StorageClass: the provisioner and parameters with which volumes are created for claims.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::labels::Labels;
use crate::api::meta::{ObjectMeta, Str};
use crate::api::printer_columns::Column;
use crate::api::validation::FieldError;
use crate::api::volume_source::is_file_server_driver;

/// The default StorageClass that every new cluster has, as in clusters created with the `kind` tool.
/// Source: kubernetes-sigs/kind:pkg/build/nodeimage/const_storage.go.
pub const DEFAULT_STORAGE_CLASS: Str = arcstr::literal!("standard");

/// The annotation that marks the default storage class.
pub const IS_DEFAULT_CLASS: Str = arcstr::literal!("storageclass.kubernetes.io/is-default-class");
/// The legacy annotation, which is still honored.
const BETA_IS_DEFAULT_CLASS: Str =
    arcstr::literal!("storageclass.beta.kubernetes.io/is-default-class");
/// The provisioner of classes whose volumes are created manually.
pub const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";
/// The provisioner that creates a local directory on the node of the first pod that uses the claim.
pub const LOCAL_PATH: Str = arcstr::literal!("rancher.io/local-path");
/// The provisioner of `hostPath` volumes, which have separate data on each node.
pub const HOST_PATH: Str = arcstr::literal!("k8s.io/minikube-hostpath");

const IN_TREE_PREFIX: &str = "kubernetes.io/";
/// In-tree provisioners and the CSI drivers that replace them.
/// Source: kubernetes/csi-translation-lib:translate.go `GetCSINameFromInTreeName`, plugins.
const MIGRATED_PROVISIONERS: [(&str, Str); 7] = [
    ("kubernetes.io/aws-ebs", arcstr::literal!("ebs.csi.aws.com")),
    ("kubernetes.io/azure-disk", arcstr::literal!("disk.csi.azure.com")),
    ("kubernetes.io/azure-file", arcstr::literal!("file.csi.azure.com")),
    ("kubernetes.io/cinder", arcstr::literal!("cinder.csi.openstack.org")),
    ("kubernetes.io/gce-pd", arcstr::literal!("pd.csi.storage.gke.io")),
    ("kubernetes.io/portworx-volume", arcstr::literal!("pxd.portworx.com")),
    ("kubernetes.io/vsphere-volume", arcstr::literal!("csi.vsphere.vmware.com")),
];

/// Describes how volumes are provisioned for claims.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StorageClass {
    /// Standard object metadata. Claims select this class by setting `storageClassName` to its name.
    pub metadata: ObjectMeta,
    /// The provisioner that creates the volumes.
    pub provisioner: Str,
    /// The reclaim policy of new volumes: `Delete` or `Retain`. Default: `Delete`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub reclaim_policy: Str,
    /// `Immediate` (default), or `WaitForFirstConsumer` to delay binding until a pod uses the claim.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub volume_binding_mode: Str,
    /// Whether volumes can be expanded.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub allow_volume_expansion: bool,
    /// The topologies in which volumes can be provisioned. Default: all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allowed_topologies: Vec<TopologyTerm>,
}

/// One allowed topology.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopologyTerm {
    /// The requirements, all of which must match.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub match_label_expressions: Vec<TopologyRequirement>,
}

/// A node label and its allowed values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TopologyRequirement {
    /// The label key.
    pub key: Str,
    /// The allowed values.
    pub values: Vec<Str>,
}

impl StorageClass {
    /// Whether this is a default storage class.
    ///
    /// Source: kubernetes/kubernetes:pkg/volume/util/storageclass.go `IsDefaultAnnotation`.
    pub fn is_default(&self) -> bool {
        let annotations = &self.metadata.annotations;
        [IS_DEFAULT_CLASS, BETA_IS_DEFAULT_CLASS]
            .iter()
            .any(|key| annotations.get(key).is_some_and(|value| value == "true"))
    }

    /// Whether the binding mode is `WaitForFirstConsumer`.
    pub fn waits(&self) -> bool {
        self.volume_binding_mode == "WaitForFirstConsumer"
    }

    /// Whether the class supports dynamic provisioning.
    pub fn provisions(&self) -> bool {
        !self.provisioner.is_empty() && self.provisioner != NO_PROVISIONER
    }

    /// Returns `provisioner`, or the CSI driver that it was migrated to.
    pub fn driver(&self) -> Str {
        let migrated =
            MIGRATED_PROVISIONERS.into_iter().find(|(name, _)| self.provisioner == *name);
        migrated.map_or_else(|| self.provisioner.clone(), |(_, driver)| driver)
    }

    /// Whether the provisioner is an in-tree plugin without a CSI replacement.
    pub fn is_gone(&self) -> bool {
        self.driver().starts_with(IN_TREE_PREFIX)
    }

    /// Whether the provisioner is a CSI driver. Unlike other provisioner names, these have no slash.
    /// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `ValidateCSIDriverName`.
    pub fn has_csi_driver(&self) -> bool {
        !self.driver().contains('/')
    }

    /// Returns the provisioner parameters, which are not simulated.
    fn parameters(&self) -> Option<&Map<String, Value>> {
        let params = self.metadata.rest.get("parameters").and_then(Value::as_object);
        params.filter(|params| !params.is_empty())
    }

    /// Whether the volumes are stored on the cluster's nodes.
    pub fn is_on_machines(&self) -> bool {
        self.provisioner == LOCAL_PATH || self.provisioner == HOST_PATH
    }

    /// Whether each volume is restricted to one zone. This is true for disks but not for file shares.
    pub fn is_zonal(&self) -> bool {
        self.has_csi_driver() && !is_file_server_driver(&self.driver())
    }

    /// Whether a volume can be provisioned for a node with these labels.
    ///
    /// Source: kubernetes/component-helpers:storage/volume/helpers.go,
    /// `MatchTopologySelectorTerms`.
    pub fn allows(&self, labels: &Labels) -> bool {
        let matches = |rule: &TopologyRequirement| {
            labels.get(&rule.key).is_some_and(|value| rule.values.contains(value))
        };
        let terms = &self.allowed_topologies;
        terms.is_empty()
            || terms.iter().any(|term| term.match_label_expressions.iter().all(matches))
    }
}

/// Returns the default storage class, or the newest if there are several.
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

fn non_empty_or(value: &str, default: &str) -> String {
    (if value.is_empty() { default } else { value }).to_owned()
}

impl Describe for StorageClass {
    const FACTS: KindMetadata = facts!(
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
        Column::new("Name", |class, _| {
            let suffix = if class.is_default() { " (default)" } else { "" };
            format!("{}{suffix}", class.metadata.name)
        }),
        Column::new("Provisioner", |class, _| class.provisioner.to_string()),
        Column::new("ReclaimPolicy", |class, _| non_empty_or(&class.reclaim_policy, "Delete")),
        Column::new("VolumeBindingMode", |class, _| {
            non_empty_or(&class.volume_binding_mode, "Immediate")
        }),
        Column::new("AllowVolumeExpansion", |class, _| class.allow_volume_expansion.to_string()),
        Column::AGE,
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/storage/v1/defaults.go.
    fn complete(this: &mut Arc<Self>) {
        if this.reclaim_policy.is_empty() || this.volume_binding_mode.is_empty() {
            let class = Arc::make_mut(this);
            if class.reclaim_policy.is_empty() {
                class.reclaim_policy = arcstr::literal!("Delete");
            }
            if class.volume_binding_mode.is_empty() {
                class.volume_binding_mode = arcstr::literal!("Immediate");
            }
        }
    }

    /// Source: kubernetes/kubernetes:pkg/apis/storage/validation/validation.go.
    fn check(&self, errors: &mut Vec<FieldError>) {
        if self.provisioner.is_empty() {
            errors.push(FieldError::required("provisioner", ""));
        }
        for (field, value, allowed) in [
            ("reclaimPolicy", &self.reclaim_policy, ["Delete", "Retain"]),
            ("volumeBindingMode", &self.volume_binding_mode, ["Immediate", "WaitForFirstConsumer"]),
        ] {
            if !value.is_empty() && !allowed.contains(&value.as_str()) {
                errors.push(FieldError::not_supported(field, value, &allowed));
            }
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        let immutable = [
            ("parameters", self.parameters() != stored.parameters()),
            ("provisioner", self.provisioner != stored.provisioner),
            ("reclaimPolicy", self.reclaim_policy != stored.reclaim_policy),
        ];
        for (field, _) in immutable.into_iter().filter(|(_, changed)| *changed) {
            let detail = format!("updates to {field} are forbidden.");
            errors.push(FieldError::forbidden(field, &detail));
        }
        let mode = &self.volume_binding_mode;
        if *mode != stored.volume_binding_mode {
            let detail = "field is immutable";
            errors.push(FieldError::invalid_text("volumeBindingMode", mode, detail));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_unsupported_values_and_immutable_field_changes() {
        use crate::api::{Kind, Object, validation};
        let class = |field: &str, value: Value| {
            let mut json = serde_json::json!({
                "metadata": {"name": "fast"}, "provisioner": "d.example", "reclaimPolicy": "Delete",
                "volumeBindingMode": "Immediate", "parameters": {"type": "ssd"},
            });
            json[field] = value;
            Object::from_json(Kind::StorageClass, json).expect("a class")
        };
        let original = class("provisioner", "d.example".into());
        for (field, value, create_error, update_error) in [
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
            let join = |errors: Vec<FieldError>| {
                errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
            };
            let create_error = if create_error.is_empty() {
                String::new()
            } else {
                format!("{field}: {create_error}")
            };
            assert_eq!(join(validation::validate_create(&other)), create_error);
            assert_eq!(
                join(validation::validate_update(&other, &original)),
                format!("{field}: {update_error}")
            );
            assert_eq!(join(validation::validate_update(&original, &original)), "");
        }
    }

    #[test]
    fn newest_default_class_is_chosen_and_allowed_topologies_restrict_nodes() {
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
        let classes = [class("old", 1, true), class("new", 2, true), class("other", 3, false)];
        assert_eq!(
            default_class(classes.iter()).map(|class| class.metadata.name.as_str()),
            Some("new")
        );
        let zone = TopologyRequirement { key: "zone".into(), values: vec!["a".into()] };
        let terms = vec![TopologyTerm { match_label_expressions: vec![zone] }];
        let zonal = StorageClass { allowed_topologies: terms, ..StorageClass::default() };
        let labels = |value: &str| Labels::default().with("zone", value);
        assert!(zonal.allows(&labels("a")) && !zonal.allows(&labels("b")));
        assert!(!zonal.allows(&Labels::default()));
    }
}
