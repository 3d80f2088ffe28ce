//! Checks a scenario without Kubernetes: its machines and names are known, and nothing requires
//! Kubernetes.

use super::{NameInventory, ScenarioChecker};
use crate::api::Kind;
use crate::diagnostic::Diagnostic;
use crate::expect::Expectation;
use crate::kernel::OrderedMap;
use crate::schema::{BeforeKubernetes, Scenario};
use crate::simulation_texts::diagnostics::{SecondaryLabel, contradictions, unknown_names};
use crate::source::Span;
use crate::steps::Action;

const CONTAINERS_MAX: usize = crate::limits::MANUAL_CONTAINERS;

impl NameInventory {
    /// Registers manually started containers as Services, so that clients can call them.
    pub(super) fn add_manual_containers(&mut self, manual: &BeforeKubernetes) {
        self.without_kubernetes = true;
        for run in &manual.containers {
            let key = ("default".to_owned(), run.name.value.clone());
            self.ports.insert(key.clone(), vec![80]);
            self.objects.entry(Kind::Service).or_default().insert(key);
            self.images.insert(run.image.clone());
        }
    }
}

/// Checks the `before_kubernetes` section, and that nothing in the scenario needs Kubernetes.
pub(super) fn check_manual_deployment(scenario: &Scenario, check: &mut ScenarioChecker<'_>) {
    let Some(manual) = &scenario.before_kubernetes else { return };
    let section_span = manual.span;
    let manual = &manual.value;
    for run in &manual.containers {
        run.on.iter().for_each(|machine| check.node(machine));
    }
    for name in manual.script.iter().flat_map(|script| &script.starts) {
        check.service(name);
    }
    for night in &manual.asleep {
        check.window(&night.from, Some((&night.until, false)));
    }
    let count = manual.count(check.inventory.nodes.len());
    if count == 0 || count > CONTAINERS_MAX {
        let diagnostic = Diagnostic::error(
            &contradictions::MANUAL_CONTAINER_COUNT,
            check.location(section_span),
        );
        let max = CONTAINERS_MAX.to_string();
        check.push_diagnostic(diagnostic.arg("count", count.to_string()).arg("most", max));
    } else {
        check_unique_containers(manual, check);
    }
    for action in scenario.steps.iter().map(|step| &step.action) {
        check.check_step_is_supported(&action.value, action.span);
    }
    // Expectations about objects, Events or leaders cannot be evaluated, not even negative ones.
    let unsupported = scenario.expect.iter().filter(|expectation| {
        !matches!(expectation.value, Expectation::Requests(_) | Expectation::Upkeep(_))
    });
    let marks = scenario.bookmarks.iter().filter_map(|mark| mark.first.as_ref());
    let apply = scenario.apply.iter().map(|apply| apply.span);
    let spans = apply
        .chain(unsupported.map(|expectation| expectation.span))
        .chain(marks.map(|first| first.span));
    for span in spans {
        check.push_diagnostic(Diagnostic::error(
            &contradictions::NO_KUBERNETES,
            check.location(span),
        ));
    }
}

/// Container names must be unique per machine, as `docker run` requires.
fn check_unique_containers(manual: &BeforeKubernetes, check: &mut ScenarioChecker<'_>) {
    let machines: Vec<String> = check.inventory.nodes.iter().cloned().collect();
    let mut first: OrderedMap<String, Span> = OrderedMap::new();
    for run in &manual.containers {
        let span = run.name.span;
        let taken = run.machine_and_container_names(&machines).find_map(|(_, name)| {
            let before = first.insert(name.clone(), span)?;
            Some((name, before))
        });
        if let Some((name, before)) = taken {
            let before = check.location(before);
            let duplicate = Diagnostic::error(&unknown_names::DUPLICATE_NAME, check.location(span))
                .arg("name", name)
                .arg("list", "before_kubernetes.containers");
            check.push_diagnostic(duplicate.also(before, SecondaryLabel::FirstHere));
        }
    }
}

impl ScenarioChecker<'_> {
    /// Without Kubernetes, steps can target only machines, the network and clients.
    pub(crate) fn check_step_is_supported(&mut self, action: &Action, span: Span) {
        self.check_etcd_only_step(action, span);
        if self.inventory.without_kubernetes && !action.is_for_plain_machines() {
            self.push_diagnostic(Diagnostic::error(
                &contradictions::NO_KUBERNETES,
                self.location(span),
            ));
        }
    }
}
