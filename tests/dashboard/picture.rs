//! The picture of the cluster, drawn into cells: the laws of its colours, over real runs.
//!
//! Quiet when well: no orange, no red. One focus: colour stands only where something is wrong, its
//! column says where and its layer says what. A node never moves.

use prova::dashboard::app::{App, DisplayOptions, Focus};
use prova::dashboard::color_palette::Tint;
use prova::dashboard::default_key_bindings::Command;
use prova::dashboard::key_press::KeyPress;
use prova::dashboard::screen_export::cells;
use prova::dashboard::theme::THEMES;
use prova::kernel::Span;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

use crate::stage::{English, keys, open, open_text, screen_text};

fn at(name: &str, moment: &str, size: (u16, u16)) -> App {
    let mut app = open(name, DisplayOptions { size, ..DisplayOptions::default() });
    keys(&mut app, &format!("g {moment} enter"));
    app.hush();
    app
}

fn drawn(app: &mut App) -> Buffer {
    let theme = app.look().theme;
    cells(&app.screen(), theme)
}

/// The cells in which a colour speaks: as letters, or as the ground behind them.
fn speak(buffer: &Buffer, tints: &[Tint]) -> Vec<(u16, u16)> {
    let inks = THEMES[0].inks.expect("the first theme has colours");
    let colours: Vec<Color> = tints.iter().map(|tint| inks.colour(*tint)).collect();
    let speaks = |cell: &Cell| {
        cell.symbol() != " " && colours.contains(&cell.fg) || colours.contains(&cell.bg)
    };
    let width = usize::from(buffer.area.width);
    let found = buffer.content.iter().enumerate().filter(|(_, cell)| speaks(cell));
    found.map(|(place, _)| (place % width, place / width)).map(narrow).collect()
}

fn narrow((x, y): (usize, usize)) -> (u16, u16) {
    (u16::try_from(x).expect("a column"), u16::try_from(y).expect("a row"))
}

/// The columns of a machine: from its name in the band to the next name there.
fn columns(buffer: &Buffer, nodes: &[&str], node: &str) -> std::ops::RangeInclusive<u16> {
    let area = buffer.area;
    let letters = |row: u16| -> Vec<char> {
        let cells = (0..area.width).map(|column| buffer[(column, row)].symbol());
        cells.map(|symbol| symbol.chars().next().unwrap_or(' ')).collect()
    };
    let place = |row: &[char], name: &str| {
        let wanted: Vec<char> = format!(" {name} ").chars().collect();
        row.windows(wanted.len()).position(|part| part == wanted)
    };
    let rows = (3..area.height).map(letters);
    let all =
        |row: Vec<char>| nodes.iter().map(|name| place(&row, name)).collect::<Option<Vec<usize>>>();
    let places = rows.filter_map(all).next().expect("a row with the names of all nodes");
    let number = nodes.iter().position(|one| *one == node).expect("a node");
    let narrow = |column: usize| u16::try_from(column).expect("a column");
    let end = places.get(number + 1).map_or(area.width - 1, |next| narrow(*next) - 2);
    narrow(places[number]) - 1..=end
}

const SHOP: [&str; 3] = ["n1", "n2", "n3"];
const ZONES: [&str; 4] = ["a1", "a2", "b1", "b2"];

const ALARM: [Tint; 3] = [Tint::Wait, Tint::Lost, Tint::Held];

#[test]
fn a_calm_cluster_has_no_orange_and_no_red() {
    for size in [(120, 36), (80, 24), (160, 45)] {
        for (name, moment) in [("node-failure", "52900ms"), ("partition", "80s")] {
            let mut app = at(name, moment, size);
            let found = speak(&drawn(&mut app), &ALARM);
            assert!(found.is_empty(), "{name} {size:?}: {found:?}\n{}", screen_text(&mut app));
        }
    }
}

#[test]
fn a_cut_has_no_red_and_orange_only_above_its_own_machines() {
    for size in [(120, 36), (80, 24)] {
        let mut app = at("partition", "118200ms", size);
        let buffer = drawn(&mut app);
        assert!(speak(&buffer, &[Tint::Lost]).is_empty(), "{}", screen_text(&mut app));
        let (one, two) = (columns(&buffer, &ZONES, "b1"), columns(&buffer, &ZONES, "b2"));
        let orange = speak(&buffer, &[Tint::Wait, Tint::Held]);
        assert!(orange.len() > 20, "it cannot be missed");
        let inside = |(x, _): &&(u16, u16)| one.start() <= x && x <= two.end();
        let outside: Vec<_> = orange.iter().filter(|cell| !inside(cell)).collect();
        assert!(outside.is_empty(), "{size:?}: {outside:?}\n{}", screen_text(&mut app));
    }
}

