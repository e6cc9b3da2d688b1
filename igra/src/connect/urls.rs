//! Reaches members without Kubernetes: each at a URL of its own, or all behind one load balancer.

use std::{path::PathBuf, str::FromStr, sync::Arc, time::Duration};

use anyhow::{Context, Result, ensure};
use clap::{ArgGroup, Args};
use futures::future::join_all;
use igra_api::{
    Client, Identity,
    client::{Token, Url},
    routes,
};
use tokio::time::timeout;

use crate::{
    connect::{
        allowed::Allowed,
        connection::{Connection, Member},
        round::ask_each,
        signer::Signer,
    },
    keys::Credentials,
    payments::Wallet,
    terminal::Progress,
};

/// So many new connections must lead to the same member before its URL gets an admin token.
const PROBES: usize = 8;

#[derive(Args, Clone, Debug)]
#[command(group = ArgGroup::new("direct").args(["url", "connection"]))]
pub struct UrlFlags {
    /// Without Kubernetes: the API of a member, as https://HOST or NAME=https://HOST:PORT/PREFIX. Repeat it for each
    /// member, or pass the URL of one load balancer in front of all members
    #[arg(long, value_name = "[NAME=]URL")]
    url: Vec<MemberUrl>,
    /// Without Kubernetes: an application's connection file, which has the URLs and the credentials
    #[arg(long, value_name = "FILE", value_parser = Connection::argument, conflicts_with = "access")]
    pub connection: Option<Arc<Connection>>,
    /// Without Kubernetes: the directory with your api.token, halt.token and approver.key, whichever the command needs
    #[arg(long, value_name = "DIR", requires = "url")]
    access: Option<PathBuf>,
}

/// The same for a command that runs beside the members, and calls them by pod names that their certificate may not list.
#[derive(Args, Debug)]
pub struct CompanionUrlFlags {
    #[command(flatten)]
    urls: UrlFlags,
    /// The members' TLS certificate, to accept under any host name. A ca.crt in the same directory is trusted too
    #[arg(long, value_name = "FILE", requires = "url")]
    member_cert: Option<PathBuf>,
    /// Refuse sensitive settings that the variable ALLOW does not list. The operator passes the name of its Secret
    #[arg(long, value_name = "SECRET")]
    allowed_by: Option<String>,
}

#[derive(Clone, Debug)]
pub struct MemberUrl {
    pub name: Option<String>,
    pub url: Url,
    pub as_given: String,
}

impl UrlFlags {
    pub fn are_given(&self) -> bool {
        !self.url.is_empty() || self.connection.is_some()
    }

    /// These flags, for an advised command.
    pub fn as_given(&self) -> String {
        let urls = self.url.iter().map(|it| ("--url", it.as_given.clone()));
        let files = [
            ("--connection", self.connection.as_ref().map(|it| &it.file)),
            ("--access", self.access.as_ref()),
        ];
        let files = files.into_iter().filter_map(|(flag, file)| Some((flag, file?.display().to_string())));
        Vec::from_iter(
            urls.chain(files).map(|(flag, value)| format!("{flag} {}", crate::terminal::shell_word(&value))),
        )
        .join(" ")
    }

    pub fn all(&self) -> Vec<MemberUrl> {
        let Some(connection) = &self.connection else { return self.url.clone() };
        let of_member = |Member { name, url }: &Member| MemberUrl {
            name: Some(name.clone()),
            url: url.parse::<Url>().expect("the file was checked").trusting(connection.ca.clone()),
            as_given: url.clone(),
        };
        connection.members.iter().map(of_member).collect()
    }

    pub fn access(&self) -> Option<Credentials> {
        self.access
            .clone()
            .map(Credentials::in_folder)
            .or_else(|| self.connection.clone().map(Credentials::of))
    }

    /// The token that reads and submits, if there is one.
    pub fn token(&self) -> Result<Option<Token>> {
        self.access().map_or(Ok(None), |access| access.token_if_there())
    }

    /// One signer for each URL, or for each member behind the only URL. Among several URLs each counts once, or a faulty
    /// member could pose as many and outvote the others.
    pub async fn signers(&self, token: &Option<Token>) -> Vec<Signer> {
        if let [MemberUrl { name: None, url, .. }] = &self.url[..] {
            let members = Client::members_at(url).await;
            if members.len() > 1 {
                let signer =
                    |name: &String| Signer::at(url, Some(name), token.clone()).behind_load_balancer();
                return members.iter().map(signer).collect();
            }
        }
        self.all().iter().map(|it| Signer::at(&it.url, it.name.as_deref(), token.clone())).collect()
    }

