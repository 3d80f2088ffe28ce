//! The REST layer.
