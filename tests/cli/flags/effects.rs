//! Tests that settings change the behavior of the components.

use crate::{MANIFEST, dir_with_file, process_exit_code, prova, stdout_text};

/// Runs a scenario without and then with the given `--set` options, and returns both exit codes.
fn exit_codes(name: &str, scenario: &str, options: &[&str]) -> [i32; 2] {
    let dir = dir_with_file(name, "s.ron", scenario);
    [&[][..], options].map(|options| {
        let options = options.iter().flat_map(|option| ["--set", option]);
        let args: Vec<&str> = ["run", "s.ron", "--lang", "en"].into_iter().chain(options).collect();
        let output = prova(&args, &dir);
        let text = stdout_text(&output);
        for outage in ["no scheduler works", "no controller works"] {
            assert!(!text.contains(outage), "{text}");
        }
        process_exit_code(&output)
    })
}

#[test]
fn scheduler_does_not_wait_for_a_lease_when_leader_election_is_off() {
    let scenario = format!(
        r##"(title: "t", until: "40s", cluster: (control_planes: 3, nodes: [(name: "n")]),
            apply: [inline(r#"{MANIFEST}"#)],
            steps: [(at: "20s", do: crash(scheduler(1))), (at: "20s", do: crash(scheduler(2))),
                    (at: "20s", do: crash(scheduler(3), for: "1s")),
                    (at: "22s", do: scale("deployment/web", 3))],
            expect: [eventually(that: ready("deployment/web", 3), from: "22s", within: "9s")])"##
    );
    assert_eq!(
        exit_codes("no-election", &scenario, &["kube-scheduler.leader-elect=false"]),
        [1, 0]
    );
}

#[test]
fn controller_manager_without_leader_election_counts_as_working() {
    let scenario = format!(
        r##"(title: "t", until: "20s", cluster: (nodes: [(name: "n")]), apply: [inline(r#"{MANIFEST}"#)])"##
    );
    let options = ["kube-controller-manager.leader-elect=false"];
    assert_eq!(exit_codes("no-controller-election", &scenario, &options), [0, 0]);
}

#[test]
fn zero_request_limit_means_unlimited() {
    let scenario = format!(
        r##"(title: "t", until: "20s", cluster: (nodes: [(name: "n")]), apply: [inline(r#"{MANIFEST}"#)],
            expect: [eventually(that: ready("deployment/web", 2))])"##
    );
    let options = ["enable-priority-and-fairness=false", "max-mutating-requests-inflight=0"];
    assert_eq!(exit_codes("no-limit", &scenario, &options), [0, 0]);
}

#[test]
fn pvclaimbinder_sync_period_controls_binding_retry_interval() {
    let claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: \
        {storageClassName: \"\", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
    let scenario = format!(
        r##"(title: "t", until: "40s", cluster: (nodes: [(name: "n")]), apply: [inline(r#"{claim}"#)],
            expect: [count(of: event(reason: "FailedBinding"), at_least: 2, from: "10s")])"##
    );
    assert_eq!(exit_codes("claim-period", &scenario, &["pvclaimbinder-sync-period=5m"]), [0, 1]);
}
