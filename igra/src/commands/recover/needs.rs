//! Finds what a group needs and no backup holds: Secrets, and the person's permission to exec into pods.

use std::mem;

use anyhow::{Result, ensure};
use igra_crds::{SignerGroup, role::Role};
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use kube::{Api, ResourceExt, api::PostParams};
use serde_json::json;

use crate::{
    cluster::Cluster,
    keys::companion::{CompanionSecret, Given, command_for},
    terminal::{Progress, in_words},
};

/// Fails with everything that would keep these members from starting, or from getting the backup.
pub async fn check(cluster: &Cluster, group: &SignerGroup, members: &[String]) -> Result<()> {
    let (spec, namespace) = (&group.spec, &cluster.namespace);
    let local = || spec.members.iter().filter(|it| members.contains(&it.name)).flat_map(|it| &it.local);
    let pods = local().flat_map(|it| &it.pod).chain(&spec.pod);
    let pulls = pods.flat_map(|pod| &pod.image_pull_secrets).flatten().map(|it| it.name.clone());
    // A pod starts without them if its Kubernetes node can get the image.
    for name in cluster.missing_secrets(pulls).await? {
        Progress::new().warn(format!("the image pull Secret {name} does not exist in namespace {namespace}"));
    }
    let mounted = local().flat_map(|it| &it.key_password_secret_ref);
    let secrets = cluster.missing_secrets(mounted.map(|it| it.name.clone())).await?;
    let mut steps = Vec::from_iter(secrets.iter().map(|name| format!("create the Secret {name}")));
    for member in members {
        let pod = format!("{}-{member}-0", group.name_any());
        if !may_exec(cluster, &pod).await? {
            steps.push(format!("get permission to create pods/exec for {pod}"));
        }
    }
    ensure!(
        steps.is_empty(),
        "nothing was changed. In namespace {namespace}, first {}",
        steps.join(", and ")
    );
    Ok(())
}

/// Gives each companion a Secret with a token that works. Returns the steps that are left to the person, because the group
/// is recovered even if this fails. `from` is the location of the backups, as the person has typed or confirmed it.
pub async fn provide_companions(
    cluster: &Cluster,
    group: &SignerGroup,
    (from, mut for_backup): (&str, Given),
    has_new_tokens: bool,
) -> Result<Vec<String>> {
    let (spec, mut steps) = (&group.spec, Vec::new());
    for role in Role::declared(spec) {
        let given = if role == Role::Backup { mem::take(&mut for_backup) } else { Given::default() };
        let provided = async {
            let mut secret = CompanionSecret::read(cluster, group, role, given).await?;
            // An editor may have changed the settings, so --yes allows only the usual ones.
            if secret.is_new() {
                secret.allow(&[], secret.is_usual_backup_to(from))?;
            }
            let may_get_token = secret.is_new() || has_new_tokens || secret.has_working_token().await?;
            ensure!(may_get_token, "its token was revoked or lost");
            secret.write(&Progress::new()).await
        };
        if let Err(error) = provided.await {
            let (noun, command) = (role.noun(), command_for(role, group));
            Progress::new()
                .warn(format!("the {noun} does not work until you run `{command}`: {}", in_words(&error)));
            steps.push(format!("Create the Secret of the {noun}: {command}"));
        }
    }
    let apart = spec.reserve.iter().map(|job| job.key_secret_ref.name.clone());
    let apart = apart.filter(|secret| *secret != Role::Reserve.object_name(&group.name_any()));
    for secret in cluster.missing_secrets(apart).await? {
        steps.push(format!(
            "Put the refill key into the Secret {secret}, as refill.key. Until then, an owner can run `igra \
             reserve refill`."
        ));
    }
    Ok(steps)
}

async fn may_exec(cluster: &Cluster, pod: &str) -> Result<bool> {
    let exec = json!({"namespace": cluster.namespace, "verb": "create", "resource": "pods", "subresource": "exec", "name": pod});
    let spec = serde_json::from_value(json!({"resourceAttributes": exec}))?;
    let review = SelfSubjectAccessReview { spec, ..Default::default() };
    let reviews = Api::<SelfSubjectAccessReview>::all(cluster.groups().into_client());
    Ok(reviews.create(&PostParams::default(), &review).await?.status.is_some_and(|it| it.allowed))
}
