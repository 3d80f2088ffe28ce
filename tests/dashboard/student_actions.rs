//! Does what a lesson's screen tells the student to do, and checks that the promised result appears.

use std::path::{Path, PathBuf};

use prova_course::exercise_schema::{ExpectedAnswer, localized_exercise};
use prova_course::grading::load_embedded;
use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_course::prediction_checks::shuffled_options;
use prova_course::{Exercise, LearnerProgress, Submission};
use prova_dashboard::app::{App, HostEffect};
use prova_dashboard::hosting::chapter_ids;
use prova_kernel::Span;
use prova_ui_texts::Lang;

use crate::stage::{English, keys, screen_text};
use crate::{program, size};

fn steps(chapter: &str, lang: Lang) -> Vec<LessonStep> {
    load_lesson(chapter, lang).expect(chapter).expect(chapter).steps
}

fn keys_to_step(index: usize) -> String {
    format!("g {}enter", "down ".repeat(index))
}

fn new_folder() -> PathBuf {
    let folder = program::unique_unused_path();
    std::fs::create_dir_all(&folder).expect("a folder");
    folder
}

/// Types `input` in plain mode, and returns each screen as one line.
fn plain_screens(folder: &Path, args: &[&str], input: &str) -> Vec<String> {
    let file = folder.join("input.txt");
    std::fs::write(&file, format!("{input}\n")).expect("the input is written");
    let mut command = program::command();
    command.args(["dashboard", "--plain"]).args(args).current_dir(folder);
    let output =
        command.stdin(std::fs::File::open(file).expect("the input")).output().expect("it runs");
    assert!(output.status.success(), "{output:?}");
    let text = String::from_utf8_lossy(&output.stdout);
    text.split("\n1. ")
        .map(|screen| screen.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect()
}

fn lesson_screens(chapter: &str, lang: Lang, input: &str) -> Vec<String> {
    plain_screens(&new_folder(), &["--lesson", chapter, "--lang", lang.code()], input)
}

/// The inputs that give the right answers in each way that the answer box names. A line that is entered
/// outside the box reaches the dashboard as single key presses, as in a terminal.
fn answer_inputs(exercise: &Exercise) -> Vec<String> {
    let Some(Submission::Answers(solution)) = load_embedded(exercise, "solution.ron").value else {
        panic!("{} has no answers", exercise.id)
    };
    let answers = exercise.questions.iter().map(|question| {
        let text = if let ExpectedAnswer::Order(order) = &question.is {
            let offered = shuffled_options(&order.is);
            let indices =
                order.is.iter().filter_map(|word| offered.iter().position(|other| other == word));
            indices.map(|index| (index + 1).to_string()).collect::<Vec<_>>().join(",")
        } else if let ExpectedAnswer::Text(text) = &question.is {
            text.is.clone()
        } else {
            solution.get(&question.name).expect("an answer").shown()
        };
        let index = exercise.choices(question).iter().position(|choice| *choice == text);
        let digit = index.map_or(text.clone(), |index| (index + 1).to_string());
        let arrows = index.map(|index| "down ".repeat(index + 1));
        [
            format!(" {digit} enter"),
            format!(" {} enter", arrows.as_ref().unwrap_or(&text)),
            format!("\n{text}"),
            format!("\n{digit}"),
            arrows.map_or(format!("\n{text} enter"), |arrows| format!("\n{arrows}\n")),
        ]
    });
    let mut inputs = vec!["enter".to_owned(); 5];
    for ways in answers {
        inputs.iter_mut().zip(ways).for_each(|(input, answer)| input.push_str(&answer));
    }
    inputs.dedup();
    inputs
}

#[test]
fn every_way_of_answering_solves_an_exercise_in_its_lesson() {
    let mut cases = Vec::new();
    for (lang, solved) in [(Lang::Tr, "Çözüldü."), (Lang::En, "Solved.")] {
        for chapter in chapter_ids() {
            for (index, step) in steps(&chapter, lang).iter().enumerate() {
                let LessonStep::Exercise(id) = step else { continue };
                let exercise =
                    localized_exercise(id, lang).and_then(|loaded| loaded.value).expect(id);
                if !exercise.questions.is_empty() {
                    cases.push((chapter.clone(), index, exercise, lang, solved));
                }
            }
        }
    }
    let cases = size::sample_by_kind(cases, 1, |(_, _, exercise, ..)| {
        exercise.choices(&exercise.questions[0]).is_empty()
    });
    let mut failures = Vec::new();
    for (chapter, index, exercise, lang, solved) in cases {
        for answers in answer_inputs(&exercise) {
            let input = format!("{}\nenter\n{answers}", keys_to_step(index));
            let screen = lesson_screens(&chapter, lang, &input).pop().expect("a screen");
            if !screen.contains(solved) {
                failures.push(format!("{} {answers:?}: {screen}", exercise.id));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The keys that open the prompt of a chapter's "Your turn", and the number of commands that it suggests.
fn closing_prompt(chapter: &str, lang: Lang) -> (String, usize) {
    let prompt = |(index, step): (usize, &LessonStep)| {
        let LessonStep::Kubectl(commands) = step else { return None };
        Some((keys_to_step(index), commands.lines.len()))
    };
    let lesson = load_lesson(chapter, lang).expect(chapter).expect(chapter);
    let heading = lesson
        .headings
        .iter()
        .find(|(_, text)| ["Your turn", "Sıra sizde"].contains(&text.as_str()));
    lesson
        .steps
        .iter()
        .enumerate()
        .skip(*heading.expect(chapter).0)
        .find_map(prompt)
        .expect(chapter)
}

#[test]
fn closing_task_of_each_chapter_shows_its_result() {
    let tasks: Vec<&str> = include_str!("closing_tasks.txt").split("\n== ").skip(1).collect();
    assert_eq!(tasks.len(), chapter_ids().len());
    let langs = if size::is_full() { &[Lang::En, Lang::Tr][..] } else { &[Lang::En] };
    let mut failures = Vec::new();
    for task in size::sample(tasks, 4) {
        let (chapter, task) = task.split_once('\n').expect("a chapter");
        let (commands, result) = task.trim().split_once("\n=> ").expect("a result");
        for lang in langs {
            let (keys, count) = closing_prompt(chapter, *lang);
            let input = format!("{keys}\n{}{commands}", "enter\n".repeat(count));
            let mut screens = lesson_screens(chapter, *lang, &input);
            // These tasks end in the state in which they began, so a refused command would also show it.
            if *lang == Lang::En && ["01", "05", "06", "17"].contains(&&chapter[..2]) {
                let played = screens.iter().any(|screen| screen.contains("clock played"));
                assert!(played, "{chapter}: {screens:?}");
            }
            let screen = screens.pop().expect("a screen");
            let output = screen.split_once(commands.lines().last().expect("a command"));
            if !output.is_some_and(|(_, output)| output.contains(result)) {
                failures.push(format!("{chapter} lacks `{result}`: {screen}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn enter_command(app: &mut App, line: &str) {
    app.paste(line);
    keys(app, "enter");
}

/// Lets real time pass until the clock stops, and returns the virtual time in seconds.
fn wait_for_pause(app: &mut App) -> u64 {
    for _ in 0..100 {
        app.tick(Span::millis(100));
    }
    assert!(!app.is_playing());
    app.timeline().expect("a run").1.cursor().at.as_secs()
}

#[test]
fn clock_plays_only_after_an_own_change() {
    let (mut app, chapter) =
        (App::new(English::options(), LearnerProgress::default()), "01-orkestra-sefi");
    app.resume_course(Some(chapter));
    keys(&mut app, &format!("{} enter", closing_prompt(chapter, Lang::En).0));
    assert!(wait_for_pause(&mut app) < 23 && !screen_text(&mut app).contains("clock played"));
    keys(&mut app, "enter enter");
    for line in [
        "kubectl get pods",
        "etcdctl member list",
        "kubectl scale deploy sef --replicas=1 --dry-run=server",
    ] {
        enter_command(&mut app, line);
        assert!(!app.is_playing(), "{line}");
    }
    enter_command(&mut app, "kubectl scale deploy sef --replicas=7");
    assert!(screen_text(&mut app).contains("· playing"));
    let settled = wait_for_pause(&mut app);
    assert!(settled < 45 && screen_text(&mut app).contains("the clock played for"), "{settled}");
}

#[test]
fn clock_stops_before_a_step_of_a_block_that_keeps_its_script() {
    let (mut app, chapter) =
        (App::new(English::options(), LearnerProgress::default()), "14-ariza-gunu");
    app.resume_course(Some(chapter));
    keys(&mut app, &keys_to_command(chapter, "aceleci.yaml"));
    enter_command(&mut app, "sleep 8");
    for replicas in [4, 5] {
        enter_command(&mut app, &format!("kubectl scale deploy frontend --replicas={replicas}"));
        assert_eq!(wait_for_pause(&mut app), 59);
        assert!(screen_text(&mut app).contains("before the scenario's own step at 60 s"));
    }
    enter_command(&mut app, "sleep 5");
    assert_eq!(wait_for_pause(&mut app), 64);
    let text = screen_text(&mut app);
    assert!(text.contains("Meanwhile, the scenario ran its own step at 60 s"), "{text}");
    assert!(!text.contains("node(\""), "{text}");
}

#[test]
fn stop_before_a_fault_is_announced_after_a_sleep_and_loses_no_line() {
    let chapter = "14-ariza-gunu";
    let keys = keys_to_command(chapter, "aceleci.yaml");
    let blocked = "kubectl run b --image=busybox:1.36 -- sleep 3600\nkubectl delete pod b";
    for (lines, result) in [
        ("sleep 7\nkubectl run a --image=nginx:1.27", "own step at 60 s"),
        (&format!("{blocked}\nkubectl create ns late\nkubectl get ns late"), "late Active"),
    ] {
        let screen = lesson_screens(chapter, Lang::En, &format!("{keys}\n{lines}"));
        let screen = screen.last().expect("a screen");
        assert!(screen.contains(result), "{screen}");
    }
}

#[test]
fn unrelated_change_keeps_the_output_of_a_later_suggestion() {
    let chapter = "12-uzlasma-lider-secimi";
    let input = format!(
        "{}\nkubectl create cm a\nenter\nenter\nkubectl get pods -w\nkubectl get ns",
        closing_prompt(chapter, Lang::En).0
    );
    let screens = lesson_screens(chapter, Lang::En, &input);
    assert!(screens[4].contains("web 0/1 Pending"), "{}", screens[4]);
    assert!(screens[6].contains("kube-system Active"), "a command ends a watch: {}", screens[6]);
}

/// The keys that open the last kubectl step of a chapter that contains `command`.
fn keys_to_command(chapter: &str, command: &str) -> String {
    let has_command = |step: &LessonStep| matches!(step, LessonStep::Kubectl(block) if block.lines.concat().contains(command));
    keys_to_step(steps(chapter, Lang::En).iter().rposition(has_command).expect(command))
}

#[test]
fn passing_state_outlasts_an_own_command() {
    let own_pod = "kubectl run mine --image=nginx:1.27";
    for (chapter, command, input, expected) in [
        (
            "05-istenen-ve-gozlenen",
            "--replicas=4",
            "kubectl scale rs web --replicas=1\nenter\nenter\nenter\nenter",
            "web 4 4",
        ),
        (
            "12-uzlasma-lider-secimi",
            "run web",
            &format!("{own_pod}\nkubectl get pod mine"),
            "Pending",
        ),
        ("13-uzlasma-gunluk", "get configmap fiyat", "kubectl get pods\nenter", "timed out"),
        (
            "12-uzlasma-lider-secimi",
            "create configmap",
            "kubectl create ns mine\nenter",
            "output differs from the book",
        ),
        (
            "12-uzlasma-lider-secimi",
            "get lease",
            "kubectl scale deploy frontend --replicas=6\nkubectl get deploy frontend",
            "frontend 6/6",
        ),
        ("17-kampanya-gunu", "sleep 30", &format!("{own_pod}\nenter"), "frontend 3/5"),
    ] {
        let input = format!("{}\n{input}", keys_to_command(chapter, command));
        let screen = lesson_screens(chapter, Lang::En, &input).pop().expect("a screen");
        assert!(screen.contains(expected), "{chapter}: {screen}");
    }
}

#[test]
fn clock_plays_as_soon_as_the_editor_closes() {
    let (mut app, chapter) =
        (App::new(English::options(), LearnerProgress::default()), "21-disaridan-gelen");
    app.resume_course(Some(chapter));
    keys(&mut app, &closing_prompt(chapter, Lang::En).0);
    wait_for_pause(&mut app);
    assert!(screen_text(&mut app).contains("edits to files apply only"));
    enter_command(&mut app, "kubectl edit deployment web");
    let Some(HostEffect::EditText(text)) = app.effects().pop() else { panic!("no editor") };
    app.provide(Ok(vec![(String::new(), text.replace("replicas: 2", "replicas: 3").into_bytes())]));
    assert!(app.is_playing(), "{}", screen_text(&mut app));
}

#[test]
fn quiz_feedback_names_the_answer_that_it_is_about() {
    let (chapter, lang) = ("01-orkestra-sefi", Lang::En);
    let wrong_answer = |(index, step): (usize, &LessonStep)| {
        let LessonStep::Question(question) = step else { return None };
        let (number, option) = (1..10)
            .zip(question.choices())
            .find(|(_, option)| !option.right && !option.note.is_empty())?;
        Some((format!("{}\n{number} enter", keys_to_step(index)), option.text.replace('`', "")))
    };
    let (input, answer) =
        steps(chapter, lang).iter().enumerate().find_map(wrong_answer).expect("a note");
    let screen = lesson_screens(chapter, lang, &input).pop().expect("a screen");
    assert!(
        screen.contains(&format!("Why is “{}” wrong?", answer.trim_end_matches('.'))),
        "{screen}"
    );
}

#[test]
fn quiz_answer_keeps_its_spaces_in_plain_mode() {
    let accepts = |step: &LessonStep| matches!(step, LessonStep::Question(question) if question.accepts("API sunucusu"));
    let find =
        |chapter: String| Some((steps(&chapter, Lang::Tr).iter().position(accepts)?, chapter));
    let (index, chapter) = chapter_ids().into_iter().find_map(find).expect("the question");
    let input = format!("{}\nAPI sunucusu\n", keys_to_step(index));
    let screen = lesson_screens(&chapter, Lang::Tr, &input).pop().expect("a screen");
    assert!(screen.contains("● Doğru "), "{screen}");
}

#[test]
fn solved_prediction_names_only_keys_that_work() {
    let id = "16-c-kac-olaya-dayanir";
    let mut app = crate::exercises::open_exercise(id, "start.ron", English::options());
    keys(&mut app, "enter 0 enter 1 enter 2 enter 3 enter");
    crate::exercises::save(&mut app, id, "(kendi: 0, gecici: 1, makine: 2, sunucu: 3)", 0);
    let text = screen_text(&mut app);
    assert!(text.contains("Enter plays the run") && !text.contains("opens the next"), "{text}");
    keys(&mut app, "s");
    assert!(app.screen().overlay.is_some_and(|overlay| overlay.title.contains("olution")));
    keys(&mut app, "esc enter");
    assert!(app.is_playing());
}

#[test]
fn answer_box_closes_when_a_corrected_answer_solves_the_exercise() {
    let id = "01-b-gece-nobeti";
    let mut app = crate::exercises::open_exercise(id, "yanlis-cokme.ron", English::options());
    keys(&mut app, "enter 1 enter");
    assert!(app.screen().overlay.is_some(), "the round goes on while the answer is graded");
    let solution = r#"(cokme: "küme", elektrik: "siz", kopya: "küme", surum: "siz")"#;
    crate::exercises::save(&mut app, id, solution, 0);
    assert!(screen_text(&mut app).contains("Solved") && app.screen().overlay.is_none());
}

#[test]
fn predicted_election_is_the_first_one_that_playback_stops_at() {
    let id = "12-a-kim-lider-olur";
    let mut app = crate::exercises::open_exercise(id, "solution.ron", English::options());
    keys(&mut app, "enter");
    for _ in 0..2_000 {
        app.tick(Span::millis(50));
    }
    let text = screen_text(&mut app);
    assert!(!app.is_playing() && text.contains("etcd-2 leads in term 2"), "{text}");
}

#[test]
fn each_branch_left_by_rewinding_is_saved_once() {
    let input = ":do crash(node(\"n1\"))\n:go 25s\nK\netcdctl member list\n:go 20s\nkubectl create ns third\nkubectl create ns fourth";
    let folder = new_folder();
    plain_screens(&folder, &["leader-election", "--at", "30s"], input);
    let read = |name| std::fs::read_to_string(folder.join(format!(".prova/{name}.ron"))).ok();
    for (name, action) in
        [("oturum-2", "crash(node(\"n1\"))"), ("oturum-3", "member list"), ("oturum", "fourth")]
    {
        assert!(read(name).is_some_and(|text| text.contains(action)), "{name}");
    }
    assert_eq!(read("oturum-4"), None);
    plain_screens(&folder, &[".prova/oturum-2.ron"], "q");
}
