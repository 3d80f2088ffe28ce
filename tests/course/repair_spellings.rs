//! Tests that other correct ways to write a repair work too.

use prova_course::embedded_assets;
use serde_json::Value;

use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn a_reference_grant_passes_as_v1beta1_and_earlier_work_is_not_called_changed() {
    let (dir, id) = (test_dir("spellings-grant"), "21-x-gateway");
    let script = embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.sh"));
    let script = script.unwrap().replace("k8s.io/v1\n", "k8s.io/v1beta1\n");
    assert!(script.contains("v1beta1"));
    write_file(&dir, &format!("alistirmalar/{id}/journal.txt"), &script);
    write_file(&dir, &format!("alistirmalar/{id}/revision.txt"), "9021b6bf623e09ad\n");
    let printed = run_prova("learn 21-x --once --json --review=false", &[], &dir).1;
    let report: Value = serde_json::from_str(&printed).expect(&printed);
    let grade = &report["exercises"][0];
    assert!(grade["result"] == "passed" && grade["changed"] == false, "{grade}");
}

#[test]
fn a_server_side_apply_that_changed_the_object_succeeds_with_a_warning() {
    let dir = test_dir("spellings-apply");
    let script = "kubectl create configmap menu --from-literal=soup=lentil --save-config\n\
        kubectl get configmap menu -o yaml | sed 's/soup: lentil/soup: tomato/' \
        | kubectl apply --server-side --force-conflicts -f -\n\
        echo \"exit $? $(kubectl get configmap menu -o jsonpath={.data.soup})\"\n";
    write_file(&dir, "script", script);
    let mut command = crate::program::command();
    command.arg("shell").current_dir(&dir).stdin(std::fs::File::open(dir.join("script")).unwrap());
    let output = command.output().unwrap();
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(
        printed.contains("exit 0 tomato") && printed.contains("failed to re-apply"),
        "{printed}"
    );
}
