//! The validation rules of pods and pod templates.
//!
//! | File | Contents |
//! |---|---|
//! | `pod` | pod specs, containers, probes, tolerations |
//! | `affinity` `container_resources` `security_context` | parts of a pod |
//! | `container_fields` `container_handlers` `probe_targets` `host_ports` `env` `volume_mounts` | container fields |
//! | `pod_host` `pod_dns` `pod_level_fields` `security_annotations` `pod_volumes` `vendor_volume_sources` | pod fields |
//! | `pod_update` `ephemeral_containers` | pod updates |
//! | `windows_pods` | Windows pods |
//! | `pod_resize` | in-place pod resize |
//! | `pod_cross_field` | consistency across a pod's fields |

pub(crate) mod affinity;
pub(super) mod container_fields;
pub(super) mod container_handlers;
pub(super) mod container_resources;
pub(super) mod env;
pub(super) mod ephemeral_containers;
pub(super) mod host_ports;
pub(crate) mod pod;
pub(super) mod pod_cross_field;
pub(super) mod pod_dns;
pub(super) mod pod_host;
pub(super) mod pod_level_fields;
pub(super) mod pod_resize;
pub(crate) mod pod_update;
pub(crate) mod pod_volumes;
pub(super) mod probe_targets;
pub(crate) mod security_annotations;
pub(super) mod security_context;
pub(super) mod vendor_volume_sources;
pub(super) mod volume_mounts;
pub(super) mod windows_pods;
