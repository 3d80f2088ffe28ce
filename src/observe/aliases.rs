//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod root {
    pub use crate::FactFields as Told;
    pub use crate::MessageLog as Tape;
}
