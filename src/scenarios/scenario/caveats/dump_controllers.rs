//! Caveats for unsimulated controllers in a cluster dump: operators, custom schedulers, controllers that set
//! readiness gate conditions, and node autoscalers.

mod pre_stop_hooks;

use serde_json::Value;

use super::{Caveat, CaveatKind};
use crate::api::{Kind, Object, PodPhase, Service};
use crate::check::split_namespace_and_name;
use crate::expect::Expectation;
use crate::expect::predicate::Predicate;
use crate::images::CustomResourceEffect;
use crate::kernel::Span;
use crate::manifest::is_selected_by_service;
use crate::plan::Plan;
use crate::simulation_texts::diagnostics::cluster_dump::DumpCaveat as Text;
use crate::simulation_texts::{Key as _, Lang};

const OPERATOR: &str = "metadata.ownerReferences";
const SCHEDULER: &str = "spec.schedulerName";
const GATES: &str = "spec.readinessGates";
const SCHEDULING_GATES: &str = "spec.schedulingGates";
const PRE_STOP: &str = "spec.containers[].lifecycle.preStop";
const AUTOSCALER: &str = "node autoscaler";

/// The message for each caveat field.
const CAVEAT_MESSAGES: [(&str, Text); 6] = [
    (OPERATOR, Text::Operator),
    (SCHEDULER, Text::Scheduler),
    (GATES, Text::Gates),
    (SCHEDULING_GATES, Text::SchedulingGates),
    (PRE_STOP, Text::PreStop),
    (AUTOSCALER, Text::Autoscaler),
];

/// Substrings that identify node autoscalers by name.
const AUTOSCALER_NAMES: [&str; 2] = ["cluster-autoscaler", "karpenter"];
/// Source: kubernetes-sigs/karpenter:pkg/apis/v1/labels.go `NodePoolLabelKey`.
const NODE_POOL: &str = "karpenter.sh/nodepool";
/// No controller can change the outcome within a window this short.
const MIN_CONTROLLER_REACTION_TIME: Span = Span::secs(1);

/// Returns the caveats for a run that starts from a cluster dump.
pub(crate) fn find_dump_caveats(plan: &Plan) -> Vec<Caveat> {
    let dumped = || plan.cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    let applied = || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    let mut caveats = super::unavailable_images::unavailable_image_caveats(plan);
    let called = called_services(plan);
    let mut add = |object, field| {
        let caveat = Caveat::new(object, field, CaveatKind::Brings);
        for (client, _) in
            called.iter().filter(|(_, service)| is_selected_by_service(service, object))
        {
            caveats.push(Caveat { client: Some((*client).to_owned()), ..caveat.clone() });
        }
        // Omit the caveat for the workload itself if it is about a preStop hook. The hook affects only the
        // requests that its pod receives, so the caveats for the clients are enough.
        caveats.extend((field != PRE_STOP).then_some(caveat));
    };
    for object in dumped().chain(applied()) {
        let Some(spec) = object.pod_spec() else { continue };
        let owner = object.meta().controller();
        let is_operated = owner.is_some_and(|owner| matches!(owner.kind, Kind::Custom(_)));
        if object.kind() == Kind::Pod && is_operated {
            add(object, OPERATOR);
        } else if owner.is_none() || is_operated {
            for field in [SCHEDULER, GATES, SCHEDULING_GATES] {
                if is_set_by_admission(plan, object, field) {
                    add(object, field);
                }
            }
            if !called.is_empty() && pre_stop_hooks::depends_on_unknown_hook(plan, spec) {
                add(object, PRE_STOP);
            }
            if !matches!(spec.scheduler_name.as_str(), "" | "default-scheduler") {
                add(object, SCHEDULER);
            }
            let gates = spec.rest.get("readinessGates").and_then(Value::as_array);
            if gates.is_some_and(|all| !all.is_empty()) {
                add(object, GATES);
            }
        }
    }
    let creates_nodes = |object: &&Object| {
        let resource = plan.cluster.catalog.active_custom_resource(object);
        resource.is_some_and(|resource| resource.effect == CustomResourceEffect::CreatesNodes)
    };
    let existing = dumped().find(|object| {
        plan.cluster.groups.is_empty()
            && (indicates_node_autoscaler(object) || creates_nodes(object))
    });
    if let Some(object) = applied().find(creates_nodes).or(existing) {
        add(object, AUTOSCALER);
    }
    caveats
}

