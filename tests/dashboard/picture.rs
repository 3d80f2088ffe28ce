//! The color and layout rules of the cluster picture, checked on real runs.
//!
//! A healthy cluster shows no orange or red. Color is used only for problems: the column shows where a
//! problem is, and the layer shows what kind it is. Nodes never change position.

use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::color_palette::Tint;
use prova_dashboard::default_key_bindings::Command;
use prova_dashboard::key_press::KeyPress;
use prova_dashboard::screen_export::cells;
use prova_dashboard::theme::THEMES;
use prova_kernel::Span;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

use crate::stage::{English, keys, open, open_text, screen_text};

fn open_at(name: &str, moment: &str, size: (u16, u16)) -> App {
    let mut app = open(name, DisplayOptions { size, ..DisplayOptions::default() });
    keys(&mut app, &format!("g {moment} enter"));
    app.hush();
    app
}

fn render(app: &mut App) -> Buffer {
    let theme = app.look().theme;
    cells(&app.screen(), theme)
}

/// The cells with one of these tints as foreground or background.
fn tinted_cells(buffer: &Buffer, tints: &[Tint]) -> Vec<(u16, u16)> {
    let palette = THEMES[0].inks.expect("the first theme has colours");
    let colours: Vec<Color> = tints.iter().map(|tint| palette.colour(*tint)).collect();
    let is_tinted = |cell: &Cell| {
        cell.symbol() != " " && colours.contains(&cell.fg) || colours.contains(&cell.bg)
    };
    let width = usize::from(buffer.area.width);
    let found = buffer.content.iter().enumerate().filter(|(_, cell)| is_tinted(cell));
    found.map(|(index, _)| (index % width, index / width)).map(to_u16_point).collect()
}

fn to_u16_point((x, y): (usize, usize)) -> (u16, u16) {
    (u16::try_from(x).expect("a column"), u16::try_from(y).expect("a row"))
}

/// The column range of a node, from its name in the header to the next name.
fn node_column_range(buffer: &Buffer, nodes: &[&str], node: &str) -> std::ops::RangeInclusive<u16> {
    let area = buffer.area;
    let chars = |row: u16| -> Vec<char> {
        let cells = (0..area.width).map(|column| buffer[(column, row)].symbol());
        cells.map(|symbol| symbol.chars().next().unwrap_or(' ')).collect()
    };
    let find = |row: &[char], name: &str| {
        let pattern: Vec<char> = format!(" {name} ").chars().collect();
        row.windows(pattern.len()).position(|part| part == pattern)
    };
    let rows = (3..area.height).map(chars);
    let all =
        |row: Vec<char>| nodes.iter().map(|name| find(&row, name)).collect::<Option<Vec<usize>>>();
    let positions = rows.filter_map(all).next().expect("a row with the names of all nodes");
    let number = nodes.iter().position(|name| *name == node).expect("a node");
    let to_u16_point = |column: usize| u16::try_from(column).expect("a column");
    let end = positions.get(number + 1).map_or(area.width - 1, |next| to_u16_point(*next) - 2);
    to_u16_point(positions[number]) - 1..=end
}

const SHOP: [&str; 3] = ["n1", "n2", "n3"];
const ZONES: [&str; 4] = ["a1", "a2", "b1", "b2"];

const ALARM: [Tint; 3] = [Tint::Wait, Tint::Lost, Tint::Held];

#[test]
fn healthy_cluster_renders_without_warning_colors() {
    for size in [(120, 36), (80, 24), (160, 45)] {
        for (name, moment) in [("node-failure", "52900ms"), ("partition", "80s")] {
            let mut app = open_at(name, moment, size);
            let found = tinted_cells(&render(&mut app), &ALARM);
            assert!(found.is_empty(), "{name} {size:?}: {found:?}\n{}", screen_text(&mut app));
        }
    }
}

#[test]
fn first_scale_up_shows_its_ready_pods_and_is_not_orange() {
    let mut app = open_at("scale-up", "366s", (80, 24));
    keys(&mut app, "9");
    let buffer = render(&mut app);
    let text = screen_text(&mut app);
    assert!(text.contains("hazır 3") && text.contains("istenen 4"), "{text}");
    let row_of = |part: &str| text.lines().position(|line| line.contains(part)).expect(part);
    let pods = row_of("frontend podları")..row_of("└");
    let orange = tinted_cells(&buffer, &ALARM);
    assert!(orange.iter().all(|(_, row)| !pods.contains(&usize::from(*row))), "{text}");

    // The last bar is beside the cursor, in the bottom row of the plot.
    let cursor = text.lines().nth(pods.end).and_then(|axis| axis.chars().position(|ch| ch == '◉'));
    let last_bar = (cursor.expect("a cursor") - 1, pods.end - 1);
    let ready = tinted_cells(&buffer, &[Tint::New]);
    assert!(ready.iter().any(|(x, y)| (usize::from(*x), usize::from(*y)) == last_bar), "{text}");
}

