//! Matches the tokens of a line against a pattern, and fills in its replacement.
//!
//! A pattern is a list of items that are separated by spaces:
//!
//! ```text
//! dies/goes_down     one of these phrases; "_" joins the words of a phrase
//! the?               an optional phrase
//! $word:via/from     one of these phrases, which the replacement can use as $word
//! $name $key $value  one word
//! $label $label2     one word that looks like the name of a node, such as "B" or "S1"
//! $number $time      a number; a number with a unit
//! $node $node2       one node, also as "node B" or "B's"
//! $nodes $others     a list of nodes
//! $group $group2     a list of nodes in brackets
//! $rest              one or more tokens
//! ...                as the first or last item: the part of the line that is kept
//! ```

use crate::example::line::{Token, TokenKind};
use crate::example::suggestion::{is_keyword, is_label};

/// The words that may stand before the name of a node.
const NODE_WORDS: &str = "the both node nodes server servers replica replicas";
/// The words that are never taken as a name or a key, besides the keywords of the format.
const STOP_WORDS: &str = "all are but by every everyone it not of rest the";

/// A line that is being matched, with the texts that the pattern's variables have captured so far.
struct Matcher<'line> {
    text: &'line str,
    captures: Vec<(&'static str, String)>,
}

/// Returns `replacement` with the words that `pattern` captures from `tokens`, or `None` if the pattern does not match.
/// `text` is the line that the tokens come from.
pub(super) fn apply(
    pattern: &'static str,
    replacement: &str,
    text: &str,
    tokens: &[Token],
) -> Option<String> {
    let mut matcher = Matcher { text, captures: Vec::new() };
    let (pattern, mut starts) = match pattern.strip_prefix("... ") {
        Some(pattern) => (pattern, 1..tokens.len()),
        None => (pattern, 0..1),
    };
    let start = starts.find(|start| matcher.matches(pattern, &tokens[*start..]))?;
    let before = matcher.span(&tokens[..start]);
    let mut rewritten = before.to_owned();
    for piece in [&matcher.fill(replacement), matcher.capture("...")] {
        if !rewritten.is_empty() && !piece.is_empty() && !piece.starts_with(',') {
            rewritten.push(' ');
        }
        rewritten.push_str(piece);
    }
    Some(rewritten)
}

impl<'line> Matcher<'line> {
    fn matches(&mut self, pattern: &'static str, tokens: &[Token]) -> bool {
        let (item, rest) = pattern.split_once(' ').unwrap_or((pattern, ""));
        if item.is_empty() {
            return tokens.is_empty();
        }
        if item == "..." {
            self.captures.push((item, self.span(tokens).to_owned()));
            return true;
        }
        let (variable, phrases) = match item.strip_prefix('$') {
            Some(variable) => variable.split_once(':').unwrap_or((variable, "")),
            None => ("", item),
        };
        if phrases.is_empty() {
            // The shortest capture wins, so that it leaves optional words to the items after it.
            let max_length = if is_list(variable) { tokens.len() } else { tokens.len().min(3) };
            for length in 1..=max_length {
                if let Some(capture) = self.read(variable, &tokens[..length])
                    && self.matches(rest, &tokens[length..])
                {
                    self.captures.push((variable, capture));
                    return true;
                }
            }
            return false;
        }
        for phrase in phrases.trim_end_matches('?').split('/') {
            if let Some(length) = phrase_length(phrase, tokens)
                && self.matches(rest, &tokens[length..])
            {
                self.captures.push((variable, self.span(&tokens[..length]).to_owned()));
                return true;
            }
        }
        phrases.ends_with('?') && self.matches(rest, tokens)
    }

    fn capture(&self, variable: &str) -> &str {
        let found = self.captures.iter().find(|(name, _)| *name == variable);
        found.map_or("", |(_, capture)| capture)
    }

