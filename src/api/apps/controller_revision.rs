//! ControllerRevision: a past pod template, to which a StatefulSet or DaemonSet can roll back.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{Facts, facts};
use crate::api::meta::ObjectMeta;
use crate::api::pod::PodTemplateSpec;
use crate::api::printer_columns::{self, Column};
use crate::api::unsimulated_fields::{self, Rest};
use crate::api::validation::FieldError;

/// One state of a workload's template.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ControllerRevision {
    /// The workload's name and a hash of the data.
    pub metadata: ObjectMeta,
    /// The patch that brings the workload back to this state; never changes.
    pub data: Arc<Value>,
    /// Its place in the history; a state that comes back gets a new one.
    pub revision: i64,
}

impl ControllerRevision {
    /// The data that keeps `template`.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/statefulset/stateful_set_utils.go, `getPatch`.
    #[must_use]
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

    /// The template that it keeps; none when its data has another shape.
    #[must_use]
    pub fn kept_template(&self) -> Option<PodTemplateSpec> {
        let json = self.data.pointer("/spec/template")?;
        let (mut template, mut left): (PodTemplateSpec, _) =
            unsimulated_fields::read(json, &mut |_| {}).ok()?;
        if let Some(Value::Object(fields)) = left.remove("spec") {
            template.spec.rest = Rest::from(fields);
        }
        Some(template)
    }
}

impl Describe for ControllerRevision {
    const FACTS: Facts = facts!(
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
        Column::new("Controller", |it, _| {
            let owner = it.metadata.owner_references.iter().find(|owner| owner.controller);
            printer_columns::or_none(&owner.map(printer_columns::owner).unwrap_or_default())
        }),
        Column::new("Revision", |it, _| it.revision.to_string()),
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
            let why = "must be greater than or equal to 0";
            errors.push(FieldError::invalid("revision", self.revision.to_string(), why));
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
    fn a_template_comes_back_with_everything_that_was_written() {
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