#[test]
fn partition_colors_only_the_affected_nodes_orange() {
    for size in [(120, 36), (80, 24)] {
        let mut app = open_at("partition", "118200ms", size);
        let buffer = render(&mut app);
        assert!(tinted_cells(&buffer, &[Tint::Lost]).is_empty(), "{}", screen_text(&mut app));
        let (first, second) =
            (node_column_range(&buffer, &ZONES, "b1"), node_column_range(&buffer, &ZONES, "b2"));
        let orange = tinted_cells(&buffer, &[Tint::Wait, Tint::Held]);
        assert!(orange.len() > 20, "it cannot be missed");
        let is_inside = |(x, _): &&(u16, u16)| first.start() <= x && x <= second.end();
        let outside: Vec<_> = orange.iter().filter(|cell| !is_inside(cell)).collect();
        assert!(outside.is_empty(), "{size:?}: {outside:?}\n{}", screen_text(&mut app));
    }
}

#[test]
fn crash_colors_only_the_failed_node_column() {
    for size in [(120, 36), (80, 24)] {
        let mut app = open_at("node-failure", "62500ms", size);
        let buffer = render(&mut app);
        let text = screen_text(&mut app);
        let customers = text.lines().position(|line| line.contains("müşteriler"));
        let customers = customers.expect("the customers' row");
        let column = node_column_range(&buffer, &SHOP, "n2");
        let found = tinted_cells(&buffer, &ALARM);
        let above: Vec<_> = found.iter().filter(|(_, row)| usize::from(*row) < customers).collect();
        assert!(above.len() > 20, "it cannot be missed");
        let outside: Vec<_> = above.iter().filter(|(x, _)| !column.contains(x)).collect();
        assert!(outside.is_empty(), "{size:?}: {outside:?}\n{text}");
    }
}

#[test]
fn nodes_keep_their_screen_positions_throughout_a_run() {
    let mut positions = std::collections::BTreeSet::new();
    for moment in ["52s", "62s", "110s", "420s", "500s"] {
        let mut app = open_at("node-failure", moment, (120, 36));
        let buffer = render(&mut app);
        positions.insert(SHOP.map(|node| *node_column_range(&buffer, &SHOP, node).start()));
    }
    assert_eq!(positions.len(), 1, "{positions:?}");
}

fn heartbeat_rows(app: &mut App, node: &str) -> Vec<u16> {
    let buffer = render(app);
    let column = node_column_range(&buffer, &ZONES, node);
    let rows = (8..buffer.area.height)
        .filter(|row| column.clone().any(|column| buffer[(column, *row)].symbol() == "♥"));
    rows.collect()
}

#[test]
fn heartbeats_animate_only_during_playback() {
    let mut app = open_at("partition", "70s", (120, 36));
    let before = render(&mut app);
    for _ in 0..20 {
        app.tick(Span::millis(50));
    }
    assert_eq!(render(&mut app), before, "nothing moves while it stands");
    // Play at one virtual second per real second.
    app.command(Command::Slower);
    app.press(KeyPress::letter(' '));
    let mut rows = Vec::new();
    for _ in 0..300 {
        app.tick(Span::millis(40));
        rows.extend(heartbeat_rows(&mut app, "a1"));
    }
    rows.dedup();
    assert!(rows.len() >= 3, "it is seen on its way: {rows:?}");
    assert!(rows[..3].is_sorted_by(|row, next| row > next), "it climbs: {rows:?}");
}

#[test]
fn animation_can_be_disabled() {
    let mut app = open_at("node-failure", "50s", (120, 36));
    app.command(Command::Motion);
    [Command::Faster; 2].into_iter().for_each(|faster| app.command(faster));
    app.press(KeyPress::letter(' '));
    app.tick(Span::millis(100));
    app.hush();
    assert_eq!(app.screen().motion.frame, 0);
    assert!(app.screen().motion.plays && !app.screen().motion.moves);
}

