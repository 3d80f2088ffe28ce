//! Invalid and unsupported settings are rejected with a specific reason.

use super::{format_setting_entries, load_plan_with_settings};
use crate::{folder, process_exit_code, prova, stderr_text, stdout_text};

/// The only diagnostic for these options. Asserts that a scenario file gives the same one.
fn single_diagnostic(options: &[&str], is_refused: bool) -> String {
    let (plan, found) = load_plan_with_settings("", options);
    assert_eq!(found, load_plan_with_settings(&format_setting_entries(options), &[]).1);
    assert_eq!((plan.is_none(), found.len()), (is_refused, 1), "{options:?}: {found:?}");
    found.concat()
}

fn assert_rejected(cases: &[(&str, &str)]) {
    for (options, expected) in cases {
        let found = single_diagnostic(&options.split(' ').collect::<Vec<_>>(), true);
        assert!(found.contains(expected), "{options}: {found}");
    }
}

#[test]
fn unsupported_upstream_setting_is_reported_as_not_simulated() {
    assert_rejected(&[
        ("audit-log-path=-", "P0457 `audit-log-path` is a real flag of kube-apiserver, but"),
        ("--auto-compaction-mode=periodic", "real flag of etcd,"),
        ("etcd.max-learners=2", "real flag of etcd,"),
        ("etcd.feature-gates=LeaseCheckpoint=true", "real flag of etcd,"),
        ("cluster-cidr=10.0.0.0/8", "real flag of kube-controller-manager, kube-proxy,"),
        ("imageGCHighThresholdPercent=80", "real configuration field of kubelet,"),
        ("cpuManagerPolicyOptions.full-pcpus-only=true", "real configuration field of kubelet,"),
        ("conntrack.maxPerCore=0", "real configuration field of kube-proxy,"),
        (
            "kubelet.anonymous-auth=false",
            "of kubelet, but Prova does not simulate it [\"kube-apiserver.",
        ),
        ("eviction-hard=imagefs.inodesFree<5%", "P0457 `evictionHard.imagefs.inodesFree`"),
        ("kube-reserved=pid=1000", "P0457 `kubeReserved.pid`"),
        ("SidecarContainers=false", "real feature gate of Kubernetes,"),
        (
            "feature-gates=HPAScaleToZero=true,NodeSwap=true",
            "P0457 `NodeSwap` is a real feature gate",
        ),
        ("kubelet.feature-gates=HPAScaleToZero=true", "[\"kube-apiserver.HPAScaleToZero\"]"),
        ("enable-admission-plugins=NodeRestriction,AlwaysPullImages", "P0457 `AlwaysPullImages`"),
        (
            "disable-admission-plugins=DefaultIngressClass",
            "real admission plugin of kube-apiserver",
        ),
    ]);
}

#[test]
fn a_typo_gets_a_suggestion() {
    assert_rejected(&[
        (
            "max-requests-inflght=1",
            "P0451 there is no setting called `max-requests-inflght` [\"max-requests-inflight\"",
        ),
        ("grace=20s", "\"node-monitor-grace-period\""),
        ("eviction-hrad=x", "[\"eviction-hard\""),
        ("evictionHard.memory.avialable=1Gi", "[\"evictionHard.memory.available\""),
        ("audit-log-pth=-", "P0451 there is no setting called `audit-log-pth` [\"audit-log-path\""),
        ("kubelet.election-timeout=1s", "[\"etcd.election-timeout\"]"),
        (
            "feature-gates=HPAScaleToZreo=true",
            "P0462 Prova knows no feature gate called `HPAScaleToZreo` [\"HPAScaleToZero\"",
        ),
        ("enable-admission-plugins=LimitRange", "[\"LimitRanger\""),
        ("eviction-hard=memory.available=1Gi", "P0461"),
        ("feature-gates=HPAScaleToZero", "P0461"),
        ("election-timeout=soon", "P0452 `election-timeout` expects milliseconds"),
        ("cloud-provider=aws", "P0452 `cloud-provider` expects `external`"),
    ]);
}

