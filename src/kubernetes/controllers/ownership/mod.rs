//! What the controllers that own pods share: adoption, creation, expectations and revisions.
//!
//! | File | Contents |
//! |---|---|
//! | `controller_ref_manager` | keeping, adopting and releasing objects by selector |
//! | `pod_control` | helpers that adopt, create and delete pods |
//! | `expectations` | creations and deletions that the cache does not show yet |
//! | `controller_revisions` | the revision history of a StatefulSet or DaemonSet |

pub mod controller_ref_manager;
pub mod controller_revisions;
pub mod expectations;
pub mod pod_control;
