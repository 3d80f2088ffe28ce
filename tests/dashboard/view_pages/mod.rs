//! The messages, Raft, scheduler and request views, checked on real runs.

use crate::common;
mod stage;

use std::collections::BTreeSet;

use prova_api::{Kind, ObjectKey};
use prova_dashboard::page_model::{LaneArrow, Page, PageRow, SizeTier, Target};
use prova_dashboard::view_context::{TextFilter, ViewContext};
use prova_dashboard::views::VIEWS;
use prova_kernel::{EventId, NoteDetailLevel};
use prova_observe::Observation;
use prova_runner::{Run, RunOptions};
use prova_ui_texts::Lang;

use stage::{
    ViewSelection, assert_contains, calls, cells, default_selection, deliveries, lanes, millis,
    page_text, render_page, rows, run_at, run_with_steps, secs, selection_with_filter,
    selection_with_opened, tables,
};

/// The members' states, by name.
fn member_states(page: &Page) -> Vec<(String, String)> {
    let rows = rows(page, "Üye").into_iter();
    rows.map(|row| (row.cells[0].letters(), row.cells[1].letters())).collect()
}

fn leader_count(page: &Page) -> usize {
    member_states(page).iter().filter(|(_, state)| state.starts_with('★')).count()
}

#[test]
fn raft_view_shows_no_leader_after_a_crash_until_a_new_one_is_elected() {
    let mut run = run_at("leader-election", secs(59));
    let before = render_page(&run, "raft", &default_selection());
    assert_eq!(leader_count(&before), 1);
    assert_contains(
        &before,
        &["★ etcd-3 lider, dönem 1", "Kip: StateReplicate", "Sesi: ★ kendisi"],
    );
    let mut last = 1;
    for at in (60_000..66_000).step_by(50) {
        run.play_until(millis(at));
        let raft = render_page(&run, "raft", &default_selection());
        last = leader_count(&raft);
        assert!(last <= 1, "{at}: {:?}", member_states(&raft));
        if at == 60_500 {
            assert_eq!(last, 0);
            assert_contains(&raft, &["✖ lider yok", "✖ 60,000 s anından beri lidersiz (500 ms)"]);
            assert_contains(&raft, &["Durum: ✖ öldü", "/15 tik", "gereken: 2 / 3 üye; çalışan: 2"]);
        }
    }
    assert_eq!(last, 1);
    let after = render_page(&run, "raft", &default_selection());
    let crashed: Vec<_> =
        member_states(&after).into_iter().filter(|(_, entry)| entry == "✖ öldü").collect();
    assert_eq!(crashed.len(), 1);
    assert_contains(&after, &["toplam lidersiz süre", "1 kez", "✔ işlendi", "- yok"]);
    let ascii = render_page(&run, "raft", &ViewSelection { ascii: true, ..default_selection() });
    assert!(page_text(&ascii, Lang::Tr).contains("L lider"), "{}", page_text(&ascii, Lang::Tr));
}

#[test]
fn raft_view_counts_votes_during_an_election() {
    let mut run = run_at("split-vote", secs(60));
    let mut vote_lines = BTreeSet::new();
    for at in (60_000..61_500).step_by(10) {
        run.play_until(millis(at));
        let raft = render_page(&run, "raft", &default_selection());
        assert!(leader_count(&raft) <= 1);
        let text = page_text(&raft, Lang::Tr);
        vote_lines
            .extend(text.lines().filter(|line| line.contains(" oy aldı; ")).map(str::to_owned));
        if text.contains(" oy aldı; ") {
            assert!(text.contains("Durum: ◆ aday") && text.contains("Yanıt: "), "{text}");
        }
    }
    assert!(vote_lines.iter().any(|line| line.contains(" 1 oy aldı; 2 oy")), "{vote_lines:?}");
}

