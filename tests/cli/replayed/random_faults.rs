//! Mixes faults with harmless steps, and confirms every printed cause and remedy with runs of its own. Also
//! checks that the verdict, `explain` and `curl` agree.

use std::collections::BTreeSet;

use rand::{Rng as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::{Scenario, deployment, items, kubectl, service};

const NAMES: [&str; 2] = ["web", "api"];
/// Commands that break the workload or the Service `NAME`.
const FAULTY_COMMANDS: [&str; 7] = [
    "set resources deployment NAME --requests=cpu=12",
    "set resources deployment NAME --limits=memory=1Mi",
    "set image deployment/NAME app=nginx:88.88",
    "set serviceaccount deployment NAME nobody",
    r#"patch deployment NAME -p '{"spec":{"template":{"spec":{"nodeSelector":{"gpu":"yes"}}}}}'"#,
    r#"patch service NAME -p '{"spec":{"selector":{"app":"none"}}}'"#,
    r#"patch service NAME -p '{"spec":{"ports":[{"port":80,"targetPort":81}]}}'"#,
];
/// Steps that do not break the final state. The last two can still make requests fail.
const HARMLESS_STEPS: [&str; 7] = [
    r#"cordon("n1")"#,
    r#"kubectl("label deployment NAME team=shop")"#,
    r#"kubectl("create configmap unused")"#,
    r#"taint("n1", "reserved", "yes", NoSchedule)"#,
    r#"scale("deployment/NAME", 3)"#,
    r#"restart("deployment/NAME")"#,
    r#"crash(node("n3"), for: "15s")"#,
];

struct Generator {
    rng: ChaCha8Rng,
    /// The unused times for steps, in seconds.
    times: Vec<u64>,
}

#[derive(Debug, Default)]
struct Counts {
    passed: u64,
    causes: u64,
    remedies: u64,
    refused_by_curl: u64,
}

impl Generator {
    fn below(&mut self, count: usize) -> usize {
        self.rng.next_u32() as usize % count
    }

    fn pick<'a>(&mut self, choices: &[&'a str]) -> &'a str {
        choices[self.below(choices.len())]
    }

    fn time(&mut self) -> u64 {
        let index = self.below(self.times.len());
        self.times.swap_remove(index)
    }

    fn add_harmless_steps(&mut self, mut scenario: Scenario, steps: &[&str]) -> Scenario {
        let chosen: BTreeSet<&str> = (0..=self.below(2)).map(|_| self.pick(steps)).collect();
        for step in chosen {
            let step = step.replace("NAME", self.pick(&NAMES));
            scenario = scenario.step(self.time(), &step);
        }
        scenario
    }

    /// A scenario without expectations, and the times of its faulty steps. One in three has a faulty manifest.
    fn final_state_scenario(&mut self) -> (Scenario, Vec<u64>) {
        let (mut container, mut label, mut port) = (json!({}), "web", 80);
        let kind = self.below(12);
        match kind {
            0 => port = 8080,
            1 => label = "wbe",
            2 => container = json!({"readinessProbe": {"tcpSocket": {"port": 8080}}}),
            3 => container = json!({"resources": {"limits": {"memory": "2Mi"}}}),
            _ => {}
        }
        let client = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "client"}, "spec": {
            "nodeName": "n2", "containers": [{"name": "c", "image": "curlimages/curl", "command": ["sleep", "infinity"]}]}});
        let objects = vec![
            deployment("web", &container),
            service("web", label, port),
            deployment("api", &json!({})),
            service("api", "api", 80),
            client,
        ];
        let fields = r#"until: "200s", cluster: (settings: {"image-registry-public": true})"#;
        let mut scenario = Scenario::new("random", objects, fields);
        let mut faults = Vec::new();
        for _ in 0..[0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 2, 2][kind] {
            let command = self.pick(&FAULTY_COMMANDS).replace("NAME", self.pick(&NAMES));
            if scenario.steps.iter().all(|(_, other)| *other != kubectl(&command)) {
                let at = self.time();
                scenario = scenario.step(at, &kubectl(&command));
                faults.push(at);
            }
        }
        (self.add_harmless_steps(scenario, &HARMLESS_STEPS), faults)
    }

    /// A scenario whose client must lose no request during a rollout or the loss of a node.
    fn traffic_scenario(&mut self) -> Scenario {
        let container = json!({"image": "shop/web:v1", "ports": [{"containerPort": 8080}]});
        let objects = vec![
            deployment("web", &container),
            service("web", "web", 8080),
            deployment("api", &json!({})),
        ];
        let fields = r#"until: "200s", cluster: (nodes: [(name: "n", count: 2)], images: {"shop/web": (start: "4s", ready: "4s")}),
            traffic: [(name: "users", service: "web", rate: constant(4), start: "70s")], expect: [requests(lost_at_most: 2)]"#;
        let fault =
            self.pick(&[r#"set_image("deployment/web", "shop/web:v2")"#, r#"crash(node("n2"))"#]);
        let scenario = Scenario::new("random", objects, fields).step(75, fault);
        self.add_harmless_steps(scenario, &HARMLESS_STEPS[..3])
    }
}

/// The fields that the diagnosis of `object` refers to, or `None` if it reports no problem.
fn problem_fields(scenario: &Scenario, object: &str) -> Option<Vec<Value>> {
    let explanation = scenario.json(&["explain", object, "--at", "200s"]);
    let diagnosis = items(&explanation["diagnosis"]);
    let fields = diagnosis.iter().map(|finding| finding["field"].clone()).collect();
    diagnosis.iter().any(|finding| finding["level"] == "problem").then_some(fields)
}

/// Runs the scenario without each step that the report blames, and returns the times of those steps.
fn confirm_causes(scenario: &Scenario, report: &Value) -> BTreeSet<u64> {
    let mut blamed = BTreeSet::new();
    let fails = |scenario: &Scenario| scenario.json(&["run"])["status"] == "failed";
    for cause in items(&report["causes"]) {
        if cause["status"] == "no-step" {
            assert!(
                fails(&Scenario { steps: Vec::new(), ..scenario.clone() }),
                "{cause}\n{scenario:?}"
            );
        } else if cause["status"] == "no-single-step" {
            let mut others =
                scenario.steps.iter().map(|(at, _)| scenario.without_step(&json!(at * 1_000_000)));
            assert!(others.all(|changed| fails(&changed)), "{cause}\n{scenario:?}");
        }
        let steps = items(&cause["steps"]);
        for (index, step) in steps.iter().enumerate() {
            let matters_in = |scenario: &Scenario| {
                let changed = scenario.without_step(&step["at_ns"]);
                let fields =
                    |one| problem_fields(one, cause["object"].as_str().expect("an object"));
                !fails(&changed) || fields(scenario) != fields(&changed)
            };
            // The step that began a problem may be hidden by the later causes.
            let later = steps[index + 1..].iter();
            let alone = later.fold(scenario.clone(), |rest, one| rest.without_step(&one["at_ns"]));
            assert!(matters_in(scenario) || matters_in(&alone), "{cause}\n{scenario:?}");
            blamed.insert(step["at_ns"].as_u64().unwrap() / 1_000_000_000);
        }
    }
    blamed
}

/// Checks that the verdict fails if and only if the diagnosis has a problem, and that a Service answers
/// `curl` if and only if that Service has no problem. Returns whether `curl` failed.
fn check_agreement(scenario: &Scenario, report: &Value, explanation: &Value, name: &str) -> bool {
    let diagnosis = items(&explanation["diagnosis"]).iter();
    let problems =
        diagnosis.filter(|finding| finding["level"] == "problem" && finding["depth"] == 0);
    let objects: Vec<&Value> = problems.map(|finding| &finding["object"]).collect();
    assert_eq!(
        report["status"] == "failed",
        !objects.is_empty(),
        "{report}\n{explanation}\n{scenario:?}"
    );
    let probed = scenario
        .clone()
        .step(190, &kubectl(&format!("exec client -- curl -sf -m 3 http://{name}")));
    let checks = probed.json(&["run"])["expectations"].take();
    let is_refused = items(&checks).iter().any(|check| check["kind"] == "accepted");
    let is_marked = objects.iter().any(|object| **object == format!("service/{name}"));
    assert_eq!(is_refused, is_marked, "curl {name}\n{explanation}\n{scenario:?}");
    is_refused
}

fn check_scenario(generator: &mut Generator, has_traffic: bool, counts: &mut Counts) {
    let (scenario, faults) = if has_traffic {
        (generator.traffic_scenario(), Vec::new())
    } else {
        generator.final_state_scenario()
    };
    let (report, explanation) = (scenario.json(&["run"]), scenario.json(&["explain"]));
    let blamed = confirm_causes(&scenario, &report);
    scenario.confirm_remedies(&explanation);
    let mut remedies = items(&explanation["remedies"]).iter();
    assert!(
        remedies.all(|remedy| remedy["lost_before"] == report["requests"]["lost"]),
        "{scenario:?}"
    );
    if report["status"] == "failed" {
        assert_eq!(explanation["causes"], report["causes"], "{scenario:?}");
    }
    if !has_traffic {
        // A temporary node crash changes the timing of a faulty rollout, and so whether a Service keeps an
        // endpoint. The crash is therefore an acceptable cause. The replays above have confirmed it.
        let crash = scenario.steps.iter().find(|(_, step)| step.starts_with("crash"));
        let may_matter =
            |at: &u64| faults.contains(at) || crash.is_some_and(|(ms, _)| *ms == at * 1_000);
        assert!(blamed.iter().all(may_matter), "{blamed:?}\n{scenario:?}");
        assert!(faults.len() != 1 || blamed.contains(&faults[0]), "{report}\n{scenario:?}");
        let name = generator.pick(&["web", "web", "api"]);
        counts.refused_by_curl +=
            u64::from(check_agreement(&scenario, &report, &explanation, name));
    }
    counts.passed += u64::from(report["status"] == "passed");
    counts.causes += blamed.len() as u64;
    counts.remedies += items(&explanation["remedies"]).len() as u64;
}

fn generator(case: u64) -> Generator {
    let rng = ChaCha8Rng::seed_from_u64(crate::size::seed() * 1_000_000 + case);
    Generator { rng, times: (2..7).map(|tens| tens * 10).collect() }
}

#[test]
fn history_of_a_random_scenario_agrees_with_its_run() {
    let (cases, mut phases) = (crate::size::cases(5, 300), 0);
    for case in 0..cases {
        let mut generator = generator(case);
        let mut scenario = if case % 5 == 4 {
            generator.traffic_scenario()
        } else {
            generator.final_state_scenario().0
        };
        scenario.dir = crate::folder("replayed-history");
        scenario.write();
        phases += super::history::check_history(&scenario.dir, "s.ron").phases;
    }
    assert!(phases >= cases, "{phases}");
}

#[test]
fn every_printed_cause_and_remedy_holds_in_a_run_of_its_own() {
    let (cases, mut counts) = (crate::size::cases(5, 300), Counts::default());
    for case in 0..cases {
        check_scenario(&mut generator(case), case % 5 == 4, &mut counts);
    }
    eprintln!("{cases} scenarios: {counts:?}");
    assert!(counts.causes >= cases / 2 && counts.remedies >= cases / 3, "{counts:?}");
    assert!(counts.refused_by_curl > 0 && (counts.passed > 0 || cases < 100), "{counts:?}");
}
