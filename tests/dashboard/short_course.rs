//! Tests the short course: its route, its optional parts, its terms and its times.

use prova_course::LearnerProgress;
use prova_course::chapter::localized_front_matter;
use prova_course::chapter_time::ChapterTime;
use prova_course::directive_parser::{ChapterPart, Directive, parse_all_directives, split_chapter};
use prova_course::exercise_schema::localized_exercise;
use prova_course::glossary::{Glossary, GlossaryEntry};
use prova_course::lesson_steps::{Lesson, LessonStep, load_lesson};
use prova_course::optional_sections::{optional_heading, split_sections};
use prova_course::quiz::localized_quiz;
use prova_course::recaps::recap;
use prova_course::short_course::SHORT_COURSE;
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::key_press::parse_key_sequence;
use prova_dashboard::lesson_card::LessonCard;
use prova_dashboard::screen_export::{cells, text};
use prova_kernel::{OrderedMap, OrderedSet};
use prova_ui_texts::Lang;

use crate::stage::{keys, screen_text};

const LANGUAGES: [Lang; 2] = [Lang::Tr, Lang::En];
const STEPS_MAX: usize = 180;
/// The beginnings of everyday words that look like a term of the glossary, but have another meaning on the route.
const TURKISH_HOMONYMS: [&str; 5] = ["arka uç", "bağlantı", "değişmez", "rol", "yedek"];
const ENGLISH_HOMONYMS: [&str; 4] = ["default", "logs", "role", "watch"];

