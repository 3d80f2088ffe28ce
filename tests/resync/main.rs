//! Tests that the controllers and the scheduler miss no change, although they skip syncs to save time.

#[path = "../common/allocator.rs"]
mod allocator;
mod scripts;
#[path = "../side_by_side/mod.rs"]
mod side_by_side;
#[path = "../common/size.rs"]
pub mod size;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use prova_api::Kind;
use prova_kernel::{SimTime, Span};
use prova_runner::{Run, RunOptions, UserAction};
use prova_scenario::source::ReadError;
use prova_scenario::{Overrides, Plan, load};
use serde_json::Value;

/// A cluster has settled when nothing changes for longer than the longest retry delay, 1000 s.
const QUIET_PERIOD: Span = Span::secs(1_020);

/// The values of all objects, by kind, key and path.
type Fields = BTreeMap<String, Value>;

fn load_plan(text: &str) -> Arc<Plan> {
    let source = |_: &str| Ok::<_, ReadError>(text.to_owned());
    let loaded = load(&["resync.ron"], &Overrides::default(), &source);
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{text}\n{:?}", loaded.diagnostics)))
}

fn start(text: &str) -> Run {
    let mut run = Run::new(load_plan(text), RunOptions::default()).expect("a checked plan");
    run.skip_causes();
    run
}

fn flatten(path: String, value: &Value, fields: &mut Fields) {
    if let Some(members) = value.as_object() {
        // These fields say where a container is in its crash loop, which depends on the time.
        let restart_fields = ["restartCount", "state", "lastState", "started", "containerID"];
        let has_restarted = members.get("restartCount").is_some_and(|count| count != 0);
        for (name, member) in members {
            let is_time =
                name.ends_with("Time") || name == "timeAdded" || name == "resourceVersion";
            if !(is_time || has_restarted && restart_fields.contains(&name.as_str())) {
                flatten(format!("{path}.{name}"), member, fields);
            }
        }
    } else if let Some(items) = value.as_array() {
        for (index, item) in items.iter().enumerate() {
            flatten(format!("{path}.{index}"), item, fields);
        }
    } else {
        fields.insert(path, value.clone());
    }
}

/// Generated names are compared too, because twins share all that was created before the restart.
fn stored_fields(run: &Run) -> Fields {
    let mut fields = Fields::new();
    for kind in Kind::ALL.into_iter().filter(|kind| !matches!(kind, Kind::Lease | Kind::Event)) {
        for object in run.sim().world().stored(kind) {
            flatten(format!("{kind} {} ", object.key()), &object.to_json(), &mut fields);
        }
    }
    fields
}

fn compare(left: &Fields, right: &Fields) -> Result<(), String> {
    let paths = left.keys().chain(right.keys());
    let paths: BTreeSet<_> = paths.filter(|path| left.get(*path) != right.get(*path)).collect();
    let describe =
        |path: &&String| format!("  {path}: {:?}, {:?}", left.get(*path), right.get(*path));
    let lines: Vec<String> = paths.iter().map(describe).collect();
    if lines.is_empty() { Ok(()) } else { Err(lines.join("\n")) }
}

fn settle(run: &mut Run, mut before: Fields) -> Result<Fields, String> {
    loop {
        run.play_until(run.now() + QUIET_PERIOD);
        let after = stored_fields(run);
        match compare(&before, &after) {
            Ok(()) => return Ok(after),
            Err(changes) if run.now() > SimTime::from_secs(3 * 3_600) => {
                return Err(format!("the cluster does not settle\n{changes}"));
            }
            Err(_) => before = after,
        }
    }
}

fn compare_twins(text: &str) -> Result<(), String> {
    let mut run = start(text);
    let settled = settle(&mut run, Fields::new())?;
    let mut twin = run.clone();
    for process in ["controller_manager", "scheduler"] {
        let words = format!(r#"crash({process}(1), for: "2s")"#);
        let plan = load_plan(&scripts::scenario("", &[(1, words.clone())]));
        let action = UserAction::new(plan.steps[0].action.value.clone(), words);
        twin.act_at(twin.now() + Span::secs(1), action);
    }
    compare(&settle(&mut run, settled.clone())?, &settle(&mut twin, settled)?)
        .map_err(|changes| format!("without and with the restart\n{changes}"))
}

#[test]
fn a_resync_finds_nothing_to_do() {
    let seeds: Vec<u64> = (size::seed()..size::seed() + size::cases(12, 300)).collect();
    let failures = side_by_side::parallel_map(&seeds, |seed| {
        let text = scripts::random_scenario(*seed);
        compare_twins(&text).err().map(|error| format!("PROVA_SEED={seed}: {error}\n{text}"))
    });
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{}\n{} seeds fail", failures.join("\n"), failures.len());
}

/// Settling hides a change that is only handled late, so these cases also state by when it is handled.
#[test]
fn controllers_react_in_time() {
    let mut failures = Vec::new();
    for (title, lines) in scripts::read_sections("regressions.txt") {
        let cluster = lines.iter().find_map(|line| line.strip_prefix("cluster ")).unwrap_or("");
        let timed = lines.iter().filter(|line| !line.starts_with("cluster ")).map(|line| {
            let (seconds, step) = line.split_once("s ").expect(line);
            (seconds.parse::<u64>().expect(line), step.to_owned())
        });
        let (checks, steps): (Vec<_>, Vec<_>) = timed.partition(|(_, step)| step.starts_with("? "));
        assert!(!checks.is_empty(), "{title} checks nothing");
        let mut run = start(&scripts::scenario(cluster, &steps));
        for (seconds, check) in checks {
            run.play_until(SimTime::from_secs(seconds));
            let (pattern, expected) = check[2..].split_once(" = ").expect(&check);
            let pattern = regex_lite::Regex::new(&format!("^{pattern}$")).expect(&check);
            let fields = stored_fields(&run).into_iter().filter(|(path, _)| pattern.is_match(path));
            let mut values: Vec<Value> = fields.map(|(_, value)| value).collect();
            values.sort_by_key(Value::to_string);
            let found = Value::from(values).to_string();
            if found != expected {
                failures.push(format!("{title}: {seconds}s {check}, but found {found}"));
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}
