//! The content of the dashboard's views at given times of real runs, in both languages.

use crate::common;

use prova_api::{Kind, ObjectKey};
use prova_dashboard::page_model::{
    Block, MachineBox, MachineBoxCell, Page, Role, SizeTier, Target, Text,
};
use prova_dashboard::view_context::{TextFilter, ViewContext};
use prova_dashboard::views::{VIEWS, build_comparison_page, causes_page};
use prova_kernel::SimTime;
use prova_runner::{Run, RunOptions, compare};
use prova_ui_texts::Lang;

fn run_at(name: &str, secs: u64) -> Run {
    let plan = common::load_builtin_plan(name);
    let mut run = Run::new(plan, RunOptions::default()).expect("a checked plan is built");
    run.play_until(SimTime::from_secs(secs));
    run
}

#[derive(Default)]
struct PageSelection {
    opened: Option<Target>,
    filter: TextFilter,
    lang: Lang,
}

fn with_context<R>(
    run: &Run,
    choice: &PageSelection,
    render: impl FnOnce(&ViewContext<'_>) -> R,
) -> R {
    let seen = run.seen().expect("the run is observed");
    render(&ViewContext {
        run,
        seen,
        known: seen,
        stops: &[],
        lang: choice.lang,
        ascii: false,
        tier: SizeTier::Normal,
        chosen: None,
        inside: choice.opened.as_ref(),
        raw: false,
        filter: &choice.filter,
        asks: false,
        hides_answers: false,
    })
}

fn render_page(run: &Run, id: &str, choice: &PageSelection) -> Page {
    let view = VIEWS.iter().find(|view| view.id == id).expect("a view of that name");
    // Pictures are tested separately, so use the list form.
    let list = view.list.map(|list| Target::Named(list.to_owned()));
    with_context(run, choice, |cx| {
        view.page(&ViewContext { inside: cx.inside.or(list.as_ref()), ..*cx })
    })
}

fn page_text(page: &Page) -> String {
    let mut lines = vec![page.title.letters()];
    let join = |cells: &[Text]| cells.iter().map(Text::letters).collect::<Vec<_>>().join(" | ");
    for block in &page.blocks {
        match block {
            Block::Heading(text) => lines.push(format!("# {}", text.letters())),
            Block::Prose(texts) => lines.extend(texts.iter().map(Text::letters)),
            Block::Pairs(pairs) => lines
                .extend(pairs.iter().map(|(name, value)| format!("{name}: {}", value.letters()))),
            Block::Table(table) => {
                let heads: Vec<&str> =
                    table.columns.iter().map(|column| column.head.as_str()).collect();
                lines.push(heads.join(" | "));
                lines.extend(table.rows.iter().map(|row| join(&row.cells)));
                if table.rows.is_empty() {
                    lines.push(table.empty.clone());
                }
            }
            Block::Map(map) => {
                for group in &map.groups {
                    lines.push(format!("# {}", group.title.letters()));
                    lines.extend(group.machines.iter().flat_map(machine_lines));
                }
            }
            Block::Series(series) => lines.extend(series.iter().map(|entry| {
                format!("{} ({}): {} {:?}", entry.name, entry.about, entry.last, entry.values)
            })),
            Block::Chain(links) => lines.extend(links.iter().map(|link| {
                let indent = "  ".repeat(link.depth as usize);
                format!("{indent}{} {}", link.at, link.text.letters())
            })),
            Block::Diagram(diagram) => lines.push(diagram.says.letters()),
            Block::Lanes(_) | Block::Passages(_) | Block::Picture(_) => {}
        }
    }
    lines.join("\n")
}

fn machine_lines(machine: &MachineBox) -> Vec<String> {
    let mut lines = vec![format!("[{}]", machine.title.letters())];
    lines.extend(machine.notes.iter().map(|note| format!("  {}", note.letters())));
    lines.extend(machine.bars.iter().map(|bar| format!("  {} {}", bar.name, bar.words)));
    lines.extend(machine.cells.iter().map(|cell| {
        let sign = cell.role.sign(false).unwrap_or_default();
        format!("  {sign} {} {}", cell.name, cell.word)
    }));
    lines
}

fn find_machine<'p>(page: &'p Page, name: &str) -> &'p MachineBox {
    let maps = page.blocks.iter().filter_map(|block| match block {
        Block::Map(map) => Some(map),
        Block::Picture(_)
        | Block::Heading(_)
        | Block::Prose(_)
        | Block::Pairs(_)
        | Block::Table(_)
        | Block::Lanes(_)
        | Block::Series(_)
        | Block::Diagram(_)
        | Block::Chain(_)
        | Block::Passages(_) => None,
    });
    let mut machines = maps.flat_map(|map| &map.groups).flat_map(|group| &group.machines);
    let expected = |machine: &&MachineBox| {
        let title = machine.title.letters();
        title == name || title.starts_with(&format!("{name} "))
    };
    machines.find(expected).unwrap_or_else(|| panic!("a box for {name}:\n{}", page_text(page)))
}

