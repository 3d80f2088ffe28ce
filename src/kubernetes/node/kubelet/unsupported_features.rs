//! Pod features that a plain node cannot run or mount: another operating system, unsafe
//! sysctls, and volumes whose drivers must be installed.
//!
//! Simplified: these fields are read from the pod's untyped fields, since nothing else uses them. Drivers
//! installed by the manifests are not detected.

use serde_json::{Map, Value};

use crate::api::{Labels, PodSpec, Str};

use super::admission::AdmissionRejection;

/// The sysctls that are allowed by default. All others are rejected.
///
/// Simplified: the list of safe sysctls from the newest Kubernetes version is used for all cluster versions.
/// Source: kubernetes/kubernetes:pkg/kubelet/sysctl/safe_sysctls.go, pull 138389.
const SAFE_SYSCTLS: [&str; 14] = [
    "kernel.shm_rmid_forced",
    "net.ipv4.ip_local_port_range",
    "net.ipv4.tcp_syncookies",
    "net.ipv4.ping_group_range",
    "net.ipv4.ip_unprivileged_port_start",
    "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl",
    "net.ipv4.tcp_keepalive_probes",
    "net.ipv4.tcp_rmem",
    "net.ipv4.tcp_wmem",
    "net.ipv4.tcp_slow_start_after_idle",
    "net.ipv4.tcp_notsent_lowat",
];

/// In-tree volume types and the CSI drivers that replaced them.
/// Source: kubernetes/csi-translation-lib:plugins.
const CSI_MIGRATED: [(&str, &str); 7] = [
    ("awsElasticBlockStore", "ebs.csi.aws.com"),
    ("azureDisk", "disk.csi.azure.com"),
    ("azureFile", "file.csi.azure.com"),
    ("cinder", "cinder.csi.openstack.org"),
    ("gcePersistentDisk", "pd.csi.storage.gke.io"),
    ("portworxVolume", "pxd.portworx.com"),
    ("vsphereVolume", "csi.vsphere.vmware.com"),
];

/// Types of volumes that the kubelet has no plugin for: those that were removed, and `flexVolume`, whose
/// driver would have to be installed on the node.
/// Source: kubernetes/kubernetes:CHANGELOG, versions 1.22 to 1.31; pkg/volume/flexvolume/plugin.go
/// `CanSupport`, probe.go `probeAll`.
const UNSUPPORTED_VOLUME_TYPES: [&str; 9] = [
    "cephfs",
    "flexVolume",
    "flocker",
    "glusterfs",
    "photonPersistentDisk",
    "quobyte",
    "rbd",
    "scaleIO",
    "storageos",
];

/// Rejects a pod that requires a different operating system from the node's.
/// Source: kubernetes/kubernetes:pkg/kubelet/lifecycle/predicate.go.
pub(super) fn check_os(spec: &PodSpec, node_labels: &Labels) -> Option<AdmissionRejection> {
    let system = spec.rest.at("/os/name").and_then(Value::as_str)?;
    (system != node_labels.get("kubernetes.io/os").map_or("linux", Str::as_str)).then(|| {
        AdmissionRejection {
            reason: "PodOSNotSupported".into(),
            message: "Failed to admit pod as the OS field doesn't match node OS".into(),
        }
    })
}

/// Rejects a pod that needs an unsafe sysctl.
/// Source: kubernetes/kubernetes:pkg/kubelet/sysctl/allowlist.go.
pub(super) fn check_sysctls(spec: &PodSpec) -> Option<AdmissionRejection> {
    let settings = spec.rest.at("/securityContext/sysctls").and_then(Value::as_array);
    let names = settings.into_iter().flatten().filter_map(|sysctl| sysctl.get("name")?.as_str());
    let forbidden = names
        .map(|name| name.replace('/', "."))
        .find(|name| !SAFE_SYSCTLS.contains(&name.as_str()))?;
    let message = Str::from(format!("forbidden sysctl: {forbidden:?} not allowlisted"));
    Some(AdmissionRejection { reason: "SysctlForbidden".into(), message })
}

/// The reason why the volume at `index` can never be mounted on this node, if any.
/// Source: kubernetes/kubernetes:pkg/volume/csi/csi_mounter.go `SetUpAt`, pkg/volume/plugins.go
/// `FindPluginBySpec`; `gitRepo` is switched off since 1.33.
pub(super) fn mount_error(spec: &PodSpec, index: usize) -> Option<String> {
    spec.rest.get("volumes")?;
    let volume = spec.rest.at(&format!("/volumes/{index}"))?.as_object()?;
    let missing_driver = |driver: &str| {
        format!(
            "kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: \
             driver name {driver} not found in the list of registered CSI drivers"
        )
    };
    if let Some(driver) = volume.get("csi").and_then(|csi| csi.get("driver")?.as_str()) {
        return Some(missing_driver(driver));
    }
    if let Some((_, driver)) = CSI_MIGRATED.iter().find(|(name, _)| volume.contains_key(*name)) {
        return Some(missing_driver(driver));
    }
    if volume.contains_key("gitRepo") {
        return Some("git-repo volume plugin has been disabled".to_owned());
    }
    has_no_plugin(volume).then(|| NO_PLUGIN.to_owned())
}

/// The kubelet's error for a volume without a plugin.
/// Source: kubernetes/kubernetes:pkg/volume/plugins.go `FindPluginBySpec`.
pub(super) const NO_PLUGIN: &str = "no volume plugin matched";

pub(super) fn has_no_plugin(source: &Map<String, Value>) -> bool {
    UNSUPPORTED_VOLUME_TYPES.iter().any(|name| source.contains_key(*name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn pod_spec_from_json(spec: Value) -> PodSpec {
        let pod =
            json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": spec});
        let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        pod.pod_spec().expect("its spec").clone()
    }

    #[test]
    fn non_linux_pods_and_unsafe_sysctls_are_rejected() {
        let reason = |json: Value| {
            let spec = pod_spec_from_json(json);
            check_os(&spec, &Labels::default())
                .or(check_sysctls(&spec))
                .map(|reason| reason.reason.to_string())
        };
        let sysctl =
            |name: &str| json!({"securityContext": {"sysctls": [{"name": name, "value": "1"}]}});
        assert_eq!(
            reason(json!({"os": {"name": "windows"}})).as_deref(),
            Some("PodOSNotSupported")
        );
        assert_eq!(reason(json!({"os": {"name": "linux"}})), None);
        assert_eq!(reason(sysctl("kernel.msgmax")).as_deref(), Some("SysctlForbidden"));
        assert_eq!(reason(sysctl("net.ipv4.tcp_syncookies")), None);
        assert_eq!(reason(sysctl("net/ipv4/tcp_syncookies")), None);
    }

    #[test]
    fn volumes_without_an_installed_driver_fail_to_mount() {
        let pod = pod_spec_from_json(json!({"volumes": [
            {"name": "a", "emptyDir": {}}, {"name": "b", "csi": {"driver": "x.example.com"}},
            {"name": "c", "awsElasticBlockStore": {"volumeID": "v"}}, {"name": "d", "gitRepo": {"repository": "r"}},
            {"name": "e", "hostPath": {"path": "/var/log"}}, {"name": "f", "glusterfs": {"path": "p"}},
            {"name": "g", "flexVolume": {"driver": "k8s/nfs"}},
        ]}));
        let failures: Vec<bool> = (0..7).map(|index| mount_error(&pod, index).is_some()).collect();
        assert_eq!(failures, [false, true, true, true, false, true, true]);
        assert!(
            mount_error(&pod, 1)
                .is_some_and(|reason| reason.contains("driver name x.example.com not found"))
        );
    }
}
