//! An empty library. The test sources are outside this package, and `cargo package --workspace` rejects a
//! package without a target.
