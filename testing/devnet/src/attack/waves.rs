//! The attacks. Each uses its own loopback addresses, as if it came from other machines than the honest client.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::atomic::{AtomicUsize, Ordering},
    time::Duration,
};

use anyhow::Context;
use futures::{
    StreamExt,
    future::{join_all, pending},
    stream,
};
use igra_config::defaults::RATE_LIMIT_PER_SECOND;
use igra_group::Sompi;
use serde_json::{Value, json};
use tokio::{
    io::AsyncWriteExt,
    net::{TcpSocket, TcpStream},
    time::{interval, sleep, timeout},
};

use super::Attack;
use crate::{ApiClient, Fleet, Signer};

/// The number of clients that send unpayable events to each member.
const SENDERS: u8 = 20;

const CONTRADICTED: u32 = 100;

/// More connections than the ports accept.
const UNREAD_OF_API: usize = 600;
const UNREAD_OF_ADMIN: usize = 100;
/// Events with long memos, which make the answers of the API long.
const LONG_EVENTS: u32 = 60;
const MEMO_BYTES: usize = 1_024;
/// The number of addresses that these connections come from.
const READERS: usize = 10;
/// Requests on one connection. Their answers fill the buffers that the system has for a connection.
const REQUESTS: usize = 300;
/// The smallest size that the system allows.
const RECEIVE_BUFFER: u32 = 2_048;
/// After this time a new connection takes the place of the old one.
const HELD: Duration = Duration::from_secs(12);

const BODIES: usize = 500;
const BODY_BYTES: usize = 1024 * 1024;
/// The number of addresses that the bodies come from, since each address may have only a few requests at once.
const UNFINISHED_FROM: usize = 50;

/// Runs an attack for this long. Returns how many of its requests or connections the signers took.
pub(super) async fn run(
    attack: Attack,
    fleet: &Fleet,
    accomplice: &str,
    lasts: Duration,
) -> anyhow::Result<usize> {
    match attack {
        Attack::Nothing => {
            sleep(lasts).await;
            Ok(0)
        }
        Attack::UnpayableEvents => unpayable_events(fleet, accomplice, lasts).await,
        Attack::ContradictedIds => contradicted_ids(fleet, accomplice, lasts).await,
        Attack::UnreadAnswers => unread_answers(fleet, accomplice, lasts).await,
        Attack::UnfinishedBodies => Ok(unfinished_bodies(fleet, lasts).await),
    }
}

async fn unpayable_events(fleet: &Fleet, recipient: &str, lasts: Duration) -> anyhow::Result<usize> {
    let senders = (1..=SENDERS).flat_map(|sender| fleet.signers.iter().map(move |signer| (sender, signer)));
    let senders = senders.map(|(sender, signer)| async move {
        let api = from(signer, [127, 0, 1, sender])?;
        let mut clock = interval(Duration::from_secs(1) / RATE_LIMIT_PER_SECOND.get());
        let sends = (lasts.as_secs_f64() * f64::from(RATE_LIMIT_PER_SECOND.get())) as u32;
        let mut taken = 0;
        for number in 0..sends {
            clock.tick().await;
            let id = format!("unpayable-{}-{sender}-{number}", signer.name);
            taken += usize::from(is_taken(&api, &unpayable(&id, recipient, number)).await);
        }
        anyhow::Ok(taken)
    });
    sum(join_all(senders).await)
}

/// A request for more than there is, or for less than a coin may have. Some have a deadline in the year 58000.
fn unpayable(id: &str, recipient: &str, number: u32) -> Value {
    let amount = if number.is_multiple_of(2) { Sompi(u64::MAX) } else { Sompi(1) };
    let mut body = ApiClient::request(Fleet::SOURCE, id, recipient, amount);
    if number.is_multiple_of(3) {
        const YEAR_58000: u64 = 1_768_000_000_000;
        body["deadline"] = json!(YEAR_58000);
    }
    body
}

async fn contradicted_ids(fleet: &Fleet, recipient: &str, lasts: Duration) -> anyhow::Result<usize> {
    let apis: Vec<ApiClient> =
        fleet.signers.iter().map(|signer| from(signer, [127, 0, 2, 1])).collect::<anyhow::Result<_>>()?;
    let ids = (0..CONTRADICTED).map(|number| {
        let bodies = (1..).zip(&apis).map(move |(more, api)| {
            let (id, amount) = (format!("contradicted-{number}"), Sompi(igra_group::SOMPI_PER_KAS + more));
            (api, ApiClient::request(Fleet::SOURCE, &id, recipient, amount))
        });
        async move {
            sleep(lasts * number / CONTRADICTED).await;
            join_all(bodies.map(async |(api, body)| is_taken(api, &body).await)).await
        }
    });
    Ok(join_all(ids).await.into_iter().flatten().filter(|taken| *taken).count())
}

