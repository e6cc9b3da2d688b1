//! Reports the results of the attacks to people and to programs.

use serde::Serialize;
use serde_json::json;

use super::{
    Attack,
    honest::Honest,
    vitals::{MAY_KEEP_KIB, Vitals},
};

/// A later payment is a finding. Without an attack an honest payment takes less than a second.
const LATEST_MS: u64 = 5_000;

/// The results of one attack.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Wave {
    pub attack: Attack,
    /// Requests or connections of the attackers that the signers took.
    pub taken: usize,
    pub honest: Honest,
    pub members: Vitals,
    /// Everything that should not have happened.
    pub findings: Vec<String>,
}

impl Wave {
    pub(super) fn new(attack: Attack, taken: usize, honest: Honest, members: Vitals) -> Self {
        let findings = findings(&honest, &members);
        Self { attack, taken, honest, members, findings }
    }
}

fn findings(honest: &Honest, members: &Vitals) -> Vec<String> {
    let mut findings = Vec::new();
    let late = honest.times.iter().filter(|time| **time > LATEST_MS).count();
    if late > 0 {
        let latest = honest.times.last().copied().unwrap_or_default() / 1000;
        findings.push(format!(
            "{late} of {} honest payments came later than {} s, the last one after {latest} s",
            honest.asked,
            LATEST_MS / 1000
        ));
    }
    if honest.paid < honest.asked {
        let unpaid = honest.asked - honest.paid;
        findings.push(format!("{unpaid} of {} honest payments did not come within a minute", honest.asked));
    }
    for (name, vital) in &members.0 {
        if vital.memory_after_kib == 0 {
            findings.push(format!("{name} is gone"));
        }
        if vital.kept_kib() > MAY_KEEP_KIB {
            findings.push(format!("{name} keeps {} MiB", vital.kept_kib() / 1024));
        }
        for (probe, failed) in [("live", vital.failed_live), ("ready", vital.failed_ready)] {
            if failed > 0 {
                findings
                    .push(format!("{name} failed {failed} of {} probes of /health/{probe}", vital.probes));
            }
        }
    }
    findings
}

/// Prints a table to standard error and JSON to standard output.
pub(super) fn print(waves: &[Wave]) {
    let [attack, taken, asked, paid, late, memory] =
        ["attack", "taken", "honest", "paid", "latest s", "MiB before / peak / after"];
    eprintln!("\n{attack:<20}{taken:>8}{asked:>8}{paid:>6}{late:>10}  {memory}");
    for wave in waves {
        let Honest { asked, paid, times } = &wave.honest;
        let latest = times.last().copied().unwrap_or_default() as f64 / 1000.0;
        let memory: Vec<String> = wave
            .members
            .0
            .values()
            .map(|vital| {
                let mib = [vital.memory_before_kib, vital.memory_peak_kib, vital.memory_after_kib]
                    .map(|kib| (kib / 1024).to_string());
                mib.join("/")
            })
            .collect();
        let (name, taken, memory) = (wave.attack.name(), wave.taken, memory.join("  "));
        eprintln!("{name:<20}{taken:>8}{asked:>8}{paid:>6}{latest:>10.2}  {memory}");
        for finding in &wave.findings {
            eprintln!("  finding: {finding}");
        }
    }
    let profile = if cfg!(debug_assertions) { "debug" } else { "release" };
    println!("{}", json!({ "attacks": waves, "profile": profile }));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::attack::vitals::Vital;

    #[test]
    fn only_harm_to_honest_clients_is_a_finding() {
        let vital = Vital {
            memory_before_kib: 50_000,
            memory_peak_kib: 600_000,
            memory_after_kib: 60_000,
            probes: 30,
            ..Vital::default()
        };
        let members = |vital: Vital| Vitals([("alpha".to_owned(), vital)].into());
        let honest = Honest { asked: 3, paid: 3, times: vec![80, 90, 5_000] };
        assert_eq!(findings(&honest, &members(vital.clone())), Vec::<String>::new());

        let late = Honest { times: vec![80, 90, 9_500], ..honest.clone() };
        let unpaid = Honest { paid: 2, times: vec![80, 90], ..honest.clone() };
        let told = |honest: &Honest, vital: Vital| findings(honest, &members(vital)).join("; ");
        assert!(told(&late, vital.clone()).starts_with("1 of 3 honest payments came later than 5 s"));
        assert!(told(&unpaid, vital.clone()).starts_with("1 of 3 honest payments did not come"));
        for (harmed, finding) in [
            (Vital { memory_after_kib: 150_000, ..vital.clone() }, "alpha keeps 97 MiB"),
            (Vital { memory_after_kib: 0, ..vital.clone() }, "alpha is gone"),
            (Vital { failed_live: 2, ..vital.clone() }, "alpha failed 2 of 30 probes of /health/live"),
        ] {
            assert_eq!(told(&honest, harmed), finding);
        }
    }
}
