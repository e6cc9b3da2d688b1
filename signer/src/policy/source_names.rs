//! Reads the former names of sources from a file beside the policy, where they survive the loss of all databases.

use std::{
    fs,
    io::{self, ErrorKind, Read},
    path::Path,
};

use igra_config::{ConfigError, SOURCE_NAMES_FILE, text};
use igra_core::SourceName;
use rustix::fs::{Mode, OFlags};

/// One name on each line. A missing file has none.
pub(crate) fn read(policy_file: &Path) -> Result<Vec<SourceName>, ConfigError> {
    let file = policy_file.with_file_name(SOURCE_NAMES_FILE);
    let bytes = match read_by_its_name(&file) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(source) => return Err(ConfigError::Read { file, source }),
    };
    let Some(names) = text::unicode(&bytes) else {
        return Err(ConfigError::Read { file, source: io::Error::other(text::NotUnicode) });
    };
    Ok(names.lines().map(|line| SourceName(line.trim().to_owned())).collect())
}

/// The API shows each line, so a symbolic link must not lead to a key. Kubernetes links to a file of the same name.
fn read_by_its_name(file: &Path) -> io::Result<Vec<u8>> {
    let target = fs::canonicalize(file)?;
    if target.file_name() != file.file_name() {
        return Err(io::Error::other("it is a symbolic link to a file with a different name"));
    }
    let opened =
        rustix::fs::open(&target, OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::CLOEXEC, Mode::empty())?;
    let mut bytes = Vec::new();
    fs::File::from(opened).read_to_end(&mut bytes).map(|_| bytes)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_link_is_followed_only_to_a_file_of_the_same_name() {
        for (target, expected) in
            [(SOURCE_NAMES_FILE, Some(vec![SourceName("desk".to_owned())])), ("signing.key", None)]
        {
            let [folder, elsewhere] = [(); 2].map(|()| tempfile::tempdir().unwrap());
            fs::write(elsewhere.path().join(target), "desk\n").unwrap();
            symlink(elsewhere.path().join(target), folder.path().join(SOURCE_NAMES_FILE)).unwrap();

            assert_eq!(read(&folder.path().join("policy.yaml")).ok(), expected);
        }
    }
}
