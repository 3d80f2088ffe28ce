//! The `prova` binary; all its logic is in the package `prova-cli`.

use std::process::ExitCode;

/// Large simulations allocate and free millions of small objects in a few sizes, which mimalloc does faster
/// than the system allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    prova_cli::main()
}
