//! The book's live figures: every chapter has one, a break shows in it, and requests are bounded.

use std::path::Path;

use prova::book::directive_parser::directives;
use prova::book::figure_stills::LiveFigureSpec;
use prova::book::source_loader::BookSources;
use prova::figures::Figures;
use serde_json::{Value, json};

fn shelf() -> BookSources {
    BookSources::read(Path::new(env!("CARGO_MANIFEST_DIR")))
}

fn figure(shelf: &BookSources, id: &str) -> LiveFigureSpec {
    shelf
        .stages
        .iter()
        .flat_map(|(_, one)| &one.figures)
        .find(|one| one.id == id)
        .expect(id)
        .clone()
}

/// A figure as its page plays it.
struct Page {
    figures: Figures,
    request: Value,
}

impl Page {
    fn of(figure: &LiveFigureSpec) -> Page {
        let (at, actions) = (figure.still.0.as_millis(), figure.actions());
        let request = json!({ "spec": figure.spec(), "lang": "en", "at": at, "actions": actions });
        Page { figures: Figures::default(), request }
    }

    /// Presses a button, if one is named, and plays on for so many milliseconds.
    fn after(&mut self, key: Option<&str>, millis: u64) -> Value {
        self.request["press"] = json!(key);
        let pressed = self.figures.handle(&self.request);
        let at = pressed["at"].as_u64().unwrap_or_else(|| panic!("{key:?}: {pressed}")) + millis;
        self.request["press"] = Value::Null;
        self.request["at"] = json!(at);
        self.request["actions"] = pressed["actions"].clone();
        self.request["spec"]["until"] = pressed["until"].clone();
        self.figures.handle(&self.request)
    }
}

fn has(frame: &Value, part: &str, words: &str) -> bool {
    frame[part].as_str().unwrap_or_else(|| panic!("{frame}")).contains(words)
}

#[test]
fn every_chapter_has_a_live_figure_outside_its_folded_answers() {
    let turkish = shelf();
    for chapters in [turkish.english().chapters, turkish.chapters] {
        assert_eq!(chapters.len(), 18);
        for chapter in chapters {
            let count = |text: &str| directives(text).filter(|one| one.word == "sekil").count();
            let answers = directives(&chapter.text).filter(|one| one.word == "yanit");
            let folded: usize = answers.filter_map(|one| one.body).map(count).sum();
            assert!(count(&chapter.text) > folded, "{}", chapter.file);
        }
    }
}

#[test]
fn in_every_kind_of_figure_a_break_shows_and_its_repair_ends_it() {
    let shelf = shelf();
    // The figure, the button, how long each takes to show, and what the picture then says.
    let cases = [
        ("node-dies", "link:n3", 1_000, "Reconnect n3", ">network cut<"),
        ("kume", "apiserver-1", 1_000, "Start API server", ">stopped<"),
        ("yigin", "containerd@n1", 1_000, "Start containerd (n1)", ">runtime dead<"),
        ("anahtarlar", "etcd-1", 3_000, "Start etcd-1", ">4 of 5 up"),
        ("secim", "etcd-1", 3_000, "Start etcd-1", ">dead<"),
        ("olcek", "controller-manager-1", 1_000, "Start controllers", ">stopped<"),
        ("rehber", "kube-proxy@n2", 1_000, "Start kube-proxy (n2)", ">stopped<"),
        ("bekciler", "authentication", 0, "Sertifikayı düzelt", ">401<"),
        ("bekciler", "authorization", 0, "İzni geri ver", ">not allowed<"),
        ("bekciler", "admission", 0, "Kotayı kaldır", ">ResourceQuota<"),
    ];
    for (id, key, millis, repair, shown) in cases {
        let mut page = Page::of(&figure(&shelf, id));
        // Early moments are cheap to reach.
        match id {
            "olcek" => {
                (page.request["spec"]["from"], page.request["at"]) = (json!(0), json!(50_000))
            }
            "node-dies" => {
                (page.request["spec"]["from"], page.request["at"]) = (json!(0), json!(15_000))
            }
            _ => {}
        }
        assert!(!has(&page.after(None, 0), "svg", shown), "{id} before {key}");
        let broken = page.after(Some(key), millis);
        assert!(has(&broken, "svg", shown), "{id} after {key}: {}", broken["svg"]);
        let offered = json!({ "key": key, "label": repair, "repairs": true });
        assert!(broken["breaks"].as_array().expect(id).contains(&offered), "{}", broken["breaks"]);
        assert!(!has(&page.after(Some(key), millis), "svg", shown), "{id} after repairing {key}");
    }
}

