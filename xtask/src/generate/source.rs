//! Reads the rows of tables from Rust source. Only the first paragraph of a comment is for the manual.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use heck::{ToLowerCamelCase, ToSnakeCase};
use proc_macro2::{TokenStream, TokenTree};
use syn::{Attribute, Expr, ExprLit, GenericArgument, Item, ItemStruct, Lit, Meta, PathArguments, Type};

/// The last sentence of a field's comment can give its default, as in "Default: `10`." A test of `igra-config` checks it.
const DEFAULT: &str = " Default: ";

/// The name and the meaning of each variant.
pub fn variants(text: &str, name: &str) -> Result<Vec<Vec<String>>> {
    let found = syn::parse_file(text)?.items.into_iter().find_map(|item| match item {
        Item::Enum(item) if item.ident == name => Some(item),
        _ => None,
    });
    let found = found.with_context(|| format!("the file has no enum {name}"))?;
    let is_snake_case =
        (options(&found.attrs, "serde") + &options(&found.attrs, "strum")).contains("snake_case");
    let row = |variant: &syn::Variant| {
        let name = variant.ident.to_string();
        vec![
            format!("`{}`", if is_snake_case { name.to_snake_case() } else { name }),
            comment(&variant.attrs),
        ]
    };
    Ok(found.variants.iter().map(row).collect())
}

/// The path, the default and the meaning of each field of a struct, and of the structs in it.
pub fn settings(texts: &[String], name: &str) -> Result<Vec<Vec<String>>> {
    let mut forms = Forms::default();
    for text in texts {
        syn::parse_file(text)?.items.into_iter().for_each(|item| forms.add(item));
    }
    let mut rows = Vec::new();
    forms.rows(forms.of(name).with_context(|| format!("there is no struct {name}"))?, "", &mut rows);
    Ok(rows)
}

/// The name and the help text of each metric. These are a literal name and a literal sentence with a comma between them.
pub fn metrics(texts: &[String], prefix: &str) -> Result<Vec<Vec<String>>> {
    let mut found = BTreeMap::new();
    for text in texts {
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or(text);
        find_metrics(syn::parse_str(code)?, &mut found);
    }
    let row = |(name, help): (String, String)| {
        vec![format!("`{prefix}{}`", name.strip_prefix(prefix).unwrap_or(&name)), help]
    };
    let mut rows = Vec::from_iter(found.into_iter().map(row));
    rows.sort();
    Ok(rows)
}

fn find_metrics(tokens: TokenStream, found: &mut BTreeMap<String, String>) {
    let tokens = Vec::from_iter(tokens);
    let text = |token: &TokenTree| syn::parse2::<syn::LitStr>(token.clone().into()).ok().map(|it| it.value());
    for three in tokens.windows(3).filter(|three| three[1].to_string() == ",") {
        if let (Some(name), Some(help)) = (text(&three[0]), text(&three[2]))
            && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_')
            && help.ends_with('.')
        {
            found.insert(name, help);
        }
    }
    for token in tokens {
        if let TokenTree::Group(group) = token {
            find_metrics(group.stream(), found);
        }
    }
}

/// The structs that serde reads.
#[derive(Default)]
struct Forms {
    structs: BTreeMap<String, ItemStruct>,
    /// The types with `try_from`, each with the name of the type that is read in its place.
    converted: BTreeMap<String, String>,
}

impl Forms {
    fn add(&mut self, item: Item) {
        let (name, attributes) = match &item {
            Item::Struct(item) => (item.ident.to_string(), &item.attrs),
            Item::Enum(item) => (item.ident.to_string(), &item.attrs),
            _ => return,
        };
        let serde = options(attributes, "serde");
        if let Some(form) = value(&serde, "try_from") {
            self.converted.insert(name, form.to_owned());
        } else if let Item::Struct(item) = item
            && serde.contains("deny_unknown_fields")
        {
            self.structs.insert(name, item);
        }
    }

    fn of(&self, name: &str) -> Option<&ItemStruct> {
        self.structs.get(self.converted.get(name).map_or(name, String::as_str))
    }

