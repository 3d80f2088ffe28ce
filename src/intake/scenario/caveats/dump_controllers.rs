//! Caveats for the controllers of a dumped cluster that are not simulated: operators, other schedulers,
//! those behind readiness gates, and node autoscalers.

use serde_json::Value;

use super::{Caveat, Turn};
use crate::api::{Kind, Object, PodPhase, Service};
use crate::kernel::Span;
use crate::scenario::check::split_service;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::manifest::selects;
use crate::scenario::plan::Plan;
use crate::texts::diagnostics::cluster_dump::DumpCaveat as Text;
use crate::texts::{Key as _, Lang};

const OPERATOR: &str = "metadata.ownerReferences";
const SCHEDULER: &str = "spec.schedulerName";
const GATES: &str = "spec.readinessGates";
const AUTOSCALER: &str = "node autoscaler";
const CUSTOM_WORKLOAD: &str = "custom workload";

/// The field of each of these caveats, with its sentence.
const TEXTS: [(&str, Text); 5] = [
    (OPERATOR, Text::Operator),
    (SCHEDULER, Text::Scheduler),
    (GATES, Text::Gates),
    (AUTOSCALER, Text::Autoscaler),
    (CUSTOM_WORKLOAD, Text::CustomWorkload),
];

/// Parts of the names of node autoscalers.
const AUTOSCALER_NAMES: [&str; 2] = ["cluster-autoscaler", "karpenter"];
/// Source: kubernetes-sigs/karpenter:pkg/apis/v1/labels.go `NodePoolLabelKey`.
const NODE_POOL: &str = "karpenter.sh/nodepool";
/// Fields by which a custom resource asks for pods.
const POD_FIELDS: [&str; 6] =
    ["replicas", "instances", "containers", "template", "resources", "image"];
/// No controller changes what holds within so short a window.
const INSTANT: Span = Span::secs(1);

/// The caveats of a plan that starts from a dump.
pub(in crate::scenario) fn of(plan: &Plan) -> Vec<Caveat> {
    let dumped = || plan.cluster.snapshot.iter().flat_map(|own| &own.objects);
    let applied = || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    let mut found = Vec::new();
    let called = called_services(plan);
    let mut add = |object, field| {
        let caveat = Caveat::new(object, field, Turn::Brings);
        for (client, _) in called.iter().filter(|(_, service)| selects(service, object)) {
            found.push(Caveat { client: Some((*client).to_owned()), ..caveat.clone() });
        }
        found.push(caveat);
    };
    for object in dumped().chain(applied()) {
        let Some(spec) = object.pod_spec() else { continue };
        let owner = object.meta().controller();
        let is_operated = owner.is_some_and(|own| matches!(own.kind, Kind::Custom(_)));
        if object.kind() == Kind::Pod && is_operated {
            add(object, OPERATOR);
        } else if owner.is_none() || is_operated {
            if !matches!(spec.scheduler_name.as_str(), "" | "default-scheduler") {
                add(object, SCHEDULER);
            }
            let gates = spec.rest.get("readinessGates").and_then(Value::as_array);
            if gates.is_some_and(|all| !all.is_empty()) {
                add(object, GATES);
            }
        }
    }
    let custom = applied().filter(|own| matches!(own.kind(), Kind::Custom(_)));
    for object in custom.filter(|own| asks_for_pods(&own.to_json()["spec"])) {
        add(object, CUSTOM_WORKLOAD);
    }
    if let Some(object) = dumped().find(|own| plan.cluster.groups.is_empty() && adds_nodes(own)) {
        add(object, AUTOSCALER);
    }
    found
}

/// The name of each client, with the Service that it calls.
fn called_services(plan: &Plan) -> Vec<(&str, &Service)> {
    let dumped = || plan.cluster.snapshot.iter().flat_map(|own| &own.objects);
    let applied = || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    let mut called = Vec::new();
    for client in &plan.traffic {
        let (namespace, name) = split_service(&client.service.value);
        let services = dumped().chain(applied()).filter_map(Object::as_kind::<Service>);
        let named =
            services.filter(|own| own.metadata.namespace == namespace && own.metadata.name == name);
        called.extend(named.map(|service| (client.name.value.as_str(), &**service)));
    }
    called
}

fn adds_nodes(object: &Object) -> bool {
    let meta = object.meta();
    let is_named = || AUTOSCALER_NAMES.iter().any(|name| meta.name.contains(name));
    object.kind() == Kind::Deployment && object.replicas() != Some(0) && is_named()
        || object.kind() == Kind::Node && meta.labels.get(NODE_POOL).is_some()
}

fn asks_for_pods(spec: &Value) -> bool {
    let mut open = vec![spec];
    while let Some(value) = open.pop() {
        if POD_FIELDS.iter().any(|field| value.get(field).is_some()) {
            return true;
        }
        open.extend(value.as_object().into_iter().flat_map(|fields| fields.values()));
        open.extend(value.as_array().into_iter().flatten());
    }
    false
}

fn counts_pending_pods(predicate: &Predicate) -> bool {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        return parts.iter().any(counts_pending_pods);
    }
    matches!(predicate, Predicate::Pods(pods) if pods.phase == Some(PodPhase::Pending))
}

impl Caveat {
    /// Whether it turns an expectation, where it is one of these caveats and the usual rule does not apply.
    pub(super) fn turns_in_dump(&self, expectation: &Expectation, broken: bool) -> Option<bool> {
        let field = self.field.as_str();
        TEXTS.iter().find(|(own, _)| self.turn == Turn::Brings && *own == field)?;
        if self.client.is_some() {
            return None;
        }
        if matches!(expectation, Expectation::Requests(_)) {
            // Pods that clients call have a caveat for each of them.
            return Some(false);
        }
        if [AUTOSCALER, CUSTOM_WORKLOAD].contains(&field) {
            let (Expectation::Settles(it) | Expectation::Eventually(it)) = expectation else {
                return Some(false);
            };
            let concerns =
                if field == AUTOSCALER { broken } else { self.decides(&it.that, broken) };
            return Some(concerns && counts_pending_pods(&it.that));
        }
        let (Expectation::Always(it) | Expectation::Never(it)) = expectation else { return None };
        let length = it.until.as_ref()?.value.0.saturating_sub(it.from.value.0);
        (length <= INSTANT).then_some(false)
    }

    /// The sentence of a caveat about a controller of a dumped cluster; `None` for any other.
    #[doc(hidden)]
    #[must_use]
    pub fn dump_controller_text(&self, objects: &str, lang: Lang) -> Option<String> {
        let is_own = |field: &str| self.turn == Turn::Brings && self.field == field;
        let (_, text) = TEXTS.iter().find(|(field, _)| is_own(field))?;
        Some(text.fill(lang, &[("object", objects)]))
    }
}
