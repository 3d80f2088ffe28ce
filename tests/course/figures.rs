//! Tests the book's live figures: every chapter has a figure, injected faults are visible, and invalid
//! figures are rejected.

use std::path::Path;

use prova_book_builder::directive_parser::parse_all_directives;
use prova_book_builder::figure_stills::LiveFigureSpec;
use prova_book_builder::source_loader::BookSources;
use prova_course::embedded_assets::EmbeddedSources;
use prova_figures::{FigureFrame, FigureSpec, Player, RenderOptions};
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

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
    player: Player,
    spec: FigureSpec,
    at: u64,
    narrow: bool,
}

impl FigurePage {
    fn new(figure: &LiveFigureSpec) -> FigurePage {
        FigurePage::open(figure).expect(&figure.id)
    }

    fn open(figure: &LiveFigureSpec) -> Result<FigurePage, String> {
        let (file, spec) = (format!("scenarios/{}.ron", figure.run), figure.spec());
        let plan = load(&[&file], &Overrides::default(), &EmbeddedSources).value.expect(&file);
        let mut player = Player::new(plan, &spec, Lang::En)?;
        figure.actions().iter().try_for_each(|step| player.apply_step(step, Lang::En))?;
        Ok(FigurePage { player, spec, at: figure.still.0.as_millis(), narrow: false })
    }

    fn draw(&mut self, at: u64) -> Result<FigureFrame, String> {
        let view = RenderOptions { lang: Lang::En, narrow: self.narrow, reserved_height: 0 };
        self.player.render_frame(&self.spec, at, view)
    }

    fn press_and_advance(&mut self, key: &str, millis: u64) -> FigureFrame {
        let toggles = self.draw(self.at).expect(key).toggles;
        let steps = &toggles.iter().find(|toggle| toggle.key == key).expect(key).steps;
        for step in steps {
            self.player.apply_step(&(self.at, step.clone()), Lang::En).expect(step);
            // If there are several steps, advance the time so that each step takes effect before the next
            // begins.
            self.at += if steps.len() > 1 { 300 } else { 0 };
        }
        self.at += millis;
        self.spec.until = self.spec.until.max(self.at);
        self.draw(self.at).expect(key)
    }
}

#[test]
fn every_chapter_has_an_interactive_figure_outside_collapsed_sections() {
    let turkish = load_book();
    for chapters in [turkish.english().chapters, turkish.chapters] {
        assert_eq!(chapters.len(), prova_course::embedded_assets::chapter_paths().len());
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
            "olcek" => (page.spec.from, page.at) = (0, 50_000),
            "node-dies" => (page.spec.from, page.at) = (0, 15_000),
            _ => {}
        }
        assert!(!page.draw(page.at).expect(id).svg.contains(marker), "{id} before {key}");
        let broken = page.press_and_advance(key, millis);
        assert!(broken.svg.contains(marker), "{id} after {key}: {}", broken.svg);
        let offered = broken.toggles.iter().find(|toggle| toggle.key == key).expect(key);
        assert_eq!((offered.label.as_str(), offered.repairs), (repair, true));
        let repaired = page.press_and_advance(key, millis);
        assert!(!repaired.svg.contains(marker), "{id} after repairing {key}");
    }
}

#[test]
fn figure_frame_is_independent_of_earlier_requests() {
    let mut page = FigurePage::new(&find_figure(&load_book(), "secim"));
    page.press_and_advance("isolate", 0);
    let frame = page.press_and_advance("leader", 3_000);
    assert!(!page.draw(20_500).expect("an earlier frame").svg.contains(">dead<"));
    assert_eq!(page.draw(page.at), Ok(frame));
}

#[test]
fn frame_is_the_same_after_scrubbing_forward_and_back() {
    let figure = find_figure(&load_book(), "kume");
    let (mut direct, mut scrubbed) = (FigurePage::new(&figure), FigurePage::new(&figure));
    let expected = direct.press_and_advance("node:n1", 5_000);
    assert_ne!(scrubbed.press_and_advance("node:n1", 60_000).svg, expected.svg);
    scrubbed.spec.until = direct.spec.until;
    assert_eq!(scrubbed.draw(direct.at).expect("a frame").svg, expected.svg);
}

#[test]
fn raft_figure_says_when_the_majority_is_lost() {
    let mut page = FigurePage::new(&find_figure(&load_book(), "secim"));
    assert!(page.press_and_advance("leader", 4_000).headline.contains("leads"));
    let frame = page.press_and_advance("leader", 3_000);
    assert!(frame.headline.contains("lost its majority: 1 of 3"), "{}", frame.headline);
    assert!(frame.detail.contains("Nothing can be written"));
}

#[test]
fn figures_leave_a_phone_room_for_headline_and_buttons() {
    let book = load_book();
    for (id, key, max) in [
        ("node-dies", "node:n1", 380),
        ("secim", "leader", 380),
        ("bilesenler", "scheduler-1", 410),
        ("bekciler", "admission", 410),
    ] {
        let mut page = FigurePage::new(&find_figure(&book, id));
        page.narrow = true;
        let frame = page.press_and_advance(key, 1_000);
        let size = frame.svg.split_once("viewBox=\"0 0 330 ");
        let height = size.and_then(|(_, rest)| rest.split('"').next()?.parse::<u32>().ok());
        assert!(height.is_some_and(|height| height <= max), "{id}: {height:?}");
    }
}

