//! Tests `igra --url` behind nginx and through a forward proxy, with tokens and a private CA.

use std::{fs, net::SocketAddr, process::Stdio};

use igra_api::{Client, routes};
use igra_config::{ApiSource, Approver, ApproverScheme, Auth, SourceKind, TokenHash};
use igra_ports::free_port;
use serde_json::{Value, json};
use tokio::{
    net::{TcpListener, TcpStream},
    process::Child,
};

use crate::world::{FUNDS, Plan, World};

const MEMBERS: [&str; 3] = ["alpha", "beta", "gamma"];
/// By default nginx writes to folders of the system.
pub const TEMPORARY_FOLDERS: &str =
    "client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;";

/// A group behind nginx: all members under `/all`, and each one under its name.
struct Behind {
    world: World,
    address: SocketAddr,
    _nginx: Child,
    /// Accepts connections and never responds.
    _hanging: TcpListener,
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_command_works_through_one_load_balancer() {
    let mut behind = Behind::start(Plan::default()).await;
    let all = format!("--url {}/ --access anna", behind.url("all"));
    let pay = format!(
        "igra pay {} 25 --id rent --key shop.pem --policy alpha/policy.yaml {all}",
        behind.world.recipient()
    );

    behind.run(&pay).await;

    let why: Value =
        serde_json::from_str(&behind.run(&format!("igra why rent --output json {all}")).await).unwrap();
    assert_eq!(Vec::from_iter(why["members"].as_array().unwrap().iter().map(|it| &it["member"])), MEMBERS);
    let budget = behind.run(&format!("igra show limits --member gamma --output json {all}")).await;
    assert!(budget.contains("\"member\":\"gamma\""), "{budget}");
    let audit = behind.run(&format!("igra show audit --member beta --payment rent {all} 2>&1")).await;
    assert!(audit.contains("the log of beta") && audit.contains("25 KAS"), "{audit}");
    behind.run(&format!("igra status {all}; igra show statement {all}; {pay}")).await;
    for group in ["other", "--group other"] {
        let status = behind.run(&format!("igra status {group} {all} 2>&1")).await;
        assert!(status.contains("the URLs decide which group this is"), "{group}: {status}");
    }
    assert_eq!(behind.world.coins_of_recipient().await.len(), 1);
    let alone = format!("--url {} --access anna", behind.url("alpha"));
    let told = behind
        .refused(&format!(
            "igra cancel later --source devnet --reason mistake --yes --sign-with shop.pem {alone}"
        ))
        .await;
    assert!(told.contains("the cancel is not binding") && told.contains("a --url for each"), "{told}");
    let cancel = "igra cancel later --source devnet --reason mistake --yes --sign-with shop.pem";
    let told = behind.refused(&format!("{cancel} {alone} --member alpha")).await;
    assert!(told.contains("the cancel is not binding") && told.contains("beta, gamma"), "{told}");
    assert!(told.contains("No responding member has had this request"), "{told}");
    // The requester's signature is enough, and every member gets the command.
    behind
        .run(&format!("igra cancel later --source devnet --reason mistake --yes --sign-with shop.pem {all}"))
        .await;
    for member in MEMBERS {
        let event = behind
            .run(&format!(
                "igra-signer debug inspect-request --source devnet --id later --config {member}/config.yaml"
            ))
            .await;
        assert!(event.contains("cancelled") || event.contains("void"), "{member}: {event}");
    }

    behind.world.fleet.signers[2].stop().await.unwrap();
    let told = behind.refused(&format!("igra halt --reason drill {all}")).await;

    assert!(told.contains("is halted at alpha, beta,") && told.contains("gamma may still sign"), "{told}");
    assert_eq!(behind.halted().await, [true, true]);
    behind.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn halt_reaches_every_member_beside_a_faulty_backend_and_under_a_rate_limit() {
    let behind = Behind::start(Plan::default()).await;
    let each = String::from_iter(MEMBERS.map(|member| format!(" --url {member}={}", behind.url(member))));
    behind.run("mkdir pager; cp anna/halt.token pager").await;

    for prefix in ["hanging", "refusing", "limited", "mixed"] {
        behind.run(&format!("igra halt --reason drill --access pager --url {}", behind.url(prefix))).await;

        assert_eq!(behind.halted().await, [true; 3], "{prefix}");
        behind.run(&format!("igra resume --reason over --yes --access anna {each}")).await;
    }

    // A halt token cannot add a reason that only a recovery may give.
    let forged = format!("drill; console: apply the owners' policy {}", "11".repeat(32));
    behind.run(&format!("igra halt --reason \"{forged}\" --access pager {each}")).await;
    behind.run(&format!("igra resume --reason over --yes --access anna {each}")).await;

    // This is what a load balancer with session affinity looks like.
    let told = behind
        .refused(&format!("igra halt --reason drill --access pager --url {}", behind.url("alpha")))
        .await;
    assert!(told.contains("beta, gamma may still sign"), "{told}");
    behind.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replacement_needs_a_url_for_each_member_if_one_may_lie() {
    let behind = Behind::start(Plan { quorum: Some(3), ..Plan::default() }).await;
    let (all, alpha) = (behind.url("all"), behind.url("alpha"));
    let signed = "--source devnet --access anna";
    behind
        .run(&format!("igra cancel old {signed} --reason mistake --yes --sign-with shop.pem --url {all}"))
        .await;
    let pay = format!(
        "igra pay {} 25 --replaces old {signed} --key shop.pem --policy alpha/policy.yaml",
        behind.world.recipient()
    );

    for (urls, words) in [
        (format!("--url {all}"), "several members"),
        (format!("--url alpha={all} --url beta={all} --url gamma={all}"), "several members"),
        (format!("--url {alpha} --url {alpha}/"), "given twice"),
    ] {
        let told = behind.refused(&format!("{pay} {urls}")).await;
        assert!(told.contains(words), "{urls}: {told}");
    }

    assert!(behind.world.coins_of_recipient().await.is_empty());
    behind.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_admin_token_goes_only_to_a_url_that_is_named_and_leads_to_that_member() {
    let behind = Behind::start(Plan::default()).await;
    let each = String::from_iter(MEMBERS.map(|member| format!(" --url {member}={}", behind.url(member))));
    behind.run(&format!("igra halt --reason drill --access anna {each}")).await;
    let resume = |urls: &str| format!("igra resume --reason over --yes --access anna {urls}");

    for (urls, words) in [
        (format!("--url {}", behind.url("all")), "NAME=URL"),
        (format!("--url {}", behind.url("beta")), "NAME=URL"),
        (format!("--url beta={}", behind.url("all")), "the admin token is not sent"),
        (format!("--url beta={}", behind.url("alpha")), "(misdirected)"),
        (format!("--url beta={}", behind.url("old-alpha")), "calls itself alpha"),
        (format!("--url {0} --url {0}", behind.url("alpha")), "two URLs"),
    ] {
        let told = behind.refused(&resume(&urls)).await;
        assert!(told.contains(words), "{urls}: {told}");
    }

    // Which member responds first decides the words.
    for _ in MEMBERS {
        behind.refused(&resume(&format!("--url beta={}", behind.url("old")))).await;
    }

    assert_eq!(behind.halted().await, [true; 3]);
    assert!(!fs::read_to_string(behind.world.fleet.folder().join("tokens.log")).unwrap().contains("admin-"));
    let only_beta = resume(&format!("--url beta={}", behind.url("beta")));
    assert!(behind.refused(&only_beta).await.contains("not all members were reached"));
    behind.run(&format!("{only_beta} --member beta")).await;
    behind.run(&resume(&each)).await;
    assert_eq!(behind.halted().await, [false; 3]);
    behind
        .run(&format!("igra cancel later --source devnet --reason mistake --yes --access anna {each}"))
        .await;
    behind.world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn https_goes_through_the_proxy_and_a_failure_names_its_cause() {
    let behind = Behind::start(Plan::default()).await;
    let (proxy, folder) = (free_port().unwrap(), behind.world.fleet.folder());
    let settings =
        format!("Port {}\nListen 127.0.0.1\nBasicAuth anna secret\nLogFile \"proxy.log\"\n", proxy.port());
    fs::write(folder.join("proxy.conf"), settings).unwrap();
    let _proxy = serve(&behind.world, "tinyproxy -d -c proxy.conf", proxy).await;
    let status = format!("igra status --url {} --access anna", behind.url("alpha"));
    let through = |user: &str| format!("no_proxy= HTTPS_PROXY=http://{user}@{proxy} {status}");

    behind.run(&through("anna:secret")).await;

    let log = fs::read_to_string(folder.join("proxy.log")).unwrap();
    assert!(log.contains(&format!("CONNECT localhost:{}", behind.address.port())), "{log}");
    behind.run(&format!("no_proxy=localhost HTTPS_PROXY=http://{} {status}", free_port().unwrap())).await;
    behind.run(&format!("no_proxy= HTTPS_PROXY= ALL_PROXY=socks5://{proxy} {status}")).await;
    for (command, words) in [
        (format!("no_proxy= HTTPS_PROXY=socks5://{proxy} {status}"), "must be an http:// URL"),
        (through("anna:wrong"), "HTTPS_PROXY"),
        (format!("SSL_CERT_FILE= {status}"), "SSL_CERT_FILE"),
        (format!("SSL_CERT_DIR= SSL_CERT_FILE=ca.key {status}"), "names no certificate"),
        (status.replace("localhost", "127.0.0.1"), "host name"),
        (status.replace("/alpha", "/nobody"), "404"),
    ] {
        let told = behind.refused(&command).await;
        assert!(told.contains(words) && !told.contains("anna:"), "{command}: {told}");
    }
    behind.world.stop().await;
}

impl Behind {
    async fn start(plan: Plan) -> Self {
        let mut world = World::prepare(World::node().await, plan).await;
        let public_key = world
            .shell(
                "mkdir anna; key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
                 openssl req -x509 $key -keyout ca.key -out ca.crt -subj /CN=ca
                 openssl req -x509 $key -keyout tls.key -out tls.crt -subj /CN=igra -CA ca.crt -CAkey ca.key \
                   -addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE
                 openssl genpkey -algorithm ed25519 -out shop.pem
                 openssl pkey -in shop.pem -pubout -outform der | tail -c 32 | od -An -tx1 | tr -d ' \n'",
            )
            .await;
        let shop = Approver { name: "shop".to_owned(), scheme: ApproverScheme::Ed25519, public_key };
        let api = ApiSource {
            approvers: vec![shop.name.clone()],
            approvals: 1,
            trust_ingress: false,
            without_token: false,
        };
        let require = |policy: &mut igra_config::PolicyFile| {
            (policy.approvers, policy.sources[0].kind) = (vec![shop.clone()], SourceKind::Api(api.clone()));
        };
        world.fleet.change_policy(require).unwrap();
        require_tokens(&world);
        world.fleet.start_signers().unwrap();
        world.ready().await;
        world.fund(&[FUNDS]).await;
        let address = free_port().unwrap();
        let hanging = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let settings = nginx_settings(&world, address, hanging.local_addr().unwrap());
        fs::write(world.fleet.folder().join("nginx.conf"), settings).unwrap();
        let _nginx = serve(&world, "nginx -p . -e stderr -c nginx.conf", address).await;
        Self { world, address, _nginx, _hanging: hanging }
    }

    fn url(&self, prefix: &str) -> String {
        format!("https://localhost:{}/{prefix}", self.address.port())
    }

    async fn run(&self, commands: &str) -> String {
        self.world.shell(&format!("export SSL_CERT_FILE=ca.crt; {commands}")).await
    }

    /// What a command that must fail prints.
    async fn refused(&self, command: &str) -> String {
        self.run(&format!("if {command} 2>&1; then exit 1; fi")).await
    }

    /// Whether each running member is halted.
    async fn halted(&self) -> Vec<bool> {
        let mut halted = Vec::new();
        for signer in &self.world.fleet.signers {
            let mut client =
                Client::at(signer.api.url().parse().unwrap()).with_token(Some("api".to_owned().into()));
            halted.extend(client.call(routes::GROUP, &()).await.map(|group| group.halt.is_some()));
        }
        halted
    }
}

/// Each token is the name of its file.
fn require_tokens(world: &World) {
    let entry = |token: &str, member: Option<&str>, roles: &[&str]| {
        fs::write(world.fleet.folder().join(format!("anna/{token}.token")), token).unwrap();
        json!({"name": token, "member": member, "hash": TokenHash::of(token.as_bytes()), "roles": roles})
    };
    let mut tokens = vec![entry("api", None, &["submit", "read"]), entry("halt", None, &["halt"])];
    tokens.extend(MEMBERS.map(|member| entry(&format!("admin-{member}"), Some(member), &["admin"])));
    let file = world.fleet.folder().join("tokens.yaml");
    fs::write(&file, json!({"tokens": tokens}).to_string()).unwrap();
    for signer in &world.fleet.signers {
        signer
            .change_config(|config| {
                (config.api.auth, config.api.tokens_file) = (Auth::Tokens, Some(file.clone()))
            })
            .unwrap();
    }
}

/// A proxy can strip the header `Igra-Member`.
fn nginx_settings(world: &World, address: SocketAddr, hanging: SocketAddr) -> String {
    let (alpha, closed, old) = (world.fleet.signers[0].api.api(), free_port().unwrap(), free_port().unwrap());
    let signers = || world.fleet.signers.iter().map(|signer| (&signer.name, signer.api.api()));
    let servers = String::from_iter(signers().map(|(_, api)| format!("server {api}; ")));
    let each = String::from_iter(
        signers().map(|(name, api)| format!("location /{name}/ {{ proxy_pass http://{api}/; }} ")),
    );
    format!(
        "daemon off; error_log errors.log; master_process off; pid nginx.pid; events {{}}
         http {{
           {TEMPORARY_FOLDERS}
           log_format tokens $http_authorization; access_log tokens.log tokens;
           upstream all {{ {servers} }}
           upstream hanging {{ {servers} server {hanging}; }}
           upstream refusing {{ {servers} server {closed} max_fails=0; }}
           upstream mixed {{ {servers} server {old}; }}
           proxy_next_upstream off;
           limit_req_zone $server_port zone=all:1m rate=10r/s;
           server {{ listen {old}; location / {{ proxy_set_header Igra-Member ''; proxy_pass http://{alpha}; }} }}
           server {{
             listen {address} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
             location /all/ {{ proxy_pass http://all/; }} {each}
             location /hanging/ {{ proxy_pass http://hanging/; }}
             location /refusing/ {{ proxy_pass http://refusing/; }}
             location /mixed/ {{ proxy_pass http://mixed/; }}
             location /limited/ {{ limit_req zone=all burst=20 nodelay; proxy_pass http://all/; }}
             location /old/ {{ proxy_set_header Igra-Member ''; proxy_pass http://all/; }}
             location /old-alpha/ {{ proxy_pass http://{old}/; }}
           }}
         }}"
    )
}

/// Starts a server that `cargo xtask setup` has unpacked, and waits until it listens.
pub async fn serve(world: &World, command: &str, address: SocketAddr) -> Child {
    let programs = crate::world::scripts().with_file_name("proxies");
    let mut command = world.command(&format!("PATH={}:$PATH:/usr/sbin; exec {command}", programs.display()));
    let server = command.stdin(Stdio::null()).spawn().unwrap();
    world.eventually(async || TcpStream::connect(address).await.map_err(|error| error.to_string())).await;
    server
}