async fn unread_answers(fleet: &Fleet, recipient: &str, lasts: Duration) -> anyhow::Result<usize> {
    make_answers_long(fleet, recipient).await?;
    let taken = AtomicUsize::new(0);
    let ports = fleet.signers.iter().flat_map(|signer| {
        let (api, admin) = (signer.api.api(), signer.api.admin());
        [(api, "/v1/events?limit=500", UNREAD_OF_API), (admin, "/metrics", UNREAD_OF_ADMIN)]
    });
    let connections = ports.flat_map(|(to, path, connections)| {
        let request = format!("GET {path} HTTP/1.1\r\nhost: igra\r\n\r\n");
        (0..connections).map(move |number| (number, to, request.clone()))
    });
    let held = connections.map(async |(number, to, request)| {
        loop {
            // A new connection takes the place of a closed one.
            let _ = timeout(HELD, ask_and_hold(number, to, &request, &taken)).await;
        }
    });
    // These loops never end by themselves.
    let _: Result<Vec<()>, _> = timeout(lasts, join_all(held)).await;
    Ok(taken.load(Ordering::Relaxed))
}

/// Sends events with memos as long as they may be.
async fn make_answers_long(fleet: &Fleet, recipient: &str) -> anyhow::Result<()> {
    let api = from(&fleet.signers[0], [127, 0, 3, 250])?;
    let mut clock = interval(Duration::from_secs(1) / RATE_LIMIT_PER_SECOND.get());
    for number in 0..LONG_EVENTS {
        clock.tick().await;
        let (id, amount) = (format!("long-{number}"), Sompi(igra_group::SOMPI_PER_KAS));
        let mut body = ApiClient::request(Fleet::SOURCE, &id, recipient, amount);
        body["memo"] = "x".repeat(MEMO_BYTES).into();
        is_taken(&api, &body).await;
    }
    Ok(())
}

/// Sends requests and never reads an answer. Returns only if the connection cannot be made or is closed.
async fn ask_and_hold(number: usize, to: SocketAddr, request: &str, taken: &AtomicUsize) {
    let Some(mut stream) = connect(address(3, number % READERS), to, Some(RECEIVE_BUFFER)).await else {
        return sleep(Duration::from_millis(100)).await;
    };
    taken.fetch_add(1, Ordering::Relaxed);
    for _ in 0..REQUESTS {
        if stream.write_all(request.as_bytes()).await.is_err() {
            return;
        }
    }
    pending().await
}

/// Sends all bodies to the first member.
async fn unfinished_bodies(fleet: &Fleet, lasts: Duration) -> usize {
    let Some(to) = fleet.signers.first().map(|signer| signer.api.api()) else {
        return 0;
    };
    let head = format!(
        "POST /v1/events HTTP/1.1\r\nhost: igra\r\ncontent-type: application/json\r\ncontent-length: {BODY_BYTES}\r\n\r\n"
    );
    let bytes = [head.as_bytes(), &vec![b' '; BODY_BYTES - 1]].concat();
    let bytes = bytes.as_slice();
    let bodies = stream::iter(0..BODIES).map(|number| async move {
        let send = async {
            let mut stream = connect(address(4, number % UNFINISHED_FROM), to, None).await?;
            stream.write_all(bytes).await.ok()?;
            Some(stream)
        };
        let start = tokio::time::Instant::now();
        let Ok(Some(stream)) = timeout(lasts, send).await else {
            return 0;
        };
        tokio::time::sleep_until(start + lasts).await;
        drop(stream);
        1
    });
    bodies.buffer_unordered(BODIES).collect::<Vec<usize>>().await.into_iter().sum()
}

async fn connect(from: IpAddr, to: SocketAddr, receive_buffer: Option<u32>) -> Option<TcpStream> {
    let socket = TcpSocket::new_v4().ok()?;
    socket.bind(SocketAddr::new(from, 0)).ok()?;
    if let Some(bytes) = receive_buffer {
        socket.set_recv_buffer_size(bytes).ok()?;
    }
    socket.connect(to).await.ok()
}

fn address(net: u8, number: usize) -> IpAddr {
    let host = u8::try_from(number + 1).expect("no attack comes from more than 250 addresses");
    IpAddr::from([127, 0, net, host])
}

/// A client of a signer with this local address.
fn from(signer: &Signer, address: [u8; 4]) -> anyhow::Result<ApiClient> {
    signer.api.from_address(Ipv4Addr::from(address).into()).context("could not make a client")
}

async fn is_taken(api: &ApiClient, body: &Value) -> bool {
    api.post_event(body).await.is_ok_and(|answer| answer.status.is_success())
}

fn sum(taken: Vec<anyhow::Result<usize>>) -> anyhow::Result<usize> {
    taken.into_iter().sum()
}
