//! Tests what kubectl shows for a scheduler or controller manager that cannot renew its Lease.

use serde_json::Value;

use crate::session::RestSession;

const COMPONENTS: [&str; 2] = ["kube-scheduler", "kube-controller-manager"];

fn start(seed: u64, cluster: &str, steps: &str) -> RestSession {
    RestSession::new(&format!(
        r#"(title: "t", until: "20m", seed: {seed}, cluster: ({cluster}), steps: [{steps}])"#
    ))
}

fn holder(session: &mut RestSession, component: &str) -> String {
    let path = format!("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{component}");
    session.get(&path).1["spec"]["holderIdentity"].as_str().expect("a holder").to_owned()
}

fn container_status(session: &mut RestSession, pod: &str) -> Value {
    let path = format!("/api/v1/namespaces/kube-system/pods/{pod}");
    session.get(&path).1["status"]["containerStatuses"][0].take()
}

#[test]
fn a_leader_that_loses_its_lease_exits_and_its_previous_log_says_why() {
    for fault in [r#"slow_disk(etcd(1), "6s", for: "1m")"#, r#"crash(apiserver(1), for: "20s")"#] {
        let mut session = start(1, "", &format!(r#"(at: "60s", do: {fault})"#));
        session.advance(180);
        for component in COMPONENTS {
            let status = container_status(&mut session, &format!("{component}-cp-1"));
            assert!(status["restartCount"] == 1 && status["ready"] == true, "{fault}: {status}");
            assert_eq!(status["lastState"]["terminated"]["exitCode"], 1, "{fault}");
            let line = format!("logs -n kube-system {component}-cp-1");
            let log = session.run_kubectl(&format!("{line} --previous")).1;
            assert!(
                log.contains(&format!("renew lease\" lock=\"kube-system/{component}\"")),
                "{log}"
            );
            assert!(log.to_lowercase().contains("leaderelection lost"), "{log}");
            assert!(!session.run_kubectl(&line).1.contains("lost"));
        }
    }
}

#[test]
fn a_short_outage_restarts_nothing() {
    let mut session = start(1, "", r#"(at: "60s", do: pause(etcd(1), for: "4s"))"#);
    session.advance(90);
    for component in COMPONENTS {
        assert_eq!(container_status(&mut session, &format!("{component}-cp-1"))["restartCount"], 0);
    }
}

#[test]
fn a_process_does_not_lead_while_its_container_backs_off() {
    let outage = |at: u32| format!(r#"(at: "{at}s", do: crash(apiserver(1), for: "15s"))"#);
    let mut session = start(1, "", &[60, 130, 200, 290].map(outage).join(", "));
    session.advance(255);
    let before = holder(&mut session, "kube-scheduler");
    // The fourth exit comes at about 302 s, and is followed by a back-off of 40 s.
    session.advance(52);
    let status = container_status(&mut session, "kube-scheduler-cp-1");
    assert_eq!(status["state"]["waiting"]["reason"], "CrashLoopBackOff", "{status}");
    assert_eq!(holder(&mut session, "kube-scheduler"), before);
    session.advance(40);
    assert_eq!(container_status(&mut session, "kube-scheduler-cp-1")["restartCount"], 4);
    assert_ne!(holder(&mut session, "kube-scheduler"), before);
}

#[test]
fn a_leader_keeps_its_lease_when_another_control_plane_machine_fails() {
    let cut = "partition([control_plane(3)], [control_plane(1), control_plane(2)])";
    for (fault, machine) in
        [("crash(control_plane(1))", "cp-1"), ("pause(control_plane(2))", "cp-2"), (cut, "cp-3")]
    {
        let mut kept = 0;
        for seed in 1..=6 {
            let steps = format!(r#"(at: "60s", do: {fault})"#);
            let mut session = start(seed, "control_planes: 3, etcd: 3", &steps);
            let before = COMPONENTS.map(|component| holder(&mut session, component));
            session.advance(120);
            for (component, before) in COMPONENTS.into_iter().zip(before) {
                let is_kept = holder(&mut session, component) == before;
                assert_eq!(
                    is_kept,
                    !before.starts_with(machine),
                    "{fault}, seed {seed}: {component}"
                );
                kept += usize::from(is_kept);
            }
        }
        assert!(kept > 0, "{fault}");
    }
}