#[test]
fn playback_does_not_skip_idle_periods() {
    let mut app = open_at("node-failure", "62200ms", (120, 36));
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
    assert!(times.contains(&103), "it ends where something happens: {times:?}");
}

fn open_text_at(text: &str, moment: &str, options: DisplayOptions) -> App {
    let mut app = open_text(text, options);
    keys(&mut app, &format!("g {moment} enter"));
    app.hush();
    app
}

#[test]
fn scenario_step_description_is_shown_once_when_stepping() {
    for (name, before, expected) in [
        ("node-failure", "59999ms", "n2 adlı düğüm çöktü."),
        ("rolling-update", "59999ms", "kubectl set image deployment frontend"),
    ] {
        let mut app = open_at(name, before, (120, 36));
        let mut found = Vec::new();
        for _ in 0..4 {
            keys(&mut app, "shift+right");
            found.extend(screen_text(&mut app).lines().nth(1).map(str::to_owned));
        }
        let times = found.iter().filter(|line| line.contains(expected)).count();
        assert_eq!(times, 1, "{name}: {found:#?}");
    }
}

#[test]
fn unhealthy_cluster_is_not_reported_as_healthy() {
    for (name, moment, expected) in [
        ("first-cluster", "2271ms", "Hazır olmayan düğüm var."),
        ("runtime-stopped", "75s", "n2 düğümünde çalışma zamanı çöktü."),
        ("partition", "215s", "2 düğümün döndüğünü henüz bilmiyor"),
        ("node-unreachable", "600500ms", "düğümün döndüğünü henüz bilmiyor"),
        ("full-disk", "250s", "n1 düğümü darda: DiskPressure."),
        ("full-disk", "250s", "▲ DiskPressure"),
        ("isolated-leader", "61s", "etcd-3, etcd'nin çoğunluğuna ulaşamıyor."),
        ("fixed-address", "100s", "n1 düğümünde kube-proxy durdu."),
        ("etcd-full", "545s", "NOSPACE"),
        ("expired-certificates", "630s", "sertifikalarını reddediyor"),
        ("leader-election", "62s", "1 üyesi çalışmıyor; çoğunluk ayakta."),
        ("rolling-update", "5m", "frontend v3 podu hazır değil: ImagePullBackOff."),
    ] {
        let text = screen_text(&mut open_at(name, moment, (120, 36)));
        assert!(
            text.contains(expected) && !text.contains("Görünen bir sorun yok"),
            "{name}: {text}"
        );
    }
}

#[test]
fn losses_that_are_over_are_called_earlier() {
    let text = screen_text(&mut open_at("rolling-update", "419s", (80, 24)));
    assert!(text.contains("istek/s   önceden "), "{text}");

    let text = screen_text(&mut open_at("harmless-alone", "650s", (80, 24)));
    assert!(text.contains("istek/s   ✖ "), "{text}");
}

#[test]
fn a_phone_cuts_off_no_outcome_of_a_route() {
    let text = screen_text(&mut open_at("node-failure", "75s", (46, 24)));
    let row = text.lines().find(|line| line.contains("müşteriler  ")).expect("a route");
    assert!(row.trim_end().ends_with("kayıp"), "{text}");
}

#[test]
fn heartbeats_continue_after_a_containerd_crash() {
    let mut app = open_at("runtime-stopped", "75s", (120, 36));
    let text = screen_text(&mut app);
    assert!(text.contains("✖ runtime çöktü"), "{text}");
    assert!(!text.contains('╵'), "its way is open: {text}");
}

#[test]
fn simultaneous_faults_get_separate_lines() {
    let text = screen_text(&mut open_at("quorum-loss", "60500ms", (120, 36)));
    for note in ["etcd-1 çöktü", "etcd-2 çöktü"] {
        assert_eq!(text.matches(note).count(), 1, "{note}: {text}");
    }
}

/// The title of the "why" panel.
fn why_subject(app: &mut App) -> Option<String> {
    let screen = app.screen();
    let panel = screen.panels.iter().find(|panel| panel.focus == Focus::Why)?;
    Some(panel.page.title.letters())
}

