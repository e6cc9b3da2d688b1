//! This person's credentials for a group, kept in their configuration folder: tokens, approver key and owner key.

use std::{
    env,
    ffi::OsString,
    fs,
    io::{ErrorKind, Write},
    os::unix::fs::{OpenOptionsExt, symlink},
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
};

use anyhow::{Context, Result, bail};
use igra_config::ApproverScheme;
use igra_crds::{SignerGroup, convert::group_of};
use igra_group::{GroupId, Network};
use igra_keys::{ApproverKey, KeyError, Secret, new_token};
use kube::ResourceExt;
use zeroize::Zeroizing;

use crate::{
    connect::connection::Connection,
    keys::{
        passphrase::Passphrase,
        personal::{self, KeyFile},
    },
};

#[derive(Clone)]
pub struct Credentials {
    pub folder: PathBuf,
    /// An application has this in place of the files.
    connection: Option<Arc<Connection>>,
    /// The passphrase of the keys, if the person has entered it for this command.
    passphrase: OnceLock<Zeroizing<String>>,
}

const NAME: &str = "name";
const TOKEN: &str = "api.token";
const HALT_TOKEN: &str = "halt.token";
const BACKUP_TOKEN: &str = "backup.token";
const APPROVER_KEY: &str = "approver.key";
const OWNER_KEY: &str = "owner.key";

impl Credentials {
    /// The folder belongs to the wallet, whatever the cluster and the namespace are called. A successor has the people of
    /// its predecessor, so its folder is a link to that one.
    pub fn to(group: &SignerGroup, id: GroupId) -> Result<Self> {
        let folder = configuration()?.join(group.name_any() + &ending(id));
        let predecessor = group_of(&group.spec).and_then(|wallet| Some(wallet.predecessor()?.id()));
        if let Some(old) = predecessor.filter(|_| !folder.exists()).and_then(|id| folder_names(id).next()) {
            symlink(old, &folder).with_context(|| format!("could not create {}", folder.display()))?;
        }
        Ok(Self::in_folder(folder))
    }

    pub fn in_folder(folder: PathBuf) -> Self {
        Self { folder, connection: None, passphrase: OnceLock::new() }
    }

    pub fn of(connection: Arc<Connection>) -> Self {
        Self { connection: Some(connection.clone()), ..Self::in_folder(connection.file.clone()) }
    }

    /// A new key is then encrypted with this passphrase, on any network.
    pub fn with_passphrase(self, passphrase: Option<Zeroizing<String>>) -> Self {
        Self { passphrase: passphrase.map(OnceLock::from).unwrap_or_default(), ..self }
    }

    /// Creates the missing credentials. On mainnet, the approver key is encrypted.
    pub fn make(&self, network: Network, administered: &[&str]) -> Result<()> {
        self.make_tokens(administered)?;
        let key = self.folder.join(APPROVER_KEY);
        if key.exists() {
            return Ok(());
        }
        if network == Network::Mainnet && self.entered().is_none() {
            _ = self.passphrase.set(Passphrase::for_new_key()?);
        }
        Ok(Secret::generate(network).write_with(&key, self.entered())?)
    }

    /// Creates the missing tokens, including an admin token for each of these members.
    pub fn make_tokens(&self, administered: &[&str]) -> Result<()> {
        fs::create_dir_all(&self.folder)
            .with_context(|| format!("could not create {}", self.folder.display()))?;
        let admin = administered.iter().map(|member| admin_file(member));
        [TOKEN, HALT_TOKEN]
            .map(str::to_owned)
            .into_iter()
            .chain(admin)
            .try_for_each(|name| self.make_token(&name))
    }

    /// Replaces every token that this person has.
    pub fn renew_tokens(&self) -> Result<()> {
        let files = fs::read_dir(&self.folder).into_iter().flatten().flatten().map(|entry| entry.path());
        for file in Vec::from_iter(files.filter(|file| file.extension().is_some_and(|it| it == "token"))) {
            fs::remove_file(&file).with_context(|| format!("could not replace {}", file.display()))?;
            write_new(&file, &new_token())?;
        }
        Ok(())
    }

    pub fn make_backup_token(&self) -> Result<Zeroizing<String>> {
        self.make_token(BACKUP_TOKEN)?;
        self.read(BACKUP_TOKEN, "")
    }

    /// `None` for everybody except the creator of the group.
    pub fn backup_token(&self) -> Option<Zeroizing<String>> {
        self.read(BACKUP_TOKEN, "").ok()
    }

    /// The file with this person's key as an owner of the group with this id, if `igra init` has put one here.
    pub fn owner_key_for(id: GroupId) -> Option<PathBuf> {
        let home = configuration().ok()?;
        folder_names(id).map(|name| home.join(name).join(OWNER_KEY)).find(|file| file.exists())
    }

    /// Keeps a copy of an owner's key file, and returns the path of the copy.
    pub fn keep_owner_key(&self, original: &Path) -> Result<PathBuf> {
        let copy = self.folder.join(OWNER_KEY);
        if !copy.exists() {
            fs::copy(original, &copy).with_context(|| format!("could not copy {}", original.display()))?;
        }
        Ok(copy)
    }

