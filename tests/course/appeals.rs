//! Tests marks and reviews that a student could appeal: other spellings, and several mistakes at once.

use prova_course::practice::{self, Request};
use prova_course::review::{Effect, review};
use prova_ui_texts::Lang;

use crate::practice::{failed_checks, grade};
use crate::review::{effects, incident};

/// The autoscaler `billing`, with 2 to 8 replicas, has the wrong target.
const WRONG_TARGET: &str = "practice-scaling-1-9106";
const RETARGET: &str = r#"patch hpa billing -p '{"spec":{"scaleTargetRef":{"name":"billing"}}}'"#;

fn journal(kubectl: &str, commands: &[&str]) -> String {
    commands.iter().flat_map(|command| [kubectl, " ", command, "\n"]).collect()
}

fn billing(commands: &[&str]) -> (Request, String) {
    (Request::from_id(WRONG_TARGET).unwrap(), journal("kubectl -n finance", commands))
}

fn set_target(target: &str) -> String {
    let metrics =
        format!(r#"[{{"type":"Resource","resource":{{"name":"cpu","target":{target}}}}}]"#);
    format!(r#"patch hpa billing -p '{{"spec":{{"metrics":{metrics}}}}}'"#)
}

/// Release 0.4.0 accepted an autoscaler target above the pods' request, so such a target must still pass.
#[test]
fn a_target_value_above_the_request_passes_with_a_remark() {
    for (value, is_unwise) in [("900m", true), ("20m", false)] {
        let target = set_target(&format!(r#"{{"type":"AverageValue","averageValue":"{value}"}}"#));
        let (request, journal) = billing(&[RETARGET, &target]);
        let report = grade(&request, &journal);
        assert!(report.passed(), "{report:?}");
        assert_eq!(report.did.concat().contains("above the pods' request"), is_unwise);
    }
}

#[test]
fn a_failure_names_each_field_behind_it() {
    let utilization = set_target(r#"{"type":"Utilization","averageUtilization":900}"#);
    let rows: [(&[&str], &[&str]); 2] = [
        (&[RETARGET, &utilization], &["target.averageUtilization is 900"]),
        (
            &[
                "autoscale deploy billing --name=b --min=1 --max=8",
                "create service nodeport a --tcp=80",
            ],
            &["spec.minReplicas is 1", "NodePort"],
        ),
    ];
    for (commands, parts) in rows {
        let (request, journal) = billing(commands);
        let failed = grade(&request, &journal).lines.into_iter().filter(|line| !line.held);
        let seen: String = failed.map(|line| format!("{}\n", line.seen)).collect();
        assert!(parts.iter().all(|part| seen.contains(part)), "{parts:?}\n{seen}");
    }
}

#[test]
fn a_strategy_is_judged_by_the_next_rollout() {
    let (request, repair, _) = incident("rollout-no-room", 2);
    for (bound, failed) in [(r#""maxSurge":0"#, ""), (r#""maxUnavailable":"70%""#, "lasting")] {
        let journal = repair.replace(r#""maxUnavailable":1"#, bound);
        assert_ne!(journal, repair);
        assert_eq!(failed_checks(&request, &journal).concat(), failed, "{bound}");
    }
}

/// With this request, the grader's test load needs more CPU than the nodes have.
#[test]
fn a_large_cpu_request_repairs_an_autoscaler() {
    let (request, repair, _) = incident("autoscaler-no-request", 4);
    let journal = repair.replace("=100m", "=1");
    assert_ne!(journal, repair);
    let report = grade(&request, &journal);
    assert!(report.passed(), "{report:?}");
}

#[test]
fn extreme_memory_values_pass_with_a_remark() {
    let (request, repair, _) = incident("autoscaler-no-request", 2);
    let report = grade(&request, &repair.replace("=100m", "=100m,memory=1 --limits=memory=640Gi"));
    let remarks = report.did.concat();
    assert!(
        report.passed() && remarks.contains("almost no memory") && remarks.contains("every node"),
        "{report:?}"
    );
}

#[test]
fn a_replacement_that_is_still_too_weak_gets_the_blame() {
    let (request, journal) =
        billing(&["delete hpa billing", "autoscale deploy billing --min=2 --max=5"]);
    assert_eq!(effects(&request, &journal), [Effect::Undone, Effect::Harmful]);
}

#[test]
fn an_undone_weakening_is_not_blamed_beside_two_lasting_ones() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let [a, b, c] = ["a", "b", "c"].map(|name| format!("create service nodeport {name} --tcp=80"));
    assert_eq!(
        effects(&request, &(repair + &journal(&kubectl, &[&a, "delete service a", &b, &c]))),
        [Effect::Needed, Effect::Undone, Effect::Undoes, Effect::Harmful, Effect::Harmful]
    );
}

#[test]
fn a_role_and_its_binding_are_harmful_beside_cluster_admin() {
    let (request, _, kubectl) = incident("service-target-port", 2);
    let commands = [
        "create role all --verb=* --resource=deployments.apps",
        "create rolebinding all --role=all --user=guest",
        "create clusterrolebinding everything --clusterrole=cluster-admin --user=guest",
    ];
    assert_eq!(effects(&request, &journal(&kubectl, &commands)), [Effect::Harmful; 3]);
}

#[test]
fn a_command_does_not_break_what_the_fault_had_broken() {
    let (request, journal) = billing(&[r#"patch hpa billing -p '{"spec":{"minReplicas":8}}'"#]);
    let review =
        review(&practice::generate(&request, Lang::En).unwrap(), &journal).unwrap().unwrap();
    assert_eq!(
        review.commands[0].verdict(Lang::En),
        "harmful; it prevents meeting “billing is scaled by its load”"
    );
}
