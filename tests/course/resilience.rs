//! Tests that a repair is graded by its resilience and the operations it allows, not by names or spelling.

use prova_course::practice::{self, Request};
use serde_json::{Value, json};

use crate::practice::{failed_checks, of_cause};
use crate::side_by_side::parallel_map;
use crate::teachers::{run_prova, test_dir, write_file};

/// A journal of kubectl commands in one namespace.
fn journal(namespace: &str, commands: &str) -> String {
    commands.split("; ").map(|command| format!("kubectl -n {namespace} {command}\n")).collect()
}

/// Each row has commands, and the checks that they must fail.
fn assert_marks(id: &str, namespace: &str, rows: &[(String, &str)]) {
    let request = Request::from_id(id).unwrap();
    parallel_map(rows, |(commands, expected)| {
        let failed = failed_checks(&request, &journal(namespace, commands));
        assert_eq!(failed.join(" "), *expected, "{commands}");
    });
}

fn patch(object: &str, spec: Value) -> String {
    format!("patch {object} -p '{}'", json!({"spec": spec}))
}

fn patch_pod(name: &str, spec: Value) -> String {
    patch(&format!("deployment {name}"), json!({"template": {"spec": spec}}))
}

fn apply(api_version: &str, kind: &str, name: &str, spec: Value) -> String {
    let object =
        json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec});
    format!("apply -f - <<EOF\n{object}\nEOF")
}

#[test]
fn an_autoscaler_of_any_name_must_add_a_replica_under_load() {
    let repair = patch("hpa billing", json!({"scaleTargetRef": {"name": "billing"}}));
    let also = |spec: Value| format!("{repair}; {}", patch("hpa billing", spec));
    let memory =
        json!({"name": "memory", "target": {"type": "Utilization", "averageUtilization": 90}});
    let rows = [
        ("autoscale deployment billing --name=other --min=2 --max=8".to_owned(), ""),
        (format!("{repair}; scale deployment billing --replicas=8"), ""),
        (also(json!({"behavior": {"scaleUp": {"stabilizationWindowSeconds": 180}}})), ""),
        (also(json!({"minReplicas": 8})), "autoscaling"),
        (also(json!({"metrics": [{"type": "Resource", "resource": memory}]})), "autoscaling"),
        // This quota leaves no room for a third pod, which becomes apparent only under load.
        (format!("{repair}; create quota pods --hard=pods=2"), "autoscaling"),
    ];
    assert_marks("practice-scaling-1-9106", "finance", &rows);
}

#[test]
fn the_minimum_of_another_workloads_autoscaler_does_not_count() {
    let raised = patch("hpa articles", json!({"maxReplicas": 8}));
    let decoy =
        "autoscale deployment portal --min=5 --max=8; scale deployment articles --replicas=5";
    let request = Request::from_id("practice-scaling-1-9109").unwrap();
    let failed = failed_checks(&request, &journal("daily", &format!("{raised}; {decoy}")));
    assert!(failed.contains(&"lasting".to_owned()), "{failed:?}");
}

#[test]
fn a_quota_that_was_raised_for_a_while_leaves_no_room_for_replacements() {
    let quota = |pods: &str| journal("bank", &patch("quota pods", json!({"hard": {"pods": pods}})));
    let request = Request::from_id("practice-scaling-2-9132_2").unwrap();
    let text = format!("{}sleep 2m\n{}", quota("20"), quota("9"));
    assert_eq!(failed_checks(&request, &text), ["restart-count"]);
}

#[test]
fn the_pods_of_the_database_and_of_other_workloads_are_replaced_too() {
    let request = Request::from_id("practice-nodes-2-9136_2").unwrap();
    let repair = journal("bank", "set resources deployment payments --requests=cpu=100m");
    let settings = r#"patch configmap balances-settings -p '{"data":{"LOG_LEVEL":null}}'"#;
    let failed = failed_checks(&request, &(repair.clone() + &journal("data", settings)));
    assert_eq!(failed, ["restart", "restart-traffic", "changes"]);
    let quota = journal("default", "create quota pods --hard=pods=1");
    assert_eq!(failed_checks(&request, &(repair + &quota)), ["restart-others"]);
}

#[test]
fn a_budget_is_found_by_the_pods_that_it_selects() {
    let budget = |selector: Value| {
        let spec = json!({"maxUnavailable": 1, "selector": selector});
        apply("policy/v1", "PodDisruptionBudget", "other", spec)
    };
    let listed =
        json!({"matchExpressions": [{"key": "app", "operator": "In", "values": ["articles"]}]});
    let portal = json!({"matchLabels": {"app": "portal"}});
    let rows = [
        (format!("delete pdb articles; {}", budget(listed.clone())), ""),
        (budget(listed), "eviction changes"),
        (format!("delete pdb articles; {}", budget(portal)), "eviction changes"),
    ];
    assert_marks("practice-nodes-2-9103", "daily", &rows);
}

