//! Checks etcd-only clusters, etcd loads and etcd property names.

use std::fmt::Display;

use super::{NameInventory, ScenarioChecker};
use crate::diagnostic::Diagnostic;
use crate::expect::Expectation;
use crate::expect::predicate::{LeaderPredicate, Predicate};
use crate::manifest::Manifest;
use crate::schema::{Cluster, Scenario};
use crate::simulation_texts::diagnostics::etcd_alone as codes;
use crate::source::Span;
use crate::steps::Action;
use crate::syntax_tree::spanned::Spanned;
use crate::target::{Election, FaultTarget};
use crate::wire::etcd_properties::Property;

const MEMBERS_MAX: u32 = 9;

/// The steps that require Kubernetes or its nodes, in addition to the steps that refer to API objects.
const KUBERNETES_STEPS: [&str; 15] = [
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

impl NameInventory {
    pub(super) fn is_etcd_only(&self) -> bool {
        self.control_planes == 0 && !self.without_kubernetes && self.nodes.is_empty()
    }
}

/// Checks the member count of an etcd-only cluster. Returns whether the cluster is etcd-only.
pub(super) fn check_etcd_only_members(cluster: &Cluster, check: &mut ScenarioChecker<'_>) -> bool {
    let is_alone =
        check.inventory.is_etcd_only() && cluster.nodes.is_empty() && cluster.from.is_none();
    if is_alone && !(1..=MEMBERS_MAX).contains(&cluster.etcd.value) {
        check.report_out_of_range("etcd", cluster.etcd.span, (1, MEMBERS_MAX));
    }
    is_alone
}

/// Rejects the sections of an etcd-only scenario that need Kubernetes.
pub(super) fn check_etcd_only_sections(
    scenario: &Scenario,
    manifests: &[&Manifest],
    check: &mut ScenarioChecker<'_>,
) {
    if !check.inventory.is_etcd_only() {
        return;
    }
    for step in &scenario.steps {
        check.check_step_is_supported(&step.action.value, step.action.span);
    }
    for object in manifests.iter().filter_map(|manifest| manifest.objects.first()) {
        check.push_diagnostic(
            Diagnostic::error(&codes::NEEDS_KUBERNETES, object.place).arg("what", "apply"),
        );
    }
    for client in &scenario.traffic {
        check.report_needs_kubernetes("traffic", client.name.span);
    }
    for expectation in &scenario.expect {
        let counts = matches!(
            expectation.value,
            Expectation::Count(_) | Expectation::Requests(_) | Expectation::Upkeep(_)
        );
        if counts {
            check.report_needs_kubernetes(expectation.value.word(), expectation.span);
        } else if let Expectation::Elections(spec) = &expectation.value
            && spec.of != Election::Etcd
        {
            check.report_needs_kubernetes(spec.of.keyword(), expectation.span);
        }
    }
}

impl ScenarioChecker<'_> {
    fn report_needs_kubernetes(&mut self, feature: &str, span: Span) {
        self.push_diagnostic(
            Diagnostic::error(&codes::NEEDS_KUBERNETES, self.location(span)).arg("what", feature),
        );
    }

    pub(super) fn check_etcd_only_step(&mut self, action: &Action, span: Span) {
        let needs = action.needs_objects() || KUBERNETES_STEPS.contains(&action.word());
        if needs && self.inventory.is_etcd_only() {
            self.report_needs_kubernetes(action.word(), span);
        }
    }

    /// Rejects a target that an etcd-only cluster lacks. Returns whether it was rejected.
    pub(super) fn reject_kubernetes_target(&mut self, target: &Spanned<FaultTarget>) -> bool {
        let exists = matches!(
            target.value,
            FaultTarget::Etcd(_)
                | FaultTarget::Leader(Election::Etcd)
                | FaultTarget::Follower(Election::Etcd)
                | FaultTarget::Zone(_)
                | FaultTarget::Outside
        );
        let refuses = !exists && self.inventory.is_etcd_only();
        if refuses {
            self.report_needs_kubernetes(&target.value.to_string(), target.span);
        }
        refuses
    }

    /// Rejects a Kubernetes predicate in an etcd-only cluster. Returns whether it was rejected.
    pub(crate) fn reject_kubernetes_predicate(&mut self, predicate: &Predicate) -> bool {
        let is_possible = matches!(
            predicate,
            Predicate::Leader(LeaderPredicate { of: Election::Etcd, .. })
                | Predicate::Answer(_)
                | Predicate::Linearizable(_)
                | Predicate::Holds(_)
                | Predicate::Etcd(_)
                | Predicate::All(_)
                | Predicate::Any(_)
                | Predicate::Not(_)
        );
        let refuses = !is_possible && self.inventory.is_etcd_only();
        if refuses {
            self.push_diagnostic(Diagnostic::error(
                &codes::PREDICATE_NEEDS_KUBERNETES,
                self.location(self.current_span),
            ));
        }
        refuses
    }

    pub(crate) fn check_etcd_property(&mut self, name: &Spanned<String>) {
        if Property::named(&name.value).is_none() {
            let candidates = Property::ALL.iter().map(|property| property.name());
            self.report_unknown_name(
                &codes::UNKNOWN_PROPERTY,
                (&name.value, name.span),
                candidates,
            );
        }
    }

    pub(crate) fn report_out_of_range(
        &mut self,
        field: &str,
        span: Span,
        (min, max): (impl Display, impl Display),
    ) {
        let diagnostic =
            Diagnostic::error(&codes::OUT_OF_RANGE, self.location(span)).arg("field", field);
        self.push_diagnostic(diagnostic.arg("least", min.to_string()).arg("most", max.to_string()));
    }
}
