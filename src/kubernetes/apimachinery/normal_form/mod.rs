//! The normal form of built-in objects: with defaults, without zero values, and with canonical quantities.
//!
//! A real API server decodes into Go types, which cannot tell an absent field from `null`, `false`, `0`, `""`
//! or `[]` unless the field is a pointer. `shapes.txt` marks the pointers, and `defaults.txt` has the defaults.
//!
//! Objects are served and compared in the normal form, but stored as they were first written, because the
//! names of ReplicaSets, revisions and pods contain a hash of the stored template.
//!
//! | File | Contents |
//! |---|---|
//! | `decode` | zero values that the stored types reject or cannot hold |
//! | `stored_spelling` | rewrites an update so that only real changes differ from the stored object |

mod decode;
mod stored_spelling;

use std::sync::LazyLock;

use prova_api::{Kind, Quantity, json_deserializer};
use serde_json::Value;

pub use self::decode::{decode_object, find_unsupported_value, keep_lost_pointers};
pub use self::decode::{null_item_value, trim_quantity};
pub use self::stored_spelling::{use_stored_defaults, use_stored_spelling};
use crate::schema::builtin_type_table::{BuiltinType, StructField};
use crate::schema::{built_in_type, omitempty};

static POD_TEMPLATE: BuiltinType = BuiltinType::Struct("core.v1.PodTemplateSpec");
static RBAC_GROUP: LazyLock<Value> = LazyLock::new(|| "rbac.authorization.k8s.io".into());

/// The path of the pod template in a ControllerRevision's untyped `data`. This template is normalized too,
/// because `rollout undo` compares it with the workload's normalized template.
const REVISION_TEMPLATE: &str = "/data/spec/template";

/// The top-level fields that are not normalized here, because they contain no desired state and the REST
/// layer converts them.
const METADATA_AND_STATUS: &[&str] = &["metadata", "status"];

/// Rewrites an object of the storage version into the normal form, except for its metadata and status.
pub fn normalize_object(kind: Kind, json: &mut Value) {
    let Some(shape) = shape_of(kind) else { return };
    normalize(shape, json, METADATA_AND_STATUS);
    if kind == Kind::ControllerRevision
        && let Some(template) = json.pointer_mut(REVISION_TEMPLATE)
    {
        normalize(&POD_TEMPLATE, template, &[]);
    }
}

/// Whether two ControllerRevisions contain the same pod template after both are converted to the normal form.
pub fn is_same_revision_data(left: &Value, right: &Value) -> bool {
    is_equal(&POD_TEMPLATE, &left["spec"]["template"], &right["spec"]["template"])
}

fn shape_of(kind: Kind) -> Option<&'static BuiltinType> {
    built_in_type(kind.api_version(), kind.name()).filter(|_| !matches!(kind, Kind::Custom(_)))
}

fn normalize(shape: &BuiltinType, value: &mut Value, skipped: &[&str]) {
    if let Some(quantity) = parse_quantity(shape, value) {
        *value = quantity.to_string().into();
    }
    for_each_element(shape, value, &mut |shape, element| normalize(shape, element, &[]));
    for field in fields_of(shape, value).iter().filter(|field| !skipped.contains(&field.name)) {
        if let Some(default) = applicable_default(shape, field, &value[field.name], value) {
            value[field.name] = default.clone();
        }
        let Some(inner) = value.get_mut(field.name) else { continue };
        if is_unset(field, inner) && !omitempty::is_always_encoded(field) {
            set_field(value, field.name, &Value::Null);
        } else {
            normalize(&field.shape, inner, &[]);
        }
    }
}

