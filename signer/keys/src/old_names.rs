//! Names of release 8ba3da8 that have other names now.

use zeroize::Zeroizing;

use crate::Secret;

impl Secret {
    /// The 64 digits of the secret, without its date and its network.
    #[deprecated(note = "use `text`, which keeps the date and the network")]
    pub fn hex(&self) -> Zeroizing<String> {
        let mut text = self.text();
        text.truncate(2 * self.bytes().len());
        text
    }
}
