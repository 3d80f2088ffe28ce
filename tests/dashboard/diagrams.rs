//! Tests the pipeline diagrams for API calls, client requests, work queues, etcd writes and address tables.
//! Each diagram highlights the failed stage and explains the failure.

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::flow_diagram_model::{FlowDiagram, StageOutcome};
use prova_dashboard::page_model::Block;
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::theme::Theme;

use crate::stage::{keys, open, screen_text};

fn open_with_keys(name: &str, line: &str) -> App {
    let mut app = open(name, DisplayOptions::default());
    keys(&mut app, line);
    app.hush();
    app
}

fn diagram(app: &mut App) -> FlowDiagram {
    let screen = app.screen();
    let Some(Block::Diagram(diagram)) = screen.panels[0].page.blocks.first() else {
        panic!("no diagram:\n{}", screen_text(app));
    };
    diagram.clone()
}

/// The name and label of the failed stage. Asserts that later stages are not reached.
fn failed_stage(app: &mut App) -> String {
    let stations = diagram(app).stations;
    let Some(index) = stations.iter().position(|station| station.passing == StageOutcome::Stops)
    else {
        assert!(
            stations.iter().all(|station| station.passing != StageOutcome::Unreached),
            "{stations:?}"
        );
        return String::new();
    };
    assert!(stations[index + 1..].iter().all(|station| station.passing == StageOutcome::Unreached));
    format!("{}: {}", stations[index].name, stations[index].word)
}

#[track_caller]
fn assert_explanation(app: &mut App, expected: &[&str]) {
    keys(app, "w");
    let text = sentences(&app.screen()).join("\n");
    assert!(expected.iter().all(|part| text.contains(part)), "{expected:?}\n{text}");
    keys(app, "esc");
}

#[test]
fn api_call_stops_at_the_stage_that_rejected_it() {
    let mut app = open_with_keys("who-asks", "g 82s enter 8");
    assert_eq!(failed_stage(&mut app), "kimlik: 401");
    assert_explanation(&mut app, &["ilk bekçiden", "x509", "kubectl scale"]);
    keys(&mut app, "g 92s enter");
    assert_eq!(failed_stage(&mut app), "");
    keys(&mut app, "g 96s enter");
    assert_eq!(failed_stage(&mut app), "yetki: 403");
    assert_explanation(&mut app, &["ikinci bekçiden", "yeterli en dar rol"]);
    // The diagram follows the selection.
    keys(&mut app, "up");
    assert_eq!(failed_stage(&mut app), "");
    let mut app = open_with_keys("admission-webhook", "g 46s enter 8 enter");
    assert_eq!(failed_stage(&mut app), "giriş denetimi: 403");
    assert_explanation(&mut app, &["üçüncü bekçiden", "latest etiketi kullanılamaz"]);
}

#[test]
fn admission_stage_lists_its_mutations() {
    let mut app = open_with_keys(
        "first-pod",
        "g 10s enter 8 / create space ilk-pod space !Event space !binding enter",
    );
    let stations = diagram(&mut app).stations;
    assert_eq!(stations[3].word, "değiştirdi");
    assert!(stations[3].more.contains(&"serviceAccountName".to_owned()), "{stations:?}");
}

#[test]
fn request_diagram_stops_at_the_failed_hop() {
    for (name, moment, expected, cause) in [
        ("node-failure", "50s", "", "kaybolmadı"),
        ("node-failure", "109500ms", "pod: yanıt yok", "n2 adlı düğüm çöktü"),
        ("system-pods", "80s", "DNS: yanıt yok", "coredns"),
        ("network-policy", "90s", "politika: düşürdü", "networkpolicy/"),
        ("ingress", "210s", "yönlendirici: 503", "sepet"),
    ] {
        let mut app = open_with_keys(name, &format!("g {moment} enter 7"));
        assert_eq!(failed_stage(&mut app), expected, "{name} {moment}");
        assert_explanation(&mut app, &[cause]);
        keys(&mut app, "enter");
        assert_eq!(failed_stage(&mut app), expected, "{name} {moment}: the client's own page");
    }
}

