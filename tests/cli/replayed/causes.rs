//! Tests the `cause:` line in situations where the causal graph leads to the wrong step.

use serde_json::json;

use super::{Scenario, deployment, items, kubectl, service};

const TOO_LARGE: &str = "set resources deployment web --requests=cpu=12";
const NO_IMAGE: &str = "set image deployment/web app=nginx:88.88";

fn web(name: &str) -> Scenario {
    Scenario::new(name, vec![deployment("web", &json!({}))], r#"until: "3m""#)
}

#[test]
fn harmless_steps_before_and_after_the_fault_are_not_blamed_and_end_no_chain() {
    let scenario = web("harmless")
        .step(20, r#"cordon("n1")"#)
        .step(40, &kubectl(TOO_LARGE))
        .step(70, r#"restart("deployment/web")"#);
    for args in [&["run"][..], &["explain"], &["explain", "deployment/web"]] {
        assert_eq!(scenario.blamed(args), [40], "{args:?}");
    }
    let explanation = scenario.json(&["explain", "deployment/web"]);
    assert!(items(&explanation["because"]).is_empty(), "{explanation}");
}

#[test]
fn creating_step_is_blamed_only_if_it_introduces_the_problem() {
    let create = |image: &str| {
        let command = kubectl(&format!("create deployment web --image={image}"));
        Scenario::new("creation", Vec::new(), r#"until: "3m""#).step(10, &command)
    };
    assert_eq!(create("nginx:1.27").step(40, &kubectl(TOO_LARGE)).blamed(&["run"]), [40]);
    let broken = create("nginx:1.27 -- false").step(40, r#"scale("deployment/web", 2)"#);
    assert_eq!(broken.blamed(&["run"]), [10]);
}

#[test]
fn two_steps_that_each_suffice_have_no_single_cause() {
    let scenario = web("two-alike")
        .step(40, &kubectl(TOO_LARGE))
        .step(70, &kubectl("set resources deployment web --requests=cpu=13"));
    let text = scenario.text(&["run"]);
    assert!(
        text.contains("cause: no single step decides") && !text.contains("cause: at"),
        "{text}"
    );
}

#[test]
fn fault_that_hides_another_is_blamed_for_its_own_problem() {
    let mut scenario = web("hidden").step(40, &kubectl(TOO_LARGE)).step(70, &kubectl(NO_IMAGE));
    scenario.options = ["--set", "image-registry-public=true"].map(str::to_owned).into();
    assert_eq!(scenario.blamed(&["run"]), [40]);
    assert!(scenario.text(&["run"]).contains("another problem appears"));
}

#[test]
fn repair_that_uncovers_a_fault_of_the_manifests_is_not_blamed() {
    let container = json!({"resources": {"requests": {"cpu": "12"}}, "command": ["false"]});
    let scenario = Scenario::new("repair", vec![deployment("web", &container)], r#"until: "3m""#)
        .step(40, &kubectl("set resources deployment web --requests=cpu=100m"));
    let text = scenario.text(&["run"]);
    assert!(text.contains("cause: ") && !text.contains("cause: at"), "{text}");
}

#[test]
fn fault_of_the_manifests_blames_no_step() {
    let objects = vec![deployment("web", &json!({})), service("web", "wep", 80)];
    let scenario = Scenario::new("manifest", objects, r#"until: "2m""#).step(20, r#"cordon("n1")"#);
    assert!(scenario.text(&["run"]).contains("cause: none of the steps"));
    assert_eq!(scenario.json(&["run"])["causes"][0]["status"], "no-step");
}

#[test]
fn steps_that_are_needed_together_are_all_named() {
    let scenario = web("together")
        .step(20, r#"cordon("n1")"#)
        .step(21, r#"cordon("n2")"#)
        .step(22, r#"cordon("n3")"#)
        .step(30, &kubectl("label deployment web team=shop"))
        .step(40, r#"scale("deployment/web", 3)"#);
    assert_eq!(scenario.blamed(&["run"]), [20, 21, 22, 40]);
}

#[test]
fn later_step_that_breaks_the_same_expectation_does_not_clear_the_first() {
    let fields = r#"until: "90s", expect: [always(that: ready("deployment/web", 2), from: "30s")]"#;
    let scenario = Scenario { fields: fields.to_owned(), ..web("broken-again") }
        .step(40, r#"scale("deployment/web", 1)"#)
        .step(60, r#"scale("deployment/web", 0)"#);
    assert_eq!(with_labels(scenario, 35..36).blamed(&["run"]), [40]);
}

#[test]
fn cause_of_a_written_expectation_names_it_and_stands_apart_from_the_diagnosis() {
    let fields = r#"until: "3m", expect: [always(that: not(cordoned("n1")), note: "n1 is open")]"#;
    let scenario = Scenario { fields: fields.to_owned(), ..web("named") }
        .step(20, r#"crash(node("n2"))"#)
        .step(100, r#"cordon("n1")"#);
    let text = scenario.text(&["run"]);
    let parts = ["Diagnosis", "Not met:", "cause: at 100 s", "the expectation “n1 is open” holds"];
    let positions = parts.map(|part| text.find(part));
    assert!(positions[0].is_some() && positions.is_sorted(), "{text}");
}

#[test]
fn event_that_never_comes_without_the_steps_either_is_diagnosed_and_has_no_cause() {
    let fields = r#"until: "2m", expect: [eventually(that: event(reason: "BackOff"))]"#;
    let scenario =
        Scenario { fields: fields.to_owned(), ..web("awaited") }.step(20, r#"crash(node("n2"))"#);
    let text = scenario.text(&["run"]);
    assert!(text.contains("n2 is down") && !text.contains("cause: "), "{text}");
    assert_eq!(scenario.json(&["run"])["causes"][0]["status"], "no-step");
}

#[test]
fn outage_is_not_confused_with_one_that_a_later_step_begins_in_the_replay() {
    let output = crate::prova(
        &["explain", "network-policy", "customer", "--lang", "en"],
        &web("policy").dir,
    );
    let text = crate::stdout_text(&output);
    assert!(text.contains("cause: at 180 s") && !text.contains("no single step"), "{text}");
}

#[test]
fn inconclusive_expectation_is_not_counted_as_held() {
    let fields = r#"until: "30s", expect: [never(that: ready("deployment/web")), requests(lost_at_most: 0)],
        traffic: [(name: "users", service: "web", rate: constant(0))]"#;
    let objects = vec![deployment("web", &json!({})), service("web", "web", 80)];
    let text = Scenario::new("counts", objects, fields).text(&["run"]);
    assert!(text.contains("0/2 expectations held, 1 did not, 1 is inconclusive"), "{text}");
}

fn with_labels(scenario: Scenario, times: std::ops::Range<u64>) -> Scenario {
    let label = |number: u64| kubectl(&format!("label deployment web step{number}=x"));
    times.fold(scenario, |scenario, at| scenario.step(at, &label(at)))
}

#[test]
fn search_beyond_the_limit_claims_no_cause() {
    let long = Scenario { fields: r#"until: "8h""#.to_owned(), ..web("limit") };
    let text = with_labels(long, 41..60).step(40, &kubectl(TOO_LARGE)).text(&["run"]);
    assert!(text.contains("cause: not determined") && !text.contains("cause: at"), "{text}");
}

#[test]
fn search_among_many_steps_names_only_a_confirmed_cause_and_says_that_it_stopped_early() {
    let harmless = with_labels(web("many"), 20..80);
    for at in crate::size::sample([10, 47, 90], 1) {
        let text = harmless.clone().step(at, &kubectl(TOO_LARGE)).text(&["run"]);
        assert!(text.contains(&format!("cause: at {at} s: kubectl set resources")), "{text}");
        assert!(text.contains("The search stopped early"), "{text}");
    }
    let twice = harmless.step(30, &kubectl(TOO_LARGE)).step(60, &kubectl(TOO_LARGE));
    let cause = twice.json(&["run"])["causes"][0].take();
    assert!(cause["status"] == "over-limit" && cause["stopped_early"] == true, "{cause}");
}

#[test]
fn stopped_component_is_a_cause_beside_the_step_that_needs_it() {
    for (question, cause) in [
        ("harmless-alone --at 741s customers", "cause: at 480 s"),
        ("operator --at 220s prometheus/ana", "cause: at 180 s"),
    ] {
        let args: Vec<&str> =
            ["explain", "--lang", "en"].into_iter().chain(question.split(' ')).collect();
        let answer = crate::stdout_text(&crate::prova(&args, &crate::folder("replayed-stopped")));
        assert!(answer.contains(cause), "{answer}");
    }
}

#[test]
fn passing_run_names_no_cause_but_explain_does_for_its_lost_requests() {
    let fields = r#"until: "4m", traffic: [(name: "users", service: "web", rate: constant(5), start: "30s")],
        expect: [eventually(that: ready("deployment/web", 2))]"#;
    let objects = vec![deployment("web", &json!({})), service("web", "web", 80)];
    let scenario = Scenario::new("losses", objects, fields)
        .step(40, &kubectl("label service web team=shop"))
        .step(60, r#"scale("deployment/web", 0)"#)
        .step(90, r#"scale("deployment/web", 2)"#);
    assert!(!scenario.text(&["run"]).contains("cause:"));
    assert_eq!(scenario.blamed(&["explain", "users"]), [60]);
}

#[test]
fn two_outages_have_no_single_cause_and_each_gets_its_measured_share() {
    let fields = r#"until: "3m", traffic: [(name: "users", service: "web", rate: constant(5), start: "30s")],
        expect: [requests(lost_at_most: 0)]"#;
    let objects = vec![deployment("web", &json!({})), service("web", "web", 80)];
    let outage = |scenario: Scenario, at: u64| {
        scenario
            .step(at, r#"scale("deployment/web", 0)"#)
            .step(at + 20, r#"scale("deployment/web", 2)"#)
    };
    let scenario = [50, 110].into_iter().fold(Scenario::new("shares", objects, fields), outage);
    let lost = |scenario: &Scenario| scenario.json(&["run"])["requests"]["lost"].take();
    let (before, after) =
        (lost(&scenario), lost(&scenario.without_step(&json!(50_000_000_000_u64))));
    let text = scenario.text(&["run"]);
    assert!(text.contains("cause: no single step decides"), "{text}");
    assert!(text.contains(&format!("{after} requests are lost instead of {before}")), "{text}");
}

#[test]
fn outage_of_the_control_plane_does_not_hide_the_cause_of_a_dead_node() {
    let scenario = web("outage").step(30, "crash(apiserver(1))").step(40, r#"crash(node("n1"))"#);
    assert_eq!(scenario.blamed(&["explain", "node/n1", "--at", "150s"]), [40]);
}

#[test]
fn step_that_creates_a_faulty_route_causes_its_losses() {
    let text = r#"(title: "t", until: "2m", apply: ["app.yaml"], expect: [requests(lost_at_most: 0)],
        traffic: [(name: "users", service: "traefik/traefik", url: "http://shop.example/", rate: constant(5), start: "70s")],
        steps: [(at: "60s", do: kubectl("create ingress web --class=traefik --rule=shop.example/*=web:PORT"))])"#;
    let controller = include_str!("../../../scenarios/manifests/traefik.yaml");
    for (ports, is_blamed) in [((80, "81"), true), ((81, "80"), false)] {
        let objects = [deployment("web", &json!({})), service("web", "web", ports.0)];
        let dir = crate::dir_with_file("replayed-route", "s.ron", &text.replace("PORT", ports.1));
        let manifests = format!("{controller}\n---\n{}\n---\n{}\n", objects[0], objects[1]);
        std::fs::write(dir.join("app.yaml"), manifests).unwrap();
        let answer = crate::stdout_text(&crate::prova(&["explain", "s.ron", "--lang", "en"], &dir));
        assert!(!answer.contains("Why?"), "{answer}");
        assert!(answer.contains("cause: "), "{answer}");
        assert_eq!(answer.contains("cause: at 60 s"), is_blamed, "{answer}");
    }
}

#[test]
fn repair_of_an_earlier_outage_is_no_cause_of_a_later_one() {
    let scenario = web("repaired-outage")
        .step(20, r#"scale("deployment/web", 0)"#)
        .step(30, r#"scale("deployment/web", 3)"#)
        .step(60, r#"crash(node("n1"), for: "20s")"#);
    assert_eq!(scenario.blamed(&["explain", "deployment/web"]), [60]);
}

#[test]
fn step_that_loses_only_a_few_requests_is_blamed_if_it_is_on_their_path() {
    let fields = r#"until: "1m", expect: [requests(lost_at_most: 0)],
        traffic: [(name: "users", service: "web", rate: constant(2), start: "20s")]"#;
    let objects = vec![deployment("web", &json!({})), service("web", "web", 80)];
    let scenario = Scenario::new("few", objects, fields);
    for step in [r#"container_crash("deployment/web")"#, r#"crash(node("n2"), for: "3s")"#] {
        let scenario = scenario.clone().step(30, step);
        let lost = scenario.json(&["run"])["requests"]["lost"].as_u64().unwrap();
        assert!((1..10).contains(&lost), "{step}: {lost} lost");
        assert_eq!(scenario.blamed(&["run"]), [30], "{step}");
    }
}

#[test]
fn series_of_rescales_ends_where_its_cause_changes() {
    let fields = r#"until: "8m", cluster: (images: {"nginx": (request_cpu: "10ms")}),
        traffic: [(name: "users", service: "web", rate: constant(26), start: "1m", even: true)]"#;
    let web = deployment("web", &json!({"resources": {"requests": {"cpu": "200m"}}}));
    let scenario = Scenario::new("two-rescales", vec![web, service("web", "web", 80)], fields)
        .step(10, &kubectl("autoscale deployment web --min=2 --max=20 --cpu-percent=50"))
        .step(240, &kubectl("set resources deployment web --requests=cpu=50m"));
    let text = scenario.text(&["explain", "deployment/web"]);
    let series: Vec<&str> = text.split("scaled deployment/web from ").skip(1).collect();
    let [by_load, by_edit] = series[..] else { panic!("{text}") };
    assert!(by_load.starts_with("2 to 3 pods") && by_load.contains("the load rose"), "{text}");
    assert!(by_edit.starts_with("3 to ") && by_edit.contains("from 200m to 50m"), "{text}");
}