#[track_caller]
fn assert_contains(page: &Page, expected: &[&str]) {
    let text = page_text(page);
    for entry in expected {
        assert!(text.contains(entry), "{entry} is missing:\n{text}");
    }
}

fn english_selection() -> PageSelection {
    PageSelection { lang: Lang::En, ..PageSelection::default() }
}

fn selection_with_opened(target: Target) -> PageSelection {
    PageSelection { opened: Some(target), ..PageSelection::default() }
}

fn is_pod(cell: &&MachineBoxCell) -> bool {
    matches!(cell.target, Some(Target::Object(Kind::Pod, _)))
}

#[test]
fn map_shows_reported_and_actual_state() {
    let early = render_page(&run_at("node-failure", 61), "map", &PageSelection::default());
    let n2 = find_machine(&early, "n2");
    assert!(n2.title.letters().contains("● Ready"), "{}", n2.title.letters());
    assert!(n2.notes[0].letters().contains("makine kapalı"), "{:?}", n2.notes);

    let run = run_at("node-failure", 115);
    let map = render_page(&run, "map", &PageSelection::default());
    let n2 = find_machine(&map, "n2");
    assert!(n2.title.letters().contains("? Unknown"), "{}", n2.title.letters());
    let notes: Vec<String> = n2.notes.iter().map(Text::letters).collect();
    assert!(notes.iter().any(|note| note.contains("unreachable:NoExecute")), "{notes:?}");
    let pods: Vec<&MachineBoxCell> = n2.cells.iter().filter(is_pod).collect();
    assert!(!pods.is_empty() && pods.iter().all(|cell| cell.role == Role::Unknown), "{pods:?}");
    let n1 = find_machine(&map, "n1");
    assert!(n1.cells.iter().filter(is_pod).all(|cell| cell.role == Role::Good), "{:?}", n1.cells);
    assert_eq!(
        n1.bars.iter().map(|bar| bar.name.as_str()).collect::<Vec<_>>(),
        ["cpu", "memory", "pods"]
    );
    assert_contains(
        &map,
        &["Kontrol düzlemi", "★ etcd-1 lider, dönem", "★ scheduler-1 lider", "Düğümler"],
    );
    let map = render_page(&run, "map", &english_selection());
    assert_contains(
        &map,
        &["Control plane", "★ etcd-1 leader, term", "the machine is off", "Nodes"],
    );
}

#[test]
fn objects_view_shows_kubectl_style_lists_and_detail_pages() {
    let run = run_at("node-failure", 115);
    let kinds = render_page(&run, "objects", &PageSelection::default());
    assert_contains(
        &kinds,
        &["Tür | Sayı | Durumlar", "Pod | ", "Node | 4 | ● 3 Ready  ? 1 Unknown"],
    );
    let named = |kind: &str| Target::Named(format!("kind/{kind}"));
    let nodes = render_page(&run, "objects", &selection_with_opened(named("Node")));
    assert_contains(&nodes, &["Ad | Durum | Roller", "n2 | ? Unknown", "n1 | ● Ready"]);
    let deployments = render_page(&run, "objects", &selection_with_opened(named("Deployment")));
    assert_contains(
        &deployments,
        &["Ad | Hazır | Güncel | Kullanılabilir", "frontend | 2/3 | 3 | 2"],
    );
    for kind in Kind::ALL {
        let list = render_page(&run, "objects", &selection_with_opened(named(kind.name())));
        for block in &list.blocks {
            let Block::Table(table) = block else { continue };
            for row in &table.rows {
                assert_eq!(row.cells.len(), table.columns.len(), "columns of {kind}");
            }
        }
    }
    let key = ObjectKey::new("", "n2");
    let node = render_page(
        &run,
        "objects",
        &selection_with_opened(Target::Object(Kind::Node, key.clone())),
    );
    assert_contains(
        &node,
        &["Koşullar", "Ready | Unknown", "NodeStatusUnknown", "NodeNotReady", "YAML"],
    );
    assert_contains(&node, &["kind: Node", "frontend-"]);
    let missing = Target::Object(Kind::Pod, ObjectKey::new("default", "nobody"));
    assert_contains(
        &render_page(&run, "objects", &selection_with_opened(missing)),
        &["artık (ya da henüz) yok"],
    );
    let choice =
        PageSelection { opened: Some(Target::Object(Kind::Node, key)), ..english_selection() };
    assert_contains(
        &render_page(&run, "objects", &choice),
        &["Conditions", "Events about this object", "YAML"],
    );
}

