//! Tests that the commands which read manifests take the same inputs, and that a refusal gives a line that works.

use std::path::PathBuf;

use crate::{MANIFEST, dir_with_file, process_exit_code, prova, stderr_text, stdout_text};

const DATABASE: &str = "
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
      - name: db
        image: postgres:16.3
        env: [{name: POSTGRES_PASSWORD, value: example}, {name: PGDATA, value: /data/pg}]
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
";

/// A folder with `web.yaml` and `deploy/db.yaml`.
fn two_inputs(name: &str) -> PathBuf {
    let dir = dir_with_file(name, "web.yaml", MANIFEST);
    dir_with_file(&format!("{name}/deploy"), "db.yaml", DATABASE);
    dir
}

/// Returns the exit code, and standard output followed by standard error.
fn enter(line: &str, dir: &PathBuf) -> (i32, String) {
    let args = Vec::from_iter(["--lang", "en"].into_iter().chain(line.split(' ')));
    let output = prova(&args, dir);
    (process_exit_code(&output), stdout_text(&output) + &stderr_text(&output))
}

#[test]
fn every_command_takes_several_inputs_and_a_namespace() {
    let dir = two_inputs("same-inputs");
    for (verb, rest, expected) in [
        ("check", "", "web.yaml, deploy/db.yaml"),
        ("explain", " statefulset/shop/db", "statefulset/shop/db at"),
        ("explain", "", "cluster at"),
        ("sweep", " --seeds 1", "1 seed"),
        ("frame", " --at 50s --form plain", "shop/web"),
        ("dashboard", " --at 50s --plain", "shop/web"),
    ] {
        let line = format!("{verb} web.yaml deploy{rest} -n shop --create-namespace --until 1m");
        let (code, printed) = enter(&line, &dir);
        assert!(code == 0 && printed.contains(expected), "{line}: {printed}");
    }
    assert!(enter("check web.yaml -n shop", &dir).1.contains("namespace shop is not in"));
    assert_eq!(enter("explain web.yaml pod web", &dir).0, 2);
    assert_eq!(enter("explain web.yaml dbb.yaml --until 10s", &dir).0, 6);
}

#[test]
fn explain_prefers_an_object_to_a_folder_of_its_name() {
    let dir = two_inputs("same-inputs-folder");
    dir_with_file("same-inputs-folder/web", "db.yaml", DATABASE);
    let (code, printed) = enter("explain web.yaml web --until 20s", &dir);
    assert!(code == 0 && printed.contains("write `web/`"), "{printed}");
    assert!(enter("explain web.yaml web/ --until 20s", &dir).1.contains("cluster at"));
}

#[test]
fn fits_accepts_unchanged_manifests_in_their_namespace() {
    let dir = two_inputs("same-inputs-fits");
    let line = "kubectl web.yaml deploy --set namespace=shop --create-namespace -- \
                get ns,nodes,deploy,rs,sts,ds,po,svc,sc,pvc,pv,sa -A -o yaml";
    let dump = stdout_text(&prova(&Vec::from_iter(line.split(' ')), &dir));
    std::fs::write(dir.join("cluster.yaml"), dump).unwrap();
    let (code, printed) = enter("ask cluster.yaml fits web.yaml deploy -n shop --seeds 1", &dir);
    assert!(code == 0 && printed.contains("shop/db") && printed.contains("shop/web"), "{printed}");
    assert_eq!(enter("ask cluster.yaml lose-node -n shop", &dir).0, 2);
}

#[test]
fn a_likely_mistake_gets_the_way_on() {
    let dir = two_inputs("same-inputs-hints");
    assert_eq!(enter("run web.yaml --until 20s -q --record x.rec", &dir).0, 0);
    for (line, exit, expected) in [
        ("get pods -A", 2, "prova kubectl node-failure -- get pods -A\n"),
        ("dashboard nope", 6, "prova list"),
        ("check web.yaml --set grace=20s", 3, "prova settings grace"),
        ("replay web.yaml", 6, "prova run web.yaml --record run.jsonl"),
        ("ask c.yaml fits -k base -n a", 2, "kustomize base | prova ask c.yaml fits - -n a"),
        ("ask c.yaml fits a.yaml --assume-crds", 2, "prova run c.yaml a.yaml --assume-crds"),
        ("sweep web.yaml --until 20s --seeds 50", 0, "--seeds 1..50"),
        ("run --quiet", 0, "no file was given"),
    ] {
        let (code, printed) = enter(line, &dir);
        assert!(code == exit && printed.contains(expected), "{line}: {code} {printed}");
    }
    let (code, printed) = enter("run x.rec", &dir);
    assert_eq!((code, printed.lines().count()), (3, 1), "{printed}");
}

#[test]
fn a_missing_namespace_is_named_once_in_a_sentence() {
    let map =
        |name| format!("---\n{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}}}\n");
    let manifests = format!("{MANIFEST}{}", ["a", "b", "c"].map(map).concat());
    let dir = dir_with_file("same-inputs-namespace", "app.yaml", &manifests);
    for verb in ["run", "explain"] {
        let printed = enter(&format!("{verb} app.yaml -n shop --until 20s --plain"), &dir).1;
        let counts = printed.lines().map(|line| line.matches("\"shop\" not found").count());
        assert_eq!(counts.max(), Some(1), "{printed}");
    }
}
