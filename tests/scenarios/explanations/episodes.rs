//! Tests that a step which came after a problem began is told as such in causes, chains and verdicts.

use prova_api::{Kind, ObjectKey};
use prova_kernel::Span;
use prova_narration::explanation::{
    Problem, Relation, Subject, WaitKind, explain, explain_failure, find_causes,
};
use prova_runner::Run;
use prova_ui_texts::Lang;

use super::{deployment, explain_named, run_until};

const ETCD_ALONE: &str = "control_planes: 0, etcd: 3, nodes: []";
const THREE_PLANES: &str = "control_planes: 3, etcd: 3";

/// The times, in seconds, of the steps that an explanation tells.
pub(super) struct ToldSteps {
    pub(super) causes: Vec<u64>,
    /// The root of the causal chain.
    pub(super) root: Option<u64>,
    pub(super) later: Vec<u64>,
}

/// Explains a component, or a Deployment given as `deployment/name`.
pub(super) fn told_steps(run: &Run, subject: &str) -> ToldSteps {
    let subject = match subject.strip_prefix("deployment/") {
        Some(name) => Subject::Object(Kind::Deployment, ObjectKey::new("default", name)),
        None => Subject::named(run, subject).expect("a subject"),
    };
    let explanation = explain(run, &subject, Lang::En);
    let problem = Problem::of_explanation(run, &subject, &explanation).expect("a problem");
    let causes = find_causes(run, vec![problem.clone()]).steps_of(&problem, run, Lang::En);
    let later = explanation.chain.iter().filter(|link| link.relation == Relation::Later);
    ToldSteps {
        causes: causes.iter().map(|step| step.at.as_secs()).collect(),
        root: explanation.root().map(|link| link.at.as_secs()),
        later: later.map(|link| link.at.as_secs()).collect(),
    }
}

fn run_with(fields: &str, steps: &[(u64, &str)], secs: u64) -> Run {
    let steps = steps.iter().map(|(at, action)| format!(r#"(at: "{at}s", do: {action}),"#));
    let steps: String = steps.collect();
    run_until(&format!(r#"(title: "t", until: "2m", {fields}, steps: [{steps}])"#), &[], secs)
}

#[test]
fn quorum_is_lost_with_the_first_faults_that_cost_the_majority() {
    let cut = "partition([etcd(2)], [etcd(3)])";
    let isolation = "partition([etcd(1)], [etcd(2), etcd(3)])";
    let [first, second] = ["crash(etcd(1))", "crash(etcd(2))"];
    let check = |cluster: &str, steps: &[(u64, &str)], causes: &[u64], root, later: &[u64]| {
        let found = told_steps(&run_with(&format!("cluster: ({cluster})"), steps, 70), "etcd");
        let found = (&found.causes[..], found.root, &found.later[..]);
        assert_eq!(found, (causes, Some(root), later), "{steps:?}");
    };

    for cluster in [ETCD_ALONE, THREE_PLANES] {
        check(cluster, &[(10, first), (11, cut), (50, second)], &[10, 11], 11, &[50]);
        let steps = [(10, isolation), (11, cut), (50, first), (51, second)];
        check(cluster, &steps, &[10, 11], 11, &[50, 51]);
    }
    // The two crashes do not need the partition, which left a quorum.
    check(ETCD_ALONE, &[(10, cut), (30, second), (50, first)], &[30, 50], 50, &[]);
    // The crash prolongs an outage whose first cause has ended.
    let healed = [(10, first), (20, cut), (50, second), (55, "heal()")];
    check(ETCD_ALONE, &healed, &[10, 50], 20, &[50]);
}

#[test]
fn crash_of_a_scheduler_that_could_not_lead_is_not_the_only_cause() {
    let steps = [(20, "crash(etcd(1))"), (50, "crash(scheduler(1))")];
    let found = told_steps(&run_with("cluster: (control_planes: 1)", &steps, 70), "scheduler");
    assert_eq!((found.causes, found.root), (vec![20, 50], Some(20)));
}

#[test]
fn eviction_is_due_by_the_taint_that_started_its_timer() {
    let fields = format!(
        r##"cluster: (nodes: [(name: "n", count: 2)]), apply: [inline(r#"{}"#)]"##,
        deployment("image: nginx:1.27", "nodeName: n1")
    );
    let steps = r#"(at: "40s", do: pause(runtime("n1"))), (at: "200s", do: crash(kubelet("n1")))"#;
    let scenario = format!(r#"(title: "t", until: "8m", {fields}, steps: [{steps}])"#);
    let settings = ["kube-apiserver.default-unreachable-toleration-seconds=500".to_owned()];
    let explanation = explain_named(&run_until(&scenario, &settings, 300), "node/n1", Lang::En);
    let waits = explanation.waits();
    let wait = waits.iter().find(|wait| wait.kind == WaitKind::Toleration).expect("a wait");
    assert!(wait.since.as_secs() < 100, "{wait:?}");
    assert_eq!(wait.until, Some(wait.since + Span::secs(300)));
    assert!(wait.setting.as_ref().is_some_and(|name| name.contains("not-ready")), "{wait:?}");
}

#[test]
fn diagnosis_of_a_verdict_tells_how_the_problem_began_before_a_later_step() {
    let quota = (20, r#"kubectl("create quota q --hard=pods=1")"#);
    let scale = (40, r#"scale("deployment/web", 2)"#);
    let bad_image = [
        (39, r#"image_pull_failure("nginx:9")"#),
        (40, r#"set_image("deployment/web", "nginx:9")"#),
        (70, r#"pause(runtime("n1"))"#),
    ];
    let rows: [(&[_], _); 3] = [
        (&[quota, scale, (70, "crash(controller_manager(1))")], Some("exceeded quota")),
        (&bad_image, Some("Failed to pull image")),
        (&[(30, "crash(controller_manager(1))"), scale], None),
    ];
    let fields = format!(
        r##"cluster: (nodes: [(name: "n", count: 1)]), apply: [inline(r#"{}"#)],
        expect: [settles(that: rolled_out("deployment/web"), from: "50s")]"##,
        deployment("image: nginx:1.27", "")
    );
    for (steps, start) in rows {
        let run = run_with(&fields, steps, 120);
        let explanation = explain_failure(&run, &run.report(), Lang::En).expect("a failure");
        let findings = explanation.findings();
        let mut texts = findings.iter().map(|(_, finding)| finding.text.as_str());
        let line = texts.find(|text| text.contains("came after the start"));
        assert_eq!(line.is_some(), start.is_some(), "{findings:?}");
        assert!(line.zip(start).is_none_or(|(line, start)| line.contains(start)), "{line:?}");
    }
}
