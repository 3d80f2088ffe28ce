//! Background jobs and Ctrl-C in the shell of the prompt, which `prova shell` and the dashboard share.

use std::sync::Arc;

use prova_kernel::{SimTime, Span};
use prova_prompt_shell::{Status, Workstation};
use prova_runner::{RunOptions, Timeline};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};
use prova_ui_texts::Lang;

const SCENARIO: &str = r#"(title: "jobs", until: "5m", cluster: (nodes: [(name: "n", count: 1)], etcd: 3), steps: [])"#;
const SETUP: &str = "kubectl run web --image=nginx; kubectl run box --image=busybox -- sleep 999
kubectl create service nodeport web --tcp=80 --node-port=30080; kubectl label pod web app=web
etcdctl put colour red; sleep 30";
const LOSE_QUORUM: &str = ":do crash(etcd(2))\n:do crash(etcd(3))\nsleep 5";
const LISTENERS: &str =
    "kubectl proxy > /dev/null &\nkubectl port-forward web 8080:80 > /dev/null &";

/// The commands that wait for the cluster or for the clock.
const WAITING_COMMANDS: [&str; 28] = [
    "curl -s n1:30080",
    "curl -s -m 1 n1:30999",
    "curl -s localhost:8080",
    "curl -s localhost:8001/version",
    "curl -s -X DELETE localhost:8001/api/v1/namespaces/default/pods/box",
    "curl -sk https://127.0.0.1:6443/version",
    "wget -qO- n1:30080",
    "nc -z n1 30080",
    "kubectl get pods",
    "kubectl get pods -w",
    "kubectl logs -f web",
    "kubectl create configmap c$RANDOM",
    "kubectl delete pod box",
    "kubectl wait --for=delete pod/box",
    "kubectl drain n1 --force --ignore-daemonsets",
    "kubectl exec box -- true",
    "kubectl exec box -- sleep 5",
    "kubectl exec box -- touch /tmp/a",
    "etcdctl put colour blue",
    "etcdctl get colour",
    "etcdctl del a z",
    "etcdctl watch colour",
    "etcdctl endpoint health --cluster",
    "etcdctl defrag",
    "etcdctl snapshot save /tmp/a.db",
    ":do \"crash(etcd(3))\"",
    "rewind 1s",
    "sleep 1",
];

/// The most polls that may pass at one virtual time before the shell blocks.
const MAX_BUSY_POLLS: usize = 30;
/// The most times that a foreground command may ask for the clock.
const MAX_CLOCK_STEPS: usize = 2_000;
/// The journal gives each request a nanosecond of its own, which does not count as moving the clock.
const JOURNAL_ALLOWANCE: Span = Span::nanos(10_000);

struct Prompt {
    shell: Workstation,
    timeline: Timeline,
}

impl Prompt {
    fn new(timeline: &Timeline) -> Prompt {
        let mut shell = Workstation::new(Lang::En, None, true);
        shell.earliest_time = Some(SimTime::ZERO);
        Prompt { shell, timeline: timeline.clone() }
    }

    fn with_healthy_cluster() -> Prompt {
        let sources = InMemorySources::new().with("s.ron", SCENARIO);
        let loaded = load(&["s.ron"], &Overrides::default(), &sources);
        let plan = loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
        let mut timeline = Timeline::new(Arc::new(plan), RunOptions::default()).expect("a cluster");
        timeline.seek(SimTime::from_secs(20));
        let mut prompt = Prompt::new(&timeline);
        prompt.run(SETUP);
        prompt
    }

    fn now(&self) -> SimTime {
        self.timeline.run().now()
    }

    /// Polls until the shell blocks. Returns `Busy` if it does not.
    fn settle(&mut self) -> Status {
        for _ in 0..MAX_BUSY_POLLS {
            let status = self.shell.poll(&mut self.timeline);
            if status == Status::NeedsHost {
                self.shell.take_effect();
                self.shell.provide(Ok(Vec::new()));
            } else if status != Status::Busy {
                return status;
            }
        }
        Status::Busy
    }

