//! Seeded interventions in the three main scenarios, for the tests that then read the screen.
//!
//! An intervention is a line for the command palette: an action that a menu offers, a kubectl command or a
//! setting.

use prova_api::Kind;
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::page_model::Target;
use prova_kernel::SimTime;
use prova_runner::Run;
use rand::{Rng as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::size;
use crate::stage::{English, keys, open, wait_for_seek};

struct Scenario {
    name: &'static str,
    /// The first and the last second at which the first intervention may come.
    window: (u64, u64),
    /// The lines that apply to this scenario in addition to [`COMMON_LINES`].
    lines: &'static [&'static str],
}

const SCENARIOS: [Scenario; 3] = [
    Scenario {
        name: "node-failure",
        window: (46, 460),
        lines: &[
            "kubectl delete node n2 --wait=false",
            "kubectl delete pod -l tier=database --force --grace-period=0",
            "kubectl taint node n3 reserved=true:NoExecute",
            "set default-unreachable-toleration-seconds=30",
            "set default-not-ready-toleration-seconds=30",
            "set node-monitor-grace-period=20s",
        ],
    },
    Scenario {
        name: "leader-election",
        window: (30, 130),
        lines: &[
            "kubectl delete lease kube-scheduler -n kube-system",
            "set election-timeout=5s",
            "set kube-scheduler.leader-elect-lease-duration=40s",
        ],
    },
    Scenario {
        name: "scale-up",
        window: (60, 560),
        lines: &[
            "kubectl delete hpa frontend",
            r#"kubectl patch hpa frontend -p '{"spec":{"maxReplicas":4}}'"#,
            r#"kubectl patch hpa frontend -p '{"spec":{"behavior":{"scaleUp":{"selectPolicy":"Disabled"}}}}'"#,
            "set horizontal-pod-autoscaler-sync-period=60s",
            "set horizontal-pod-autoscaler-downscale-stabilization=30s",
        ],
    },
];

const COMMON_LINES: [&str; 12] = [
    "kubectl scale deployment frontend --replicas=1",
    "kubectl scale deployment frontend --replicas=20",
    "kubectl scale deployment backend --replicas=0",
    "kubectl scale deployment database --replicas=20",
    "kubectl delete deployment database --wait=false",
    "kubectl delete service backend",
    "kubectl delete pod -l tier=frontend --wait=false",
    "kubectl delete clusterrolebinding system:kube-scheduler",
    "kubectl rollout restart deployment database",
    "kubectl set image deployment frontend *=shop/missing:v9",
    "kubectl cordon n1 n3",
    r#"kubectl patch service frontend -p '{"spec":{"selector":{"tier":"none"}}}'"#,
];

/// A dashboard in English whose cursor is at the last intervention.
pub(crate) struct Intervened {
    pub(crate) app: App,
    pub(crate) scenario: &'static str,
    /// The scenario and each line with its time, for failure messages.
    pub(crate) description: String,
}

impl Intervened {
    /// Opens the unchanged scenario.
    pub(crate) fn open(scenario: &'static str) -> Intervened {
        let app = open(scenario, DisplayOptions { size: (170, 50), ..English::options() });
        Intervened { app, scenario, description: scenario.to_owned() }
    }

    /// Makes one or two interventions. Consecutive cases take the scenarios in turn.
    pub(crate) fn generate(case: u64) -> Intervened {
        let mut rng = ChaCha8Rng::seed_from_u64(size::seed() * 1_000_000 + case);
        let scenario = &SCENARIOS[(case % 3) as usize];
        let mut intervened = Intervened::open(scenario.name);
        intervened.description += &format!(" (seed {}, case {case})", size::seed());
        let (first, last) = scenario.window;
        let mut second = first + rng.next_u64() % (last - first);
        for _ in 0..=rng.next_u32() % 2 {
            intervened.go_to(SimTime::from_secs(second));
            let line = match rng.next_u32() % 4 {
                0 => (*pick(&mut rng, scenario.lines)).to_owned(),
                1 => (*pick(&mut rng, &COMMON_LINES)).to_owned(),
                _ => offered_action(&intervened, &mut rng),
            };
            intervened.enter(&line);
            second += 1 + rng.next_u64() % 40;
        }
        intervened
    }

    /// Ends one of the faults or cordons that last at the cursor. Returns `false` if there is none.
    pub(crate) fn repair(&mut self, case: u64) -> bool {
        let mut rng = ChaCha8Rng::seed_from_u64(size::seed() * 1_000_000 + case);
        let mut repairs = offered_steps(self).concat();
        let can_heal = self.run().active_faults().can_be_healed();
        repairs.retain(|step| {
            ["recover(", "resume(", "uncordon("].iter().any(|verb| step.starts_with(verb))
                || can_heal && step.starts_with("heal(")
        });
        if repairs.is_empty() {
            return false;
        }
        self.enter(&format!("do {}", pick(&mut rng, &repairs)));
        true
    }

    /// The run at the cursor.
    pub(crate) fn run(&self) -> &Run {
        self.app.timeline().expect("an open scenario").1.run()
    }

    pub(crate) fn go_to(&mut self, at: SimTime) {
        self.app.seek(at, None);
        wait_for_seek(&mut self.app);
    }

    /// Types a line into the command palette. A kubectl command may fail, for example without an API server.
    pub(crate) fn enter(&mut self, line: &str) {
        self.description += &format!("; at {}: {line}", self.run().now());
        keys(&mut self.app, ":");
        self.app.paste(line);
        keys(&mut self.app, "enter");
        // The first Esc stops a command that is still waiting.
        while self.app.is_at_prompt() {
            keys(&mut self.app, "esc");
        }
        let screen = self.app.screen();
        let notice = screen.notice.map(|notice| notice.letters());
        assert!(screen.overlay.is_none(), "{} is refused: {notice:?}", self.description);
    }
}

fn pick<'a, T>(rng: &mut ChaCha8Rng, items: &'a [T]) -> &'a T {
    &items[rng.next_u32() as usize % items.len()]
}

/// An entry from the menu of a node, a Deployment, a pod or a process. Each of these groups is equally likely.
fn offered_action(intervened: &Intervened, rng: &mut ChaCha8Rng) -> String {
    let groups = offered_steps(intervened);
    let group = pick(rng, &groups);
    format!("do {}", pick(rng, group))
}

/// The steps in the menus of the nodes, the Deployments, the pods and the processes. Empty groups are left out.
fn offered_steps(intervened: &Intervened) -> Vec<Vec<String>> {
    let seen = intervened.run().seen().expect("an observation");
    let objects = |kind: Kind| -> Vec<Target> {
        let keys = seen.model.all(kind).map(|object| object.key());
        let keys = keys.filter(|key| key.namespace != "kube-system");
        keys.map(|key| Target::Object(kind, key)).collect()
    };
    let slots = seen.directory.machines().iter().flat_map(|machine| &machine.slots);
    let processes = slots.map(|slot| Target::Process(*slot)).collect();
    let steps = |targets: Vec<Target>| -> Vec<String> {
        let offers = targets.iter().flat_map(|target| intervened.app.offered_actions(target));
        offers.map(|(_, step, _)| step).collect()
    };
    let groups = [objects(Kind::Node), objects(Kind::Deployment), objects(Kind::Pod), processes];
    groups.into_iter().map(steps).filter(|steps| !steps.is_empty()).collect()
}
