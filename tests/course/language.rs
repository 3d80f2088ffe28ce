//! Every keyword of the scenario language is used by a scenario, and the template loads without diagnostics.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use prova_cluster::{Configs, KubernetesVersion};
use prova_course::learner_progress::{ExerciseState, parse};
use prova_runner::build_cluster_spec;
use prova_scenario::diagnostic::Severity;
use prova_scenario::expect::EXPECTATIONS;
use prova_scenario::settings::{self, SettingLookupError};
use prova_scenario::source::InMemorySources;
use prova_scenario::steps::Action;
use prova_scenario::{self as scenario, Overrides, template};
use prova_ui_texts::Lang;

/// The text of every scenario that is meant to run.
fn read_all_scenarios() -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios");
    let files =
        [folder.join("raft"), folder].into_iter().flat_map(|dir| fs::read_dir(dir).unwrap());
    let files = files.map(|entry| entry.unwrap().path());
    let files = files.filter(|path| path.extension().is_some_and(|ending| ending == "ron"));
    files.map(|path| fs::read_to_string(path).unwrap()).collect()
}

#[test]
fn every_keyword_is_used_by_a_scenario() {
    let text = read_all_scenarios();
    let words = Action::WORDS.iter().chain(EXPECTATIONS);
    let unused: Vec<_> = words.filter(|word| !text.contains(&format!("{word}("))).collect();
    assert!(unused.is_empty(), "no scenario uses {unused:?}");
}

#[test]
fn template_loads_without_diagnostics() {
    for lang in [Lang::Tr, Lang::En] {
        let sources = InMemorySources::new().with("t.ron", template(lang));
        let loaded = scenario::load(&["t.ron"], &Overrides::default(), &sources);
        assert_eq!(loaded.diagnostics, []);
        let plan = loaded.value.unwrap();
        assert_eq!((plan.objects.len(), plan.steps.len(), plan.cluster.nodes.len()), (2, 2, 3));
        assert_eq!(plan.clients_inside().count(), 1, "its Service is closed to the outside");
        assert_eq!(plan.cluster.kubernetes, KubernetesVersion::NEWEST);
    }
}

#[test]
fn scenario_can_select_an_older_kubernetes_version() {
    let flag = "kube-controller-manager.MaxUnavailableStatefulSet";
    let load = |cluster: &str| {
        let text = format!("(title: \"t\", cluster: ({cluster}))");
        scenario::load(
            &["t.ron"],
            &Overrides::default(),
            &InMemorySources::new().with("t.ron", &text),
        )
        .value
    };
    let value = |cluster: &str| load(cluster).unwrap().cluster.settings.get(flag).cloned();
    assert_eq!(value(""), None);
    assert_eq!(value("kubernetes: \"1.33\"").as_deref(), Some("false"));
    let changed = "kubernetes: \"1.33\", settings: {\"MaxUnavailableStatefulSet\": true}";
    assert_eq!(value(changed).as_deref(), Some("true"));
    let cluster = build_cluster_spec(&load("kubernetes: \"1.33\"").unwrap());
    let configs = Configs::of(&cluster).unwrap();
    assert!(!configs.controllers.max_unavailable_stateful_set);
    assert_eq!(cluster.kubernetes.to_string(), "1.33");
}

/// Reads a sample file in the format of version 0.1.0.
fn read_sample(name: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/samples");
    fs::read_to_string(folder.join(name)).unwrap()
}

#[test]
fn a_scenario_of_an_older_version_is_read() {
    let text = read_sample("scenario-0.1.0.ron");
    let sources = InMemorySources::new().with("old.ron", &text);
    let loaded = scenario::load(&["old.ron"], &Overrides::default(), &sources);
    let errors = loaded.diagnostics.iter().filter(|found| found.severity == Severity::Error);
    assert_eq!(errors.map(|found| found.message(Lang::En)).collect::<Vec<_>>(), [""; 0]);
    let plan = loaded.value.unwrap();
    assert_eq!((plan.steps.len(), plan.expect.len(), plan.objects.len()), (31, 10, 5));
    let words: BTreeSet<&str> = plan.steps.iter().map(|step| step.action.value.word()).collect();
    assert_eq!(words.len(), 27, "every step that there was");
}

#[test]
fn old_settings_are_accepted_or_suggest_replacements() {
    for name in read_sample("settings-0.1.0.txt").lines() {
        let lost = matches!(settings::find(name), Err(SettingLookupError::Unknown(near)) if near.is_empty());
        assert!(!lost, "{name}");
    }
}

