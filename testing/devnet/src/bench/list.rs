//! Measures how long `igra pay --file` and the group take to pay a list.

use std::{fs, time::Duration};

use anyhow::ensure;

use crate::{
    Testbed,
    load::{
        AMOUNT,
        meter::{Meter, Totals},
    },
    progress::Progress,
};

pub(super) async fn measure(testbed: &Testbed, lines: u32, progress: &Progress) -> anyhow::Result<Totals> {
    let Testbed { fleet, node, recipient, .. } = testbed;
    let line = |number| format!("line-{number},{recipient},{},invoice {number}\n", AMOUNT.to_kas());
    let list: String = (0..lines).map(line).collect();
    fs::write(fleet.folder().join("list.csv"), format!("id,address,amount,memo\n{list}"))?;
    let sending = async {
        let paid =
            testbed.igra_pay()?.args(["--file", "list.csv", "--yes", "--timeout", "0s"]).output().await?;
        ensure!(paid.status.success(), "igra pay failed: {}", String::from_utf8_lossy(&paid.stderr));
        Ok(lines as usize)
    };
    Meter::start(fleet, node, recipient).await?.measure(Duration::from_secs(10), progress, sending).await
}
