//! The map's layers, countdowns and request routes, over real runs.

use prova_dashboard::app::{App, DisplayOptions};
use prova_ui_texts::Lang;

use crate::stage::{keys, open, open_text, screen_text};

fn screen_at(app: &mut App, moment: &str) -> String {
    keys(app, &format!("g {moment} enter"));
    app.hush();
    screen_text(app)
}

fn small_screen_options() -> DisplayOptions {
    DisplayOptions { size: (80, 24), ..DisplayOptions::default() }
}

/// Asserts that the screen contains all `parts` and that the headline does not report a healthy cluster.
#[track_caller]
fn assert_shows_problem(text: &str, parts: &[&str]) {
    let picture: String = text.lines().skip(2).collect();
    for part in parts {
        assert!(picture.contains(part), "{part}:\n{text}");
    }
    assert!(!text.contains("Görünen bir sorun yok"), "{text}");
}

/// A scenario with a Deployment, and a Service that selects `label`.
fn stall_scenario(label: &str, steps: &str) -> String {
    format!(
        r##"(title: "t", until: "2m", cluster: (nodes: [(name: "n", count: 2)], images: {{"stall": (stop: "50s")}}),
steps: [{steps}], apply: [inline(r#"
apiVersion: apps/v1
kind: Deployment
metadata: {{name: stall}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: stall}}}}
  template:
    metadata: {{labels: {{app: stall}}}}
    spec: {{containers: [{{name: main, image: "stall:1"}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: stall}}
spec: {{selector: {{app: {label}}}, ports: [{{port: 80}}]}}
"#)])"##
    )
}

#[test]
fn map_shows_a_new_pod_moving_from_scheduler_to_container_runtime() {
    let mut app = open("first-pod", small_screen_options());
    assert_shows_problem(
        &screen_at(&mut app, "5022ms"),
        &["API sunucusu", "┃ ○ ilk-pod → n2", "✔ seçildi", "▼"],
    );
    assert_shows_problem(
        &screen_at(&mut app, "7s"),
        &["✔ ilk-pod → n2", "[containerd]", "◐ ilk-pod", "◉"],
    );
}

#[test]
fn only_services_without_endpoints_are_highlighted() {
    let text =
        screen_at(&mut open_text(&stall_scenario("stal", ""), small_screen_options()), "20s");
    assert_shows_problem(&text, &["hiç uç yok", "app=stal ", "app=stall", "▀▄ ▄▀"]);
    let text =
        screen_at(&mut open_text(&stall_scenario("stall", ""), small_screen_options()), "20s");
    assert!(text.contains("Görünen bir sorun yok") && !text.contains("Service"), "{text}");
}

#[test]
fn map_shows_volume_contents_and_reports_data_loss() {
    let mut app = open("deleted-claim", small_screen_options());
    let text = screen_at(&mut app, "130s");
    assert!(text.contains("■ siparisler") && text.contains("Terminating"), "{text}");
    assert!(!text.contains("yok oldu"), "{text}");
    // The new claim is bound, the old volume still exists, and the pod has not started.
    let text = screen_at(&mut app, "247s");
    assert!(text.contains("yeni disk") && !text.contains("■ siparisler"), "{text}");
    assert_shows_problem(
        &screen_at(&mut app, "270s"),
        &["yeni disk", "boş", "siparisler: 42", "yok oldu"],
    );
    let text = screen_at(&mut open("where-data-lives", small_screen_options()), "200s");
    assert_shows_problem(&text, &["kaldı: n1", "■ note"]);
    assert_eq!(text.matches("yok oldu").count(), 2, "{text}");
}

#[test]
fn map_shows_missing_and_stale_config_but_hides_secrets() {
    let mut app = open("missing-config", small_screen_options());
    assert_shows_problem(&screen_at(&mut app, "30s"), &["tarif", "böyle bir nesne yok"]);
    let text = screen_at(&mut app, "185s");
    assert_shows_problem(&text, &["TUZ=bol", "eski: TUZ=az", "eski (dosya)", "parola=****"]);
    let text = screen_at(&mut app, "290s");
    assert!(text.contains("eski: TUZ=az") && !text.contains("eski (dosya)"), "{text}");
}

#[test]
fn map_shows_partial_outage_and_toleration_countdown() {
    let text = screen_at(&mut open("node-failure", small_screen_options()), "120s");
    assert_shows_problem(
        &text,
        &["✔ sayfalar açılıyor", "● backend ━✖ ◌ database", "284 s → tahliye"],
    );
    assert!(text.contains("Sayfalar açılıyor, siparişler başarısız"), "{text}");
    assert!(!text.contains("kubelet"), "{text}");
}

#[test]
fn map_shows_countdowns_for_grace_periods_and_backoffs() {
    let scenario = stall_scenario("stall", r#"(at: "20s", do: scale("deployment/stall", 1))"#);
    let mut app = open_text(&scenario, small_screen_options());
    assert_shows_problem(&screen_at(&mut app, "30500ms"), &["○ stall", " 20 s"]);
    let mut app = open("pod-life", small_screen_options());
    assert_shows_problem(&screen_at(&mut app, "110s"), &["cokuyor 25 s"]);
    assert_shows_problem(&screen_at(&mut app, "115s"), &["cokuyor 20 s"]);
}

#[test]
fn map_groups_similar_pods_to_fit_small_screen() {
    let scenario = stall_scenario("stall", r#"(at: "10s", do: scale("deployment/stall", 60))"#);
    let text = screen_at(&mut open_text(&scenario, small_screen_options()), "30s");
    assert!(text.contains('×') && !text.contains(" +"), "{text}");
}

#[test]
fn layer_key_cycles_through_map_layers_and_escape_exits() {
    let parts = [
        "API server",
        "Service",
        "No application has a ConfigMap",
        "No pod uses",
        "0 restarts",
        "n1",
    ];
    for size in [(60, 17), (80, 17), (80, 24), (120, 36)] {
        let options =
            DisplayOptions { size, lang: Lang::En, ascii: true, ..DisplayOptions::default() };
        let mut app = open_text(&stall_scenario("stall", ""), options);
        let initial = screen_at(&mut app, "15s");
        for part in parts {
            keys(&mut app, "o");
            app.hush();
            let text = screen_text(&mut app);
            assert!(text.is_ascii() && text.contains(part), "{size:?} {part}:\n{text}");
        }
        keys(&mut app, "o esc");
        app.hush();
        assert_eq!(screen_text(&mut app), initial);
    }
}

#[test]
fn a_completed_pod_stays_on_the_map_and_does_not_count_as_terminating() {
    let text = screen_at(&mut open("workloads", small_screen_options()), "95s");
    assert!(text.contains("✔ invoices") && !text.contains("kapanıyor"), "{text}");
}

#[test]
fn the_cross_of_a_dead_machine_covers_no_pod() {
    for size in [(80, 24), (100, 24), (120, 24), (120, 29), (160, 45)] {
        let mut app = open("night-shift", DisplayOptions { size, ..DisplayOptions::default() });
        let text = screen_at(&mut app, "100s");
        let shown = ["◌ elle-3", "◌ elle-4", "◌ sef"].iter().all(|pod| text.contains(pod));
        assert!(shown && (text.contains("▀▄ ▄▀") || text.contains("╌ ✖ ╌")), "{text}");
    }
}
