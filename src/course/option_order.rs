//! The order of options.
