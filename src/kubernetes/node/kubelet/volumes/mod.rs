//! Mounting the volumes of a pod, and keeping them up to date.
//!
//! | File | Contents |
//! |---|---|
//! | `volume_mounts` `config_volume_refresh` | mounting and refreshing ConfigMap and Secret volumes; FailedMount |
//! | `config_data_cache` | the ConfigMaps and Secrets that pods refer to |
//! | `pvc_mount_checks` | whether a pod's claims are bound, reachable and attached |

pub(super) mod config_data_cache;
pub(super) mod config_volume_refresh;
pub(super) mod pvc_mount_checks;
pub(super) mod volume_mounts;
