//! The longer tables of `kubectl get`.
//!
//! | File | Contents |
//! |---|---|
//! | `hpa_columns` `unstructured_columns` | the longer `kubectl get` tables |

pub(super) mod hpa_columns;
pub(super) mod unstructured_columns;
