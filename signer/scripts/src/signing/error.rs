//! Why a signing file is refused.

use igra_group::{Digest, KeyError, MemberKey, WalletError};
use igra_tx::{AddressError, Outpoint};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// The bytes are not JSON with the fields of a signing file. The parser's own message is left out, because it quotes
    /// the text, which may be a key file that was passed by mistake.
    #[error("this is not a signing file, or it is damaged in line {line}: copy the file again")]
    Shape {
        /// The line at which the parser stopped.
        line: usize,
    },
    /// A later version wrote the file.
    #[error("the signing file has format {0}, which this version cannot read: upgrade igra")]
    Format(u32),
    /// The content does not match the fingerprint.
    #[error("the signing file was changed or damaged after it was prepared: copy the file again")]
    Damaged {
        /// The fingerprint of the content that the file has.
        actual: Digest,
    },
    #[error(transparent)]
    Key(#[from] KeyError),
    /// The keys and the threshold are not a wallet.
    #[error(transparent)]
    Wallet(#[from] WalletError),
    /// A destination is not an address on the wallet's network.
    #[error(transparent)]
    Address(#[from] AddressError),
    /// The wallet is not a Schnorr wallet.
    #[error("the group has the signature scheme ecdsa, for which this version cannot sign")]
    Ecdsa,
    /// The file has no input, or too many.
    #[error("a signing file must spend from 1 to {most} UTXOs")]
    InputCount { most: usize },
    /// The inputs cannot exist.
    #[error("a UTXO has the amount 0, or the UTXOs hold more KAS than can exist")]
    Amounts,
    /// Two inputs have the same outpoint.
    #[error("the UTXO {0} is spent twice")]
    SpentTwice(Outpoint),
    /// No Kaspa node would accept one of the transactions.
    #[error("transaction {number} {problem}")]
    Transaction {
        /// The position of the transaction in the file, from 1.
        number: usize,
        /// The rule that the transaction breaks.
        problem: &'static str,
    },
    /// The wallet does not have this key.
    #[error("the key {0} is not a member's key in the group of this signing file")]
    NotAMember(MemberKey),
    /// A signature by this key is missing, or does not verify.
    #[error(
        "the signatures of the key {0} are not valid for this signing file: that member must sign an unchanged copy"
    )]
    Signature(MemberKey),
    /// Two files that were to be merged have different transactions.
    #[error("the files are not copies of the same signing file")]
    NotACopy,
    /// Too few members have signed.
    #[error("only {signed} of the {needed} required members have signed")]
    Incomplete {
        /// The members that have signed.
        signed: usize,
        /// The members that must sign.
        needed: usize,
    },
}
