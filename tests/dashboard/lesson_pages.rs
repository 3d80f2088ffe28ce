//! Walks every page of the course, and compares each scene with what its text states.
//!
//! `PROVA_PAGES=FOLDER` writes the stopped picture and the text of each scene page there, for a reader.
//! `PROVA_CHAPTERS=04,15` limits the walk to these chapters.

use prova_course::LearnerProgress;
use prova_course::chapter::{ChapterPassage, TextBlock, chapter_source};
use prova_course::lesson_steps::{Lesson, LessonStep, load_lesson};
use prova_course::notes_appendix::{NOTES_APPENDIX, notes_sections};
use prova_course::scene_marks::parse_conditions;
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::hosting::chapter_ids;
use prova_dashboard::key_press::parse_key_sequence;
use prova_dashboard::page_model::{Block, Target};
use prova_dashboard::scene_items::page_items;
use prova_dashboard::screen_export::{cells, text};
use prova_dashboard::screen_model::{Focus, Screen};
use prova_dashboard::selectable_lines::LineSelection;
use prova_kernel::{OrderedSet, SimTime, Span};
use prova_ui_texts::Lang;

use crate::stage::{keys, open};

const SIZES: [(u16, u16); 2] = [(80, 24), (120, 36)];

fn variable(name: &str) -> Option<String> {
    std::env::var_os(name).map(|value| value.to_string_lossy().into_owned())
}

fn selected_chapters() -> Vec<String> {
    let mut ids = chapter_ids();
    let only = variable("PROVA_CHAPTERS").unwrap_or_default();
    ids.retain(|id| only.split(',').any(|number| id.starts_with(number)));
    ids
}

fn play_until_stopped(app: &mut App) {
    while app.is_playing() || app.is_chasing() {
        app.tick(Span::millis(400));
    }
}

fn now(app: &App) -> SimTime {
    app.current_branch().expect("a run").timeline.cursor().at
}

/// The conditions of `shows` that the screen does not meet, or whose subject is not drawn.
fn unmet_conditions(screen: &Screen, shows: &str) -> Vec<String> {
    let panel = screen.panels.iter().find(|panel| panel.focus == Focus::Main).expect("a view");
    let items = page_items(&panel.page, screen.strip.as_ref().expect("a run").now);
    // Blank the lesson's text, which also names the subject.
    let mut picture = screen.clone();
    picture.panels.retain(|panel| panel.focus == Focus::Main);
    let rows = picture.lesson.iter_mut().flat_map(|card| &mut card.rows);
    rows.for_each(|row| row.text.0.clear());
    let drawn = text(&cells(&picture, DisplayOptions::default().theme)).to_lowercase();
    let mut unmet = Vec::new();
    for (condition, text) in parse_conditions(shows).expect(shows).iter().zip(shows.split(',')) {
        let names = items
            .iter()
            .filter_map(|item| item.strip_prefix(&condition.kind)?.split_whitespace().next());
        let has_names = ["pod", "node", "member", "tile", "row"].contains(&condition.kind.as_str());
        // Compare only the start of a name, because long names are truncated on the screen.
        let is_missing = |name: &str| !drawn.contains(name.get(..6).unwrap_or(name));
        let mut subjects =
            names.filter(|name| has_names && condition.words.iter().any(|word| word == name));
        if !condition.holds(&items) {
            unmet.push(format!("`{text}` is not among {items:?}"));
        } else if !condition.holds(&[]) && subjects.any(is_missing) {
            unmet.push(format!("`{text}` is not drawn:\n{drawn}"));
        }
    }
    unmet
}

/// One language of a chapter, open in the guided path.
struct Edition {
    app: App,
    lesson: Lesson,
    /// The text of all pages read so far, for each screen size.
    read: [String; 2],
}

impl Edition {
    fn open(id: &str, lang: Lang) -> Edition {
        let options = DisplayOptions { lang, ..DisplayOptions::default() };
        let mut app = App::new(options, LearnerProgress::default());
        app.resume_course(Some(id));
        let lesson = load_lesson(id, lang).expect(id).unwrap_or_else(|error| panic!("{error}"));
        Edition { app, lesson, read: Default::default() }
    }

    /// Presses keys without letting the run advance.
    fn press(&mut self, line: &str) {
        parse_key_sequence(line).into_iter().for_each(|press| self.app.press(press));
    }