#[test]
fn above_the_customers_all_colour_of_a_crash_stands_in_its_own_column() {
    for size in [(120, 36), (80, 24)] {
        let mut app = at("node-failure", "62500ms", size);
        let buffer = drawn(&mut app);
        let text = screen_text(&mut app);
        let customers = text.lines().position(|line| line.contains("müşteriler"));
        let customers = customers.expect("the customers' row");
        let column = columns(&buffer, &SHOP, "n2");
        let found = speak(&buffer, &ALARM);
        let above: Vec<_> = found.iter().filter(|(_, row)| usize::from(*row) < customers).collect();
        assert!(above.len() > 20, "it cannot be missed");
        let outside: Vec<_> = above.iter().filter(|(x, _)| !column.contains(x)).collect();
        assert!(outside.is_empty(), "{size:?}: {outside:?}\n{text}");
    }
}

#[test]
fn a_node_never_moves() {
    let mut places = std::collections::BTreeSet::new();
    for moment in ["52s", "62s", "110s", "420s", "500s"] {
        let mut app = at("node-failure", moment, (120, 36));
        let buffer = drawn(&mut app);
        places.insert(SHOP.map(|node| *columns(&buffer, &SHOP, node).start()));
    }
    assert_eq!(places.len(), 1, "{places:?}");
}

/// Where the heartbeats of a node are seen.
fn hearts(app: &mut App, node: &str) -> Vec<u16> {
    let buffer = drawn(app);
    let column = columns(&buffer, &ZONES, node);
    let rows = (8..buffer.area.height)
        .filter(|row| column.clone().any(|column| buffer[(column, *row)].symbol() == "♥"));
    rows.collect()
}

#[test]
fn heartbeats_climb_while_it_plays_and_nothing_moves_while_it_stands() {
    let mut app = at("partition", "70s", (120, 36));
    let before = drawn(&mut app);
    for _ in 0..20 {
        app.tick(Span::millis(50));
    }
    assert_eq!(drawn(&mut app), before, "nothing moves while it stands");
    // One virtual second a second.
    app.command(Command::Slower);
    app.press(KeyPress::letter(' '));
    let mut ways = Vec::new();
    for _ in 0..300 {
        app.tick(Span::millis(40));
        ways.extend(hearts(&mut app, "a1"));
    }
    ways.dedup();
    assert!(ways.len() >= 3, "it is seen on its way: {ways:?}");
    assert!(ways[..3].is_sorted_by(|one, next| one > next), "it climbs: {ways:?}");
}

#[test]
fn the_picture_can_be_kept_still() {
    let mut app = at("node-failure", "50s", (120, 36));
    app.command(Command::Motion);
    [Command::Faster; 2].into_iter().for_each(|faster| app.command(faster));
    app.press(KeyPress::letter(' '));
    app.tick(Span::millis(100));
    app.hush();
    assert_eq!(app.screen().motion.frame, 0);
    assert!(app.screen().motion.plays && !app.screen().motion.moves);
}

#[test]
fn a_long_silence_is_felt() {
    let mut app = at("node-failure", "62200ms", (120, 36));
    app.press(KeyPress::letter(' '));
    let mut times = std::collections::BTreeSet::new();
    for _ in 0..80 {
        app.tick(Span::millis(100));
        times.insert(app.screen().strip.expect("the timeline").now.as_secs());
        if !app.is_playing() {
            break;
        }
    }
    let silence = times.iter().filter(|secs| (64..108).contains(*secs)).count();
    assert!(silence >= 10, "time is seen to run: {times:?}");
    assert!(times.contains(&108), "it ends where something happens: {times:?}");
}

/// A cluster of its own, at a moment.
fn of_text(text: &str, moment: &str, look: DisplayOptions) -> App {
    let mut app = open_text(text, look);
    keys(&mut app, &format!("g {moment} enter"));
    app.hush();
    app
}

