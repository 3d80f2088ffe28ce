//! Bookmark and question names are accepted in both Turkish and English.

use prova_course::embedded_assets;
use prova_course::exercise_schema::localized_exercise;
use prova_course::grading::{Submission, load_submission};
use prova_course::scenario_translations::{ScenarioTranslations, bookmark_names};
use prova_dashboard::app::DisplayOptions;
use prova_scenario::source::InMemorySources as Files;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

use crate::stage::{English, keys, open, screen_text};

#[test]
fn every_built_in_bookmark_has_an_english_name() {
    let names = bookmark_names();
    let scenarios =
        embedded_assets::scenarios().into_iter().map(|(name, _)| format!("scenarios/{name}.ron"));
    let files = |id: &str| {
        ["stage.ron", "start.ron"].map(|file| embedded_assets::exercise_file_path(id, file))
    };
    let paths = scenarios.chain(embedded_assets::exercise_ids().into_iter().flat_map(files));
    let has_some =
        |path: &String| embedded_assets::text(path).is_some_and(|text| text.contains("bookmarks:"));
    let (english, mut missing, mut count) = (ScenarioTranslations::of(Lang::En), Vec::new(), 0);
    for path in paths.filter(has_some) {
        let mut plan = load(&[&path], &Overrides::default(), &embedded_assets::EmbeddedSources)
            .value
            .expect(&path);
        let turkish = plan.bookmarks.clone();
        english.put_into(&mut plan);
        for (before, after) in turkish.iter().zip(&plan.bookmarks) {
            count += 1;
            if names.get(&before.name.value) != Some(&after.name.value) {
                missing.push(format!("{path}: {}", before.name.value));
            }
        }
    }
    assert!(count > 200 && missing.is_empty(), "{count} {missing:#?}");
}

#[test]
fn bookmark_is_localized_and_found_in_both_languages() {
    for (options, expected, other) in [
        (English::options(), "noticed", "fark edildi"),
        (DisplayOptions::default(), "fark edildi", "noticed"),
    ] {
        for typed in ["noticed", "fark space edildi"] {
            let mut app = open("node-failure", options);
            keys(&mut app, &format!("g {typed} enter"));
            assert!(app.screen().top.letters().contains("103"), "{typed}");
            app.hush();
            for line in ["", "3 / ! enter"] {
                keys(&mut app, line);
                let text = screen_text(&mut app);
                assert!(text.contains(expected) && !text.contains(other), "{text}");
            }
        }
    }
}

#[test]
fn answer_files_accept_english_and_turkish_question_names() {
    for id in embedded_assets::exercise_ids() {
        let both = [Lang::Tr, Lang::En]
            .map(|lang| localized_exercise(id, lang).and_then(|loaded| loaded.value).expect(id));
        let english = &both[1];
        if english.questions.is_empty() {
            continue;
        }
        let start = english.start_text();
        for question in &english.questions {
            let name = english.english_names.get(&question.name);
            let name = name.unwrap_or_else(|| panic!("{id}: {} has no English", question.name));
            assert_eq!(english.name_in(&question.name, &start), name, "{id}: {start}");
            let old = format!("`{}`", question.name);
            assert!(*name == question.name || !english.text().contains(&old), "{id}: {old}");
        }
        let solution =
            embedded_assets::text(&embedded_assets::exercise_file_path(id, "solution.ron"))
                .expect(id);
        let answers = |index: usize, text: &str| {
            let read =
                load_submission(&both[index], "a.ron", &Files::new().with("a.ron", text)).value;
            let Some(Submission::Answers(answers)) = read else { panic!("{id}: {text}") };
            answers
        };
        let translated = english.with_own_names(solution);
        for index in 0..2 {
            assert_eq!(answers(index, &translated), answers(0, solution), "{id}");
        }
    }
}

#[test]
fn client_names_are_translated_in_english_views() {
    let mut app = open("node-failure", DisplayOptions { size: (160, 45), ..English::options() });
    keys(&mut app, "g 66s enter");
    for view in ["7", "3", "enter", "4 t"] {
        keys(&mut app, view);
        let text = screen_text(&mut app);
        assert!(!text.contains("müşteriler") && !text.contains("siparişler"), "{text}");
    }
    let plan = crate::common::load_builtin_plan("node-failure");
    let sentences = plan.expect.iter().map(|expectation| {
        prova_narration::expectations::describe_expectation(&expectation.value, Lang::En)
    });
    let sentences = sentences.collect::<Vec<_>>().join("\n");
    assert!(sentences.contains("orders") && !sentences.contains("siparişler"), "{sentences}");
}
