//! Own numbers.
