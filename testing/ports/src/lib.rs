//! Finds free ports for programs that tests and development networks start on this machine.
//!
//! A port could be taken between the moment when it is found free and the moment when a program listens on it. So these
//! ports are below the range for outgoing connections, and each process takes them from blocks that it has reserved.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    ops::Range,
    process,
    sync::{Mutex, PoisonError},
};

const PORTS: Range<u16> = 20_000..32_000;
const BLOCK: u16 = 50;

static RESERVED: Mutex<Reserved> = Mutex::new(Reserved::NOTHING);

/// The blocks of one process. It reserves a block by listening on the block's first port until it ends.
struct Reserved {
    guards: Vec<TcpListener>,
    unused: Range<u16>,
}

/// Finds a port that is free for TCP and UDP on loopback.
pub fn free_port() -> io::Result<SocketAddr> {
    free_port_on(Ipv4Addr::LOCALHOST.into())
}

/// Finds a port that is free for TCP and UDP on an address of this machine.
pub fn free_port_on(ip: IpAddr) -> io::Result<SocketAddr> {
    let mut reserved = RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    loop {
        let address = SocketAddr::from((ip, reserved.take()?));
        match TcpListener::bind(address).and_then(|_| UdpSocket::bind(address)) {
            Ok(_) => return Ok(address),
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
            Err(error) => {
                return Err(io::Error::new(error.kind(), format!("could not listen at {ip}: {error}")));
            }
        }
    }
}

impl Reserved {
    const NOTHING: Self = Self { guards: Vec::new(), unused: 0..0 };

    fn take(&mut self) -> io::Result<u16> {
        if let Some(port) = self.unused.next() {
            return Ok(port);
        }
        let blocks = PORTS.step_by(BLOCK.into());
        let count = blocks.len();
        // Programs may outlive the process that started them, so the next process starts at another block.
        let mut blocks = blocks.cycle().skip(process::id() as usize % count).take(count);
        let guard = blocks.find_map(|first| TcpListener::bind((Ipv4Addr::LOCALHOST, first)).ok());
        let guard = guard.ok_or_else(|| {
            io::Error::new(io::ErrorKind::AddrInUse, format!("no port in {PORTS:?} is free"))
        })?;
        let first = guard.local_addr()?.port();
        self.guards.push(guard);
        self.unused = first + 1..first + BLOCK;
        self.take()
    }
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
    fn two_processes_that_start_at_the_same_block_share_no_port() {
        let (mut one, mut other) = (Reserved::NOTHING, Reserved::NOTHING);
        let ports = BTreeSet::from_iter((0..120).flat_map(|_| [one.take().unwrap(), other.take().unwrap()]));
        assert_eq!(ports.len(), 240);
    }

    #[test]
    fn an_address_of_another_machine_is_an_error_that_names_it() {
        let error = free_port_on([192, 0, 2, 1].into()).unwrap_err();
        assert!(error.to_string().contains("192.0.2.1"), "{error}");
    }
}
