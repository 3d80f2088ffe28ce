//! The program's allocator, for the test programs that spend their time in simulations.

#[cfg(feature = "terminal")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
