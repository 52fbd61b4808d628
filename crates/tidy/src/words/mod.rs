//! Retired words, each with the field's term that replaces it.
//!
//! The rule reads the manual, the built-in scenarios and lessons, the program's texts, and the comments and names in
//! the code. Stored spellings stay, so it skips backticks, placeholders, and strings that are not sentences.

mod source;

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};

use super::Finding;
use super::links::prose;
use crate::files::TextFile;

/// The retired words and phrases, in lower case, and what to write instead.
const RETIRED: [(&[&str], &str); 17] = [
    (&["all orders"], "model checking"),
    (&["belief", "beliefs"], "view"),
    (&["copies"], "replicas"),
    (&["instruments"], "metrics"),
    (&["judge", "judged", "judgement", "judgements", "judges", "judging"], "check"),
    (&["knob", "knobs"], "setting"),
    (&["lamp", "lamps"], "vote"),
    (&["lens", "lenses"], "view"),
    (&["line of time"], "timeline"),
    (&["mend", "mended", "mends"], "heal"),
    (&["objective", "objectives"], "SLO"),
    (&["part file", "part files"], "shard file"),
    (&["promise", "promised", "promises"], "guarantee"),
    (&["debt", "debts"], "stale replicas"),
    (&["stand in", "stand ins"], "fallback"),
    (&["the page"], "the app"),
    (&["time stamp", "time stamps"], "timestamp"),
];

/// The phrases in which a retired word is the field's own term, or a released spelling.
const ALLOWED: [&str; 6] = [
    "service level objective",
    "stale copies",
    "page object",
    "copies >=",
    "slo.objectives",
    "objective=",
];

/// The macros whose literals the app shows.
const TEXT_MACROS: [&str; 3] = ["text", "label", "count"];

/// The crates that also write text without those macros, because it is never translated.
const ENGLISH_ONLY: [&str; 4] =
    ["crates/checker/src/", "crates/cli/src/", "crates/planning/src/", "crates/teaching/src/"];

/// Finds the retired words in a file's user-facing text, comments and names.
pub(super) fn check(file: &TextFile) -> Vec<Finding> {
    let texts =
        user_text(file).into_iter().chain(source::comments(file)).chain(source::names(file));
    let mut findings = Vec::new();
    // Most texts are names, and most names occur many times.
    let mut clean_texts = BTreeSet::new();
    for (line, text) in texts {
        if !clean_texts.insert(text.clone()) {
            continue;
        }
        let words = words(&text);
        for (phrases, term) in RETIRED {
            for phrase in phrases.iter().filter(|phrase| words.contains(&format!(" {phrase} "))) {
                let message = format!("The wording \"{phrase}\" is retired: write \"{term}\".");
                findings.push(Finding::new(file, line, message));
                clean_texts.remove(&text);
            }
        }
    }
    findings
}

/// Returns the pieces of text that users read in a file, with their line numbers.
fn user_text(file: &TextFile) -> Vec<(usize, String)> {
    let path = file.path.as_str();
    let lines = || (1..).zip(file.text.lines());
    let is_test_data = path.contains("/tests/") || path.contains("node_modules");
    match path.rsplit('.').next() {
        Some("md") if !is_test_data => {
            prose(&file.text).map(|(number, line)| (number, line.to_owned())).collect()
        }
        Some("json") if path.starts_with("crates/") && !is_test_data => {
            // A string without a space is a field name or a stored name.
            let strings = lines().flat_map(|(number, line)| {
                let sentences =
                    line.split('"').skip(1).step_by(2).filter(|text| text.contains(' '));
                sentences.map(move |text| (number, text.to_owned()))
            });
            strings.collect()
        }
        Some("rs") if !is_test_data && !path.ends_with("tests.rs") => {
            let source = file.text.split("\n#[cfg(test)]\nmod tests {").next().unwrap_or_default();
            let is_english_only = ENGLISH_ONLY.iter().any(|folder| path.starts_with(folder));
            let mut texts = Vec::new();
            // The compiler reports a file that is not Rust.
            collect_literals(source.parse().unwrap_or_default(), is_english_only, &mut texts);
            texts
        }
        _ => Vec::new(),
    }
}

