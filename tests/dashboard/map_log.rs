//! The map's log, its headline and the `w` card after interventions: lines about the past, second problems,
//! disruptions and typed commands.

use prova_api::Deployment;
use prova_dashboard::app::DisplayOptions;
use prova_dashboard::page_model::Target;
use prova_dashboard::picture::{ClusterPicture, ElementState, Picture};
use prova_dashboard::screen_model::Focus;
use prova_kernel::{SimTime, Span};
use prova_scenario::parse_action;
use prova_ui_texts::Lang;

use crate::interventions::Intervened;
use crate::size;
use crate::stage::{English, keys, open_text, screen_text};

/// The seconds after the last intervention at which the log is read. It is also read before the first.
const DELAYS: [u64; 9] = [1, 4, 12, 25, 55, 100, 200, 320, 360];

fn map(intervened: &mut Intervened) -> ClusterPicture {
    let screen = intervened.app.screen();
    let Some(Picture::Cluster(cluster)) = screen.panels[0].page.picture() else {
        panic!("no map after {}", intervened.description)
    };
    (**cluster).clone()
}

/// Reads the log at each time. Returns the lines that the previous reading did not have, if they are about earlier
/// facts or stand before one of its lines.
fn changed_lines(intervened: &mut Intervened, times: &[SimTime]) -> Vec<String> {
    keys(&mut intervened.app, "1");
    let (mut changes, mut shown, mut fact_count) = (Vec::new(), Vec::new(), 0);
    for at in times {
        intervened.go_to(*at);
        let log = map(intervened).log;
        for (index, entry) in log.iter().enumerate() {
            let is_old = matches!(entry.target, Target::Fact(id) if (id.0 as usize) < fact_count);
            let is_inserted = log[index + 1..].iter().any(|later| shown.contains(later));
            if (is_old || is_inserted) && !shown.contains(entry) {
                let description = &intervened.description;
                changes.push(format!("{description}\n  at {at}: {entry:?}\n  before: {shown:?}"));
            }
        }
        (shown, fact_count) = (log, intervened.run().seen().expect("an observation").facts.len());
    }
    changes
}

#[test]
fn line_of_the_log_never_changes_after_random_interventions() {
    let mut changes = Vec::new();
    for case in 0..size::cases(3, 300) {
        let mut intervened = Intervened::generate(case);
        let (last, end) = (intervened.run().now(), intervened.run().plan().until);
        let earlier = [45, 20, 1].map(|secs| last.saturating_sub(Span::secs(secs)));
        let later = DELAYS.map(|secs| (last + Span::secs(secs)).min(end));
        changes.extend(changed_lines(&mut intervened, &[&earlier[..], &later].concat()));
    }
    assert!(changes.is_empty(), "{}", changes.join("\n"));
}

/// Opens a scenario's map, enters the lines at their seconds, and goes to the second `until`.
pub(crate) fn play(scenario: &'static str, lines: &[(u64, &str)], until: u64) -> Intervened {
    let mut intervened = Intervened::open(scenario);
    keys(&mut intervened.app, "1");
    // Going to the same second again would rewind to before its first action.
    for simultaneous in lines.chunk_by(|one, next| one.0 == next.0) {
        intervened.go_to(SimTime::from_secs(simultaneous[0].0));
        for (_, line) in simultaneous {
            intervened.enter(line);
        }
    }
    intervened.go_to(SimTime::from_secs(until));
    intervened
}

fn log_text(intervened: &mut Intervened) -> String {
    map(intervened).log.into_iter().map(|entry| entry.text + "\n").collect()
}

fn headline(intervened: &mut Intervened) -> String {
    let head = map(intervened).head;
    format!("{} {}", head.says, head.more)
}

#[test]
fn loss_is_not_blamed_on_a_later_fault() {
    let mut intervened = play("node-failure", &[(50, "kubectl delete service backend")], 55);
    let changes = changed_lines(&mut intervened, &[55, 65, 130].map(SimTime::from_secs));
    assert!(changes.is_empty(), "{}", changes.join("\n"));
}

