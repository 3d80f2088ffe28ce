//! The conventions of common sidecar injectors.

/// The service meshes, as their labels and annotations name them.
pub const MESHES: [&str; 4] = ["consul", "istio", "kuma", "linkerd"];
/// These inject only when a pod asks for it, so their `false` removes no container.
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
