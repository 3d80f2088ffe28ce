//! The reasons for which well-known programs fail at or after their start.
//!
//! | File | Contents |
//! |---|---|
//! | `required_privileges` `new_volume_failures` | required privileges; new volumes owned by root |
//! | `required_startup_files` | required files |
//! | `program_argument_checks` `service_env_conflicts` | invalid, required and conflicting settings |
//! | `failures_after_startup` | programs that fail after startup |
//! | `skipped_entrypoint_failures` | servers started without their image's entrypoint |

pub(super) mod failures_after_startup;
pub(super) mod new_volume_failures;
pub(super) mod program_argument_checks;
pub(super) mod required_privileges;
pub(super) mod required_startup_files;
pub(super) mod service_env_conflicts;
pub(super) mod skipped_entrypoint_failures;
