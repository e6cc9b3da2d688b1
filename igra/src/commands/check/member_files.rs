//! The items of a group that runs without Kubernetes, from its members' `config.yaml` and policy files.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use igra_crds::{
    KaspaNodeSpec,
    checklist::{Id, Item, Settings},
};

use crate::policy::{Document, group_file};

/// These are about pods and Secrets.
const OF_A_CLUSTER: [Id; 4] = [Id::NetworkPolicy, Id::PlainKeys, Id::RefillJob, Id::Backups];

/// An item is met only if each member's files meet it.
pub fn items(files: &[PathBuf]) -> Result<Vec<Item>> {
    let mut groups = files.iter().map(|file| group_file::as_resource(file)).collect::<Result<Vec<_>>>()?;
    let (first, wallet) = groups.first().cloned().context("there is no --config")?;
    ensure!(
        groups.iter().all(|(_, it)| it.id() == wallet.id()),
        "the files in --config are of different groups"
    );
    let node_of = |name: &String| {
        let members = groups.iter().flat_map(|(group, _)| &group.spec.members).filter(|it| it.name == *name);
        members.flat_map(|it| &it.local).find_map(|local| local.kaspa_node.clone())
    };
    let mut members = first.spec.members;
    for member in &mut members {
        member
            .local
            .iter_mut()
            .for_each(|local| local.kaspa_node = node_of(&member.name).map(on_own_host(&member.name)));
    }
    let has_all = members.iter().flat_map(|it| &it.local).all(|local| local.kaspa_node.is_some());
    let mut all = Vec::<Item>::new();
    for (file, (group, wallet)) in files.iter().zip(&mut groups) {
        group.spec.members.clone_from(&members);
        let document = Document::read(&group_file::policy_of(file)?)?;
        let (rules, signed) =
            (document.rules()?, if let Document::Signed(it) = &document { Some(it) } else { None });
        let problem = signed.and_then(|it| it.check_for(wallet, it.binding().owners).err());
        let problem = problem.or_else(|| rules.check_for(wallet).err()).map(|it| it.what);
        let owners = signed.map(|it| it.owners().clone());
        for item in (Settings { group: &group.spec, wallet, rules, problem, owners }).items() {
            match all.iter_mut().find(|known| known.id == item.id) {
                Some(known) if known.fix.is_none() => *known = item,
                Some(_) => {}
                None => all.push(item),
            }
        }
    }
    all.retain(|item| !OF_A_CLUSTER.contains(&item.id));
    Ok(all.into_iter().map(|item| in_terms_of_files(item, has_all)).collect())
}

/// Members that each name `127.0.0.1` do not share a node.
fn on_own_host(member: &str) -> impl Fn(KaspaNodeSpec) -> KaspaNodeSpec {
    move |mut node| {
        for url in &mut node.endpoints {
            *url = ["127.0.0.1", "localhost", "[::1]"]
                .iter()
                .fold(url.clone(), |url, own| url.replace(own, member));
        }
        node
    }
}

fn in_terms_of_files(item: Item, has_all_members: bool) -> Item {
    let fix = match item.id {
        Id::SharedNodes if item.fix.is_none() && !has_all_members => {
            return Id::SharedNodes.unknown("pass the config.yaml of each member");
        }
        Id::SharedNodes => "run a Kaspa node for each member",
        Id::Depths => "remove `depths` from config.yaml",
        Id::Tokens => "set api.auth to tokens",
        Id::Tls => "set api.tls, or accept this item if only a proxy on the same host reaches the API",
        _ => return item,
    };
    Item { fix: item.fix.map(|_| fix.to_owned()), ..item }
}
