//! Makes test binaries that spend most of their time simulating use the same allocator as `prova`.

#[cfg(feature = "terminal")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
