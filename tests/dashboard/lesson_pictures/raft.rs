//! Tests the values in the Raft logs, the slow links, and the words for the members' roles.

use prova_dashboard::app::DisplayOptions;
use prova_dashboard::picture::Picture;
use prova_ui_texts::Lang;

use super::{Pictures, open_at};
use crate::stage::{English, keys, screen_text};

const ETCD_ALONE: &str = "control_planes: 0, nodes: [], etcd: 3";
const KUBERNETES: &str = "control_planes: 3, etcd: 3";

/// etcd-3 leads from 10 s on.
fn scenario(cluster: &str, steps: &str) -> String {
    format!(
        r#"(title: "t", until: "5m", cluster: ({cluster}),
            steps: [(at: "10s", do: etcdctl("move-leader 3")), {steps}])"#
    )
}

fn etcdctl(at: &str, command: &str) -> String {
    format!(r###"(at: "{at}", do: etcdctl(r##"{command}"##)),"###)
}

/// The leader is cut off from 20 s to 35 s. It gets the first command, and the majority the second.
fn two_rooms(cluster: &str, losing: &str, winning: &str) -> String {
    let partition = r#"(at: "20s", do: partition([etcd(3)], [etcd(1), etcd(2)], for: "15s")),"#;
    let losing = etcdctl("20200ms", &format!("--endpoints=etcd-3 {losing}"));
    let winning = etcdctl("26s", &format!("--endpoints=etcd-1 {winning}"));
    scenario(cluster, &format!("{partition}{losing}{winning}"))
}

fn log_row<'s>(screen: &'s str, start: &str) -> &'s str {
    let row = screen.lines().rfind(|line| line.trim_start().starts_with(start));
    row.unwrap_or_else(|| panic!("no row of {start} in:\n{screen}"))
}

#[test]
fn logs_show_the_value_that_loses_beside_the_one_that_wins_and_then_its_erasure() {
    for cluster in [ETCD_ALONE, KUBERNETES] {
        let scenario = two_rooms(cluster, "put mark 4711", "put mark 8150");
        let apart = Pictures::of(&scenario, "raft", 34_000);
        apart.assert_drawn("mark=4711");
        apart.assert_drawn("mark=8150");
        apart.assert_described("not committed: mark=4711");
        let old_leader = log_row(&apart.screen, "etcd-3");
        assert!(old_leader.contains("mark=4711)") && !old_leader.contains("8150"), "{old_leader}");
        assert!(old_leader.contains("conflicts"), "{old_leader}");
        assert!(!log_row(&apart.screen, "etcd-1").contains("4711"), "{}", apart.screen);

        let healed = Pictures::of(&scenario, "raft", 39_000);
        healed.assert_drawn("mark=8150");
        healed.assert_drawn("mark=4711");
        healed.assert_described("etcd-3 has erased entry");
        assert!(log_row(&healed.screen, "erased").contains("mark=4711─"), "{}", healed.screen);
        assert!(!healed.plain.contains("not committed: mark=4711"), "{}", healed.plain);
    }
}

#[test]
fn value_stays_in_the_logs_behind_hundreds_of_kubernetes_writes() {
    let scenario = scenario(KUBERNETES, &etcdctl("15s", "put mark 1"));
    let pictures = Pictures::of(&scenario, "raft", 290_000);
    pictures.assert_drawn("mark=1");
    pictures.assert_described(": mark=1");
}

#[test]
fn logs_show_deletes_and_transactions() {
    let scenario =
        two_rooms(ETCD_ALONE, "del a --prefix", "txn <<< value(a) = 1; ; put a 2; ; del b");
    let pictures = Pictures::of(&scenario, "raft", 30_000);
    pictures.assert_drawn("del a");
    pictures.assert_drawn("txn a=2");
    pictures.assert_described("del a --prefix");
    pictures.assert_described("txn a=2 (if value(a) = 1; else del b)");
}

#[test]
fn long_values_keep_the_ends_in_which_they_differ() {
    let put = |end: &str| format!("put /shop/orders/current order-{}-{end}", "x".repeat(5_000));
    let pictures = Pictures::of(&two_rooms(KUBERNETES, &put("A1"), &put("B2")), "raft", 30_000);
    pictures.assert_drawn("A1");
    pictures.assert_drawn("B2");
    pictures.assert_described("/shop/orders/current=order-xxx");
    assert!(pictures.figures[0].text.len() < 5_000);
}

