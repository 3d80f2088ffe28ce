//! Tests that the diagnosis of a broken manifest shows the values that were compared, in both languages.

use prova_api::{Kind, ObjectKey};
use prova_narration::explanation::{
    Explanation, Relation, Subject, WaitKind, explain, explain_without_answers,
};
use prova_ui_texts::Lang;

use super::{built_in, deployment, explain_named, run_until, scenario_of};

fn findings(explanation: &Explanation) -> String {
    let lines = explanation.findings().into_iter().map(|(_, finding)| finding.text.as_str());
    lines.collect::<Vec<_>>().join("\n")
}

fn chain(explanation: &Explanation) -> String {
    explanation.chain.iter().map(|link| link.text.as_str()).collect::<Vec<_>>().join("\n")
}

fn service(spec: &str) -> String {
    format!("{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {{{spec}}}}}")
}

#[test]
fn a_broken_manifest_is_diagnosed_with_the_values_that_were_compared() {
    let nginx = |container: &str, pod: &str| deployment(&format!("image: nginx, {container}"), pod);
    let settings =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {colour: red}}";
    let key = "env: [{name: C, valueFrom: {configMapKeyRef: {name: settings, key: color}}}]";
    let cases: [(Vec<String>, &[&str]); 9] = [
        (
            vec![nginx("resources: {requests: {cpu: 7}}", "")],
            &["resources.requests", "7 CPU", "4 CPU"],
        ),
        (
            vec![nginx("", "nodeSelector: {tier: gold}")],
            &["spec.nodeSelector", "tier=gold", "n1, n2"],
        ),
        (
            vec![nginx("readinessProbe: {httpGet: {port: 9090}}", "")],
            &["readinessProbe", "9090", "80"],
        ),
        (
            vec![nginx("command: [sh, -c, 'echo no licence; exit 3']", "")],
            &["no licence", "3", "restartPolicy"],
        ),
        (
            vec![nginx("envFrom: [{configMapRef: {name: setings}}]", ""), settings.to_owned()],
            &["configmap/setings", "configmap/settings"],
        ),
        (vec![nginx(key, ""), settings.to_owned()], &["color", "colour"]),
        (vec![nginx("", "serviceAccountName: robot")], &["serviceAccountName", "robot"]),
        (
            vec![nginx("", ""), service("selector: {app: wbe}, ports: [{port: 80}]")],
            &["app=wbe", "app=web"],
        ),
        (
            vec![
                nginx("", ""),
                service("selector: {app: web}, ports: [{port: 80, targetPort: 81}]"),
            ],
            &["targetPort", "81"],
        ),
    ];
    for (documents, expected) in cases {
        let documents: Vec<&str> = documents.iter().map(String::as_str).collect();
        let run = run_until(&scenario_of(&documents, ""), &[], 90);
        for lang in [Lang::En, Lang::Tr] {
            let explanation = explain_named(&run, "cluster", lang);
            let text = findings(&explanation);
            assert!(!explanation.diagnosis.is_empty(), "{documents:?}\n{text}");
            assert!(expected.iter().all(|value| text.contains(value)), "{expected:?}\n{text}");
        }
    }
}

#[test]
fn a_healthy_cluster_has_no_diagnosis_and_says_why_nothing_scales() {
    let web = deployment("image: nginx", "");
    let run = run_until(
        &scenario_of(&[&web, &service("selector: {app: web}, ports: [{port: 80}]")], ""),
        &[],
        60,
    );
    assert_eq!(findings(&explain_named(&run, "cluster", Lang::En)), "");
    let explanation = explain_named(&run, "deployment/web", Lang::En);
    assert!(explanation.diagnosis.is_empty());
    assert!(findings(&explanation).contains("no HorizontalPodAutoscaler targets it"));
}

#[test]
fn a_service_of_an_unknown_program_without_declared_ports_is_not_called_broken() {
    let documents =
        [deployment("image: 'own:1'", ""), service("selector: {app: web}, ports: [{port: 80}]")];
    let run = run_until(&scenario_of(&[&documents[0], &documents[1]], ""), &[], 60);
    assert_eq!(findings(&explain_named(&run, "cluster", Lang::En)), "");
}

