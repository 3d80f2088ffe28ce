//! Converts between stored objects and the JSON that clients see.
//!
//! | File | Contents |
//! |---|---|
//! | `derived_fields` | fields that clients expect and the simulation does not store |
//! | `defaults` | defaults that are served but not stored, and their handling on writes |
//! | `written_values` | the shift of timestamps; the timestamps and UIDs that clients wrote |
//! | `status_managers` | the `managedFields` entries of simulated components |
//! | `api_versions` | `autoscaling/v1` and `events.k8s.io/v1` |
//!
//! Simplified: the versions of a custom kind differ only in `apiVersion`, as with the conversion
//! strategy `None`.

mod api_versions;
mod defaults;
mod derived_fields;
pub(crate) mod status_managers;
pub(crate) mod written_values;

use prova_api::{
    CustomKind, Kind, LabelSelector, Object, custom_resources, json_deserializer, printer_columns,
};
use prova_apimachinery::normal_form;
use prova_apimachinery::schema::Schema;
use prova_apimachinery::time;
use serde_json::{Value, json};

use self::derived_fields::ConversionDirection;
use crate::served_resources::ServedResource;

pub(crate) use self::defaults::align_defaults_with_stored;

/// Like [`to_served`], but with every `Time` in whole seconds and the status's empty values as a real server
/// returns them.
pub(crate) fn to_response_json(
    resource: &ServedResource,
    object: &Object,
    time_offset: i64,
) -> Value {
    let mut json = to_served(resource, object, time_offset);
    if matches!(resource.kind, Kind::Custom(_)) {
        for field in ["/metadata/creationTimestamp", "/metadata/deletionTimestamp"] {
            if let Some(Value::String(text)) = json.pointer_mut(field) {
                canonicalize_timestamp(text, false);
            }
        }
    } else {
        resource.schema.visit_times(&mut json, &mut canonicalize_timestamp);
        normalize_status(&resource.schema, &mut json);
        status_managers::add_entry(resource, &mut json);
    }
    prova_api::omitted_values::shown_json(json)
}

fn canonicalize_timestamp(text: &mut String, is_micro_time: bool) {
    if let Some((at, nanos)) = time::parse(text) {
        *text = time::format(at, is_micro_time.then_some(nanos / 1_000));
    }
}

/// Normalizes the status's empty values to match Go's JSON encoding.
fn normalize_status(schema: &Schema, json: &mut Value) {
    let Some(fields) = json.as_object_mut() else { return };
    let mut wrapper = Value::Object(fields.remove_entry("status").into_iter().collect());
    schema.normalize(&mut wrapper);
    fields.extend(wrapper.as_object_mut().and_then(|map| map.remove_entry("status")));
}

/// An object in the served version, with the fields that clients require. Timestamps keep their
/// microseconds, so that [`from_served`] restores them.
pub(crate) fn to_served(resource: &ServedResource, object: &Object, time_offset: i64) -> Value {
    let mut json = derived_fields::to_json_without_placeholders(object);
    derived_fields::convert_derived_fields(resource.kind, ConversionDirection::Fill, &mut json);
    defaults::fill_defaults(resource.kind, &mut json);
    api_versions::to_served(resource, &mut json);
    json["apiVersion"] = resource.api_version().into();
    written_values::restore_and_shift(resource, &mut json, time_offset);
    prune_and_default_on_read(resource, &mut json);
    json
}

/// The reason why JSON cannot be converted to a stored object.
#[derive(Debug)]
pub(crate) struct DecodeError {
    pub(crate) message: String,
    /// The enum value that was rejected, if that is the reason.
    pub(crate) unsupported: Option<json_deserializer::UnsupportedValue>,
}

impl From<String> for DecodeError {
    fn from(message: String) -> Self {
        DecodeError { message, unsupported: None }
    }
}

