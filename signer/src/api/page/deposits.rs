//! The page's section with the last deposits.

use igra_core::UnixSeconds;
use maud::{Markup, html};

use super::words;
use crate::books::{Deposit, Via};

/// Empty if there are none.
pub(super) fn section(deposits: &[Deposit], now: UnixSeconds) -> Markup {
    html! {
        @if !deposits.is_empty() {
            section aria-labelledby="deposits" {
                h2 #deposits { "Recently received" }
                table.payments {
                    thead { tr { th scope="col" { "Deposit" } th scope="col" { "Transaction" } } }
                    tbody {
                        @for deposit in deposits {
                            tr {
                                th scope="row" {
                                    span.amount { (words::kas(deposit.amount)) }
                                    @if let Some(origin) = origin(deposit.via, deposit.is_from_reserve) { small.own { (origin) } }
                                }
                                td {
                                    (words::id(&deposit.transaction.to_string()))
                                    small {
                                        "seen " (words::relative(deposit.seen, now))
                                        @if deposit.is_final { ", final" } @else { ", not final yet" }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// None for an ordinary transaction to the group's address.
pub(super) fn origin(via: Option<Via>, is_from_reserve: bool) -> Option<String> {
    match via? {
        Via::Direct | Via::ScriptHash(_) => is_from_reserve.then(|| "from the reserve".to_owned()),
        Via::Mining => Some("mining reward".to_owned()),
        Via::Account(account, _) => Some(format!("account {account}")),
    }
}
