//! `prova settings`, and its page in the manual.

use serde_json::Value;

use super::{changed_settings, load_plan_with_settings};
use crate::{folder, process_exit_code, prova, stdout_text};

const MANUAL: &str = include_str!("../../../book/manual/settings.md");

fn run_ok(args: &[&str]) -> String {
    let output = prova(args, &folder("flags"));
    assert_eq!(process_exit_code(&output), 0, "{args:?}");
    stdout_text(&output)
}

fn catalog() -> Value {
    serde_json::from_str(&run_ok(&["settings", "--json"])).unwrap()
}

fn full_name(entry: &Value) -> String {
    format!("{}.{}", entry["component"].as_str().unwrap(), entry["name"].as_str().unwrap())
}

#[test]
fn every_setting_is_listed_with_its_source_and_actual_default() {
    let catalog = catalog();
    assert_eq!(catalog["schema"], "prova.settings/1");
    let settings = catalog["settings"].as_array().unwrap();
    assert_eq!(settings.len(), prova_scenario::settings::all().len());
    assert!(settings.iter().all(|setting| !setting["source"].as_str().unwrap().is_empty()));
    let options: Vec<String> = settings
        .iter()
        .filter(|setting| {
            !["ipvs.minSyncPeriod", "nftables.minSyncPeriod"]
                .contains(&setting["name"].as_str().unwrap())
        })
        .map(|setting| format!("{}={}", full_name(setting), setting["default"].as_str().unwrap()))
        .collect();
    assert_eq!(changed_settings(&options.iter().map(String::as_str).collect::<Vec<_>>()), "");
}

#[test]
fn listing_distinguishes_upstream_settings_from_prova_settings() {
    let catalog = catalog();
    for (name, kind) in [
        ("etcd.pre-vote", "flag"),
        ("etcd.check-quorum", "prova"),
        ("kubelet.maxPods", "field"),
        ("kubelet.plegRelistPeriod", "prova"),
        ("kube-apiserver.HPAScaleToZero", "feature-gate"),
        ("kube-apiserver.apiserver-read-cost", "prova"),
    ] {
        let found = catalog["settings"]
            .as_array()
            .unwrap()
            .iter()
            .find(|setting| full_name(setting) == name);
        assert_eq!(found.unwrap()["kind"], kind, "{name}");
    }
}

#[test]
fn settings_listed_as_not_simulated_are_rejected() {
    let catalog = catalog();
    let others = catalog["not_simulated"].as_array().unwrap().iter();
    assert!(others.len() > 900, "{}", others.len());
    let kind = |setting: &&Value| format!("{} {}", setting["component"], setting["kind"]);
    let names: Vec<String> = crate::size::sample_by_kind(others, 3, kind)
        .into_iter()
        .map(|setting| full_name(setting).replace("Kubernetes.", ""))
        .collect();
    let options: Vec<String> = names.iter().map(|name| format!("{name}=1")).collect();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();
    // The number of diagnostics per code is limited in each load.
    let found: Vec<String> =
        options.chunks(500).flat_map(|chunk| load_plan_with_settings("", chunk).1).collect();
    assert_eq!(found.len(), names.len());
    assert_eq!(found.iter().find(|line| !line.starts_with("P0457")), None);
}

#[test]
fn listing_supports_turkish_and_suggests_a_name() {
    let turkish = run_ok(&["ayarlar", "etcd.check"]);
    assert!(turkish.contains("ÖNTANIMLI") && turkish.contains("Prova'ya özgü  etcd:"), "{turkish}");
    let typo = run_ok(&["settings", "electoin-timeout", "--lang", "en"]);
    assert!(typo.starts_with("No setting has") && typo.contains("election-timeout"), "{typo}");
}

#[test]
fn manual_matches_the_settings_output() {
    let (_, example) = MANUAL.split_once("$ prova ").unwrap();
    let (command, rest) = example.split_once('\n').unwrap();
    let (documented, _) = rest.split_once("```").unwrap();
    assert_eq!(run_ok(&command.split(' ').collect::<Vec<_>>()), documented);
}

#[test]
fn settings_tables_in_the_manual_are_correct() {
    // Skip the tables after this heading, which list defaults and bug names.
    let (spellings, _) = MANUAL.split_once("## Raft and its bugs").unwrap();
    let rows = spellings.lines().filter(|line| line.starts_with("| `"));
    let rows: Vec<Vec<&str>> =
        rows.map(|row| row.split('`').skip(1).step_by(2).collect()).collect();
    assert!(rows.len() > 12);
    for row in rows {
        if row[1].starts_with("P04") {
            let (_, found) = load_plan_with_settings("", &row[..1]);
            assert!(found.len() == 1 && found[0].starts_with(row[1]), "{row:?}: {found:?}");
        } else {
            assert_ne!(changed_settings(&row[..1]), "", "{row:?}");
            assert_eq!(changed_settings(&row[..1]), changed_settings(&row[1..]));
        }
    }
}