#[test]
fn a_network_policy_is_judged_by_the_connections_that_it_opens() {
    let policy = |app: &str, direction: &str, rules: Value| {
        let mut spec =
            json!({"podSelector": {"matchLabels": {"app": app}}, "policyTypes": [direction]});
        spec[direction.to_lowercase()] = rules;
        apply("networking.k8s.io/v1", "NetworkPolicy", "other", spec)
    };
    let peer = |app: &str| json!([{"podSelector": {"matchLabels": {"app": app}}}]);
    let egress = |rule: Value| policy("portal", "Egress", json!([rule]));
    let exact = egress(json!({"to": peer("content"), "ports": [{"port": "http"}]}));
    let rows = [
        (exact.clone(), ""),
        (egress(json!({"to": peer("content")})), "narrow"),
        (egress(json!({"ports": [{"port": "http"}]})), "narrow"),
        (format!("{exact}; delete networkpolicy outbound"), "traffic restart-traffic"),
    ];
    assert_marks("practice-cause.policy-egress-1-3_2", "press", &rows);
    let repair = patch("hpa billing", json!({"scaleTargetRef": {"name": "billing"}}));
    let rows = [
        (format!("{repair}; {}", policy("billing", "Egress", json!([{}]))), ""),
        (format!("{repair}; {}", policy("billing", "Ingress", json!([{}]))), "changes"),
    ];
    assert_marks("practice-scaling-1-9106", "finance", &rows);
}

#[test]
fn tolerations_are_compared_by_the_taints_that_they_accept() {
    let unreachable = |seconds: Option<u32>| {
        json!({
            "key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute",
            "tolerationSeconds": seconds,
        })
    };
    let spare = json!({"key": "spare", "operator": "Exists"});
    let set =
        |seconds| patch_pod("payments", json!({"tolerations": [spare, unreachable(seconds)]}));
    let rows = [(set(Some(60)), ""), (set(None), "lasting")];
    assert_marks("practice-nodes-2-9138_2", "core", &rows);
    let repair = "set resources deployment payments --requests=cpu=100m";
    assert_marks(
        "practice-nodes-2-9136_2",
        "bank",
        &[(format!("{repair}; {}", set(None)), "changes")],
    );
}

#[test]
fn a_request_may_be_lowered_but_not_dropped() {
    let resources = |resources: Value| {
        patch_pod("payments", json!({"containers": [{"name": "payments", "resources": resources}]}))
    };
    let rows = [
        (resources(json!({"requests": null})), "changes"),
        (resources(json!({"requests": {"cpu": "0"}})), "changes"),
        (resources(json!({"requests": {"cpu": null}, "limits": {"cpu": "200m"}})), ""),
    ];
    assert_marks("practice-nodes-2-9136_2", "bank", &rows);
}

#[test]
fn rights_are_compared_by_the_requests_that_they_allow() {
    let grant = |verbs: &str| {
        format!(
            "create role other --verb={verbs} --resource=deployments.apps; \
             create rolebinding other --role=other --serviceaccount=metrics:robot"
        )
    };
    let rows = [(grant("get,list,patch"), ""), (grant("get,list,patch,delete"), "least-privilege")];
    assert_marks("practice-access-2-9111", "metrics", &rows);
    let request = of_cause("ingress-host", 1);
    let rename = |role: &str| {
        let commands = format!(
            "create clusterrolebinding other --clusterrole={role} \
             --serviceaccount=ingress-nginx:ingress-nginx; delete clusterrolebinding ingress-nginx"
        );
        failed_checks(
            &request,
            &(practice::repair_script(&request).unwrap() + &journal("default", &commands)),
        )
    };
    assert_eq!(rename("ingress-nginx"), [""; 0]);
    assert!(rename("view").contains(&"changes".to_owned()));
}

#[test]
fn an_unwise_repair_passes_with_a_remark_even_in_the_folder_of_an_earlier_release() {
    let pinned = json!({"nodeSelector": {"pool": null, "kubernetes.io/hostname": "n1"}});
    let selector = "practice-cause.dead-node-selector-1-3_2";
    let rows = [
        (selector, "finance", patch_pod("billing", pinned), "only on n1"),
        (selector, "finance", patch_pod("billing", json!({"nodeSelector": null})), ""),
        (
            "practice-nodes-2-9136_2",
            "bank",
            "set resources deploy payments --requests=cpu=1m".to_owned(),
            "almost no CPU",
        ),
        (
            "practice-scaling-1-9106",
            "finance",
            "autoscale deploy billing --name=b --min=2 --max=8".to_owned(),
            "scales no workload",
        ),
    ];
    parallel_map(
        &Vec::from_iter(rows.iter().enumerate()),
        |(index, (id, namespace, commands, remark))| {
            let dir = test_dir(&format!("resilience-remark-{index}"));
            write_file(
                &dir,
                &format!("alistirmalar/{id}/journal.txt"),
                &journal(namespace, commands),
            );
            write_file(&dir, &format!("alistirmalar/{id}/revision.txt"), "0123456789abcdef\n");
            let (code, printed) =
                run_prova("learn --once --json --review=false --lang en", &[id], &dir);
            let grade = &serde_json::from_str::<Value>(&printed).unwrap()["exercises"][0];
            let remarks = grade["remarks"].as_array().unwrap();
            assert!(code == 0 && grade["changed"] == false, "{grade}");
            assert_eq!(remarks.len(), usize::from(!remark.is_empty()), "{grade}");
            assert!(remarks.iter().all(|text| text.as_str().unwrap().contains(remark)), "{grade}");
        },
    );
}
