//! Takes the commands, remedies and experiments from the output of the built-in scenarios, and runs them.

use std::path::PathBuf;

use prova_course::embedded_assets::{EmbeddedSources, scenarios};

use crate::{folder, process_exit_code, prova, stderr_text, stdout_text};

const MAX_NODES: usize = 20;

/// A user in an empty folder, who types what the output says.
struct User {
    dir: PathBuf,
}

fn flat(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The command after a label, which is on the same line or on the next.
fn command_after<'t>(text: &'t str, label: &str) -> Option<&'t str> {
    let rest = text.split_once(label)?.1;
    rest[rest.find("prova ")?..].lines().next()?.split("  #").next()
}

fn digest(text: &str) -> String {
    text.rsplit_once("digest ").unwrap().1.chars().take(16).collect()
}

fn verdict(text: &str) -> String {
    flat(text.split_once("Verdict: ").expect(text).1.split("Ask why").next().unwrap())
}

impl User {
    fn new(name: &str) -> User {
        let name = format!("printed-{}", name.replace('/', "-"));
        std::fs::remove_dir_all(folder(&name)).unwrap();
        User { dir: folder(&name) }
    }

    /// Runs a command line, which must not be refused. Returns its output, and whether its exit code is 0.
    fn enter(&self, line: &str) -> (String, bool) {
        let parts = line.split(['\'', '"']).enumerate();
        let words = parts.flat_map(|(index, part)| match index % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec![part],
        });
        let mut args: Vec<&str> = words.skip(1).collect();
        args.extend(["--lang", "en"].into_iter().filter(|_| !line.contains("--lang")));
        let output = prova(&args, &self.dir);
        let (text, code) = (stdout_text(&output), process_exit_code(&output));
        assert!(
            code == 0 || [1, 5, 7].contains(&code) && !text.is_empty(),
            "{line}: {}",
            stderr_text(&output)
        );
        (text, code == 0)
    }

    /// Runs "Same run" and "Ask why", and returns the latter with its answer.
    fn follow(&self, report: &str) -> Option<(String, String)> {
        let again = command_after(report, "Same run").expect(report);
        assert_eq!(digest(&self.enter(again).0), digest(report), "{again}");
        let question = command_after(report, "Ask why")?;
        let (answer, is_answered) = self.enter(question);
        assert!(is_answered && answer.lines().count() > 1, "{question}: {answer}");
        Some((question.to_owned(), answer))
    }

    /// Runs a passing scenario with more options. If it no longer passes, they must be named as the cause.
    fn try_options(&self, run: &str, options: &str) -> String {
        let (report, passes) = self.enter(&format!("{run} {options}"));
        let answer = self.follow(&report).unwrap_or_default().1;
        for text in [&report, &answer].into_iter().filter(|_| !passes) {
            let (verdict, change) = (verdict(text), options.split(' ').nth(1).unwrap());
            let headline = verdict.split(". ").next().unwrap();
            assert!(headline.contains(change) && !text.contains("none of the steps"), "{text}");
        }
        report
    }

    /// Adds steps to a copy of the scenario as the answer says, and returns the command that runs the copy.
    fn add_steps(&self, answer: &str, steps: &str) -> String {
        let copy = command_after(answer, "To try a step").expect(answer);
        let file = self.dir.join(copy.split(' ').nth(2).unwrap());
        let _ = std::fs::remove_file(&file);
        self.enter(copy);
        let text = std::fs::read_to_string(&file).unwrap();
        let edited = match text.split_once("steps: [") {
            Some((head, tail)) => format!("{head}steps: [{steps}{tail}"),
            None => text.replacen("expect: [", &format!("steps: [{steps}], expect: ["), 1),
        };
        std::fs::write(file, edited).unwrap();
        command_after(answer, copy).unwrap().to_owned()
    }

    /// Applies each remedy of an answer, and compares the lost requests with the promised number.
    fn try_remedies(&self, run: &str, answer: &str) -> usize {
        let list = answer.split_once("What would have helped").map_or("", |(_, list)| list);
        let list = list.replace("\n    ", "\t");
        let remedies: Vec<&str> = list
            .lines()
            .filter(|line| line.contains("\t--set ") || line.contains(": kubectl "))
            .collect();
        for remedy in &remedies {
            let (line, report) = if let Some(option) =
                remedy.split('\t').find(|line| line.starts_with("--set"))
            {
                (format!("{run} {option}"), self.try_options(run, option))
            } else {
                let steps = remedy.split('\t').filter_map(|line| line.strip_prefix("as a step: "));
                let line = self.add_steps(answer, &steps.collect::<String>());
                let report = self.enter(&line).0;
                (line, report)
            };
            let verdict = verdict(&report);
            assert!(
                !verdict.contains("cause: at") && !verdict.contains("Diagnosis"),
                "{remedy}\n{verdict}"
            );
            if flat(remedy).contains("the run passes") {
                assert!(self.enter(&line).1, "{remedy}");
                continue;
            }
            let promise = flat(remedy).replace(',', "");
            let promise = promise.rsplit_once(" instead of ").expect(remedy).0;
            let promised = promise.rsplit(' ').find_map(|word| word.parse::<u64>().ok());
            let json = self.enter(&format!("{line} --json")).0;
            let json: serde_json::Value = serde_json::from_str(&json).unwrap();
            assert_eq!(json["requests"]["lost"].as_u64(), promised, "{remedy}");
        }
        remedies.len()
    }
}