    /// The responding members, the silent members, and their wallet. Fails if none responds, or if their groups differ.
    pub async fn identify(&self) -> Result<(Vec<Signer>, Vec<Signer>, Wallet)> {
        self.identify_within(Duration::MAX).await
    }

    /// The same, but a member that needs longer than `patience` counts as one that does not answer.
    pub async fn identify_within(&self, patience: Duration) -> Result<(Vec<Signer>, Vec<Signer>, Wallet)> {
        let token = self.token()?;
        let mut all = self.signers(&token).await;
        let ask = async |signer: &mut Signer| {
            timeout(patience, signer.call(routes::IDENTITY, &())).await.ok().context("no response in time")?
        };
        let mut identities = ask_each(&mut all, ask).await;
        let answered = all.iter().zip(&identities).find_map(|(signer, it)| Some((signer, it.as_ref().ok()?)));
        let Some((first, &Identity { network, group, .. })) = answered else {
            let error = identities.pop().and_then(Result::err).context("no --url was specified")?;
            return Err(error.context(match token {
                Some(_) => "the request failed at every --url",
                None => {
                    "the request failed at every --url, and no token was sent (pass a directory that \
                     contains api.token with --access)"
                }
            }));
        };
        let (first, wallet) = (first.member.clone(), Wallet { network, group });
        ensure!(
            self.connection.iter().all(|it| (it.network, it.group_id) == (network, group)),
            "{first} is a member of another group than that of the connection file"
        );
        let (mut present, mut silent) = (Vec::new(), Vec::new());
        for (mut signer, identity) in all.into_iter().zip(identities) {
            match identity {
                Ok(identity) => {
                    ensure!(
                        identity.group == wallet.group,
                        "{first} and {} are members of different groups",
                        signer.member
                    );
                    let is_named = self.all().iter().any(|it| it.name.as_ref() == Some(&signer.member));
                    ensure!(
                        !is_named || identity.member == signer.member,
                        "the URL of {} leads to a member that calls itself {}",
                        signer.member,
                        identity.member
                    );
                    signer.member = identity.member;
                    present.push(signer);
                }
                Err(error) => {
                    Progress::new().warn(format!("continuing without {}: {error:#}", signer.member));
                    silent.push(signer);
                }
            }
        }
        Ok((present, silent, wallet))
    }

    /// The signer of a member with its admin token. One member could use the token of another, so it goes only to a URL
    /// that the user has given with the name, and that leads to no other member.
    pub async fn with_admin_token(&self, member: &str) -> Result<Option<Signer>> {
        let access = self.access().filter(|access| access.admin_token_made(member).is_some());
        let named = self.url.iter().find(|it| it.name.as_deref() == Some(member));
        let Some((access, MemberUrl { url, .. })) = access.zip(named) else { return Ok(None) };
        let (token, mut probes) = (self.token()?, Vec::new());
        probes.resize_with(PROBES, || Signer::at(url, None, token.clone()));
        for identity in join_all(probes.iter_mut().map(|probe| probe.call(routes::IDENTITY, &()))).await {
            let identity = identity.with_context(|| {
                format!("{url} responds only intermittently, so the admin token is not sent to it")
            })?;
            ensure!(
                identity.member == member,
                "{url} leads to members other than {member}, so the admin token is not sent to it"
            );
        }
        Ok(Some(Signer::at(url, Some(member), Some(access.admin_token(member)?))))
    }
}

impl CompanionUrlFlags {
    /// The operator passes the URLs of local members with their names. The others are `remoteUrls`, and get the token too.
    pub fn allowed(&self) -> Allowed {
        let remote = self.urls.url.iter().filter(|it| it.name.is_none()).map(|it| it.as_given.clone());
        Allowed::by(self.allowed_by.clone()).exactly("remoteUrls", remote)
    }

    pub fn resolve(&self) -> Result<UrlFlags> {
        self.allowed().enforce()?;
        let mut urls = self.urls.clone();
        for member in &mut urls.url {
            member.url = member.url.clone().sharing(self.member_cert.clone());
        }
        Ok(urls)
    }
}

impl FromStr for MemberUrl {
    type Err = igra_api::client::UrlError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let named = text.split_once('=').filter(|(name, _)| !name.is_empty() && !name.contains(':'));
        Ok(Self {
            name: named.map(|(name, _)| name.to_owned()),
            url: named.map_or(text, |(_, url)| url).parse()?,
            as_given: text.to_owned(),
        })
    }
}
