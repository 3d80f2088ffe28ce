//! Presses each button of each figure step at 80×24, and checks the cluster, the headline and the result.

use prova_api::{Kind, ObjectKey};
use prova_cluster::ActorRole;
use prova_course::LearnerProgress;
use prova_course::lesson_progress::LessonProgress;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::hosting::chapter_ids;
use prova_dashboard::lesson_card::LessonCard;
use prova_kernel::{ActorState, SimTime, Span};
use prova_runner::Run;
use prova_ui_texts::Lang;

use crate::figure_results::{check_load_result, check_result};
use crate::stage::{English, keys, open, screen_text, wait_for_seek};

const TOUR: &str = "01-orkestra-sefi";

struct Press {
    /// The keys before the button's digit.
    before: &'static str,
    /// The button with its digit, in Turkish and English.
    button: [&'static str; 2],
    /// A part of the headline once the clock has stopped.
    headline: [&'static str; 2],
    /// The nodes and etcd members that are then down.
    down: &'static [&'static str],
    /// The ready pods of the frontend and of the database.
    ready: [u64; 2],
}

const KILL_LEADER: [&str; 2] = ["1 Lideri öldür", "1 Kill the leader"];
const NO_MAJORITY: [&str; 2] = ["Hiçbir şey yazılamaz", "Nothing can be written"];
const ORDERS_LOST: [&str; 2] = ["Eski siparişler kayboldu", "earlier orders are lost"];
const LOWER_LOAD: [&str; 2] = ["1 Yükü düşür", "1 Lower the load"];

#[rustfmt::skip]
const ELECTIONS: &[Press] = &[
    Press { before: "", button: KILL_LEADER, headline: ["etcd-2 lider", "etcd-2 leads"], down: &["etcd-3"], ready: [3, 1] },
    Press { before: "", button: KILL_LEADER, headline: NO_MAJORITY, down: &["etcd-2", "etcd-3"], ready: [3, 1] },
    Press { before: "", button: ["3 Başlat: etcd-3", "3 Start etcd-3"], headline: ["etcd-1 lider", "etcd-1 leads"], down: &["etcd-2"], ready: [3, 1] },
    Press { before: "", button: ["2 Başlat: etcd-2", "2 Start etcd-2"], headline: ["etcd-1 lider", "etcd-1 leads"], down: &[], ready: [3, 1] },
];

#[rustfmt::skip]
const FIGURES: [(&str, &[Press]); 6] = [
    ("tour-node", &[
        Press { before: "", button: ["1 Öldür: n2", "1 Kill n2"], headline: ORDERS_LOST, down: &["n2"], ready: [3, 1] },
        Press { before: "", button: ["1 n2 makinesini aç", "1 Power n2 on"], headline: ORDERS_LOST, down: &[], ready: [3, 1] },
    ]),
    ("tour-leader", ELECTIONS),
    ("tour-load", &[
        Press { before: "", button: ["1 Yükü artır", "1 Raise the load"], headline: ["11 podun hepsi hazır", "11 of 11"], down: &[], ready: [11, 1] },
        Press { before: "", button: LOWER_LOAD, headline: ["alt sınırda (3 pod)", "3 of 3"], down: &[], ready: [3, 1] },
    ]),
    ("turn-leader", ELECTIONS),
    ("turn-node", &[
        Press { before: "", button: ["1 Öldür: n1", "1 Kill n1"], headline: ["n1 öldü; Kubernetes sessizliği fark etti", "n1 is dead. Kubernetes noticed its silence"], down: &["n1"], ready: [2, 1] },
        Press { before: "", button: ["1 n1 makinesini aç", "1 Power n1 on"], headline: ["sorun yok", "No problem"], down: &[], ready: [3, 1] },
        Press { before: "r", button: ["2 Öldür: n2", "2 Kill n2"], headline: ["siparişler başarısız", "orders fail"], down: &["n2"], ready: [2, 0] },
        Press { before: "", button: ["2 n2 makinesini aç", "2 Power n2 on"], headline: ORDERS_LOST, down: &[], ready: [3, 1] },
    ]),
    ("turn-load", &[
        Press { before: "", button: ["1 Yükü birden artır", "1 Raise the load at once"], headline: ["üst sınırda (12 pod)", "12 of 12"], down: &[], ready: [12, 1] },
        Press { before: "", button: LOWER_LOAD, headline: ["alt sınırda (3 pod)", "3 of 3"], down: &[], ready: [3, 1] },
    ]),
];

fn open_step(chapter: &str, step: usize, lang: Lang) -> App {
    let options = DisplayOptions { lang, size: (80, 24), ..DisplayOptions::default() };
    let mut app = App::new(options, LearnerProgress::default());
    let mut progress = LessonProgress::default();
    progress.of(chapter).step = step;
    app.set_lesson_progress(progress);
    app.resume_course(Some(chapter));
    wait_for_seek(&mut app);
    app
}

/// The index and the id of each figure step of a chapter.
fn figure_steps(chapter: &str) -> Vec<(usize, String)> {
    let lesson = load_lesson(chapter, Lang::En).expect(chapter).expect(chapter);
    let figure = |(index, step)| {
        if let LessonStep::Figure(figure) = step { Some((index, figure.id)) } else { None }
    };
    lesson.steps.into_iter().enumerate().filter_map(figure).collect()
}

fn open_tour(figure: usize) -> App {
    open_step(TOUR, figure_steps(TOUR)[figure].0, Lang::En)
}

fn run(app: &App) -> &Run {
    app.current_branch().expect("a run").timeline.run()
}

fn card(app: &mut App) -> LessonCard {
    app.screen().lesson.expect("an open chapter")
}

fn current_step(app: &App) -> usize {
    app.lessons().chapters[TOUR].step
}

fn down(app: &App) -> Vec<String> {
    let (run, mut slots) = (run(app), Vec::new());
    for node in &run.plan().cluster.nodes {
        slots.push((node.name.clone(), run.sim().world().runtime_of(&node.name).expect("a node")));
    }
    for index in 0..run.plan().cluster.etcd {
        let slot = run.seen().expect("an observation").directory.slot(ActorRole::Etcd(index));
        slots.push((format!("etcd-{}", index + 1), slot));
    }
    slots.retain(|(_, slot)| run.sim().state(*slot) != ActorState::Running);
    slots.into_iter().map(|(name, _)| name).collect()
}

fn ready_pods(app: &App, name: &str) -> u64 {
    let deployment =
        run(app).sim().world().find(Kind::Deployment, &ObjectKey::new("default", name));
    deployment.expect(name).to_json()["status"]["readyReplicas"].as_u64().unwrap_or(0)
}

fn check_press(app: &mut App, press: &Press, language: usize) {
    keys(app, press.before);
    let (button, text) = (press.button[language], screen_text(app));
    assert!(text.contains(button), "{button}:\n{text}");
    keys(app, &button[..1]);
    assert!(app.is_playing(), "{button}");
    app.settle_figure_step();
    let (headline, text) = (app.screen().headline, screen_text(app));
    let headline = format!("{} {}", headline.says, headline.more);
    assert!(headline.contains(press.headline[language]), "{button}: {headline}");
    assert_eq!(down(app), press.down, "{text}");
    assert_eq!(["frontend", "database"].map(|name| ready_pods(app, name)), press.ready, "{text}");
    check_result(app);
}

#[test]
fn every_button_changes_the_cluster_and_the_headline_and_the_result_tell_how() {
    let mut expected = FIGURES.iter();
    for chapter in chapter_ids() {
        for (step, id) in figure_steps(&chapter) {
            let (expected_id, presses) = expected.next().expect("an entry in FIGURES");
            assert_eq!(id, *expected_id);
            for (language, lang) in [Lang::Tr, Lang::En].into_iter().enumerate() {
                let mut app = open_step(&chapter, step, lang);
                assert!(card(&mut app).page.is_empty(), "the question of {id} fits one page");
                presses.iter().for_each(|press| check_press(&mut app, press, language));
            }
        }
    }
    assert!(expected.next().is_none());
}

#[test]
fn enter_alone_plays_the_tour_within_ten_steps() {
    let (mut app, mut actions) = (open_step(TOUR, 0, Lang::En), Vec::new());
    for _ in 0..60 {
        if current_step(&app) >= 10 {
            break;
        }
        let label = app.screen().bar[0].word.clone();
        keys(&mut app, "enter");
        if label.starts_with(char::is_uppercase) {
            actions.push((label, run(&app).actions().len()));
        }
    }
    let expected = [("Kill n2", 1), ("Kill the leader", 1), ("Raise the load", 3)];
    assert_eq!(actions, expected.map(|(label, steps)| (label.to_owned(), steps)));
}

#[test]
fn load_step_stops_when_the_number_of_pods_has_changed_and_says_that_first() {
    for (chapter, figure) in [(TOUR, 2), ("17-kampanya-gunu", 0)] {
        let mut app = open_step(chapter, figure_steps(chapter)[figure].0, Lang::Tr);
        keys(&mut app, "1");
        app.settle_figure_step();
        assert!(run(&app).now() < SimTime::from_secs(240), "{}", screen_text(&mut app));
        check_load_result(&mut app, "yük artıyor", "frontend büyüyor");

        keys(&mut app, "1");
        app.tick(Span::millis(200));
        keys(&mut app, "space");
        app.tick(Span::ZERO);
        check_load_result(&mut app, "yük azalıyor", "pod sayısı değişmedi");

        keys(&mut app, "space");
        app.settle_figure_step();
        assert!(run(&app).now() < SimTime::from_secs(660), "{}", screen_text(&mut app));
        check_load_result(&mut app, "yük azalıyor", "→ 3 pod");
    }
}

#[test]
fn only_the_tour_is_optional() {
    let mut app = open_tour(0);
    keys(&mut app, "x");
    assert_eq!(current_step(&app), figure_steps(TOUR)[2].0 + 1);
    for chapter in ["12-uzlasma-lider-secimi", "14-ariza-gunu", "17-kampanya-gunu"] {
        let card = card(&mut open_step(chapter, figure_steps(chapter)[0].0, Lang::En));
        assert!(card.optional.is_empty() && card.heading.letters().starts_with("Your turn"));
    }
}

#[test]
fn step_opens_paused_and_its_script_has_ended() {
    let mut app = open_tour(0);
    assert!(!app.is_playing());
    assert_eq!(run(&app).now(), SimTime::from_secs(52));
    keys(&mut app, "g 70s enter");
    assert_eq!((run(&app).now(), down(&app)), (SimTime::from_secs(70), vec![]));
}

#[test]
fn digit_without_a_button_changes_nothing() {
    let mut app = open_tour(1);
    keys(&mut app, "1");
    // Without a leader, button 1 is gone. The button that restarts the member must not be renumbered to 1.
    for digit in ["1", "0", "9"] {
        keys(&mut app, digit);
        assert!(screen_text(&mut app).contains(&format!("no button {digit} now. r starts")));
        assert_eq!(run(&app).actions().len(), 1);
    }
}

#[test]
fn notice_never_hides_the_buttons_and_ends_when_the_clock_stops() {
    let mut app = open_tour(1);
    keys(&mut app, "1 1");
    let text = screen_text(&mut app);
    assert!(text.contains("no button 1 now") && text.contains("2 Start etcd-3"), "{text}");
    app.settle_figure_step();
    let text = screen_text(&mut app);
    assert!(!text.contains("no button") && text.contains("1 Kill the leader"), "{text}");
}

#[test]
fn question_stays_one_key_away_from_the_result() {
    let mut app = open_tour(1);
    keys(&mut app, "1");
    app.settle_figure_step();
    let text = screen_text(&mut app);
    assert!(!text.contains("who takes over?") && text.contains("Backspace question"), "{text}");
    keys(&mut app, "backspace");
    assert!(screen_text(&mut app).contains("who takes over?"));
}

#[test]
fn written_answer_follows_the_result_once_the_student_has_acted() {
    for (chapter, answer) in [
        ("12-uzlasma-lider-secimi", "It does not rise."),
        ("14-ariza-gunu", "When n1 dies."),
        ("17-kampanya-gunu", "It cannot:"),
    ] {
        let mut app = open_step(chapter, figure_steps(chapter)[0].0, Lang::En);
        assert!(card(&mut app).page.is_empty() && !screen_text(&mut app).contains(answer));
        keys(&mut app, "1");
        app.settle_figure_step();
        while app.screen().bar[0].word == "next page" {
            assert!(card(&mut app).heading.letters().starts_with(char::is_numeric), "{chapter}");
            keys(&mut app, "enter");
        }
        assert_eq!(app.screen().bar[0].word, "show the answer");
        keys(&mut app, "enter");
        assert!(screen_text(&mut app).contains(answer), "{chapter}");
    }
}

/// No expectation can name a term, so this test proves that part of chapter 12's answer.
#[test]
fn lone_member_keeps_its_term_and_the_next_leader_gets_the_next_one() {
    let chapter = "12-uzlasma-lider-secimi";
    let mut app = open_step(chapter, figure_steps(chapter)[0].0, Lang::En);
    let terms = ["1", "1", "space", "3"].map(|key| {
        keys(&mut app, key);
        if key == "space" {
            (0..100).for_each(|_| _ = app.tick(Span::millis(200)));
        } else {
            app.settle_figure_step();
        }
        run(&app).sim().world().etcd().map(|member| member.node().term()).max()
    });
    assert_eq!(terms, [2, 2, 2, 3].map(Some));
}

#[test]
fn election_plays_step_by_step_and_stops_at_its_result() {
    let mut app = open_tour(1);
    keys(&mut app, "1");
    let mut shows_candidate = false;
    while app.is_playing() {
        app.tick(Span::millis(200));
        shows_candidate |= app.screen().headline.says.contains("candidate");
    }
    assert!(shows_candidate && app.is_at_election_result());
}

#[test]
fn buttons_follow_an_action_from_the_menu() {
    let mut app = open_tour(1);
    keys(&mut app, "m enter");
    assert!(app.is_playing() && screen_text(&mut app).contains("2 Start etcd-3"));
}

#[test]
fn key_bar_names_the_way_back_from_an_explanation() {
    let mut app = open_tour(0);
    keys(&mut app, "1 space w");
    assert!(screen_text(&mut app).contains("Esc close"));
    keys(&mut app, "esc");
    assert!(screen_text(&mut app).contains("does not know yet"));
}

#[test]
fn prompt_forgets_the_output_of_an_earlier_run() {
    let mut app = open_tour(0);
    keys(&mut app, "K echo space earlier enter");
    assert!(screen_text(&mut app).contains("echo earlier"));
    keys(&mut app, "esc r K");
    assert!(app.screen().console.is_some() && !screen_text(&mut app).contains("echo earlier"));
}

#[test]
fn menu_of_the_raft_view_offers_the_leader_unless_a_member_is_selected() {
    let raft = prova_dashboard::views::VIEWS.iter().find(|view| view.id == "raft").expect("raft");
    for (selection, member) in [("", "etcd-3"), ("down", "etcd-1")] {
        let mut app = open("leader-election", English::options());
        keys(&mut app, &format!("g 20s enter {} {selection} m enter", raft.keys()));
        assert_eq!(down(&app), [member]);
    }
}
