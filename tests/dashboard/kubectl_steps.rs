//! The run that a lesson's commands get, and the notice of an output that differs from the book's.

use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::script_end::cut_script;
use prova_course::{LearnerProgress, embedded_assets};
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::hosting::chapter_ids;
use prova_kernel::{SimTime, Span};
use prova_scenario::Plan;
use prova_scenario::insert_source_entry::rebase_paths;
use prova_ui_texts::Lang;

use crate::stage::{keys, load_plan, screen_text};
use crate::{common, size};

const DIFFERS: &str = "Çıktı kitaptakinden farklı. Adıma baştan başlamak için: Esc, sonra r";

fn steps(chapter: &str) -> Vec<LessonStep> {
    load_lesson(chapter, Lang::Tr).expect(chapter).expect(chapter).steps
}

fn open_step(chapter: &str, index: usize) -> App {
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    app.resume_course(Some(chapter));
    keys(&mut app, &format!("g {}enter", "down ".repeat(index)));
    app
}

fn open_block(chapter: &str, command: &str) -> App {
    let has_command = |step: &LessonStep| matches!(step, LessonStep::Kubectl(block) if block.lines.concat().contains(command));
    open_step(chapter, steps(chapter).iter().position(has_command).expect(command))
}

/// Enters a command, or the suggested one if `line` is empty, and lets the clock come to rest.
fn enter(app: &mut App, line: &str) {
    app.paste(line);
    keys(app, "enter");
    app.tick(Span::ZERO);
    while app.is_playing() || app.is_chasing() || app.is_prompt_busy() {
        app.tick(Span::millis(4));
    }
}

fn transcript(app: &App) -> String {
    app.prompt_lines().map(|(_, line)| format!("{line}\n")).collect()
}

#[test]
fn every_block_runs_as_in_the_book_and_only_a_marked_one_has_later_steps() {
    let mut blocks = Vec::new();
    for chapter in chapter_ids() {
        for (index, step) in steps(&chapter).into_iter().enumerate() {
            if let LessonStep::Kubectl(block) = step {
                blocks.push((chapter.clone(), index, block));
            }
        }
    }
    let blocks = size::sample_by_kind(blocks, 2, |(.., block)| block.marks.keeps_script);
    for (chapter, index, block) in blocks {
        let mut app = open_step(&chapter, index);
        let run = app.timeline().expect("a run").1.run();
        let has_later_step = run.plan().steps.iter().any(|step| step.at > run.now());
        assert_eq!(has_later_step, block.marks.keeps_script, "{chapter}:{}", block.marks.line);
        block.lines.iter().for_each(|_| enter(&mut app, ""));
        let printed = transcript(&app);
        assert!(printed.contains(block.lines.last().expect("a command")), "{printed}");
        assert!(!printed.contains(DIFFERS), "{chapter}: {printed}");
    }
}

#[test]
fn the_source_of_every_cut_scenario_loads_as_the_cut_plan() {
    let outline = |plan: &Plan| {
        let steps: Vec<_> = plan.steps.iter().map(|step| (step.at, step.note.clone())).collect();
        let bookmarks: Vec<_> = plan.bookmarks.iter().map(|mark| mark.name.value.clone()).collect();
        (steps, bookmarks)
    };
    let mut count = 0;
    for step in chapter_ids().iter().flat_map(|chapter| steps(chapter)) {
        let LessonStep::Kubectl(block) = step else { continue };
        let Ok(at) = block.moment.bookmark.parse::<Span>() else { continue };
        let file = format!("scenarios/{}.ron", block.moment.scenario);
        let plan = common::load_builtin_plan(&block.moment.scenario);
        let Some(cut) = cut_script(&plan, embedded_assets::text(&file), SimTime::ZERO + at) else {
            continue;
        };
        let text = rebase_paths(&cut.text.expect(&file), &file, "benim.ron").expect(&file);
        assert_eq!(outline(&load_plan(&text)), outline(&cut.plan), "{file} {at}");
        count += 1;
    }
    assert!(count > 50, "{count}");
}

#[test]
fn an_own_change_outlasts_the_time_of_the_scenarios_step() {
    let mut app = open_block("05-istenen-ve-gozlenen", "--replicas=4");
    for line in ["kubectl scale rs web --replicas=1", "sleep 100", "kubectl get rs web"] {
        enter(&mut app, line);
    }
    let printed = transcript(&app).split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(printed.contains("AGE web 1 1 1 ") && !printed.contains("senaryo"), "{printed}");
    let screen = app.screen();
    assert!(screen.tabs.is_empty() && screen.strip.expect("a run").marks.len() > 1);
}

#[test]
fn a_different_output_is_named_before_the_comment_and_the_step_starts_again() {
    let mut app = open_block("01-orkestra-sefi", "run deneme");
    (0..4).for_each(|_| enter(&mut app, ""));
    enter(&mut app, "kubectl run deneme --image=nginx:1.27");
    assert!(!transcript(&app).contains(DIFFERS), "{}", transcript(&app));
    enter(&mut app, "");
    let printed = transcript(&app);
    let (output, comment) = printed.split_once(DIFFERS).expect(&printed);
    assert!(output.contains("Running") && comment.contains('▌'), "{printed}");
    assert!(!comment.contains(DIFFERS), "{printed}");
    keys(&mut app, "esc r");
    let text = screen_text(&mut app);
    assert!(text.contains("▏kubectl run deneme") && !text.contains(DIFFERS), "{text}");
    assert!(app.timeline().expect("a run").1.actions().is_empty());
}

#[test]
fn the_clock_of_a_lesson_shows_no_milliseconds_outside_raft() {
    let mut app = open_block("01-orkestra-sefi", "run deneme");
    enter(&mut app, "");
    enter(&mut app, "sleep 1.234");
    let text = screen_text(&mut app);
    assert_eq!(text.matches(" 21,2 s").count(), 2, "the headline and the prompt's title: {text}");
}

#[test]
fn a_cut_run_keeps_the_layer_of_its_scenario() {
    let mut app = open_block("10-yapilandirma", "--for pod/firin");
    keys(&mut app, "esc");
    let text = screen_text(&mut app);
    assert!(text.contains("ConfigMap"), "{text}");
}
