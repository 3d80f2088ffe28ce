//! Checks a scenario without Kubernetes: its machines and names are known, and nothing requires
//! Kubernetes.

use super::{Check, World};
use crate::api::Kind;
use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::expect::Expectation;
use crate::scenario::schema::{BeforeKubernetes, Scenario};
use crate::scenario::source::Span;
use crate::scenario::steps::Action;
use crate::texts::diagnostics::{SecondaryLabel, contradictions, unknown_names};

/// Most containers that a person is given.
const CONTAINERS_MAX: usize = crate::scenario::limits::MANUAL_CONTAINERS;

impl World {
    /// Names that containers started by hand have: for clients, they are Services.
    pub(super) fn add_by_hand(&mut self, said: &BeforeKubernetes) {
        self.by_hand = true;
        for run in &said.containers {
            let key = ("default".to_owned(), run.name.value.clone());
            self.ports.insert(key.clone(), vec![80]);
            self.objects.entry(Kind::Service).or_default().insert(key);
            self.images.insert(run.image.clone());
        }
    }
}

/// Checks what stands in `before_kubernetes`, and that nobody wants anything of Kubernetes.
pub(super) fn by_hand(scenario: &Scenario, check: &mut Check<'_>) {
    let Some(said) = &scenario.before_kubernetes else { return };
    let here = said.span;
    let said = &said.value;
    for run in &said.containers {
        run.on.iter().for_each(|machine| check.node(machine));
    }
    for name in said.script.iter().flat_map(|script| &script.starts) {
        check.service(name);
    }
    for night in &said.asleep {
        check.window(&night.from, Some((&night.until, false)));
    }
    let count = said.count(check.world.nodes.len());
    if count == 0 || count > CONTAINERS_MAX {
        let found = Diagnostic::error(&contradictions::MANUAL_CONTAINER_COUNT, check.place(here));
        let most = CONTAINERS_MAX.to_string();
        check.push(found.arg("count", count.to_string()).arg("most", most));
    } else {
        unique(said, check);
    }
    for action in scenario.steps.iter().map(|step| &step.action) {
        check.has_kubernetes(&action.value, action.span);
    }
    // Of objects, Events and leaders nothing can be told here, not even that they never come.
    let asks = scenario
        .expect
        .iter()
        .filter(|one| !matches!(one.value, Expectation::Requests(_) | Expectation::Upkeep(_)));
    let marks = scenario.bookmarks.iter().filter_map(|mark| mark.first.as_ref());
    let apply = scenario.apply.iter().map(|apply| apply.span);
    let spans = apply.chain(asks.map(|one| one.span)).chain(marks.map(|first| first.span));
    for span in spans {
        check.push(Diagnostic::error(&contradictions::NO_KUBERNETES, check.place(span)));
    }
}

/// A machine has each container once: `docker run` refuses a name that is taken.
fn unique(said: &BeforeKubernetes, check: &mut Check<'_>) {
    let machines: Vec<String> = check.world.nodes.iter().cloned().collect();
    let mut first: OrderedMap<String, Span> = OrderedMap::new();
    for run in &said.containers {
        let span = run.name.span;
        let taken = run.names(&machines).find_map(|(_, name)| {
            let before = first.insert(name.clone(), span)?;
            Some((name, before))
        });
        if let Some((name, before)) = taken {
            let before = check.place(before);
            let again = Diagnostic::error(&unknown_names::DUPLICATE_NAME, check.place(span))
                .arg("name", name)
                .arg("list", "before_kubernetes.containers");
            check.push(again.also(before, SecondaryLabel::FirstHere));
        }
    }
}

impl Check<'_> {
    /// Without Kubernetes only machines, their network and their customers can be told anything.
    pub(crate) fn has_kubernetes(&mut self, action: &Action, span: Span) {
        self.step_for_etcd(action, span);
        if self.world.by_hand && !action.is_for_plain_machines() {
            self.push(Diagnostic::error(&contradictions::NO_KUBERNETES, self.place(span)));
        }
    }
}
