//! `Priority`: resolves a pod's PriorityClass name to its priority value.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/priority/admission.go.

use std::sync::{Arc, LazyLock};

use crate::api::{Kind, Object, ObjectKey, Pod, PriorityClass, RawFields, Str};
use crate::wire::decision_reasons::AdmissionDenial;

use super::super::status_errors::forbidden;
use super::{AdmissionStop, Attributes, Plugin};

const DEFAULT_POLICY: &str = "PreemptLowerPriority";

/// The untyped spec fields that most pods have after this plugin runs. They are allocated once and shared
/// between pods.
static DEFAULT_POLICY_FIELDS: LazyLock<RawFields> = LazyLock::new(|| {
    let mut rest = RawFields::default();
    rest.set("preemptionPolicy", Some(DEFAULT_POLICY.into()));
    rest
});

pub(super) struct Priority;

impl Plugin for Priority {
    fn handles_kind(&self, kind: Kind) -> bool {
        kind == Kind::Pod || kind == Kind::PriorityClass
    }

    /// Errors: `Forbidden` if the class does not exist, or if the pod's priority or preemption policy differs
    /// from the class's.
    fn admit(
        &self,
        call: &Attributes<'_>,
        object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        match object {
            Some(Object::Pod(pod)) if call.is_object_creation() => resolve_priority(call, pod),
            Some(_) | None => Ok(()),
        }
    }

    /// Errors: `Forbidden` if another PriorityClass is already the global default.
    fn validate(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        let Some(Object::PriorityClass(class)) = object else { return Ok(()) };
        let name = &class.metadata.name;
        let conflicts =
            |other: &&Arc<PriorityClass>| class.global_default && other.metadata.name != *name;
        let Some(first) = default_class(call).filter(conflicts) else { return Ok(()) };
        let reason = format!(
            "PriorityClass {} is already marked as default. Only one default can exist",
            first.metadata.name
        );
        Err(forbidden(Kind::PriorityClass, name, &reason).into())
    }
}

/// The global default class. If a race created several, the one with the lowest value wins.
fn default_class<'c>(call: &'c Attributes<'_>) -> Option<&'c Arc<PriorityClass>> {
    call.list_cached::<PriorityClass>()
        .filter(|class| class.global_default)
        .min_by_key(|class| class.value)
}

/// Sets a pod's priority from its PriorityClass, or from the default class if the pod does not specify one.
fn resolve_priority(call: &Attributes<'_>, pod: &mut Arc<Pod>) -> Result<(), AdmissionStop> {
    let name = &pod.spec.priority_class_name;
    let class = if name.is_empty() {
        default_class(call).cloned()
    } else {
        let key = ObjectKey { namespace: Str::new(), name: name.clone() };
        let Some(class) = call.get_from_cache_or_etcd::<PriorityClass>(key)? else {
            let reason = format!("no PriorityClass with name {name} was found");
            let denial = AdmissionDenial::MissingPriorityClass(name.clone());
            return Err(forbidden(Kind::Pod, &pod.metadata.name, &reason)
                .with_denial(denial)
                .into());
        };
        Some(class)
    };
    let value = class.as_ref().map_or(0, |class| class.value);
    let never = class.as_ref().is_some_and(|class| class.preemption_policy == "Never");
    let policy = if never { "Never" } else { DEFAULT_POLICY };
    let specified = pod.spec.rest.get("preemptionPolicy").and_then(|value| value.as_str());
    let reject = |field: &str, specified: &str, computed: &str| {
        let reason = format!(
            "the {field} ({specified}) must not be provided in pod spec; priority admission controller \
             computed {computed} from the given PriorityClass name"
        );
        Err(forbidden(Kind::Pod, &pod.metadata.name, &reason).into())
    };
    // Simplified: an explicit 0 is detected only in a pod manifest, not in a template.
    let has_explicit_zero = pod.spec.rest.get("priority").is_some();
    if (has_explicit_zero || pod.spec.priority != 0) && pod.spec.priority != value {
        let specified = pod.spec.priority.to_string();
        return reject("integer value of priority", &specified, &value.to_string());
    }
    if let Some(specified) = specified.filter(|specified| *specified != policy) {
        return reject("string value of PreemptionPolicy", specified, policy);
    }
    let spec = &mut Arc::make_mut(pod).spec;
    if spec.rest.is_empty() && !never {
        spec.rest = DEFAULT_POLICY_FIELDS.clone();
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
