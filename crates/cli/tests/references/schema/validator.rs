//! A validator for the keywords of JSON Schema, draft 7, that the scenario schema uses.

use std::cell::RefCell;
use std::collections::BTreeMap;

use regex::Regex;
use serde_json::{Map, Value};

pub(super) struct Validator {
    root: Value,
    compiled_patterns: RefCell<BTreeMap<String, Regex>>,
}

impl Validator {
    pub(super) fn new(root: Value) -> Self {
        Self { root, compiled_patterns: RefCell::default() }
    }

    pub(super) fn accepts(&self, value: &Value) -> bool {
        self.fits(value, &self.root)
    }

    fn fits(&self, value: &Value, schema: &Value) -> bool {
        let keywords = schema.as_object().expect("a schema is an object");
        keywords.iter().all(|(keyword, argument)| self.meets(value, keyword, argument, schema))
    }

    /// Whether a value meets one keyword of `schema`. A keyword for another type of value is always met.
    fn meets(&self, value: &Value, keyword: &str, argument: &Value, schema: &Value) -> bool {
        let items = || argument.as_array().expect("a list").iter();
        let text = || argument.as_str().expect("a string");
        let limit = || argument.as_f64().expect("a number");
        let number = value.as_f64();
        let length = value.as_str().map(|text| text.chars().count() as f64);
        let item_count = value.as_array().map(|list| list.len() as f64);
        let field_count = value.as_object().map(|fields| fields.len() as f64);
        let fields = || value.as_object().into_iter().flat_map(Map::iter);
        let list = value.as_array().map_or(&[][..], Vec::as_slice);
        match keyword {
            "$schema" | "title" | "description" | "default" | "examples" | "definitions" => true,
            "$ref" => self.fits(value, self.root.pointer(&text()[1..]).expect("a valid reference")),
            "allOf" => items().all(|part| self.fits(value, part)),
            "anyOf" => items().any(|part| self.fits(value, part)),
            "not" => !self.fits(value, argument),
            "type" => has_type(value, text()),
            "enum" => {
                items().any(|item| item == value || (number.is_some() && item.as_f64() == number))
            }
            "minimum" => number.is_none_or(|number| number >= limit()),
            "maximum" => number.is_none_or(|number| number <= limit()),
            "exclusiveMinimum" => number.is_none_or(|number| number > limit()),
            "exclusiveMaximum" => number.is_none_or(|number| number < limit()),
            "minLength" => length.is_none_or(|length| length >= limit()),
            "maxLength" => length.is_none_or(|length| length <= limit()),
            "pattern" => value.as_str().is_none_or(|value| self.matches(value, text())),
            "minItems" => item_count.is_none_or(|count| count >= limit()),
            "maxItems" => item_count.is_none_or(|count| count <= limit()),
            "items" => list.iter().all(|item| self.fits(item, argument)),
            "uniqueItems" => (0..list.len()).all(|index| !list[..index].contains(&list[index])),
            "minProperties" => field_count.is_none_or(|count| count >= limit()),
            "maxProperties" => field_count.is_none_or(|count| count <= limit()),
            "required" => {
                !value.is_object() || items().all(|name| fields().any(|(field, _)| name == field))
            }
            "properties" => fields().all(|(name, field)| {
                argument.get(name).is_none_or(|field_schema| self.fits(field, field_schema))
            }),
            "additionalProperties" if *argument == false => {
                fields().all(|(name, _)| schema["properties"].get(name).is_some())
            }
            _ => panic!("the validator does not know {keyword}: {argument}"),
        }
    }

    fn matches(&self, text: &str, pattern: &str) -> bool {
        let mut compiled_patterns = self.compiled_patterns.borrow_mut();
        let compile = || Regex::new(pattern).expect("a valid pattern");
        compiled_patterns.entry(pattern.to_owned()).or_insert_with(compile).is_match(text)
    }
}

fn has_type(value: &Value, name: &str) -> bool {
    match name {
        "null" => value.is_null(),
        "boolean" => value.is_boolean(),
        "integer" => value.as_f64().is_some_and(|number| number.fract() == 0.0),
        "number" => value.is_number(),
        "string" => value.is_string(),
        "array" => value.is_array(),
        "object" => value.is_object(),
        _ => panic!("the validator does not know the type {name}"),
    }
}
