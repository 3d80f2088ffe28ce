//! Tests that each delay in an explanation is attributed to the right setting or field: changing that value
//! must change the delay.

use prova_kernel::Span;
use prova_narration::explanation::{Wait, WaitKind, waits_before};
use prova_ui_texts::Lang;

use super::{built_in, deployment, explain_named, run_until, scenario_of};
use crate::side_by_side::parallel_map;

const PREFERS_N1: &str = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: \
    [{weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1]}]}}]}}";

/// A test case: a scenario and a subject whose explanation contains a finished wait of the given kind.
struct Case {
    kind: WaitKind,
    scenario: String,
    /// The subject to explain. If empty, the first wait of this kind in the run is used.
    subject: &'static str,
    secs: u64,
    /// If a field controls the wait: the scenario text that sets the field, and a replacement with a larger
    /// value.
    edit: Option<(&'static str, &'static str)>,
}

impl Case {
    fn new(kind: WaitKind, scenario: String, subject: &'static str, secs: u64) -> Case {
        Case { kind, scenario, subject, secs, edit: None }
    }

    fn edit(self, old: &'static str, new: &'static str) -> Case {
        Case { edit: Some((old, new)), ..self }
    }

    /// Runs the scenario. Returns the wait from the explanation and its duration, which is the time between
    /// two recorded events of the run.
    fn measure(&self, scenario: &str, settings: &[String]) -> (Wait, Span) {
        let run = run_until(scenario, settings, self.secs);
        let waits: Vec<Wait> = if self.subject.is_empty() {
            let facts = run.seen().expect("an observed run").facts.iter();
            facts.flat_map(|(id, _)| waits_before(&run, id, Lang::En)).collect()
        } else {
            let chain = explain_named(&run, self.subject, Lang::En).chain;
            chain.into_iter().flat_map(|link| link.waits).collect()
        };
        let wait = waits.iter().find(|wait| wait.kind == self.kind && !wait.is_open);
        let wait = wait.unwrap_or_else(|| panic!("no {:?} in {waits:?}", self.kind));
        (wait.clone(), wait.until.expect("the end of a finished wait").since(wait.since))
    }

    fn check(&self) {
        let (wait, before) = self.measure(&self.scenario, &[]);
        let (changed, after) = if let Some((old, new)) = self.edit {
            let field = wait.field.rsplit('.').next().unwrap_or_default();
            assert!(
                !field.is_empty() && old.starts_with(field) && self.scenario.contains(old),
                "{wait:?}"
            );
            self.measure(&self.scenario.replace(old, new), &[])
        } else {
            self.measure(&self.scenario, &[wait.assignment().expect("a setting to change")])
        };
        let flag = wait.setting.as_deref().unwrap_or(wait.field).rsplit('.').next();
        assert!(wait.reason.contains(flag.unwrap_or_default()), "{wait:?}");
        assert_ne!(wait.value, changed.value, "{:?}", self.kind);
        let (shorter, longer) = (before.min(after), before.max(after));
        // Require a smaller change for a Lease. Its duration must exceed the renew deadline, so the suggested
        // value is only a fifth shorter.
        let min_change = if self.kind == WaitKind::Lease { shorter / 8 } else { shorter / 4 };
        assert!(longer > shorter + min_change, "{:?}: {before} and {after}", self.kind);
    }
}

fn web(container: &str, pod: &str, steps: &str) -> String {
    scenario_of(&[&deployment(&format!("image: nginx, {container}"), pod)], steps)
}

fn setting_cases() -> Vec<Case> {
    let crashing = web(
        "command: [sh, -c, 'test -f /d/b && exec sleep 9999; test -f /d/a && touch /d/b; touch /d/a; exit 1'], volumeMounts: [{name: d, mountPath: /d}]",
        "volumes: [{name: d, emptyDir: {}}]",
        "",
    );
    let two_failures = r#"(title: "t", until: "5m", cluster: (nodes: [(name: "n", count: 5)]),
        steps: [(at: "60s", do: crash(node("n1"))), (at: "60s", do: crash(node("n2")))])"#;
    vec![
        Case::new(WaitKind::NodeGracePeriod, built_in("node-failure"), "node/n2", 200),
        Case::new(WaitKind::NodeEvictionRate, two_failures.to_owned(), "", 200),
        Case::new(WaitKind::Toleration, built_in("node-failure"), "pod/database", 440),
        Case::new(WaitKind::ImagePull, built_in("node-failure"), "pod/database", 55),
        Case::new(WaitKind::ElectionTimeout, built_in("leader-election"), "etcd", 65),
        Case::new(WaitKind::Lease, built_in("leader-election"), "scheduler", 138),
        Case::new(WaitKind::RestartBackOff, crashing, "", 90),
        Case::new(WaitKind::StabilizationWindow, built_in("scale-up"), "deployment/frontend", 1500),
        Case::new(WaitKind::LoadBalancer, built_in("service-types"), "service/bulut", 45),
    ]
}

