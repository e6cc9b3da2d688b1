//! Finds which module of a crate uses which, in `use` statements and in inline paths. A name counts for the module that
//! defines it, also behind re-exports and glob imports. Tests are left out.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::ToTokens;
use syn::{Item, UseTree};

/// For each module, such as `api::routes`, the modules that it uses and the names that it takes from them.
pub type Imports = BTreeMap<String, BTreeMap<String, BTreeSet<String>>>;

type Segments = Vec<String>;

/// Stops the search in modules that import each other with globs.
const MAX_DEPTH: usize = 8;

#[derive(Default)]
struct Module {
    defined: BTreeSet<String>,
    imported: BTreeMap<String, Segments>,
    globs: Vec<Segments>,
    used: BTreeSet<Segments>,
}

struct Crate(BTreeMap<Segments, Module>);

/// Reads the crate with this `lib.rs` or `main.rs`.
pub fn of_crate(root: &Path) -> Imports {
    let mut modules = Crate(BTreeMap::new());
    modules.read(root, root.parent().expect("a file is in a folder"), Vec::new());
    let mut imports = Imports::new();
    for (name, module) in &modules.0 {
        let used = imports.entry(name.join("::")).or_default();
        for path in &module.used {
            if let Some(home) = modules.home(name, path, 0).filter(|home| home != name) {
                used.entry(home.join("::")).or_default().extend(path.last().cloned());
            }
        }
    }
    imports
}

/// Each import that is part of a circle, as text. A module may use the modules that contain it, because a type and its
/// methods are often split that way.
pub fn circles(imports: &Imports) -> Vec<String> {
    let counts = |from: &str, to: &str| !to.is_empty() && !from.starts_with(&format!("{to}::"));
    let leads_to = |start: &String, goal: &String| {
        let (mut seen, mut open) = (BTreeSet::from([start]), vec![start]);
        while let Some(from) = open.pop() {
            let next = imports.get(from).into_iter().flat_map(BTreeMap::keys);
            open.extend(next.filter(|to| counts(from, to) && seen.insert(to)));
        }
        seen.contains(goal)
    };
    let all = imports.iter().flat_map(|(from, used)| used.iter().map(move |(to, names)| (from, to, names)));
    all.filter(|(from, to, _)| counts(from, to) && leads_to(to, from))
        .map(|(from, to, names)| format!("{from} uses {to}: {}", Vec::from_iter(names.clone()).join(", ")))
        .collect()
}

/// Each import of a top-level module from a later layer, as text.
pub fn upward(imports: &Imports, layers: &[&[&str]]) -> Vec<String> {
    let layer = |module: &str| {
        layers.iter().position(|layer| module.split("::").next().is_some_and(|top| layer.contains(&top)))
    };
    let all = imports.iter().flat_map(|(from, used)| used.keys().map(move |to| (from, to)));
    all.filter(|(from, to)| layer(from).zip(layer(to)).is_some_and(|(from, to)| from < to))
        .map(|(from, to)| format!("{from} uses {to}"))
        .collect()
}

/// Each import between two different children of a module, as text.
pub fn between_children(imports: &Imports, parent: &str) -> Vec<String> {
    let child =
        |module: &str| module.strip_prefix(&format!("{parent}::"))?.split("::").next().map(str::to_owned);
    let all = imports.iter().flat_map(|(from, used)| used.keys().map(move |to| (from, to)));
    all.filter(|(from, to)| child(from).zip(child(to)).is_some_and(|(from, to)| from != to))
        .map(|(from, to)| format!("{from} uses {to}"))
        .collect()
}

impl Crate {
    fn read(&mut self, file: &Path, folder: &Path, name: Segments) {
        let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let mut module = Module::default();
        for item in syn::parse_file(&text).expect("the file is Rust").items {
            let tokens = item.to_token_stream();
            match item {
                _ if is_for_tests(&tokens) => {}
                Item::Mod(child) if child.content.is_none() => {
                    let (child, place) =
                        (child.ident.to_string(), folder.join(child.ident.to_string().replace("r#", "")));
                    let file = Some(place.with_extension("rs")).filter(|file| file.exists());
                    self.read(
                        &file.unwrap_or(place.join("mod.rs")),
                        &place,
                        [name.clone(), vec![child]].concat(),
                    );
                }
                _ => module.scan(tokens, true),
            }
        }
        self.0.insert(name, module);
    }

