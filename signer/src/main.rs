//! `igra-signer`: see `igra-signer --help`.

use std::process::ExitCode;

// glibc puts the small records of accepted payments, which live for an hour, into the holes of large buffers. Under load
// its heap then grows without end, although most of it is free.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    igra_signer::cli::main()
}
