//! The view that a scene names.
