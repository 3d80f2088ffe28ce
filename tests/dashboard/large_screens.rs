//! On a large screen, spare space shows details of the selected row and recent events.

use prova_dashboard::app::DisplayOptions;

use crate::stage::{keys, open, screen_text};

/// The area of the largest blank rectangle.
fn largest_blank(screen: &str, width: usize) -> usize {
    let (mut heights, mut largest) = (vec![0; width], 0);
    for row in screen.lines() {
        let mut chars = row.chars();
        for height in &mut heights {
            *height = if chars.next().is_none_or(|ch| ch == ' ') { *height + 1 } else { 0 };
        }
        for left in 0..width {
            let mut low = usize::MAX;
            for (count, height) in heights[left..].iter().enumerate() {
                low = low.min(*height);
                largest = largest.max(low * (count + 1));
            }
        }
    }
    largest
}

#[test]
fn largest_blank_area_in_each_view_is_under_25_percent_of_screen() {
    let views = [
        "2",
        "2 enter",
        ": nodes enter",
        "3",
        "4",
        "6",
        "7",
        "7 enter",
        "8",
        "9 t",
        ": etcd enter",
        ": controllers enter",
    ];
    let mut empty = Vec::new();
    for size in [(120, 36), (160, 45)] {
        let mut app = open("node-failure", DisplayOptions { size, ..DisplayOptions::default() });
        keys(&mut app, "g 120s enter");
        for view in views {
            keys(&mut app, &format!("1 {} {view}", view[..1].replace(':', "1")));
            app.hush();
            let (width, height, text) =
                (usize::from(size.0), usize::from(size.1), screen_text(&mut app));
            if 4 * largest_blank(&text, width) >= width * height {
                empty.push(format!("{view}\n{text}"));
            }
        }
    }
    assert!(empty.is_empty(), "{}", empty.join("\n"));
}

#[test]
fn preview_follows_the_selected_row() {
    let mut app =
        open("node-failure", DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
    keys(&mut app, "g 120s enter 2 down");
    assert!(screen_text(&mut app).contains("Seçili satır  Node (4)"));
    keys(&mut app, "down");
    assert!(screen_text(&mut app).contains("Seçili satır  Pod (21)"));
}

#[test]
fn views_do_not_truncate_words_on_a_large_screen() {
    let mut cut = Vec::new();
    for size in [(120, 36), (160, 45)] {
        let mut app = open("node-failure", DisplayOptions { size, ..DisplayOptions::default() });
        keys(&mut app, "g 120s enter");
        for view in '1'..='9' {
            keys(&mut app, &view.to_string());
            app.hush();
            cut.extend(
                screen_text(&mut app).lines().filter(|row| row.contains('…')).map(str::to_owned),
            );
        }
    }
    assert!(cut.is_empty(), "{}", cut.join("\n"));
}

#[test]
fn repeated_rows_are_collapsed_until_filtered() {
    let mut app =
        open("node-failure", DisplayOptions { size: (120, 36), ..DisplayOptions::default() });
    let mut rows = |pressed: &str, word: &str| {
        keys(&mut app, pressed);
        screen_text(&mut app).lines().filter(|row| row.contains(word)).count()
    };
    assert_eq!(rows("g 120s enter 3", "13 kez,"), 1);
    assert!(rows("/ kayboldu enter", "isteği kayboldu") > 10);
    assert_eq!(rows("8", "update  Lease"), 1);
    // The first rows of the filtered list are the requests that read and create the Leases.
    assert!(rows("/ Lease enter", "update  Lease") > 5);
}

#[test]
fn enter_expands_collapsed_system_pods_in_machine_list() {
    let mut app =
        open("node-failure", DisplayOptions { size: (80, 40), ..DisplayOptions::default() });
    keys(&mut app, "g 30s enter t");
    // The preview below the list names the pods of the selected node.
    let list = |text: String| text.split("Seçili satır").next().unwrap_or_default().to_owned();
    let folded = list(screen_text(&mut app));
    assert!(folded.contains("+ 14 sistem podu") && !folded.contains("kube-system/"), "{folded}");
    keys(&mut app, &format!("{} enter", "down ".repeat(20)));
    assert!(list(screen_text(&mut app)).contains("kube-system/etcd-cp-1"));
    keys(&mut app, "t");
    assert!(app.screen().panels.iter().any(|panel| panel.page.picture().is_some()));
}
