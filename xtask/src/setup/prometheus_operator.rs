//! Provides the Prometheus operator, built from its Go module, and a Prometheus that can ask Kubernetes for its targets.
//! Debian's cannot. Only one long scenario needs them.

use std::path::PathBuf;

use anyhow::{Context, Result};

use super::{conda::Environment, finish, fnv1a, go_toolchain};
use crate::{
    places::{self, Places},
    programs::{command, logged, output},
    progress::say,
};

const MODULE: &str = "github.com/prometheus-operator/prometheus-operator";
const PROMETHEUS: Environment = Environment { name: "prometheus-2.34.0", packages: &["prometheus=2.34.0"] };

/// Returns a folder with `operator`, its `definitions` and `prometheus`.
pub fn provide(places: &Places) -> Result<PathBuf> {
    let module = places.root.join("xtask/prometheus-operator");
    let mark = fnv1a(places::read(&module.join("go.mod"))?.as_bytes());
    let folder = places.cache.join(format!("prometheus-operator-{mark}"));
    if folder.exists() {
        return Ok(folder);
    }
    let prometheus = PROMETHEUS.provide(places)?.context(
        "the scenario with the Prometheus operator needs conda-forge: put micromamba, mamba or conda on the path",
    )?;
    let go = go_toolchain::provide(places)?;
    say("setup: building the Prometheus operator from its Go module, once (usually 6 minutes on two cores)");
    let scratch = places.scratch("prometheus-operator")?;
    let mut build = go.command(&["build", "-trimpath", "-o"]);
    build.arg(scratch.join("operator")).arg(format!("{MODULE}/cmd/operator")).current_dir(&module);
    logged(&mut build, &places.logs()?.join("prometheus-operator.log"), "the Prometheus operator")?;
    let source = output(go.command(&["list", "-m", "-f", "{{.Dir}}", MODULE]).current_dir(&module))?;
    let definitions = format!("{}/example/prometheus-operator-crd", source.trim());
    output(command("cp", &["-R", "--no-preserve=mode", &definitions]).arg(scratch.join("definitions")))?;
    std::os::unix::fs::symlink(prometheus.join("bin/prometheus"), scratch.join("prometheus"))?;
    finish(&scratch, &folder)?;
    Ok(folder)
}