#[test]
fn unsupported_upstream_value_is_reported_as_not_simulated() {
    assert_rejected(&[
        ("eviction-hard=memory.available<5%", "P0458"),
        ("eviction-hard=pid.available<50", "P0458"),
        ("evictionHard.pid.available=1000", "P0458"),
        ("evictionHard.nodefs.available=1Gi", "P0458"),
        ("evictionHard.nodefs.available=7.5%", "P0458"),
        ("kube-scheduler.kube-api-qps=2.5", "P0458"),
        ("ipvs-scheduler=wlc", "P0458"),
        ("service-cluster-ip-range=10.96.0.0/12,fd00::/108", "P0458"),
    ]);
}

#[test]
fn values_that_fail_upstream_validation_are_rejected() {
    assert_rejected(&[
        ("election-timeout=60s", "P0460 `election-timeout` can be no more than 50s"),
        ("election-timeout=50001", "P0460"),
        ("crashLoopBackOff.maxContainerRestartPeriod=301s", "P0460"),
        ("percentageOfNodesToScore=101", "P0460"),
        ("max-endpoints-per-slice=1001", "P0460"),
        ("evictionHard.nodefs.available=120%", "P0460"),
        ("max-pods=3000000000", "P0460"),
        ("system-reserved=memory=-1Gi", "P0452"),
        (
            "kube-scheduler.leader-elect-lease-duration=10s",
            "P0459 a real kube-scheduler does not start",
        ),
        (
            "kube-controller-manager.leader-elect-retry-period=9s",
            "P0459 a real kube-controller-manager",
        ),
        ("podInitialBackoffSeconds=11", "P0459"),
        ("shutdownGracePeriod=10s shutdownGracePeriodCriticalPods=11s", "P0459"),
        ("shutdownGracePeriod=500ms", "P0459"),
        ("eviction-soft=memory.available<1Gi", "P0459"),
        ("enable-admission-plugins=Priority disable-admission-plugins=Priority", "P0459"),
        ("max-requests-inflight=0 max-mutating-requests-inflight=0", "P0459"),
        ("authorization-mode=RBAC,RBAC", "P0459"),
        ("authorization-mode=ABAC", "P0459"),
        ("oidc-issuer-url=https://a.example", "P0459"),
        ("oidc-issuer-url=http://a.example oidc-client-id=a", "P0459"),
    ]);
}

#[test]
fn ineffective_or_misleading_setting_produces_a_warning() {
    for (option, expected) in [
        (
            "ipvs-min-sync-period=5s",
            "P0463 `ipvs.minSyncPeriod` has no effect with `proxy-mode=iptables`",
        ),
        ("systemReserved.cpu=2", "P0464"),
        ("heartbeat-interval=500", "P0477"),
    ] {
        assert!(single_diagnostic(&[option], false).starts_with(expected), "{option}");
    }
    let (_, found) = load_plan_with_settings(r#""max-pods": 5, "maxPods": 6"#, &[]);
    assert_eq!(found, ["P0463 `max-pods` has no effect with `maxPods=6` []"]);
}

#[test]
fn cli_error_shows_the_rejected_option() {
    let args = ["run", "node-failure", "--lang", "en", "--set", "--podInitialBackoffSeconds=11"];
    let refused = prova(&args, &folder("flags"));
    assert_eq!(process_exit_code(&refused), 3);
    let stderr = stderr_text(&refused);
    assert!(
        stderr.contains("P0459") && stderr.contains("--set --podInitialBackoffSeconds=11"),
        "{stderr}"
    );
}

#[test]
fn dashboard_reports_the_same_setting_errors() {
    for (setting, expected) in [
        ("audit-log-path=x", "is a real flag of kube-apiserver"),
        ("max-pod=5", "did you mean: max"),
        ("podInitialBackoffSeconds=11", "a real kube-scheduler does not start"),
        ("eviction-hard=memory.available<1Gi enter f", "evictionHard.memory.available"),
    ] {
        let keys = format!(": set space {setting} enter");
        let args = ["frame", "--lang", "en", "--size", "200x40", "--until", "5s", "--keys", &keys];
        let frame = stdout_text(&prova(&args, &folder("flags")));
        assert!(frame.contains(expected), "{setting}:\n{frame}");
    }
}
