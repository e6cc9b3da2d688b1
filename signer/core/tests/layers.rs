//! The modules of the core form layers, and no part knows another one.
#![allow(clippy::disallowed_methods, reason = "the sources are files")]

use std::{
    fs,
    path::{Path, PathBuf},
};

/// From the bottom up. A module may use those of its own layer and below.
const LAYERS: [&[&str]; 8] = [
    &["values", "rules"],
    &["messages"],
    &["records"],
    &["step", "setup"],
    &["parts"],
    &["facts", "gate"],
    &["coordinator"],
    &["flows", "restore", "reports"],
];

#[test]
fn no_module_uses_a_higher_layer() {
    for (place, layer) in LAYERS.iter().enumerate() {
        for (file, imports) in layer.iter().flat_map(|module| imports_in(&Path::new("src").join(module))) {
            // The promises take the gate's permit, which is plain data.
            let imports = imports.replace("gate::permit::", "");
            let higher = LAYERS[place + 1..].concat().into_iter().find(|module| names(&imports, module));
            assert_eq!(higher, None, "{}", file.display());
        }
    }
}

#[test]
fn no_part_uses_another_part() {
    let folders = fs::read_dir("src/parts").unwrap().map(|entry| entry.unwrap().path());
    for (file, imports) in folders.filter(|path| path.is_dir()).flat_map(|part| imports_in(&part)) {
        let is_top = file.ends_with("mod.rs");
        assert!(!(names(&imports, "parts") || is_top && names(&imports, "super")), "{}", file.display());
    }
}

fn names(imports: &str, module: &str) -> bool {
    imports.match_indices(&format!("{module}::")).any(|(at, _)| imports[..at].ends_with([' ', '{', ':']))
}

/// The `use` statements of each file of a module, without those of its tests.
fn imports_in(module: &Path) -> Vec<(PathBuf, String)> {
    if module.is_dir() {
        let inner = fs::read_dir(module).unwrap().map(|entry| entry.unwrap().path());
        return inner
            .filter(|path| !path.to_string_lossy().ends_with("tests.rs"))
            .flat_map(|path| imports_in(&path))
            .collect();
    }
    let file = module.with_extension("rs");
    let text = fs::read_to_string(&file).unwrap();
    let imports = text.split("\nuse ").skip(1).map(|rest| format!(" {}", rest.split(';').next().unwrap()));
    vec![(file, imports.collect())]
}
