//! Adds kubeadm's main flags and the scenario's settings to the commands of the control plane's pods.
//!
//! The flags are not stored, because a static pod's UID is the hash of its manifest, so adding them would
//! change the UID.
//!
//! Simplified: the files that the flags name do not exist.
//! Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/{controlplane/manifests.go,etcd/local.go}.

use prova_api::{Object, Pod};
use prova_cluster::{ClusterSpec, Configs};
use prova_kernel::{Span, StableSort as _};
use prova_scenario::settings::SettingInfo;
use prova_scenario::settings::printed_catalog::{origin_id, setting_origin};
use serde_json::Value;

use crate::RestContext;

/// The flags of each component that do not correspond to a simulator setting.
const FIXED_FLAGS: [(&str, &str); 4] = [
    (
        "kube-apiserver",
        "advertise-address=$IP allow-privileged=true client-ca-file=$PKI/ca.crt \
         etcd-cafile=$PKI/etcd/ca.crt etcd-certfile=$PKI/apiserver-etcd-client.crt \
         etcd-keyfile=$PKI/apiserver-etcd-client.key etcd-servers=$ETCD \
         kubelet-client-certificate=$PKI/apiserver-kubelet-client.crt \
         kubelet-client-key=$PKI/apiserver-kubelet-client.key secure-port=6443 \
         service-account-key-file=$PKI/sa.pub service-account-signing-key-file=$PKI/sa.key \
         tls-cert-file=$PKI/apiserver.crt tls-private-key-file=$PKI/apiserver.key",
    ),
    (
        "kube-controller-manager",
        "bind-address=127.0.0.1 cluster-name=kubernetes cluster-signing-cert-file=$PKI/ca.crt \
         cluster-signing-key-file=$PKI/ca.key kubeconfig=/etc/kubernetes/controller-manager.conf \
         root-ca-file=$PKI/ca.crt service-account-private-key-file=$PKI/sa.key \
         use-service-account-credentials=true",
    ),
    ("kube-scheduler", "bind-address=127.0.0.1 kubeconfig=/etc/kubernetes/scheduler.conf"),
    (
        "etcd",
        "advertise-client-urls=https://$IP:2379 cert-file=$PKI/etcd/server.crt client-cert-auth=true \
         data-dir=/var/lib/etcd initial-advertise-peer-urls=https://$IP:2380 key-file=$PKI/etcd/server.key \
         listen-client-urls=https://127.0.0.1:2379,https://$IP:2379 listen-peer-urls=https://$IP:2380 \
         name=$NODE peer-cert-file=$PKI/etcd/peer.crt peer-key-file=$PKI/etcd/peer.key \
         trusted-ca-file=$PKI/etcd/ca.crt",
    ),
];

/// The settings that appear as flags in the manifests even if they have their default value.
const ALWAYS_STATED: [&str; 7] = [
    "authorization-mode",
    "enable-admission-plugins",
    "leader-elect",
    "metric-resolution",
    "service-account-issuer",
    "service-cluster-ip-range",
    "snapshot-count",
];

/// Completes the command in the served JSON if the object is a pod of the simulated control plane.
pub(crate) fn fill_command(env: RestContext<'_>, object: &Object, served: &mut Value) {
    if let Some(command) = object.as_kind::<Pod>().and_then(|pod| full_command(env, pod)) {
        served["spec"]["containers"][0]["command"] = command.into();
    }
}

fn full_command(env: RestContext<'_>, pod: &Pod) -> Option<Vec<String>> {
    pod.metadata.annotations.get("kubernetes.io/config.mirror")?;
    let [program] = pod.spec.containers.first()?.command.as_slice() else { return None };
    let (component, fixed) = FIXED_FLAGS.into_iter().find(|(name, _)| *name == program.as_str())?;
    let (cluster, node) = (&env.plan.cluster, &pod.spec.node_name);
    if cluster.snapshot.is_some() || pod.metadata.name != format!("{component}-{node}") {
        return None;
    }
    let directory = env.sim.world().directory();
    let member = |number| {
        format!(
            "https://{}:2379",
            directory.name(directory.slot(prova_cluster::ActorRole::Etcd(number)))
        )
    };
    let etcd = if cluster.external_etcd {
        (0..cluster.etcd).map(member).collect::<Vec<_>>().join(",")
    } else {
        "https://127.0.0.1:2379".to_owned()
    };
    let fixed = fixed.replace("$PKI", "/etc/kubernetes/pki").replace("$ETCD", &etcd);
    let fixed = fixed.replace("$IP", &pod.status.host_ip).replace("$NODE", node);
    let mut command = setting_flags(env, component);
    command.extend(fixed.split(' ').map(|flag| format!("--{flag}")));
    command.stable_sort();
    command.insert(0, component.to_owned());
    Some(command)
}

/// The flags for a component's main settings, and for those that differ from the defaults of its version.
pub(super) fn setting_flags(env: RestContext<'_>, component: &str) -> Vec<String> {
    let plan = &env.plan.cluster;
    let values = |settings| {
        let spec = ClusterSpec { kubernetes: plan.kubernetes, settings, ..ClusterSpec::default() };
        prova_cluster::settings(&Configs::of(&spec).unwrap_or_default())
    };
    let changes =
        plan.settings.iter().map(|(name, value)| (name.as_str().into(), value.as_str().into()));
    let rows = values(changes.collect()).into_iter().zip(values(Vec::new()));
    let (mut flags, mut gates) = (Vec::new(), Vec::new());
    for ((owner, flag, source, value), (.., default)) in rows {
        if owner != component || value == default && !ALWAYS_STATED.contains(&flag) {
            continue;
        }
        match origin_id(setting_origin(&SettingInfo { component: owner, flag, source, default })) {
            "feature-gate" => gates.push(format!("{flag}={value}")),
            "flag" => {
                flags.extend(flag_value(flag, value).map(|value| format!("--{flag}={value}")))
            }
            _ => {}
        }
    }
    flags.extend((!gates.is_empty()).then(|| format!("--feature-gates={}", gates.join(","))));
    flags
}

/// Converts a setting's value to the format of the real flag.
fn flag_value(flag: &str, value: String) -> Option<String> {
    match flag {
        "client-ca-file" => None,
        "cloud-provider" => Some("external".to_owned()),
        "heartbeat-interval" | "election-timeout" => {
            Some(value.parse::<Span>().ok()?.as_millis().to_string())
        }
        // For a `-file` flag, show a path instead of the setting's value, which is the file's content and may
        // be secret.
        _ => {
            Some(flag.strip_suffix("-file").map_or(value, |name| format!("/etc/kubernetes/{name}")))
        }
    }
}
