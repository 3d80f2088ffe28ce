//! Authentication and authorization of requests.
//!
//! | File | Contents |
//! |---|---|
//! | `auth_flags` | the flags |
//! | `authenticate` | the user behind a credential |
//! | `authorize` `rbac_policy` | whether a user may make a request; RBAC |
//! | `auth_filter` | authentication, then authorization |

pub(super) mod auth_filter;
pub(super) mod auth_flags;
pub(super) mod authenticate;
pub(super) mod authorize;
pub(super) mod rbac_policy;
