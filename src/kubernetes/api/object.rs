//! `Object`: a shared pointer to an API object of any kind.

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use super::conditions::Conditions;
use super::kind::{Kind, each_kind};
use super::kind_behavior::{Describe, WorkloadProgress};
use super::long_tables::unstructured_columns;
use super::meta::{ObjectKey, ObjectMeta, Time};
use super::pod::{PodSpec, PodTemplateSpec};
use super::printer_columns;
use super::unsimulated_fields::{self, RawFields};
use super::unstructured::Unstructured;
use super::validation::FieldError;

/// The common interface of all typed kinds.
pub trait Resource:
    Describe + PartialEq + Hash + fmt::Debug + Serialize + DeserializeOwned + Send + Sync + 'static
{
    /// The kind of this resource type.
    const KIND: Kind;
    /// Returns the object's metadata.
    fn meta(&self) -> &ObjectMeta;
    /// Returns the object's metadata mutably.
    fn meta_mut(&mut self) -> &mut ObjectMeta;
    /// Downcasts an object to this kind.
    fn of(object: &Object) -> Option<&Arc<Self>>;
    /// Downcasts an owned object to this kind.
    fn out_of(object: Object) -> Option<Arc<Self>>;
    /// Wraps the resource in an `Object`.
    fn into_object(self: Arc<Self>) -> Object;

    /// Returns the object's namespace and name.
    fn key(&self) -> ObjectKey {
        self.meta().key()
    }
}

/// Evaluates the first expression for any typed object and the second for an unstructured one.
macro_rules! dispatch {
    ($object:expr, $inner:ident => $do:expr, $other:ident => $else:expr) => {
        each_kind!(dispatch_arms, ($object), ($inner => $do), ($other => $else))
    };
}

macro_rules! dispatch_arms {
    (
        ($object:expr) ($inner:ident => $do:expr) ($other:ident => $else:expr)
        typed { $($typed:ident,)* } stored $stored:tt
    ) => {
        match $object {
            $(Object::$typed($inner) => $do,)*
            Object::Stored($other) => $else,
        }
    };
}

/// Evaluates an expression for two objects of the same kind. If their kinds differ, evaluates the last
/// expression instead.
macro_rules! dispatch_pair {
    (
        ($one:expr, $two:expr), ($inner:ident, $other:ident) => $do:expr,
        ($kept:ident, $from:ident) => $else:expr, $neither:expr
    ) => {
        each_kind!(
            dispatch_pair_arms, ($one, $two), (($inner, $other) => $do), (($kept, $from) => $else), ($neither)
        )
    };
}

macro_rules! dispatch_pair_arms {
    (
        ($one:expr, $two:expr) (($inner:ident, $other:ident) => $do:expr)
        (($kept:ident, $from:ident) => $else:expr) ($neither:expr)
        typed { $($typed:ident,)* } stored $stored:tt
    ) => {
        match ($one, $two) {
            $((Object::$typed($inner), Object::$typed($other)) => $do,)*
            (Object::Stored($kept), Object::Stored($from)) => $else,
            _ => $neither,
        }
    };
}

macro_rules! object {
    (typed { $($typed:ident,)* } stored { $($stored:ident $facts:tt,)* }) => {
        /// An immutable API object of any kind. Cloning copies a pointer.
        ///
        /// Serializes to Kubernetes JSON, including `apiVersion` and `kind`.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub enum Object {
            $(#[doc = concat!("A ", stringify!($typed), ".")] $typed(Arc<crate::api::$typed>),)*
            /// An unstructured object of a custom kind, or of a built-in kind without a Rust type.
            Stored(Arc<Unstructured>),
        }

        impl Object {
            /// Returns the object's kind.
            #[inline]
            pub fn kind(&self) -> Kind {
                match self {
                    $(Object::$typed(_) => Kind::$typed,)*
                    Object::Stored(object) => object.kind,
                }
            }

            /// Parses JSON as the given kind, ignoring its `kind` and `apiVersion`. The callback receives the
            /// path of each field that the type does not model.
            ///
            /// Errors: the JSON does not match `kind`.
            pub fn read(
                kind: Kind,
                json: Value,
                note: &mut dyn FnMut(&str),
            ) -> Result<Object, serde_json::Error> {
                match kind {
                    $(Kind::$typed => read_typed::<crate::api::$typed>(json, note),)*
                    $(Kind::$stored)|* | Kind::Custom(_) => read_unstructured(kind, json),
                }
            }
        }

        $(
            impl Resource for crate::api::$typed {
                const KIND: Kind = Kind::$typed;
                #[inline]
                fn meta(&self) -> &ObjectMeta { &self.metadata }
                fn meta_mut(&mut self) -> &mut ObjectMeta { &mut self.metadata }
                #[inline]
                fn of(object: &Object) -> Option<&Arc<Self>> {
                    if let Object::$typed(found) = object { Some(found) } else { None }
                }
                #[inline]
                fn out_of(object: Object) -> Option<Arc<Self>> {
                    if let Object::$typed(found) = object { Some(found) } else { None }
                }
                #[inline]
                fn into_object(self: Arc<Self>) -> Object { Object::$typed(self) }
            }

            impl From<crate::api::$typed> for Object {
                fn from(object: crate::api::$typed) -> Object { Object::$typed(Arc::new(object)) }
            }

            impl From<Arc<crate::api::$typed>> for Object {
                fn from(object: Arc<crate::api::$typed>) -> Object { Object::$typed(object) }
            }
        )*
    };
}
each_kind!(object);