    /// Returns the screen of each page of the current step.
    fn read_step(&mut self, size: usize) -> Vec<Screen> {
        self.app.resize(SIZES[size].0, SIZES[size].1);
        let mut screens = vec![self.app.screen()];
        let label = screens[0].lesson.as_ref().expect("a card").page.clone();
        let is_text = screens[0]
            .lesson
            .iter()
            .flat_map(|card| &card.rows)
            .all(|row| !row.text.letters().contains("1) "));
        let count = label.rsplit(['/', ' ']).next().and_then(|count| count.parse().ok());
        for _ in 1..count.filter(|_| is_text).unwrap_or(1) {
            self.press("enter");
            screens.push(self.app.screen());
        }
        self.press(&"backspace ".repeat(screens.len() - 1));
        // A figure's section heading is drawn in the top border of its card.
        self.read[size].extend(screens[0].lesson.iter().map(|card| card.heading.letters()));
        for screen in &screens {
            let console = screen.console.iter().flat_map(|console| {
                console.rows.iter().map(|row| row.letters()).chain([console.placeholder.clone()])
            });
            let card = screen.lesson.iter().flat_map(|card| card.paragraphs());
            self.read[size].extend(console.chain(card).map(|line| line + "\n"));
        }
        screens
    }

    fn leave_step(&mut self, index: usize) {
        let line = match self.lesson.steps[index] {
            LessonStep::Kubectl(_) => "esc x",
            LessonStep::Exercise(_) => "x",
            LessonStep::Read(_)
            | LessonStep::Predict(_)
            | LessonStep::Watch(_)
            | LessonStep::Figure(_)
            | LessonStep::Question(_) => "enter",
            LessonStep::Summary => return,
        };
        // In an optional part, `x` would skip the steps after this one too.
        if line.ends_with('x')
            && self.lesson.next_required_step(index) > index + 1
            && self.lesson.optional.contains(&index)
        {
            let (id, mut progress) = (&self.lesson.front_matter.id, self.app.lessons().clone());
            progress.of(id).step = index + 1;
            self.app.set_lesson_progress(progress);
            return self.app.resume_course(Some(id));
        }
        let next = format!("{}/{}", index + 2, self.lesson.steps.len());
        for _ in 0..20 {
            self.press(line);
            if self.app.screen().lesson.is_some_and(|card| card.count == next) {
                return;
            }
        }
        panic!("{} does not reach step {next}", self.lesson.front_matter.id);
    }

    /// The source's headings, section openings and commands that are missing from the pages or appear out of
    /// order.
    fn missing_landmarks(&self) -> Vec<String> {
        let source =
            chapter_source(&self.lesson.front_matter.id, self.lesson.lang).expect("a chapter").1;
        let letters = |text: &str| text.replace(|ch: char| !ch.is_alphanumeric(), "");
        let mut landmarks = Vec::new();
        for section in
            source.split("\n## ").skip(1).filter(|section| !section.contains("{{#duzeltme "))
        {
            let lines: Vec<&str> = section.lines().collect();
            // The answer of a "Your turn" step appears only after a button, and this walk presses none.
            let shown = lines[1..].iter().take_while(|line| !line.starts_with("{{#yanit turn-"));
            let mut rest = shown.filter(|line| !line.is_empty() && !line.starts_with("{{"));
            let blocks = lines.windows(2).filter(|pair| pair[0].starts_with("{{#kubectl "));
            let all = [lines[0]]
                .into_iter()
                .chain(rest.next().copied())
                .chain(blocks.map(|pair| pair[1]));
            landmarks.extend(
                all.map(|line| line.split(['{', '[', '|', '`', '#']).next().unwrap_or(line)),
            );
        }
        landmarks.dedup();
        let mut missing = Vec::new();
        for read in self.read.iter().map(|read| letters(read)) {
            let mut rest = read.as_str();
            for landmark in &landmarks {
                match rest.split_once(&letters(landmark)) {
                    Some((_, after)) => rest = after,
                    None => missing.push(format!("`{landmark}` is missing or out of order")),
                }
            }
        }
        missing
    }

