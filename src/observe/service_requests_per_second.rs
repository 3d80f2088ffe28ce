//! Request counts per second: for the whole run, and by machine for the last seconds.
//!
//! What is kept is small: two numbers for each second, and the machines of the last few seconds.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::api::Kind;
use crate::api::Pod;
use crate::api::Resource as _;
use crate::api::Str;
use crate::cluster::Directory;
use crate::kernel::SimTime;
use crate::kernel::{Chunks, OrderedMap};
use crate::wire::observer_notes::RequestNote;

use super::committed_state::Model;

/// So many seconds make up "of late".
const RECENT: usize = 3;

/// Answered and lost requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Answers {
    /// Answered.
    pub served: u32,
    /// Lost.
    pub lost: u32,
}

impl Answers {
    /// Both together.
    #[must_use]
    pub const fn all(self) -> u32 {
        self.served + self.lost
    }

    fn add(&mut self, lost: bool) {
        if lost {
            self.lost += 1;
        } else {
            self.served += 1;
        }
    }
}

/// The requests of one second, by the machine that should have answered.
type ByMachine = OrderedMap<Str, Answers>;

/// Requests by the second in which they ended.
#[derive(Clone, Debug, Default)]
pub struct Flow {
    seconds: Chunks<Answers>,
    /// The last seconds, the newest last; each with its number.
    recent: VecDeque<(u64, Arc<ByMachine>)>,
}

impl Flow {
    /// A request has ended.
    pub(super) fn note(
        &mut self,
        at: SimTime,
        request: &RequestNote,
        (model, directory): (&Model, &Directory),
    ) {
        self.count(at, request.lost.is_some(), machine_of(request, model, directory));
    }

    fn count(&mut self, at: SimTime, lost: bool, machine: Option<Str>) {
        let second = at.as_secs();
        let place = usize::try_from(second).unwrap_or(usize::MAX);
        while self.seconds.len() <= place {
            self.seconds.push(Answers::default());
        }
        if let Some(answers) = self.seconds.get_mut(place) {
            answers.add(lost);
        }
        if self.recent.back().is_none_or(|(newest, _)| *newest != second) {
            self.recent.push_back((second, Arc::default()));
        }
        while self.recent.len() > RECENT + 1 {
            self.recent.pop_front();
        }
        let Some(machine) = machine else { return };
        if let Some((_, newest)) = self.recent.back_mut() {
            Arc::make_mut(newest).entry(machine).or_default().add(lost);
        }
    }

    /// What became of the requests, by the second; seconds after the last request are missing.
    pub fn seconds(&self) -> impl Iterator<Item = Answers> {
        self.seconds.iter().copied()
    }

    /// What became of the requests of the last three seconds, by the machine that should have
    /// answered.
    #[must_use]
    pub fn of_late(&self, now: SimTime) -> OrderedMap<Str, Answers> {
        let from = (now.as_secs() + 1).saturating_sub(RECENT as u64);
        let mut all = ByMachine::new();
        for (_, by_machine) in self.recent.iter().filter(|(second, _)| *second >= from) {
            for (machine, answers) in by_machine.iter() {
                let sum = all.entry(machine.clone()).or_default();
                sum.served += answers.served;
                sum.lost += answers.lost;
            }
        }
        all
    }

    /// Answered and lost requests of the last three seconds together.
    #[must_use]
    pub fn sum_of_late(&self, now: SimTime) -> Answers {
        let from = (now.as_secs() + 1).saturating_sub(RECENT as u64);
        let from = usize::try_from(from).unwrap_or(usize::MAX);
        let late = self.seconds.from(from.min(self.seconds.len())).take(RECENT);
        late.fold(Answers::default(), |sum, one| Answers {
            served: sum.served + one.served,
            lost: sum.lost + one.lost,
        })
    }
}

/// The machine of the pod that should have answered; where no pod was found, the one whose rules
/// were asked.
fn machine_of(request: &RequestNote, model: &Model, directory: &Directory) -> Option<Str> {
    let pod = request.pod.as_ref().and_then(|key| model.get(Kind::Pod, key)).and_then(Pod::of);
    let node = pod.map(|pod| pod.spec.node_name.clone()).filter(|node| !node.is_empty());
    let asked = || Some(directory.machine_of(request.asked?)?.name.clone());
    node.or_else(asked)
}

/// Whether the pod runs on the machine that the request came from.
pub(super) fn is_near(request: &RequestNote, model: &Model, directory: &Directory) -> bool {
    let pod = request.pod.as_ref().and_then(|key| model.get(Kind::Pod, key)).and_then(Pod::of);
    let asked = request.asked.and_then(|slot| directory.machine_of(slot));
    pod.zip(asked).is_some_and(|(pod, asked)| pod.spec.node_name == asked.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_without_requests_are_empty_and_old_ones_are_not_of_late() {
        let mut flow = Flow::default();
        let mut tell = |at, lost| {
            flow.count(SimTime::from_secs(at), lost, Some("n1".into()));
        };
        tell(2, false);
        tell(2, true);
        tell(9, false);
        let all: Vec<u32> = flow.seconds().map(Answers::all).collect();
        assert_eq!(all, [0, 0, 2, 0, 0, 0, 0, 0, 0, 1]);
        let late = |at| flow.sum_of_late(SimTime::from_secs(at)).all();
        assert_eq!([late(2), late(4), late(5), late(9), late(11), late(12)], [2, 2, 0, 1, 1, 0]);
        assert_eq!(flow.of_late(SimTime::from_secs(9))["n1"], Answers { served: 1, lost: 0 });
    }
}