/// Parses a typed object and preserves its unknown fields. Unknown fields of a pod spec are stored in the
/// spec itself, so that pods created from the same template share them.
fn read_typed<R: Resource>(
    mut json: Value,
    on_unknown: &mut dyn FnMut(&str),
) -> Result<Object, serde_json::Error> {
    strip_type_meta(&mut json);
    let (mut object, mut unknown): (R, _) =
        unsimulated_fields::read_with_unknown_fields(&json, on_unknown)?;
    let path = object.pod_spec().map(|(path, _)| path);
    if let Some(fields) = path.and_then(|path| take_nested_object(&mut unknown, path))
        && let Some(spec) = object.pod_spec_mut()
    {
        spec.rest = RawFields::from(fields);
    }
    object.meta_mut().rest = RawFields::from(unknown);
    Ok(Arc::new(object).into_object())
}

fn read_unstructured(kind: Kind, mut json: Value) -> Result<Object, serde_json::Error> {
    strip_type_meta(&mut json);
    let empty = Value::Object(Map::new());
    let raw = json.get("metadata").unwrap_or(&empty);
    let (mut metadata, unknown): (ObjectMeta, _) =
        unsimulated_fields::read_with_unknown_fields(raw, &mut |_| {})?;
    if let Value::Object(mut fields) = json {
        fields.remove("metadata");
        if !unknown.is_empty() {
            fields.insert("metadata".to_owned(), Value::Object(unknown));
        }
        metadata.rest = RawFields::from(fields);
    }
    Ok(Object::Stored(Arc::new(Unstructured { kind, metadata })))
}

fn strip_type_meta(json: &mut Value) {
    if let Some(fields) = json.as_object_mut() {
        fields.remove("apiVersion");
        fields.remove("kind");
    }
}

/// Removes and returns the object at `path`.
fn take_nested_object(
    fields: &mut Map<String, Value>,
    path: &[&str],
) -> Option<Map<String, Value>> {
    let (first, rest) = path.split_first()?;
    if rest.is_empty() {
        let Value::Object(found) = fields.remove(*first)? else { return None };
        return Some(found);
    }
    let inner = fields.get_mut(*first)?.as_object_mut()?;
    let found = take_nested_object(inner, rest);
    if inner.is_empty() {
        fields.remove(*first);
    }
    found
}

fn typed_to_json<R: Resource>(object: &R) -> Value {
    let mut json = serde_json::to_value(object).unwrap_or_default();
    super::omitempty_numbers::omit_zeros(R::KIND.name(), &mut json);
    if let Some((path, spec)) = object.pod_spec()
        && !spec.rest.is_empty()
        && let Some(target) = json.pointer_mut(&format!("/{}", path.join("/")))
    {
        spec.rest.put_back(target);
    }
    json
}

impl Object {
    /// Parses JSON as the given kind, ignoring its `kind` and `apiVersion`.
    ///
    /// Errors: the JSON does not match `kind`.
    pub fn from_json(kind: Kind, json: Value) -> Result<Object, serde_json::Error> {
        Object::read(kind, json, &mut |_| {})
    }

    /// Returns the object's metadata.
    #[inline]
    pub fn meta(&self) -> &ObjectMeta {
        dispatch!(self, obj => &obj.metadata, obj => &obj.metadata)
    }

