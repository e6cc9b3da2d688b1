//! Waits for a change outside of this program, by asking again and again until a deadline.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};

const PAUSE: Duration = Duration::from_millis(200);

/// Asks until `look` returns `Ok(Ok(…))`. After the deadline it fails with the reason in the last answer.
///
/// `look` returns `Ok(Err(reason))` to be asked again, and `Err` if there is no use in waiting longer.
pub async fn until<T>(
    what: &str,
    seconds: u64,
    mut look: impl AsyncFnMut() -> Result<Result<T, String>>,
) -> Result<T> {
    let deadline = Instant::now() + Duration::from_secs(seconds);
    loop {
        let why = match look().await? {
            Ok(value) => return Ok(value),
            Err(why) => why,
        };
        if Instant::now() > deadline {
            bail!("{what}: not within {seconds} s; at last: {why}");
        }
        tokio::time::sleep(PAUSE).await;
    }
}
