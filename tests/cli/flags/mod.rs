//! Tests of settings: the listing, unsupported upstream names and upstream value syntax.

use prova_cluster::Configs;
use prova_kernel::Span;
use prova_runner::build_cluster_spec;
use prova_scenario::diagnostic::Severity;
use prova_scenario::insert_source_entry::with_setting;
use prova_scenario::source::InMemorySources;
use prova_scenario::{self as scenario, Overrides, Plan};
use prova_ui_texts::Lang;

mod effects;
mod listing;
mod refusals;
mod spellings;

/// Loads a plan with the given file and command-line settings. Also returns one line per diagnostic.
fn load_plan_with_settings(in_file: &str, options: &[&str]) -> (Option<Plan>, Vec<String>) {
    let text = format!("(title: \"t\", cluster: (settings: {{{in_file}}}))");
    let settings = options.iter().map(|option| (*option).to_owned()).collect();
    let overrides = Overrides { settings, ..Overrides::default() };
    let loaded =
        scenario::load(&["t.ron"], &overrides, &InMemorySources::new().with("t.ron", &text));
    let diagnostics =
        loaded.diagnostics.iter().filter(|diagnostic| diagnostic.severity != Severity::Note);
    let diagnostics = diagnostics.map(|diagnostic| {
        format!(
            "{} {} {:?}",
            diagnostic.code.code,
            diagnostic.message(Lang::En),
            diagnostic.suggestions
        )
    });
    let diagnostics = diagnostics.collect();
    (loaded.value, diagnostics)
}

/// Formats `name=value` options as setting entries for a scenario file.
fn format_setting_entries(options: &[&str]) -> String {
    let pairs = options.iter().map(|option| option.split_once('=').unwrap());
    pairs.map(|(name, value)| format!("{name:?}: {value:?},")).collect()
}

fn load_configs(in_file: &str, options: &[&str]) -> Configs {
    let (plan, diagnostics) = load_plan_with_settings(in_file, options);
    assert_eq!(diagnostics, [""; 0], "{in_file} {options:?}");
    Configs::of(&build_cluster_spec(&plan.unwrap())).unwrap()
}

/// The settings that these options change. Asserts that a scenario file gives the same result.
fn changed_settings(options: &[&str]) -> String {
    let [set, from_file] =
        [load_configs("", options), load_configs(&format_setting_entries(options), &[])]
            .map(|configs| prova_cluster::settings(&configs));
    assert_eq!(set, from_file, "{options:?}");
    let defaults = prova_cluster::settings(&Configs::default());
    let changed = set.iter().filter(|setting| !defaults.contains(setting));
    let changed = changed.map(|(component, flag, _, value)| format!("{component}.{flag}={value}"));
    changed.collect::<Vec<_>>().join(" ")
}

#[test]
fn command_line_overrides_the_file_for_any_alias() {
    let pods = load_configs(r#""maxPods": 7"#, &["kubelet.max-pods=9"]).kubelet.max_pods;
    assert_eq!(pods, 9);
    let list = r#""eviction-hard": "memory.available<1Gi,nodefs.available<20%""#;
    let kubelet = load_configs(list, &["evictionHard.nodefs.available=30%"]).kubelet;
    assert_eq!((kubelet.eviction_hard_memory, kubelet.eviction_hard_nodefs), (1 << 30, 30));
    let fixed = load_configs(r#""podInitialBackoffSeconds": 20"#, &["podMaxBackoffSeconds=30"]);
    assert_eq!(fixed.scheduler.pod_max_backoff_seconds, 30);
}

#[test]
fn boolean_flag_without_a_value_is_true() {
    assert!(load_configs(r#""pre-vote": false"#, &["--pre-vote"]).etcd.pre_vote);
}

#[test]
fn list_setting_is_saved_as_individual_settings() {
    let text = with_setting("(title: \"t\")", "system-reserved", "cpu=1,memory=1Gi").unwrap();
    let loaded = scenario::load(
        &["t.ron"],
        &Overrides::default(),
        &InMemorySources::new().with("t.ron", &text),
    );
    let kubelet = Configs::of(&build_cluster_spec(&loaded.value.unwrap())).unwrap().kubelet;
    assert_eq!((kubelet.reserved_cpu_milli, kubelet.reserved_memory), (1000, 1 << 30));
}

#[test]
fn unqualified_leader_elect_applies_to_the_controller_manager() {
    assert_eq!(
        changed_settings(&["leader-elect=false"]),
        "kube-controller-manager.leader-elect=false"
    );
    let mut configs = Configs::default();
    assert_eq!(configs.set("leader-elect", "false"), Ok(()));
    assert!(!configs.controllers.leader_elect);
    assert_eq!(configs.scheduler.leader_elect_lease_duration, Span::secs(15));
}