/// Each series of options in a scenario's notes that begins with `--set` or `--bug`.
fn suggested_options(report: &str) -> Vec<String> {
    let notes = flat(report.split("\n\n").next().unwrap()).replace('`', "");
    let (mut words, mut found) = (notes.split(' ').peekable(), Vec::new());
    while let Some(word) = words.next() {
        if ["--set", "--bug"].contains(&word) {
            let mut options = vec![word, words.next().unwrap()];
            while let Some(flag) = words.next_if(|word| ["--set", "--until"].contains(word)) {
                options.extend([flag, words.next().unwrap()]);
            }
            found.push(options.join(" ").trim_end_matches(['.', ',', ':']).to_owned());
        }
    }
    found.dedup();
    found
}

/// Returns the numbers of questions, remedies and experiments that were run.
fn follow_scenario(name: &str) -> [usize; 3] {
    let (user, run) = (User::new(name), format!("prova run {name}"));
    let report = user.enter(&run).0;
    let explanation = user.follow(&report);
    let mut answers = vec![user.enter(&format!("prova explain {name}")).0];
    answers.extend(explanation.iter().map(|(_, answer)| answer.clone()));
    answers.dedup();
    let remedies = answers.iter().map(|answer| user.try_remedies(&run, answer)).sum();
    let experiments = suggested_options(&report);
    for options in &experiments {
        assert_ne!(digest(&user.try_options(&run, options)), digest(&report), "{name} {options}");
    }
    [usize::from(explanation.is_some()), remedies, experiments.len()]
}

fn small_scenarios() -> Vec<String> {
    let mut names: Vec<String> = scenarios().into_iter().map(|(name, _)| name).collect();
    for group in ["bugs", "raft"] {
        let dir = format!("{}/scenarios/{group}", env!("CARGO_MANIFEST_DIR"));
        for entry in std::fs::read_dir(dir).unwrap() {
            let file = entry.unwrap().file_name().into_string().unwrap();
            names.extend(file.strip_suffix(".ron").map(|name| format!("{group}/{name}")));
        }
    }
    names.sort();
    names.retain(|name| {
        let (file, sources) = (format!("scenarios/{name}.ron"), EmbeddedSources);
        let plan = prova_scenario::load(&[&file], &Default::default(), &sources).value;
        plan.expect(name).cluster.nodes.len() <= MAX_NODES
    });
    names
}

