//! Measures how long `igra pay --file` reads a list, beside the floor of only checking its addresses.

use std::time::Instant;

use igra_group::Network;
use igra_lists as list;
use igra_signer::keys::test_keys::address;
use igra_tx::Script;

const LINES: usize = 100_000;

pub fn report() {
    let to = address(Network::Simnet, 3);
    let lines = (0..LINES).map(|number| format!("line-{number},{to},2.{number:05},prize {number}\n"));
    let text = format!("id,address,amount,memo\n{}", String::from_iter(lines));

    let began = Instant::now();
    let valid =
        (0..LINES).filter(|_| Script::of_address(Network::Simnet, std::hint::black_box(&to)).is_ok()).count();
    let floor = began.elapsed();
    let began = Instant::now();
    let lines =
        list::read(text.as_bytes(), "desk", Network::Simnet, &Default::default(), &Default::default())
            .expect("the list has its columns")
            .list
            .lines;
    let took = began.elapsed();

    assert_eq!((valid, lines.iter().filter(|line| line.request.is_ok()).count()), (LINES, LINES));
    println!(
        "a list of {LINES} lines is read in {:.2} s, {:.1} times as long as its addresses alone",
        took.as_secs_f64(),
        took.div_duration_f64(floor)
    );
}