#[test]
fn what_the_present_state_does_not_show_is_explained_too() {
    let rows = [
        ("resize", 100, "pod/web", "resizePolicy"),
        ("resize", 150, "pod/veri", "Deferred"),
        ("missing-config", 100, "pod/kasa", "exists now"),
        ("resource-quota", 75, "deployment/kiosk", "limitrange/defaults changed after that"),
        ("scheduler-stopped", 55, "pod/gec", "a restarted process"),
        ("out-of-service", 500, "statefulset/db", "two pods of one name"),
        ("stateful-set", 300, "statefulset/orders", "Delete the pod by hand"),
        ("deleted-claim", 300, "pod/siparis-0", "without the old data"),
        ("cron-job", 3000, "cronjob/yedek", "daylight saving"),
        ("injected-helper", 130, "pod/iki", "failurePolicy: Ignore"),
        ("graceful-shutdown", 70, "service/aceleci", "preStop"),
        ("device-taints", 100, "deployment/egitim", "devicetaintrule/sicak"),
        ("admission-policy", 70, "deployment/frontend", "kopya-siniri"),
        ("admission-policy", 30, "deployment/kalabalik", "was refused"),
        ("extended-resources", 30, "job/egitim", "example.com/gpu"),
        ("reconcile", 160, "pod/yabanci", "adopted it"),
        ("node-unreachable", 650, "pod/tek-basina", "kubelet confirms"),
        (
            "replication-controller",
            150,
            "replicationcontroller/legacy",
            "does not replace running pods",
        ),
        ("which-pod", 100, "service/yapiskan", "sessionAffinity"),
        ("system-pods", 420, "cluster", "daemonset/kube-system/kube-proxy was deleted"),
        ("first-pod", 1, "cluster", "is starting"),
        ("storage-capacity", 100, "statefulset/veri", "60Gi"),
    ];
    crate::side_by_side::parallel_map(&rows, |(name, secs, subject, expected)| {
        let explanation = explain_named(&run_until(&built_in(name), &[], *secs), subject, Lang::En);
        let waits: String = explanation.waits().iter().map(|wait| wait.reason.as_str()).collect();
        let text = [findings(&explanation), chain(&explanation), waits].join("\n");
        assert!(text.contains(expected), "{name}: {text}");
    });
}

#[test]
fn a_refused_command_explains_only_the_kind_that_it_names() {
    // An HTTPRoute was refused at 30 s. The Gateway has the same name, and is first applied at 65 s.
    let run = run_until(&built_in("gateway"), &[], 63);
    let diagnosis = |subject: &str| findings(&explain_named(&run, subject, Lang::En));
    assert!(diagnosis("httproute/magaza").contains("was refused"));
    assert!(!diagnosis("gateway/magaza").contains("was refused"));
}

#[test]
fn a_pod_that_terminates_on_a_dead_node_is_no_rollout() {
    let run = run_until(&built_in("node-failure"), &[], 430);
    assert!(explain_named(&run, "deployment/database", Lang::En).diagnosis.is_empty());
}

#[test]
fn a_stuck_rollout_names_the_new_pod_and_the_strategy() {
    let web = deployment("image: nginx", "");
    let step = r#"(at: "40s", do: kubectl("set resources deployment web --requests=cpu=9"))"#;
    let run = run_until(&scenario_of(&[&web], step), &[], 90);
    let explanation = explain_named(&run, "deployment/web", Lang::En);
    let text = findings(&explanation);
    assert!(
        ["rollout", "9 CPU", "maxUnavailable"].iter().all(|word| text.contains(word)),
        "{text}"
    );
    assert!(chain(&explanation).contains("kubectl set resources"));
    assert_eq!(super::episodes::told_steps(&run, "deployment/web").causes, [40]);
}

