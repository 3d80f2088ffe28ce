//! What the controllers that own pods share: adoption, creation, expectations and revisions.
//!
//! | File | Contents |
//! |---|---|
//! | `controller_ref_manager` `pod_control` `expectations` `controller_revisions` | helpers shared by several controllers |

pub mod controller_ref_manager;
pub mod controller_revisions;
pub mod expectations;
pub mod pod_control;
