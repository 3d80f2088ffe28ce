//! Outages of etcd and of the control plane.

use super::ExpectedOutcome::{self, Failed, Passed, Refused};
use super::{exit_code_mismatch, pod_manifest};

/// Runs a pod on `n1` for three minutes. Each step is (seconds, action).
fn assert_outcomes(folder: &str, planes: u32, rows: &[(ExpectedOutcome, &[(u32, &str)])]) {
    for (expected, steps) in rows {
        let steps = steps.iter().map(|(at, action)| format!(r#"(at: "{at}s", do: {action}),"#));
        let text = format!(
            r##"(title: "t", until: "3m", apply: [inline(r#"{}"#)], steps: [{}],
            cluster: (control_planes: {planes}, etcd: {planes}, nodes: [(name: "n1")]))"##,
            pod_manifest("nodeName: n1,", ""),
            steps.collect::<String>()
        );
        assert_eq!(exit_code_mismatch(folder, "s.ron", &text, *expected), None);
    }
}

#[test]
fn snapshot_restore_needs_a_majority_of_members() {
    let (save, restore) = (
        (30, r#"snapshot_save("a")"#),
        (100, r#"snapshot_restore(name: "a", bump_revision: 1000000)"#),
    );
    let off = [(90, "crash(control_plane(1))"), (90, "crash(control_plane(2))")];
    let put = (150, r#"etcdctl("put a b")"#);
    let rows: [(ExpectedOutcome, &[_]); 3] = [
        (Passed, &[save, (40, "crash(etcd(1))"), (40, "crash(etcd(2))"), restore, put]),
        (Failed("majority…1/3"), &[save, off[0], off[1], restore]),
        (
            Passed,
            &[
                save,
                off[0],
                off[1],
                restore,
                (105, "recover(control_plane(1))"),
                (105, "recover(control_plane(2))"),
            ],
        ),
    ];
    assert_outcomes("judged-restore", 3, &rows);
    let unsaved = [(20, "crash(etcd(1))"), save, (35, "recover(etcd(1))")];
    assert_outcomes(
        "judged-restore",
        1,
        &[(Failed("etcdctl snapshot save: no snapshot"), &unsaved)],
    );
}

#[test]
fn processes_on_one_machine_cannot_be_partitioned() {
    for (expected, external) in [(Refused("P0508…control_plane(1)"), false), (Passed, true)] {
        let text = format!(
            r#"(title: "t", until: "1m", cluster: (external_etcd: {external}),
            steps: [(at: "30s", do: partition(a: [etcd(1)], b: [apiserver(1)], for: "1s"))])"#
        );
        assert_eq!(exit_code_mismatch("judged-parted", "s.ron", &text, expected), None);
    }
}