#[test]
fn outcome_enters_the_log_as_soon_as_the_status_shows_it() {
    for (replicas, outcome) in [(4, "backend: 2 → 4 pods, ready"), (1, "backend: 2 → 1 pod")] {
        let line = format!("kubectl scale deployment backend --replicas={replicas}");
        let mut intervened = play("leader-election", &[(30, &line)], 31);
        let is_reached = |intervened: &Intervened| {
            let model = &intervened.run().seen().expect("an observation").model;
            let backend = model.of::<Deployment>().find(|one| one.metadata.name == "backend");
            backend.expect("a Deployment").status.available_replicas == replicas
        };
        while !is_reached(&intervened) {
            assert!(!log_text(&mut intervened).contains(outcome), "{line}");
            intervened.go_to(intervened.run().now() + Span::millis(500));
        }
        let log = log_text(&mut intervened);
        assert!(log.lines().last().is_some_and(|last| last.starts_with(outcome)), "{line}\n{log}");
    }
}

#[test]
fn line_that_is_known_late_is_added_after_the_lines_already_shown() {
    let text = r#"(title: "t", until: "3m", apply: ["scenarios/manifests/shop/frontend.yaml"],
        steps: [(at: "20s", do: scale("deployment/frontend", 200)), (at: "70s", do: cordon("n1"))])"#;
    let app = open_text(text, DisplayOptions { size: (170, 50), ..English::options() });
    let mut intervened = Intervened { app, scenario: "", description: text.to_owned() };
    intervened.go_to(SimTime::from_secs(71));
    keys(&mut intervened.app, "1");
    let before = map(&mut intervened).log;
    assert!(!log_text(&mut intervened).contains("of 200 wanted pods ready"), "{before:?}");

    // The scale-up stalls before the cordon, but that is known only a minute after its last progress.
    intervened.go_to(SimTime::from_secs(130));
    let log = map(&mut intervened).log;
    assert!(log[..2] == before[1..] && log[2].text.contains("of 200 wanted pods"), "{log:?}");
    assert!(log[2].at.starts_with('2') && log[1].at == "70.000 s", "{log:?}");
}

#[test]
fn start_stays_before_the_step_that_interrupts_it() {
    let log = log_text(&mut play("node-failure", &[(6, "kubectl cordon n1")], 44));
    let lines: Vec<&str> = log.lines().collect();
    assert!(lines[0].contains("objects applied") && lines[1] == "kubectl cordon n1", "{log}");
}

#[test]
fn steady_loss_is_not_shown_as_over() {
    let mut intervened = play("node-failure", &[(70, "do crash(proxy(\"n1\"))")], 430);
    for second in 431..471 {
        intervened.go_to(SimTime::from_secs(second));
        assert_eq!(map(&mut intervened).routes[0].state, ElementState::Degraded, "at {second} s");
    }
}

#[test]
fn headline_and_card_name_a_second_problem_beside_a_dead_node() {
    for (line, problem) in [
        ("kubectl delete service backend", "service/backend was deleted"),
        ("kubectl scale deployment frontend --replicas=0", "deployment/frontend is scaled to zero"),
    ] {
        let mut intervened = play("node-failure", &[(130, line)], 145);
        let text = headline(&mut intervened);
        assert!(text.starts_with("n2 is dead") && text.contains(problem), "{text}");
        keys(&mut intervened.app, "w");
        let screen = intervened.app.screen();
        let card = screen.panels.iter().find(|panel| panel.focus == Focus::Why).expect("a card");
        let card = format!("{:?}", card.page.blocks);
        assert!(card.contains("Other problems") && card.contains(problem), "{card}");
    }
    let mut unchanged = play("node-failure", &[], 145);
    keys(&mut unchanged.app, "w");
    assert!(!screen_text(&mut unchanged.app).contains("Other problems"));
}

#[test]
fn second_problem_is_named_while_requests_also_time_out_at_the_dead_node() {
    let mut intervened = play("node-failure", &[(70, "kubectl delete service backend")], 76);
    for second in 76..92 {
        intervened.go_to(SimTime::ZERO + Span::secs(second));
        let text = headline(&mut intervened);
        assert!(text.contains("service/backend was deleted"), "{second}: {text}");
    }
}

#[test]
fn card_dates_a_container_by_the_crash_of_its_machine() {
    let mut intervened = play("node-failure", &[(70, "do recover(node(\"n2\"))")], 73);
    keys(&mut intervened.app, "w w");
    let text = screen_text(&mut intervened.app);
    assert!(text.contains("stopped with its machine") && !text.contains(" 0.000 s"), "{text}");
}