    /// Returns what a variable captures from exactly these tokens, or `None` if they do not suit it.
    fn read(&self, variable: &str, tokens: &[Token]) -> Option<String> {
        let whole = || self.span(tokens).to_owned();
        match (variable.trim_end_matches('2'), tokens) {
            ("rest", [first, ..]) => {
                first.is_text().then(|| whole().trim_end_matches(':').to_owned())
            }
            ("name" | "key", [word]) => is_name(word).then(whole),
            ("label", [word]) => (is_name(word) && is_label(word)).then(whole),
            ("value", [word]) => word.is_text().then(whole),
            ("number", [word]) => word.is_number().then(whole),
            ("time", [one, unit]) if one.is_any_keyword("a an one") => {
                Some(format!("1 {}", unit.text))
            }
            ("time", [amount] | [amount, _]) => {
                amount.text.starts_with(|first: char| first.is_ascii_digit()).then(whole)
            }
            ("node", _) => node_names(tokens).filter(|names| !names.contains(' ')),
            ("nodes" | "others", _) => node_names(tokens),
            ("group", [group]) if group.text.starts_with(['{', '[']) => node_names(tokens),
            _ => None,
        }
    }

    fn span(&self, tokens: &[Token]) -> &'line str {
        match (tokens.first(), tokens.last()) {
            (Some(first), Some(last)) => &self.text[first.start..last.end],
            _ => "",
        }
    }

    /// Replaces each variable with its capture.
    fn fill(&self, replacement: &str) -> String {
        let mut pieces = replacement.split('$');
        let mut filled = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let length = piece.find(|next: char| !next.is_alphanumeric()).unwrap_or(piece.len());
            filled.extend([self.capture(&piece[..length]), &piece[length..]]);
        }
        filled
    }
}

fn is_list(variable: &str) -> bool {
    matches!(variable, "rest" | "nodes" | "others")
}

/// Returns the number of tokens in `phrase` if `tokens` begin with it.
fn phrase_length(phrase: &str, tokens: &[Token]) -> Option<usize> {
    // Most phrases differ in their first letter, and this function runs thousands of times for a line.
    if tokens.first()?.text.bytes().next()?.to_ascii_lowercase() != phrase.as_bytes()[0] {
        return None;
    }
    let mut length = 0;
    for word in phrase.split('_') {
        let token = tokens.get(length).filter(|token| token.kind != TokenKind::Quoted)?;
        if !token.text.trim_end_matches(':').eq_ignore_ascii_case(word) {
            return None;
        }
        length += 1;
    }
    Some(length)
}

fn is_name(word: &Token) -> bool {
    word.is_text() && !is_keyword(word) && !word.is_any_keyword(STOP_WORDS)
}

/// Returns the names in a list such as `nodes A, B and C` or `{A, B}`, separated by spaces.
fn node_names(tokens: &[Token]) -> Option<String> {
    // In `B slowly`, the second word is no node. In `A B` and `A and bob`, it is.
    let is_plain_word = |token: &Token| {
        token.text.len() > 1 && token.text.chars().all(char::is_lowercase) && !is_separator(token)
    };
    if tokens.windows(2).any(|pair| {
        is_name(&pair[0]) && !pair[0].is_any_keyword(NODE_WORDS) && is_plain_word(&pair[1])
    }) {
        return None;
    }
    let mut names = Vec::new();
    for token in tokens {
        if token.kind == TokenKind::Quoted && token.text.starts_with(['{', '[']) {
            let inner = token.text[1..].trim_end_matches(['}', ']']);
            names.extend(inner.split([',', ' ']).filter(|name| !name.is_empty()));
        } else if token.is_any_keyword(NODE_WORDS) || (is_separator(token) && !names.is_empty()) {
            // These words name no node.
        } else if token.kind == TokenKind::Word
            && is_name(token)
            && !token.is_any_keyword("network")
        {
            let owner = ["'s", "’s"].iter().find_map(|ending| token.text.strip_suffix(ending));
            names.push(owner.unwrap_or(&token.text));
        } else {
            return None;
        }
    }
    let ends_with_name =
        tokens.last().is_some_and(|last| !is_separator(last) && !last.is_any_keyword(NODE_WORDS));
    (ends_with_name && !names.is_empty()).then(|| names.join(" "))
}

fn is_separator(token: &Token) -> bool {
    token.kind == TokenKind::Comma || token.is_any_keyword("and")
}
