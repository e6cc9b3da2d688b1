//! Builds groups and configurations, for programs: the operator, the devnet and tests.

use std::path::PathBuf;

use igra_group::{
    Depths, Group, GroupError, Member, MemberKey, Network, Predecessor, SignatureScheme, Sompi, TransportId,
    Wallet, WalletError,
};

use crate::{
    AdminConfig, ApiConfig, AuditConfig, Auth, Config, GossipConfig, HostPort, KaspaNodeConfig, KeysConfig,
    LogConfig, MemberConfig, PredecessorConfig, TimingConfig, defaults,
};

/// The settings that all members of a group share. They are the upper half of every member's `config.yaml`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupConfig {
    pub network: Network,
    pub signature_scheme: SignatureScheme,
    /// m, the signatures that the script needs.
    pub threshold: u8,
    /// q, the approvals that a proposal needs before a member signs it. If it is none, the smallest safe number is
    /// used.
    pub quorum: Option<u8>,
    /// How deep coins and payments must lie, in DAA score.
    pub depths: Depths,
    /// Coins below this are never an input.
    pub dust_sompi: Sompi,
    /// The group whose coins move to this one.
    pub predecessor: Option<PredecessorConfig>,
    /// All members, in any order.
    pub members: Vec<MemberConfig>,
    /// The members' names in the order of the redeem script. If it is empty, they are sorted by their keys.
    pub script_order: Vec<String>,
    /// The address that the group must have.
    pub expected_address: Option<String>,
}

#[derive(Clone, Debug)]
pub struct GroupConfigBuilder(GroupConfig);

impl GroupConfig {
    /// A Schnorr group with this threshold, the default quorum and depths, and no members yet.
    ///
    /// ```
    /// # use igra_config::GroupConfig;
    /// # use igra_group::Network;
    /// let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798";
    /// let group = GroupConfig::builder(Network::Simnet, 1)
    ///     .member("alpha", key, "11".repeat(32).parse().unwrap(), ["127.0.0.1:31120".parse().unwrap()])
    ///     .build()
    ///     .unwrap();
    /// let config = group.config("alpha", "/var/lib/igra", "/etc/igra/keys", "grpc://127.0.0.1:16510");
    /// assert!(config.check().is_ok());
    /// ```
    pub fn builder(network: Network, threshold: u8) -> GroupConfigBuilder {
        GroupConfigBuilder(Self {
            network,
            signature_scheme: SignatureScheme::Schnorr,
            threshold,
            quorum: None,
            depths: Depths::default(),
            dust_sompi: Group::DEFAULT_DUST,
            predecessor: None,
            members: Vec::new(),
            script_order: Vec::new(),
            expected_address: None,
        })
    }

    pub fn group(&self) -> Result<Group, GroupError> {
        let members = self.members.iter().map(|member| {
            let key =
                MemberKey::from_hex(self.signature_scheme, &member.public_key).map_err(WalletError::Key)?;
            Ok(Member { name: member.name.clone(), key, transport: member.transport_id })
        });
        let members = members.collect::<Result<_, GroupError>>()?;
        let (network, scheme) = (self.network, self.signature_scheme);
        let group =
            Group::new(network, scheme, self.threshold, self.quorum, members, self.depths, self.dust_sompi)?
                .in_order(&self.script_order)?
                .expecting(self.expected_address.as_deref())?;
        match &self.predecessor {
            Some(predecessor) => group.after(predecessor.checked(network)?),
            None => Ok(group),
        }
    }

    /// A member's configuration with defaults for everything else: keys in `key_dir` as `signing.key` and
    /// `transport.key`, `policy.yaml` beside the file, and an API without tokens.
    ///
    /// The result is not checked. Callers change what they need. Then they call [`Config::check`], or write the file
    /// for [`Config::load`].
    pub fn config(
        &self,
        member: impl Into<String>,
        data_dir: impl Into<PathBuf>,
        key_dir: impl Into<PathBuf>,
        kaspa_node: impl Into<String>,
    ) -> Config {
        let Self {
            network,
            signature_scheme,
            threshold,
            quorum,
            depths,
            dust_sompi,
            predecessor,
            members,
            script_order,
            expected_address,
        } = self.clone();
        let key_dir = key_dir.into();
        Config {
            network,
            signature_scheme,
            threshold,
            quorum,
            depths,
            dust_sompi,
            predecessor,
            members,
            script_order,
            expected_address,
            member: member.into(),
            data_dir: data_dir.into(),
            volume_id: None,
            keys: KeysConfig {
                signing_key_file: key_dir.join(KeysConfig::SIGNING_KEY),
                transport_key_file: key_dir.join(KeysConfig::TRANSPORT_KEY),
                password_file: None,
                vault: None,
                vault_token_file: None,
            },
            kaspa_node: KaspaNodeConfig { endpoints: vec![kaspa_node.into()] },
            gossip: GossipConfig::default(),
            api: ApiConfig {
                listen: defaults::api_listen(),
                auth: Auth::None,
                tokens_file: None,
                rate_limit_per_second: defaults::RATE_LIMIT_PER_SECOND,
                rate_limit_burst: defaults::RATE_LIMIT_BURST,
                trusted_proxies: Vec::new(),
                tls: None,
            },
            admin: AdminConfig::default(),
            policy_file: defaults::policy_file(),
            timing: TimingConfig::default(),
            log: LogConfig::default(),
            log_settings_file: None,
            audit: AuditConfig::default(),
            events: None,
        }
    }
}

