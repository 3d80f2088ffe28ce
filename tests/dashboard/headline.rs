//! Tests that the map's headline is accurate, that pressing `w` explains it, and that lessons do not reveal
//! answers early.

use prova_cluster::ElectionGroup;
use prova_dashboard::app::{App, DisplayOptions};
use prova_narration::explanation::{Subject, explain};
use prova_observe::{Fact, FactKind};
use prova_wire::Note;

use crate::interventions::Intervened;
use crate::stage::{keys, open, screen_text};

#[test]
fn map_reports_degraded_states() {
    let rows = [
        ("operator", "220s", "pod eksik."),
        ("high-availability", "65s", "▲ API sunucusu 2/3"),
        ("slow-disks", "185s", "3 üyesinin diski yavaş"),
        ("expired-certificates", "606s", "▲ sertifika geçersiz"),
        ("api-flood", "250s", "API sunucusu dolu"),
        ("fault-tour", "185s", "backend podları geç yanıt veriyor"),
        ("closing-namespace", "75s", "1 pod kapanıyor"),
        ("missing-config", "130s", "kasa podu hazır değil: FailedMount"),
        ("node-shutdown", "75s", "n2 kapalı."),
        ("component-accounts", "50s", "generic-garbage-collector işini yapamıyor"),
    ];
    for (scenario, at, expected) in rows {
        let mut app =
            open(scenario, DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
        keys(&mut app, &format!("g {at} enter 1"));
        let text = screen_text(&mut app);
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn diagram_never_covers_the_second_row_of_the_headline() {
    for scenario in ["first-pod", "resource-quota", "node-failure"] {
        for height in [24, 25, 28, 30] {
            let options = DisplayOptions { size: (80, height), ..DisplayOptions::default() };
            let mut app = open(scenario, options);
            keys(&mut app, "g 20s enter 1");
            let text = screen_text(&mut app);
            let row = text.lines().nth(1).unwrap_or_default();
            assert!(!row.contains(['╭', '┏', '╔', '═']), "{text}");
        }
    }
}

#[test]
fn why_headline_dates_an_earlier_event_and_is_never_only_a_label() {
    for (scenario, pressed, expected) in [
        ("node-failure", "down enter esc g 104s enter w", "Son değişiklik 3,7 s anında"),
        ("scale-up", "g 9m enter w", "Son değişiklik "),
    ] {
        let mut app =
            open(scenario, DisplayOptions { size: (80, 24), ..DisplayOptions::default() });
        keys(&mut app, pressed);
        let text = screen_text(&mut app);
        assert!(text.lines().next().is_some_and(|row| row.contains(expected)), "{text}");
    }
}

#[test]
fn why_panel_defaults_to_object_in_status_headline() {
    let rows = [
        ("rolling-update", "63s", "Neden?  pod/frontend"),
        ("cluster-dns", "75s", "isteği"),
        ("refused-pods", "75s", "Neden?  deployment/odeme/kasa"),
    ];
    for (scenario, at, expected) in rows {
        let mut app =
            open(scenario, DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
        keys(&mut app, &format!("g {at} enter 1 w"));
        let text = screen_text(&mut app);
        assert!(text.contains(expected) && !text.contains("Neden?  node/"), "{text}");
    }
}

#[test]
fn why_shortcut_works_while_lesson_panel_has_focus() {
    let mut app =
        open("node-failure", DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
    keys(&mut app, "g 104s enter tab w");
    let text = screen_text(&mut app);
    assert!(text.contains("Neden?  node/n2"), "{text}");
}

#[test]
fn lesson_heading_is_hidden_until_its_event_occurs() {
    let mut app =
        open("rolling-update", DisplayOptions { size: (160, 45), ..DisplayOptions::default() });
    assert!(!screen_text(&mut app).contains("Sağlam sürüm, bozuk sürüm"));
    keys(&mut app, "g 61s enter tab down down down down down down down down");
    assert!(
        screen_text(&mut app).contains("Sağlam sürüm, bozuk sürüm"),
        "{}",
        screen_text(&mut app)
    );
}

#[test]
fn machine_is_still_shown_after_its_node_is_deleted() {
    let mut app =
        open("node-failure", DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
    keys(&mut app, "g 30s enter : eylem space delete(\"node/n1\") enter g 40s enter 1");
    let text = screen_text(&mut app);
    assert!(text.contains("makinesi çalışıyor: n1") && text.contains("n1 silindi"), "{text}");
}

#[test]
fn non_voting_member_is_not_shown_as_a_follower() {
    for (at, expected) in [("105s", "çıkarıldı"), ("150s", "öğrenci")] {
        let mut app = open("etcd-member", DisplayOptions::default());
        for line in [format!("g {at} enter 5"), "t".to_owned()] {
            keys(&mut app, &line);
            let text = screen_text(&mut app);
            assert!(text.contains(expected) && text.matches("takipçi").count() == 1, "{text}");
        }
    }
}

#[test]
fn scenario_without_kubernetes_shows_no_components() {
    let mut app = open(
        "before-kubernetes-two",
        DisplayOptions { size: (120, 36), ..DisplayOptions::default() },
    );
    keys(&mut app, "g 1h enter 6");
    assert!(screen_text(&mut app).contains("Bu senaryoda Kubernetes olmadığı"));
    keys(&mut app, "3 / kube-proxy@ enter");
    assert!(!screen_text(&mut app).contains("kube-proxy@n1"));
}

const WRONG_PROBE: &str = r##"(title: "t", until: "3m", cluster: (nodes: [(name: "n", count: 2)]), apply: [inline(r#"
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx, readinessProbe: {httpGet: {port: 9090}}}]}}
"#)])"##;

fn english() -> DisplayOptions {
    DisplayOptions { size: (140, 50), lang: prova_ui_texts::Lang::En, ..DisplayOptions::default() }
}

#[test]
fn headline_and_why_panel_give_the_diagnosis_of_a_failing_probe() {
    let mut app = crate::stage::open_text(WRONG_PROBE, english());
    keys(&mut app, "g 2m enter 1");
    let text = screen_text(&mut app);
    assert!(text.contains("readinessProbe") && !text.contains("No problem is visible"), "{text}");
    keys(&mut app, "w");
    let text = screen_text(&mut app);
    assert!(text.contains("nothing listens on port 9090"), "{text}");
}

#[test]
fn headline_names_the_webhook_that_rejects_replacements() {
    let mut app = open("admission-webhook", english());
    keys(&mut app, "g 4m enter 1");
    let text = screen_text(&mut app);
    assert!(text.contains("No new bekci pods") && text.contains("webhook podlar.bekci"), "{text}");
}

#[test]
fn diagnosis_has_the_problems_that_the_headline_reports() {
    let rows = [
        ("api-flood", "g 250s", "cannot keep up", "over its concurrency limit"),
        ("where-data-lives", "g 100s", "Data is lost", "data is lost"),
        (
            "node-failure",
            "g 30s enter : eylem space delete(\"node/n1\") enter g 40s",
            "The Node is deleted",
            "node/n1 was deleted",
        ),
    ];
    for (scenario, line, headline, finding) in rows {
        let mut app = open(scenario, english());
        keys(&mut app, &format!("{line} enter 1"));
        let text = screen_text(&mut app);
        assert!(text.contains(headline), "{text}");
        let run = app.timeline().expect("a run").1.run();
        let diagnosis = explain(run, &Subject::Cluster, prova_ui_texts::Lang::En).diagnosis;
        assert!(diagnosis.iter().any(|found| found.text.contains(finding)), "{diagnosis:?}");
    }
}

#[test]
fn configuration_is_stale_only_after_a_value_that_the_pod_reads_has_changed() {
    let scenario = r##"(title: "t", until: "3m", apply: [inline(r#"
{apiVersion: v1, kind: ConfigMap, metadata: {name: cfg}, data: {a: "1", b: "1"}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx, env: [{name: A, valueFrom: {configMapKeyRef: {name: cfg, key: a}}}]}]}}
"#)], steps: [(at: "30s", do: kubectl(r#"patch configmap cfg -p '{"data":{"b":"2"}}'"#)), (at: "60s", do: kubectl(r#"patch configmap cfg -p '{"data":{"a":"2"}}'"#))])"##;
    let mut app = crate::stage::open_text(scenario, english());
    for (at, is_stale) in [("50s", false), ("70s", true)] {
        keys(&mut app, &format!("g {at} enter 1"));
        let text = screen_text(&mut app);
        assert_eq!(text.contains("runs with stale configuration"), is_stale, "{text}");
    }
}