#[test]
fn why_panel_explains_the_latest_change_when_nothing_is_selected() {
    // The node is marked Unknown; a pod is evicted five minutes later, while the node is still down.
    // Before the crash nothing has changed, so the question is about the whole cluster.
    for (moment, subject) in [("108674ms", "node/n2"), ("80s", "node/n2"), ("52s", "küme")] {
        let mut app = open_at("node-failure", moment, (120, 36));
        keys(&mut app, "w");
        assert_eq!(why_subject(&mut app).as_deref(), Some(subject), "{moment}");
    }
    let mut app = open_at("quorum-loss", "60500ms", (120, 36));
    keys(&mut app, "w");
    assert_eq!(why_subject(&mut app).as_deref(), Some("etcd-2"), "the last that fell");
}

#[test]
fn large_screen_shows_the_why_panel_automatically() {
    // No chapter uses this scenario, so the lesson panel is free.
    let text = FULL.replace("400", "40");
    let options = DisplayOptions { size: (160, 45), ..DisplayOptions::default() };
    let mut app = open_text_at(&text, "60s", options);
    let subject = why_subject(&mut app).expect("a panel with the causes");
    assert!(subject.starts_with("pod/frontend-"), "{subject}\n{}", screen_text(&mut app));
    let mut app = open_text_at(&text, "25s", options);
    assert_eq!(why_subject(&mut app).as_deref(), Some(""), "there is nothing to ask");
    let text = screen_text(&mut app);
    assert!(text.contains("─ Event kayıtları ─"), "the room tells what is known: {text}");
}

#[test]
fn step_without_a_description_is_labeled_with_its_target() {
    let mut app = open_at("node-upgrade", "10s", (120, 36));
    for key in ["B", "esc g"] {
        keys(&mut app, key);
        let text = screen_text(&mut app);
        let line = text.lines().find(|line| line.contains("180,000 s")).unwrap_or_default();
        assert!(line.contains("n1"), "{line}\n{text}");
    }
}