#[test]
fn stale_leader_is_not_marked_as_leader() {
    let cut = r#"(at: "30s", do: partition(a: [etcd(3)], b: [etcd(1), etcd(2)], name: "p"))"#;
    let mut run = run_with_steps(r#""check-quorum": false, "pre-vote": false"#, cut);
    run.play_until(secs(29));
    assert_contains(&render_page(&run, "raft", &default_selection()), &["★ etcd-3 lider"]);
    run.play_until(secs(45));
    let raft = render_page(&run, "raft", &default_selection());
    assert_eq!(leader_count(&raft), 1, "{:?}", member_states(&raft));
    let old: Vec<_> =
        member_states(&raft).into_iter().filter(|(name, _)| name == "etcd-3").collect();
    assert_eq!(old, [("etcd-3".to_owned(), "▲ eski lider".to_owned())]);
    // The isolated member's new entries conflict with the other logs.
    assert_contains(&raft, &["▲ çelişiyor", "Sesi: ✖ yok"]);

    let pause = r#"(at: "30s", do: pause(target: etcd(3), for: "30s"))"#;
    let mut run = run_with_steps("", pause);
    run.play_until(secs(45));
    let raft = render_page(&run, "raft", &default_selection());
    assert_eq!(leader_count(&raft), 1, "{:?}", member_states(&raft));
    assert_contains(&raft, &["✖ dondu (lider olduğunu sanıyor)"]);
}

/// Returns the selection that makes the messages view list every message.
fn all_messages() -> ViewSelection {
    selection_with_opened(Target::Named("all".to_owned()))
}

/// The leader election scenario, just after etcd has replicated a write.
fn run_until_write_replicated() -> Run {
    run_at("leader-election", prova_kernel::SimTime::from_nanos(58_390_000_000))
}

#[test]
fn sequence_diagram_is_bounded_and_matches_deliveries() {
    let run = run_until_write_replicated();
    for (tier, max) in
        [(SizeTier::Small, 6), (SizeTier::Normal, 6), (SizeTier::Wide, 10), (SizeTier::Huge, 14)]
    {
        let messages = render_page(&run, "messages", &ViewSelection { tier, ..all_messages() });
        let lanes = lanes(&messages);
        assert!(lanes.lanes.len() <= max && lanes.lanes.len() > 2, "{:?}", lanes.lanes);
        let sent = |arrow: &&LaneArrow| arrow.from != arrow.to;
        assert!(lanes.arrows.iter().filter(sent).count() <= 60);
        assert!(lanes.arrows.iter().filter(sent).all(|arrow| !arrow.took.is_empty()));
        let history = deliveries(&run);
        for arrow in &lanes.arrows {
            let Some(Target::Message(id)) = arrow.target else { panic!("{arrow:?}") };
            let delivery = history.iter().find(|entry| entry.id == id).expect("a delivery");
            let name = |slot| run.seen().expect("seen").directory.name(slot).to_string();
            assert_eq!(lanes.lanes[arrow.from], name(delivery.from));
            assert_eq!(lanes.lanes[arrow.to], name(delivery.to));
        }
    }
    assert_contains(
        &render_page(&run, "messages", &all_messages()),
        &["yerel olay", "AppendEntries", "µs)"],
    );
    let only = render_page(&run, "messages", &selection_with_filter("etcd-1 AppendEntries"));
    assert!(lanes(&only).arrows.iter().all(|arrow| arrow.label.starts_with("AppendEntries")));
    assert!(lanes(&only).lanes.contains(&"etcd-1".to_owned()));
    assert_contains(
        &render_page(&run, "messages", &selection_with_filter("yokböyle")),
        &["uyan ileti yok: yokböyle"],
    );
    let start =
        Run::new(common::load_builtin_plan("first-pod"), RunOptions::default()).expect("a plan");
    assert_contains(
        &render_page(&start, "messages", &default_selection()),
        &["Henüz hiç ileti yok."],
    );
}

#[test]
fn selection_highlights_only_causes_and_effects() {
    let run = run_until_write_replicated();
    let history = deliveries(&run);
    let append = history.iter().rev().filter(|entry| entry.word == "AppendEntries").nth(3);
    let chosen = append.expect("an append").id;
    let choice = ViewSelection { selected: Some(Target::Message(chosen)), ..default_selection() };
    let messages = render_page(&run, "messages", &choice);
    let lit: BTreeSet<EventId> = lanes(&messages)
        .arrows
        .iter()
        .filter(|arrow| arrow.lit && arrow.from != arrow.to)
        .filter_map(|arrow| match arrow.target {
            Some(Target::Message(id)) => Some(id),
            Some(_) | None => None,
        })
        .collect();
    assert!(lit.contains(&chosen) && lit.len() > 1, "{lit:?}");
    let cause_of =
        |id: EventId| history.iter().find(|entry| entry.id == id).map(|entry| entry.cause);
    let reaches = |from: EventId, to: EventId| {
        let mut at = Some(from);
        while let Some(id) = at {
            if id == to {
                return true;
            }
            at = cause_of(id);
        }
        false
    };
    assert!(lit.iter().all(|id| reaches(*id, chosen) || reaches(chosen, *id)));
    let dark = render_page(&run, "messages", &all_messages());
    assert!(lanes(&dark).arrows.iter().all(|arrow| !arrow.lit));

    let detail = render_page(&run, "messages", &selection_with_opened(Target::Message(chosen)));
    assert_contains(
        &detail,
        &["ileti adı: AppendEntries", "durum: ● ulaştı", "gönderildi: ", "yolda: "],
    );
    assert_contains(&detail, &["Nedenleri", "Neye yol açtı?"]);
    let causes =
        detail.targets().into_iter().filter(|entry| matches!(entry, Target::Message(_))).count();
    assert!(causes >= 2, "{}", page_text(&detail, Lang::Tr));
    let missing = Target::Message(EventId(1));
    assert_contains(
        &render_page(&run, "messages", &selection_with_opened(missing)),
        &["artık saklanmıyor"],
    );
}

#[test]
fn diagram_shows_messages_lost_in_a_partition() {
    let run = run_at("partition", secs(100));
    let messages = render_page(&run, "messages", &selection_with_filter("kayıp"));
    let arrows = &lanes(&messages).arrows;
    assert!(!arrows.is_empty() && arrows.iter().all(|arrow| arrow.lost), "{arrows:?}");
    assert!(arrows.iter().any(|arrow| arrow.label.starts_with("ileti")), "{arrows:?}");
    assert_contains(&messages, &["yolda kayboldu"]);
    let detail = render_page(
        &run,
        "messages",
        &selection_with_opened(arrows[0].target.clone().expect("a target")),
    );
    assert_contains(&detail, &["durum: ✖ kayboldu: ağ bölünmesi yolu kesti", "kayboldu: 9"]);
}

#[test]
fn scheduler_view_shows_the_chosen_node_and_filter_reasons() {
    let run = run_at("first-pod", secs(30));
    let seen = run.seen().expect("the run is observed");
    let key = ObjectKey::new("default", "ilk-pod");
    let pod = seen.model.of::<prova_api::Pod>().find(|pod| pod.metadata.key() == key);
    let node = pod.expect("the pod").spec.node_name.clone();
    let scheduler = render_page(&run, "scheduler", &default_selection());
    assert_contains(&scheduler, &["etkin zamanlayıcı: ★ scheduler-1", &format!("Karar: ● {node}")]);
    let decided = rows(&scheduler, "Zaman");
    assert_eq!(decided.len(), 1);
    let Some(fact @ Target::Fact(_)) = decided[0].target.clone() else { panic!("a fact") };
    for tier in [SizeTier::Small, SizeTier::Normal, SizeTier::Wide, SizeTier::Huge] {
        let choice = ViewSelection { opened: Some(fact.clone()), tier, ..ViewSelection::default() };
        let decision = render_page(&run, "scheduler", &choice);
        let rows = rows(&decision, "Düğüm");
        assert_eq!(rows.len(), 3);
        let winners: Vec<_> = rows.iter().filter(|row| row.now).map(|row| cells(row)).collect();
        assert_eq!(winners.len(), 1);
        assert_eq!(winners[0][..2], [node.to_string(), "★ seçildi".to_owned()]);
        let total: i64 = winners[0][2].parse().expect("a total");
        let parts: i64 = match tier {
            SizeTier::Small | SizeTier::Normal => winners[0][3]
                .split(" + ")
                .filter_map(|part| part.rsplit(' ').next()?.parse::<i64>().ok())
                .sum(),
            SizeTier::Wide | SizeTier::Huge => {
                winners[0][3..].iter().filter_map(|cell| cell.parse::<i64>().ok()).sum()
            }
        };
        assert_eq!(total, parts, "{winners:?}");
        assert_contains(
            &decision,
            &["cp-1", "✖ elendi", "TaintToleration: ", "Zamanlayıcı önce podun"],
        );
    }
    assert_contains(
        &render_page(&run, "scheduler", &selection_with_filter("yokböyle")),
        &["uyan karar yok: yokböyle"],
    );
    let pod =
        render_page(&run, "scheduler", &selection_with_opened(Target::Object(Kind::Pod, key)));
    assert_contains(&pod, &["YAML"]);
}

#[test]
fn pod_create_request_passes_all_stages() {
    let run = run_at("first-pod", secs(10));
    let created = calls(&run).into_iter().find(|call| {
        call.note.verb == "create" && call.note.kind == Kind::Pod && call.note.refused.is_none()
    });
    let id = created.expect("the pod was created").note.request;
    let request = render_page(&run, "request", &selection_with_opened(Target::Call(id)));
    let stages: Vec<_> = rows(&request, "Aşama").into_iter().map(cells).collect();
    assert_eq!(stages.len(), 6);
    assert!(stages.iter().all(|stage| stage[1] == "✔ geçti"), "{stages:?}");
    assert!(stages[0][0].ends_with("authenticate") && stages[5][0].ends_with("storage"));
    let plugins: Vec<_> = rows(&request, "Eklenti").into_iter().map(cells).collect();
    let did = |plugin: &str, change: &str| {
        plugins.iter().any(|row| row[0] == plugin && row[1].starts_with(change))
    };
    assert!(did("ServiceAccount", "spec.serviceAccountName: \"default\""), "{plugins:?}");
    assert!(did("DefaultTolerationSeconds", "spec.tolerations: "), "{plugins:?}");
    let fields: Vec<_> = rows(&request, "Alan").into_iter().map(cells).collect();
    assert!(
        fields.iter().any(|row| row == &["spec.serviceAccountName", "-", "default"]),
        "{fields:?}"
    );
    let list = render_page(&run, "request", &selection_with_filter("create Pod ilk-pod"));
    assert!(rows(&list, "Zaman").iter().any(|row| row.target == Some(Target::Call(id))));
    assert_contains(&list, &["✔ tamam"]);
    let message = render_page(&run, "request", &selection_with_opened(Target::Message(id)));
    assert!(message.targets().contains(&&Target::Call(id)), "{}", page_text(&message, Lang::Tr));
    let missing = render_page(&run, "request", &selection_with_opened(Target::Call(EventId(1))));
    assert_contains(&missing, &["artık saklanmıyor"]);
}

#[test]
fn rejected_call_does_not_reach_later_stages() {
    let mut refused = 0;
    for (name, at) in [("first-pod", 10), ("leader-election", 70), ("node-failure", 60)] {
        let run = run_at(name, secs(at));
        for call in calls(&run) {
            let choice = selection_with_opened(Target::Call(call.note.request));
            let request = render_page(&run, "request", &choice);
            let stages: Vec<_> = rows(&request, "Aşama").into_iter().map(cells).collect();
            let count =
                |sign: char| stages.iter().filter(|entry| entry[1].starts_with(sign)).count();
            assert_eq!(count('✖'), usize::from(call.note.refused.is_some()), "{:?}", call.note);
            assert!(count('✔') + count('✖') > 0);
            let Some(index) = stages.iter().position(|entry| entry[1].starts_with('✖')) else {
                continue;
            };
            refused += 1;
            assert!(stages[index + 1..].iter().all(|entry| entry[1] == "– ulaşmadı"), "{stages:?}");
        }
    }
    assert!(refused > 0);
}

#[test]
fn detail_pages_have_well_formed_tables() {
    let ids = ["messages", "raft", "scheduler", "request"];
    for (name, at) in [("first-pod", 8), ("leader-election", 62), ("split-vote", 61)] {
        let run = run_at(name, secs(at));
        for (id, lang) in ids.iter().flat_map(|id| [(id, Lang::Tr), (id, Lang::En)]) {
            let choice = ViewSelection { lang, ..default_selection() };
            let outer = render_page(&run, id, &choice);
            assert_well_formed(&outer, id);
            for target in outer.targets().into_iter().take(25) {
                let choice = ViewSelection { opened: Some(target.clone()), ..choice.clone() };
                let inner = render_page(&run, id, &choice);
                assert_ne!(inner, outer, "{id}: {target:?} opens nothing");
                assert_well_formed(&inner, id);
            }
        }
    }
}

#[test]
fn views_show_a_notice_when_details_were_not_recorded() {
    let run = run_at("first-pod", secs(10));
    let directory = run.seen().expect("the run is observed").directory.clone();
    let brief = Observation::new(directory, NoteDetailLevel::Brief);
    let (lang, filter) = (Lang::Tr, TextFilter::default());
    for (id, expected) in [
        ("messages", "yalnızca özet"),
        ("scheduler", "Henüz karar yok"),
        ("request", "Gösterilecek istek yok"),
    ] {
        let view = VIEWS.iter().find(|view| view.id == id).expect("a view");
        let page = view.page(&ViewContext {
            run: &run,
            seen: &brief,
            known: &brief,
            stops: &[],
            lang,
            ascii: false,
            tier: SizeTier::Normal,
            chosen: None,
            inside: None,
            raw: false,
            filter: &filter,
            asks: false,
            hides_answers: false,
        });
        assert_contains(&page, &[expected]);
    }
}

#[test]
fn every_scenario_has_well_formed_tables_at_the_largest_size() {
    for name in common::sampled_scenario_names() {
        let run = run_at(&name, secs(70));
        for id in ["messages", "raft", "scheduler", "request"] {
            for lang in [Lang::Tr, Lang::En] {
                let choice = ViewSelection {
                    tier: SizeTier::Huge,
                    lang,
                    ascii: true,
                    ..ViewSelection::default()
                };
                assert_well_formed(&render_page(&run, id, &choice), id);
            }
        }
    }
}

#[track_caller]
fn assert_well_formed(page: &Page, id: &str) {
    for table in tables(page) {
        let right = |row: &PageRow| row.cells.len() == table.columns.len();
        assert!(table.rows.iter().all(right), "{id}: {:?}", table.columns);
    }
    let text = page_text(page, Lang::Tr);
    let placeholders =
        ["count", "lost", "filter", "leader", "term", "pod", "member", "at", "span", "word"];
    assert!(
        !placeholders.iter().any(|placeholder| text.contains(&format!("{{{placeholder}}}"))),
        "{id}: {text}"
    );
}
