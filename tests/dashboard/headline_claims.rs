//! Intervenes in the three main scenarios, and holds the headlines of the map and the chart against the
//! simulated world. No predicate reads the diagnosis. It also presses `w`, and checks where each chain leads.

mod chains;
mod chart;
mod map;
mod world;

use std::collections::{BTreeMap, BTreeSet};

use prova_dashboard::picture::Picture;
use prova_kernel::{SimTime, Span};
use regex_lite::{Captures, Regex};

use crate::interventions::Intervened;
use crate::size;
use crate::stage::keys;
use world::World;

/// A pattern for a sentence, and the predicate that must hold wherever a screen shows it.
type Claim = (&'static str, fn(&World<'_>, &Captures<'_>) -> bool);

/// A sentence may be out of date for less than this long.
const LAG: Span = Span::secs(5);
/// The seconds after the last intervention at which the screen is read.
const DELAYS: [u64; 7] = [1, 4, 12, 25, 55, 100, 320];

/// A scenario, its interventions with their seconds, and the seconds at which the screen is read.
type Script = (&'static str, &'static [(u64, &'static str)], &'static [u64]);

/// Situations that a small sample of seeds would miss. Together they show every claim.
#[rustfmt::skip]
const SCRIPTS: [Script; 23] = [
    ("node-failure", &[], &[55, 65, 200, 410, 450]),
    ("node-failure", &[(120, "kubectl rollout restart deployment database")], &[450]),
    ("node-failure", &[(120, "do pause(node(\"n1\"))")], &[127, 200]),
    ("node-failure", &[(120, "do hang(of: \"deployment/frontend\", for: \"60s\")")], &[123]),
    ("node-failure", &[(120, "do hang(of: \"deployment/backend\", for: \"60s\")")], &[122]),
    ("node-failure", &[(124, "do recover(runtime(\"n2\"))")], &[125]),
    ("scale-up", &[(60, "kubectl scale deployment frontend --replicas=20")], &[64, 68, 72, 76]),
    ("scale-up", &[(20, "do crash(kubelet(\"n2\"))"), (85, "do crash(node(\"n2\"))")], &[30, 95]),
    ("leader-election", &[(40, "do crash(apiserver(1))")], &[50, 61, 90]),
    ("leader-election", &[(80, "do partition([etcd(1)], [etcd(2)])")], &[90]),
    ("leader-election", &[(80, "do crash(etcd(1))")], &[90]),
    ("leader-election", &[(30, "kubectl rollout restart deployment frontend")], &[32, 35, 38]),
    ("leader-election", &[(30, "kubectl exec deploy/backend -- kill 1")], &[30, 31]),
    ("leader-election", &[(30, "kubectl scale deployment frontend --replicas=2")], &[30]),
    ("leader-election", &[(30, "kubectl set resources deployment backend --requests=memory=64Gi --limits=memory=64Gi")], &[40]),
    ("leader-election", &[(46, "do hang(of: \"deployment/database\", for: \"4s\")")], &[55]),
    ("scale-up", &[(20, "do drain(\"n4\")"), (60, "kubectl run solo --image=nginx:1.27 --overrides='{\"spec\":{\"nodeName\":\"n4\"}}'"), (80, "do crash(node(\"n4\"))")], &[140]),
    ("scale-up", &[(60, "kubectl cordon n1 n2"), (61, "kubectl scale deployment database --replicas=20")], &[80]),
    ("scale-up", &[(59, "kubectl delete hpa frontend"), (60, "do crash(node(\"n1\"))"), (130, "do recover(node(\"n1\"))")], &[70, 150]),
    ("scale-up", &[(60, "do partition(a: [node(\"n2\")], b: [control_plane(1), outside])"), (61, "kubectl delete pod --field-selector spec.nodeName=n2 --wait=false")], &[63]),
    ("scale-up", &[(50, "kubectl patch hpa frontend -p '{\"spec\":{\"maxReplicas\":4}}'"), (51, "do load_change(\"müşteriler\", constant(60))"), (140, "do load_change(\"müşteriler\", constant(1))")], &[60, 80, 100, 170]),
    ("scale-up", &[(50, "do load_change(\"müşteriler\", constant(60))")], &[66, 170]),
    ("scale-up", &[(50, "kubectl delete hpa frontend"), (51, "do load_change(\"müşteriler\", constant(200))")], &[70]),
];

struct Checker {
    claims: Vec<(&'static str, Regex, Claim)>,
    shown: BTreeSet<&'static str>,
    failures: Vec<String>,
}

impl Checker {
    fn new() -> Checker {
        let views = [("1", map::CLAIMS), ("9", chart::CLAIMS)].into_iter();
        let claims = views.flat_map(|(key, claims)| {
            claims.iter().map(move |claim| (key, Regex::new(claim.0).expect(claim.0), *claim))
        });
        Checker { claims: claims.collect(), shown: BTreeSet::new(), failures: Vec::new() }
    }

    /// The claims that are false at the cursor, each with the text that makes it.
    fn false_claims(&mut self, intervened: &mut Intervened) -> BTreeMap<String, String> {
        let mut found = BTreeMap::new();
        for view in ["9", "1"] {
            let text = headline(intervened, view);
            let world = World { run: intervened.run(), text: &text };
            for (_, regex, (pattern, holds)) in self.claims.iter().filter(|claim| claim.0 == view) {
                let Some(captures) = regex.captures(&text) else { continue };
                self.shown.insert(pattern);
                if !holds(&world, &captures) {
                    found.insert((*pattern).to_owned(), text.clone());
                }
            }
            if world.lost_within(Span::secs(1))
                && !text.contains("being lost")
                && !text.contains("fail")
            {
                found.insert(format!("view {view} is silent about lost requests"), text.clone());
            }
        }
        found
    }

    /// Records the claims that are false at `at`, and still shown and false after the lag.
    fn check(&mut self, intervened: &mut Intervened, at: SimTime) {
        // At its end, a run's headline is its verdict.
        if at + LAG >= intervened.run().plan().until {
            return;
        }
        intervened.go_to(at);
        let suspects = self.false_claims(intervened);
        if suspects.is_empty() {
            return;
        }
        intervened.go_to(at + LAG);
        let later = self.false_claims(intervened);
        for (claim, text) in suspects.into_iter().filter(|(claim, _)| later.contains_key(claim)) {
            self.failures.push(format!("{}\n  at {at}: {text}\n  {claim}", intervened.description));
        }
    }
}

/// The headline of the view that `key` opens and, in the chart, the autoscaler's decision.
fn headline(intervened: &mut Intervened, key: &str) -> String {
    keys(&mut intervened.app, key);
    let screen = intervened.app.screen();
    let picture = screen.panels[0].page.picture().expect("a picture");
    let formula = if let Picture::Chart(chart) = picture { chart.formula.as_ref() } else { None };
    let decision = formula.map_or("", |formula| formula.outcome.as_str());
    format!("{} {} {decision}", picture.head().says, picture.head().more)
}

#[test]
fn headlines_hold_after_random_interventions() {
    let (mut checker, mut scenarios) = (Checker::new(), BTreeSet::new());
    let (mut chains, mut repairs) = (chains::ChainChecker::default(), 0);
    for case in 0..size::cases(6, 300) {
        let mut intervened = Intervened::generate(case);
        scenarios.insert(intervened.scenario);
        let end = intervened.run().plan().until;
        // Every second case of each scenario goes on with a repair.
        let repair_at = intervened.run().now() + Span::secs(8 + case % 50);
        if case % 2 == 1 && repair_at < end {
            intervened.go_to(repair_at);
            repairs += usize::from(intervened.repair(case));
        }
        let start = intervened.run().now();
        for (index, delay) in (0..).zip(DELAYS) {
            let at = start + Span::secs(delay);
            if at < end {
                intervened.go_to(at);
                // Replays are slow, so each case waits for them only once.
                chains.check(&mut intervened, index == case % 4);
            }
            checker.check(&mut intervened, at);
        }
    }
    assert!(repairs > 0 && chains.checked_cards > 0, "{repairs} repairs, {chains:?}");
    assert!(chains.failures.is_empty(), "{}", chains.failures.join("\n"));
    assert!(scenarios.len() == 3 && checker.shown.len() > 10, "{:?}", checker.shown);
    assert!(checker.failures.is_empty(), "{}", checker.failures.join("\n"));
}

#[test]
fn every_claim_is_shown_and_holds_after_a_scripted_intervention() {
    let mut checker = Checker::new();
    for (scenario, lines, samples) in SCRIPTS {
        let mut intervened = Intervened::open(scenario);
        for (second, line) in lines {
            intervened.go_to(SimTime::from_secs(*second));
            intervened.enter(line);
        }
        for second in samples {
            checker.check(&mut intervened, SimTime::from_secs(*second) + Span::millis(300));
        }
    }
    assert!(checker.failures.is_empty(), "{}", checker.failures.join("\n"));
    let patterns = checker.claims.iter().map(|(_, _, (pattern, _))| pattern);
    let unseen: Vec<_> = patterns.filter(|pattern| !checker.shown.contains(*pattern)).collect();
    assert!(unseen.is_empty(), "no screen shows {unseen:#?}");
}

#[test]
fn chain_of_a_problem_never_leads_to_the_repair_that_it_waits_for() {
    let scripts: [Script; 3] = [
        ("node-failure", &[(200, "do recover(node(\"n2\"))")], &[201, 204, 212]),
        (
            "node-failure",
            &[(430, "do recover(node(\"n2\"))"), (450, "do restart(\"deployment/database\")")],
            &[500],
        ),
        (
            "scale-up",
            &[(60, "do crash(controller_manager(1))"), (120, "do recover(controller_manager(1))")],
            &[125],
        ),
    ];
    let mut chains = chains::ChainChecker::default();
    for (scenario, lines, samples) in scripts {
        let mut intervened = crate::map_log::play(scenario, lines, samples[0]);
        for second in samples {
            intervened.go_to(SimTime::from_secs(*second));
            chains.check(&mut intervened, false);
        }
    }
    assert!(chains.checked_cards > 0, "{chains:?}");
    assert!(chains.failures.is_empty(), "{}", chains.failures.join("\n"));
}
