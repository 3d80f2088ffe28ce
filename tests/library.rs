//! Uses the Rust names that the manual gives outside its examples. The examples run as the doctests of `book`.

use std::sync::Arc;

use prova::lab::{
    Run, RunOptions, RunReport, Sample, SweepResult, Verdict, VerdictStatus, find_measure_by_name,
    sweep,
};
use prova::observe::{CommittedState, Observation};
use prova::raft::{
    Bug, ConfChange, ConfChangeTransition, Config, Data, MembershipChange, Node, NodeId, Options,
    Ready, Storage, VoterSet,
};
use prova::scenario::source::{ReadError, Sources};
use prova::scenario::{Lang, Overrides, Plan, load, render_diagnostic};

/// Holds the file `s.ron`.
struct OneScenario(String);

impl Sources for OneScenario {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if name == "s.ron" { Ok(self.0.clone()) } else { Err(ReadError::NotFound) }
    }

    fn catalog_files(&self) -> Vec<String> {
        Vec::new()
    }
}

fn plan_expecting(expectation: &str) -> Arc<Plan> {
    let text = format!(r#"(title: "etcd", until: "10s", expect: [{expectation}])"#);
    Arc::new(load(&["s.ron"], &Overrides::default(), &OneScenario(text)).value.unwrap())
}

#[test]
fn run_reports_its_verdict_objects_and_properties() {
    let plan = plan_expecting("eventually(that: leader(etcd))");
    let mut run = Run::new(plan, RunOptions::default()).unwrap();
    let report: RunReport = run.finish();
    let verdict: &Verdict = &report.verdict;
    assert!(report.passed() && verdict.remarks.is_empty());
    assert_eq!(verdict.untested().count(), 0);

    let observation: &Observation = run.seen().unwrap();
    let model: &CommittedState = &observation.model;
    assert!(model.of::<prova::api::Node>().count() > 0);
    assert!(run.broken_properties().is_empty());
    let _ = (Run::reached_situations, Run::leader_stability);
}

#[test]
fn sweep_has_the_verdict_of_each_seed_and_the_worst_status() {
    let plan = plan_expecting("never(that: leader(etcd))");
    let measure = find_measure_by_name("requests-lost").unwrap();
    let result: SweepResult = sweep(&plan, 1..=2, &[measure], &|_| {}).unwrap();
    let status = |sample: &Sample| sample.verdict.status;
    assert_eq!(result.samples.iter().map(status).collect::<Vec<_>>(), [VerdictStatus::Failed; 2]);
    assert_eq!(result.status(), VerdictStatus::Failed);
}

#[test]
fn diagnostic_is_rendered_with_its_place() {
    let sources = OneScenario(r#"(title: "a", untl: "10s")"#.to_owned());
    let loaded = load(&["s.ron"], &Overrides::default(), &sources);
    let text = render_diagnostic(&loaded.diagnostics[0], &loaded.files, Lang::En);
    assert!(loaded.value.is_none() && text.contains("s.ron:1:") && text.contains("untl"), "{text}");
}

#[test]
fn raft_node_takes_options_and_membership_changes() {
    let id = NodeId(1);
    let config = Config::new(id);
    let defaults = Options::default();
    let mut options = Options::default();
    options.max_election_tick = Some(2 * config.election_tick);
    options.election_timer = defaults.election_timer;
    options.read_only = defaults.read_only;
    options.bug = Bug::ALL.first().copied();

    let disk = Storage::<u64, ()>::new(VoterSet::new([id]));
    let mut node = Node::start(config, &disk).unwrap().with_options(options).unwrap();
    node.campaign();
    let ready: Ready<u64, ()> = node.ready();
    assert!(ready.write.is_some() && node.failure().is_none());

    let change =
        ConfChange::new(ConfChangeTransition::default(), [MembershipChange::AddLearner(NodeId(2))]);
    assert!(node.apply_conf_change(&change).is_ok());
    assert!(!42_u64.changes_members() && !42_u64.leaves_joint() && u64::leave_joint().is_none());
}
