//! What the map says is so, `w` asks about it, and a lesson tells nothing too early.

use prova::dashboard::app::Look;

use crate::stage::{keys, open, screen_text};

#[test]
fn the_map_is_not_calm_while_work_is_left_undone() {
    let rows = [
        ("operator", "220s", "hepsi henüz yok"),
        ("high-availability", "65s", "▲ API sunucusu 2/3"),
        ("slow-disks", "185s", "3 üyesinin diski yavaş"),
        ("expired-certificates", "606s", "▲ sertifika geçersiz"),
        ("api-flood", "250s", "API sunucusu dolu"),
        ("fault-tour", "185s", "backend podları geç yanıt veriyor"),
        ("closing-namespace", "75s", "1 pod kapanıyor"),
        ("missing-config", "130s", "kasa podu hazır değil: FailedMount"),
        ("node-shutdown", "75s", "n2 kapatıldı"),
        ("component-accounts", "50s", "generic-garbage-collector işini yapamıyor"),
    ];
    for (scenario, at, said) in rows {
        let mut app = open(scenario, Look { size: (120, 36), ..Look::default() });
        keys(&mut app, &format!("g {at} enter 1"));
        let text = screen_text(&mut app);
        assert!(text.contains(said), "{text}");
    }
}

#[test]
fn why_is_asked_of_what_the_sentence_speaks_of() {
    let rows = [
        ("rolling-update", "70s", "Neden?  pod/frontend"),
        ("cluster-dns", "75s", "isteği"),
        ("refused-pods", "75s", "FailedCreate"),
    ];
    for (scenario, at, said) in rows {
        let mut app = open(scenario, Look { size: (120, 36), ..Look::default() });
        keys(&mut app, &format!("g {at} enter 1 w"));
        let text = screen_text(&mut app);
        assert!(text.contains(said) && !text.contains("Neden?  node/"), "{text}");
    }
}

#[test]
fn why_beside_a_lesson_is_asked_of_the_map() {
    let mut app = open("node-failure", Look { size: (120, 36), ..Look::default() });
    keys(&mut app, "g 109s enter tab w");
    let text = screen_text(&mut app);
    assert!(text.contains("Neden?  node/n2"), "{text}");
}

#[test]
fn a_heading_does_not_answer_the_question_above_it() {
    let mut app = open("rolling-update", Look { size: (160, 45), ..Look::default() });
    assert!(!screen_text(&mut app).contains("Kimse fark etmedi"));
    keys(&mut app, "g 61s enter tab up up up up up up up up");
    assert!(screen_text(&mut app).contains("Kimse fark etmedi"), "{}", screen_text(&mut app));
}
