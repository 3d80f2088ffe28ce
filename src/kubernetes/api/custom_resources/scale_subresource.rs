//! The fields of a custom resource that its `scale` subresource reads and writes.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/registry/customresource/etcd.go `ScaleREST`.

use serde_json::Value as Json;

use crate::api::label_selector_parser::{Selector, SelectorOp, SelectorRequirement};
use crate::api::{LabelRequirement, LabelSelector, Object, Operator, Unstructured};

/// The `subresources.scale` entry of one version of a CRD.
#[derive(Clone, Debug)]
pub struct ScalePaths(Json);

impl ScalePaths {
    /// Returns `None` if the object's version has no `scale` subresource.
    pub fn find(definition: &Unstructured, object: &Object) -> Option<ScalePaths> {
        let paths = &super::find_version(definition, object)?["subresources"]["scale"];
        paths.is_object().then(|| ScalePaths(paths.clone()))
    }

    fn pointer(&self, name: &str) -> Option<String> {
        Some(self.0[name].as_str()?.replace('.', "/"))
    }

    fn count(&self, name: &str, object: &Object) -> Option<i32> {
        object.meta().rest.at(&self.pointer(name)?)?.as_i64()?.try_into().ok()
    }

    /// The desired replica count.
    ///
    /// Errors: the API server's message if the field is missing.
    pub fn desired_replicas(&self, object: &Object) -> Result<i32, String> {
        self.count("specReplicasPath", object).ok_or_else(|| {
            let path = &self.0["specReplicasPath"];
            format!("Internal error occurred: the spec replicas field {path} does not exist")
        })
    }

    /// The observed replica count.
    pub fn current_replicas(&self, object: &Object) -> i32 {
        self.count("statusReplicasPath", object).unwrap_or(0)
    }

    /// The selector of the object's pods, or `None` if it is missing or malformed.
    pub fn selector(&self, object: &Object) -> Option<LabelSelector> {
        let text = object.meta().rest.at(&self.pointer("labelSelectorPath")?)?.as_str()?;
        let selector: Selector = text.parse().ok()?;
        let match_expressions = selector.requirements().iter().map(to_label_requirement).collect();
        Some(LabelSelector { match_expressions, ..LabelSelector::default() })
    }

    /// Returns a copy of the object with the desired replica count set to `replicas`, or `None` if the field
    /// is missing.
    pub fn with_replicas(&self, object: &Object, replicas: i32) -> Option<Object> {
        let mut json = object.to_json();
        *json.pointer_mut(&self.pointer("specReplicasPath")?)? = replicas.into();
        Object::from_json(object.kind(), json).ok()
    }
}

fn to_label_requirement(requirement: &SelectorRequirement) -> LabelRequirement {
    let operator = match requirement.op() {
        SelectorOp::In | SelectorOp::Equals | SelectorOp::DoubleEquals => Operator::In,
        SelectorOp::NotIn | SelectorOp::NotEquals => Operator::NotIn,
        SelectorOp::Exists => Operator::Exists,
        SelectorOp::DoesNotExist => Operator::DoesNotExist,
        SelectorOp::GreaterThan => Operator::Gt,
        SelectorOp::LessThan => Operator::Lt,
    };
    LabelRequirement {
        key: requirement.key().into(),
        operator,
        values: requirement.values().cloned().collect(),
    }
}