#[test]
fn old_progress_file_loads_completely() {
    let text = read_sample("progress-0.1.0.ron");
    let progress = parse("ilerleme.ron", &text).value.unwrap();
    let serialized = progress.to_text();
    assert!(text.lines().all(|line| serialized.contains(line)), "{serialized}");
    let states: Vec<ExerciseState> =
        progress.exercises.values().map(|record| record.state).collect();
    assert_eq!(
        states,
        [ExerciseState::Done, ExerciseState::New, ExerciseState::Tried, ExerciseState::Skipped]
    );
}

#[test]
fn command_line_overrides_are_applied_and_validated() {
    let sources = InMemorySources::new().with("t.ron", template(Lang::Tr));
    let overrides = Overrides {
        seed: Some(7),
        until: Some("2h".to_owned()),
        nodes: Some(5),
        settings: vec!["kube-scheduler.kube-api-qps=80".to_owned()],
        ..Overrides::default()
    };
    let plan = scenario::load(&["t.ron"], &overrides, &sources).value.unwrap();
    assert_eq!((plan.seed, plan.cluster.nodes.len(), plan.until.as_secs()), (7, 5, 7200));
    let qps = plan.cluster.settings.get("kube-scheduler.kube-api-qps");
    assert_eq!(qps.map(String::as_str), Some("80"));
    let overrides = Overrides {
        until: Some("iki saat".to_owned()),
        settings: vec!["renk=mavi".to_owned(), "kube-scheduler.kube-api-qps".to_owned()],
        ..Overrides::default()
    };
    let loaded = scenario::load(&["t.ron"], &overrides, &sources);
    let codes: Vec<&str> = loaded.diagnostics.iter().map(|found| found.code.code).collect();
    assert_eq!(codes, ["P0170", "P0451", "P0452"]);
}

#[test]
fn manifest_without_a_scenario_gets_default_expectations() {
    let manifest =
        template(Lang::Tr).split("inline(r#\"").nth(1).unwrap().split("\"#").next().unwrap();
    let sources = InMemorySources::new().with("web.yaml", manifest);
    let overrides = Overrides { nodes: Some(4), ..Overrides::default() };
    let plan = scenario::load(&["web.yaml"], &overrides, &sources).value.unwrap();
    let words: Vec<&str> = plan.expect.iter().map(|expectation| expectation.value.word()).collect();
    assert_eq!(words, ["settles", "settles"]);
    assert_eq!(plan.cluster.nodes.iter().map(|node| node.name.as_str()).next_back(), Some("n4"));
}

fn collect_text_files(folder: &Path, found: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            collect_text_files(&path, found);
        } else if let Ok(text) = fs::read_to_string(&path) {
            found.push((path.display().to_string().replace('\\', "/"), text));
        }
    }
}

/// Turkish texts must use the glossary's terms, and must attach suffixes to common nouns without an
/// apostrophe (`podun`). `Pod'un` is used for the resource kind, as in a heading.
#[test]
fn turkish_texts_follow_the_glossary_and_suffix_rules() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut files = Vec::new();
    for folder in ["book/src", "book/quizzes", "scenarios"] {
        collect_text_files(&root.join(folder), &mut files);
    }
    // The file that checks the wording of diagnostics lists the forbidden words itself.
    for folder in ["src/localization/simulation_texts", "src/localization/ui_texts"] {
        collect_text_files(&root.join(folder), &mut files);
    }
    files.retain(|(name, _)| !name.ends_with("simulation_texts/diagnostics/mod.rs"));
    // Exclude the English quizzes.
    files.retain(|(name, _)| !name.contains("/en/"));
    assert!(files.len() > 100, "{}", files.len());
    let banned = ["konteynır", "replika", "deploy et", "schedule et", "simülasyon", "mevcut durum"];
    // Misleading or unidiomatic phrases.
    let odd = [
        "saydırır",
        "sık yapılan bir yanılgı",
        "kayıplar yineliyor",
        "istek yit",
        "liderliği yitir",
        "uyan bir şey yok",
        "düzlemiyle bağı ",
        "henüz gelinmedi",
        "kendi kümen ",
    ];
    for (name, text) in &files {
        // A heading from the course notes is quoted verbatim.
        let text = text.to_lowercase().replace("log replikasyonu", "");
        for word in banned.iter().chain(&odd) {
            assert!(!text.contains(word), "{name}: {word}");
        }
    }
    for (name, text) in &files {
        for (line, text) in text.lines().enumerate() {
            let suffix = text
                .split("pod'")
                .skip(1)
                .find(|rest| rest.starts_with(char::is_alphabetic) && !rest.starts_with("s "));
            assert!(suffix.is_none(), "{name}:{}: {text}", line + 1);
        }
    }
}