    /// Checks that a prediction is followed by its result, and a final colon by the command it introduces.
    fn broken_promise(&self, index: usize) -> Option<&'static str> {
        let blocks = match (&self.lesson.steps[index], self.lesson.steps.get(index + 1)?) {
            (LessonStep::Predict(_), LessonStep::Watch(next)) if next.answers.is_some() => {
                return None;
            }
            (LessonStep::Predict(_), _) => {
                return Some("the result does not follow its prediction");
            }
            (_, LessonStep::Kubectl(next)) if next.before.is_empty() => return None,
            (LessonStep::Watch(watch), _) => &watch.passage,
            (LessonStep::Read(blocks), _) => blocks,
            _ => return None,
        };
        let announces = matches!(blocks.last(), Some(TextBlock::Text(text)) if text.ends_with(':'));
        announces.then_some("what the last sentence announces does not come next")
    }
}

/// Only the Turkish edition plays the runs. The English one steps through its pages and reuses each picture.
/// If `watches` is false, playback skips to the end of each scene.
fn walk_chapter(id: &str, watches: bool, problems: &mut OrderedSet<String>) {
    let mut editions = [Lang::Tr, Lang::En].map(|lang| Edition::open(id, lang));
    let steps = editions[0].lesson.steps.clone();
    let mut previous: Option<(&str, SimTime)> = None;
    for (index, step) in steps.iter().enumerate() {
        let mut report =
            |problem: &str| _ = problems.insert(format!("{id} step {}: {problem}", index + 1));
        let is_scene = matches!(step, LessonStep::Watch(_));
        editions[0].press(if is_scene && !watches { "enter" } else { "" });
        play_until_stopped(&mut editions[0].app);
        if let Some((scenario, _, marks)) = step.scene() {
            let at = now(&editions[0].app);
            let goes_back = previous.is_some_and(|(run, before)| run == scenario && at < before);
            if goes_back != marks.rewinds {
                report(&format!(
                    "line {}: `rewind` must be {goes_back}: {previous:?}, then {at:?}",
                    marks.line
                ));
            }
            if is_scene && marks.shows.is_empty() {
                report("the scene states nothing");
            }
            previous = Some((scenario, at));
        }
        editions[1].press(if is_scene { "enter" } else { "" });
        for (number, size) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
            let (lang, pages) = (editions[number].lesson.lang, editions[number].read_step(size));
            editions[number].broken_promise(index).into_iter().for_each(&mut report);
            let Some((.., marks)) = editions[number].lesson.steps[index].scene() else { continue };
            let shows = marks.shows.clone();
            let player = &mut editions[0].app;
            (player.display_options_mut().lang, player.display_options_mut().size) =
                (lang, SIZES[size]);
            let (lesson, console) = (pages[0].lesson.clone(), pages[0].console.clone());
            let screen = Screen { lesson, console, ..player.screen() };
            player.display_options_mut().lang = Lang::Tr;
            if !shows.is_empty() {
                unmet_conditions(&screen, &shows).iter().for_each(|problem| report(problem));
            }
            let card = pages[0].lesson.iter().flat_map(|card| card.paragraphs());
            card.filter(|line| line.starts_with("book/src/")).for_each(|error| report(&error));
            write_page(&format!("{}-{:02}", &id[..2], index + 1), &screen, &pages[1..]);
        }
        editions.iter_mut().for_each(|edition| edition.leave_step(index));
    }
    let missing = editions.iter().flat_map(Edition::missing_landmarks);
    problems.extend(missing.map(|problem| format!("{id}: {problem}")));
}

fn write_page(name: &str, screen: &Screen, later_pages: &[Screen]) {
    let Some(folder) = variable("PROVA_PAGES") else { return };
    let kind = if screen.console.is_some() { "kubectl" } else { "scenes" };
    let folder =
        format!("{folder}/{}-{}x{}/{kind}", screen.lang.code(), screen.size.0, screen.size.1);
    let later = later_pages.iter().flat_map(|page| &page.lesson).flat_map(|card| card.paragraphs());
    let page = later.fold(text(&cells(screen, DisplayOptions::default().theme)), |page, line| {
        page + "\n" + &line
    });
    std::fs::create_dir_all(&folder).expect("a writable folder");
    std::fs::write(format!("{folder}/{name}.txt"), page + "\n").expect("a writable file");
}