    /// Opens a key file of this person.
    pub fn open(&self, key: &Path) -> Result<ApproverKey> {
        personal::read_with(key, ApproverScheme::Schnorr, self.entered())
    }

    /// The name under which the group knows this person.
    pub fn name(&self) -> Option<String> {
        fs::read_to_string(self.folder.join(NAME)).ok().map(|name| name.trim().to_owned())
    }

    pub fn keep_name(&self, name: &str) -> Result<()> {
        let file = self.folder.join(NAME);
        fs::write(&file, name).with_context(|| format!("could not write {}", file.display()))
    }

    /// The token with which this person sends payments and reads the group's state.
    pub fn token(&self) -> Result<Zeroizing<String>> {
        self.read(TOKEN, "")
    }

    /// The same for a group whose API may be open. Fails if the folder has neither a token nor a key.
    pub fn token_if_there(&self) -> Result<Option<Zeroizing<String>>> {
        let has = |name| self.folder.join(name).exists();
        (has(TOKEN) || !has(APPROVER_KEY)).then(|| self.token()).transpose()
    }

    pub fn has_halt_token(&self) -> bool {
        self.folder.join(HALT_TOKEN).exists()
    }

    /// The token that halts signers, and does nothing else.
    pub fn halt_token(&self) -> Result<Zeroizing<String>> {
        self.read(HALT_TOKEN, "")
    }

    /// The admin token for one member. Each member has its own, because a member could reuse a token that it receives.
    pub fn admin_token(&self, member: &str) -> Result<Zeroizing<String>> {
        self.read(&admin_file(member), " --admin")
    }

    pub fn admin_token_made(&self, member: &str) -> Option<std::time::SystemTime> {
        fs::metadata(self.folder.join(admin_file(member))).ok()?.modified().ok()
    }

    pub fn approver(&self) -> Result<Option<ApproverKey>> {
        if let Some(connection) = &self.connection {
            return connection.key();
        }
        let file = self.folder.join(APPROVER_KEY);
        if !file.exists() {
            return Ok(None);
        }
        self.open(&file).map(Some)
    }

    /// The key that the flags name, or else the one of this access.
    pub fn key(access: Option<&Self>, flags: &KeyFile) -> Result<Option<ApproverKey>> {
        match &flags.key {
            Some(key) => personal::read(key, flags.scheme.into()).map(Some),
            None => access.map_or(Ok(None), Self::approver),
        }
    }

    /// Encrypts the key of this access, unless it is encrypted already.
    pub fn encrypt_key(&self) -> Result<()> {
        let file = self.folder.join(APPROVER_KEY);
        match Secret::read(&file) {
            Err(KeyError::PasswordNeeded(_)) => Ok(()),
            secret => Ok(secret?.replace(&file, Some(&Passphrase::for_new_key()?))?),
        }
    }

    fn entered(&self) -> Option<&str> {
        self.passphrase.get().map(|passphrase| passphrase.as_str())
    }

    fn make_token(&self, name: &str) -> Result<()> {
        let file = self.folder.join(name);
        if file.exists() { Ok(()) } else { write_new(&file, &new_token()) }
    }

    fn read(&self, name: &str, flag: &str) -> Result<Zeroizing<String>> {
        if let Some(connection) = self.connection.as_ref().filter(|_| [TOKEN, HALT_TOKEN].contains(&name)) {
            return Ok(connection.token.clone());
        }
        let file = self.folder.join(name);
        match fs::read(&file).map(Zeroizing::new) {
            Ok(bytes) => Ok(Zeroizing::new(igra_config::text::decode(&bytes).trim().to_owned())),
            Err(error) if error.kind() == ErrorKind::NotFound => bail!(
                "you have no token for this command on this machine: {} does not exist. `igra access request{flag}` \
                 creates it, and prints an access request that the person who runs the group passes to \
                 `igra access grant{flag}`{}",
                file.display(),
                if name == TOKEN {
                    ". For a service, save a token from `igra access create` in that file"
                } else {
                    ""
                }
            ),
            Err(error) => Err(error).with_context(|| format!("could not read {}", file.display())),
        }
    }
}

fn ending(id: GroupId) -> String {
    format!("-{}", &id.to_string()[..8])
}

/// The folders with credentials for the group with this id.
fn folder_names(id: GroupId) -> impl Iterator<Item = OsString> {
    let entries = configuration().ok().and_then(|home| fs::read_dir(home).ok()).into_iter().flatten();
    entries
        .flatten()
        .map(|it| it.file_name())
        .filter(move |name| name.to_string_lossy().ends_with(&ending(id)))
}

fn admin_file(member: &str) -> String {
    format!("admin-{member}.token")
}

/// `IGRA_HOME`, or `igra` in the user's configuration folder.
fn configuration() -> Result<PathBuf> {
    let set = |name: &str| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    set("IGRA_HOME")
        .or_else(|| set("XDG_CONFIG_HOME").map(|folder| folder.join("igra")))
        .or_else(|| set("HOME").map(|home| home.join(".config/igra")))
        .context("could not find your configuration directory: set HOME or IGRA_HOME")
}

fn write_new(file: &Path, text: &str) -> Result<()> {
    let opened = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(file);
    let written = opened.and_then(|mut opened| writeln!(opened, "{text}"));
    written.with_context(|| format!("could not write {}", file.display()))
}