#[test]
fn a_step_says_what_it_did_and_not_what_was_sent_last() {
    for (name, before, said) in [
        ("node-failure", "59999ms", "n2 adlı düğüm çöktü."),
        ("rolling-update", "59999ms", "kubectl set image deployment frontend"),
    ] {
        let mut app = at(name, before, (120, 36));
        let mut found = Vec::new();
        for _ in 0..4 {
            keys(&mut app, "shift+right");
            found.extend(screen_text(&mut app).lines().nth(1).map(str::to_owned));
        }
        let times = found.iter().filter(|line| line.contains(said)).count();
        assert_eq!(times, 1, "{name}: {found:#?}");
    }
}

#[test]
fn nothing_is_called_well_before_it_is() {
    for (name, moment, said) in [
        ("first-cluster", "2271ms", "Hazır olmayan düğüm var."),
        ("runtime-stopped", "75s", "n2 düğümünde çalışma zamanı çöktü."),
        ("partition", "215s", "2 düğümün döndüğünü henüz bilmiyor"),
        ("node-unreachable", "600500ms", "düğümün döndüğünü henüz bilmiyor"),
        ("full-disk", "250s", "n1 düğümü darda: DiskPressure."),
        ("full-disk", "250s", "▲ DiskPressure"),
        ("isolated-leader", "61s", "etcd-3, etcd'nin çoğunluğundan koptu."),
        ("fixed-address", "100s", "n1 düğümünde kube-proxy durdu."),
        ("etcd-full", "545s", "NOSPACE"),
        ("expired-certificates", "630s", "sertifikalarını kabul etmiyor"),
        ("leader-election", "62s", "1 üyesi çalışmıyor; çoğunluk ayakta."),
        ("rolling-update", "5m", "frontend v3 podu hazır değil: ImagePullBackOff."),
    ] {
        let text = screen_text(&mut at(name, moment, (120, 36)));
        assert!(text.contains(said) && !text.contains("Her şey yolunda"), "{name}: {text}");
    }
}

#[test]
fn heartbeats_pass_a_dead_containerd() {
    let mut app = at("runtime-stopped", "75s", (120, 36));
    let text = screen_text(&mut app);
    assert!(text.contains("✖ runtime çöktü"), "{text}");
    assert!(!text.contains('╵'), "its way is open: {text}");
}

#[test]
fn two_faults_of_one_moment_have_their_own_lines() {
    let text = screen_text(&mut at("quorum-loss", "60500ms", (120, 36)));
    for note in ["etcd-1 adlı üye çöktü", "etcd-2 adlı üye çöktü"] {
        assert_eq!(text.matches(note).count(), 1, "{note}: {text}");
    }
}

/// What the panel of causes is about.
fn asked(app: &mut App) -> Option<String> {
    let screen = app.screen();
    let panel = screen.panels.iter().find(|panel| panel.focus == Focus::Why)?;
    Some(panel.page.title.letters())
}

#[test]
fn who_asks_why_without_choosing_asks_about_what_has_just_changed() {
    // The node is given up; a pod is evicted five minutes later, while the node is still dead.
    for (moment, about) in [("108674ms", "node/n2"), ("80s", "node/n2"), ("52s", "node/n1")] {
        let mut app = at("node-failure", moment, (120, 36));
        keys(&mut app, "w");
        assert_eq!(asked(&mut app).as_deref(), Some(about), "{moment}");
    }
    let mut app = at("quorum-loss", "60500ms", (120, 36));
    keys(&mut app, "w");
    assert_eq!(asked(&mut app).as_deref(), Some("etcd-2"), "the last that fell");
}

#[test]
fn on_a_large_screen_the_answer_stands_there_unasked() {
    // No chapter plays this scenario: its place is free.
    let text = FULL.replace("400", "40");
    let look = DisplayOptions { size: (160, 45), ..DisplayOptions::default() };
    let mut app = of_text(&text, "60s", look);
    let about = asked(&mut app).expect("a panel with the causes");
    assert!(about.starts_with("pod/frontend-"), "{about}\n{}", screen_text(&mut app));
    let mut app = of_text(&text, "25s", look);
    assert_eq!(asked(&mut app).as_deref(), Some(""), "there is nothing to ask");
    let text = screen_text(&mut app);
    assert!(text.contains("─ Event kayıtları ─"), "the room tells what is known: {text}");
}