    fn rows(&self, form: &ItemStruct, prefix: &str, rows: &mut Vec<Vec<String>>) {
        for field in &form.fields {
            let (serde, types) = (options(&field.attrs, "serde"), nested(&field.ty));
            let name = field.ident.as_ref().map(|name| name.to_string().to_lower_camel_case());
            let path = format!("{prefix}{}", value(&serde, "rename").or(name.as_deref()).unwrap_or_default());
            let has = |name: &str| types.iter().any(|it| it == name);
            let is_optional =
                has("Option") || has_default(&serde) || has_default(&options(&form.attrs, "serde"));
            let comment = comment(&field.attrs);
            let (meaning, default) = match comment.rsplit_once(DEFAULT) {
                Some((meaning, default)) => (meaning, default.trim_end_matches('.')),
                None => (comment.as_str(), if is_optional { "" } else { "required" }),
            };
            rows.push(vec![format!("`{path}`"), default.to_owned(), meaning.to_owned()]);
            if let Some(inner) = types.last().and_then(|name| self.of(name)) {
                self.rows(inner, &format!("{path}{}.", if has("Vec") { "[]" } else { "" }), rows);
            }
        }
    }
}

/// `Option<Vec<Rule>>` gives these three names.
fn nested(of: &Type) -> Vec<String> {
    let Type::Path(path) = of else { return Vec::new() };
    let Some(last) = path.path.segments.last() else { return Vec::new() };
    let mut names = vec![last.ident.to_string()];
    if let PathArguments::AngleBracketed(arguments) = &last.arguments
        && let Some(GenericArgument::Type(inner)) = arguments.args.first()
    {
        names.extend(nested(inner));
    }
    names
}

fn comment(attributes: &[Attribute]) -> String {
    let lines = attributes.iter().filter(|it| it.path().is_ident("doc")).filter_map(|it| match &it.meta {
        Meta::NameValue(syn::MetaNameValue {
            value: Expr::Lit(ExprLit { lit: Lit::Str(line), .. }), ..
        }) => Some(line.value().trim().to_owned()),
        _ => None,
    });
    Vec::from_iter(lines.take_while(|line| !line.is_empty())).join(" ")
}

/// The content of all attributes of a tool, such as `default , rename = "final"`.
fn options(attributes: &[Attribute], tool: &str) -> String {
    let lists =
        attributes.iter().filter(|it| it.path().is_ident(tool)).filter_map(|it| it.meta.require_list().ok());
    Vec::from_iter(lists.map(|list| list.tokens.to_string())).join(",")
}

fn value<'a>(options: &'a str, name: &str) -> Option<&'a str> {
    options.split(',').find_map(|it| it.trim().strip_prefix(name)?.strip_prefix(" = \"")?.strip_suffix('"'))
}

fn has_default(options: &str) -> bool {
    options.split(',').any(|option| option.trim().starts_with("default"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variant_has_the_name_that_users_see_and_its_first_paragraph() {
        let code = "#[strum(serialize_all = \"snake_case\")] enum Code {\n/// Too\n/// late.\n///\n/// Rust.\nTooLate }";

        assert_eq!(variants(code, "Code").unwrap(), [["`too_late`", "Too late."]]);
    }

    #[test]
    fn settings_follow_lists_and_conversions() {
        let code = r#"
            #[serde(deny_unknown_fields)]
            struct File {
                /// The rules.
                all_rules: Option<Vec<Rule>>,
            }
            #[serde(try_from = "RuleForm")]
            enum Rule {}
            #[serde(deny_unknown_fields)]
            struct RuleForm {
                /// The end.
                #[serde(rename = "final")]
                end: u8,
                /// The port. Default: `80`.
                #[serde(default = "port")]
                port: u16,
            }"#;

        let rows = settings(&[code.to_owned()], "File").unwrap();

        let expected = [
            ["`allRules`", "", "The rules."],
            ["`allRules[].final`", "required", "The end."],
            ["`allRules[].port`", "`80`", "The port."],
        ];
        assert_eq!(rows, expected);
    }

    #[test]
    fn metrics_are_found_with_or_without_their_prefix_but_not_in_tests() {
        let code = "fn new() { gauge(r, \"view\", \"The view.\", &[\"a\", \"b\"]); m!(\"x_up\", \"Is \\\n up.\"); }\n\
                    #[cfg(test)]\nmod tests { fn f() { gauge(\"test\", \"A test.\"); } }";

        let rows = metrics(&[code.to_owned()], "x_").unwrap();

        assert_eq!(rows, [["`x_up`", "Is up."], ["`x_view`", "The view."]]);
    }
}
