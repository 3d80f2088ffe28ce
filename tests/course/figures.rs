//! The book's live figures: every chapter has one, faults are visible, and requests are bounded.

use std::path::Path;

use prova::book::directive_parser::parse_all_directives;
use prova::book::figure_stills::LiveFigureSpec;
use prova::book::source_loader::BookSources;
use prova::figures::FigurePlayerCache;
use serde_json::{Value, json};

fn load_book() -> BookSources {
    BookSources::read(Path::new(env!("CARGO_MANIFEST_DIR")))
}

fn find_figure(sources: &BookSources, id: &str) -> LiveFigureSpec {
    sources
        .stages
        .iter()
        .flat_map(|(_, entry)| &entry.figures)
        .find(|entry| entry.id == id)
        .expect(id)
        .clone()
}

struct FigurePage {
    figures: FigurePlayerCache,
    request: Value,
}

impl FigurePage {
    fn new(figure: &LiveFigureSpec) -> FigurePage {
        let (at, actions) = (figure.still.0.as_millis(), figure.actions());
        let request = json!({ "spec": figure.spec(), "lang": "en", "at": at, "actions": actions });
        FigurePage { figures: FigurePlayerCache::default(), request }
    }

    /// Presses the button, if any, and advances by `millis`.
    fn press_and_advance(&mut self, key: Option<&str>, millis: u64) -> Value {
        self.request["press"] = json!(key);
        let pressed = self.figures.handle_frame_request(&self.request);
        let at = pressed["at"].as_u64().unwrap_or_else(|| panic!("{key:?}: {pressed}")) + millis;
        self.request["press"] = Value::Null;
        self.request["at"] = json!(at);
        self.request["actions"] = pressed["actions"].clone();
        self.request["spec"]["until"] = pressed["until"].clone();
        self.figures.handle_frame_request(&self.request)
    }
}

fn field_contains(frame: &Value, part: &str, text: &str) -> bool {
    frame[part].as_str().unwrap_or_else(|| panic!("{frame}")).contains(text)
}

#[test]
fn every_chapter_has_an_interactive_figure_outside_collapsed_sections() {
    let turkish = load_book();
    for chapters in [turkish.english().chapters, turkish.chapters] {
        assert_eq!(chapters.len(), prova::course::embedded_assets::chapter_paths().len());
        for chapter in chapters {
            let count = |text: &str| {
                parse_all_directives(text).filter(|entry| entry.word == "sekil").count()
            };
            let answers = parse_all_directives(&chapter.text).filter(|entry| entry.word == "yanit");
            let folded: usize = answers.filter_map(|entry| entry.body).map(count).sum();
            assert!(count(&chapter.text) > folded, "{}", chapter.file);
        }
    }
}

#[test]
fn interactive_figures_support_fault_injection_and_recovery() {
    let sources = load_book();
    // Figure, button, delay, repair label and expected SVG text.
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
    for (id, key, millis, repair, marker) in cases {
        let mut page = FigurePage::new(&find_figure(&sources, id));
        // Early times are faster to simulate.
        match id {
            "olcek" => {
                (page.request["spec"]["from"], page.request["at"]) = (json!(0), json!(50_000))
            }
            "node-dies" => {
                (page.request["spec"]["from"], page.request["at"]) = (json!(0), json!(15_000))
            }
            _ => {}
        }
        assert!(
            !field_contains(&page.press_and_advance(None, 0), "svg", marker),
            "{id} before {key}"
        );
        let broken = page.press_and_advance(Some(key), millis);
        assert!(field_contains(&broken, "svg", marker), "{id} after {key}: {}", broken["svg"]);
        let offered = json!({ "key": key, "label": repair, "repairs": true });
        assert!(broken["breaks"].as_array().expect(id).contains(&offered), "{}", broken["breaks"]);
        assert!(
            !field_contains(&page.press_and_advance(Some(key), millis), "svg", marker),
            "{id} after repairing {key}"
        );
    }
}

#[test]
fn figure_frame_is_independent_of_earlier_requests() {
    let mut page = FigurePage::new(&find_figure(&load_book(), "secim"));
    page.press_and_advance(Some("isolate"), 0);
    let frame = page.press_and_advance(Some("leader"), 3_000);
    let mut earlier = page.request.clone();
    earlier["at"] = json!(20_500);
    assert!(!field_contains(&page.figures.handle_frame_request(&earlier), "svg", ">dead<"));
    assert_eq!(page.figures.handle_frame_request(&page.request), frame);
    assert_eq!(FigurePlayerCache::default().handle_frame_request(&page.request), frame);
    assert_eq!(frame["steps"].as_array().map(Vec::len), Some(2));
}

#[test]
fn raft_figure_says_when_the_majority_is_lost() {
    let mut page = FigurePage::new(&find_figure(&load_book(), "secim"));
    assert!(field_contains(&page.press_and_advance(Some("leader"), 4_000), "says", "leads"));
    let frame = page.press_and_advance(Some("leader"), 3_000);
    assert!(field_contains(&frame, "says", "lost its majority: 1 of 3"), "{}", frame["says"]);
    assert!(field_contains(&frame, "more", "Nothing can be written"));
}

#[test]
fn map_and_election_leave_a_phone_room_for_headline_and_buttons() {
    let book = load_book();
    for (id, key) in [("node-dies", "node:n1"), ("secim", "leader")] {
        let mut page = FigurePage::new(&find_figure(&book, id));
        page.request["narrow"] = json!(true);
        let frame = page.press_and_advance(Some(key), 1_000);
        let size = frame["svg"].as_str().and_then(|svg| svg.split_once("viewBox=\"0 0 330 "));
        let height = size.and_then(|(_, rest)| rest.split('"').next()?.parse::<u32>().ok());
        assert!(height.is_some_and(|height| height <= 380), "{id}: {height:?}");
    }
}

#[test]
fn invalid_request_returns_an_error() {
    let good = FigurePage::new(&find_figure(&load_book(), "kume")).request;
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
    let mut figures = FigurePlayerCache::default();
    for (pointer, value, reason) in cases {
        let mut request = good.clone();
        *request.pointer_mut(pointer).expect(pointer) = value;
        assert!(
            field_contains(&figures.handle_frame_request(&request), "error", reason),
            "{pointer}: {}",
            figures.handle_frame_request(&request)
        );
    }
    assert!(field_contains(&figures.handle_frame_request(&good), "says", "All is well"));
}

#[test]
fn invalid_figure_is_reported_with_its_line() {
    type FigureEdit = fn(&mut LiveFigureSpec);
    let cases: [(FigureEdit, &str); 4] = [
        (|entry| entry.run = "nowhere".to_owned(), "nowhere"),
        (|entry| entry.kind = "pie".to_owned(), "pie"),
        (|entry| entry.still = "3s".parse().expect("a time"), "`from`"),
        (|entry| entry.buttons.push("node:n9".to_owned()), "node:n9"),
    ];
    let book = load_book();
    for (change, named) in cases {
        let mut invalid = find_figure(&book, "kume");
        change(&mut invalid);
        let stages = prova::book::chapter_ron_schema::ChapterSpec {
            figures: vec![invalid],
            ..Default::default()
        };
        let stages = vec![("book/stages/02.ron".to_owned(), stages)];
        let mut sources = BookSources { root: book.root.clone(), stages, ..BookSources::default() };
        sources.play();
        let [fault] = sources.faults.as_slice() else { panic!("{named}: {:?}", sources.faults) };
        assert!(fault.line > 1 && fault.what.contains(named), "{fault}");
    }
}
