//! `Object`: a shared pointer to an API object of any kind.

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;

use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use super::conditions::Conditions;
use super::kind::{Kind, each_kind};
use super::kind_behavior::{Describe, Progress};
use super::meta::{ObjectKey, ObjectMeta, Time};
use super::pod::{PodSpec, PodTemplateSpec};
use super::printer_columns;
use super::unsimulated_fields::{self, Rest};
use super::unstructured::Stored;
use super::unstructured_columns;
use super::validation::FieldError;

/// What all kinds with a type of their own have in common.
pub trait Resource:
    Describe + PartialEq + Hash + fmt::Debug + Serialize + DeserializeOwned + Send + Sync + 'static
{
    /// The kind.
    const KIND: Kind;
    /// The metadata.
    fn meta(&self) -> &ObjectMeta;
    /// The metadata, to change (in a value that is not shared yet).
    fn meta_mut(&mut self) -> &mut ObjectMeta;
    /// Any object as this kind, if it is one.
    fn of(object: &Object) -> Option<&Arc<Self>>;
    /// The same for an object that is not needed any more.
    fn out_of(object: Object) -> Option<Arc<Self>>;
    /// This kind as any object.
    fn into_object(self: Arc<Self>) -> Object;

    /// Namespace and name.
    fn key(&self) -> ObjectKey {
        self.meta().key()
    }
}

/// Hands a typed object to one expression, whatever its kind, and a stored one to another.
macro_rules! each {
    ($object:expr, $it:ident => $do:expr, $other:ident => $else:expr) => {
        each_kind!(each_arm, ($object), ($it => $do), ($other => $else))
    };
}

macro_rules! each_arm {
    (
        ($object:expr) ($it:ident => $do:expr) ($other:ident => $else:expr)
        typed { $($typed:ident,)* } stored $stored:tt
    ) => {
        match $object {
            $(Object::$typed($it) => $do,)*
            Object::Stored($other) => $else,
        }
    };
}

/// The same for two objects of one kind; what two kinds have in common comes last.
macro_rules! both {
    (
        ($one:expr, $two:expr), ($it:ident, $other:ident) => $do:expr,
        ($kept:ident, $from:ident) => $else:expr, $neither:expr
    ) => {
        each_kind!(
            both_arms, ($one, $two), (($it, $other) => $do), (($kept, $from) => $else), ($neither)
        )
    };
}

macro_rules! both_arms {
    (
        ($one:expr, $two:expr) (($it:ident, $other:ident) => $do:expr)
        (($kept:ident, $from:ident) => $else:expr) ($neither:expr)
        typed { $($typed:ident,)* } stored $stored:tt
    ) => {
        match ($one, $two) {
            $((Object::$typed($it), Object::$typed($other)) => $do,)*
            (Object::Stored($kept), Object::Stored($from)) => $else,
            _ => $neither,
        }
    };
}

