//! Builds the description and the kubectl command of each remedy.
//!
//! Invariant: the displayed command is the same command that was executed in the run that verified the
//! remedy.

use serde_json::{Value, json};

use crate::api::{Kind, Str};
use crate::ask::survey::{WorkloadId, workload_name, zone_of};
use crate::ask::{format_names, localize};
use crate::runner::UserAction;
use crate::scenario::load::parse_action;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::RemedyText;
use crate::ui_texts::escaping::{quote_ron_string, quote_word};

use super::{NodeBlueprint, ProposedRemedy};

/// How long a proposed preStop hook sleeps, in seconds.
const PRE_STOP_SECONDS: u32 = 5;

/// A change, formatted for a report.
#[derive(Clone, Debug)]
pub struct SuggestedChange {
    /// The identifier in machine-readable output.
    pub kind: &'static str,
    pub text: String,
    /// The object that is changed. A change that adds nodes has no object and no command.
    pub object: Option<String>,
    pub command: Option<String>,
}

/// Builds a topology spread constraint. `matchLabelKeys` excludes the old pods of a rollout from the count,
/// and `nodeTaintsPolicy` excludes lost and cordoned nodes, so that the constraint does not keep replacements
/// Pending.
fn spread_constraint(owner: &WorkloadId, key: &str, selector: &Value) -> Value {
    let mut rule = json!({"maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": "DoNotSchedule",
        "nodeTaintsPolicy": "Honor", "labelSelector": selector});
    if owner.0 == Kind::Deployment {
        rule["matchLabelKeys"] = json!(["pod-template-hash"]);
    }
    rule
}

fn describe_blueprint((node, zone): &NodeBlueprint, lang: Lang) -> String {
    match zone.as_ref().filter(|zone| Some(*zone) != zone_of(node)) {
        Some(zone) => {
            localize!(lang, RemedyText::LikeInZone, node = node.metadata.name, zone = zone)
        }
        None => node.metadata.name.to_string(),
    }
}

/// Describes a new value in the notation of a manifest. The path to a pod template is left out.
fn describe_field(object: &str, pointer: &str, value: &Value, lang: Lang) -> String {
    let mut field = String::new();
    for part in pointer.trim_start_matches("/spec/template/spec").split('/').skip(1) {
        match part.parse::<usize>() {
            Ok(index) => field += &format!("[{index}]"),
            Err(_) => field += &format!(".{}", part.replace("~1", "/").replace("~0", "~")),
        }
    }
    let field = field.trim_start_matches('.');
    let format_value = |value: &Value| value.as_str().map_or(value.to_string(), str::to_owned);
    let value = match value.as_object() {
        Some(_) if field.ends_with("Probe") => {
            let probe = field.rsplit('.').next().unwrap_or(field);
            return localize!(lang, RemedyText::AddProbe, object = object, probe = probe);
        }
        Some(labels) => {
            let labels = labels.iter().map(|(key, value)| format!("{key}={}", format_value(value)));
            labels.collect::<Vec<_>>().join(",")
        }
        None => format_value(value),
    };
    localize!(lang, RemedyText::SetField, object = object, field = field, value = value)
}

/// The step that runs a kubectl command.
pub(crate) fn kubectl_step(arguments: &str) -> Option<UserAction> {
    let source = format!("kubectl({})", quote_ron_string(arguments));
    Some(UserAction::new(parse_action(&source, Lang::En).ok()?, source))
}

/// Names an object in a kubectl command.
pub(crate) fn object_arguments((kind, key): &WorkloadId) -> String {
    let kind = kind.name().to_ascii_lowercase();
    format!("{kind} {} -n {}", quote_word(&key.name), quote_word(&key.namespace))
}

