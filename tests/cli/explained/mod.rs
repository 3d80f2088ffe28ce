//! What the program tells of the three guards and of the network: warnings, rights, the way of a request.

mod failures;
mod remedies;

use super::{code, err, folder, out, prova, with};

/// The output of a command in English that ends well.
fn said(words: &[&str], place: &std::path::PathBuf) -> String {
    let output = prova(&[words, &["--lang", "en", "--plain"]].concat(), place);
    assert_eq!(code(&output), 0, "{}{}", out(&output), err(&output));
    out(&output).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn a_request_is_told_from_its_name_to_its_answer() {
    let place = folder("explained");
    let way = |scenario, client: &str, at| {
        said(&["explain", scenario, &format!("request {client}"), "--at", at], &place)
    };
    let name = "name frontend.default.svc.cluster.local";
    let in_turn = way("proxy-modes", "sepet", "60500ms");
    has(&in_turn, &[name, "ipvs (rr) on n1: the next of 3", "pod frontend-", "answer came"]);
    assert_eq!(in_turn.matches("█ 10").count(), 3, "thirty requests, three pods\n{in_turn}");
    has(&way("cluster-dns", "sepet", "75s"), &["from the cache", "n1 has no rule", "timed out"]);
    has(&way("cluster-dns", "sepet", "290s"), &["was asked and did not answer"]);
    has(&way("which-pod", "yapışkan", "60s"), &["sessionAffinity on n1"]);
    has(&way("service-types", "buluttan", "2m"), &["load balancer (203.0.113.1)"]);
    assert_eq!(code(&prova(&["explain", "proxy-modes", "request nobody"], &place)), 2);
}

#[test]
fn other_proxy_modes_choose_otherwise() {
    let place = folder("explained");
    let way = |setting| {
        said(
            &["explain", "proxy-modes", "request sepet", "--at", "60500ms", "--set", setting],
            &place,
        )
    };
    has(&way("proxy-mode=nftables"), &["nftables on n1: one of 3 endpoints, at random"]);
    has(&way("ipvs-scheduler=sh"), &["by the client's address", "█ 30"]);
}

#[test]
fn an_answer_is_kept_no_longer_than_its_records_allow() {
    let place = folder("explained");
    let words = ["explain", "cluster-dns", "request sepet", "--at", "80s", "--set", "dns-ttl=1s"];
    assert!(said(&words, &place).starts_with("The last request that was served"));
    let records = said(&["explain", "cluster-dns", "dns frontend", "--at", "60s"], &place);
    has(&records, &["30 IN A 10.", "_http._tcp.frontend.default.svc.cluster.local 30 IN SRV 80"]);
    has(&said(&["explain", "cluster-dns", "dns nobody", "--at", "10s"], &place), &["NXDOMAIN"]);
}

#[test]
fn a_warning_reaches_the_person_and_an_audit_the_trail() {
    let scenario = r##"(title: "t", until: "20s", cluster: (nodes: [(name: "n1")], settings: {
        "audit-policy-file": r#"{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
            "rules": [{"level": "Metadata", "users": ["kubernetes-admin"]}]}"#}),
        apply: [inline(r#"
{apiVersion: v1, kind: Namespace, metadata: {name: w, labels:
  {pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/audit: baseline}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: w},
 spec: {hostPID: true, containers: [{name: c, image: nginx}]}}"#)])"##;
    let place = with("explained-warning", "a.ron", scenario);
    let story = said(&["run", "a.ron"], &place);
    has(&story, &["the API server warns: would violate PodSecurity \"restricted:latest\""]);
    assert!(!story.contains("baseline:latest"), "{story}");
    let trail = said(&["explain", "a.ron", "audit create pods -n w", "--json"], &place);
    has(&trail, &[r#"audit-violations":"would violate PodSecurity \"baseline:latest\""#]);
}

#[test]
fn the_trail_has_what_a_policy_audits_and_whom_the_server_saw() {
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
    let place = with("explained-audit", "a.ron", scenario);
    said(&["run", "a.ron"], &place);
    let trail = said(&["explain", "a.ron", "audit create configmaps -n default", "--json"], &place);
    let failure = r#"validation_failure":"[{"message":"empty","policy":"p","binding":"b","expressionIndex":1,"validationActions":["Audit"]}]"#;
    has(&trail.replace('\\', ""), &[failure]);
}

#[test]
fn a_policy_sees_what_the_server_fills_in() {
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
    said(&["run", "a.ron"], &with("explained-defaults", "a.ron", scenario));
}

/// A webhook that adds a container whenever it is asked makes a pod invalid the second time.
#[test]
fn a_webhook_is_asked_again_only_if_somebody_changed_the_object_after_it() {
    let hook = |name: &str| {
        format!(
            "{{name: {name}.a.example, clientConfig: {{url: 'https://a.example'}}, sideEffects: None, \
             reinvocationPolicy: IfNeeded, admissionReviewVersions: [v1], \
             rules: [{{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [pods]}}]}}"
        )
    };
    let exit = |changes: bool| {
        let (one, two) = (hook("one"), hook("two"));
        let scenario = format!(
            r##"(title: "t", until: "40s", cluster: (nodes: [(name: "n1")], webhooks: {{
            "one.a.example": (patch: r#"[{{"op": "add", "path": "/spec/containers/-", "value": {{"name": "h", "image": "a/h:1"}}}}]"#),
            "two.a.example": (when: "{changes}", patch: r#"[{{"op": "add", "path": "/metadata/labels", "value": {{"a": "b"}}}}]"#)}}),
            apply: [inline(r#"{{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {{name: a}}, webhooks: [{one}, {two}]}}"#)],
            steps: [(at: "15s", do: apply(inline(r#"{{apiVersion: v1, kind: Pod, metadata: {{name: p}}, spec: {{containers: [{{name: c, image: "a/c:1"}}]}}}}"#)))],
            expect: [eventually(that: ready("pod/p"))])"##
        );
        code(&prova(&["run", "a.ron"], &with("explained-again", "a.ron", &scenario)))
    };
    assert_eq!((exit(false), exit(true)), (0, 1));
}

#[test]
fn can_i_knows_the_groups_of_accounts_and_paths() {
    let place = folder("explained");
    let can = |question: &str| said(&["explain", "access", question, "--at", "30s"], &place);
    let robot = "--as system:serviceaccount:vitrin:robot";
    assert!(can(&format!("can-i get /openid/v1/jwks {robot}")).starts_with("yes"));
    assert_eq!(can("can-i get /openid/v1/jwks --as ayse"), "no");
    assert!(can("can-i delete pods -n vitrin --as ayse --as-group gelistirme").starts_with("yes"));
    assert_eq!(can("can-i delete pods -n odeme --as ayse --as-group gelistirme"), "no");
}
