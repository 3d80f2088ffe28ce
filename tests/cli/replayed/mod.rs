//! Tests of the causes and remedies that `run` and `explain` print. Each one is confirmed by a run of an edited
//! scenario file, which shares no code with the search.

mod causes;
mod diagnoses;
mod history;
mod later_steps;
mod random_faults;
mod reason_checks;
mod recorded_causes;
mod recorded_events;
mod recoveries;
mod remedies;
mod sentences;

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::{folder, prova, stderr_text, stdout_text};

/// A scenario file that a test can edit.
#[derive(Clone, Debug)]
struct Scenario {
    dir: PathBuf,
    objects: Vec<Value>,
    /// The steps, each with its time in milliseconds.
    steps: Vec<(u64, String)>,
    /// The other fields of the file.
    fields: String,
    options: Vec<String>,
}

fn kubectl(arguments: &str) -> String {
    format!("kubectl(r##\"{}\"##)", arguments.trim_start_matches("kubectl "))
}

/// A Deployment with two replicas and one container. `container` adds or overrides container fields.
fn deployment(name: &str, container: &Value) -> Value {
    let mut fields =
        json!({"name": "app", "image": "nginx:1.27", "ports": [{"containerPort": 80}]});
    fields.as_object_mut().unwrap().extend(container.as_object().unwrap().clone());
    let labels = json!({"app": name});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": {
        "replicas": 2, "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": [fields]}}}})
}

fn service(name: &str, label: &str, target_port: u16) -> Value {
    json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name},
        "spec": {"selector": {"app": label}, "ports": [{"port": 80, "targetPort": target_port}]}})
}

fn items(list: &Value) -> &[Value] {
    list.as_array().unwrap_or_else(|| panic!("not a list: {list}"))
}

impl Scenario {
    fn new(name: &str, objects: Vec<Value>, fields: &str) -> Scenario {
        let (dir, fields) = (folder(&format!("replayed-{name}")), fields.to_owned());
        Scenario { dir, objects, steps: Vec::new(), fields, options: Vec::new() }
    }

    fn step(mut self, seconds: u64, action: &str) -> Scenario {
        self.steps.push((seconds * 1_000, action.to_owned()));
        self
    }

    /// Writes `s.ron` and its manifests.
    fn write(&self) {
        let list = json!({"apiVersion": "v1", "kind": "List", "items": self.objects});
        std::fs::write(self.dir.join("app.json"), list.to_string()).unwrap();
        let apply = if self.objects.is_empty() { "" } else { "\"app.json\"" };
        let mut steps = self.steps.clone();
        steps.sort_by_key(|(at, _)| *at);
        let steps: String =
            steps.iter().map(|(at, action)| format!("(at: \"{at}ms\", do: {action}),\n")).collect();
        let text = format!("(title: \"t\", apply: [{apply}], steps: [{steps}], {})", self.fields);
        std::fs::write(self.dir.join("s.ron"), text).unwrap();
    }

    fn output(&self, args: &[&str]) -> String {
        self.write();
        let options: Vec<&str> = self.options.iter().map(String::as_str).collect();
        let args = [&args[..1], &["s.ron", "--lang", "en"], &args[1..], &options].concat();
        let output = prova(&args, &self.dir);
        assert!(!output.stdout.is_empty(), "{}", stderr_text(&output));
        stdout_text(&output)
    }

    fn json(&self, args: &[&str]) -> Value {
        serde_json::from_str(&self.output(&[args, &["--json"]].concat())).unwrap()
    }

    /// The output with single spaces between its words.
    fn text(&self, args: &[&str]) -> String {
        self.output(args).split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// The times, in seconds, of the steps that the lines `cause:` name.
    fn blamed(&self, args: &[&str]) -> Vec<u64> {
        let text = self.text(args);
        let times = text.split("cause: at ").skip(1).filter_map(|rest| rest.split(' ').next());
        times.map(|time| time.parse().unwrap()).collect()
    }

    fn without_step(&self, at_ns: &Value) -> Scenario {
        let mut changed = self.clone();
        changed.steps.retain(|(at, _)| *at_ns != at * 1_000_000);
        assert_eq!(changed.steps.len() + 1, self.steps.len(), "no step at {at_ns}");
        changed
    }

    fn with_remedy(&self, remedy: &Value) -> Scenario {
        let mut changed = self.clone();
        if let Some(assignment) = remedy["set"].as_str() {
            changed.options.extend(["--set".to_owned(), assignment.to_owned()]);
            return changed;
        }
        let times = remedy["at_ns"].as_u64().unwrap() / 1_000_000..;
        let commands =
            items(&remedy["commands"]).iter().map(|line| kubectl(line.as_str().unwrap()));
        changed.steps.extend(times.zip(commands));
        changed
    }

    /// Applies each remedy of an explanation, and checks that it has the effect that its text states.
    fn confirm_remedies(&self, explanation: &Value) {
        let remedies = items(&explanation["remedies"]);
        assert!(remedies.len() <= 3, "{remedies:?}");
        for remedy in remedies {
            let (text, report) =
                (remedy["text"].as_str().unwrap(), self.with_remedy(remedy).json(&["run"]));
            let (lost, before) = (&report["requests"]["lost"], &remedy["lost_before"]);
            assert_eq!(*lost, remedy["lost"], "{text}\n{self:?}");
            if text.contains("the run passes") {
                assert_eq!(report["status"], "passed", "{text}\n{self:?}");
            } else {
                assert!(lost.as_u64().unwrap() * 10 < before.as_u64().unwrap() * 9, "{text}");
            }
        }
    }
}
