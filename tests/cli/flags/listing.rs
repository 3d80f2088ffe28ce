//! `prova settings`, and its page in the manual.

use serde_json::Value;

use super::{changes, load};
use crate::{code, folder, out, prova};

const MANUAL: &str = include_str!("../../../book/manual/settings.md");

fn listed(words: &[&str]) -> String {
    let output = prova(words, &folder("flags"));
    assert_eq!(code(&output), 0, "{words:?}");
    out(&output)
}

fn catalog() -> Value {
    serde_json::from_str(&listed(&["settings", "--json"])).unwrap()
}

fn full_name(entry: &Value) -> String {
    format!("{}.{}", entry["component"].as_str().unwrap(), entry["name"].as_str().unwrap())
}

#[test]
fn every_setting_is_listed_with_its_source_and_a_default_that_changes_nothing() {
    let catalog = catalog();
    assert_eq!(catalog["schema"], "prova.settings/1");
    let settings = catalog["settings"].as_array().unwrap();
    assert_eq!(settings.len(), prova::scenario::settings::all().len());
    assert!(settings.iter().all(|one| !one["source"].as_str().unwrap().is_empty()));
    let options: Vec<String> = settings
        .iter()
        .filter(|one| {
            !["ipvs.minSyncPeriod", "nftables.minSyncPeriod"]
                .contains(&one["name"].as_str().unwrap())
        })
        .map(|one| format!("{}={}", full_name(one), one["default"].as_str().unwrap()))
        .collect();
    assert_eq!(changes(&options.iter().map(String::as_str).collect::<Vec<_>>()), "");
}

#[test]
fn the_listing_tells_real_names_from_provas_own() {
    let catalog = catalog();
    for (name, kind) in [
        ("etcd.pre-vote", "flag"),
        ("etcd.check-quorum", "prova"),
        ("kubelet.maxPods", "field"),
        ("kubelet.plegRelistPeriod", "prova"),
        ("kube-apiserver.HPAScaleToZero", "feature-gate"),
        ("kube-apiserver.apiserver-read-cost", "prova"),
    ] {
        let found =
            catalog["settings"].as_array().unwrap().iter().find(|one| full_name(one) == name);
        assert_eq!(found.unwrap()["kind"], kind, "{name}");
    }
}

#[test]
fn every_name_that_is_listed_as_not_simulated_is_refused_as_such() {
    let catalog = catalog();
    let others = catalog["not_simulated"].as_array().unwrap().iter();
    let names: Vec<String> = others.map(|one| full_name(one).replace("Kubernetes.", "")).collect();
    assert!(names.len() > 900, "{}", names.len());
    let options: Vec<String> = names.iter().map(|name| format!("{name}=1")).collect();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();
    // One load reports only so many findings of one code.
    let found: Vec<String> = options.chunks(500).flat_map(|some| load("", some).1).collect();
    assert_eq!(found.len(), names.len());
    assert_eq!(found.iter().find(|line| !line.starts_with("P0457")), None);
}

#[test]
fn the_listing_speaks_turkish_and_suggests_a_name() {
    let turkish = listed(&["ayarlar", "etcd.check"]);
    assert!(turkish.contains("ÖNTANIMLI") && turkish.contains("Prova'ya özgü  etcd:"), "{turkish}");
    let typo = listed(&["settings", "electoin-timeout", "--lang", "en"]);
    assert!(typo.starts_with("No setting has") && typo.contains("election-timeout"), "{typo}");
}

#[test]
fn the_manual_shows_what_the_program_prints() {
    let (_, example) = MANUAL.split_once("$ prova ").unwrap();
    let (command, rest) = example.split_once('\n').unwrap();
    let (shown, _) = rest.split_once("```").unwrap();
    assert_eq!(listed(&command.split(' ').collect::<Vec<_>>()), shown);
}

#[test]
fn the_tables_of_the_manual_hold() {
    // From there on the tables give defaults and the names of bugs.
    let (spellings, _) = MANUAL.split_once("## Raft and its bugs").unwrap();
    let rows = spellings.lines().filter(|line| line.starts_with("| `"));
    let rows: Vec<Vec<&str>> =
        rows.map(|row| row.split('`').skip(1).step_by(2).collect()).collect();
    assert!(rows.len() > 12);
    for row in rows {
        if row[1].starts_with("P04") {
            let (_, found) = load("", &row[..1]);
            assert!(found.len() == 1 && found[0].starts_with(row[1]), "{row:?}: {found:?}");
        } else {
            assert_ne!(changes(&row[..1]), "", "{row:?}");
            assert_eq!(changes(&row[..1]), changes(&row[1..]));
        }
    }
}
