//! Finds free ports for programs that tests and development networks start on this machine.
//!
//! A port could be taken between the moment when it is found free and the moment when a program listens on it. So these
//! ports are below the range for outgoing connections, and a process never gets the same one twice.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    process,
    sync::atomic::{AtomicU32, Ordering},
};

const FIRST: u32 = 20_000;
const COUNT: u32 = 12_000;

static GIVEN: AtomicU32 = AtomicU32::new(0);

/// Finds a port that is free for TCP and UDP on loopback.
pub fn free_port() -> io::Result<SocketAddr> {
    free_port_on(Ipv4Addr::LOCALHOST.into())
}

/// Finds a port that is free for TCP and UDP on an address of this machine.
pub fn free_port_on(ip: IpAddr) -> io::Result<SocketAddr> {
    // Processes that run at the same time start at different ports.
    let start = process::id().wrapping_mul(251);
    let mut last = io::Error::from(io::ErrorKind::AddrInUse);
    for _ in 0..COUNT {
        let place = start.wrapping_add(GIVEN.fetch_add(1, Ordering::Relaxed)) % COUNT;
        let port = u16::try_from(FIRST + place).expect("the last one is below 65 536");
        let address = SocketAddr::from((ip, port));
        match TcpListener::bind(address).and_then(|_| UdpSocket::bind(address)) {
            Ok(_) => return Ok(address),
            Err(error) => last = error,
        }
    }
    let range = format!("{FIRST} to {}", FIRST + COUNT - 1);
    Err(io::Error::new(last.kind(), format!("could not listen on any port from {range} at {ip}: {last}")))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn each_port_is_new_and_not_in_use() {
        let first = free_port().unwrap();
        let _taken = TcpListener::bind(first).unwrap();
        let later: BTreeSet<SocketAddr> = (0..50).map(|_| free_port().unwrap()).collect();
        assert!(later.len() == 50 && !later.contains(&first));
    }

    #[test]
    fn an_address_of_another_machine_is_an_error_that_names_it() {
        let error = free_port_on([192, 0, 2, 1].into()).unwrap_err();
        assert!(error.to_string().contains("192.0.2.1"), "{error}");
    }
}
