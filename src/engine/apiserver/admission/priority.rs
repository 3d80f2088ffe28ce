//! `Priority`: resolves a pod's PriorityClass name to its priority value.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/priority/admission.go.

use std::sync::{Arc, LazyLock};

use crate::api::{Kind, Object, ObjectKey, Pod, PriorityClass, RawFields, Str};

use super::super::status_errors::forbidden;
use super::{Attributes, Plugin, Stop};

const USUAL_POLICY: &str = "PreemptLowerPriority";

/// The untyped fields of nearly every pod's spec after this plugin. Such pods share them.
static ONLY_USUAL_POLICY: LazyLock<RawFields> = LazyLock::new(|| {
    let mut rest = RawFields::default();
    rest.set("preemptionPolicy", Some(USUAL_POLICY.into()));
    rest
});

/// The plugin.
pub(super) struct Priority;

impl Plugin for Priority {
    fn minds(&self, kind: Kind) -> bool {
        kind == Kind::Pod || kind == Kind::PriorityClass
    }

    /// Errors: `Forbidden` for a class that is not there, and for a pod that states another number
    /// or policy than its class.
    fn admit(&self, call: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Stop> {
        match object {
            Some(Object::Pod(pod)) if call.makes_object() => resolve(call, pod),
            Some(_) | None => Ok(()),
        }
    }

    /// Errors: `Forbidden` for a second default class.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let Some(Object::PriorityClass(class)) = object else { return Ok(()) };
        let name = &class.metadata.name;
        let is_rival =
            |own: &&Arc<PriorityClass>| class.global_default && own.metadata.name != *name;
        let Some(first) = default_class(call).filter(is_rival) else { return Ok(()) };
        let why = format!(
            "PriorityClass {} is already marked as default. Only one default can exist",
            first.metadata.name
        );
        Err(forbidden(Kind::PriorityClass, name, &why).into())
    }
}

/// The class of pods that name none. Of several, which can come at the same moment, the least counts.
fn default_class<'c>(call: &'c Attributes<'_>) -> Option<&'c Arc<PriorityClass>> {
    call.all::<PriorityClass>().filter(|class| class.global_default).min_by_key(|class| class.value)
}

/// Sets the number that goes with the class; pods without a class get the default one, if any.
fn resolve(call: &Attributes<'_>, pod: &mut Arc<Pod>) -> Result<(), Stop> {
    let name = &pod.spec.priority_class_name;
    let class = if name.is_empty() {
        default_class(call).cloned()
    } else {
        let key = ObjectKey { namespace: Str::new(), name: name.clone() };
        let Some(class) = call.find::<PriorityClass>(key)? else {
            let why = format!("no PriorityClass with name {name} was found");
            return Err(forbidden(Kind::Pod, &pod.metadata.name, &why).into());
        };
        Some(class)
    };
    let value = class.as_ref().map_or(0, |class| class.value);
    let never = class.as_ref().is_some_and(|class| class.preemption_policy == "Never");
    let policy = if never { "Never" } else { USUAL_POLICY };
    let stated = pod.spec.rest.get("preemptionPolicy").and_then(|own| own.as_str());
    let refused = |what: &str, stated: &str, computed: &str| {
        let why = format!(
            "the {what} ({stated}) must not be provided in pod spec; priority admission controller \
             computed {computed} from the given PriorityClass name"
        );
        Err(forbidden(Kind::Pod, &pod.metadata.name, &why).into())
    };
    // Simplified: a 0 is known to be stated only in the manifest of a pod itself, not in a template.
    let states_zero = pod.spec.rest.get("priority").is_some();
    if (states_zero || pod.spec.priority != 0) && pod.spec.priority != value {
        let stated = pod.spec.priority.to_string();
        return refused("integer value of priority", &stated, &value.to_string());
    }
    if let Some(stated) = stated.filter(|stated| *stated != policy) {
        return refused("string value of PreemptionPolicy", stated, policy);
    }
    let spec = &mut Arc::make_mut(pod).spec;
    if spec.rest.is_empty() && !never {
        spec.rest = ONLY_USUAL_POLICY.clone();
    } else {
        spec.rest.set("priority", None);
        spec.rest.set("preemptionPolicy", Some(policy.into()));
    }
    if let Some(class) = class {
        spec.priority = class.value;
        spec.priority_class_name = class.metadata.name.clone();
    }
    Ok(())
}
