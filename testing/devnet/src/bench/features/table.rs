//! Puts the costs of the three runs into one table of ratios.

use igra_config::text::table;
use serde::Serialize;

#[derive(Serialize)]
pub(super) struct Run {
    pub history: u64,
    pub size: u32,
    pub rows: Vec<Row>,
}

#[derive(Serialize)]
pub(super) struct Row {
    /// The feature and its interface.
    pub name: String,
    /// The row of the same run with which this one is compared.
    pub floor: Option<&'static str>,
    /// `None` if the feature has failed.
    pub cost: Option<Cost>,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Cost {
    pub seconds: f64,
    /// That of the client's process. `None` if the row has none, or it ended before it was seen.
    pub peak_mib: Option<f64>,
}

impl Run {
    fn cost(&self, name: &str) -> Option<Cost> {
        self.rows.iter().find(|row| row.name == name)?.cost
    }
}

/// The first run is the reference. The second has a long history, and the third a tenfold input.
pub(super) fn of(runs: &[Run]) -> String {
    let head = [
        "",
        "seconds",
        "MiB",
        "long history: time",
        "memory",
        "tenfold input: time",
        "memory",
        "to the floor",
    ];
    let cell = |value: Option<f64>| value.map_or("-".to_owned(), |value| format!("{value:.2}"));
    let ratio = |of: Option<f64>, to: Option<f64>| cell(of.zip(to).map(|(of, to)| of / to));
    let line = |Row { name, floor, cost }: &Row| {
        let (seconds, mib) = (cost.map(|it| it.seconds), cost.and_then(|it| it.peak_mib));
        let mut cells = vec![name.clone(), cell(seconds), cell(mib)];
        for other in runs[1..].iter().map(|run| run.cost(name)) {
            cells.push(ratio(other.map(|it| it.seconds), seconds));
            cells.push(ratio(other.and_then(|it| it.peak_mib), mib));
        }
        let to_floor = |floor: &str| {
            let seconds = |run: &Run, name| Some(run.cost(name)?.seconds);
            Vec::from_iter(runs.iter().map(|run| ratio(seconds(run, name), seconds(run, floor)))).join(", ")
        };
        cells.extend(floor.map(to_floor));
        cells
    };
    let rows = runs.first().into_iter().flat_map(|run| &run.rows).map(line);
    table(std::iter::once(head.map(str::to_owned).to_vec()).chain(rows))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_ratio_is_to_the_first_run_or_to_the_floor_of_its_own_run() {
        let run = |list: f64, package: Option<f64>| {
            let row = |name: &str, floor, seconds: Option<f64>| Row {
                name: name.to_owned(),
                floor,
                cost: seconds.map(|seconds| Cost { seconds, peak_mib: Some(10.0 * seconds) }),
            };
            Run {
                history: 0,
                size: 0,
                rows: vec![row("list", None, Some(list)), row("package", Some("list"), package)],
            }
        };

        let table = of(&[run(2.0, Some(3.0)), run(4.0, None), run(20.0, Some(36.0))]);

        let last = Vec::from_iter(table.lines().last().unwrap().split_whitespace());
        assert_eq!(last.join(" "), "package 3.00 30.00 - - 12.00 12.00 1.50, -, 1.80");
    }
}