    /// Runs each line to its end, with a clock that moves when the shell asks for it. Returns the output.
    fn run(&mut self, lines: &str) -> String {
        for line in lines.lines() {
            self.shell.enter_line(line);
            let has_ended = (0..MAX_CLOCK_STEPS).any(|_| {
                let status = self.settle();
                assert_ne!(status, Status::Busy, "{line}");
                if let Status::Sleeping(until) | Status::Waiting(until) = status {
                    self.timeline.seek(until);
                }
                status == Status::Ready
            });
            assert!(has_ended, "{line}");
        }
        self.shell.take_output().iter().map(|output| output.text()).collect()
    }

    /// Enters a line while the clock is paused. Returns what went wrong, if the prompt is not back at once.
    fn start_job(&mut self, line: &str) -> Option<String> {
        let before = self.now();
        self.shell.enter_line(line);
        let status = self.settle();
        let moved = self.now().since(before).max(before.since(self.now()));
        (status != Status::Ready || moved > JOURNAL_ALLOWANCE)
            .then(|| format!("{line}: {status:?}, and the clock moved by {moved}"))
    }
}

#[test]
fn background_job_returns_the_prompt_and_leaves_the_clock_alone() {
    let mut base = Prompt::with_healthy_cluster();
    let mut failures = Vec::new();
    for (state, fault) in [("healthy", ""), ("no quorum", LOSE_QUORUM)] {
        base.run(fault);
        for command in WAITING_COMMANDS {
            for line in [format!("{command} &"), format!("while true; do {command}; done &")] {
                let mut prompt = Prompt::new(&base.timeline);
                prompt.run(LISTENERS);
                let failure = prompt.start_job(&line).or_else(|| {
                    // The job's later requests must not move the clock either.
                    prompt.timeline.seek(prompt.now() + Span::secs(8));
                    prompt.start_job(&format!("# after {line}"))
                });
                failures.extend(failure.map(|failure| format!("{state}: {failure}")));
            }
        }
    }
    assert!(failures.is_empty(), "{} lines:\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn every_descendant_of_a_background_job_is_in_the_background() {
    let base = Prompt::with_healthy_cluster();
    for line in [
        "watch curl -s n1:30080 &",
        "watch 'watch etcdctl put a b' &",
        "(curl -s n1:30080 &)",
        "sh -c '(trap exit INT; curl -s n1:30080) &'",
        "echo $(kubectl create configmap a) | cat &",
        "seq 3 | xargs -P 3 -I N timeout 5 etcdctl put N x &",
    ] {
        let mut prompt = Prompt::new(&base.timeline);
        assert_eq!(prompt.start_job(line), None);
        assert!(prompt.timeline.actions().len() > base.timeline.actions().len(), "{line}");
    }
}

#[test]
fn background_job_prints_during_wait_what_it_prints_in_the_foreground() {
    let mut base = Prompt::with_healthy_cluster();
    for fault in ["", LOSE_QUORUM] {
        base.run(fault);
        for command in [
            "curl -s -m 0.04 n1:30080",
            "curl -sS localhost:8080",
            "kubectl create configmap a",
            "kubectl exec box -- sh -c 'sleep 1; echo slept'",
            "etcdctl get colour",
            "etcdctl del a d",
            "etcdctl member list",
            "etcdctl endpoint health --cluster 2>&1 | cut -d: -f1-3",
            "etcdctl endpoint status --endpoints=etcd-2:2379,etcd-1:2379 | cut -d, -f1,2",
            "etcdctl snapshot save /tmp/a.db",
        ] {
            let [foreground, background] = ["", "& wait $!"].map(|ending| {
                let mut prompt = Prompt::new(&base.timeline);
                prompt.run(LISTENERS);
                prompt.run(&format!("{{ {command}; }} > /tmp/out 2>&1 {ending}"));
                prompt.run("echo $?; cat /tmp/out")
            });
            assert!(foreground.lines().count() > 1, "{command}: {foreground}");
            assert_eq!(background, foreground, "{command} after `{fault}`");
        }
    }
}

#[test]
fn request_loop_goes_on_during_sleep_until_it_is_killed() {
    let mut prompt = Prompt::with_healthy_cluster();
    let count = |prompt: &mut Prompt| -> usize {
        prompt.run("grep -c '<title>' /tmp/pages").trim().parse().expect("a number")
    };
    prompt.run("while true; do curl -s n1:30080; done > /tmp/pages &\nsleep 2");
    let served = count(&mut prompt);
    assert!(served >= 30, "{served}");

    prompt.run("kill %1; sleep 1");
    let at_kill = count(&mut prompt);
    prompt.run("sleep 2");
    assert_eq!(count(&mut prompt), at_kill);
    assert!(prompt.shell.is_idle());
}

#[test]
fn wait_for_an_endless_job_skips_two_minutes_and_then_waits_for_the_clock() {
    let mut prompt = Prompt::with_healthy_cluster();
    let start = prompt.now();
    prompt.shell.enter_line("while true; do curl -s n1:30080; done > /dev/null & wait");
    while let Status::Sleeping(until) = prompt.settle() {
        prompt.timeline.seek(until);
        assert!(prompt.now() < start + Span::secs(121));
    }
    assert!(matches!(prompt.shell.status(), Status::Waiting(_)));
    assert!(prompt.now() > start + Span::secs(119));
}

#[test]
fn background_loop_does_not_delay_the_commands_of_a_line() {
    let mut prompt = Prompt::with_healthy_cluster();
    prompt.run("while true; do kubectl config current-context; done > /dev/null &");
    assert_eq!(prompt.start_job("for n in $(seq 150); do kubectl config view; done"), None);
}

#[test]
fn going_back_in_the_dashboard_ends_a_request_loop() {
    let mut prompt = Prompt::with_healthy_cluster();
    let start = prompt.now();
    prompt.run("while true; do curl -s n1:30080; done &\nsleep 1");
    let actions = prompt.timeline.actions().len();

    prompt.timeline.seek(start);
    prompt.shell.on_rewind(false);
    prompt.settle();
    assert!(prompt.shell.is_idle());
    assert_eq!(prompt.timeline.actions().len(), actions);
}

#[test]
fn going_back_ends_the_wait_for_background_writes() {
    let mut prompt = Prompt::with_healthy_cluster();
    let (start, endless) = (prompt.now(), "while true; do curl -s n1:30080; done &");
    prompt.run(&format!("{endless}\nsleep 1"));
    prompt.shell.finish_background_writes();
    assert!(matches!(prompt.settle(), Status::Sleeping(_)));

    prompt.timeline.seek(start);
    prompt.shell.on_rewind(false);
    assert_eq!(prompt.start_job(endless), None);
}

#[test]
fn interrupt_ends_the_line_unless_a_pod_has_the_terminal() {
    let base = Prompt::with_healthy_cluster();
    for (command, goes_on) in [
        ("kubectl exec box -- sleep 60", false),
        ("kubectl exec -i box -- cat", false),
        ("kubectl exec -t box -- sleep 60", false),
        ("kubectl attach box", false),
        ("while true; do kubectl exec box -- sleep 60; done", false),
        ("kubectl get pods -w", false),
        ("etcdctl watch colour", false),
        ("kubectl exec -it box -- sleep 60", true),
    ] {
        let mut prompt = Prompt::new(&base.timeline);
        prompt.shell.enter_line(&format!("{command}; echo went on"));
        assert_ne!(prompt.settle(), Status::Ready, "{command}");

        prompt.shell.interrupt();
        prompt.settle();
        prompt.timeline.seek(prompt.now() + Span::secs(1));
        assert_eq!(prompt.settle(), Status::Ready, "{command}");
        assert_eq!(prompt.shell.last_exit_code(), Some(if goes_on { 0 } else { 130 }), "{command}");
        assert_eq!(prompt.run("").contains("went on"), goes_on, "{command}");
    }
}

#[test]
fn interrupt_closes_the_input_of_a_command_in_a_pod() {
    let mut prompt = Prompt::with_healthy_cluster();
    prompt.shell.enter_line("kubectl exec -i box -- sh -c 'cat; echo closed > /tmp/state'");
    assert_eq!(prompt.settle(), Status::Reading);
    prompt.shell.interrupt();
    prompt.settle();
    assert!(prompt.run("sleep 1; kubectl exec box -- cat /tmp/state").ends_with("closed\n"));
}