impl PredecessorConfig {
    /// The entry that belongs into the configuration of a group whose coins come from this one.
    pub fn of(group: &Group) -> Self {
        Self::from(&Predecessor { wallet: group.wallet().clone(), dust: group.dust() })
    }

    pub fn checked(&self, network: Network) -> Result<Predecessor, GroupError> {
        let keys = |texts: &[String]| {
            let keys = texts.iter().map(|key| MemberKey::from_hex(self.signature_scheme, key));
            keys.collect::<Result<_, _>>().map_err(WalletError::Key)
        };
        let mut wallet =
            Wallet::new(network, self.signature_scheme, self.threshold, keys(&self.public_keys)?)?;
        if !self.script_order.is_empty() {
            wallet = wallet.in_order(keys(&self.script_order)?)?;
        }
        Ok(Predecessor { wallet, dust: self.dust_sompi })
    }
}

impl From<&Predecessor> for PredecessorConfig {
    fn from(predecessor: &Predecessor) -> Self {
        let wallet = &predecessor.wallet;
        let public_keys: Vec<String> = wallet.keys().iter().map(ToString::to_string).collect();
        let script_order = if wallet.keys().is_sorted() { Vec::new() } else { public_keys.clone() };
        Self {
            signature_scheme: wallet.scheme(),
            threshold: wallet.threshold().needed(),
            public_keys,
            script_order,
            dust_sompi: predecessor.dust,
        }
    }
}

impl KeysConfig {
    /// Name of the file, and of the key in a Kubernetes Secret, that holds the signing key.
    pub const SIGNING_KEY: &str = "signing.key";
    /// The same for the transport key.
    pub const TRANSPORT_KEY: &str = "transport.key";
}

impl GroupConfigBuilder {
    /// Adds a member; their order does not matter.
    pub fn member(
        mut self,
        name: impl Into<String>,
        public_key: impl Into<String>,
        transport_id: TransportId,
        addresses: impl IntoIterator<Item = HostPort>,
    ) -> Self {
        self.0.members.push(MemberConfig {
            name: name.into(),
            public_key: public_key.into(),
            transport_id,
            addresses: addresses.into_iter().collect(),
        });
        self
    }

    /// Sets another quorum than the smallest safe one. A larger quorum tolerates more members that lie, and fewer that
    /// are away.
    pub fn quorum(mut self, quorum: u8) -> Self {
        self.0.quorum = Some(quorum);
        self
    }

    /// Replaces the default depths, which suit mainnet. A test network with slow blocks needs smaller ones.
    pub fn depths(mut self, depths: Depths) -> Self {
        self.0.depths = depths;
        self
    }

    /// Sets the smallest coin that may be an input.
    pub fn dust(mut self, dust: Sompi) -> Self {
        self.0.dust_sompi = dust;
        self
    }

    pub fn after(mut self, predecessor: PredecessorConfig) -> Self {
        self.0.predecessor = Some(predecessor);
        self
    }

    pub fn build(self) -> Result<GroupConfig, GroupError> {
        self.0.group()?;
        Ok(self.0)
    }
}

impl Config {
    /// The part that every member of the group shares.
    pub fn group_config(&self) -> GroupConfig {
        GroupConfig {
            network: self.network,
            signature_scheme: self.signature_scheme,
            threshold: self.threshold,
            quorum: self.quorum,
            depths: self.depths,
            dust_sompi: self.dust_sompi,
            predecessor: self.predecessor.clone(),
            members: self.members.clone(),
            script_order: self.script_order.clone(),
            expected_address: self.expected_address.clone(),
        }
    }
}