    /// Returns the metadata mutably, copying the object if it is shared.
    pub fn meta_mut(&mut self) -> &mut ObjectMeta {
        dispatch!(self, obj => &mut Arc::make_mut(obj).metadata, obj => &mut Arc::make_mut(obj).metadata)
    }

    /// Returns the object's namespace and name.
    #[inline]
    pub fn key(&self) -> ObjectKey {
        self.meta().key()
    }

    /// Downcasts the object to the kind `R`.
    pub fn as_kind<R: Resource>(&self) -> Option<&Arc<R>> {
        R::of(self)
    }

    /// Returns the Kubernetes JSON form, including `apiVersion`, `kind` and unsimulated fields.
    pub fn to_json(&self) -> Value {
        let mut json = dispatch!(
            self,
            obj => typed_to_json(obj.as_ref()),
            obj => serde_json::json!({"metadata": serde_json::to_value(&obj.metadata).unwrap_or_default()})
        );
        self.meta().rest.put_back(&mut json);
        // If all owner references were removed, also remove the unmodeled fields that were stored for them.
        if self.meta().owner_references.is_empty()
            && let Some(Value::Object(metadata)) = json.get_mut("metadata")
        {
            metadata.remove("ownerReferences");
        }
        if let Some(map) = json.as_object_mut() {
            let facts = self.kind().facts();
            map.insert("apiVersion".into(), facts.api_version.into());
            map.insert("kind".into(), facts.name.into());
        }
        json
    }

    /// Returns the object's value for each table column in [`Kind::columns`] at time `now`.
    pub fn cells(&self, now: Time) -> Vec<String> {
        dispatch!(
            self,
            obj => printer_columns::row_cells(obj.as_ref(), now),
            obj => unstructured_columns::row_cells(obj, now)
        )
    }

    /// Returns the approximate size in etcd, in bytes; see [`Describe::TYPICAL_SIZE`].
    pub fn typical_size(&self) -> usize {
        fn typical_size_of<R: Describe>(_: &R) -> usize {
            R::TYPICAL_SIZE
        }
        dispatch!(self, obj => typical_size_of(obj.as_ref()), _obj => 1_000)
    }

    /// Whether both objects point to the same value in memory. This is a cheap way to check that an object
    /// has not changed.
    pub fn same(&self, other: &Object) -> bool {
        std::ptr::eq(self.meta(), other.meta())
    }

    /// Returns the status conditions, if the kind has them.
    pub fn conditions(&self) -> Option<&Conditions> {
        dispatch!(self, obj => obj.conditions(), _obj => None)
    }

    /// Returns the status conditions mutably.
    pub fn conditions_mut(&mut self) -> Option<&mut Conditions> {
        dispatch!(self, obj => Arc::make_mut(obj).conditions_mut(), _obj => None)
    }

    /// Returns the pod template, if the kind has one.
    pub fn template(&self) -> Option<&PodTemplateSpec> {
        dispatch!(self, obj => obj.template(), _obj => None)
    }

    /// Returns the spec of the pod or pod template.
    pub fn pod_spec(&self) -> Option<&PodSpec> {
        dispatch!(self, obj => obj.pod_spec().map(|(_, spec)| spec), _obj => None)
    }

    /// Applies pod and Job defaults to the object's templates, for the setting `legacy-templates`.
    #[doc(hidden)]
    pub fn apply_legacy_template_defaults(&mut self) {
        if self.template().is_none() {
            return;
        }
        if let Object::CronJob(cron_job) = self {
            Arc::make_mut(cron_job).spec.job_template.spec.set_defaults();
        }
        if let Some(spec) = dispatch!(self, obj => Arc::make_mut(obj).pod_spec_mut(), _obj => None)
        {
            spec.apply_pod_only_defaults();
        }
    }

    /// Returns the desired replica count, for kinds with a `scale` subresource.
    pub fn replicas(&self) -> Option<i32> {
        dispatch!(self, obj => obj.replicas(), _obj => None)
    }

    /// Sets the desired replica count. Returns `false` if the kind has none.
    pub fn set_replicas(&mut self, replicas: i32) -> bool {
        dispatch!(self, obj => Arc::make_mut(obj).set_replicas(replicas), _obj => false)
    }

    /// See [`Describe::progress`].
    pub fn progress(&self) -> Option<WorkloadProgress> {
        dispatch!(self, obj => obj.progress(), _obj => None)
    }

