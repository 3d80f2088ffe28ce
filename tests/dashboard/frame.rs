//! The layout shared by all views, their headlines and collapsed rows.

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::page_model::Block;
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::screen_export::cells;
use prova_dashboard::views::VIEWS;
use ratatui::style::Modifier;

use crate::stage::{keys, open, screen_text};

fn open_with_keys(name: &str, line: &str) -> App {
    let mut app = open(name, DisplayOptions::default());
    keys(&mut app, line);
    app.hush();
    app
}

#[track_caller]
fn assert_shows(app: &mut App, line: &str, expected: &[&str]) -> String {
    keys(app, line);
    let text = screen_text(app);
    assert!(expected.iter().all(|part| text.contains(part)), "{line}: {expected:?}\n{text}");
    text
}

#[test]
fn all_views_share_the_same_header_and_footer_layout() {
    let mut app = open_with_keys("first-pod", "g 20s enter");
    for (columns, rows) in [(80, 24), (120, 36)] {
        app.resize(columns, rows);
        let mut frames = Vec::new();
        let others = ["1 tab", "2 enter enter", "w"].map(str::to_owned);
        for line in VIEWS.iter().map(|view| view.keys()).chain(others) {
            keys(&mut app, &line);
            app.hush();
            assert!(!app.screen().headline.says.is_empty(), "{line}");
            let text = screen_text(&mut app);
            let all: Vec<&str> = text.lines().collect();
            assert!(all[0].starts_with("  ❚❚ 20,0 s") && !all[0].contains("adım"), "{text}");
            assert!(all[all.len() - 2].starts_with("  1 "), "{text}");
            // Skip the chart view, which uses its time axis in place of the timeline.
            if line != "9" {
                frames.push(all[all.len() - 5..all.len() - 2].join("\n"));
            }
        }
        frames.dedup();
        assert_eq!(frames.len(), 1, "{frames:#?}");
    }
}

#[test]
fn messages_view_shows_pod_startup_sequence_by_default() {
    let mut app = open_with_keys("first-pod", "g 20s enter");
    let text = assert_shows(&mut app, "4", &["pod/ilk-pod için", "t tuşu hepsini"]);
    assert!(!text.contains("Timer") && !text.contains("Etcd"), "{text}");
    let screen = app.screen();
    let Some(Block::Lanes(story)) = screen.panels[0].page.blocks.first() else { panic!("{text}") };
    let route = |from: usize, to: usize| format!("{} > {}", story.lanes[from], story.lanes[to]);
    let routes: Vec<String> =
        story.arrows.iter().map(|arrow| route(arrow.from, arrow.to)).collect();
    let expected = [
        "kullanıcı > API sunucusu",
        "API sunucusu > zamanlayıcı",
        "zamanlayıcı > API sunucusu",
        "API sunucusu > kubelet@n2",
        "kubelet@n2 > containerd",
        "kubelet@n2 > API sunucusu",
    ];
    assert_eq!(routes, expected, "{text}");
    assert_shows(&mut app, "t", &["bütün iletiler", "yerel olay"]);
    assert_shows(&mut app, "t : nodes enter down 4", &["node/n1 için", "bu düğümü kaydet"]);
}

#[test]
fn each_view_reports_a_failed_node() {
    let mut app = open_with_keys("node-failure", "g 125s enter");
    assert_shows(&mut app, "2", &["istenen durumda değil", "n2 Unknown; database 0/1 hazır"]);
    // System pods on the failed node stay visible; healthy ones are collapsed into one row.
    let folded = assert_shows(&mut app, ": pods enter", &["kube-proxy", "sistem podu"]);
    assert!(!folded.contains("kube-apiserver"), "{folded}");
    keys(&mut app, &format!("{} enter", "down ".repeat(30)));
    assert!(sentences(&app.screen()).join(" ").contains("kube-apiserver"));
    let net = ["siparişler: istekler database servisinde", "✔ backend → ✖ database"];
    assert_shows(&mut app, "7", &[net[0], net[1], "müşteriler: istekler yanıtlanıyor"]);
    keys(&mut app, "3");
    let log = sentences(&app.screen()).join("\n");
    keys(&mut app, "g 12s enter");
    let log = log + &sentences(&app.screen()).join("\n");
    assert!(log.contains("uçları 3 → 2") && log.contains("uçları 0 → 1"), "{log}");
    assert!((0..4).all(|same| !log.contains(&format!("uçları {same} → {same}"))), "{log}");
}

#[test]
fn focused_notes_panel_does_not_use_reverse_video() {
    let mut app = open_with_keys("deleted-claim", "tab");
    let buffer = cells(&app.screen(), app.look().theme);
    let reversed = buffer.content.iter().filter(|cell| cell.modifier.contains(Modifier::REVERSED));
    assert!(reversed.count() < 80, "{}", screen_text(&mut app));
}