#[test]
fn why_panel_explains_the_headline_and_names_its_keys() {
    let rows = [
        ("scale-up", "g 366s enter 9 w", "Neden?  horizontalpodautoscaler"),
        ("node-failure", "g 404s enter 1 w", "Neden?  pod/database-bb4766599-d5"),
        ("leader-election", "g 62s enter 5 w", "Neden?  etcd-2"),
        ("node-failure", "g 404s enter 1 w", "Esc kapat  ↑↓ kaydır  c çatalla"),
        ("node-failure", "g 404s enter 1 w c enter enter", "değer (saniye): 300"),
        ("node-failure", "g 404s enter 1 w c enter enter", "Enter çatalla"),
        ("node-failure", "g 404s enter 1 w w end", "404,0 s"),
        ("node-failure", "1", "q çık"),
    ];
    for (scenario, presses, expected) in rows {
        let mut app =
            open(scenario, DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
        keys(&mut app, presses);
        let text = screen_text(&mut app);
        assert!(text.contains(expected), "{presses}: {text}");
    }
}

/// A shop whose Service sends to a closed port until 60 s, beside a Service whose Deployment has no replicas.
const CLOSED_PORT: &str = r##"(title: "t", until: "2m", apply: [inline(r#"
{apiVersion: apps/v1, kind: Deployment, metadata: {name: archive}, spec: {replicas: 0, selector: {matchLabels: {app: archive}}, template: {metadata: {labels: {app: archive}}, spec: {containers: [{name: web, image: nginx}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: archive}, spec: {selector: {app: archive}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: shop, labels: {app: shop}}, spec: {containers: [{name: web, image: nginx}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80, targetPort: 9000}]}}
"#)], traffic: [(name: "buyers", service: "shop", rate: constant(5), start: "30s")],
    steps: [(at: "60s", do: kubectl(r#"patch service shop --type=merge -p '{"spec":{"ports":[{"port":80,"targetPort":80}]}}'"#))])"##;

fn picture_headline(app: &mut App) -> String {
    let screen = app.screen();
    let head = screen.panels[0].page.picture().expect("a picture").head();
    format!("{} {}", head.says, head.more)
}

#[test]
fn lost_requests_are_explained_by_their_own_service_and_are_past_after_the_repair() {
    let mut app = crate::stage::open_text(CLOSED_PORT, english());
    keys(&mut app, "g 50s enter 1");
    let text = picture_headline(&mut app);
    assert!(text.contains("being lost") && text.contains("9000"), "{text}");
    assert!(!text.contains("archive"), "{text}");

    let run = app.timeline().expect("a run").1.run();
    let facts = run.seen().expect("an observation").facts.iter();
    let is_loss = |fact: &Fact| matches!(fact.what, FactKind::Noted(Note::Request(_)));
    let (loss, _) = facts.filter(|(_, fact)| is_loss(fact)).last().expect("a lost request");
    let explanation = explain(run, &Subject::Fact(loss), prova_ui_texts::Lang::En);
    assert!(
        explanation.diagnosis.iter().any(|finding| finding.text.contains("9000")),
        "{explanation:?}"
    );
    // No fault or command led to the loss, so the diagnosis is the whole answer.
    assert!(explanation.chain.is_empty(), "{explanation:?}");

    keys(&mut app, "g 64s enter");
    let text = picture_headline(&mut app);
    assert!(text.starts_with("The last lost request was"), "{text}");
}

#[test]
fn election_sentences_claim_no_lease_and_no_quorum_that_is_missing() {
    let mut lease = Intervened::open("leader-election");
    keys(&mut lease.app, "g 103s enter 5");
    assert!(picture_headline(&mut lease.app).contains("still names"));
    lease.enter("kubectl delete lease kube-scheduler -n kube-system");
    keys(&mut lease.app, "g 103100ms enter");
    let text = picture_headline(&mut lease.app);
    assert!(text.starts_with("Nobody holds the Lease."), "{text}");

    let mut isolated = Intervened::open("leader-election");
    keys(&mut isolated.app, "g 40s enter");
    isolated.enter("do partition([etcd(3)], [etcd(1), etcd(2)])");
    keys(&mut isolated.app, "g 40500ms enter");
    let etcd =
        explain(isolated.run(), &Subject::Group(ElectionGroup::Etcd), prova_ui_texts::Lang::En);
    let remarks: Vec<&str> = etcd.remarks.iter().map(|remark| remark.text.as_str()).collect();
    assert_eq!(remarks, ["etcd-3 leads; a write needs a quorum, which is 2 of 3 members"]);
}
