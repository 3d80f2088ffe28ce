//! Tests the appendix on the original notes in the dashboard, and the recap at the end of a chapter.

use std::collections::BTreeSet;

use prova_course::LearnerProgress;
use prova_course::embedded_assets;
use prova_course::notes_appendix::{NOTES_APPENDIX, notes_sections, resolve_link};
use prova_course::recaps::recap;
use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::hosting::chapter_ids;
use prova_dashboard::page_model::Target;
use prova_dashboard::selectable_lines::LineSelection;
use prova_kernel::Span;
use prova_ui_texts::Lang;

use crate::common;
use crate::stage::{keys, screen_text};

fn open(lesson: &str, lang: Lang) -> App {
    let options = DisplayOptions { lang, size: (120, 36), ..DisplayOptions::default() };
    let mut app = App::new(options, LearnerProgress::default());
    app.resume_course(Some(lesson));
    app
}

#[test]
fn every_heading_leads_to_a_moment_of_a_scenario_in_both_languages() {
    let [turkish, english] = [Lang::Tr, Lang::En].map(notes_sections);
    assert!(turkish.len() > 60 && turkish.len() == english.len());
    let mut moments = BTreeSet::new();
    for (section, translated) in turkish.iter().zip(english) {
        assert!(section.level < 3 || !section.replays.is_empty(), "{}", section.heading);
        assert_eq!(section.replays, translated.replays, "{}", section.heading);
        for (correction, other) in section.corrections.iter().zip(&translated.corrections) {
            assert!(
                correction.claim != other.claim && correction.truth != other.truth,
                "{}",
                other.id
            );
        }
        moments.extend(section.replays.iter().map(|replay| (&replay.scenario, &replay.at)));
    }
    assert_eq!(turkish.iter().map(|section| section.corrections.len()).sum::<usize>(), 80);
    for (scenario, at) in moments {
        let plan = common::load_builtin_plan(scenario);
        let is_bookmark = plan.bookmarks.iter().any(|bookmark| bookmark.is_called(at));
        assert!(at.is_empty() || is_bookmark || at.parse::<Span>().is_ok(), "{scenario}: {at}");
    }
    let text = embedded_assets::text("book/src/ek-notlar.md").expect("the appendix");
    for link in text.split("](").filter_map(|rest| rest.split(')').next()) {
        let is_run =
            ["#an-", "#sahne-", "#cizim-", "#sekil-"].iter().any(|kind| link.contains(kind));
        assert!(!is_run || resolve_link(link).is_some(), "{link}");
    }
}

#[test]
fn story_of_the_shop_leads_to_each_of_its_replays() {
    let story = notes_sections(Lang::En).iter().find(|section| section.heading.contains("shop"));
    let replays = &story.expect("the story").replays;
    for (name, _) in
        embedded_assets::scenarios().iter().filter(|(name, _)| name.contains("-kubernetes"))
    {
        assert!(replays.iter().any(|replay| replay.scenario == *name), "{name}");
    }
}

#[test]
fn enter_opens_a_heading_and_its_replay_and_escape_returns() {
    let mut app = open(NOTES_APPENDIX, Lang::En);
    assert!(screen_text(&mut app).contains("not quotations"));
    let sections = notes_sections(Lang::En);
    let number = sections.iter().position(|section| section.heading.contains("2. Authorization"));
    let row = Target::Named(format!("{NOTES_APPENDIX}/{}", number.expect("the heading")));
    app.stand(Focus::Main, &LineSelection::On(row));
    keys(&mut app, "enter");
    assert!(screen_text(&mut app).contains("ABAC reads its permissions"));
    keys(&mut app, "enter");
    let text = screen_text(&mut app);
    assert!(text.contains("ayse") && text.contains("✖ 403"), "{text}");
    keys(&mut app, "esc esc");
    assert!(screen_text(&mut app).contains("ABAC reads its permissions"));
    keys(&mut app, "esc esc");
    assert!(screen_text(&mut app).contains("A Conductor Wanted"));
    app.stand(Focus::Main, &LineSelection::On(Target::Named(NOTES_APPENDIX.to_owned())));
    keys(&mut app, "enter");
    assert!(screen_text(&mut app).contains("not quotations"));
}

#[test]
fn the_first_entry_is_selected_when_the_appendix_opens() {
    let mut app = open(NOTES_APPENDIX, Lang::En);
    keys(&mut app, "down enter");
    let text = screen_text(&mut app);
    assert!(text.contains("is a process that runs on every node"), "{text}");
}

#[test]
fn every_chapter_ends_with_its_recap() {
    for id in chapter_ids() {
        assert_eq!([Lang::Tr, Lang::En].map(|lang| recap(&id, lang).len()), [3, 3], "{id}");
    }
    let mut app = open("01-orkestra-sefi", Lang::En);
    keys(&mut app, "g end enter");
    assert!(screen_text(&mut app).contains("finds its pods by their labels"));
}

#[test]
fn the_appendix_opens_at_its_beginning_on_a_small_screen() {
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.resume_course(Some(NOTES_APPENDIX));
    let text = screen_text(&mut app);
    assert!(text.contains("Türkçe notlardan doğdu") && !text.contains("↑\n"), "{text}");
}

#[test]
fn enter_opens_the_first_link_on_a_small_screen() {
    for lang in [Lang::Tr, Lang::En] {
        let options = DisplayOptions { lang, size: (80, 24), ..DisplayOptions::default() };
        let mut app = App::new(options, LearnerProgress::default());
        app.resume_course(Some(NOTES_APPENDIX));
        keys(&mut app, "enter");
        let text = screen_text(&mut app);
        assert!(text.contains("Koşular (Enter") || text.contains("Replays (Enter"), "{text}");
    }
}