#[test]
fn a_step_without_a_note_says_whom_it_strikes() {
    let mut app = at("node-upgrade", "10s", (120, 36));
    for key in ["B", "esc g"] {
        keys(&mut app, key);
        let text = screen_text(&mut app);
        let line = text.lines().find(|line| line.contains("180,000 s")).unwrap_or_default();
        assert!(line.contains("n1"), "{line}\n{text}");
    }
}

#[test]
fn zones_have_their_whole_names_and_closed_nodes_their_sign() {
    let nodes: String = ["a", "b"]
        .iter()
        .map(|zone| format!("(name: \"{zone}\", count: 10, zone: \"eu-central-1{zone}\"),"))
        .collect();
    let text = format!(
        "(title: \"Bölgeler\", until: \"1m\", cluster: (nodes: [{nodes}]), \
         steps: [(at: \"20s\", do: cordon(\"a1\"))])"
    );
    let look = DisplayOptions { size: (120, 36), ..DisplayOptions::default() };
    let text = screen_text(&mut of_text(&text, "30s", look));
    for said in ["eu-central-1a", "eu-central-1b", "⊘ a1", "⊘ 1 pod almaz"] {
        assert!(text.contains(said), "{said}: {text}");
    }
}

const FULL: &str = r#"(
    title: "Dolu",
    until: "2m",
    cluster: (
        nodes: [(name: "n", count: 2, cpu: "3", memory: "8Gi")],
        images: {"shop/frontend": (size: "60Mi", start: "1s", ready: "2s")},
    ),
    apply: ["scenarios/manifests/shop/frontend.yaml"],
    steps: [(at: "30s", do: scale("deployment/frontend", 400))],
)"#;

#[test]
fn all_waiting_pods_are_counted_and_machines_keep_their_frames() {
    let mono = THEMES.last().expect("a theme without colours");
    for size in [(80, 24), (120, 36), (160, 45)] {
        let look = DisplayOptions { size, theme: mono, ..DisplayOptions::default() };
        let mut app = of_text(FULL, "60s", look);
        let text = screen_text(&mut app);
        let first = text.lines().next().expect("a sentence");
        let count: Vec<&str> = first.split_whitespace().collect();
        let pods = count.iter().position(|word| *word == "pod").expect("pods wait");
        let count: usize = count[pods - 1].parse().expect("how many");
        assert!((300..400).contains(&count), "{text}");
        // The rows in a machine say what they are.
        assert_eq!(text.matches("işlemci: ").count(), 2, "{size:?}\n{text}");
        // Below the names of the machines stands one row that closes both.
        let closed = text.lines().filter(|line| line.matches("╰──").count() == 2);
        assert_eq!(closed.count(), 1, "{size:?}\n{text}");
    }
}

#[test]
fn five_and_seven_members_stay_in_their_boxes() {
    let mono = THEMES.last().expect("a theme without colours");
    for (count, moments) in [(5, ["30s", "61200ms"]), (7, ["30s", "61200ms"])] {
        for (moment, size) in moments.into_iter().flat_map(|at| [(at, (80, 24)), (at, (120, 36))]) {
            let text = format!(
                "(title: \"x\", until: \"2m\", cluster: (control_planes: 1, etcd: {count}, \
                 nodes: [(name: \"n\", count: 1)]), steps: [(at: \"60s\", do: crash(leader(etcd)))])"
            );
            let mut app = of_text(
                &text,
                moment,
                DisplayOptions { size, theme: mono, ..DisplayOptions::default() },
            );
            keys(&mut app, "5");
            let text = screen_text(&mut app);
            let rows: Vec<Vec<char>> = text.lines().map(|line| line.chars().collect()).collect();
            let top =
                rows.iter().position(|row| row.contains(&'╭')).unwrap_or_else(|| panic!("{text}"));
            let bottom = rows.iter().position(|row| row.contains(&'╰')).expect("their end");
            let ends = |row: &[char], sign| -> Vec<usize> {
                (0..row.len()).filter(|place| row[*place] == sign).collect()
            };
            let (left, right) = (ends(&rows[top], '╭'), ends(&rows[top], '╮'));
            assert_eq!((left.len(), right.len()), (count, count), "{text}");
            for row in &rows[top + 1..bottom] {
                let sides = left.iter().chain(&right).map(|place| row.get(*place));
                let whole = sides.into_iter().all(|side| matches!(side, Some('│' | '╎')));
                assert!(whole, "{count} {moment} {size:?}\n{text}");
            }
        }
    }
}

