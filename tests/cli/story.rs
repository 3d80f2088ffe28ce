//! Tests the summary that `prova run` prints: its length, and how related events are merged into one line.

use unicode_width::UnicodeWidthStr as _;

use super::{dir_with_file, folder, process_exit_code, prova, stdout_text};

/// Two replicas behind a Service. `PROBE` is a placeholder for additional container fields.
const WEB: &str = r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2,
 selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
 spec: {containers: [{name: c, image: "a/web:1", ports: [{containerPort: 80}], PROBE}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"#;

/// Runs `WEB` with additional container fields and scenario fields.
fn run_web(name: &str, (container, fields): (&str, &str), options: &[&str]) -> String {
    let manifest = WEB.replace("PROBE", container);
    let scenario = format!(r##"(title: "t", apply: [inline(r#"{manifest}"#)], {fields})"##);
    let dir = dir_with_file(&format!("story-{name}"), "a.ron", &scenario);
    let output = prova(&[&["run", "a.ron"], options].concat(), &dir);
    assert!([0, 1].contains(&process_exit_code(&output)), "{output:?}");
    stdout_text(&output)
}

/// The entries of an English timeline, each with the lines below it and without its time.
fn timeline(output: &str) -> Vec<String> {
    let mut entries: Vec<String> = Vec::new();
    let head = regex_lite::Regex::new(r"^ *[0-9.–]+ s ([●○·▲✖❯◆★] .*)").unwrap();
    for line in output.split("\n\n").nth(1).unwrap().lines() {
        match head.captures(line) {
            Some(found) => entries.push(found[1].to_owned()),
            None => *entries.last_mut().unwrap() += &format!(" {}", line.trim()),
        }
    }
    entries
}

fn web_timeline(name: &str, container: &str, fields: &str) -> Vec<String> {
    timeline(&run_web(name, (container, fields), &["--lang", "en"]))
}

/// Asserts that the entries begin with these texts, and that there are no others.
#[track_caller]
fn assert_entries(entries: &[String], starts: &[&str]) {
    let matches = entries.iter().zip(starts).all(|(entry, start)| entry.starts_with(start));
    assert!(matches && entries.len() == starts.len(), "{entries:#?}");
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

/// Runs a built-in scenario in both languages, checks the length of both summaries, and returns the English
/// summary.
fn one_screen_story(scenario: &str) -> String {
    let [_, english] = ["tr", "en"].map(|lang| {
        let output = prova(&["run", scenario, "--lang", lang], &folder("story"));
        let text = stdout_text(&output);
        assert_eq!(process_exit_code(&output), 0, "{text}");
        assert!(text.lines().count() <= 45, "{text}");
        assert!(text.lines().all(|line| line.width() <= 100), "{text}");
        assert!(text.ends_with(&format!(": prova dashboard {scenario}\n")), "{text}");
        text
    });
    english
}

#[test]
fn node_failure_fits_one_screen_with_its_two_waits() {
    let story = one_screen_story("node-failure");
    let entries = timeline(&story);
    let entry = |part: &str| entries.iter().find(|entry| entry.contains(part)).unwrap();
    assert_has(
        entry("n2 is not ready"),
        &["NoExecute", "database 1 → 0", "node-monitor-grace-period"],
    );
    assert_has(entry("pods are evicted"), &["waited 300 s"]);
    assert_has(&story, &["10/10 expectations held", "Still down: n2", "Chapter 14"]);
    assert!(!story.contains('✔'), "{story}");
}

#[test]
fn leader_election_fits_one_screen_with_its_votes() {
    let story = one_screen_story("leader-election");
    assert_has(&story, &["2 of 3 votes", "leader-elect-lease-duration", "backend: 2 → 4 pods"]);
    let question = story.lines().find_map(|line| line.strip_prefix("Ask why: prova ")).unwrap();
    let args: Vec<&str> = question.split("  #").next().unwrap().split(' ').collect();
    assert_eq!(process_exit_code(&prova(&args, &folder("story"))), 0, "{question}");
}

#[test]
fn scale_up_fits_one_screen_with_one_series_for_each_direction() {
    let entries = timeline(&one_screen_story("scale-up"));
    assert_entries(
        &entries,
        &[
            "❯ 8 objects applied; all ready",
            "❯ the load rises (requests/s): customers 15 → 120",
            "● frontend grows 3 → 4 → ",
            "● backend grows 2 → 3 → ",
            "❯ the load falls",
            "○ backend shrinks 6 → ",
            "○ frontend shrinks 12 → ",
        ],
    );
    assert_has(&entries[2], &["first: ceil(3 pods × CPU", "last: ceil(", "maxReplicas allows 12"]);
}

#[test]
fn outcome_folds_its_pods_and_endpoints() {
    let fields = r#"until: "3m", steps: [
        (at: "30s", do: scale("deployment/web", 3)),
        (at: "60s", do: set_image("deployment/web", "a/web:2")),
        (at: "150s", do: scale("deployment/web", 1)),
    ]"#;
    assert_entries(
        &web_timeline("outcomes", "", fields),
        &[
            "❯ 2 objects applied; all ready: web 2",
            "❯ kubectl scale",
            "● web: 2 → 3 pods, ready after",
            "❯ kubectl set image",
            "● web: rolled out (a/web:2); 3 pods replaced",
            "❯ kubectl scale",
            "○ web: 3 → 1 pod",
        ],
    );
    let verbose = run_web("outcomes", ("", fields), &["--lang", "en", "-v"]);
    assert_has(&verbose, &["ready endpoints of service web 2 → 3", "Pulling"]);
}

#[test]
fn pods_of_a_job_are_told_by_their_end() {
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {completions: 3, template: \
               {spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: [sleep, '9']}]}}}}";
    let fields = format!(r#"until: "2m", steps: [(at: "30s", do: apply(inline("{job}")))]"#);
    assert_entries(
        &web_timeline("job", "", &fields)[1..],
        &["❯ kubectl apply", "○ j: 3 pods ended: Succeeded", "○ job/j: Completed"],
    );
}