impl ProposedRemedy {
    pub(crate) fn describe(&self, lang: Lang) -> String {
        let object = self.target().as_ref().map(workload_name).unwrap_or_default();
        match self {
            Self::Nodes { templates, count } => {
                let names =
                    templates.iter().take(*count).map(|entry| describe_blueprint(entry, lang));
                localize!(lang, RemedyText::Nodes, count = count, likes = format_names(names, lang))
            }
            Self::Replicas { hpa: None, count, .. } => {
                localize!(lang, RemedyText::Replicas, object = object, count = count)
            }
            Self::Replicas { hpa: Some((key, _)), count, .. } => {
                localize!(lang, RemedyText::MinReplicas, scaler = key, count = count)
            }
            Self::MaxReplicas { hpa, count } => {
                localize!(lang, RemedyText::MaxReplicas, scaler = hpa, count = count)
            }
            Self::Budget { key } => localize!(lang, RemedyText::Budget, budget = key, count = 1),
            Self::EvictUnhealthy { key } => localize!(lang, RemedyText::Unhealthy, budget = key),
            Self::Quota { key, resource, hard } => {
                localize!(lang, RemedyText::Quota, quota = key, resource = resource, amount = hard)
            }
            Self::Spread { .. } => localize!(lang, RemedyText::Spread, object = object),
            Self::PreStop { .. } => {
                localize!(lang, RemedyText::PreStop, object = object, seconds = PRE_STOP_SECONDS)
            }
            Self::AddSpread { key, .. } => {
                localize!(lang, RemedyText::AddSpread, object = object, key = key)
            }
            Self::MaxUnavailable { .. } => {
                localize!(lang, RemedyText::MaxUnavailable, object = object)
            }
            Self::AddBudget { key, .. } => localize!(lang, RemedyText::AddBudget, budget = key),
            Self::DeleteBudget { key } => localize!(lang, RemedyText::DeleteBudget, budget = key),
            Self::SetField { pointer, value, .. } => describe_field(&object, pointer, value, lang),
            Self::Advice { text, object } => localize!(lang, *text, names = object),
            Self::Reverted { change, controller } => {
                let change = change.describe(lang);
                localize!(lang, RemedyText::Reverted, change = change, controller = controller)
            }
        }
    }

    pub(crate) fn kubectl_arguments(&self) -> Option<String> {
        let object = object_arguments(&self.target()?);
        let patch = |format: &str, body: Value| {
            format!("patch {object} --type={format} -p {}", quote_word(&body.to_string()))
        };
        let merge = |spec: Value| patch("merge", json!({ "spec": spec }));
        let patch_pods =
            |spec: Value| patch("strategic", json!({"spec": {"template": {"spec": spec}}}));
        Some(match self {
            Self::Nodes { .. } | Self::Advice { .. } | Self::Reverted { .. } => return None,
            Self::Replicas { hpa: None, count, .. } => format!("scale {object} --replicas={count}"),
            Self::Replicas { hpa: Some((_, max)), count, .. } => {
                merge(json!({"minReplicas": count, "maxReplicas": max.max(count)}))
            }
            Self::MaxReplicas { count, .. } => merge(json!({ "maxReplicas": count })),
            Self::Budget { .. } => merge(json!({"minAvailable": null, "maxUnavailable": 1})),
            Self::EvictUnhealthy { .. } => {
                merge(json!({"unhealthyPodEvictionPolicy": "AlwaysAllow"}))
            }
            Self::Quota { resource, hard, .. } => {
                merge(json!({"hard": { resource.as_str(): hard }}))
            }
            Self::Spread { rules, .. } => {
                let loosen = |index: &usize| {
                    let path = format!(
                        "/spec/template/spec/topologySpreadConstraints/{index}/whenUnsatisfiable"
                    );
                    json!({"op": "add", "path": path, "value": "ScheduleAnyway"})
                };
                patch("json", rules.iter().map(loosen).collect())
            }
            Self::PreStop { containers, .. } => {
                let hook = json!({"preStop": {"sleep": {"seconds": PRE_STOP_SECONDS}}});
                let with_hook = |name: &Str| json!({"name": name.as_str(), "lifecycle": hook});
                let containers: Value = containers.iter().map(with_hook).collect();
                patch_pods(json!({ "containers": containers }))
            }
            Self::AddSpread { owner, key, selector } => {
                let rule = spread_constraint(owner, key, selector);
                patch_pods(json!({"topologySpreadConstraints": [rule]}))
            }
            Self::MaxUnavailable { .. } => {
                merge(json!({"strategy": {"rollingUpdate": {"maxUnavailable": 1}}}))
            }
            Self::AddBudget { selector, .. } => {
                format!("create {object} --selector={} --max-unavailable=1", quote_word(selector))
            }
            Self::DeleteBudget { .. } => format!("delete {object}"),
            Self::SetField { pointer, value, .. } => {
                patch("json", json!([{"op": "add", "path": pointer, "value": value}]))
            }
        })
    }

    /// The scenario step that applies the change, unless it is part of the setup.
    pub(crate) fn to_step(&self) -> Option<UserAction> {
        kubectl_step(&self.kubectl_arguments()?)
    }

    pub(super) fn to_suggestion(&self, lang: Lang) -> SuggestedChange {
        SuggestedChange {
            kind: self.id(),
            text: self.describe(lang),
            object: self.target().as_ref().map(workload_name),
            command: self.kubectl_arguments().map(|arguments| format!("kubectl {arguments}")),
        }
    }
}
