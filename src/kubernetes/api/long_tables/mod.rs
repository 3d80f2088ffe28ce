//! The longer tables of `kubectl get`.
//!
//! | File | Contents |
//! |---|---|
//! | `hpa_columns` | the TARGETS column of `kubectl get hpa` |
//! | `unstructured_columns` | the columns of unstructured kinds |

pub(super) mod hpa_columns;
pub(super) mod unstructured_columns;
