//! ControllerRevision: a pod template snapshot for StatefulSet and DaemonSet rollbacks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::ObjectMeta;
use crate::api::pod::PodTemplateSpec;
use crate::api::printer_columns::{self, Column};
use crate::api::unsimulated_fields::{self, RawFields};
use crate::api::validation::FieldError;

/// A snapshot of a workload's pod template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ControllerRevision {
    /// The name is the workload's name plus a hash of the data.
    pub metadata: ObjectMeta,
    /// The patch that restores the workload to this revision. Immutable.
    pub data: Arc<Value>,
    /// The revision number. A rollback to this revision assigns a new number.
    pub revision: i64,
}

impl ControllerRevision {
    /// Encodes `template` as revision data.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go, `getPatch`.
    pub fn data_of(template: &PodTemplateSpec) -> Value {
        let mut json = serde_json::to_value(template).unwrap_or_default();
        if let Some(spec) = json.get_mut("spec") {
            template.spec.rest.put_back(spec);
        }
        if let Some(fields) = json.as_object_mut() {
            fields.insert("$patch".to_owned(), "replace".into());
        }
        json!({"spec": {"template": json}})
    }

    /// Returns the stored pod template, or `None` if the data does not contain one.
    pub fn kept_template(&self) -> Option<PodTemplateSpec> {
        let json = self.data.pointer("/spec/template")?;
        let (mut template, mut unknown): (PodTemplateSpec, _) =
            unsimulated_fields::read_with_unknown_fields(json, &mut |_| {}).ok()?;
        if let Some(Value::Object(fields)) = unknown.remove("spec") {
            template.spec.rest = RawFields::from(fields);
        }
        Some(template)
    }
}

impl Describe for ControllerRevision {
    const FACTS: KindMetadata = facts!(
        ControllerRevision,
        "controllerrevisions",
        [],
        "apps/v1",
        NAMESPACED,
        "controllerrevisions",
        UNCOUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Controller", |revision, _| {
            let owner = revision.metadata.owner_references.iter().find(|owner| owner.controller);
            printer_columns::or_none(&owner.map(printer_columns::format_owner).unwrap_or_default())
        }),
        Column::new("Revision", |revision, _| revision.revision.to_string()),
        Column::AGE,
    ];
    const TYPICAL_SIZE: usize = 1_600;

    /// Source: kubernetes/kubernetes:pkg/apis/apps/validation/validation.go,
    /// `ValidateControllerRevision`.
    fn check(&self, errors: &mut Vec<FieldError>) {
        if self.data.is_null() {
            errors.push(FieldError::required("data", "data is mandatory"));
        } else if !self.data.is_object() {
            errors.push(FieldError::required("data", "data must be a valid JSON object"));
        }
        if self.revision < 0 {
            let detail = "must be greater than or equal to 0";
            errors.push(FieldError::invalid("revision", self.revision.to_string(), detail));
        }
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        self.check(errors);
        if self.data != stored.data {
            errors.push(FieldError::invalid("data", "{}".to_owned(), "field is immutable"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};

    #[test]
    fn template_round_trips_with_unsimulated_fields() {
        let set = Object::from_json(
            Kind::StatefulSet,
            json!({"metadata": {"name": "db"}, "spec": {"template": {
                "metadata": {"labels": {"app": "db"}},
                "spec": {"dnsPolicy": "Default", "containers": [{"name": "c", "tty": true}]},
            }}}),
        )
        .expect("a StatefulSet");
        let template = set.template().expect("a template");
        let data = Arc::new(ControllerRevision::data_of(template));
        assert_eq!(data.pointer("/spec/template/spec/dnsPolicy"), Some(&json!("Default")));
        let revision = ControllerRevision { data, ..ControllerRevision::default() };
        assert_eq!(revision.kept_template().as_ref(), Some(template));
    }
}
