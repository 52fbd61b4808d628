//! Tests of the list of missing translations.

#![cfg(not(target_arch = "wasm32"))]

use std::collections::BTreeMap;

use ringside_tests::languages::{Texts, TranslationProblems};

#[test]
fn a_new_text_an_old_one_and_a_lost_value_are_named() {
    let mut texts = Texts::default();
    texts.add_source(
        r##"fn main() { show(text!("Save"), text!("Cut" in "link"), count!(keys, "# key", "# keys"), text!("{node} is down")); }"##,
    );
    let translations = [
        ("Cut [link]", "Getrennt"),
        ("# keys", "# Schlüssel"),
        ("# keys [one]", "# Schlüssel"),
        ("{node} is down", "{knoten} ist aus"),
        ("Load", "Laden"),
    ];
    let own = |(text, translation): (&str, &str)| (text.to_owned(), translation.to_owned());
    let gaps = texts.problems(&BTreeMap::from(translations.map(own)));
    let listed = |text: &str| vec![text.to_owned()];
    assert_eq!(
        gaps,
        TranslationProblems {
            missing: listed("Save"),
            unused: listed("Load"),
            wrong_placeholders: listed("{node} is down")
        }
    );
}
