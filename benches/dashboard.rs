//! Measures the dashboard's latency from key press to rendered cells at 5,000 nodes.
//!
//! The target is one frame, 33 ms. Each time is also printed relative to drawing the lesson list. Run with
//! `cargo bench --bench dashboard`; `cargo test` runs a small version. With `-- --full`, all 150,000 pods are
//! running before the keys are pressed, which takes a minute. `-- --paste` only measures pasting, where ten
//! times the text may cost at most 12 times as much. `-- --notes` only measures the program opening a folder of
//! notes, with the same target, and with one second for 200 files and 5 MB.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Instant;

use prova_course::LearnerProgress;
use prova_course::embedded_assets::EmbeddedSources;
use prova_dashboard::app::{App, DisplayOptions, LoadedScenario};
use prova_dashboard::key_press::{Key, KeyPress, parse_key_sequence};
use prova_dashboard::screen_export::cells;
use prova_dashboard::views::VIEWS;
use prova_kernel::Span;
use prova_scenario::{Overrides, load};

/// The benchmark uses the same memory allocator as the `prova` binary.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Key sequences that open a view and return to the map.
const KEY_SEQUENCES: [(&str, &str); 5] = [
    ("pods, filtered", ":pods enter / Running esc / Error esc / ma-27 enter down enter 1"),
    ("one node", ":nodes enter down enter y w esc 1"),
    (
        "etcd's folders",
        ":etcd enter / pod enter enter / backspace backspace backspace enter enter 1",
    ),
    ("one zone", "down enter down down 1"),
    ("why, on the map", "w esc"),
];

fn elapsed_ms(start: Instant) -> f64 {
    start.elapsed().as_secs_f64() * 1e3
}

/// Draws one frame in the same way as the terminal event loop does.
fn draw_frame(app: &mut App) {
    let screen = app.screen();
    std::hint::black_box(cells(&screen, app.look().theme));
}

fn time_key_press(app: &mut App, press: KeyPress) -> f64 {
    let start = Instant::now();
    app.press(press);
    draw_frame(app);
    elapsed_ms(start)
}

/// Measures the worst case: the key arrives just after a simulation tick has started.
fn time_key_press_during_playback(app: &mut App) -> f64 {
    let start = Instant::now();
    app.tick(Span::millis(33));
    time_key_press(app, KeyPress::letter('j'));
    elapsed_ms(start)
}

fn print_percentiles(label: &str, mut times: Vec<f64>) {
    times.sort_by(f64::total_cmp);
    let percentile = |percent: usize| {
        times.get((times.len() * percent / 100).min(times.len().saturating_sub(1)))
    };
    let [p50, p99, longest] =
        [50, 99, 100].map(|percent| percentile(percent).copied().unwrap_or(0.0));
    let late = times.iter().filter(|time| **time > 33.0).count();
    println!(
        "{label:<21} p50 {p50:>6.2} ms, p99 {p99:>6.2} ms, longest {longest:>7.2} ms, {late} of {} over 33 ms",
        times.len()
    );
}

/// Prints the cost of pasting a text and ten times that text into each kind of input line, with Enter.
fn print_paste_costs(options: DisplayOptions, line_count: usize) {
    let file = "scenarios/first-pod.ron";
    let plan =
        Arc::new(load(&[file], &Overrides::default(), &EmbeddedSources).value.expect("a plan"));
    for (label, keys, first_line, line) in [
        ("go to", "g", "", "kind: Pod name web "),
        ("filter", "2 /", "", "kind: Pod name web "),
        ("palette", ":", "", "kind: Pod name web "),
        ("help", "?", "", "kind: Pod name web "),
        ("prompt, a line", ":kubectl enter", "echo ", "kind: Pod name web "),
        ("prompt, lines", ":kubectl enter", "", "echo kind: Pod web\n"),
        ("here-document", ":kubectl enter", "cat > pod.yaml <<EOF\n", "kind: Pod name web\n"),
    ] {
        let time_paste = |count: usize| {
            let mut app = App::new(options, LearnerProgress::default());
            let (name, plan) = (file.to_owned(), plan.clone());
            app.open(LoadedScenario { name, text: None, plan, lesson: None })
                .expect("a checked plan");
            parse_key_sequence(keys).into_iter().for_each(|press| app.press(press));
            let (text, start) = (format!("{first_line}{}", line.repeat(count)), Instant::now());
            app.paste(&text);
            draw_frame(&mut app);
            time_key_press(&mut app, KeyPress::of(Key::Enter));
            elapsed_ms(start)
        };
        let [short, long] = [line_count, 10 * line_count]
            .map(|count| (0..5).map(|_| time_paste(count)).fold(f64::MAX, f64::min));
        println!(
            "paste: {label:<15} {short:>7.2} ms, ten times the text {long:>8.2} ms ({:.1}x)",
            long / short
        );
    }
}