#[test]
fn printed_commands_remedies_and_experiments_work_as_printed() {
    let mut names = crate::size::sample(small_scenarios(), 1);
    names.extend(["graceful-shutdown", "proxy-modes", "two-managers"].map(str::to_owned));
    names.sort();
    names.dedup();
    let (mut total, mut failed) = ([0; 3], Vec::new());
    for name in &names {
        match std::panic::catch_unwind(|| follow_scenario(name)) {
            Ok(counts) => total = std::array::from_fn(|index| total[index] + counts[index]),
            Err(_) => failed.push(name),
        }
    }
    eprintln!("{} scenarios; questions, remedies and experiments: {total:?}", names.len());
    assert!(failed.is_empty() && !total.contains(&0), "{failed:?}");
}

#[test]
fn changed_run_is_diagnosed_unless_it_only_lacks_an_outage() {
    let user = User::new("toleration");
    let run = "prova run node-failure --set default-unreachable-toleration-seconds";
    let [(better, passes), (worse, _)] =
        [150, 600].map(|seconds| user.enter(&format!("{run}={seconds}")));
    let overridden = format!("{run}=600 --set default-unreachable-toleration-seconds=150");
    assert_eq!(verdict(&user.enter(&overridden).0), verdict(&better));
    assert!(
        !passes && verdict(&better).contains("=150, 808 requests are lost instead of 1,125; 1 e"),
        "{better}"
    );
    assert!(!better.contains("Diagnosis") && !better.contains("cause: at"), "{better}");
    let parts = ["=600", "instead of 1,125", "cause: default-", "cause: at 60", "Diagnosis"];
    let positions = parts.map(|part| verdict(&worse).find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{worse}");
}

#[test]
fn setting_is_not_blamed_if_the_unchanged_run_fails_too() {
    let user = User::new("fails-anyway");
    std::fs::write(user.dir.join("s.ron"), crate::scenario(crate::FAILING)).unwrap();
    let report = user.enter("prova run s.ron --set proxy-mode=nftables").0;
    let verdict = verdict(&report);
    assert!(verdict.starts_with("0/1") && !verdict.contains("cause: proxy-mode"), "{report}");
    let figures =
        "With proxy-mode=nftables, the run does not pass; 0/1 expectation holds in both runs.";
    assert!(verdict.contains(figures), "{report}");
}

#[test]
fn only_a_missing_outage_is_not_searched_for_causes() {
    let user = User::new("missing-outage");
    for (expectation, is_skipped) in [
        (r#"eventually(that: endpoints(service: "web", exactly: 0), from: "30s")"#, true),
        (r#"requests(lost_at_least: 1)"#, true),
        (r#"requests(lost_at_least: 0, p99_at_most: "1us")"#, false),
        (r#"never(that: endpoints(service: "web", exactly: 0))"#, false),
        (r#"never(that: ready("deployment/web"))"#, false),
        (r#"count(of: event(reason: "FailedMount"), at_least: 1)"#, false),
    ] {
        let scenario = format!(
            r#"(title: "t", until: "50s", expect: [{expectation}],
            steps: [(at: "1s", do: kubectl("create deployment web --image=nginx --port=80")),
                (at: "2s", do: kubectl("expose deployment web --port=80"))],
            traffic: [(name: "users", service: "web", rate: constant(1), start: "30s")])"#
        );
        std::fs::write(user.dir.join("s.ron"), scenario).unwrap();
        let (json, passes) = user.enter("prova run s.ron --json");
        assert_eq!((passes, json.contains(r#""causes":[]"#)), (false, is_skipped), "{expectation}");
    }
}

#[test]
fn remedy_of_a_changed_run_repeats_its_settings() {
    let user = User::new("second-setting");
    let answer = user.enter("prova explain node-failure --set node-monitor-grace-period=20s").0;
    assert!(answer.contains("=20s --set default-unreachable"), "{answer}");
    let remedy = answer.split_once("What would have helped").unwrap().1;
    let options = remedy.lines().find(|line| line.contains("--set")).unwrap();
    let report = verdict(&user.enter(&format!("prova run node-failure {options}")).0);
    let lost = report.split(" requests are lost").next().unwrap().rsplit(' ').next().unwrap();
    assert!(flat(remedy).contains(&format!(": {lost} requests lost")), "{report}\n{remedy}");
}

#[test]
fn change_that_passes_only_by_causing_the_expected_outage_is_no_remedy() {
    let user = User::new("caused-outage");
    let explain =
        |setting| user.enter(&format!("prova explain node-unreachable --set {setting}")).0;
    let late = explain("node-monitor-grace-period=100s");
    assert!(late.contains("was tried") && !late.contains(": the run passes"), "{late}");
    let repaired = explain("default-unreachable-toleration-seconds=600");
    assert!(repaired.contains("instead of 600 s: the run passes"), "{repaired}");
}

#[test]
fn dashboard_names_the_unmet_expectation_of_an_outage() {
    let frame =
        "prova frame node-failure --set default-unreachable-toleration-seconds=30 --keys end";
    let screen = User::new("frame").enter(&format!("{frame} --size 120x36")).0;
    assert!(
        screen.contains("520 requests are lost instead of 1,125")
            && screen.contains("Not met — At least 480 orders"),
        "{screen}"
    );
    assert!(!screen.contains("harm"), "{screen}");
}

#[test]
fn copy_without_its_fault_names_a_step_only_with_the_expectation_that_it_breaks() {
    let user = User::new("no-fault");
    for name in ["quorum-loss", "scheduler-stopped", "stale-read"] {
        user.enter(&format!("prova new {name}-2.ron --from {name}"));
        let file = user.dir.join(format!("{name}-2.ron"));
        let text = std::fs::read_to_string(&file).unwrap();
        let faults = ["do: crash", "do: recover", "do: partition", "do: heal"];
        let kept = text.lines().filter(|line| !faults.iter().any(|fault| line.contains(fault)));
        std::fs::write(file, kept.collect::<Vec<_>>().join("\n")).unwrap();
        let (report, passes) = user.enter(&format!("prova run {name}-2.ron"));
        let [causes, held, unmet] = ["cause:", "this step, the expectation", "(unmet expectation"]
            .map(|part| flat(&report).matches(part).count());
        assert!(!passes && causes == held + unmet, "{report}");
        assert!(!report.contains("none of the steps"), "{report}");
    }
}

#[test]
fn change_that_helps_by_chance_is_no_remedy() {
    let answer = flat(&User::new("chance").enter("prova explain scale-up --seed 3").0);
    assert!(answer.contains("lost 1 ") && answer.contains("to 12 pods"), "{answer}");
    assert!(!answer.contains("--set horizontal"), "{answer}");
}

#[test]
fn shutdown_experiment_shows_the_late_recovery() {
    let (user, run) = (User::new("shutdown"), "prova run node-shutdown");
    let options = suggested_options(&user.enter(run).0);
    assert_eq!(options, suggested_options(&user.enter(&format!("{run} --lang tr")).0));
    let report = user.try_options(run, &options[0]);
    assert!(report.contains("2 pods replaced"), "{report}");
}

#[test]
fn piped_input_is_not_named_as_a_file() {
    let dir = crate::dir_with_file("printed-pipe", "web.yaml", crate::MANIFEST);
    for (option, expected) in [("--plain", "digest "), ("--json", "prova run - --seed 1")] {
        let input = std::fs::File::open(dir.join("web.yaml")).unwrap();
        let output = crate::program::command()
            .args(["run", "-", "--lang", "en", option])
            .stdin(input)
            .output();
        let text = stdout_text(&output.unwrap());
        assert!(text.contains(expected) && !text.contains("prova run stdin"), "{text}");
    }
}
