//! Checks a cluster of etcd alone, and the words of etcd's loads and properties.

use std::fmt::Display;

use super::{Check, World};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::manifest::Manifest;
use crate::scenario::schema::{Cluster, Scenario};
use crate::scenario::source::Span;
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::{Election, Target};
use crate::texts::diagnostics::etcd_alone as codes;
use crate::wire::etcd_properties::Property;

const MEMBERS_MAX: u32 = 9;

/// Steps that need Kubernetes or its nodes, besides those that name objects.
const OF_KUBERNETES: [&str; 15] = [
    "apply",
    "authorization_webhook",
    "container_crash",
    "encryption_config",
    "image_pull_failure",
    "kubectl",
    "load_change",
    "put_manifest",
    "remove_manifest",
    "renew_certificates",
    "request",
    "set_metric",
    "shut_down",
    "use_context",
    "write",
];

impl World {
    pub(super) fn is_etcd_alone(&self) -> bool {
        self.control_planes == 0 && !self.by_hand && self.nodes.is_empty()
    }
}

/// Checks the number of members if the cluster is etcd alone; whether it is.
pub(super) fn members(cluster: &Cluster, check: &mut Check<'_>) -> bool {
    let is_alone =
        check.world.is_etcd_alone() && cluster.nodes.is_empty() && cluster.from.is_none();
    if is_alone && !(1..=MEMBERS_MAX).contains(&cluster.etcd.value) {
        check.out_of_range("etcd", cluster.etcd.span, (1, MEMBERS_MAX));
    }
    is_alone
}

/// Refuses everything in a scenario of etcd alone that needs Kubernetes, except targets and steps.
pub(super) fn sections(scenario: &Scenario, manifests: &[&Manifest], check: &mut Check<'_>) {
    if !check.world.is_etcd_alone() {
        return;
    }
    for step in &scenario.steps {
        check.has_kubernetes(&step.action.value, step.action.span);
    }
    for object in manifests.iter().filter_map(|manifest| manifest.objects.first()) {
        check.push(Diagnostic::error(&codes::NEEDS_KUBERNETES, object.place).arg("what", "apply"));
    }
    for client in &scenario.traffic {
        check.needs_kubernetes("traffic", client.name.span);
    }
    for expectation in &scenario.expect {
        let counts = matches!(
            expectation.value,
            Expectation::Count(_) | Expectation::Requests(_) | Expectation::Upkeep(_)
        );
        if counts {
            check.needs_kubernetes(expectation.value.word(), expectation.span);
        }
    }
}

impl Check<'_> {
    fn needs_kubernetes(&mut self, what: &str, span: Span) {
        self.push(Diagnostic::error(&codes::NEEDS_KUBERNETES, self.place(span)).arg("what", what));
    }

    /// Refuses a step that a cluster of etcd alone cannot take.
    pub(super) fn step_for_etcd(&mut self, action: &Action, span: Span) {
        let needs = action.is_of_objects() || OF_KUBERNETES.contains(&action.word());
        if needs && self.world.is_etcd_alone() {
            self.needs_kubernetes(action.word(), span);
        }
    }

    /// Refuses a target that a cluster of etcd alone does not have; whether it did.
    pub(super) fn refuses_target(&mut self, target: &Spanned<Target>) -> bool {
        let is_there = matches!(
            target.value,
            Target::Etcd(_) | Target::Leader(Election::Etcd) | Target::Zone(_) | Target::Outside
        );
        let refuses = !is_there && self.world.is_etcd_alone();
        if refuses {
            self.needs_kubernetes(&target.value.to_string(), target.span);
        }
        refuses
    }

    /// Refuses a predicate about Kubernetes in a cluster of etcd alone; whether it did.
    pub(in crate::scenario) fn refuses_predicate(&mut self, predicate: &Predicate) -> bool {
        let is_possible = matches!(
            predicate,
            Predicate::Leader(Election::Etcd)
                | Predicate::Answer(_)
                | Predicate::Linearizable(_)
                | Predicate::Holds(_)
                | Predicate::Etcd(_)
                | Predicate::All(_)
                | Predicate::Any(_)
                | Predicate::Not(_)
        );
        let refuses = !is_possible && self.world.is_etcd_alone();
        if refuses {
            self.push(Diagnostic::error(&codes::PREDICATE_NEEDS_KUBERNETES, self.place(self.here)));
        }
        refuses
    }

    /// The name of a property of etcd.
    pub(in crate::scenario) fn property(&mut self, name: &Spanned<String>) {
        if Property::named(&name.value).is_none() {
            let known = Property::ALL.iter().map(|property| property.name());
            self.unknown(&codes::UNKNOWN_PROPERTY, (&name.value, name.span), known);
        }
    }

    /// A number outside its bounds.
    pub(in crate::scenario) fn out_of_range(
        &mut self,
        field: &str,
        span: Span,
        (least, most): (impl Display, impl Display),
    ) {
        let found = Diagnostic::error(&codes::OUT_OF_RANGE, self.place(span)).arg("field", field);
        self.push(found.arg("least", least.to_string()).arg("most", most.to_string()));
    }
}