#[test]
fn controller_diagram_shows_its_queue_and_sync_cause() {
    let mut app = open_with_keys("node-failure", "g 5100ms enter : controllers enter");
    let busy = diagram(&mut app);
    assert!(busy.stations.iter().any(|station| station.word.starts_with('■')), "{busy:?}");
    keys(&mut app, "g 110s enter / deployment enter");
    let idle = diagram(&mut app);
    assert!(idle.stations.iter().all(|station| !station.word.contains('■')), "{idle:?}");
    assert_explanation(&mut app, &["Son işlediği nesne: frontend", "n2 adlı düğüm çöktü"]);
}

#[test]
fn secret_stays_unencrypted_until_rewritten() {
    let mut app = open_with_keys("secret-at-rest", "g 150s enter : etcd enter");
    assert!(diagram(&mut app).says.letters().contains("2 Secret diskte şifresiz"));
    assert_explanation(&mut app, &["en son şu anahtar yazıldı: /registry/"]);
    keys(&mut app, "/ secrets/default/kasa enter enter");
    let disk = |app: &mut App| diagram(app).stations.pop().expect("a disk").passing;
    assert_eq!(disk(&mut app), StageOutcome::Holds);
    assert_explanation(&mut app, &["şifresiz yazıldı", "kubectl apply"]);
    keys(&mut app, "g 250s enter");
    assert_eq!(disk(&mut app), StageOutcome::Passes);
    assert_explanation(&mut app, &["bu değeri şifreledi"]);
}

#[test]
fn dashboard_explains_a_machine_outage_in_a_scenario_without_kubernetes() {
    let mut app = open_with_keys("before-kubernetes", "g 35m enter");
    assert_explanation(&mut app, &["n1 çalışmıyor", "Nöbetçi uyuyor", "n1 adlı düğüm çöktü"]);
    keys(&mut app, "g 50m enter");
    assert_explanation(&mut app, &["Çalışmayanlar: ", "Nöbetçi uyuyor"]);
}

#[test]
fn address_table_shows_live_and_stale_entries() {
    let mut app = open_with_keys("before-kubernetes-six", "g 2600s enter t enter");
    assert_eq!((diagram(&mut app).stations.len(), failed_stage(&mut app)), (3, String::new()));
    let mut app = open_with_keys("before-kubernetes-six", "g 1900s enter t down down down enter");
    assert!(failed_stage(&mut app).starts_with("o adreste"), "{}", screen_text(&mut app));
}

#[test]
fn diagrams_match_their_snapshots() {
    let cases = [
        ("call", "who-asks", "g 96s enter 8 enter"),
        ("request", "network-policy", "g 90s enter 7 enter"),
        ("queue", "node-failure", "g 5100ms enter : controllers enter enter"),
        ("key", "secret-at-rest", "g 60s enter : etcd enter / secrets/default/kasa enter enter"),
        ("machine", "before-kubernetes-six", "g 60s enter t enter"),
    ];
    let plain =
        DisplayOptions { ascii: true, theme: Theme::monochrome(), ..DisplayOptions::default() };
    let wide = DisplayOptions { size: (120, 36), ..DisplayOptions::default() };
    for (kind, name, line) in cases {
        for (form, options) in
            [("80x24", DisplayOptions::default()), ("120x36", wide), ("ascii", plain)]
        {
            let mut app = open(name, options);
            keys(&mut app, line);
            app.hush();
            let text = screen_text(&mut app);
            assert!(!options.ascii || text.is_ascii() && !text.contains("??"), "{text}");
            insta::assert_snapshot!(format!("{kind}-{form}"), text);
        }
    }
}

#[test]
fn sequence_diagram_keeps_its_headers_visible_when_scrolled() {
    let text = screen_text(&mut open_with_keys("node-failure", "g 110s enter 4 t"));
    assert!(text.contains("etcd-1") && text.contains("apiserver"), "{text}");
}
