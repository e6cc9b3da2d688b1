//! Checks JSON against a schema inside an OpenAPI description.

use boon::{Compiler, Schemas};
use serde_json::{Value, json};

/// Says what in a value does not fit a schema. The schema may refer to the components of the description.
pub fn misfit(description: &Value, schema: &Value, value: &Value) -> Option<String> {
    const PLACE: &str = "urn:igra:schema";
    let (mut compiler, mut schemas) = (Compiler::new(), Schemas::new());
    let whole = json!({ "allOf": [schema], "components": description["components"] });
    compiler.add_resource(PLACE, whole).expect("the place is a URL");
    let compiled = compiler.compile(PLACE, &mut schemas).expect("the description has valid schemas");
    schemas.validate(value, compiled).err().map(|error| format!("{error:#}"))
}
