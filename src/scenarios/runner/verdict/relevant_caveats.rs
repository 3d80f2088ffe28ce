//! Selects the caveats of a plan that could change the result of its run.

mod preconditions;

use crate::api::{Kind, ObjectKey};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::observe::{FactKind, Observation};
use crate::run::Run;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::expect::Expectation;
use crate::scenario::ignored_objects::is_ignored;
use crate::scenario::plan::Plan;

use super::ignored_causes::object_of_caveat;
use super::{VerdictStatus, expectation_subject};

/// Tracks the relevant caveats while a plan's expectations are evaluated.
pub(super) struct CaveatSelector<'p> {
    plan: &'p Plan,
    /// The indices of the caveats that can make an individual expectation inconclusive. If the plan has no
    /// explicit expectations, only caveats about objects that a program may still create are included.
    deciding: Vec<usize>,
    /// Indices of the caveats that made an expectation inconclusive.
    relevant: OrderedSet<usize>,
    /// The implicit expectations that definitely failed, by object key.
    failed: OrderedMap<ObjectKey, Vec<&'p Expectation>>,
}

impl<'p> CaveatSelector<'p> {
    pub(super) fn new(plan: &'p Plan) -> Self {
        let decides = |number: &usize| {
            let caveat = &plan.caveats[*number];
            !plan.expects_health || caveat.turn == CaveatKind::Brings || caveat.is_left_out()
        };
        let deciding = (0..plan.caveats.len()).filter(decides).collect();
        CaveatSelector { plan, deciding, relevant: OrderedSet::new(), failed: OrderedMap::new() }
    }

    /// Drops each caveat (a warning about unsimulated behavior) whose situation did not arise in `run`.
    pub(super) fn restricted_to(mut self, run: &Run) -> Self {
        self.deciding.retain(|number| preconditions::is_met(&self.plan.caveats[*number], run));
        self
    }

    /// The status of an expectation of the plan.
    pub(super) fn evaluate_expectation_status(
        &mut self,
        expected: &'p Expectation,
        is_broken: bool,
    ) -> VerdictStatus {
        // An object that may still be created cannot affect a passing implicit expectation.
        if self.plan.expects_health && !is_broken {
            return VerdictStatus::Passed;
        }
        if self.is_inconclusive(expected, is_broken) {
            return VerdictStatus::Inconclusive;
        }
        if let Some((_, key)) =
            expectation_subject::subject_of(expected).filter(|_| self.plan.expects_health)
        {
            self.failed.entry(key).or_default().push(expected);
        }
        if is_broken { VerdictStatus::Failed } else { VerdictStatus::Passed }
    }

    /// The verdict status of an unhealthy object, given its readiness expectation.
    pub(super) fn evaluate_unhealthy_status(&mut self, expectation: &Expectation) -> VerdictStatus {
        if self.is_inconclusive(expectation, true) {
            VerdictStatus::Inconclusive
        } else {
            VerdictStatus::Failed
        }
    }

    /// Whether something that is not simulated may block the requests in `expected`.
    pub(super) fn may_block(&mut self, expected: &Expectation) -> bool {
        let blocks =
            |caveat: &Caveat| caveat.turn == CaveatKind::Blocks && caveat.turns(expected, true);
        let found = self.plan.caveats.iter().position(blocks);
        self.relevant.extend(found);
        found.is_some()
    }

    fn is_inconclusive(&mut self, expected: &Expectation, is_broken: bool) -> bool {
        let mut is_open = false;
        for number in &self.deciding {
            let caveat = &self.plan.caveats[*number];
            if caveat.turns(expected, is_broken) {
                self.relevant.insert(*number);
                let is_accepted = object_of_caveat(caveat)
                    .is_some_and(|key| is_ignored(&self.plan.ignored_names(), &key));
                is_open |= !is_accepted;
            }
        }
        is_open
    }

    /// The caveats to report, deduplicated. `status` is the verdict without them.
    pub(super) fn finish(self, run: &Run, status: VerdictStatus) -> Vec<&'p Caveat> {
        // Caveats are dropped only from failed runs, so dropping one never makes a run pass.
        let created =
            run.seen().filter(|_| status == VerdictStatus::Failed).map(CreatedObjects::new);
        let is_irrelevant = |caveat: &Caveat| {
            created.as_ref().is_some_and(|created| {
                self.has_failed(caveat)
                    || caveat.turn != CaveatKind::Brings && !created.contains_caveat_subject(caveat)
            })
        };
        let counts = |(number, caveat): &(usize, &Caveat)| {
            let is_general = self.plan.expects_health
                && ![CaveatKind::Brings, CaveatKind::Blocks].contains(&caveat.turn);
            (is_general || self.relevant.contains(number))
                && !is_irrelevant(caveat)
                && !preconditions::is_superseded(caveat, run)
        };
        let mut reported = OrderedSet::new();
        let all = self.plan.caveats.iter().enumerate().filter(counts).map(|(_, caveat)| caveat);
        all.filter(|caveat| reported.insert((&caveat.object, &caveat.field, caveat.turn))).collect()
    }

    /// Whether a caveat's object, or a pod named after it, has definitely failed.
    fn has_failed(&self, caveat: &Caveat) -> bool {
        let subject = caveat.subject();
        let from = ObjectKey::new(subject.namespace.as_str(), subject.name.as_str());
        let near = self.failed.range(from..).take_while(|(key, _)| {
            key.namespace == subject.namespace.as_str()
                && key.name.starts_with(subject.name.as_str())
        });
        near.flat_map(|(_, all)| all).any(|expected| caveat.turns(expected, false))
    }
}

/// All objects that have ever existed in the run.
struct CreatedObjects<'s> {
    observation: &'s Observation,
    deleted: OrderedSet<(Kind, &'s ObjectKey)>,
}

impl<'s> CreatedObjects<'s> {
    fn new(observation: &'s Observation) -> Self {
        let deleted = observation.facts.iter().filter_map(|(_, fact)| {
            let FactKind::Changed(change) = &fact.what else { return None };
            change.new.is_none().then_some((change.kind, &change.key))
        });
        CreatedObjects { observation, deleted: deleted.collect() }
    }

    fn contains_caveat_subject(&self, caveat: &Caveat) -> bool {
        let subject = caveat.subject();
        let key = ObjectKey::new(subject.namespace.as_str(), subject.name.as_str());
        self.observation.model.get(subject.kind, &key).is_some()
            || self.deleted.contains(&(subject.kind, &key))
    }
}

/// Finds a caveat that makes even a successful run inconclusive. Can be called before the run ends.
pub fn unconditional_caveat(plan: &Plan) -> Option<&Caveat> {
    plan.caveats
        .iter()
        .filter(|caveat| caveat.turn != CaveatKind::Brings && !caveat.is_about_image_pull())
        .filter(|caveat| !caveat.is_prediction())
        .find(|caveat| {
            plan.expects_health && caveat.turn != CaveatKind::Blocks
                || plan.expect.iter().any(|expected| caveat.turns(&expected.value, false))
        })
}
