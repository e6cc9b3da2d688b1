//! The Unix socket in the signer's data folder. Local CLI commands use the API over it without a token, because
//! everybody who can use the socket can read the signer's keys as well.

use std::{
    fs::{self, Permissions},
    io::{self, ErrorKind},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use igra_config::defaults::SOCKET_FILE;
use tokio::net::{UnixListener, UnixSocket};

const BACKLOG: u32 = 16;

pub fn path(data_dir: &Path) -> PathBuf {
    data_dir.join(SOCKET_FILE)
}

/// Opens the socket. Only the signer's own user and root can connect. No other signer may be using this data folder.
pub fn listen(data_dir: &Path) -> io::Result<UnixListener> {
    let path = path(data_dir);
    // A signer that was killed leaves its socket behind.
    fs::remove_file(&path).or_else(|error| match error.kind() {
        ErrorKind::NotFound => Ok(()),
        _ => Err(error),
    })?;
    let socket = UnixSocket::new_stream()?;
    socket.bind(&path)?;
    // Nobody can connect before `listen`, so the permissions are set in time.
    fs::set_permissions(&path, Permissions::from_mode(0o600))?;
    socket.listen(BACKLOG)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_user_can_use_the_socket_and_an_old_one_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        // A listener that is dropped leaves its file there.
        drop(listen(folder.path()).unwrap());
        let _listener = listen(folder.path()).unwrap();
        let mode = fs::metadata(path(folder.path())).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }
}
