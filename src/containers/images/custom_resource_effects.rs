//! Guesses what the controller of a custom resource would do, because these controllers are not simulated.
//! The guess is based on the catalogue, or else on the resource's kind and fields.

use serde::Deserialize;
use serde_json::Value;

use crate::api::{Kind, Object, gateway};
use crate::catalog_lookup::Catalog;

/// The name suffixes of custom kinds that describe nodes or machines.
const NODE_KINDS: [&str; 6] =
    ["machinedeployment", "machinepool", "machineset", "nodeclaim", "nodegroup", "nodepool"];
/// The name suffixes of custom kinds that only configure other resources.
const PASSIVE_KINDS: [&str; 2] = ["secretstore", "template"];
const POD_COUNT_FIELDS: [&str; 9] = [
    "clusterSize",
    "instances",
    "members",
    "nodes",
    "numberOfInstances",
    "replicaCount",
    "replicas",
    "servers",
    "workers",
];
const POD_FIELDS: [&str; 6] =
    ["containers", "image", "imageName", "nodeSets", "podSpec", "podTemplate"];
const SECRET_FIELDS: [&str; 2] = ["secretName", "writeConnectionSecretToRef"];

/// The probable effect of a custom resource's controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CustomResourceEffect {
    /// The controller creates pods or workloads.
    CreatesPods,
    /// The controller scales a workload.
    ScalesPods,
    /// The controller adds nodes.
    CreatesNodes,
    /// The controller creates a Secret.
    CreatesSecret,
    /// The controller has none of the other effects.
    Nothing,
}

/// One rule in the `custom_resources` field of a catalogue entry.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CustomResourceRule {
    group: String,
    /// The kinds that the rule applies to. If empty, it applies to all kinds in the API group.
    #[serde(default)]
    kinds: Vec<String>,
    effect: CustomResourceEffect,
    #[serde(default)]
    name_at: Option<String>,
    #[serde(default)]
    minimum_at: Option<String>,
}

impl CustomResourceRule {
    pub(crate) fn matches(&self, kind: Kind) -> bool {
        self.group == kind.group()
            && (self.kinds.is_empty() || self.kinds.iter().any(|name| name == kind.name()))
    }
}

/// A custom resource whose controller probably creates or scales something.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ActiveCustomResource<'o> {
    /// The custom resource.
    pub object: &'o Object,
    /// The resource's `spec`.
    pub spec: &'o Value,
    /// The effect of the resource's controller.
    pub effect: CustomResourceEffect,
    /// The possible names of the Secret that the controller creates, or of the workload that it scales.
    pub names: Vec<&'o str>,
    /// The minimum replica count that the controller scales to, if known.
    pub minimum: Option<u64>,
}

impl Catalog {
    /// Whether `object` is an unsimulated custom resource that has no catalogue rule and is not already
    /// guessed to create pods. A resource with any other guessed effect is included, because it might also
    /// create pods.
    pub fn has_unknown_effect(&self, object: &Object) -> bool {
        let kind = object.kind();
        matches!(kind, Kind::Custom(_))
            && !gateway::KINDS.contains(&kind)
            && self.custom_resource_rule(kind).is_none()
            && self
                .active_custom_resource(object)
                .is_none_or(|resource| resource.effect != CustomResourceEffect::CreatesPods)
    }

    /// Describes `object`, if it is a custom resource that probably creates or scales something.
    pub fn active_custom_resource<'o>(
        &self,
        object: &'o Object,
    ) -> Option<ActiveCustomResource<'o>> {
        let (Object::Stored(stored), Kind::Custom(_)) = (object, object.kind()) else {
            return None;
        };
        let field = |path: &str| stored.at(&format!("/{}", path.replace('.', "/")));
        let (rule, spec) =
            (self.custom_resource_rule(stored.kind), field("spec").unwrap_or(&Value::Null));
        let effect = rule.map_or_else(|| guess_effect(stored.kind, spec), |rule| rule.effect);
        if effect == CustomResourceEffect::Nothing {
            return None;
        }
        let resource_name = stored.metadata.name.as_str();
        let target = spec.get("scaleTargetRef").map(|_| "spec.scaleTargetRef.name");
        let names = match rule.and_then(|rule| rule.name_at.as_deref()).or(target) {
            Some(path) => vec![field(path).and_then(Value::as_str).unwrap_or(resource_name)],
            None => descendants(spec).filter_map(Value::as_str).chain([resource_name]).collect(),
        };
        let minimum = match rule.and_then(|rule| rule.minimum_at.as_deref()) {
            Some(path) => field(path).map_or(Some(0), Value::as_u64),
            None => spec["minReplicas"].as_u64(),
        };
        Some(ActiveCustomResource { object, spec, effect, names, minimum })
    }
}

/// Guesses the effect from the kind's name and the spec, for kinds that the catalogue does not list.
fn guess_effect(kind: Kind, spec: &Value) -> CustomResourceEffect {
    let name = kind.name().to_ascii_lowercase();
    let ends_with_any = |endings: &[&str]| endings.iter().any(|ending| name.ends_with(ending));
    if ends_with_any(&PASSIVE_KINDS) {
        CustomResourceEffect::Nothing
    } else if ends_with_any(&NODE_KINDS) {
        CustomResourceEffect::CreatesNodes
    } else if name.contains("secret") {
        CustomResourceEffect::CreatesSecret
    } else if spec.get("scaleTargetRef").is_some() {
        CustomResourceEffect::ScalesPods
    } else if descendants(spec).any(describes_pods) {
        CustomResourceEffect::CreatesPods
    } else if spec.get("minReplicas").is_some() {
        CustomResourceEffect::ScalesPods
    } else if SECRET_FIELDS.iter().any(|field| spec.get(field).is_some()) {
        CustomResourceEffect::CreatesSecret
    } else {
        CustomResourceEffect::Nothing
    }
}

fn describes_pods(value: &Value) -> bool {
    let is_positive = |field: &&str| value[*field].as_u64().is_some_and(|count| count > 0);
    POD_COUNT_FIELDS.iter().any(is_positive)
        || value["instances"].is_array()
        || POD_FIELDS.iter().any(|field| value.get(field).is_some())
        || ["limits", "requests"].iter().any(|field| value["resources"].get(field).is_some())
}

/// Iterates over a JSON value and all its nested values.
fn descendants(root: &Value) -> impl Iterator<Item = &Value> {
    let mut stack = vec![root];
    std::iter::from_fn(move || {
        let value = stack.pop()?;
        stack.extend(value.as_object().into_iter().flat_map(|fields| fields.values()));
        stack.extend(value.as_array().into_iter().flatten());
        Some(value)
    })
}
