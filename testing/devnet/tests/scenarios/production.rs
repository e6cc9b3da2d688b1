//! Tests a group with the production profile. It counts transactions and UTXOs; the bench measures the time.

use std::{collections::BTreeSet, fs, future::pending, time::Duration};

use igra_devnet::{Profile, Testbed, TestbedOptions};
use igra_group::{SOMPI_PER_KAS, Sompi};
use tokio::time::{sleep, timeout};

const LINES: usize = 1_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_is_paid_in_batches_from_one_deposit_which_splits_into_many_utxos() {
    let mut options = TestbedOptions::new(Profile::Production, Sompi(1_000_000 * SOMPI_PER_KAS));
    options.pruning_depth = 600;
    let pay = async |testbed: &mut Testbed| {
        let Testbed { node, fleet, recipient, .. } = &*testbed;
        assert_eq!(node.utxos(&fleet.address()).await?.len(), 1);
        let lines: String =
            (0..LINES).map(|line| format!("line-{line},{recipient},10,for {line}\n")).collect();
        fs::write(fleet.folder().join("list.csv"), format!("id,address,amount,memo\n{lines}"))?;

        let sent =
            testbed.igra_pay()?.args(["--file", "list.csv", "--yes", "--timeout", "0s"]).output().await?;

        assert!(sent.status.success(), "{}", String::from_utf8_lossy(&sent.stderr));
        let is_paid = async {
            while node.utxos(recipient).await.unwrap().len() < LINES {
                sleep(Duration::from_secs(1)).await;
            }
        };
        timeout(Duration::from_secs(300), is_paid).await?;
        Ok((node.utxos(recipient).await?, node.utxos(&fleet.address()).await?.len()))
    };

    let (paid, utxos) = Testbed::run(&options, pending(), pay).await.unwrap().unwrap();

    let transactions = BTreeSet::from_iter(paid.iter().map(|utxo| &utxo.transaction)).len();
    assert_eq!(paid.len(), LINES);
    assert!(transactions <= 50 && utxos > 40, "{transactions} transactions, {utxos} UTXOs");
}
