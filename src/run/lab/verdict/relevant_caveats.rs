//! Selects the caveats of a plan that could change the result of its run.

use crate::api::{Kind, ObjectKey};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::lab::run::Run;
use crate::observe::{FactKind, Observation};
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::expect::Expectation;
use crate::scenario::plan::Plan;

use super::{Status, expectation_subject};

/// The caveats of a plan, while its expectations are judged one after the other.
pub(super) struct Caveats<'p> {
    plan: &'p Plan,
    /// The numbers of those that can leave one expectation open. A run without written expectations is
    /// judged as a whole, so there it is only the few about an object that a program may still create.
    deciding: Vec<usize>,
    /// The numbers of those that did.
    relevant: OrderedSet<usize>,
    /// The implicit expectations that failed for certain, by the key of their object.
    failed: OrderedMap<ObjectKey, Vec<&'p Expectation>>,
}

impl<'p> Caveats<'p> {
    pub(super) fn new(plan: &'p Plan) -> Self {
        let decides = |number: &usize| {
            let caveat = &plan.doubts[*number];
            !plan.is_bare || caveat.turn == CaveatKind::Brings || caveat.is_left_out()
        };
        let deciding = (0..plan.doubts.len()).filter(decides).collect();
        Caveats { plan, deciding, relevant: OrderedSet::new(), failed: OrderedMap::new() }
    }

    /// The status of an expectation of the plan.
    pub(super) fn status(&mut self, expected: &'p Expectation, is_broken: bool) -> Status {
        // That a missing object may still come changes nothing where all is well.
        if self.plan.is_bare && !is_broken {
            return Status::Passed;
        }
        if self.leaves_open(expected, is_broken) {
            return Status::Inconclusive;
        }
        if let Some((_, key)) = expectation_subject::of(expected).filter(|_| self.plan.is_bare) {
            self.failed.entry(key).or_default().push(expected);
        }
        if is_broken { Status::Failed } else { Status::Passed }
    }

    /// The status of an object that is down, given the expectation that it is up.
    pub(super) fn status_of_down(&mut self, is_up: &Expectation) -> Status {
        if self.leaves_open(is_up, true) { Status::Inconclusive } else { Status::Failed }
    }

    fn leaves_open(&mut self, expected: &Expectation, is_broken: bool) -> bool {
        let mut is_open = false;
        for number in &self.deciding {
            if self.plan.doubts[*number].turns(expected, is_broken) {
                self.relevant.insert(*number);
                is_open = true;
            }
        }
        is_open
    }

    /// The caveats to report, each once. `status` is that of everything else.
    pub(super) fn finish(self, run: &Run, status: Status) -> Vec<&'p Caveat> {
        // Only a run that has failed anyway drops caveats, so dropping one never makes a run pass.
        let created = run.seen().filter(|_| status == Status::Failed).map(Created::new);
        let is_moot = |caveat: &Caveat| {
            created.as_ref().is_some_and(|created| {
                self.has_failed(caveat) || caveat.turn != CaveatKind::Brings && !created.has(caveat)
            })
        };
        let counts = |(number, caveat): &(usize, &Caveat)| {
            let is_general = self.plan.is_bare && caveat.turn != CaveatKind::Brings;
            (is_general || self.relevant.contains(number)) && !is_moot(caveat)
        };
        let mut known = OrderedSet::new();
        let all = self.plan.doubts.iter().enumerate().filter(counts).map(|(_, caveat)| caveat);
        all.filter(|own| known.insert((&own.object, &own.field, own.turn))).collect()
    }

    /// Whether the object of a caveat, or a pod named after it, is down for certain.
    fn has_failed(&self, caveat: &Caveat) -> bool {
        let of = caveat.subject();
        let from = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
        let near = self.failed.range(from..).take_while(|(key, _)| {
            key.namespace == of.namespace.as_str() && key.name.starts_with(of.name.as_str())
        });
        near.flat_map(|(_, all)| all).any(|expected| caveat.turns(expected, false))
    }
}

/// The objects that exist, or did at some time.
struct Created<'s> {
    seen: &'s Observation,
    deleted: OrderedSet<(Kind, &'s ObjectKey)>,
}

impl<'s> Created<'s> {
    fn new(seen: &'s Observation) -> Self {
        let deleted = seen.facts.iter().filter_map(|(_, fact)| {
            let FactKind::Changed(change) = &fact.what else { return None };
            change.new.is_none().then_some((change.kind, &change.key))
        });
        Created { seen, deleted: deleted.collect() }
    }

    fn has(&self, caveat: &Caveat) -> bool {
        let of = caveat.subject();
        let key = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
        self.seen.model.get(of.kind, &key).is_some() || self.deleted.contains(&(of.kind, &key))
    }
}

/// A caveat that leaves the run inconclusive even if everything goes well. It is known before the run
/// has ended.
#[doc(hidden)]
#[must_use]
pub fn standing_caveat(plan: &Plan) -> Option<&Caveat> {
    plan.doubts.iter().filter(|caveat| caveat.turn != CaveatKind::Brings).find(|caveat| {
        plan.is_bare || plan.expect.iter().any(|expected| caveat.turns(&expected.value, false))
    })
}
