//! Tests that the pod names in files saved with release 0.2.0 stay valid.
//!
//! In `0.2.0/stored/names`, `serve` of that release saved each session while kubectl drove it; `written.ron` is
//! an ordinary scenario. `NAME.txt` is what that release prints for [`LIST`] at the end of `NAME.ron`.

use prova_scenario::source_from_arguments::scenario_source;
use prova_scenario::{Overrides, load};

use crate::folder::TestDir;
use crate::stored::load_plan;

const LIST: &str = "get pods,rs,controllerrevisions -o name";
const REQUEST: &str =
    "get pods -l app=web -o jsonpath={.items[*].spec.containers[0].resources.requests.cpu}";

/// Asserts that running the file produces the same pod names as 0.2.0, and different names with `setting`.
#[track_caller]
fn assert_keeps_names(name: &str, setting: &str) -> TestDir {
    let folder = TestDir::from_0_2_0(&format!("names-{name}"));
    let expected = folder.read_file(&format!("names/{name}.txt"));
    assert_eq!(folder.run(&format!("kubectl names/{name}.ron -- {LIST}")).stdout, expected);
    let other = folder.run(&format!("kubectl names/{name}.ron --set {setting} -- {LIST}"));
    assert!(other.code == 0 && other.stdout != expected, "{other:?}");
    folder
}

#[test]
fn session_that_changes_limits_and_rolls_back_keeps_its_names() {
    assert_keeps_names("limits", "legacy-templates=false");
}

#[test]
fn session_that_respells_zero_values_keeps_its_names() {
    assert_keeps_names("zero-values", "legacy-templates=false");
}

#[test]
fn sessions_with_a_test_hook_or_generate_name_keep_their_names() {
    assert_keeps_names("hook", "adapt-charts=true");
    assert_keeps_names("job", "adapt-charts=true");
}

#[test]
fn scenario_gets_legacy_templates_only_if_it_names_a_pod_of_0_2_0() {
    let folder = assert_keeps_names("written", "legacy-templates=false");
    assert!(folder.run("run names/written.ron --lang en").contains("as in Prova 0.2.0"));
    let pod = |options: &str| {
        folder
            .run(&format!("kubectl names/written.ron {options}-- get pods -l app=web -o name"))
            .stdout
    };
    folder.replace(
        "names/written.ron",
        pod("").trim(),
        pod("--set legacy-templates=false ").trim(),
    );
    assert_eq!(folder.run(&format!("kubectl names/written.ron -- {REQUEST}")).stdout, "200m");
}

#[test]
fn new_session_of_a_chart_leaves_out_its_hooks_although_it_names_a_pod() {
    let folder = TestDir::from_0_2_0("names-new-session");
    let (names, overrides) = (["names/hook.yaml"], Overrides::default());
    let plan = load(&names, &overrides, &folder).value.unwrap();
    let text = scenario_source(&names, &overrides, &plan, &folder).unwrap().text;
    let step = r#"(steps: [(at: "30s", do: kubectl("delete pod web-67c59f7b9-t9zl7"))],"#;
    folder.write("saved.ron", &text.replacen('(', step, 1));
    assert_eq!(load_plan(&folder, "saved.ron").objects.len(), 1);
}