#[test]
fn log_is_chronological_and_filterable() {
    let run = run_at("node-failure", 115);
    let log = render_page(&run, "events", &PageSelection::default());
    let Some(Block::Table(table)) = log.blocks.first() else { panic!("a table") };
    assert!(table.rows.len() >= 100, "{}", table.rows.len());
    assert_eq!(table.rows.iter().filter(|row| row.now).count(), 1);
    assert!(table.rows.last().is_some_and(|row| row.now));
    let filter = TextFilter { text: "n2 unreachable".to_owned() };
    let few = render_page(&run, "events", &PageSelection { filter, ..PageSelection::default() });
    assert_contains(&few, &["n2", "unreachable"]);
    let Some(Block::Table(few)) = few.blocks.first() else { panic!("a table") };
    assert!(few.rows.len() < table.rows.len() && !few.rows.is_empty());
    let Some(fact) = few.rows[0].target.clone() else { panic!("a fact") };
    let entry = render_page(&run, "events", &selection_with_opened(fact));
    assert_contains(&entry, &["Neden oldu?", "Neye yol açtı?", "node/n2"]);
    let filter = TextFilter { text: "nothingofthatkind".to_owned() };
    let none = render_page(&run, "events", &PageSelection { filter, ..english_selection() });
    assert_contains(&none, &["No entry matches the filter: nothingofthatkind"]);
}

#[test]
fn network_view_shows_endpoints_rules_and_lost_requests() {
    // The failure is not detected yet, so every node's rules still route to the machine.
    let before = render_page(&run_at("node-failure", 100), "net", &PageSelection::default());
    assert_contains(&before, &["frontend | ", "3/3", "zaman aşımı: "]);

    let run = run_at("node-failure", 115);
    let service = Target::Object(Kind::Service, ObjectKey::new("default", "frontend"));
    let net = render_page(&run, "net", &selection_with_opened(service.clone()));
    let text = page_text(&net);
    let lost = text.lines().find(|line| line.starts_with("frontend-") && line.contains("| n2 |"));
    assert!(lost.is_some_and(|line| line.contains("✖ not ready")), "{text}");
    assert_contains(&net, &["2/3", "n1 | ● güncel | 2", "n2 | ✖ makine kapalı"]);
    let net =
        render_page(&run, "net", &PageSelection { opened: Some(service), ..english_selection() });
    assert_contains(
        &net,
        &["Endpoints of frontend", "n1 | ● up to date | 2", "n2 | ✖ machine is off"],
    );
    assert_contains(&render_page(&run, "net", &english_selection()), &["customers", "orders"]);
    assert_contains(&net, &["frontend.default.svc.cluster.local", "30 IN A 10."]);
    let client = Some(Target::Named("müşteriler".to_owned()));
    let route = render_page(&run, "net", &PageSelection { opened: client, ..english_selection() });
    assert_contains(
        &route,
        &["The last request that was lost", "at random", "Which pod answered?"],
    );
}

#[test]
fn metrics_view_lists_replicas_and_availability() {
    let run = run_at("node-failure", 115);
    let figures = render_page(&run, "metrics", &PageSelection::default());
    assert_contains(
        &figures,
        &["İstenen ve olan", "▲ frontend | 3 | 3 | 2 | 2", "müşteriler", "etcd lideri"],
    );
    assert_contains(
        &render_page(&run, "metrics", &english_selection()),
        &["Desired and actual", "time without a leader", "Availability"],
    );
}

#[test]
fn replacement_pod_is_traced_back_to_the_fault() {
    let run = run_at("node-failure", 500);
    let seen = run.seen().expect("the run is observed");
    let replacement = seen.model.all(Kind::Pod).max_by_key(|pod| pod.meta().creation_timestamp);
    let key = replacement.expect("pods").key();
    for (choice, expected) in [(PageSelection::default(), "n2"), (english_selection(), "fault: ")] {
        let target = Target::Object(Kind::Pod, key.clone());
        let page = with_context(&run, &choice, |cx| causes_page(cx, &target));
        assert_contains(&page, &[expected]);
        let target = Target::Moment(SimTime::ZERO);
        let page = with_context(&run, &choice, |cx| causes_page(cx, &target));
        assert!(matches!(page.blocks.as_slice(), [Block::Prose(_)]));
    }
}