#[test]
fn a_frame_does_not_depend_on_the_requests_before_it() {
    let mut page = Page::of(&figure(&shelf(), "secim"));
    page.after(Some("isolate"), 0);
    let frame = page.after(Some("leader"), 3_000);
    let mut earlier = page.request.clone();
    earlier["at"] = json!(20_500);
    assert!(!has(&page.figures.handle(&earlier), "svg", ">dead<"));
    assert_eq!(page.figures.handle(&page.request), frame);
    assert_eq!(Figures::default().handle(&page.request), frame);
    assert_eq!(frame["steps"].as_array().map(Vec::len), Some(2));
}

#[test]
fn a_wrong_request_is_answered_with_its_reason() {
    let good = Page::of(&figure(&shelf(), "kume")).request;
    let many = vec![(6_000, "heal"); 101];
    let cases = [
        ("/spec/scenario", json!("scale/5000-nodes"), "there is no scenario"),
        ("/spec/scenario", json!("scale-up"), "does not fit"),
        ("/spec/kind", json!("pie"), "no kind of figure"),
        ("/spec/until", json!(u64::MAX), "before the scenario's end"),
        ("/spec/buttons", json!(vec!["a"; 13]), "does not fit"),
        ("/at", json!(u64::MAX), "must lie between"),
        ("/at", json!(-1), "malformed"),
        ("/actions", json!([[6_000, "crash(node(\"n9\"))"]]), "n9"),
        ("/actions", json!([[6_000, "kubectl(\"get pods\")"]]), "cannot use the step"),
        ("/actions", json!([[7_000, "heal"], [6_000, "heal"]]), "must lie between"),
        ("/actions", json!(many), "too many changes"),
    ];
    let mut figures = Figures::default();
    for (place, value, reason) in cases {
        let mut request = good.clone();
        *request.pointer_mut(place).expect(place) = value;
        assert!(
            has(&figures.handle(&request), "error", reason),
            "{place}: {}",
            figures.handle(&request)
        );
    }
    assert!(has(&figures.handle(&good), "says", "All is well"));
}

#[test]
fn a_wrong_figure_is_a_fault_at_its_entry() {
    type Change = fn(&mut LiveFigureSpec);
    let cases: [(Change, &str); 4] = [
        (|one| one.run = "nowhere".to_owned(), "nowhere"),
        (|one| one.kind = "pie".to_owned(), "pie"),
        (|one| one.still = "3s".parse().expect("a time"), "`from`"),
        (|one| one.buttons.push("node:n9".to_owned()), "node:n9"),
    ];
    let whole = shelf();
    for (change, named) in cases {
        let mut wrong = figure(&whole, "kume");
        change(&mut wrong);
        let stages = prova::book::chapter_ron_schema::ChapterSpec {
            figures: vec![wrong],
            ..Default::default()
        };
        let stages = vec![("book/stages/02.ron".to_owned(), stages)];
        let mut shelf = BookSources { root: whole.root.clone(), stages, ..BookSources::default() };
        shelf.play();
        let [fault] = shelf.faults.as_slice() else { panic!("{named}: {:?}", shelf.faults) };
        assert!(fault.line > 1 && fault.what.contains(named), "{fault}");
    }
}