#[test]
fn the_names_of_the_views_stay_while_they_fit() {
    let text = screen_text(&mut at("node-failure", "52s", (80, 24)));
    assert!(text.contains("1 Harita 2 Nesne") && text.contains("9 Metrik"), "{text}");
}

#[test]
fn the_names_of_the_views_fit_in_english_too() {
    let mut app = open("node-failure", DisplayOptions { size: (80, 24), ..English::look() });
    for line in ["1", "2"] {
        keys(&mut app, line);
        let text = screen_text(&mut app);
        assert!(text.contains("1 Map 2 Objects") && text.contains("9 Metrics"), "{text}");
    }
}

#[test]
fn machines_are_there_before_kubernetes_knows_of_them() {
    let text = screen_text(&mut at("first-cluster", "100ms", (80, 24)));
    assert!(text.contains("Küme kuruluyor."), "{text}");
    assert_eq!(text.matches("açılıyor").count(), 3, "{text}");
}

#[test]
fn a_silent_node_is_not_the_cause_of_the_next() {
    for (node, other) in [("b1", "b2"), ("b2", "b1")] {
        let mut app = at("partition", "150s", (80, 45));
        keys(&mut app, &format!(": nodes space {node} enter w"));
        let text = screen_text(&mut app);
        assert!(text.contains("ağ bölündü") && text.contains("fark etme"), "{text}");
        assert!(!text.contains(&format!("{other} adlı düğüm")), "{text}");
    }
}

#[test]
fn an_election_leads_back_to_the_leader_that_fell_silent() {
    let mut app = at("leader-election", "61337ms", (80, 24));
    keys(&mut app, "w");
    let text = screen_text(&mut app);
    let (_, chain) = text.split_once("Neden?").expect("the chain, below its headline");
    let places = ["lideri seçildi", "aday oldu", "arıza: etcd lideri"].map(|it| chain.find(it));
    assert!(places[0].is_some() && places.is_sorted(), "{text}");
}

#[test]
fn the_bar_says_what_its_keys_do_now() {
    let bar = |app: &mut App| screen_text(app).lines().last().unwrap_or_default().to_owned();
    let mut app = at("node-failure", "52s", (80, 24));
    let stands = bar(&mut app);
    assert!(stands.contains("Space oynat") && stands.contains("Tab ders"), "{stands}");
    app.press(KeyPress::letter(' '));
    assert!(bar(&mut app).contains("Space durdur"));
    keys(&mut app, "space tab");
    assert!(bar(&mut app).contains("↑↓ oku  Tab görünüm"));
    keys(&mut app, "tab :sunum enter");
    assert!(bar(&mut app).contains(":sunum bitir"));
}

#[test]
fn no_ladder_runs_down_the_margin_of_a_lesson() {
    let mut app = at("node-failure", "108674ms", (160, 45));
    let buffer = drawn(&mut app);
    assert!(screen_text(&mut app).contains('▌'), "a passage is marked");
    for row in 0..buffer.area.height {
        // The lesson's frame, then its margin.
        let margin = [113, 114].map(|column| &buffer[(column, row)]);
        let rung = |cell: &&Cell| {
            [" ", "▌"].contains(&cell.symbol()) && cell.modifier.contains(Modifier::UNDERLINED)
        };
        assert!(!margin.iter().any(rung), "row {row}");
    }
}

#[test]
fn two_futures_tell_their_figures_and_fill_their_screen() {
    for size in [(120, 36), (160, 45)] {
        let mut app = at("node-failure", "50s", size);
        keys(&mut app, ": ayar space default-unreachable-toleration-seconds=30 enter end f enter");
        let text = screen_text(&mut app);
        let row = text.lines().find(|line| line.contains("database yeniden")).unwrap_or_default();
        assert!(row.split_whitespace().skip(3).eq(["424", "s", "154", "s"]), "{text}");
        let empty = text.lines().rev().skip(2).take_while(|line| line.is_empty()).count();
        assert!(empty * 4 < usize::from(size.1), "{text}");
    }
}