#[test]
fn repeated_command_has_a_line_and_a_mark_each_time() {
    let line = "kubectl scale deployment backend --replicas=3";
    let mut intervened = play("node-failure", &[(46, line), (50, line)], 51);
    assert_eq!(log_text(&mut intervened).matches(line).count(), 2);
    let marks = intervened.app.screen().strip.expect("a timeline").marks;
    assert_eq!(marks.iter().filter(|mark| mark.name == line).count(), 2);
}

/// A scenario, its interventions, a second, and what the log and the headline then say.
type Script = (&'static str, &'static [(u64, &'static str)], u64, &'static str, &'static str);

#[rustfmt::skip]
const SCRIPTS: [Script; 5] = [
    ("leader-election", &[(40, "do crash(etcd(1))"), (41, "do crash(etcd(2))")], 42, "etcd accepts no writes: only 1 of 3", "etcd has lost its majority"),
    ("leader-election", &[(40, "do stop_member(target: etcd(1))")], 42, "", "etcd-1 stopped gracefully."),
    ("node-failure", &[(46, "do drain(\"n2\")")], 47, "kubectl drain n2", "The drain of n2 evicted a pod of"),
    ("node-failure", &[(100, "do recover(runtime(\"n2\"))")], 101, "because the machine is off", "n2 is dead"),
    ("node-failure", &[(50, "do load_change(\"orders\", constant(5))")], 51, "the load rises (requests/s): orders 2 → 5", ""),
];

#[test]
fn log_and_headline_name_the_event() {
    for (scenario, lines, second, in_log, in_headline) in SCRIPTS {
        let mut intervened = play(scenario, lines, second);
        let (log, headline) = (log_text(&mut intervened), headline(&mut intervened));
        assert!(log.contains(in_log) && headline.contains(in_headline), "{headline}\n{log}");
    }
}

#[test]
fn typed_command_is_shown_as_typed_without_its_secrets() {
    let mut intervened = play("node-failure", &[], 46);
    #[rustfmt::skip]
    let lines = [
        (r#"kubectl label node n1 "disk=ssd""#, r#"kubectl label node n1 "disk=ssd""#),
        ("kubectl create cm plain --from-literal=a=b", "kubectl create cm plain --from-literal=a=b"),
        ("kubectl create secret generic db --from-literal=pw=hunter2 --from-literal user=ayse", "kubectl create secret generic db --from-literal=pw=*** --from-literal user=***"),
        (r#"kubectl patch secret/db -p '{"stringData":{"pin":"swordfish"}}'"#, "kubectl patch secret/db -p ***"),
        ("kubectl create secret docker-registry hub --docker-username=a --docker-password=hunter3", "kubectl create secret docker-registry hub --docker-username=a --docker-password=***"),
        ("kubectl annotate node n1 pin=$(kubectl get secret db -o jsonpath={.data.pin})", "kubectl annotate node n1 pin=***"),
        ("kubectl create cm login --from-literal=token=$(kubectl create token default)", "kubectl create cm login --from-literal=token=***"),
        ("kubectl run client --image=busybox -- echo -phunter2", "kubectl run client --image=busybox -- echo -p***"),
    ];
    for (line, shown) in lines {
        intervened.enter(line);
        let log = log_text(&mut intervened);
        assert!(log.lines().any(|entry| entry.ends_with(shown)), "{line}\n{log}");
        let marks = intervened.app.screen().strip.expect("a timeline").marks;
        assert!(marks.iter().any(|mark| mark.name == shown), "{line}\n{marks:?}");
    }
}

#[test]
fn command_with_several_requests_has_one_mark_and_is_saved() {
    let line = "kubectl delete pod -l tier=frontend --wait=false";
    let mut intervened = play("node-failure", &[(50, line)], 51);
    assert_eq!(intervened.run().actions().len(), 3);
    assert_eq!(log_text(&mut intervened).matches(line).count(), 1);
    let marks = intervened.app.screen().strip.expect("a timeline").marks;
    assert_eq!(marks.iter().filter(|mark| mark.name == line).count(), 1);
    for (_, entry) in intervened.run().actions().iter() {
        let saved = parse_action(&entry.words, Lang::En).expect("a step");
        assert_eq!(saved.typed_command(), Some(line));
    }
}
