//! Misspells one name in a step of a built-in scenario, for every kind of step, and checks that the run does
//! not pass.
//!
//! `PROVA_SEED` selects other steps and names.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_kernel::{Purpose, Slot, Stream};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::{InMemorySources, Sources as _};
use prova_scenario::steps::Action;
use prova_scenario::{Overrides, load};

use crate::common::{RepositoryFiles, load_builtin_plan, scenario_names};

/// The steps in which a misspelling cannot be detected. Some accept any user, group or etcd key. The built-in
/// scenarios use `duplicate_messages` and `reorder_messages` without naming an etcd member, so there is no
/// name to misspell.
const WITHOUT_NAMES: [&str; 7] = [
    "use_context",
    "renew_certificates",
    "authorization_webhook",
    "etcd_load",
    "election_trial",
    "duplicate_messages",
    "reorder_messages",
];

/// The loader rejects many misspellings. At least this many must pass the loader, or the verdict would not be
/// tested.
const MIN_JUDGED: usize = 8;

/// kubectl commands with a label selector are tested as a separate kind of step, under this name.
/// `WITH_SELECTORS` is a scenario that has such commands.
const SELECTOR: &str = "kubectl -l";
const WITH_SELECTORS: &str = "exercises/05-x-geri-gelen-pod/stage";

/// The names that a step introduces itself, and that therefore cannot be misspelt. Each entry has a step's
/// keyword (empty for any step), and the text after which such names occur.
const FREE_FROM: [(&str, &str); 10] = [
    ("", "inline("),
    ("", ", name:"),
    ("create_token", "audience:"),
    ("encryption_config", "providers:"),
    ("kubectl", "\"create "),
    ("request", "content_type:"),
    ("resize", "{"),
    ("set_image", ","),
    ("taint", "key:"),
    ("write", ","),
];

/// The offsets in a step's source at which inserting a `9` changes a name, a selector's value or a member's number.
fn name_offsets(word: &str, source: &str) -> Vec<usize> {
    if word == "etcdctl" {
        let commands = ["member remove etcd-", "member promote etcd-", "move-leader etcd-"];
        return commands.iter().filter_map(|text| Some(source.find(text)? + text.len())).collect();
    }
    if let Some(flag) = source.find(" -l ") {
        return source[flag..].find('=').map(|at| flag + at + 1).into_iter().collect();
    }
    let free = FREE_FROM.iter().filter(|(step, _)| step.is_empty() || *step == word);
    let source =
        &source[..free.filter_map(|(_, text)| source.find(text)).min().unwrap_or(source.len())];
    let mut offsets: Vec<usize> =
        source.match_indices("etcd(").map(|(at, text)| at + text.len()).collect();
    offsets.extend(source.find("scheduler(").map(|at| at + "scheduler(".len()));
    offsets.extend(source.find("leader(etcd").map(|at| at + "leader(etcd".len()));
    let quotes: Vec<usize> = source.match_indices('"').map(|(at, _)| at).collect();
    for pair in quotes.as_chunks::<2>().0 {
        let literal = &source[pair[0] + 1..pair[1]];
        // What follows `--` runs in a container, and may name a file that it creates.
        let literal = literal.split_once(" -- ").map_or(literal, |(command, _)| command);
        // In a command line, the name is the last word before the flags and assignments.
        let name = literal.split_once('=').and_then(|(before, _)| before.rsplit_once(' '));
        let name = name.map_or(literal, |(words, _)| words).trim_end_matches(['*', '-']);
        if name.starts_with(|first: char| !first.is_ascii_digit()) {
            offsets.push(pair[0] + 1 + name.len());
        }
    }
    offsets
}

/// The names of the scenarios in `raft/` and `bugs/`, the only folders whose scenarios inject faults into
/// etcd members.
fn etcd_scenario_names() -> Vec<String> {
    let mut names = Vec::new();
    for folder in ["raft", "bugs"] {
        let path = format!("{}/scenarios/{folder}", env!("CARGO_MANIFEST_DIR"));
        for entry in std::fs::read_dir(path).expect("a folder of scenarios").flatten() {
            let file = entry.file_name().to_string_lossy().into_owned();
            names.extend(file.strip_suffix(".ron").map(|name| format!("{folder}/{name}")));
        }
    }
    names.sort();
    names
}

#[test]
fn no_scenario_passes_with_a_misspelt_name_in_a_step() {
    let mut places: BTreeMap<&str, Vec<(String, usize)>> = BTreeMap::new();
    for name in
        scenario_names().into_iter().chain(etcd_scenario_names()).chain([WITH_SELECTORS.to_owned()])
    {
        let file = format!("scenarios/{name}.ron");
        let text = RepositoryFiles.read(&file).expect("a scenario");
        for step in &load_builtin_plan(&name).steps {
            let (word, span) = (step.action.value.word(), step.action.span);
            let offsets = name_offsets(word, &text[span.start..span.end]).into_iter();
            let kind = if text[span.start..span.end].contains(" -l ") { SELECTOR } else { word };
            places
                .entry(kind)
                .or_default()
                .extend(offsets.map(|at| (file.clone(), span.start + at)));
        }
    }
    let seed = crate::size::seed();
    let mut rng = Stream::new(seed, Slot(0), Purpose::named("misspell"));
    let (mut unnoticed, mut judged) = (Vec::new(), Vec::new());
    for word in Action::WORDS.iter().chain(&[SELECTOR]).filter(|word| !WITHOUT_NAMES.contains(word))
    {
        let Some(places) = places.get(word).filter(|places| !places.is_empty()) else {
            unnoticed.push(format!("no scenario has a `{word}` with a name"));
            continue;
        };
        let (file, at) = &places[rng.index(places.len())];
        let mut text = RepositoryFiles.read(file).expect("a scenario");
        text.insert(*at, '9');
        let sources =
            |name: &str| if name == file { Ok(text.clone()) } else { RepositoryFiles.read(name) };
        let Some(plan) = load(&[file], &Overrides::default(), &sources).value else { continue };
        judged.push(*word);
        let report = Run::new(Arc::new(plan), RunOptions::default()).expect("a plan").finish();
        // The step itself must be reported, whether or not an expectation happens to fail too.
        let mut spans = report.verdict.untested().filter_map(|found| found.span);
        if report.passed() || !spans.any(|span| (span.start..span.end).contains(at)) {
            unnoticed.push(format!("{file}:{}: {word}", text[..*at].lines().count()));
        }
    }
    assert!(unnoticed.is_empty(), "seed {seed}: {unnoticed:#?}");
    assert!(
        judged.len() >= MIN_JUDGED && judged.contains(&SELECTOR),
        "seed {seed}: only {judged:?} reached a verdict"
    );
}

#[test]
fn guessed_field_for_manifests_suggests_apply() {
    let sources = InMemorySources::new().with("s.ron", r#"(title: "t", manifests: ["a.yaml"])"#);
    let loaded = load(&["s.ron"], &Overrides::default(), &sources);
    let first = loaded.diagnostics.first().expect("an error");
    assert_eq!(first.suggestions, ["apply"]);
}