#[test]
fn every_page_of_the_course_shows_what_its_text_states() {
    let mut problems = OrderedSet::new();
    let ids = selected_chapters();
    let watched = crate::size::sample(&ids, 3);
    ids.iter().for_each(|id| walk_chapter(id, watched.contains(&id), &mut problems));
    assert!(problems.is_empty(), "\n{}", problems.into_iter().collect::<Vec<_>>().join("\n"));
}

#[test]
fn every_link_of_the_appendix_shows_what_its_passage_states() {
    let (mut problems, mut seen) = (Vec::new(), Vec::new());
    for (number, section) in notes_sections(Lang::En).iter().enumerate() {
        for (index, replay) in section.replays.iter().enumerate() {
            if replay.marks.shows.is_empty() || seen.contains(&replay) {
                continue;
            }
            seen.push(replay);
            let options =
                DisplayOptions { lang: Lang::En, size: SIZES[1], ..DisplayOptions::default() };
            let mut app = App::new(options, LearnerProgress::default());
            app.resume_course(Some(NOTES_APPENDIX));
            for path in [format!("{number}"), format!("{number}/{index}")] {
                let link = Target::Named(format!("{NOTES_APPENDIX}/{path}"));
                app.stand(Focus::Main, &LineSelection::On(link));
                keys(&mut app, "enter");
            }
            let name = format!("{}: {} {}", section.heading, replay.scenario, replay.at);
            for (columns, rows) in SIZES {
                app.resize(columns, rows);
                let unmet = unmet_conditions(&app.screen(), &replay.marks.shows);
                problems.extend(unmet.iter().map(|problem| format!("{name}: {problem}")));
            }
            let page = format!("notes-{number:02}-{index}");
            write_page(&page, &app.screen(), &[]);
        }
    }
    assert!(
        seen.len() > 30 && problems.is_empty(),
        "{} links\n{}",
        seen.len(),
        problems.join("\n")
    );
}

/// The text of the highlighted passage in the lesson notes.
fn current_note(screen: &Screen) -> String {
    let blocks = screen.panels.iter().flat_map(|panel| &panel.page.blocks);
    let passages = blocks
        .flat_map(|block| if let Block::Passages(all) = block { all.as_slice() } else { &[] });
    let lines = passages.filter(|passage| passage.now).flat_map(|passage| &passage.lines);
    lines.map(|line| line.letters()).collect()
}

#[test]
fn notes_beside_a_run_pause_at_the_frame_of_each_passage() {
    let chapters = selected_chapters()
        .into_iter()
        .filter_map(|id| prova_course::localized_chapter(&id, Lang::Tr)?.value);
    let passages: Vec<ChapterPassage> = chapters.flat_map(|chapter| chapter.passages).collect();
    // Skip passages that override the seed, because `prova dashboard` opens the run with the default seed.
    let scenario = |passage: &ChapterPassage| {
        Some(passage.moment.as_ref().filter(|_| passage.marks.seed.is_none())?.scenario.clone())
    };
    let names: OrderedSet<String> = passages.iter().filter_map(scenario).collect();
    let mut problems = Vec::new();
    for name in crate::size::sample(names, 5) {
        let mut app = open(&name, DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
        let mut unseen: Vec<_> =
            passages.iter().filter(|passage| scenario(passage).as_ref() == Some(&name)).collect();
        while !unseen.is_empty() && now(&app) < app.current_branch().expect("a run").timeline.end()
        {
            keys(&mut app, "space");
            play_until_stopped(&mut app);
            if app.screen().overlay.is_some() {
                keys(&mut app, "esc");
            }
            let screen = app.screen();
            unseen.retain(|passage| {
                let Some(TextBlock::Text(text)) =
                    passage.blocks.iter().find(|block| matches!(block, TextBlock::Text(_)))
                else {
                    return true;
                };
                let opening: String = text.replace('`', "").chars().take(12).collect();
                !current_note(&screen).contains(&opening)
                    || !unmet_conditions(&screen, &passage.marks.shows).is_empty()
            });
        }
        problems.extend(
            unseen.iter().map(|passage| format!("{:?} {}", passage.moment, passage.marks.shows)),
        );
    }
    assert!(problems.is_empty(), "no pause shows these passages:\n{}", problems.join("\n"));
}