    /// The module that defines what a path names. `None` for a module, and for an item of another crate.
    fn home(&self, from: &[String], path: &[String], depth: usize) -> Option<Segments> {
        let (first, rest) = path.split_first()?;
        let (module, child) = (self.0.get(from).filter(|_| depth < MAX_DEPTH)?, [from, &path[..1]].concat());
        match first.as_str() {
            "crate" => self.home(&[], rest, depth),
            "self" => self.home(from, rest, depth),
            "super" => self.home(from.split_last()?.1, rest, depth),
            _ if self.0.contains_key(&child) && !rest.is_empty() => self.home(&child, rest, depth),
            _ if module.defined.contains(first) => Some(from.to_vec()),
            _ => match module.imported.get(first) {
                Some(source) => self.home(from, &[source, rest].concat(), depth + 1),
                None => {
                    module.globs.iter().find_map(|glob| self.home(&self.module(from, glob)?, path, depth + 1))
                }
            },
        }
    }

    /// The module that a glob import names. A glob that imports the variants of an enum names none.
    fn module(&self, from: &[String], path: &[String]) -> Option<Segments> {
        let step = |mut here: Segments, segment: &String| {
            match segment.as_str() {
                "crate" => here.clear(),
                "self" => {}
                "super" => _ = here.pop(),
                child => here.push(child.to_owned()),
            }
            here
        };
        Some(path.iter().fold(from.to_vec(), step)).filter(|module| self.0.contains_key(module))
    }
}

impl Module {
    /// Works on tokens, so that it sees the paths in macros too.
    fn scan(&mut self, tokens: TokenStream, is_top: bool) {
        let mut rest = &Vec::from_iter(tokens)[..];
        let mut is_member = false;
        while let Some(first) = rest.first() {
            let taken = match rest {
                [TokenTree::Ident(word), next, ..] if word == "use" && !is_punct(next, '<') => {
                    let end = rest.iter().position(|token| is_punct(token, ';')).unwrap_or(rest.len());
                    let tree = syn::parse2(TokenStream::from_iter(rest[1..end].to_vec()));
                    tree.iter().for_each(|tree| self.import(Vec::new(), tree));
                    end
                }
                [TokenTree::Ident(word), TokenTree::Ident(name), ..]
                    if DEFINING.iter().any(|it| word == it) && name != "fn" =>
                {
                    self.defined.extend(is_top.then(|| name.to_string()));
                    2
                }
                [TokenTree::Ident(_), ..] if !is_member => self.path(rest),
                [TokenTree::Group(group), ..] => {
                    self.scan(group.stream(), false);
                    1
                }
                _ => 1,
            };
            (is_member, rest) = (is_punct(first, '.'), &rest[taken..]);
        }
    }

    /// Notes the path at the start of the tokens, and returns their number.
    fn path(&mut self, tokens: &[TokenTree]) -> usize {
        let (mut path, mut rest) = (vec![tokens[0].to_string()], &tokens[1..]);
        while let [one, two, TokenTree::Ident(next), later @ ..] = rest
            && is_punct(one, ':')
            && is_punct(two, ':')
        {
            path.push(next.to_string());
            rest = later;
        }
        let is_call =
            matches!(rest, [TokenTree::Group(group), ..] if group.delimiter() == Delimiter::Parenthesis);
        // A single word in lower case is usually a variable.
        if path.len() > 1 || is_call || path[0].starts_with(char::is_uppercase) {
            self.used.insert(path);
        }
        tokens.len() - rest.len()
    }

    fn import(&mut self, mut path: Segments, tree: &UseTree) {
        let (source, name) = match tree {
            UseTree::Path(next) => {
                return self.import([path, vec![next.ident.to_string()]].concat(), &next.tree);
            }
            UseTree::Group(group) => {
                return group.items.iter().for_each(|tree| self.import(path.clone(), tree));
            }
            UseTree::Glob(_) => return self.globs.push(path),
            UseTree::Name(name) => (&name.ident, None),
            UseTree::Rename(renamed) => (&renamed.ident, Some(renamed.rename.to_string())),
        };
        path.extend((source != "self").then(|| source.to_string()));
        self.imported.extend(name.or(path.last().cloned()).map(|name| (name, path.clone())));
        self.used.insert(path);
    }
}

const DEFINING: [&str; 7] = ["const", "enum", "fn", "static", "struct", "trait", "type"];

fn is_punct(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

fn is_for_tests(item: &TokenStream) -> bool {
    let is_attribute = |token: &TokenTree| !matches!(token, TokenTree::Ident(_));
    item.clone()
        .into_iter()
        .take_while(is_attribute)
        .any(|token| token.to_string().replace(' ', "") == "[cfg(test)]")
}