/// Source: kubernetes/apimachinery:pkg/api/equality/semantic.go.
fn is_equal(shape: &BuiltinType, left: &Value, right: &Value) -> bool {
    if left == right {
        return true;
    }
    if let Some(quantity) = parse_quantity(shape, left) {
        return parse_quantity(shape, right) == Some(quantity);
    }
    if let (BuiltinType::List(item), Value::Array(left), Value::Array(right)) = (shape, left, right)
    {
        return left.len() == right.len()
            && left.iter().zip(right).all(|(left, right)| is_equal(item, left, right));
    }
    if let (BuiltinType::Map(item), Value::Object(left), Value::Object(right)) =
        (shape, left, right)
    {
        return left.keys().eq(right.keys())
            && left.values().zip(right.values()).all(|(left, right)| is_equal(item, left, right));
    }
    let is_struct = [left, right].iter().all(|value| value.is_object() || value.is_null());
    let Some(definition) = shape.as_struct().filter(|_| is_struct) else { return false };
    let mut keys =
        [left, right].into_iter().filter_map(Value::as_object).flat_map(|map| map.keys());
    keys.all(|key| match definition.field(key) {
        Some(field) => is_field_equal(shape, field, [(&left[key], left), (&right[key], right)]),
        None => left[key] == right[key],
    })
}

/// Compares two values of a field after defaulting. Each value is paired with its parent struct, on which the
/// default may depend.
fn is_field_equal(owner: &BuiltinType, field: &StructField, sides: [(&Value, &Value); 2]) -> bool {
    let [left, right] = sides.map(|(value, parent)| {
        applicable_default(owner, field, value, parent).unwrap_or(if is_unset(field, value) {
            &Value::Null
        } else {
            value
        })
    });
    (left.is_null() == right.is_null() || !field.is_pointer())
        && is_equal(&field.shape, left, right)
}

/// Returns the default with which the API server replaces `value`, if any.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/conversion.go `Convert_v1_PodSpec_To_core_PodSpec`;
/// pkg/apis/rbac/v1/defaults.go `SetDefaults_Subject`.
fn applicable_default<'a>(
    owner: &BuiltinType,
    field: &'a StructField,
    value: &Value,
    parent: &'a Value,
) -> Option<&'a Value> {
    if field.name == "serviceAccount" && owner.name() == "PodSpec" {
        return parent.get("serviceAccountName").filter(|name| !omitempty::is_empty(name));
    }
    let is_user_or_group = field.name == "apiGroup"
        && owner.name() == "Subject"
        && (parent["kind"] == "User" || parent["kind"] == "Group");
    let default = if is_user_or_group { &*RBAC_GROUP } else { field.server_default.as_ref()? };
    is_unset(field, value).then_some(default)
}

/// Whether `value` is indistinguishable from an absent field after decoding into the Go type.
fn is_unset(field: &StructField, value: &Value) -> bool {
    value.is_null()
        || omitempty::is_empty(value)
            && !field.is_pointer()
            && !matches!(field.shape, BuiltinType::Any | BuiltinType::Quantity)
}

fn parse_quantity(shape: &BuiltinType, value: &Value) -> Option<Quantity> {
    matches!(shape, BuiltinType::Quantity).then(|| json_deserializer::read(value).ok())?
}

/// The fields of a struct. Empty unless `value` is a JSON object.
fn fields_of(shape: &BuiltinType, value: &Value) -> &'static [StructField] {
    let shape = if let BuiltinType::Either(object, _) = shape { object } else { shape };
    shape.as_struct().filter(|_| value.is_object()).map_or(&[], |definition| &definition.fields)
}

/// Visits the items of a list or the values of a map.
fn for_each_element(
    shape: &BuiltinType,
    value: &mut Value,
    visit: &mut dyn FnMut(&BuiltinType, &mut Value),
) {
    if let (BuiltinType::List(shape), Value::Array(items)) = (shape, &mut *value) {
        items.iter_mut().for_each(|item| visit(shape, item));
    } else if let (BuiltinType::Map(shape), Value::Object(map)) = (shape, value) {
        map.values_mut().for_each(|item| visit(shape, item));
    }
}

/// Sets a field of an object, or removes it if `value` is null.
fn set_field(object: &mut Value, name: &str, value: &Value) {
    let Some(fields) = object.as_object_mut() else { return };
    if value.is_null() {
        fields.remove(name);
    } else {
        fields.insert(name.to_owned(), value.clone());
    }
}
