//! Authentication and authorization of requests.
//!
//! | File | Contents |
//! |---|---|
//! | `auth_flags` `authenticate` `authorize` `rbac_policy` | authentication, authorization, RBAC |
//! | `auth_filter` | authentication, then authorization |

pub(super) mod auth_filter;
pub(super) mod auth_flags;
pub(super) mod authenticate;
pub(super) mod authorize;
pub(super) mod rbac_policy;
