//! The built-in kubectl.
