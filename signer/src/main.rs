//! `igra-signer`: see `igra-signer --help`.

use std::process::ExitCode;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

// glibc puts the small records of accepted payments, which live for an hour, into the holes of large buffers. Under load
// its heap then grows without end, although most of it is free.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    // Huge pages count in full against a pod's memory limit, and some clouds give them to every process.
    #[cfg(target_os = "linux")]
    let _ = rustix::thread::disable_transparent_huge_pages(true);
    // Connections and database tables can exceed the usual soft limit of 1 024 open files. If the limit cannot be raised
    // and is too low, the error of the failing call says so.
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
    igra_signer::cli::main()
}
