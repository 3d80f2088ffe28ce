//! Tests that cluster dumps load in each of the file layouts that common tools produce.

use serde_json::{Value, json};

use super::dumps::{CANARY, three_zone_cluster};
use super::{dir_with_dump, run_in_english};
use crate::{process_exit_code, stderr_text, stdout_text};

const KINDS: [&str; 5] = ["Node", "Deployment", "ReplicaSet", "Pod", "Service"];

/// The objects of one kind, without the `kind` field, as the API server lists them.
fn typed_list(kind: &str) -> Value {
    let dump: Value = serde_json::from_str(&three_zone_cluster().to_json_string()).unwrap();
    let mut items = dump["items"].as_array().unwrap().clone();
    items.retain_mut(|item| item.as_object_mut().unwrap().remove("kind").unwrap() == kind);
    json!({"apiVersion": items[0]["apiVersion"], "kind": format!("{kind}List"), "items": items})
}

#[test]
fn every_layout_gives_the_same_answer() {
    let dir = dir_with_dump("layouts", &three_zone_cluster());
    let write = |name: &str, text: &str| {
        std::fs::create_dir_all(dir.join(name).parent().unwrap()).unwrap();
        std::fs::write(dir.join(name), text).unwrap();
    };
    let log = format!(
        "==== START logs for container a of pod b/c ====\n{{\"{CANARY}==== END logs for container a of pod b/c ====\n"
    );
    for kind in KINDS {
        let (list, plural) = (typed_list(kind), format!("{}s", kind.to_lowercase()));
        let [info, bundle, gather] = if kind == "Node" {
            ["nodes", "nodes", "cluster-scoped-resources/core/nodes/all"].map(str::to_owned)
        } else {
            [
                format!("shop/{plural}"),
                format!("{plural}/shop"),
                format!("namespaces/shop/core/{plural}"),
            ]
        };
        write(&format!("info/{info}.json"), &list.to_string());
        write(&format!("bundle/cluster-resources/{bundle}.json"), &list["items"].to_string());
        write(&format!("gather/image/{gather}.yaml"), &list.to_string());
    }
    let masked = "- {apiVersion: example.com/v1, kind: Disk, metadata: {name: d, uid: d, resourceVersion: '1'}, ip: ***HIDDEN***}";
    write("bundle/cluster-resources/custom-resources/disks.yaml", masked);
    write("bundle/cluster-resources/pods-errors.json", "forbidden: {");
    write("info.txt", &KINDS.map(|kind| format!("{:#}\n{log}", typed_list(kind))).concat());
    let answer = |dump: &str| {
        let output =
            run_in_english(&format!("ask {dump} lose-zone b --seeds 1 --json --keep kept"), &dir);
        assert_eq!(
            process_exit_code(&output),
            1,
            "{dump}: {}{}",
            stdout_text(&output),
            stderr_text(&output)
        );
        assert_eq!(
            process_exit_code(&run_in_english("run kept/lose-zone-b.ron -q", &dir)),
            1,
            "{dump}"
        );
        serde_json::from_str::<Value>(&stdout_text(&output)).unwrap()["answers"][0]["summary"]
            .take()
    };
    let expected = answer("dump.json");
    for dump in ["info", "bundle", "gather", "info.txt", "info/nodes.json info/shop"] {
        assert_eq!(answer(dump), expected, "{dump}");
        let output = run_in_english(&format!("run {dump} -q --until 20s"), &dir);
        assert_eq!(process_exit_code(&output), 0, "{dump}: {}", stderr_text(&output));
    }
}

#[test]
fn the_answer_names_the_kinds_that_the_dump_lacks() {
    let mut dump = three_zone_cluster();
    dump.add_pdb("web", json!({"maxUnavailable": 1}));
    let dir = dir_with_dump("lacking-kinds", &dump);
    let text = stdout_text(&run_in_english("ask dump.json lose-node a-1 --seeds 1", &dir));
    let line = text.lines().find(|line| line.contains("The dump has no")).expect(&text);
    assert!(line.contains("ValidatingWebhookConfiguration"), "{line}");
    assert!(!line.contains("PodDisruptionBudget") && !line.contains("CSINode"), "{line}");
}

#[test]
fn commands_suggested_for_manifests_lead_to_an_answer() {
    let dir = crate::dir_with_file("ask-manifests", "web.yaml", crate::MANIFEST);
    let error = stderr_text(&run_in_english("ask missing.yaml", &dir));
    assert!(
        error.contains("prova ask --how") && error.contains("prova kubectl app.yaml"),
        "{error}"
    );
    let refused = run_in_english("ask web.yaml", &dir);
    assert_eq!(process_exit_code(&refused), 3);
    let advice = stderr_text(&refused);
    let line = advice.lines().find_map(|line| line.trim().strip_prefix("prova ")).expect(&advice);
    let (command, file) = line.split_once(" > ").unwrap();
    let words: Vec<&str> = command.split(' ').collect();
    std::fs::write(dir.join(file), crate::prova(&words, &dir).stdout).unwrap();
    let answer = run_in_english(&format!("ask {file} remove-nodes"), &dir);
    assert_eq!(process_exit_code(&answer), 0, "{}{}", stdout_text(&answer), stderr_text(&answer));
}