/// The text of each picture on the route, by chapter and by the line of its directive.
type Pictures = OrderedMap<(&'static str, usize), String>;

fn lesson(id: &str, lang: Lang) -> Lesson {
    load_lesson(id, lang).expect(id).expect(id)
}

fn open_at(id: &str, step: usize) -> App {
    let options = DisplayOptions { size: (80, 24), ..DisplayOptions::default() };
    let mut app = App::new(options, LearnerProgress::default());
    app.resume_course(Some(id));
    press(&mut app, &format!("g {} enter", "down ".repeat(step)));
    app
}

/// Presses keys without letting the run advance.
fn press(app: &mut App, line: &str) {
    parse_key_sequence(line).into_iter().for_each(|press| app.press(press));
}

fn card(app: &mut App) -> LessonCard {
    app.screen().lesson.expect("an open chapter")
}

fn step_index(app: &mut App) -> usize {
    let count = card(app).count;
    count.split('/').next().and_then(|number| number.parse::<usize>().ok()).expect("a step") - 1
}

/// The screen at which a scene has stopped, without the lesson's text and the key bar.
fn picture_text(app: &mut App, lang: Lang) -> String {
    app.display_options_mut().lang = lang;
    let mut screen = app.screen();
    app.display_options_mut().lang = Lang::Tr;
    screen.bar.clear();
    if let Some(card) = &mut screen.lesson {
        card.parts.clear();
        card.heading.0.clear();
        card.rows.iter_mut().for_each(|row| row.text.0.clear());
    }
    text(&cells(&screen, app.look().theme))
}

/// Walks the route with the keys of a learner. Returns the number of required steps, and each language's pictures.
fn walk_route() -> (usize, [Pictures; 2]) {
    let (mut app, mut count) = (open_at(SHORT_COURSE[0], 0), 0);
    let mut pictures = [Pictures::new(), Pictures::new()];
    for id in SHORT_COURSE {
        let lessons = LANGUAGES.map(|lang| lesson(id, lang));
        assert_eq!(lessons[0].optional, lessons[1].optional, "{id}");
        assert_eq!(card(&mut app).title, lessons[0].front_matter.title);
        loop {
            let index = step_index(&mut app);
            let step = &lessons[0].steps[index];
            if lessons[0].optional.contains(&index) {
                assert!(
                    screen_text(&mut app).contains("isteğe bağlı kısım: x atlar"),
                    "{id} {index}"
                );
                press(&mut app, "x");
                assert_eq!(step_index(&mut app), lessons[0].next_required_step(index), "{id}");
                continue;
            }
            count += 1;
            if *step == LessonStep::Summary {
                break;
            }
            // The labels of the opening picture are explained by the steps that follow it.
            let is_opening = id == SHORT_COURSE[0] && index == 2;
            if matches!(step, LessonStep::Watch(_)) && !is_opening {
                keys(&mut app, "enter");
                for (lesson, pictures) in lessons.iter().zip(&mut pictures) {
                    let (.., marks) = lesson.steps[index].scene().expect("a scene");
                    pictures.insert((id, marks.line), picture_text(&mut app, lesson.lang));
                }
            }
            let is_prompt = matches!(step, LessonStep::Kubectl(_));
            press(&mut app, if is_prompt { "esc" } else { "" });
            app.command(prova_dashboard::default_key_bindings::Command::Skip);
        }
        if SHORT_COURSE.last() == Some(&id) {
            press(&mut app, "enter");
            assert_eq!(card(&mut app).page, "sayfa 2/2", "the ending has a page of its own");
        } else {
            assert_eq!(card(&mut app).page, "", "{id}: the summary and its choice fit one page");
        }
        assert!(app.lessons().chapters[id].is_read, "{id}");
        press(&mut app, "enter");
    }
    assert!(app.screen().lesson.is_none(), "the route ends at the list of chapters");
    (count, pictures)
}

fn read_page(name: &str, lang: Lang) -> String {
    let folder = if lang == Lang::En { "en/" } else { "" };
    let path = format!("{}/book/src/{folder}{name}.md", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(&path).expect(&path)
}

/// What the learner reads for a directive.
fn directive_text(directive: &Directive<'_>, id: &str, lang: Lang) -> String {
    match directive.word {
        "terim" => directive.args.to_owned(),
        "alistirma" => {
            let exercise = localized_exercise(directive.args, lang).and_then(|loaded| loaded.value);
            let name = if lang == Lang::En { "text.en.md" } else { "text.md" };
            let path = prova_course::embedded_assets::exercise_file_path(directive.args, name);
            let task = prova_course::embedded_assets::text(&path).expect(&path);
            format!("{} {task}", exercise.expect(id).title)
        }
        "sinama" => {
            let all = localized_quiz(id, lang).and_then(|loaded| loaded.value).expect(id);
            let quiz = all.iter().find(|quiz| quiz.id == directive.args).expect(id);
            let notes = (1..=quiz.options().len()).flat_map(|at| quiz.notes(&at.to_string(), lang));
            let parts = [quiz.ask.clone(), quiz.why.clone()].into_iter().chain(quiz.options());
            parts.chain(notes).collect::<Vec<_>>().join(" ")
        }
        _ => visible_text(directive.body.unwrap_or_default(), id, lang),
    }
}

fn visible_text(source: &str, id: &str, lang: Lang) -> String {
    let part_text = |part| match part {
        ChapterPart::Text(text) => text.to_owned(),
        ChapterPart::Directive(directive) => directive_text(&directive, id, lang),
    };
    split_chapter(source).into_iter().map(part_text).collect()
}

/// The terms of the glossary, and those that have been marked so far.
struct Vocabulary<'t> {
    glossary: Glossary<'t>,
    /// The forms with which the terms begin, longest first, each with its English term.
    stems: Vec<(String, &'t str)>,
    marked: OrderedSet<&'t str>,
    lang: Lang,
}

impl<'t> Vocabulary<'t> {
    fn new(page: &'t str, lang: Lang) -> Self {
        let mut stems = Vec::new();
        for entry in page.lines().filter_map(GlossaryEntry::parse) {
            let term = if lang == Lang::Tr { entry.turkish } else { entry.english };
            let term = term.trim_start_matches("to ").split(" (").next().unwrap_or(term);
            let term = term.to_lowercase();
            // An ending softens a last `k`, turns a last `y` into `ie`, and replaces that of an infinitive.
            let changes = [("tirmek", ""), ("mak", ""), ("k", "ğ"), ("y", "ie")];
            let changed = changes
                .iter()
                .find_map(|(old, new)| Some(format!("{}{new}", term.strip_suffix(old)?)));
            stems.extend(changed.into_iter().chain([term]).map(|stem| (stem, entry.english)));
        }
        stems.sort_unstable_by_key(|(stem, _)| std::cmp::Reverse(stem.len()));
        Vocabulary { glossary: Glossary::parse(page, lang), stems, marked: OrderedSet::new(), lang }
    }

    /// The terms in `text` that have not been marked. Each is reported once.
    fn take_unmarked(&mut self, text: &str) -> Vec<&'t str> {
        let text = text.replace('İ', "i").to_lowercase();
        let words = text.split(|ch: char| !ch.is_alphanumeric() && ch != '-');
        let mut rest = words
            .filter(|word| !word.is_empty())
            .fold(" ".to_owned(), |all, word| all + word + " ");
        let is_turkish = self.lang == Lang::Tr;
        let homonyms: &[&str] = if is_turkish { &TURKISH_HOMONYMS } else { &ENGLISH_HOMONYMS };
        for word in homonyms {
            rest = rest.replace(&format!(" {word}"), " #");
        }
        let endings: &[&str] = if is_turkish { &[""] } else { &[" ", "s ", "d ", "ted "] };
        let mut unmarked = Vec::new();
        for (stem, term) in &self.stems {
            let is_used = endings.iter().any(|ending| rest.contains(&format!(" {stem}{ending}")));
            if is_used {
                rest = rest.replace(&format!(" {stem}"), " #");
                unmarked.extend(self.marked.insert(*term).then_some(*term));
            }
        }
        unmarked
    }
}

/// Lists the terms that the route uses in a paragraph, or in its picture, before it has marked them.
fn terms_used_too_early(lang: Lang, pictures: &Pictures) -> Vec<String> {
    let page = read_page("sozluk", lang);
    let (mut vocabulary, mut problems) = (Vocabulary::new(&page, lang), Vec::new());
    for id in SHORT_COURSE {
        let (source, mut line) = (read_page(id, lang), 1);
        let mut paragraphs: Vec<(usize, String, &str)> = Vec::new();
        for section in split_sections(&source) {
            let is_skipped =
                optional_heading(section).is_some() || section.contains("{{#duzeltme ");
            for paragraph in section.split_inclusive("\n\n") {
                let lines = line..line + paragraph.matches('\n').count();
                // A heading, like the front matter, announces what the text below it explains.
                if !is_skipped && !paragraph.starts_with(['#', '<']) {
                    let shown = lines.clone().filter_map(|line| pictures.get(&(id, line)).cloned());
                    paragraphs.push((line, shown.collect(), paragraph));
                }
                line = lines.end;
            }
        }
        paragraphs.push((line, recap(id, lang).join(" "), ""));
        for (line, picture, paragraph) in paragraphs {
            let marks =
                parse_all_directives(paragraph).filter(|directive| directive.word == "terim");
            for mark in marks {
                let entry = vocabulary.glossary.find(mark.args).expect(mark.args);
                vocabulary.marked.insert(entry.english);
            }
            let text = format!("{} {picture}", visible_text(paragraph, id, lang));
            let terms = vocabulary.take_unmarked(&text);
            problems.extend(terms.iter().map(|term| format!("{lang:?} {id}:{line}: {term}")));
        }
    }
    problems
}

#[test]
fn route_without_its_optional_parts_marks_each_term_by_its_first_use() {
    let (count, pictures) = walk_route();
    println!("{count} required steps, {} pictures", pictures[0].len());
    assert!(count <= STEPS_MAX && pictures[0].len() > 40, "{count} steps");
    let editions = LANGUAGES.into_iter().zip(&pictures);
    let problems: Vec<String> =
        editions.flat_map(|(lang, pictures)| terms_used_too_early(lang, pictures)).collect();
    assert!(problems.is_empty(), "used before it is marked:\n{}", problems.join("\n"));

    // Each idea of Raft first appears in a later picture than the one before it.
    let raft: Vec<&String> = pictures[0]
        .iter()
        .filter(|((id, _), _)| id.starts_with("12"))
        .map(|(_, text)| text)
        .collect();
    let first = ["yaşam sinyali", "sayaç", " oy ", "dönem", "girdi", "ön oy"]
        .map(|word| raft.iter().position(|text| text.contains(word)).expect(word));
    assert!(first.is_sorted_by(|earlier, later| earlier < later), "{first:?}");
}

#[test]
fn route_has_every_chapter_that_its_chapters_need() {
    for (index, id) in SHORT_COURSE.iter().enumerate() {
        let needs = localized_front_matter(id, Lang::Tr).expect(id).needs;
        assert!(needs.iter().all(|need| SHORT_COURSE[..index].contains(&need.as_str())), "{id}");
    }
}

#[test]
fn learner_chooses_between_the_route_and_the_order_of_the_book() {
    let id = SHORT_COURSE[2];
    let last = lesson(id, Lang::Tr).steps.len() - 1;
    for (choice, chapter) in [("", "Bölüm 5"), ("down", "Bölüm 4")] {
        let mut app = open_at(id, last);
        let text = screen_text(&mut app);
        assert!(
            text.contains("❯ 1) Kısa kurs: 5.") && text.contains("2) Kitabın sırası: 4."),
            "{text}"
        );
        press(&mut app, &format!("{choice} enter"));
        assert_eq!(card(&mut app).chapter, chapter);
        press(&mut app, "backspace");
        assert_eq!(card(&mut app).chapter, "Bölüm 3");
        press(&mut app, "enter");
        assert_eq!(card(&mut app).chapter, chapter, "the choice is remembered");
    }
}

#[test]
fn time_of_the_exercises_is_the_sum_of_their_own() {
    for (id, optional) in [("05-istenen-ve-gozlenen", 3), ("06-kim-nereye", 0)] {
        let head = localized_front_matter(id, Lang::Tr).expect(id);
        let minutes = |id: &String| {
            localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value).expect(id).minutes
        };
        let (required, optional) = head.exercises.split_at(head.exercises.len() - optional);
        let expected = ChapterTime {
            lesson: head.minutes,
            exercises: required.iter().map(minutes).sum(),
            optional_exercises: optional.iter().map(minutes).sum(),
        };
        assert_eq!(ChapterTime::of_embedded(&head), expected);
        let text = screen_text(&mut open_at(id, 0));
        assert!(text.contains(&format!("alıştırmalar {} dk", expected.exercises)), "{text}");
    }
}