/// Adds the literals in the text macros, and with `all_sentences` every other literal of several words.
fn collect_literals(tokens: TokenStream, all_sentences: bool, texts: &mut Vec<(usize, String)>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (index, token) in tokens.iter().enumerate() {
        match (token, &tokens[..index]) {
            // Attributes and doc comments are for contributors. The help is checked in docs/cli.md.
            (
                TokenTree::Group(_),
                [.., TokenTree::Punct(hash)] | [.., TokenTree::Punct(hash), TokenTree::Punct(_)],
            ) if hash.as_char() == '#' => {}
            (TokenTree::Group(group), [.., TokenTree::Ident(name), TokenTree::Punct(bang)])
                if bang.as_char() == '!' && TEXT_MACROS.iter().any(|known| name == known) =>
            {
                for argument in group.stream() {
                    if let TokenTree::Literal(literal) = argument {
                        texts.push((literal.span().start().line, literal.to_string()));
                    }
                }
            }
            (TokenTree::Group(group), _) => collect_literals(group.stream(), all_sentences, texts),
            (TokenTree::Literal(literal), _)
                if all_sentences && literal.to_string().contains(' ') =>
            {
                texts.push((literal.span().start().line, literal.to_string()));
            }
            _ => {}
        }
    }
}

/// Returns a text's words in lower case, with a space before and after each, and without code and allowed phrases.
fn words(text: &str) -> String {
    let outside_backticks: Vec<&str> = text.split('`').step_by(2).collect();
    let mut text = outside_backticks.join(" code ").to_lowercase();
    for (open, close) in [("{", "}"), ("](", ")")] {
        while let Some((before, rest)) = text.split_once(open) {
            text =
                format!("{before} code {}", rest.split_once(close).map_or("", |(_, after)| after));
        }
    }
    for phrase in ALLOWED {
        text = text.replace(phrase, " code ");
    }
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    format!(" {} ", words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file;

    fn lines(path: &str, text: &str) -> Vec<usize> {
        check(&file(path, text)).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn a_finding_names_the_word_and_its_replacement() {
        let findings = check(&file("docs/a.md", "# Title\nTwo Stand-ins vote.\n"));
        let message = "docs/a.md:2: The wording \"stand ins\" is retired: write \"fallback\".";
        assert_eq!(findings[0].to_string(), message);
    }

    #[test]
    fn code_links_and_the_fields_own_terms_are_allowed() {
        let page = "`lens=ring`, [views](lenses/mod.rs)\n```\nlens\n```\nService level objectives. Licences.\n";
        assert_eq!(lines("README.md", page), [0; 0]);
    }

    #[test]
    fn the_texts_of_the_app_are_read_without_their_placeholders() {
        let source = "fn a() {\ntext!(\"Set {knob}\", knob = setting);\nlabel!(\"Mend\");\n\
                      count!(n, \"# copy\", \"# copies\");\n}";
        assert_eq!(lines("web/src/a.rs", source), [3, 4]);
    }

    #[test]
    fn every_sentence_of_the_command_line_is_read_but_not_its_tests() {
        let source = "fn a() {\nprintln!(\"3 copies\");\njson(\"copies\");\n}\n\
                      #[cfg(test)]\nmod tests {\nconst A: &str = \"3 copies\";\n}";
        assert_eq!(lines("crates/cli/src/a.rs", source), [2]);
    }

    #[test]
    fn all_comments_are_read_without_their_examples() {
        let source = "//! A lens.\n//! ```\n//! open(\"?lens=ring\");\n//! ```\n/// A knob.\n\
                      const A: &str = \"http://a/lens\";\nconst B: u8 = 1; // A lamp.\n";
        assert_eq!(lines("crates/lab/tests/a.rs", source), [1, 5, 7]);
        assert_eq!(
            lines("static/a.js", "// The page.\nnew Promise(done);\n/** A lens. */"),
            [1, 3]
        );
        assert_eq!(lines("web/Cargo.toml", "# The page.\nlens = 1"), [1]);
    }

    #[test]
    fn names_are_read_word_by_word() {
        let source = "struct LensFrame;\nconst STAND_INS: u8 = 1;\nfn clamp(amend: u8) {}\n\
                      fn a() { html! { <b>{ is_judged }</b> } }";
        assert_eq!(lines("web/src/a.rs", source), [1, 2, 4]);
        assert_eq!(lines("static/a.css", ".a { width: clamp(1px) }\n.is-stand-in {}"), [2]);
    }

    #[test]
    fn deprecated_aliases_keep_their_names() {
        let source = "#[deprecated(note = \"renamed\")]\npub type Objective = SloTarget;\n\
                      #[deprecated]\npub fn mend(&self) { self.heal() }\npub struct Knob;";
        assert_eq!(lines("crates/sim/src/a.rs", source), [5]);
    }

    #[test]
    fn a_released_field_is_allowed_but_not_a_variable_of_that_name() {
        let source = "fn a() {\nf(totals.debt, Tallies { debt: 1 });\nlet debt = 1;\n}";
        assert_eq!(lines("crates/lab/src/a.rs", source), [3]);
    }

    #[test]
    fn the_sentences_of_a_story_are_read_but_not_its_stored_names() {
        let story = "{\"lens\": \"copies\",\n\"caption\": \"Three copies agree.\"}";
        assert_eq!(lines("crates/lab/scenarios/a/story.json", story), [2]);
    }
}
