//! The ways with stations: a call through the guards, a request from name to answer, a queue, a value on
//! its way to the disk, a table of addresses. Each marks where it ends, and answers "why?".

use prova::dashboard::app::{App, DisplayOptions};
use prova::dashboard::flow_diagram_model::{Diagram, StageOutcome};
use prova::dashboard::page_model::Block;
use prova::dashboard::plain_text_renderer::sentences;
use prova::dashboard::theme::Theme;

use crate::stage::{keys, open, screen_text};

fn at(name: &str, line: &str) -> App {
    let mut app = open(name, DisplayOptions::default());
    keys(&mut app, line);
    app.hush();
    app
}

fn diagram(app: &mut App) -> Diagram {
    let screen = app.screen();
    let Some(Block::Diagram(diagram)) = screen.panels[0].page.blocks.first() else {
        panic!("no diagram:\n{}", screen_text(app));
    };
    diagram.clone()
}

/// The station at which the way ends, and its word; nothing behind it is reached.
fn end(app: &mut App) -> String {
    let stations = diagram(app).stations;
    let Some(place) = stations.iter().position(|one| one.passing == StageOutcome::Stops) else {
        assert!(stations.iter().all(|one| one.passing != StageOutcome::Unreached), "{stations:?}");
        return String::new();
    };
    assert!(stations[place + 1..].iter().all(|one| one.passing == StageOutcome::Unreached));
    format!("{}: {}", stations[place].name, stations[place].word)
}

#[track_caller]
fn why_says(app: &mut App, wanted: &[&str]) {
    keys(app, "w");
    let said = sentences(&app.screen()).join("\n");
    assert!(wanted.iter().all(|words| said.contains(words)), "{wanted:?}\n{said}");
    keys(app, "esc");
}

#[test]
fn a_call_ends_at_the_guard_that_refused_it() {
    let mut app = at("who-asks", "g 82s enter 8");
    assert_eq!(end(&mut app), "kimlik: 401");
    why_says(&mut app, &["ilk bekçiden", "x509", "kubectl scale"]);
    keys(&mut app, "g 92s enter");
    assert_eq!(end(&mut app), "");
    keys(&mut app, "g 96s enter");
    assert_eq!(end(&mut app), "yetki: 403");
    why_says(&mut app, &["ikinci bekçiden", "yetecek en küçük rol"]);
    // The picture follows the choice.
    keys(&mut app, "up");
    assert_eq!(end(&mut app), "");
    let mut app = at("admission-webhook", "g 46s enter 8 enter");
    assert_eq!(end(&mut app), "giriş denetimi: 403");
    why_says(&mut app, &["üçüncü bekçiden", "latest etiketi kullanılamaz"]);
}

#[test]
fn the_third_guard_says_what_it_changed() {
    let mut app =
        at("first-pod", "g 10s enter 8 / create space ilk-pod space !Event space !binding enter");
    let stations = diagram(&mut app).stations;
    assert_eq!(stations[3].word, "değiştirdi");
    assert!(stations[3].more.contains(&"serviceAccountName".to_owned()), "{stations:?}");
}

#[test]
fn a_request_ends_at_the_link_that_broke() {
    for (name, moment, wanted, cause) in [
        ("node-failure", "50s", "", "kaybolmadı"),
        ("node-failure", "109500ms", "pod: yanıt yok", "n2 adlı düğüm çöktü"),
        ("system-pods", "80s", "DNS: yanıt yok", "coredns"),
        ("network-policy", "90s", "politika: düşürdü", "networkpolicy/"),
        ("ingress", "210s", "yönlendirici: 503", "sepet"),
    ] {
        let mut app = at(name, &format!("g {moment} enter 7"));
        assert_eq!(end(&mut app), wanted, "{name} {moment}");
        why_says(&mut app, &[cause]);
        keys(&mut app, "enter");
        assert_eq!(end(&mut app), wanted, "{name} {moment}: the client's own page");
    }
}

#[test]
fn a_controller_shows_its_queue_as_cells_and_why_it_worked() {
    let mut app = at("node-failure", "g 5100ms enter : controllers enter");
    let busy = diagram(&mut app);
    assert!(busy.stations.iter().any(|one| one.word.starts_with('■')), "{busy:?}");
    keys(&mut app, "g 110s enter / deployment enter");
    let idle = diagram(&mut app);
    assert!(idle.stations.iter().all(|one| !one.word.contains('■')), "{idle:?}");
    why_says(&mut app, &["En son şuna baktı: frontend", "n2 adlı düğüm çöktü"]);
}

#[test]
fn a_secret_is_readable_until_it_is_written_anew() {
    let mut app = at("secret-at-rest", "g 150s enter : etcd enter");
    assert!(diagram(&mut app).says.letters().contains("2 Secret diskte şifresiz"));
    why_says(&mut app, &["en son şu anahtar yazıldı: /registry/"]);
    keys(&mut app, "/ secrets/default/kasa enter enter");
    let disk = |app: &mut App| diagram(app).stations.pop().expect("a disk").passing;
    assert_eq!(disk(&mut app), StageOutcome::Holds);
    why_says(&mut app, &["olduğu gibi yazıldı", "kubectl apply"]);
    keys(&mut app, "g 250s enter");
    assert_eq!(disk(&mut app), StageOutcome::Passes);
    why_says(&mut app, &["şifreleyip yazdı"]);
}

#[test]
fn a_machine_of_the_old_world_says_why_it_is_down() {
    let mut app = at("before-kubernetes", "g 35m enter");
    why_says(&mut app, &["n1 çalışmıyor", "Nöbetçi uyuyor", "n1 adlı düğüm çöktü"]);
    keys(&mut app, "g 50m enter");
    why_says(&mut app, &["Çalışmayanlar: ", "Nöbetçi uyuyor"]);
}

#[test]
fn an_address_in_the_table_leads_to_a_container_or_to_nobody() {
    let mut app = at("before-kubernetes-six", "g 2600s enter t enter");
    assert_eq!((diagram(&mut app).stations.len(), end(&mut app)), (3, String::new()));
    let mut app = at("before-kubernetes-six", "g 1900s enter t down down down enter");
    assert!(end(&mut app).starts_with("o adreste"), "{}", screen_text(&mut app));
}

#[test]
fn golden_screens_of_the_ways() {
    let ways = [
        ("call", "who-asks", "g 96s enter 8 enter"),
        ("request", "network-policy", "g 90s enter 7 enter"),
        ("queue", "node-failure", "g 5100ms enter : controllers enter enter"),
        ("key", "secret-at-rest", "g 60s enter : etcd enter / secrets/default/kasa enter enter"),
        ("machine", "before-kubernetes-six", "g 60s enter t enter"),
    ];
    let plain =
        DisplayOptions { ascii: true, theme: Theme::monochrome(), ..DisplayOptions::default() };
    let wide = DisplayOptions { size: (120, 36), ..DisplayOptions::default() };
    for (way, name, line) in ways {
        for (form, look) in
            [("80x24", DisplayOptions::default()), ("120x36", wide), ("ascii", plain)]
        {
            let mut app = open(name, look);
            keys(&mut app, line);
            app.hush();
            let text = screen_text(&mut app);
            assert!(!look.ascii || text.is_ascii() && !text.contains("??"), "{text}");
            insta::assert_snapshot!(format!("{way}-{form}"), text);
        }
    }
}

#[test]
fn lanes_keep_their_names_while_they_scroll() {
    let text = screen_text(&mut at("node-failure", "g 110s enter 4 t"));
    assert!(text.contains("etcd-1") && text.contains("apiserver"), "{text}");
}