#[test]
fn odd_values_stay_text() {
    let scenario = two_rooms(ETCD_ALONE, "put k '<b>&'", "put k '\u{202e}{index}.. \t'");
    let pictures = Pictures::of(&scenario, "raft", 30_000);
    assert!(pictures.screen.contains("k=<b>&"), "{}", pictures.screen);
    assert!(pictures.figures.iter().all(|figure| figure.svg.contains("k=&lt;b&gt;&amp;")));
    pictures.assert_described(r#"k="\u202e{index}.. \t""#);
    pictures.assert_nowhere("\u{202e}");
}

#[test]
fn nothing_under_registry_shows_a_value() {
    let txn = "txn <<< value(/registry/a) = hunter2; ; put /registry/a hunter2; put open 1";
    let scenario = two_rooms(ETCD_ALONE, "put /registry/secrets/default/s hunter2", txn);
    for millis in [30_000, 39_000] {
        let pictures = Pictures::of(&scenario, "raft", millis);
        pictures.assert_drawn("txn open=1");
        pictures.assert_nowhere("hunter2");
    }
}

#[test]
fn restore_leaves_no_value_in_the_new_log() {
    let steps = [
        r#"(at: "12s", do: snapshot_save("b")),"#.to_owned(),
        etcdctl("14s", "put mark 1"),
        r#"(at: "20s", do: snapshot_restore(name: "b")),"#.to_owned(),
        etcdctl("30s", "put other 2"),
    ];
    let pictures = Pictures::of(&scenario(ETCD_ALONE, &steps.concat()), "raft", 45_000);
    pictures.assert_drawn("other=2");
    pictures.assert_nowhere("mark=1");
}

#[test]
fn slow_and_lossy_links_are_drawn_while_they_last() {
    let steps = r#"
        (at: "30s", do: slow_link(etcd(1), etcd(2), latency: "300ms", for: "20s")),
        (at: "30s", do: slow_link(etcd(1), etcd(3), loss: 0.025, for: "20s")),"#;
    let scenario = scenario(ETCD_ALONE, steps);
    let pictures = Pictures::of(&scenario, "raft", 31_000);
    pictures.assert_drawn("300 ms delay");
    pictures.assert_drawn("2.5% loss");
    pictures.assert_described("The network loses packets (etcd-1 ↔ 3): 2.5% loss.");
    assert!(pictures.plain.contains("(etcd-1 ↔ 2): 300 ms delay"), "{}", pictures.plain);

    let healed = Pictures::of(&scenario, "raft", 51_000);
    healed.assert_nowhere("delay");
    healed.assert_nowhere("loss");
}

#[test]
fn map_and_raft_view_use_one_word_for_a_role() {
    let steps = r#"
        (at: "20s", do: pause(etcd(3), for: "5s")),
        (at: "20s", do: partition([etcd(3)], [etcd(1), etcd(2)])),
        (at: "40s", do: crash(etcd(3))),"#;
    let scenario = scenario(KUBERNETES, steps);
    let moments = [
        (22_000, ["dondu", "frozen"]),
        (25_010, ["eski lider", "old leader"]),
        (35_000, ["ön oylama", "pre-vote"]),
        (41_000, ["öldü", "dead"]),
    ];
    for (millis, words) in moments {
        for (lang, word) in [Lang::Tr, Lang::En].into_iter().zip(words) {
            let mut app = open_at(&scenario, millis, DisplayOptions { lang, ..English::options() });
            app.resize(120, 36);
            keys(&mut app, "1");
            let screen = app.screen();
            let Some(Picture::Cluster(map)) = screen.panels[0].page.picture() else {
                panic!("a map")
            };
            assert_eq!(map.etcd[2].role, word);
            // These keys open the map, the Raft view and the table of that view.
            for view in ["1", "5", "t"] {
                keys(&mut app, view);
                let text = screen_text(&mut app);
                let picture: Vec<&str> = text.lines().skip(2).take(8).collect();
                assert!(picture.concat().contains(word), "no {word:?} after {view}:\n{text}");
            }
        }
    }
}
