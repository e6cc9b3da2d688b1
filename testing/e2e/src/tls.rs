//! Switches TLS on by the command of `docs/guides/expose-the-api.md`, and renews the certificate as cert-manager does.

use anyhow::{Result, ensure};

use crate::{recipient, recovery, shell::Shell, stage::Stage, status, wait::until};

const GROUP: &str = "kiosk";
const SERVICE: &str = "kiosk-api.kiosk";

pub async fn is_switched_on_and_renewed(stage: &Stage) -> Result<String> {
    let (shell, shop) = (Shell::new(stage, GROUP)?, recipient::new_address());
    recovery::found(&shell, &stage.node, &shop).await?;
    let fleet = shell.fleet().await?;
    shell.run(&status_from_a_pod("http", "/dev/null")).await?;

    shell
        .run(
            &shell.commands("guides/expose-the-api.md", "2. Configure the group")?.replace("treasury", GROUP),
        )
        .await?;
    until("the status to name the missing Secret", 90, async || {
        let members = fleet.status().await?["members"].to_string();
        Ok(if members.contains("waits_for_volumes") && members.contains("kiosk-tls") {
            Ok(())
        } else {
            Err(members)
        })
    })
    .await?;
    status::holds_once_it_says(&shell, &shop, "kiosk-tls").await?;
    issue(&shell, "first").await?;
    fleet.wait_for_change().await?;
    await_serving(&shell, "first").await?;
    shell.refused(&status_from_a_pod("http", "/dev/null"), "https").await?;
    let probes = stage.node.coins(&shop).await?.len();
    shell.run(&format!("igra pay {shop} 3 --group {GROUP} --id under-tls")).await?;
    shell.has_coins(&shop, probes + 1).await?;

    let lives = fleet.lives().await?;
    issue(&shell, "second").await?;
    await_serving(&shell, "second").await?;
    ensure!(fleet.lives().await? == lives, "a member restarted for the new certificate");
    fleet.condition("Ready", "True", 30).await?;
    halt_all(&shell).await?;
    stage.kubectl.remove_group(GROUP, GROUP).await?;
    Ok("plain calls are refused, igra pays, a new certificate needed no restart, and one pod halts all"
        .to_owned())
}

/// The certificate names only the Service, and the members call each other at their pods.
async fn halt_all(shell: &Shell<'_>) -> Result<()> {
    let command = format!(
        "cat $IGRA_HOME/*/halt.token | kubectl exec -i -n {GROUP} {GROUP}-alpha-0 -- \
         igra-signer halt --all --reason drill --token-file -"
    );
    // The kubelet may not have brought the new certificate into every pod yet.
    until("one member to halt all", 120, async || {
        Ok(shell.run(&command).await.map(drop).map_err(|error| format!("{error:#}")))
    })
    .await?;
    for member in ["beta", "gamma"] {
        let status = shell
            .run(&format!("kubectl exec -n {GROUP} {GROUP}-{member}-0 -- igra-signer halt status"))
            .await?;
        ensure!(status.contains("stopped: true"), "{member} is not halted: {status}");
    }
    Ok(())
}

/// Writes a new certificate into the Secret. The kubelet looks at a pod's Secrets at once if the pod changes.
async fn issue(shell: &Shell<'_>, name: &str) -> Result<()> {
    let extensions =
        format!("-addext subjectAltName=DNS:{SERVICE} -addext basicConstraints=critical,CA:FALSE");
    let commands = format!(
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.crt -subj /CN={name} {extensions}
         kubectl create secret tls {GROUP}-tls -n {GROUP} --cert {name}.crt --key {name}.key --dry-run=client -o yaml | kubectl apply -f -
         kubectl annotate pods --all -n {GROUP} --overwrite certificate={name}"
    );
    shell.run(&commands).await.map(drop)
}

/// Waits until the Service answers a client that trusts only this certificate.
async fn await_serving(shell: &Shell<'_>, name: &str) -> Result<()> {
    let command = status_from_a_pod("https", &format!("{name}.crt"));
    until(&format!("the API to serve {name}.crt"), 180, async || {
        Ok(shell.run(&command).await.map(drop).map_err(|error| format!("{error:#}")))
    })
    .await
}

/// `igra status` in a pod of another group, which calls the Service as a client in the cluster does.
fn status_from_a_pod(scheme: &str, trusted: &str) -> String {
    let inside = format!(
        "cd /dev/shm; read token; echo $token > api.token; cat > trusted.crt; \
         SSL_CERT_FILE=trusted.crt igra status --url {scheme}://{SERVICE}:8080 --access ."
    );
    format!(
        "cat $IGRA_HOME/*/api.token {trusted} | kubectl exec -i -n treasury treasury-alpha-0 -- sh -c '{inside}'"
    )
}
