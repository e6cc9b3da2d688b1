//! Measures how fast the simulator is.

use std::time::Instant;

use igra_sim::{OmittedRule, run};

const SEEDS: u64 = 40;

/// Prints the number of virtual seconds for each real one.
pub fn report() {
    let start = Instant::now();
    let mut virtual_ms = 0;
    for seed in 0..SEEDS {
        let report = run(seed, OmittedRule::None, false);
        assert_eq!(report.violation, None, "seed {seed}");
        virtual_ms += report.virtual_ms;
    }
    let factor = virtual_ms as f64 / 1_000.0 / start.elapsed().as_secs_f64();
    println!("simulator: {factor:.0} virtual seconds a second over {SEEDS} seeds");
}