fn is_set_by_admission(plan: &Plan, workload: &Object, field: &str) -> bool {
    let mutations = plan.cluster.snapshot.as_ref().and_then(|dump| dump.mutations.as_ref());
    let edits = mutations.map(|all| all.edits_of(&(workload.kind(), workload.key())));
    edits.unwrap_or_default().iter().any(|edit| field.strip_prefix("spec.") == Some(edit.field()))
}

/// The name of each client, with the Service that it calls.
fn called_services(plan: &Plan) -> Vec<(&str, &Service)> {
    let dumped = || plan.cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    let applied = || plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    let mut called = Vec::new();
    for client in &plan.traffic {
        let (namespace, name) = split_namespace_and_name(&client.service.value);
        let services = dumped().chain(applied()).filter_map(Object::as_kind::<Service>);
        let named = services.filter(|service| {
            service.metadata.namespace == namespace && service.metadata.name == name
        });
        called.extend(named.map(|service| (client.name.value.as_str(), &**service)));
    }
    called
}

fn indicates_node_autoscaler(object: &Object) -> bool {
    let meta = object.meta();
    let is_named = || AUTOSCALER_NAMES.iter().any(|name| meta.name.contains(name));
    object.kind() == Kind::Deployment && object.replicas() != Some(0) && is_named()
        || object.kind() == Kind::Node && meta.labels.get(NODE_POOL).is_some()
}

fn counts_pending_pods(predicate: &Predicate) -> bool {
    if let Predicate::All(parts) | Predicate::Any(parts) = predicate {
        return parts.iter().any(counts_pending_pods);
    }
    matches!(predicate, Predicate::Pods(pods) if pods.phase == Some(PodPhase::Pending))
}

impl Caveat {
    /// Whether this caveat affects the expectation; `None` if the general rule applies.
    pub(super) fn dump_caveat_affects(
        &self,
        expectation: &Expectation,
        failed: bool,
    ) -> Option<bool> {
        let field = self.field.as_str();
        CAVEAT_MESSAGES
            .iter()
            .find(|(name, _)| self.turn == CaveatKind::Brings && *name == field)?;
        if self.client.is_some() {
            return None;
        }
        if matches!(expectation, Expectation::Requests(_)) {
            // Pods that receive client requests get a separate caveat for each client.
            return Some(false);
        }
        if field == AUTOSCALER {
            let (Expectation::Settles(check) | Expectation::Eventually(check)) = expectation else {
                return Some(false);
            };
            return Some(failed && counts_pending_pods(&check.that));
        }
        let (Expectation::Always(check) | Expectation::Never(check)) = expectation else {
            return None;
        };
        let length = check.until.as_ref()?.value.0.saturating_sub(check.from.value.0);
        (length <= MIN_CONTROLLER_REACTION_TIME).then_some(false)
    }

    /// The message for a caveat about a controller or an image registry; `None` for other caveats.
    pub fn dump_controller_text(&self, objects: &str, lang: Lang) -> Option<String> {
        if let Some(text) =
            self.custom_resource_text(objects, lang).or(self.unavailable_image_text(objects, lang))
        {
            return Some(text);
        }
        let has_field = |field: &str| self.turn == CaveatKind::Brings && self.field == field;
        let (_, text) = CAVEAT_MESSAGES.iter().find(|(field, _)| has_field(field))?;
        Some(text.fill(lang, &[("object", objects)]))
    }
}