    /// See [`Describe::prepare_for_create`].
    pub fn prepare_for_create(&mut self) {
        dispatch!(
            self,
            obj => Arc::make_mut(obj).prepare_for_create(),
            obj => Arc::make_mut(obj).prepare_for_create()
        );
    }

    /// Preserves the stored status and other server-managed fields on update.
    pub fn prepare_for_update(&mut self, stored: &Object) {
        self.take_status(stored);
        dispatch_pair!(
            (self, stored),
            (obj, stored) => Arc::make_mut(obj).prepare_for_update(stored),
            (_obj, _stored) => {},
            {}
        );
    }

    /// Copies the status of `from`.
    pub fn take_status(&mut self, from: &Object) {
        dispatch_pair!(
            (self, from),
            (obj, from) => Arc::make_mut(obj).take_status(from),
            (obj, from) => Arc::make_mut(obj).take_status(from),
            {}
        );
    }

    /// Whether the specs are equal, including unsimulated fields.
    pub fn same_spec(&self, other: &Object) -> bool {
        let same_rest = || self.meta().rest.get("spec") == other.meta().rest.get("spec");
        dispatch_pair!(
            (self, other),
            (obj, other) => obj.same_spec(other) && same_rest(),
            (obj, other) => obj.same_spec(other),
            false
        )
    }

    /// Applies Kubernetes' defaults.
    pub fn complete(&mut self) {
        dispatch!(self, obj => Describe::complete(obj), obj => Unstructured::apply_defaults(obj));
    }

    /// Validates the object, except for its metadata.
    pub(super) fn check(&self, errors: &mut Vec<FieldError>) {
        dispatch!(self, obj => obj.check(errors), obj => super::validation::unstructured::validate_unstructured(obj, errors));
    }

    /// Validates the object as an update of `stored`.
    pub(super) fn check_update(&self, stored: &Object, errors: &mut Vec<FieldError>) {
        dispatch_pair!(
            (self, stored),
            (obj, stored) => obj.check_update(stored, errors),
            (obj, stored) => super::validation::unstructured::check_update(obj, stored, errors),
            {}
        );
    }
}

impl Serialize for Object {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_json().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Object {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let json = Value::deserialize(deserializer)?;
        let text = |field: &str| json.get(field).and_then(Value::as_str).unwrap_or_default();
        let kind = Kind::in_version(text("apiVersion"), text("kind"));
        Object::from_json(kind, json).map_err(D::Error::custom)
    }
}

/// `Object` must fit in two words, since lists of 150,000 objects are common.
const _: () = assert!(size_of::<Object>() <= 2 * size_of::<u64>());

#[cfg(test)]
mod tests {
    use super::super::pod::Pod;
    use super::*;

    #[test]
    fn typed_object_round_trips_with_unsimulated_fields() {
        let json = serde_json::json!({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {"name": "web", "namespace": "default", "labels": {"app": "web"},
                "selfLink": "/api/v1/pods/web"},
            "spec": {"dnsPolicy": "Default", "containers": [{"name": "c", "image": "nginx",
                "securityContext": {"runAsUser": 1000},
                "resources": {"requests": {"cpu": "100m"}}}]},
        });
        let pod: Object = serde_json::from_value(json.clone()).expect("a pod");
        assert_eq!(pod.kind(), Kind::Pod);
        assert_eq!(pod.key().to_string(), "default/web");
        let output = pod.to_json();
        for path in ["/metadata/selfLink", "/spec/dnsPolicy", "/spec/containers/0/securityContext"]
        {
            assert_eq!(output.pointer(path), json.pointer(path), "{path}");
        }
        assert_eq!(serde_json::from_value::<Object>(output).expect("the same pod"), pod);
    }

    #[test]
    fn unstructured_object_round_trips_unchanged() {
        for json in [
            serde_json::json!({"apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
                "metadata": {"name": "web", "namespace": "shop"}, "spec": {"rules": [{"host": "a"}]}}),
            serde_json::json!({"apiVersion": "argoproj.io/v1alpha1", "kind": "Application",
                "metadata": {"name": "web"}, "spec": {"project": "default"}}),
        ] {
            let object: Object = serde_json::from_value(json.clone()).expect("any object");
            assert_eq!(object.to_json(), json);
        }
    }

    #[test]
    fn mutating_a_shared_object_copies_it() {
        let original: Object = Pod::default().into();
        let mut copy = original.clone();
        assert!(original.same(&copy));
        copy.meta_mut().name = "other".into();
        assert!(!original.same(&copy) && original.meta().name.is_empty());
    }
}
