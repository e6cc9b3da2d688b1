//! Replaces a file as a whole, so that a crash leaves the old file or the new one.

use std::{
    fs::{File, Permissions},
    io::{self, Write},
    os::unix::fs::PermissionsExt,
    path::Path,
};

use tempfile::NamedTempFile;

/// The mode of a file that anybody may read, as far as the umask allows.
pub const PUBLIC: u32 = 0o666;
/// The mode of a file with a secret.
pub const PRIVATE: u32 = 0o600;

/// The new file is on the disk when this returns. A symbolic link is replaced, and not followed, because the directory
/// may come from somebody else.
pub fn replace(path: &Path, content: &[u8], mode: u32) -> io::Result<File> {
    let mut unfinished = begin(path, mode)?;
    unfinished.write_all(content)?;
    finish(unfinished, path)
}

/// The first half of [`replace`], for a caller that writes the content itself.
pub fn begin(path: &Path, mode: u32) -> io::Result<NamedTempFile> {
    // A process that is killed leaves this file, so its name says what it is.
    let name = path.with_added_extension("unfinished-");
    tempfile::Builder::new()
        .prefix(name.file_name().unwrap_or_default())
        .permissions(Permissions::from_mode(mode))
        .tempfile_in(path.with_file_name("."))
}

/// The second half of [`replace`].
pub fn finish(unfinished: NamedTempFile, path: &Path) -> io::Result<File> {
    unfinished.as_file().sync_all()?;
    let file = unfinished.persist(path)?;
    sync_directory_of(path).map(|()| file)
}

/// Makes the name of a new file durable.
pub fn sync_directory_of(path: &Path) -> io::Result<()> {
    File::open(path.with_file_name("."))?.sync_all()
}

#[cfg(test)]
mod tests {
    use std::{fs, os::unix::fs::symlink};

    use super::*;

    #[test]
    fn no_symbolic_link_is_followed_and_nothing_is_left_behind() {
        let folder = tempfile::tempdir().unwrap();
        let [key, path] = ["key", "policy.yaml"].map(|it| folder.path().join(it));
        fs::write(&key, "secret").unwrap();
        symlink(&key, &path).unwrap();

        let file = replace(&path, b"signed", PRIVATE).unwrap();

        assert_eq!([key, path].map(|file| fs::read_to_string(file).unwrap()), ["secret", "signed"]);
        assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, PRIVATE);
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 2);
    }
}
