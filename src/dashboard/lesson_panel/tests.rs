//! Tests of the text that the lesson panel shows, and when.

use super::*;
use crate::course::chapter;
use crate::dashboard::effective_keymap::Keymap;
use crate::lab::MarkKind;

fn mark(secs: u64, name: &str) -> Mark {
    let (at, name) = (SimTime::from_secs(secs), name.to_owned());
    Mark {
        at,
        kind: MarkKind::Bookmark,
        name,
        alias: String::new(),
        whom: String::new(),
        note: String::new(),
    }
}

fn letters(page: &Page) -> String {
    let Some(Block::Passages(passages)) = page.blocks.first() else { panic!("passages") };
    let lines = passages.iter().flat_map(|one| &one.lines);
    lines.map(Text::letters).collect::<Vec<_>>().join("\n")
}

/// Checks the lesson of the node failure at a moment.
fn check(now: u64, bets: &OrderedMap<String, Span>, wanted: impl Fn(Reading<'_>)) {
    let lesson = chapter("14-ariza-gunu").and_then(|loaded| loaded.value).expect("the chapter");
    let plan = crate::scenario::load(
        &["scenarios/node-failure.ron"],
        &crate::scenario::Overrides::default(),
        &crate::course::embedded_assets::EmbeddedSources,
    );
    let marks = [mark(60, "çökme"), mark(108, "fark edildi"), mark(408, "tahliye")];
    let now = SimTime::from_secs(now);
    wanted(Reading {
        lesson: &lesson,
        scenario: "node-failure",
        bookmarks: &plan.value.expect("a plan").bookmarks,
        marks: &marks,
        original: None,
        now,
        reached: now,
        secret: true,
        bets,
        words: Words { lang: Lang::Tr, keys: &Keymap::default() },
    });
}

#[test]
fn what_was_not_seen_yet_is_asked_and_not_told() {
    let none = OrderedMap::new();
    check(50, &none, |reading| {
        assert_eq!(reading.question(), None, "nothing has happened");
        let text = letters(&reading.page());
        assert!(text.contains("elektriği kesiliyor") && !text.contains("49 saniye"), "{text}");
        assert!(!text.contains("prova dashboard"), "it is open: {text}");
        assert!(text.contains("Bir sessizliğin hikâyesi"), "text follows this heading: {text}");
    });
    check(61, &none, |reading| {
        let asked = reading.question().expect("a question").text(Lang::Tr);
        assert!(asked.contains("çökme") && asked.contains("fark edildi"), "{asked}");
        let text = letters(&reading.page());
        assert!(text.contains(&asked) && !text.contains("49 saniye"), "{text}");
    });
    let bet = OrderedMap::from([("fark edildi".to_owned(), Span::secs(5))]);
    check(62, &bet, |reading| assert_eq!(reading.question(), None));
    check(109, &bet, |reading| {
        let text = letters(&reading.page());
        assert!(text.contains("5 s") && text.contains("48,000 s"), "{text}");
        assert!(text.contains("49 saniye") && !text.contains("Lekeden 300"), "{text}");
    });
}

#[test]
fn on_a_branch_the_times_are_its_own() {
    check(140, &OrderedMap::new(), |reading| {
        let here = [mark(60, "çökme"), mark(108, "fark edildi"), mark(138, "tahliye")];
        let page = Reading { original: Some(reading.marks), marks: &here, ..reading }.page();
        let text = letters(&page);
        assert!(text.contains("408,000 s") && text.contains("138,000 s"), "{text}");
        assert!(!text.contains("Lekeden 300 saniye"), "{text}");
        assert!(text.contains("30,000 s geçti; asıl koşuda 300,000 s"), "{text}");
        assert!(text.contains("yaklaşık 49 saniye"), "this came as before: {text}");
    });
}

#[test]
fn the_passage_of_the_moment_is_marked_and_leads_to_it() {
    for (now, wanted) in [(0, None), (61, Some(60)), (200, Some(108))] {
        check(now, &OrderedMap::new(), |reading| {
            let page = reading.page();
            let Some(Block::Passages(passages)) = page.blocks.first() else { panic!("none") };
            let here: Vec<_> = passages.iter().filter(|passage| passage.now).collect();
            let target = wanted.map(|secs| Target::Moment(SimTime::from_secs(secs)));
            assert_eq!((here.len(), &here[0].target), (1, &target));
        });
    }
}

#[test]
fn notes_are_paragraphs_again_and_keep_their_secret() {
    let words = Words { lang: Lang::Tr, keys: &Keymap::default() };
    let notes = "bir\n iki\n\n * üç\n * dört";
    let lines = |seen: bool| -> Vec<String> {
        let page = notes_page("x", notes, seen, words);
        let Some(Block::Prose(lines)) = page.blocks.first() else { panic!("prose") };
        lines.iter().map(Text::letters).collect()
    };
    assert_eq!(lines(true), ["bir iki", "* üç", "* dört"]);
    let early = lines(false);
    assert!(early.len() == 2 && early[0] == "bir iki", "{early:?}");
}