/// The inverse of [`to_served`] without a time offset, after [`align_defaults_with_stored`].
///
/// Invariant: serving the result again gives the same JSON. A field that equals its derived value is not
/// stored, even if it was before.
///
/// Errors: the JSON does not have the shape of the kind.
pub(crate) fn from_served(
    resource: &ServedResource,
    mut json: Value,
) -> Result<Object, DecodeError> {
    if !json.is_object() {
        return Err(format!("a {} must be a JSON object", resource.kind_name).into());
    }
    // Null can be a meaningful value in a custom resource or its schema.
    if !matches!(resource.kind, Kind::Custom(_) | Kind::CustomResourceDefinition) {
        json_deserializer::remove_nulls(&mut json);
    } else if let Some(metadata) = json.get_mut("metadata") {
        json_deserializer::remove_nulls(metadata);
    }
    api_versions::from_served(resource, &mut json)?;
    derived_fields::convert_derived_fields(resource.kind, ConversionDirection::Strip, &mut json);
    check_referenced_kinds(resource.kind, &json)?;
    let mut object =
        normal_form::decode_object(resource.kind, json.clone(), &mut |_| {}).map_err(|error| {
            DecodeError {
                message: error.to_string(),
                unsupported: normal_form::find_unsupported_value(resource.kind, json.clone()),
            }
        })?;
    let served = derived_fields::to_json_without_placeholders(&object);
    normal_form::keep_lost_pointers(&mut object, &json, &served);
    // Apply a Node's defaults here, because they are in its status and the registry does not apply defaults
    // to status updates.
    if resource.kind == Kind::Node {
        object.complete();
    }
    Ok(object)
}

/// Limits the number of distinct unknown kinds in references, because each one is interned and never freed.
fn check_referenced_kinds(kind: Kind, json: &Value) -> Result<(), String> {
    fn items(list: &Value) -> impl Iterator<Item = &Value> {
        list.as_array().into_iter().flatten()
    }
    let mut references: Vec<&Value> = items(&json["metadata"]["ownerReferences"]).collect();
    if !matches!(kind, Kind::Custom(_)) {
        let spec = &json["spec"];
        references.extend([&json["involvedObject"], &spec["scaleTargetRef"], &spec["claimRef"]]);
        references.extend(items(&json["endpoints"]).map(|endpoint| &endpoint["targetRef"]));
        references.extend(items(&json["status"]["active"]));
    }
    for reference in references {
        let text = |field: &str| reference[field].as_str().unwrap_or_default();
        let (api_version, name) = (text("apiVersion"), text("kind"));
        let is_built_in =
            |builtin: &Kind| builtin.name() == name && builtin.api_version() == api_version;
        let is_known = reference.is_null() || Kind::ALL.iter().any(is_built_in);
        if !is_known && CustomKind::try_from_name(api_version, name).is_none() {
            return Err(
                "a reference names a kind that is too long, or one of too many distinct kinds"
                    .into(),
            );
        }
    }
    Ok(())
}

/// Applies the current schemas to a custom resource, which may have been stored under older ones.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/apiserver/customresource_handler.go `GetRESTOptions`.
fn prune_and_default_on_read(resource: &ServedResource, json: &mut Value) {
    if let Some(schema) = &resource.storage_schema
        && custom_resources::is_defined_by_crd(resource.kind)
    {
        custom_resources::prune_and_default_json(json, schema);
        resource.schema.prune(json);
    }
}

/// Builds the `autoscaling/v1` Scale for an object. Returns `None` if the resource has no `scale`
/// subresource, or if a custom resource is missing its replicas field.
///
/// Source: kubernetes/apiextensions-apiserver:pkg/registry/customresource/etcd.go
/// `scaleFromCustomResource`.
pub(crate) fn scale_of(resource: &ServedResource, served: &Value) -> Option<Value> {
    if !resource.subresources.contains(&"scale") {
        return None;
    }
    let paths = resource.definition.as_ref().map(|crd| &crd["subresources"]["scale"]);
    let at = |field: &str, default: &str| {
        let path = paths.map_or(Some(default), |paths| paths[field].as_str());
        let names = |path: &str| path.split('.').skip(1).fold(served, |parent, name| &parent[name]);
        path.map_or(&Value::Null, names)
    };
    let desired = at("specReplicasPath", ".spec.replicas").as_i64()?;
    let current = at("statusReplicasPath", ".status.replicas").as_i64().unwrap_or(0);
    let mut scale = json!({
        "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": {},
        "spec": if desired == 0 { json!({}) } else { json!({"replicas": desired}) },
        "status": {"replicas": current},
    });
    for field in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
        if let Some(value) = served["metadata"].get(field) {
            scale["metadata"][field] = value.clone();
        }
    }
    if let Some(selector) = selector_text(resource.kind, at("labelSelectorPath", ".spec.selector"))
    {
        scale["status"]["selector"] = selector.into();
    }
    Some(scale)
}

fn selector_text(kind: Kind, selector: &Value) -> Option<String> {
    if matches!(kind, Kind::Custom(_)) {
        return selector.as_str().map(str::to_owned);
    }
    let selector = match kind == Kind::ReplicationController {
        true => LabelSelector::of(json_deserializer::read(selector).ok()?),
        false => json_deserializer::read(selector).ok()?,
    };
    (!selector.is_empty()).then(|| printer_columns::selector(&selector))
}

#[cfg(test)]
mod tests;