/// Writes files of 25 kB in ten subfolders. Only the end of the last one has a passage on the node controller.
fn write_notes(folder: &Path, file_count: usize) {
    const SECTION: &str = "## Düğüm ve pod\n\n\
        Bir **pod**, aynı düğümde birlikte çalışan konteynerlerden oluşur ve tek bir IP adresi alır.\n\
        - **Kubelet**: Podları başlatır, yoklamaları çalıştırır ve durumu API sunucusuna bildirir.\n\
        - Service Account: gives the programs of a pod an identity, see [[RBAC|the roles]].\n\n\
        ```yaml\nrules:\n- apiGroups: [\"*\"]\n```\n\n";
    for index in 0..file_count {
        let mut text = SECTION.repeat(25_000_usize.div_ceil(SECTION.len()));
        if index + 1 == file_count {
            text += "## Node controller\nIt notices silent nodes.\n";
        }
        let subfolder = folder.join((index * 10 / file_count).to_string());
        std::fs::create_dir_all(&subfolder).expect("a folder");
        std::fs::write(subfolder.join(format!("{index:04}.md")), text).expect("a file");
    }
}

/// Prints the time that the program takes to start, read a folder of notes and draw a frame with the last passage.
fn print_notes_costs(file_count: usize, repeats: usize) {
    let time_opening = |count: usize| {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("bench-notes-{count}"));
        write_notes(&folder, count);
        let mut command = Command::new(env!("CARGO_BIN_EXE_prova"));
        command.args("frame node-failure --at 104s --size 140x40 --lesson".split(' ')).arg(&folder);
        let time_run = |_| {
            let start = Instant::now();
            let output = command.output().expect("the program starts");
            let elapsed = elapsed_ms(start);
            assert!(String::from_utf8_lossy(&output.stdout).contains("It notices silent nodes."));
            elapsed
        };
        let fastest = (0..repeats).map(time_run).fold(f64::MAX, f64::min);
        std::fs::remove_dir_all(&folder).expect("the folder was written above");
        fastest
    };
    let [short, long] = [file_count, 10 * file_count].map(time_opening);
    println!(
        "notes: {file_count} files {short:>7.0} ms, ten times the notes {long:>7.0} ms ({:.1}x)",
        long / short
    );
}

fn main() {
    let has_flag = |flag: &str| std::env::args().any(|arg| arg == flag);
    let tiny = !has_flag("--bench");
    let (file, at) = if tiny {
        ("scenarios/node-failure.ron", "20s")
    } else {
        ("scenarios/scale/5000-nodes.ron", if has_flag("--full") { "600s" } else { "60s" })
    };
    if has_flag("--notes") {
        return print_notes_costs(200, 5);
    }
    let options = DisplayOptions { size: (160, 45), ..DisplayOptions::default() };
    print_paste_costs(options, if tiny && !has_flag("--paste") { 10 } else { 500 });
    if has_flag("--paste") {
        return;
    }
    print_notes_costs(if tiny { 1 } else { 200 }, 1);
    let mut app = App::new(options, LearnerProgress::default());
    draw_frame(&mut app);
    let start = Instant::now();
    draw_frame(&mut app);
    let lessons = elapsed_ms(start);
    println!("list of lessons            {lessons:>8.2} ms");
    let loaded = load(&[file], &Overrides::default(), &EmbeddedSources);
    let plan = Arc::new(loaded.value.expect("a scenario of ours"));
    let name = file.to_owned();
    app.open(LoadedScenario { name, text: None, plan, lesson: None }).expect("a checked plan");
    for press in parse_key_sequence(&format!("g {at} enter")) {
        app.press(press);
    }
    let mut tick_times = Vec::new();
    while app.is_chasing() {
        let start = Instant::now();
        app.tick(Span::ZERO);
        tick_times.push(elapsed_ms(start));
    }
    print_percentiles("bites of a journey", tick_times);
    for view in VIEWS {
        // A view without a shortcut is opened by name.
        let opened = match view.key {
            Some(ch) => time_key_press(&mut app, KeyPress::letter(ch)),
            None => {
                let presses = parse_key_sequence(&format!(":{} enter", view.id));
                presses.into_iter().map(|press| time_key_press(&mut app, press)).fold(0.0, f64::max)
            }
        };
        let keys = parse_key_sequence("down down : g i t");
        let typed =
            keys.into_iter().map(|press| time_key_press(&mut app, press)).fold(0.0, f64::max);
        for press in parse_key_sequence("esc") {
            app.press(press);
        }
        println!(
            "{:<10} opened {opened:>8.2} ms ({:>6.1}x), then a key at most {typed:>8.2} ms ({:>6.1}x)",
            view.id,
            opened / lessons,
            typed / lessons
        );
    }
    for (label, keys) in KEY_SEQUENCES {
        let times = parse_key_sequence(keys)
            .into_iter()
            .map(|press| time_key_press(&mut app, press))
            .collect();
        print_percentiles(label, times);
    }
    // Measure this in the map view, which reads every node for each frame.
    let step = time_key_press(&mut app, KeyPress::letter('.'));
    println!("one step on                {step:>8.2} ms");
    print_key_times_during_playback(&mut app);
}

fn print_key_times_during_playback(app: &mut App) {
    for (faster, speed) in [("", 5), ("+", 10), ("+", 30), ("+", 60)] {
        for press in parse_key_sequence(faster) {
            app.press(press);
        }
        app.press(KeyPress::letter(' '));
        let waits = (0..200).map(|_| time_key_press_during_playback(app)).collect();
        app.press(KeyPress::letter(' '));
        print_percentiles(&format!("a key, playing {speed}×"), waits);
    }
}