macro_rules! object {
    (typed { $($typed:ident,)* } stored { $($stored:ident $facts:tt,)* }) => {
        /// Any object. Cloning copies a pointer; the value behind it never changes.
        ///
        /// The JSON form is Kubernetes' own, with `apiVersion` and `kind`.
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub enum Object {
            $(#[doc = concat!("A ", stringify!($typed), ".")] $typed(Arc<crate::api::$typed>),)*
            /// An object of a kind that nobody acts on, or of a custom one.
            Stored(Arc<Stored>),
        }

        impl Object {
            /// The kind.
            #[inline]
            #[must_use]
            pub fn kind(&self) -> Kind {
                match self {
                    $(Object::$typed(_) => Kind::$typed,)*
                    Object::Stored(object) => object.kind,
                }
            }

            /// Reads the JSON form of a given kind; its `kind` and `apiVersion` are ignored.
            /// `note` hears the path of each field that has no place in the type of the kind.
            ///
            /// Errors: the JSON does not have the shape of `kind`.
            pub fn read(
                kind: Kind,
                json: Value,
                note: &mut dyn FnMut(&str),
            ) -> Result<Object, serde_json::Error> {
                match kind {
                    $(Kind::$typed => read_typed::<crate::api::$typed>(json, note),)*
                    $(Kind::$stored)|* | Kind::Custom(_) => read_stored(kind, json),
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

/// The type's own fields, and what is left over; a pod's spec keeps its own leavings, so that the
/// pods of a template share them.
fn read_typed<R: Resource>(
    mut json: Value,
    note: &mut dyn FnMut(&str),
) -> Result<Object, serde_json::Error> {
    strip(&mut json);
    let (mut object, mut left): (R, _) = unsimulated_fields::read(&json, note)?;
    let place = object.pod_spec().map(|(place, _)| place);
    if let Some(fields) = place.and_then(|place| take(&mut left, place))
        && let Some(spec) = object.pod_spec_mut()
    {
        spec.rest = Rest::from(fields);
    }
    object.meta_mut().rest = Rest::from(left);
    Ok(Arc::new(object).into_object())
}

fn read_stored(kind: Kind, mut json: Value) -> Result<Object, serde_json::Error> {
    strip(&mut json);
    let nothing = Value::Object(Map::new());
    let written = json.get("metadata").unwrap_or(&nothing);
    let (mut metadata, left): (ObjectMeta, _) = unsimulated_fields::read(written, &mut |_| {})?;
    if let Value::Object(mut fields) = json {
        fields.remove("metadata");
        if !left.is_empty() {
            fields.insert("metadata".to_owned(), Value::Object(left));
        }
        metadata.rest = Rest::from(fields);
    }
    Ok(Object::Stored(Arc::new(Stored { kind, metadata })))
}

fn strip(json: &mut Value) {
    if let Some(fields) = json.as_object_mut() {
        fields.remove("apiVersion");
        fields.remove("kind");
    }
}

/// Takes the object at `place` out of `fields`.
fn take(fields: &mut Map<String, Value>, place: &[&str]) -> Option<Map<String, Value>> {
    let (first, rest) = place.split_first()?;
    if rest.is_empty() {
        let Value::Object(found) = fields.remove(*first)? else { return None };
        return Some(found);
    }
    let inner = fields.get_mut(*first)?.as_object_mut()?;
    let found = take(inner, rest);
    if inner.is_empty() {
        fields.remove(*first);
    }
    found
}

fn write<R: Resource>(object: &R) -> Value {
    let mut json = serde_json::to_value(object).unwrap_or_default();
    super::omitempty_numbers::omit_zeros(R::KIND.name(), &mut json);
    if let Some((place, spec)) = object.pod_spec()
        && !spec.rest.is_empty()
        && let Some(into) = json.pointer_mut(&format!("/{}", place.join("/")))
    {
        spec.rest.put_back(into);
    }
    json
}

impl Object {
    /// Reads the JSON form of a given kind; its `kind` and `apiVersion` are ignored.
    ///
    /// Errors: the JSON does not have the shape of `kind`.
    pub fn from_json(kind: Kind, json: Value) -> Result<Object, serde_json::Error> {
        Object::read(kind, json, &mut |_| {})
    }

    /// The metadata.
    #[inline]
    #[must_use]
    pub fn meta(&self) -> &ObjectMeta {
        each!(self, it => &it.metadata, it => &it.metadata)
    }

    /// The metadata, to change; copies the object when it is shared.
    pub fn meta_mut(&mut self) -> &mut ObjectMeta {
        each!(self, it => &mut Arc::make_mut(it).metadata, it => &mut Arc::make_mut(it).metadata)
    }

    /// Namespace and name.
    #[inline]
    #[must_use]
    pub fn key(&self) -> ObjectKey {
        self.meta().key()
    }

    /// This object as one kind.
    #[must_use]
    pub fn as_kind<R: Resource>(&self) -> Option<&Arc<R>> {
        R::of(self)
    }

    /// Kubernetes' JSON form, with `apiVersion` and `kind` and everything that was written.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let mut json = each!(
            self,
            it => write(it.as_ref()),
            it => serde_json::json!({"metadata": serde_json::to_value(&it.metadata).unwrap_or_default()})
        );
        self.meta().rest.put_back(&mut json);
        if let Some(map) = json.as_object_mut() {
            let facts = self.kind().facts();
            map.insert("apiVersion".into(), facts.api_version.into());
            map.insert("kind".into(), facts.name.into());
        }
        json
    }

    /// Its row in the table of [`Kind::columns`] at a moment.
    #[must_use]
    pub fn cells(&self, now: Time) -> Vec<String> {
        each!(
            self,
            it => printer_columns::cells(it.as_ref(), now),
            it => unstructured_columns::cells(it, now)
        )
    }

    /// About how many bytes the object takes in etcd; see [`Describe::TYPICAL_SIZE`].
    #[must_use]
    pub fn typical_size(&self) -> usize {
        fn size<R: Describe>(_: &R) -> usize {
            R::TYPICAL_SIZE
        }
        each!(self, it => size(it.as_ref()), _it => 1_000)
    }

    /// Whether two objects are one and the same value in memory (a cheap "nothing changed").
    #[must_use]
    pub fn same(&self, other: &Object) -> bool {
        std::ptr::eq(self.meta(), other.meta())
    }

    /// Its status conditions; none for kinds without.
    #[must_use]
    pub fn conditions(&self) -> Option<&Conditions> {
        each!(self, it => it.conditions(), _it => None)
    }

    /// Its status conditions, to change.
    pub fn conditions_mut(&mut self) -> Option<&mut Conditions> {
        each!(self, it => Arc::make_mut(it).conditions_mut(), _it => None)
    }

    /// The template that its pods are made from.
    #[must_use]
    pub fn template(&self) -> Option<&PodTemplateSpec> {
        each!(self, it => it.template(), _it => None)
    }

    /// The spec of the pod that it is or makes.
    #[must_use]
    pub fn pod_spec(&self) -> Option<&PodSpec> {
        each!(self, it => it.pod_spec().map(|(_, spec)| spec), _it => None)
    }

    /// The wanted number of replicas, of kinds with a `scale` subresource.
    #[must_use]
    pub fn replicas(&self) -> Option<i32> {
        each!(self, it => it.replicas(), _it => None)
    }

    /// Sets the wanted number of replicas; whether the kind has one.
    pub fn set_replicas(&mut self, replicas: i32) -> bool {
        each!(self, it => Arc::make_mut(it).set_replicas(replicas), _it => false)
    }

    /// See [`Describe::progress`].
    #[must_use]
    pub fn progress(&self) -> Option<Progress> {
        each!(self, it => it.progress(), _it => None)
    }

    /// See [`Describe::prepare_for_create`].
    pub fn prepare_for_create(&mut self) {
        each!(
            self,
            it => Arc::make_mut(it).prepare_for_create(),
            it => Arc::make_mut(it).prepare_for_create()
        );
    }

    /// A write of the main part keeps the stored status, and whatever else is not its own.
    pub fn prepare_for_update(&mut self, stored: &Object) {
        self.take_status(stored);
        both!(
            (self, stored),
            (it, stored) => Arc::make_mut(it).prepare_for_update(stored),
            (_it, _stored) => {},
            {}
        );
    }

    /// Takes over the status of `from`, and nothing else.
    pub fn take_status(&mut self, from: &Object) {
        both!(
            (self, from),
            (it, from) => Arc::make_mut(it).take_status(from),
            (it, from) => Arc::make_mut(it).take_status(from),
            {}
        );
    }

    /// Whether the wanted states are the same, with what Prova does not simulate of them.
    #[must_use]
    pub fn same_spec(&self, other: &Object) -> bool {
        let rests_alike = || self.meta().rest.get("spec") == other.meta().rest.get("spec");
        both!(
            (self, other),
            (it, other) => it.same_spec(other) && rests_alike(),
            (it, other) => it.same_spec(other),
            false
        )
    }

    /// Fills in what nobody stated, by Kubernetes' defaults.
    pub fn complete(&mut self) {
        each!(self, it => Describe::complete(it), it => Stored::complete(it));
    }

    /// Finds everything that is wrong with its content.
    pub(super) fn check(&self, errors: &mut Vec<FieldError>) {
        each!(self, it => it.check(errors), it => super::validation::unstructured::check(it, errors));
    }

    /// Finds everything that is wrong with its content as a change of `stored`.
    pub(super) fn check_update(&self, stored: &Object, errors: &mut Vec<FieldError>) {
        both!(
            (self, stored),
            (it, stored) => it.check_update(stored, errors),
            (it, stored) => super::validation::unstructured::check_update(it, stored, errors),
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

/// An object stays two words wide, since lists of 150,000 of them are common.
const _: () = assert!(size_of::<Object>() <= 2 * size_of::<u64>());

#[cfg(test)]
mod tests {
    use super::super::pod::Pod;
    use super::*;

    #[test]
    fn an_object_survives_its_json_with_all_its_fields() {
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
        let again = pod.to_json();
        for path in ["/metadata/selfLink", "/spec/dnsPolicy", "/spec/containers/0/securityContext"]
        {
            assert_eq!(again.pointer(path), json.pointer(path), "{path}");
        }
        assert_eq!(serde_json::from_value::<Object>(again).expect("the same pod"), pod);
    }

    #[test]
    fn an_object_of_any_kind_is_kept_as_it_was_written() {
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
    fn changing_a_shared_object_leaves_the_other_alone() {
        let one: Object = Pod::default().into();
        let mut two = one.clone();
        assert!(one.same(&two));
        two.meta_mut().name = "other".into();
        assert!(!one.same(&two) && one.meta().name.is_empty());
    }
}