fn field_cases() -> Vec<Case> {
    let hang = r#"(at: "60s", do: hang("deployment/web"))"#;
    let tainted = r#"(at: "60s", do: kubectl("taint node n1 a=b:NoExecute"))"#;
    let toleration = "{key: a, operator: Exists, tolerationSeconds: 20, effect: NoExecute}";
    let tolerating = &format!("tolerations: [{toleration}], {PREFERS_N1}");
    let bare_pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {terminationGracePeriodSeconds: 10, \
        containers: [{name: web, image: nginx, lifecycle: {preStop: {exec: {command: [sleep, '999']}}}}]}}";
    let cron_job = "{apiVersion: batch/v1, kind: CronJob, metadata: {name: tick}, spec: {schedule: '*/2 * * * *', \
        jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox, \
        command: [sleep, '999']}]}}}}}}";
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: once}, spec: {ttlSecondsAfterFinished: 30, \
        template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: ['true']}]}}}}";
    let deleted = scenario_of(&[bare_pod], r#"(at: "60s", do: kubectl("delete pod web"))"#);
    let delayed = web("readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 20}", "", "");
    let probed = web("livenessProbe: {httpGet: {port: 80}, failureThreshold: 2}", "", hang);
    vec![
        Case::new(WaitKind::Toleration, web("", tolerating, tainted), "", 200)
            .edit("tolerationSeconds: 20", "tolerationSeconds: 60"),
        Case::new(WaitKind::FirstProbe, delayed, "pod/web", 120)
            .edit("initialDelaySeconds: 20", "initialDelaySeconds: 60"),
        Case::new(WaitKind::ProbeThreshold, probed, "pod/web", 240)
            .edit("failureThreshold: 2", "failureThreshold: 6"),
        Case::new(WaitKind::TerminationGracePeriod, deleted, "pod/web", 200)
            .edit("terminationGracePeriodSeconds: 10", "terminationGracePeriodSeconds: 40"),
        Case::new(WaitKind::Schedule, scenario_of(&[cron_job], ""), "job/tick", 400)
            .edit("schedule: '*/2", "schedule: '*/5"),
        Case::new(WaitKind::TimeToLive, scenario_of(&[job], ""), "job/once", 200)
            .edit("ttlSecondsAfterFinished: 30", "ttlSecondsAfterFinished: 90"),
        Case::new(WaitKind::Boot, built_in("cluster-autoscaler"), "node/yedek1", 600)
            .edit(r#"boot: "90s""#, r#"boot: "150s""#),
    ]
}

#[test]
fn a_wait_changes_with_the_setting_that_it_names() {
    parallel_map(&setting_cases(), Case::check);
}

#[test]
fn a_wait_changes_with_the_field_that_it_names() {
    parallel_map(&field_cases(), Case::check);
}

/// The pull keeps failing while the image is missing, so a shorter back-off results in more frequent attempts
/// rather than in an earlier start.
#[test]
fn failed_pulls_are_more_frequent_with_the_suggested_back_off() {
    let scenario = scenario_of(
        &[&deployment("image: 'ngnix:1.27'", "")],
        r#"(at: "1s", do: image_pull_failure("ngnix:1.27"))"#,
    );
    let attempt = |settings: &[String]| {
        let explanation = explain_named(&run_until(&scenario, settings, 30), "pod/web", Lang::En);
        let wait = explanation.waits().into_iter().find(|wait| wait.kind == WaitKind::ImageBackOff);
        wait.unwrap_or_else(|| panic!("{explanation:#?}")).clone()
    };
    let first = attempt(&[]);
    assert_ne!(attempt(&[first.assignment().expect("a setting")]).since, first.since);
}

/// An unfinished wait predicts its deadline. The rest of the run must confirm that prediction.
#[test]
fn an_open_wait_ends_at_its_deadline() {
    let cases = [
        (WaitKind::StabilizationWindow, "scale-to-zero", "hpa/isci", 150),
        (WaitKind::PressureTransition, "full-disk", "node/n1", 400),
        (WaitKind::Toleration, "node-failure", "node/n2", 200),
        (WaitKind::JobBackOff, "job", "job/gonder", 35),
    ];
    parallel_map(&cases, |(kind, name, subject, secs)| {
        // Extend the run, because `full-disk` ends before its wait does.
        let scenario = built_in(name).replace(r#"until: "8m""#, r#"until: "12m""#);
        let open_wait = |settings: &[String], secs: u64| {
            let explanation =
                explain_named(&run_until(&scenario, settings, secs), subject, Lang::En);
            let wait =
                explanation.waits().into_iter().find(|wait| wait.kind == *kind && wait.is_open);
            wait.cloned()
        };
        let wait = open_wait(&[], *secs).expect(name);
        let due = wait.until.expect("a deadline").as_secs();
        let is_open = |settings: &[String], secs| {
            open_wait(settings, secs).is_some_and(|later| later.since == wait.since)
        };
        assert!(is_open(&[], due - 1) && !is_open(&[], due + 11), "{name}");
        assert!(
            wait.assignment().is_none_or(|assignment| !is_open(&[assignment], due - 1)),
            "{name}"
        );
    });
}

/// These durations are hard-coded in Kubernetes, so the test compares them directly instead of changing a
/// setting.
#[test]
fn fixed_waits_have_the_length_that_they_state() {
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: web}, spec: {template: {spec: {restartPolicy: \
        Never, containers: [{name: c, image: busybox, command: [sh, -c, 'exit 1']}]}}}}";
    let retry = Case::new(WaitKind::JobBackOff, scenario_of(&[job], ""), "", 25);
    let detach = Case::new(WaitKind::Detach, built_in("persistent-volume"), "pod/db-0", 700);
    for (case, secs) in [(retry, 10), (detach, 360)] {
        let (wait, length) = case.measure(&case.scenario, &[]);
        assert!(length.as_secs().abs_diff(secs) <= 5, "{wait:?}");
        assert!(
            wait.reason.contains(&format!("{secs} s")) && wait.assignment().is_none(),
            "{wait:?}"
        );
    }
}
