//! Rolls a trial back without cloning it before every drain.
//!
//! Cloning is copy-on-write, but a drain modifies every node and most caches, so each clone is expensive.
//! Therefore only some savepoints are clones (checkpoints). The others are restored by replaying the steps
//! since the last checkpoint.

use crate::kernel::{Digest, SimTime};

use super::study::{AskError, ClusterDumpStudy};
use super::trial::AskTrial;

/// An earlier state of a trial.
///
/// Invariant: after [`Savepoint::new`], the trial changes only by `schedule_step` and by running.
pub(super) struct Savepoint {
    checkpoint: AskTrial,
    at: SimTime,
    step_count: usize,
    digest: Digest,
    /// How often the savepoint has advanced since the checkpoint.
    distance: usize,
    /// The distance at which the next checkpoint is taken. It grows by one each time, so `n` drains in a row
    /// cost about `√(2n)` clones, and a rollback replays at most as many drains.
    interval: usize,
}

impl Savepoint {
    pub(super) fn new(trial: &AskTrial) -> Savepoint {
        Savepoint {
            checkpoint: trial.clone(),
            at: trial.now(),
            step_count: trial.script.steps.len(),
            digest: trial.run.sim().digest(),
            distance: 0,
            interval: 1,
        }
    }

    /// Moves the savepoint to the trial's current state.
    pub(super) fn advance(&mut self, trial: &AskTrial) {
        (self.at, self.step_count) = (trial.now(), trial.script.steps.len());
        self.digest = trial.run.sim().digest();
        self.distance += 1;
        if self.distance == self.interval {
            (self.checkpoint, self.distance) = (trial.clone(), 0);
            self.interval += 1;
        }
    }

    /// Rolls the trial back to the savepoint. The checkpoint interval is reset, because what blocks one
    /// node's drain often blocks the next.
    pub(super) fn roll_back(
        &mut self,
        study: &ClusterDumpStudy,
        trial: &mut AskTrial,
    ) -> Result<(), AskError> {
        trial.script.steps.truncate(self.step_count);
        self.checkpoint.catch_up(study, &trial.script, self.at)?;
        debug_assert_eq!(
            self.checkpoint.run.sim().digest(),
            self.digest,
            "a replay is deterministic"
        );
        *trial = self.checkpoint.clone();
        (self.distance, self.interval) = (0, 1);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ask::trial::TICK;
    use crate::ask::{AskInputs, AskOptions};
    use crate::kernel::OrderedSet;
    use crate::scenario::load::LoadedDump;
    use crate::scenario::source::ReadError;

    const DUMP: &str = r#"{"apiVersion": "v1", "kind": "List", "items": [{
        "apiVersion": "v1", "kind": "Node",
        "metadata": {"name": "n1", "uid": "a0000000-0000-4000-8000-000000000001", "resourceVersion": "7",
                     "creationTimestamp": "2026-05-01T00:00:00Z"},
        "status": {"capacity": {"cpu": "4", "memory": "8Gi", "pods": "110"},
                   "allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"},
                   "conditions": [{"type": "Ready", "status": "True"}]}}]}"#;

    #[test]
    fn hundred_savepoints_take_13_clones_and_a_rollback_restores_the_last() {
        let sources = |_: &str| Ok::<_, ReadError>(DUMP.to_owned());
        let dump =
            LoadedDump::read(&["dump.json"], &[], &crate::scenario::Overrides::default(), &sources)
                .value
                .expect("a valid dump");
        let (inputs, options) = (AskInputs::default(), AskOptions::default());
        let study = ClusterDumpStudy::new(dump, inputs, options, Box::new(drop)).expect("a study");
        let mut trial = study.fork_trial(study.base.clone()).expect("a trial");
        let act = |trial: &mut AskTrial, verb: &str| {
            trial.schedule_step(&study, format!("{verb}(\"n1\")"), verb.into()).expect("a step");
            trial.run_for(TICK + TICK);
        };
        let (mut savepoint, mut clones) = (Savepoint::new(&trial), OrderedSet::new());
        for verb in ["cordon", "uncordon"].repeat(50) {
            act(&mut trial, verb);
            savepoint.advance(&trial);
            clones.insert(savepoint.checkpoint.now());
        }
        assert_eq!((clones.len(), savepoint.distance), (13, 9));

        let state = |trial: &AskTrial| {
            format!("{:?}", (trial.now(), trial.run.steps(), &trial.script, &trial.watch))
        };
        let expected = state(&trial);
        act(&mut trial, "cordon");
        savepoint.roll_back(&study, &mut trial).expect("a replay");
        assert_eq!(state(&trial), expected);

        act(&mut trial, "cordon");
        savepoint.advance(&trial);
        assert_eq!(savepoint.checkpoint.now(), trial.now(), "the next rollback replays nothing");
    }
}