#[test]
fn change_that_stalls_is_told_without_an_outcome() {
    let fields = r#"until: "3m", steps: [
        (at: "30s", do: crash(scheduler(1))), (at: "40s", do: scale("deployment/web", 3)),
    ]"#;
    let entries = web_timeline("stalled", "", fields);
    assert_entries(&entries[2..], &["❯ kubectl scale", "▲ web: 1 new pod is not ready"]);
}

#[test]
fn probe_failures_are_told_only_if_they_outlast_the_start() {
    let probe = "readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}";
    let starting_in =
        |time: &str| format!(r#"until: "3m", cluster: (images: {{"a/web": (ready: "{time}")}})"#);
    let verbose = run_web("probes", (probe, &starting_in("20s")), &["--lang", "en", "-v"]);
    assert_has(&verbose, &["Readiness probe failed"]);
    assert_entries(
        &web_timeline("probes", probe, &starting_in("20s")),
        &["❯ 2 objects applied; all ready"],
    );
    assert_entries(
        &web_timeline("probes", probe, &starting_in("2m")),
        &[
            "❯ 2 objects applied; not ready: web 0/2",
            "▲ web: Readiness probe failed",
            "● web: 2 pods ready after",
        ],
    );
}

#[test]
fn failed_verdict_begins_with_its_diagnosis_and_has_no_english_in_turkish() {
    let container = r#"resources: {requests: {cpu: "64"}}"#;
    let story = run_web(
        "failed",
        (container, r#"until: "1m", expect: [settles(that: ready("deployment/web"))]"#),
        &[],
    );
    let mut verdict = story.lines().skip_while(|line| !line.starts_with("Sonuç"));
    assert!(verdict.nth(1).unwrap().starts_with("Tanı"), "{story}");
    assert_has(&story, &["düğümde cpu yetmiyor", "deployment/web hazır olmalı ve öyle kalmalı"]);
    assert!(!story.contains("Insufficient") && !story.contains("available"), "{story}");
}

#[test]
fn load_step_is_told_with_its_rates_and_note() {
    let fields = r#"until: "1m", traffic: [(name: "a", service: "web", rate: constant(1), start: "30s")],
        steps: [(at: "40s", do: load_change("a", constant(4)), note: "Rush")]"#;
    assert_entries(
        &web_timeline("load", "", fields)[1..],
        &["❯ the load rises (requests/s): a 1 → 4 Rush"],
    );
}

#[test]
fn negated_expectations_are_sentences() {
    let fields = r#"until: "20s", expect: [
        never(that: cordoned("n1"), until: "10s"),
        never(that: all([cordoned("n1"), not(exists("service/web"))])),
        eventually(that: ready("deployment/web", 1), from: "5s", within: "10s"),
    ]"#;
    assert_has(
        &run_web("sentences", ("", fields), &["--lang", "en", "-v"]),
        &[
            "node n1 must not be cordoned at any time in the first 10 s",
            "at all times, node n1 must not be cordoned or service/web must exist",
            "at some point between 5 s and 15 s, deployment/web must have at least 1 ready replica (",
        ],
    );
}

#[test]
fn long_notes_are_wrapped_but_their_commands_and_lists_are_not() {
    let (full, command) = ("word ".repeat(18), format!("prova run {}", "a.yaml ".repeat(15)));
    let fields = format!(r#"until: "10s", notes: "{full}\nend\n* item\nTry this: {command}""#);
    let story = run_web("notes", ("", &fields), &[]);
    let notes: Vec<&str> = story.lines().skip(1).take(4).map(str::trim).collect();
    assert_eq!(notes, [&format!("{full}end"), "* item", "Try this:", command.trim()]);
}

#[test]
fn taint_that_only_some_failed_nodes_get_names_them() {
    let crash = |node: &str| format!(r#"(at: "1m", do: crash(node("{node}")))"#);
    let fields = format!(r#"until: "4m", steps: [{}]"#, ["n1", "n2", "n3"].map(crash).join(", "));
    let entries = web_timeline("all-workers", "", &fields).join("\n");
    assert_has(&entries, &["unreachable:NoExecute (n", "unreachable:NoSchedule"]);
    assert!(!entries.contains("NoSchedule (n"), "{entries}");
}

#[test]
fn memory_pressure_is_told_when_it_begins_and_does_not_end_with_a_crash() {
    let leak = r#"cluster: (nodes: [(name: "n", count: 1, memory: "2Gi")]),
        steps: [(at: "30s", do: memory_leak(of: "deployment/web", by: "1980Mi", over: "300s", pods: 1)), STEP]"#;
    let told = |name: &str, step: &str, until: &str| {
        let fields = format!(r#"until: "{until}", {}"#, leak.replace("STEP", step));
        let entries = web_timeline(name, "", &fields);
        let is_condition =
            |entry: &String| entry.contains("node n1") && entry.contains("MemoryPressure");
        entries.into_iter().filter(is_condition).collect::<Vec<_>>()
    };
    assert_eq!(told("pressure-ends", "", "15m").len(), 2);
    assert_eq!(told("pressure-crash", r#"(at: "400s", do: crash(node("n1")))"#, "8m").len(), 1);
}

#[test]
fn note_stands_under_its_own_step_among_those_of_an_instant() {
    let fields = r#"until: "2m", cluster: (nodes: [(name: "n", count: 3)]), steps: [
        (at: "60s", do: cordon("n1"), note: "Of the cordon"),
        (at: "60s", do: crash(proxy("n2"))),
        (at: "60s", do: crash(scheduler(1)), note: "Of the scheduler"),
    ]"#;
    let entries = web_timeline("notes", "", fields);
    for (note, step) in [("Of the cordon", "kubectl cordon n1"), ("Of the scheduler", "scheduler")]
    {
        let entry = entries.iter().find_map(|entry| entry.strip_suffix(note));
        assert!(entry.is_some_and(|entry| entry.contains(step)), "{entries:#?}");
    }
}

#[test]
fn change_that_resumes_after_an_unexplained_stall_is_told_without_a_length() {
    let fields = r#"until: "5m", steps: [
        (at: "30s", do: apply(inline("{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: 2}}}"))),
        (at: "40s", do: scale("deployment/web", 3)), (at: "150s", do: delete("resourcequota/q")),
    ]"#;
    let entries = web_timeline("resumed", "", fields).join("\n");
    assert!(entries.contains("web: 2 → 3 pods, all ready"), "{entries}");
}

#[test]
fn stalled_change_keeps_its_length_if_its_waits_account_for_it() {
    let fields = r#"until: "5m", steps: [(at: "40s", do: scale("deployment/web", 3))], cluster: (
        nodes: [(name: "n", count: 2, cpu: "2"), (name: "spare", cpu: "2", autoscale: (min: 0, max: 1, boot: "90s"))],
        addons: [cluster_autoscaler],
    )"#;
    let entries =
        web_timeline("new-node", "resources: {requests: {cpu: 1200m}}", fields).join("\n");
    assert!(entries.contains("web: 2 → 3 pods, ready after 1"), "{entries}");

    let fields = r#"until: "5m", steps: [
        (at: "30s", do: crash(scheduler(1), for: "150s")), (at: "40s", do: scale("deployment/web", 3)),
    ]"#;
    let entries = web_timeline("no-scheduler", "", fields).join("\n");
    assert!(entries.contains("web: 2 → 3 pods, ready after 1"), "{entries}");
}

#[test]
fn warning_that_ended_before_the_rate_limit_keeps_its_end() {
    // The autoscaler has no metrics while the image is pulled. Its later warnings, about the missing CPU
    // request, reach the rate limit of Events.
    let fields = r#"until: "6m", cluster: (addons: [metrics_server], images: {"a/web": (pull: "40s")}),
        steps: [(at: "5s", do: apply(inline("{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web},
            spec: {maxReplicas: 4, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}")))]"#;
    let entries = web_timeline("ended-warning", "", fields).join("\n");
    assert_has(&entries, &["from resource metrics API (3 times)", "times from then on)"]);
}

#[test]
fn warning_whose_events_are_rate_limited_has_no_end() {
    let run = |name: &str, lasting: &str| {
        let probe = "readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 5, failureThreshold: 99}";
        let fields = format!(
            r#"until: "6m", steps: [(at: "60s", do: not_ready("deployment/web", for: "{lasting}"))]"#
        );
        let output = run_web(name, (probe, &fields), &["--lang", "en"]);
        let warning = output.lines().find(|line| line.contains("probe failed")).expect(&output);
        (warning.contains('–'), timeline(&output).join("\n").contains("at least"))
    };
    assert_eq!(run("short-failure", "30s"), (true, false));
    assert_eq!(run("long-failure", "280s"), (false, true));
}

#[test]
fn number_in_an_expectation_is_not_told_as_the_number_of_pods() {
    let fields =
        r#"until: "1m", expect: [eventually(that: ready("deployment/web", 4), within: "40s")]"#;
    assert_has(&run_web("expected-count", ("", fields), &["--lang", "en"]), &["seen: 2 ready (at"]);
}

#[test]
fn rounds_without_a_winner_cover_the_terms_of_an_isolated_member() {
    let scenario = r#"(title: "t", until: "5m",
        cluster: (control_planes: 0, etcd: 3, nodes: [],
            settings: {"heartbeat-interval": "3000", "election-timeout": "15000", "pre-vote": "false"}),
        steps: [
            (at: "45s", do: etcdctl("move-leader 1"), note: "[may miss]"),
            (at: "1m", do: partition([etcd(3)], [etcd(1), etcd(2)], for: "90s")),
            (at: "70s", do: etcdctl("put a 1 --endpoints=etcd-1")),
        ])"#;
    let dir = dir_with_file("story-lost-rounds", "a.ron", scenario);
    let terms = |text: &str, pattern: &str| -> Vec<u64> {
        let pattern = regex_lite::Regex::new(pattern).unwrap();
        pattern.captures_iter(text).map(|found| found[1].parse().unwrap()).collect()
    };
    for seed in ["1", "2", "3", "4", "5", "6"] {
        let run = |options: &[&str]| {
            let args = [&["run", "a.ron", "--lang", "en", "--seed", seed], options].concat();
            stdout_text(&prova(&args, &dir)).split_whitespace().collect::<Vec<_>>().join(" ")
        };
        let (story, events) = (run(&[]), run(&["-v"]));
        let won = terms(&events, r"elected leader of etcd \(term (\d+)");
        let campaigns = terms(&events, r"became a candidate \(term (\d+)").into_iter();
        let lost = campaigns.filter(|term| !won.contains(term)).max();
        let told = terms(&story, r"without a majority \(term (?:\d+–)?(\d+)").into_iter().max();
        assert!(lost.is_some() && told >= lost, "seed {seed}: {lost:?}\n{story}");
    }
}

#[test]
fn eviction_by_a_taint_that_no_pod_tolerates_is_not_told_as_an_expired_toleration() {
    let source =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/node-failure.ron"));
    let taint = r#"steps: [(at: "130s", do: taint("n2", "node.kubernetes.io/out-of-service", effect: NoExecute)),"#;
    let manifests = concat!("\"", env!("CARGO_MANIFEST_DIR"), "/scenarios/manifests/");
    let scenario = source.unwrap().replace("steps: [", taint).replace("\"manifests/", manifests);
    let dir = dir_with_file("story-own-taint", "a.ron", &scenario);
    let output = stdout_text(&prova(&["run", "a.ron", "--until", "200s", "--lang", "tr"], &dir));
    let entries = output.lines().skip_while(|line| !line.contains("out-of-service"));
    let entries: Vec<&str> = entries.take_while(|line| !line.is_empty()).collect();
    let entries = entries.join("\n").to_lowercase();
    assert!(entries.contains("tahliye") && !entries.contains("tolerans"), "{output}");
}