#[test]
fn invalid_request_returns_an_error() {
    type FigureEdit = fn(&mut LiveFigureSpec);
    let cases: [(FigureEdit, &str); 7] = [
        (|entry| entry.run = "scale-up".to_owned(), "does not fit"),
        (|entry| entry.kind = "pie".to_owned(), "no kind of figure"),
        (|entry| entry.until = "99h".parse().expect("a time"), "before the scenario's end"),
        (|entry| entry.still = "99h".parse().expect("a time"), "must lie between"),
        (|entry| entry.given.push("crash(node(\"n9\"))".to_owned()), "n9"),
        (|entry| entry.given.push("kubectl(\"get pods\")".to_owned()), "cannot use the step"),
        (|entry| entry.given = vec!["heal".to_owned(); 101], "too many changes"),
    ];
    let good = find_figure(&load_book(), "kume");
    for (change, reason) in cases {
        let mut invalid = good.clone();
        change(&mut invalid);
        let frame = FigurePage::open(&invalid).and_then(|mut page| page.draw(page.at));
        assert!(frame.as_ref().is_err_and(|error| error.contains(reason)), "{reason}: {frame:?}");
    }
    let mut page = FigurePage::new(&good);
    assert!(page.draw(page.at).expect("a frame").headline.contains("No problem is visible"));
    let mut heal = |at| page.player.apply_step(&(at, "heal".to_owned()), Lang::En);
    assert!(heal(7_000).is_ok() && heal(6_000).is_err_and(|why| why.contains("must lie between")));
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
        let stages = prova_book_builder::chapter_ron_schema::ChapterSpec {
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

#[test]
fn services_figure_keeps_lost_requests_and_the_time_of_an_endpoint_removal() {
    let mut figure = find_figure(&load_book(), "rehber");
    figure.run = "exercises/09-f-olu-numara/stage".to_owned();
    [figure.from, figure.still, figure.until] =
        ["40s", "50s", "175s"].map(|time| time.parse().expect(time));
    let mut page = FigurePage { narrow: true, ..FigurePage::new(&figure) };
    let [healthy, failing, recovered] =
        [50_000, 90_000, 170_000].map(|at| page.draw(at).expect("frame").svg);
    assert!(!healthy.contains(" lost<") && failing.contains(" lost<"));
    assert!(!failing.contains("not ready since"));
    assert!(recovered.contains(" lost<"), "{recovered}");
    assert_eq!(recovered.matches("n3 · not ready since second 10").count(), 1, "{recovered}");
}

/// Renders one of the book's figures at the given time of its scenario.
fn frame_at(mut figure: LiveFigureSpec, seconds: u64, narrow: bool) -> FigureFrame {
    [figure.from, figure.still, figure.until] = [seconds - 2, seconds, seconds + 2]
        .map(|seconds| format!("{seconds}s").parse().expect("a time"));
    let mut page = FigurePage { narrow, ..FigurePage::new(&figure) };
    page.draw(page.at).expect("a frame")
}

#[test]
fn raft_figure_labels_each_slow_disk() {
    let mut figure = find_figure(&load_book(), "anahtarlar");
    figure.kind = "raft".to_owned();
    let frame = frame_at(figure, 100, false);
    assert_eq!(frame.svg.matches(">slow disk<").count(), 2, "{}", frame.svg);
    assert_eq!(frame.detail, "With a slow disk: etcd-4 and etcd-5.");
}

#[test]
fn pods_whose_names_begin_alike_can_be_told_apart() {
    let figure = find_figure(&load_book(), "operator");
    for (narrow, start) in [(false, "prometheus-"), (true, "…")] {
        let svg = frame_at(figure.clone(), 90, narrow).svg;
        for end in ["operator", "ana-0", "ana-1"] {
            assert!(svg.contains(&format!(">{start}{end}<")), "{end}: {svg}");
        }
    }
}

#[test]
fn map_shows_a_custom_resource_and_its_operator() {
    let figure = find_figure(&load_book(), "operator");
    let [before, alone, operated] = [12, 30, 90].map(|at| frame_at(figure.clone(), at, false));
    assert!(!before.svg.contains("custom resource"), "{}", before.svg);
    for part in [">Prometheus ana<", "ready pods: 0/2<", ">its operator is not running<"] {
        assert!(alone.svg.contains(part), "{part}: {}", alone.svg);
    }
    assert!(alone.headline.starts_with("Prometheus “ana” is stored, but"), "{}", alone.headline);
    assert!(operated.text.contains("2/2. its operator: prometheus-operator"), "{}", operated.text);
}

#[test]
fn services_figure_shows_the_ingress_and_all_four_services() {
    let figure = find_figure(&load_book(), "front-door");
    let [open, closed] = [55, 110].map(|at| frame_at(figure.clone(), at, true).svg);
    for part in ["Ingress shop", "shop.example/orders", "Service web", "Service web-v2"] {
        assert!(open.contains(&format!(">{part}<")), "{part}: {open}");
    }
    assert!(!open.contains("no controller") && closed.contains(">no controller<"), "{closed}");
}

#[test]
fn usage_curve_has_a_gap_while_the_controllers_are_stopped() {
    let mut figure = find_figure(&load_book(), "olcek");
    [figure.from, figure.still] = ["90s", "100s"].map(|time| time.parse().expect(time));
    let mut page = FigurePage::new(&figure);
    page.press_and_advance("controller-manager-1", 60_000);
    let svg = page.press_and_advance("controller-manager-1", 60_000).svg;
    let curves = svg.split('<').filter(|element| element.starts_with("path class=\"area\""));
    let segments: Vec<usize> = curves.map(|curve| curve.matches('M').count()).collect();
    assert_eq!(segments, [1, 2, 1], "the load, the usage and the pods: {svg}");
}