#[test]
fn a_restart_is_caused_by_the_exit_and_not_by_the_binding() {
    let web = deployment("image: nginx, command: [sh, -c, 'sleep 50; exit 4']", "");
    let run = run_until(&scenario_of(&[&web], ""), &[], 80);
    let facts = &run.seen().expect("an observed run").facts;
    let pods = run.seen().expect("an observed run").model.all(Kind::Pod);
    let pod = pods.map(|pod| pod.key()).find(|key| key.name.starts_with("web")).expect("a pod");
    let restart = facts.newest(Kind::Pod, &pod).expect("a restart");
    let explanation = explain(&run, &Subject::Fact(restart), Lang::En);
    let causes = explanation.chain.iter().filter(|link| link.relation == Relation::Because);
    let causes: Vec<&str> = causes.map(|link| link.text.as_str()).collect();
    assert!(causes.iter().any(|text| text.contains("exited with code 4")), "{causes:?}");
    assert!(causes.iter().all(|text| !text.contains("bound to node")), "{causes:?}");
}

#[test]
fn a_webhook_that_must_admit_its_own_pod_is_called_a_cycle() {
    let run = run_until(&built_in("admission-webhook"), &[], 240);
    let text = findings(&explain_named(&run, "deployment/frontend", Lang::En));
    assert!(text.contains("failurePolicy is Fail") && text.contains("cycle"), "{text}");
}

#[test]
fn an_explanation_without_answers_has_no_finding_and_no_toleration() {
    let run = run_until(&built_in("node-failure"), &[], 420);
    let subject = Subject::Object(Kind::Pod, ObjectKey::new("default", "database-bb4766599-l7kxt"));
    let names_toleration = |explanation: &Explanation| {
        explanation.waits().iter().any(|wait| wait.kind == WaitKind::Toleration)
    };
    let full = explain(&run, &subject, Lang::En);
    assert!(!full.diagnosis.is_empty() && names_toleration(&full), "{full:?}");
    let hidden = explain_without_answers(&run, &subject, Lang::En);
    assert!(!hidden.chain.is_empty(), "{hidden:?}");
    assert!(hidden.findings().is_empty() && !names_toleration(&hidden), "{hidden:?}");
}

#[test]
fn a_short_name_in_busybox_nslookup_gets_the_full_name() {
    let init = "initContainers: [{name: wait, image: 'busybox:1.36', \
                command: [sh, -c, 'until nslookup kubernetes; do sleep 2; done']}]";
    let run = run_until(&scenario_of(&[&deployment("image: nginx", init)], ""), &[], 120);
    let text = findings(&explain_named(&run, "pod/web", Lang::En));
    assert!(text.contains("use kubernetes.default.svc.cluster.local"), "{text}");
}

#[test]
fn a_missing_pod_of_a_headless_service_is_not_called_a_missing_service() {
    let init = "initContainers: [{name: wait, image: 'busybox:1.36', \
                command: [sh, -c, 'until wget -q -T 1 http://db-1.web/; do sleep 2; done']}]";
    let headless = service("clusterIP: None, selector: {app: db}, ports: [{port: 80}]");
    let scenario = scenario_of(&[&deployment("image: nginx", init), &headless], "");
    let text = findings(&explain_named(&run_until(&scenario, &[], 90), "pod/web", Lang::En));
    assert!(text.contains("pod/db-1") && !text.contains("service/web/db-1"), "{text}");
}

#[test]
fn a_healthy_node_that_is_marked_unknown_gets_the_grace_period_as_its_reason() {
    let run = run_until(&built_in("node-failure"), &["node-monitor-grace-period=5s".into()], 172);
    let text = findings(&explain_named(&run, "node/n3", Lang::En));
    assert!(
        text.contains("5 s (node-monitor-grace-period)") && !text.contains("stopped"),
        "{text}"
    );
}

#[test]
fn a_restarted_scheduler_waits_for_its_lease_and_not_for_a_dead_etcd_member() {
    let crash = "crash(leader(scheduler))";
    let scenario =
        built_in("leader-election").replace(crash, "crash(leader(scheduler), for: \"3s\")");
    let explanation = explain_named(&run_until(&scenario, &[], 110), "pod/backend", Lang::En);
    let text = findings(&explanation);
    assert!(explanation.waits().iter().any(|wait| wait.kind == WaitKind::Lease), "{text}");
    assert!(!text.contains("etcd-"), "{text}");
}
