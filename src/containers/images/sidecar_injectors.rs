//! The conventions of common sidecar injectors.

/// The names of service meshes, as they appear in labels and annotations.
pub const MESHES: [&str; 4] = ["consul", "istio", "kuma", "linkerd"];
/// The annotation prefixes of injectors that act only if a pod opts in. Setting such an annotation to `false`
/// does not disable any other sidecar.
pub const OPT_IN_INJECTORS: [&str; 2] = ["dapr.io/", "vault.hashicorp.com/"];
/// Each sidecar's name, and the pod annotations that set its CPU and memory requests.
///
/// Source: Istio, "Resource Annotations"; Linkerd, "Proxy Configuration".
pub const SIDECAR_REQUESTS: [(&str, [&str; 2]); 2] = [
    ("istio-proxy", ["sidecar.istio.io/proxyCPU", "sidecar.istio.io/proxyMemory"]),
    (
        "linkerd-proxy",
        ["config.linkerd.io/proxy-cpu-request", "config.linkerd.io/proxy-memory-request"],
    ),
];
