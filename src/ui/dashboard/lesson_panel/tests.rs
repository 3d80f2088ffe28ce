//! Tests for the lesson panel.

use super::*;
use crate::dashboard::effective_keymap::Keymap;
use crate::runner::MarkKind;

fn make_marker(secs: u64, name: &str) -> TimeMarker {
    let (at, name) = (SimTime::from_secs(secs), name.to_owned());
    TimeMarker {
        at,
        kind: MarkKind::Bookmark,
        name,
        alias: String::new(),
        target: crate::wire::FaultSubject::NONE,
        note: String::new(),
    }
}

fn page_text(page: &Page) -> String {
    let Some(Block::Passages(passages)) = page.blocks.first() else { panic!("passages") };
    let lines = passages.iter().flat_map(|passage| &passage.lines);
    lines.map(Text::letters).collect::<Vec<_>>().join("\n")
}

/// Calls `verify` with the node failure lesson at `now` seconds.
fn with_lesson_at(
    now: u64,
    predictions: &OrderedMap<String, Span>,
    verify: impl Fn(LessonPanel<'_>),
) {
    let lesson = crate::course::localized_chapter("14-ariza-gunu", Lang::Tr)
        .and_then(|loaded| loaded.value)
        .expect("the chapter");
    let plan = crate::scenario::load(
        &["scenarios/node-failure.ron"],
        &crate::scenario::Overrides::default(),
        &crate::course::embedded_assets::EmbeddedSources,
    );
    let marks =
        [make_marker(60, "çökme"), make_marker(108, "fark edildi"), make_marker(408, "tahliye")];
    let now = SimTime::from_secs(now);
    verify(LessonPanel {
        lesson: &lesson,
        scenario: "node-failure",
        bookmarks: &plan.value.expect("a plan").bookmarks,
        marks: &marks,
        original: None,
        now,
        reached: now,
        secret: true,
        bets: predictions,
        words: MessageFormatter { lang: Lang::Tr, keys: &Keymap::default() },
    });
}

#[test]
fn lesson_panel_hides_upcoming_passages_until_prediction_is_answered() {
    let none = OrderedMap::new();
    with_lesson_at(50, &none, |panel| {
        assert_eq!(panel.question(), None, "nothing has happened");
        let text = page_text(&panel.page());
        assert!(text.contains("elektriği kesiliyor") && !text.contains("44 saniye"), "{text}");
        assert!(!text.contains("prova dashboard"), "it is open: {text}");
        assert!(text.contains("Bir sessizliğin hikâyesi"), "text follows this heading: {text}");
    });
    with_lesson_at(61, &none, |panel| {
        let question = panel.question().expect("a question").text(Lang::Tr);
        assert!(question.contains("çökme") && question.contains("fark edildi"), "{question}");
        let text = page_text(&panel.page());
        assert!(text.contains(&question) && !text.contains("44 saniye"), "{text}");
    });
    let prediction = OrderedMap::from([("fark edildi".to_owned(), Span::secs(5))]);
    with_lesson_at(62, &prediction, |panel| assert_eq!(panel.question(), None));
    with_lesson_at(109, &prediction, |panel| {
        let text = page_text(&panel.page());
        assert!(text.contains("5 s") && text.contains("48 s"), "{text}");
        assert!(text.contains("44 saniye") && !text.contains("Lekeden 300"), "{text}");
    });
}

#[test]
fn lesson_panel_shows_both_branch_and_original_event_times() {
    with_lesson_at(140, &OrderedMap::new(), |panel| {
        let current = [
            make_marker(60, "çökme"),
            make_marker(108, "fark edildi"),
            make_marker(138, "tahliye"),
        ];
        let page = LessonPanel { original: Some(panel.marks), marks: &current, ..panel }.page();
        let text = page_text(&page);
        assert!(text.contains("408 s") && text.contains("138 s"), "{text}");
        assert_eq!(page.title.letters(), "Asıl koşuda");
        let Some(Block::Passages(passages)) = page.blocks.first() else { panic!("passages") };
        assert!(passages.iter().all(|passage| !passage.now), "{text}");
    });
}

#[test]
fn lesson_panel_highlights_passage_for_current_simulation_time() {
    for (now, expected) in [(0, None), (60, Some(60)), (109, Some(108)), (200, Some(110))] {
        with_lesson_at(now, &OrderedMap::new(), |panel| {
            let page = panel.page();
            let Some(Block::Passages(passages)) = page.blocks.first() else { panic!("none") };
            let current: Vec<_> = passages.iter().filter(|passage| passage.now).collect();
            let target = expected.map(|secs| Target::Moment(SimTime::from_secs(secs)));
            assert_eq!((current.len(), &current[0].target), (1, &target));
        });
    }
}

#[test]
fn notes_page_shows_only_first_paragraph_unless_show_all_is_set() {
    let words = MessageFormatter { lang: Lang::Tr, keys: &Keymap::default() };
    let notes = "bir\n iki\n\n * üç\n * dört";
    let lines = |show_all: bool| -> Vec<String> {
        let page = notes_page("x", notes, show_all, words);
        let Some(Block::Prose(lines)) = page.blocks.first() else { panic!("prose") };
        lines.iter().map(Text::letters).collect()
    };
    assert_eq!(lines(true), ["bir iki", "* üç", "* dört"]);
    let early = lines(false);
    assert!(early.len() == 2 && early[0] == "bir iki", "{early:?}");
}