#[test]
fn map_shows_full_zone_names_and_cordon_markers() {
    let nodes: String = ["a", "b"]
        .iter()
        .map(|zone| format!("(name: \"{zone}\", count: 10, zone: \"eu-central-1{zone}\"),"))
        .collect();
    let text = format!(
        "(title: \"Bölgeler\", until: \"1m\", cluster: (nodes: [{nodes}]), \
         steps: [(at: \"20s\", do: cordon(\"a1\"))])"
    );
    let options = DisplayOptions { size: (120, 36), ..DisplayOptions::default() };
    let text = screen_text(&mut open_text_at(&text, "30s", options));
    for expected in ["eu-central-1a", "eu-central-1b", "⊘ a1", "⊘ 1 pod almaz"] {
        assert!(text.contains(expected), "{expected}: {text}");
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
fn map_counts_all_pending_pods_and_keeps_node_borders_intact() {
    let mono = THEMES.last().expect("a theme without colours");
    for size in [(80, 24), (120, 36), (160, 45)] {
        let options = DisplayOptions { size, theme: mono, ..DisplayOptions::default() };
        let mut app = open_text_at(FULL, "60s", options);
        let text = screen_text(&mut app);
        let first = text.lines().next().expect("a sentence");
        let count: Vec<&str> = first.split_whitespace().collect();
        let pods = count.iter().position(|word| *word == "pod").expect("pods wait");
        let count: usize = count[pods - 1].parse().expect("how many");
        assert!((300..400).contains(&count), "{text}");
        // The rows inside a machine are labeled.
        assert_eq!(text.matches("işlemci: ").count(), 2, "{size:?}\n{text}");
        // Both machines have their bottom border on the same row.
        let closed = text.lines().filter(|line| line.matches("╰──").count() == 2);
        assert_eq!(closed.count(), 1, "{size:?}\n{text}");
    }
}

#[test]
fn etcd_member_boxes_do_not_overflow_with_five_or_seven_members() {
    let mono = THEMES.last().expect("a theme without colours");
    for (count, moments) in [(5, ["30s", "61200ms"]), (7, ["30s", "61200ms"])] {
        for (moment, size) in moments.into_iter().flat_map(|at| [(at, (80, 24)), (at, (120, 36))]) {
            let text = format!(
                "(title: \"x\", until: \"2m\", cluster: (control_planes: 1, etcd: {count}, \
                 nodes: [(name: \"n\", count: 1)]), steps: [(at: \"60s\", do: crash(leader(etcd)))])"
            );
            let mut app = open_text_at(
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
                (0..row.len()).filter(|index| row[*index] == sign).collect()
            };
            let (left, right) = (ends(&rows[top], '╭'), ends(&rows[top], '╮'));
            assert_eq!((left.len(), right.len()), (count, count), "{text}");
            for row in &rows[top + 1..bottom] {
                let sides = left.iter().chain(&right).map(|index| row.get(*index));
                let is_intact = sides.into_iter().all(|side| matches!(side, Some('│' | '╎')));
                assert!(is_intact, "{count} {moment} {size:?}\n{text}");
            }
        }
    }
}

#[test]
fn view_names_are_shown_if_they_fit() {
    let text = screen_text(&mut open_at("node-failure", "52s", (80, 24)));
    assert!(text.contains("1 Harita 2 Nesne") && text.contains("9 Ölçüm"), "{text}");
}

#[test]
fn english_tab_labels_fit_in_80_columns() {
    let mut app = open("node-failure", DisplayOptions { size: (80, 24), ..English::options() });
    for line in ["1", "2"] {
        keys(&mut app, line);
        let text = screen_text(&mut app);
        assert!(text.contains("1 Map 2 Objects") && text.contains("9 Metrics"), "{text}");
    }
}

#[test]
fn machines_are_drawn_before_their_nodes_register() {
    let text = screen_text(&mut open_at("first-cluster", "100ms", (80, 24)));
    assert!(text.contains("Küme kuruluyor."), "{text}");
    assert_eq!(text.matches("açılıyor").count(), 3, "{text}");
}

#[test]
fn why_panel_omits_unrelated_unreachable_nodes() {
    for (node, other) in [("b1", "b2"), ("b2", "b1")] {
        let mut app = open_at("partition", "150s", (80, 45));
        keys(&mut app, &format!(": nodes space {node} enter w w"));
        let text = screen_text(&mut app);
        assert!(
            text.contains("ağ bölündü") && text.contains("node-monitor-grace-period"),
            "{text}"
        );
        assert!(!text.contains(&format!("{other} adlı düğüm")), "{text}");
    }
}

#[test]
fn election_is_traced_back_to_the_leader_crash() {
    let mut app = open_at("leader-election", "61337ms", (80, 24));
    keys(&mut app, "w w");
    let text = screen_text(&mut app);
    let (_, chain) = text.split_once("Neden?").expect("the chain, below its headline");
    let positions =
        ["lideri seçildi", "şu üyelerin oyunu", "arıza: etcd lideri"].map(|part| chain.find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{text}");
}

#[test]
fn key_bar_reflects_the_current_state() {
    let bar = |app: &mut App| screen_text(app).lines().last().unwrap_or_default().to_owned();
    let mut app = open_at("node-failure", "52s", (80, 24));
    let paused = bar(&mut app);
    assert!(paused.contains("Space oynat") && paused.contains("Tab ders"), "{paused}");
    app.press(KeyPress::letter(' '));
    assert!(bar(&mut app).contains("Space durdur"));
    keys(&mut app, "space tab");
    assert!(bar(&mut app).contains("↑↓ oku  Tab görünüm"));
    keys(&mut app, "tab :sunum enter");
    assert!(bar(&mut app).contains(":sunum bitir"));
}

#[test]
fn highlighted_lesson_passage_does_not_underline_panel_margin() {
    let mut app = open_at("node-failure", "108674ms", (160, 45));
    let buffer = render(&mut app);
    assert!(screen_text(&mut app).contains('▌'), "a passage is marked");
    for row in 0..buffer.area.height {
        // Column 113 is the border of the lesson panel, and column 114 is its margin.
        let margin = [113, 114].map(|column| &buffer[(column, row)]);
        let is_underlined = |cell: &&Cell| {
            [" ", "▌"].contains(&cell.symbol()) && cell.modifier.contains(Modifier::UNDERLINED)
        };
        assert!(!margin.iter().any(is_underlined), "row {row}");
    }
}

#[test]
fn branch_comparison_shows_the_time_without_pods_of_both_branches() {
    for size in [(120, 36), (160, 45)] {
        let mut app = open_at("node-failure", "50s", size);
        keys(&mut app, ": ayar space default-unreachable-toleration-seconds=30 enter end f enter");
        let text = screen_text(&mut app);
        let row =
            text.lines().find(|line| line.contains("database: hazır pod")).unwrap_or_default();
        assert!(row.split_whitespace().skip(7).eq(["358,7", "s", "88,7", "s"]), "{text}");
        let empty = text.lines().rev().skip(2).take_while(|line| line.is_empty()).count();
        assert!(empty * 4 < usize::from(size.1), "{text}");
    }
}
