//! An empty library: the tests' sources lie outside this package, and `cargo package --workspace`
//! refuses a package without a target of its own.
