//! Starting, changing and restarting the containers of a pod.
//!
//! | File | Contents |
//! |---|---|
//! | `start_container` | the steps of starting a container |
//! | `image_puller` | serial image pulls |
//! | `container_env_vars` `run_as_non_root` | environment variables, `runAsNonRoot`: CreateContainerConfigError |
//! | `post_start` | the postStart hook |
//! | `container_changes` | changed images; ephemeral containers |
//! | `resize` | in-place pod resize |
//! | `restart_all_containers` | `RestartAllContainers`, triggered by a container's restart rule |

pub(super) mod container_changes;
pub(super) mod container_env_vars;
pub(super) mod image_puller;
pub(super) mod post_start;
pub(super) mod resize;
pub(super) mod restart_all_containers;
pub(super) mod run_as_non_root;
pub(super) mod start_container;
