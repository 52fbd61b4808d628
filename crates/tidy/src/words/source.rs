//! Extracts the comments and the names of a source file as plain text, with their line numbers.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use super::TEXT_MACROS;
use crate::files::TextFile;

/// The public fields of the core crates that contain a retired word. They are released, and a field cannot have an alias.
const RELEASED_FIELDS: [&str; 6] =
    ["debt", "judgements", "most_debt", "objective", "objectives", "unjudged"];

/// The public variants of the core crates that contain a retired word.
const RELEASED_VARIANTS: [&str; 2] = ["Mend", "StandIn"];

/// The placeholders that contain a retired word. Translation files store them.
const STORED_PLACEHOLDERS: [&str; 6] =
    ["OBJECTIVES_MAX", "belief", "knob", "objective", "promise", "stand_ins"];

/// Returns the comments of a Rust, JavaScript, TOML or YAML file.
pub(super) fn comments(file: &TextFile) -> Vec<(usize, String)> {
    let markers: &[&str] = match file.path.rsplit('.').next() {
        Some("rs") => return rust_comments(&file.text),
        Some("js" | "mjs") => &["//", "/*", "*"],
        Some("toml" | "yml") => &["#"],
        _ => &[],
    };
    let is_comment =
        |line: &str| markers.iter().any(|marker| line.trim_start().starts_with(marker));
    numbered_lines(&file.text).filter(|(_, line)| is_comment(line)).collect()
}

/// Returns the identifiers of a Rust file, each split into words, or every line of a stylesheet.
pub(super) fn names(file: &TextFile) -> Vec<(usize, String)> {
    let mut names = Vec::new();
    if file.has_extension("rs") {
        collect_names(file.text.parse().unwrap_or_default(), false, &mut names);
        // In the app, `Promise` is JavaScript's type.
        names.retain(|(_, name)| name != "Promise" || !file.path.starts_with("web/"));
    } else if file.has_extension("css") {
        // Braces would be skipped as placeholders.
        names.extend(numbered_lines(&file.text.replace(['{', '}'], " ")));
    }
    names
}

fn numbered_lines(text: &str) -> impl Iterator<Item = (usize, String)> {
    (1..).zip(text.lines().map(str::to_owned))
}

/// Returns the line comments and doc comments of Rust code, without the code blocks in them.
fn rust_comments(source: &str) -> Vec<(usize, String)> {
    let mut code = source.as_bytes().to_vec();
    blank_literals(source.parse().unwrap_or_default(), &mut code);
    let mut comments = Vec::new();
    let mut is_in_code_block = false;
    for (number, line) in numbered_lines(&String::from_utf8_lossy(&code)) {
        let Some((_, comment)) = line.split_once("//") else { continue };
        is_in_code_block ^= comment.trim_start_matches(['/', '!', ' ']).starts_with("```");
        if !is_in_code_block {
            comments.push((number, comment.to_owned()));
        }
    }
    comments
}

/// Overwrites the slashes in literals, so that every remaining `//` starts a comment.
fn blank_literals(tokens: TokenStream, code: &mut [u8]) {
    for token in tokens {
        match token {
            TokenTree::Group(group) => blank_literals(group.stream(), code),
            TokenTree::Literal(literal) => {
                let bytes = &mut code[literal.span().byte_range()];
                // A doc comment is parsed as a literal too.
                if !bytes.starts_with(b"/") {
                    bytes.iter_mut().filter(|byte| **byte == b'/').for_each(|byte| *byte = b' ');
                }
            }
            _ => {}
        }
    }
}

/// Adds the identifiers that are free to change: all but deprecated items, released names and stored placeholders.
fn collect_names(tokens: TokenStream, is_text_macro: bool, names: &mut Vec<(usize, String)>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut is_in_deprecated_item = false;
    for (index, token) in tokens.iter().enumerate() {
        let before = &tokens[..index];
        let next = tokens.get(index + 1);
        match token {
            _ if is_in_deprecated_item => is_in_deprecated_item = !ends_item(token),
            TokenTree::Group(group) if is_punct(before.last(), '#') => {
                is_in_deprecated_item = mentions_deprecated(group.stream());
            }
            TokenTree::Group(group) => {
                let is_text_macro = matches!(before, [.., TokenTree::Ident(name), _]
                    if is_punct(before.last(), '!') && TEXT_MACROS.iter().any(|known| name == known));
                collect_names(group.stream(), is_text_macro, names);
            }
            TokenTree::Ident(identifier) => {
                let name = identifier.to_string();
                let is_field = is_punct(before.last(), '.') || is_punct(next, ':');
                let is_placeholder = is_text_macro && is_punct(next, '=');
                let is_exempt = RELEASED_VARIANTS.contains(&name.as_str())
                    || is_field && RELEASED_FIELDS.contains(&name.as_str())
                    || is_placeholder && STORED_PLACEHOLDERS.contains(&name.as_str());
                if !is_exempt {
                    names.push((identifier.span().start().line, split_into_words(&name)));
                }
            }
            _ => {}
        }
    }
}

/// Whether an attribute marks a deprecated alias, or allows its export: `deprecated(...)` or `expect(deprecated)`.
fn mentions_deprecated(attribute: TokenStream) -> bool {
    attribute.into_iter().any(|token| match token {
        TokenTree::Ident(name) => name == "deprecated",
        TokenTree::Group(arguments) => mentions_deprecated(arguments.stream()),
        _ => false,
    })
}

fn ends_item(token: &TokenTree) -> bool {
    let is_body = matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace);
    is_body || is_punct(Some(token), ';')
}

fn is_punct(token: Option<&TokenTree>, character: char) -> bool {
    matches!(token, Some(TokenTree::Punct(punct)) if punct.as_char() == character)
}

/// Turns `ViewKind` into `View Kind`, and `MAX_KEYS` into `MAX KEYS`.
fn split_into_words(name: &str) -> String {
    let mut words = String::new();
    for character in name.chars() {
        if character.is_uppercase() && words.ends_with(char::is_lowercase) {
            words.push(' ');
        }
        words.push(if character == '_' { ' ' } else { character });
    }
    words
}