#[test]
fn lost_request_and_scheduling_decision_show_their_causes() {
    let run = run_at("node-failure", 419);
    let seen = run.seen().expect("the run is observed");
    let last = |kind: &str, subject: &str| {
        let fields =
            |fact: &prova_observe::Fact| prova_observe::describe_fact(fact, &seen.directory);
        let matches = |entry: &prova_observe::FactFields| {
            let text = format!("{:?}", entry.object);
            entry.what == kind && text.contains(subject)
        };
        let facts = seen.facts.iter().filter(|(_, fact)| fields(fact).iter().any(matches));
        Target::Fact(facts.last().map(|(id, _)| id).expect("such a fact"))
    };
    let causes = |target: &Target| {
        page_text(&with_context(&run, &PageSelection::default(), |cx| causes_page(cx, target)))
    };
    let lost = causes(&last("request.lost", "frontend"));
    assert!(lost.contains("arıza: n2"), "{lost}");
    let decided = causes(&last("scheduler.decision", "frontend"));
    // Skip the more deeply indented lines with the scheduler's scores, to find the event that caused the
    // decision.
    let cause = decided.lines().find(|line| line.starts_with("    ") && !line.starts_with("     "));
    assert!(cause.is_some_and(|cause| cause.contains("pod/frontend")), "{decided}");
}

#[test]
fn comparison_lists_differences_by_object_and_field() {
    let run = run_at("node-failure", 115);
    let seen = run.seen().expect("the run is observed");
    let before = run_at("node-failure", 61);
    let differences = compare(before.seen().expect("the run is observed"), seen);
    let names = ("çökme", "şimdi");
    let page = with_context(&run, &PageSelection::default(), |cx| {
        build_comparison_page(cx, names, &differences)
    });
    assert_contains(
        &page,
        &["çökme ile şimdi arasında ", "Değişenler", "≠ node/n2", "≠ deployment/frontend"],
    );
    assert_contains(&page, &["status.readyReplicas | 3 | 2", "103,6"]);
    let empty = run_at("node-failure", 4);
    let differences = compare(empty.seen().expect("the run is observed"), seen);
    let page = with_context(&run, &english_selection(), |cx| {
        build_comparison_page(cx, names, &differences)
    });
    assert_contains(&page, &["Added", "+ deployment/frontend"]);
    let page = with_context(&run, &english_selection(), |cx| build_comparison_page(cx, names, &[]));
    assert_contains(&page, &["No difference"]);
    // Each changed object has a fact that explains the change, unless both compared states contain that
    // fact.
    let left = before.seen().expect("the run is observed");
    let differences = compare(left, seen);
    let node = differences
        .iter()
        .find(|difference| difference.kind == Kind::Node)
        .expect("a changed node");
    assert!(node.why.is_some());
    assert!(compare(seen, seen).iter().all(|difference| difference.why.is_none()));
    let page = with_context(&run, &PageSelection::default(), |cx| {
        build_comparison_page(cx, names, &differences)
    });
    assert_contains(&page, &["≠ node/n2 | 103,", " s ▲ n2 adlı düğüme leke kondu"]);
}

#[test]
fn all_views_have_well_formed_tables_and_no_unfilled_placeholders() {
    for name in common::sampled_scenario_names() {
        let plan = common::load_builtin_plan(&name);
        let mut run = Run::new(plan, RunOptions::default()).expect("a checked plan is built");
        for at in [0, 20, 100] {
            run.play_until(SimTime::from_secs(at));
            for (view, choice) in VIEWS
                .iter()
                .flat_map(|view| [(view, PageSelection::default()), (view, english_selection())])
            {
                let page = render_page(&run, view.id, &choice);
                let tables = page.blocks.iter().filter_map(|block| match block {
                    Block::Table(table) => Some(table),
                    Block::Heading(_)
                    | Block::Prose(_)
                    | Block::Pairs(_)
                    | Block::Map(_)
                    | Block::Picture(_)
                    | Block::Lanes(_)
                    | Block::Series(_)
                    | Block::Diagram(_)
                    | Block::Chain(_)
                    | Block::Passages(_) => None,
                });
                for row in tables.flat_map(|table| table.rows.iter().map(move |row| (row, table))) {
                    let (row, table) = row;
                    assert!(row.cells.len() <= table.columns.len(), "{name} {}", view.id);
                }
                for placeholder in ["{count}", "{name}", "{zone}", "{service}", "{at}"] {
                    assert!(
                        !page_text(&page).contains(placeholder),
                        "{name} {}: {placeholder}",
                        view.id
                    );
                }
            }
        }
    }
}
