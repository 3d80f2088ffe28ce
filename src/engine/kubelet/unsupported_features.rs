//! Pod features that a plain Linux node cannot run or mount: another operating system, unsafe
//! sysctls, and volumes whose drivers must be installed.
//!
//! Simplified: these fields are read from what was kept of the pod, since nothing else asks for them;
//! a driver that the manifests install is not seen.

use serde_json::{Map, Value};

use crate::api::{PodSpec, Str};

use super::admission::Rejection;

/// Kernel settings that a pod may change without the administrator's leave. All others are refused.
///
/// Simplified: those of the newest version, whatever the cluster's is.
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

/// Volumes that were part of Kubernetes and are drivers today.
/// Source: kubernetes/csi-translation-lib:plugins.
const MOVED_OUT: [(&str, &str); 7] = [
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
const UNKNOWN: [&str; 9] = [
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

/// Why this machine turns a pod away for what it is, whatever else runs here.
/// Source: kubernetes/kubernetes:pkg/kubelet/lifecycle/predicate.go, pkg/kubelet/sysctl/allowlist.go.
pub(super) fn turn_away(spec: &PodSpec) -> Option<Rejection> {
    let system = spec.rest.at("/os/name").and_then(Value::as_str);
    if system.is_some_and(|name| name != "linux") {
        return Some(Rejection {
            reason: "PodOSNotSupported".into(),
            message: "Failed to admit pod as the OS field doesn't match node OS".into(),
        });
    }
    let settings = spec.rest.at("/securityContext/sysctls").and_then(Value::as_array);
    let names = settings.into_iter().flatten().filter_map(|one| one.get("name")?.as_str());
    let unsafe_one = names
        .map(|name| name.replace('/', "."))
        .find(|name| !SAFE_SYSCTLS.contains(&name.as_str()))?;
    let message = Str::from(format!("forbidden sysctl: {unsafe_one:?} not allowlisted"));
    Some(Rejection { reason: "SysctlForbidden".into(), message })
}

/// Why the volume at this place of the pod's list can never be mounted here.
/// Source: kubernetes/kubernetes:pkg/volume/csi/csi_mounter.go `SetUpAt`, pkg/volume/plugins.go
/// `FindPluginBySpec`; `gitRepo` is switched off since 1.33.
pub(super) fn unmountable(spec: &PodSpec, place: usize) -> Option<String> {
    spec.rest.get("volumes")?;
    let volume = spec.rest.at(&format!("/volumes/{place}"))?.as_object()?;
    let without = |driver: &str| {
        format!(
            "kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: \
             driver name {driver} not found in the list of registered CSI drivers"
        )
    };
    if let Some(driver) = volume.get("csi").and_then(|own| own.get("driver")?.as_str()) {
        return Some(without(driver));
    }
    if let Some((_, driver)) = MOVED_OUT.iter().find(|(name, _)| volume.contains_key(*name)) {
        return Some(without(driver));
    }
    if volume.contains_key("gitRepo") {
        return Some("git-repo volume plugin has been disabled".to_owned());
    }
    is_unknown(volume).then(|| NO_PLUGIN.to_owned())
}

/// What the kubelet says of a volume that it has no plugin for.
/// Source: kubernetes/kubernetes:pkg/volume/plugins.go `FindPluginBySpec`.
pub(super) const NO_PLUGIN: &str = "no volume plugin matched";

/// Whether the kubelet has no plugin for a volume with these fields.
pub(super) fn is_unknown(source: &Map<String, Value>) -> bool {
    UNKNOWN.iter().any(|name| source.contains_key(*name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use serde_json::json;

    fn spec(spec: Value) -> PodSpec {
        let pod =
            json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": spec});
        let pod = Object::from_json(Kind::Pod, pod).expect("a pod");
        pod.pod_spec().expect("its spec").clone()
    }

    #[test]
    fn pods_for_other_systems_and_with_settings_of_the_whole_machine_are_turned_away() {
        let why = |own: Value| turn_away(&spec(own)).map(|why| why.reason.to_string());
        let sysctl =
            |name: &str| json!({"securityContext": {"sysctls": [{"name": name, "value": "1"}]}});
        assert_eq!(why(json!({"os": {"name": "windows"}})).as_deref(), Some("PodOSNotSupported"));
        assert_eq!(why(json!({"os": {"name": "linux"}})), None);
        assert_eq!(why(sysctl("kernel.msgmax")).as_deref(), Some("SysctlForbidden"));
        assert_eq!(why(sysctl("net.ipv4.tcp_syncookies")), None);
        assert_eq!(why(sysctl("net/ipv4/tcp_syncookies")), None);
    }

    #[test]
    fn volumes_of_drivers_that_nobody_installed_are_not_mounted() {
        let own = spec(json!({"volumes": [
            {"name": "a", "emptyDir": {}}, {"name": "b", "csi": {"driver": "x.example.com"}},
            {"name": "c", "awsElasticBlockStore": {"volumeID": "v"}}, {"name": "d", "gitRepo": {"repository": "r"}},
            {"name": "e", "hostPath": {"path": "/var/log"}}, {"name": "f", "glusterfs": {"path": "p"}},
            {"name": "g", "flexVolume": {"driver": "k8s/nfs"}},
        ]}));
        let told: Vec<bool> = (0..7).map(|place| unmountable(&own, place).is_some()).collect();
        assert_eq!(told, [false, true, true, true, false, true, true]);
        assert!(
            unmountable(&own, 1)
                .is_some_and(|why| why.contains("driver name x.example.com not found"))
        );
    }
}
