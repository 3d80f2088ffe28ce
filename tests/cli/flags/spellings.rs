//! Tests that settings accept the same names and value syntax as the real components.

use super::{changed_settings, load_configs};

#[test]
fn values_are_parsed_as_upstream_does() {
    let cases: &[(&[&str], &str)] = &[
        (
            &["election-timeout=2500", "heartbeat-interval=250"],
            "etcd.heartbeat-interval=250ms etcd.election-timeout=2s500ms",
        ),
        (&["election-timeout=50000"], "etcd.election-timeout=50s"),
        (&["min-request-timeout=600"], "kube-apiserver.min-request-timeout=10m"),
        (&["nodeLeaseDurationSeconds=20"], "kubelet.nodeLeaseDurationSeconds=20s"),
        (&["--eviction-max-pod-grace-period=30"], "kubelet.evictionMaxPodGracePeriod=30s"),
        (&["evictionHard.nodefs.available=12%"], "kubelet.evictionHard.nodefs.available=12"),
        (&["evictionHard.imagefs.available=100%"], "kubelet.evictionHard.imagefs.available=0"),
        (&["evictionHard.memory.available=1Mi"], "kubelet.evictionHard.memory.available=1048576"),
        (&["systemReserved.cpu=0.5"], "kubelet.systemReserved.cpu=500"),
        (&["cloud-provider=external"], "kube-controller-manager.cloud-provider=true"),
        (&["quota-backend-bytes=-1"], "etcd.quota-backend-bytes=9223372036854775807"),
        (
            &["terminated-pod-gc-threshold=-1"],
            "kube-controller-manager.terminated-pod-gc-threshold=0",
        ),
        (&["kube-scheduler.kube-api-qps=-1"], "kube-scheduler.kube-api-qps=0"),
        (&["kube-proxy.kube-api-qps=20.0"], "kube-proxy.clientConnection.qps=20"),
        (&["max-requests-inflight=0"], "kube-apiserver.max-requests-inflight=0"),
        (&["max_txn_ops=0x10"], "etcd.max-txn-ops=16"),
        (
            &["pre-vote=F", "serialize-image-pulls=0"],
            "kubelet.serializeImagePulls=false etcd.pre-vote=false",
        ),
        (&["request-timeout=+20s"], "kube-apiserver.request-timeout=20s"),
        (
            &["service-node-port-range=20000+99"],
            "kube-apiserver.service-node-port-range=20000-20099",
        ),
        (&["snapshot-count=0", "proxy-mode=", "cloud-provider="], ""),
    ];
    for (options, changed) in cases {
        assert_eq!(changed_settings(options), *changed);
    }
}

#[test]
fn legacy_setting_syntax_is_accepted() {
    for (option, changed) in [
        ("election-timeout=2s", "etcd.election-timeout=2s"),
        ("systemReserved.cpu=500", "kubelet.systemReserved.cpu=500"),
        ("evictionHard.pid.available=10", "kubelet.evictionHard.pid.available=10"),
        ("evictionHard.nodefs.available=100", "kubelet.evictionHard.nodefs.available=100"),
        ("cloud-provider=true", "kube-controller-manager.cloud-provider=true"),
        ("clientConnection.qps=7", "kube-proxy.clientConnection.qps=7"),
        ("anonymous-auth=false", "kube-apiserver.anonymous-auth=false"),
    ] {
        assert_eq!(changed_settings(&[option]), changed);
    }
}

#[test]
fn flag_and_config_field_are_aliases_for_the_same_setting() {
    for (option, changed) in [
        ("kubelet.event-qps=5", "kubelet.eventRecordQPS=5"),
        ("kubelet.--max-pods=5", "kubelet.maxPods=5"),
        ("kube-proxy.mode=ipvs", "kube-proxy.proxy-mode=ipvs"),
        ("leaderElection.leaseDuration=30s", "kube-scheduler.leader-elect-lease-duration=30s"),
        ("experimental-snapshot-catchup-entries=9", "etcd.snapshot-catchup-entries=9"),
        ("pvclaimbinder-sync-period=1m", "kube-controller-manager.pvclaimbinder-sync-period=1m"),
    ] {
        assert_eq!(changed_settings(&[option]), changed);
    }
    let period = |options: &[&str]| load_configs("", options).proxy.min_sync_period.as_millis();
    assert_eq!(period(&["iptables-min-sync-period=5s"]), 5000);
    assert_eq!(period(&["ipvs-min-sync-period=7s", "proxy-mode=ipvs"]), 7000);
}

#[test]
fn eviction_hard_list_disables_omitted_thresholds() {
    let kubelet =
        load_configs("", &["eviction-hard=memory.available<1Gi, nodefs.inodesFree<7%"]).kubelet;
    assert_eq!((kubelet.eviction_hard_memory, kubelet.eviction_hard_inodes), (1 << 30, 7));
    assert_eq!((kubelet.eviction_hard_nodefs, kubelet.eviction_hard_imagefs), (0, 0));
    let soft =
        ["eviction-soft=memory.available<1Ki", "eviction-soft-grace-period=memory.available=90s"];
    assert_eq!(
        changed_settings(&soft),
        "kubelet.evictionSoft.memory.available=1024 kubelet.evictionSoftGracePeriod.memory.available=1m30s"
    );
}

#[test]
fn kube_reserved_and_system_reserved_are_summed() {
    assert_eq!(
        changed_settings(&["kube-reserved=cpu=1,memory=1Ki", "system-reserved=cpu=2,memory=1k"]),
        "kubelet.systemReserved.cpu=3000 kubelet.systemReserved.memory=2024"
    );
}

#[test]
fn feature_gate_applies_to_the_selected_components() {
    assert_eq!(
        changed_settings(&["feature-gates=NodeDeclaredFeatures=false,kube:HPAScaleToZero=false"]),
        "kube-apiserver.HPAScaleToZero=false kube-scheduler.NodeDeclaredFeatures=false \
         kubelet.NodeDeclaredFeatures=false"
    );
    for option in [
        "kubelet.feature-gates=NodeDeclaredFeatures=0",
        "kubelet.featureGates.NodeDeclaredFeatures=false",
    ] {
        assert_eq!(changed_settings(&[option]), "kubelet.NodeDeclaredFeatures=false");
    }
}

#[test]
fn enable_admission_plugins_replaces_the_kubeadm_default() {
    assert_eq!(changed_settings(&["enable-admission-plugins=NodeRestriction,LimitRanger"]), "");
    let options = ["enable-admission-plugins=LimitRanger", "disable-admission-plugins=Priority"];
    let disabled = load_configs("", &options).apiserver.disabled_plugins;
    assert!(disabled.contains("NodeRestriction") && disabled.contains("Priority"));
    assert!(!disabled.contains("LimitRanger"));
}
