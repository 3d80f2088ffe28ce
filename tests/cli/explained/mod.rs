//! Output about authentication, authorization, admission and networking: warnings, permissions, request
//! paths.

mod earlier;
mod failures;
mod namespace_option;
mod recorded_reasons;
mod remedies;
mod step_effects;

use super::{dir_with_file, folder, process_exit_code, prova, stderr_text, stdout_text};

/// Runs a command in English, asserts success, and returns its output.
fn run_ok(args: &[&str], dir: &std::path::PathBuf) -> String {
    let output = prova(&[args, &["--lang", "en", "--plain"]].concat(), dir);
    assert_eq!(process_exit_code(&output), 0, "{}{}", stdout_text(&output), stderr_text(&output));
    stdout_text(&output).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn assert_contains_all(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn explain_traces_a_request_from_dns_lookup_to_response() {
    let dir = folder("explained");
    let explain_request = |scenario, client: &str, at| {
        run_ok(&["explain", scenario, &format!("request {client}"), "--at", at], &dir)
    };
    let name = "name frontend.default.svc.cluster.local";
    let round_robin = explain_request("proxy-modes", "sepet", "60500ms");
    assert_contains_all(
        &round_robin,
        &[name, "ipvs (rr) on n1: the next of 3", "pod frontend-", "answer came"],
    );
    assert_eq!(
        round_robin.matches("█ 10").count(),
        3,
        "thirty requests, three pods\n{round_robin}"
    );
    assert_contains_all(
        &explain_request("cluster-dns", "sepet", "75s"),
        &["from the cache", "n1 has no rule", "timed out"],
    );
    assert_contains_all(
        &explain_request("cluster-dns", "sepet", "290s"),
        &["was asked and did not answer"],
    );
    assert_contains_all(
        &explain_request("which-pod", "yapışkan", "60s"),
        &["sessionAffinity on n1"],
    );
    assert_contains_all(
        &explain_request("service-types", "buluttan", "2m"),
        &["load balancer (203.0.113.1)"],
    );
    assert_eq!(process_exit_code(&prova(&["explain", "proxy-modes", "request nobody"], &dir)), 2);
}

#[test]
fn endpoint_selection_depends_on_the_proxy_mode() {
    let dir = folder("explained");
    let explain_request = |setting| {
        run_ok(
            &["explain", "proxy-modes", "request sepet", "--at", "60500ms", "--set", setting],
            &dir,
        )
    };
    assert_contains_all(
        &explain_request("proxy-mode=nftables"),
        &["nftables on n1: one of 3 endpoints, at random"],
    );
    assert_contains_all(
        &explain_request("ipvs-scheduler=sh"),
        &["by the client's address", "█ 30"],
    );
}

#[test]
fn dns_response_is_cached_no_longer_than_its_ttl() {
    let dir = folder("explained");
    let args = ["explain", "cluster-dns", "request sepet", "--at", "80s", "--set", "dns-ttl=1s"];
    assert!(run_ok(&args, &dir).starts_with("The last request that was served"));
    let records = run_ok(&["explain", "cluster-dns", "dns frontend", "--at", "60s"], &dir);
    assert_contains_all(
        &records,
        &["30 IN A 10.", "_http._tcp.frontend.default.svc.cluster.local 30 IN SRV 80"],
    );
    assert_contains_all(
        &run_ok(&["explain", "cluster-dns", "dns nobody", "--at", "10s"], &dir),
        &["NXDOMAIN"],
    );
}

#[test]
fn pod_security_warns_the_user_and_annotates_the_audit_log() {
    let scenario = r##"(title: "t", until: "20s", cluster: (nodes: [(name: "n1")], settings: {
        "audit-policy-file": r#"{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
            "rules": [{"level": "Metadata", "users": ["kubernetes-admin"]}]}"#}),
        apply: [inline(r#"
{apiVersion: v1, kind: Namespace, metadata: {name: w, labels:
  {pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/audit: baseline}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: w},
 spec: {hostPID: true, containers: [{name: c, image: nginx}]}}"#)])"##;
    let dir = dir_with_file("explained-warning", "a.ron", scenario);
    let output = run_ok(&["run", "a.ron"], &dir);
    assert_contains_all(
        &output,
        &["the API server warns: would violate PodSecurity \"restricted:latest\""],
    );
    assert!(!output.contains("baseline:latest"), "{output}");
    let audit_log = run_ok(&["explain", "a.ron", "audit create pods -n w", "--json"], &dir);
    assert_contains_all(
        &audit_log,
        &[r#"audit-violations":"would violate PodSecurity \"baseline:latest\""#],
    );
}

#[test]
fn audit_log_records_policy_failures_and_the_authenticated_user() {
    let scenario = r##"(title: "t", until: "40s", cluster: (nodes: [(name: "n1")], settings: {
        "audit-policy-file": r#"{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
            "rules": [{"level": "Metadata", "resources": [{"resources": ["configmaps"]}]}]}"#}),
        apply: [inline(r#"
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p},
 spec: {validations: [{expression: "true"}, {expression: "has(object.data)", message: empty}],
  matchConstraints: {resourceRules:
   [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b},
 spec: {policyName: p, validationActions: [Audit]}}"#)],
        steps: [
            (at: "15s", do: apply(inline("{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}"))),
            (at: "20s", do: use_context(user: "ayse", with: nothing)),
            (at: "21s", do: delete("configmap/c")),
        ],
        expect: [
            eventually(that: audited(user: "system:anonymous", verb: "delete", of: "configmap/c", code: 403)),
            never(that: audited(user: "ayse")),
        ])"##;
    let dir = dir_with_file("explained-audit", "a.ron", scenario);
    run_ok(&["run", "a.ron"], &dir);
    let audit_log =
        run_ok(&["explain", "a.ron", "audit create configmaps -n default", "--json"], &dir);
    let failure = r#"validation_failure":"[{"message":"empty","policy":"p","binding":"b","expressionIndex":1,"validationActions":["Audit"]}]"#;
    assert_contains_all(&audit_log.replace('\\', ""), &[failure]);
}

#[test]
fn admission_policy_sees_defaulted_fields() {
    let scenario = r##"(title: "t", until: "30s", apply: [inline(r#"
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p},
 spec: {matchConstraints: {resourceRules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]},
  validations: [{expression: "object.spec.enableServiceLinks && object.spec.schedulerName == 'default-scheduler'"},
   {expression: "object.spec.containers.all(c, c.terminationMessagePolicy == 'File')"}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b},
 spec: {policyName: p, validationActions: [Deny]}}"#)],
        steps: [
            (at: "20s", do: apply(inline("{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: nginx}]}}"))),
            (at: "21s", do: apply(inline("{apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {enableServiceLinks: false, containers: [{name: c, image: nginx}]}}"))),
        ],
        expect: [eventually(that: exists("pod/a")), never(that: exists("pod/b"))])"##;
    run_ok(&["run", "a.ron"], &dir_with_file("explained-defaults", "a.ron", scenario));
}

/// A webhook that adds a container on every call makes the pod invalid when it is reinvoked.
#[test]
fn webhook_is_reinvoked_only_after_a_later_mutation() {
    let hook = |name: &str| {
        format!(
            "{{name: {name}.a.example, clientConfig: {{url: 'https://a.example'}}, sideEffects: None, \
             reinvocationPolicy: IfNeeded, admissionReviewVersions: [v1], \
             rules: [{{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [pods]}}]}}"
        )
    };
    let exit = |changes: bool| {
        let (first, second) = (hook("one"), hook("two"));
        let scenario = format!(
            r##"(title: "t", until: "40s", cluster: (nodes: [(name: "n1")], webhooks: {{
            "one.a.example": (patch: r#"[{{"op": "add", "path": "/spec/containers/-", "value": {{"name": "h", "image": "a/h:1"}}}}]"#),
            "two.a.example": (when: "{changes}", patch: r#"[{{"op": "add", "path": "/metadata/labels", "value": {{"a": "b"}}}}]"#)}}),
            apply: [inline(r#"{{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {{name: a}}, webhooks: [{first}, {second}]}}"#)],
            steps: [(at: "15s", do: apply(inline(r#"{{apiVersion: v1, kind: Pod, metadata: {{name: p}}, spec: {{containers: [{{name: c, image: "a/c:1"}}]}}}}"#)))],
            expect: [eventually(that: ready("pod/p"))])"##
        );
        process_exit_code(&prova(
            &["run", "a.ron"],
            &dir_with_file("explained-again", "a.ron", &scenario),
        ))
    };
    assert_eq!((exit(false), exit(true)), (0, 1));
}

#[test]
fn can_i_supports_groups_and_non_resource_urls() {
    let dir = folder("explained");
    let can = |question: &str| run_ok(&["explain", "access", question, "--at", "30s"], &dir);
    let robot = "--as system:serviceaccount:vitrin:robot";
    assert!(can(&format!("can-i get /openid/v1/jwks {robot}")).starts_with("yes"));
    assert_eq!(can("can-i get /openid/v1/jwks --as ayse"), "no");
    assert!(can("can-i delete pods -n vitrin --as ayse --as-group gelistirme").starts_with("yes"));
    assert_eq!(can("can-i delete pods -n odeme --as ayse --as-group gelistirme"), "no");
}
